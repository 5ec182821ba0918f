//! Builds the summary that all report formats share: the status word, the effect on clients, the
//! certainty and the next step.

use unicode_width::UnicodeWidthStr;

use super::{commands, instant::in_sentence, names::lookup_text, wrap};
use crate::{
    diagnosis::{
        Code, Confidence, Diagnosis, EpisodeRow, Finding, Gap, Ground, Severity, State, Status,
        Step, Unreadable, Weight,
    },
    text::Untrusted,
    words::{AnswerWords, Values, Words, fill, join_list},
};

/// Maximum width of the next step, a path or a client name. Real ones are shorter, but a hostile
/// bundle can supply a megabyte.
pub(super) const MAX_PHRASE_COLUMNS: usize = 160;

/// Maximum number of explanations of harmless lines.
const MAX_HARMLESS_REASONS: usize = 2;

/// Maximum number of sentences about episodes.
const MAX_EPISODE_ROWS: usize = 2;

/// Maximum number of truncated inputs named under the headline. The reason for each is limited too,
/// since it may quote a name from the evidence.
const MAX_TRUNCATED_INPUTS: usize = 2;
const MAX_REASON_COLUMNS: usize = 400;

/// A step with this command is shown as that command in the last line.
const COLLECT: &str = "etcd-triage collect";

/// The category of an answer, which selects its colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    /// There is an outage, or data is at risk.
    Bad,
    /// Something is wrong.
    Warn,
    /// Nothing is wrong.
    Good,
    /// The evidence is inconclusive.
    Unsure,
}

/// The answer to "what is wrong with this cluster".
pub(super) struct Answer<'a> {
    pub(super) diagnosis: &'a Diagnosis,
    pub(super) words: &'a AnswerWords,
    pub(super) language: &'a Words,
}

impl<'a> Answer<'a> {
    pub(super) fn of(diagnosis: &'a Diagnosis, words: &'a Words) -> Self {
        Self { diagnosis, words: &words.answer, language: words }
    }

    pub(super) fn is_healthy(&self) -> bool {
        matches!(self.diagnosis.verdict.primary, Some(Code::HEALTHY | Code::TRANSIENT))
    }

