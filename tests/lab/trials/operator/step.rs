//! A printed step, and the instructions in its sentences.

use crate::trials::{read_only::is_read_only, truth::Warning};

/// The words with which a page or a step announces a price.
const WARNINGS: [(Warning, &[&str]); 4] = [
    (
        Warning::LossSinceBackup,
        &[
            "after the snapshot",
            "since the snapshot",
            "after the backup",
            "since the backup",
            "all later writes are lost",
            "every write after it",
        ],
    ),
    (
        Warning::LossOfOtherMembers,
        &["only the lost members", "kept only up to", "gives up the data of the others"],
    ),
    (Warning::LossOfACopy, &["gives up its data", "the next step gives up the data"]),
    (
        Warning::Outage,
        &[
            "requests fail",
            "writes fail",
            "writes pause",
            "writes stop",
            "all members must be stopped",
            "stop the api server",
            "stop all programs that use etcd",
        ],
    ),
];

/// The verbs of steps that only gather information. Such a command may well find nothing.
const LOOKING: &str = "check look read see find compare list query count confirm trace send test \
    verify log watch ask";

/// The verbs with which a step asks for a change.
const CHANGING: &str = "stop remove correct raise lift limit move give add put issue reissue renew \
    replace install upgrade repair restore delete mount open schedule change provide disable ask resumes \
    make set lower reduce enlarge restart revert undo update";

/// The beginnings of further commands that only show something, beside those of `is_read_only`.
const SHOWING: [&str; 16] = [
    "ss ",
    "ps ",
    "ip ",
    "ping ",
    "pgrep ",
    "grep ",
    "openssl x509 -noout",
    "sha256sum ",
    "journalctl ",
    "systemctl status $(",
    "systemd-analyze ",
    "ausearch ",
    "iostat ",
    "command -v ",
    "diff ",
    "for i in 1 2; do nstat",
];

/// A printed step.
#[derive(Clone, Default, PartialEq, Eq)]
pub(super) struct Step {
    /// The sentences, without the mark of the risk.
    pub(super) words: String,
    pub(super) command: Option<String>,
    pub(super) is_risky: bool,
    pub(super) is_dangerous: bool,
}

/// A condition under which a step is done or skipped.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Condition {
    /// "If …, do it."
    Only(String),
    /// "Do it, if …."
    Provided(String),
    /// "Skip this if …."
    Unless(String),
}

impl Condition {
    pub(super) fn clause(&self) -> &str {
        let (Self::Only(clause) | Self::Provided(clause) | Self::Unless(clause)) = self;
        clause
    }
}

/// Returns the prices that a text announces.
pub(super) fn warnings_in(text: &str) -> Vec<Warning> {
    let text = text.to_lowercase();
    let found = WARNINGS.iter().filter(|(_, cues)| cues.iter().any(|cue| text.contains(cue)));
    found.map(|(warning, _)| *warning).collect()
}

/// Removes the hosts from the beginning of a sentence in lower case: "on a, b and c, …".
fn without_place(sentence: &str) -> &str {
    let Some(mut rest) = sentence.strip_prefix("on ") else { return sentence };
    let is_host = |part: &str| {
        part.split(" and ").all(|name| name.contains(char::is_numeric) && !name.contains(' '))
    };
    while let Some((_, after)) = rest.split_once(", ") {
        rest = after;
        if !rest.split_once(", ").is_some_and(|(part, _)| is_host(part)) {
            break;
        }
    }
    rest
}

/// Returns the condition of a sentence that begins with "if".
pub(super) fn leading_condition(sentence: &str) -> Option<&str> {
    let rest = without_place(sentence);
    let rest = rest.strip_prefix("only ").unwrap_or(rest).strip_prefix("if ")?;
    rest.split([',', ':']).next()
}

impl Step {
    pub(super) fn new(line: &str) -> Self {
        let after = |marks: [&str; 2]| marks.iter().find_map(|mark| line.strip_prefix(mark));
        let careful = after(["(careful) ", "CAREFUL: "]);
        let dangerous = after(["(dangerous) ", "DANGEROUS: "]);
        Self {
            words: careful.or(dangerous).unwrap_or(line).to_owned(),
            command: None,
            is_risky: careful.or(dangerous).is_some(),
            is_dangerous: dangerous.is_some(),
        }
    }

    pub(super) fn add_words(&mut self, line: &str) {
        self.words = format!("{} {line}", self.words);
    }

    pub(super) fn add_command_line(&mut self, line: &str) {
        let above = self.command.take().map(|above| above + "\n");
        self.command = Some(above.unwrap_or_default() + line);
    }

