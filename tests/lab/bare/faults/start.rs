//! Faults that keep a member from starting or from reaching its peers. Each function restarts a
//! member with the fault.

use std::{
    net::Ipv4Addr,
    sync::{Arc, mpsc::channel},
    time::Duration,
};

use crate::bare::{
    cluster::Cluster,
    faults::FaultGuard,
    task::Task,
    tls::{EXPIRED, FUTURE, GOOD},
};

/// Ends a member, applies `change` to its command line, and starts it.
fn restarted(cluster: &mut Cluster, member_index: usize, change: impl FnOnce(&mut Vec<String>)) {
    let unit = &mut cluster.members[member_index].unit;
    unit.stop();
    change(&mut unit.argv);
    unit.start();
}

/// Waits for a member to exit after a failed start.
fn must_fail(cluster: &mut Cluster, member_index: usize) {
    assert!(
        cluster.members[member_index].unit.await_end(Duration::from_secs(30)),
        "etcd should have failed to start"
    );
}

/// Restarts a member with a setting that makes the start fail.
pub(crate) fn wrong_value(
    cluster: &mut Cluster,
    member_index: usize,
    flag: &str,
    value: &str,
) -> String {
    let unit = &mut cluster.members[member_index].unit;
    unit.stop();
    unit.set(flag, value);
    unit.start();
    must_fail(cluster, member_index);
    format!("{} was restarted with --{flag}={value}", cluster.members[member_index].node.name())
}

/// Restarts a member with a changed setting that etcd accepts.
pub(crate) fn other_value(
    cluster: &mut Cluster,
    member_index: usize,
    flag: &str,
    value: &str,
) -> String {
    let unit = &mut cluster.members[member_index].unit;
    unit.stop();
    unit.set(flag, value);
    unit.start();
    format!("{} was restarted with --{flag}={value}", cluster.members[member_index].node.name())
}

/// Restarts a member with an unknown flag.
pub(crate) fn wrong_flag(cluster: &mut Cluster, member_index: usize, flag: &str) -> String {
    restarted(cluster, member_index, |argv| argv.push(flag.to_owned()));
    must_fail(cluster, member_index);
    format!("{} was restarted with the flag {flag}", cluster.members[member_index].node.name())
}

/// Restarts a member while another server holds the client port, until the result is dropped.
pub(crate) fn taken_port(cluster: &mut Cluster, member_index: usize) -> (String, FaultGuard) {
    let member = &mut cluster.members[member_index];
    member.unit.stop();
    let server = "$| = 1; my $s = IO::Socket::INET->new(LocalAddr => '0.0.0.0:2379', Listen => 5, ReuseAddr => 1) or die $!; \
                  print \"listening\\n\"; while (my $c = $s->accept) { close $c }";
    let argv = ["perl", "-MIO::Socket::INET", "-e", server];
    let (listening_sender, listening) = channel();
    let on_line = move |_, _, line: &str| {
        if line.contains("listening") {
            listening_sender.send(()).unwrap_or_default();
        }
    };
    let task = Task::start(&member.node, &argv, &[], Box::new(on_line), Box::new(|_| {}));
    listening.recv_timeout(Duration::from_secs(20)).expect("another server listens");
    member.unit.start();
    must_fail(cluster, member_index);
    let description = format!(
        "{} was restarted while another server listened on port 2379",
        cluster.members[member_index].node.name()
    );
    (description, Box::new(task))
}

/// Restarts a member with a low limit of open files. etcd reserves 150 and does not start with that
/// many or fewer.
pub(crate) fn few_files(cluster: &mut Cluster, member_index: usize, limit: u32) -> String {
    restarted(cluster, member_index, |argv| {
        argv.splice(0..0, ["prlimit".to_owned(), format!("--nofile={limit}")]);
    });
    must_fail(cluster, member_index);
    format!(
        "{} was restarted with a limit of {limit} open files",
        cluster.members[member_index].node.name()
    )
}

/// Restarts a member as a user without access to the data directory.
pub(crate) fn other_user(cluster: &mut Cluster, member_index: usize) -> String {
    restarted(cluster, member_index, |argv| {
        argv.splice(
            0..0,
            ["setpriv", "--reuid=64055", "--regid=64055", "--clear-groups"].map(str::to_owned),
        );
    });
    must_fail(cluster, member_index);
    format!(
        "{} was restarted as the user 64055, while its data directory belongs to root, mode 0700",
        cluster.members[member_index].node.name()
    )
}

