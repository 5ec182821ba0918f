//! Tells which outputs the evidence already holds, and of which members.

use crate::{
    facts::{CollectedFile, Facts, Member, MemberIndex, address_of, host_of, is_local},
    platform::{Output, Pipeline},
    text::Untrusted,
};

/// The contents of evidence that a tool collected.
#[derive(Clone, Copy)]
pub(super) struct Held<'f> {
    pub(super) facts: &'f Facts,
}

impl<'f> Held<'f> {
    /// Whether the evidence was collected on the host of a member.
    pub(super) fn has_host_of(&self, at: MemberIndex) -> bool {
        let is_collected = |at: MemberIndex| self.has_log(at) || self.files(at).next().is_some();
        let Some(member) = self.facts.member(at) else { return false };
        let shares_host = |other: &Member| {
            hosts_in_urls(other).any(|host| hosts_in_urls(member).any(|own| own == host))
        };
        let mut members = self.facts.members.iter().enumerate();
        is_collected(at) || members.any(|(at, other)| shares_host(other) && is_collected(at))
    }

    /// Whether kubectl brought a member's pod, and nothing was collected on its node.
    pub(super) fn has_only_pod_of(&self, at: MemberIndex) -> bool {
        let has = |start: &str| self.files(at).any(|(_, file)| file.path.raw().starts_with(start));
        has("kubernetes/") && !has("host/")
    }

    /// Whether the evidence has the output of a pipeline for all of `members`.
    pub(super) fn has(&self, pipeline: &Pipeline<'_>, members: &[MemberIndex]) -> bool {
        let facts = self.facts;
        let of_each = |has: &dyn Fn(MemberIndex) -> bool| {
            !members.is_empty() && members.iter().all(|at| has(*at))
        };
        // A request that went wrong on the client's side has to be made again.
        let were_all_asked = || {
            facts.voters().is_some()
                && facts.expected().all(|at| facts.answers_of(at).next().is_some())
                && facts.asked_without_certs.is_none()
                && facts.misdirected.is_empty()
                && facts.wrong_ports.is_empty()
                && facts.wrong_urls.is_empty()
        };
        let is_on = |host: Option<&Untrusted>, at: MemberIndex| {
            host.is_some_and(|host| facts.member_on(host) == Some(at))
        };
        match pipeline.output() {
            None | Some(Output::Pause | Output::SystemLog) => false,
            Some(Output::Log) => of_each(&|at| self.has_log(at)),
            Some(Output::Metrics) => of_each(&|at| {
                facts.measured.iter().any(|of| of.member == Some(at) && of.samples.len() > 1)
            }),
            Some(Output::Health) => were_all_asked(),
            Some(Output::Status) => {
                let has_status = |at| facts.statuses.iter().any(|(of, _)| *of == at);
                were_all_asked()
                    && facts
                        .expected()
                        .all(|at| has_status(at) || facts.healthy_answer(at).is_none())
            }
            Some(Output::MemberList) => !facts.lists.is_empty(),
            Some(Output::Alarms) => facts.no_alarms.is_some() || !facts.alarms.is_empty(),
            // Hashes decide only if there are two rounds of them.
            Some(Output::Hashes) => false,
            Some(Output::Process) => of_each(&|at| {
                facts.member(at).is_some_and(|member| {
                    member.runs.is_some() || member.not_running.is_some() || member.halted.is_some()
                })
            }),
            Some(Output::Counters) => {
                of_each(&|at| facts.machines.iter().any(|of| is_on(of.host.as_ref(), at)))
            }
            Some(
                Output::KernelLog
                | Output::Limits
                | Output::DiskSpace
                | Output::Listing
                | Output::Certificate,
            ) => of_each(&|at| self.file_of(pipeline, at).is_some()),
        }
    }

    /// Returns the path in the bundle of a pipeline's output on a member's host.
    pub(super) fn file_of(&self, pipeline: &Pipeline<'_>, at: MemberIndex) -> Option<String> {
        let output = pipeline.output()?;
        let describes = |file: &CollectedFile| {
            let subject = file.subject.as_ref().map(Untrusted::raw);
            let is_within = |path: &str| {
                let rest = subject.and_then(|subject| path.strip_prefix(subject));
                rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            };
            pipeline.paths().next().is_some() && pipeline.paths().all(is_within)
        };
        let has_lines = |node: &Untrusted, path: &str| {
            let logs = self.facts.logs.iter().filter(|log| log.member == Some(at));
            let end = format!("nodes/{}/{path}", node.raw());
            logs.filter(|log| log.log.understood > 0)
                .filter_map(|log| log.log.last.as_ref())
                .any(|last| last.quote.citation().path().ends_with(&end))
        };
        let (node, file) = self.files(at).find(|(node, file)| match (output, file.path.raw()) {
            (Output::Log, path) => has_lines(node, path),
            (Output::KernelLog, path) => path == "journal/kernel.log",
            (Output::Limits, path) => path == "host/limits.txt",
            (Output::DiskSpace, "host/df.txt") => !pipeline.text.contains(" -i") && describes(file),
            (Output::DiskSpace, "host/df-inodes.txt") | (Output::Listing, "host/data-dir.txt") => {
                describes(file)
            }
            (Output::Certificate, path) => path.starts_with("host/certificate-") && describes(file),
            _ => false,
        })?;
        Some(format!("nodes/{}/{}", node.raw(), file.path.raw()))
    }

    fn has_log(&self, at: MemberIndex) -> bool {
        self.facts.logs.iter().any(|log| {
            log.member == Some(at) && !log.is_prose && log.log.understood > 0 && log.log.lines > 1
        })
    }

    /// Yields the files that were collected on a member's host, each with its node's folder.
    fn files(
        &self,
        at: MemberIndex,
    ) -> impl Iterator<Item = (&'f Untrusted, &'f CollectedFile)> + use<'f> {
        let member = self.facts.member(at);
        let nodes = self.facts.collections.iter().flat_map(|collection| &collection.scope.files);
        nodes
            .filter(move |(node, _)| member.is_some_and(|member| is_known_as(member, node.raw())))
            .flat_map(|(node, files)| files.iter().map(move |file| (node, file)))
    }
}

/// Whether a host name or an address belongs to a member.
pub(super) fn is_known_as(member: &Member, host: &str) -> bool {
    let names = [&member.host, &member.name].into_iter().flatten().map(Untrusted::raw);
    // A node's folder has `_` for each colon of an IPv6 address.
    names.chain(hosts_in_urls(member)).any(|name| name == host || name.replace(':', "_") == host)
}

/// Yields the hosts in a member's peer and client URLs, without local ones.
pub(super) fn hosts_in_urls(member: &Member) -> impl Iterator<Item = &str> {
    let addresses = member.peers.iter().chain(&member.endpoints).map(|url| address_of(url.raw()));
    addresses.filter(|address| !is_local(address)).map(host_of)
}
