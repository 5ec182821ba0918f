//! Renders a page for reading, with the steps and commands of the detected platform. Without
//! evidence it assumes a systemd service, and uses `<NAME>` for each unknown value.
//!
//! Sentences and commands are filled separately, as in a report, because they share names: `{start}`
//! is a date in a sentence, and starts etcd in a command.

use super::{
    Rule,
    fill::{StepContext, placeholder},
    page::{Planned, Values, items, paragraph, planned, prefixes, sections},
};
use crate::{
    diagnosis::{Confidence, Finding, Risk, State, Step},
    facts::{Facts, MemberIndex},
    platform::COLLECT,
    sort::StableSort,
    words::{Words, fill},
};

/// Conditions that usually hold. A rendered page includes the steps that depend on them.
const USUAL: &[&str] = &["new-leader", "io-limit", "throttled", "others", "older-version"];

/// The usual conditions whose value appears in the step. With evidence, such a step is left out if
/// the value is unknown.
const WITH_VALUE: &[&str] = &["new-leader", "others", "older-version"];

/// Conditions that are always decided by the evidence.
const OF_EVIDENCE: &[&str] =
    &["kubernetes", "history", "uncompacted", "only-member", "distribution"];

/// The sections in the order of reading.
const ORDER: [&str; 7] =
    ["Means", "Do", "Last resort", "Confirm", "Do afterwards", "Misleads when", "Ask"];

/// The indentation of a command. Markdown needs this much for a code block in a numbered list.
const COMMAND_INDENT: &str = "        ";

/// The evidence with which a page is read.
#[derive(Clone, Copy, Debug)]
pub struct PageEvidence<'e> {
    /// The facts from the evidence.
    pub facts: &'e Facts,
    /// The members to act on.
    pub members: &'e [MemberIndex],
    /// Whether clients cannot write.
    pub is_outage: bool,
}

/// The results of the analysis that a page uses.
#[derive(Clone, Copy)]
pub(crate) struct PageAnalysis<'a> {
    /// The finding of the page's rule, if there is one.
    pub(crate) finding: Option<&'a Finding>,
    /// The steps while the fault is active, ready to paste.
    pub(crate) steps: &'a [Step],
    /// Makes any other command reach the cluster. The flag says that an earlier step has prepared
    /// the shell for etcdctl.
    pub(crate) prepare: &'a dyn Fn(&mut String, bool),
}

impl Rule {
    /// Returns the steps of the rule's page, for evidence that has no finding of this rule.
    pub fn steps_for(&self, read: PageEvidence<'_>, words: &Words) -> Vec<Step> {
        let values = Values::new();
        let context = read.step_context(&values, words);
        let mut steps = self.page_in(words).steps.clone();
        for planned in &mut steps {
            planned.step.step = without_unknown_values(&planned.step.step, &context);
        }
        context.steps_if(&steps, &|name| is_assumed(&context, name, true))
    }

    /// Renders the rule's page without evidence.
    pub fn manual(&self, words: &Words) -> String {
        let (facts, values) = (Facts::default(), Values::new());
        let context = StepContext::of_cluster(&facts, &values, false, words);
        Manual { rule: self, context, analysis: None }.render()
    }

    /// Renders the rule's page for the cluster of the evidence.
    pub(crate) fn manual_of(
        &self,
        read: PageEvidence<'_>,
        analysis: PageAnalysis<'_>,
        words: &Words,
    ) -> String {
        let values = Values::new();
        let context = read.step_context(&values, words);
        Manual { rule: self, context, analysis: Some(analysis) }.render()
    }

    /// Renders the section with the sentences that reports can have for this diagnosis.
    pub fn sentences(&self, words: &Words) -> String {
        let (facts, values) = (Facts::default(), Values::new());
        let context = StepContext::of_cluster(&facts, &values, false, words);
        let says = sections(self.words_in(words)).into_iter().filter(|(name, _)| *name == "Says");
        let list = says.flat_map(|(_, body)| items(body)).map(|item| {
            format!("- {}", context.sentence(&without_unknown_values(&item, &context)))
        });
        format!("## {}\n\n{}\n", title("Says", words), list.collect::<Vec<_>>().join("\n"))
    }

