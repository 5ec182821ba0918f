//! Checks every translation against English. Pages must have the same sections, sentences, steps,
//! commands and placeholders. Reports must reach the same conclusion and contain no English except
//! names, codes, quotes, commands and etcd's terms.

#![expect(clippy::disallowed_methods, reason = "the test reads pages")]

use std::{collections::BTreeSet, path::Path};

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::{Against, Diagnosis},
    heuristics::Knowledge,
    render,
    rules::{RULES, page::Page},
    words::{EN, LANGUAGES, Words},
};

fn translations() -> impl Iterator<Item = &'static Words> {
    LANGUAGES.iter().map(|(_, words)| *words).filter(|words| words.name != EN.name)
}

/// Returns the names of the value placeholders. Skips `{count#one|many}`, which only selects an
/// English plural.
fn placeholders(text: &str) -> BTreeSet<&str> {
    let inside =
        text.split('{').skip(1).filter_map(|part| part.split_once('}')).map(|(inside, _)| inside);
    let names = inside
        .filter(|inside| !inside.contains('#'))
        .map(|inside| inside.split(['|', '?']).next().unwrap_or_default());
    names.collect()
}

/// Returns the commands at the end of each step and on the lines below it.
fn commands_of(text: &str) -> Vec<&str> {
    let is_of_step = |line: &&str| {
        line.starts_with(|c: char| c.is_ascii_digit()) || line.trim_start().starts_with('`')
    };
    text.lines()
        .filter(is_of_step)
        .filter(|line| line.ends_with('`'))
        .filter_map(|line| line.trim_end_matches('`').rsplit('`').next())
        .collect()
}

/// Lists the differences between a translated page and the English one.
fn differences(english: (&str, &Page), other: (&str, &Page)) -> Vec<String> {
    let ((english, page), (text, translated)) = (english, other);
    let headings = |text: &str| {
        text.lines().filter(|line| line.starts_with('#')).map(str::to_owned).collect::<Vec<_>>()
    };
    let mut out = Vec::new();
    let mut same = |what: &str, is_same: bool| out.extend((!is_same).then(|| what.to_owned()));
    same("the sections", headings(english) == headings(text));
    same("the places, which only the English page states,", !text.contains("[at "));
    same("the alerts", page.alerts == translated.alerts);
    same("the names of its sentences", page.says.keys().eq(translated.says.keys()));
    same("the command below `## Ask`", page.ask == translated.ask);
    same("the commands of its steps", commands_of(english) == commands_of(text));
    let confirmed =
        |page: &Page| page.confirm.iter().map(|it| it.command.clone()).collect::<Vec<_>>();
    same("the commands below `## Confirm`", confirmed(page) == confirmed(translated));
    for (name, sentence) in &page.says {
        let is_same = translated
            .says
            .get(name)
            .is_none_or(|other| placeholders(other) == placeholders(sentence));
        same(&format!("the placeholders of `{name}`"), is_same);
    }
    let parts = [
        ("Do", &page.steps, &translated.steps),
        ("Do afterwards", &page.steps_afterwards, &translated.steps_afterwards),
    ];
    for (title, steps, others) in parts {
        same(&format!("the number of steps below `## {title}`"), steps.len() == others.len());
        for (n, (step, other)) in steps.iter().zip(others).enumerate() {
            let is_same = step.conditions == other.conditions
                && step.marks == other.marks
                && step.step.risk == other.step.risk;
            same(&format!("the marks of step {} below `## {title}`", n + 1), is_same);
            same(
                &format!("marks that are not read in step {} below `## {title}`", n + 1),
                !other.step.step.starts_with('['),
            );
            let is_same = placeholders(&step.step.step) == placeholders(&other.step.step);
            same(&format!("the placeholders of step {} below `## {title}`", n + 1), is_same);
        }
    }
    out
}

