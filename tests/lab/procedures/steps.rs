//! Parses printed steps and the instructions in their sentences.

use serde_json::Value;

/// A printed step.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Step {
    pub(super) sentence: String,
    pub(super) command: Option<String>,
}

impl Step {
    /// The numbered steps of a page of `explain`.
    pub(super) fn all_of_markdown(page: &str) -> Vec<Self> {
        let mut steps: Vec<Self> = Vec::new();
        for line in page.lines() {
            if let Some((_, sentence)) =
                line.split_once(". ").filter(|(number, _)| number.parse::<u8>().is_ok())
            {
                let sentence =
                    sentence.trim_start_matches("(careful) ").trim_start_matches("(dangerous) ");
                steps.push(Self { sentence: sentence.to_owned(), command: None });
            } else if let (Some(text), Some(step)) =
                (line.strip_prefix("        "), steps.last_mut())
            {
                step.command = Some(
                    step.command
                        .take()
                        .map_or_else(|| text.to_owned(), |above| format!("{above}\n{text}")),
                );
            }
        }
        steps
    }

    /// The steps of a finding in a report as JSON.
    pub(super) fn all_of_json(steps: &Value) -> Vec<Self> {
        let step = |step: &Value| Self {
            sentence: step["step"].as_str().expect("a step has a sentence").to_owned(),
            command: step["command"].as_str().map(str::to_owned),
        };
        steps.as_array().into_iter().flatten().map(step).collect()
    }

    /// Returns the hosts of a sentence that starts with "On A, B and C, …".
    pub(super) fn hosts(&self) -> Option<Vec<&str>> {
        let rest = self.sentence.strip_prefix("On ")?;
        let mut hosts = Vec::new();
        for part in rest.split(", ") {
            match part.split_once(" and ") {
                Some((one, last)) if !one.contains(' ') && !last.contains(' ') => {
                    return Some([hosts, vec![one, last]].concat());
                }
                _ if hosts.is_empty() || !part.contains(' ') => hosts.push(part),
                _ => break,
            }
        }
        Some(hosts)
    }

    /// Whether the sentence has these words, in any case.
    pub(super) fn says(&self, words: &str) -> bool {
        self.sentence.to_lowercase().contains(words)
    }

    /// Whether the reader has to decide if the step applies.
    pub(super) fn has_condition(&self) -> bool {
        self.sentence.starts_with("If ") || self.says("skip this if")
    }

    /// Whether the sentence quotes this error and instructs the reader to go on.
    pub(super) fn tolerates(&self, printed: &str) -> bool {
        let mut quoted = self.sentence.split('"').skip(1).step_by(2);
        self.says("go on")
            && quoted.any(|words| printed.to_lowercase().contains(&words.to_lowercase()))
    }

    /// The command of `"COMMAND" shows <PLACEHOLDER>`.
    pub(super) fn command_that_shows(&self, placeholder: &str) -> Option<&str> {
        let (before, _) = self.sentence.split_once(&format!("\" shows {placeholder}"))?;
        Some(before.rsplit_once('"')?.1)
    }

    /// Returns the edits that the sentence asks for, in the input format of the `vi` stand-in.
    pub(super) fn edits(&self) -> String {
        let mut removes = false;
        let mut edits = String::new();
        for word in self
            .sentence
            .split_whitespace()
            .map(|word| word.trim_matches(['`', ',', '.', ':', ';']))
        {
            match word.to_lowercase().as_str() {
                "remove" => removes = true,
                "set" | "add" => removes = false,
                flag if flag.starts_with("--") && removes => edits += &format!("remove {word}\n"),
                flag if flag.starts_with("--") => edits += &format!("{word}\n"),
                _ => {}
            }
        }
        edits
    }
}

#[test]
fn a_page_gives_its_steps_with_their_hosts_commands_and_edits() {
    let page = "# A page\n\n1. (careful) On a, b and c, set `--x=1,2`, and remove `--y`.\n\n        one\n          two\n\n\
        2. On a, stop it and wait.\n3. Restart the clients.\n";
    let [first, second, third] = &Step::all_of_markdown(page)[..] else {
        panic!("there are three steps")
    };
    assert_eq!(first.hosts(), Some(vec!["a", "b", "c"]));
    assert_eq!(first.command.as_deref(), Some("one\n  two"));
    assert_eq!(first.edits(), "--x=1,2\nremove --y\n");
    assert_eq!((second.hosts(), &second.command), (Some(vec!["a"]), &None));
    assert_eq!(third.hosts(), None);
}
