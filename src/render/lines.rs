//! Builds the short evidence lines of a report: member, message and location.

use unicode_width::UnicodeWidthStr;

use super::{
    answer::Answer,
    figures, fsync,
    gist::gist,
    instant::{in_sentence, span},
    names::lookup_text,
    place::place,
    series::{Series, as_sample},
    units::{bucket, bytes, grouped, seconds},
    window, wrap,
};
use crate::{
    diagnosis::{Diagnosis, Evidence, Finding, Ground, Measurement, Quantile, State, Weight},
    text::{Untrusted, escape},
    words::{TextWords, Values, fill},
};

/// Maximum number of evidence lines on the first page.
pub(super) const MAX_EVIDENCE_LINES: usize = 5;

/// The number of a cause's lines that precede those of known clients.
const LINES_BEFORE_CLIENTS: usize = 2;

/// Maximum number of hosts listed by name, and the maximum width of that list.
const MAX_HOSTS: usize = 3;
const MAX_HOSTS_COLUMNS: usize = 21;

/// Maximum width of a member's name.
pub(super) const MAX_MEMBER_COLUMNS: usize = 20;

/// The width above which a command line is reduced to its relevant flags.
const LONG_LINE_COLUMNS: usize = 80;

/// A line of evidence. All text is escaped.
pub(super) struct Line {
    /// The member that the line belongs to; empty if unknown.
    pub(super) member: String,
    /// The text to show: the message with its time and note.
    pub(super) fact: String,
    /// The path and line number.
    pub(super) place: String,
    /// A suffix with the number of repetitions and the other members that have the same line.
    pub(super) tail: String,
    /// The message without its time and note.
    pub(super) message: String,
    /// The key by which similar lines are merged; `None` if the line is never merged.
    kind: Option<String>,
    /// Other members that have a similar line.
    others: Vec<String>,
    /// Whether a similar line of the same member was merged into this one.
    is_repeated: bool,
}

/// Returns the evidence of the named finding, then one line for each occurrence on other members
/// and for each consequence. For a healthy cluster, returns the reasons for that verdict; without a
/// verdict, the lines behind the open question.
pub(super) fn lines(diagnosis: &Diagnosis, answer: &Answer<'_>, words: &TextWords) -> Vec<Line> {
    let is_consequence = |f: &&Finding| {
        f.state == State::Active
            && answer.finding().is_some_and(|own| f.explained_by == Some(own.code))
    };
    let follow = answer
        .same_on_other_members()
        .chain(diagnosis.findings.iter().filter(is_consequence))
        .filter_map(|f| f.evidence.first());
    deduplicated_lines(diagnosis, answer, words, follow)
}

/// Returns the evidence like `lines`, but without other members' findings and consequences.
pub(super) fn signs(diagnosis: &Diagnosis, answer: &Answer<'_>, words: &TextWords) -> Vec<Line> {
    deduplicated_lines(diagnosis, answer, words, std::iter::empty())
}

/// Returns the first evidence line of a finding.
pub(super) fn line_of(diagnosis: &Diagnosis, finding: &Finding, words: &TextWords) -> Option<Line> {
    finding.evidence.first().map(|shown| line(diagnosis, words, Some(finding), shown))
}

