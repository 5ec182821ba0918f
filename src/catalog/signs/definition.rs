//! Signs: one observation each, whoever reports it, and what ends or excuses it.

use std::collections::BTreeMap;

use crate::catalog::{
    SignAt,
    table::{Entry, Mistake, Value, entries},
};

/// A kind of sign.
#[derive(Clone, Debug, Default)]
pub struct Kind {
    /// Its name.
    pub name: Box<str>,
    /// It speaks of health, or of nothing.
    pub is_good: bool,
    /// Why it may be ignored.
    pub why: Box<str>,
    /// It is a question whose answer is that nothing is wrong: the reason is the answer.
    pub is_question: bool,
    /// Any program says so: a line about another one than etcd does not count.
    pub is_anybodys: bool,
    /// All programs of a machine have that trouble.
    pub is_hosts: bool,
    /// A line that shows it says nothing else.
    pub is_whole: bool,
    /// Requests of clients are slow with it, or fail.
    pub is_felt: bool,
    /// Causes of a mere symptom, the likelier first.
    pub points_to: Vec<Box<str>>,
    /// Later signs that end it.
    pub over_by: Vec<SignAt>,
    /// Whoever meets it says so again within so many seconds, as long as it lasts. 0: not everybody does.
    pub repeats: u64,
    /// Once over, it is as if it had not been.
    pub is_forgiven: bool,
    /// Fewer than that are nothing where all members are healthy.
    pub mild: u64,
    /// Fewer lines than that are weather.
    pub least: u64,
    /// It is made of others: all of these,
    pub all_of: Vec<SignAt>,
    /// and none of these.
    pub none_of: Vec<SignAt>,
    /// What is dated of each of these happened within so many seconds. 0: at any time.
    pub within: u64,
    /// Signs that say less about the same thing.
    pub takes: Vec<SignAt>,
}

/// Reads the table of signs.
pub(crate) fn read(file: &str, text: &str) -> Result<Vec<Kind>, Mistake> {
    let all = entries(file, text).collect::<Result<Vec<_>, _>>()?;
    let mut names = BTreeMap::new();
    for entry in all.iter().filter(|entry| entry.key.is_empty()) {
        if names.insert(entry.section, names.len()).is_some() {
            return Err(entry.place.mistake(format!("a second sign `{}`", entry.section)));
        }
    }
    let mut kinds: Vec<Kind> = vec![Kind { least: 1, ..Kind::default() }; names.len()];
    for entry in &all {
        let kind = names.get(entry.section).and_then(|at| kinds.get_mut(*at));
        let kind = kind.ok_or_else(|| entry.place.mistake("no `[sign]` above"))?;
        kind.take(entry, &names)?;
    }
    Ok(kinds)
}

/// The places of signs, by their names.
pub(crate) fn names(kinds: &[Kind]) -> BTreeMap<&str, SignAt> {
    (0..).zip(kinds).map(|(at, kind)| (&*kind.name, at)).collect()
}

impl Kind {
    fn take(&mut self, entry: &Entry<'_>, names: &BTreeMap<&str, usize>) -> Result<(), Mistake> {
        let signs = |list: &[&str]| {
            let known = |name: &&str| {
                let at = names.get(name).and_then(|at| SignAt::try_from(*at).ok());
                at.ok_or_else(|| entry.place.mistake(format!("no sign is called `{name}`")))
            };
            list.iter().map(known).collect::<Result<Vec<SignAt>, _>>()
        };
        match (entry.key, &entry.value) {
            ("", _) => self.name = entry.section.into(),
            ("good", Value::Flag(flag)) => self.is_good = *flag,
            ("anybodys", Value::Flag(flag)) => self.is_anybodys = *flag,
            ("hosts", Value::Flag(flag)) => self.is_hosts = *flag,
            ("whole", Value::Flag(flag)) => self.is_whole = *flag,
            ("felt", Value::Flag(flag)) => self.is_felt = *flag,
            ("forgiven", Value::Flag(flag)) => self.is_forgiven = *flag,
            ("why", Value::Text(why)) => (self.why, self.is_good) = ((*why).into(), true),
            ("answer", Value::Text(why)) => (self.why, self.is_good, self.is_question) = ((*why).into(), true, true),
            ("mild", Value::Flag(true)) => self.mild = u64::MAX,
            ("mild", Value::Number(count)) => self.mild = *count as u64,
            ("repeats", Value::Number(seconds)) => self.repeats = *seconds as u64,
            ("within", Value::Number(seconds)) => self.within = *seconds as u64,
            ("least", Value::Number(count)) => self.least = *count as u64,
            ("points_to", Value::List(list)) => self.points_to = list.iter().map(|code| (*code).into()).collect(),
            ("over_by", Value::List(list)) => self.over_by = signs(list)?,
            ("all_of", Value::List(list)) => self.all_of = signs(list)?,
            ("none_of", Value::List(list)) => self.none_of = signs(list)?,
            ("takes", Value::List(list)) => self.takes = signs(list)?,
            (key, _) => return Err(entry.place.mistake(format!("a sign has no `{key}` like this"))),
        }
        Ok(())
    }
}
