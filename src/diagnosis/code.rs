//! Diagnosis codes. They have the form `family.name` and are never reused.

use std::fmt;

/// A diagnosis code, like `wal.missing`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
#[serde(transparent)]
pub struct Code(&'static str);

// A constant for each row of `src/rules/rows.toml`: `Code::DISK_FULL` for `disk.full`.
include!(concat!(env!("OUT_DIR"), "/codes.rs"));

impl Code {
    /// Verdict only: the evidence is sufficient and shows no problem.
    pub const HEALTHY: Code = Code("healthy");
    /// Verdict only: there was a fault, and it has ended.
    pub const TRANSIENT: Code = Code("healthy.transient");
    /// Running members cannot reach each other.
    pub const PARTITION: Code = Code::NET_PARTITION;
    /// A certificate is rejected.
    pub const BAD_CERT: Code = Code::TLS_BAD_CERT;

    /// Creates a code from its name.
    pub const fn new(code: &'static str) -> Self {
        Self(code)
    }

    /// Whether the code means that nothing is wrong now.
    pub fn is_healthy(self) -> bool {
        self == Self::HEALTHY || self == Self::TRANSIENT
    }

    /// Whether the code reports that members are down without giving a reason.
    pub fn is_absence(self) -> bool {
        self == Self::MEMBER_DOWN || self == Self::QUORUM_LOST
    }

    /// Whether the code reports a rejected client, which may be the one that collected the
    /// evidence.
    pub fn is_refusal(self) -> bool {
        self == Self::BAD_CERT || self == Self::CLIENT_AUTH
    }

    /// Returns the code as it is printed.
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
