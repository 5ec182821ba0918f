//! Parses one log line into time, host, process, level and message.

pub(super) mod bracketed;
pub mod container_runtime;
pub(super) mod embedded;
mod header;
mod json_object;
mod logrus;
mod named;
mod printed;
mod record_start;
pub(super) mod shipped;
mod span;
mod spread;
pub mod stack_trace;
mod wrapper;
mod zap;

pub use crate::line::date::full as full_date;
pub(super) use crate::line::date::within_minute;
pub use crate::line::stamp::{Stamp, When};
pub(super) use header::{package as package_of, parse_klog_or_logrus};
pub use json_object::Value;
pub(super) use json_object::{strings::visit_strings, visit_object};
pub(super) use logrus::{has_logrus_header, logrus_short_message};
pub(super) use named::is_node_name;
pub(super) use printed::parse_printed_date;
pub use record_start::has_header;
pub(super) use record_start::{is_record, record_start};
pub use span::Span;
pub use spread::{GrpcErrorJoiner, Part};
pub use wrapper::{find_record, find_syslog};
pub(super) use wrapper::{is_host, program_and_message};
pub use zap::Zap;

pub use crate::line::level::Level;
pub(super) use crate::line::level::capnslog_level;

use crate::catalog::{
    messages::{self, Fit, Hit},
    msg,
};

/// A line of a log.
#[derive(Clone, Debug, PartialEq)]
pub struct LogLine<'a> {
    /// The most complete date on the line; etcd's own in a tie.
    pub stamp: Option<Stamp<'a>>,
    /// The other date, if the line has two.
    pub other: Option<Stamp<'a>>,
    /// The host, from syslog, journald or a tool's prefix.
    pub host: Option<&'a str>,
    /// The reason to take `host` for a host.
    pub host_source: HostSource,
    /// The process that wrote the line: `etcd`, `k3s`, `kernel`, `kube-apiserver`.
    pub process: Option<&'a str>,
    /// The process ID.
    pub pid: Option<u64>,
    /// The level. capnslog writes none to the journal.
    pub level: Option<Level>,
    /// capnslog's package: `rafthttp`, `etcdserver/api`.
    pub package: Option<&'a str>,
    /// The message.
    pub body: Body<'a>,
    /// The number of lines that this one represents: etcd merges repeated lines and prints the
    /// count.
    pub repeats: u64,
    /// The log format, recognized by the header.
    pub form: Form,
}

/// The reason to take a name in a line for its host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HostSource {
    /// The line's format has the host or the pod in that place.
    Stated,
    /// It is the name of a container, which stands in for its unknown host.
    Container,
    /// It is a word before the line that looks like a host's name.
    Word,
}

/// The message of a log line.
#[derive(Clone, Debug, PartialEq)]
pub enum Body<'a> {
    /// As text, without header and package.
    Text(&'a str),
    /// As a zap record.
    Zap(Zap<'a>),
}

/// The format of a log line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// No header except a wrapper's: capnslog in the journal, a crash, another program's line, or a
    /// zap record without its beginning.
    Bare,
    /// Only a date: etcd 2.1, and other programs.
    Dated,
    /// Go's standard log: etcd 2.0, raft in 3.4, net/http.
    GoLog,
    /// capnslog: 2.2 to 3.4.
    Capnslog,
    /// zap's JSON.
    Zap,
    /// zap's tab-separated console format.
    ZapConsole,
    /// gRPC's own logger.
    Grpc,
    /// Kubernetes.
    Klog,
    /// logrus, with `key=value`: k3s, docker and others around etcd.
    Logfmt,
}

impl<'a> LogLine<'a> {
    /// Parses a line. Returns `None` for a blank line.
    pub fn read(text: &'a str) -> Option<Self> {
        header::read(text)
    }

    /// Like [`Self::read`], but only for etcd's usual lines, alone or behind syslog's header. It saves
    /// the search for other wrappers.
    pub(super) fn read_usual(text: &'a str) -> Option<Self> {
        header::read_usual(text.trim_end())
    }

    /// Adds the date that the container runtime gave the line.
    #[must_use]
    pub fn dated_by(self, runtime: Option<Stamp<'a>>) -> Self {
        let (stamp, other) = wrapper::better_of(self.stamp, runtime);
        LogLine { stamp, other: other.or(self.other), ..self }
    }

    /// Looks up the line in the message catalogue. Also finds etcd's text at the end of another
    /// program's error.
    pub fn message(&self) -> Option<Hit<'a>> {
        // A line without any header may be prose.
        let has_header = self.form != Form::Bare || self.process.is_some();
        match &self.body {
            // etcd's main program ends a failed start with the error alone.
            Body::Text(text)
                if self.level == Some(Level::Critical) && self.package == Some("etcdmain") =>
            {
                messages::find_exit(text)
            }
            Body::Text(text) => find_message(text, has_header),
            Body::Zap(zap) => messages::find_zap(&zap.msg, &|name| zap.field(name))
                .or_else(|| messages::find_embedded(&zap.field("error")?).filter(|_| has_header))
                .or_else(|| messages::find_text(zap.capnslog_text()?)),
        }
    }

    /// Returns the text, or zap's `msg`.
    pub fn words(&self) -> &str {
        match &self.body {
            Body::Text(text) => text,
            Body::Zap(zap) => &zap.msg,
        }
    }

    pub(super) fn from_body(body: Body<'a>) -> Self {
        let form = match body {
            Body::Text(_) => Form::Bare,
            Body::Zap(_) => Form::Zap,
        };
        LogLine {
            stamp: None,
            other: None,
            host: None,
            host_source: HostSource::Stated,
            process: None,
            pid: None,
            level: None,
            package: None,
            body,
            repeats: 1,
            form,
        }
    }
}

/// Returns a line as its program wrote it, without the header of syslog and the like.
pub fn without_wrappers(text: &str) -> &str {
    wrapper::peel(text).1
}

/// Looks up a text in the catalogue. Unlike `find_exit`, it does not treat a bare error as a
/// message.
pub(super) fn find_message(text: &str, has_header: bool) -> Option<Hit<'_>> {
    messages::find_fit(text).map(Fit::into_hit).or_else(|| find_partial_message(text, has_header))
}

/// Like [`find_message`], for a text that is already known to match no wording in full.
pub(super) fn find_partial_message(text: &str, has_header: bool) -> Option<Hit<'_>> {
    messages::find_fallback(text)
        .or_else(|| if has_header { messages::find_embedded(text) } else { None })
        .or_else(|| if has_header { find_unserved_request(text) } else { None })
}

/// Finds a request that etcd did not serve in a structured line of Kubernetes. The text begins at
/// etcd's error, and a quote and further fields follow it: `etcdserver: no leader" logger="…"`.
fn find_unserved_request(text: &str) -> Option<Hit<'_>> {
    let (error, _) = text.starts_with("etcdserver: ").then(|| text.split_once('"'))??;
    let hit = messages::find_fit(error)?.into_hit();
    [msg::CLIENT_REQUEST_TIMEOUT, msg::CLIENT_NO_LEADER].contains(&hit.message.id).then_some(hit)
}

/// Parses a leading date in ISO, Go log or syslog format.
pub(super) fn read_date(text: &str) -> Option<Stamp<'_>> {
    crate::line::date::iso(text).or_else(|| crate::line::date::syslog(text)).map(|(stamp, _)| stamp)
}

#[cfg(test)]
mod tests;
