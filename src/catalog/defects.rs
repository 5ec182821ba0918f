//! Published etcd defects: the affected releases, preconditions, log texts, effect and remedy of
//! each.

use std::borrow::Cow;

use super::{
    SignId,
    signs::{
        definition::Kind,
        index::choose_words,
        pattern::{Strength, Text},
    },
    table::{self, Place, Row, TableError},
};

/// Major, minor and patch.
pub type Release = [u8; 3];

/// The kind of harm that a defect causes, worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Harm {
    /// An acknowledged write is lost.
    DataLoss,
    /// Members hold different data.
    Inconsistency,
    /// A member does not start.
    Start,
    /// A member stops.
    Crash,
    /// The upgrade to the next minor release fails.
    Upgrade,
    /// etcd rejects valid requests.
    Refusal,
    /// A client gets old data, or misses an event.
    StaleRead,
    /// A lease ends too early, too late or never.
    Lease,
    /// Memory or space is used up.
    Memory,
    /// etcd is slow.
    Cpu,
    /// Access control can be bypassed.
    Security,
}

const HARMS: &[(&str, Harm)] = &[
    ("data-loss", Harm::DataLoss),
    ("inconsistency", Harm::Inconsistency),
    ("start", Harm::Start),
    ("crash", Harm::Crash),
    ("upgrade", Harm::Upgrade),
    ("refusal", Harm::Refusal),
    ("stale-read", Harm::StaleRead),
    ("lease", Harm::Lease),
    ("memory", Harm::Memory),
    ("cpu", Harm::Cpu),
    ("security", Harm::Security),
];

/// A precondition of a defect: a feature that the cluster uses, or an event in its past.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Need {
    /// Authentication is enabled.
    Auth,
    /// Learners.
    Learner,
    /// Leases.
    Lease,
    /// Watches.
    Watch,
    /// TLS for clients.
    Tls,
    /// The cluster has a single member.
    Single,
    /// The cluster has, or had, more than one member.
    Several,
    /// A flag on the command line.
    Flag(Cow<'static, str>),
    /// A condition that evidence never shows, so only the defect's own sign reveals it.
    Rare,
    /// An event that can happen to any cluster. Evidence of it is required only if the sign is not
    /// unique to the defect.
    Event(Event),
}

/// An event that can happen to any cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// A process ended abruptly, or in the middle of its work.
    Crash,
    /// A regular stop.
    Stop,
    /// A defragmentation.
    Defrag,
    /// A member received a snapshot.
    Snapshot,
    /// A member was added.
    Addition,
    /// A member was removed.
    Removal,
}

const NEEDS: &[(&str, Need)] = &[
    ("auth", Need::Auth),
    ("learner", Need::Learner),
    ("lease", Need::Lease),
    ("watch", Need::Watch),
    ("tls", Need::Tls),
    ("single", Need::Single),
    ("several", Need::Several),
    ("rare", Need::Rare),
    ("crash", Need::Event(Event::Crash)),
    ("stop", Need::Event(Event::Stop)),
    ("defrag", Need::Event(Event::Defrag)),
    ("snapshot", Need::Event(Event::Snapshot)),
    ("member-added", Need::Event(Event::Addition)),
    ("removal", Need::Event(Event::Removal)),
];

/// A symptom that is derived from facts rather than from a log text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// Members hold different data.
    Differ,
    /// The database is damaged.
    Damage,
    /// A member's revision went back.
    Backwards,
    /// Two members of one list have the same name or address.
    Doubled,
    /// Voting members are still listed after `--force-new-cluster`.
    VotersLeft,
    /// Learners are still listed after `--force-new-cluster`.
    LearnersLeft,
    /// A voter of one member list is a learner in a later one.
    Demoted,
}

const STATES: &[(&str, State)] = &[
    ("(differ)", State::Differ),
    ("(damage)", State::Damage),
    ("(backwards)", State::Backwards),
    ("(doubled)", State::Doubled),
    ("(voters-left)", State::VotersLeft),
    ("(learners-left)", State::LearnersLeft),
    ("(demoted)", State::Demoted),
];

/// A published defect.
#[derive(Clone, Debug)]
pub struct Defect {
    /// The identifier of the defect.
    pub id: Cow<'static, str>,
    pub(crate) since: Cow<'static, [Release]>,
    pub(crate) fixed: Cow<'static, [Release]>,
    /// The kind of harm.
    pub harms: Harm,
    /// The preconditions, all of which must hold.
    pub needs: Cow<'static, [Need]>,
    /// The state that reveals the defect, together with its preconditions, when it has no log text.
    pub state: Option<State>,
    /// The sign that matches how users describe the defect, such as `[removed-return]`.
    pub reported_sign: Option<Cow<'static, str>>,
    /// The effect, in a sentence or two.
    pub harm: Cow<'static, str>,
    /// The remedy. `{fixed}` stands for the release to install.
    pub cure: Cow<'static, str>,
    /// Whether the remedy is an upgrade of the members, rather than a workaround or a newer tool.
    pub needs_upgrade: bool,
    /// The place where the defect was published.
    pub source: Cow<'static, str>,
}

