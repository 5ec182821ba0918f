//! Tests the contents of the HTML and Markdown reports, and that hostile text in any field of a
//! diagnosis is harmless.

pub(super) mod history;
mod markup;
mod proof;

use etcd_triage::{diagnosis::Diagnosis, render, words::EN};

use markup::{Node, parsed, visible_text, without_fences};

use super::hostile_diagnosis;
use crate::fixtures::fixture;
use crate::page_cases::{self, PageCase};

fn html(diagnosis: &Diagnosis) -> String {
    let mut out = Vec::new();
    render::html::write(diagnosis, &EN, &mut out).expect("memory takes all");
    String::from_utf8(out).expect("a report is UTF-8")
}

fn markdown(diagnosis: &Diagnosis) -> String {
    let mut out = Vec::new();
    render::markdown::write(diagnosis, &EN, &mut out).expect("memory takes all");
    String::from_utf8(out).expect("a report is UTF-8")
}

/// Returns the visible text of the HTML report, with the program's version masked.
fn html_text(diagnosis: &Diagnosis) -> String {
    visible_text(&html(diagnosis)).replace(env!("CARGO_PKG_VERSION"), "VERSION")
}

#[test]
fn the_page_begins_with_the_answer_and_the_steps() {
    let diagnosis = fixture("cloudos-wal-not-found");
    let page = html_text(&diagnosis);
    let (answer, rest) =
        page.split_once("Contents").or(page.split_once("Recovered")).expect("there are sections");
    let step = diagnosis.findings[0].steps[0].step.replace('`', "");
    for sentence in ["HEALTHY All 3 members are healthy.", "Impact: none now.", &step] {
        assert!(answer.contains(sentence), "{sentence:?} does not stand in the answer:\n{answer}");
    }
    assert!(
        rest.contains("Aug 28 09:36:01 cloudos18803 etcd: open wal error: wal: file not found")
    );
}

#[test]
fn a_ticket_can_link_to_a_finding() {
    for name in ["lab-quorum-lost-3.5.1", "lab-snap-corrupt-3.5.1"] {
        let diagnosis = fixture(name);
        let page = html(&diagnosis);
        for finding in &diagnosis.findings {
            assert!(
                page.contains(&format!("id=\"{}\"", finding.code)),
                "{name}: {} has no anchor",
                finding.code
            );
        }
    }
}

#[test]
fn the_ticket_says_the_same_in_few_lines() {
    let ticket = markdown(&fixture("cloudos-wal-not-found"));
    assert!(ticket.starts_with("## HEALTHY: All 3 members are healthy."), "{ticket}");
    assert!(ticket.lines().count() <= 70, "a ticket is short:\n{ticket}");
    assert!(
        ticket.contains(
            "| cloudos18803 | 09:36:01 open wal error\\: wal\\: file not found | input:5 |"
        ) || ticket.contains("| input:5 |")
    );
}

#[test]
fn reports_read_as_they_were_read_before() {
    for name in ["cloudos-wal-not-found", "lab-slow-disk-3.5.16", "lab-snap-corrupt-3.5.1"] {
        let diagnosis = fixture(name);
        insta::assert_snapshot!(format!("{name}.html"), html_text(&diagnosis));
        insta::assert_snapshot!(format!("{name}.md"), markdown(&diagnosis));
    }
}

#[test]
fn the_diagnosis_has_whole_histograms_round_trips_sizes_and_one_axis() {
    let diagnosis = fixture("lab-load-3.5.30");
    for measurement in &diagnosis.measurements {
        let counts: Vec<u64> = measurement.buckets.iter().map(|bucket| bucket.n).collect();
        assert!(
            counts.len() > 10 && counts.is_sorted() && counts.last() <= Some(&measurement.count),
            "{measurement:?}"
        );
    }
    assert_eq!(diagnosis.round_trips.len(), 6, "each of three members measures two");
    assert!(diagnosis.members.iter().all(
        |row| row.db_in_use_bytes <= row.db_bytes && row.db_quota_bytes == Some(2_147_483_648)
    ));
    let places: Vec<u64> = diagnosis.timeline.iter().filter_map(|event| event.elapsed_us).collect();
    assert!(
        places.len() == diagnosis.timeline.len()
            && places.is_sorted()
            && places.first() == Some(&0),
        "{places:?}"
    );
}

