//! Records etcd's answers to etcdctl and curl, and attributes each to a member.

use super::{FactsBuilder, MemberFact, PassageContext};
use crate::{
    bundle::Quote,
    facts::{
        AlarmSeen, BareHash, ClientError, ClientWarning, Health, HealthAnswer, KeyspaceHash, Known,
        Port, address_of, host_of, is_local,
        members::identity::{Claim, MemberRef},
        requests::connection::asked_endpoints,
        storage::alarms::{alarm_in, alarm_member_id},
    },
    parse::{
        etcdctl::{self, AlarmKind, Answer, Quoted, Status, Verdict, host_port},
        http::Body,
        metrics::Instance,
    },
    text::Untrusted,
};

/// Maximum number of client library warnings kept. A failing client repeats the same one for hours.
pub(in crate::facts) const MAX_WARNINGS: usize = 1_000;

/// etcd's port for clients.
const CLIENT_PORT: &str = ":2379";

/// curl exit codes for errors before any request: an invalid URL, or an unreadable certificate, key
/// or CA file.
const CURL_LOCAL_ERRORS: &[u8] = &[1, 2, 3, 58, 77];

/// Whether an answer of `/health` depends on the alarms. It does from 3.3 on, which also dropped
/// the blank after the colon, unless a query excludes them.
fn heeds_alarms(answer: &Quote, setting: &PassageContext) -> bool {
    answer.excerpt().raw().contains(r#""health":"true""#)
        && setting.command_contains("/health")
        && !setting.command_contains("/health?")
}

/// Whether a failed request is shown to be one to etcd: by its port, or by the name of its host,
/// command or file. curl words its errors alike for any server.
fn is_to_etcd(
    host: Option<&Untrusted>,
    port: Option<u16>,
    error: &Quote,
    setting: &PassageContext,
) -> bool {
    /// The ports for clients, peers and metrics, and those of releases before 2.0.
    const PORTS: [u16; 5] = [2379, 2380, 2381, 4001, 7001];
    /// The program's name, and the paths that it serves.
    const NAMES: [&str; 8] =
        ["etcd", "health", "version", "metrics", "livez", "readyz", "/v2/", "/v3"];
    let file = error.citation().path().rsplit('/').next();
    let request = setting.command.as_ref().map(Untrusted::raw).or(file);
    let mut texts = request.into_iter().chain(host.map(Untrusted::raw));
    let has_port = |own: &u16| port == Some(*own) || setting.command_contains(&format!(":{own}"));
    // The programs of Kubernetes serve `/healthz`, and etcd does not.
    let names_etcd =
        |text: &str| !text.contains("healthz") && NAMES.iter().any(|name| text.contains(name));
    setting.port.is_some() || PORTS.iter().any(has_port) || texts.any(names_etcd)
}

impl FactsBuilder {
    /// Returns the member that a command queried: the one at its URL, otherwise the one on the host
    /// where it ran.
    pub(super) fn queried_member(
        &mut self,
        setting: &PassageContext,
        id: Option<u64>,
    ) -> Option<MemberRef> {
        if let Some(member) = self.requested_member(setting, id) {
            return Some(member);
        }
        let url = setting.command.as_ref().and_then(|command| url_in(command.raw()));
        let claim = match url {
            Some(url) if self.registry.identifies_member(url) => Claim {
                endpoints: vec![format!("http://{}", address_of(url)).into()],
                id,
                ..Claim::default()
            },
            _ => Claim { host: setting.host.clone(), id, ..Claim::default() },
        };
        self.registry.claim(claim)
    }

    /// Returns the member for a metrics instance name, which is an address, pod or host. The only
    /// instance in a text from a known host belongs to that host.
    pub(super) fn member_of_instance(
        &mut self,
        instance: &Instance,
        setting: &PassageContext,
        id: Option<u64>,
    ) -> Option<MemberRef> {
        let name = instance.name.raw();
        let is_of_host = instance.is_only && setting.host.is_some();
        if is_of_host || is_local(address_of(name)) {
            return self.queried_member(setting, id);
        }
        let claim = if name.ends_with(CLIENT_PORT) {
            Claim {
                endpoints: vec![format!("http://{}", address_of(name)).into()],
                id,
                ..Claim::default()
            }
        } else {
            // Metrics can use a separate port, and the kubelet names a node's pod `etcd-NODE`.
            let host = host_of(address_of(name));
            let node =
                host.strip_prefix("etcd-").filter(|node| !node.bytes().all(|b| b.is_ascii_digit()));
            Claim { host: Some(node.unwrap_or(host).into()), id, ..Claim::default() }
        };
        self.registry.claim(claim)
    }

    pub(super) fn enter_body(&mut self, quoted: Quoted<Body>, setting: &PassageContext) {
        let quote = quoted.quote;
        if matches!(quoted.value, Body::Health { .. } | Body::Version { .. }) {
            self.enter_request(None, &quote, setting);
        }
        match quoted.value {
            Body::Health { healthy, reason } => {
                if healthy && heeds_alarms(&quote, setting) {
                    let answer = Known { value: setting.started, quote: quote.clone() };
                    self.facts.healthy_without_alarms = Some(answer);
                }
                let Some(member) = self.queried_member(setting, None) else { return };
                self.about.push((member, MemberFact::Runs(quote.clone())));
                if let Some(kind) = reason.as_ref().and_then(|reason| alarm_in(reason.raw())) {
                    self.alarms
                        .push((None, AlarmSeen { kind, member: None, quote: quote.clone() }));
                }
                let health = if healthy { Health::Healthy } else { Health::Unhealthy };
                self.push_health(member, health, reason, quote, setting);
            }
            Body::Version { server, cluster, .. } => {
                // At boot it is `not_decided`.
                if let Some(value) = cluster
                    .filter(|version| version.raw().starts_with(|c: char| c.is_ascii_digit()))
                {
                    self.facts.cluster_version.get_or_insert(Known { value, quote: quote.clone() });
                }
                let Some(member) = self.queried_member(setting, None) else { return };
                self.about.push((member, MemberFact::Runs(quote)));
                self.about.extend(server.map(|version| (member, MemberFact::Version(version))));
            }
            Body::SelfStats { name, id, is_leader, .. } => {
                let claim =
                    Claim { name: Some(name), id, host: setting.host.clone(), ..Claim::default() };
                if let Some(member) = self.registry.claim(claim) {
                    self.about.push((member, MemberFact::Runs(quote.clone())));
                    self.about
                        .push((member, MemberFact::Leader(Known { value: is_leader, quote })));
                }
            }
            Body::Curl { code, .. } if CURL_LOCAL_ERRORS.contains(&code) => {}
            Body::Curl { ref host, port, .. }
                if !is_to_etcd(host.as_ref(), port, &quote, setting) => {}
            Body::Curl { ref host, port, .. }
                if self.is_wrong_endpoint(
                    (host.as_ref().map_or("", Untrusted::raw), port),
                    setting,
                ) => {}
            Body::Curl { host, port, error, .. } => {
                // A closed peer port says nothing about the answers that clients get.
                if self.enter_request(Some(&error), &quote, setting)
                    || setting.port == Some(Port::Peer)
                {
                    return;
                }
                let address =
                    host.map(|host| format!("http://{}:{}", host.raw(), port.unwrap_or(2379)));
                let member = match address {
                    Some(url) if self.registry.identifies_member(&url) => self
                        .registry
                        .claim(Claim { endpoints: vec![url.into()], ..Claim::default() }),
                    _ => setting.host.clone().and_then(|host| {
                        self.registry.claim(Claim { host: Some(host), ..Claim::default() })
                    }),
                };
                if let Some(member) = member {
                    self.push_health(member, Health::Unreachable, Some(error), quote, setting);
                }
            }
            Body::Component { endpoint, healthy, error } => {
                let member = endpoint
                    .filter(|url| self.registry.identifies_member(url.raw()))
                    .and_then(|url| {
                        let claim = Claim {
                            endpoints: vec![format!("http://{}", address_of(url.raw())).into()],
                            ..Claim::default()
                        };
                        self.registry.claim(claim)
                    });
                let health = if healthy { Health::Healthy } else { Health::Unreachable };
                match (member, error) {
                    (Some(member), error) => {
                        self.push_health(member, health, error, quote, setting)
                    }
                    (None, Some(text)) if !healthy => self
                        .errors
                        .push((setting.host.clone(), ClientError { text, host: None, quote })),
                    _ => {}
                }
            }
            Body::UnavailableMember { name, error } => {
                if let Some(member) =
                    self.registry.claim(Claim { name: Some(name), ..Claim::default() })
                {
                    self.push_health(member, Health::Unhealthy, Some(error), quote, setting);
                }
            }
            Body::Check { .. } => {}
        }
    }

    pub(super) fn push_health(
        &mut self,
        member: MemberRef,
        health: Health,
        error: Option<Untrusted>,
        quote: Quote,
        setting: &PassageContext,
    ) {
        let answer = HealthAnswer {
            member: 0,
            health,
            error,
            asked_by: None,
            when: setting.started,
            took: None,
            quote,
        };
        self.health.push((member, answer, setting.host.clone()));
    }

    /// Records the answers of one command.
    pub(super) fn enter_answers(&mut self, answers: Vec<Quoted<Answer>>, setting: &PassageContext) {
        let is_excerpt = is_excerpt_of_cluster_health(&answers);
        let known = self.listed[1].len();
        for answer in answers {
            self.enter_answer(answer, setting);
        }
        if is_excerpt {
            let rows = self.listed[1].split_off(known);
            self.endpoints_asked
                .extend(rows.into_iter().map(|(member, line)| (member, line, false)));
        }
    }

    fn enter_answer(&mut self, quoted: Quoted<Answer>, setting: &PassageContext) {
        let quote = quoted.quote;
        match quoted.value {
            Answer::MemberHealth { id, health, endpoint, why } => {
                let claim = Claim {
                    id: Some(id),
                    endpoints: endpoint.into_iter().collect(),
                    listed: true,
                    ..Claim::default()
                };
                let Some(member) = self.registry.claim(claim) else { return };
                if !setting.is_filtered() {
                    self.listed[1].push((member, quote.clone()));
                }
                let health = match health {
                    etcdctl::Health::Healthy => Health::Healthy,
                    etcdctl::Health::Unhealthy => Health::Unhealthy,
                    etcdctl::Health::Unreachable => Health::Unreachable,
                };
                self.push_health(member, health, why, quote, setting);
            }
            Answer::MemberCheckFailed { id, endpoint, error } => {
                let claim = Claim { id: Some(id), endpoints: vec![endpoint], ..Claim::default() };
                if let Some(member) = self.registry.claim(claim) {
                    self.push_health(member, Health::Unreachable, Some(error), quote, setting);
                }
            }
            // Without a port the client uses the HTTPS default, where etcd does not listen, so this
            // shows nothing about a member.
            Answer::EndpointHealth { endpoint, healthy: false, error: Some(text), .. }
            | Answer::StatusFailed { endpoint, error: text }
                if is_without_port(endpoint.raw()) =>
            {
                self.errors.push((setting.host.clone(), ClientError { text, host: None, quote }));
            }
            Answer::EndpointHealth { endpoint, healthy: false, .. }
            | Answer::StatusFailed { endpoint, .. }
            | Answer::ClientWarning { endpoint: Some(endpoint), .. }
                if host_port(endpoint.raw()).is_some_and(|(host, port)| {
                    self.is_wrong_endpoint((host, Some(port)), setting)
                }) => {}
            Answer::EndpointHealth { endpoint, healthy, took, error } => {
                let Some(member) = self.endpoint(endpoint, setting) else { return };
                self.endpoints_asked.push((member, quote.clone(), setting.is_of_cluster()));
                if let Some(kind) = error.as_ref().and_then(|error| alarm_in(error.raw())) {
                    self.alarms
                        .push((None, AlarmSeen { kind, member: None, quote: quote.clone() }));
                }
                let health = if healthy { Health::Healthy } else { Health::Unhealthy };
                self.push_health(member, health, error, quote, setting);
                if let Some((_, answer, _)) = self.health.last_mut() {
                    answer.took = took;
                }
            }
            Answer::StatusFailed { endpoint, error } => {
                let Some(member) = self.endpoint(endpoint, setting) else { return };
                self.endpoints_asked.push((member, quote.clone(), setting.is_of_cluster()));
                self.push_health(member, Health::Unreachable, Some(error), quote, setting);
            }
            Answer::EndpointStatus(status) => self.enter_status(*status, quote, setting),
            Answer::Member { id, name, peer_urls, client_urls, is_leader, is_learner, started } => {
                let claim = Claim {
                    id: Some(id),
                    name,
                    host: None,
                    endpoints: client_urls,
                    peers: peer_urls,
                    listed: true,
                };
                let Some(member) = self.registry.claim(claim) else { return };
                if !setting.is_filtered() {
                    self.listed[0].push((member, quote.clone()));
                }
                let known =
                    |value: Option<bool>| value.map(|value| Known { value, quote: quote.clone() });
                self.about.extend(known(started).map(|k| (member, MemberFact::Started(k))));
                self.about.extend(known(is_learner).map(|k| (member, MemberFact::Learner(k))));
                self.about.extend(known(is_leader).map(|k| (member, MemberFact::Leader(k))));
            }
            // `alarm disarm` prints the alarms that it cleared.
            Answer::Alarm { kind, .. } if setting.command_contains("alarm disarm") => {
                self.facts.disarmed = Some(quote)
                    .filter(|_| kind == AlarmKind::NoSpace)
                    .or(self.facts.disarmed.take());
            }
            Answer::Alarm { member, kind } => {
                let member = member
                    .and_then(|id| self.registry.claim(Claim { id: Some(id), ..Claim::default() }));
                self.alarms.push((member, AlarmSeen { kind, member: None, quote }));
            }
            Answer::EmptyAlarmList if setting.is_filtered() => {}
            Answer::EmptyAlarmList => {
                self.times.read_alarms(setting.started);
                self.facts.no_alarms.get_or_insert(quote);
            }
            Answer::Error { text } => {
                self.errors.push((setting.host.clone(), ClientError { text, host: None, quote }))
            }
            Answer::Hash {
                endpoint,
                cluster_id: cluster,
                member_id,
                hash: Some(hash),
                revision,
                compact_revision,
                hash_revision,
            } => {
                let claim = Claim { id: member_id, endpoints: vec![endpoint], ..Claim::default() };
                let hashed = hash_revision.or_else(|| setting.hashes_at());
                let Some(member) = self.registry.claim(claim) else { return };
                match hashed.or(revision) {
                    Some(revision) => {
                        let is_exact = hashed.is_some();
                        let hash = KeyspaceHash {
                            member: 0,
                            cluster,
                            hash,
                            revision,
                            is_exact,
                            compact_revision,
                            quote,
                        };
                        self.hashes.push((member, hash));
                    }
                    None => self.bare_hashes.push((member, BareHash { member: 0, hash, quote })),
                }
            }
            Answer::ClientWarning { endpoint, error, .. } if self.warnings.len() < MAX_WARNINGS => {
                let endpoint =
                    endpoint.filter(|endpoint| self.registry.identifies_member(endpoint.raw()));
                let asked = endpoint.and_then(|url| {
                    self.registry.claim(Claim { endpoints: vec![url], ..Claim::default() })
                });
                self.warnings.push((asked, ClientWarning { error, asked: None, quote }));
            }
            // A healthy verdict covers only some members and is ignored. "May be unhealthy" means
            // no member could be queried.
            Answer::ClusterVerdict(Verdict::MayBeUnhealthy) => {
                let text = quote.excerpt().clone();
                self.errors.push((setting.host.clone(), ClientError { text, host: None, quote }));
            }
            _ => {}
        }
    }

    /// Records endpoints that a command queried but its output lacks, since a table may be pasted
    /// only in part. `shown` are the endpoints in the output.
    pub(super) fn enter_unshown(&mut self, shown: &[(Untrusted, Quote)], setting: &PassageContext) {
        let Some(command) =
            setting.command.as_ref().filter(|_| !shown.is_empty() && !setting.is_of_cluster())
        else {
            return;
        };
        let find_shown = |asked: &Untrusted| {
            shown.iter().find(|(url, _)| address_of(url.raw()) == address_of(asked.raw()))
        };
        let asked = asked_endpoints(command);
        // Require one match, since the user may have masked addresses in the output only.
        let Some((_, line)) = asked.iter().find_map(find_shown) else { return };
        for endpoint in asked.iter().filter(|asked| find_shown(asked).is_none()) {
            let is_wrong = host_port(endpoint.raw())
                .is_some_and(|(host, port)| self.is_wrong_endpoint((host, Some(port)), setting));
            if is_wrong || !self.registry.identifies_member(endpoint.raw()) {
                continue;
            }
            let member = self
                .registry
                .claim(Claim { endpoints: vec![endpoint.clone()], ..Claim::default() });
            self.endpoints_asked.extend(member.map(|member| (member, line.clone(), false)));
        }
    }

    pub(super) fn enter_status(&mut self, status: Status, quote: Quote, setting: &PassageContext) {
        let mut claim = Claim { id: status.member_id, ..Claim::default() };
        // A placeholder written by the user is not an address, and two members can share it.
        let is_masked =
            !status.endpoint.raw().contains("://") && host_port(status.endpoint.raw()).is_none();
        if !is_masked && self.registry.identifies_member(status.endpoint.raw()) {
            claim.endpoints.push(status.endpoint.clone());
        } else if !is_masked {
            claim.host.clone_from(&setting.host);
        }
        let Some(member) = self.registry.claim(claim) else { return };
        self.endpoints_asked.push((member, quote.clone(), setting.is_of_cluster()));
        self.about.push((member, MemberFact::Runs(quote.clone())));
        self.about
            .extend(status.version.clone().map(|version| (member, MemberFact::Version(version))));
        let known = |value| Known { value, quote: quote.clone() };
        self.about.extend(status.is_leader.map(|leads| (member, MemberFact::Leader(known(leads)))));
        self.about
            .extend(status.is_learner.map(|learns| (member, MemberFact::Learner(known(learns)))));
        for error in &status.errors {
            if let Some(kind) = alarm_in(error.raw()) {
                let on = alarm_member_id(error.raw())
                    .and_then(|id| self.registry.claim(Claim { id: Some(id), ..Claim::default() }));
                self.alarms.push((on, AlarmSeen { kind, member: None, quote: quote.clone() }));
            }
        }
        self.statuses.push((member, Known { value: status, quote }));
    }

    /// Whether a request went to a wrong port or URL, so that its failure shows nothing about a
    /// member. A wrong port applies to all requests from that host, a wrong URL only to itself.
    fn is_wrong_endpoint(
        &self,
        (host, port): (&str, Option<u16>),
        setting: &PassageContext,
    ) -> bool {
        let by = setting.host.as_ref();
        self.facts
            .wrong_ports
            .iter()
            .any(|wrong| Some(wrong.asked) == port && by == Some(&wrong.host))
            || self.facts.wrong_urls.iter().any(|wrong| wrong.matches(by, (host, port)))
    }

    pub(super) fn endpoint(
        &mut self,
        endpoint: Untrusted,
        setting: &PassageContext,
    ) -> Option<MemberRef> {
        let claim = if self.registry.identifies_member(endpoint.raw()) {
            Claim { endpoints: vec![endpoint], ..Claim::default() }
        } else {
            let here = setting
                .local_member
                .as_ref()
                .filter(|(address, _)| address.raw() == address_of(endpoint.raw()));
            Claim { host: setting.host.clone(), id: here.map(|(_, id)| *id), ..Claim::default() }
        };
        self.registry.claim(claim)
    }
}

/// Returns the endpoints with a status or health answer, each with its line.
pub(super) fn shown_endpoints(answers: &[Quoted<Answer>]) -> Vec<(Untrusted, Quote)> {
    let endpoints = answers.iter().filter_map(|quoted| match &quoted.value {
        Answer::EndpointStatus(status) => Some((status.endpoint.clone(), quoted.quote.clone())),
        Answer::EndpointHealth { endpoint, .. } | Answer::StatusFailed { endpoint, .. } => {
            Some((endpoint.clone(), quoted.quote.clone()))
        }
        _ => None,
    });
    endpoints.collect()
}

/// Whether the answers are only some lines of v2's `cluster-health`, and so do not give the size of
/// the cluster. People cut out the member that fails, and leave out the verdict in the last line.
fn is_excerpt_of_cluster_health(answers: &[Quoted<Answer>]) -> bool {
    const USUAL_CLUSTER_SIZE: usize = 3;
    let members = answers.iter().filter(|line| matches!(line.value, Answer::MemberHealth { .. }));
    members.count() < USUAL_CLUSTER_SIZE
        && !answers.iter().any(|line| matches!(line.value, Answer::ClusterVerdict(_)))
}

/// Whether a URL names a host and no port.
fn is_without_port(url: &str) -> bool {
    url.starts_with("http") && etcdctl::host_port(url).is_none()
}

/// The first URL of a command line.
pub(super) fn url_in(command: &str) -> Option<&str> {
    command
        .split_whitespace()
        .map(|word| word.trim_matches(['"', '\'']))
        .find(|word| word.starts_with("http://") || word.starts_with("https://"))
}