/// A text that a defect prints, and whether the text is unique to it.
struct DefectText<'t> {
    text: &'t str,
    is_unique: bool,
}

/// A parsed row of a defect table, with its location.
struct DefectRow<'t> {
    defect: Defect,
    texts: Vec<DefectText<'t>>,
    place: Place<'t>,
}

impl Defect {
    /// Whether `release` has the defect: it is at or after the first affected release of its
    /// series, and before the fix.
    pub fn affects(&self, release: Release) -> bool {
        let since = self.since.iter().find(|since| is_same_series(**since, release));
        since.is_some_and(|since| release >= *since)
            && self.fixed_in(release).is_none_or(|fixed| release < fixed)
    }

    /// Returns the first fixed release in the series of `release`.
    pub fn fixed_in(&self, release: Release) -> Option<Release> {
        self.fixed.iter().copied().find(|fixed| is_same_series(*fixed, release))
    }

    /// Whether any release in the series of `release` has the defect.
    pub fn affects_series(&self, release: Release) -> bool {
        self.since.iter().any(|since| is_same_series(*since, release))
    }

    /// Whether the series of `release` is newer than every affected series.
    pub fn is_before(&self, release: Release) -> bool {
        !self.affects_series(release) && self.since.iter().all(|since| *since < release)
    }

    /// Returns the first fixed release of each series.
    pub fn fixed(&self) -> &[Release] {
        &self.fixed
    }
}

fn is_same_series(a: Release, b: Release) -> bool {
    a.iter().take(2).eq(b.iter().take(2))
}

/// Parses a version such as `3.5.1` or `v3.5.1-k3s1`. Returns `None` for a truncated version.
pub fn release(text: &str) -> Option<Release> {
    let mut parts = text.trim().trim_start_matches('v').splitn(3, '.');
    let number = |part: &str| part.split(|c: char| !c.is_ascii_digit()).next()?.parse::<u8>().ok();
    Some([number(parts.next()?)?, number(parts.next()?)?, number(parts.next()?)?])
}

/// Whether `text` has the columns of a defect table.
pub(crate) fn is_table(text: &str) -> bool {
    let columns = table::columns(text);
    ["id", "since", "harm"].iter().all(|name| columns.contains(name))
}

/// Adds a table's defects and their patterns. A defect with an existing id replaces the old one.
/// Each defect has one sign, numbered after those in `kinds`.
pub(crate) fn add(
    file: &str,
    table: &str,
    kinds: &[Kind],
    defects: &mut Vec<Defect>,
    patterns: &mut Vec<Text>,
) -> Result<(), TableError> {
    let columns = table::columns(table);
    let mut added: Vec<Text> = Vec::new();
    for DefectRow { defect, texts, place } in read(file, table, &columns)? {
        let is_unknown = |name: &&str| kinds.iter().all(|kind| kind.name != *name);
        if let Some(unknown) = defect.reported_sign.as_deref().filter(is_unknown) {
            return Err(place.mistake(format!("no sign is called `{unknown}`")));
        }
        let at = defects.iter().position(|known| known.id == defect.id).unwrap_or(defects.len());
        let sign = SignId::try_from(kinds.len() + at)
            .map_err(|_| place.mistake("there are too many defects"))?;
        match defects.get_mut(at) {
            Some(known) => {
                *known = defect;
                patterns.retain(|text| text.sign != sign);
                added.retain(|text| text.sign != sign);
            }
            None => defects.push(defect),
        }
        for DefectText { text, is_unique } in texts {
            let degree = if is_unique { Strength::Proves } else { Strength::Suggests };
            added.push(Text::read(sign, degree, text, place)?);
        }
    }
    choose_words(&mut added);
    patterns.extend(added);
    Ok(())
}

/// Parses the rows of a defect table that has the given columns.
fn read<'t>(
    file: &'t str,
    text: &'t str,
    columns: &'t [&'t str],
) -> Result<Vec<DefectRow<'t>>, TableError> {
    table::rows(file, text, columns).map(|row| defect(&row?)).collect()
}

