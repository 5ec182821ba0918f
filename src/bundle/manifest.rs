//! The manifest of a bundle: the planned items, their results and the cost of collecting them. Used
//! for both writing and reading.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The file's name, at the top of a bundle.
pub const MANIFEST: &str = "manifest.json";

/// The format that this program writes. A newer minor version can be read, a newer major version
/// cannot.
pub const FORMAT: &str = "etcd-triage/bundle/1.0";

/// The suffix of the file that stores a command's standard error, next to its output.
pub const STDERR: &str = ".stderr";

/// The reason in the row of a file that the operator left out.
pub const DROPPED: &str = "dropped by the operator";

/// The prefix of every format identifier.
const FORMAT_PREFIX: &str = "etcd-triage/bundle/";

/// The highest major version that can be read.
const MAJOR: u32 = 1;

/// The plan and the results of one collection.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Manifest {
    /// [`FORMAT`].
    pub format: String,
    /// The program that wrote the bundle.
    pub tool: Writer,
    /// The collection's id: 16 random hex digits.
    pub collection: String,
    /// The hostname of the machine on which the collection ran.
    pub host: String,
    /// The start time: RFC 3339, UTC.
    pub started: String,
    /// The time when the bundle was sealed; absent in an unfinished bundle.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finished: Option<String>,
    /// The reason why the collection ended early, if it did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended_by: Option<EndedBy>,
    /// The values of `--redact` that the script was asked for, and that are not applied yet.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub to_redact: Vec<String>,
    /// The values of `--redact` that were applied, even if they found nothing to replace.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub redacted: Vec<String>,
    /// The discoveries on the host that the plan was based on, with their locations.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub found: Vec<String>,
    /// The resources used on the host.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cost: Option<Cost>,
    /// One row per planned item, in the order of the plan.
    pub rows: Vec<Row>,
}

/// The program that wrote a bundle.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Writer {
    /// The program's name.
    pub name: String,
    /// The program's version.
    pub version: String,
}

/// The reason why a collection ended early.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum EndedBy {
    /// The collection reached its deadline.
    Deadline,
    /// Ctrl-C, SIGTERM or SIGHUP.
    Signal,
    /// A reason added by a newer version.
    #[serde(other)]
    Other,
}

/// The resources that a collection used.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Cost {
    /// The time from the first command until sealing, in seconds.
    pub seconds: f64,
    /// The number of programs started.
    pub commands: u64,
    /// Processor time of those programs and of the collector, in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cpu_seconds: Option<f64>,
    /// Processor time of the collector alone, in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub own_cpu_seconds: Option<f64>,
    /// The collector's peak resident memory, in bytes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub own_peak_bytes: Option<u64>,
    /// The time that requests were delayed because etcd had become slow, in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waited_seconds: Option<f64>,
    /// Bytes that were written before packing.
    pub bytes: u64,
}

/// One planned item and its result.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Row {
    /// The path of the output in the bundle.
    pub path: String,
    /// The kind of evidence: `etcdctl`, `metrics`, `http`, `journal`, `host`.
    pub kind: String,
    /// The command line, without any secret.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub argv: Vec<String>,
    /// Variables that were set for the command, without any secret.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub env: BTreeMap<String, String>,
    /// The files that were read, if no command was run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reads: Vec<String>,
    /// Whether `reads` is the folder that the operator named with `--backup-dir`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_backup_dir: bool,
    /// The time since the file of `--snapshot` was last written, by its host's clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub age_seconds: Option<u32>,
    /// The result; absent until the collector reaches this row.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<RowState>,
    /// The reason why the output is absent or incomplete.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// The command's exit code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exit_code: Option<i32>,
    /// The signal that ended the command.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub signal: Option<i32>,
    /// The start time: RFC 3339, UTC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub started: Option<String>,
    /// The duration, in milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ms: Option<u64>,
    /// The size of the file in the bundle; absent if there is no file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bytes: Option<u64>,
    /// SHA-256 of the file in the bundle.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sha256: Option<String>,
    /// The command's standard error, stored next to the output with the suffix [`STDERR`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stderr: Option<SidecarFile>,
    /// A description of how the output was truncated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub truncated: Option<String>,
    /// The number of redactions made before writing, by kind.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub redactions: BTreeMap<String, u64>,
}

