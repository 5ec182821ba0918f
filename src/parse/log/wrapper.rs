//! Strips the wrappers of a log line one by one: syslog, journald, containers, consoles, Windows
//! services.

use std::sync::LazyLock;

use jiff::Timestamp;
use memchr::memmem::Finder;

use super::{
    HostSource,
    named::{compose, file, node, pod, talos, tool},
};
use crate::{
    line::{
        date,
        journal_header::LastHeader,
        stamp::{Stamp, When},
    },
    text::{is_number, split_at_mark, starts_with_any},
};

/// Maximum number of nested wrappers, such as a compose prefix around a syslog line that a shipper
/// wrapped again.
const MAX_WRAPPERS: usize = 5;

/// Metadata collected from the wrappers of a line.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Outer<'a> {
    pub(super) stamp: Option<Stamp<'a>>,
    pub(super) host: Option<&'a str>,
    /// The container or process that Compose or goreman names.
    pub(super) container: Option<&'a str>,
    /// A word before the line that looks like a host's name, though no format says that it is one.
    pub(super) label: Option<&'a str>,
    pub(super) process: Option<&'a str>,
    pub(super) pid: Option<u64>,
    /// The count from syslog's `message repeated N times`.
    pub(super) repeats: Option<u64>,
}

/// Strips one wrapper from the start of the text, records its metadata, and returns the rest.
type Peel = for<'a> fn(&mut Outer<'a>, &'a str) -> Option<&'a str>;

/// The wrappers, tried in this order. Add a function here for a new one; wrappers that split lines
/// are in `container_runtime`.
const PEELS: &[Peel] = &[
    colour,
    markup,
    pod,
    tool,
    file,
    event,
    rfc5424,
    priority,
    compose,
    syslog,
    journal_short_full,
    epoch,
    monotonic,
    bare_process,
    dmesg,
    since_boot,
    service,
    timestamps,
    node,
    talos,
    repeated,
];

/// Strips all wrappers.
pub(super) fn peel(text: &str) -> (Outer<'_>, &str) {
    let (mut outer, mut rest) = (Outer::default(), text);
    for _ in 0..MAX_WRAPPERS {
        match PEELS.iter().find_map(|peel| peel(&mut outer, rest)) {
            Some(inner) => rest = inner,
            None => break,
        }
    }
    (outer, rest)
}

/// Splits a line of a journal or of dmesg into its program and the rest, which may have further
/// wrappers.
pub(in crate::parse) fn program_and_message<'a>(
    text: &'a str,
    last: &mut LastHeader,
) -> Option<(&'a str, &'a str)> {
    let mut outer = Outer::default();
    let rest = if let Some(tagged) = last.split(text) {
        outer.process = Some(tagged.program);
        tagged.message
    } else if let Some(rest) = syslog(&mut outer, text) {
        last.learn(text, outer.process?);
        rest
    } else {
        dmesg(&mut outer, text).unwrap_or(text)
    };
    if !rest.starts_with('[') {
        return Some((outer.process?, rest));
    }
    // `journalctl -o short-monotonic` begins like dmesg.
    let rest = monotonic(&mut outer, rest).or_else(|| since_boot(&mut outer, rest)).unwrap_or(rest);
    Some((outer.process?, rest))
}

/// Returns the two dates of a line, the more complete one first. etcd's own (`inner`) wins a tie.
pub(super) fn better_of<'a>(
    inner: Option<Stamp<'a>>,
    outer: Option<Stamp<'a>>,
) -> (Option<Stamp<'a>>, Option<Stamp<'a>>) {
    match (inner, outer) {
        (Some(inner), Some(outer)) if outer.when().completeness() > inner.when().completeness() => {
            (Some(outer), Some(inner))
        }
        (Some(inner), outer) => (Some(inner), outer),
        (None, outer) => (outer, None),
    }
}

/// Strips an ANSI colour code.
fn colour<'a>(_: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (codes, rest) = text.strip_prefix("\u{1b}[")?.split_once('m')?;
    codes.bytes().all(|b| b.is_ascii_digit() || b == b';').then_some(rest)
}