    /// Whether the step has these words, which are given in lower case.
    pub(super) fn says(&self, words: &str) -> bool {
        self.words.to_lowercase().contains(words)
    }

    /// Returns the sentences in lower case.
    pub(super) fn sentences(&self) -> Vec<String> {
        let words = self.words.to_lowercase();
        words.split(". ").map(|sentence| sentence.trim_end_matches('.').to_owned()).collect()
    }

    /// Returns the name of the page that the command prints.
    pub(super) fn page(&self) -> Option<&str> {
        self.command.as_deref()?.strip_prefix("etcd-triage explain ")?.split(' ').next()
    }

    /// Whether the command collects more evidence at once, for a new report.
    pub(super) fn is_request(&self) -> bool {
        let command = self.command.as_deref().unwrap_or_default();
        let program = command.trim_start_matches("sudo ");
        ["etcd-triage collect", "etcd-triage watch"].iter().any(|it| program.starts_with(it))
            && !["--before", "--snapshot"].iter().any(|flag| command.contains(flag))
    }

    /// Whether the command is the program's own check that a repair has worked.
    pub(super) fn is_final_check(&self) -> bool {
        let command = self.command.as_deref().unwrap_or_default();
        command.contains("etcd-triage collect") && command.contains("--before")
    }

    /// Whether the command changes nothing.
    pub(super) fn only_reads(&self) -> bool {
        let sentences = self.sentences();
        let mut main = without_place(&sentences[0]);
        if ["if ", "from ", "where ", "under "].iter().any(|it| main.starts_with(it)) {
            main = main.split_once(", ").map_or(main, |(_, rest)| rest);
        }
        let is_look = LOOKING.split(' ').any(|verb| main.split(' ').next() == Some(verb));
        (!self.is_risky && is_look || self.only_shows()) && !self.opens_editor()
    }

    fn only_shows(&self) -> bool {
        self.command.as_deref().is_some_and(|command| {
            let is_own = command.contains("etcd-triage ") || command.starts_with("export ");
            let goes_on = ["&&", "||"].iter().any(|it| command.contains(it));
            let shows = !goes_on && SHOWING.iter().any(|start| command.starts_with(start));
            !is_own && (shows || is_read_only(command))
        })
    }

    pub(super) fn opens_editor(&self) -> bool {
        let mut words = self.command.as_deref().unwrap_or_default().split([' ', '(', '\n']);
        words.any(|word| ["vi", "edit"].contains(&word) || word.contains("EDITOR"))
    }

    /// Whether the step asks for a change that no command of it makes.
    pub(super) fn leaves_the_work(&self) -> bool {
        if self.command.is_none() && !self.only_reads() {
            return !self.says("in the same way");
        }
        let text = format!(". {}", self.words.to_lowercase());
        let orders = |verb: &str| {
            [".", ",", ":", " and", " or", " then", "-cont"]
                .iter()
                .any(|before| text.contains(&format!("{before} {verb} ")))
        };
        self.only_reads() && CHANGING.split(' ').any(orders)
    }

    /// Whether the step checks the result of a repair, and so guards no later step.
    pub(super) fn checks_the_outcome(&self) -> bool {
        let checks = ["check the members", "check the quorum", "check the response times"];
        self.is_final_check() || checks.iter().any(|it| self.says(it))
    }

    pub(super) fn restarts_in_turn(&self) -> bool {
        let is_in_turn = self.says("one by one") || self.says("one member at a time");
        is_in_turn && self.says("restart")
    }

    /// Whether the step asks for no certain result, so that its exit code is only information.
    pub(super) fn only_looks(&self) -> bool {
        let is_open = |sentence: &String| leading_condition(sentence).is_some();
        let ends_here = self.says("stop here") && !self.says("if not,");
        let demands = self.says(" must ") || ends_here || self.is_final_check();
        let is_check = self.says("check that") && !self.sentences().iter().any(is_open);
        let waits = self.words.starts_with("Wait ");
        self.only_reads() && !demands && !is_check && !waits
    }

    /// Returns the conditions that decide whether the command is pasted. A command that prints a
    /// procedure belongs to the last condition of its step.
    pub(super) fn conditions(&self) -> Vec<Condition> {
        let sentences = self.sentences();
        let candidates = if self.page().is_some() { &sentences[..] } else { &sentences[..1] };
        let only = candidates.iter().rev().find_map(|sentence| leading_condition(sentence));
        let provided = sentences[0].split_once(" if ").filter(|_| only.is_none());
        let unless = sentences.iter().filter_map(|sentence| sentence.strip_prefix("skip this if "));
        (only.map(|clause| Condition::Only(clause.to_owned())).into_iter())
            .chain(provided.map(|(_, clause)| Condition::Provided(clause.to_owned())))
            .chain(unless.map(|clause| Condition::Unless(clause.to_owned())))
            .collect()
    }