fn deduplicated_lines<'d>(
    diagnosis: &'d Diagnosis,
    answer: &Answer<'d>,
    words: &TextWords,
    follow: impl Iterator<Item = &'d Evidence>,
) -> Vec<Line> {
    let primary = answer.finding();
    // Lines that prove health are shown through their ground, as one line for all members.
    let place_of = |shown: &Evidence| {
        (shown.quote.citation().path().to_owned(), shown.quote.citation().position())
    };
    let proofs = diagnosis.verdict.grounds.iter().filter(|ground| ground.weight == Weight::Proof);
    let proofs: Vec<(String, u64)> =
        proofs.flat_map(|ground| &ground.evidence).map(place_of).collect();
    let is_new = |shown: &&Evidence| !proofs.contains(&place_of(shown));
    let own = primary.into_iter().flat_map(|f| &f.evidence);
    // The lines of known clients follow the cause's best ones, so that they fit on the first page.
    let of_findings = (own.clone().take(LINES_BEFORE_CLIENTS))
        .chain(answer.client_rows().filter_map(|row| row.evidence.first()))
        .chain(own.skip(LINES_BEFORE_CLIENTS))
        .chain(follow)
        .chain(&diagnosis.verdict.signs)
        .chain(
            answer
                .episode_rows()
                .filter(|_| primary.is_none())
                .flat_map(|row| row.evidence.first()),
        )
        .chain(
            (answer.patterns().iter())
                .filter(|_| primary.is_none())
                .flat_map(|pattern| pattern.evidence.first()),
        )
        .filter(is_new);
    let of_findings = of_findings.map(|shown| line(diagnosis, words, primary, shown));
    // If the report explains why a line is harmless, that line is enough.
    let is_excused =
        diagnosis.verdict.grounds.iter().any(|ground| ground.is_excuse) && proofs.is_empty();
    let grounds = diagnosis.verdict.grounds.iter().filter(|ground| ground.is_excuse || !is_excused);
    let grounds =
        grounds.filter_map(|ground| ground_line(diagnosis, words, ground, proofs.is_empty()));
    let mut out: Vec<Line> = Vec::new();
    let remarks = diagnosis.verdict.remarks.iter().flat_map(|remark| &remark.evidence);
    let remarks = remarks.map(|shown| line(diagnosis, words, None, shown));
    for line in of_findings.chain(grounds).chain(remarks) {
        // Show the buckets of one histogram as one line, and a line quoted both with and without
        // its member only once.
        let is_same = |other: &Line| {
            let is_nameless = other.member.is_empty() || line.member.is_empty();
            other.message == line.message
                && (other.member == line.member || is_nameless && other.place == line.place)
        };
        if out.iter().any(is_same) {
            continue;
        }
        match out.iter_mut().find(|other| line.kind.is_some() && other.kind == line.kind) {
            Some(other) => other.join(line),
            None => out.push(line),
        }
    }
    let counted = primary.and_then(|own| Some((own.count?, counted(diagnosis, words, own)?)));
    for line in &mut out {
        let count = counted
            .as_ref()
            .filter(|(_, kind)| line.kind.as_ref() == Some(kind))
            .map(|(count, _)| *count);
        line.tail = line.repetition_suffix(count, words);
    }
    if answer.is_healthy() {
        show_slowest_disk(&mut out, diagnosis, words);
    }
    out
}

/// Puts the smallest share of fast fsyncs on the first page, even if it is too small to count as a
/// sign of health.
fn show_slowest_disk(lines: &mut Vec<Line>, diagnosis: &Diagnosis, words: &TextWords) {
    let Some(measured) = fsync::slowest(diagnosis) else { return };
    let Some(share) = fsync::share(measured, words) else { return };
    let member = measured.member.as_ref().map(key).unwrap_or_default();
    let at = lines.iter().position(|line| line.message == share && line.member == member);
    let line = at.map_or_else(
        || Line::new(member, share.clone(), String::new(), share),
        |at| lines.remove(at),
    );
    lines.insert(at.unwrap_or(lines.len()).min(MAX_EVIDENCE_LINES - 1), line);
}

/// Returns the merge key of the log lines that a finding counts, if they all have the same one.
fn counted(diagnosis: &Diagnosis, words: &TextWords, finding: &Finding) -> Option<String> {
    let logged = finding.evidence.iter().filter(|shown| shown.when.is_some());
    let mut kinds: Vec<String> =
        logged.filter_map(|shown| line(diagnosis, words, Some(finding), shown).kind).collect();
    kinds.dedup();
    kinds.pop().filter(|_| kinds.is_empty())
}

impl Line {
    /// Creates a line that is never merged with others.
    fn new(member: String, fact: String, place: String, text: String) -> Self {
        Self {
            member,
            fact,
            place,
            message: text,
            tail: String::new(),
            kind: None,
            others: Vec::new(),
            is_repeated: false,
        }
    }

    /// Merges a similar line into this one.
    fn join(&mut self, line: Line) {
        if line.member == self.member || line.member.is_empty() {
            self.is_repeated = true;
            // Among lines with the same reason, keep the shortest, which leaves the most space for
            // it.
            if wrap::reason(&line.message).is_some() && line.fact.width() < self.fact.width() {
                (self.fact, self.place, self.message) = (line.fact, line.place, line.message);
            }
        } else if !self.others.contains(&line.member)
            && dialed_address(&self.message) == dialed_address(&line.message)
        {
            self.others.push(line.member);
        }
    }

