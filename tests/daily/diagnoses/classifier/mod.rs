//! Trains `src/heuristics/classifier/classifier.tsv` on reports with known causes. Training is
//! incremental: it starts from the current table.
//!
//! To rewrite the table, run `ETCD_TRIAGE_REPORTS=PLACE:… cargo test --release --test daily
//! diagnoses::classifier -- --nocapture`. Each `PLACE` is a folder or a table.
//!
//! A folder has one subfolder per report, with the texts in `input/` and the code of the cause as
//! `primary` in `expected.toml`. `accept` may list further correct codes.
//!
//! A table has the columns of those in `tests/daily/diagnoses/classifier/written/`: code, accepted
//! codes, and the text with ` / ` for a line break. Its reports are assumed to be written by a
//! model.

#![expect(
    clippy::disallowed_methods,
    reason = "a test of files reads and writes them, where the environment asks for it"
)]
#![expect(
    clippy::disallowed_macros,
    reason = "who learns a table wants to know how often it is right"
)]

mod regression;

use std::{
    collections::{BTreeMap, BTreeSet},
    env, fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use regression::{CurrentTable, Model, Report};

use etcd_triage::{
    analyze::read_with,
    bundle::{Input, Limits},
    catalog::normalize_line,
    heuristics::{Knowledge, ReportFeatures, words},
    rules::RULES,
};

/// The minimum number of reports that must contain a word. Rarer words are names or noise.
const MIN_REPORTS_PER_WORD: usize = 2;

/// The maximum number of bytes per text that are searched for words. Written fault descriptions are
/// shorter.
const MAX_TEXT_BYTES: usize = 50_000;

/// The number of cross-validation folds.
const FOLDS: usize = 6;

/// The weight of a model-written report, relative to a real one.
const SYNTHETIC_REPORT_WEIGHT: f64 = 0.3;

const TABLE_HEADER: &str = "\
# What speaks for each cause, learned by tests/daily/diagnoses/classifier from reports. A model decided which cause each has: of a public one from the end of its thread.
feature\trarity\tcauses
";

fn table_path() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("src/heuristics/classifier/classifier.tsv")
}

/// A user's report and its known cause.
struct LabeledReport {
    files: Vec<(String, Vec<u8>)>,
    cause: String,
    accepted: Vec<String>,
    weight: f64,
}

/// Reads all reports from a folder or a table.
fn read_reports(place: &Path) -> Vec<LabeledReport> {
    if place.is_file() {
        let rows = fs::read_to_string(place).expect("a table of reports");
        let row = |line: &str| {
            let mut cells = line.splitn(3, '\t');
            let mut cell = || cells.next().expect("three columns").to_owned();
            let (cause, accepted) = (
                cell(),
                cell().split(' ').filter(|code| !code.is_empty()).map(str::to_owned).collect(),
            );
            LabeledReport {
                files: vec![("ticket.txt".into(), cell().replace(" / ", "\n").into_bytes())],
                cause,
                accepted,
                weight: SYNTHETIC_REPORT_WEIGHT,
            }
        };
        return rows.lines().map(row).collect();
    }
    let mut folders: Vec<PathBuf> = fs::read_dir(place)
        .expect("a folder")
        .map(|entry| entry.expect("an entry").path())
        .collect();
    folders.sort();
    folders.iter().filter_map(|folder| read_report_folder(folder)).collect()
}

fn read_report_folder(folder: &Path) -> Option<LabeledReport> {
    let expected: toml::Table = fs::read_to_string(folder.join("expected.toml"))
        .ok()?
        .parse()
        .expect("expected.toml is TOML");
    let cause = expected.get("primary")?.as_str()?.to_owned();
    let accepted = expected.get("accept").and_then(toml::Value::as_array).into_iter().flatten();
    let accepted = accepted
        .filter_map(|code| Some(code.as_str()?.to_owned()))
        .filter(|code| *code != cause)
        .collect();
    let input = folder.join("input");
    Some(LabeledReport {
        files: if input.is_dir() { texts(&input, "") } else { return None },
        cause,
        accepted,
        weight: 1.0,
    })
}

