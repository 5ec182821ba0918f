//! Generates constants from `phrases.toml` and `classifier.tsv`.

#![expect(dead_code, unreachable_pub, reason = "the program uses the rest of its code")]

#[path = "../src/heuristics/classifier/model.rs"]
mod model;
#[path = "../src/heuristics/prose/phrase_index.rs"]
mod phrase_index;
#[path = "../src/heuristics/prose/phrases.rs"]
mod phrases;
#[path = "../src/heuristics/prose/speech.rs"]
mod speech;

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
};

use model::{Classifier, Feature};
use phrases::Phrases;
use speech::{IdeaPattern, MANNERS, MAX_IDEAS, Manner, Speech, term};

use super::{
    catalog::{
        SignId,
        signs::{
            definition::{self, Kind},
            pattern::Strength,
        },
        table::TableError,
    },
    files::{read, write},
    literal::{Literal, by_debug, by_fields},
    sections::{Entry, Value, entries},
};

const CLASSIFIER: &str = "src/heuristics/classifier/classifier.tsv";
const PHRASES: &str = "src/heuristics/prose/phrases.toml";

by_debug!("": Feature);
by_fields!(Classifier: names, features, weights, causes);
by_fields!(Phrases: keys, starts, entries);
by_fields!(IdeaPattern: required, excluded, sign, degree);
by_fields!(Speech: phrases, names, states, worry, complaint_words, terms, statement_patterns, question_patterns);

pub(super) fn compile(kinds: &[Kind]) -> Result<(), TableError> {
    let classifier = Classifier::read(CLASSIFIER, &read(CLASSIFIER))?;
    let speech = read_speech(PHRASES, &read(PHRASES), &definition::names(kinds))?;
    let ideas: Vec<_> = speech.feature_names().map(|name| classifier.feature(&name)).collect();
    write("likeness.rs", &classifier.literal());
    write("speech.rs", &speech.literal());
    write("ideas.rs", &ideas.literal());
    Ok(())
}

fn read_speech(
    file: &str,
    text: &str,
    signs: &BTreeMap<&str, SignId>,
) -> Result<Speech, TableError> {
    let all = entries(file, text).collect::<Result<Vec<_>, _>>()?;
    let mut names: BTreeMap<&str, u16> = (0..).zip(MANNERS).map(|(at, name)| (name, at)).collect();
    let mut phrases = Vec::new();
    let mut states = 0..0;
    for section in ["manners", "things", "subjects", "states"] {
        states.start = u16::try_from(names.len()).unwrap_or(u16::MAX);
        for entry in all.iter().filter(|entry| entry.section == section && !entry.key.is_empty()) {
            let Value::Text(words) = entry.value else {
                return Err(entry.place.mistake("no words in quotation marks"));
            };
            let next = u16::try_from(names.len()).unwrap_or(u16::MAX);
            let idea = match section {
                "manners" => {
                    *names.get(entry.key).ok_or_else(|| entry.place.mistake("no such manner"))?
                }
                _ if names.insert(entry.key, next).is_some() => {
                    return Err(entry.place.mistake("a second idea of that name"));
                }
                _ if next >= MAX_IDEAS => {
                    return Err(entry.place.mistake("there are too many ideas"));
                }
                _ => next,
            };
            phrases.extend(words.split('|').map(|phrase| (phrase, idea)));
        }
    }
    states.end = u16::try_from(names.len()).unwrap_or(u16::MAX);
    let mut terms = Vec::new();
    let mut shown = |section: &str| {
        let entries = all.iter().filter(|entry| entry.section == section && !entry.key.is_empty());
        entries
            .map(|entry| parse_patterns(entry, &names, signs, &mut terms))
            .collect::<Result<Vec<_>, _>>()
            .map(|ways| ways.concat())
    };
    let (statements, asked) = (shown("told")?, shown("asked")?);
    let worry = names.get("worry").copied().unwrap_or(u16::MAX);
    let mut ideas: Vec<&str> = names.keys().copied().collect();
    ideas.sort_by_key(|name| names.get(*name).copied());
    Ok(Speech {
        complaint_words: complaint_words(&phrases).into(),
        phrases: Phrases::new(phrases.into_iter()),
        names: ideas.join(" ").into(),
        states,
        worry,
        terms: terms.into(),
        statement_patterns: statements.into(),
        question_patterns: asked.into(),
    })
}

/// Returns words of which each complaint contains at least one.
fn complaint_words(phrases: &[(&str, u16)]) -> Vec<Cow<'static, str>> {
    let complaints = phrases.iter().filter(|(_, idea)| *idea == Manner::Complains as u16);
    let words: BTreeSet<&str> = complaints
        .filter_map(|(phrase, _)| phrase.split([' ', '*', '#']).max_by_key(|word| word.len()))
        .collect();
    words.into_iter().map(|word| word.to_owned().into()).collect()
}

/// Parses the idea patterns of one sign, and appends their terms.
fn parse_patterns(
    entry: &Entry<'_>,
    names: &BTreeMap<&str, u16>,
    signs: &BTreeMap<&str, SignId>,
    terms: &mut Vec<u16>,
) -> Result<Vec<IdeaPattern>, TableError> {
    let sign = *signs
        .get(entry.key)
        .ok_or_else(|| entry.place.mistake(format!("no sign is called `{}`", entry.key)))?;
    let Value::List(ways) = &entry.value else {
        return Err(entry.place.mistake("no list of ideas"));
    };
    let way = |together: &&str| {
        let (ideas, degree) = match together.strip_suffix(" ?") {
            Some(ideas) => (ideas, Strength::Weak),
            None => (*together, Strength::Suggests),
        };
        let (mut required, mut excluded) = (BTreeSet::<u16>::new(), BTreeSet::new());
        for name in ideas.split(' ') {
            let (name, set) =
                name.strip_prefix('!').map_or((name, &mut required), |name| (name, &mut excluded));
            let (idea, is_denied) =
                name.strip_prefix('-').map_or((name, false), |idea| (idea, true));
            let idea = names
                .get(idea)
                .ok_or_else(|| entry.place.mistake(format!("no idea is called `{idea}`")))?;
            set.insert(term(*idea, is_denied));
        }
        let offset = |at: usize| {
            u16::try_from(at).map_err(|_| entry.place.mistake("there are too many patterns"))
        };
        let start = offset(terms.len())?;
        terms.extend(required);
        let middle = offset(terms.len())?;
        terms.extend(excluded);
        let end = offset(terms.len())?;
        Ok(IdeaPattern { required: start..middle, excluded: middle..end, sign, degree })
    };
    ways.iter().map(way).collect()
}
