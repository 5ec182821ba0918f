//! Decides which lines are evidence about etcd, before the rules and the heuristics see any.
//!
//! A line needs a tie to etcd (`tie.rs`). One of another program or of the kernel has it if it names
//! etcd or its disk, or if etcd shows trouble on that host within a minute. In a short excerpt about
//! etcd, the user's choice is the tie.

mod logs;
mod neighbours;
mod signs;
mod tie;
mod trouble;

use std::collections::BTreeSet;

use trouble::Troubles;

use super::EntryRow;
use crate::{
    bundle::{Quote, Unread},
    catalog::runs_etcd,
    facts::Facts,
    heuristics::{Knowledge, ObservedSigns},
    layout::{is_version_file, node_by_pod},
    parse::{extract::Extract, logbook::Mark},
    recording::format::Origin,
    text::Untrusted,
};

/// Maximum number of lines in a hand-picked excerpt. Excerpts in public incident reports are
/// shorter.
const MAX_EXCERPT_LINES: u64 = 100;

/// Maximum number of lines in a hand-picked excerpt of a successful etcd start.
const MAX_STARTUP_EXCERPT_LINES: u64 = 60;

/// Maximum number of lines in a hand-picked excerpt that neither mentions etcd nor has prose.
const MAX_UNEXPLAINED_EXCERPT_LINES: u64 = 20;

/// The results of reading one text, for both engines.
pub(super) struct ReadText {
    pub(super) path: String,
    /// The node that the layout assigns to the text.
    pub(super) node: Option<String>,
    pub(super) extract: Box<Extract>,
    /// The signs, unless the text is empty or was not scanned.
    pub(super) signs: Option<Box<ObservedSigns>>,
}

impl ReadText {
    /// Whether a line mentions etcd, or the path shows that the text is etcd's.
    fn mentions_etcd(&self) -> bool {
        self.signs.as_ref().is_some_and(|signs| signs.is_about_etcd) || self.has_etcd_path()
    }

    fn has_etcd_path(&self) -> bool {
        let name = self.path.rsplit('/').next().unwrap_or_default();
        name.starts_with("etcd")
            || runs_etcd(name)
            || self.path.contains("etcd") && node_by_pod(&self.path).is_some()
    }

    /// Whether a person wrote in the text.
    fn has_prose(&self) -> bool {
        self.signs.as_ref().is_some_and(|signs| {
            signs.has_prose && (signs.is_about_etcd || signs.writers.may_include_person())
        })
    }

    /// Whether nothing ties some record or stack frame to etcd.
    fn has_stranger(&self) -> bool {
        self.signs.as_ref().is_some_and(|signs| signs.writers.has_stranger)
    }

    /// Whether the parsers understand most lines.
    fn is_parsed(&self) -> bool {
        self.extract.understood * 2 > self.extract.lines
    }

    /// Whether a short text beside longer ones is a user's message, a terminal session, the
    /// output of a known tool or a few lines about etcd.
    fn is_picked(&self, is_by_hand: bool) -> bool {
        let passages = &self.extract.passages;
        let is_tool_output = self.is_parsed() && passages.iter().any(|it| it.command.is_none());
        let is_brief = self.extract.lines <= MAX_UNEXPLAINED_EXCERPT_LINES;
        let is_message = !passages.is_empty() || is_by_hand && self.has_prose();
        // A host may be named after etcd, whichever program logs.
        let names_etcd = || {
            let mut signs = self.signs.iter().flat_map(|observed| observed.signs.values());
            signs.any(|sign| !sign.is_from_other_program)
        };
        is_tool_output
            || is_message && (is_brief || self.mentions_etcd())
            || is_by_hand && is_brief && self.mentions_etcd() && names_etcd()
    }

    /// Whether the text is too long to have been picked line by line.
    fn is_long(&self) -> bool {
        let limit = if logs::shows_serving(&self.extract) {
            MAX_STARTUP_EXCERPT_LINES
        } else {
            MAX_EXCERPT_LINES
        };
        self.extract.lines > limit
    }
}

