//! A rule's page: the text of a diagnosis in one language, and its test cases.
//!
//! One text is printed by `explain`, supplies the wording of findings, and is run by the tests, so
//! it cannot drift from the rule's behavior. Placeholders follow [`crate::words::fill`];
//! placeholders in commands are filled from the platform and the evidence.

use std::collections::BTreeMap;

use memchr::memmem;

use crate::{
    diagnosis::{Risk, Step},
    text::is_number,
};

pub use crate::words::Values;

/// A parsed page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    /// The title: the code.
    pub title: String,
    /// The names of Prometheus alerts that lead to this page.
    pub alerts: Vec<String>,
    /// The procedure that `explain` prints below the page.
    pub procedure: Option<String>,
    /// Sentences by variant: `active`, `recovered`, `unknown`, and others that the rule names.
    pub says: BTreeMap<String, String>,
    /// The explanation of the diagnosis.
    pub means: String,
    /// Commands that confirm the diagnosis, each with the expected output.
    pub confirm: Vec<Confirmation>,
    /// The steps while the fault is active, in order.
    pub steps: Vec<Planned>,
    /// The steps after the fault is over, in order.
    pub steps_afterwards: Vec<Planned>,
    /// The one command that decides an open question.
    pub ask: String,
    /// When the diagnosis is wrong.
    pub misleads: String,
}

/// A step with the conditions under which it applies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Planned {
    /// Names of values that have to be known, or must not be: `[if leader]`, `[if no leader]`.
    pub conditions: Vec<(bool, String)>,
    /// Marks that say how the step is used: `[check]`, `[each member]`.
    pub marks: Vec<Mark>,
    /// The hosts on which its command runs: `[at members]`.
    pub place: Option<Place>,
    /// The step.
    pub step: Step,
}

/// The sentences whose steps a page shows if no finding chooses one.
const USUAL_VARIANTS: [&str; 2] = ["active", "likely"];

impl Planned {
    /// Whether the step fits a sentence of its page. The name is empty without a finding.
    pub(super) fn is_for(&self, variant: &str) -> bool {
        let is_meant = |name: &String| {
            name == variant || variant.is_empty() && USUAL_VARIANTS.contains(&name.as_str())
        };
        self.marks.iter().all(|mark| match mark {
            Mark::For(names) => names.iter().any(is_meant),
            _ => true,
        })
    }
}

/// A command that confirms a diagnosis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Confirmation {
    /// The hosts on which the command runs.
    pub place: Option<Place>,
    /// The command.
    pub command: String,
    /// The output to expect.
    pub shows: String,
}

/// A mark in front of a step, beside its conditions, its place and its risk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mark {
    /// `[always]`: the step fits every sentence of its page.
    Always,
    /// `[for NAME, NAME]`: the step fits only these sentences of its page.
    For(Vec<String>),
    /// `[check]`: the step checks a precondition or the result of a procedure.
    Check,
    /// `[change]`: the step changes something, although it has no risk and does not start, stop or
    /// configure etcd. A cause that is not proved does not get it.
    Change,
    /// `[after]`: the step checks the result of a repair, which a cause that is not proved lacks.
    After,
    /// `[warning]`: the step warns against an action that can destroy data.
    Warning,
    /// `[restarts]`: the step restarts etcd, although its command does not show that.
    Restarts,
    /// `[setup]`: the step only prepares a later one, so a short report does not count it.
    Setup,
    /// `[each member]`: the step is done for every member.
    EachMember,
    /// `[each other]`: the step is done for every member but the chosen one.
    EachOther,
    /// `[part NAME]`: the steps of that part are inserted here.
    Part(String),
    /// `[inline]`: a report has the steps of the procedure in place of the command that prints
    /// them.
    Inline,
    /// `[no member]`: the procedure that the step refers to is not for the finding's member.
    NoMember,
    /// `[has peers]`: the fault occurs only among several members, so the report does not ask
    /// whether this is the only one. The procedure still does.
    HasPeers,
    /// `[on NAME]`: the step is for the members that this value lists, not for the finding's.
    On(String),
}

