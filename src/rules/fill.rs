//! Fills the steps and commands of a page: names, addresses and paths by the evidence, commands by
//! the platform.

mod conditions;
mod known;
mod repair;

use jiff::{SignedDuration, Timestamp};

use super::{
    finding_builder::{list, moment},
    page::{Mark, Page, Planned, Values},
    procedures::Procedure,
};
use crate::{
    catalog::msg,
    diagnosis::{Moment, Risk, Step},
    facts::{Facts, HostToolOutput, MemberIndex, address_of, host_of},
    parse::tool_output::RunState,
    platform::{Kind, PLAIN, Platform, Situation, flags_in, shell_quote},
    text::{Untrusted, escape, is_masked},
    words::{EN, Words, append, fill, fill_command_with, fill_sentence_with},
};

/// Maximum nesting depth of commands; a longer chain is a cycle.
const MAX_NESTING_DEPTH: u8 = 6;

/// Commands that leave etcd running.
const STARTS: [&str; 4] = ["{start}", "{restart}", "{apply-settings}", "{apply-unit}"];

/// Commands that change etcd's settings.
const EDITS: [&str; 3] = ["{apply-settings}", "{edit-settings}", "{join-settings}"];

/// Commands that stop etcd.
const STOPS: [&str; 3] = ["{stop}", "{disable}", "{put-data-aside}"];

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
        }
    }
}