impl Row {
    /// Whether this is the listing of a data directory that nothing on the host pointed to.
    pub(crate) fn found_no_data_dir(&self) -> bool {
        self.path.ends_with("/host/data-dir.txt")
            && self.state == Some(RowState::NotFound)
            && self.argv.is_empty()
    }

    /// Whether the item was collected, or does not apply to this host.
    pub fn is_obtained(&self) -> bool {
        use RowState::{Collected, Empty, Skipped, Truncated, Withheld};
        matches!(self.state, Some(Collected | Empty | Truncated | Skipped | Withheld))
    }

    /// Returns the shell-quoted command line, or an empty string if no command was run.
    pub fn command_line(&self) -> String {
        let mut typed = String::new();
        for (name, value) in &self.env {
            typed.extend([name.as_str(), "="]);
            quote(value, &mut typed);
            typed.push(' ');
        }
        for word in &self.argv {
            quote(word, &mut typed);
            typed.push(' ');
        }
        typed.pop();
        typed
    }
}

/// Appends a word, quoted for the shell if necessary.
fn quote(word: &str, to: &mut String) {
    let is_plain = |b: u8| b.is_ascii_alphanumeric() || b"-_./:=,@%+[]".contains(&b);
    if !word.is_empty() && word.bytes().all(is_plain) {
        to.push_str(word);
    } else {
        to.extend(["'", &word.replace('\'', r"'\''"), "'"]);
    }
}

/// The size and checksum of a file that accompanies a row's output.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SidecarFile {
    /// The file's length in bytes.
    pub bytes: u64,
    /// The file's SHA-256.
    pub sha256: String,
}

/// The result of a planned row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RowState {
    /// The output was collected.
    Collected,
    /// The command succeeded and printed nothing.
    Empty,
    /// The command failed; its output was kept.
    Failed,
    /// The command timed out; its output up to then was kept.
    #[serde(rename = "timed out")]
    TimedOut,
    /// The program or file does not exist on this host.
    #[serde(rename = "not found")]
    NotFound,
    /// Permission was denied.
    Denied,
    /// The output exceeded the size limit and was kept in part.
    Truncated,
    /// The row does not apply to this host, or the collection ended before reaching it.
    Skipped,
    /// The data exists but must not leave the site.
    Withheld,
    /// A state added by a newer version.
    #[serde(other)]
    Other,
}

impl RowState {
    /// Returns the state's name as written in a manifest.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Collected => "collected",
            Self::Empty => "empty",
            Self::Failed => "failed",
            Self::TimedOut => "timed out",
            Self::NotFound => "not found",
            Self::Denied => "denied",
            Self::Truncated => "truncated",
            Self::Skipped => "skipped",
            Self::Withheld => "withheld",
            Self::Other => "in a state that only a newer version knows",
        }
    }
}

/// Why a manifest cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ManifestError {
    /// The manifest has a newer major version.
    #[error(
        "has bundle format {found}, and this version reads up to {MAJOR}: use an etcd-triage that \
         supports format {found}"
    )]
    Newer {
        /// The format's number, like `2.0`.
        found: String,
    },
    /// The manifest is damaged or invalid.
    #[error("is not a readable manifest: {why}")]
    Damaged {
        /// The parser's error message.
        why: String,
    },
}

