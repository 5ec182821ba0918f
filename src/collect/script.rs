//! Generates the plan as a POSIX shell script, for remote nodes and for sites that allow no
//! third-party binary. The templates are filled from the plan's own constants.
//!
//! The script finds etcd by itself and collects the same rows as the program. This is checked by
//! this module's tests, on fake hosts, and by `tests/collect/script.rs`, which runs both.

mod sharing;

use std::time::Duration;

pub use sharing::ScriptSharing;

use super::{
    ByteBudget, Login, Options, Stop, allowlist, budget, conditions, figures, job_runs, learners,
    other_members, pace,
    plan::{
        self, connection, etcdctl, fetch,
        filters::{LINE_FILTERS, QUOTED_COMMANDS, QUOTED_SETTINGS},
        table,
    },
    ring::{self, pack},
    row,
    site::{self, places, setup},
    skip_unanswered,
};
use crate::{
    bundle::{
        FORMAT,
        failed_checks::{FAILED_CHECKS, REFUSALS},
    },
    catalog::{application_errors, messages::Landmarks},
    redact::{COMMANDS, SETTINGS, vocabulary_lines},
};

/// The parts of the script: header, redaction, small helpers, running and recording rows, finding
/// etcd, its data, its members and its clients, the recordings, the host's jobs, and the plan.
const TEMPLATES: &[&str] = &[
    include_str!("script/head.sh"),
    include_str!("script/secrets.sh"),
    include_str!("script/allowlist.sh"),
    include_str!("script/withheld.sh"),
    include_str!("script/small.sh"),
    include_str!("script/rows.sh"),
    include_str!("script/sharing.sh"),
    include_str!("script/background.sh"),
    include_str!("script/find.sh"),
    include_str!("script/instance.sh"),
    include_str!("script/docker.sh"),
    include_str!("script/choices.sh"),
    include_str!("script/place.sh"),
    include_str!("script/setup.sh"),
    include_str!("script/members.sh"),
    include_str!("script/clients.sh"),
    include_str!("script/ring.sh"),
    include_str!("script/jobs.sh"),
    include_str!("script/etcdctl.sh"),
    include_str!("script/plan.sh"),
    include_str!("script/end.sh"),
];

/// The line width for word lists in the script.
const WIDTH: usize = 125;

/// Returns the script with `options` built in; it detects everything else by itself. The script
/// ends within `deadline` and keeps no more than `room` allows.
pub fn script(options: &Options, deadline: Duration, room: ByteBudget) -> String {
    fill(values(options, deadline, room), &ScriptSharing::default())
}

/// Returns the script for an operator to run. Unlike with ssh, no program filters its bundle.
pub fn printed_script(options: &Options, deadline: Duration, sharing: &ScriptSharing) -> String {
    fill(values(options, deadline, ByteBudget::default()), sharing)
}