    /// Formats a suffix like ` (16 times, also on db-2, db-3)`.
    fn repetition_suffix(&self, count: Option<u64>, words: &TextWords) -> String {
        let count = count.filter(|count| self.is_repeated && *count > 1);
        let times = count.map(|n| fill(words.times, &Values::from([("n", grouped(n))])));
        let members = match self.others.len() {
            0 => None,
            1..=MAX_HOSTS => Some(self.others.join(words.marks.item)),
            n => Some(fill(words.hosts, &Values::from([("n", n.to_string())]))),
        };
        let members =
            members.map(|members| fill(words.also_on, &Values::from([("members", members)])));
        let parts: Vec<String> = times.into_iter().chain(members).collect();
        if parts.is_empty() {
            String::new()
        } else {
            words.marks.aside(&parts.join(words.marks.comma))
        }
    }
}

/// Returns the address that a line failed to connect to. A member that dials another address does
/// not report the same failure.
fn dialed_address(message: &str) -> Option<&str> {
    Some(message.split_once("dial tcp ")?.1.split_once(": ")?.0)
}

/// Returns the key for merging similar lines: their reason, if they have one. Otherwise log lines
/// may differ in words with digits, and other lines must be identical.
fn merge_key(shown: &Evidence, message: &str) -> String {
    let is_value = |word: &str| shown.when.is_some() && word.contains(|c: char| c.is_ascii_digit());
    let pattern = || {
        message
            .split(' ')
            .map(|word| if is_value(word) { "#" } else { word })
            .collect::<Vec<_>>()
            .join(" ")
    };
    wrap::reason(message).map_or_else(pattern, str::to_owned)
}

/// Reduces a long command line to the flags that the finding mentions.
fn relevant_flags(own: Option<&Finding>, message: &str) -> Option<String> {
    const MIN_FLAGS: usize = 4;
    let is_command = message.split(' ').filter(|word| word.starts_with("--")).count() >= MIN_FLAGS;
    let own = own.filter(|_| is_command && message.width() > LONG_LINE_COLUMNS)?;
    let is_named = |text: &str, name: &str| {
        let after_matches =
            text.match_indices(name).map(|(at, _)| text.get(at + name.len()..).unwrap_or_default());
        after_matches
            .into_iter()
            .any(|rest| !rest.starts_with(|c: char| c.is_ascii_alphanumeric() || c == '-'))
    };
    let is_meant = |name: &str| {
        is_named(&own.says, name) || own.steps.iter().any(|step| is_named(&step.step, name))
    };
    let flags = message
        .split(' ')
        .filter(|word| word.starts_with("--") && word.split('=').next().is_some_and(is_meant));
    let joined = flags.collect::<Vec<_>>().join(" ");
    (!joined.is_empty()).then_some(joined)
}

/// Returns the short form of one piece of evidence.
pub(super) fn line(
    diagnosis: &Diagnosis,
    words: &TextWords,
    finding: Option<&Finding>,
    shown: &Evidence,
) -> Line {
    if let Some(note) = shown.in_words() {
        let (member, text) = (shown.member.as_ref(), escape(&in_sentence(note)).to_string());
        let name = member.map(key).unwrap_or_default();
        return Line::new(name, with_clock(shown, &text), place(diagnosis, shown, member), text);
    }
    let measured = measured(diagnosis, finding, shown);
    let member = shown.member.as_ref().or(measured.and_then(|m| m.member.as_ref()));
    let excerpt = escape(&as_sample(shown.quote.excerpt().raw())).to_string();
    let summary = measured.map(|measured| {
        describe_earlier_sample(finding, shown, measured, words)
            .unwrap_or_else(|| describe_measurement(measured, words))
    });
    let summary = summary
        .or_else(|| describe_round_trip(diagnosis, words, shown))
        .or_else(|| figures::describe(shown, words))
        .or_else(|| size(words, &excerpt))
        .or_else(|| describe_range(words, shown))
        .or_else(|| describe_empty_alarm_list(words, shown))
        .or_else(|| describe_missing_process(words, &excerpt));
    let mut text = summary.clone().unwrap_or_else(|| gist(&excerpt));
    let note = shown.note.as_ref().map(|note| escape(note).to_string());
    // Reduce a member's full command line to the relevant flag.
    let setting =
        note.clone().filter(|note| note.starts_with("--") && text.width() > LONG_LINE_COLUMNS);
    let setting = setting.or_else(|| relevant_flags(finding, &text).filter(|_| note.is_none()));
    let note = note.filter(|_| setting.is_none()).map(|note| words.marks.aside(&note));
    text = setting.unwrap_or(text);
    let fact = if summary.is_some() { text.clone() } else { with_clock(shown, &text) }
        + &note.unwrap_or_default();
    let kind = measured.is_none().then(|| merge_key(shown, &text));
    Line {
        kind,
        ..Line::new(
            member.map(key).unwrap_or_default(),
            fact,
            place(diagnosis, shown, member),
            text,
        )
    }
}