/// Reads all files under `folder`, recursively, with their relative paths.
fn texts(folder: &Path, below: &str) -> Vec<(String, Vec<u8>)> {
    let mut entries: Vec<_> =
        fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("an entry")).collect();
    entries.sort_by_key(fs::DirEntry::file_name);
    let read = |entry: fs::DirEntry| {
        let (path, name) =
            (entry.path(), format!("{below}{}", entry.file_name().to_string_lossy()));
        if path.is_dir() {
            texts(&path, &format!("{name}/"))
        } else {
            vec![(name, fs::read(path).expect("a text"))]
        }
    };
    entries.into_iter().flat_map(read).collect()
}

/// Returns the names of all features in the reports or the current table, and a `Knowledge` that
/// has these features without weights.
fn vocabulary(reports: &[LabeledReport], present: &CurrentTable) -> (Vec<String>, Arc<Knowledge>) {
    let known = Knowledge::built_in();
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for (_, bytes) in reports.iter().flat_map(|report| &report.files) {
        let text =
            String::from_utf8_lossy(bytes.get(..MAX_TEXT_BYTES).unwrap_or(bytes)).into_owned();
        let all: BTreeSet<String> = text
            .lines()
            .flat_map(|line| words(&normalize_line(line)).map(str::to_owned).collect::<Vec<_>>())
            .collect();
        all.into_iter().for_each(|word| *counts.entry(word).or_default() += 1);
    }
    let of_words = counts
        .into_iter()
        .filter(|(_, count)| *count >= MIN_REPORTS_PER_WORD)
        .map(|(word, _)| word);
    let of_signs = known
        .kinds
        .iter()
        .flat_map(|kind| [format!("[{}]", kind.name), format!("[{} over]", kind.name)]);
    let all = of_signs.chain(known.ideas()).chain(of_words).chain(present.rows.keys().cloned());
    let names: Vec<String> = all.collect::<BTreeSet<_>>().into_iter().collect();
    let rows: String = names.iter().map(|name| format!("{name}\t0\t\n")).collect();
    let known = known.with("classifier.tsv", &format!("{TABLE_HEADER}{rows}")).expect("a table");
    (names, Arc::new(known))
}

fn extract_features(labeled: LabeledReport, knowledge: &Arc<Knowledge>) -> Option<Report> {
    let evidence =
        read_with(&[Input::Memory(labeled.files)], &Limits::default(), knowledge).ok()?;
    let features =
        ReportFeatures::extract(&evidence.heard, &evidence.facts, knowledge)?.features().clone();
    Some(Report {
        features,
        cause: labeled.cause,
        accepted: labeled.accepted,
        weight: labeled.weight,
    })
}

/// Reads the current table: each feature's rarity and weights, and each cause's bias.
fn read_current_table() -> CurrentTable {
    let text = fs::read_to_string(table_path()).expect("the table is there");
    let number = |cell: &str| cell.parse::<f64>().expect("a number") / 100.0;
    let mut out = CurrentTable::default();
    for line in text.lines().filter(|line| !line.starts_with('#')).skip(1) {
        let mut cells = line.split('\t');
        let mut cell = || cells.next().expect("three cells a row");
        let (name, rarity, weights) = (cell(), cell(), cell());
        let weights = weights.split(' ').filter_map(|cell| cell.split_once('='));
        let weights: BTreeMap<String, f64> =
            weights.map(|(cause, weight)| (cause.to_owned(), number(weight))).collect();
        if name == "*" {
            out.biases = weights;
        } else {
            out.rows.insert(name.to_owned(), (number(rarity), weights));
        }
    }
    out
}

/// Formats the trained model as the contents of `classifier.tsv`.
fn format_table(learned: &Model, names: &[String]) -> String {
    let hundredths = |weight: f64| (weight * 100.0).round() as i64;
    let cells = |weights: &[f64]| {
        let cells = learned.causes.iter().zip(weights).filter(|(_, weight)| **weight != 0.0);
        cells
            .map(|(cause, weight)| format!("{cause}={}", hundredths(*weight)))
            .collect::<Vec<_>>()
            .join(" ")
    };
    let rows = names
        .iter()
        .zip(&learned.rarity)
        .zip(&learned.weights)
        .filter(|(_, weights)| weights.iter().any(|weight| *weight != 0.0));
    let mut rows: Vec<String> = rows
        .map(|((name, rarity), weights)| {
            format!("{name}\t{}\t{}\n", hundredths(*rarity), cells(weights))
        })
        .collect();
    rows.sort();
    format!("{TABLE_HEADER}*\t0\t{}\n{}", cells(&learned.biases), rows.concat())
}

