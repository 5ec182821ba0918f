//! Builds the one `collect` command that brings the evidence of further hosts.

use super::held::{hosts_in_urls, is_known_as};
use crate::{
    facts::{Collection, Facts, Member, MemberIndex, SshAttempt},
    platform::{COLLECT, Kind, PLAIN, Platform, WATCH, shell_quote},
    recording::format::Origin,
    rules,
    text::{Untrusted, is_masked},
    words::{Values, Words, append, fill},
};

/// The longest host name that DNS allows.
const MAX_HOST_BYTES: usize = 253;

/// Folders whose files are installed alike on all members, unlike those of a user.
const SYSTEM_FOLDERS: [&str; 5] = ["/etc/", "/opt/", "/srv/", "/usr/", "/var/lib/"];

/// Platforms whose nodes are containers or virtual machines on the operator's own host.
const LOCAL_PLATFORMS: [&str; 3] = ["kind", "minikube", "docker-compose"];

/// A command, with the sentence that says where and why to run it.
pub(super) struct NextCollection {
    pub(super) sentence: String,
    pub(super) command: String,
    /// The hosts on which to run it.
    pub(super) hosts: Vec<Untrusted>,
}

/// A site that has etcd-triage or its script.
pub(super) struct Site<'f> {
    facts: &'f Facts,
    /// The collection that the next one repeats.
    first: &'f Collection,
    words: &'f Words,
}

impl<'f> Site<'f> {
    /// Returns the site, if the program or its script collected some of the evidence.
    pub(super) fn of(facts: &'f Facts, words: &'f Words) -> Option<Self> {
        let is_own = |of: &&Collection| of.scope.is_by_program || !of.scope.files.is_empty();
        let own = facts.collections.iter().filter(is_own);
        let has_ssh = |of: &Collection| of.scope.ssh.iter().any(|attempt| attempt.is_answered);
        let first = own.min_by_key(|of| (!of.scope.is_by_program, !has_ssh(of), &of.host))?;
        Some(Self { facts, first, words })
    }

    /// Returns the collection that brings the logs and hosts of `members`, or `None` if only the
    /// platform's own commands reach them.
    pub(super) fn collection_of(
        &self,
        members: &[MemberIndex],
        is_outage: bool,
    ) -> Option<NextCollection> {
        let platform = self.platform();
        let is_on_this_host = |at: &MemberIndex| {
            self.facts.member(*at).is_some_and(|member| {
                !member.peers.is_empty() && hosts_in_urls(member).next().is_none()
            })
        };
        if !platform.has_shell()
            || LOCAL_PLATFORMS.contains(&platform.id)
            || members.iter().all(is_on_this_host)
        {
            return None;
        }
        // Without a quorum, the API server of OpenShift does not answer.
        if platform.kind == Kind::Pods || platform.id == "openshift" && !is_outage {
            return self.by_kubectl(members);
        }
        let (reached, destinations): (Vec<MemberIndex>, Vec<String>) = members
            .iter()
            .filter(|_| self.first.scope.is_by_program)
            .filter_map(|at| Some((*at, self.destination(self.facts.member(*at)?)?)))
            .unzip();
        let rest: Vec<MemberIndex> =
            members.iter().copied().filter(|at| !reached.contains(at)).collect();
        let words = &self.words.next;
        if reached.is_empty() {
            let has_failed = rest
                .iter()
                .filter_map(|at| self.facts.member(*at))
                .any(|member| self.has_failed(member));
            let sentence = if has_failed { words.after_ssh_failed } else { words.on_their_hosts };
            let next = self.described(sentence, &rest, self.command(Vec::new()));
            return Some(NextCollection {
                hosts: rules::hosts_of(self.facts, &rest, self.words).0,
                ..next
            });
        }
        let mut next =
            self.described(words.by_ssh, &reached, self.command(self.ssh_flags(destinations)));
        if !rest.is_empty() {
            let values =
                Values::from([("hosts", rules::hosts_of(self.facts, &rest, self.words).1)]);
            append(&mut next.sentence, &format!(" {}", fill(words.also_there, &values)));
        }
        Some(next)
    }

