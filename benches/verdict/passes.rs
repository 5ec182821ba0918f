//! Counts the cases whose diagnosis changes when a pass of the verdict is left out.
//!
//! ```text
//! cargo bench --bench passes -- [INPUT]...
//! ```
//!
//! Without inputs it uses the cases of the rules' pages. With a single input it also prints the
//! verdict after each pass that changed it.

#![expect(clippy::disallowed_methods, reason = "a benchmark reads its arguments")]
#![expect(clippy::disallowed_macros, reason = "a benchmark prints its results")]

use std::{collections::BTreeMap, env, error::Error};

use etcd_triage::{
    analyze::{self, Evidence, judge_by},
    bundle::{Input, Limits},
    rules::RULES,
    verdict::Pass,
    words::EN,
};

/// The number of cases that are named for each pass.
const MAX_NAMED: usize = 3;

fn page_cases() -> Vec<(String, Input)> {
    let mut all = Vec::new();
    for rule in RULES {
        for case in rule.cases() {
            let files = case.files.into_iter().map(|(path, text)| (path, text.into_bytes()));
            all.push((format!("{}: {}", rule.code, case.title), Input::Memory(files.collect())));
        }
    }
    all
}

/// Returns the passes without which the diagnosis is another one.
fn needed_passes(evidence: &Evidence) -> Vec<Pass> {
    let whole = analyze::judge(evidence, &EN);
    let is_needed = |left_out: &Pass| {
        let others: Vec<Pass> = Pass::ALL.iter().copied().filter(|it| it != left_out).collect();
        judge_by(evidence, &others, &EN).0 != whole
    };
    Pass::ALL.iter().copied().filter(is_needed).collect()
}

fn main() -> Result<(), Box<dyn Error>> {
    let paths = env::args().skip(1).filter(|argument| argument != "--bench");
    let given: Vec<_> = paths.map(|path| (path.clone(), Input::Path(path.into()))).collect();
    let cases = if given.is_empty() { page_cases() } else { given };
    let total = cases.len();
    let mut changed: BTreeMap<Pass, Vec<String>> =
        Pass::ALL.iter().map(|pass| (*pass, Vec::new())).collect();
    for (name, input) in cases {
        let evidence = analyze::read(&[input], &Limits::default())?;
        if total == 1 {
            judge_by(&evidence, Pass::ALL, &EN).1.iter().for_each(|step| println!("{step:?}"));
        }
        for pass in needed_passes(&evidence) {
            changed.entry(pass).or_default().push(name.clone());
        }
    }
    for (pass, names) in changed {
        let first = names.get(..MAX_NAMED).unwrap_or(&names);
        println!("{pass:?}: {} of {total} cases {first:?}", names.len());
    }
    Ok(())
}
