//! Works out how to connect to the cluster: the location of etcdctl, and the certificates and URLs
//! passed to it or to etcd.

use std::collections::BTreeSet;

use crate::{
    parse::{
        config::cmdline::{EtcdFlags, split},
        etcdctl::host_port,
    },
    text::{Untrusted, is_masked},
};

/// The flags for the CA, certificate and key: of etcdctl API 3, of etcdctl API 2, and of etcd
/// itself.
const TLS_FLAGS: [[&str; 3]; 3] = [
    ["cacert", "cert", "key"],
    ["ca-file", "cert-file", "key-file"],
    ["trusted-ca-file", "cert-file", "key-file"],
];

/// Programs that run etcdctl in a container or on another host, where its options may differ.
const WRAPPERS: &[&str] = &[
    "exec", "run", "docker", "crictl", "kubectl", "podman", "nerdctl", "oc", "ssh", "nsenter",
    "chroot",
];

/// Directories in every login shell's `PATH`.
const DEFAULT_PATH: &[&str] =
    &["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

/// Maximum number of etcdctl directories kept. Hosts of one cluster are usually alike, except
/// during an upgrade.
const MAX_FOLDERS: usize = 3;

/// Listen URLs that etcdctl reaches without `--endpoints`.
const LOCAL: &[&str] = &["//127.0.0.1:2379", "//localhost:2379", "//0.0.0.0:2379", "//[::]:2379"];

/// The manifest's placeholder for the URLs of members that could not be listed.
const MEMBERS_PLACEHOLDER: &str = "//MEMBERS";

/// The source of a connection option, most reliable first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OptionSource {
    /// The option was passed to etcdctl, which got an answer.
    Answered,
    /// The option was passed to etcdctl.
    Tried,
    /// The option is etcd's own, which clients may be able to use too.
    ServerFlag,
}

/// The etcdctl options for this cluster, as far as the evidence shows them.
#[derive(Clone, Debug, Default)]
pub struct ConnectionOptions {
    /// The CA, certificate and key files.
    files: Option<(OptionSource, [Option<String>; 3])>,
    /// The URLs.
    endpoints: Option<(OptionSource, String)>,
    /// The alphabetically first advertised client URL that uses TLS.
    with_tls: Option<String>,
    /// Whether etcd also listens on etcdctl's default endpoint.
    is_local: bool,
    /// The directories of etcdctl that are not in the default `PATH`.
    folders: BTreeSet<String>,
    /// Ports on which nothing listens.
    wrong_ports: Vec<u16>,
    /// The command that runs etcdctl in a container, with its options.
    container_command: Option<(OptionSource, String)>,
    /// A command by which a collection got an answer inside a container. It names the container by
    /// its ID, so only its options are of further use.
    collected_command: Option<(OptionSource, String)>,
}

impl ConnectionOptions {
    /// Ignores URLs with any of these ports.
    pub(in crate::facts) fn ignore_ports(&mut self, ports: impl Iterator<Item = u16>) {
        self.wrong_ports.extend(ports);
    }

    /// Returns the paths of the CA, certificate and key.
    pub fn files(&self) -> [Option<&str>; 3] {
        self.files.as_ref().map_or([None; 3], |(_, files)| files.each_ref().map(Option::as_deref))
    }

    /// Returns the URLs if etcdctl needs `--endpoints`. With TLS it always does, since the
    /// certificate may not be valid for the loopback address.
    pub fn endpoints(&self) -> Option<&str> {
        let (way, urls) = self.endpoints.as_ref().map(|(way, urls)| (*way, urls.as_str()))?;
        // A plaintext URL got no answer, so prefer the TLS URL that etcd advertises.
        let is_in_vain = way != OptionSource::Answered && urls.starts_with("http://");
        let urls = self.with_tls.as_deref().filter(|_| is_in_vain).unwrap_or(urls);
        let has_tls = urls.contains("https://") || self.files.is_some();
        let is_default = urls.split("//").last() == Some("127.0.0.1:2379") || self.is_local;
        (has_tls || !is_default).then_some(urls)
    }