fn defect<'t>(row: &Row<'t>) -> Result<DefectRow<'t>, TableError> {
    let place = row.place;
    let required = |name: &str| match row.get(name).trim() {
        "" => Err(place.mistake(format!("the column `{name}` is empty"))),
        value => Ok(value),
    };
    let releases = |name: &str| {
        let words = row.get(name).split(',').map(str::trim).filter(|word| !word.is_empty());
        let read = |word: &str| {
            release(word)
                .ok_or_else(|| place.mistake(format!("`{word}` is no release such as 3.5.1")))
        };
        words.map(read).collect::<Result<Cow<'static, [Release]>, TableError>>()
    };
    let (since, fixed) = (releases("since")?, releases("fixed")?);
    if since.is_empty() {
        return Err(place.mistake("the column `since` is empty"));
    }
    if let Some(wrong) = since
        .iter()
        .find(|since| fixed.iter().any(|fixed| is_same_series(*fixed, **since) && fixed <= *since))
    {
        return Err(place.mistake(format!(
            "it is mended in {} or before, where it begins",
            format_release(*wrong)
        )));
    }
    let harms = one_of(HARMS, required("kind")?, "kind", place)?;
    let need = |word: &str| match word.strip_prefix("flag:") {
        Some(flag) => Ok(Need::Flag(flag.trim_start_matches('-').to_owned().into())),
        None => one_of(NEEDS, word, "need", place),
    };
    let needs = row
        .get("needs")
        .split(',')
        .map(str::trim)
        .filter(|word| !word.is_empty())
        .map(need)
        .collect::<Result<_, _>>()?;
    let (mut state, mut sign_name) = (None, None);
    let mut defect_texts = Vec::new();
    for (column, is_unique_column) in [("signs", true), ("hints", false)] {
        for text in row.get(column).split(";;").map(str::trim).filter(|text| !text.is_empty()) {
            if text.starts_with('(') {
                state = Some(one_of(STATES, text, "state", place)?);
            } else if let Some(sign) =
                text.strip_prefix('[').and_then(|text| text.strip_suffix(']'))
            {
                sign_name = Some(sign.to_owned().into());
            } else {
                defect_texts.push(DefectText { text, is_unique: is_unique_column });
            }
        }
    }
    let owned = |name: &str| required(name).map(|cell| Cow::from(cell.to_owned()));
    let (id, harm, cure) = (owned("id")?, owned("harm")?, owned("cure")?);
    let needs_upgrade = match row.get("remedy").trim() {
        "" => false,
        word => one_of(&[("upgrade", true), ("other", false)], word, "remedy", place)?,
    };
    let source = row.get("source").to_owned().into();
    let defect = Defect {
        id,
        since,
        fixed,
        harms,
        needs,
        state,
        reported_sign: sign_name,
        harm,
        cure,
        needs_upgrade,
        source,
    };
    Ok(DefectRow { defect, texts: defect_texts, place })
}

fn one_of<T: Clone>(
    all: &[(&str, T)],
    word: &str,
    what: &str,
    place: Place<'_>,
) -> Result<T, TableError> {
    let found = all.iter().find(|(name, _)| *name == word).map(|(_, value)| value.clone());
    let names = || all.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(", ");
    found.ok_or_else(|| place.mistake(format!("the {what} `{word}` is none of {}", names())))
}

/// Formats a release as in `3.5.1`.
pub fn format_release(release: Release) -> String {
    let [major, minor, patch] = release;
    format!("{major}.{minor}.{patch}")
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAD: &str = "id\tsince\tfixed\tkind\tneeds\tsigns\thints\tharm\tcure\tsource\n";

    fn one(row: &str) -> Result<Defect, String> {
        let table = format!("{HEAD}{row}");
        read("site.tsv", &table, &table::columns(&table))
            .map(|mut rows| rows.remove(0).defect)
            .map_err(|error| error.to_string())
    }

    #[test]
    fn a_defect_affects_releases_from_its_first_until_its_fix() {
        let defect = one("a\t3.4.20,3.5.5\t3.5.6\tstart\t\t\t\tIt fails.\tUpgrade.").unwrap();
        let has = |text| defect.affects(release(text).unwrap());
        assert!(has("3.5.5") && has("3.4.45") && has("v3.4.20-k3s1"));
        assert!(!has("3.5.6") && !has("3.5.4") && !has("3.4.19") && !has("3.6.0"));
        assert_eq!([release("3.5"), release(""), release("new")], [None; 3]);
    }

    #[test]
    fn an_error_is_reported_with_its_line_number() {
        for (row, what) in [
            ("a\t3.5\t\tstart\t\t\t\tx\ty", "`3.5` is no release such as 3.5.1"),
            (
                "a\t3.5.1\t3.5.1\tstart\t\t\t\tx\ty",
                "it is mended in 3.5.1 or before, where it begins",
            ),
            ("a\t3.5.1\t\tstart\tluck\t\t\tx\ty", "the need `luck` is none of auth"),
            ("a\t3.5.1\t\tstart\t\t(moody)\t\tx\ty", "the state `(moody)` is none of (differ)"),
            ("a\t3.5.1\t\tstart\t\t\t\t\ty", "the column `harm` is empty"),
        ] {
            let message = one(row).unwrap_err();
            assert!(message.starts_with(&format!("site.tsv:2: {what}")), "{message}");
        }
    }
}