/// Returns the line for a reason for health: a proof as its sentence, a measurement with its
/// figures. Harmless lines are shown only if nothing proves health; the answer then explains them.
fn ground_line(
    diagnosis: &Diagnosis,
    words: &TextWords,
    ground: &Ground,
    has_no_proof: bool,
) -> Option<Line> {
    let shown = ground.evidence.first()?;
    if ground.weight != Weight::Proof {
        let of_measurement = measured(diagnosis, None, shown).map(|measured| {
            let line = line(diagnosis, words, None, shown);
            match fsync::share(measured, words) {
                Some(share) => Line::new(line.member, share.clone(), line.place, share),
                None => line,
            }
        });
        if of_measurement.is_some() || !has_no_proof {
            return of_measurement;
        }
        if ground.is_excuse {
            return Some(line(diagnosis, words, None, shown));
        }
    }
    let sentence = escape(ground.says.trim_end_matches(['.', '。'])).to_string();
    Some(Line::new(String::new(), sentence.clone(), place(diagnosis, shown, None), sentence))
}

fn key(member: &Untrusted) -> String {
    wrap::cut(&member.escaped().to_string(), MAX_MEMBER_COLUMNS)
}

/// Finds the histogram that a quoted bucket belongs to, since one bucket alone means nothing to a
/// reader. A pasted histogram is attributed to the finding's member.
fn measured<'a>(
    diagnosis: &'a Diagnosis,
    finding: Option<&Finding>,
    shown: &Evidence,
) -> Option<&'a Measurement> {
    let metric = match as_sample(shown.quote.excerpt().raw()).split_once("_bucket{")?.0 {
        name if name.contains("fsync") => "wal_fsync",
        name if name.contains("backend_commit") => "backend_commit",
        _ => return None,
    };
    let of_finding = || finding.and_then(|f| f.members.first());
    let member = shown.member.as_ref().or_else(of_finding);
    let is_match = |m: &&Measurement| m.name == metric && m.member.as_ref() == member;
    // For a recovered fault, prefer the window since start: the recent one does not show it.
    let is_past =
        finding.is_some_and(|f| f.state == State::Recovered && f.evidence.contains(shown));
    let wanted =
        if is_past { "since start" } else { window::of_finding(diagnosis, finding, metric) };
    diagnosis.measurements.iter().filter(is_match).min_by_key(|m| m.window != wanted)
}

/// Describes the histogram of a fault that was over at the first sample. The later operations in
/// the diagnosis' own histogram would hide it.
fn describe_earlier_sample(
    finding: Option<&Finding>,
    shown: &Evidence,
    measured: &Measurement,
    words: &TextWords,
) -> Option<String> {
    let finding = finding.filter(|f| f.state == State::Recovered && f.evidence.contains(shown))?;
    let p99 = seconds(window::exceeded_p99(finding)?);
    let values = [("name", lookup_text(words.metrics, measured.name).to_owned()), ("p99", p99)];
    window::is_of_earlier_sample(shown, measured)
        .then(|| fill(words.measured_earlier, &Values::from(values)))
}

