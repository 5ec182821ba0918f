//! Rewords every step of every page, and expects the same commands, hosts, risks and order.

use std::collections::BTreeMap;

use super::StepContext;
use crate::{
    bundle::Source,
    diagnosis::Step,
    facts::{Facts, Known, Member},
    platform::Platform,
    rules::{
        RULES, Rule,
        page::{Mark, Page, Planned, Values, prefixes},
    },
    words::EN,
};

/// A sentence that names no place, and one that names them all.
const WORDINGS: [&str; 2] = [
    "Do this",
    "On all members and on {others}, not {first} or {host}, check the backup. No output is dangerous",
];

/// One platform of each kind.
const PLATFORMS: [&str; 6] = ["systemd-debian", "kubeadm", "k3s", "docker", "bitnami", "talos"];

/// Returns a page's source with other words in each step. Equal sentences stay equal.
fn reworded(source: &str, wording: &str) -> String {
    let mut numbers = BTreeMap::new();
    let mut reword = |line: &str| {
        let (_, item) = line.split_once(". ").filter(|(n, _)| n.parse::<u8>().is_ok())?;
        let (_, rest) = prefixes(item);
        let words = rest.trim_start_matches("[careful] ").trim_start_matches("[dangerous] ");
        let before_command = words.strip_suffix('`').and_then(|words| words.rsplit_once('`'));
        let sentence = before_command.map_or(words, |(sentence, _)| sentence.trim_end());
        let next = numbers.len();
        let n = *numbers.entry(sentence.to_owned()).or_insert(next);
        let (marks, command) = (line.strip_suffix(words)?, words.strip_prefix(sentence)?);
        Some(format!("{marks}{wording} ({n}).{command}"))
    };
    let lines = source.lines().map(|line| reword(line).unwrap_or_else(|| line.to_owned()));
    lines.collect::<Vec<_>>().join("\n")
}

fn cluster(platform: &str) -> Facts {
    let member = |n: u8| Member {
        key: format!("db-{n}").into(),
        name: Some(format!("db-{n}").into()),
        id: Some(u64::from(n)),
        peers: vec![format!("https://10.0.0.{n}:2380").into()],
        expected: true,
        ..Member::default()
    };
    let value = Platform::of_id(platform).expect(platform);
    let platform = Some(Known { value, quote: Source::new("platform").line(1, platform).quote() });
    Facts { members: (1..=3).map(member).collect(), platform, ..Facts::default() }
}

/// Returns all steps of a page for two faulty members, whatever their conditions, without sentences.
fn outline(rule: &Rule, page: &Page, facts: &Facts) -> Vec<Step> {
    let unconditional = |planned: &Planned| {
        let marks = planned.marks.iter().map(|mark| match mark {
            Mark::On(_) => Mark::On("holders".to_owned()),
            Mark::For(_) => Mark::Always,
            other => other.clone(),
        });
        Planned { conditions: Vec::new(), marks: marks.collect(), ..planned.clone() }
    };
    let values = Values::from([("holders", "db-3".to_owned())]);
    let context =
        StepContext { members: &[0, 1], ..StepContext::of_cluster(facts, &values, false, &EN) };
    let mut steps = Vec::new();
    for section in [&page.steps, &page.steps_afterwards] {
        let planned: Vec<Planned> = section.iter().map(unconditional).collect();
        steps.extend(context.steps(&planned));
        steps.extend(context.checks_only(rule.code, &planned, page));
    }
    steps.into_iter().map(|step| Step { step: String::new(), ..step }).collect()
}

#[test]
fn the_words_of_a_step_decide_neither_its_hosts_nor_its_risk_nor_its_order() {
    let mut with_hosts = 0;
    for facts in PLATFORMS.map(cluster) {
        for rule in RULES {
            let expected = outline(rule, rule.page(), &facts);
            with_hosts += expected.iter().filter(|step| !step.hosts.is_empty()).count();
            for wording in WORDINGS {
                let page = Page::read(&reworded(rule.words(), wording));
                let mut steps = page.steps.iter().chain(&page.steps_afterwards);
                assert!(steps.all(|it| it.step.step.starts_with(wording)), "{}", rule.code);
                assert_eq!(outline(rule, &page, &facts), expected, "{}", rule.code);
            }
        }
    }
    assert!(with_hosts > 1000, "only {with_hosts} steps had hosts");
}
