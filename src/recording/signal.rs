//! The quantities that a recording holds. Their names are stored in bundles and never change.

/// How the values of a signal relate to each other over time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SignalKind {
    /// A total that starts from zero when etcd starts.
    Counter,
    /// A total that the host keeps, and that a restart of etcd need not reset.
    HostCounter,
    /// A current value. Of several samples, the last one counts.
    Gauge,
    /// A current value. Of several samples, the highest one counts.
    Peak,
}

macro_rules! signals {
    ($($(#[$doc:meta])* $variant:ident = $name:literal, $kind:ident;)*) => {
        /// A quantity that is measured over time, as a whole number in the unit that its name gives.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Signal {
            $($(#[$doc])* $variant,)*
        }

        impl Signal {
            /// All signals, in the order of their discriminants.
            pub const ALL: &[Self] = &[$(Self::$variant,)*];

            /// Returns the name in a recording.
            pub fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)*
                }
            }

            /// Returns how the values relate to each other.
            pub fn kind(self) -> SignalKind {
                match self {
                    $(Self::$variant => SignalKind::$kind,)*
                }
            }
        }
    };
}

signals! {
    /// 1 if etcd answered the request for its metrics, else 0.
    Up = "up", Gauge;
    /// The duration of the request for the metrics.
    AnswerMs = "answer_ms", Peak;
    /// The start of the etcd process, in seconds since 1970.
    StartedAt = "started_at", Gauge;
    /// 1 if the member knows a leader.
    HasLeader = "has_leader", Gauge;
    /// 1 if the member is the leader.
    IsLeader = "is_leader", Gauge;
    /// The leader changes that the member saw.
    LeaderChanges = "leader_changes", Counter;
    /// The proposals that wait to be committed.
    ProposalsPending = "proposals_pending", Peak;
    /// The failed proposals.
    ProposalsFailed = "proposals_failed", Counter;
    /// The committed proposals.
    ProposalsCommitted = "proposals_committed", Counter;
    /// The heartbeats that the leader sent late, counted once for each follower.
    LateHeartbeats = "late_heartbeats", Counter;
    /// The requests that took over 100 ms to apply.
    SlowApplies = "slow_applies", Counter;
    /// The read indexes that were slow or failed.
    SlowReadIndexes = "slow_read_indexes", Counter;
    /// The WAL fsyncs.
    Fsyncs = "fsyncs", Counter;
    /// The total duration of the WAL fsyncs.
    FsyncMs = "fsync_ms", Counter;
    /// The WAL fsyncs that took over 8 ms.
    FsyncsOver8Ms = "fsyncs_over_8ms", Counter;
    /// The WAL fsyncs that took over 32 ms.
    FsyncsOver32Ms = "fsyncs_over_32ms", Counter;
    /// The WAL fsyncs that took over 128 ms.
    FsyncsOver128Ms = "fsyncs_over_128ms", Counter;
    /// The WAL fsyncs that took over 512 ms.
    FsyncsOver512Ms = "fsyncs_over_512ms", Counter;
    /// The WAL fsyncs that took over 1024 ms.
    FsyncsOver1024Ms = "fsyncs_over_1024ms", Counter;
    /// The WAL fsyncs that took over 4096 ms.
    FsyncsOver4096Ms = "fsyncs_over_4096ms", Counter;
    /// The backend commits.
    Commits = "commits", Counter;
    /// The total duration of the backend commits.
    CommitMs = "commit_ms", Counter;
    /// The backend commits that took over 8 ms.
    CommitsOver8Ms = "commits_over_8ms", Counter;
    /// The backend commits that took over 32 ms.
    CommitsOver32Ms = "commits_over_32ms", Counter;
    /// The backend commits that took over 128 ms.
    CommitsOver128Ms = "commits_over_128ms", Counter;
    /// The backend commits that took over 512 ms.
    CommitsOver512Ms = "commits_over_512ms", Counter;
    /// The backend commits that took over 1024 ms.
    CommitsOver1024Ms = "commits_over_1024ms", Counter;
    /// The backend commits that took over 4096 ms.
    CommitsOver4096Ms = "commits_over_4096ms", Counter;
    /// The probes of all peers.
    RoundTrips = "round_trips", Counter;
    /// The total duration of the probes.
    RoundTripMicros = "round_trip_us", Counter;
    /// The peers to which the member is connected.
    ActivePeers = "active_peers", Gauge;
    /// The lost connections to peers.
    PeerDisconnects = "peer_disconnects", Counter;
    /// The messages that could not be sent to peers.
    PeerSendFailures = "peer_send_failures", Counter;
    /// The reads of keys and of ranges of keys.
    Ranges = "ranges", Counter;
    /// The writes of keys.
    Puts = "puts", Counter;
    /// The traffic to clients.
    ClientKibSent = "client_kib_sent", Counter;
    /// The traffic from clients.
    ClientKibReceived = "client_kib_received", Counter;
    /// The total duration of the compactions of the database.
    CompactionMs = "compaction_ms", Counter;
    /// The total duration of the defragmentations.
    DefragMs = "defrag_ms", Counter;
    /// The current revision.
    Revision = "revision", Gauge;
    /// The revision of the last compaction.
    CompactRevision = "compact_revision", Gauge;
    /// The size of the database file.
    DbKib = "db_kib", Gauge;
    /// The part of the database file that is in use.
    DbInUseKib = "db_in_use_kib", Gauge;
    /// The quota of the database.
    QuotaKib = "quota_kib", Gauge;
    /// The resident memory of etcd.
    MemoryMib = "memory_mib", Gauge;
    /// The open file descriptors of etcd.
    OpenFiles = "open_files", Gauge;
    /// The CPU time of etcd.
    EtcdCpuMs = "etcd_cpu_ms", Counter;
    /// The time for which etcd's threads were ready to run but had no CPU, summed over the threads.
    EtcdCpuWaitMs = "etcd_cpu_wait_ms", HostCounter;
    /// The time for which its CPU limit stopped etcd.
    EtcdThrottledMs = "etcd_throttled_ms", HostCounter;
    /// 1 if the process was stopped by a signal, a debugger or a frozen cgroup.
    EtcdPaused = "etcd_paused", Peak;
    /// 1 if the host has a process of this member, and 0 if it is known to have none.
    EtcdRuns = "etcd_runs", Gauge;
    /// How late the recorder woke up. A paused or starved host delays it too.
    WakeDelayMs = "wake_delay_ms", Peak;
    /// The time of all CPUs of the host, including idle time.
    CpuTotalMs = "cpu_total_ms", HostCounter;
    /// The CPU time that was not idle, stolen or spent waiting for I/O.
    CpuBusyMs = "cpu_busy_ms", HostCounter;
    /// The CPU time that the hypervisor gave to other machines.
    CpuStealMs = "cpu_steal_ms", HostCounter;
    /// The time in which some task waited for a CPU.
    CpuPressureMs = "cpu_pressure_ms", HostCounter;
    /// The time in which some task waited for I/O.
    IoPressureMs = "io_pressure_ms", HostCounter;
    /// The time in which some task waited for memory.
    MemoryPressureMs = "memory_pressure_ms", HostCounter;
    /// The pages that were swapped in or out.
    SwappedPages = "swapped_pages", HostCounter;
    /// The reads from etcd's disk, or from the busiest disk if etcd's is unknown.
    DiskKibRead = "disk_kib_read", HostCounter;
    /// The writes to that disk.
    DiskKibWritten = "disk_kib_written", HostCounter;
    /// The time in which that disk had requests.
    DiskBusyMs = "disk_busy_ms", HostCounter;
    /// The free space in the file system of the data directory.
    DiskFreeMib = "disk_free_mib", Gauge;
    /// The TCP segments that the host sent again.
    Retransmissions = "retransmissions", HostCounter;
}

impl Signal {
    /// The number of signals.
    pub const COUNT: usize = Self::ALL.len();

    /// Returns the signal of a name. A later release may record signals that this one does not know.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|signal| signal.name() == name)
    }
}
