//! Fills the steps and commands of a page: names, addresses and paths by the evidence, commands by
//! the platform.

mod addresses;
mod checks_only;
mod chosen_pod;
mod commands;
mod conditions;
mod copies;
mod edit;
mod files;
mod flags;
mod hazards;
mod known;
mod needs;
mod notes;
mod place;
mod pods;
mod repair;
#[cfg(test)]
mod rewording;
mod roles;
mod shell;
mod steps;
mod supervision;
mod typed;

pub use place::hosts_of;

use super::{
    finding_builder::{list, moment},
    page::{Page, Values},
};
use crate::{
    catalog::msg,
    diagnosis::Moment,
    facts::{Facts, MemberIndex},
    text::{Untrusted, escape},
    words::{EN, Words, fill_sentence_with},
};

/// Maximum nesting depth of commands; a longer chain is a cycle.
const MAX_NESTING_DEPTH: u8 = 6;

/// The context for filling in a page's placeholders.
#[derive(Clone, Copy)]
pub(super) struct StepContext<'f> {
    pub(super) facts: &'f Facts,
    /// The language.
    pub(super) words: &'f Words,
    /// The members to act on.
    pub(super) members: &'f [MemberIndex],
    /// The values that the rule supplies.
    pub(super) values: &'f Values,
    /// The page sentence in use.
    pub(super) variant: &'f str,
    /// The first sign of the fault, and the last one.
    pub(super) first: Option<&'f Moment>,
    pub(super) last: Option<&'f Moment>,
    /// Whether clients cannot write, so that the API server of Kubernetes does not answer.
    pub(super) is_outage: bool,
    /// The members that the cluster has after a step that restores or adds one. It is empty if they
    /// are not all known.
    pub(super) cluster: &'f [MemberIndex],
    /// Whether an earlier step has stopped etcd, and none has started it since.
    pub(super) is_stopped: bool,
    /// Whether an earlier step has started etcd, and no check has waited for it since.
    pub(super) is_starting: bool,
    /// Whether a command is for a healthy member, and not for those to act on.
    pub(super) is_at_healthy: bool,
}

impl<'f> StepContext<'f> {
    /// Creates a context that refers to no particular member.
    pub(super) fn of_cluster(
        facts: &'f Facts,
        values: &'f Values,
        is_outage: bool,
        words: &'f Words,
    ) -> Self {
        Self {
            facts,
            words,
            members: &[],
            values,
            variant: "",
            first: None,
            last: None,
            is_outage,
            cluster: &[],
            is_stopped: false,
            is_starting: false,
            is_at_healthy: false,
        }
    }
}

impl StepContext<'_> {
    /// One of the page's sentences with its values.
    pub(super) fn page_sentence(&self, page: &Page, variant: &str) -> String {
        let sentence = page.says.get(variant);
        // Tests must notice a misspelt name. A user still gets the rest of the report.
        if cfg!(any(debug_assertions, under_test)) {
            assert!(sentence.is_some(), "the page {} has no sentence {variant}", page.title);
        }
        self.sentence(sentence.map_or("", String::as_str))
    }

    /// A sentence with its values.
    pub(super) fn sentence(&self, text: &str) -> String {
        fill_sentence_with(text, &|name| self.in_words(name), &|_| String::new())
    }

    /// Returns the sentence on what fills the database, which several pages share.
    fn contents_sentence(&self) -> Option<String> {
        let (words, filler) = (&self.words.contents, self.values.get("filler")?);
        let (_, sentence) = words.fillers.iter().find(|(name, _)| name == filler)?;
        Some(self.sentence(sentence))
    }

    /// Returns a placeholder's value for use in prose.
    pub(super) fn in_words(&self, name: &str) -> Option<String> {
        let names = |members: &[MemberIndex]| {
            let hosts: Vec<Untrusted> = members.iter().map(|at| self.host(*at)).collect();
            (!hosts.is_empty()).then(|| self.words.value(&list(&hosts)))
        };
        match name {
            "host" => names(self.members).or_else(|| self.in_words("members")),
            "host-of" => {
                let hosts = self.in_words("host")?;
                // A member ID is no address to log in to.
                let has_only_id = |at: &MemberIndex| {
                    let id = self.facts.member(*at).and_then(|member| member.id);
                    id.is_some_and(|id| self.host(*at).raw() == format!("{id:x}"))
                };
                Some(match self.members {
                    [at] if has_only_id(at) => {
                        self.words.translate(&format!("the host of member {hosts}"))
                    }
                    _ => hosts,
                })
            }
            "first" => names(self.members.get(..1)?),
            "others" => names(self.members.get(1..)?),
            "leads" => self.leader().map(|_| String::new()),
            "new-leader" => self.new_leader().map(|at| self.host(at).escaped().to_string()),
            "peer-port" => Some(self.peer_port()),
            "older-version" => self.older_version(),
            "enabled" => {
                let (_, enabled) = self.facts.sightings(msg::AUTH_ENABLED).last()?;
                let mut disabled = self.facts.sightings(msg::AUTH_DISABLED);
                if disabled.any(|(_, disabled)| enabled.last.is_before(&disabled.last)) {
                    return None;
                }
                let enabled = moment(&enabled.last)?;
                // Use UTC, like the evidence. A time without a zone is kept as read, to the second.
                let as_read =
                    || enabled.as_read.escaped().to_string().split('.').next().map(str::to_owned);
                enabled.at.map(|at| at.to_string()).or_else(as_read)
            }
            "contents" => self.contents_sentence(),
            "device" | "program" => {
                let from_evidence = self.evidence(name).map(|value| value.escaped().to_string());
                from_evidence.or_else(|| self.values.get(name).map(|value| self.words.value(value)))
            }
            _ => self
                .values
                .get(name)
                .map(|value| self.words.value(value))
                .or_else(|| self.copy_words(name))
                .or_else(|| self.repair_words(name)),
        }
    }
}

