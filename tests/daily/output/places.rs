//! Checks that steps state where their commands run, and that their wording decides nothing.

use std::sync::LazyLock;

use etcd_triage::{
    bundle::Quote,
    diagnosis::{Diagnosis, Status},
    facts::{Facts, Known},
    platform::{Platform, is_host_local, platforms},
    render,
    rules::{self, PageEvidence, RULES, page::Page, question},
    words::EN,
};

use crate::{analysis::read_files, page_cases};

/// The line that a made-up platform cites.
static QUOTE: LazyLock<Quote> = LazyLock::new(|| {
    let evidence = read_files(&[("pods.txt", "kube-system   etcd-node-1   1/1   Running\n")]);
    evidence.facts.platform.expect("the pod shows the platform").quote
});

/// Returns the commands of a page that depend on the host on some platform, and have no place.
fn without_place(page: &Page) -> Vec<&str> {
    let steps = page.steps.iter().chain(&page.steps_afterwards);
    let steps = steps.filter_map(|it| Some((it.step.command.as_deref()?, it.place)));
    let confirmations = page.confirm.iter().map(|it| (it.command.as_str(), it.place));
    let depends_on_host = |command: &&str| {
        platforms().any(|value| {
            let quote = QUOTE.clone();
            let facts = Facts { platform: Some(Known { value, quote }), ..Facts::default() };
            is_host_local(&question(&facts, None, command, &EN))
        })
    };
    let unplaced = steps.chain(confirmations).filter(|(_, place)| place.is_none());
    unplaced.map(|(command, _)| command).filter(depends_on_host).collect()
}

#[test]
fn every_command_that_depends_on_the_host_has_a_place() {
    for rule in RULES {
        let commands = without_place(rule.page());
        assert!(commands.is_empty(), "{}.md: put `[at PLACE]` before {commands:?}", rule.code);
    }
}

#[test]
fn a_missing_or_misspelt_place_is_noticed() {
    let page = "# a.b\n\n## Do\n\n1. [at members] Look. `{logs}`\n2. [at nowhere] Look. `df -h`\n\
        3. Look. `{settings}`\n4. Read on. `etcd-triage explain disk.full`\n";
    assert_eq!(without_place(&Page::read(page)), ["df -h", "{settings}"]);
}

/// Two sentences of one length, since the page's height limits the number of its steps.
const WORDINGS: [&str; 2] = [
    "Warning for all members: a dangerous backup by etcdctl.",
    "Reading the two letters: a wonderful summer in Estonia.",
];

fn first_page(diagnosis: &Diagnosis) -> String {
    let mut out = anstream::StripStream::new(Vec::new());
    render::text::write(diagnosis, &EN, 80, &mut out).expect("writing to memory succeeds");
    String::from_utf8(out.into_inner()).expect("a report is UTF-8")
}

/// Returns the number of each step on the first page, and the first line of each command.
fn steps_on_first_page(diagnosis: &Diagnosis) -> Vec<String> {
    let report = first_page(diagnosis);
    let outline = |paragraph: &str| {
        let line = paragraph.lines().next()?;
        let number = line.trim_start().split_once(". ").and_then(|(n, _)| n.parse::<u8>().ok());
        number.map(|n| n.to_string()).or_else(|| line.strip_prefix("     ").map(str::to_owned))
    };
    report.split("\n\n").filter_map(outline).collect()
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_reworded_step_keeps_its_place_on_the_first_page() {
    let mut compared = 0;
    for page_case in page_cases::all() {
        let [one, other] = WORDINGS.map(|wording| {
            let mut reworded = page_case.diagnosis.clone();
            for step in reworded.findings.iter_mut().flat_map(|finding| &mut finding.steps) {
                step.step = wording.to_owned();
            }
            steps_on_first_page(&reworded)
        });
        compared += one.len();
        assert_eq!(one, other, "{}", page_case.case.title);
    }
    assert!(compared > 1000, "only {compared} steps and commands were compared");
}

#[test]
fn a_backup_is_known_as_one_whatever_its_command_is() {
    let value = Platform::of_id("talos").expect("the platform is there");
    let facts = Facts { platform: Some(Known { value, quote: QUOTE.clone() }), ..Facts::default() };
    let rule = rules::find("version.known-bug").expect("the rule is there");
    let steps = rule.steps_for(PageEvidence { facts: &facts, members: &[], is_outage: false }, &EN);
    let backups = steps.iter().filter(|step| step.is_backup);
    let commands: Vec<&str> = backups.filter_map(|step| step.command.as_deref()).collect();
    assert_eq!(commands, ["talosctl -n <HEALTHY_IP> etcd snapshot before-repair-$(date +%s).db"]);
}

#[test]
fn a_report_asks_for_a_copy_of_the_data_only_if_no_step_makes_one() {
    let has_backup = |diagnosis: &&Diagnosis| {
        diagnosis.verdict.status == Status::DataRisk
            && diagnosis.findings[0].steps.iter().any(|step| step.is_backup)
    };
    let mut all = page_cases::all().iter().map(|case| &case.diagnosis);
    let mut diagnosis = all.find(has_backup).expect("a page has such a case").clone();
    let asks = |diagnosis: &Diagnosis| {
        first_page(diagnosis).replace('\n', " ").contains(EN.answer.copy_first)
    };
    for step in diagnosis.findings[0].steps.iter_mut().filter(|step| step.is_backup) {
        step.command = Some("talosctl etcd snapshot db".to_owned());
    }
    assert!(!asks(&diagnosis));
    diagnosis.findings[0].steps.retain(|step| !step.is_backup);
    assert!(asks(&diagnosis));
}
