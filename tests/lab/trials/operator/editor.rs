//! The edits of a person who types the settings of a step into a file, exactly as they are printed.

use super::{situation::Correction, step::Step};

/// A setting that a step prints.
#[derive(Debug, PartialEq, Eq)]
enum Setting {
    /// `--name=value`, or `--name` alone after the word "remove".
    Flag(String),
    /// `ETCD_NAME=value`. Several that are printed side by side stay on one line.
    Variable(String),
    /// `Name=value` of a unit, or `Name` alone after the word "remove".
    Directive(String),
}

fn name_of(setting: &str) -> &str {
    setting.split('=').next().unwrap_or_default()
}

/// Whether a word begins with a name such as `MemoryMax` or `User=`.
fn is_directive(word: &str) -> bool {
    let name = name_of(word);
    let is_name = name.starts_with(char::is_uppercase) && name.chars().all(char::is_alphabetic);
    is_name && (word.contains('=') || name.matches(char::is_uppercase).count() > 1)
}

/// Returns the settings of a step, each with whether it is to be removed.
fn settings_of(step: &Step) -> Vec<(Setting, bool)> {
    let (mut settings, mut removes, mut is_adjacent) = (Vec::new(), false, false);
    for printed in step.words.split_whitespace() {
        let word = printed.trim_matches(['`', ',', '.', ':', ';', '(', ')']);
        let word = word.strip_prefix("Environment=").unwrap_or(word);
        let is_setting = removes || word.contains('=') && !word.ends_with(['=', '…']);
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
            _ if is_directive(word) && is_setting => {
                settings.push((Setting::Directive(word.to_owned()), removes));
            }
            _ => {}
        }
        removes &= !printed.ends_with('.');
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
    let (is_manifest, is_unit) = (has("kind: Pod"), has("[Service]") || has("[Unit]"));
    // The arguments of a new container, one a line.
    let is_container = has("--entrypoint=");
    let new = |line: String| (!removes).then_some(line);
    match setting {
        Setting::Flag(flag) if is_manifest => {
            let is_old =
                |line: &str| name_of(line.trim_start_matches([' ', '-'])) == &name_of(flag)[2..];
            put(lines, new(format!("    - {flag}")), is_old, |line| line.starts_with("    - --"));
        }
        Setting::Flag(flag) if is_container => {
            put(lines, new(flag.clone()), |line| name_of(line) == name_of(flag), |_| false);
        }
        Setting::Variable(variable) if is_container => {
            let is_old = |line: &str| line.starts_with(&format!("--env={}=", name_of(variable)));
            put(lines, new(format!("--env={variable}")), is_old, |line| line.starts_with("--env="));
        }
        Setting::Flag(flag) if is_unit => {
            let is_old = |word: &str| name_of(word) == name_of(flag);
            if let Some(line) = lines.iter_mut().rfind(|line| line.split(' ').any(is_old)) {
                let kept =
                    |word: &str| if is_old(word) { new(flag.clone()) } else { Some(word.into()) };
                *line = line.split(' ').filter_map(kept).collect::<Vec<_>>().join(" ");
            } else if !removes {
                let mut command = lines.iter_mut().skip_while(|it| !it.starts_with("ExecStart=/"));
                let Some(last) = command.find(|line| !line.ends_with('\\')) else { return false };
                *last = format!("{last} {flag}");
            }
        }
        Setting::Directive(directive) if is_unit => {
            let is_old = |line: &str| name_of(line) == name_of(directive);
            put(lines, new(directive.clone()), is_old, |line| line == "[Service]");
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

/// Returns the misspelt flag of a step, and the one that it suggests.
fn respelling(step: &Step) -> Option<(&str, &str)> {
    let (before, after) = step.words.split_once(". The nearest real flag is ")?;
    Some((before.rsplit(' ').next()?, after.split('.').next()?))
}

/// Returns the text with the value that a step gives for one line, if that line has the old value.
fn with_new_value(text: &str, step: &Step) -> Option<String> {
    let (old, rest) = step.words.split_once(" (now ")?.1.split_once(") in ")?;
    let (number, rest) = rest.split_once(", line ")?.1.split_once(". Set it to ")?;
    let new = rest.split_whitespace().next()?.trim_end_matches('.');
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let line = lines.get_mut(number.parse::<usize>().ok()?.checked_sub(1)?)?;
    *line = format!("{}{new}", line.strip_suffix(old)?);
    Some(lines.join("\n") + "\n")
}

/// Returns the text of a file after the edit that a step asks for. The scenario's corrections apply
/// only if the settings that the step prints change nothing.
pub(super) fn edited(
    text: &str,
    step: &Step,
    corrections: &[Correction],
) -> Result<String, String> {
    if let Some(new) = with_new_value(text, step) {
        return Ok(new);
    }
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let mut settings = settings_of(step);
    // etcd refuses a flag beside its variable, so a step that prints both means the file's form.
    let is_variable = |it: &Setting| matches!(it, Setting::Variable(_));
    let is_in_file = |it: &Setting| {
        let mut used = text.lines().filter(|line| !line.starts_with('#'));
        matches!(it, Setting::Flag(flag) if used.any(|line| line.contains(name_of(flag))))
    };
    let takes_flags = text.contains("kind: Pod") || settings.iter().any(|(it, _)| is_in_file(it));
    if settings.iter().any(|(it, _)| is_variable(it)) {
        settings.retain(|(setting, _)| is_variable(setting) != takes_flags);
    }
    settings.retain(|(setting, removes)| apply(&mut lines, setting, *removes));
    if !text.lines().eq(lines.iter().map(String::as_str)) {
        return Ok(lines.join("\n") + "\n");
    }
    if let Some((wrong, right)) = respelling(step).filter(|(wrong, _)| text.contains(wrong)) {
        return Ok(text.replace(wrong, right));
    }
    let is_meant =
        |it: &&Correction| text.contains(&it.from) && it.cues.iter().any(|cue| step.says(cue));
    let meant = corrections.iter().filter(is_meant);
    let new = meant.fold(text.to_owned(), |text, it| text.replace(&it.from, &it.to));
    if new == text && settings.is_empty() {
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
fn a_printed_value_is_written_on_the_named_line_only() {
    let step = Step::new("Correct host (now ::1) in /a.yaml, line 2. Set it to 10.0.0.1.");
    let new = edited("host: ::1\nhost: ::1\n", &step, &[]);
    assert_eq!(new.as_deref(), Ok("host: ::1\nhost: 10.0.0.1\n"));
    assert_eq!(edited("host: ::1\nport: 1\n", &step, &[]).ok(), None);
}

#[test]
fn a_correction_is_made_only_where_the_step_names_it_and_the_file_has_it() {
    let corrections = [Correction::new(&["--cuont"], "cuont", "count")];
    let edit = |text: &str, words: &str| edited(text, &Step::new(words), &corrections).ok();
    assert_eq!(edit("--cuont=1", "Correct --cuont.").as_deref(), Some("--count=1"));
    assert_eq!(edit("--cuont=1", "Correct --name."), None);
    assert_eq!(edit("another file", "Correct --cuont."), None);
}

#[test]
fn a_unit_keeps_the_form_in_which_it_has_a_setting() {
    let unit = "[Service]\nMemoryMax=1M\nExecStart=/etcd \\\n  --a=0\n";
    for (words, old, new) in [
        ("Set --a=1. Use either the flag or ETCD_A=1", "--a=0", "--a=1"),
        ("Add --b=1.", "--a=0", "--a=0 --b=1"),
        ("Remove MemoryMax. Keep ExecStart.", "MemoryMax=1M\n", ""),
        ("Correct --a. The nearest real flag is --ab.", "--a", "--ab"),
    ] {
        assert_eq!(edited(unit, &Step::new(words), &[]), Ok(unit.replace(old, new)), "{words}");
    }
}
