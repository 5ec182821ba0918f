//! Parses the definitions of the signs in `signs.toml`.

use std::{borrow::Cow, collections::BTreeMap};

use super::{
    catalog::{SignId, signs::definition::Kind, table::TableError},
    sections::{Entry, Value, entries},
};

/// Reads the table of signs.
pub(super) fn read(file: &str, text: &str) -> Result<Vec<Kind>, TableError> {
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
            list.iter().map(known).collect::<Result<Cow<'static, [SignId]>, _>>()
        };
        match (entry.key, &entry.value) {
            ("", _) => self.name = entry.section.to_owned().into(),
            ("good", Value::Flag(flag)) => self.is_good = *flag,
            ("anybodys", Value::Flag(flag)) => self.is_generic_error = *flag,
            ("hosts", Value::Flag(flag)) => self.is_host_wide = *flag,
            ("whole", Value::Flag(flag)) => self.is_whole = *flag,
            ("felt", Value::Flag(flag)) => self.affects_clients = *flag,
            ("forgiven", Value::Flag(flag)) => self.is_forgiven = *flag,
            ("why", Value::Text(why)) => {
                (self.why, self.is_good) = ((*why).to_owned().into(), true)
            }
            ("answer", Value::Text(why)) => {
                (self.why, self.is_good, self.is_question) = ((*why).to_owned().into(), true, true)
            }
            ("mild", Value::Flag(true)) => self.mild = u64::MAX,
            ("mild", Value::Number(count)) => self.mild = *count as u64,
            ("repeats", Value::Number(seconds)) => self.repeats = *seconds as u64,
            ("within", Value::Number(seconds)) => self.within = *seconds as u64,
            ("least", Value::Number(count)) => self.min_lines = *count as u64,
            ("points_to", Value::List(list)) => {
                self.points_to = list.iter().map(|code| Cow::Owned((*code).to_owned())).collect()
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