/// Returns the platform's command for a question about a member or the cluster.
pub fn question(facts: &Facts, at: Option<MemberIndex>, command: &str, words: &Words) -> String {
    let (members, values) = (Vec::from_iter(at), Values::new());
    let context =
        StepContext { members: &members, ..StepContext::of_cluster(facts, &values, false, words) };
    // Fall back to the health check if the platform has no shell.
    context.command(command).or_else(|| context.command("{endpoint-health}")).unwrap_or_default()
}

/// Returns the namespace and the label selector of etcd's pods, quoted for a shell, if both are
/// known.
pub fn pods_of_etcd(facts: &Facts) -> Option<(String, String)> {
    let values = Values::new();
    let context = StepContext::of_cluster(facts, &values, false, &EN);
    let value = |name: &str| context.in_shell(name, 0).filter(|filled| !filled.contains('<'));
    Some((value("pods-namespace")?, value("pods-selector")?))
}

/// Returns the platform's command for running etcdctl on a host that does not have it installed.
pub fn etcdctl(facts: &Facts, is_outage: bool) -> Option<String> {
    let values = Values::new();
    let of_cluster = StepContext::of_cluster(facts, &values, is_outage, &EN);
    of_cluster.where_etcdctl_runs("etcdctl").filter(|command| !command.is_empty())
}

/// Returns the endpoints to query: a healthy one, or else all that are not known to be down.
pub fn endpoints_to_query(facts: &Facts) -> Option<Vec<String>> {
    StepContext::of_cluster(facts, &Values::new(), false, &EN).endpoints_to_query()
}

/// A path that the platform always has: `ca`, `cert`, `key`.
pub fn usual_path(facts: &Facts, name: &str) -> Option<String> {
    facts.platform.as_ref()?.value.commands(name, false).first().map(|path| (*path).to_owned())
}

/// Returns the command that shows the value for a placeholder such as `<DATA_DIR>`.
pub fn command_for_placeholder(facts: &Facts, name: &str) -> Option<String> {
    let command = match name {
        // INITIAL_CLUSTER is not among these: a member's own list may lack those that joined later.
        "DATA_DIR" | "OTHER_DATA_DIR" | "PEER_CERT" | "PEER_CA" | "CA" | "CERT" | "KEY" => {
            "{settings}"
        }
        "SERVER_CERT" | "SERVER_KEY" => "{settings}",
        // Without a quorum there is no member list, and after a recovery it lacks the lost members.
        "NAME" | "PEER_URL" if facts.lists.is_empty() && !facts.is_served() => "{settings}",
        "PEER" | "PEER_IP" | "ENDPOINT" | "HEALTHY_ENDPOINTS" | "ID" | "NAME" | "PEER_URL"
        | "TLS_URL" | "CLIENT_ADDRESS" => "{member-list}",
        "DEVICE" | "MOUNT" => "df -h",
        "LOG_FILE" => "find / -xdev -name '*.log' -mtime -7 -exec grep -ls etcdserver {} +",
        "INTERFACE" => "ip -brief link",
        "PODS_SELECTOR" => "{kubectl} get pods --show-labels",
        "NAMESPACE" => "kubectl get pods -A | grep etcd",
        "POD" | "HEALTHY_POD" | "NODE" => "{service-status}",
        "IP" | "IPS" => "kubectl get nodes -o wide",
        "CONTAINER" => "{docker} ps -a",
        _ => return None,
    };
    StepContext::of_cluster(facts, &Values::new(), false, &EN).command(command)
}