    /// Returns the diagnosis in one sentence, or else the first sentence of its explanation.
    pub fn summary(&self, words: &Words) -> String {
        self.general_sentence(words).unwrap_or_else(|| {
            let means = &self.page_in(words).means;
            means.split_inclusive(". ").next().unwrap_or_default().trim_end().to_owned()
        })
    }

    /// Returns the page's sentence that needs no values from evidence, if it has one.
    fn general_sentence(&self, words: &Words) -> Option<String> {
        self.page_in(words).says.get("likely").map(|sentence| fill(sentence, &Values::new()))
    }
}

impl PageEvidence<'_> {
    fn step_context<'f>(&'f self, values: &'f Values, words: &'f Words) -> StepContext<'f> {
        StepContext {
            members: self.members,
            ..StepContext::of_cluster(self.facts, values, self.is_outage, words)
        }
    }
}

/// The state of a diagnosis in the evidence.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shown {
    Active,
    Unproved,
    Over,
    Absent,
}

/// A page that is being rendered.
struct Manual<'m> {
    rule: &'m Rule,
    context: StepContext<'m>,
    analysis: Option<PageAnalysis<'m>>,
}

impl Manual<'_> {
    fn render(&self) -> String {
        let words = self.context.words;
        let mut blocks = vec![format!("# {}", self.rule.code)];
        let alerts = &self.rule.page().alerts;
        if !alerts.is_empty() {
            let names = alerts.join(words.marks.item);
            blocks.push(format!("{}{}{names}", title("Alerts", words), words.marks.colon));
        }
        blocks.extend(self.verdict());
        blocks.extend(self.cause());
        // Nobody should repair a fault that is not proved, or that is over.
        let before_steps = match self.shown() {
            Some(Shown::Unproved | Shown::Absent) => "Confirm",
            Some(Shown::Over) => "Do afterwards",
            Some(Shown::Active) | None => "Do",
        };
        let mut order = ORDER;
        order.stable_sort_by_key(|name| (*name != "Means", *name != before_steps));
        let sections = sections(self.rule.words_in(words));
        let mut is_set_up = false;
        for name in order {
            let Some((_, body)) = sections.iter().find(|(known, _)| *known == name) else {
                continue;
            };
            let text = self.section(name, body, is_set_up);
            let is_over = name == "Do" && self.shown() == Some(Shown::Over);
            let heading = if is_over { words.manual.steps_if_back } else { title(name, words) };
            if !text.trim().is_empty() {
                blocks.push(format!("## {heading}\n\n{}", text.trim_matches('\n')));
            }
            is_set_up |= name == "Do"
                && self.analysis.is_some_and(|it| it.steps.iter().any(sets_up_etcdctl));
        }
        blocks.join("\n\n") + "\n"
    }

    fn finding(&self) -> Option<&Finding> {
        self.analysis?.finding
    }

    /// Returns `None` without evidence.
    fn shown(&self) -> Option<Shown> {
        Some(match self.analysis?.finding {
            None => Shown::Absent,
            Some(it) if it.state == State::Recovered => Shown::Over,
            Some(it) if it.steps_if_confirmed.is_some() || it.confidence == Confidence::Low => {
                Shown::Unproved
            }
            Some(_) => Shown::Active,
        })
    }

    /// Returns the paragraph that says whether the page applies to the evidence.
    fn verdict(&self) -> Option<String> {
        let words = &self.context.words.manual;
        let sentence = match self.shown()? {
            Shown::Active => words.active,
            Shown::Unproved => words.unproved,
            Shown::Over => words.over,
            Shown::Absent => words.absent,
        };
        let says = self.finding().map(|finding| ("says", finding.says.clone()));
        Some(fill(sentence, &Values::from_iter(says)))
    }

    /// Returns the paragraph that leads from a symptom to the page of its cause.
    fn cause(&self) -> Option<String> {
        let code = self.finding()?.explained_by?.to_string();
        Some(fill(self.context.words.manual.caused_by, &Values::from([("code", code)])))
    }

    fn section(&self, name: &str, body: &str, is_set_up: bool) -> String {
        let words = self.context.words;
        let over = self.finding().filter(|it| it.state == State::Recovered && !it.steps.is_empty());
        match (name, self.analysis, over) {
            ("Means", ..) => {
                let general =
                    self.rule.general_sentence(words).filter(|_| self.finding().is_none());
                let paragraphs = body.split("\n\n").map(paragraph).filter(|it| !it.is_empty());
                general.into_iter().chain(paragraphs).collect::<Vec<_>>().join("\n\n")
            }
            ("Do", Some(analysis), _) => numbered(analysis.steps, words),
            ("Do", None, _) => self.usual_steps(body),
            ("Do afterwards", _, Some(finding)) => numbered(&finding.steps, words),
            ("Ask", ..) => {
                let command = self.context.ask(&paragraph(body).replace('`', ""));
                indented(&self.prepared(command, is_set_up))
            }
            _ => {
                let blocks = body.split("\n\n").map(|block| self.block(block.trim(), is_set_up));
                blocks.filter(|block| !block.is_empty()).collect::<Vec<_>>().join("\n\n")
            }
        }
    }

    /// Renders the steps without evidence, and says that evidence can lead to others.
    fn usual_steps(&self, body: &str) -> String {
        let words = self.context.words;
        let steps = numbered(&self.steps(body, false), words);
        let mut values = Values::from([("code", self.rule.code.to_string())]);
        if steps.contains("systemctl ") || steps.contains("journalctl -u ") {
            values.insert("systemd", String::new());
        }
        let is_empty = steps.trim().is_empty();
        let note = if is_empty { words.manual.no_usual_steps } else { words.manual.usual_steps };
        steps + &fill(note, &values)
    }

    /// Renders numbered steps, a list or a paragraph.
    fn block(&self, block: &str, is_set_up: bool) -> String {
        if block.starts_with(|c: char| c.is_ascii_digit()) && !items(block).is_empty() {
            let steps = numbered(&self.steps(block, is_set_up), self.context.words);
            return steps.trim_matches('\n').to_owned();
        }
        if !block.starts_with("- ") {
            return self.sentence(&paragraph(block));
        }
        let list: Vec<String> =
            items(block).iter().filter_map(|item| self.list_item(item, is_set_up)).collect();
        let is_of_commands = items(block).first().is_some_and(|it| prefixes(it).1.starts_with('`'));
        list.join(if is_of_commands { "\n\n" } else { "\n" })
    }

    /// Renders a list item. Returns `None` if it is about a command that the platform lacks.
    fn list_item(&self, item: &str, is_set_up: bool) -> Option<String> {
        let (_, item) = prefixes(item);
        let parts = item.strip_prefix('`').and_then(|rest| rest.split_once("`: "));
        Some(match parts.filter(|(command, _)| !command.contains('`')) {
            Some((command, shows)) => {
                let command = self.prepared(self.context.command(command)?, is_set_up);
                format!("- `{command}`: {}", self.sentence(shows))
            }
            None => format!("- {}", self.sentence(item)),
        })
    }

    /// Fills the steps of a list whose conditions are assumed to hold.
    fn steps(&self, list: &str, is_set_up: bool) -> Vec<Step> {
        let applies = |planned: &Planned| {
            let holds = |name: &str| is_assumed(&self.context, name, self.analysis.is_some());
            self.context.applies_if(planned, &holds)
        };
        let mut context = self.context;
        let mut steps: Vec<Step> = Vec::new();
        for planned in items(list).iter().map(|item| planned(item)).filter(applies) {
            let sentence = without_unknown_values(&planned.step.step, &context);
            let mut step = context.next_step(&Step { step: sentence, ..planned.step });
            step.command = step.command.map(|command| self.prepared(command, is_set_up));
            steps.push(step);
        }
        steps
    }

    fn sentence(&self, text: &str) -> String {
        self.context.sentence(&without_unknown_values(text, &self.context))
    }

    fn prepared(&self, mut command: String, is_set_up: bool) -> String {
        let Some(analysis) = self.analysis else { return with_endpoints_variable(&command) };
        (analysis.prepare)(&mut command, is_set_up);
        command
    }
}