impl Manifest {
    /// Returns the valid values among `to_redact`, which are safe to print in a command.
    pub fn pending_redactions(&self) -> Vec<&'static str> {
        let is_pending = |kind: &&str| self.to_redact.iter().any(|it| it == kind);
        ["ips", "hosts", "names"].into_iter().filter(is_pending).collect()
    }

    /// Parses a manifest. Returns `None` for an unrelated file, since many archives contain a
    /// `manifest.json`.
    ///
    /// # Errors
    /// Fails if the manifest is damaged or has a newer major version.
    pub fn read(text: &str) -> Result<Option<Self>, ManifestError> {
        let head = String::from_utf8_lossy(text.as_bytes().get(..4096).unwrap_or(text.as_bytes()));
        if !head.contains(FORMAT_PREFIX) {
            return Ok(None);
        }
        let number = head
            .split(FORMAT_PREFIX)
            .nth(1)
            .and_then(|rest| rest.split('"').next())
            .unwrap_or_default();
        let major = number.split('.').next().and_then(|major| major.parse::<u32>().ok());
        if major.is_some_and(|major| major > MAJOR) {
            return Err(ManifestError::Newer { found: number.chars().take(20).collect() });
        }
        serde_json::from_str(text)
            .map(Some)
            .map_err(|error| ManifestError::Damaged { why: error.to_string() })
    }

    /// Serializes the manifest with one line per header field and one per row, so that it is
    /// readable and a report can cite a row.
    ///
    /// # Errors
    /// None is known: all the types can be represented in JSON.
    pub fn to_text(&self) -> Result<String, serde_json::Error> {
        let head = serde_json::to_string_pretty(&Self { rows: Vec::new(), ..self.clone() })?;
        let rows: Vec<String> =
            self.rows.iter().map(serde_json::to_string).collect::<Result<_, _>>()?;
        let list = if rows.is_empty() {
            "[]".to_owned()
        } else {
            format!("[\n    {}\n  ]", rows.join(",\n    "))
        };
        // The rows are the last field, and empty in the head.
        let head = head.strip_suffix("[]\n}").unwrap_or(&head);
        Ok(format!("{head}{list}\n}}\n"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn example() -> Manifest {
        let row = |path: &str, state| Row {
            path: path.into(),
            kind: "etcdctl".into(),
            argv: vec!["etcdctl".into(), "member".into(), "list".into()],
            state: Some(state),
            ..Row::default()
        };
        Manifest {
            format: FORMAT.into(),
            host: "db-1".into(),
            rows: vec![
                row("nodes/db-1/etcdctl/member-list.json", RowState::Collected),
                row("b", RowState::TimedOut),
            ],
            ..Manifest::default()
        }
    }

    #[test]
    fn a_manifest_is_read_as_it_was_written_and_has_a_line_for_each_row() {
        let text = example().to_text().unwrap();
        assert_eq!(Manifest::read(&text), Ok(Some(example())));
        let rows: Vec<&str> = text.lines().filter(|line| line.contains("\"path\"")).collect();
        assert_eq!(rows.len(), 2, "{text}");
        assert!(rows[1].contains("\"timed out\""), "{text}");
        let empty = Manifest { rows: Vec::new(), ..example() };
        assert_eq!(Manifest::read(&empty.to_text().unwrap()), Ok(Some(empty)));
    }

    #[test]
    fn a_newer_minor_format_is_read_and_a_newer_major_one_names_the_version_that_is_needed() {
        let newer = |format: &str, extra: &str| {
            let text = example().to_text().unwrap().replace(FORMAT, format);
            Manifest::read(
                &text.replacen('{', &format!("{{{extra}"), 1).replace("timed out", "postponed"),
            )
        };
        let read = newer("etcd-triage/bundle/1.7", "\"moon\":\"full\",").unwrap().unwrap();
        assert_eq!(read.rows[1].state, Some(RowState::Other));
        let error = newer("etcd-triage/bundle/2.0", "").unwrap_err();
        assert!(error.to_string().contains("bundle format 2.0"), "{error}");
    }

    #[test]
    fn a_file_of_that_name_from_elsewhere_is_no_manifest_and_a_cut_one_is_damaged() {
        assert_eq!(Manifest::read("{\"manifest_version\": 3}"), Ok(None));
        let text = example().to_text().unwrap();
        assert!(matches!(
            Manifest::read(&text[..text.len() / 2]),
            Err(ManifestError::Damaged { .. })
        ));
    }

    #[test]
    fn a_command_is_shown_as_a_shell_would_take_it() {
        let row = Row {
            argv: vec!["journalctl".into(), "--since".into(), "24 hours ago".into()],
            ..Row::default()
        };
        assert_eq!(row.command_line(), "journalctl --since '24 hours ago'");
    }
}