#[test]
fn an_exit_follows_its_reason_in_the_timeline_and_names_the_member() {
    let timeline = fixture("lab-disk-full-3.5.1").timeline;
    let place = |what: &str| {
        timeline.iter().position(|event| event.what.starts_with(what)).expect("it is told")
    };
    let (full, exited) = (place("The file system is full"), place("The etcd process exited"));
    assert_eq!(exited, full + 1);
    assert_eq!(timeline[exited].member, timeline[full].member);
    assert!(timeline[exited].elapsed_us >= timeline[full].elapsed_us);
}

#[test]
fn the_page_has_every_row_of_the_story_and_names_the_marks_of_its_chart() {
    for (name, mark) in
        [("lab-quorum-lost-3.5.1", "no leader"), ("lab-rolling-restart-3.5.16", "stopped")]
    {
        let diagnosis = fixture(name);
        let (page, rows) = (html_text(&diagnosis), &diagnosis.story.rows);
        assert!(rows.len() > 3 && rows.iter().all(|row| page.contains(&row.says)), "{page}");
        assert!(page.lines().any(|it| it.starts_with("Role ") && it.contains(mark)), "{page}");
        assert!(page.contains("\nWhat happened on "), "{page}");
    }
}

#[test]
fn the_value_by_which_members_are_compared_has_one_column() {
    let diagnosis = fixture("lab-quota-3.5.16");
    assert_eq!(diagnosis.verdict.compare, Some("db"));
    let page = html(&diagnosis);
    assert_eq!(page.matches("<th scope=\"col\">database</th>").count(), 1);
}

#[test]
fn each_picture_has_its_numbers_as_text() {
    let page = html_text(&fixture("lab-slow-disk-3.5.16"));
    for words in [
        "Figures for each member",
        "WAL fsync duration of etcd-a",
        "p99 256–512 ms",
        "over 10 ms",
        "recommended: under 10 ms",
        "Round trips between members",
        "Database of etcd-a: 565.2 kB on disk, 565.2 kB in use, quota 2.1 GB",
    ] {
        assert!(page.contains(words), "{words:?} is not on the page:\n{page}");
    }
}