fn describe_measurement(measured: &Measurement, words: &TextWords) -> String {
    // The window between two samples describes the current state.
    if let Some(p99) = measured.p99.filter(|_| measured.window == "between samples") {
        let values =
            [("name", lookup_text(words.metrics, measured.name).to_owned()), ("p99", bucket(p99))];
        return fill(words.measured_now, &Values::from(values));
    }
    figures(
        words,
        lookup_text(words.metrics, measured.name),
        measured.window,
        measured.count,
        measured.p99,
    )
}

fn figures(
    words: &TextWords,
    name: &str,
    window: &'static str,
    count: u64,
    p99: Option<Quantile>,
) -> String {
    let mut values = Values::from([
        ("name", name.to_owned()),
        ("window", lookup_text(words.windows, window).to_owned()),
        ("count", grouped(count)),
    ]);
    values.extend(p99.map(|p99| ("p99", bucket(p99))));
    fill(if p99.is_some() { words.measured } else { words.measured_few }, &values)
}

/// Describes the round-trip histogram that a quoted bucket belongs to.
fn describe_round_trip(
    diagnosis: &Diagnosis,
    words: &TextWords,
    shown: &Evidence,
) -> Option<String> {
    let sample = as_sample(shown.quote.excerpt().raw());
    let (_, labels) = sample.split_once("peer_round_trip_time_seconds_bucket{")?;
    let id = labels.split_once("To=\"")?.1.split('"').next()?;
    let is_to = |to: &Untrusted| {
        to.raw() == id
            || diagnosis
                .members
                .iter()
                .any(|row| row.key == *to && row.id.as_deref() == Some(id.trim_start_matches('0')))
    };
    let trip =
        diagnosis.round_trips.iter().find(|trip| trip.from == shown.member && is_to(&trip.to))?;
    let name = fill(words.trip, &Values::from([("to", key(&trip.to))]));
    Some(figures(words, &name, trip.window, trip.count, trip.p99))
}

/// Formats a size metric in a readable unit.
fn size(words: &TextWords, excerpt: &str) -> Option<String> {
    let (name, value) = excerpt.split_once(' ')?;
    let (_, shown) =
        words.metrics.iter().find(|(known, _)| *known == name && name.ends_with("_bytes"))?;
    let size = value.trim().parse::<f64>().ok().filter(|size| *size >= 0.0)?;
    Some(format!("{shown} {}", bytes(size as u64)))
}

/// Names the metric of a range query. Its quote ends before the values that matter.
fn describe_range(words: &TextWords, shown: &Evidence) -> Option<String> {
    let series = Series::of(shown.quote.excerpt().raw()).filter(|it| it.value.is_none())?;
    let name = escape(lookup_text(words.metrics, &series.name)).to_string();
    Some(fill(words.series, &Values::from([("name", name)])))
}

/// Describes the header of a process list, which is quoted when etcd is missing from the list.
fn describe_missing_process(words: &TextWords, excerpt: &str) -> Option<String> {
    let columns: Vec<&str> = excerpt.split_whitespace().collect();
    let is_head = columns.contains(&"PID")
        && columns.iter().any(|column| ["COMMAND", "CMD"].contains(column));
    is_head.then(|| words.no_process.to_owned())
}

/// Describes the JSON of `alarm list` without alarms, which is empty or only a header.
fn describe_empty_alarm_list(words: &TextWords, shown: &Evidence) -> Option<String> {
    let line = shown.quote.excerpt().raw().trim();
    let is_header =
        line.starts_with("{\"header\":{") && line.ends_with("}}") && !line.contains("alarm");
    let (_, file) = shown.quote.citation().path().rsplit_once('/')?;
    (file.starts_with("alarm") && (line == "{}" || is_header)).then(|| words.no_alarm.to_owned())
}

/// Prefixes a message with its time of day, unless it already contains it.
fn with_clock(shown: &Evidence, words: &str) -> String {
    let time = shown.when.as_ref().map(|when| {
        when.at.map_or_else(|| when.as_read.escaped().to_string(), |at| at.to_string())
    });
    let clock = time.as_deref().and_then(clock_of).filter(|clock| !words.contains(clock));
    clock.map_or_else(|| words.to_owned(), |clock| format!("{clock} {words}"))
}

/// Extracts the time of day, such as `16:22:25`, from a timestamp in any format.
fn clock_of(time: &str) -> Option<&str> {
    let at = time.find(':')?.checked_sub(2)?;
    time.get(at..at + 8).filter(|clock| clock.bytes().all(|b| b.is_ascii_digit() || b == b':'))
}

