//! Adapters for `Read` and `Seek`.

pub(super) mod forward_only;
pub(super) mod metered;
pub(super) mod peek;
pub(super) mod random_access;
pub(super) mod read_ahead;
pub(super) mod relay;
