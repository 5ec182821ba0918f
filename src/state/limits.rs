//! The times and counts that decide whether a fault is active, over or recurring.

use std::time::Duration;

use jiff::SignedDuration;

/// How long a fault counts as current after its last sign, if no sign of health follows. Peers,
/// clients and units retry within a minute or two, so a lasting fault would show again in this time.
pub const CURRENT_FAULT_WINDOW: SignedDuration = SignedDuration::from_mins(10);

/// A fault is over if a log that shows writes goes on for this long without it. It is the interval
/// at which Kubernetes compacts (`--etcd-compaction-interval`).
pub const QUIET_TIME: SignedDuration = SignedDuration::from_mins(5);

/// The age up to which a sign of health describes the end of the evidence: two of Kubernetes'
/// compaction intervals, since the first compaction after a start takes that long, and a minute.
pub const MAX_GOOD_SIGN_AGE: SignedDuration = SignedDuration::from_mins(11);

/// The shortest log that shows more than one moment: a little less than one compaction interval.
pub const MIN_LOG_SPAN: SignedDuration = SignedDuration::from_mins(4);

/// Lines up to this long after a member has published itself still belong to its start: replayed
/// entries, its peers' streams and its own gateway. Our own value.
pub const START_GRACE: SignedDuration = SignedDuration::from_secs(10);

/// A client finds a restarted member within this time. gRPC's backoff grows to 120 s.
pub const RECONNECT_TIME: SignedDuration = SignedDuration::from_secs(120);

/// Lines up to this long before a stop signal belong to the stop. When a whole cluster is stopped,
/// a peer may exit a moment earlier.
pub const STOP_GRACE: SignedDuration = SignedDuration::from_secs(2);

/// An election this close to a start, a stop or a transfer is caused by it. A leader that stops
/// waits up to one request timeout (7 s) for its successor. Our own value.
pub const PLANNED_ELECTION_TIME: SignedDuration = SignedDuration::from_secs(15);

/// Two samples that are further apart do not place a stall in the present. `collect` waits 15 s.
pub const MAX_SAMPLE_DISTANCE: SignedDuration = SignedDuration::from_mins(5);

/// The number of episodes from which a fault recurs. Two can be a coincidence.
pub const MIN_RECURRENCES: usize = 3;

/// From this many episodes on, mild ones recur without being regular. Our own value.
pub const MANY_EPISODES: usize = 5;

/// Episodes are tried for a recurrence as they are, and then joined over these gaps: those of one
/// run of a job, of one hour and of one night.
pub const GROUPING_GAPS: [SignedDuration; 4] = [
    SignedDuration::ZERO,
    QUIET_TIME,
    SignedDuration::from_mins(30),
    SignedDuration::from_hours(3),
];

/// Many regular mild episodes recur if they are at most this far apart, as those of an hourly job
/// are. Our own value.
pub const MAX_REGULAR_MILD_PERIOD: SignedDuration = SignedDuration::from_mins(65);

/// No request waits longer than this; such a duration spans the sleep of a machine. Our own value.
pub const MAX_STALL: Duration = Duration::from_secs(3600);

/// A stall of this length makes requests fail: 5 s is the timeout of etcdctl and of etcd's own
/// health check.
pub const SEVERE_STALL: Duration = Duration::from_secs(5);

/// Shorter stalls and elections recur only if they are at most this far apart. It is the window of
/// the mixin's alert `etcdHighNumberOfLeaderChanges`.
pub const MAX_MILD_PERIOD: SignedDuration = SignedDuration::from_mins(15);

/// Crashes that are further apart than this do not recur, and severe stalls only if they are regular.
/// A workstation that is suspended every evening shows both. Our own value.
pub const MAX_IRREGULAR_PERIOD: SignedDuration = SignedDuration::from_hours(6);

/// A distance counts as regular if it differs from the median by at most one part in this many. Our
/// own value.
pub const REGULAR_WITHIN_ONE_IN: i32 = 5;

/// Episodes whose times of day differ by at most this much suggest a daily job. Our own value.
pub const SAME_TIME_OF_DAY: SignedDuration = SignedDuration::from_mins(15);

/// An episode of this length is not ended by a single healthy answer, unless
/// [`QUIET_AFTER_LONG_EPISODE`] has passed. Our own value.
pub const LONG_EPISODE: SignedDuration = SignedDuration::from_secs(30);

/// The quiet time after which a healthy answer ends a long episode. Our own value.
pub const QUIET_AFTER_LONG_EPISODE: SignedDuration = SignedDuration::from_secs(30);

/// Clients notice an answer that takes this long, so it does not show that a stall is over. Our own
/// value.
pub const SLOW_ANSWER: Duration = Duration::from_millis(500);

/// From this many slow requests within [`QUIET_TIME`] on, they are no longer scattered, even if
/// each took less than a second. Sound clusters on laptops logged up to a dozen.
pub const MANY_SLOW_REQUESTS: usize = 20;

/// Like [`MANY_SLOW_REQUESTS`], for requests that took at least [`SLOW_ANSWER`]. Our own value.
pub const MANY_NOTICEABLE_REQUESTS: usize = 6;

/// No time zone is further behind UTC, so a local time is at most this much newer than it looks.
pub const MAX_HOURS_BEHIND_UTC: SignedDuration = SignedDuration::from_hours(12);

/// The longest silence of a running Patroni with its default settings: a cycle begins every 10 s
/// (`loop_wait`), a request is retried for 10 s (`retry_timeout`), and the leader lock that it waits
/// for expires within 30 s (`ttl`).
pub const PATRONI_CYCLE: SignedDuration = SignedDuration::from_secs(50);

/// The longest silence of an API server whose requests fail: it renews two leases every 10 s, and
/// etcd gives up on a request after 7 s.
pub const API_SERVER_QUIET_TIME: SignedDuration = SignedDuration::from_secs(20);

/// The longest silence of an API server in a crash loop: the kubelet waits up to five minutes
/// before a restart, and a start waits 20 s for etcd.
pub const API_SERVER_RESTART_TIME: SignedDuration = SignedDuration::from_mins(6);

/// Shorter failures of an API server come with every election and every restart of etcd. The
/// controllers of Kubernetes give up their leadership after this time (`RenewDeadline`).
pub const MIN_API_SERVER_OUTAGE: SignedDuration = SignedDuration::from_secs(10);

/// Fewer failed requests can be single large ones. In [`MIN_API_SERVER_OUTAGE`] without etcd, the
/// leases and health checks of an idle control plane alone fail more often.
pub const MIN_API_SERVER_FAILURES: u64 = 5;

/// A cluster that was founded longer ago than this is the one that its users expect: they would
/// have missed their data within a working day.
pub const MAX_FOUNDING_AGE: SignedDuration = SignedDuration::from_hours(24);

/// Hosts that boot together start etcd within this time of each other. It is systemd's default
/// limit for the start of a unit (`DefaultTimeoutStartSec`).
pub const FOUNDING_SPREAD: SignedDuration = SignedDuration::from_secs(90);

/// The time from the creation of the folder `member` to the line about the empty start. In between,
/// etcd asks each peer for up to a second (`bootstrapTimeout`), and the journal has whole seconds.
pub const MAX_TIME_TO_FIRST_LINE: SignedDuration = SignedDuration::from_secs(5);
