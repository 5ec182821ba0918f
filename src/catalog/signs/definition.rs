//! Sign definitions. A sign is one symptom, whichever program reports it, with the conditions that
//! end or excuse it.

use std::collections::BTreeMap;

use crate::catalog::{
    SignId,
    table::{Entry, TableError, Value, entries},
};

/// The definition of a sign.
#[derive(Clone, Debug, Default)]
pub struct Kind {
    /// The name of the sign.
    pub name: Box<str>,
    /// Whether the sign indicates health or is harmless.
    pub is_good: bool,
    /// The reason why the sign can be ignored.
    pub why: Box<str>,
    /// Whether the sign is a user's question about something harmless. `why` holds the answer.
    pub is_question: bool,
    /// Whether any program can print this error. If so, only lines about etcd count.
    pub is_generic_error: bool,
    /// Whether the problem affects every program on the host.
    pub is_host_wide: bool,
    /// Whether a line with this sign shows no other sign.
    pub is_whole: bool,
    /// Whether client requests are slow or fail while the sign is present.
    pub affects_clients: bool,
    /// For a mere symptom, the possible causes, most likely first.
    pub points_to: Vec<Box<str>>,
    /// Signs that end this one when they occur later.
    pub over_by: Vec<SignId>,
    /// While the problem lasts, it is logged again within this many seconds. 0 means that it may
    /// not repeat.
    pub repeats: u64,
    /// Whether the sign is ignored once it is over.
    pub is_forgiven: bool,
    /// Fewer occurrences than this are ignored if all members are healthy.
    pub mild: u64,
    /// Minimum number of lines; fewer are noise.
    pub min_lines: u64,
    /// For a composite sign, the signs that must all be present.
    pub all_of: Vec<SignId>,
    /// For a composite sign, the signs that must be absent.
    pub none_of: Vec<SignId>,
    /// The time window in seconds for the dated occurrences of the component signs. 0 means no
    /// limit.
    pub within: u64,
    /// Less specific signs of the same problem, which this one supersedes.
    pub takes: Vec<SignId>,
}

/// Reads the table of signs.
pub(crate) fn read(file: &str, text: &str) -> Result<Vec<Kind>, TableError> {
    let all = entries(file, text).collect::<Result<Vec<_>, _>>()?;
    let mut names = BTreeMap::new();
    for entry in all.iter().filter(|entry| entry.key.is_empty()) {
        if names.insert(entry.section, names.len()).is_some() {
            return Err(entry.place.mistake(format!("a second sign `{}`", entry.section)));
        }
    }
    let mut kinds: Vec<Kind> = vec![Kind { min_lines: 1, ..Kind::default() }; names.len()];
    for entry in &all {
        let kind = names.get(entry.section).and_then(|at| kinds.get_mut(*at));
        let kind = kind.ok_or_else(|| entry.place.mistake("no `[sign]` above"))?;
        kind.apply_entry(entry, &names)?;
    }
    Ok(kinds)
}

/// Returns the id of each sign by name.
pub(crate) fn names(kinds: &[Kind]) -> BTreeMap<&str, SignId> {
    (0..).zip(kinds).map(|(at, kind)| (&*kind.name, at)).collect()
}

impl Kind {
    fn apply_entry(
        &mut self,
        entry: &Entry<'_>,
        names: &BTreeMap<&str, usize>,
    ) -> Result<(), TableError> {
        let signs = |list: &[&str]| {
            let known = |name: &&str| {
                let at = names.get(name).and_then(|at| SignId::try_from(*at).ok());
                at.ok_or_else(|| entry.place.mistake(format!("no sign is called `{name}`")))
            };
            list.iter().map(known).collect::<Result<Vec<SignId>, _>>()
        };
        match (entry.key, &entry.value) {
            ("", _) => self.name = entry.section.into(),
            ("good", Value::Flag(flag)) => self.is_good = *flag,
            ("anybodys", Value::Flag(flag)) => self.is_generic_error = *flag,
            ("hosts", Value::Flag(flag)) => self.is_host_wide = *flag,
            ("whole", Value::Flag(flag)) => self.is_whole = *flag,
            ("felt", Value::Flag(flag)) => self.affects_clients = *flag,
            ("forgiven", Value::Flag(flag)) => self.is_forgiven = *flag,
            ("why", Value::Text(why)) => (self.why, self.is_good) = ((*why).into(), true),
            ("answer", Value::Text(why)) => {
                (self.why, self.is_good, self.is_question) = ((*why).into(), true, true)
            }
            ("mild", Value::Flag(true)) => self.mild = u64::MAX,
            ("mild", Value::Number(count)) => self.mild = *count as u64,
            ("repeats", Value::Number(seconds)) => self.repeats = *seconds as u64,
            ("within", Value::Number(seconds)) => self.within = *seconds as u64,
            ("least", Value::Number(count)) => self.min_lines = *count as u64,
            ("points_to", Value::List(list)) => {
                self.points_to = list.iter().map(|code| (*code).into()).collect()
            }
            ("over_by", Value::List(list)) => self.over_by = signs(list)?,
            ("all_of", Value::List(list)) => self.all_of = signs(list)?,
            ("none_of", Value::List(list)) => self.none_of = signs(list)?,
            ("takes", Value::List(list)) => self.takes = signs(list)?,
            (key, _) => {
                return Err(entry.place.mistake(format!("a sign has no `{key}` like this")));
            }
        }
        Ok(())
    }
}
