//! The facts about the Kubernetes API server on one host.

use std::collections::BTreeMap;

use crate::{
    bundle::Quote,
    parse::{
        api_server::{ApiServerFile, ApiServerLog, ResourceMetrics, Validity, Verification},
        etcdctl::Quoted,
        log::When,
    },
    sort::StableSort,
    text::Untrusted,
};

/// Maximum number of API servers that are kept.
const MAX_API_SERVERS: usize = 32;

/// An API server, as the last collection on its host found it.
#[derive(Clone, Debug, Default)]
pub struct ApiServer {
    /// The host.
    pub host: Option<Untrusted>,
    /// Its flags for etcd, by name.
    pub flags: BTreeMap<String, Quoted<Untrusted>>,
    /// Whether its process runs.
    pub runs: Option<Quoted<bool>>,
    /// The certificate that it shows to etcd.
    pub certificate: Validity,
    /// The time at which the certificate was read.
    pub certificate_read_at: Option<When>,
    /// The certificate of the CA with which it checks etcd.
    pub authority: Validity,
    /// Whether the CA that etcd trusts accepts its certificate.
    pub verification: Option<Quoted<Verification>>,
    /// Its log.
    pub log: ApiServerLog,
    /// The time at which the log was read.
    pub log_read_at: Option<When>,
    /// The last two samples of the metrics of the API server that kubectl asked from this host.
    pub metrics: Vec<ResourceMetrics>,
    /// The numbers of its keys in etcd, as must-gather counts them.
    pub key_counts: Option<ResourceMetrics>,
}

impl ApiServer {
    /// Yields the URLs in `--etcd-servers`.
    pub fn etcd_servers(&self) -> impl Iterator<Item = &str> {
        self.flags.get("etcd-servers").into_iter().flat_map(|urls| urls.value.raw().split(','))
    }

    /// Returns the flag that turns its compaction off.
    pub fn compaction_off(&self) -> Option<&Quote> {
        let flag = self.flags.get("etcd-compaction-interval")?;
        // Go prints a duration of zero as `0s`, and people write `0` or `0m0s`.
        flag.value.raw().chars().all(|c| "0hms".contains(c)).then_some(&flag.quote)
    }

    fn enter(&mut self, file: ApiServerFile, read_at: Option<When>) {
        match file {
            ApiServerFile::Flags(flags) => self.flags = flags,
            ApiServerFile::Process(runs) => self.runs = runs,
            ApiServerFile::Certificate(validity) => {
                (self.certificate, self.certificate_read_at) = (validity, read_at);
            }
            ApiServerFile::Authority(validity) => self.authority = validity,
            ApiServerFile::Verification(result) => self.verification = result,
            ApiServerFile::Log(log) if log.end().is_some() => {
                self.log.join(log);
                self.log_read_at = read_at;
            }
            ApiServerFile::Log(_) => {}
            ApiServerFile::KeyCounts(counts) => self.key_counts = Some(counts),
            ApiServerFile::Metrics(sample) => {
                self.metrics = self.metrics.pop().into_iter().chain([sample]).collect();
            }
        }
    }
}

/// A file about an API server: its host, the time at which it was read, its name, and its content.
pub(super) type Collected = (Option<Untrusted>, Option<When>, String, ApiServerFile);

/// Returns the API servers, sorted by host. A later collection replaces an earlier one.
pub(super) fn from_files(mut files: Vec<Collected>) -> Vec<ApiServer> {
    files.stable_sort_by_key(|(host, at, name, _)| {
        (host.clone(), at.and_then(|at| at.instant()), name.clone())
    });
    let mut servers: Vec<ApiServer> = Vec::new();
    for (host, read_at, _, file) in files {
        if servers.last().is_none_or(|last| last.host != host) {
            if servers.len() == MAX_API_SERVERS {
                break;
            }
            servers.push(ApiServer { host, ..ApiServer::default() });
        }
        if let Some(server) = servers.last_mut() {
            server.enter(file, read_at);
        }
    }
    servers
}
