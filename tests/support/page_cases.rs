//! The cases on the rules' pages, analysed once per test process and shared by all tests.

use std::sync::LazyLock;

use etcd_triage::{
    analyze,
    diagnosis::{Diagnosis, Outcome, Why},
    rules::{RULES, Rule, page::Case},
    words::EN,
};

use crate::analysis::read_files;

/// A case of a page, with the results of analysing it.
pub(crate) struct PageCase {
    pub(crate) rule: &'static Rule,
    pub(crate) case: Case,
    /// The result of the page's own rule.
    pub(crate) outcome: Outcome,
    /// The reasons that `--why` adds.
    pub(crate) why: Why,
    pub(crate) diagnosis: Diagnosis,
}

impl PageCase {
    /// Reads and diagnoses the files of a case.
    pub(crate) fn new(rule: &'static Rule, case: Case) -> Self {
        let evidence = read_files(&case.files);
        let diagnosis = analyze::judge(&evidence, &EN);
        let why = analyze::why(&evidence, &diagnosis, &EN);
        Self { rule, case, outcome: rule.apply(&evidence.facts, &EN), why, diagnosis }
    }
}

/// All cases of all pages.
pub(crate) fn all() -> &'static [PageCase] {
    static ALL: LazyLock<Vec<PageCase>> = LazyLock::new(|| {
        RULES
            .iter()
            .flat_map(|rule| rule.cases().into_iter().map(move |case| PageCase::new(rule, case)))
            .collect()
    });
    &ALL
}
