//! Controls which collected data leaves the site: the flags, the preview before packing, and the
//! related part of the summary.

#![expect(
    clippy::disallowed_methods,
    reason = "the map is read here, and the operator's answer from the terminal"
)]

use std::{
    fs,
    io::{self, BufRead, IsTerminal, Write},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use clap::ValueEnum;
use rustix::event::{PollFd, PollFlags, Timespec, poll};

use super::{collect::row_name, output::Output};
use crate::{
    bundle::{Row, RowState},
    collect::{Choice, Collected, PreviewFile, ScriptSharing, Sharing, Stop},
    platform::shell_quote,
    redact::{Hide, Masks},
    render::{units, wrap},
    text::{escape, escape_path},
    words::{Values, Words, fill},
};

/// What may be shared, and under which names.
#[derive(Debug, clap::Args)]
pub(super) struct SharingArguments {
    /// Replace these with consistent pseudonyms. The map to the real names is written next to the
    /// bundle
    #[arg(long, value_name = "WHAT", value_enum, value_delimiter = ',', help_heading = "Privacy")]
    redact: Vec<RedactKind>,
    /// Use this pseudonym map, so that several bundles get the same pseudonyms. It is created if it
    /// does not exist
    #[arg(long, value_name = "FILE", requires = "redact", help_heading = "Privacy")]
    map: Option<PathBuf>,
    /// Leave out files by their path within the host's folder, such as "journal/*"; can be repeated
    #[arg(long, value_name = "PATH", help_heading = "Privacy")]
    drop: Vec<String>,
    /// List the files before packing them; on a terminal, ask which to leave out
    #[arg(long, help_heading = "Privacy")]
    preview: bool,
}

/// What can be replaced.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum RedactKind {
    /// IP addresses (ports are kept)
    Ips,
    /// Host and domain names
    Hosts,
    /// Names of members, users, roles, backups and jobs, and key prefixes
    Names,
}

impl RedactKind {
    fn hides(self) -> &'static [Hide] {
        match self {
            Self::Ips => &[Hide::Addresses],
            Self::Hosts => &[Hide::Hosts],
            Self::Names => &[Hide::Names, Hide::KeyNames, Hide::JobNames, Hide::SiteWords],
        }
    }
}

impl SharingArguments {
    /// Whether a flag asks for something that the script cannot do.
    pub(super) fn needs_program(&self) -> bool {
        !self.redact.is_empty() || self.preview
    }

    /// Whether `--map` was given.
    pub(super) fn names_map(&self) -> bool {
        self.map.is_some()
    }

    /// Returns the settings for a printed script.
    pub(super) fn for_script(&self, words: &Words) -> ScriptSharing {
        let (drop, redact) = (self.drop.clone(), self.redact_values());
        if redact.is_empty() {
            return ScriptSharing { drop, ..ScriptSharing::default() };
        }
        let mut flags = vec![format!("--redact {}", redact.join(","))];
        flags.extend(self.map.as_deref().map(|map| format!("--map {}", shell_path(map))));
        flags.extend(self.preview.then(|| "--preview".to_owned()));
        let redact_advice = words.collect.redact_first;
        ScriptSharing { drop, redact, redact_flags: flags.join(" "), redact_advice }
    }

    /// Returns the values of `--redact` as they are typed.
    fn redact_values(&self) -> Vec<String> {
        let values = self.redact.iter().filter_map(ValueEnum::to_possible_value);
        values.map(|value| value.get_name().to_owned()).collect()
    }

