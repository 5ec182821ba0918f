//! Classifies a sentence of an email or ticket as either a report of an observation, or a
//! hypothesis, question or advice.

use std::{ops::Range, sync::LazyLock};

use crate::automaton::Automaton;

/// Whether a line is the heading of a guide or changelog. Errors quoted there do not describe a
/// real incident.
pub fn is_guide(text: &str) -> bool {
    let is_heading = text.starts_with('#') || text.len() < 60;
    is_heading && contains_phrase(text, &GUIDES)
}

/// Returns the sentence that contains the range `at`, and that range relative to the sentence.
pub(super) fn sentence(text: &str, at: Range<usize>) -> (&str, Range<usize>) {
    const ENDS: [&str; 3] = [". ", "? ", "! "];
    let ends = |part: &str| ENDS.iter().filter_map(|end| part.rfind(end)).max();
    let from = text.get(..at.start).and_then(ends).map_or(0, |end| end + 2);
    let until =
        text.get(at.end..).and_then(|rest| ENDS.iter().filter_map(|end| rest.find(end)).min());
    let until = until.map_or(text.len(), |end| at.end + end + 1);
    (text.get(from..until).unwrap_or(text), at.start - from..at.end - from)
}

/// Whether a sentence is a hypothesis, question, advice or denial.
pub(super) fn is_hypothetical(text: &str) -> bool {
    contains_phrase(text, &SUPPOSES) || SUPPOSES_IN_CHINESE.iter().any(|words| text.contains(words))
}

/// Whether a sentence reports an observation.
pub(super) fn reports(text: &str) -> bool {
    contains_phrase(text, &REPORTS) || REPORTS_IN_CHINESE.iter().any(|words| text.contains(words))
}

/// Chinese for error, alarm, found, shown, received, does not start and crashed. Chinese has no
/// spaces, so these match anywhere.
const REPORTS_IN_CHINESE: &[&str] = &[
    "报错",
    "告警",
    "报警",
    "出现",
    "发现",
    "提示",
    "显示",
    "收到",
    "看到",
    "抛出",
    "无法启动",
    "启动失败",
    "起不来",
    "崩溃",
    "挂了",
];

/// Chinese for phrases such as "if", "what does it mean", "what to do", "for example", "please",
/// "avoid", "fixed", "no longer" and "manual".
const SUPPOSES_IN_CHINESE: &[&str] = &[
    "如果",
    "假如",
    "什么意思",
    "怎么办",
    "如何",
    "例如",
    "比如",
    "可能会",
    "表示",
    "意味着",
    "请先",
    "请执行",
    "应该",
    "避免",
    "防止",
    "修复",
    "已解决",
    "以前",
    "曾经",
    "去年",
    "没有出现",
    "未出现",
    "没有发现",
    "未发现",
    "不再",
    "文档",
    "手册",
];

/// Whether `text` contains one of the phrases as whole words, ignoring case and punctuation.
fn contains_phrase(text: &str, words: &Automaton) -> bool {
    let mut plain = String::with_capacity(text.len());
    for word in text.split(|c: char| !c.is_alphanumeric() && c != '\'').filter(|it| !it.is_empty())
    {
        if !plain.is_empty() {
            plain.push(' ');
        }
        plain.push_str(word);
    }
    plain.make_ascii_lowercase();
    let is_apart = |from: usize, to: usize| {
        plain.get(..from).is_some_and(|before| before.is_empty() || before.ends_with(' '))
            && plain.get(to..).is_some_and(|behind| behind.is_empty() || behind.starts_with(' '))
    };
    words.find_all(&plain).any(|(_, found)| is_apart(found.start, found.end))
}

/// Phrases that report an observation, in the first person or in the past tense.
static REPORTS: LazyLock<Automaton> = LazyLock::new(|| {
    Automaton::new([
        "i get",
        "i got",
        "i see",
        "i saw",
        "i'm seeing",
        "i am seeing",
        "i'm getting",
        "i am getting",
        "i receive",
        "i received",
        "i noticed",
        "i keep getting",
        "we get",
        "we got",
        "we see",
        "we saw",
        "we're seeing",
        "we are seeing",
        "we're getting",
        "we are getting",
        "we receive",
        "we received",
        "we noticed",
        "we hit",
        "i encountered",
        "we encountered",
        "encountered after",
        "encountered when",
        "i ran into",
        "we ran into",
        "i'm facing",
        "i am facing",
        "we're facing",
        "we are facing",
        "we keep getting",
        "got this",
        "showing",
        "throwing",
        "fails to start",
        "refuses to start",
        "doesn't start",
        "does not start",
        "became",
        "crashed",
        "crashes",
        "crashing",
        "died",
        "dies",
        "failed with",
        "fails with",
        "stopped",
        "stops serving",
        "reported",
        "complains",
        "complained",
        "threw",
        "keeps",
        "won't start",
        "can't start",
        "cannot start",
        "is down",
        "went down",
        "periodically see",
        "suddenly",
        "since yesterday",
        "since today",
        "panicked",
    ])
});

static SUPPOSES: LazyLock<Automaton> = LazyLock::new(|| {
    Automaton::new([
        "if",
        "in case",
        "when you",
        "when your",
        "when the",
        "when a",
        "when an",
        "when etcd",
        "when it",
        "whenever",
        "once the",
        "once etcd",
        "you may",
        "you might",
        "you will",
        "you'll",
        "you can",
        "you could",
        "you should",
        "you would",
        "you see",
        "you get",
        "might",
        "may",
        "would",
        "should",
        "e g",
        "for example",
        "for instance",
        "such as",
        "like this one",
        "means",
        "mean",
        "meaning",
        "what does",
        "what do",
        "what is",
        "what are",
        "what's",
        "how to",
        "how does",
        "does etcd",
        "do not worry",
        "fix",
        "fixed",
        "fixes",
        "fixing",
        "resolved",
        "no longer",
        "never",
        "don't see",
        "do not see",
        "didn't see",
        "did not see",
        "not seeing",
        "haven't seen",
        "no sign",
        "without",
        "unless",
        "indicates",
        "is returned",
        "is raised",
        "is logged",
        "is printed",
        "are returned",
        "returned by",
        "returned when",
        "alert",
        "alerts",
        "grep",
        "avoid",
        "prevent",
        "prevents",
        "protects",
        "instead of",
        "docs",
        "documentation",
        "changelog",
        "previously",
        "used to",
        "last year",
        "in the past",
        "simulate",
        "simulated",
        "reproduce",
        "look for",
        "watch for",
        "check for",
        "search for",
    ])
});

static GUIDES: LazyLock<Automaton> = LazyLock::new(|| {
    Automaton::new([
        "runbook",
        "runbooks",
        "playbook",
        "troubleshooting",
        "troubleshoot",
        "faq",
        "frequently asked",
        "changelog",
        "change log",
        "release notes",
        "known issues",
        "remediation",
        "how to fix",
        "how to resolve",
        "best practices",
        "alerting rules",
        "maintenance guide",
        "error codes",
        "error reference",
        "error messages",
        "common errors",
        "common problems",
    ])
});
