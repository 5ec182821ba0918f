//! The filters for the output of programs other than etcd. A line is kept if it contains one of the
//! filter's strings.

use memchr::memmem;

/// The filters by the name that the option `about` gives.
pub(in crate::collect) const LINE_FILTERS: &[(&str, &[&str])] = &[
    ("etcd", ABOUT_ETCD),
    ("system", SYSLOG),
    ("server", API_SERVER),
    ("exits", NODE_EXITS),
    ("patroni", PATRONI),
    ("resources", API_SERVER_SERIES),
];

/// Marks of lines that quote a command or its output. No filter keeps them: a password that is a
/// plain argument cannot be told from other words. The runs of jobs have rows of their own.
pub(in crate::collect) const QUOTED_COMMANDS: &[&str] = &[
    // The cron daemons, under any tag.
    ") CMD (",
    ") CMDEND (",
    ") CMDOUT (",
    ") END (",
    "CRON[",
    "CROND[",
    " cron[",
    " crond[",
    " crond:",
    // sudo, the audit log and Ansible.
    "COMMAND=",
    " argc=",
    " proctitle=",
    " Invoked with ",
    // The description of a unit from systemd-run is its command.
    ": Starting /",
    ": Started /",
    ": Stopping /",
    ": Stopped /",
    ": Finished /",
    ": Failed to start /",
    ".service - /",
    ".scope - /",
];

/// The words behind which an error repeats a part of a settings file, with whatever secrets it has.
/// The script puts them into basic regular expressions as they are.
pub(in crate::collect) const QUOTED_SETTINGS: &[&str] = &[
    // Docker, for an option that is both a flag and in daemon.json.
    ": (from flag",
    // The decoders of Kubernetes.
    "' is missing in",
    ", error found in",
    "strict decoder error for",
];

/// Lines about etcd, including the kubelet's lines about its container.
const ABOUT_ETCD: &[&str] = &["etcd", ":2379", ":2380"];

/// Lines from or about etcd, and those of the kernel and systemd.
const SYSLOG: &[&str] = &["etcd", ":2379", ":2380", "kernel", "systemd"];

/// An API server's lines about etcd, its starts, and its fatal errors, which often do not name etcd.
const API_SERVER: &[&str] = &[
    "etcd",
    ":2379",
    ":2380",
    "] Version: v",
    "Serving securely",
    "command failed",
    // klog's fatal level and the month, behind the prefix of a CRI log, the journal or Docker.
    " F F0",
    " F F1",
    "]: F0",
    "]: F1",
    "\"log\":\"F0",
    "\"log\":\"F1",
    " F Error: ",
    "]: Error: ",
    "\"log\":\"Error: ",
];

/// The fatal errors of the kubelet, containerd, CRI-O and Docker, which do not name etcd.
const NODE_EXITS: &[&str] = &[
    "] \"command failed\"",
    "Failed to run kubelet",
    "Failed to load kubelet config",
    "Failed to parse kubelet flag",
    "Failed to start ContainerManager",
    "Failed to start cAdvisor",
    "]: F0",
    "]: F1",
    "]: Error: ",
    "]: containerd: ",
    "]: unable to configure the Docker daemon",
    "]: failed to start daemon",
    "]: Error starting daemon",
    "level=fatal",
    "failed to load plugin io.containerd.grpc.v1.cri",
];

/// Patroni's decisions and its errors about etcd. PostgreSQL may log statements to the same place,
/// so a single word such as "leader" would let the customer's data through.
const PATRONI: &[&str] = &[
    "Lock owner: ",
    "no action. ",
    "emoting self",
    "emoted self",
    "romoted self",
    "leader lock",
    "leader key",
    "session lock",
    "with DCS",
    "DCS is not",
    "failsafe mode",
    "Loop time exceeded",
    "etcd server",
    "Etcd is not",
    "EtcdException",
    "EtcdConnectionFailed",
    "patroni.dcs.etcd",
    "etcdserver: ",
    "Request to server http",
    "Failed to get list of machines",
    "waiting on etcd",
    "watchprefix failed",
    "following a different leader",
    "following new leader",
    "as a secondary",
    "manual failover: ",
    "switchover: ",
    "PAUSE: ",
];

/// The series of an API server that count objects, requests to etcd and bytes by resource. All of
/// its metrics take about 2 MB.
const API_SERVER_SERIES: &[&str] = &[
    "apiserver_storage_objects{",
    "apiserver_resource_objects{",
    "apiserver_resource_size_estimate_bytes{",
    "etcd_object_counts{",
    "etcd_requests_total{",
    "etcd_request_errors_total{",
    "etcd_request_duration_seconds_count{",
    "apiserver_request_body_size_bytes_sum{",
    "apiserver_response_sizes_sum{",
    "apiserver_storage_list_fetched_objects_total{",
    "process_start_time_seconds ",
];

/// Removes the text behind any of [`QUOTED_SETTINGS`]. The kubelet's closing `path` stays, because
/// it names the file to mend.
pub(in crate::collect) fn remove_quoted_settings(line: &mut Vec<u8>) {
    const PATH: &[u8] = b"\" path=\"";
    for mark in QUOTED_SETTINGS {
        let Some(at) = memmem::find(line, mark.as_bytes()) else { continue };
        let rest = line.split_off(at + mark.len());
        let is_last_field = |field: &&[u8]| {
            let value = field.strip_prefix(PATH).and_then(|value| value.strip_suffix(b"\""));
            value.is_some_and(|value| !value.contains(&b'"'))
        };
        let path = memmem::rfind(&rest, PATH).and_then(|at| rest.get(at..)).filter(is_last_field);
        line.extend_from_slice(b" [value removed]");
        line.extend_from_slice(path.unwrap_or_default());
    }
}
