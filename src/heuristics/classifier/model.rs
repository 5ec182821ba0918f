//! The classifier's model: the weight of each sign, idea and word for each cause.
//!
//! `classifier.tsv` holds the weights of a logistic regression over public reports with known
//! causes. `tests/daily/diagnoses/classifier/` trains them and measures their accuracy on held-out
//! reports.

use std::{
    borrow::Cow,
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
};

use crate::{
    catalog::table::{self, TableError},
    sort::StableSort,
};

/// Whether `text` is a classifier table, judging by its first column name.
pub(crate) fn is_table(text: &str) -> bool {
    table::columns(text).first() == Some(&"feature")
}

/// The table index of a feature: a word, `<an idea>` in prose, `[a sign]` or `[a sign over]`.
pub type FeatureId = u16;

/// The table index of a cause.
type CauseId = u8;

/// Minimum number of letters in a meaningful word.
const MIN_WORD_LEN: usize = 3;

/// Minimum number of known features needed to classify a report.
const MIN_FEATURES: usize = 3;

/// The name of the row with the intercepts, which apply to every report.
const INTERCEPT_ROW: &str = "*";

/// The weight of each feature for each cause, in hundredths. The build script compiles the built-in
/// table into a constant.
#[derive(Clone, Debug, Default)]
pub struct Classifier {
    /// The feature names, sorted and concatenated.
    pub(crate) names: Cow<'static, str>,
    pub(crate) features: Cow<'static, [Feature]>,
    /// The weights of the features, in the same order.
    pub(crate) weights: Cow<'static, [(CauseId, i16)]>,
    /// The causes, and how common each is.
    pub(crate) causes: Cow<'static, [(Cow<'static, str>, i16)]>,
}

/// The end offsets of a feature's name and weights. They start where those of the previous feature
/// end.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Feature {
    pub(crate) name_end: u32,
    pub(crate) weights_end: u32,
    /// The feature's rarity. Rare features are more informative.
    pub(crate) rarity: i16,
}