/// Restarts a member with an older version of etcd.
pub(crate) fn older_version(cluster: &mut Cluster, member_index: usize, version: &str) -> String {
    cluster.members[member_index].unit.stop();
    cluster.replace_binaries(member_index, version);
    cluster.members[member_index].unit.start();
    format!("{} was restarted with etcd {version}", cluster.members[member_index].node.name())
}

/// Starts a second etcd on the data directory of a running member. It logs to the same journal
/// until the result is dropped.
pub(crate) fn second_process(cluster: &mut Cluster, member_index: usize) -> (String, FaultGuard) {
    let node = Arc::clone(&cluster.members[member_index].node);
    let by_hand = [
        "etcd",
        "--name=by-hand",
        "--data-dir=/var/lib/etcd",
        "--listen-client-urls=http://127.0.0.1:12379",
        "--advertise-client-urls=http://127.0.0.1:12379",
        "--listen-peer-urls=http://127.0.0.1:12380",
    ];
    let journal = Arc::clone(&node);
    let on_line = move |at_us, pid, line: &str| journal.journal().printed(at_us, pid, line);
    let task = Task::start(&node, &by_hand, &[], Box::new(on_line), Box::new(|_| {}));
    (
        format!(
            "a second etcd was started by hand on {}'s data directory; its log goes to the same journal",
            node.name()
        ),
        Box::new(task),
    )
}

/// Restarts a member with an expired certificate.
pub(crate) fn expired_certificate(cluster: &mut Cluster, member_index: usize) -> String {
    cluster.recertify(member_index, false, EXPIRED);
    restarted(cluster, member_index, |_| {});
    format!(
        "{} was restarted with a certificate that had expired the day before",
        cluster.members[member_index].node.name()
    )
}

/// Restarts a member with a certificate from a CA that the others do not trust.
pub(crate) fn foreign_certificate(cluster: &mut Cluster, member_index: usize) -> String {
    cluster.recertify(member_index, true, GOOD);
    restarted(cluster, member_index, |_| {});
    format!(
        "{} was restarted with a certificate of another authority",
        cluster.members[member_index].node.name()
    )
}

/// Restarts a member with a certificate that becomes valid tomorrow.
pub(crate) fn future_certificate(cluster: &mut Cluster, member_index: usize) -> String {
    cluster.recertify(member_index, false, FUTURE);
    restarted(cluster, member_index, |_| {});
    format!(
        "{} was restarted with a certificate that is valid from the next day on",
        cluster.members[member_index].node.name()
    )
}

/// Restarts a member with a peer certificate for another host.
pub(crate) fn mistaken_certificate(cluster: &mut Cluster, member_index: usize) -> String {
    let unit = &mut cluster.members[member_index].unit;
    unit.stop();
    unit.set("peer-cert-file", "/etc/etcd/pki/peer.crt");
    unit.set("peer-key-file", "/etc/etcd/pki/peer.key");
    cluster.certify_as_other_host(member_index, "etcd-old", Ipv4Addr::new(10, 1, 2, 3));
    cluster.members[member_index].unit.start();
    format!(
        "{} was restarted with a peer certificate for 10.1.2.3 and etcd-old",
        cluster.members[member_index].node.name()
    )
}

/// Restarts a member with a private key that does not match its certificate.
pub(crate) fn foreign_key(cluster: &mut Cluster, member_index: usize) -> String {
    let unit = &mut cluster.members[member_index].unit;
    unit.stop();
    unit.set("peer-key-file", "/etc/etcd/pki/peer.key");
    cluster.certify_as_other_host(member_index, "etcd-old", Ipv4Addr::new(10, 1, 2, 3));
    cluster.members[member_index].unit.start();
    must_fail(cluster, member_index);
    format!(
        "{} was restarted with the private key of another certificate for peers",
        cluster.members[member_index].node.name()
    )
}

/// Restarts a member with a plain-text peer port while the others use TLS.
pub(crate) fn plain_peer(cluster: &mut Cluster, member_index: usize) -> String {
    let plain = cluster.peer_url(member_index).replace("https:", "http:");
    other_value(cluster, member_index, "listen-peer-urls", &plain)
}