#[test]
fn every_page_is_there_in_every_language_and_has_the_same_parts() {
    let mut wrong = Vec::new();
    for words in translations() {
        for entry in RULES {
            let file = format!("src/rules/pages/{}.{}.md", entry.code, words.name);
            let (english, text) = (entry.words(), entry.words_in(words));
            if english == text {
                wrong.push(format!(
                    "{file} is missing: translate src/rules/pages/{}.md without its cases",
                    entry.code
                ));
                continue;
            }
            let differs = differences((english, entry.page()), (text, entry.page_in(words)));
            wrong.extend(
                differs
                    .iter()
                    .map(|what| format!("{file}: {what} are not those of the English page")),
            );
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn a_page_that_lost_a_step_and_a_placeholder_is_seen() {
    let english = "# a.b\n\n## Says\n\n- active: {who|a member} is down.\n\n## Do\n\n1. Start it. `start`\n2. Check it. `check`\n";
    let other = "# a.b\n\n## Says\n\n- active: 某个成员不可用。\n\n## Do\n\n1. 启动。 `start`\n";
    let differs = differences((english, &Page::read(english)), (other, &Page::read(other)));
    let expected = [
        "the commands of its steps",
        "the placeholders of `active`",
        "the number of steps below `## Do`",
    ];
    assert_eq!(differs, expected);
}

fn fixture(name: &str, words: &Words) -> Diagnosis {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures").join(name);
    let evidence =
        analyze::read(&[Input::Path(path)], &Limits::default()).expect("the fixture is there");
    let mut diagnosis = analyze::judge(&evidence, words);
    diagnosis.why = Some(analyze::why(&evidence, &diagnosis, words));
    diagnosis
}

/// One fixture for each family of causes, one with an open question, and a healthy cluster.
const FIXTURES: &[&str] = &[
    "cloudos-wal-not-found",
    "lab-bootstrapped-3.5.1",
    "lab-clock-ahead-3.5.16",
    "lab-idle-3.5.1",
    "lab-quorum-lost-3.5.1",
    "lab-slow-fsync-3.5.30",
    "lab-snap-corrupt-3.5.1",
];

/// Terms that Chinese operators also write in Latin letters.
const TERMS: &[&str] = &[
    "API",
    "CA",
    "CPU",
    "DNS",
    "ID",
    "IOPS",
    "IP",
    "KEY",
    "Kubernetes",
    "NTP",
    "Pod",
    "RAFT",
    "INDEX",
    "SSD",
    "TLS",
    "UTC",
    "WAL",
    "backend",
    "commit",
    "compaction",
    "defrag",
    "etcd",
    "etcdctl",
    "follower",
    "fsync",
    "healthy",
    "http",
    "https",
    "index",
    "is",
    "key",
    "leader",
    "learner",
    "min",
    "p99",
    "panic",
    "peer",
    "raft",
    "revision",
    "systemd",
    "term",
    "vs",
];

/// Returns all text that a report may repeat untranslated.
fn verbatim_text(diagnosis: &Diagnosis) -> String {
    let findings = || diagnosis.findings.iter();
    let mut held: Vec<String> =
        findings().flat_map(|f| &f.steps).filter_map(|step| step.command.clone()).collect();
    // A sentence can end with a command that prints a value.
    let endings =
        findings().flat_map(|f| &f.steps).filter_map(|step| step.step.rsplit('：').next());
    held.extend(endings.filter(|ending| ending.is_ascii()).map(str::to_owned));
    held.extend(
        findings()
            .flat_map(|f| &f.confirm)
            .filter_map(|line| Some(line.split_once(": ")?.0.to_owned())),
    );
    held.extend(findings().map(|f| f.code.to_string()));
    let others = diagnosis.why.iter().flat_map(|why| &why.others);
    held.extend(others.filter_map(|other| match &other.against {
        Against::Missing { ask, .. } => Some(ask.clone()),
        _ => None,
    }));
    held.extend(diagnosis.undecided.iter().flat_map(|gap| [gap.ask.clone(), gap.code.to_string()]));
    let grounds = diagnosis.verdict.grounds.iter().flat_map(|ground| &ground.evidence);
    for shown in findings().flat_map(|f| &f.evidence).chain(grounds) {
        held.push(format!("{} {}", shown.quote.excerpt().escaped(), shown.quote.citation().path()));
    }
    held.extend(
        diagnosis
            .verdict
            .grounds
            .iter()
            .map(|ground| ground.says.clone())
            .filter(|says| says.contains('`')),
    );
    held.extend(diagnosis.timeline.iter().map(|event| event.path.clone()));
    held.extend(
        diagnosis
            .members
            .iter()
            .flat_map(|m| [Some(m.key.raw().to_owned()), m.id.clone()])
            .flatten(),
    );
    held.push("etcd-triage explain analyze inspect".to_owned());
    held.concat()
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_translated_report_has_the_same_conclusion_and_no_english() {
    for words in translations() {
        for name in FIXTURES {
            let (english, diagnosis) = (fixture(name, &EN), fixture(name, words));
            assert_eq!(english.id, diagnosis.id, "{name}");
            let held = verbatim_text(&diagnosis);
            let mut out = anstream::StripStream::new(Vec::new());
            render::text::write(&diagnosis, words, 100, &mut out).expect("memory takes all");
            render::text::write_all(&diagnosis, words, 100, &mut out).expect("memory takes all");
            render::text::write_why(&diagnosis, words, 100, &mut out).expect("memory takes all");
            let report = String::from_utf8(out.into_inner()).expect("a report is UTF-8");
            for line in report.lines() {
                // Other causes are named by their codes.
                let line = RULES
                    .iter()
                    .fold(line.to_owned(), |line, entry| line.replace(entry.code.as_str(), ""));
                let is_word =
                    |word: &&str| word.len() > 2 && word.bytes().all(|b| b.is_ascii_alphabetic());
                let words = line.split(|c: char| !c.is_ascii_alphanumeric()).filter(is_word);
                // A flag, signal or column name has up to three English words. A sentence has more.
                let english: Vec<&str> =
                    words.filter(|word| !TERMS.contains(word) && !held.contains(word)).collect();
                assert!(english.len() < 4, "{name}: {english:?} is English, in: {line}");
            }
        }
    }
}

#[test]
fn every_defect_is_translated() {
    let known = Knowledge::built_in();
    for words in translations() {
        let texts = known.defects.iter().flat_map(|defect| [&*defect.harm, &*defect.cure]);
        let english: Vec<&str> =
            texts.filter(|sentences| words.value(sentences) == **sentences).collect();
        assert!(
            english.is_empty(),
            "src/words/{}.tsv lacks a sentence of these below `[defects]` (there, `{{}}` stands for versions):\n{}",
            words.name,
            english.join("\n")
        );
    }
    assert!(known.defects.len() > 70);
}

#[test]
fn every_reason_to_ignore_a_line_is_translated() {
    let known = Knowledge::built_in();
    for words in translations() {
        let reasons = known.kinds.iter().map(|kind| &*kind.why).filter(|why| !why.is_empty());
        let english: Vec<&str> = reasons.filter(|why| words.value(why) == **why).collect();
        assert!(
            english.is_empty(),
            "`why` of these signs has no {} value:\n{}",
            words.name,
            english.join("\n")
        );
    }
}

/// The source folders and files that contain English messages inline.
const SOURCES_WITH_MESSAGES: &[&str] = &[
    "src/analyze/parts.rs",
    "src/analyze/manifest_check.rs",
    "src/bundle",
    "src/bundle/archive",
    "src/bundle/decode",
    "src/bundle/stream",
    "src/cli",
    "src/cli/collect",
    "src/collect",
    "src/collect/plan/host.rs",
    "src/collect/plan/mod.rs",
    "src/collect/plan/connection.rs",
    "src/collect/prometheus",
    "src/collect/site/mod.rs",
    "src/collect/watch/command.rs",
    "src/collect/watch/scraper.rs",
    "src/sandbox",
];

/// Files that always print English, and the `--help` epilog, which a separate test checks against
/// `HelpWords`.
const ENGLISH_ONLY: &[&str] =
    &["src/cli/epilog.rs", "src/cli/figures.rs", "src/cli/inspect.rs", "src/cli/verify.rs"];

/// Strings that need no translation: output of other programs, and text stored only in a manifest.
const UNTRANSLATED: &[&str] = &[
    "7: answered by ssh as 7, with 7",
    "gathered by 7 7, packed again by this",
    "… [7 more bytes of this line were not kept]",
    // From Mimir.
    "no org id",
    // From etcd and etcdctl.
    "added local member",
    "user name is empty",
    "user name not found",
    "user not found",
    "Failed to get the status of endpoint",
    "auth: user not found",
    "invalid auth token",
    "refused this user",
    "alert bad certificate",
    "local issuer certificate",
    "self signed certificate",
    "wrong version number",
    "unable to set private key file",
    // From journalctl, kubectl, ssh and container runtimes.
    "not seeing messages from other users",
    "operation not permitted",
    "authentication is required",
    "no journal files were found",
    "no journal files were opened",
    "cannot assign requested address",
    "no data available",
    "not been booted with systemd",
    "failed to connect to bus",
    "failed to create bus connection",
    "executable file not found",
    "cannot get path",
    "connection to the server",
    "unable to connect to the server",
    "tls handshake timeout",
    "did not end within",
    "currently unable to handle the request",
    "request is invalid",
    "error in our",
    "Cannot execute command-line and remote command",
    "sh -c 'if sudo -n true </dev/null 2>/dev/null; then exec sudo -n 7; fi; echo \"7\" >&2; exec 7'",
];

/// Returns the string literals in a source file that have three lowercase words in a row.
/// Placeholders are replaced by `7`.
fn sentences(source: &str) -> Vec<String> {
    let own = source.split("#[cfg(test)]").next().unwrap_or_default();
    let may_have_message = |line: &&str| {
        !line.trim_start().starts_with("//")
            && !["reason =", "help_heading", "assert"].iter().any(|no| line.contains(no))
    };
    let code = own
        .lines()
        .filter(may_have_message)
        .collect::<Vec<_>>()
        .join("\n")
        .replace("'\"'", "")
        .replace("\\\"", "\u{1f}");
    let filled = |text: &str| {
        let mut parts = text.split('{');
        let first = parts.next().unwrap_or_default().to_owned();
        parts.fold(first, |out, part| {
            out + "7" + part.split_once('}').map_or(part, |(_, behind)| behind)
        })
    };
    let is_word = |word: &str| word.len() > 1 && word.bytes().all(|b| b.is_ascii_lowercase());
    let is_sentence = |text: &String| {
        text.split(' ')
            .collect::<Vec<_>>()
            .windows(3)
            .any(|three| three.iter().all(|word| is_word(word)))
    };
    let texts = code.split('"').skip(1).step_by(2).map(|text| filled(&text.replace("\\\n", " ")));
    texts
        .map(|text| text.split_whitespace().collect::<Vec<_>>().join(" ").replace('\u{1f}', "\""))
        .filter(is_sentence)
        .collect()
}

#[test]
fn messages_outside_reports_are_translated() {
    let top = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut missing = Vec::new();
    for folder in SOURCES_WITH_MESSAGES {
        let at = top.join(folder);
        let mut files: Vec<_> = match at.is_dir() {
            true => std::fs::read_dir(at)
                .expect("the folder is there")
                .map(|entry| entry.expect("an entry").path())
                .collect(),
            false => vec![at],
        };
        files.retain(|path| path.extension().is_some_and(|ending| ending == "rs"));
        files.sort();
        for path in files {
            let name = path.strip_prefix(top).expect("it is below").display().to_string();
            let source = std::fs::read_to_string(&path).expect("a source file");
            let needs_translation = |sentence: &String| {
                !ENGLISH_ONLY.contains(&name.as_str()) && !UNTRANSLATED.contains(&sentence.as_str())
            };
            for message in sentences(&source).into_iter().filter(needs_translation) {
                for words in translations() {
                    let translated = [
                        words.translate(&message),
                        words.translate_discovery(&message),
                        words.translate_flag_error(&message),
                    ];
                    // Some messages follow a path.
                    let behind = format!("7 {message}");
                    if translated.iter().all(|text| *text == message)
                        && words.translate(&behind) == behind
                    {
                        missing.push(format!("{}: {name}: {message}", words.name));
                    }
                }
            }
        }
    }
    assert!(
        missing.is_empty(),
        "these have no value beside the other words of the language:\n{}",
        missing.join("\n")
    );
}

fn page(name: &str) -> String {
    std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(name))
        .expect("the page is there")
}

#[test]
fn pages_for_operators_have_the_commands_of_the_english_ones() {
    let blocks = |text: String| -> Vec<String> {
        text.split("```").skip(1).step_by(2).map(str::to_owned).collect()
    };
    for name in ["on-site", "history", "inspection"] {
        let english = blocks(page(&format!("docs/{name}.md")));
        assert!(!english.is_empty(), "docs/{name}.md has no commands");
        assert_eq!(
            blocks(page(&format!("docs/{name}.zh.md"))),
            english,
            "docs/{name}.zh.md has other commands"
        );
    }
}
