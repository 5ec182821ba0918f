//! Holds the steps of each first page against those of the full report: the page has the first of
//! them under the same numbers, and says how to get the rest.

use etcd_triage::{
    analyze::{self, Evidence},
    bundle::{Input, Limits},
    diagnosis::{Code, Diagnosis, Risk, Step},
    render,
    words::{EN, LANGUAGES, Words},
};

use super::Renderer;
use crate::{analysis::read_files, fixtures, page_cases, program::program};

const WIDTHS: [usize; 3] = [60, 100, 200];

/// The command that prints all steps. HTML and Markdown escape its placeholder, or may.
const FULL_REPORT: [&str; 2] =
    ["etcd-triage analyze <INPUT> -v", "etcd-triage analyze &lt;INPUT&gt; -v"];

/// Returns the steps of the finding that the verdict names.
fn steps_of(diagnosis: &mut Diagnosis) -> Option<&mut Vec<Step>> {
    let code = match diagnosis.verdict.primary? {
        Code::HEALTHY | Code::TRANSIENT => *diagnosis.verdict.because.first()?,
        code => code,
    };
    diagnosis.findings.iter_mut().find(|it| it.code == code).map(|finding| &mut finding.steps)
}

/// Begins each of these steps with its position, as `§0§`, which no language or format changes.
fn mark_steps(diagnosis: &mut Diagnosis) -> Vec<Step> {
    let Some(steps) = steps_of(diagnosis) else { return Vec::new() };
    let unmarked = steps.clone();
    for (at, step) in steps.iter_mut().enumerate() {
        step.step = format!("§{at}§ {}", step.step);
    }
    for step in diagnosis.verdict.episodes.iter_mut().map(|row| &mut row.step) {
        step.take_if(|step| unmarked.contains(step));
    }
    unmarked
}

fn position_in(line: &str) -> Option<usize> {
    line.split('§').nth(1)?.parse().ok()
}

/// Returns the number and the position of each marked step in a numbered list.
fn numbered_steps(page: &str) -> Vec<(usize, usize)> {
    if let Some((_, html)) = page.split_once("<ol class=\"steps\">") {
        let items = html.split("</ol>").next().unwrap_or_default().split("<li").skip(1);
        return (1..).zip(items).filter_map(|(n, item)| Some((n, position_in(item)?))).collect();
    }
    let of_line = |line: &str| {
        let (number, rest) = line.trim_start().split_once(". ")?;
        Some((number.parse().ok()?, position_in(rest)?))
    };
    page.lines().filter_map(of_line).collect()
}

fn printed(write: impl Fn(&mut dyn std::io::Write) -> std::io::Result<()>) -> String {
    let mut out = anstream::StripStream::new(Vec::new());
    write(&mut out).expect("memory takes all");
    String::from_utf8(out.into_inner()).expect("a report is UTF-8")
}

fn faults_of_page(page: &str, steps: &[Step], full: &[(usize, usize)]) -> Vec<&'static str> {
    let shown = numbered_steps(page);
    let is_cut = shown.len() < steps.len();
    let is_shown = |at: usize| shown.iter().any(|(_, position)| *position == at);
    let positions = |is_meant: fn(&Step) -> bool| {
        (0..steps.len()).filter(move |at| steps.get(*at).is_some_and(is_meant)).collect::<Vec<_>>()
    };
    let last = shown.last().and_then(|(_, at)| steps.get(*at));
    let faults = [
        (!full.starts_with(&shown), "the steps are not the first ones of the full report"),
        (
            is_cut != FULL_REPORT.iter().any(|command| page.contains(command)),
            "the command for the other steps is missing, or needless",
        ),
        (
            positions(|step| step.risk == Risk::Dangerous).into_iter().any(is_shown),
            "a step can destroy data",
        ),
        (
            is_cut && last.is_some_and(|step| step.risk != Risk::None || step.is_setup),
            "the last step needs the next one",
        ),
        (
            positions(|step| step.is_warning).iter().any(|at| !page.contains(&format!("§{at}§"))),
            "a warning is lost",
        ),
    ];
    faults.into_iter().filter_map(|(is_found, fault)| is_found.then_some(fault)).collect()
}

/// Returns the faults of the first page in all its forms.
fn faults_of(mut diagnosis: Diagnosis, words: &Words) -> Vec<String> {
    let steps = mark_steps(&mut diagnosis);
    if steps.is_empty() {
        return Vec::new();
    }
    let text = |form: Renderer, width| printed(|out| form(&diagnosis, words, width, out));
    let full = numbered_steps(&text(render::text::write_all, 100));
    if !full.iter().map(|(_, at)| *at).eq(0..steps.len()) {
        return vec!["-v: a step is missing".to_owned()];
    }
    let mut pages =
        Vec::from(WIDTHS.map(|width| (format!("width {width}"), text(render::text::write, width))));
    pages.push(("Markdown".into(), printed(|out| render::markdown::write(&diagnosis, words, out))));
    pages.push(("HTML".into(), printed(|out| render::html::write(&diagnosis, words, out))));
    let of_page = |(form, page): (String, String)| {
        faults_of_page(&page, &steps, &full).into_iter().map(move |it| format!("{form}: {it}"))
    };
    pages.into_iter().flat_map(of_page).collect()
}

