//! Facts about the hosts: platform, kernel counters, and the output of other tools.

pub(super) mod collected;
pub(super) mod crashes;
pub(super) mod machine;
pub(super) mod platform;
pub(super) mod platform_hints;
pub(super) mod platform_reports;
pub(super) mod tool_output;
