//! Translates each platform's reports on etcd into common terms.

use crate::{
    bundle::Quote,
    catalog::msg,
    facts::{
        Facts, Member, MemberIndex, MemberLog, TypedCommand, members::identity::is_member_host,
    },
    parse::{
        host::services::Service,
        log::When,
        tool_output::{ClusterStatus, Container, RunState},
    },
    text::Untrusted,
};

/// The state that a platform reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportedState {
    /// The member's process runs. This says nothing about a quorum.
    Runs,
    /// The member passes a check that needs a leader.
    Serves,
    /// The member does not run, or fails its check.
    Fails,
    /// A request that needs a quorum was answered, by an unknown member.
    ClusterServes,
    /// The platform checks every member, and finds all of them healthy.
    AllHealthy,
    /// The platform checks every member, and finds the cluster degraded or unavailable.
    ClusterDegraded,
}

/// A platform's report on etcd at the time when the evidence was gathered.
#[derive(Clone, Debug)]
pub struct PlatformReport {
    /// The member, if the report is about one and it is known.
    pub member: Option<MemberIndex>,
    /// The reported state.
    pub state: ReportedState,
    /// A time at which the report still held, if one is known. It may have held later too.
    pub when: Option<When>,
    /// The line.
    pub quote: Quote,
}

impl Facts {
    /// Returns the platform's reports on etcd.
    pub fn platform_reports(&self) -> Vec<PlatformReport> {
        let of_cluster: Vec<PlatformReport> = self.cluster_reports().collect();
        let mut of_members: Vec<PlatformReport> =
            self.container_reports().chain(self.service_reports()).collect();
        for report in of_members.iter_mut().filter(|report| report.when.is_none()) {
            report.when = self.time_of_dump(report, &of_cluster);
        }
        let is_current =
            |report: &&PlatformReport| !of_members.iter().any(|later| self.replaces(later, report));
        let current = of_members.iter().filter(is_current).cloned();
        current.chain(self.snapshot_reports()).chain(of_cluster).collect()
    }

    /// Yields the last scheduled snapshot that k3s or RKE2 took of its own member.
    fn snapshot_reports(&self) -> impl Iterator<Item = PlatformReport> {
        self.sightings(msg::CLIENT_SNAPSHOT_FETCHED).filter_map(|(log, sighting)| {
            let (program, last) = (log.writer.process.as_ref()?, &sighting.last);
            let is_own = matches!(program.raw(), "k3s" | "rke2")
                && last.quote.excerpt().raw().contains("://127.0.0.1:2379");
            is_own.then(|| PlatformReport {
                member: log.member,
                state: ReportedState::Runs,
                when: last.when,
                quote: last.quote.clone(),
            })
        })
    }

    fn container_reports(&self) -> impl Iterator<Item = PlatformReport> {
        self.containers().map(|(shown, container)| {
            let ready_line = container.ready_line.as_ref();
            let (state, line) = match (container.run, container.ready, &container.outdated_by) {
                (RunState::Down, ..) => (ReportedState::Fails, None),
                // Kubernetes has lost touch with the node, and counts the pod as not ready.
                (.., Some(condition)) => (ReportedState::Fails, Some(condition)),
                (_, Some(false), _) => (ReportedState::Fails, ready_line),
                (_, Some(true), _) if container.readiness_needs_leader => {
                    (ReportedState::Serves, ready_line)
                }
                _ => (ReportedState::Runs, None),
            };
            let quote = line.unwrap_or(&shown.quote).clone();
            let names = [&container.member, &shown.host, &container.name];
            let member = self.reported_member(names.into_iter().flatten());
            PlatformReport { member, state, when: shown.asked, quote }
        })
    }

    fn service_reports(&self) -> impl Iterator<Item = PlatformReport> {
        self.services().map(|(shown, service)| {
            let state = match (service.running, service.check_passes) {
                (false, _) | (_, Some(false)) => ReportedState::Fails,
                (true, Some(true)) => ReportedState::Serves,
                (true, None) => ReportedState::Runs,
            };
            let log = self.log_of_service(service);
            let node = service.container.iter().flat_map(|container| &container.node);
            let member = log
                .and_then(|log| log.member)
                .or_else(|| self.reported_member(shown.host.iter().chain(node)));
            // Talos's support bundle fetches the state of a service after its log.
            let fetched = log.filter(|_| service.container.is_none());
            let when = shown.asked.or_else(|| fetched?.log.last.as_ref()?.when);
            PlatformReport { member, state, when, quote: shown.quote.clone() }
        })
    }