fn faults_in_all_languages(name: &str, evidence: &Evidence) -> Vec<String> {
    let of_language = |(language, words): &(&str, &Words)| {
        let faults = faults_of(analyze::judge(evidence, words), words);
        faults.iter().map(|fault| format!("{name}, {language}, {fault}")).collect::<Vec<_>>()
    };
    LANGUAGES.iter().flat_map(of_language).collect()
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn the_first_page_of_each_case_of_a_page_has_the_first_steps() {
    let of_case = |it: &page_cases::PageCase| {
        let name = format!("{}, {}", it.rule.code, it.case.title);
        faults_in_all_languages(&name, &read_files(&it.case.files))
    };
    let found: Vec<String> = page_cases::all().iter().flat_map(of_case).collect();
    assert!(found.is_empty(), "\n{}", found.join("\n"));
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn the_first_page_of_each_fixture_has_the_first_steps() {
    let mut found = Vec::new();
    for folder in fixtures::all().iter().filter(|folder| folder.join("expected.json").is_file()) {
        let evidence = analyze::read(&[Input::Path(folder.clone())], &Limits::default()).unwrap();
        found.extend(faults_in_all_languages(&folder.display().to_string(), &evidence));
    }
    assert!(found.is_empty(), "\n{}", found.join("\n"));
}

/// Returns a diagnosis with a step for each letter: `d` is dangerous, `c` careful, `s` a setup, `w`
/// a warning, and `-` none of these.
fn with_steps(kinds: &str) -> Diagnosis {
    let mut diagnosis = fixtures::fixture("lab-quorum-lost-3.5.1");
    let step = |(kind, n): (char, usize)| Step {
        risk: match kind {
            'd' => Risk::Dangerous,
            'c' => Risk::Careful,
            _ => Risk::None,
        },
        is_setup: kind == 's',
        is_warning: kind == 'w',
        ..Step::new(format!("Do thing {n}."), Some(format!("thing-{n}"))).titled(format!("do {n}"))
    };
    *steps_of(&mut diagnosis).expect("a cause") = kinds.chars().zip(1..).map(step).collect();
    diagnosis
}

#[test]
fn no_order_of_risks_and_warnings_leaves_a_gap_in_the_steps() {
    for kinds in ["d", "d-", "-dc-", "-cd-", "scd", "-w-d-w", "cdw", "--c--c---c-", "-----c-w-cd"] {
        for (language, words) in LANGUAGES {
            assert_eq!(faults_of(with_steps(kinds), words), [""; 0], "{kinds} in {language}");
        }
    }
}

fn page_with(kinds: &str) -> String {
    printed(|out| render::text::write(&with_steps(kinds), &EN, 200, out))
}

#[test]
fn a_page_does_not_stop_etcd_for_a_step_that_it_leaves_out() {
    let page = page_with("-cd-");
    assert!(page.contains("1. Do thing 1.") && !page.contains("thing 2"), "{page}");
    assert!(page.contains("Step 3 can destroy data"), "{page}");
    assert!(page.contains("… and 3 more steps: etcd-triage analyze <INPUT> -v\n"), "{page}");
}

#[test]
fn a_warning_after_the_end_of_the_page_keeps_its_number_and_loses_its_command() {
    let page = page_with("-d-w");
    assert!(page.contains("Step 4 warns: Do thing 4.") && !page.contains("thing-4"), "{page}");
}

#[test]
fn the_last_line_never_names_a_step_after_one_that_the_page_leaves_out() {
    let page = page_with("d-");
    assert!(page.contains("To print the steps: etcd-triage analyze <INPUT> -v\n"), "{page}");
    assert!(page.contains(" · next: read all steps with analyze -v · "), "{page}");
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the test runs the printed command")]
fn the_command_for_the_other_steps_prints_them() {
    let run = |arguments: &str| {
        let mut command = std::process::Command::new(program());
        command.current_dir(env!("CARGO_MANIFEST_DIR")).args(arguments.split(' '));
        String::from_utf8(command.args(["--lang", "en"]).output().unwrap().stdout).unwrap()
    };
    let page = run("analyze fixtures/lab-quota-3.5.16 --width 60");
    let line = page.lines().find(|line| line.contains(" more step")).expect(&page);
    let full = run(line.split_once(": etcd-triage ").expect(line).1);
    let count = steps_of(&mut fixtures::fixture("lab-quota-3.5.16")).expect("a cause").len();
    assert!(full.contains(&format!("\n  {count}. ")), "{full}");
}
