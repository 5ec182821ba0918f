//! Queries shared by several rules. Each file finds one kind of sign and turns it into evidence.

pub(super) mod answering;
pub(super) mod certificate_errors;
pub(super) mod certificates;
pub(super) mod client_certificates;
pub(super) mod client_failures;
pub(super) mod client_refusals;
pub(super) mod clients;
pub(super) mod conditions;
pub(super) mod defect_needs;
pub(super) mod disk_errors;
pub(super) mod emptied;
pub(super) mod endings;
pub(super) mod late_heartbeats;
pub(super) mod leader_changes;
pub(super) mod log_lines;
pub(super) mod lookups;
pub(super) mod peer_complaints;
pub(super) mod presence;
pub(super) mod quotas;
pub(super) mod removals;
pub(super) mod restart_order;
pub(super) mod restores;
pub(super) mod round_trips;
pub(super) mod setups;
pub(super) mod tool_output;
pub(super) mod wal_syncs;