    /// Yields the directories outside the default `PATH` from which etcdctl was run.
    pub fn folders(&self) -> impl Iterator<Item = &str> {
        self.folders.iter().map(String::as_str)
    }

    /// Returns the command that runs etcdctl in etcd's container.
    pub fn container_command(&self) -> Option<&str> {
        self.container_command.as_ref().map(|(_, command)| command.as_str())
    }

    /// Returns a command by which a collection got an answer inside etcd's container.
    pub(crate) fn collected_command(&self) -> Option<&str> {
        self.collected_command.as_ref().map(|(_, command)| command.as_str())
    }

    /// Whether etcdctl got an answer on the host itself.
    pub fn is_answered(&self) -> bool {
        let by_files = self.files.as_ref().is_some_and(|(way, _)| *way == OptionSource::Answered);
        by_files || self.endpoints.as_ref().is_some_and(|(way, _)| *way == OptionSource::Answered)
    }

    /// Whether etcd is known to serve its clients without TLS.
    pub fn is_plain_http(&self) -> bool {
        self.endpoints.as_ref().is_some_and(|(_, urls)| urls.starts_with("http://"))
    }

    /// Records the options of a command line, if it runs etcdctl.
    pub(in crate::facts) fn take_command(&mut self, command: &Untrusted, way: OptionSource) {
        let words = words(command);
        let Some(at) = etcdctl(&words) else {
            let is_answer = way == OptionSource::Answered && command.raw().contains("--endpoints");
            if let [api, rest @ ..] = words.as_slice()
                && api == "ETCDCTL_API=3"
                && let Some(command) = container_prefix(rest).filter(|_| is_answer)
            {
                take_better(&mut self.collected_command, (way, command));
            }
            return if let Some(command) = container_prefix(&words) {
                take_better(&mut self.container_command, (way, command));
            };
        };
        let value = |name: &str| option_value(&words, at, name);
        for names in TLS_FLAGS.iter().take(2) {
            self.take_files(way, names.map(value));
        }
        self.take_endpoints(way, value("endpoints"));
    }

    /// Records the directory of etcdctl from a command line that found the program.
    pub(in crate::facts) fn take_program(&mut self, command: &Untrusted) {
        let words = words(command);
        let program = etcdctl(&words).and_then(|at| words.get(at));
        // A relative path is useless in another shell.
        let Some((folder, _)) = program
            .and_then(|program| program.rsplit_once('/'))
            .filter(|(it, _)| it.starts_with('/'))
        else {
            return;
        };
        if is_shell_safe(folder, "/._@+-") && !DEFAULT_PATH.contains(&folder) {
            self.folders.insert(folder.to_owned());
            // Drop by alphabetical order, so that the result does not depend on input order.
            if self.folders.len() > MAX_FOLDERS {
                self.folders.pop_last();
            }
        }
    }

    /// Records the options implied by etcd's own flags.
    pub(in crate::facts) fn take_flags(&mut self, flags: &EtcdFlags) {
        let value = |name: &str| flags.value(name).map(Untrusted::raw);
        let listens = value("listen-client-urls").unwrap_or_default();
        self.is_local |= listens
            .split(',')
            .any(|url| LOCAL.iter().any(|local| url.trim_end_matches('/').ends_with(local)));
        let urls = value("advertise-client-urls");
        if urls.is_some_and(|urls| urls.starts_with("https://")) {
            self.take_files(OptionSource::ServerFlag, TLS_FLAGS[2].map(value));
            let first =
                urls.and_then(|urls| urls.split(',').next()).filter(|url| self.is_good(url));
            self.with_tls = self.with_tls.take().into_iter().chain(first.map(str::to_owned)).min();
        }
        self.take_endpoints(OptionSource::ServerFlag, urls);
    }

