//! Collects platform hints from all lines, for evidence whose flags, commands, paths and logs do
//! not identify the platform.

use std::collections::BTreeMap;

use crate::{
    bundle::{Line, Quote},
    catalog::after_host_name,
    facts::Known,
    platform::{PLAIN, Platform},
    text::Untrusted,
};

/// Maximum number of lines scanned per text. Hints appear at the start of a log and in pasted text.
const MAX_SCANNED_LINES: u32 = 20_000;
/// The number of records that take about as long to scan as the faster search takes to build.
const MIN_SIEVED_LINES: u32 = 128;

/// The lines that hint at how etcd is run.
#[derive(Clone, Debug, Default)]
pub struct PlatformHints {
    lines: u32,
    foreign_lines: u32,
    /// The number of lines to scan, if it is not the usual one.
    max_lines: Option<u32>,
    /// The first line of a file that a platform's own collector wrote, and that platform's id.
    collector: Option<(&'static str, Quote)>,
    /// The first line in which etcd is a pod that the kubelet starts.
    pod: Option<Quote>,
    /// For each platform, by rank, the first line with a marker unique to it.
    marks: BTreeMap<usize, (&'static Platform, Quote)>,
    /// For each platform, by id, the first line that names it.
    names: BTreeMap<&'static str, Quote>,
    /// The first line that mentions a unit called etcd.
    unit: Option<Quote>,
    /// The first command that reads a log with `crictl`, which only knows the kubelet's containers.
    crictl_logs: Option<Quote>,
    /// The first Docker command for a container of etcd.
    docker: Option<Quote>,
    /// Whether a line has a word of Kubernetes, whose pods can be containers of Docker too.
    has_kubernetes: bool,
    /// The first control plane node in a list of nodes.
    control_plane: Option<Quote>,
    /// Whether a gRPC client, as the API server is, dials etcd on its own host.
    has_local_client: bool,
    /// Whether a line names etcd's static pod manifest.
    has_manifest: bool,
    /// The path of the etcd binary, if its user is not allowed to execute it.
    pub program: Option<Untrusted>,
    /// The data directory of k3s or RKE2, if it is not the default.
    pub data_root: Option<Untrusted>,
}

impl PlatformHints {
    /// Scans only the first `lines` lines.
    pub fn limit_to(&mut self, lines: u32) {
        self.max_lines = Some(lines);
    }

    /// Counts a repeated line without scanning it.
    pub fn skip_line(&mut self) {
        self.lines = self.lines.saturating_add(1);
    }

    /// Records a line that a log store attributes to etcd's static pod.
    pub fn static_pod(&mut self, line: Line<'_>) {
        self.pod.get_or_insert_with(|| line.quote());
    }

    /// Scans a line of any kind for hints.
    pub fn line(&mut self, line: Line<'_>) {
        self.lines = self.lines.saturating_add(1);
        if self.lines == 1 {
            self.note_path(line);
        }
        if self.lines <= self.max_lines.unwrap_or(MAX_SCANNED_LINES) {
            self.scan(line);
        }
    }

    /// Scans another program's record. These count apart, so that they cannot crowd out etcd's lines.
    pub fn foreign_line(&mut self, line: Line<'_>) {
        self.foreign_lines = self.foreign_lines.saturating_add(1);
        let count = self.lines.saturating_add(self.foreign_lines);
        if count <= self.max_lines.unwrap_or(MAX_SCANNED_LINES) {
            self.scan(line);
        }
    }

    fn note_path(&mut self, line: Line<'_>) {
        let platform = Platform::by_collected_file(line.path());
        self.collector = platform.map(|platform| (platform.id, line.quote()));
        // Only kubectl provides the log of the previous container.
        let name = line.path().rsplit('/').next().unwrap_or_default();
        if name.starts_with("etcd-") && name.contains("previous") {
            self.static_pod(line);
        }
    }

    fn scan(&mut self, line: Line<'_>) {
        let text = line.text();
        if self.crictl_logs.is_none() && text.contains("crictl logs ") {
            self.crictl_logs = Some(line.quote());
        }
        self.has_kubernetes = self.has_kubernetes || Platform::mentions_kubernetes(text);
        if self.control_plane.is_none() && Platform::lists_control_plane(text) {
            self.control_plane = Some(line.quote());
        }
        self.has_local_client |= text.contains("127.0.0.1:2379")
            && text.contains("createTransport failed to connect to {");
        let is_long = self.foreign_lines > MIN_SIEVED_LINES;
        if is_long && !text.contains("etcd") && !Platform::may_appear_in(text) {
            return;
        }
        let mut sign = Platform::by_sign(text).filter(|platform| !platform.is_plain());
        if text.contains("etcd") {
            self.scan_mention_of_etcd(line);
            sign = sign.or_else(|| Platform::prefixed_in(text));
        }
        if let Some(platform) = sign {
            self.marks.entry(platform.rank()).or_insert_with(|| (platform, line.quote()));
        }
        for name in Platform::named_in(text) {
            self.names.entry(name).or_insert_with(|| line.quote());
        }
    }

    /// Finds the hints that include etcd's name.
    fn scan_mention_of_etcd(&mut self, line: Line<'_>) {
        let text = line.text();
        if self.docker.is_none() && Platform::runs_docker_for_etcd(text) {
            self.docker = Some(line.quote());
        }
        if self.program.is_none() {
            self.program = refused_program(text).map(Untrusted::from);
        }
        if self.data_root.is_none() {
            self.data_root = moved_root(text).map(Untrusted::from);
        }
        self.has_manifest |= text.contains("/manifests/etcd.yaml");
        if self.pod.is_none() && Platform::names_member_pod(after_host_name(text).unwrap_or(text)) {
            self.pod = Some(line.quote());
        }
        if self.unit.is_none() && Platform::mentions_etcd_unit(text) {
            self.unit = Some(line.quote());
        }
    }

    /// Drops the hints that a neighbour of etcd can cause, for the log of another program.
    pub fn without_neighbours(mut self) -> Self {
        self.marks.retain(|_, (platform, _)| !platform.may_be_neighbour());
        self.names.retain(|id, _| Platform::of_id(id).is_some_and(|of| !of.may_be_neighbour()));
        self
    }

    /// Merges the hints of another text. The order of merging does not matter.
    pub fn add(&mut self, other: Self) {
        self.pod = self.pod.take().into_iter().chain(other.pod).min();
        self.collector = self.collector.take().into_iter().chain(other.collector).min();
        self.crictl_logs = self.crictl_logs.take().into_iter().chain(other.crictl_logs).min();
        self.control_plane = self.control_plane.take().into_iter().chain(other.control_plane).min();
        self.docker = self.docker.take().into_iter().chain(other.docker).min();
        self.has_kubernetes |= other.has_kubernetes;
        self.has_local_client |= other.has_local_client;
        self.unit = self.unit.take().into_iter().chain(other.unit).min();
        self.program = self.program.take().into_iter().chain(other.program).min();
        self.data_root = self.data_root.take().into_iter().chain(other.data_root).min();
        self.has_manifest |= other.has_manifest;
        for (rank, (platform, quote)) in other.marks {
            let known = self.marks.entry(rank).or_insert_with(|| (platform, quote.clone()));
            known.1 = quote.min(known.1.clone());
        }
        for (name, quote) in other.names {
            let known = self.names.entry(name).or_insert_with(|| quote.clone());
            *known = quote.min(known.clone());
        }
    }

    /// Returns the platform, combining these hints with the one `known` from stronger evidence. An
    /// etcd under systemd can use certificates in kubeadm's directory; its journal shows this, and
    /// a kubeadm reset would not affect it.
    pub fn resolve(
        self,
        known: Option<Known<&'static Platform>>,
    ) -> Option<Known<&'static Platform>> {
        // A platform's own collector leaves no doubt. kind's etcd has the flags of kubeadm's.
        if let Some((id, quote)) = self.collector.clone() {
            return Platform::of_id(id).map(|value| Known { value, quote });
        }
        let is_service = self.has_journal() && !self.has_manifest && self.pod.is_none();
        let by_docker = self.by_docker();
        let settled = self.resolve_preferring_pod(known);
        // Bitnami's image also runs without its chart.
        if by_docker.is_some() && settled.as_ref().is_none_or(|it| it.value.id == "bitnami") {
            return by_docker;
        }
        settled.map(|known| {
            if is_service && known.value.id == "kubeadm" {
                Known { value: &PLAIN, ..known }
            } else {
                known
            }
        })
    }

    /// Returns Docker or Compose, if the user handles etcd with it and nothing shows Kubernetes.
    fn by_docker(&self) -> Option<Known<&'static Platform>> {
        let compose = self.marks.values().find(|(platform, _)| platform.id == "docker-compose");
        let typed = || Platform::of_id("docker").zip(self.docker.clone());
        let (value, quote) = compose.cloned().or_else(typed)?;
        (!self.has_kubernetes).then_some(Known { value, quote })
    }

