//! Checks that every sample line in the catalog is recognized inside every log wrapper.

use std::collections::BTreeSet;

use etcd_triage::{catalog::messages, rules::RULES};

use crate::analysis::read_files;

/// Returns the samples that begin with etcd's own header, as on its standard error. These fit into
/// any wrapper.
fn samples() -> Vec<(&'static str, &'static str)> {
    let is_bare = |sample: &str| {
        let is_capnslog = sample
            .get(..20)
            .is_some_and(|head| head.starts_with("20") && head.as_bytes().get(10) == Some(&b' '));
        sample.starts_with("{\"level\"") || is_capnslog
    };
    let of = |message: &'static messages::Message| {
        message.wordings.iter().map(move |wording| (message.id.as_str(), wording.sample))
    };
    messages::all().flat_map(of).filter(|(_, sample)| is_bare(sample)).collect()
}

/// Returns the ids of the messages found in `text`.
fn found_in(text: String) -> BTreeSet<String> {
    let files = [("etcd.log", text)];
    let evidence = read_files(&files);
    let logs = evidence.facts.logs.iter().flat_map(|log| log.log.sightings());
    logs.map(|sighting| sighting.message.id.as_str().to_owned()).collect()
}

#[test]
fn no_wrapper_hides_a_recorded_line() {
    let json = |text: &str| serde_json::to_string(text).expect("a string is JSON");
    type Wrap<'a> = (&'a str, Box<dyn Fn(&str) -> String + 'a>);
    let wrappers: Vec<Wrap<'_>> = vec![
        ("as it stands", Box::new(str::to_owned)),
        ("journalctl", Box::new(|line| format!("Nov 22 16:00:01 db-1 etcd[812]: {line}"))),
        (
            "journalctl -o short-iso",
            Box::new(|line| format!("2026-11-22T16:00:01+0000 db-1 etcd[812]: {line}")),
        ),
        ("containerd", Box::new(|line| format!("2026-11-22T16:00:01.123456789Z stderr F {line}"))),
        (
            "kubectl logs --timestamps",
            Box::new(|line| format!("2026-11-22T16:00:01.123456789Z {line}")),
        ),
        ("compose", Box::new(|line| format!("etcd1_1  | {line}"))),
        (
            "docker's json-file",
            Box::new(|line| {
                format!(
                    "{{\"log\":{},\"stream\":\"stderr\",\"time\":\"2026-11-22T16:00:01.123456789Z\"}}",
                    json(&format!("{line}\n"))
                )
            }),
        ),
        (
            "journalctl -o json",
            Box::new(|line| {
                format!(
                    "{{\"_HOSTNAME\":\"db-1\",\"SYSLOG_IDENTIFIER\":\"etcd\",\"__REALTIME_TIMESTAMP\":\"1795363201000000\",\"MESSAGE\":{}}}",
                    json(line)
                )
            }),
        ),
    ];
    let samples = samples();
    assert!(samples.len() > 60, "{}", samples.len());
    for (name, wrap) in wrappers {
        let lines: Vec<String> = samples.iter().map(|(_, sample)| wrap(sample)).collect();
        let found = found_in(lines.join("\n"));
        let missing: Vec<_> = samples.iter().filter(|(id, _)| !found.contains(*id)).collect();
        assert!(missing.is_empty(), "{name} hides {missing:#?}");
    }
}

#[test]
fn the_keyword_filter_skips_no_wording_that_a_rule_needs() {
    let is_needed = |id| RULES.iter().any(|entry| entry.messages.contains(&id));
    for message in messages::all().filter(|message| is_needed(message.id)) {
        for wording in
            message.wordings.iter().filter(|wording| wording.form == messages::Form::Text)
        {
            let text = filled(wording.text);
            let hit = messages::find_text(&text)
                .unwrap_or_else(|| panic!("{}: nothing is found in {text}", message.id));
            // If several messages match, the longest and most specific wording wins.
            assert!(
                hit.message.id == message.id || hit.wording.text.len() > wording.text.len(),
                "{text}: {}",
                hit.message.id
            );
        }
    }
}

/// Fills each placeholder of a wording with a dummy value.
fn filled(template: &str) -> String {
    let mut parts = template.split('{');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| {
        text + "x1" + part.split_once('}').map_or(part, |(_, after)| after)
    })
}
