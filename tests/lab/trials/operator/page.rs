//! Reads a printed page as a person does: numbered steps, and commands on lines of their own.

use super::step::Step;
use crate::trials::transcript::plain;

const BOLD: &str = "\x1b[1m";

/// The indentation of a command in the Markdown of `explain`.
const CODE_BLOCK: &str = "        ";

/// A report, or a page of `explain`.
#[derive(Default)]
pub(super) struct Page {
    /// The words before the first step.
    pub(super) preface: String,
    /// Each numbered list of steps.
    pub(super) lists: Vec<Vec<Step>>,
    /// The commands outside those lists, each with the paragraph before it.
    pub(super) requests: Vec<Step>,
}

enum Line {
    Blank,
    Command(String),
    /// The first line of a step, and whether it begins a list.
    Numbered(bool, String),
    Indented(String),
    Other(String),
}

/// Classifies a line. A report prints its commands in bold, and Markdown indents them.
fn line_of(line: &str, is_markdown: bool) -> Line {
    let text = plain(line);
    let command = if is_markdown {
        text.strip_prefix(CODE_BLOCK)
    } else {
        text.strip_prefix("     ").filter(|_| line.trim_start().starts_with(BOLD))
    };
    let number = text.trim_start().split_once(". ").filter(|(number, _)| {
        number.parse::<u8>().is_ok() && text.len() - text.trim_start().len() <= 2
    });
    match (command, number) {
        _ if text.trim().is_empty() => Line::Blank,
        (Some(command), _) => Line::Command(command.to_owned()),
        (_, Some((number, words))) => Line::Numbered(number == "1", words.to_owned()),
        _ if text.starts_with("   ") => Line::Indented(text.trim().to_owned()),
        _ => Line::Other(text.trim().to_owned()),
    }
}

impl Page {
    /// Reads a report that was printed with colours.
    pub(super) fn of_report(text: &str) -> Self {
        Self::read(text, false)
    }

    /// Reads a page that `explain` printed into a pipe.
    pub(super) fn of_manual(text: &str) -> Self {
        Self::read(text, true)
    }

    fn read(text: &str, is_markdown: bool) -> Self {
        let mut page = Self::default();
        let (mut is_in_list, mut is_after_blank, mut paragraph) = (false, true, String::new());
        let mut is_after_command = false;
        for line in text.lines().map(|line| line_of(line, is_markdown)) {
            let step =
                page.lists.last_mut().and_then(|list| list.last_mut()).filter(|_| is_in_list);
            let is_blank = matches!(line, Line::Blank);
            let is_command = matches!(line, Line::Command(_));
            match (line, step) {
                (Line::Blank, _) => {}
                (Line::Numbered(is_first, words), _) => {
                    page.lists.extend(is_first.then(Vec::new));
                    page.lists.last_mut().into_iter().for_each(|list| list.push(Step::new(&words)));
                    is_in_list = true;
                }
                (Line::Command(command), Some(step)) => step.add_command_line(&command),
                (Line::Indented(words), Some(step)) => step.add_words(&words),
                (Line::Command(command), None) => {
                    page.requests.extend((!is_after_command).then(|| Step::new(&paragraph)));
                    if let Some(request) = page.requests.last_mut() {
                        request.add_command_line(&command);
                    }
                }
                (Line::Indented(words) | Line::Other(words), _) => {
                    is_in_list = false;
                    paragraph =
                        if is_after_blank { words.clone() } else { paragraph + " " + &words };
                    if page.lists.is_empty() {
                        page.preface += &format!("{words} ");
                    }
                }
            }
            (is_after_blank, is_after_command) = (is_blank, is_command);
        }
        page
    }

    /// Returns the first list of steps.
    pub(super) fn steps(&self) -> &[Step] {
        self.lists.first().map_or(&[], Vec::as_slice)
    }
}

#[test]
fn a_report_gives_its_steps_and_its_request_for_more_evidence() {
    let report = "\x1b[1mOUTAGE\x1b[0m: Down.\n\n\x1b[1mWhat to do now\x1b[0m\n\
        \x20 1. \x1b[1mCAREFUL\x1b[0m: On a, stop etcd, and\n     wait.\n     \x1b[1mstop\x1b[0m\n\
        \x20 2. Keep the data.\n\nCollect the logs of b. Run this\non a.\n\n\
        \x20    \x1b[1metcd-triage collect --ssh b\x1b[0m\n";
    let page = Page::of_report(report);
    let [first, second] = page.steps() else { panic!("there are two steps") };
    assert_eq!(
        (&*first.words, first.command.as_deref()),
        ("On a, stop etcd, and wait.", Some("stop"))
    );
    assert_eq!((&*second.words, &second.command), ("Keep the data.", &None));
    let [request] = &page.requests[..] else { panic!("there is one request") };
    assert_eq!(request.words, "Collect the logs of b. Run this on a.");
    assert_eq!(request.command.as_deref(), Some("etcd-triage collect --ssh b"));
}

#[test]
fn a_manual_gives_its_preface_and_commands_of_several_lines() {
    let manual = "# A page\n\nAll is lost.\n\n1. (dangerous) Go.\n\n        one\n          two\n\n\
        Source: a guide\n";
    let page = Page::of_manual(manual);
    assert_eq!(page.preface, "# A page All is lost. ");
    let [step] = page.steps() else { panic!("there is one step") };
    assert_eq!((step.is_dangerous, step.command.as_deref()), (true, Some("one\n  two")));
}

#[test]
fn the_lines_of_a_request_are_one_command() {
    let page = Page::of_report("Run this:\n\n     \x1b[1mone\x1b[0m\n     \x1b[1mtwo\x1b[0m\n");
    let [request] = &page.requests[..] else { panic!("there is one request") };
    assert_eq!(request.command.as_deref(), Some("one\ntwo"));
}
