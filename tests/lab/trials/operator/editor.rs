//! The edits of a person who types the settings of a step into a file, exactly as they are printed.

use super::{situation::Correction, step::Step};

/// A setting that a step prints.
#[derive(Debug, PartialEq, Eq)]
enum Setting {
    /// `--name=value`, or `--name` alone after the word "remove".
    Flag(String),
    /// `ETCD_NAME=value`. Several that are printed side by side stay on one line.
    Variable(String),
}

fn name_of(setting: &str) -> &str {
    setting.split('=').next().unwrap_or_default()
}

/// Returns the settings of a step, each with whether it is to be removed.
fn settings_of(step: &Step) -> Vec<(Setting, bool)> {
    let (mut settings, mut removes, mut is_adjacent) = (Vec::new(), false, false);
    for printed in step.words.split_whitespace() {
        let word = printed.trim_matches(['`', ',', '.', ':', ';', '(', ')']);
        let is_setting = removes || word.contains('=');
        let is_variable = word.starts_with("ETCD_") && is_setting;
        match (word.to_lowercase().as_str(), settings.last_mut()) {
            ("remove", _) => removes = true,
            ("set" | "add" | "write", _) => removes = false,
            (_, Some((Setting::Variable(line), false))) if is_variable && is_adjacent => {
                *line = format!("{line} {word}");
            }
            _ if is_variable => settings.push((Setting::Variable(word.to_owned()), removes)),
            _ if word.starts_with("--") && is_setting => {
                settings.push((Setting::Flag(word.to_owned()), removes));
            }
            _ => {}
        }
        is_adjacent = is_variable && printed.ends_with(word);
    }
    settings
}

/// Puts a line in place of the first one that `is_old`, or else after the last that `is_anchor`.
fn put(
    lines: &mut Vec<String>,
    new: Option<String>,
    is_old: impl Fn(&str) -> bool,
    is_anchor: impl Fn(&str) -> bool,
) {
    let anchor = lines.iter().rposition(|line| is_anchor(line)).map(|at| at + 1);
    let place = lines.iter().position(|line| is_old(line)).or(anchor).unwrap_or(lines.len());
    lines.retain(|line| !is_old(line));
    lines.splice(place..place, new);
}

/// Writes one setting, and returns whether the file takes settings of this form.
fn apply(lines: &mut Vec<String>, setting: &Setting, removes: bool) -> bool {
    let has = |start: &str| lines.iter().any(|line| line.starts_with(start));
    let (is_manifest, is_unit) = (has("kind: Pod"), has("[Service]"));
    let new = |line: String| (!removes).then_some(line);
    match setting {
        Setting::Flag(flag) if is_manifest => {
            let is_old =
                |line: &str| name_of(line.trim_start_matches([' ', '-'])) == &name_of(flag)[2..];
            put(lines, new(format!("    - {flag}")), is_old, |line| line.starts_with("    - --"));
        }
        Setting::Flag(flag) if is_unit => {
            for line in lines.iter_mut().filter(|line| line.starts_with("ExecStart=/")) {
                let others = line.split(' ').filter(|word| name_of(word) != name_of(flag));
                *line = others
                    .map(str::to_owned)
                    .chain(new(flag.clone()))
                    .collect::<Vec<_>>()
                    .join(" ");
            }
        }
        Setting::Variable(variable) if is_unit => {
            let is_old =
                |line: &str| line.starts_with(&format!("Environment={}=", name_of(variable)));
            put(lines, new(format!("Environment={variable}")), is_old, |line| line == "[Service]");
        }
        Setting::Variable(variable) if !is_manifest => {
            put(lines, new(variable.clone()), |line| name_of(line) == name_of(variable), |_| false);
        }
        _ => return false,
    }
    true
}

/// Returns the text of a file after the edit that a step asks for. The scenario's corrections apply
/// only if the step prints no setting for this kind of file.
pub(super) fn edited(
    text: &str,
    step: &Step,
    corrections: &[Correction],
) -> Result<String, String> {
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let mut settings = settings_of(step);
    // A step that also prints variables means those, and etcd refuses to get both.
    if !text.contains("kind: Pod")
        && settings.iter().any(|(it, _)| matches!(it, Setting::Variable(_)))
    {
        settings.retain(|(setting, _)| matches!(setting, Setting::Variable(_)));
    }
    settings.retain(|(setting, removes)| apply(&mut lines, setting, *removes));
    if !settings.is_empty() {
        return Ok(lines.join("\n") + "\n");
    }
    let is_meant =
        |it: &&Correction| text.contains(&it.from) && it.cues.iter().any(|cue| step.says(cue));
    let meant = corrections.iter().filter(is_meant);
    let new = meant.fold(text.to_owned(), |text, it| text.replace(&it.from, &it.to));
    if new == text {
        Err("the step names no setting that fits this file".to_owned())
    } else {
        Ok(new)
    }
}

#[test]
fn settings_are_written_as_they_are_printed() {
    let edit = |text: &str, words: &str| edited(text, &Step::new(words), &[]);
    let variables = "ETCD_A=\"0\"\nETCD_B=0\n";
    let apart = edit(variables, "Set --a=1: write `ETCD_A=1` and `ETCD_B=2`.");
    assert_eq!(apart.as_deref(), Ok("ETCD_A=1\nETCD_B=2\n"));
    let together = edit(variables, "Write it as ETCD_A=1 ETCD_B=2");
    assert_eq!(together.as_deref(), Ok("ETCD_A=1 ETCD_B=2\nETCD_B=0\n"));
    assert!(edit(variables, "Set --a=1.").is_err(), "a flag does not fit into this file");
    let manifest = "kind: Pod\n    - --a=0\n    - --b=0\n    image: etcd\n";
    let flags = edit(manifest, "Set `--c=1,2`, and remove `--a`.");
    assert_eq!(flags.as_deref(), Ok("kind: Pod\n    - --b=0\n    - --c=1,2\n    image: etcd\n"));
}

#[test]
fn a_correction_is_made_only_where_the_step_names_it_and_the_file_has_it() {
    let corrections = [Correction { cues: &["--cuont"], from: "cuont".into(), to: "count".into() }];
    let edit = |text: &str, words: &str| edited(text, &Step::new(words), &corrections).ok();
    assert_eq!(edit("--cuont=1", "Correct --cuont.").as_deref(), Some("--count=1"));
    assert_eq!(edit("--cuont=1", "Correct --name."), None);
    assert_eq!(edit("another file", "Correct --cuont."), None);
}
