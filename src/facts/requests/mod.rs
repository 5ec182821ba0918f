//! Facts about requests to etcd: how they were made, and how they were answered.

pub(super) mod connection;
pub(super) mod earlier;
pub(super) mod failures;
pub(super) mod health;
pub(super) mod misdirected;
pub(super) mod pipe_filter;
pub(super) mod probes;
pub(super) mod wrong_endpoints;