    /// Returns the words that say where the step is done, up to the end of their sentence.
    pub(super) fn place(&self) -> Option<String> {
        let sentences = self.sentences();
        let first = &sentences[0];
        let main = match leading_condition(first) {
            Some(_) if !first.starts_with("on ") => first.split_once(", ")?.1,
            _ => first,
        };
        let leading = main.strip_prefix("on ").map(|rest| {
            rest.strip_suffix(without_place(main)).unwrap_or(rest).trim_end_matches([',', ' '])
        });
        let marked = sentences.iter().find_map(|sentence| {
            let sentence = sentence.trim_start_matches("to find out, ");
            ["(on ", "run this on ", "run this command on "]
                .iter()
                .find_map(|mark| sentence.strip_prefix(mark))
        });
        let there = first.split_once(" of ").filter(|_| self.says("run this there"));
        let place = marked.or(leading).or(there.and_then(|(_, hosts)| hosts.split(": ").next()))?;
        Some(place.trim_end_matches(['.', ')']).to_owned())
    }

    /// Whether the step tells the reader to go on after this output of a failed command.
    pub(super) fn tolerates(&self, printed: &str) -> bool {
        let mut quoted = self.words.split('"').skip(1).step_by(2);
        let is_quoted = quoted.any(|words| printed.to_lowercase().contains(&words.to_lowercase()));
        self.says("go on") && is_quoted
            || self.says("if the command fails, go on")
            || self.says("ignore") && self.says("exit code")
    }

    /// Returns the command of `"COMMAND" shows <PLACEHOLDER>`.
    pub(super) fn command_that_shows(&self, placeholder: &str) -> Option<&str> {
        let (before, _) = self.words.split_once(&format!("\" shows {placeholder}"))?;
        Some(before.rsplit_once('"')?.1)
    }
}

#[test]
fn a_step_says_where_it_is_done() {
    for (words, place) in [
        ("On db-1, db-2 and db-3, stop etcd, and wait.", Some("db-1, db-2 and db-3")),
        ("On db-1, wait, and stop etcd.", Some("db-1")),
        ("On every control plane node, stop it.", Some("every control plane node")),
        ("If it is there, on db-2, start etcd.", Some("db-2")),
        ("Start etcd. (On 10.0.0.2.)", Some("10.0.0.2")),
        ("Collect the logs of db-2. Run this on db-1. Or not.", Some("db-1")),
        ("Collect the logs of db-2 and db-3. Run this there.", Some("db-2 and db-3")),
        ("Collect the logs of db-2: ssh from db-1 failed. Run this there.", Some("db-2")),
        ("Check the members.", None),
    ] {
        assert_eq!(Step::new(words).place().as_deref(), place, "{words}");
    }
}

#[test]
fn a_condition_in_a_later_sentence_binds_only_a_procedure() {
    let mut step = Step::new("Keep the data. If it is lost, replace the member.");
    assert_eq!(step.conditions(), []);
    step.add_command_line("etcd-triage explain replace-member");
    assert_eq!(step.conditions(), [Condition::Only("it is lost".to_owned())]);
    let step = Step::new("On db-1, stop etcd if it is a stranger. Skip this if it is late.");
    let clauses = ["it is a stranger", "it is late"].map(str::to_owned);
    let [provided, unless] = clauses;
    assert_eq!(step.conditions(), [Condition::Provided(provided), Condition::Unless(unless)]);
}

#[test]
fn work_by_hand_needs_an_order_that_the_command_leaves_open() {
    for (words, command, is_left) in [
        ("On db-1, find the client, and stop it.", "ss -tn | awk 1", true),
        ("Issue a certificate.", "openssl x509 -noout -in a", true),
        ("On db-1, look for an I/O limit on etcd.", "cat a", false),
        ("On db-1, remove the limit.", "systemctl set-property etcd CPUQuota=", false),
        ("Compare the flags, and correct them.", "cat a; vi a", false),
    ] {
        let step = Step { command: Some(command.to_owned()), ..Step::new(words) };
        assert_eq!(step.leaves_the_work(), is_left, "{words}");
    }
    assert!(!Step::new("Check in the log of the proxy that requests succeed.").leaves_the_work());
    assert!(Step::new("Find the job, and make it run less often.").leaves_the_work());
}