impl StepContext<'_> {
    /// The steps that apply, ready to paste.
    pub(super) fn steps(&self, planned: &[Planned]) -> Vec<Step> {
        self.steps_if(planned, &|name| self.holds(name))
    }

    /// Whether all conditions of a step hold.
    pub(super) fn applies(&self, planned: &Planned) -> bool {
        planned.conditions.iter().all(|(wanted, name)| self.holds(name) == *wanted)
    }

    /// The steps whose conditions hold, ready to paste.
    pub(super) fn steps_if(&self, planned: &[Planned], holds: &dyn Fn(&str) -> bool) -> Vec<Step> {
        let applies = |planned: &&Planned| {
            planned.conditions.iter().all(|(wanted, name)| holds(name) == *wanted)
        };
        let mut context = *self;
        let mut steps: Vec<Step> = Vec::new();
        for planned in planned.iter().filter(applies) {
            match planned.step.command.as_deref().and_then(Procedure::referred_to_by) {
                Some(procedure) if planned.marks.contains(&Mark::Inline) => {
                    steps.extend(procedure.steps(self).into_iter().map(|planned| planned.step));
                }
                Some(procedure) if !planned.marks.contains(&Mark::NoMember) => {
                    let step = context.reference(procedure, &planned.step);
                    // Several references can turn into the same warning.
                    steps.extend((!steps.contains(&step)).then_some(step));
                }
                _ => steps.push(context.next_step(&planned.step)),
            }
        }
        steps
    }

    /// A step that refers to a procedure. If the evidence contradicts a precondition of the
    /// procedure, the step says what to do instead.
    fn reference(&mut self, procedure: &Procedure, step: &Step) -> Step {
        if let Some(instead) = procedure.instead(self) {
            return instead;
        }
        let mut step = self.next_step(step);
        if let Some((first, others)) = self.members.split_first()
            && others.iter().all(|other| self.facts.key(*other) == self.facts.key(*first))
            && procedure.is_for_faulty_member()
        {
            step.command = Some(procedure.command_for(&self.facts.key(*first)));
        }
        step
    }

    /// Fills one step, and notes whether it leaves etcd stopped: later commands depend on that.
    pub(super) fn next_step(&mut self, step: &Step) -> Step {
        let text = step.command.as_deref().unwrap_or_default();
        self.is_stopped |= STOPS.iter().any(|stop| text.contains(stop));
        let mut filled = Step {
            step: self.with_platform_notes(self.sentence(&step.step), step.command.as_deref()),
            command: self.command(text),
            risk: step.risk,
            is_setup: false,
        };
        // `hashByRev` holds the store's read lock for its whole scan (mvcc/kvstore.go, 3.4 to 3.7).
        if text.contains("{hashkv}") && filled.command.is_some() {
            append(&mut filled.step, &format!(" {}", self.words.hash_blocks_writes));
            filled.risk = if step.risk == Risk::None { Risk::Careful } else { step.risk };
        }
        self.is_stopped &= !STARTS.iter().any(|start| text.contains(start));
        filled
    }

    /// Appends platform notes to a step, such as how to write the flags or that the platform
    /// restarts etcd itself.
    fn with_platform_notes(&self, mut sentence: String, command: Option<&str>) -> String {
        if command.is_some_and(|command| command.contains("{start}")) && self.is_started_again() {
            append(&mut sentence, &format!(" {}", self.words.started_again));
        } else if command.is_some_and(|command| command.contains("{start}")) && self.starts_itself()
        {
            append(&mut sentence, &format!(" {}", self.words.starts_itself));
        } else if command.is_some_and(|command| STARTS.iter().any(|start| command.contains(start)))
            && self.platform().is_unmanaged()
        {
            append(&mut sentence, &format!(" {}", self.words.no_systemd));
        }
        let is_setting =
            command.is_some_and(|command| EDITS.iter().any(|edit| command.contains(edit)));
        if is_setting && self.has_command("reset-settings") {
            append(&mut sentence, &format!(" {}", self.words.settings_of_operator));
        }
        let written = Some(flags_in(&sentence))
            .filter(|_| is_setting)
            .and_then(|flags| self.platform().format_flags(&flags));
        if let Some(setting) = written {
            let values = Values::from([("setting", setting)]);
            append(&mut sentence, &format!(" {}", fill(self.words.written_as, &values)));
        }
        sentence
    }

    /// One of the page's sentences with its values.
    pub(super) fn page_sentence(&self, page: &Page, variant: &str) -> String {
        self.sentence(page.says.get(variant).map_or("", String::as_str))
    }

    /// A sentence with its values.
    pub(super) fn sentence(&self, text: &str) -> String {
        fill_sentence_with(text, &|name| self.in_words(name), &|_| String::new())
    }

    /// Fills in a command, with `<NAME>` for unknown values. Returns `None` if the platform has no
    /// such command.
    pub(super) fn command(&self, text: &str) -> Option<String> {
        let is_missing =
            |name: &str| self.in_shell(name, 0).is_none_or(|command| command.is_empty());
        let is_there = |part: &&str| {
            let name = part
                .strip_prefix('{')
                .and_then(|rest| rest.strip_suffix('}'))
                .filter(|name| !name.contains(['{', '|', '?', '#']));
            let is_needless = |name: &str| {
                name == "start" && self.is_started_again()
                    || name == "restart" && self.platform().is_unmanaged() && self.are_down()
            };
            !self.needs_missing(part, 0)
                && !name.is_some_and(|name| is_missing(name) || is_needless(name))
        };
        let fill =
            |text: &str| fill_command_with(text, &|name| self.in_shell(name, 0), &placeholder);
        // Without a shell only the platform's own program helps.
        let programs = ["talosctl ", "kubectl ", "etcd-triage "];
        let can_run = |part: &&str| {
            self.platform().has_shell()
                || programs.iter().any(|program| fill(part).starts_with(program))
        };
        let mut parts: Vec<&str> = text.split("; ").filter(is_there).filter(can_run).collect();
        // Talos has one command for both health and status.
        parts.dedup_by_key(|part| fill(part));
        let whole = parts.join("; ");
        // A data directory inside a pod is not accessible on a host.
        let is_inside = self.platform().kind == Kind::Pods && whole.contains("{data-dir}");
        let filled = (!whole.is_empty() && !is_inside).then(|| fill(&whole))?;
        Some(if self.facts.is_before_cluster_flag() {
            filled.replace(" --cluster", "")
        } else {
            filled
        })
    }

    /// Returns the parts of a question's command that the platform supports, or else the health
    /// check.
    pub(super) fn ask(&self, text: &str) -> String {
        let parts = || {
            text.split("; ").filter_map(|part| self.command(part)).collect::<Vec<_>>().join("; ")
        };
        let known = self.command(text).unwrap_or_else(parts);
        if known.is_empty() { self.command("{endpoint-health}").unwrap_or_default() } else { known }
    }

    /// Whether the kubelet already keeps restarting etcd's pod, so that no manual start is needed.
    fn is_started_again(&self) -> bool {
        let is_here = |shown: &HostToolOutput| {
            let host = self.members.first().and_then(|at| self.facts.member(*at)?.host.as_ref());
            host.is_none() || shown.host.as_ref().is_none_or(|of| Some(of) == host)
        };
        !self.is_stopped
            && matches!(self.platform().kind, Kind::StaticPod(_))
            && self
                .facts
                .containers()
                .any(|(shown, container)| container.run == RunState::Down && is_here(shown))
    }

    /// Whether etcd is down on all members to act on, so that nothing needs stopping before a
    /// start.
    fn are_down(&self) -> bool {
        !self.members.is_empty() && self.members.iter().all(|at| self.is_down(*at))
    }

    /// Whether the command for a start only shows the pod.
    fn starts_itself(&self) -> bool {
        self.commands("start").first().is_some_and(|command| command.contains(" describe pod"))
    }

    /// Fills in a confirmation of the form `command: expected output`.
    pub(super) fn confirm(&self, text: &str) -> Option<String> {
        let (command, shows) = text.split_once(": ").unwrap_or((text, ""));
        let command = self.command(command)?;
        Some(if shows.is_empty() {
            command
        } else {
            format!("{command}: {}", self.sentence(shows))
        })
    }

    pub(super) fn platform(&self) -> &'static Platform {
        self.facts.platform.as_ref().map_or(&PLAIN, |known| known.value)
    }

    /// Whether the platform has a command of this name.
    pub(super) fn has_command(&self, name: &str) -> bool {
        !self.commands(name).is_empty() && !self.is_missing(name, 0)
    }

    /// Whether the platform disables this command, or lacks one that it needs.
    fn is_missing(&self, name: &str, depth: u8) -> bool {
        self.commands(name)
            .last()
            .is_some_and(|last| last.is_empty() || self.needs_missing(last, depth))
    }

    /// Whether a command needs one that the platform lacks.
    fn needs_missing(&self, command: &str, depth: u8) -> bool {
        let mut names = command.split('{').skip(1).filter_map(|part| Some(part.split_once('}')?.0));
        depth < MAX_NESTING_DEPTH && names.any(|name| self.is_missing(name, depth + 1))
    }

    /// The commands of a name, without those that read a journal where hosts are known to keep
    /// none.
    fn commands(&self, name: &str) -> Vec<&'static str> {
        let situation = Situation {
            is_offline: self.is_outage,
            is_api_2: self.facts.is_api_2(),
            is_stopped: self.is_stopped,
        };
        let mut commands = self.platform().commands_by(name, situation);
        // An etcdctl on the host saves a snapshot there, not into the folder of a container.
        if name == "backup"
            && self.facts.connection.is_answered()
            && commands.iter().all(|command| command.starts_with("etcdctl "))
        {
            commands = PLAIN.commands_by(name, situation);
        }
        let collections = &self.facts.collections;
        let reads_journal = |command: &&str| command.contains("journalctl ");
        if !collections.is_empty()
            && collections.iter().all(|of| of.has_no_journal)
            && !commands.iter().all(reads_journal)
        {
            commands.retain(|command| !reads_journal(command));
        }
        commands
    }

    /// Returns a placeholder's value for use in prose.
    pub(super) fn in_words(&self, name: &str) -> Option<String> {
        let names = |members: &[MemberIndex]| {
            let hosts: Vec<Untrusted> = members.iter().map(|at| self.host(*at)).collect();
            (!hosts.is_empty()).then(|| self.words.value(&list(&hosts)))
        };
        match name {
            "host" => names(self.members).or_else(|| self.in_words("members")),
            "first" => names(self.members.get(..1)?),
            "others" => names(self.members.get(1..)?),
            "leads" => self.leader().map(|_| String::new()),
            "new-leader" => self.new_leader().map(|at| self.host(at).escaped().to_string()),
            "older-version" => self.older_version(),
            "enabled" => {
                let (_, enabled) = self.facts.sightings(msg::AUTH_ENABLED).last()?;
                let enabled = moment(&enabled.last)?;
                // Use UTC, like the evidence. A time without a zone is kept as read, to the second.
                let as_read =
                    || enabled.as_read.escaped().to_string().split('.').next().map(str::to_owned);
                enabled.at.map(|at| at.to_string()).or_else(as_read)
            }
            "device" | "program" => {
                let from_evidence = self.evidence(name).map(|value| value.escaped().to_string());
                from_evidence.or_else(|| self.values.get(name).map(|value| self.words.value(value)))
            }
            _ => self
                .values
                .get(name)
                .map(|value| self.words.value(value))
                .or_else(|| self.repair_words(name)),
        }
    }

    /// Returns a placeholder's value for use in a shell command.
    pub(super) fn in_shell(&self, name: &str, depth: u8) -> Option<String> {
        let default_dir = match self.platform().id {
            "rke2" => "/var/lib/rancher/rke2",
            "k3s" => "/var/lib/rancher/k3s",
            _ => return self.in_usual_shell(name, depth),
        };
        let found = self.in_usual_shell(name, depth)?;
        Some(
            self.facts
                .data_root
                .as_ref()
                .map_or_else(|| found.clone(), |root| found.replace(default_dir, root.raw())),
        )
    }

    /// Like `in_shell`, but assumes the platform's default data root.
    fn in_usual_shell(&self, name: &str, depth: u8) -> Option<String> {
        let word = |text: &str| shell_quote(text).filter(|_| !is_masked(text));
        if let Some(own) = self.platform().kind.placeholder_value(name) {
            return Some(own.to_owned());
        }
        if let Some(known) = self.unquoted_value(name).or_else(|| word(self.evidence(name)?.raw()))
        {
            return Some(known);
        }
        if self.is_missing(name, 0) {
            return None;
        }
        let commands = self.commands(name);
        if let Some(last) =
            commands.last().filter(|last| !last.is_empty() && depth < MAX_NESTING_DEPTH)
        {
            let whole = |command: &&'static str| {
                let is_whole = std::cell::Cell::new(true);
                let filled =
                    fill_command_with(command, &|name| self.in_shell(name, depth + 1), &|name| {
                        is_whole.set(false);
                        placeholder(name)
                    });
                // Every alternative needs the namespace, so its placeholder rules out none.
                (is_whole.get() && !filled.replace(&placeholder("namespace"), "").contains('<'))
                    .then_some(filled)
            };
            let filled = commands.iter().find_map(whole);
            let filled = filled.unwrap_or_else(|| {
                fill_command_with(last, &|name| self.in_shell(name, depth + 1), &placeholder)
            });
            // With certificates etcdctl speaks TLS, whatever the other side does.
            let plain = filled
                .split_once(" --cacert=")
                .filter(|_| name == "etcdctl" && self.facts.lists_plain_http());
            return Some(plain.map_or_else(|| filled.clone(), |(plain, _)| plain.to_owned()));
        }
        self.values.get(name).and_then(|value| word(value))
    }

    /// Values that are put together from plain parts, and need no quotation marks.
    fn unquoted_value(&self, name: &str) -> Option<String> {
        let around = |at: Timestamp, n: i64| at.checked_add(SignedDuration::from_mins(n)).ok();
        let end = self.last.and_then(|last| last.at);
        // The cause precedes the start of a fault. For a very long fault, the last part of the log
        // is enough.
        let is_near =
            |first: &Timestamp| end.is_some_and(|end| end.duration_since(*first) < MAX_LOG_WINDOW);
        let begin = self.first.and_then(|first| first.at).filter(is_near).or(end);
        let local = |at: Timestamp| at.strftime("%Y-%m-%d %H:%M:%S UTC").to_string();
        let utc = |at: Timestamp| at.strftime("%Y-%m-%dT%H:%M:%SZ").to_string();
        match name {
            "since" => around(begin?, -10).map(local),
            "until" => around(end?, 10).map(local),
            "since-utc" => around(begin?, -10).map(utc),
            "until-utc" => around(end?, 10).map(utc),
            // Without year and zone `--since` would guess: `Aug 28 09:36:01` to the ten minutes
            // `Aug 28 09:3`.
            "minutes" => ten_minutes(self.last.filter(|last| last.at.is_none())?.as_read.raw()),
            "endpoints" => self.all_endpoints(&[]).map(|all| all.join(",")),
            "other-endpoints" => self.others().map(|all| all.join(",")),
            "healthy-endpoints" => self
                .values
                .get(name)
                .cloned()
                .or_else(|| self.endpoints_to_query().map(|all| all.join(","))),
            "each" => self.all_endpoints(&[]).map(|all| all.join(" ")),
            "ips" => self.all_endpoints(&[]).map(|all| {
                all.iter().map(|url| host_of(address_of(url))).collect::<Vec<_>>().join(",")
            }),
            "older-version" => self.older_version(),
            "client-port" => Some(self.client_port()),
            "peer-port" => {
                Some(self.values.get(name).cloned().unwrap_or_else(|| "2380".to_owned()))
            }
            "data-dir" => self.mounted(),
            // A file system named by the rule is backed by a `df` row. In a chroot, the flag's path
            // is on a different one.
            "mount" if self.values.contains_key(name) => shell_quote(self.values.get(name)?),
            "mount" if self.file_system().is_none() => {
                let path =
                    self.mounted().or_else(|| shell_quote(self.evidence("data-dir")?.raw()))?;
                Some(format!("$(df --output=target {path} | tail -n1)"))
            }
            "new-leader-id" => Some(format!("{:x}", self.facts.member(self.new_leader()?)?.id?)),
            "id" => Some(format!("{:x}", self.facts.id_among_others(self.subject()?)?)),
            "refused-cert" if self.values.contains_key("client") => {
                let of_api_server = self
                    .in_shell("api-server-cert", 0)
                    .filter(|_| self.values.contains_key("api-server"));
                Some(of_api_server.unwrap_or_else(|| placeholder("client-cert")))
            }
            "refusing-ca" if self.values.contains_key("client") => {
                Some(self.in_shell("ca", 0).unwrap_or_else(|| placeholder("ca")))
            }
            _ => self.repair_value(name),
        }
    }

    /// Returns a shell expression for the host path of a container's data directory. The flag gives
    /// only the path inside the container.
    fn mounted(&self) -> Option<String> {
        let Kind::Container(program) = self.platform().kind else { return None };
        let is_plain = |path: &Untrusted| {
            path.raw().chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c))
        };
        let inner = self
            .evidence("inner-data-dir")
            .filter(is_plain)
            .filter(|_| self.commands("data-dir").is_empty())?;
        let source =
            format!("{{{{if eq .Destination \"{}\"}}}}{{{{.Source}}}}{{{{end}}}}", inner.raw());
        Some(format!(
            "$({program} inspect -f '{{{{range .Mounts}}}}{source}{{{{end}}}}' {})",
            self.in_shell("container", 0)?
        ))
    }
}