#[test]
fn a_page_is_well_formed_and_self_contained() {
    for name in ["cloudos-wal-not-found", "lab-quorum-lost-3.5.1", "lab-quota-3.5.16"] {
        let page = html(&fixture(name));
        let nodes = parsed(&page).unwrap_or_else(|wrong| panic!("{name}: {wrong}"));
        assert!(
            nodes
                .iter()
                .all(|node| node.name != "script" && node.name != "img" && node.name != "iframe"),
            "{name}"
        );
        assert_self_contained(&nodes);
        let mut level = 0;
        for node in &nodes {
            let Some(heading) = node.name.strip_prefix('h').and_then(|n| n.parse::<u32>().ok())
            else {
                continue;
            };
            assert!(
                heading <= level + 1,
                "{name}: a heading of level {heading} below one of level {level}"
            );
            level = heading;
        }
        let ids: Vec<&str> = nodes.iter().filter_map(|node| node.attribute("id")).collect();
        let mut once = ids.clone();
        once.sort_unstable();
        once.dedup();
        assert_eq!(once.len(), ids.len(), "{name}: an id stands twice: {ids:?}");
        for node in &nodes {
            let named = node.attribute("aria-labelledby").unwrap_or("").split_whitespace();
            let linked = node.attribute("href").and_then(|href| href.strip_prefix('#')).into_iter();
            named
                .chain(linked)
                .for_each(|id| assert!(ids.contains(&id), "{name}: nothing has the id {id}"));
        }
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn every_case_of_every_rule_gives_a_whole_page_with_coordinates_that_are_numbers() {
    for PageCase { rule, case, diagnosis, .. } in page_cases::all() {
        let file = rule.code;
        let of = format!("src/rules/pages/{file}.md, {}", case.title);
        let nodes = parsed(&html(diagnosis)).unwrap_or_else(|wrong| panic!("{of}: {wrong}"));
        for (name, value) in nodes.iter().flat_map(|node| &node.attributes) {
            let is_coordinate =
                ["x", "y", "x1", "x2", "y1", "y2", "width", "height", "r"].contains(&name.as_str());
            let number = value.trim_end_matches('%').parse::<f64>();
            assert!(
                !is_coordinate || number.is_ok_and(|n| n.is_finite() && n.abs() < 5000.0),
                "{of}: {name} is {value}"
            );
        }
        without_fences(&markdown(diagnosis)).unwrap_or_else(|wrong| panic!("{of}: {wrong}"));
    }
}

/// Asserts that all links stay within the page, and that nothing but the empty icon is loaded.
fn assert_self_contained(nodes: &[Node]) {
    for node in nodes {
        for (name, value) in &node.attributes {
            let is_address = ["href", "src", "srcset", "action", "data", "style", "xlink:href"]
                .contains(&name.as_str());
            assert!(!name.starts_with("on"), "{node:?}");
            assert!(!is_address || value.starts_with('#') || value == "data:,", "{node:?}");
        }
    }
}

#[test]
fn hostile_words_in_every_field_are_harmless_on_a_page() {
    let diagnosis = hostile_diagnosis::inject(fixture("lab-snap-corrupt-3.5.1"));
    let page = html(&diagnosis);
    assert!(page.len() < 4_000_000, "a page of {} bytes", page.len());
    assert!(
        !page.chars().any(|c| c != '\n' && etcd_triage::text::is_hostile(c)),
        "a hostile character is on the page"
    );
    let nodes =
        parsed(&page).unwrap_or_else(|wrong| panic!("hostile words broke the markup: {wrong}"));
    assert!(nodes.iter().all(|node| !["script", "img", "b-evil"].contains(&node.name.as_str())));
    assert_self_contained(&nodes);
    let plain: Vec<Node> = [fixture("lab-snap-corrupt-3.5.1"), history::recorded()]
        .iter()
        .flat_map(|it| parsed(&html(it)).expect("the page without hostile words is whole"))
        .collect();
    let kinds = |nodes: &[Node]| {
        nodes.iter().map(|node| node.name.clone()).collect::<std::collections::BTreeSet<_>>()
    };
    assert!(
        kinds(&nodes).is_subset(&kinds(&plain)),
        "hostile words made an element that no report has"
    );
    assert!(
        page.contains("&lt;script&gt;")
            && page.contains("\\u{1b}[31m")
            && page.contains("\\u{202e}"),
        "and they can be seen"
    );
}

#[test]
fn hostile_words_in_every_field_are_harmless_in_a_ticket() {
    let diagnosis = hostile_diagnosis::inject(fixture("lab-snap-corrupt-3.5.1"));
    let ticket = markdown(&diagnosis);
    assert!(ticket.len() < 200_000, "a ticket of {} bytes", ticket.len());
    assert!(
        !ticket.chars().any(|c| c != '\n' && etcd_triage::text::is_hostile(c)),
        "a hostile character is in the ticket"
    );
    let outside = without_fences(&ticket)
        .unwrap_or_else(|wrong| panic!("hostile words broke a fence: {wrong}"));
    let blocks =
        |text: &str| text.lines().filter(|line| line.trim_start().starts_with("```")).count();
    // `hostile_diagnosis::inject` adds two blocks: an instance, and the command of an open question.
    let expected = blocks(&markdown(&fixture("lab-snap-corrupt-3.5.1"))) + 4;
    let is_closed = ticket.split("</summary>").skip(1).all(|rest| rest.starts_with("\n\n"));
    assert!(is_closed, "Markdown reads everything up to the next blank line as HTML");
    assert_eq!(blocks(&ticket), expected, "there are other blocks than without hostile words");
    let own = ["<details>", "</details>"];
    for line in &outside {
        if own.contains(line) || line.starts_with("<summary>") && line.ends_with("</summary>") {
            continue;
        }
        // Remove the table's own cell separators.
        let cells = line
            .strip_prefix("| ")
            .and_then(|row| row.strip_suffix(" |"))
            .map(|row| row.replace(" | ", " "));
        let bare = markup::without_escapes_and_code(cells.as_deref().unwrap_or(line));
        assert!(
            !bare.contains(['<', '>', '|', '[', ']', '`', '_', '~', '&', '$', '!']),
            "mark-up of a hostile word: {line}"
        );
        assert!(!bare.replace("**", "").contains('*'), "mark-up of a hostile word: {line}");
        assert!(
            !bare.contains("http:") && !bare.contains("https:"),
            "a hostile address would be a link: {line}"
        );
        assert!(!bare.trim_start_matches('#').contains('#'), "mark-up of a hostile word: {line}");
    }
    assert!(
        ticket.contains("\\<script\\>") && ticket.contains("\\\\u{1b}"),
        "and they can be seen"
    );
}
