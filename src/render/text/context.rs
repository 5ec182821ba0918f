//! Prints the sections of the full report besides the findings: reasons for health, open questions,
//! the cluster and the coverage.

use std::io::{self, Write};

use super::{Page, scale, steps::command_line};
use crate::{
    diagnosis::{Gap, Ground, Impact, Unreadable, Weight},
    render::{cluster, instant},
    words::{Values, fill},
};

/// Maximum number of quotes for a proving ground, and maximum number of supporting grounds.
const MAX_QUOTES: usize = 4;
const MAX_SUPPORTS: usize = 4;

/// Maximum number of unread entries listed.
const MAX_UNREAD: usize = 8;

impl Page<'_> {
    /// Writes the effects on known clients, each with its lines.
    pub(super) fn clients(&self, out: &mut dyn Write) -> io::Result<()> {
        let rows = &self.diagnosis.verdict.clients;
        if !rows.is_empty() {
            self.title(out, self.words.clients.title)?;
        }
        rows.iter().try_for_each(|row| {
            self.item(out, "  ", &crate::render::instant::in_sentence(&row.says))?;
            self.quotes(out, "    ", &row.evidence, MAX_QUOTES)
        })
    }

    pub(super) fn grounds(&self, out: &mut dyn Write) -> io::Result<()> {
        let grounds = &self.diagnosis.verdict.grounds;
        if !grounds.is_empty() {
            self.title(out, self.answer.grounds_title())?;
        }
        let (proofs, supports): (Vec<&Ground>, Vec<&Ground>) =
            grounds.iter().partition(|g| g.weight == Weight::Proof);
        for ground in &proofs {
            self.item(out, "  + ", &ground.says)?;
            self.quotes(out, "    ", &ground.evidence, MAX_QUOTES)?;
        }
        let limit = self.limit(MAX_SUPPORTS);
        for ground in supports.iter().take(limit) {
            self.item(
                out,
                "  + ",
                &format!("{}{}", ground.says, self.words.marks.aside(self.words.text.support)),
            )?;
            self.brief_quote(out, "    ", &ground.evidence)?;
        }
        self.more(out, "  ", supports.len(), limit)
    }

    pub(super) fn open_questions(&self, out: &mut dyn Write) -> io::Result<()> {
        if !self.diagnosis.undecided.is_empty() {
            self.title(out, self.words.text.open)?;
        }
        for Gap { code, why, ask, how, .. } in &self.diagnosis.undecided {
            self.item(
                out,
                "  ? ",
                &format!("{code}{}{}", self.words.marks.colon, instant::in_sentence(why)),
            )?;
            self.item(out, "    ", how.as_deref().unwrap_or(self.words.text.ask))?;
            command_line(out, "     ", ask)?;
        }
        Ok(())
    }

    pub(super) fn cluster(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(row) = &self.diagnosis.cluster else { return Ok(()) };
        let is_recovery =
            matches!(self.diagnosis.verdict.impact, Impact::Outage | Impact::DataRisk);
        let limits = cluster::ListLimits {
            elections: self.limit(cluster::ListLimits::DEFAULT.elections),
            links: self.limit(cluster::ListLimits::DEFAULT.links),
        };
        let sentences = cluster::sentences(
            row,
            &self.diagnosis.claims,
            is_recovery,
            limits,
            &self.words.cluster,
        );
        if !sentences.is_empty() {
            self.title(out, self.words.cluster.title)?;
        }
        sentences.iter().try_for_each(|sentence| self.item(out, "  ", sentence))
    }

    pub(super) fn coverage(&self, out: &mut dyn Write) -> io::Result<()> {
        let (coverage, words) = (&self.diagnosis.coverage, &self.words.text);
        self.title(out, words.coverage)?;
        let mut values = Values::from([
            ("artifacts", coverage.artifacts.to_string()),
            ("layout", scale::lookup_text(words.layouts, self.diagnosis.input.layout).to_owned()),
            ("seen", coverage.members_seen.to_string()),
        ]);
        values.extend(coverage.members_expected.map(|n| ("expected", n.to_string())));
        if let Some((from, to)) = coverage.window_of_logs() {
            let [from, to] = instant::span(&from.escaped().to_string(), &to.escaped().to_string());
            let sentence = if from == to { words.moment } else { words.window };
            values.insert("window", fill(sentence, &Values::from([("from", from), ("to", to)])));
        }
        self.item(out, "  ", &fill(self.answer.coverage_line(), &values))?;
        let digest = self.diagnosis.input.digest.clone();
        self.item(out, "  ", &fill(words.digest, &Values::from([("digest", digest)])))?;
        for gap in &coverage.gaps {
            self.item(out, "  - ", gap)?;
        }
        self.unread(out, &coverage.unread.iter().collect::<Vec<_>>())
    }

    /// Lists unread files on the first page if the verdict is missing or healthy, since they may
    /// contain the fault. Truncated inputs are already named in the answer.
    pub(super) fn missing(&self, out: &mut dyn Write) -> io::Result<()> {
        let is_open = self.diagnosis.verdict.primary.is_none();
        let is_healthy = self.answer.is_healthy();
        let told = self.answer.refused_input();
        let is_told = |row: &Unreadable| told.is_some_and(|told| std::ptr::eq(told, row));
        let is_shown = |row: &&Unreadable| {
            !row.is_cut && !is_told(row) && (is_open || is_healthy && row.is_lost)
        };
        let missing: Vec<&Unreadable> =
            self.diagnosis.coverage.unread.iter().filter(is_shown).collect();
        if missing.is_empty() {
            return Ok(());
        }
        writeln!(out)?;
        self.unread(out, &missing)
    }

    fn unread(&self, out: &mut dyn Write, unread: &[&Unreadable]) -> io::Result<()> {
        let limit = self.limit(MAX_UNREAD);
        for unread in unread.iter().take(limit) {
            // An error in the archive itself has no path.
            let place = if unread.path.is_empty() {
                String::new()
            } else {
                format!("{}{}", unread.path.escaped(), self.words.marks.colon)
            };
            self.item(out, "  - ", &format!("{place}{}", unread.why))?;
        }
        self.more(out, "  - ", unread.len(), limit)
    }
}
