//! Detects requests to the wrong port or URL of a host on which etcd listens. Their failure shows
//! nothing about the member.

use std::collections::BTreeSet;

use crate::{
    bundle::Quote,
    catalog::msg,
    facts::{Facts, address_of, host_of, is_local},
    parse::{
        etcdctl::{Answer, host_port},
        extract::{Extract, Passage},
        http::Body,
        tool_output::{Listener, ToolOutput},
    },
    text::Untrusted,
};

/// etcd's usual port for clients.
const CLIENT_PORT: u16 = 2379;

/// A queried port on a host whose etcd listens for clients on another port.
#[derive(Clone, Debug)]
pub struct WrongPort {
    /// The host.
    pub host: Untrusted,
    /// The port that was asked.
    pub asked: u16,
    /// The port at which etcd listens.
    pub serves: u16,
}

/// A queried URL that cannot work: its host does not resolve, or it uses TLS on a plaintext port.
#[derive(Clone, Debug)]
pub struct WrongUrl {
    /// The host that made the request.
    pub host: Untrusted,
    /// The queried URL.
    pub asked: Untrusted,
    /// Where etcd of that host listens for clients.
    pub serves: Untrusted,
}

impl WrongUrl {
    /// Whether a failed request from host `by` went to this URL's host name and, if given, its
    /// port.
    pub fn matches(&self, by: Option<&Untrusted>, (host, port): (&str, Option<u16>)) -> bool {
        let (name, at) = host_port(self.asked.raw()).unwrap_or_default();
        by == Some(&self.host) && name == host && port.is_none_or(|port| port == at)
    }
}

impl Facts {
    /// Whether a line tells of a dial to a loopback port, while etcd listens only elsewhere.
    pub fn misses_listening_etcd(&self, line: &Quote) -> bool {
        let dialed_port = || {
            let (address, _) = line.excerpt().raw().split_once("dial tcp ")?.1.split_once(": ")?;
            address.rsplit_once(':')?.1.parse::<u16>().ok().filter(|_| is_local(address))
        };
        let Some(port) = dialed_port() else { return false };
        let sockets = self.tool_outputs.iter().filter_map(|output| match &output.screen {
            ToolOutput::Listener(listener) if is_etcd(listener) => Some(listener),
            _ => None,
        });
        let accepts = |it: &Listener| {
            it.port == port && (is_local(it.address.raw()) || it.address.raw().starts_with('*'))
        };
        let mut sockets = sockets.peekable();
        sockets.peek().is_some() && !sockets.any(accepts)
    }

    /// Whether all requests went to addresses on which etcd does not listen.
    pub fn only_asked_wrong_endpoints(&self) -> bool {
        let has_wrong_places = !self.wrong_ports.is_empty() || !self.wrong_urls.is_empty();
        has_wrong_places && !self.has_answers()
    }
}

/// Finds queried URLs that cannot work, on hosts whose listen URLs are known.
pub(in crate::facts) fn wrong_urls(texts: &[Text]) -> Vec<WrongUrl> {
    let hosts: BTreeSet<&str> = parts(texts).filter_map(|(host, _)| host).collect();
    hosts.into_iter().flat_map(|host| on_host_by_url(texts, host)).collect()
}

fn on_host_by_url(texts: &[Text], host: &str) -> Vec<WrongUrl> {
    let own = || parts(texts).filter(|(of, _)| *of == Some(host)).map(|(_, passage)| passage);
    let flags = || {
        own()
            .flat_map(|passage| passage.flags.iter().chain(&passage.ps.etcd))
            .map(|quoted| &quoted.value)
    };
    let listens = || {
        flags()
            .filter_map(|flags| flags.value("listen-client-urls"))
            .flat_map(|urls| urls.raw().split(','))
    };
    // The URL goes into a command in the report, so it must not contain shell metacharacters.
    let is_plain_text =
        |url: &str| url.bytes().all(|byte| byte.is_ascii_alphanumeric() || b":/.-".contains(&byte));
    let Some(serves) =
        listens().map(str::trim).find(|url| host_port(url).is_some() && is_plain_text(url))
    else {
        return Vec::new();
    };
    // curl exits with 6 if a name does not resolve. For a member's name that is a real fault.
    let is_members = |name: &str| {
        parts(texts)
            .flat_map(|(_, passage)| advertised_urls(passage))
            .any(|url| host_of(address_of(url)) == name)
    };
    let is_unknown = |name: &str| {
        let is_it = |body: &Body| matches!(body, Body::Curl { code: 6, host: Some(host), .. } if host.raw() == name);
        own().flat_map(|passage| &passage.http).any(|body| is_it(&body.value)) && !is_members(name)
    };
    let is_plain = |port: u16| {
        let at_port = || listens().filter(|url| host_port(url).is_some_and(|(_, at)| at == port));
        at_port().next().is_some() && at_port().all(|url| url.trim().starts_with("http://"))
    };
    let is_wrong = |url: &str| {
        host_port(url).is_some_and(|(name, port)| {
            is_unknown(name) || url.starts_with("https://") && is_local(name) && is_plain(port)
        })
    };
    let asked =
        own().flat_map(|passage| &passage.answers).filter_map(|answer| match &answer.value {
            Answer::EndpointHealth { endpoint, healthy: false, .. }
            | Answer::StatusFailed { endpoint, .. } => Some(endpoint),
            _ => None,
        });
    let asked: BTreeSet<&Untrusted> = asked.filter(|endpoint| is_wrong(endpoint.raw())).collect();
    let wrong = |asked: &Untrusted| WrongUrl {
        host: host.into(),
        asked: asked.clone(),
        serves: serves.into(),
    };
    asked.into_iter().map(wrong).collect()
}

