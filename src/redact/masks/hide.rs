//! The kinds of identifiers that get pseudonyms.

/// A kind of identifier that can be masked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Hide {
    /// IPv4 and IPv6 addresses.
    Addresses,
    /// Host names and their domains.
    Hosts,
    /// Names of etcd's members.
    Names,
    /// Prefixes of keys, their API groups and their writers, as the figures of a database name
    /// them.
    KeyNames,
    /// The site's own programs, units and pods, as the files about the past name them.
    JobNames,
    /// All words outside the vocabulary of etcd and Linux, and the names of accounts.
    SiteWords,
}

impl Hide {
    /// Returns the name under which the manifest counts this kind.
    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Addresses => "address",
            Self::Hosts => "host name",
            Self::Names => "member name",
            Self::KeyNames => "prefix or writer",
            Self::JobNames => "program, unit or pod",
            Self::SiteWords => "user or other name",
        }
    }
}