/// The hosts on which a step's command runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// `[at members]`: those of all members of the finding.
    Members,
    /// `[at first]`: that of its first member.
    First,
    /// `[at others]`: those of its other members.
    Others,
    /// `[at healthy]`: that of a member that serves, if possible one outside the finding.
    Healthy,
    /// `[at elsewhere]`: other hosts, which the sentence describes.
    Elsewhere,
}

impl Place {
    fn named(name: &str) -> Option<Self> {
        Some(match name {
            "members" => Self::Members,
            "first" => Self::First,
            "others" => Self::Others,
            "healthy" => Self::Healthy,
            "elsewhere" => Self::Elsewhere,
            _ => return None,
        })
    }
}

/// A case of a page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Case {
    /// `fires`, `quiet` or `unknown`.
    pub kind: String,
    /// A short description of the case.
    pub title: String,
    /// Paths and content of the evidence.
    pub files: Vec<(String, String)>,
    /// The expected results, as `key: value`.
    pub expect: BTreeMap<String, String>,
}

impl Page {
    /// Parses a page. Missing parts stay empty; a test checks that all pages are complete.
    pub fn read(text: &str) -> Self {
        let mut page = Self::default();
        for (heading, body) in sections(text) {
            match heading {
                "" => page.head(body),
                "Says" => page.says = body.lines().filter_map(variant).collect(),
                "Means" => page.means = paragraph(body),
                "Confirm" => page.confirm = items(body).iter().map(|it| confirmation(it)).collect(),
                "Do" => page.steps = items(body).iter().map(|item| planned(item)).collect(),
                "Do afterwards" => {
                    page.steps_afterwards = items(body).iter().map(|item| planned(item)).collect()
                }
                "Ask" => page.ask = paragraph(body).replace('`', ""),
                "Misleads when" => page.misleads = body.trim().to_owned(),
                _ => {}
            }
        }
        page
    }

    /// Takes the places from the English page, which is the only one that states them.
    #[must_use]
    pub(super) fn with_places_of(mut self, english: &Self) -> Self {
        let own = self.steps.iter_mut().chain(&mut self.steps_afterwards);
        for (own, english) in own.zip(english.steps.iter().chain(&english.steps_afterwards)) {
            own.place = english.place;
        }
        for (own, english) in self.confirm.iter_mut().zip(&english.confirm) {
            own.place = english.place;
        }
        self
    }

    fn head(&mut self, body: &str) {
        for line in body.lines() {
            if let Some(title) = line.strip_prefix("# ") {
                self.title = title.trim().to_owned();
            } else if let Some(alerts) = line.strip_prefix("Alerts: ") {
                self.alerts = alerts.split(',').map(|a| a.trim().to_owned()).collect();
            } else if let Some(procedure) = line.strip_prefix("Procedure: ") {
                self.procedure = Some(procedure.trim().to_owned());
            }
        }
    }
}

/// The parts of a page below `## ` headings; the first has no heading.
pub(super) fn sections(text: &str) -> Vec<(&str, &str)> {
    let mut out = Vec::new();
    let mut rest = text;
    let mut heading = "";
    let headings = memmem::Finder::new("\n## ");
    loop {
        // A `## ` in a fenced block would be taken for a heading; `# HELP` and `### ` are not.
        let Some(at) = headings.find(rest.as_bytes()) else {
            out.push((heading, rest));
            return out;
        };
        let (body, behind) = rest.split_at(at);
        out.push((heading, body));
        let from_heading = behind.strip_prefix("\n## ").unwrap_or(behind);
        (heading, rest) = from_heading.split_once('\n').unwrap_or((from_heading, ""));
        heading = heading.trim();
    }
}

fn variant(line: &str) -> Option<(String, String)> {
    let (name, sentence) = line.strip_prefix("- ")?.split_once(": ")?;
    Some((name.to_owned(), sentence.trim().to_owned()))
}

pub(super) fn paragraph(body: &str) -> String {
    // Chinese has no space between sentences.
    body.split_whitespace().collect::<Vec<_>>().join(" ").replace("。 ", "。")
}

