//! What changed between two bundles of one cluster.

use serde::Serialize;

/// The changes since an earlier bundle.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Changes {}
