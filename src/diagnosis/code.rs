//! The names of what can be concluded: `family.name`, never reused.

use std::fmt;

/// A diagnosis code, like `wal.missing`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
#[serde(transparent)]
pub struct Code(&'static str);

// A constant for each row of `src/rules/rows.toml`: `Code::DISK_FULL` for `disk.full`.
include!(concat!(env!("OUT_DIR"), "/codes.rs"));

impl Code {
    /// Verdict only: nothing wrong in the evidence, and the evidence suffices to say so.
    pub const HEALTHY: Code = Code("healthy");
    /// Verdict only: something went wrong and is over.
    pub const TRANSIENT: Code = Code("healthy.transient");
    /// Members that run do not reach each other.
    pub const PARTITION: Code = Code::NET_PARTITION;
    /// A certificate is refused.
    pub const BAD_CERT: Code = Code::TLS_BAD_CERT;

    /// A code of a rule.
    pub const fn new(code: &'static str) -> Self {
        Self(code)
    }

    /// Whether it says that nothing is wrong now.
    pub fn is_healthy(self) -> bool {
        self == Self::HEALTHY || self == Self::TRANSIENT
    }

    /// Whether it says that members are away, and not why.
    pub fn is_absence(self) -> bool {
        self == Self::MEMBER_DOWN || self == Self::QUORUM_LOST
    }

    /// Whether it says that somebody is not let in, who may be the one that collected the evidence.
    pub fn is_refusal(self) -> bool {
        self == Self::BAD_CERT || self == Self::CLIENT_AUTH
    }

    /// As it is printed.
    pub const fn as_str(self) -> &'static str {
        self.0
    }
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.0)
    }
}

impl fmt::Debug for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}
