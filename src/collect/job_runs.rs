//! Reduces the lines about runs of cron and systemd to their time, host and program or unit.
//!
//! A command's arguments and a unit's description can hold passwords, so each line is built anew
//! from the few parts that are kept. `script/jobs.sh` does the same.

use serde_json::Value;

/// The tags under which cron daemons log.
pub(super) const CRON_TAGS: [&str; 5] = ["CRON", "CROND", "cron", "crond", "/USR/SBIN/CRON"];

/// Commands that only prepare for the job, or test whether it is to run.
pub(super) const PREPARATIONS: [&str; 9] =
    ["cd", "test", "[", "command", "sleep", ".", "source", "export", "umask"];

/// Programs that start the program that is named after them.
pub(super) const WRAPPERS: [&str; 9] =
    ["nice", "ionice", "nohup", "timeout", "exec", "env", "sh", "bash", "flock"];

/// The folders of `/etc` whose scripts `run-parts` starts.
const FOLDERS: [&str; 4] = ["cron.hourly", "cron.daily", "cron.weekly", "cron.monthly"];

/// systemd's ids for a unit that is starting, has started, has ended and has failed
/// (`sd-messages.h`). Their texts differ between versions, and many do not name the unit.
pub(super) const UNIT_MESSAGE_IDS: [&str; 4] = [
    "7d4958e842da4a758f6c1cdc7b36dcc5",
    "39f53479d3a045ac8e11786248231fbf",
    "7ad2d189f7e94e70a38c781354912448",
    "d9b373ed55a64feb8242e02dbe79a49c",
];

/// Returns what is kept of a line of syslog or of the journal, if it shows a run.
pub(super) fn job_run(line: &[u8]) -> Option<String> {
    let line = String::from_utf8_lossy(line);
    if line.starts_with('{') { unit_run(&line) } else { cron_run(&line) }
}

/// Whether a text is a short name of letters, digits and `marks`.
pub(super) fn is_name(text: &str, marks: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || marks.contains(c);
    (1..=100).contains(&text.len()) && !text.starts_with('-') && text.chars().all(is_plain)
}

fn unit_run(line: &str) -> Option<String> {
    if !line.contains(".service") {
        return None;
    }
    let entry: Value = serde_json::from_str(line).ok()?;
    let field = |name: &str| entry.get(name)?.as_str();
    let unit = field("UNIT").filter(|unit| unit.ends_with(".service") && is_name(unit, "_.@:-"))?;
    let id = field("MESSAGE_ID")?;
    let text = match UNIT_MESSAGE_IDS.iter().position(|known| *known == id)? {
        0 => format!("Starting {unit}..."),
        1 if field("MESSAGE").is_some_and(|text| text.starts_with("Finished ")) => {
            format!("Finished {unit}.")
        }
        1 => format!("Started {unit}."),
        2 => format!("{unit}: Deactivated successfully."),
        _ => format!("{unit}: Failed."),
    };
    Some(format!("{} systemd[1]: {text}", journal_header(&entry)?))
}

/// Returns the time and the host of an entry of the journal.
pub(super) fn journal_header(entry: &Value) -> Option<String> {
    let field = |name: &str| entry.get(name)?.as_str();
    let at =
        jiff::Timestamp::from_microsecond(field("__REALTIME_TIMESTAMP")?.parse().ok()?).ok()?;
    let host = field("_HOSTNAME").filter(|host| is_name(host, "_.-")).unwrap_or("localhost");
    Some(format!("{} {host}", at.strftime("%Y-%m-%dT%H:%M:%S+0000")))
}

