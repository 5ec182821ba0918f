//! Diagnoses that need measurements or comparisons, which a row of `rows.toml` cannot express. Each
//! has a file with a `decide` function, and its row gives the reason.
//!
//! A check reads facts only. It refers to no other diagnosis code, no parser and no path.

pub(super) mod backup_no_hash;
pub(super) mod backup_restorable;
pub(super) mod backup_unusable;
pub(super) mod client_lease;
pub(super) mod client_proxy;
pub(super) mod clock_skew;
pub(super) mod cluster_fragile;
pub(super) mod config_heartbeat;
pub(super) mod config_invalid;
pub(super) mod config_permission;
pub(super) mod config_port_in_use;
pub(super) mod cpu_starvation;
pub(super) mod data_inconsistent;
pub(super) mod data_lost;
pub(super) mod db_contents;
pub(super) mod db_defrag_stall;
pub(super) mod db_fragmented;
pub(super) mod db_quota_exceeded;
pub(super) mod db_quota_near;
pub(super) mod disk_full;
pub(super) mod disk_io_error;
pub(super) mod disk_slow_commit;
pub(super) mod disk_slow_fsync;
pub(super) mod dns_failure;
pub(super) mod fd_exhausted;
pub(super) mod leader_flapping;
pub(super) mod load_auth_bcrypt;
pub(super) mod load_expensive_requests;
pub(super) mod load_too_many_requests;
pub(super) mod mem_oom;
pub(super) mod member_down;
pub(super) mod member_lagging;
pub(super) mod member_mismatch;
pub(super) mod member_removed;
pub(super) mod net_corruption;
pub(super) mod net_latency;
pub(super) mod net_partition;
pub(super) mod prelude;
pub(super) mod quorum_lost;
pub(super) mod recovery_conflict;
pub(super) mod recovery_rebuild;
pub(super) mod recovery_replace;
pub(super) mod recovery_start;
pub(super) mod snap_corrupt;
pub(super) mod tls_bad_cert;
pub(super) mod tls_expired;
pub(super) mod tls_expiring;
pub(super) mod tls_not_yet_valid;
pub(super) mod tls_plaintext;
pub(super) mod version_known_bug;
pub(super) mod version_skew;
pub(super) mod wal_missing;