/// Strips markup left by a web page, chat or list: `* ` (minikube logs), `**` (bold), `> ` (quote),
/// `- `, `msg: ` (a log service).
fn markup<'a>(_: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    const MARKS: [&str; 6] = ["* ", "**", "> ", "- ", "`", "msg: "];
    let trimmed = text.trim_start();
    if trimmed.len() == text.len() && !starts_with_any(text, &MARKS) {
        return None;
    }
    let rest = MARKS.iter().find_map(|mark| trimmed.strip_prefix(mark)).map(str::trim_start);
    // Unless a log line follows, this is a list or prose.
    let is_log = |rest: &str| {
        rest.starts_with("{\"level\"")
            || date::iso(rest).is_some()
            || date::syslog(rest).is_some()
            || capnslog_undated(rest)
    };
    match rest {
        Some(rest) if is_log(rest) || markup(&mut Outer::default(), rest).is_some() => Some(rest),
        None if trimmed.len() < text.len() && is_log(trimmed) => Some(trimmed),
        _ => None,
    }
}

/// Whether the text is a capnslog record without its date: `W | rafthttp: …`.
pub(super) fn capnslog_undated(text: &str) -> bool {
    let Some((level, rest)) = text.split_at_checked(1) else { return false };
    matches!(level, "C" | "E" | "W" | "N" | "I" | "D")
        && rest.starts_with(" | ")
        && rest.contains(": ")
}

/// Strips `etcd[812]: `, a journal header without date and host (`-o cat` with a name, or cut-off
/// columns).
fn bare_process<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    if outer.process.is_some() || !text.trim_start().split(' ').next()?.ends_with("]:") {
        return None;
    }
    let (process, pid, message) = match parse_origin(text)? {
        (None, process, Some(pid), message) => (process, pid, message),
        _ => return None,
    };
    (outer.process, outer.pid) = (Some(process), Some(pid));
    Some(message)
}

/// Unwraps `message repeated 8 times: [ text]`, which rsyslog writes in place of identical lines.
fn repeated<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (times, rest) = text.strip_prefix("message repeated ")?.split_once(" times: [")?;
    outer.repeats = Some(times.parse().ok()?);
    let message = rest.strip_prefix(' ').unwrap_or(rest);
    Some(message.strip_suffix(']').unwrap_or(message))
}

/// Strips the `<30>` of a raw syslog line.
fn priority<'a>(_: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (number, rest) = text.strip_prefix('<')?.split_once('>')?;
    (number.len() <= 3 && is_number(number)).then_some(rest)
}

/// Extracts a kernel message from a `kernel-monitor` row of `kubectl describe node` or
/// `kubectl get events`.
fn event<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    static MONITOR: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(" kernel-monitor"));
    MONITOR.find(text.as_bytes())?;
    let (_, rest) =
        text.split_once(" kernel-monitor ").or_else(|| text.split_once(" kernel-monitor, "))?;
    outer.process = Some("kernel");
    Some(rest.trim_start())
}

pub(in crate::parse) fn is_host(word: &str) -> bool {
    word.len() > 1
        && word.len() <= 64
        && word.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-.".contains(&b))
}

/// Strips `Mmm dd hh:mm:ss host process[pid]: `, also with an ISO date or without a host. rsyslog
/// can write the header twice when it reads the journal; the inner one then wins.
pub(super) fn syslog<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    if let Some((stamp, rest)) = date::syslog(text) {
        let rest = rest.strip_prefix(' ')?;
        let Some(origin) = parse_origin(rest) else {
            if outer.stamp.is_some() {
                return None;
            }
            outer.stamp = Some(stamp);
            return Some(rest);
        };
        return Some(outer.record_header(Some(stamp), origin));
    }
    let (stamp, rest) = date::iso(text)?;
    let origin = parse_origin(rest.strip_prefix(' ')?)?;
    let (host, process, pid, _) = origin;
    // `2015-09-03T10:00:00Z etcdserver: text` is etcd 2.1's own header, so require a PID, or a host
    // and a known process.
    if pid.is_none() && (host.is_none() || !PROCESSES_WITHOUT_PID.contains(&process)) {
        return None;
    }
    Some(outer.record_header(Some(stamp), origin))
}