    fn take_files(&mut self, way: OptionSource, files: [Option<&str>; 3]) {
        if files.iter().any(Option::is_some)
            && files.iter().flatten().all(|file| is_shell_safe(file, "/._@+-"))
        {
            take_better(&mut self.files, (way, files.map(|file| file.map(str::to_owned))));
        }
    }

    fn take_endpoints(&mut self, way: OptionSource, urls: Option<&str>) {
        if let Some(urls) = urls.filter(|urls| urls.split(',').all(|url| self.is_good(url))) {
            take_better(&mut self.endpoints, (way, urls.to_owned()));
        }
    }

    /// Whether the URL is suitable for a suggested command.
    fn is_good(&self, url: &str) -> bool {
        let is_wrong = host_port(url).is_some_and(|(_, port)| self.wrong_ports.contains(&port));
        is_shell_safe(url, ":/._-")
            && !is_masked(url)
            && !is_wrong
            && !url.ends_with(MEMBERS_PLACEHOLDER)
    }
}

/// Returns an option of the etcdctl at `words[at]`, from its flag or environment variable.
fn option_value<'w>(words: &'w [String], at: usize, name: &str) -> Option<&'w str> {
    let (before, behind) = words.split_at_checked(at)?;
    // Another command may follow.
    let arguments = || {
        behind.iter().skip(1).take_while(|word| !matches!(word.as_str(), ";" | "|" | "&&" | "||"))
    };
    let behind_flag = |word: &'w str| word.strip_prefix("--")?.strip_prefix(name);
    let of_variable = |word: &'w String| {
        let (variable, value) = word.strip_prefix("ETCDCTL_")?.split_once('=')?;
        let wanted = name.bytes().map(|b| if b == b'-' { b'_' } else { b.to_ascii_uppercase() });
        variable.bytes().eq(wanted).then_some(value)
    };
    let joined = arguments().find_map(|word| behind_flag(word)?.strip_prefix('='));
    let apart = || arguments().skip_while(|&word| behind_flag(word) != Some("")).nth(1);
    joined.or_else(|| apart().map(String::as_str)).or_else(|| before.iter().find_map(of_variable))
}

/// Returns the `--endpoints` of an `endpoint status` or `endpoint health` command that have a port.
pub(in crate::facts) fn asked_endpoints(command: &Untrusted) -> Vec<Untrusted> {
    let words = words(command);
    let is_question = words
        .windows(2)
        .any(|pair| matches!(pair, [a, b] if a == "endpoint" && (b == "status" || b == "health")));
    let at = place_of_etcdctl(&words).filter(|_| is_question);
    let all = at.and_then(|at| option_value(&words, at, "endpoints")).unwrap_or_default();
    let is_one = |url: &&str| {
        is_shell_safe(url, ":/._-")
            && host_port(url).is_some()
            && !url.ends_with(MEMBERS_PLACEHOLDER)
    };
    all.split(',').filter(is_one).map(Untrusted::from).collect()
}

/// Splits a command line into words, or returns none if it does not mention etcdctl.
fn words(command: &Untrusted) -> Vec<String> {
    if command.raw().contains("etcdctl") { split(command.raw()) } else { Vec::new() }
}

/// Returns the index of the word that runs etcdctl, on the host or elsewhere.
fn place_of_etcdctl(words: &[String]) -> Option<usize> {
    words.iter().position(|word| word.rsplit('/').next() == Some("etcdctl"))
}

/// Returns the index of the word that runs etcdctl directly on the host.
fn etcdctl(words: &[String]) -> Option<usize> {
    let at = place_of_etcdctl(words)?;
    (!words.iter().take(at).any(|word| WRAPPERS.contains(&word.as_str()))).then_some(at)
}

/// Terminal flags of wrappers such as `kubectl exec`. Scripts have no terminal.
const TERMINAL_FLAGS: &[&str] = &["-i", "-t", "-it", "-ti", "--stdin", "--tty", "--interactive"];

