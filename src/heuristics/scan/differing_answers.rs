//! One question put to several members: the same `etcdctl get` with another endpoint, and another answer.

use super::observed::{Heard, Sign};
use crate::{
    bundle::{Line, Quote},
    catalog::{Degree, sign},
    heuristics::prose::paragraphs::told,
};

/// Nobody types more.
const MOST: usize = 32;
/// Of a longer answer the beginning is compared.
const LONGEST: usize = 4000;

#[derive(Debug)]
struct Asked {
    endpoint: String,
    question: String,
    answer: String,
    quote: Quote,
}

/// What was asked, and what came.
#[derive(Debug, Default)]
pub(crate) struct Answers(Vec<Asked>, bool);

impl Answers {
    /// A line that no program's header stands before, spelt plainly.
    pub(crate) fn line(&mut self, line: Line<'_>, words: &str) {
        if let Some((endpoint, question)) = question(words) {
            self.1 = self.0.len() < MOST;
            if self.1 {
                self.0.push(Asked { endpoint, question, answer: String::new(), quote: line.quote() });
            }
        } else if words.contains("etcdctl") || words.starts_with(['#', '$']) || words.contains("]# ") || words.contains("]$ ") {
            self.1 = false;
        } else if let Some(asked) = self.0.last_mut().filter(|asked| self.1 && asked.answer.len() < LONGEST) {
            asked.answer.push_str(words.trim());
            asked.answer.push('\n');
        }
    }

    /// Adds that members disagree, where they do.
    pub(crate) fn tell(self, heard: &mut Heard) {
        let all = &self.0;
        let differs = |a: &Asked, b: &Asked| a.question == b.question && a.endpoint != b.endpoint && a.answer != b.answer;
        let pair = all.iter().enumerate().find_map(|(at, a)| all.iter().skip(at + 1).find(|b| differs(a, b)).map(|b| (a, b)));
        if let Some((a, b)) = pair {
            let quotes = vec![a.quote.clone(), b.quote.clone()];
            heard.note(
                sign::MEMBERS_DISAGREE,
                Sign { degree: Degree::Proves, is_told: false, quotes, ..told(Degree::Proves, None) },
            );
        }
    }
}

/// The endpoint of a command that reads keys, and the command without it.
fn question(words: &str) -> Option<(String, String)> {
    let command = words.get(words.find("etcdctl")?..)?;
    let mut rest = command.split_whitespace();
    let (mut endpoint, mut others) = (None, String::new());
    while let Some(word) = rest.next() {
        match word.trim_start_matches('-').strip_prefix("endpoint").map(|word| word.trim_start_matches('s')) {
            Some("") => endpoint = rest.next(),
            Some(value) if value.starts_with('=') => endpoint = value.get(1..),
            _ => {
                others.push_str(word);
                others.push(' ');
            }
        }
    }
    // One answer of several endpoints, or one with the time or revision in it, tells nothing.
    let is_reading = others.contains(" get ") && !others.contains("json") && !others.contains("fields") && !others.contains('|');
    endpoint.filter(|endpoint| is_reading && !endpoint.contains(',')).map(|endpoint| (endpoint.to_owned(), others))
}

#[test]
fn members_that_answer_differently_disagree() {
    use crate::{bundle::Source, catalog::plain};
    let disagrees = |text: &str| {
        let (source, mut heard) = (Source::new("shell.txt"), Heard::default());
        let mut answers = Answers::default();
        (1..).zip(text.lines()).for_each(|(number, line)| answers.line(source.line(number, line), &plain(line)));
        answers.tell(&mut heard);
        !heard.signs.is_empty()
    };
    assert!(disagrees("$ etcdctl --endpoints a:2379 get /k\n/k\n1\n$ etcdctl --endpoints b:2379 get /k\n/k\n2"));
    assert!(disagrees("etcdctl --endpoints=a:2379 get /k\n/k\netcdctl --endpoints=b:2379 get /k\n"));
    assert!(!disagrees("$ etcdctl --endpoints a:2379 get /k\n/k\n$ etcdctl --endpoints b:2379 get /k\n/k\n$ date"));
    assert!(!disagrees("$ etcdctl --endpoints a:2379 get /k\n/k\n$ etcdctl --endpoints a:2379 get /k\n/l"));
}
