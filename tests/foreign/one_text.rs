//! Tests the logs of all members in one text, as printed by stern, compose, pdsh, tail or a loop
//! over hosts. Each line or section names its host, so the findings must equal those of the
//! separate logs.

use super::{
    asked::analyze_inputs,
    recording::{Files, Recording},
    recordings, shown,
    table::Shown,
};

/// A log line and the host that printed it.
struct Line {
    host: String,
    moment: String,
    text: String,
}

fn lines(recording: &Recording) -> Vec<Line> {
    let mut lines = Vec::new();
    for node in &recording.nodes {
        let journal = node.journal();
        let mut last = String::new();
        for logged in node.runs(&journal).iter().flatten() {
            // Text logs have whole seconds, so keep each line after the earlier lines of its host.
            last = last.max(logged.timestamp());
            lines.push(Line {
                host: node.name.clone(),
                moment: last.clone(),
                text: logged.printed(),
            });
        }
    }
    lines
}

/// Prefixes a line with its host. In these forms, the lines of all members are merged by time.
type Named = fn(&Line) -> String;

const NAMED: &[(&str, Named)] = &[
    ("kubectl logs --prefix", |line| format!("[pod/{}/etcd] {}", line.host, line.text)),
    ("stern", |line| format!("{} etcd {}", line.host, line.text)),
    ("kubetail", |line| format!("[{} etcd] {}", line.host, line.text)),
    ("compose", |line| format!("{}  | {}", line.host, line.text)),
    ("pdsh", |line| format!("{}: {}", line.host, line.text)),
    ("grep", |line| format!("logs/{}.log:{}", line.host, line.text)),
];

/// Builds the heading that precedes a member's log.
type Headed = fn(&str) -> String;

const HEADED: &[(&str, Headed)] = &[
    ("tail", |host| format!("==> {host}.log <==")),
    ("ansible", |host| format!("{host} | CHANGED | rc=0 >>")),
    ("pssh", |host| format!("[1] 10:20:30 [SUCCESS] {host}")),
    ("dshbak", |host| format!("----------------\n{host}\n----------------")),
    ("somebody", |host| format!("{host} 日志如下：")),
    ("a loop", |host| format!("=== {host} ===")),
    ("kubectl logs", |host| format!("$ kubectl logs {host}")),
];

#[test]
fn logs_of_all_members_in_one_text_have_the_findings_of_the_logs_apart() {
    // By default, test every fifth recording and rotate through the forms. `ETCD_TRIAGE_ALL` tests
    // every combination.
    let is_all = std::env::var_os("ETCD_TRIAGE_ALL").is_some();
    let step = if is_all { 1 } else { 5 };
    let mut turns = 0..;
    let looks_like_host = |name: &str| name.bytes().any(|b| b.is_ascii_digit() || b == b'-');
    let (mut read, mut wrong) = (0, Vec::new());
    for name in recordings().into_iter().step_by(step) {
        let recording = Recording::read(&name);
        let lines = lines(&recording);
        if lines.is_empty()
            || recording.nodes.len() < 3
            || !recording.nodes.iter().all(|node| looks_like_host(&node.name))
        {
            continue;
        }
        let of = |host: &str| {
            lines
                .iter()
                .filter(|line| line.host == host)
                .map(|line| line.text.clone() + "\n")
                .collect::<String>()
        };
        let hosts = || {
            recording
                .nodes
                .iter()
                .map(|node| node.name.as_str())
                .filter(|host| !of(host).is_empty())
        };
        let apart: Files =
            hosts().map(|host| (format!("nodes/{host}/etcd.log"), of(host).into_bytes())).collect();
        let apart = analyze_inputs(&[apart]);
        let mut by_time: Vec<&Line> = lines.iter().collect();
        by_time.sort_by_key(|line| &line.moment);
        let named = NAMED.iter().map(|(form, with)| {
            (*form, by_time.iter().map(|line| with(line) + "\n").collect::<String>())
        });
        let headed = HEADED.iter().map(|(form, head)| {
            (*form, hosts().map(|host| format!("{}\n{}", head(host), of(host))).collect())
        });
        let is_due = |_: &(&str, String)| is_all || turns.next().is_some_and(|turn| turn % 4 == 0);
        for (form, text) in named.chain(headed).filter(is_due) {
            let together = analyze_inputs(&[vec![("input".into(), text.into_bytes())]]);
            read += 1;
            // Additional symptoms that a cause explains do not count as a difference.
            if shown(&apart, &together) != Shown::Same {
                let less: Vec<_> = apart.findings.difference(&together.findings).collect();
                let more: Vec<_> = together.findings.difference(&apart.findings).collect();
                wrong.push(format!(
                    "{name} by {form}: {:?}, not {:?}; not told: {less:?}; told: {more:?}",
                    together.primary, apart.primary
                ));
            }
        }
    }
    assert!(read > 20, "only {read} texts were read");
    assert!(wrong.is_empty(), "{} of {read}:\n{}", wrong.len(), wrong.join("\n"));
}
