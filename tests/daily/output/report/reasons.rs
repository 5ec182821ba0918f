//! Tests `--why`: the evidence for a cause, its consequences and the evidence against other causes,
//! on one screen and in every format.

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::{Against, Diagnosis, Lead, Other, Why},
    render,
    words::{EN, LANGUAGES, Words},
};
use unicode_width::UnicodeWidthStr;

use super::{hostile_character, hostile_diagnosis, is_unbreakable, text, without_own_colours};

fn explained(name: &str, words: &Words) -> Diagnosis {
    let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures").join(name);
    let evidence =
        analyze::read(&[Input::Path(path)], &Limits::default()).expect("the fixture is there");
    let mut diagnosis = analyze::judge(&evidence, words);
    diagnosis.why = Some(analyze::why(&evidence, &diagnosis, words));
    diagnosis
}

fn against<'d>(diagnosis: &'d Diagnosis, code: &str) -> Option<&'d Against> {
    let why = diagnosis.why.as_ref().expect("it was asked");
    why.others.iter().find(|other| other.code.as_str() == code).map(|other| &other.against)
}

#[test]
fn a_cause_is_shown_with_its_evidence_consequences_and_rejected_alternatives() {
    let diagnosis = explained("lab-snap-corrupt-3.5.1", &EN);
    let why = text(render::text::write_why, &diagnosis, 80);
    let place =
        |words: &str| why.find(words).unwrap_or_else(|| panic!("{words:?} is not in:\n{why}"));
    assert!(why.starts_with("DEGRADED: A snapshot file of etcd-a is damaged."), "{why}");
    assert!(place("Evidence for it") < place("snap file is corrupt"));
    assert!(place("Consequences") < place("  - member.down: etcd is not running on etcd-a."));
    assert!(place("Other causes considered") < place("  - disk.full: No sign of it in"));
    assert_eq!(why.matches("snap.missing").count(), 1, "what follows is told once:\n{why}");
    assert!(
        matches!(against(&diagnosis, "snap.missing"), Some(Against::Follows { from }) if from.as_str() == "snap.corrupt")
    );
    assert!(
        matches!(against(&diagnosis, "disk.full"), Some(Against::NotShown { looked_at }) if looked_at.contains(&"log"))
    );
}

#[test]
fn for_a_healthy_cluster_why_lists_the_checks_made() {
    let why = text(render::text::write_why, &explained("lab-idle-3.5.1", &EN), 80);
    for words in [
        "3 of 3 members reported healthy",
        "What would have changed the answer",
        "the log: a sign of",
    ] {
        assert!(why.contains(words), "{words:?} is not in:\n{why}");
    }
    assert!(!why.contains("Other causes considered"), "{why}");
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn reasons_fit_on_one_screen_in_every_language() {
    for name in super::SNAPSHOT_FIXTURES {
        for (language, words) in LANGUAGES {
            let diagnosis = explained(name, words);
            let mut out = anstream::StripStream::new(Vec::new());
            render::text::write_why(&diagnosis, words, 80, &mut out).expect("memory takes all");
            let why = String::from_utf8(out.into_inner()).expect("a report is UTF-8");
            assert!(why.lines().count() <= 45, "{name}, {language}:\n{why}");
            assert_eq!(
                why.lines().find(|line| line.width() > 80 && !is_unbreakable(line)),
                None,
                "{name}, {language}"
            );
        }
    }
}

#[test]
fn reasons_are_there_only_where_they_were_asked_for_and_change_nothing_else() {
    let with = explained("lab-quorum-lost-3.5.1", &EN);
    let without = Diagnosis { why: None, ..with.clone() };
    for form in [
        render::text::write as super::Renderer,
        render::text::write_all,
        render::text::write_verdict,
    ] {
        assert_eq!(text(form, &with, 80), text(form, &without, 80));
    }
    let forms = |diagnosis: &Diagnosis| {
        let (mut html, mut markdown) = (Vec::new(), Vec::new());
        render::html::write(diagnosis, &EN, &mut html).expect("memory takes all");
        render::markdown::write(diagnosis, &EN, &mut markdown).expect("memory takes all");
        [html, markdown].map(|form| String::from_utf8(form).expect("a report is UTF-8"))
    };
    for (with, without) in forms(&with).iter().zip(&forms(&without)) {
        assert!(
            with.contains("Other causes considered")
                && !without.contains("Other causes considered")
        );
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn hostile_words_among_the_reasons_are_harmless() {
    let diagnosis = hostile_diagnosis::inject(explained("lab-snap-corrupt-3.5.1", &EN));
    let evil = "\u{1b}[2J\u{202e}<script>`**";
    let code = diagnosis.findings[0].code;
    let evidence = diagnosis.findings[0].evidence.clone();
    let others = vec![
        Other { code, against: Against::Over { last: Some(evil.into()) } },
        Other { code, against: Against::Missing { missing: vec![], ask: evil.to_owned() } },
    ];
    let leads = vec![Lead { code, signs: 1, of: 2, percent: Some(3), evidence }];
    let tree = etcd_triage::diagnosis::tree(&diagnosis.findings);
    let diagnosis =
        Diagnosis { why: Some(Why { tree, others, leads, looked_at: vec![] }), ..diagnosis };
    assert_eq!(
        hostile_character(&without_own_colours(render::text::write_why, &diagnosis, 80)),
        None
    );
    let (mut html, mut markdown, mut json) = (Vec::new(), Vec::new(), Vec::new());
    render::html::write(&diagnosis, &EN, &mut html).expect("memory takes all");
    render::markdown::write(&diagnosis, &EN, &mut markdown).expect("memory takes all");
    render::json::write(&diagnosis, &mut json).expect("memory takes all");
    for form in [html, markdown, json] {
        assert_eq!(hostile_character(&String::from_utf8_lossy(&form)), None);
    }
}