/// Strips the terminal flags and subcommand from a command such as
/// `kubectl exec -it etcd-0 -- etcdctl --cacert=/ca.crt member list`.
fn container_prefix(words: &[String]) -> Option<String> {
    const RUN: &[&str] = &["kubectl", "oc", "docker", "podman", "nerdctl", "crictl"];
    let at = place_of_etcdctl(words)?;
    let before = words.get(..at)?;
    let is_run = before.first().is_some_and(|program| RUN.contains(&program.as_str()))
        && before.iter().any(|word| word == "exec");
    let names = ["endpoints"].iter().chain(&TLS_FLAGS[0]);
    // Omit etcdctl's default endpoint.
    let is_usual = |value: &&str| {
        matches!(value.trim_start_matches("http://"), "127.0.0.1:2379" | "localhost:2379")
    };
    let value = |name: &str| option_value(words, at, name).filter(|value| !is_usual(value));
    let flags: Vec<String> =
        names.filter_map(|name| Some(format!("--{name}={}", value(name)?))).collect();
    let kept = before
        .iter()
        .filter(|word| !TERMINAL_FLAGS.contains(&word.as_str()))
        .chain(words.get(at))
        .chain(&flags);
    let kept: Vec<&str> = kept.map(String::as_str).collect();
    let is_safe = |word: &&str| {
        word.chars().all(|c| c.is_ascii_alphanumeric() || "/._@+-:=,".contains(c))
            && !is_masked(word)
    };
    (is_run && kept.iter().all(is_safe)).then(|| kept.join(" "))
}

/// Keeps the value from the more reliable source. Ties are broken alphabetically, so that input
/// order does not matter.
fn take_better<T: Ord>(known: &mut Option<(OptionSource, T)>, new: (OptionSource, T)) {
    if known.as_ref().is_none_or(|known| new < *known) {
        *known = Some(new);
    }
}

