//! The checks of an inspection, with their results.

use serde::Serialize;

/// All checks of an inspection.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Checklist {}