/// List items, their continued lines joined.
pub(super) fn items(body: &str) -> Vec<String> {
    let mut out: Vec<String> = Vec::new();
    for line in body.lines() {
        let starts = line
            .strip_prefix("- ")
            .or_else(|| line.split_once('.').filter(|(n, _)| is_number(n))?.1.strip_prefix(' '));
        match (starts, out.last_mut()) {
            (Some(item), _) => out.push(item.trim().to_owned()),
            (None, Some(last)) if !line.trim().is_empty() => {
                last.push(' ');
                last.push_str(line.trim());
            }
            _ => {}
        }
    }
    out
}

/// Reads `[at members] `command`: what to see`.
fn confirmation(item: &str) -> Confirmation {
    let (Planned { place, .. }, rest) = prefixes(item);
    let rest = rest.replace('`', "");
    let (command, shows) = rest.split_once(": ").unwrap_or((&rest, ""));
    Confirmation { place, command: command.to_owned(), shows: shows.to_owned() }
}

/// Reads `[if name] [if no name] [check] [at members] [title words] [careful] Words. `command``.
pub(super) fn planned(item: &str) -> Planned {
    let (planned, rest) = prefixes(item);
    let is_warning = planned.marks.contains(&Mark::Warning);
    let is_setup = planned.marks.contains(&Mark::Setup);
    let title = planned.step.title.clone();
    Planned { step: Step { title, is_warning, is_setup, ..step(rest) }, ..planned }
}

/// Splits a list item into an empty step with the item's conditions, marks, place and title, and
/// the rest, which begins with its risk.
pub(super) fn prefixes(item: &str) -> (Planned, &str) {
    let (mut conditions, mut marks, mut place, mut rest) = (Vec::new(), Vec::new(), None, item);
    let mut title = "";
    while let Some((inside, behind)) = rest.strip_prefix('[').and_then(|rest| rest.split_once(']'))
    {
        match inside.split_once(' ').unwrap_or((inside, "")) {
            ("if", condition) => {
                let unwanted = condition.strip_prefix("no ");
                conditions.push((unwanted.is_none(), unwanted.unwrap_or(condition).to_owned()));
            }
            ("at", name) if Place::named(name).is_some() => place = Place::named(name),
            ("title", words) => title = words,
            ("always", "") => marks.push(Mark::Always),
            ("for", names) => marks.push(Mark::For(names.split(", ").map(str::to_owned).collect())),
            ("check", "") => marks.push(Mark::Check),
            ("after", "") => marks.push(Mark::After),
            ("change", "") => marks.push(Mark::Change),
            ("warning", "") => marks.push(Mark::Warning),
            ("setup", "") => marks.push(Mark::Setup),
            ("restarts", "") => marks.push(Mark::Restarts),
            ("inline", "") => marks.push(Mark::Inline),
            ("each", "member") => marks.push(Mark::EachMember),
            ("each", "other") => marks.push(Mark::EachOther),
            ("no", "member") => marks.push(Mark::NoMember),
            ("has", "peers") => marks.push(Mark::HasPeers),
            ("on", name) => marks.push(Mark::On(name.to_owned())),
            ("part", name) => marks.push(Mark::Part(name.to_owned())),
            _ => break,
        }
        rest = behind.trim_start();
    }
    (Planned { conditions, marks, place, step: Step::new("", None).titled(title) }, rest)
}

/// `[careful] Words. `command``: risk and command are optional.
fn step(item: &str) -> Step {
    let (risk, item) = [("[careful] ", Risk::Careful), ("[dangerous] ", Risk::Dangerous)]
        .into_iter()
        .find_map(|(mark, risk)| item.strip_prefix(mark).map(|item| (risk, item)))
        .unwrap_or((Risk::None, item));
    let split = item.strip_suffix('`').and_then(|item| item.rsplit_once('`'));
    let (words, command) = match split {
        Some((words, command)) => (words.trim(), Some(command.to_owned())),
        None => (item, None),
    };
    Step { risk, ..Step::new(words.replace('`', ""), command) }
}