fn sets_up_etcdctl(step: &Step) -> bool {
    step.is_setup && step.command.as_ref().is_some_and(|command| !command.contains(COLLECT))
}

/// Whether a page for reading has the steps with this condition, where no finding decides it.
fn is_assumed(context: &StepContext<'_>, name: &str, has_evidence: bool) -> bool {
    if has_evidence && WITH_VALUE.contains(&name) {
        return context.holds(name);
    }
    USUAL.contains(&name)
        || context.has_command(name)
        || OF_EVIDENCE.contains(&name) && context.holds(name)
}

/// Rewrites the placeholders of a sentence that only a finding could fill: `{count}` becomes
/// `<COUNT>`, and `{count#request|requests}` becomes `requests`. Members stay singular.
fn without_unknown_values(sentence: &str, context: &StepContext<'_>) -> String {
    let replacement = |inside: &str| {
        let (name, forms) = inside.split_once('#').unwrap_or((inside, ""));
        let is_name = name.starts_with(|c: char| c.is_ascii_lowercase())
            && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
        (is_name && context.in_words(name).is_none()).then(|| match forms.split_once('|') {
            Some((one, _)) if name == "members" => one.to_owned(),
            Some((_, many)) => many.to_owned(),
            None => placeholder(name),
        })
    };
    let mut parts = sentence.split('{');
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let replaced =
            part.split_once('}').and_then(|(inside, rest)| Some(replacement(inside)? + rest));
        out.push_str(&replaced.unwrap_or_else(|| format!("{{{part}")));
    }
    out
}