/// Process names that are accepted without a PID.
const PROCESSES_WITHOUT_PID: &[&str] = &["kernel", "etcd", "systemd", "k3s", "rke2", "kubelet"];

impl<'a> Outer<'a> {
    /// Returns the most reliable name for the line's host.
    pub(super) fn name(&self) -> Option<(&'a str, HostSource)> {
        let from = |name: Option<&'a str>, source| name.map(|name| (name, source));
        from(self.host, HostSource::Stated)
            .or(from(self.container, HostSource::Container))
            .or(from(self.label, HostSource::Word))
    }

    /// Records a parsed header and returns the message after it.
    fn record_header(
        &mut self,
        stamp: Option<Stamp<'a>>,
        (host, process, pid, message): Origin<'a>,
    ) -> &'a str {
        self.stamp = better_of(stamp, self.stamp).0;
        // `-o with-unit` prints unit names. They match the program's name, except for PID 1.
        let unit = process.strip_suffix(".service").unwrap_or(process);
        let process = if unit == "init.scope" { "systemd" } else { unit };
        // Prefer a name prefixed to the line over `localhost`.
        let named = host.filter(|host| !host.starts_with("localhost"));
        self.host = named.or(self.host).or(host.filter(|_| self.name().is_none()));
        (self.process, self.pid) = (Some(process), pid);
        message
    }
}

/// Strips an RFC 5424 header: `<30>1 2026-11-22T15:46:32.123456+00:00 host etcd 9 - - text`. A
/// forwarder may drop the priority.
fn rfc5424<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let text = priority(outer, text).unwrap_or(text).strip_prefix("1 ")?;
    let (stamp, rest) = date::iso(text)?;
    let mut words = rest.strip_prefix(' ')?.splitn(5, ' ');
    let (host, process, pid) = (words.next()?, words.next()?, words.next()?);
    let (_, rest) = (words.next()?, words.next().unwrap_or_default());
    let known = |word: &'a str| Some(word).filter(|word| *word != "-");
    let message = match rest.strip_prefix('-') {
        Some(message) => message,
        None => after_elements(rest)?,
    };
    let message = message.strip_prefix(' ').unwrap_or(message).trim_start_matches('\u{feff}');
    (outer.stamp, outer.host, outer.process) =
        (better_of(Some(stamp), outer.stamp).0, known(host), known(process));
    outer.pid = pid.parse().ok();
    Some(message)
}

/// Skips RFC 5424's structured data, `[id key="value"][…]`. A `]` in a value is escaped with a
/// backslash.
fn after_elements(text: &str) -> Option<&str> {
    let mut rest = text;
    while let Some(inner) = rest.strip_prefix('[') {
        let is_end = |(at, _): &(usize, &str)| {
            !inner.get(..*at).is_some_and(|before| before.ends_with('\\'))
        };
        let (end, _) = inner.match_indices(']').find(is_end)?;
        rest = inner.get(end + 1..)?;
    }
    (rest.len() < text.len()).then_some(rest)
}

/// Strips the header of `journalctl -o short-full`:
/// `Sun 2026-11-22 22:18:20 UTC host process[pid]: `. UTC is the only unambiguous zone name: CST
/// names three zones.
fn journal_short_full<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (stamp, rest) = date::full(text)?;
    let origin = parse_origin(rest.strip_prefix(' ')?)?;
    Some(outer.record_header(Some(stamp), origin))
}

/// Strips the header of `journalctl -o short-unix`: `1795385900.000022 host process[pid]: `.
fn epoch<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    const DIGITS: usize = 10;
    text.as_bytes().get(DIGITS).filter(|byte| **byte == b'.')?;
    let (number, rest) = text.split_once(' ')?;
    let (seconds, fraction) = number
        .split_once('.')
        .filter(|(seconds, fraction)| seconds.len() == DIGITS && fraction.len() == 6)?;
    let origin = parse_origin(rest)?;
    let micros = seconds.parse::<i64>().ok()? * 1_000_000 + fraction.parse::<i64>().ok()?;
    let when = When::from_instant(Timestamp::from_microsecond(micros).ok()?);
    Some(outer.record_header(Some(Stamp::new(number, when)), origin))
}

