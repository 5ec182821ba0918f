//! The names that `explain` of commit f56c656b takes. Those in one text are separated by spaces.

/// The codes of diagnoses, which `rules` lists too.
pub(crate) const CODES: &str = "\
    backup.no-hash backup.restorable backup.stale backup.unusable client.auth client.compacted \
    client.lease client.lock-held client.proxy clock.skew cluster.fragile config.data-dir-locked \
    config.heartbeat config.invalid config.permission config.port-in-use config.thread-limit \
    cpu.starvation data.inconsistent data.lost db.contents db.corrupt db.defrag-stall db.filling \
    db.fragmented db.no-compaction db.quota-exceeded db.quota-near disk.filling disk.full \
    disk.io-error disk.no-dir-sync disk.slow-commit disk.slow-fsync dns.failure fd.exhausted \
    fd.near-limit leader.flapping load.auth-bcrypt load.expensive-requests load.large-request \
    load.too-many-requests mem.oom member.down member.lagging member.mismatch member.removed \
    net.corruption net.latency net.partition quorum.lost recovery.conflict recovery.rebuild \
    recovery.replace recovery.start snap.corrupt snap.missing tls.bad-cert tls.expired \
    tls.expiring tls.not-yet-valid tls.plaintext version.known-bug version.skew wal.corrupt \
    wal.missing";

/// Prometheus alerts, and the codes that explain them.
pub(crate) const ALERTS: &[(&str, &str)] = &[
    ("etcdDatabaseHighFragmentationRatio", "db.fragmented"),
    ("etcdDatabaseQuotaLowSpace", "db.quota-exceeded"),
    ("etcdBackendQuotaLowSpace", "db.quota-exceeded"),
    ("etcdExcessiveDatabaseGrowth", "db.quota-near"),
    ("etcdHighCommitDurations", "disk.slow-commit"),
    ("etcdHighFsyncDurations", "disk.slow-fsync"),
    ("etcdHighNumberOfOpenFiles", "fd.exhausted"),
    ("FdExhaustionClose", "fd.exhausted"),
    ("etcdHighNumberOfLeaderChanges", "leader.flapping"),
    ("etcdGRPCRequestsSlow", "load.expensive-requests"),
    ("etcdHTTPRequestsSlow", "load.expensive-requests"),
    ("etcdMembersDown", "member.down"),
    ("etcdMemberCommunicationSlow", "net.latency"),
    ("etcdInsufficientMembers", "quorum.lost"),
    ("etcdNoLeader", "quorum.lost"),
    ("etcdHighNumberOfFailedProposals", "quorum.lost"),
    ("etcdHighNumberOfFailedGRPCRequests", "quorum.lost"),
    ("etcdHighNumberOfFailedHTTPRequests", "quorum.lost"),
];

/// The repair procedures.
pub(crate) const PROCEDURES: &str = "\
    replace-member restore-backup recover-from-member free-quota renew-certificates \
    stop-and-start";

/// The values of `--platform`.
pub(crate) const PLATFORMS: &str = "\
    kind minikube openshift openshift3 rke2 k3s rke1 talos k0s kops kubespray kubeadm etcd-druid \
    kamaji vcluster apisix bitnami etcd-operator etcd-operator-coreos cilium-clustermesh \
    calico-etcd tidb-pd patroni microk8s coreos-etcd-member coreos-etcd2 kubernetes-pods \
    systemd-fedora systemd-debian rancher-container docker-compose podman docker unmanaged \
    systemd";
