//! The values that an inspection looks at. Rules, the checklist and the output for Prometheus all
//! read them here, so that they agree.

pub mod certificates;
