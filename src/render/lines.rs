//! Builds the short evidence lines of a report: member, message and location.

mod summary;

use unicode_width::UnicodeWidthStr;

use self::summary::{measured, summary};
use super::{
    answer::Answer, fsync, gist::gist, instant::in_sentence, place::place, series::as_sample, wrap,
};
use crate::{
    diagnosis::{Diagnosis, Evidence, Finding, Ground, State, Weight},
    text::{Untrusted, escape},
    words::{TextWords, Values, fill},
};

/// Maximum number of evidence lines on the first page.
pub(super) const MAX_EVIDENCE_LINES: usize = 5;

/// The number of a cause's lines that precede those of known clients.
const LINES_BEFORE_CLIENTS: usize = 2;

/// Maximum number of hosts listed by name.
pub(super) const MAX_HOSTS: usize = 3;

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
    /// A suffix with the other members that have the same line.
    pub(super) tail: String,
    /// The message without its time and note.
    pub(super) message: String,
    /// The key by which similar lines are merged; `None` if the line is never merged.
    kind: Option<String>,
    /// Other members that have a similar line.
    others: Vec<String>,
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
    for line in &mut out {
        line.tail = line.other_members(words);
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
        }
    }

    /// Merges a similar line into this one.
    fn join(&mut self, line: Line) {
        if line.member == self.member || line.member.is_empty() {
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

    /// Formats a suffix like ` (also on db-2, db-3)`.
    fn other_members(&self, words: &TextWords) -> String {
        let members = match self.others.len() {
            0 => return String::new(),
            1..=MAX_HOSTS => self.others.join(words.marks.item),
            n => fill(words.hosts, &Values::from([("n", n.to_string())])),
        };
        words.marks.aside(&fill(words.also_on, &Values::from([("members", members)])))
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
    let summary = summary(diagnosis, words, finding, shown, &excerpt);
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
    wrap::cut_name(&member.escaped().to_string(), MAX_MEMBER_COLUMNS)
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
    fn the_time_of_day_is_taken_out_of_any_date() {
        assert_eq!(
            [clock_of("2026-11-22T16:22:25Z"), clock_of("Aug 28 09:36:01")],
            [Some("16:22:25"), Some("09:36:01")]
        );
        assert_eq!(clock_of("1:2"), None);
    }
}
