//! Parses the member's name, address and id from Talos's resources `EtcdSpec` and `EtcdMember`.
//! Talos keeps only the last megabyte of etcd's log, so the start that shows them is usually gone.

use std::net::IpAddr;

use super::{Out, ToolOutput};
use crate::{bundle::Line, parse::etcdctl::hex_id, text::Untrusted};

/// A detail of the member that Talos runs on a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TalosMember {
    /// etcd's `--name`, which is the node's host name, and the first address that it advertises.
    Named(Untrusted, IpAddr),
    /// Its id.
    Id(u64),
}

/// A line-by-line parser for the resources in YAML.
#[derive(Debug, Default)]
pub(super) enum Reader {
    #[default]
    Outside,
    BeforeId,
    BeforeName,
    Named(Untrusted),
}

impl Reader {
    pub(super) fn line(&mut self, line: Line<'_>, out: &mut Out<'_>) -> bool {
        let text = line.text().trim();
        if let Some(kind) = text.strip_prefix("type: ") {
            *self = match kind {
                "EtcdSpecs.etcd.talos.dev" => Self::BeforeName,
                "EtcdMembers.etcd.talos.dev" => Self::BeforeId,
                _ => Self::Outside,
            };
            return !matches!(self, Self::Outside);
        }
        let value = |key: &str| text.strip_prefix(key).map(|value| value.trim_matches('"'));
        let member = match self {
            Self::Outside => return false,
            Self::BeforeId => {
                let Some(id) = value("memberID: ") else { return false };
                hex_id(id).map(TalosMember::Id)
            }
            Self::BeforeName => {
                let Some(name) = value("name: ") else { return false };
                *self = Self::Named(name.into());
                return true;
            }
            Self::Named(_) if text == "advertisedAddresses:" => return true,
            Self::Named(name) => value("- ")
                .and_then(|address| address.parse().ok())
                .map(|address| TalosMember::Named(name.clone(), address)),
        };
        *self = Self::Outside;
        let Some(member) = member else { return false };
        out.push(ToolOutput::TalosMember(member), line.quote());
        true
    }
}