    /// Returns the log that was collected with a state: the container's section of `minikube logs`,
    /// or `etcd.log` next to Talos's `etcd.state`.
    fn log_of_service(&self, service: &Service) -> Option<&MemberLog> {
        let folder = service.quote.citation().path().strip_suffix("etcd.state");
        self.logs.iter().find(|log| match (&service.container, folder) {
            (Some(container), _) => {
                log.writer.process.as_ref().is_some_and(|section| container.has_section(section))
            }
            (None, Some(_)) => log.log.last.as_ref().is_some_and(|last| {
                last.quote.citation().path().strip_suffix("etcd.log") == folder
            }),
            (None, None) => false,
        })
    }

    /// Returns the member with one of these names or hosts. A report without any is about the only
    /// member, if the cluster has one.
    fn reported_member<'n>(
        &self,
        names: impl Iterator<Item = &'n Untrusted>,
    ) -> Option<MemberIndex> {
        let mut names = names.peekable();
        if names.peek().is_none() {
            return self.expected().next().filter(|_| self.expected().count() == 1);
        }
        let is_host_of = |name: &Untrusted, member: &Member| {
            let urls: Vec<Untrusted> =
                member.endpoints.iter().chain(&member.peers).cloned().collect();
            is_member_host(name, member.name.as_ref(), &urls)
        };
        names.find_map(|name| {
            self.member_on(name)
                .or_else(|| self.members.iter().position(|member| is_host_of(name, member)))
        })
    }

    fn cluster_reports(&self) -> impl Iterator<Item = PlatformReport> {
        let is_datastore = self.is_datastore_of_kubernetes();
        self.cluster_statuses().filter_map(move |(shown, status)| {
            let (state, when) = match status {
                ClusterStatus::Healthy => (ReportedState::AllHealthy, shown.asked),
                ClusterStatus::Degraded => (ReportedState::ClusterDegraded, shown.asked),
                _ if !is_datastore => return None,
                ClusterStatus::Heartbeat(when) => (ReportedState::ClusterServes, Some(*when)),
                ClusterStatus::LogFetched => {
                    (ReportedState::ClusterServes, Some(self.end_of_log_within(&shown.quote)?))
                }
            };
            Some(PlatformReport { member: None, state, when, quote: shown.quote.clone() })
        })
    }

    /// Whether the API server depends on the etcd in the evidence. Its answers say nothing about an
    /// application's etcd, or if the evidence shows no etcd at all.
    fn is_datastore_of_kubernetes(&self) -> bool {
        let is_of_application = |container: &Container| {
            let namespace = container.namespace.as_ref().map(Untrusted::raw);
            namespace.is_some_and(|name| !matches!(name, "kube-system" | "openshift-etcd"))
        };
        self.platform.as_ref().is_some_and(|known| known.value.is_kubernetes())
            && !self.members.is_empty()
            && !self.containers().any(|(_, container)| is_of_application(container))
    }

    /// Returns the time of the last line of the log that a quote spans.
    fn end_of_log_within(&self, quote: &Quote) -> Option<When> {
        let span = quote.citation();
        let ends = self.logs.iter().filter_map(|log| log.log.last.as_ref());
        let within = ends.filter(|end| {
            let line = end.quote.citation();
            line.path() == span.path() && (span.line()..=span.end_line()).contains(&line.line())
        });
        within.filter_map(|end| end.when).max_by_key(When::instant)
    }

    /// Returns the newest time that the API server showed in the same file, if one tool wrote all
    /// of it. The parts of a terminal session can be hours apart.
    fn time_of_dump(&self, report: &PlatformReport, of_cluster: &[PlatformReport]) -> Option<When> {
        let path = report.quote.citation().path();
        if self.typed_commands.iter().any(|typed| typed.quote.citation().path() == path) {
            return None;
        }
        let in_file = of_cluster.iter().filter(|other| other.quote.citation().path() == path);
        in_file.filter_map(|other| other.when).max_by_key(When::instant)
    }

    /// Whether a report on a member is contradicted further down in the same text. A failure is
    /// only replaced by the output of a later command, since one list can show several units of a
    /// host.
    fn replaces(&self, later: &PlatformReport, earlier: &PlatformReport) -> bool {
        let (from, to) = (earlier.quote.citation(), later.quote.citation());
        let fails = |report: &PlatformReport| report.state == ReportedState::Fails;
        let is_between = |typed: &TypedCommand| {
            let line = typed.quote.citation();
            line.path() == from.path() && (from.line()..to.line()).contains(&line.line())
        };
        earlier.member.is_some()
            && earlier.member == later.member
            && fails(earlier) != fails(later)
            && from.path() == to.path()
            && from.line() < to.line()
            && (fails(later) || self.typed_commands.iter().any(is_between))
    }
}
