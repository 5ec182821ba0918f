//! The limits between healthy and unhealthy that the health check, the fsync rules and the
//! heuristics share. Each has its unit and its source.

use std::time::Duration;

use jiff::SignedDuration;

// WAL fsyncs

/// The last histogram bucket below the 10 ms that etcd's FAQ recommends for the p99.
pub(crate) const RECOMMENDED_FSYNC_SECS: f64 = 0.008;

/// The p99 above which the etcd mixin warns (`etcdHighFsyncDurations`, 3.4 to 3.7). Many healthy
/// clusters exceed the FAQ's 10 ms, so that is no limit here.
pub(crate) const SLOW_FSYNC_P99_SECS: f64 = 0.5;

/// A p99 above this is no sign of health. It is the first histogram bucket that lies five times above
/// the FAQ's 10 ms. Our own value.
pub(crate) const POOR_FSYNC_P99_SECS: f64 = 0.064;

/// A single fsync above this is slow on any disk. It is the histogram bucket below the mixin's
/// threshold.
pub(crate) const SLOW_FSYNC_SECS: f64 = 0.256;

/// Below this share of slow fsyncs, the tail cannot tell a slow disk from CPU starvation: a
/// throttled process stalls rarely and for long, while a throttled disk is slow at every fsync. Our
/// own value.
pub(crate) const MIN_SLOW_FSYNC_SHARE: f64 = 0.05;

/// A median above this is slow whatever the tail. It is three times the FAQ's p99 (10 ms), and
/// slower than the slowest disk that etcd's hardware guide allows (50 sequential writes a second).
pub(crate) const SLOW_FSYNC_MEDIAN_SECS: f64 = 0.032;

/// The limit for the median of few fsyncs, as of a process that started minutes ago on a busy host.
/// Our own value.
pub(crate) const SLOW_FSYNC_MEDIAN_OF_FEW_SECS: f64 = 0.064;

/// Above this median, half of all fsyncs exceed the p99 of etcd's hardware guide (10 ms). That is
/// tolerated if the members answer healthy, but it is no sign of health by itself.
pub(crate) const MAX_HEALTHY_FSYNC_MEDIAN_SECS: f64 = 0.016;

/// A member whose median is above this, while its peers are below [`FAST_PEER_FSYNC_MEDIAN_SECS`],
/// has a different or shared disk. Our own value.
pub(crate) const OUTLIER_FSYNC_MEDIAN_SECS: f64 = 0.016;

/// The highest median of peers that counts as fast when members are compared. Our own value.
pub(crate) const FAST_PEER_FSYNC_MEDIAN_SECS: f64 = 0.004;

/// A p90 above this is slow even if the p99 stays under half a second. No healthy member that we
/// measured came near it, nor did one that was starved of CPU.
pub(crate) const SLOW_FSYNC_P90_SECS: f64 = 0.128;

/// With fewer fsyncs, a slow tenth or a slightly late median can be a few bad seconds of the host.
/// Our own value.
pub(crate) const MIN_FSYNCS_FOR_P90: u64 = 500;

/// The number of fsyncs from which the median is meaningful, though the tail is not yet. Our own
/// value.
pub(crate) const MIN_FSYNCS_FOR_MEDIAN: u64 = 30;

/// A slow disk fills all buckets. If none lies between fast and half a second, the process was
/// paused, and up to this share of slow fsyncs does not point to the disk. Our own value.
pub(crate) const MAX_PAUSED_FSYNC_SHARE: f64 = 0.15;

/// If the kernel's I/O wait is below this share of the fsync time, the disk is not the cause. One
/// thread syncs the WAL, so a slow disk keeps it waiting throughout. The share is low because XFS
/// does not count waiting for its own log.
pub(crate) const MIN_DISK_WAIT_SHARE: f64 = 0.25;

/// The number of slow fsyncs in a log that mean nothing: a backup, a scrub, a migrated VM, or a
/// process that was stopped during an fsync. Our own value.
pub(crate) const MAX_IGNORED_SLOW_FSYNCS: u64 = 2;

// Backend commits and requests

/// The p99 above which the etcd mixin warns (`etcdHighCommitDurations`, 3.4 to 3.7).
pub(crate) const SLOW_COMMIT_P99_SECS: f64 = 0.25;

/// Of few commits, this share must be slow to rule out brief stalls of a busy host. Our own value.
pub(crate) const MIN_SLOW_COMMIT_SHARE: f64 = 0.05;

/// The number of commits from which the p99 decides alone. Our own value.
pub(crate) const MIN_COMMITS_FOR_P99: u64 = 10_000;

/// Slow applies below this are noise. etcd 3.0 warns from 10 ms on, later releases from 100 ms
/// (`warnApplyDuration`).
pub(crate) const MIN_SLOW_APPLY_US: u128 = 100_000;

/// Healthy clusters on busy hosts log up to this many slow requests, each below
/// [`IGNORED_SLOW_REQUEST_US`]. Our own value.
pub(crate) const MAX_IGNORED_SLOW_REQUESTS: u64 = 8;

/// The longest duration for [`MAX_IGNORED_SLOW_REQUESTS`].
pub(crate) const IGNORED_SLOW_REQUEST_US: u128 = 500_000;

/// Over days, healthy clusters log up to this many requests below [`SLIGHTLY_SLOW_REQUEST_US`]. Our
/// own value.
pub(crate) const MAX_IGNORED_SLIGHTLY_SLOW_REQUESTS: u64 = 30;

