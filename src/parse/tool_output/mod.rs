//! Parses the output of other tools that users paste along with etcd's: load, disks, sockets,
//! clocks, certificates, limits and containers.
//!
//! Each output is recognised by its content, whether or not its command was pasted too.

mod auth_status;
mod certificate;
mod clock;
mod container;
mod files;
mod fio;
mod iostat;
mod kubelet;
mod load;
mod memory;
mod peer_sockets;
mod perf;
mod pod;
mod probe;
mod sockets;
mod stored;
mod talos_spec;
mod usage;
mod v2store;
mod vmstat;

use crate::bundle::{Line, Quote};

pub use certificate::Certificate;
pub use clock::Clock;
pub use container::{Container, RunState, Termination};
pub use files::OpenFiles;
pub use fio::SyncLatency;
pub use kubelet::Restart;
pub use load::{CpuShares, Load};
pub use peer_sockets::{PeerSocket, PeerSockets};
pub use perf::PerfCheck;
pub use sockets::{Connected, Listener};
pub use stored::{ClusterStatus, Pod, Pods, Visibility};
pub use talos_spec::TalosMember;
pub use usage::Usage;

use super::{etcdctl::Quoted, host::services::Service, log::When};

/// A fact parsed from a tool's output.
#[derive(Clone, Debug, PartialEq)]
pub enum ToolOutput {
    /// Load averages: `uptime`, the first line of `top`, `w`.
    Load(Load),
    /// How many CPUs the host has: the banner of sysstat, `lscpu`.
    Cpus(u64),
    /// CPU usage in percent: `top`, `iostat`, `vmstat`.
    Cpu(CpuShares),
    /// A row of device utilization: `iostat -x`. No rule uses it yet.
    Device,
    /// The available memory in percent: `free`. Old versions do not report it.
    Memory(Option<f64>),
    /// etcd's memory and CPU usage: `top`, `ps aux`.
    Usage(Usage),
    /// The fsync latency: `fio`.
    Sync(SyncLatency),
    /// A failed check of `etcdctl check perf`.
    Perf(PerfCheck),
    /// A listening socket: `ss`, `netstat`.
    Listener(Listener),
    /// A client connected to etcd: `ss`, `netstat`.
    Connected(Connected),
    /// A connection between two members: `ss -tni`.
    PeerSocket(Box<PeerSocket>),
    /// The clock's offset and synchronisation state: `chronyc tracking`, `timedatectl`, `ntpq -p`.
    Clock(Clock),
    /// The host's current time: `date`, `timedatectl`.
    Date(When),
    /// A certificate's validity period: `openssl x509`, `kubeadm certs check-expiration`.
    Certificate(Certificate),
    /// The limit or number of open files: `/proc/PID/limits`, `ulimit`, `lsof`.
    Files(OpenFiles),
    /// The state of an etcd container: `kubectl describe pod`, `kubectl get pod -o yaml`,
    /// `docker inspect`.
    Container(Box<Container>),
    /// The kubelet restarted etcd because a probe failed: `kubectl get events`,
    /// `kubectl describe pod`.
    Restart(Restart),
    /// Whether etcd is running, according to a service manager.
    Service(Service),
    /// A statement of Kubernetes about the whole cluster: `kubectl describe nodes`,
    /// `kubectl cluster-info dump`, `oc get clusteroperators`.
    Cluster(ClusterStatus),
    /// The member of a Talos node: `talosctl support`, `talosctl get etcdspecs -o yaml`.
    TalosMember(TalosMember),
    /// Whether v2 API data remains: `etcdutl check v2store`.
    V2Data(bool),
    /// Whether authentication is enabled: `etcdctl auth status`.
    AuthStatus(bool),
}

/// The maximum number of records kept from one text.
const MAX_RECORDS: usize = 2_000;

/// A line-by-line parser for the tool output in one passage.
#[derive(Debug, Default)]
pub struct ToolOutputParser {
    records: Vec<Quoted<ToolOutput>>,
    command: Option<Box<str>>,
    load: load::Reader,
    iostat: iostat::Reader,
    vmstat: vmstat::Reader,
    memory: memory::Reader,
    usage: usage::Reader,
    fio: fio::Reader,
    sockets: sockets::Reader,
    clock: clock::Reader,
    certificate: certificate::Reader,
    files: files::Reader,
    container: container::Reader,
    pod: pod::Reader,
    talos_spec: talos_spec::Reader,
}

/// The sink for the records of all tool parsers.
struct Out<'o>(&'o mut Vec<Quoted<ToolOutput>>);

impl Out<'_> {
    fn push(&mut self, what: ToolOutput, quote: Quote) {
        if self.0.len() < MAX_RECORDS {
            self.0.push(Quoted { value: what, quote });
        }
    }
}

impl ToolOutputParser {
    /// Sets the command that produced the following lines. A bare number is meaningless without it.
    pub fn set_command(&mut self, command: &str) {
        self.command = Some(command.into());
        self.container.set_command(command);
        self.pod.set_command(command);
    }