fn cron_run(line: &str) -> Option<String> {
    // The tag follows the time and the host. Elsewhere it is quoted by another program.
    let position = match line.chars().next()? {
        '0'..='9' => 2,
        'A'..='Z' => 4,
        _ => return None,
    };
    let mut words = line.split_ascii_whitespace();
    let tag = words.nth(position)?;
    let name = tag.split(['[', '(', ':']).next()?;
    let (event, program) = if name == "run-parts" {
        // The folder is in the tag on RHEL 7, and in the first word since RHEL 8.
        let event = match words.find(|word| !word.starts_with('('))? {
            "starting" => "CMD",
            "finished" => "CMDEND",
            _ => return None,
        };
        (event, words.next().filter(|script| is_name(script, "_.+-"))?.to_owned())
    } else if CRON_TAGS.contains(&name) && words.next()?.ends_with(')') {
        let event = match words.next()? {
            "CMD" => "CMD",
            "CMDEND" | "END" => "CMDEND",
            _ => return None,
        };
        (event, program_of(&words.collect::<Vec<_>>().join(" ")))
    } else {
        return None;
    };
    let start = line.get(..line.find(&format!(" {tag}"))?)?;
    let pid = tag.rsplit_once('[').and_then(|(_, pid)| pid.strip_suffix("]:")?.parse::<u32>().ok());
    Some(format!("{start} {name}[{}]: (-) {event} ({program})", pid.unwrap_or_default()))
}

/// Returns the name of the program that a command of cron runs, or `unknown`. Only a word that the
/// shell would run can become the name.
fn program_of(command: &str) -> String {
    let plain = without_quotes(command);
    let (mut program, mut is_preparation, mut skips_lock) = ("unknown", false, false);
    for word in plain.split(' ') {
        let ends_command = word.ends_with(';');
        let word = word.trim_start_matches('(').trim_end_matches([')', ';']);
        if matches!(word, "&&" | "||") {
            is_preparation = false;
        } else if !is_preparation && !is_skipped(word) && !std::mem::take(&mut skips_lock) {
            let name = word.rsplit('/').next().unwrap_or_default();
            is_preparation = PREPARATIONS.contains(&name);
            if !is_preparation {
                if !is_name(name, "_.+-") || !is_name(&word.replace('/', ""), "_.+~$-") {
                    break;
                }
                (program, skips_lock) = (name, name == "flock");
                if !WRAPPERS.contains(&name) {
                    break;
                }
            }
        }
        is_preparation &= !ends_command;
    }
    let is_run =
        |folder: &&str| program == "run-parts" && plain.contains(&format!("/etc/{folder}"));
    FOLDERS.into_iter().find(is_run).unwrap_or(program).to_owned()
}

/// Whether a word before the program is a brace, a variable, the process id that Debian's cron can
/// log, or a flag or number of a wrapper.
fn is_skipped(word: &str) -> bool {
    let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let is_number = |text: &str| !text.is_empty() && is_digits(text);
    matches!(word, "" | "{" | "if" | "then" | "!")
        || word.split_once('=').is_some_and(|(name, _)| is_name(name, "_"))
        || word.strip_prefix('[').and_then(|it| it.strip_suffix(']')).is_some_and(is_number)
        || ["-n", "-c", "-x", "-w"]
            .iter()
            .any(|flag| word.strip_prefix(flag).is_some_and(is_digits))
        || is_number(word.strip_suffix(['s', 'm', 'h']).unwrap_or(word))
}

/// Replaces each quoted text by `*`, and cuts the command where its words cannot be told apart
/// without a shell. cron passes what follows `%` to standard input.
fn without_quotes(command: &str) -> String {
    let marks = ["\\", "`", "$(", "${", "%", "#"].into_iter().filter_map(|mark| command.find(mark));
    let cut = marks.min();
    let (mut plain, mut rest) =
        (String::new(), command.get(..cut.unwrap_or(command.len())).unwrap_or_default());
    while let Some((before, quoted)) = rest.find(['"', '\'']).map(|at| rest.split_at(at)) {
        plain.extend([before, "*"]);
        let (quote, quoted) = quoted.split_at(1);
        rest = quoted.split_once(quote).map_or("", |(_, after)| after);
    }
    plain.extend([rest, if cut.is_some() { "*" } else { "" }]);
    plain
}
