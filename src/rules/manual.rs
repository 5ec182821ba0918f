//! Renders a page for reading, with the steps and commands of the detected platform. Without
//! evidence it assumes a systemd service, and uses `<NAME>` for each unknown value.

use super::{
    fill::{StepContext, placeholder},
    page::{Values, prefixes},
};
use crate::{
    diagnosis::{Risk, Step},
    facts::{Facts, MemberIndex},
    text::is_number,
    words::{Words, fill_sentence_with},
};

/// Conditions that usually hold. A rendered page includes the steps that depend on them.
const USUAL: &[&str] = &["new-leader", "io-limit", "throttled", "others", "older-version"];

/// The usual conditions whose value appears in the step. With evidence, such a step is left out if
/// the value is unknown.
const WITH_VALUE: &[&str] = &["new-leader", "others", "older-version"];

/// Conditions that are always decided by the evidence.
const OF_EVIDENCE: &[&str] = &["kubernetes", "history", "uncompacted", "only-member"];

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

impl super::Rule {
    /// Returns the steps of the rule's page, for evidence that has no finding of this rule.
    pub fn steps_for(&self, read: PageEvidence<'_>, words: &Words) -> Vec<Step> {
        let (page, values) = (self.page_in(words), Values::new());
        let context = read.step_context(&values, words);
        let holds = |name: &str| {
            if WITH_VALUE.contains(&name) { context.holds(name) } else { is_usual(&context, name) }
        };
        context.steps_if(&page.steps, &holds)
    }

