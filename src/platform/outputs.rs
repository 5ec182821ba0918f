//! Tells what a printed command reads, and whether it works only on one host.

/// A kind of output that a bundle can contain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Output {
    /// etcd's log.
    Log,
    /// The kernel's log.
    KernelLog,
    /// The logs of all programs of a host.
    SystemLog,
    /// etcd's metrics.
    Metrics,
    /// `endpoint health`.
    Health,
    /// `endpoint status`.
    Status,
    /// `member list`.
    MemberList,
    /// `alarm list`.
    Alarms,
    /// `endpoint hashkv`.
    Hashes,
    /// Whether etcd runs, and with which flags.
    Process,
    /// The limits of the process.
    Limits,
    /// The kernel's counters of CPU and I/O.
    Counters,
    /// `df`.
    DiskSpace,
    /// A listing of a folder.
    Listing,
    /// Subject, issuer and dates of a certificate.
    Certificate,
    /// No output: the pause between two samples.
    Pause,
}

impl Output {
    /// Whether the output is a log.
    pub fn is_log(self) -> bool {
        matches!(self, Self::Log | Self::KernelLog | Self::SystemLog)
    }
}

/// One pipeline of a command line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pipeline<'c> {
    /// The text, without the semicolon.
    pub text: &'c str,
    /// The first command, without the filters behind it.
    source: &'c str,
}

/// Programs that do the same on any host.
const REMOTE_PROGRAMS: &[&str] = &[
    "etcdctl",
    "etcd-triage",
    "kubectl",
    "oc",
    "talosctl",
    "helm",
    "tiup",
    "kops",
    "rke",
    "minikube",
    "curl",
    "sleep",
];

/// Words that begin a compound command, whose semicolons do not end it.
const COMPOUND: &[&str] = &["; do ", "; then "];

/// Splits a command line at its semicolons.
pub fn pipelines(command: &str) -> Vec<Pipeline<'_>> {
    let is_compound = COMPOUND.iter().any(|word| command.contains(word));
    let texts = if is_compound { vec![command] } else { split(command, ';') };
    let pipeline = |text| {
        let text = str::trim(text);
        Pipeline { text, source: split(text, '|').first().map_or(text, |first| first.trim()) }
    };
    texts.into_iter().map(pipeline).filter(|pipeline| !pipeline.text.is_empty()).collect()
}

/// Whether a command line reads or changes the host on which it is typed.
pub fn is_host_local(command: &str) -> bool {
    let simple = split(command, ';').into_iter().flat_map(|part| split(part, '&'));
    simple.filter_map(|part| split(part, '|').first().copied()).any(|part| {
        let is_syntax = |word: &&str| {
            ["do", "then", "done", "fi", "if", "until", "while", "!", "sudo"].contains(word)
                || word.starts_with("ETCDCTL_")
                // The rest of `2>&1`.
                || *word == "1"
        };
        match part.split_whitespace().find(|word| !is_syntax(word)) {
            None | Some("for") => false,
            Some("curl") => {
                ["//127.", "//localhost", "//[::1]"].iter().any(|own| part.contains(own))
            }
            Some(program) => !REMOTE_PROGRAMS.contains(&program),
        }
    })
}

/// Splits at a character outside quotation marks and parentheses.
fn split(text: &str, separator: char) -> Vec<&str> {
    let (mut parts, mut start, mut quote, mut depth) = (Vec::new(), 0, None, 0_u32);
    let mut characters = text.char_indices();
    while let Some((at, c)) = characters.next() {
        match (quote, c) {
            (None | Some('"'), '\\') => drop(characters.next()),
            (Some(mark), _) => quote = (mark != c).then_some(mark),
            (None, '\'' | '"') => quote = Some(c),
            (None, '(') => depth = depth.saturating_add(1),
            (None, ')') => depth = depth.saturating_sub(1),
            (None, _) if c == separator && depth == 0 => {
                parts.extend(text.get(start..at));
                start = at + 1;
            }
            (None, _) => {}
        }
    }
    parts.extend(text.get(start..));
    parts
}

impl<'c> Pipeline<'c> {
    /// Returns what the pipeline reads. `None` means that it changes something, or reads something
    /// that no bundle contains.
    pub fn output(&self) -> Option<Output> {
        if self.text.contains("&&") || self.text.contains("||") {
            return None;
        }
        let has = |words: &str| self.source.contains(words);
        let program = self.source.split(' ').find(|word| !word.contains('='))?;
        Some(match program.rsplit('/').next()? {
            "sleep" => Output::Pause,
            "dmesg" => Output::KernelLog,
            "journalctl" if has("_TRANSPORT=kernel") || has(" -k") => Output::KernelLog,
            "journalctl" if has(" -u ") => Output::Log,
            "journalctl" => Output::SystemLog,
            "tail" | "master-logs" => Output::Log,
            "cat" if has("<LOG_FILE>") || self.source.ends_with(".log") => Output::Log,
            "cat" if has("/limits") => Output::Limits,
            "cat" if has("/proc/stat") || has("/proc/pressure/") => Output::Counters,
            "crictl" | "docker" | "podman" | "kubectl" | "oc" | "talosctl" if has(" logs ") => {
                Output::Log
            }
            "crictl" if has("crictl ps ") => Output::Process,
            "systemctl" if has(" status ") && has("etcd") && !has("$(") => Output::Process,
            "ps" if has(" -C etcd ") && !has("wchan") => Output::Process,
            "curl" if has("/metrics") => Output::Metrics,
            "etcdctl" if has(" endpoint health") || has(" cluster-health") => Output::Health,
            "etcdctl" if has(" endpoint status") => Output::Status,
            "etcdctl" if has(" member list") => Output::MemberList,
            "etcdctl" if has(" alarm list") => Output::Alarms,
            "etcdctl" if has(" endpoint hashkv") => Output::Hashes,
            "df" => Output::DiskSpace,
            "ls" => Output::Listing,
            "openssl" if has(" x509 ") && has("date") && !has(" -ext ") => Output::Certificate,
            _ => return None,
        })
    }

    /// Returns the absolute paths that the first command names.
    pub fn paths(&self) -> impl Iterator<Item = &'c str> + use<'c> {
        self.source.split(' ').filter(|word| word.starts_with('/'))
    }

    /// Returns the filters behind the first command, beginning with their `|`.
    pub fn filters(&self) -> &'c str {
        self.text.get(self.source.len()..).unwrap_or_default().trim_start()
    }
}