/// The mark in front of a step with a risk.
fn risk_mark(risk: Risk, words: &Words) -> String {
    let name = match risk {
        Risk::None => return String::new(),
        Risk::Careful => "careful",
        Risk::Dangerous => "dangerous",
    };
    let mark =
        words.text.risks.iter().find(|(known, _)| *known == name).map_or(name, |(_, mark)| mark);
    format!("{}{}", words.marks.aside(&mark.to_lowercase()).trim_start(), words.answer.list[2])
}

/// The heading that a reader sees for a section of a page's source.
fn title<'t>(section: &'t str, words: &Words) -> &'t str {
    words.headings.iter().find(|(known, _)| *known == section).map_or(section, |(_, title)| *title)
}

/// Steps as a list, each command on lines of its own.
pub fn numbered(steps: &[Step], words: &Words) -> String {
    let mut out = String::new();
    for (n, step) in (1..).zip(steps) {
        let mark = risk_mark(step.risk, words);
        out.push_str(&format!("\n{n}. {mark}{}\n", step.step));
        if let Some(command) = &step.command {
            out.push('\n');
            out.push_str(&indented(command));
        }
    }
    out.push('\n');
    out
}

fn indented(command: &str) -> String {
    command.lines().flat_map(|line| [COMMAND_INDENT, line, "\n"]).collect()
}

/// Rewrites `etcdctl --endpoints=A defrag` as `ETCDCTL_ENDPOINTS=A etcdctl defrag`. etcdctl rejects
/// the flag if the variable is already set.
pub fn with_endpoints_variable(text: &str) -> String {
    let mut parts = text.split("etcdctl --endpoints=");
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (urls, rest) = part.split_once(' ').unwrap_or((part, ""));
        out.push_str(&format!("ETCDCTL_ENDPOINTS={urls} etcdctl {rest}"));
    }
    out
}