    /// Builds the sharing settings, loading the pseudonym map if it exists. The error is a message
    /// for the user.
    pub(super) fn read(&self, to_stdout: bool) -> Result<Sharing, String> {
        if to_stdout && !self.redact.is_empty() && self.map.is_none() {
            return Err(
                "the bundle goes to standard output, so use --map FILE to choose where the pseudonym map is saved".to_owned()
            );
        }
        let hides = || self.redact.iter().flat_map(|what| what.hides()).copied();
        let known = match &self.map {
            Some(file) if file.exists() => Some(read_map(file)?.hiding(hides())),
            Some(file) => {
                let folder = file
                    .parent()
                    .filter(|folder| !folder.as_os_str().is_empty())
                    .unwrap_or(Path::new("."));
                if !folder.is_dir() {
                    return Err(format!("there is no folder {}", escape_path(folder)));
                }
                None
            }
            None => None,
        };
        let masks = (!self.redact.is_empty()).then(|| known.unwrap_or_else(|| Masks::new(hides())));
        Ok(Sharing {
            masks,
            redact: self.redact_values(),
            map: self.map.clone(),
            drop: self.drop.clone(),
            preview: self.preview,
        })
    }
}

/// Returns a path as a word of a command, or a placeholder if it cannot be pasted safely.
fn shell_path(path: &Path) -> String {
    path.to_str().and_then(shell_quote).unwrap_or_else(|| "<FILE>".to_owned())
}

/// Writes a sentence that ends with a command on `path`. It is not wrapped, so that it can be pasted.
pub(super) fn write_command(sentence: &str, path: &Path, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "{}", escape(&sentence.replace("{path}", &shell_path(path))))
}

/// Tells the caller of sudo how to get a bundle that stayed root's. `chown` would not do, because
/// the folder may be closed too.
pub(super) fn write_copy_command(
    collected: &Collected,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let is_roots = fs::metadata(&collected.path).is_ok_and(|file| file.uid() == 0);
    let Some(user) = collected.sudo_user.filter(|user| is_roots && *user != 0) else {
        return Ok(());
    };
    wrap::item(out, width, "", words.collect.only_root)?;
    writeln!(out, "  sudo install -m 600 -o {user} {} /var/tmp/", shell_path(&collected.path))
}

/// Writes the command that redacts a marked bundle. `kept` is its path, unless it went to stdout.
pub(super) fn write_redact_command(
    collected: &Collected,
    kept: Option<&Path>,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let bundle = kept.map_or_else(|| "BUNDLE".to_owned(), shell_path);
    let kinds = collected.manifest.pending_redactions().join(",");
    wrap::item(out, width, "", words.collect.redact_first)?;
    writeln!(out, "  etcd-triage collect --from {bundle} --redact {kinds}")
}

/// Reads a map of pseudonyms.
pub(super) fn read_map(file: &Path) -> Result<Masks, String> {
    let text = fs::read_to_string(file)
        .map_err(|error| format!("cannot read {}: {error}", escape_path(file)))?;
    Masks::read(&text)
        .map_err(|error| format!("{} {}", escape_path(file), escape(&error.to_string())))
}

/// Lists the files that would be shared. On a terminal, asks the user which to leave out; otherwise
/// returns immediately.
pub(super) fn ask(files: &[PreviewFile], stop: &Stop, words: &Words, output: &Output) -> Choice {
    output.progress(words.sharing.preview);
    for (number, file) in files.iter().enumerate() {
        list(number, file, words, output);
    }
    // Do not prompt a user who has already sent a signal to stop.
    if !io::stdin().is_terminal() || !io::stderr().is_terminal() || stop.is_requested() {
        return Choice::Seal;
    }
    loop {
        output.prompt(words.sharing.ask);
        let Some(line) = read_answer(stop) else {
            output.progress("");
            return Choice::Cancel;
        };
        match parse_choice(&line, files) {
            Some(Choice::Drop(numbers)) if numbers.contains(&0) => {
                output.progress(words.sharing.not_dropped)
            }
            Some(choice) => return choice,
            None => output.progress(words.sharing.not_understood),
        }
    }
}