    /// Returns the same collection, for root to run.
    pub(super) fn again_as_root(&self) -> NextCollection {
        let has_ssh = self.answered().next().is_some();
        let mut flags = if has_ssh { self.ssh_flags(Vec::new()) } else { Vec::new() };
        let lacks_sudo = has_ssh && !self.answered().any(|attempt| attempt.has_sudo);
        flags.extend(lacks_sudo.then(|| "--ssh-sudo".to_owned()));
        self.described(self.words.next.again_as_root, &[], self.command(flags))
    }

    /// Returns the collection on the host of a member whose repair waits for the quorum.
    pub(super) fn after_quorum(&self, at: MemberIndex) -> Option<NextCollection> {
        let command = [vec![COLLECT.to_owned()], self.sharing_flags()].concat().join(" ");
        let next = self.described(self.words.next.after_quorum, &[at], command);
        let hosts = rules::hosts_of(self.facts, &[at], self.words).0;
        (self.platform().has_shell() && self.platform().kind != Kind::Pods)
            .then_some(NextCollection { hosts, ..next })
    }

    /// Returns the recording that waits for a fault, unless there is one already.
    pub(super) fn recording(&self) -> Option<NextCollection> {
        let is_recorded = self.facts.series.iter().any(|series| series.origin == Origin::Watch);
        if self.first.scope.has_pods || is_recorded || !self.first.scope.is_by_program {
            return None;
        }
        let mut command = vec![WATCH.to_owned()];
        command.extend(self.certificate_flags().unwrap_or_default());
        command.extend(self.sharing_flags());
        Some(NextCollection {
            sentence: self.words.recorded.watch_all.to_owned(),
            command: command.join(" "),
            hosts: Vec::new(),
        })
    }

