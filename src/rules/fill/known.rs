//! Looks up values for steps in the evidence: paths, addresses, the leader, and the members that
//! respond.

use super::StepContext;
use crate::{
    catalog::msg,
    facts::{Health, Member, MemberIndex, SampledMetrics, Window, address_of, host_of, is_local},
    parse::metrics::Metric,
    platform::Kind,
    rules::queries::clients::in_cluster,
    state::preconditions::is_down,
    text::{Untrusted, is_masked},
};

impl StepContext<'_> {
    /// Returns a named value for the first member to act on or, failing that, the value that all
    /// members share.
    pub(super) fn evidence(&self, name: &str) -> Option<Untrusted> {
        let facts = self.facts;
        let flag =
            |flag: &'static str| self.common(&|at| facts.flag_or_setting_of(at, flag).cloned());
        let logged = |flag: &'static str| self.common(&|at| facts.peer_file_of(at, flag));
        let [ca, cert, key] = facts.connection.files();
        let endpoint = |at: MemberIndex| self.endpoint(at).map(Untrusted::from);
        match name {
            "data-dir" => self.host_data_dir(),
            "inner-data-dir" => self.shared_data_dir(&|at| facts.data_dir_of(at)),
            // A WAL directory outside `member/` stays behind when `member/` is renamed.
            "wal-dir" => {
                let path = flag("wal-dir").or_else(|| self.stray_wal())?;
                let data = self.common(&|at| facts.data_dir_of(at))?;
                Some(path).filter(|path| {
                    !path
                        .raw()
                        .starts_with(&format!("{}/member/", data.raw().trim_end_matches('/')))
                })
            }
            // k3s and RKE2 keep more than etcd's own directory here.
            "db-dir" => {
                let path = self.common(&|at| facts.host_data_dir_of(at))?;
                path.raw().strip_suffix("/db/etcd").map(|server| format!("{server}/db").into())
            }
            "other-data-dir" => facts.host_data_dir_of(self.healthy().next()?),
            "program" => facts.refused_program.clone(),
            "config-file" => flag("config-file"),
            "log-file" => {
                let is_file =
                    |output: &&str| output.starts_with('/') && !output.starts_with("/dev/");
                let configured_file = |at| {
                    facts
                        .flag_of(at, "log-outputs")?
                        .raw()
                        .split(',')
                        .find(is_file)
                        .map(Untrusted::from)
                };
                let read_from = |at: MemberIndex| {
                    let own = facts
                        .logs
                        .iter()
                        .filter(|log| log.member == Some(at))
                        .filter_map(|log| log.log.last.as_ref());
                    let mut paths = own.map(|mark| mark.quote.citation().path());
                    let files =
                        || facts.collections.iter().flat_map(|collection| &collection.log_files);
                    paths
                        .find_map(|path| files().find(|(file, _)| path.ends_with(file.as_str())))
                        .map(|(_, read)| read.clone())
                };
                // A file named after one member does not apply to another.
                let is_shared = |at: &MemberIndex, file: &Untrusted| {
                    self.chosen().is_none_or(|own| own == *at)
                        || facts.member(*at).is_none_or(|member| !is_named_after(file, member))
                };
                let shared = |of: &dyn Fn(MemberIndex) -> Option<Untrusted>| {
                    self.common(&|at| of(at).filter(|file| is_shared(&at, file)))
                };
                shared(&configured_file).or_else(|| shared(&read_from))
            }
            "mount" | "device" => {
                let row = self.file_system()?;
                // `overlay` and `tmpfs` are no devices.
                let device =
                    || Some(row.device.clone()).filter(|device| device.raw().starts_with('/'));
                if name == "mount" { Some(row.mount.clone()) } else { device() }
            }
            "ca" => ca.map(Untrusted::from).or_else(|| flag("trusted-ca-file")),
            "cert" => cert.map(Untrusted::from).or_else(|| flag("cert-file")),
            "key" => key.map(Untrusted::from).or_else(|| flag("key-file")),
            "peer-cert" => flag("peer-cert-file").or_else(|| logged("peer-cert-file")),
            "server-cert" => flag("cert-file"),
            "server-key" => flag("key-file"),
            "peer-key" => flag("peer-key-file"),
            "peer-ca" => flag("peer-trusted-ca-file").or_else(|| logged("peer-trusted-ca-file")),
            "name" => self.member()?.name.clone(),
            "peer-url" => self.peer_url(),
            "node" => {
                self.member().map(|member| member.host.clone().or_else(|| member.name.clone()))?
            }
            // kind names a node's container after the cluster, which is `kind` by default.
            "kind-node" => {
                let members = self.member().into_iter().chain(&facts.members);
                let mut names = members.map(|member| &member.key);
                let node = names.find(|name| name.raw().contains("-control-plane"));
                Some(node.cloned().unwrap_or_else(|| "kind-control-plane".into()))
            }
            "chosen-node" => self.chosen().and(self.evidence("node")),
            "pod" => self.member()?.name.clone().or_else(|| self.service_names().next()?.0),
            "namespace" => {
                let mut all = self.service_names().map(|(_, namespace)| namespace);
                let first = all.next()?;
                all.all(|other| other == first).then_some(first)
            }
            // Docker Compose prefixes lines with the container name, where a journal has the host.
            "service" => self.member()?.host.clone().filter(|host| host.raw().contains("etcd")),
            "endpoint" => endpoint(self.subject()?),
            "leader-endpoint" => endpoint(self.leader()?),
            // `snapshot save` accepts only one endpoint.
            "healthy-endpoint" => {
                self.endpoints_to_query()?.into_iter().next().map(Untrusted::from)
            }
            "ip" => {
                let of_url =
                    self.endpoint(self.subject()?).map(|url| host_of(address_of(&url)).into());
                // talosctl names nodes by their addresses.
                let is_address = |host: &Untrusted| host.raw().parse::<std::net::IpAddr>().is_ok();
                of_url.or_else(|| self.member()?.host.clone().filter(is_address))
            }
            "peer-ip" => self.peer_url().map(|url| host_of(address_of(url.raw())).into()),
            "healthy-ip" => {
                self.endpoint(self.healthy().next()?).map(|url| host_of(address_of(&url)).into())
            }
            "peer" => {
                // If all members are affected, measure from the first one to another.
                let is_all = facts.expected().all(|at| self.members.contains(&at));
                let own =
                    if is_all { self.members.get(..1).unwrap_or_default() } else { self.members };
                let others = facts.expected().filter(|at| !own.contains(at));
                let urls = others
                    .filter_map(|at| facts.member(at))
                    .flat_map(|member| member.peers.iter().chain(&member.endpoints));
                urls.map(|url| host_of(address_of(url.raw())))
                    .find(|host| !is_local(host))
                    .map(Untrusted::from)
            }
            "client-address" => self.url().map(|url| address_of(url.raw()).into()),
            "tls-url" => self.http_url().filter(|url| url.raw().starts_with("https://")),
            "plain-url" => match self.http_url() {
                Some(url) => Some(url).filter(|url| url.raw().starts_with("http://")),
                None => Some("http://127.0.0.1:2379".into())
                    .filter(|_| facts.connection.files() == [None; 3]),
            },
            _ => None,
        }
    }

    /// Returns the data directory as a path for commands on the host.
    fn host_data_dir(&self) -> Option<Untrusted> {
        let facts = self.facts;
        // Another member's path would point at a folder that this member is known not to use.
        if let Some(own) = self.chosen().filter(|at| facts.data_place(*at).is_some()) {
            return facts.host_data_dir_of(own).filter(|path| path.raw().starts_with('/'));
        }
        // A container has folders of its own, so only its mounts tell the path.
        let is_container = matches!(self.platform().kind, Kind::Container(_));
        let is_told = |at: MemberIndex| !is_container || facts.data_place(at).is_some();
        let is_unnamed = !is_container && facts.members.is_empty();
        self.shared_data_dir(&|at| facts.host_data_dir_of(at).filter(|_| is_told(at)))
            .or_else(|| facts.data_dir_of_unnamed().filter(|_| is_unnamed))
    }

    /// Returns the absolute data directory of the member to act on, or else that of the others.
    fn shared_data_dir(&self, of: &dyn Fn(MemberIndex) -> Option<Untrusted>) -> Option<Untrusted> {
        // A directory named after one member does not apply to another.
        let fits = |at: MemberIndex, path: &Untrusted| {
            self.chosen().is_none_or(|own| own == at)
                || self.facts.member(at).is_none_or(|member| !is_named_after(path, member))
        };
        self.common(&|at| of(at).filter(|path| fits(at, path)))
            .filter(|path| path.raw().starts_with('/'))
    }

    /// Returns a WAL directory that etcd reports as an invalid entry in its data directory.
    fn stray_wal(&self) -> Option<Untrusted> {
        let mut seen = self
            .facts
            .sightings(msg::DATA_DIR_STRAY_FILE)
            .flat_map(|(_, seen)| [&seen.first, &seen.last]);
        seen.find_map(|mark| {
            let (_, behind) =
                mark.quote.excerpt().raw().split_once("invalid file/dir wal under data dir ")?;
            behind
                .split(' ')
                .next()
                .filter(|dir| dir.starts_with('/'))
                .map(|dir| format!("{dir}/wal").into())
        })
    }

    /// Returns the pods and namespaces in Kubernetes service addresses, starting with the member to
    /// act on.
    fn service_names(&self) -> impl Iterator<Item = (Option<Untrusted>, Untrusted)> {
        let others = (0..self.facts.members.len()).filter(|at| Some(*at) != self.subject());
        let members =
            self.subject().into_iter().chain(others).filter_map(|at| self.facts.member(at));
        let urls = members.flat_map(|member| member.endpoints.iter().chain(&member.peers));
        let texts = urls.chain(self.facts.warnings.iter().map(|warning| warning.quote.excerpt()));
        texts
            .filter_map(|text| in_cluster(text.raw()))
            .map(|(pod, namespace)| (pod.map(Untrusted::from), namespace.into()))
    }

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

    /// Returns the first member to act on, or else the only known member. A member known only from
    /// its peers' logs is never the target of a step.
    pub(super) fn subject(&self) -> Option<MemberIndex> {
        let only = || (self.facts.members.len() == 1 && self.has_direct_evidence(0)).then_some(0);
        let fits_place = |at: &MemberIndex| !self.is_at_healthy || !is_down(self.facts, *at);
        self.chosen().or_else(|| only().filter(fits_place))
    }

    /// Returns the member whose names and paths go into a command, if the step has one.
    fn chosen(&self) -> Option<MemberIndex> {
        if self.is_at_healthy { self.at_healthy() } else { self.members.first().copied() }
    }

    /// Whether there is evidence of a member beyond mentions by its peers.
    fn has_direct_evidence(&self, at: MemberIndex) -> bool {
        let facts = self.facts;
        facts.member(at).is_some_and(|member| member.expected || member.host.is_some())
            || facts.logs.iter().any(|log| log.member == Some(at))
            || facts.answers_of(at).next().is_some()
            || facts.statuses.iter().any(|(of, _)| *of == at)
            || facts.measured.iter().any(|measured| measured.member == Some(at))
    }

    pub(super) fn member(&self) -> Option<&Member> {
        self.facts.member(self.subject()?)
    }

    /// The name by which people find a member.
    pub(in crate::rules) fn host(&self, at: MemberIndex) -> Untrusted {
        self.facts
            .member(at)
            .and_then(|member| member.host.clone())
            .unwrap_or_else(|| self.facts.key(at))
    }

    /// Returns the value of the first member to act on, or else the value on which all members that
    /// have one agree.
    pub(super) fn common(
        &self,
        of: &dyn Fn(MemberIndex) -> Option<Untrusted>,
    ) -> Option<Untrusted> {
        if let Some(own) = self.chosen().and_then(of) {
            return Some(own);
        }
        // Members of one cluster are mostly set up alike.
        let mut all = (0..self.facts.members.len()).filter_map(of);
        let first = all.next()?;
        all.all(|other| other == first).then_some(first)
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
        let has_tls = url.starts_with("https://") || self.facts.connection.files() != [None; 3];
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
        all.sort();
        all.dedup();
        (1..=5).contains(&all.len()).then_some(all)
    }

    /// Returns the endpoints of all members except `but`, the leader's last. Returns `None` if one
    /// is unknown.
    pub(super) fn all_endpoints(&self, but: &[MemberIndex]) -> Option<Vec<String>> {
        let mut members: Vec<MemberIndex> =
            self.facts.expected().filter(|at| !but.contains(at)).collect();
        members.sort_by_key(|at| self.leads(*at));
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
    fn peer_url(&self) -> Option<Untrusted> {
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
    fn http_url(&self) -> Option<Untrusted> {
        let urls = self.common(&|at| self.facts.flag_of(at, "listen-client-http-urls").cloned());
        let first = urls.and_then(|urls| {
            Some(urls.raw().split(',').next()?.replace("//0.0.0.0:", "//127.0.0.1:").into())
        });
        first.or_else(|| self.url())
    }

    /// Returns the file system that holds the data directory of the member to act on.
    pub(super) fn file_system(&self) -> Option<&crate::parse::host::df::FileSystem> {
        let at = *self.members.first()?;
        let (path, host) = (self.facts.host_data_dir_of(at)?, self.facts.member(at)?.host.clone());
        let holds = |mount: &str| {
            path.raw() == mount
                || path.raw().starts_with(&format!("{}/", mount.trim_end_matches('/')))
        };
        let of_host = self
            .facts
            .file_systems
            .iter()
            .filter(|(of, row)| *of == host && holds(row.mount.raw()));
        of_host.map(|(_, row)| row).max_by_key(|row| row.mount.raw().len())
    }

    pub(super) fn leads(&self, at: MemberIndex) -> bool {
        self.facts
            .member(at)
            .and_then(|member| member.leader.as_ref())
            .is_some_and(|leader| leader.value)
    }

    /// Returns the other members that responded as healthy.
    pub(super) fn healthy(&self) -> impl Iterator<Item = MemberIndex> {
        self.facts
            .expected()
            .filter(|at| !self.members.contains(at) && self.facts.healthy_answer(*at).is_some())
    }

    /// Returns the member to act on, if there is only one and it is the leader.
    pub(super) fn leader(&self) -> Option<MemberIndex> {
        let [at] = self.members else { return None };
        Some(*at).filter(|at| self.leads(*at))
    }

    /// Returns a candidate for leadership: a healthy voter whose disk is faster or was not
    /// measured.
    pub(super) fn new_leader(&self) -> Option<MemberIndex> {
        let leader = self.leader()?;
        let is_voter = |at: &MemberIndex| {
            let member = self.facts.member(*at);
            member.is_some_and(|member| {
                member.id.is_some() && !member.learner.as_ref().is_some_and(|learner| learner.value)
            })
        };
        let own = self.fsync(leader);
        let is_faster = |at: &MemberIndex| {
            own.zip(self.fsync(*at)).is_none_or(|(own, other)| other < own / 2.0 || own < 0.01)
        };
        let slowness =
            |at: MemberIndex| self.fsync(at).map_or(u64::MAX, |mean| (mean * 1e6) as u64);
        self.healthy().filter(is_voter).filter(is_faster).min_by_key(|at| slowness(*at))
    }

    /// The mean time of a WAL fsync, in seconds: now, else since the start.
    pub(super) fn fsync(&self, at: MemberIndex) -> Option<f64> {
        let measured: &SampledMetrics =
            self.facts.measured.iter().find(|measured| measured.member == Some(at))?;
        let histogram = |window| measured.histogram(Metric::WalFsync, window);
        let histogram =
            histogram(Window::BetweenSamples).or_else(|| histogram(Window::SinceStart))?;
        Some(histogram.sum()? / histogram.count() as f64).filter(|mean| mean.is_finite())
    }

    /// Returns the minor release before the cluster's, the only downgrade target. Requires 3.6 or
    /// later, where etcd validates downgrades itself.
    pub(super) fn older_version(&self) -> Option<String> {
        let minor = |version: &Untrusted| {
            let mut parts = version.raw().strip_prefix("3.")?.split('.');
            parts.next()?.parse::<u32>().ok()
        };
        let newest =
            self.facts.members.iter().filter_map(|member| minor(member.version.as_ref()?)).max()?;
        (newest >= 6).then(|| format!("3.{}", newest - 1))
    }

    /// Whether the database holds hardly any free space, so that a defragmentation frees nothing.
    pub(super) fn is_full(&self) -> bool {
        let db_sizes_of = |at: MemberIndex| {
            let status = self
                .facts
                .statuses
                .iter()
                .find(|(of, _)| *of == at)
                .map(|(_, status)| &status.value);
            let from_status = status.and_then(|status| {
                Some((status.db_size?.bytes as f64, status.in_use?.bytes as f64))
            });
            let measured = self.facts.measured.iter().find(|measured| measured.member == Some(at));
            from_status.or_else(|| {
                Some((measured?.gauge(Metric::DbTotalSize)?, measured?.gauge(Metric::DbInUse)?))
            })
        };
        let sizes: Vec<(f64, f64)> = self
            .members
            .iter()
            .filter_map(|at| db_sizes_of(*at))
            .filter(|(_, used)| *used > 0.0)
            .collect();
        match sizes.as_slice() {
            [] => self.facts.was_defragmented_in_vain(),
            sizes => sizes.iter().all(|(total, used)| *used > total * 0.8),
        }
    }
}

/// Whether a path has the name of a member or of its host in it: `/var/log/m1.log`.
fn is_named_after(path: &Untrusted, member: &Member) -> bool {
    let names = [&member.name, &member.host]
        .into_iter()
        .flatten()
        .filter(|name| !name.raw().contains("etcd"));
    let parts = || path.raw().split(['/', '.']);
    names.into_iter().any(|name| {
        parts().any(|part| part == name.raw() || part.ends_with(&format!("-{}", name.raw())))
    })
}

/// Returns the URLs that identify a host, leaving out local addresses.
fn non_local_urls(urls: &[Untrusted]) -> impl Iterator<Item = &str> {
    urls.iter().map(Untrusted::raw).filter(|url| !is_local(address_of(url)))
}