/// Returns the title of the evidence section, with its hosts and time range.
pub(super) fn evidence_title(diagnosis: &Diagnosis, words: &TextWords) -> String {
    let (input, coverage) = (&diagnosis.input, &diagnosis.coverage);
    let hosts: Vec<String> = input
        .hosts
        .iter()
        .take(MAX_HOSTS)
        .map(|host| wrap::cut(&host.escaped().to_string(), MAX_MEMBER_COLUMNS))
        .collect();
    let names = hosts.join(words.marks.item);
    let hosts = match input.hosts.len() {
        0 => None,
        1 => Some(names),
        2..=MAX_HOSTS if names.width() <= MAX_HOSTS_COLUMNS => Some(names),
        n => Some(fill(words.hosts, &Values::from([("n", n.to_string())]))),
    };
    let window = coverage.from.as_ref().zip(coverage.to.as_ref()).map(|(from, to)| {
        let (from, to) = (from.escaped().to_string(), to.escaped().to_string());
        let [from, to] = span(&from, later(&to, input.collected_at.as_deref()));
        let sentence = if from == to { words.moment } else { words.window };
        fill(sentence, &Values::from([("from", from), ("to", to)]))
    });
    let parts: Vec<String> = hosts.into_iter().chain(window).collect();
    if parts.is_empty() {
        words.evidence.to_owned()
    } else {
        [words.evidence, &parts.join(" · ")].join(words.marks.colon)
    }
}

/// Returns the end of the evidence: the collection time if it is later than the last log line.
fn later<'t>(logged: &'t str, collected: Option<&'t str>) -> &'t str {
    let at = |time: &str| time.parse::<jiff::Timestamp>().ok();
    let is_later = |collected: &&str| {
        at(collected).zip(at(logged)).is_some_and(|(collected, logged)| collected > logged)
    };
    collected.filter(is_later).unwrap_or(logged)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{bundle::Source, diagnosis::Moment};

    #[test]
    fn log_lines_merge_if_they_share_a_reason_or_differ_only_in_ids_and_numbers() {
        let line = |text: &str, is_log| {
            let moment = Moment { at: None, as_read: "09:36".into() };
            let shown = Evidence::of(Source::new("a").line(1, text).quote())
                .at(Some(moment).filter(|_| is_log));
            merge_key(&shown, text)
        };
        let refused = [
            line("cannot reach 9e: dial tcp: i/o timeout", true),
            line("failed to dial 86 (x: i/o timeout)", true),
        ];
        assert_eq!(refused, ["i/o timeout", "i/o timeout"]);
        assert_eq!(line("lost leader 9e at term 5", true), line("lost leader 86 at term 7", true));
        assert_ne!(
            line("hash 1, revision 9", false),
            line("hash 2, revision 9", false),
            "what is to be compared stays"
        );
    }

    #[test]
    fn a_member_that_dials_another_address_is_not_listed_with_a_line() {
        let failure = |member: &str, host: &str| {
            let text = format!("dial tcp {host}:2380: i/o timeout");
            super::Line::new(member.to_owned(), text.clone(), String::new(), text)
        };
        let mut shown = failure("db-1", "10.0.0.3");
        shown.join(failure("db-2", "10.0.0.3"));
        shown.join(failure("db-3", "10.0.0.1"));
        assert_eq!(shown.others, ["db-2"]);
    }

    #[test]
    fn the_evidence_ends_when_the_hosts_were_read() {
        let logged = "2026-12-21T02:46:57Z";
        assert_eq!(later(logged, Some("2026-12-21T02:47:52.1Z")), "2026-12-21T02:47:52.1Z");
        assert_eq!(
            [later(logged, Some("2026-12-21T02:40:00Z")), later("Aug 28 09:36:01", Some(logged))],
            [logged, "Aug 28 09:36:01"]
        );
    }

    #[test]
    fn the_time_of_day_is_taken_out_of_any_date() {
        assert_eq!(
            [clock_of("2026-11-22T16:22:25Z"), clock_of("Aug 28 09:36:01")],
            [Some("16:22:25"), Some("09:36:01")]
        );
        assert_eq!(clock_of("1:2"), None);
    }
}