    /// Whether a journal line belongs to a unit called etcd. A `systemctl` command does not count,
    /// since the unit may not exist.
    fn has_journal(&self) -> bool {
        self.unit.as_ref().is_some_and(|line| !line.excerpt().raw().contains("systemctl "))
    }

    /// Resolves the platform. Evidence of a pod overrides a package directory or a plain service.
    fn resolve_preferring_pod(
        self,
        known: Option<Known<&'static Platform>>,
    ) -> Option<Known<&'static Platform>> {
        let is_sure = |known: &Known<&'static Platform>| {
            !known.value.is_plain() && !known.value.is_package() && !known.value.is_any_pod()
        };
        if known.as_ref().is_some_and(is_sure) {
            return known;
        }
        let of_name = || {
            // If two platforms are named, it is unclear which one applies.
            let mut names = self.names.iter();
            let (id, quote) = names.next().filter(|_| self.names.len() == 1)?;
            Some((Platform::of_id(id)?, quote.clone()))
        };
        let marks =
            || self.marks.values().filter(|(platform, _)| !platform.is_unmanaged()).cloned();
        let of_pod = || {
            let pod = self.pod.clone()?;
            let named = marks()
                .map(|(platform, _)| platform)
                .chain(of_name().map(|(platform, _)| platform));
            Some((
                named
                    .into_iter()
                    .find(|platform| platform.has_static_pod())
                    .or_else(|| Platform::of_id("kubeadm"))?,
                pod,
            ))
        };
        let known_by = |(value, quote)| Known { value, quote };
        let is_any_pod = known.as_ref().is_some_and(|known| known.value.is_any_pod());
        let owner = || marks().find(|(platform, _)| is_any_pod && !platform.is_any_pod());
        let of_unit = || Some((&PLAIN, self.unit.clone()?));
        // `systemctl` reports a host without systemd, but an etcd journal shows that there is one.
        let is_alone =
            !self.has_journal() && !is_any_pod && marks().next().is_none() && self.names.is_empty();
        let unmanaged = || {
            self.marks.values().find(|(platform, _)| platform.is_unmanaged() && is_alone).cloned()
        };
        // Without any other hint, an etcd on a host of Kubernetes is more likely a static pod than a
        // service.
        let of_kubelet = || {
            let node = self.control_plane.clone().filter(|_| self.has_local_client);
            let line = self.crictl_logs.clone().or(node).filter(|_| self.names.is_empty())?;
            Some((Platform::of_id("kubeadm")?, line))
        };
        let by_lines =
            || marks().next().or_else(of_name).or_else(of_unit).or_else(of_kubelet).map(known_by);
        of_pod().or_else(owner).or_else(unmanaged).map(known_by).or(known).or_else(by_lines)
    }
}

/// `/opt/rke2` in `/opt/rke2/server/db/etcd/.touch`.
fn moved_root(text: &str) -> Option<&str> {
    const USUAL: &[&str] = &["/var/lib/rancher/", "/.rancher/"];
    let (before, _) = text.split_once("/server/db/etcd")?;
    let begin = before
        .rfind(|c: char| !(c.is_ascii_alphanumeric() || "/._-".contains(c)))
        .map_or(0, |at| at + 1);
    before
        .get(begin..)
        .filter(|root| root.starts_with('/') && !USUAL.iter().any(|usual| root.contains(usual)))
}

/// The path in `fork/exec /usr/local/bin/etcd: permission denied` and
/// `Failed at step EXEC spawning /usr/local/bin/etcd: Permission denied`.
fn refused_program(text: &str) -> Option<&str> {
    let (_, behind) =
        ["fork/exec ", "EXEC spawning "].iter().find_map(|before| text.split_once(before))?;
    let (path, error) = behind.split_once(": ")?;
    let is_refused =
        error.get(..17).is_some_and(|error| error.eq_ignore_ascii_case("permission denied"));
    (is_refused && path.ends_with("/etcd") && path.starts_with('/')).then_some(path)
}

#[cfg(test)]
mod tests;