/// The longest fault whose log is read from its beginning.
const MAX_LOG_WINDOW: SignedDuration = SignedDuration::from_hours(6);

/// Months as journalctl prints them in English.
const MONTHS: [&str; 12] =
    ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/// Returns the journal line prefix for the ten minutes around a time without a zone: `Aug 08 09:3`
/// for `Aug  8 09:36:01`, `8月 08 09:36:01` or `2026-08-08 09:36:01`.
fn ten_minutes(as_read: &str) -> Option<String> {
    let words: Vec<&str> =
        as_read.split([' ', 'T', '月']).filter(|word| !word.is_empty()).collect();
    let (month, day, time) = match words.as_slice() {
        [month, day, time, ..] => (*month, *day, *time),
        [date, time] => {
            let (_, date) = date.split_once(['-', '/'])?;
            let (month, day) = date.split_once(['-', '/'])?;
            (month, day, *time)
        }
        _ => return None,
    };
    let by_number = || MONTHS.get(month.parse::<usize>().ok()?.checked_sub(1)?).copied();
    let month = MONTHS.iter().find(|known| **known == month).copied().or_else(by_number)?;
    let day: u8 = day.trim_end_matches('日').parse().ok()?;
    let ten = time.get(..4).filter(|ten| ten.bytes().all(|b| b.is_ascii_digit() || b == b':'))?;
    Some(format!("{month} {day:02} {ten}"))
}