/// Strips the header of `journalctl -o short-monotonic` and `short-delta`, which has seconds since
/// boot instead of a date.
fn monotonic<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (since, rest) = split_at_mark(text.strip_prefix('[')?, "] ")?;
    let is_since =
        since.contains('.') && since.bytes().all(|b| b.is_ascii_digit() || b" .<>".contains(&b));
    let spoken @ (host, process, pid, _) =
        parse_origin(rest).filter(|_| is_since && outer.process.is_none())?;
    // Kernel messages contain colons too: `[   12.345678] XFS (sdb1): …`.
    let is_journal_header =
        host.is_some() && (pid.is_some() || PROCESSES_WITHOUT_PID.contains(&process));
    is_journal_header.then(|| outer.record_header(None, spoken))
}

/// Strips `2026-11-22 15:46:32.123: `, which NSSM puts before the lines of a Windows service.
fn service<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (stamp, rest) = date::iso(text)?;
    let rest = rest.strip_prefix(": ")?;
    outer.stamp = better_of(Some(stamp), outer.stamp).0;
    Some(rest)
}

/// Strips the facility and level that `dmesg -x` prints: `kern  :err   : `.
fn strip_dmesg_level(text: &str) -> &str {
    text.strip_prefix("kern ")
        .and_then(|rest| rest.split_once(" : "))
        .map_or(text, |(_, rest)| rest)
}

/// Strips the date of `dmesg -T`, with or without the prefix of `dmesg -x`.
fn dmesg<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (stamp, rest) = date::dmesg(strip_dmesg_level(text))?;
    *outer = Outer { stamp: Some(stamp), process: Some("kernel"), ..*outer };
    Some(rest)
}

/// Strips dmesg's seconds since boot, `[12345.678901] `, also after the prefix of `dmesg -x` or a
/// journal header.
fn since_boot<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (since, rest) = strip_dmesg_level(text).trim_start().strip_prefix('[')?.split_once(']')?;
    let rest = rest.strip_prefix(' ').or_else(|| rest.starts_with('[').then_some(rest))?;
    // The kernel prints six decimals; other programs with such a clock print a different number.
    let (seconds, fraction) = since.trim_start().split_once('.')?;
    if fraction.len() != 6
        || !is_number(fraction)
        || !is_number(seconds)
        || outer.process.is_some_and(|p| p != "kernel")
    {
        return None;
    }
    outer.process = Some("kernel");
    // The calling thread or CPU: `[T123] `, `[    C0] `.
    let caller = rest
        .strip_prefix('[')
        .and_then(|rest| rest.split_once("] "))
        .filter(|(tag, _)| tag.trim_start().starts_with(['T', 'C']));
    Some(caller.map_or(rest, |(_, rest)| rest))
}

/// Strips the date added by `kubectl logs --timestamps` or a Windows service, if the rest has its
/// own date, is JSON, or is a Go crash.
fn timestamps<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    const RECORD_STARTS: [&str; 11] = [
        "{\"",
        "raft20",
        "INFO: 20",
        "WARNING: 20",
        "ERROR: 20",
        "FATAL: 20",
        "panic: ",
        "fatal error: ",
        "runtime: ",
        "runtime/cgo: ",
        "goroutine ",
    ];
    if outer.stamp.is_some() {
        return None;
    }
    let (stamp, rest) = date::iso(text)?;
    let rest = rest.strip_prefix(' ')?;
    let has_own = starts_with_any(rest, &RECORD_STARTS)
        || date::iso(rest).is_some()
        || date::syslog(rest).is_some();
    outer.stamp = has_own.then_some(stamp);
    has_own.then_some(rest)
}

pub(super) type Origin<'a> = (Option<&'a str>, &'a str, Option<u64>, &'a str);

/// Parses `host process[pid]: message`. A pasted line may lack the host.
pub(super) fn parse_origin(text: &str) -> Option<Origin<'_>> {
    let text = text.trim_start();
    let (first, rest) = text.split_once(' ').unwrap_or((text, ""));
    if let Some((process, pid)) = process_of(first) {
        return Some((None, process, pid, rest));
    }
    let (second, rest) = rest.split_once(' ').unwrap_or((rest, ""));
    let (process, pid) = process_of(second)?;
    Some((Some(first), process, pid, rest))
}