fn fill(values: Vec<(&'static str, String)>, sharing: &ScriptSharing) -> String {
    let mut text = TEMPLATES.concat();
    for (name, value) in values.into_iter().chain(sharing.values()) {
        text = text.replace(&format!("@{name}@"), &value);
    }
    text
}

fn values(options: &Options, deadline: Duration, room: ByteBudget) -> Vec<(&'static str, String)> {
    // The template has the table between single quotes.
    let mut values = vec![("ROWS", table::host_rows().replace('\'', r"'\''"))];
    values.extend(given(options, deadline));
    values.extend(caps(room));
    values.extend(times(options));
    values.extend(places_to_look_at());
    values.extend(of_setup());
    values.extend(of_ring(options));
    values.extend(history(options));
    values.extend([
        ("VERSION", env!("CARGO_PKG_VERSION").to_owned()),
        ("FORMAT", FORMAT.to_owned()),
        ("FILTERS", filter_cases()),
        ("QUOTED_COMMANDS", patterns_in_lines(QUOTED_COMMANDS)),
        ("QUOTED_SETTINGS", quoted_settings_edits()),
        ("FAILED_CHECKS", failed_check_cases()),
        ("DENIED", format!("-F {}", patterns(row::DENIED))),
        ("NO_JOURNAL", format!("-F {}", patterns(row::NO_JOURNAL))),
        ("JOURNAL_NOTICES", patterns(row::JOURNAL_NOTICES)),
        ("NOT_HERE", format!("-F {}", patterns(row::NOT_APPLICABLE))),
        ("LONGEST_WHY", row::MAX_REASON_CHARS.to_string()),
        ("ANSWERS", format!("-F {}", patterns(skip_unanswered::ANSWERS))),
        ("CERTIFICATE_REFUSED", format!("-F {}", patterns(skip_unanswered::CERTIFICATE_REFUSED))),
        ("LOGIN_REFUSED", format!("-F {}", patterns(skip_unanswered::LOGIN_REFUSED))),
        ("NO_USER", format!("-F {}", patterns(skip_unanswered::NO_USER))),
        ("NO_USER_WHY", quoted(skip_unanswered::NO_USER_WHY)),
        ("CERTIFICATE_WHY", quoted(skip_unanswered::CERTIFICATE_WHY)),
        ("LOGIN_WHY", quoted(skip_unanswered::LOGIN_WHY)),
        ("HEALTHY", format!("-F {}", patterns(conditions::HEALTHY))),
        ("SERVED", quoted(conditions::HEALTHY_MEMBER_REASON)),
        ("LISTED", quoted(conditions::LISTED_REASON)),
        ("ANSWERED", quoted(conditions::ANSWERED_REASON)),
        ("STALLED", quoted(conditions::STALLED_REASON)),
        ("NONE_LISTED", quoted(other_members::NONE_LISTED_REASON)),
        ("CLOSED_HTTP", quoted(plan::CLOSED_HTTP)),
        ("HTTP_1_1", connection::HTTP_1_1.to_owned()),
        ("CERTIFICATE_INVALID", patterns(skip_unanswered::CERTIFICATE_INVALID)),
        ("HANDSHAKE_WHY", quoted(skip_unanswered::HANDSHAKE_WHY)),
        ("LEARNER", quoted(learners::LEARNER)),
        ("UNNAMED", quoted(other_members::NO_OTHER_MEMBERS_REASON)),
        ("MOST_MEMBERS", other_members::MAX_MEMBERS.to_string()),
        ("NO_DATA_DIR", quoted(plan::NO_DATA_DIR)),
        ("IN_STOPPED_CONTAINER", quoted(plan::IN_STOPPED_CONTAINER)),
        ("RUNNING", quoted(figures::RUNNING_REASON)),
        ("CANNOT_READ_FILES", quoted(figures::SCRIPT_REASON)),
        ("NO_PROCESS", quoted(plan::NO_PROCESS)),
        ("NO_OWN_PROCESS", quoted(plan::NO_OWN_PROCESS)),
        ("NO_CERTIFICATE", quoted(connection::NO_CERTIFICATE)),
        ("FOR_SERVERS", quoted(connection::SERVER_CERTIFICATE_REASON)),
        ("NO_SCHEME", quoted(connection::NO_SCHEME)),
        ("PORT_TAKEN", quoted(connection::PORT_TAKEN)),
        ("NO_EC_KEYS", quoted(fetch::NO_EC_KEYS)),
        ("FIXED_ENDPOINTS", quoted(etcdctl::FIXED_ENDPOINTS)),
        ("QUESTION_VARIABLES", etcdctl::QUESTION_VARIABLES.join(" ")),
        ("TLS_VARIABLES", etcdctl::TLS_VARIABLES.join(" ")),
        ("SLOW_MS", pace::SLOW_MS.to_string()),
        ("SLOW_TIMES", pace::SLOWDOWN_FACTOR.to_string()),
        ("COMMANDS", COMMANDS.split_ascii_whitespace().collect::<Vec<_>>().join("|")),
        ("SETTINGS", SETTINGS.trim_end().replace('\n', " ")),
        ("LANDMARKS", pack_words(&Landmarks::words())),
    ]);
    values
}

/// Returns the template values for the caller's options.
fn given(options: &Options, deadline: Duration) -> Vec<(&'static str, String)> {
    let found =
        |found: &Option<super::Found>| quoted(found.as_ref().map_or("", |found| &found.value));
    let text = |text: &Option<String>| quoted(text.as_deref().unwrap_or_default());
    let is = |is: bool| quoted(if is { "yes" } else { "" });
    let [since, until, moment] = options.window.parts();
    vec![
        ("INSTANCE", text(&options.instance)),
        ("ENDPOINTS", found(&options.endpoints)),
        ("CACERT", found(&options.cacert)),
        ("CERT", found(&options.cert)),
        ("KEY", found(&options.key)),
        ("INSECURE", is(options.insecure_skip_tls_verify)),
        ("DATA_DIR", text(&options.data_dir)),
        ("UNITS", quoted(&options.units.join("\n"))),
        ("JOURNAL", text(&options.journal)),
        ("LOG_FILES", quoted(&options.log_files.join("\n"))),
        ("SINCE", quoted(since)),
        ("UNTIL", quoted(until)),
        ("MOMENT", quoted(moment)),
        ("DEEP", is(options.deep)),
        ("THIS_HOST_ONLY", is(options.this_host_only)),
        ("INTERVAL", (options.interval.as_millis() / 10).to_string()),
        ("WORK", ceil_seconds(Stop::time_for_commands(deadline))),
    ]
}

/// Returns the template values for the runs of jobs, the errors of services and the files of sysstat.
fn history(options: &Options) -> Vec<(&'static str, String)> {
    let [from, to] = options.window.widest_from_any_time();
    vec![
        ("OTHER_WRITERS", awk_list(application_errors::OTHER_WRITERS.split(' '), " ")),
        ("REQUEST_MARKS", application_errors::REQUEST_MARKS.join("|")),
        ("FAILURE_MARKS", application_errors::FAILURE_MARKS.join("|")),
        ("ROUTINE_MARKS", application_errors::ROUTINE_MARKS.join("|")),
        ("NOT_FOUND_MARKS", application_errors::NOT_FOUND_MARKS.join("|")),
        ("ERROR_TEXTS", awk_list(application_errors::TEXTS.iter().map(|(text, _)| *text), "|")),
        ("API_ABSENT", application_errors::NO_V2_API.to_owned()),
        ("OTHER_ERROR", application_errors::OTHER.to_owned()),
        ("HISTORY_FROM", from.to_string()),
        ("HISTORY_TO", to.to_string()),
        ("SAR_FOLDERS", site::history::SAR_FOLDERS.join(" ")),
        ("SAR_FILE_SECS", site::history::SAR_FILE_SECS.to_string()),
        ("MOST_DAYS", site::history::MAX_DAYS.to_string()),
        ("UNIT_MESSAGE_IDS", job_runs::UNIT_MESSAGE_IDS.join(" ")),
        ("CRON_TAGS", job_runs::CRON_TAGS.join(" ")),
        ("PREPARATIONS", job_runs::PREPARATIONS.join(" ")),
        ("WRAPPERS", job_runs::WRAPPERS.join(" ")),
        ("HAS_CRON", quoted(conditions::CRON_REASON)),
    ]
}

fn caps(room: ByteBudget) -> Vec<(&'static str, String)> {
    let (all, journal) = room.limits();
    let bytes = [
        ("ROOM", all),
        ("LOG_ROOM", journal),
        ("FREE", budget::RESERVED_BYTES),
        ("LEAST", budget::MIN_BUDGET_BYTES),
        ("SMALL_DATABASE", conditions::MAX_HASHED_DB_BYTES),
        ("COMPLAINTS", row::MAX_STDERR_BYTES),
    ];
    bytes.map(|(name, bytes)| (name, bytes.to_string())).to_vec()
}

fn times(options: &Options) -> Vec<(&'static str, String)> {
    let (dial, command) = (options.dial_timeout, options.command_timeout);
    let [one_answer, all_answers] = table::request_timeouts(options);
    vec![
        ("GET", ceil_seconds(one_answer)),
        ("ASK", ceil_seconds(all_answers)),
        ("DIAL_WHOLE", connection::whole_seconds(dial)),
        ("COMMAND_WHOLE", connection::whole_seconds(command)),
        ("DIAL_MS", format!("{}ms", dial.as_millis())),
        ("COMMAND_MS", format!("{}ms", command.as_millis())),
    ]
}

/// Returns the template values for the evidence of how etcd is run.
fn of_setup() -> Vec<(&'static str, String)> {
    vec![
        ("ALLOWLISTS", allowlist::LISTS.to_owned()),
        ("MEASUREMENTS", allowlist::list("measurements").join(" | ")),
        ("MIN_WITHHELD", allowlist::MIN_WITHHELD_BYTES.to_string()),
        ("VOCABULARY", vocabulary_lines().collect::<Vec<_>>().join("\n")),
        ("ROLES_WITH_SETTINGS", setup::withheld::ROLES_WITH_SETTINGS.join("|")),
        ("MOST_FILE_BYTES", site::MAX_FILE_BYTES.to_string()),
        ("LOAD_PATH", setup::units::LOAD_PATH.join(" ")),
        ("POD_UNITS", setup::POD_UNITS.join(" ")),
        ("KUBELET_CONFIG", setup::pods::KUBELET_CONFIG.to_owned()),
        ("ASIDE", setup::pods::ASIDE.join(" ")),
        ("LOG_LINKS", setup::containers::LOG_LINKS.to_owned()),
        ("PODMAN_CONTAINERS", setup::containers::PODMAN_CONTAINERS.to_owned()),
        ("MEMORY_FILES", setup::containers::MEMORY_FILES.join(" ")),
    ]
}

fn of_ring(options: &Options) -> Vec<(&'static str, String)> {
    let given = options.ring.as_ref().map(|folder| folder.to_string_lossy()).unwrap_or_default();
    vec![
        ("RING_OF_ROOT", ring::FOLDER_OF_ROOT.to_owned()),
        ("RING_OF_USER", ring::FOLDER_OF_USER.to_owned()),
        ("RING_SECONDS", ceil_seconds(pack::TIMEOUT)),
        ("RING_BYTES", pack::MAX_PACKED_BYTES.to_string()),
        ("RING_FILE_BYTES", pack::MAX_FILE_BYTES.to_string()),
        ("NO_RING", pack::NO_RING_REASON.to_owned()),
        ("UNSAFE_RING", pack::UNSAFE_REASON.to_owned()),
        ("NOT_OWNER", pack::NOT_OWNER_REASON.to_owned()),
        ("NO_ROOM", quoted(super::NO_ROOM_REASON)),
        ("RING", quoted(&given)),
    ]
}

fn places_to_look_at() -> Vec<(&'static str, String)> {
    let lines = |rows: Vec<String>| rows.join("\n\t");
    vec![
        ("USUAL_FOLDERS", quoted(&site::USUAL_FOLDERS.join(":"))),
        ("MORE_FOLDERS", quoted(&site::MORE_FOLDERS.join(":"))),
        ("PATHS", site::PATH_SETTINGS.join(" ")),
        ("FOR_CLIENTS", site::CLIENT_SETTINGS.join(" ")),
        ("OF_CLIENTS", site::CLIENT_SETTING_MARKER.to_owned()),
        ("NO_MEMBERS", site::NON_MEMBER_SUBCOMMANDS.join(" | ")),
        ("ON_DISKS", site::LOCAL_FILE_SYSTEMS.join(" ")),
        (
            "TOPS",
            site::SEARCH_ROOTS
                .iter()
                .map(|top| top.trim_end_matches('/'))
                .collect::<Vec<_>>()
                .join(" "),
        ),
        ("LOG_SAYS", patterns(site::ETCD_LOG_MARKERS)),
        ("UNIT_FOLDERS", places::UNIT_FOLDERS.join(" ")),
        ("VARIABLES", places::ENV_FILES.join(" ")),
        ("YAML", places::YAML_FILES.join(" ")),
        ("MANIFESTS", places::MANIFESTS.join(" ")),
        ("STOPPED_MANIFEST", site::definitions::STOPPED_MANIFEST.to_owned()),
        ("OTHER_JOBS", patterns(site::definitions::OTHER_JOBS)),
        ("K3S_CONFIG", site::definitions::K3S_CONFIG.to_owned()),
        ("NSS_CURL", site::clients::NSS_CURL.join(" ")),
        ("RANCHER", site::instance::RANCHER.to_owned()),
        ("MOST_ENTRIES", site::copies::MAX_ENTRIES.to_string()),
        ("MOST_FOLDERS", site::copies::MAX_FOLDERS.to_string()),
        ("STAT_FORMAT", quoted(site::copies::STAT_FORMAT)),
        ("API_SERVERS", site::API_SERVER_ENV_FILES.join(" ")),
        ("API_SERVER_FLAGS", site::API_SERVER_FLAGS.join(" ")),
        ("PATRONI", site::patroni::PATRONI.join(" ")),
        ("PATRONI_LOGS", site::patroni::USUAL_LOGS.join(" ")),
        ("CLIENT_FILES", lines(places::CLIENT_FILES.iter().map(|files| files.join(" ")).collect())),
        (
            "SUPERVISORS",
            lines(
                site::SUPERVISORS.iter().map(|(folder, unit)| format!("{folder} {unit}")).collect(),
            ),
        ),
        ("DATA_DIRS", site::DATA_DIRS.join(" ")),
        ("CLIENTS", plan::CLIENTS.join(" ")),
        ("RKE2_CRICTL", connection::RKE2_CRICTL.to_owned()),
        ("DOCKER_CONTAINERS", site::DOCKER_CONTAINERS.to_owned()),
        ("PODS", site::logs::PODS.to_owned()),
        ("SYSTEM", site::logs::SYSLOG_NAMES.join(" ")),
        ("OWN", site::logs::USUAL_ETCD_LOGS.join(" ")),
        ("MOST_FILES", site::logs::MAX_FILES.to_string()),
    ]
}

/// Prepends an etcdctl login to the script. The result must only be piped to a shell, never written
/// to a file.
pub fn with_login(script: &str, login: &Login) -> String {
    format!(
        "ETCDCTL_USER={}\nETCDCTL_PASSWORD={}\n{script}",
        quoted(&login.user),
        quoted(&login.password)
    )
}

/// Quotes any string for a POSIX shell.
fn quoted(words: &str) -> String {
    format!("'{}'", words.replace('\'', r"'\''"))
}

/// Joins plain words for a string of awk, which goes on over several lines.
fn awk_list<'w>(words: impl Iterator<Item = &'w str>, separator: &str) -> String {
    const WORDS_PER_LINE: usize = 3;
    let words: Vec<&str> = words.collect();
    let lines: Vec<String> = words.chunks(WORDS_PER_LINE).map(|it| it.join(separator)).collect();
    lines.join(&format!("{separator}\" \\\n  \""))
}