/// The lines and files that were left out, as far as the report needs them.
#[derive(Debug, Default)]
pub struct LeftOut {
    /// The kernel's errors about disks that may or may not hold etcd's data.
    pub disk_errors: Vec<DiskErrors>,
    /// For each log, the number of failed gRPC connections that nothing links to etcd, and the last.
    pub(super) connection_errors: Vec<(u64, Mark)>,
    /// For each host, the kernel's last kill of an etcd that is not the member.
    pub(super) other_kills: Vec<(Untrusted, Quote)>,
    /// The hosts that are no members, each with its list of processes.
    pub(super) other_hosts: Vec<(Untrusted, Quote)>,
    /// The etcd processes, which tell whose a kill is.
    processes: Vec<neighbours::Process>,
    /// The paths of other programs' logs that never mention etcd.
    pub(super) unrelated_logs: BTreeSet<String>,
    /// The number of lines in texts that never mention etcd, and how many of them were understood.
    unrelated_lines: (u64, u64),
    /// Whether a text that was not parsed, or a sign, is about etcd.
    has_mention: bool,
    /// Whether a pasted terminal mentions etcd, even if none of its lines is a sign.
    pub(super) has_terminal_about_etcd: bool,
}

/// The errors that one host's kernel reports about its disks.
#[derive(Debug)]
pub struct DiskErrors {
    /// The host, if it is known.
    pub host: Option<Untrusted>,
    /// The number of lines.
    pub count: u64,
    /// The devices that the lines name, each with the program that met the error.
    pub devices: BTreeSet<(Untrusted, Option<Untrusted>)>,
    /// The last line.
    pub last: Mark,
}

impl LeftOut {
    /// Removes the facts about neighbours, and counts only the lines that may be about etcd. If
    /// nothing is, no sign counts either.
    pub(super) fn discount(&mut self, facts: &mut Facts, signs: &mut ObservedSigns) {
        self.other_kills = neighbours::drop_other_kills(&self.processes, facts, signs);
        self.other_hosts = neighbours::drop_other_hosts(facts, signs);
        for (host, _) in &self.other_hosts {
            self.disk_errors.retain(|errors| errors.host.as_ref() != Some(host));
        }
        facts.lines = facts.lines.saturating_sub(self.unrelated_lines.0);
        facts.understood = facts.understood.saturating_sub(self.unrelated_lines.1);
        if !self.leaves_evidence(facts) {
            (facts.understood, *signs) = (0, ObservedSigns::default());
        }
    }

    /// Whether anything that remains is evidence of etcd.
    fn leaves_evidence(&self, facts: &Facts) -> bool {
        self.has_mention
            || !facts.members.is_empty()
            || !facts.logs.is_empty()
            || !facts.patroni.is_empty()
            || !facts.files.is_empty()
            || !facts.measured.is_empty()
            || facts.series.iter().any(|series| series.origin != Origin::Sar)
            || !facts.errors.is_empty()
            || !facts.warnings.is_empty()
            || !facts.alarms.is_empty()
            || !facts.listings.is_empty()
            || !facts.tool_outputs.is_empty()
            || !facts.collections.is_empty()
            || !facts.unread_metrics.is_empty()
            || facts.client_metrics.is_some()
    }
}

