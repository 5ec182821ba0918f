//! A key that somebody wrote and read at a terminal, and that is not there any more after etcd was stopped and started.

use std::collections::BTreeMap;

use super::observed::{Heard, Sign};
use crate::{
    bundle::{Line, Quote},
    catalog::{Degree, sign},
    heuristics::prose::paragraphs::told,
};

/// Nobody types more.
const MOST: usize = 32;

/// With these somebody says, or types, that etcd was stopped.
const STOPS: [&str; 13] = [
    "restart",
    "reboot",
    "scaled",
    "kubectl scale",
    "stop",
    "kill",
    "delete pod",
    "docker rm",
    "compose down",
    "power",
    "shut down",
    "crash",
    "重启",
];

/// With these the data goes on purpose, or another store is asked.
const WANTED: [&str; 8] =
    ["snapshot restore", "rm -r", "force-new-cluster", "--prefix", "lease", "compose down -v", "volume rm", "data-dir"];

/// How an answer says that there is nothing; behind a command on its line anybody's words do.
const NOTHING: [&str; 5] = ["key not found", "(nothing", "(empty", "(no ", "<empty"];

/// What parts a command from the answer that somebody wrote behind it.
const BEHIND: [&str; 4] = [" #", " ->", " =>", " //"];

/// A key with what is known of it.
#[derive(Debug)]
struct Key {
    quote: Quote,
    /// An answer showed that etcd has it.
    is_confirmed: bool,
    /// Etcd was stopped since.
    is_stopped: bool,
}

/// What was typed: a command that waits for its answer.
#[derive(Debug)]
struct Open {
    key: String,
    is_reading: bool,
    quote: Quote,
}

/// The keys of one text.
#[derive(Debug, Default)]
pub(crate) struct Typed {
    keys: BTreeMap<String, Key>,
    open: Option<Open>,
    /// The line that shows that a key is gone, and the one that showed it before.
    gone: Option<[Quote; 2]>,
    /// The v3 API answered a command: etcdctl prints the key above its value then.
    by_v3: Option<Quote>,
}

impl Typed {
    /// A line that no program's header stands before, spelt plainly.
    pub(crate) fn line(&mut self, line: Line<'_>, words: &str) {
        let command = command(words);
        let is_shell = command.is_some() || words.contains("etcdctl") || words.starts_with(['#', '$']) || words.contains("]# ");
        if let Some(open) = self.open.take() {
            let is_behind = open.quote.citation().line() + 1 == line.number() && !is_shell;
            // A command without a prompt: then no answers were copied.
            if !is_behind || !STOPS.iter().any(|word| words.contains(word)) {
                self.answer(open, Some(words).filter(|_| is_behind));
            }
        }
        if WANTED.iter().any(|word| words.contains(word)) {
            self.keys.clear();
        } else if let Some((verb, key)) = command {
            match verb {
                "get" | "put" | "set" if self.keys.len() < MOST => {
                    let open = Open { key: key.to_owned(), is_reading: verb == "get", quote: line.quote() };
                    match BEHIND.iter().find_map(|sign| words.split_once(sign)) {
                        Some((_, remark)) => self.answer(open, Some(remark)),
                        None => self.open = Some(open),
                    }
                }
                _ => self.keys.clear(),
            }
        } else if STOPS.iter().any(|word| words.contains(word)) {
            self.keys.values_mut().for_each(|key| key.is_stopped = true);
        }
    }

    /// What came right behind a command; nothing where a blank line, another command or the end follows.
    fn answer(&mut self, open: Open, answer: Option<&str>) {
        let is_empty = answer.is_none_or(|words| NOTHING.iter().any(|nothing| words.contains(nothing)));
        if open.is_reading && !open.key.is_empty() && answer.is_some_and(|words| words.trim() == open.key) {
            self.by_v3.get_or_insert_with(|| open.quote.clone());
        }
        let is_refused = answer.is_some_and(|words| words.contains("error") || words.contains("deadline"));
        if is_refused && !is_empty {
            return;
        }
        let known = self.keys.get(&open.key).filter(|key| key.is_confirmed && key.is_stopped);
        if let Some(known) = known.filter(|_| is_empty && open.is_reading) {
            self.gone.get_or_insert([open.quote, known.quote.clone()]);
        } else if !is_empty {
            self.keys.insert(open.key, Key { quote: open.quote, is_confirmed: true, is_stopped: false });
        }
    }

    /// Adds that data is gone, where a key is, and that the v3 API was asked.
    pub(crate) fn tell(mut self, heard: &mut Heard) {
        if let Some(open) = self.open.take() {
            self.answer(open, None);
        }
        if let Some(quote) = self.by_v3.take() {
            heard.note(sign::READ_BY_V3, told(Degree::Harmless, Some(quote)));
        }
        if let Some(quotes) = self.gone {
            heard.note(
                sign::DATA_GONE,
                Sign { degree: Degree::Proves, is_told: false, quotes: quotes.into(), ..told(Degree::Proves, None) },
            );
        }
    }
}

/// What etcdctl was told to do, and with which key.
fn command(words: &str) -> Option<(&str, &str)> {
    const VERBS: [&str; 7] = ["get", "put", "set", "del", "rm", "txn", "update"];
    let (_, behind) = words.split_once("etcdctl ")?;
    let mut rest = behind.split([' ', ';']).filter(|word| !word.is_empty());
    let verb = rest.find(|word| VERBS.contains(word))?;
    let key = rest.find(|word| !word.starts_with('-')).unwrap_or_default();
    Some((verb, key.trim_matches(['"', '\''])))
}

#[test]
fn a_key_that_was_there_before_a_restart_is_missed() {
    use crate::{bundle::Source, catalog::plain};
    let is_gone = |text: &str| {
        let (source, mut heard) = (Source::new("shell.txt"), Heard::default());
        let mut typed = Typed::default();
        let lines = (1..).zip(text.lines()).filter(|(_, line)| !line.is_empty());
        lines.for_each(|(number, line)| typed.line(source.line(number, line), &plain(line)));
        typed.tell(&mut heard);
        heard.signs.contains_key(&sign::DATA_GONE)
    };
    assert!(is_gone("$ etcdctl put a 1\nOK\n$ systemctl restart etcd\n$ etcdctl get a\n$ date"));
    assert!(is_gone("etcdctl get a\na\n1\n\n(rebooted the host)\n\netcdctl get a\n\nWhy?"));
    // Nothing was stopped, it is there, it was deleted, or no answer was copied at all.
    assert!(!is_gone("$ etcdctl put a 1\nOK\n$ etcdctl get a\n"));
    assert!(!is_gone("$ etcdctl put a 1\nOK\n$ systemctl restart etcd\n$ etcdctl get a\na\n1"));
    assert!(!is_gone("$ etcdctl put a 1\nOK\n$ etcdctl del a\n1\n$ systemctl restart etcd\n$ etcdctl get a\n"));
    assert!(!is_gone("1. etcdctl get a   # a 1\n2. restart etcd\n3. etcdctl get a   # a 1"));
    assert!(!is_gone("etcdctl put a 1\nsystemctl restart etcd\netcdctl get a"));
    assert!(!is_gone("$ etcdctl put a 1\nOK\n$ systemctl restart etcd\n$ etcdctl get a\nError: context deadline exceeded"));
}
