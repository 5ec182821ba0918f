//! Sign definitions. A sign is one symptom, whichever program reports it, with the conditions that
//! end or excuse it.

use std::{borrow::Cow, collections::BTreeMap};

use crate::catalog::SignId;

/// The definition of a sign.
#[derive(Clone, Debug, Default)]
pub struct Kind {
    /// The name of the sign.
    pub name: Cow<'static, str>,
    /// Whether the sign indicates health or is harmless.
    pub is_good: bool,
    /// The reason why the sign can be ignored.
    pub why: Cow<'static, str>,
    /// Whether the sign is a user's question about something harmless. `why` holds the answer.
    pub is_question: bool,
    /// Whether any program can print this error. If so, only lines about etcd count.
    pub is_generic_error: bool,
    /// Whether the problem affects every program on the host.
    pub is_host_wide: bool,
    /// Whether a line with this sign shows no other sign.
    pub is_whole: bool,
    /// Whether client requests are slow or fail while the sign is present.
    pub affects_clients: bool,
    /// For a mere symptom, the possible causes, most likely first.
    pub points_to: Cow<'static, [Cow<'static, str>]>,
    /// Signs that end this one when they occur later.
    pub over_by: Cow<'static, [SignId]>,
    /// While the problem lasts, it is logged again within this many seconds. 0 means that it may
    /// not repeat.
    pub repeats: u64,
    /// Whether the sign is ignored once it is over.
    pub is_forgiven: bool,
    /// Fewer occurrences than this are ignored if all members are healthy.
    pub mild: u64,
    /// Minimum number of lines; fewer are noise.
    pub min_lines: u64,
    /// For a composite sign, the signs that must all be present.
    pub all_of: Cow<'static, [SignId]>,
    /// For a composite sign, the signs that must be absent.
    pub none_of: Cow<'static, [SignId]>,
    /// The time window in seconds for the dated occurrences of the component signs. 0 means no
    /// limit.
    pub within: u64,
    /// Less specific signs of the same problem, which this one supersedes.
    pub takes: Cow<'static, [SignId]>,
}

/// Returns the id of each sign by name.
pub(crate) fn names(kinds: &[Kind]) -> BTreeMap<&str, SignId> {
    (0..).zip(kinds).map(|(at, kind)| (&*kind.name, at)).collect()
}
