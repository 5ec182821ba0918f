//! Checks that a recording gets the same diagnosis in other projects' bundle formats as in ours.

#![expect(clippy::disallowed_methods, reason = "recordings are read from `fixtures/`")]
#![expect(
    clippy::unwrap_used,
    clippy::indexing_slicing,
    reason = "what fails here fails the test, with its place"
)]

mod answers;
mod asked;
mod counts;
mod forms;
mod jq;
mod kubespray;
mod lost;
mod one_text;
mod orders;
mod packed;
#[path = "../support/program.rs"]
mod program;
#[path = "../support/recorded.rs"]
mod recorded;
mod recording;
mod reported;
mod stored;
mod table;
mod traps;

use std::{collections::BTreeSet, env, fs, thread};

use asked::{Answer, analyze_inputs};
use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::{Diagnosis, Finding, Severity},
    words::EN,
};
use forms::{FORMS, Form};
use lost::{Losses, Lost};
use recording::{Files, Recording};
use table::{Shown, Table};

fn recordings() -> Vec<String> {
    let names = fs::read_dir("fixtures")
        .unwrap()
        .map(|entry| entry.unwrap().file_name().to_string_lossy().into_owned());
    let mut names: Vec<String> = names.filter(|name| name.starts_with("lab-")).collect();
    names.sort();
    names
}

fn diagnose(inputs: Vec<Files>) -> Diagnosis {
    let inputs: Vec<Input> = inputs.into_iter().map(Input::Memory).collect();
    analyze::analyze(&inputs, &Limits::default(), &EN).unwrap()
}

/// Returns the code, members and count of each finding above info. The count is omitted for a
/// symptom that a cause explains.
fn finding_keys(diagnosis: &Diagnosis) -> BTreeSet<(String, Vec<String>, Option<u64>)> {
    let of = |f: &Finding| {
        let members = f.members.iter().map(|member| member.raw().to_owned()).collect();
        (f.code.to_string(), members, f.count.filter(|_| f.explained_by.is_none()))
    };
    diagnosis.findings.iter().filter(|finding| finding.severity > Severity::Info).map(of).collect()
}

/// Compares a form's diagnosis with the native one. Additional symptoms that a cause explains do
/// not count as a difference.
fn shown(native: &Answer, form: &Answer) -> Shown {
    let is_same = native.primary == form.primary
        && native.also == form.also
        && native.findings.is_subset(&form.findings)
        && form
            .findings
            .difference(&native.findings)
            .all(|(code, ..)| form.accounted.contains(code));
    if is_same {
        Shown::Same
    } else if form.primary == native.primary
        || form.findings.iter().any(|(code, ..)| Some(code) == native.primary.as_ref())
    {
        Shown::Otherwise
    } else {
        Shown::Not
    }
}

/// Moves the files into per-node folders as in our own layout, under names that do not reveal the
/// form.
fn neutral_layout(recording: &Recording, inputs: &[Files]) -> Files {
    let is_one_each = inputs.len() == recording.nodes.len();
    let mut all: Vec<_> = inputs
        .iter()
        .enumerate()
        .flat_map(|(at, input)| input.iter().map(move |(path, bytes)| (at, path, bytes)))
        .collect();
    // Keep the order in which the form's own paths are read.
    all.sort_by_key(|(at, path, _)| (*at, path.as_str()));
    let flat = |(n, (at, path, bytes)): (usize, (usize, &String, &Vec<u8>))| {
        let named = recording.nodes.iter().find(|node| path.contains(&node.name));
        let node = named.or_else(|| recording.nodes.get(at).filter(|_| is_one_each));
        let folder = node.map_or("asked".to_owned(), |node| format!("nodes/{}", node.name));
        let name = path.rsplit('/').next().unwrap();
        let name = recording
            .nodes
            .iter()
            .fold(name.to_owned(), |name, node| name.replace(&node.name, "x"));
        let before = if path.contains("previous") { ".previous" } else { "" };
        (format!("{n:04}/{folder}/{name}{before}"), bytes.clone())
    };
    all.into_iter().enumerate().map(flat).collect()
}