fn list(number: usize, file: &PreviewFile, words: &Words, output: &Output) {
    let bytes = file.bytes.map_or_else(|| "-".to_owned(), units::bytes);
    output.progress(&format!("{:4} {bytes:>9}  {}", number + 1, escape(&file.path)));
    if !file.redactions.is_empty() && file.bytes.is_some() {
        let kinds: Vec<String> = file
            .redactions
            .iter()
            .map(|(kind, count)| format!("{count} {}", words.translate_redaction(kind)))
            .collect();
        output.progress(&format!(
            "{:16}{}",
            "",
            fill(words.sharing.taken, &Values::from([("kinds", kinds.join(", "))]))
        ));
    }
    if let Some(why) = &file.why {
        let why = escape(&words.translate(why)).to_string();
        output.progress(&format!(
            "{:16}{}",
            "",
            fill(words.sharing.withheld, &Values::from([("why", why)]))
        ));
    }
}

/// Parses the user's answer. Numbers refer to the printed list, which starts at 1.
fn parse_choice(line: &str, files: &[PreviewFile]) -> Option<Choice> {
    let words: Vec<&str> =
        line.split([' ', ',', '\t', '\n', '\r']).filter(|word| !word.is_empty()).collect();
    match *words {
        [] => Some(Choice::Seal),
        ["q" | "Q" | "quit"] => Some(Choice::Cancel),
        _ => {
            let number = |word: &&str| {
                word.parse::<usize>().ok()?.checked_sub(1).filter(|number| *number < files.len())
            };
            words.iter().map(number).collect::<Option<Vec<_>>>().map(Choice::Drop)
        }
    }
}

/// Reads a line from the terminal. Returns `None` at end of input or on a signal, neither of which
/// counts as consent.
fn read_answer(stop: &Stop) -> Option<String> {
    let stdin = io::stdin();
    loop {
        if stop.is_requested() {
            return None;
        }
        let wait = Timespec { tv_sec: 0, tv_nsec: 100_000_000 };
        // A poll interrupted by a signal is retried.
        let ready = poll(&mut [PollFd::new(&stdin, PollFlags::IN)], Some(&wait)).unwrap_or(0);
        if ready > 0 {
            let mut line = String::new();
            return stdin.lock().read_line(&mut line).ok().filter(|read| *read > 0).map(|_| line);
        }
    }
}

/// Writes the list of withheld files, and explains how to use the pseudonym map.
pub(super) fn write_summary(
    collected: &Collected,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let is_withheld = |row: &&Row| {
        row.state == Some(RowState::Withheld)
            || row.why.as_deref().is_some_and(|why| why.starts_with(".stderr withheld"))
    };
    let withheld: Vec<&Row> = collected.manifest.rows.iter().filter(is_withheld).collect();
    let mut write_item = |mark: &str, text: &str| wrap::item(out, width, mark, text);
    if !withheld.is_empty() {
        write_item(
            "",
            &fill(words.sharing.kept_back, &Values::from([("n", withheld.len().to_string())])),
        )?;
    }
    for row in withheld {
        write_item(
            "  - ",
            &format!(
                "{}: {}",
                row_name(row),
                words.translate(row.why.as_deref().unwrap_or_default())
            ),
        )?;
    }
    if let Some(map) = &collected.map {
        let values = Values::from([("path", map.to_string_lossy().into_owned())]);
        write_item("", &fill(words.sharing.map, &values))?;
        write_command(words.sharing.unmask, map, out)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_numbers_of_the_list_or_nothing_or_q() {
        let file = || PreviewFile {
            path: "x".into(),
            bytes: Some(1),
            redactions: Default::default(),
            why: None,
        };
        let files = [file(), file(), file()];
        for (line, means) in [
            ("\n", Some(Choice::Seal)),
            ("q\n", Some(Choice::Cancel)),
            ("2 3\n", Some(Choice::Drop(vec![1, 2]))),
            ("3,2", Some(Choice::Drop(vec![2, 1]))),
            ("4\n", None),
            ("0\n", None),
            ("yes\n", None),
        ] {
            assert_eq!(parse_choice(line, &files), means, "{line:?}");
        }
    }
}