/// Returns the platform's command for a question, with the host to run it on.
pub(super) fn question(
    facts: &Facts,
    at: Option<MemberIndex>,
    command: &str,
    words: &Words,
) -> String {
    let (members, values) = (Vec::from_iter(at), Values::new());
    let context =
        StepContext { members: &members, ..StepContext::of_cluster(facts, &values, false, words) };
    let host = at.map(|at| format!(" # on {}", facts.key(at).escaped())).unwrap_or_default();
    // Fall back to the health check if the platform has no shell.
    let command = context
        .command(command)
        .or_else(|| context.command("{endpoint-health}"))
        .unwrap_or_default();
    format!("{command}{host}")
}

/// Returns the platform's command for running etcdctl on a host that does not have it installed.
pub fn etcdctl(facts: &Facts, is_outage: bool) -> Option<String> {
    let values = Values::new();
    let of_cluster = StepContext::of_cluster(facts, &values, is_outage, &EN);
    // etcdctl runs in the container of a healthy member.
    let healthy_members: Vec<MemberIndex> = of_cluster.healthy().take(1).collect();
    let command = StepContext { members: &healthy_members, ..of_cluster }.in_shell("etcdctl", 0);
    // <POD> in other steps is the faulty pod, whose volume they may delete.
    command
        .filter(|command| !command.is_empty())
        .map(|command| command.replace(&placeholder("pod"), &placeholder("healthy-pod")))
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
        "DATA_DIR" | "INITIAL_CLUSTER" | "OTHER_DATA_DIR" | "PEER_CERT" | "PEER_CA" | "CA"
        | "CERT" | "KEY" => "{settings}",
        // Without a quorum there is no member list, and after a recovery it lacks the lost members.
        "NAME" | "PEER_URL" if facts.lists.is_empty() && !facts.is_served() => "{settings}",
        "PEER" | "ENDPOINT" | "HEALTHY_ENDPOINTS" | "ID" | "NAME" | "PEER_URL" | "TLS_URL"
        | "CLIENT_ADDRESS" => "{member-list}",
        "DEVICE" | "MOUNT" => "df -h",
        "LOG_FILE" => "find / -xdev -name '*.log' -mtime -7 -exec grep -ls etcdserver {} +",
        "INTERFACE" => "ip -brief link",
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

    #[test]
    fn a_journal_is_searched_as_it_prints_times_in_english() {
        for as_read in [
            "Aug  8 09:36:01",
            "Aug 08 09:36:01.123",
            "8月 08 09:36:01",
            "2026-08-08 09:36:01",
            "2026/08/08 09:36:01",
        ] {
            assert_eq!(ten_minutes(as_read).as_deref(), Some("Aug 08 09:3"), "{as_read}");
        }
        for other in ["09:36:01", "", "yesterday at nine", "Aug 08 $(x)"] {
            assert_eq!(ten_minutes(other), None, "{other}");
        }
    }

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
