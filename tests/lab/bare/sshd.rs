//! Real sshd servers in the nodes, for `collect --ssh`.

use std::sync::Arc;

use super::{cluster::Cluster, node::Node, task::Task};

/// Creates sshd's privilege separation user and the folders that it needs.
const SSHD_NEEDS: &str = "echo 'sshd:x:100:65534::/run/sshd:/usr/sbin/nologin' >>/etc/passwd; mkdir -p /run/sshd /etc/ssh /root/.ssh";

/// Extra sshd settings for a normal host.
pub(crate) const USUAL: &str = "Banner /etc/issue.net";

/// Makes a key pair without a passphrase.
pub(crate) fn generate(node: &Node, path: &str) {
    node.must(&["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path]);
}

/// Starts an sshd with a new host key that accepts one user key. Returns the server and its public
/// key.
pub(crate) fn serve(node: &Arc<Node>, user_key: &str, more: &str) -> (Task, String) {
    node.shell(SSHD_NEEDS);
    generate(node, "/etc/ssh/host_key");
    node.write("/etc/issue.net", b"All use of this host is logged.\n");
    node.write("/root/.ssh/authorized_keys", user_key.as_bytes());
    node.shell("chmod 0700 /root/.ssh; chmod 0600 /root/.ssh/authorized_keys");
    let address = node.address();
    let settings = format!(
        "ListenAddress {address}\nHostKey /etc/ssh/host_key\nPidFile none\nUsePAM no\nPasswordAuthentication no\nPermitRootLogin prohibit-password\n{more}\n"
    );
    node.write("/etc/ssh/sshd_config", settings.as_bytes());
    let argv = ["/usr/sbin/sshd", "-D", "-e", "-f", "/etc/ssh/sshd_config"];
    let task = Task::start(node, &argv, &[], Box::new(|_, _, _| {}), Box::new(|_| {}));
    let key = node.shell("cut -d ' ' -f 1,2 /etc/ssh/host_key.pub");
    (task, key.trim().to_owned())
}

/// Waits until a port of the node takes connections.
pub(crate) fn await_port(from: &Node, node: &Node) {
    let look = format!(
        "until ssh-keyscan -T 2 {} 2>/dev/null | grep -q ssh; do sleep 0.1; done",
        node.address()
    );
    from.shell(&look);
}

/// Lets root of one node log in to all members by address, until the servers are dropped.
pub(crate) fn admit(cluster: &Cluster, from: &Node) -> Vec<Task> {
    from.shell("mkdir -p -m 0700 /root/.ssh");
    generate(from, "/root/.ssh/id_ed25519");
    let user_key = from.shell("cat /root/.ssh/id_ed25519.pub");
    let (mut servers, mut known) = (Vec::new(), Vec::new());
    for member in &cluster.members {
        let (server, key) = serve(&member.node, &user_key, USUAL);
        await_port(from, &member.node);
        servers.push(server);
        known.push(format!("{},{} {key}\n", member.node.name(), member.node.address()));
    }
    from.write("/root/.ssh/known_hosts", known.concat().as_bytes());
    servers
}