/// Returns a grep `-e` argument for each literal string.
fn patterns(words: &[&str]) -> String {
    words.iter().map(|word| format!("-e {}", quoted(word))).collect::<Vec<_>>().join(" ")
}

/// Returns the branches of a `case` statement that tell whether a row's failure is its answer.
fn failed_check_cases() -> String {
    let refusals = REFUSALS.iter().map(|words| format!("*'{words}'*) return 1 ;;"));
    let checks = FAILED_CHECKS.iter().map(|(path, reason, min_bytes)| {
        format!("*'{path}'*'{reason}'*) [ \"${{bytes:-0}}\" -ge {min_bytes} ] ;;")
    });
    refusals.chain(checks).collect::<Vec<_>>().join("\n    ")
}

/// Returns patterns for grep, broken into lines.
fn patterns_in_lines(words: &[&str]) -> String {
    words.chunks(6).map(patterns).collect::<Vec<_>>().join(" \\\n      ")
}

/// Returns the arguments with which sed does the work of `remove_quoted_settings`.
fn quoted_settings_edits() -> String {
    const PATH: &str = r#"" path="[^"]*""#;
    let edits = |mark: &&str| {
        patterns(&[
            &format!(r"/{mark}/s/{mark}.*\({PATH}\)$/{mark} [value removed]\1/"),
            &format!("/{PATH}$/!s/{mark}.*/{mark} [value removed]/"),
        ])
    };
    QUOTED_SETTINGS.iter().map(edits).collect::<Vec<_>>().join(" \\\n    ")
}

