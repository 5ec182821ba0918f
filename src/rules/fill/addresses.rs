//! Finds the ports, endpoints and URLs that go into commands.

use super::StepContext;
use crate::{
    facts::{Health, Member, MemberIndex, address_of, is_local},
    sort::StableSort,
    state::preconditions::is_down,
    text::{Untrusted, is_masked},
};

impl StepContext<'_> {
    /// The port at which clients are served.
    pub(super) fn client_port(&self) -> String {
        self.port("client-port", |member| &member.endpoints).unwrap_or_else(|| "2379".to_owned())
    }

    /// The port at which the members reach each other.
    pub(super) fn peer_port(&self) -> String {
        self.port("peer-port", |member| &member.peers).unwrap_or_else(|| "2380".to_owned())
    }

    /// Returns the port that tells the member's process. The default could be a second etcd's.
    pub(super) fn listening_peer_port(&self) -> Option<String> {
        let urls = self.chosen().and_then(|at| self.facts.flag_of(at, "listen-peer-urls"));
        let own = urls.and_then(|urls| urls.raw().rsplit(':').next()?.parse::<u16>().ok());
        own.map(|port| port.to_string()).or_else(|| self.port("peer-port", |member| &member.peers))
    }

    /// Returns the port that the rule supplies as `name`, or else that of the members' URLs.
    fn port(&self, name: &str, urls: fn(&Member) -> &Vec<Untrusted>) -> Option<String> {
        let port = |at: MemberIndex| {
            let mut ports = urls(self.facts.member(at)?)
                .iter()
                .filter_map(|url| address_of(url.raw()).rsplit_once(':').map(|(_, port)| port));
            ports.find(|port| port.parse::<u16>().is_ok()).map(Untrusted::from)
        };
        self.values.get(name).cloned().or_else(|| Some(self.common(&port)?.raw().to_owned()))
    }

    /// A member's address for clients: without a scheme where it is plain HTTP, as etcdctl 3 takes
    /// it.
    pub(in crate::rules) fn endpoint(&self, at: MemberIndex) -> Option<String> {
        let member = self.facts.member(at)?;
        let url = self
            .advertised_endpoint(at)
            .or_else(|| non_local_urls(&member.endpoints).next())
            .map(str::to_owned)
            .or_else(|| self.likely_endpoint(member))?;
        let url = url.trim_end_matches('/');
        // A client's error names the address without its scheme.
        let is_listed_with_tls =
            member.endpoints.iter().any(|it| it.raw().strip_prefix("https://") == Some(url));
        let has_tls = url.starts_with("https://")
            || is_listed_with_tls
            || self.facts.connection.files() != [None; 3];
        let address = Some(address_of(url)).filter(|address| !is_masked(address))?;
        let is_plain = |c: char| c.is_ascii_alphanumeric() || ".:-_[]".contains(c);
        (!address.is_empty() && address.chars().all(is_plain)).then(|| {
            match (has_tls, self.facts.is_api_2()) {
                (true, _) => format!("https://{address}"),
                // etcdctl 2 takes no address without a scheme.
                (false, true) => format!("http://{address}"),
                (false, false) => address.to_owned(),
            }
        })
    }

    /// Returns the client URL that a member was last started with, if no answer proves another one.
    /// After a change of address, the evidence has the old one too.
    fn advertised_endpoint(&self, at: MemberIndex) -> Option<&str> {
        let advertised = &self.facts.flags_of(Some(at))?.value.client_urls;
        let is_advertised = |url: &&str| advertised.iter().any(|own| own.raw() == *url);
        let mut known = non_local_urls(&self.facts.member(at)?.endpoints);
        known.find(is_advertised).filter(|_| self.facts.healthy_answer(at).is_none())
    }

    /// Guesses a member's client address from its peer address, assuming that members are
    /// configured alike. A stopped member knows only its peers' peer addresses.
    pub(super) fn likely_endpoint(&self, member: &Member) -> Option<String> {
        let known: Vec<&str> = self
            .facts
            .members
            .iter()
            .flat_map(|member| non_local_urls(&member.endpoints))
            .collect();
        let port = |url: &str| address_of(url).rsplit_once(':').map(|(_, port)| port.to_owned());
        let common_port = port(known.first()?)?;
        let (host, _) = address_of(non_local_urls(&member.peers).next()?).rsplit_once(':')?;
        let scheme =
            if known.iter().any(|url| url.starts_with("https://")) { "https://" } else { "" };
        known
            .iter()
            .all(|url| port(url).as_ref() == Some(&common_port))
            .then(|| format!("{scheme}{host}:{common_port}"))
    }

    /// Returns the endpoints to query during a repair: a healthy one, or else all that are not
    /// known to be down.
    pub(super) fn endpoints_to_query(&self) -> Option<Vec<String>> {
        if let Some(well) = self.healthy().find_map(|at| self.endpoint(at)) {
            return Some(vec![well]);
        }
        let is_listed = self.facts.expected().next().is_some();
        let is_other = |at: &MemberIndex| {
            let is_member =
                self.facts.member(*at).is_some_and(|member| member.expected || !is_listed);
            is_member && !self.members.contains(at) && !is_down(self.facts, *at)
        };
        let mut all: Vec<String> = (0..self.facts.members.len())
            .filter(is_other)
            .filter_map(|at| self.endpoint(at))
            .collect();
        all.stable_sort();
        all.dedup();
        (1..=5).contains(&all.len()).then_some(all)
    }

    /// Returns the endpoints of all members except `but`, the leader's last. Returns `None` if one
    /// is unknown.
    pub(super) fn all_endpoints(&self, but: &[MemberIndex]) -> Option<Vec<String>> {
        let mut members: Vec<MemberIndex> =
            self.facts.expected().filter(|at| !but.contains(at)).collect();
        members.stable_sort_by_key(|at| self.leads(*at));
        let all: Option<Vec<String>> = members.into_iter().map(|at| self.endpoint(at)).collect();
        all.filter(|all| !all.is_empty() && all.len() <= 5)
    }

    /// Returns the endpoints of the other members. If the address of the member to act on is
    /// unknown, unhealthy members are left out.
    pub(super) fn others(&self) -> Option<Vec<String>> {
        if self.members.is_empty() {
            return None;
        }
        let is_known = self.facts.expected().any(|at| self.members.contains(&at));
        let is_unwell = |at: &MemberIndex| {
            !is_known && self.facts.answers_of(*at).any(|answer| answer.health != Health::Healthy)
        };
        let excluded: Vec<MemberIndex> =
            self.facts.expected().filter(|at| self.members.contains(at) || is_unwell(at)).collect();
        self.all_endpoints(&excluded)
    }

    /// Returns the peer URL of the member to act on.
    pub(super) fn peer_url(&self) -> Option<Untrusted> {
        let member = self.member()?;
        // A log can be older than the address that the cluster knows.
        let listed = self
            .facts
            .listed_peers()
            .find(|(id, urls, _)| Some(*id) == member.id && !urls.is_empty());
        let own = listed.map_or(&*member.peers, |(_, urls, _)| urls);
        let has_tls = |url: &Untrusted| url.raw().starts_with("https://");
        if let Some(url) = own.iter().find(|url| has_tls(url)) {
            return Some(url.clone());
        }
        // A peer logged only by address has no known scheme, so assume that all members use the
        // same.
        let url = own.first()?;
        let speak_tls = self
            .facts
            .expected()
            .filter_map(|at| self.facts.member(at))
            .flat_map(|member| &member.peers)
            .any(has_tls);
        // A log that names a peer by its address alone gives no scheme. Beside clients with TLS,
        // plain HTTP would be a guess.
        let is_stated =
            listed.is_some() || !self.facts.flags.is_empty() || !self.facts.setups.is_empty();
        if !speak_tls && !is_stated && self.facts.connection.files() != [None; 3] {
            return None;
        }
        Some(match url.raw().strip_prefix("http://").filter(|_| speak_tls) {
            Some(address) => format!("https://{address}").into(),
            None => url.clone(),
        })
    }

    pub(super) fn url(&self) -> Option<Untrusted> {
        let at = self
            .members
            .first()
            .copied()
            .or_else(|| self.healthy().next())
            .or_else(|| self.facts.expected().next())?;
        let url = self.endpoint(at)?;
        Some(if url.contains("://") { url } else { format!("http://{url}") }.into())
    }

    /// The URL that serves `/metrics`. With `--listen-client-http-urls`, the client URL serves gRPC
    /// alone (3.4.25 and 3.5.8 on).
    pub(super) fn http_url(&self) -> Option<Untrusted> {
        let urls = self.common(&|at| self.facts.flag_of(at, "listen-client-http-urls").cloned());
        let first = urls.and_then(|urls| {
            Some(urls.raw().split(',').next()?.replace("//0.0.0.0:", "//127.0.0.1:").into())
        });
        first.or_else(|| self.url())
    }
}

/// Returns the URLs that identify a host, leaving out local addresses.
fn non_local_urls(urls: &[Untrusted]) -> impl Iterator<Item = &str> {
    urls.iter().map(Untrusted::raw).filter(|url| !is_local(address_of(url)))
}
