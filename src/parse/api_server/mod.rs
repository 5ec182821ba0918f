//! Parses what `collect` brings of a Kubernetes API server. These files resemble etcd's own, so no
//! other parser reads them, except for the log.

mod log;
mod metrics;

use std::collections::BTreeMap;

pub(super) use log::OUTAGE_ERRORS;
pub use log::{ApiServerLog, Failures};
pub(super) use metrics::is_resource;
pub use metrics::{Figure, ResourceMetrics};

use super::{
    etcdctl::Quoted,
    log::{When, parse_printed_date},
};
use crate::{
    bundle::{Line, Quote},
    text::Untrusted,
};

/// Maximum number of flags that are kept; `collect` brings about a dozen.
const MAX_FLAGS: usize = 32;

/// The content of one file about an API server.
#[derive(Clone, Debug)]
pub enum ApiServerFile {
    /// Its flags for etcd, by name.
    Flags(BTreeMap<String, Quoted<Untrusted>>),
    /// The output of `ps` for it: the row of its process, or else the heading.
    Process(Option<Quoted<bool>>),
    /// The certificate in `--etcd-certfile`.
    Certificate(Validity),
    /// The certificate in `--etcd-cafile`.
    Authority(Validity),
    /// The result of `openssl verify` for its certificate and the CA that etcd trusts.
    Verification(Option<Quoted<Verification>>),
    /// Its log.
    Log(ApiServerLog),
    /// One sample of its metrics.
    Metrics(ResourceMetrics),
    /// must-gather's `object_count.json`.
    KeyCounts(ResourceMetrics),
}

/// The issuer and the dates of a certificate.
#[derive(Clone, Debug, Default)]
pub struct Validity {
    /// The line with the issuer.
    pub issuer: Option<Quote>,
    /// The start of the validity period.
    pub not_before: Option<Quoted<When>>,
    /// The end of the validity period.
    pub not_after: Option<Quoted<When>>,
}

/// The result of `openssl verify`, apart from dates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verification {
    /// The CA has signed the certificate, and it is for clients.
    Accepted,
    /// Another CA has signed it.
    OtherAuthority,
    /// It is not for clients.
    WrongUsage,
}

impl ApiServerFile {
    /// Reads the next line.
    pub fn line(&mut self, line: Line<'_>) {
        let text = line.text().trim();
        match self {
            Self::Flags(flags) => {
                let pairs = text.split_whitespace().filter_map(|word| word.split_once('='));
                for (name, value) in pairs.take(MAX_FLAGS.saturating_sub(flags.len())) {
                    let name = name.trim_start_matches('-').to_owned();
                    flags.insert(name, quoted(value.into(), line));
                }
            }
            Self::Process(runs) => match text.split_whitespace().collect::<Vec<_>>().as_slice() {
                ["PID", ..] => *runs = runs.take().or_else(|| Some(quoted(false, line))),
                // A zombie has exited.
                [_, state, .., "kube-apiserver"] if !state.starts_with('Z') => {
                    *runs = Some(quoted(true, line));
                }
                _ => {}
            },
            Self::Certificate(validity) | Self::Authority(validity) => validity.line(text, line),
            Self::Verification(result) => {
                *result = result.take().or_else(|| Some(quoted(verification(text)?, line)));
            }
            Self::Log(log) => log.line(line),
            Self::Metrics(metrics) => metrics.line(line),
            Self::KeyCounts(counts) => counts.key_counts(line),
        }
    }
}

impl Validity {
    fn line(&mut self, text: &str, line: Line<'_>) {
        let date = |text| parse_printed_date(text).map(|when| quoted(when, line));
        match text.split_once('=') {
            Some(("issuer", _)) => self.issuer = Some(line.quote()),
            Some(("notBefore", text)) => self.not_before = date(text),
            Some(("notAfter", text)) => self.not_after = date(text),
            _ => {}
        }
    }
}

fn quoted<T>(value: T, line: Line<'_>) -> Quoted<T> {
    Quoted { value, quote: line.quote() }
}

/// Parses `FILE: OK` and `error 20 at 0 depth lookup: …`. The numbers are OpenSSL's `X509_V_ERR_…`,
/// which unlike the words are the same from 1.0 to 3.
fn verification(text: &str) -> Option<Verification> {
    if text.ends_with(": OK") {
        return Some(Verification::Accepted);
    }
    let (number, _) = text.strip_prefix("error ")?.split_once(" at ")?;
    match number {
        "7" | "18" | "19" | "20" | "21" => Some(Verification::OtherAuthority),
        "26" => Some(Verification::WrongUsage),
        _ => None,
    }
}
