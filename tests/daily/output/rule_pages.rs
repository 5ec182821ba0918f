//! Checks the rendered pages of all diagnoses and procedures.

use std::collections::BTreeSet;

use etcd_triage::{
    diagnosis::Step,
    facts::Facts,
    rules::{
        PageEvidence, RULES, find, numbered, procedures::PROCEDURES, question,
        with_endpoints_variable,
    },
    words::{EN, ZH},
};

use crate::analysis::read_files;

/// Returns the names of the placeholders in a text.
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
fn faults(page: &str, source: &str, facts: &Facts) -> Vec<String> {
    let mut faults: Vec<String> = placeholder_names(page).map(|it| format!("{{{it}}}")).collect();
    let marks = [
        "[if ",
        "[for ",
        "[always]",
        "[title ",
        "[on ",
        "[at ",
        "[each ",
        "[part ",
        "[no ",
        "[check]",
        "[change]",
        "[warning]",
        "[inline]",
    ];
    let marks = marks.into_iter().chain(["[careful]", "[dangerous]"]);
    faults.extend(marks.filter(|mark| page.contains(mark)).map(str::to_owned));
    let lines = page.lines().filter(|line| !line.starts_with(' '));
    let sentences: String = lines.flat_map(|line| line.split('`').step_by(2)).collect();
    let names: BTreeSet<&str> = placeholder_names(source).collect();
    let commands = names.iter().map(|name| question(facts, None, &format!("{{{name}}}"), &EN));
    faults.extend(commands.filter(|command| {
        command.contains(' ') && sentences.contains(command) && !source.contains(command)
    }));
    faults
}

#[test]
fn no_sentence_gets_a_command_and_no_template_shows() {
    for (platform, sign) in [
        (None, "nothing\n"),
        (Some("k3s"), "[INFO]  systemd: Creating service file /etc/systemd/system/k3s.service\n"),
        (Some("kubeadm"), "kube-system   etcd-node-1   1/1   Running\n"),
    ] {
        let text = format!("{sign}\npanic: tocommit(170018) is out of range [lastIndex(0)]\n");
        let facts = read_files(&[("issue.txt", &text)]).facts;
        assert_eq!(facts.platform.as_ref().map(|known| known.value.id), platform);
        let read = PageEvidence { facts: &facts, members: &[], is_outage: false };
        for words in [&EN, &ZH] {
            let check = |name: &str, page: &str, source: &str| {
                let faults = faults(page, source, &facts);
                assert!(faults.is_empty(), "{name} on {platform:?}: {faults:?} in\n{page}");
            };
            for rule in RULES {
                let mut page = numbered(&rule.steps_for(read, words), words);
                if platform.is_none() {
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
    let start = "systemctl start --no-block etcd";
    let in_sentence = format!("Valid from {start}.");
    let faults = |page| faults(page, "Valid from {start}.", &Facts::default());
    assert_eq!(faults(&in_sentence), [start]);
    assert_eq!(faults("1. [if early] Valid from {start|then}."), ["{start}", "[if "]);
    assert!(faults("Run `systemctl start --no-block etcd; echo ${x}`.").is_empty());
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
        assert!(!headings.contains(&"What reports say"), "{page}");
        let in_source = rule.words().lines().filter(|line| line.starts_with("## ")).count();
        assert_eq!(headings.len(), in_source - 1, "only the sentences are left out of\n{page}");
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