    /// Renders the rule's page with values from the evidence and the given steps.
    pub fn manual_of(&self, read: PageEvidence<'_>, steps: &[Step], words: &Words) -> String {
        let values = Values::new();
        let page = steps_first(self.words_in(words));
        render_page(&page, &read.step_context(&values, words), Some(steps))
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

/// Renders a page without evidence.
pub(super) fn manual(page: &str, words: &Words) -> String {
    render_page(
        page,
        &StepContext::of_cluster(&Facts::default(), &Values::new(), false, words),
        None,
    )
}

/// Reorders a page for a user who has the fault: the steps come first, and the report sentences are
/// dropped.
fn steps_first(page: &str) -> String {
    let mut parts = page.split("\n## ");
    let (title, mut parts) = (
        parts.next().unwrap_or_default(),
        parts.filter(|part| !part.starts_with("Says\n")).collect::<Vec<_>>(),
    );
    parts.sort_by_key(|part| !part.starts_with("Do\n"));
    [title].into_iter().chain(parts).collect::<Vec<_>>().join("\n## ")
}

/// Whether a page for reading has the steps with this condition.
fn is_usual(context: &StepContext<'_>, name: &str) -> bool {
    USUAL.contains(&name)
        || context.has_command(name)
        || OF_EVIDENCE.contains(&name) && context.holds(name)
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

/// A heading in the language of the words.
fn title<'t>(english: &'t str, words: &Words) -> &'t str {
    words.headings.iter().find(|(known, _)| *known == english).map_or(english, |(_, title)| *title)
}

/// Renders a page. Given steps replace the page's own.
fn render_page(page: &str, context: &StepContext<'_>, given: Option<&[Step]>) -> String {
    let words = context.words;
    let (mut out, mut number, mut is_left_out, mut is_skipped) = (String::new(), 0, false, false);
    // The line that names the page's procedure is followed by an empty line.
    let procedure = page.lines().find(|line| line.starts_with("Procedure: "));
    let page = procedure
        .map_or_else(|| page.to_owned(), |line| page.replacen(&format!("{line}\n\n"), "", 1));
    for line in page.lines() {
        if let Some(heading) = line.strip_prefix("## ") {
            number = 0;
            out.push_str(&format!("## {}\n", title(heading, words)));
            let steps = given.filter(|_| heading == "Do");
            is_skipped = steps.is_some();
            out.extend(steps.map(|steps| numbered(steps, words)));
            continue;
        }
        if is_skipped {
            continue;
        }
        let item = line.split_once(". ").filter(|(n, _)| is_number(n));
        let mut line = line.to_owned();
        if let Some((_, item)) = item {
            let (conditions, _, step) = prefixes(item);
            is_left_out =
                conditions.iter().any(|(wanted, name)| is_usual(context, name) != *wanted);
            number += u32::from(!is_left_out);
            let step =
                match step.rsplit_once(" `").filter(|(_, command)| command.contains("{hashkv}")) {
                    Some((sentence, command)) => {
                        format!("[careful] {sentence} {} `{command}", words.hash_blocks_writes)
                    }
                    None => step.to_owned(),
                };
            let step = step.replacen("[careful] ", &risk_mark(Risk::Careful, words), 1);
            line = format!(
                "{number}. {}",
                step.replacen("[dangerous] ", &risk_mark(Risk::Dangerous, words), 1)
            );
        } else if !line.starts_with(' ') {
            is_left_out = false;
        }
        if !is_left_out && let Some(line) = with_commands(&line, context) {
            let alerts = || {
                Some(format!(
                    "{}{}{}",
                    title("Alerts", words),
                    words.marks.colon,
                    line.strip_prefix("Alerts: ")?
                ))
            };
            out.push_str(&alerts().unwrap_or(line));
            out.push('\n');
        }
    }
    out
}

/// Steps as a list, each command on lines of its own.
pub fn numbered(steps: &[Step], words: &Words) -> String {
    let mut out = String::new();
    for (n, step) in (1..).zip(steps) {
        let mark = risk_mark(step.risk, words);
        out.push_str(&format!("\n{n}. {mark}{}\n", step.step));
        if let Some(command) = &step.command {
            out.push('\n');
            command.lines().for_each(|line| out.push_str(&format!("     {line}\n")));
        }
    }
    out.push('\n');
    out
}

/// A line with its sentences and commands filled. None where it is about a command that the
/// platform does not have.
fn with_commands(line: &str, context: &StepContext<'_>) -> Option<String> {
    let value = |name: &str| context.in_shell(name, 0).or_else(|| context.in_words(name));
    let mut out = String::new();
    for (n, part) in line.split('`').enumerate() {
        if n % 2 == 0 {
            out.push_str(&fill_sentence_with(&in_plural(part), &value, &placeholder));
        } else if !part.contains('{') {
            out.push_str(&format!("`{part}`"));
        } else if let Some(command) = context.command(part) {
            out.push_str(&format!("`{}`", with_endpoints_variable(&command)));
        } else if out.trim_matches(['-', ' ']).is_empty() {
            return None;
        }
    }
    Some(if line.ends_with(' ') { out } else { out.trim_end().to_owned() })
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

/// Chooses plural forms when no count is known: `{count#request|requests}` becomes `requests`.
/// Members stay singular.
fn in_plural(line: &str) -> String {
    let mut parts = line.split('{');
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let forms =
            part.split_once('}').and_then(|(inside, rest)| Some((inside.split_once('#')?, rest)));
        match forms.and_then(|((name, forms), rest)| Some((name, forms.split_once('|')?, rest))) {
            Some((name, (one, many), rest)) => {
                out.push_str(if name == "members" { one } else { many });
                out.push_str(rest);
            }
            None => {
                out.push('{');
                out.push_str(part);
            }
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::words::EN;

    #[test]
    fn steps_come_first_for_a_user_with_the_fault() {
        let page = "# disk.full\n\n## Says\n\n- active: It is full.\n\n## Means\n\nA.\n\n## Do\n\n1. Free some.\n\n## Ask\n\n`df`\n";
        assert_eq!(
            steps_first(page),
            "# disk.full\n\n## Do\n\n1. Free some.\n\n## Means\n\nA.\n\n## Ask\n\n`df`\n"
        );
    }

    #[test]
    fn rendered_page_passes_endpoints_in_a_variable() {
        assert_eq!(
            with_endpoints_variable("`etcdctl --endpoints=a x; etcdctl y`"),
            "`ETCDCTL_ENDPOINTS=a etcdctl x; etcdctl y`"
        );
        let page = manual("## Do\n\n1. Save it. `{backup-each}`\n", &EN);
        assert!(
            page.contains(
                "`ETCDCTL_ENDPOINTS=<ENDPOINT> etcdctl snapshot save before-repair-$(date +%s).db`"
            ),
            "{page}"
        );
    }
}