/// The longest duration for [`MAX_IGNORED_SLIGHTLY_SLOW_REQUESTS`].
pub(crate) const SLIGHTLY_SLOW_REQUEST_US: u128 = 300_000;

// Health checks

/// No healthy cluster takes this long for an empty linearizable read. Raft gives up on a leader
/// after the same time (`--election-timeout`, 1 s by default).
pub(crate) const VERY_SLOW_HEALTH_CHECK: Duration = Duration::from_secs(1);

/// The number of answers of one member that show how fast it is in general. Our own value.
pub(crate) const MIN_HEALTH_CHECKS: usize = 4;

/// If most answers take longer than this and one takes seconds, the delay is not that of a single
/// request. Our own value.
pub(crate) const SLOW_HEALTH_CHECK_MEDIAN: Duration = Duration::from_millis(500);

/// The duration above which the etcd mixin calls requests slow (`etcdGRPCRequestsSlow`, 3.4 to
/// 3.7).
pub(crate) const SLOW_HEALTH_CHECK: Duration = Duration::from_millis(150);

/// A member counts as slower than its peers only if it takes at least this long. Our own value.
pub(crate) const MIN_OUTLIER_HEALTH_CHECK: Duration = Duration::from_millis(100);

/// A member counts as slower than its peers only if it takes this many times as long. Our own
/// value.
pub(crate) const OUTLIER_HEALTH_CHECK_FACTOR: u32 = 4;

// Raft and the network

/// The p99 above which the etcd mixin warns (`etcdMemberCommunicationSlow`, 3.4 to 3.7).
pub(crate) const SLOW_ROUND_TRIP_P99_SECS: f64 = 0.15;

/// The number of late heartbeats since the start that shows lasting trouble. Healthy members on
/// busy hosts stayed below a dozen in our measurements.
pub(crate) const MANY_LATE_HEARTBEATS_SINCE_START: f64 = 100.0;

/// The number of late heartbeats between two samples that shows trouble. Our own value.
pub(crate) const MANY_LATE_HEARTBEATS_BETWEEN_SAMPLES: f64 = 10.0;

/// This many messages to a peer fail only if it is unreachable: a leader sends ten heartbeats a
/// second.
pub(crate) const MANY_FAILED_SENDS_BETWEEN_SAMPLES: f64 = 5.0;

/// The window of the mixin's alert `etcdHighNumberOfLeaderChanges` (3.5 to 3.7).
pub(crate) const LEADER_CHANGES_WINDOW_SECS: f64 = 900.0;

/// A member loses its leader this often in 15 minutes only if their link or its raft timing is
/// faulty. Our own value.
pub(crate) const MANY_LEADER_LOSSES: u64 = 10;

/// Followers wait one to two election timeouts, so a leader that was away for longer has been
/// replaced.
pub(crate) const ELECTION_TIMEOUTS_TO_LOSE_LEADERSHIP: u32 = 2;

/// An absence of this many election timeouts is a finding of its own: the process was paused. Our
/// own value.
pub(crate) const ELECTION_TIMEOUTS_OF_PAUSED_PROCESS: u32 = 3;

/// The number of entries that a leader keeps for followers (`DefaultSnapshotCatchUpEntries`, all
/// versions). A follower that is further behind is sent the whole database.
pub(crate) const SNAPSHOT_CATCH_UP_ENTRIES: u64 = 5000;

/// The difference in raft index from which the heuristics call a member lagging. It is twice
/// [`SNAPSHOT_CATCH_UP_ENTRIES`].
pub(crate) const FAR_BEHIND_ENTRIES: u64 = 10_000;

/// The number of committed but unapplied entries that is suspicious. Healthy members under load
/// were at most five behind in our measurements.
pub(crate) const MANY_UNAPPLIED_ENTRIES: u64 = 20;

/// The number of unapplied entries that shows a member which does not keep up, however fast it
/// answers. Our own value.
pub(crate) const APPLY_BACKLOG_ENTRIES: u64 = 500;

// The host

/// Below this size, differences in the size of a database mean nothing. Our own value.
pub(crate) const MIN_COMPARED_DB_BYTES: u64 = 50_000_000;

/// If the hypervisor gives this share of the CPU time to others, the machine lacks CPU whatever
/// runs on it. Our own value.
pub(crate) const HIGH_CPU_STEAL_PERCENT: f64 = 30.0;

/// CPUs are saturated if less than this is idle, and less than [`SATURATED_CPU_IOWAIT_PERCENT`]
/// waits for a disk. Our own value.
pub(crate) const SATURATED_CPU_IDLE_PERCENT: f64 = 5.0;

/// The highest I/O wait at which busy CPUs, and not the disk, are the bottleneck. Our own value.
pub(crate) const SATURATED_CPU_IOWAIT_PERCENT: f64 = 10.0;

/// Below this share of available memory, programs can hardly allocate more. Our own value.
pub(crate) const LOW_MEMORY_PERCENT: f64 = 3.0;

/// The CPU use, in percent of one core, above which etcd is busier than in a sound cluster. Our own
/// value.
pub(crate) const BUSY_ETCD_CPU_PERCENT: f64 = 400.0;

/// The time within which systemd logs the failure of a unit whose process has ended. Our own value.
pub(crate) const UNIT_FAILURE_DELAY: SignedDuration = SignedDuration::from_secs(2);