/// A text with its path and its node.
type Text = (String, Option<String>, Box<Extract>);

/// Finds wrongly queried ports. A client port configured for any member is never wrong: that member
/// may be down next to an etcd of another cluster.
pub(in crate::facts) fn wrong_ports(texts: &[Text]) -> Vec<WrongPort> {
    let listens = |(_, passage): &(Option<&str>, &Passage)| listeners(passage).any(is_etcd);
    let hosts: BTreeSet<&str> = parts(texts).filter(listens).filter_map(|(host, _)| host).collect();
    if hosts.is_empty() {
        return Vec::new();
    }
    let extracts = || texts.iter().map(|(.., extract)| &**extract);
    let mut known_ports: BTreeSet<u16> =
        extracts().flat_map(|extract| &extract.passages).flat_map(configured_ports).collect();
    known_ports.extend(extracts().flat_map(logged_ports).chain([CLIENT_PORT]));
    hosts.into_iter().flat_map(|host| on_host(texts, host, &known_ports)).collect()
}

/// All passages with their hosts.
fn parts(texts: &[Text]) -> impl Iterator<Item = (Option<&str>, &Passage)> {
    texts.iter().flat_map(|(_, node, extract)| {
        extract.passages.iter().map(move |passage| {
            (passage.host.as_ref().map(Untrusted::raw).or(node.as_deref()), passage)
        })
    })
}

fn listeners(passage: &Passage) -> impl Iterator<Item = &Listener> {
    passage.screens.iter().filter_map(|output| match &output.value {
        ToolOutput::Listener(listener) => Some(listener),
        _ => None,
    })
}

fn is_etcd(listener: &Listener) -> bool {
    listener.process.as_ref().is_some_and(|process| process.raw() == "etcd")
}

fn on_host(texts: &[Text], host: &str, known_ports: &BTreeSet<u16>) -> Vec<WrongPort> {
    let own = || parts(texts).filter(|(of, _)| *of == Some(host)).map(|(_, passage)| passage);
    let listeners: Vec<&Listener> = own().flat_map(listeners).collect();
    let Some(serving) = listeners.iter().find(|it| is_etcd(it) && known_ports.contains(&it.port))
    else {
        return Vec::new();
    };
    let is_here = |asked: &str| {
        is_local(asked)
            || listeners.iter().any(|it| host_of(address_of(it.address.raw())) == host_of(asked))
    };
    let is_wrong =
        |port: u16| !known_ports.contains(&port) && listeners.iter().all(|it| it.port != port);
    let asked =
        own().flat_map(failed_addresses).filter(|(asked, port)| is_here(asked) && is_wrong(*port));
    let ports: BTreeSet<u16> = asked.map(|(_, port)| port).collect();
    let wrong = |asked| WrongPort { host: host.into(), asked, serves: serving.port };
    ports.into_iter().map(wrong).collect()
}

/// Returns the client ports that members are configured with or advertise.
fn configured_ports(passage: &Passage) -> Vec<u16> {
    let flags = passage.flags.iter().chain(&passage.ps.etcd).map(|quoted| &quoted.value);
    let listens = flags.filter_map(|flags| flags.value("listen-client-urls")).map(Untrusted::raw);
    let set_up = passage.setups.iter().filter_map(|setup| setup.value("listen-client-urls"));
    let urls =
        listens.chain(set_up).flat_map(|urls| urls.split(',')).chain(advertised_urls(passage));
    urls.filter_map(|url| host_port(url.trim())).map(|(_, port)| port).collect()
}

/// Yields the advertised client URLs.
fn advertised_urls(passage: &Passage) -> impl Iterator<Item = &str> {
    let flags =
        passage.flags.iter().chain(&passage.ps.etcd).map(|quoted| &quoted.value.client_urls);
    let lists = passage.answers.iter().filter_map(|answer| match &answer.value {
        Answer::Member { client_urls, .. } => Some(client_urls),
        _ => None,
    });
    flags.chain(lists).flatten().map(Untrusted::raw)
}

/// Returns the client ports logged by etcd up to 3.4:
/// `advertise client URLs = http://10.0.0.1:2379`.
fn logged_ports(extract: &Extract) -> Vec<u16> {
    let sightings = extract.logbook.logs().flat_map(|(_, log)| log.sightings());
    let lines =
        sightings.filter(|sighting| sighting.message.id == msg::IDENTITY_ADVERTISE_CLIENT_URLS);
    let urls =
        lines.flat_map(|sighting| sighting.last.quote.excerpt().raw().split([' ', ',', '=']));
    urls.filter_map(host_port).map(|(_, port)| port).collect()
}

/// Hosts and ports that gave no good answer.
fn failed_addresses(passage: &Passage) -> Vec<(String, u16)> {
    let of_etcdctl = passage.answers.iter().filter_map(|answer| match &answer.value {
        Answer::EndpointHealth { endpoint, healthy: false, .. }
        | Answer::StatusFailed { endpoint, .. } => {
            host_port(endpoint.raw()).map(|(host, port)| (host.to_owned(), port))
        }
        _ => None,
    });
    let of_curl = passage.http.iter().filter_map(|body| match &body.value {
        Body::Curl { host: Some(host), port: Some(port), .. } => {
            Some((host.raw().to_owned(), *port))
        }
        _ => None,
    });
    of_etcdctl.chain(of_curl).collect()
}