impl Classifier {
    /// Parses a table. Each row has a feature, its rarity, and `CODE=WEIGHT` for each cause it
    /// affects. If a feature has several rows, the last one wins.
    pub(crate) fn read(file: &str, text: &str) -> Result<Self, TableError> {
        let columns = table::columns(text);
        let (mut causes, mut rows) = (Vec::<(Cow<'static, str>, i16)>::new(), BTreeMap::new());
        for row in table::rows(file, text, &columns) {
            let row = row?;
            let number = |cell: &str| {
                cell.parse::<i16>()
                    .map_err(|_| row.place.mistake(format!("`{cell}` is no whole number")))
            };
            let is_any = row.get("feature") == INTERCEPT_ROW;
            let mut weights = Vec::new();
            for cell in row.get("causes").split(' ').filter(|cell| !cell.is_empty()) {
                let (code, weight) = cell
                    .split_once('=')
                    .ok_or_else(|| row.place.mistake(format!("`{cell}` is not CODE=WEIGHT")))?;
                let weight = number(weight)?;
                let known = causes.iter().position(|(known, _)| known == code);
                let at = known.unwrap_or(causes.len());
                let cause = CauseId::try_from(at)
                    .map_err(|_| row.place.mistake("there are too many causes"))?;
                if known.is_none() {
                    causes.push((code.to_owned().into(), 0));
                }
                match causes.get_mut(at).filter(|_| is_any) {
                    Some((_, common)) => *common = weight,
                    None => weights.push((cause, weight)),
                }
            }
            if !is_any {
                rows.insert(row.get("feature"), (number(row.get("rarity"))?, weights));
            }
            if rows.len() > usize::from(FeatureId::MAX) {
                return Err(row.place.mistake("there are too many features"));
            }
        }
        let (mut names, mut features, mut all) = (String::new(), Vec::new(), Vec::new());
        let end = |length: usize| u32::try_from(length).unwrap_or(u32::MAX);
        for (name, (rarity, weights)) in rows {
            names.push_str(name);
            all.extend(weights);
            features.push(Feature {
                name_end: end(names.len()),
                weights_end: end(all.len()),
                rarity,
            });
        }
        Ok(Self {
            names: names.into(),
            features: features.into(),
            weights: all.into(),
            causes: causes.into(),
        })
    }

    /// Returns a feature and the start offsets of its name and weights.
    fn row(&self, at: usize) -> Option<(&Feature, usize, usize)> {
        let before = at.checked_sub(1).and_then(|before| self.features.get(before));
        let begin = |end: fn(&Feature) -> u32| before.map_or(0, |before| end(before) as usize);
        Some((
            self.features.get(at)?,
            begin(|feature| feature.name_end),
            begin(|feature| feature.weights_end),
        ))
    }

    fn name(&self, at: usize) -> &str {
        let name = self
            .row(at)
            .and_then(|(feature, begin, _)| self.names.get(begin..feature.name_end as usize));
        name.unwrap_or_default()
    }

    /// Returns a feature's weights and rarity.
    fn weights(&self, feature: FeatureId) -> (&[(CauseId, i16)], f64) {
        let row = self.row(feature.into());
        let known = row.and_then(|(feature, _, begin)| {
            Some((
                self.weights.get(begin..feature.weights_end as usize)?,
                hundredths(feature.rarity),
            ))
        });
        known.unwrap_or_default()
    }

    /// Looks up a feature by name.
    pub fn feature(&self, name: &str) -> Option<FeatureId> {
        let (mut from, mut to) = (0, self.features.len());
        while from < to {
            let middle = from.midpoint(to);
            match self.name(middle).cmp(name) {
                Ordering::Less => from = middle + 1,
                Ordering::Equal => return middle.try_into().ok(),
                Ordering::Greater => to = middle,
            }
        }
        None
    }

    /// Returns a feature's largest absolute weight over all causes.
    pub fn max_weight(&self, feature: FeatureId) -> f64 {
        let (weights, _) = self.weights(feature);
        weights.iter().map(|(_, weight)| hundredths(*weight).abs()).fold(0.0, f64::max)
    }

    /// Returns a feature's weight for a cause.
    pub fn weight(&self, feature: FeatureId, code: &str) -> f64 {
        let (weights, _) = self.weights(feature);
        let is_it =
            |at: CauseId| self.causes.get(usize::from(at)).is_some_and(|(known, _)| known == code);
        weights.iter().filter(|(at, _)| is_it(*at)).map(|(_, weight)| hundredths(*weight)).sum()
    }

    /// Returns the probability of each cause, most likely first, or nothing if there are too few
    /// features.
    pub fn probabilities(&self, features: &BTreeSet<FeatureId>) -> Vec<(&str, f64)> {
        if features.len() < MIN_FEATURES {
            return Vec::new();
        }
        let rows: Vec<_> = features.iter().map(|feature| self.weights(*feature)).collect();
        // Normalize, so that a long report is not more certain just because it has more features.
        let length = rows
            .iter()
            .map(|(_, rarity)| rarity * rarity)
            .sum::<f64>()
            .sqrt()
            .max(f64::MIN_POSITIVE);
        let mut all: Vec<(&str, f64)> =
            self.causes.iter().map(|(code, common)| (&**code, hundredths(*common))).collect();
        for (cause, weight) in rows.iter().flat_map(|(weights, _)| *weights) {
            all.get_mut(usize::from(*cause))
                .into_iter()
                .for_each(|(_, sum)| *sum += hundredths(*weight) / length);
        }
        let most = all.iter().map(|(_, sum)| *sum).fold(f64::MIN, f64::max);
        all.iter_mut().for_each(|(_, sum)| *sum = portable_exp(*sum - most));
        let whole: f64 = all.iter().map(|(_, power)| power).sum();
        all.iter_mut().for_each(|(_, chance)| *chance /= whole);
        all.stable_sort_by(|a, b| b.1.total_cmp(&a.1).then(a.0.cmp(b.0)));
        all
    }
}

fn hundredths(number: i16) -> f64 {
    f64::from(number) / 100.0
}

/// Approximates e to the power of a non-positive number. Unlike `f64::exp`, multiplication gives
/// the same last digit on every machine.
fn portable_exp(exponent: f64) -> f64 {
    const HALVINGS: i32 = 12;
    let mut out = (1.0 + exponent / f64::from(1 << HALVINGS)).max(0.0);
    for _ in 0..HALVINGS {
        out *= out;
    }
    out
}

/// English suffixes removed by stemming, longest first.
const ENDINGS: [&str; 13] = [
    "ization", "ations", "ation", "ingly", "ings", "ing", "edly", "ies", "ied", "ed", "es", "s",
    "ly",
];

/// Removes a word's suffix, so that "expires" and "expired" match.
fn stem(word: &str) -> &str {
    let mut stems = ENDINGS.iter().filter_map(|ending| word.strip_suffix(ending));
    stems.find(|stem| stem.len() >= MIN_WORD_LEN).unwrap_or(word)
}

/// Splits a line into stemmed words (runs of letters). In scripts without spaces, each pair of
/// adjacent characters is a word.
pub fn words(line: &str) -> impl Iterator<Item = &str> {
    let is_border = |c: char| !c.is_alphabetic();
    line.split(is_border).flat_map(|run| {
        let is_dense = run.chars().next().is_some_and(is_cjk);
        let pairs = run.char_indices().zip(run.char_indices().skip(1)).filter(move |_| is_dense);
        let pair = |((start, _), (second, c)): ((usize, char), (usize, char))| {
            run.get(start..second + c.len_utf8())
        };
        let whole = Some(run).filter(|run| !is_dense && run.chars().count() >= MIN_WORD_LEN);
        pairs.filter_map(pair).chain(whole.map(stem))
    })
}

/// Whether `c` belongs to a script that is split into character pairs: Chinese, Japanese or Korean.
fn is_cjk(c: char) -> bool {
    matches!(c, '\u{3040}'..='\u{30ff}' | '\u{4e00}'..='\u{9fff}' | '\u{ac00}'..='\u{d7af}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_split_into_stems_and_cjk_pairs() {
        let words_of = |line: &'static str| words(line).collect::<Vec<_>>();
        assert_eq!(words_of("member-3 is a learner, v3.5.1"), ["member", "learner"]);
        assert_eq!(
            words_of("it expires, it expired: a used key"),
            ["expir", "expir", "used", "key"]
        );
        assert_eq!(words_of("etcd 磁盘已满"), ["etcd", "磁盘", "盘已", "已满"]);
    }

    #[test]
    fn weights_select_the_cause_and_too_few_features_select_none() {
        let words = ["alpha", "beta", "gamma", "delta", "epsilon", "zeta", "eta", "theta"];
        let rows =
            words.map(|word| format!("{word}\t100\tdisk.full=90 tls.expired=-10\n")).concat();
        let head = "feature\trarity\tcauses\n*\t0\tdisk.full=0 tls.expired=50\n";
        let table = Classifier::read("t", &format!("{head}{rows}")).expect("a table");
        let seen: BTreeSet<FeatureId> =
            words.iter().filter_map(|word| table.feature(word)).collect();
        let first = table
            .probabilities(&seen)
            .first()
            .map(|(code, chance)| ((*code).to_owned(), (chance * 100.0).round()));
        // e^(8 × 0.9 / √8) beside e^(0.5 - 8 × 0.1 / √8).
        assert_eq!(first, Some(("disk.full".to_owned(), 91.0)));
        assert_eq!(table.probabilities(&BTreeSet::from([1, 2])), []);
        assert_eq!(
            Classifier::read("t", "feature\trarity\tcauses\nalpha\t1\tdisk.full\n")
                .expect_err("a mistake")
                .line,
            2
        );
    }
}