/// Returns what a form loses of a recording, or an error. Searches for the missing artifacts unless
/// `known` still applies.
fn check_form(
    recording: &Recording,
    native: &Answer,
    form: &Form,
    known: Option<&Lost>,
) -> Result<Option<Lost>, String> {
    let inputs = (form.make)(recording);
    if inputs.is_empty() {
        return Ok(None);
    }
    let files = neutral_layout(recording, &inputs);
    let flat = analyze_inputs(std::slice::from_ref(&files));
    let got = analyze_inputs(&inputs);
    if got.layout != form.layout {
        return Err(format!("is taken for {}", got.layout));
    }
    if flat.findings != got.findings || flat.primary != got.primary {
        return Err(format!("the layout changes findings: {flat:?}, in the form {got:?}"));
    }
    let shown = shown(native, &got);
    if shown == Shown::Same {
        return Ok(None);
    }
    let known = known.map(|lost| lost.wants.clone());
    let holds =
        |wants: &String| wants == "all" || lost::brings_back(recording, native, &files, wants);
    let wants = known.filter(holds).unwrap_or_else(|| lost::wants(recording, native, &files));
    let code = native.primary.clone().unwrap_or_else(|| "nothing".to_owned());
    Ok(Some(Lost { shown, code, wants }))
}

/// The names of a form and a recording, and the result of checking them.
type FormResult = ((String, String), Result<Option<Lost>, String>);

/// Each run checks every nth recording. `ETCD_TRIAGE_ALL` checks all of them, which takes minutes.
const STEP: usize = 37;

#[test]
fn a_recording_in_each_form_has_the_diagnosis_of_our_own_form_or_it_is_known_what_the_form_lacks() {
    let all = env::var_os("ETCD_TRIAGE_ALL").is_some();
    let only = env::var("ETCD_TRIAGE_ONLY").unwrap_or_default();
    let names = recordings().into_iter().filter(|name| name.contains(&only));
    let names: Vec<String> = names.step_by(if all { 1 } else { STEP }).collect();
    let workers = thread::available_parallelism().map_or(1, usize::from);
    let known = lost::known();
    let of = |name: &String| -> Vec<FormResult> {
        let recording = Recording::read(name);
        let native = analyze_inputs(std::slice::from_ref(&recording.native));
        let key = |form: &Form| (form.name.to_owned(), name.clone());
        FORMS
            .iter()
            .map(|form| (key(form), check_form(&recording, &native, form, known.get(&key(form)))))
            .collect()
    };
    let held: Vec<FormResult> = thread::scope(|scope| {
        let part =
            |n: usize| names.iter().skip(n).step_by(workers).flat_map(of).collect::<Vec<_>>();
        let started: Vec<_> = (0..workers).map(|n| scope.spawn(move || part(n))).collect();
        started.into_iter().flat_map(|worker| worker.join().unwrap()).collect()
    });
    let (mut found, mut wrong) = (Losses::new(), Vec::new());
    for ((form, name), result) in held {
        match result {
            Ok(None) => {}
            Ok(Some(lost)) => drop(found.insert((form, name), lost)),
            Err(why) => wrong.push(format!("{name} as {form}: {why}")),
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    if all && env::var_os("ETCD_TRIAGE_WRITE").is_some() {
        lost::write(&found);
        table::write(
            &lost::by_code(&found),
            &FORMS.iter().map(|form| form.name).collect::<Vec<_>>(),
        );
    }
    let known: Losses =
        lost::known().into_iter().filter(|((_, name), _)| names.contains(name)).collect();
    let differ = |key: &&(String, String)| found.get(*key) != known.get(*key);
    let wrong: Vec<String> = found
        .keys()
        .chain(known.keys())
        .filter(differ)
        .map(|key| format!("{key:?}: {:?}, and lost.tsv says {:?}", found.get(key), known.get(key)))
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_page_says_of_each_form_what_is_lost_of_any_recording() {
    let rows = |table: &Table| -> BTreeSet<(String, Shown, String)> {
        let rows = table
            .iter()
            .flat_map(|(form, row)| row.iter().map(move |(shown, codes)| (form, shown, codes)));
        rows.flat_map(|(form, shown, codes)| {
            codes.iter().map(move |code| (form.clone(), *shown, code.clone()))
        })
        .collect()
    };
    let (known, page) = (rows(&lost::by_code(&lost::known())), rows(&table::read_page()));
    let missing: Vec<_> = known.difference(&page).collect();
    assert!(missing.is_empty(), "benches/foreign-bundles.md does not say: {missing:#?}");
    let stale: Vec<_> = page.difference(&known).collect();
    assert!(stale.is_empty(), "benches/foreign-bundles.md says, and it is not so: {stale:#?}");
}