/// Whether a word is safe to pass to a shell unquoted.
fn is_shell_safe(word: &str, marks: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || marks.contains(c);
    !word.is_empty() && !word.starts_with('-') && word.chars().all(is_plain)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::config::cmdline::etcd_flags;

    fn asked(commands: &[(&str, OptionSource)]) -> ConnectionOptions {
        let mut asked = ConnectionOptions::default();
        commands
            .iter()
            .for_each(|(command, way)| asked.take_command(&Untrusted::from(*command), *way));
        asked
    }

    #[test]
    fn options_that_got_an_answer_are_preferred() {
        let asked = asked(&[
            (
                "etcdctl --endpoints=https://10.0.0.2:2379 --cacert=/old/ca.crt member list",
                OptionSource::Tried,
            ),
            (
                "sudo ETCDCTL_API=3 /opt/etcdctl --endpoints https://10.0.0.1:2379 --cacert /pki/ca.crt --cert=/pki/a.crt --key=/pki/a.key member list | cat",
                OptionSource::Answered,
            ),
            ("docker exec x etcdctl --cacert=/inside/ca.crt member list", OptionSource::Answered),
        ]);
        assert_eq!(asked.files(), [Some("/pki/ca.crt"), Some("/pki/a.crt"), Some("/pki/a.key")]);
        assert_eq!(asked.endpoints(), Some("https://10.0.0.1:2379"));
    }

    #[test]
    fn container_commands_lose_terminal_flags_and_subcommand() {
        let container_command_of = |command| {
            asked(&[(command, OptionSource::Tried)]).container_command().map(str::to_owned)
        };
        let typed = "kubectl exec -it -n db etcd-0 -c etcd -- etcdctl --endpoints=https://localhost:2379 --cacert /ca.crt alarm disarm";
        let kept = "kubectl exec -n db etcd-0 -c etcd -- etcdctl --endpoints=https://localhost:2379 --cacert=/ca.crt";
        assert_eq!(container_command_of(typed).as_deref(), Some(kept));
        assert_eq!(
            [
                container_command_of("kubectl exec etcd-0 -- sh -c 'etcdctl member list'"),
                container_command_of("docker exec $(docker ps -q) etcdctl version")
            ],
            [None, None]
        );
    }

    #[test]
    fn only_folders_outside_the_default_path_are_kept() {
        let folders = |commands: &[&str]| {
            let mut asked = ConnectionOptions::default();
            commands.iter().for_each(|command| asked.take_program(&Untrusted::from(*command)));
            asked.folders().collect::<Vec<_>>().join(" ")
        };
        assert_eq!(
            folders(&["ETCDCTL_API=3 /opt/etcd-v3.5.16/etcdctl member list", "etcdctl version"]),
            "/opt/etcd-v3.5.16"
        );
        assert_eq!(
            folders(&[
                "etcdctl version",
                "/usr/local/bin/etcdctl version",
                "./etcdctl version",
                "~/etcdctl version"
            ]),
            ""
        );
        assert_eq!(
            folders(&[
                "docker exec etcd /opt/etcd/etcdctl version",
                "ls /opt/etcd",
                "'/opt/$(reboot)/etcdctl' version"
            ]),
            ""
        );
        assert_eq!(folders(&["/e/etcdctl", "/d/etcdctl", "/a/etcdctl", "/c/etcdctl"]), "/a /c /d");
    }

    #[test]
    fn variables_and_api_2_flags_are_read() {
        let by_variable =
            asked(&[("ETCDCTL_CACERT=/ca.pem etcdctl endpoint health", OptionSource::Tried)]);
        assert_eq!(by_variable.files(), [Some("/ca.pem"), None, None]);
        let by_api_2 = asked(&[(
            "etcdctl --ca-file=/ca.pem --cert-file=/a.pem --key-file=/a-key.pem cluster-health",
            OptionSource::Tried,
        )]);
        assert_eq!(by_api_2.files(), [Some("/ca.pem"), Some("/a.pem"), Some("/a-key.pem")]);
    }

    #[test]
    fn etcd_flags_are_the_fallback_and_defaults_are_omitted() {
        let mut secure = ConnectionOptions::default();
        let line = "etcd --advertise-client-urls=https://10.0.0.1:2379 --trusted-ca-file=/ca --cert-file=/crt --key-file=/key";
        secure.take_flags(&etcd_flags(line).unwrap());
        assert_eq!(
            (secure.files()[2], secure.endpoints()),
            (Some("/key"), Some("https://10.0.0.1:2379"))
        );
        let mut plain = ConnectionOptions::default();
        let line = "etcd --advertise-client-urls=http://10.0.0.1:2379 --listen-client-urls=http://0.0.0.0:2379";
        plain.take_flags(&etcd_flags(line).unwrap());
        assert_eq!((plain.files(), plain.endpoints()), ([None; 3], None));
    }

    #[test]
    fn a_failed_plaintext_url_is_replaced_by_the_tls_url() {
        let mut asked = asked(&[
            ("etcdctl --endpoints=http://127.0.0.1:2379 x", OptionSource::Tried),
            ("etcdctl --endpoints=http://MEMBERS x", OptionSource::Tried),
        ]);
        assert_eq!(
            asked.endpoints.as_ref().map(|(_, urls)| &**urls),
            Some("http://127.0.0.1:2379")
        );
        let line = "etcd --advertise-client-urls=https://10.0.0.1:2379 --trusted-ca-file=/ca --cert-file=/crt --key-file=/key";
        asked.take_flags(&etcd_flags(line).unwrap());
        assert_eq!(asked.endpoints(), Some("https://10.0.0.1:2379"));
    }

    #[test]
    fn shell_unsafe_values_are_dropped() {
        let asked = asked(&[
            (
                "etcdctl '--cacert=/a;reboot' '--endpoints=http://$(reboot)' member list",
                OptionSource::Answered,
            ),
            (
                "etcdctl --endpoints=http://root:secret@10.0.0.1:2379 member list",
                OptionSource::Answered,
            ),
        ]);
        assert_eq!((asked.files(), asked.endpoints()), ([None; 3], None));
    }
}