/// Removes from `texts` the log lines and signs that are not about etcd. `is_loose` is whether the
/// layout is not that of a collector, and `names` has the names and addresses of known members.
pub(super) fn keep_evidence_of_etcd(
    texts: &mut [ReadText],
    is_loose: bool,
    names: &BTreeSet<String>,
    knowledge: &Knowledge,
) -> LeftOut {
    // A collector's version file gives it away, even if its layout is incomplete.
    let is_by_hand = is_loose && !texts.iter().any(|text| is_version_file(&text.path));
    let has_text_about_etcd = texts.iter().any(tie::is_about_etcd);
    let is_excerpt = is_by_hand && is_excerpt(texts);
    let troubles = Troubles::of(texts);
    let disks = logs::DataDisks::of(texts);
    let processes = neighbours::processes(texts);
    let mut left_out = LeftOut { has_mention: is_excerpt, processes, ..LeftOut::default() };
    for text in texts {
        if text.extract.history.is_some() && text.signs.is_none() {
            continue;
        }
        logs::drop_other_units(&mut text.extract);
        let is_terminal = text.extract.passages.iter().any(|it| it.command.is_some());
        left_out.has_terminal_about_etcd |= is_by_hand && is_terminal && text.mentions_etcd();
        let has_own_log = tie::own_logs(text).next().is_some();
        if let Some(signs) = &mut text.signs {
            let writers = signs.writers;
            signs.is_about_etcd |= writers.has_vote && !writers.has_stranger;
        }
        // A terminal beside evidence of etcd may be the answer to a report's question.
        let is_tied = tie::may_be_chosen(text) || is_terminal && has_text_about_etcd;
        let is_chosen = is_excerpt || is_tied && text.is_picked(is_by_hand);
        if is_chosen && !text.is_long() {
            logs::drop_shared_wordings(text);
            if !is_by_hand {
                signs::drop_hints_of_host(text, knowledge);
            }
            left_out.has_mention |= text.mentions_etcd();
            continue;
        }
        let is_parsed = text.is_parsed();
        // A text that no parser understands may be etcd's log in an unknown format.
        let is_unparsed = is_by_hand && !is_parsed && text.mentions_etcd();
        if !has_own_log && !text.mentions_etcd() {
            if text.has_stranger() {
                text.extract.passages.retain(|passage| !tie::has_only_errors(passage));
            }
            text.extract.prose = Default::default();
            text.extract.logbook.dropped = 0;
            left_out.unrelated_logs.extend(is_parsed.then(|| text.path.clone()));
            if text.extract.passages.is_empty() && text.extract.planned.is_none() {
                left_out.unrelated_lines.0 += text.extract.lines;
                left_out.unrelated_lines.1 += text.extract.understood;
            }
        }
        logs::drop_other_programs(text, &troubles, &disks, is_by_hand, &mut left_out);
        logs::drop_other_addresses(&mut text.extract, names);
        let origin = signs::Origin { has_own_log, is_by_hand };
        let has_signs = signs::drop_other_programs(text, origin, &troubles, knowledge);
        left_out.has_mention |= is_unparsed || has_signs;
    }
    left_out
}

/// Keeps damage in files that cannot be etcd's evidence from casting doubt on the verdict: any in
/// a tool's own files, and overlong lines in another program's log. A log that breaks off still
/// does, because etcd's lines may have followed. `entries` has a row for each of `texts`.
pub(super) fn ignore_unrelated_damage(
    unread: &mut [Unread],
    left_out: &LeftOut,
    texts: &[ReadText],
    entries: &[EntryRow],
) {
    let pairs = texts.iter().zip(entries);
    let unrelated = pairs.filter(|(text, _)| left_out.unrelated_logs.contains(&text.path));
    let unrelated: BTreeSet<&str> = unrelated.map(|(_, entry)| entry.path()).collect();
    for note in unread.iter_mut().filter(|note| note.is_cut) {
        let is_unrelated = note.is_about_long_lines() && unrelated.contains(note.path.raw());
        note.is_cut = !is_unrelated && !note.is_housekeeping_file();
    }
}

/// Whether all texts together are so short that the user picked each line to ask about etcd.
fn is_excerpt(texts: &[ReadText]) -> bool {
    let lines: u64 = texts.iter().map(|text| text.extract.lines).sum();
    lines <= MAX_UNEXPLAINED_EXCERPT_LINES && texts.iter().any(tie::may_be_chosen)
        || lines <= MAX_EXCERPT_LINES && texts.iter().any(tie::is_about_etcd)
}
