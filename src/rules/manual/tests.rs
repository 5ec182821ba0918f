//! Checks the rendered pages of all diagnoses and procedures.

use super::*;
use crate::{
    bundle::Source,
    facts::Known,
    platform::{PLAIN, Platform},
    rules::{RULES, find, procedures::PROCEDURES},
    words::{EN, ZH},
};

/// Returns the text between each pair of braces that could be a placeholder, up to the end of its
/// name.
fn placeholder_names(text: &str) -> impl Iterator<Item = &str> {
    text.match_indices('{').filter_map(|(at, _)| {
        let (before, inside) = (text.get(..at)?, text.get(at + 1..)?);
        let name = inside.get(..inside.find(['}', '|', '?', '#'])?)?;
        let is_name = name.starts_with(|c: char| c.is_ascii_lowercase())
            && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
        // curl, the shell and Go templates have braces of their own.
        (is_name && !before.ends_with(['%', '$', '{'])).then_some(name)
    })
}

/// Returns what is wrong with a page that was rendered from `source`.
fn faults(page: &str, source: &str, context: &StepContext<'_>) -> Vec<String> {
    let mut faults: Vec<String> = placeholder_names(page).map(|it| format!("{{{it}}}")).collect();
    let marks = ["[if ", "[on ", "[each ", "[part ", "[no ", "[check]", "[change]", "[inline]"];
    let marks = marks.into_iter().chain(["[careful]", "[dangerous]"]);
    faults.extend(marks.filter(|mark| page.contains(mark)).map(str::to_owned));
    let lines = page.lines().filter(|line| !line.starts_with(COMMAND_INDENT));
    let sentences: String = lines.flat_map(|line| line.split('`').step_by(2)).collect();
    let names = placeholder_names(source).filter(|name| context.has_command(name));
    let commands = names.filter_map(|name| context.in_shell(name, 0));
    faults.extend(commands.filter(|command| {
        command.contains(' ') && sentences.contains(command) && !source.contains(command)
    }));
    faults
}

#[test]
fn no_sentence_gets_a_command_and_no_template_shows() {
    let others = ["kubeadm", "k3s", "talos"].map(|id| Platform::of_id(id).unwrap());
    for platform in others.into_iter().chain([&PLAIN]) {
        let quote = Source::new("etcd.log").line(1, platform.id).quote();
        let facts = Facts { platform: Some(Known { value: platform, quote }), ..Facts::default() };
        let (read, values) =
            (PageEvidence { facts: &facts, members: &[], is_outage: false }, Values::new());
        for words in [&EN, &ZH] {
            let context = read.step_context(&values, words);
            let check = |name: &str, page: &str, source: &str| {
                let faults = faults(page, source, &context);
                assert!(faults.is_empty(), "{name} on {}: {faults:?} in\n{page}", platform.id);
            };
            for rule in RULES {
                let steps = rule.steps_for(read, words);
                let analysis = PageAnalysis { finding: None, steps: &steps, prepare: &|_, _| () };
                let mut page = rule.manual_of(read, analysis, words);
                if platform.id == PLAIN.id {
                    page.extend([rule.manual(words), rule.sentences(words), rule.summary(words)]);
                }
                check(rule.code.as_str(), &page, rule.words_in(words));
            }
            for procedure in &PROCEDURES {
                let plan = procedure.plan(read, words);
                let steps: Vec<Step> = plan.steps.into_iter().map(|it| it.step).collect();
                let page = plan.requires.join("\n") + &numbered(&steps, words);
                check(procedure.name, &page, &format!("{:?}", procedure.document(words)));
            }
        }
    }
}

#[test]
fn the_check_notices_a_command_in_a_sentence_and_a_template() {
    let (facts, values) = (Facts::default(), Values::new());
    let context = StepContext::of_cluster(&facts, &values, false, &EN);
    let faults = |page| faults(page, "Valid from {start}.", &context);
    assert_eq!(faults("Valid from systemctl start etcd."), ["systemctl start etcd"]);
    assert_eq!(faults("1. [if early] Valid from {start|then}."), ["{start}", "[if "]);
    assert!(faults("Run `systemctl start etcd; echo ${x}`.").is_empty());
}

#[test]
fn a_name_of_both_a_value_and_a_command_is_a_value_in_a_sentence() {
    let sentences = find("tls.not-yet-valid").unwrap().sentences(&EN);
    assert!(sentences.contains("<START>"), "{sentences}");
}

#[test]
fn every_page_begins_with_its_meaning_and_its_steps() {
    for rule in RULES {
        let page = rule.manual(&EN);
        let headings: Vec<&str> = page.lines().filter_map(|it| it.strip_prefix("## ")).collect();
        assert_eq!(headings[..2], ["What it means", "What to do"], "{page}");
        assert!(!headings.contains(&title("Says", &EN)), "{page}");
        let known = |name: &str| ["", "Says"].contains(&name) || ORDER.contains(&name);
        assert!(sections(rule.words()).iter().all(|(name, _)| known(name)), "{}", rule.code);
    }
}

#[test]
fn rendered_page_passes_endpoints_in_a_variable() {
    assert_eq!(
        with_endpoints_variable("`etcdctl --endpoints=a x; etcdctl y`"),
        "`ETCDCTL_ENDPOINTS=a etcdctl x; etcdctl y`"
    );
    let page = find("disk.slow-fsync").unwrap().manual(&EN);
    assert!(page.contains("ETCDCTL_ENDPOINTS=<LEADER_ENDPOINT> etcdctl move-leader"), "{page}");
}