/// Parses `etcd[812]:` or `kernel:` into name and PID.
fn process_of(word: &str) -> Option<(&str, Option<u64>)> {
    let word = word.strip_suffix(':')?;
    let (name, pid) = match word.strip_suffix(']').and_then(|word| word.rsplit_once('[')) {
        Some((name, pid)) => (name, Some(pid.parse().ok()?)),
        None => (word, None),
    };
    let is_name = !name.is_empty() && !name.contains(['"', '{', '=', ':', ',']);
    is_name.then_some((name, pid))
}

pub(super) fn is_time(word: &str) -> bool {
    word.len() == 8 && word.split(':').count() == 3 && word.split(':').all(is_number)
}

/// Returns the offset of a syslog header (`Mmm dd hh:mm:ss host process[pid]: `) that follows prose
/// on the same line.
pub fn find_syslog(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    // `2026-11-22T22:14:33+0000 host etcd[545]: …`, as journalctl's short-iso and rsyslog have it.
    let iso = memchr::memchr_iter(b'T', bytes)
        .filter_map(|t| t.checked_sub(10))
        .filter(|start| *start > 0)
        .find(|start| {
            let from = text.get(*start..).and_then(date::iso);
            from.and_then(|(_, rest)| rest.strip_prefix(' '))
                .and_then(parse_origin)
                .is_some_and(|(host, ..)| host.is_some())
        });
    if iso.is_some() {
        return iso;
    }
    memchr::memchr_iter(b':', bytes).find_map(|colon| {
        // `dd hh:mm:ss`: a day and a blank before the hour.
        let hour = colon.checked_sub(2)?;
        if bytes.get(colon + 3) != Some(&b':')
            || !bytes.get(hour..colon)?.iter().all(u8::is_ascii_digit)
        {
            return None;
        }
        let before_day =
            text.get(..hour)?.strip_suffix(' ')?.trim_end_matches(|c: char| c.is_ascii_digit());
        let before = before_day.trim_end_matches(' ');
        if before.len() == before_day.len() {
            return None;
        }
        let word = before.rfind(' ').map_or(0, |blank| blank + 1);
        [word, english_tail(before)?].into_iter().filter(|&start| start > 0).find(|&start| {
            let from = text.get(start..).and_then(date::syslog);
            from.and_then(|(_, rest)| rest.strip_prefix(' '))
                .and_then(parse_origin)
                .is_some_and(|(host, ..)| host.is_some())
        })
    })
}

/// Returns the offset of the last three bytes, which may be a month name: `报错信息:Aug` has no space
/// before it.
fn english_tail(before: &str) -> Option<usize> {
    let start = before.len().checked_sub(3)?;
    Some(if before.is_char_boundary(start) { start } else { 0 })
}

/// Characters that can precede a record quoted in prose.
const QUOTE_DELIMITERS: [char; 9] = ['"', '`', '\'', '_', '*', '(', ' ', '“', ':'];

/// Returns the start and end of a log record quoted in prose: `{"level":…`,
/// `2018-10-25 16:20:35.1 W | …`, `2015/04/22 03:59:10 …`. The delimiter that opens it also closes
/// it.
pub fn find_record(text: &str) -> Option<(usize, usize)> {
    let zap = split_at_mark(text, "{\"level\":\"").map(|(before, _)| before.len());
    let dates =
        memchr::memchr_iter(b':', text.as_bytes()).filter_map(|colon| colon.checked_sub(13));
    let is_date = |at: &usize| {
        text.get(*at..).is_some_and(|rest| rest.starts_with("20") && date::iso(rest).is_some())
    };
    let at = zap.into_iter().chain(dates.filter(is_date)).min()?;
    let before =
        text.get(..at)?.chars().next_back().filter(|before| QUOTE_DELIMITERS.contains(before))?;
    let end = text
        .get(at..)?
        .rfind(if before == '“' { '”' } else { before })
        .filter(|_| !matches!(before, ' ' | '(' | ':'));
    // `__bold__` ends with two delimiters.
    let end = end.map_or(text.len(), |end| at + end);
    Some((at, text.get(..end)?.trim_end_matches(before).len()))
}