    /// Returns the title of the reasons for health, which claims no more than the verdict does.
    pub(super) fn grounds_title(&self) -> &'static str {
        let text = &self.language.text;
        let is_open = self.diagnosis.verdict.status == Status::Unknown;
        if is_open { text.signs_of_health } else { text.why_healthy }
    }

    /// Returns the sentence on the extent of the evidence. It counts the members of one cluster only.
    pub(super) fn coverage_line(&self) -> &'static str {
        let (words, is_mixed) = (self.language, self.diagnosis.separate_clusters.is_some());
        if is_mixed { words.mixed.coverage_line } else { words.text.coverage_line }
    }

    /// Whether a cause is named.
    pub(super) fn has_cause(&self) -> bool {
        self.diagnosis.verdict.primary.is_some() && !self.is_healthy()
    }

    /// Returns the status word that opens the report, such as `OUTAGE`.
    pub(super) fn state(&self) -> &'static str {
        let name = match self.diagnosis.verdict.status {
            Status::Healthy => "healthy",
            Status::NoProblemFound => "no-problem-found",
            Status::Restorable => "restorable",
            Status::BadBackup => "bad-backup",
            Status::FilesSound => "files-sound",
            Status::Unknown => "unknown",
            Status::NotUrgent => "not-urgent",
            Status::Possible => "possible",
            Status::Problem => "problem",
            Status::Degraded => "degraded",
            Status::Outage => "outage",
            Status::DataRisk => "data-risk",
        };
        lookup_text(self.words.states, name)
    }

    pub(super) fn tone(&self) -> Tone {
        match self.diagnosis.verdict.status {
            Status::Outage | Status::DataRisk | Status::BadBackup => Tone::Bad,
            Status::Degraded | Status::Problem | Status::Possible => Tone::Warn,
            Status::Healthy | Status::NoProblemFound | Status::NotUrgent => Tone::Good,
            Status::Restorable | Status::FilesSound => Tone::Good,
            Status::Unknown => Tone::Unsure,
        }
    }

    /// Returns the headline: the problem, the affected member and the key number.
    pub(super) fn headline(&self) -> String {
        let verdict = &self.diagnosis.verdict;
        // The first word already says that the cause is only possible.
        let guess = self.finding().filter(|_| verdict.status == Status::Possible);
        in_sentence(guess.map_or(verdict.headline.as_str(), |finding| finding.says.as_str()))
    }

    /// Returns the finding that the verdict names. For a healthy verdict, returns the past fault,
    /// if any.
    pub(super) fn finding(&self) -> Option<&'a Finding> {
        self.diagnosis.leading_finding()
    }

    /// Returns the sentences under the headline: harmless lines, impact, certainty, other causes
    /// and truncated inputs.
    pub(super) fn sentences(&self) -> Vec<String> {
        let (episodes, also): (Vec<String>, _) = (self.episodes().collect(), self.also());
        let patterns = self.pattern_sentences(&[&[self.headline()][..], &episodes, &also].concat());
        self.harmless_reasons()
            .chain(patterns)
            .chain(episodes)
            .chain(self.remarks())
            .chain(self.impact_sentence())
            .chain(self.certainty_sentence())
            .chain(self.covers_sentence())
            .chain(also)
            .chain(super::backups::labelled(self.diagnosis, self.language))
            .chain(self.history_sentence())
            .chain(self.truncated_inputs())
            .collect()
    }

    /// Returns the sentences on alarming lines that were left out or judged harmless.
    pub(super) fn remarks(&self) -> impl Iterator<Item = String> {
        self.diagnosis.verdict.remarks.iter().map(|remark| remark.says.clone())
    }

    /// Returns the episodes for the first page. Beside a cause, these are the faults that recur and
    /// the past ones that made requests fail.
    pub(super) fn episode_rows(&self) -> impl Iterator<Item = &'a EpisodeRow> + use<'a> {
        let verdict = &self.diagnosis.verdict;
        // The sentence of a past cause has no numbers, so its episodes give them.
        let tells_all = !self.has_cause() || self.diagnosis.around.is_some();
        let is_told = move |row: &&EpisodeRow| {
            tells_all || row.state == "recurring" || row.state == "over" && row.is_severe
        };
        verdict.episodes.iter().filter(is_told).take(MAX_EPISODE_ROWS)
    }

    fn episodes(&self) -> impl Iterator<Item = String> {
        let headline = &self.diagnosis.verdict.headline;
        self.episode_rows().filter(|row| !headline.contains(&row.says)).map(|row| {
            let sentence = lookup_text(self.language.episodes.states, row.state);
            fill(sentence, &Values::from([("says", in_sentence(&row.says))]))
        })
    }

    /// Returns sentences on where and why reading stopped early, since any answer may have missed
    /// something there.
    fn truncated_inputs(&self) -> Vec<String> {
        let (marks, more) = (self.language.marks, self.language.text.more);
        let rows: Vec<&Unreadable> =
            self.diagnosis.coverage.unread.iter().filter(|row| row.is_cut).collect();
        let describe = |(at, row): (usize, &&Unreadable)| {
            let (path, why) = (
                wrap::cut(&row.path.escaped().to_string(), MAX_PHRASE_COLUMNS),
                wrap::cut(&row.why, MAX_REASON_COLUMNS),
            );
            let mut description =
                if path.is_empty() { why } else { format!("{path}{}", marks.aside(&why)) };
            if at + 1 == MAX_TRUNCATED_INPUTS && rows.len() > MAX_TRUNCATED_INPUTS {
                description = format!(
                    "{description} {}",
                    fill(
                        more,
                        &Values::from([("n", (rows.len() - MAX_TRUNCATED_INPUTS).to_string())])
                    )
                );
            }
            fill(self.words.cut, &Values::from([("what", description)]))
        };
        rows.iter().take(MAX_TRUNCATED_INPUTS).enumerate().map(describe).collect()
    }

    /// Returns explanations of why alarming lines are harmless, unless there is proof of health.
    fn harmless_reasons(&self) -> impl Iterator<Item = String> {
        let grounds = &self.diagnosis.verdict.grounds;
        let has_no_proof = grounds.iter().all(|ground| ground.weight != Weight::Proof);
        let describe = |ground: &Ground| {
            fill(self.words.reason, &Values::from([("says", in_sentence(&ground.says))]))
        };
        grounds
            .iter()
            .filter(move |ground| has_no_proof && ground.is_excuse)
            .take(MAX_HARMLESS_REASONS)
            .map(describe)
    }

    /// Joins items in the report's language: `a`, `a and b`, `a, b and c`.
    pub(super) fn listed(&self, items: &[&str]) -> String {
        let [between, last, _] = self.words.list;
        join_list(items.iter().copied(), between, last)
    }

    /// Returns the active findings with the same code as the named one, but on other members.
    pub(super) fn same_on_other_members(&self) -> impl Iterator<Item = &'a Finding> + use<'a> {
        self.like(self.finding())
    }

    fn like(&self, finding: Option<&'a Finding>) -> impl Iterator<Item = &'a Finding> + use<'a> {
        let primary = finding.filter(|own| own.state == State::Active && !own.members.is_empty());
        let is_alike = move |f: &&Finding| {
            let is_present = f.state == State::Active
                && f.severity >= Severity::Warning
                && f.explained_by.is_none();
            is_present
                && !f.members.is_empty()
                && primary.is_some_and(|own| {
                    f.code == own.code
                        && !f.members.iter().any(|member| own.members.contains(member))
                })
        };
        self.diagnosis.findings.iter().filter(is_alike)
    }

    /// Returns one sentence for each further independent cause, starting with the same fault on
    /// other members.
    fn also(&self) -> Vec<String> {
        const MAX_SAME_FAULT: usize = 2;
        let all = &self.diagnosis.findings;
        let alike = self.same_on_other_members().take(MAX_SAME_FAULT);
        let finding_for = |code: &Code| {
            let unexplained = || all.iter().filter(|f| f.code == *code && f.explained_by.is_none());
            unexplained().find(|f| f.state == State::Active).or_else(|| unexplained().next())
        };
        let describe = |f: &Finding| {
            fill(
                self.words.also,
                &Values::from([("says", in_sentence(&f.says)), ("code", f.code.to_string())]),
            )
        };
        let others = self.diagnosis.verdict.also.iter().filter_map(finding_for);
        alike
            .chain(
                others.flat_map(|f| {
                    std::iter::once(f).chain(self.like(Some(f))).take(MAX_SAME_FAULT)
                }),
            )
            .filter(|finding| !self.is_risk(finding))
            .map(describe)
            .collect()
    }

    /// Returns the open question whose command takes the place of steps: if there is no verdict, or
    /// a healthy one that is not proved.
    pub(super) fn deciding_question(&self) -> Option<&'a Gap> {
        let verdict = &self.diagnosis.verdict;
        let is_unproved = self.is_healthy()
            && verdict.confidence == Confidence::Low
            && self.all_steps().is_empty();
        let is_open = verdict.primary.is_none() && self.diagnosis.separate_clusters.is_none();
        self.diagnosis.undecided.first().filter(|_| is_open || is_unproved)
    }

    /// Names a step by its title, and by its hosts if they fit into `room` columns too.
    fn short_step(&self, step: &Step, room: usize) -> Option<String> {
        if let Some(command) = step.command.as_deref().filter(|it| it.starts_with(COLLECT)) {
            return Some(self.run(command, &step.hosts));
        }
        let title = Some(step.title.clone()).filter(|title| !title.is_empty())?;
        let values =
            Values::from([("hosts", self.host_list(&step.hosts)), ("title", title.clone())]);
        let with_hosts = fill(self.words.on_hosts, &values);
        Some(if step.hosts.is_empty() || with_hosts.width() > room { title } else { with_hosts })
    }

    fn host_list(&self, hosts: &[Untrusted]) -> String {
        let hosts: Vec<String> = hosts.iter().map(|host| host.escaped().to_string()).collect();
        self.listed(&hosts.iter().map(String::as_str).collect::<Vec<_>>())
    }

    /// Returns an instruction to run the command that settles the first open question.
    fn question(&self) -> Option<String> {
        let gap = self.diagnosis.undecided.first()?;
        if gap.how.is_some() && self.is_about_unread_input() {
            return Some(self.language.titles.readable.to_owned());
        }
        let command = *commands::lines(&gap.ask).last()?;
        // Keep only the first command, without variable assignments and redirections.
        let command = command.split(['|', ';', '#']).next().unwrap_or(command);
        let command = [" >", " 2>"]
            .iter()
            .fold(command, |command, to| command.split(to).next().unwrap_or(command))
            .trim();
        let is_assignment = |word: &str| {
            word.split_once('=')
                .is_some_and(|(name, _)| name.bytes().all(|b| b.is_ascii_uppercase() || b == b'_'))
        };
        let words: Vec<&str> = command.split(' ').skip_while(|word| is_assignment(word)).collect();
        (!words.is_empty()).then(|| self.run(&words.join(" "), &gap.hosts))
    }

    /// Returns an instruction to run a command on some hosts. `collect` for other hosts runs where
    /// the reader collected before.
    fn run(&self, command: &str, hosts: &[Untrusted]) -> String {
        let hosts = self.host_list(hosts);
        let mut values = Values::from([("command", command.to_owned())]);
        values.extend(
            (!hosts.is_empty() && !command.contains(" --ssh ")).then_some(("hosts", hosts)),
        );
        fill(self.words.run, &values)
    }

    /// Returns the report's last line, which repeats the answer for the bottom of a screen or for a
    /// chat. The title of a step is never cut, so the line may be wider than `width`.
    pub(super) fn last_line(&self, width: usize) -> String {
        let words = self.words;
        // A healthy code that is not proved must not be quoted as the result.
        let is_open = self.diagnosis.verdict.status == Status::Unknown;
        let code = self
            .diagnosis
            .verdict
            .primary
            .filter(|_| !is_open)
            .map_or(words.undecided, Code::as_str);
        let values = |next: String| {
            Values::from([
                ("state", self.state().to_owned()),
                ("code", code.to_owned()),
                ("id", self.diagnosis.id.clone()),
                ("next", next),
                ("time", self.diagnosis.around.iter().map(|it| it.label.as_str()).collect()),
            ])
        };
        let is_urgent = self
            .diagnosis
            .findings
            .iter()
            .any(|f| f.state == State::Active && f.severity > Severity::Info);
        // With little evidence, "nothing urgent" would be an overstatement.
        let is_sure = self.diagnosis.verdict.confidence > Confidence::Low
            || self.diagnosis.undecided.is_empty();
        let mut backups = self.diagnosis.files.iter().flat_map(|files| &files.backups);
        let has_stored_alarm = backups.any(|backup| !backup.alarms.is_empty());
        let is_quiet = self.is_healthy() && !is_urgent
            || self.diagnosis.verdict.is_calm
            || self.diagnosis.verdict.status == Status::Restorable && !has_stored_alarm;
        // A note without a date, such as on known defects or a single member, is nothing urgent.
        let mut risks = self.diagnosis.coming_up.iter();
        let nearest_risk =
            risks.find(|risk| risk.severity > Severity::Info || risk.seconds_left.is_some());
        let room = width.saturating_sub(fill(words.last, &values(String::new())).width());
        let next = match (is_quiet, is_sure) {
            // Each cluster has its own command and its own place to run it.
            _ if self.diagnosis.separate_clusters.is_some() => {
                Some(self.language.titles.collect_each.to_owned())
            }
            (true, true) => match nearest_risk {
                Some(risk) => risk.step.as_ref().and_then(|step| self.short_step(step, room)),
                None => match self.step_of_episodes() {
                    Some(step) => self.short_step(step, room),
                    None => Some(words.not_urgent.to_owned()),
                },
            },
            (true, false) => self.question(),
            (false, _) => {
                // Setting up etcdctl does not count as a step.
                let shown = self.first_steps();
                let first = shown.iter().find(|step| !step.is_setup);
                let read_all = || self.language.titles.read_all.to_owned();
                first
                    .and_then(|step| self.short_step(step, room))
                    .or_else(|| self.later_steps(shown.len()).map(|_| read_all()))
                    .or_else(|| self.question().filter(|_| !self.has_cause()))
            }
        };
        let Some(next) = next else { return fill(words.last_without_step, &values(String::new())) };
        fill(words.last, &values(wrap::cut_at_word(&next, MAX_PHRASE_COLUMNS)))
    }
}