/// Cross-validates. Returns how many reports have a correct cause ranked first, and how many among
/// the first three.
fn cross_validate(reports: &[Report], names: &[String], present: &CurrentTable) -> (usize, usize) {
    let (mut first, mut among) = (0, 0);
    for part in 0..FOLDS {
        let (held_out, others): (Vec<_>, Vec<_>) =
            reports.iter().enumerate().partition(|(at, _)| at % FOLDS == part);
        let learned = Model::train(
            &others.into_iter().map(|(_, report)| report).collect::<Vec<_>>(),
            names,
            present,
        );
        let known = Knowledge::built_in()
            .with("classifier.tsv", &format_table(&learned, names))
            .expect("a table");
        for (_, report) in held_out {
            let features = report
                .features
                .iter()
                .filter_map(|at| known.classifier.feature(names.get(usize::from(*at))?))
                .collect();
            let is_right = |(code, _): &(&str, f64)| {
                *code == report.cause || report.accepted.iter().any(|accepted| accepted == code)
            };
            let chances = known.classifier.probabilities(&features);
            first += usize::from(chances.iter().take(1).any(is_right));
            among += usize::from(chances.iter().take(3).any(is_right));
        }
    }
    (first, among)
}

#[test]
#[ignore = "needs ETCD_TRIAGE_REPORTS, which names the reports; this rewrites the table"]
fn the_table_is_learned() {
    let folders = env::var("ETCD_TRIAGE_REPORTS").expect("ETCD_TRIAGE_REPORTS names the reports");
    let all: Vec<LabeledReport> =
        folders.split(':').flat_map(|place| read_reports(Path::new(place))).collect();
    let present = read_current_table();
    let (names, knowledge) = vocabulary(&all, &present);
    let reports: Vec<Report> =
        all.into_iter().filter_map(|labeled| extract_features(labeled, &knowledge)).collect();
    let (first, among) = cross_validate(&reports, &names, &present);
    println!(
        "{} reports; learned from others, the first cause is right for {first}, one of the first three for {among}",
        reports.len()
    );
    let learned = Model::train(&reports.iter().collect::<Vec<_>>(), &names, &present);
    fs::write(table_path(), format_table(&learned, &names)).expect("the table can be written");
}

#[test]
fn the_features_of_the_table_are_sorted() {
    let text = fs::read_to_string(table_path()).expect("the table is there");
    let names: Vec<&str> =
        text.lines().skip(3).filter_map(|line| Some(line.split_once('\t')?.0)).collect();
    assert!(names.len() > 1000 && names.is_sorted(), "{} features", names.len());
}

/// The cases on the rule pages serve as a test set: they are short reports that were not used for
/// training.
#[test]
#[ignore = "slow: tests/run runs it"]
fn one_of_the_first_three_causes_is_right_for_most_cases_of_the_rules_pages() {
    let knowledge = Knowledge::built_in();
    let (mut right, mut all) = (0, 0);
    for entry in RULES {
        for case in entry.cases().into_iter().filter(|case| case.kind == "fires") {
            let files = case
                .files
                .into_iter()
                .map(|(path, content)| (path, content.into_bytes()))
                .collect();
            let evidence = read_with(&[Input::Memory(files)], &Limits::default(), &knowledge)
                .expect("a case can be read");
            let Some(similar) =
                ReportFeatures::extract(&evidence.heard, &evidence.facts, &knowledge)
            else {
                continue;
            };
            let causes: Vec<&str> = similar
                .probabilities()
                .into_iter()
                .take(3)
                .map(|(code, _)| code.as_str())
                .collect();
            all += usize::from(!causes.is_empty());
            right += usize::from(causes.contains(&entry.code.as_str()));
        }
    }
    assert!(right * 10 > all * 6 && all > 100, "{right} of {all}");
}