    /// Inspects a line that another parser may consume, since `docker inspect` prints JSON.
    pub fn observe(&mut self, line: Line<'_>) {
        self.container.line(line, &mut Out(&mut self.records));
    }

    /// Parses the next line. Returns true if it is output of a known tool.
    pub fn line(&mut self, line: Line<'_>) -> bool {
        let out = &mut Out(&mut self.records);
        let command = self.command.as_deref().unwrap_or_default();
        self.usage.line(line, out);
        self.talos_spec.line(line, out)
            || self.load.line(line, out)
            || self.iostat.line(line, out)
            || self.vmstat.line(line, out)
            || self.memory.line(line, out)
            || self.fio.line(line, out)
            || perf::line(line, command, out)
            || v2store::line(line, out)
            || auth_status::line(line, out)
            || self.sockets.line(line, out)
            || self.clock.line(line, command, out)
            || self.files.line(line, command, out)
            || self.pod.line(line, out)
            || kubelet::line(line, out)
            || self.certificate.line(line, out)
    }

    /// Adds a record that was parsed elsewhere.
    pub fn add(&mut self, record: Quoted<ToolOutput>) {
        Out(&mut self.records).push(record.value, record.quote);
    }

    /// Parses a row of a process's limits. Returns true if it is one, as [`Self::line`] would.
    pub fn limit(&mut self, line: Line<'_>) -> bool {
        self.files.line(
            line,
            self.command.as_deref().unwrap_or_default(),
            &mut Out(&mut self.records),
        )
    }

    /// Ends the passage and returns all records.
    pub fn finish(mut self) -> Vec<Quoted<ToolOutput>> {
        let out = &mut Out(&mut self.records);
        self.sockets.close(out);
        self.clock.close(out);
        self.certificate.close(out);
        self.files.close(out);
        self.container.close(out);
        self.pod.close(out);
        self.records
    }
}

/// Parses a number with a decimal point or, as in some locales, a decimal comma.
fn number(word: &str) -> Option<f64> {
    let digits = |w: &str| !w.is_empty() && w.bytes().all(|b| b.is_ascii_digit());
    let is_number = match word.strip_prefix('-').unwrap_or(word).split_once(['.', ',']) {
        Some((whole, rest)) => (digits(whole) || whole.is_empty()) && digits(rest),
        None => digits(word.strip_prefix('-').unwrap_or(word)),
    };
    is_number.then(|| word.replace(',', ".").parse().ok()).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    /// Parses a text as the output of a command.
    pub(super) fn read(typed: &str, text: &str) -> Vec<ToolOutput> {
        let source = Source::new("screen.txt");
        let mut screens = ToolOutputParser::default();
        screens.set_command(typed);
        for (number, text) in (1..).zip(text.lines()) {
            let line = source.line(number, text);
            screens.observe(line);
            screens.line(line);
        }
        let outputs = screens.finish();
        assert!(outputs.iter().all(|s| text.contains(s.quote.excerpt().raw())), "{outputs:?}");
        outputs.into_iter().map(|s| s.value).collect()
    }

    /// Parses a text that yields exactly one record.
    pub(super) fn one(typed: &str, text: &str) -> ToolOutput {
        let outputs: [ToolOutput; 1] = read(typed, text).try_into().unwrap();
        let [screen] = outputs;
        screen
    }

    /// Returns the lines that no tool parser recognises.
    pub(super) fn unknown(text: &str) -> Vec<&str> {
        let source = Source::new("screen.txt");
        let mut screens = ToolOutputParser::default();
        text.lines()
            .zip(1..)
            .filter(|(text, n)| !text.trim().is_empty() && !screens.line(source.line(*n, text)))
            .map(|(t, _)| t)
            .collect()
    }

    #[test]
    fn logs_etcdctl_output_and_prose_are_ignored() {
        let text = "Nov 22 15:46:32 db03 etcd[6302]: etcd Version: 2.3.8\n\
            member 1f is healthy: got healthy result from http://a:2379\n\
            the load average is high and Status: unknown\n\
            # HELP etcd_server_has_leader Whether or not a leader exists.\n\
            etcd_server_has_leader 1\n\
            2026-11-22 22:14:33.000001 I | etcdserver: starting\n\
            12\n\
            State: we do not know\n\
            Name: a\n\
            | a:1 | true |\n\
            panic: runtime error\n";
        assert_eq!(unknown(text), text.lines().collect::<Vec<_>>());
        assert!(read("cat x", text).is_empty());
    }

    #[test]
    fn numbers_of_other_locales_are_read_and_words_are_not() {
        assert_eq!(number("1,5"), Some(1.5));
        assert_eq!(number(".5"), Some(0.5));
        for word in ["", "-", "1.", "1.2.3", "1e5", "inf", "NaN", "１"] {
            assert_eq!(number(word), None, "{word}");
        }
    }
}
