//! Words one row of the story.

use jiff::SignedDuration;

use super::group::{Group, distinct, runs};
use crate::{
    analyze::event_topics::topic,
    catalog::{MessageId, messages::by_id},
    diagnosis::{StoryKind, StoryRow},
    facts::Facts,
    parse::logbook::bursts::MAX_GAP,
    rules,
    state::story::{Detail, Happening, Who},
    text::{Untrusted, escape},
    words::{EN, Values, Words, append, fill},
};

/// Maximum number of peers or jobs that a sentence names.
const MAX_NAMES: usize = 2;

/// Maximum length of the names of members in a sentence, so that a row fits 80 columns.
const MAX_NAME_BYTES: usize = 20;

/// Returns the words for a row whose other fields are set. With a rhythm, its `bursts` are counted.
pub(super) fn of(
    group: &Group<'_>,
    row: &StoryRow,
    bursts: Option<usize>,
    facts: &Facts,
    words: &Words,
) -> String {
    let (own, first) = (&words.story, group.first);
    let mut values = values_of(group, facts, words);
    if !row.peers.is_empty() && row.peers.iter().all(|peer| !row.members.contains(peer)) {
        values.insert("peers", peers(&row.peers, words));
    }
    // A peer may have been silent for seconds before a stream is replaced within milliseconds.
    let is_telling = |micros: &u64| row.kind != StoryKind::PeerLoss || *micros >= 1_000_000;
    if let Some(longest) = row.longest_us.filter(is_telling) {
        values.insert(if row.count > 1 { "longest" } else { "took" }, duration(longest, words));
    }
    let template = variant(first).and_then(|key| lookup(own.variants, key));
    let template = template.or_else(|| lookup(own.kinds, first.kind.as_str()));
    let mut says = fill(template.unwrap_or_default(), &values);
    let is_repeated =
        row.count > row.members.len().max(1) as u64 || runs(&group.all, MAX_GAP).count() > 1;
    let mut repeats = Values::from([("n", bursts.map_or(row.count, |n| n as u64).to_string())]);
    repeats.extend(row.period_us.map(|period| ("period", duration(period, words))));
    let do_times_differ = row.members.len() > 1 && row.period_us.is_none() && group.is_staggered();
    repeats.extend(do_times_differ.then(|| ("staggered", "yes".to_owned())));
    if is_repeated || do_times_differ {
        append(&mut says, &words.marks.aside(&fill(own.repeats, &repeats)));
    }
    says
}

/// Returns the key of a sentence that replaces the one of the kind.
fn variant(it: &Happening) -> Option<&'static str> {
    Some(match (&it.detail, it.kind) {
        (Detail::Series(_), _) => "series",
        (Detail::Client(effect), _) => effect.as_str(),
        (Detail::Shutdown, _) => "shutdown",
        (Detail::AfterBoot, _) => "after-boot",
        (Detail::BeforeBoot, _) => "before-boot",
        (Detail::NoData, _) => "no-data",
        (Detail::Forced, _) => "forced",
        (Detail::Signal(_), _) => "killed",
        (Detail::Undated(_), _) => "undated-crash",
        (Detail::EndNotLogged, StoryKind::Start) => "start-without-stop",
        (Detail::EndNotLogged, _) => "silent-crash",
        (Detail::None, StoryKind::Warning) => "unknown-warning",
        (_, StoryKind::ClientErrors) if it.who != Who::Unknown => "client-on-host",
        _ => return None,
    })
}

fn values_of(group: &Group<'_>, facts: &Facts, words: &Words) -> Values {
    let details = || group.all.iter().map(|it| &it.detail);
    let value = match &group.first.detail {
        Detail::Message(id) | Detail::Undated(id) => {
            label(*id, group.first.kind, words).map(|it| ("what", it.to_owned()))
        }
        Detail::Series(kind) => {
            lookup(words.recorded.labels, kind).map(|it| ("what", it.to_owned()))
        }
        Detail::Signal(status) => {
            let name = status.raw().split_once('/').map(|(_, name)| format!("SIG{}", escape(name)));
            Some(("status", name.unwrap_or_else(|| status.escaped().to_string())))
        }
        Detail::Status(status) => Some(("status", status.escaped().to_string())),
        Detail::Leader(who) => who.key(facts).map(|key| ("name", short_name(&key))),
        Detail::Term(first) => match details().next_back() {
            Some(Detail::Term(last)) if last == first => Some(("term", first.to_string())),
            Some(Detail::Term(last)) if last > first => Some(("terms", format!("{first}–{last}"))),
            _ => None,
        },
        Detail::Name(_) => {
            let all = details()
                .filter_map(|it| if let Detail::Name(name) = it { Some(name) } else { None });
            Some(("name", names(&distinct(all), words)))
        }
        _ => None,
    };
    Values::from_iter(value)
}

/// Returns a few words for a message: its own, those of its topic, or else its explanation.
fn label(id: MessageId, kind: StoryKind, words: &Words) -> Option<&'static str> {
    let (own, message) = (&words.story, by_id(id)?);
    // A topic is too vague to be all that a row says of a warning.
    let of_topic = || lookup(own.topics, topic(message)).filter(|_| kind != StoryKind::Warning);
    let meaning = || words.message(id.as_str()).unwrap_or(message.means);
    Some(lookup(own.messages, id.as_str()).or_else(of_topic).unwrap_or_else(meaning))
}

/// Returns the topic that stands for a happening's message. All languages have the same keys.
pub(super) fn told_topic(it: &Happening) -> Option<&'static str> {
    let Detail::Message(id) = it.detail else { return None };
    if it.kind == StoryKind::Warning || lookup(EN.story.messages, id.as_str()).is_some() {
        return None;
    }
    Some(topic(by_id(id)?)).filter(|topic| lookup(EN.story.topics, topic).is_some())
}

fn lookup(table: &[(&str, &'static str)], key: &str) -> Option<&'static str> {
    table.iter().find(|(known, _)| *known == key).map(|(_, text)| *text)
}

/// Names the peers, or counts them if their names are too long.
fn peers(all: &[Untrusted], words: &Words) -> String {
    let names: Vec<String> = all.iter().map(short_name).collect();
    if names.len() > 1 && names.concat().len() > MAX_NAME_BYTES || names.len() > MAX_NAMES {
        return fill(words.story.peers, &Values::from([("n", names.len().to_string())]));
    }
    names.join(words.marks.item)
}

/// Drops the domain of a long host name.
fn short_name(key: &Untrusted) -> String {
    let name = key.raw();
    let is_host = |label: &&str| label.contains(char::is_alphabetic) && !name.contains(':');
    let label = name.split('.').next().filter(is_host).filter(|_| name.len() > MAX_NAME_BYTES);
    escape(label.unwrap_or(name)).to_string()
}

fn names(all: &[&Untrusted], words: &Words) -> String {
    let shown = if all.len() > MAX_NAMES { 1 } else { MAX_NAMES };
    let first: Vec<String> = all.iter().take(shown).map(|it| it.escaped().to_string()).collect();
    let mut values = Values::from([("names", first.join(words.marks.item))]);
    values.extend((all.len() > shown).then(|| ("n", (all.len() - shown).to_string())));
    fill(words.story.names, &values)
}

fn duration(micros: u64, words: &Words) -> String {
    match micros.saturating_add(500) / 1000 {
        millis @ ..1000 => {
            fill(words.story.millis, &Values::from([("n", millis.max(1).to_string())]))
        }
        _ => rules::span(SignedDuration::from_micros(micros.try_into().unwrap_or(i64::MAX)), words),
    }
}