    fn platform(&self) -> &'static Platform {
        self.facts.platform.as_ref().map_or(&PLAIN, |known| known.value)
    }

    fn by_kubectl(&self, members: &[MemberIndex]) -> Option<NextCollection> {
        if self.first.scope.has_pods || !self.first.scope.is_by_program {
            return None;
        }
        let mut flags = vec!["--kubectl".to_owned()];
        if self.platform().kind == Kind::Pods {
            let (namespace, selector) = rules::pods_of_etcd(self.facts)?;
            flags.push(format!("--kubectl-namespace {namespace} --kubectl-selector {selector}"));
        }
        let next = self.described(self.words.next.by_kubectl, members, self.command(flags));
        Some(NextCollection { hosts: Vec::new(), ..next })
    }

    fn described(
        &self,
        sentence: &str,
        members: &[MemberIndex],
        command: String,
    ) -> NextCollection {
        let values = Values::from([
            ("hosts", rules::hosts_of(self.facts, members, self.words).1),
            ("here", self.first.host.escaped().to_string()),
        ]);
        let mut sentence = fill(sentence, &values);
        if !self.first.scope.is_by_program {
            append(&mut sentence, &format!(" {}", self.words.next.by_script));
        }
        if !self.first.scope.redacted.is_empty() {
            append(&mut sentence, &format!(" {}", self.words.next.pseudonyms));
        }
        NextCollection { sentence, command, hosts: vec![self.first.host.clone()] }
    }

    /// Returns the command with `flags`, the time window and the limits on what is shared.
    pub(super) fn command(&self, flags: Vec<String>) -> String {
        let window = self.first.scope.window.iter();
        // A relative time begins with a dash, so it is joined to its flag.
        let window = window.filter_map(|(name, time)| {
            Some(format!("--{}", shell_quote(&format!("{name}={}", time.raw()))?))
        });
        let words = [COLLECT.to_owned()].into_iter().chain(flags).chain(window);
        words.chain(self.sharing_flags()).collect::<Vec<_>>().join(" ")
    }

    /// Returns the flags that keep out of the next bundle what was kept out of the first.
    fn sharing_flags(&self) -> Vec<String> {
        let scope = &self.first.scope;
        let kinds = [scope.redacted.as_slice(), scope.to_redact.as_slice()].concat();
        let redact = (!kinds.is_empty()).then(|| format!("--redact {}", kinds.join(",")));
        let dropped = scope.dropped.iter().filter_map(|path| shell_quote(path.raw()));
        redact.into_iter().chain(dropped.map(|path| format!("--drop {path}"))).collect()
    }

    /// Returns the flags for `destinations` and for the hosts that answered before, so that one
    /// bundle has them all. `--endpoints` is never repeated: the other hosts would ask these URLs
    /// and not their own member.
    fn ssh_flags(&self, destinations: Vec<String>) -> Vec<String> {
        let earlier = self.answered().map(|attempt| attempt.destination.raw());
        let mut all: Vec<String> =
            earlier.filter(|earlier| is_plain(earlier, "@[]")).map(str::to_owned).collect();
        for destination in destinations {
            all.extend((!all.contains(&destination)).then_some(destination));
        }
        let hosts = shell_quote(&all.join(",")).map(|hosts| format!("--ssh {hosts}"));
        let sudo = self.answered().any(|attempt| attempt.has_sudo).then(|| "--ssh-sudo".to_owned());
        hosts.into_iter().chain(sudo).chain(self.certificate_flags().unwrap_or_default()).collect()
    }

    /// Returns the certificate flags of the first collection, if the other members have the same
    /// files. Otherwise the script finds those of each host.
    fn certificate_flags(&self) -> Option<Vec<String>> {
        let is_member = self.facts.member_on(&self.first.host).is_some();
        let is_own = |path: &str| {
            let members = self.facts.members.iter();
            let names = members.flat_map(|member| {
                let names = [&member.name, &member.host].into_iter().flatten().map(Untrusted::raw);
                names.chain(hosts_in_urls(member))
            });
            names.into_iter().any(|name| path.contains(name))
        };
        let flag = |(name, path): &(&str, Untrusted)| {
            let path = path.raw();
            let is_installed = SYSTEM_FOLDERS.iter().any(|folder| path.starts_with(folder));
            let path = shell_quote(path).filter(|_| is_member && is_installed && !is_own(path))?;
            Some(format!("--{name} {path}"))
        };
        self.first.scope.certificates.iter().map(flag).collect()
    }

    fn answered(&self) -> impl Iterator<Item = &'f SshAttempt> + use<'f> {
        self.first.scope.ssh.iter().filter(|attempt| attempt.is_answered)
    }

    /// Whether ssh to a member's host was tried in vain.
    fn has_failed(&self, member: &Member) -> bool {
        let mut attempts = self.facts.collections.iter().flat_map(|of| &of.scope.ssh);
        attempts.any(|attempt| !attempt.is_answered && is_known_as(member, attempt.node.raw()))
    }

    /// Returns the ssh destination of a member, with the user that reached the other hosts. A
    /// member's name is not used, because it need not be a host name.
    fn destination(&self, member: &Member) -> Option<String> {
        let mut hosts = hosts_in_urls(member).chain(member.host.as_ref().map(Untrusted::raw));
        let host = hosts.find(|host| is_plain(host, "") && !is_masked(host))?;
        let user = self.answered().find_map(|attempt| attempt.destination.raw().split_once('@'));
        let user = user.filter(|(user, _)| is_plain(user, "")).map(|(user, _)| format!("{user}@"));
        (!self.has_failed(member)).then(|| format!("{}{host}", user.unwrap_or_default()))
    }
}

/// Whether a word can be neither an option of ssh, nor a list, nor anything for a shell.
fn is_plain(word: &str, also_allowed: &str) -> bool {
    let is_allowed =
        |c: char| c.is_ascii_alphanumeric() || "-_.:".contains(c) || also_allowed.contains(c);
    (1..=MAX_HOST_BYTES).contains(&word.len())
        && !word.starts_with('-')
        && !word.contains("@-")
        && word.chars().all(is_allowed)
}