/// The beginning of the part that holds the cases, which is the last one.
const CASES: &str = "\n## Cases\n";

/// A page without its cases, which take up more of it than its words.
pub(super) fn without_cases(text: &str) -> &str {
    memmem::find(text.as_bytes(), CASES.as_bytes()).and_then(|at| text.get(..at)).unwrap_or(text)
}

/// The cases of a page.
pub(super) fn cases(text: &str) -> Vec<Case> {
    let body = text.split_once(CASES).map_or("", |(_, body)| body);
    let mut out: Vec<Case> = Vec::new();
    let mut path = String::new();
    let mut fence: Option<String> = None;
    for line in body.lines() {
        if let Some(content) = &mut fence {
            if line == "```" {
                if let Some(case) = out.last_mut() {
                    case.files.push((path.clone(), std::mem::take(content)));
                }
                fence = None;
            } else {
                content.push_str(line);
                content.push('\n');
            }
        } else if let Some((kind, title)) =
            line.strip_prefix("### ").and_then(|h| h.split_once(": "))
        {
            out.push(Case { kind: kind.to_owned(), title: title.to_owned(), ..Case::default() });
        } else if line.starts_with("```") {
            fence = Some(String::new());
        } else if let Some(name) = line.strip_prefix('`').and_then(|l| l.strip_suffix('`')) {
            path = name.to_owned();
        } else if let (Some(case), Some((key, value))) =
            (out.last_mut(), line.strip_prefix("- ").and_then(|l| l.split_once(": ")))
        {
            case.expect.insert(key.to_owned(), value.trim().to_owned());
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::words::fill;

    const PAGE: &str = "# a.b\n\nAlerts: etcdOne, etcdTwo\n\n## Says\n\n- active: {who|a member} is down.\n\n## Means\n\nOne\ntwo.\n\n\
        ## Confirm\n\n- [at healthy] `df -h`: full.\n\n## Do\n\n1. [at first] Look at the\n   unit. `systemctl status etcd`\n2. [if data] [if no quorum] [dangerous] Wipe it.\n\n\
        ## Ask\n\n`df -h`\n\n## Misleads when\n\nNever.\n\n## Cases\n\n### fires: it is down\n\n`nodes/a/etcd.log`\n```text\nline\n```\n\n- state: active\n";

    #[test]
    fn a_page_is_taken_apart_into_words_steps_and_cases() {
        let page = Page::read(PAGE);
        assert_eq!(
            (page.title.as_str(), page.alerts.len(), page.means.as_str()),
            ("a.b", 2, "One two.")
        );
        let steps: Vec<&Step> = page.steps.iter().map(|planned| &planned.step).collect();
        assert_eq!(steps[0].step, "Look at the unit.");
        assert_eq!(steps[0].command.as_deref(), Some("systemctl status etcd"));
        assert_eq!((steps[1].risk, steps[1].command.as_deref()), (Risk::Dangerous, None));
        assert_eq!(
            page.steps[1].conditions,
            [(true, "data".to_owned()), (false, "quorum".to_owned())]
        );
        assert_eq!([page.steps[0].place, page.steps[1].place], [Some(Place::First), None]);
        let Confirmation { place, command, shows } = &page.confirm[0];
        assert_eq!((*place, &**command, &**shows), (Some(Place::Healthy), "df -h", "full."));
        assert_eq!(page.ask, "df -h");
        let case = &cases(PAGE)[0];
        assert_eq!(case.files, [("nodes/a/etcd.log".to_owned(), "line\n".to_owned())]);
        assert_eq!(case.expect["state"], "active");
    }

    #[test]
    fn placeholders_are_filled_and_unknown_ones_have_other_words() {
        let page = Page::read(PAGE);
        assert_eq!(fill(&page.says["active"], &Values::new()), "a member is down.");
        assert_eq!(
            fill(&page.says["active"], &Values::from([("who", "db-1".to_owned())])),
            "db-1 is down."
        );
        assert_eq!(fill("{ not closed", &Values::new()), "{ not closed");
    }
}