/// Returns a branch of a `case` statement for each line filter that the script's rows use.
fn filter_cases() -> String {
    let used = LINE_FILTERS
        .iter()
        .filter(|(name, _)| table::host_rows().contains(&format!("about={name}")));
    let case = |(name, words): &(&str, &[&str])| {
        format!("*about={name}*) with_words {} ;;", patterns_in_lines(words))
    };
    used.map(case).collect::<Vec<_>>().join("\n    ")
}

/// Packs words into long lines, each word followed by `~`, which none contains. One word per line
/// would bury the script under hundreds of lines.
fn pack_words(words: &[&str]) -> String {
    let mut lines = vec![String::new()];
    for word in words {
        let is_full = lines.last().is_none_or(|line| line.len() + word.len() > WIDTH);
        if is_full {
            lines.push(String::new());
        }
        if let Some(line) = lines.last_mut() {
            line.push_str(word);
            line.push('~');
        }
    }
    lines.retain(|line| !line.is_empty());
    lines.join("\n")
}

/// Rounds up to whole seconds, the unit of the script's watchdog.
fn ceil_seconds(time: Duration) -> String {
    let rest = u64::from(time.subsec_nanos() > 0);
    (time.as_secs() + rest).to_string()
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod choice_tests;

#[cfg(test)]
mod client_tests;

#[cfg(test)]
mod instance_tests;

#[cfg(test)]
mod same;