/// Returns the placeholder for an unknown value, such as `<DATA_DIR>`.
pub(super) fn placeholder(name: &str) -> String {
    format!("<{}>", escape(name).to_string().to_uppercase().replace('-', "_"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        bundle::Source,
        facts::{Collection, Member, MemberLog},
        parse::logbook::{Log, Mark, Writer},
    };

    /// Three members, of which the third is stopped. Its host knows only the peer URLs of the
    /// others.
    fn stopped() -> Facts {
        let member = |n: u8| Member {
            name: Some(format!("db-{n}").as_str().into()),
            id: Some(u64::from(n)),
            peers: vec![format!("https://10.0.0.{n}:2380").as_str().into()],
            endpoints: if n == 3 { vec!["https://10.0.0.3:2379".into()] } else { Vec::new() },
            expected: true,
            ..Member::default()
        };
        Facts { members: vec![member(1), member(2), member(3)], ..Facts::default() }
    }

    #[test]
    fn no_command_reads_a_journal_that_a_host_does_not_keep_or_the_log_of_another_member() {
        let mut facts = stopped();
        facts.members[0].host = Some("db-1".into());
        let commands = |facts: &Facts| {
            let values = Values::new();
            let context = StepContext {
                members: &[2],
                ..StepContext::of_cluster(facts, &values, false, &EN)
            };
            ["{last-logs}", "{kernel-logs}"].map(|command| context.command(command).unwrap())
        };
        let journal =
            ["journalctl -u etcd --no-pager -n 200", "journalctl _TRANSPORT=kernel --no-pager"];
        assert_eq!(commands(&facts), journal);
        let source = Source::new("nodes/db-1/logs/etcd-file.log");
        let mut log = Log::default();
        log.last = Some(Mark::new(source.line(1, "ready to serve client requests"), None));
        facts.logs = vec![MemberLog {
            member: Some(0),
            writer: Writer::default(),
            log,
            until: None,
            is_prose: false,
            copy_of: None,
        }];
        let mut with = |log: &str, has_no_journal| {
            let log_files = [(source.path().to_owned(), log.into())].into();
            let (host, missing) = ("db-1".into(), Vec::new());
            let (finished, ended_by, has_no_systemd) = (true, None, false);
            facts.collections = vec![Collection {
                host,
                missing,
                finished,
                ended_by,
                log_files,
                has_no_journal,
                has_no_systemd,
                scope: crate::facts::Scope::default(),
            }];
            commands(&facts)
        };
        assert_eq!(with("/root/db-1.log", false), journal);
        assert_eq!(with("/root/db-1.log", true), ["tail -n 200 <LOG_FILE>", "dmesg -T"]);
        assert_eq!(with("/var/log/etcd.log", true), ["tail -n 200 /var/log/etcd.log", "dmesg -T"]);
    }

    #[test]
    fn the_others_are_asked_and_not_the_member_that_stopped() {
        let (facts, values) = (stopped(), Values::new());
        let context =
            StepContext { members: &[2], ..StepContext::of_cluster(&facts, &values, false, &EN) };
        let others = "etcdctl --endpoints=https://10.0.0.1:2379,https://10.0.0.2:2379";
        assert_eq!(context.command("{others-health}"), Some(format!("{others} endpoint health")));
        let again = format!(
            "{others} member remove 3 && {others} member add db-3 --peer-urls=https://10.0.0.3:2380"
        );
        assert_eq!(context.command("{member-remove} && {member-add}"), Some(again));
        // A snapshot is of one member.
        assert_eq!(
            context.command("{backup}").as_deref(),
            Some(
                "etcdctl --endpoints=https://10.0.0.1:2379 snapshot save before-repair-$(date +%s).db"
            )
        );
    }
}
