//! The needs of a command, whichever page has it: a platform that can run it, other members, and an
//! API that has it. `analyze::next_step` adds that the evidence must not hold its output already.

use super::{StepContext, steps::runs};
use crate::{
    platform::Kind,
    rules::page::{Mark, Planned},
};

/// Commands that ask, reach or compare with another member.
const OF_OTHER_MEMBERS: [&str; 3] = ["{hashkv}", "{move-leader}", "{others-health}"];

/// Commands for features that came with etcd 3.
const OF_ETCD_3: [&str; 6] =
    ["{alarm-list}", "{alarm-disarm}", "{compact}", "{defrag}", "{hashkv}", "{move-leader}"];

/// Words of etcdctl's command line that API 2 refuses.
const OF_API_3: [&str; 8] = [
    " endpoint ",
    " lease ",
    " del ",
    " downgrade ",
    " grant-role ",
    " --prefix",
    " --peer-urls",
    " -w ",
];

/// The programs that help on a platform whose hosts have no shell.
const WITHOUT_SHELL: [&str; 3] = ["talosctl ", "kubectl ", "etcd-triage "];

/// Programs, options and paths that macOS and Windows lack.
const OF_LINUX: [&str; 14] = [
    "systemctl ",
    "journalctl ",
    "dmesg ",
    "findmnt",
    "namei ",
    "getent ",
    "ss -",
    "ip -",
    "nft ",
    "ps -C ",
    "top -b ",
    "--time-style",
    "/proc/",
    "/var/log/syslog",
];

impl StepContext<'_> {
    /// Whether a step is about something that this cluster does not have. A check or a warning
    /// stays, since a later step may rely on it.
    pub(super) fn is_pointless(&self, planned: &Planned) -> bool {
        let is_guard = planned.marks.iter().any(|mark| matches!(mark, Mark::Check | Mark::Warning));
        let has_no_purpose = |command: &str| !command.split("; ").any(|it| self.has_purpose(it));
        !is_guard && planned.step.command.as_deref().is_some_and(has_no_purpose)
    }

    /// Whether the cluster has the subject of a command, as a page writes it.
    pub(super) fn has_purpose(&self, command: &str) -> bool {
        // A rule can supply a peer that is no member, such as the host that a client dials.
        let needs_others = runs(command, &OF_OTHER_MEMBERS)
            || command.contains("{peer}") && !self.values.contains_key("peer");
        let lacks_others = needs_others && self.holds("only-member");
        let lacks_feature = runs(command, &OF_ETCD_3) && self.facts.is_api_2();
        let lacks_unit = command.starts_with("systemctl show {unit}") && !self.has_unit();
        !(lacks_others || lacks_feature || lacks_unit)
    }

    fn has_unit(&self) -> bool {
        matches!(self.platform().kind, Kind::Service(_)) && !self.platform().is_unmanaged()
    }

    /// Whether etcd is a program on the host, and not in an image or built into another program.
    pub(super) fn is_etcd_installed(&self) -> bool {
        matches!(self.platform().kind, Kind::Service(_)) && self.has_command("self-managed")
    }

    /// Whether a filled command works here. If not, its step keeps only its sentence.
    pub(super) fn can_run(&self, command: &str) -> bool {
        // A loop over nodes runs in the user's own shell, so its body decides.
        let body = command.split_once("; do ").map_or(command, |(_, body)| body);
        let starts = |program: &&str| command.starts_with(*program) || body.starts_with(*program);
        let lacks_shell = !self.platform().has_shell() && !WITHOUT_SHELL.iter().any(starts);
        let lacks_etcd = command == "etcd --version" && !self.is_etcd_installed();
        let needs_api_3 = command.starts_with("etcdctl ") && runs(command, &OF_API_3);
        let lacks_api = needs_api_3 && self.facts.is_api_2();
        let lacks_linux = self.facts.is_outside_linux() && runs(command, &OF_LINUX);
        !(lacks_shell || lacks_etcd || lacks_api || lacks_linux)
    }
}
