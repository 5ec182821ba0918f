//! Finds the value that etcd rejects in a member's own settings: its error may not name the flag, and
//! a rate-limited journal may have dropped the error.

use crate::{
    catalog::boolean,
    facts::instance::{ContainerState, Exit, Instance, Setting, Syntax},
    platform::variable_of,
    rules::checks::prelude::*,
};

/// Flags that take an integer in all releases (`etcdmain/config.go`, `embed/config.go`).
const INTEGERS: [&str; 8] = [
    "election-timeout",
    "heartbeat-interval",
    "max-request-bytes",
    "max-snapshots",
    "max-txn-ops",
    "max-wals",
    "quota-backend-bytes",
    "snapshot-count",
];

/// Flags that take a boolean.
const BOOLEANS: [&str; 5] =
    ["auto-tls", "client-cert-auth", "force-new-cluster", "peer-auto-tls", "peer-client-cert-auth"];

/// The levels that zap knows. At any other, etcd 3.5 panics without naming the flag.
const LOG_LEVELS: [&str; 7] = ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"];

/// The exit status of a Go program after a panic or a wrong flag. etcd's own checks end with 1.
const PANIC: i64 = 2;

/// Reports a member that has ended as etcd does at a wrong setting, and has such a value.
pub(super) fn unparsable_value(facts: &Facts, instance: &Instance) -> Option<FindingBuilder> {
    let exit = exit_status(instance).filter(|exit| matches!(exit.value, 1 | PANIC))?;
    let is_refused =
        |it: &&Setting| is_unparsable(it) || exit.value == PANIC && is_unknown_level(it);
    let setting = instance.next_start.effective.iter().find(is_refused)?;
    let line = |quote: &Quote| member_evidence(facts, instance.member, quote);
    let mut draft = FindingBuilder::new("active", line(&setting.quote));
    draft.show([line(&exit.quote)]).for_host(instance.member, instance.host.as_ref());
    draft.harms(Harm::Missing).value("setting", name_of(setting));
    Some(draft)
}

/// Names the member's own setting that an error is about, where etcd prints only its value, or first
/// names a flag that has its default.
pub(super) fn name_own_setting(facts: &Facts, draft: &mut FindingBuilder) {
    let Some(instance) = draft.members.first().and_then(|at| facts.instance(*at)) else { return };
    let is_open = draft.values.get("setting").is_none_or(|named| {
        let flag = named.strip_prefix("--").filter(|flag| INTEGERS.contains(flag));
        flag.is_some_and(|flag| instance.next_start.get(flag).is_none())
    });
    let lines: Vec<String> = draft.lines().map(str::to_owned).collect();
    if is_open
        && draft.has_variant("active")
        && let Some([setting]) = defining_lines::of_errors(instance, &lines).as_deref()
    {
        draft.value("setting", name_of(setting));
    }
}

/// Returns a setting's variable if its line has that, and otherwise its flag.
pub(super) fn name_of(setting: &Setting) -> String {
    if setting.written.raw() == variable_of(setting.flag.raw()) {
        setting.written.escaped().to_string()
    } else {
        format!("--{}", setting.flag.escaped())
    }
}

/// Returns the status with which etcd has ended, unless it runs again.
fn exit_status(instance: &Instance) -> Option<Known<i64>> {
    if let Some(container) = instance.container() {
        return container.exit_code.clone().filter(|_| !container.is(ContainerState::Running));
    }
    let exit = instance.unit.as_ref().filter(|unit| !unit.is_active())?.main_exit()?;
    let Exit::Status(status) = exit.value else { return None };
    Some(Known { value: i64::from(status), quote: exit.quote })
}

fn is_unknown_level(setting: &Setting) -> bool {
    let is_known = |value: &str| LOG_LEVELS.iter().any(|level| level.eq_ignore_ascii_case(value));
    let value = setting.value.as_ref().filter(|_| setting.flag.raw() == "log-level");
    value.is_some_and(|value| !value.is_empty() && !is_known(value.raw()))
}

fn is_unparsable(setting: &Setting) -> bool {
    // etcd ignores an empty variable, and YAML has more ways to write a value.
    let value = setting.value.as_ref().filter(|_| setting.syntax != Syntax::ConfigKey);
    let Some(value) = value.map(Untrusted::raw).filter(|value| !value.is_empty()) else {
        return false;
    };
    let flag = setting.flag.raw();
    INTEGERS.contains(&flag) && !may_be_integer(value)
        || BOOLEANS.contains(&flag) && boolean(Some(value)).is_none()
}

/// Whether Go's `strconv.ParseInt` may take a value. A leading zero chooses another base.
fn may_be_integer(value: &str) -> bool {
    value.starts_with('0') || value.chars().all(|c| c.is_ascii_digit() || "+-_".contains(c))
}
