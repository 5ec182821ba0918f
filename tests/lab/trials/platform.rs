//! How the lab itself stops, starts and configures etcd on each platform, in order to inject faults.

use super::site::Site;
use crate::bare::cluster::Cluster;

/// The manifest of etcd on a node of kubeadm.
pub(super) const MANIFEST: &str = "/etc/kubernetes/manifests/etcd.yaml";

/// The settings of Debian's unit.
pub(super) const ENVIRONMENT_FILE: &str = "/etc/default/etcd";

/// A kubectl that asks the API server of its own host, wherever the kubeconfig points.
pub(super) const KUBECTL: &str = "kubectl --kubeconfig /etc/kubernetes/admin.conf \
    --server https://127.0.0.1:6443 --tls-server-name kubernetes --request-timeout 10s";

/// How etcd is run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Platform {
    /// Processes that the lab starts itself, in the nodes of a `Cluster`.
    Bare,
    /// Debian's package under systemd.
    Systemd,
    /// Static pods on nodes that kubeadm has set up, each with an API server.
    Kubeadm,
    /// A container of Docker.
    Containers,
}

impl Platform {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Bare => "bare",
            Self::Systemd => "systemd",
            Self::Kubeadm => "kubeadm",
            Self::Containers => "containers",
        }
    }

    /// Returns the name of a host.
    pub(super) fn host_name(self, host: usize) -> String {
        match self {
            Self::Bare => Cluster::name(host),
            Self::Kubeadm => format!("cp{}", host + 1),
            Self::Systemd | Self::Containers => format!("db-{}", host + 1),
        }
    }

    /// Returns the paths of a client's CA, certificate and key on a host with TLS.
    pub(super) fn client_files(self) -> [&'static str; 3] {
        if self == Self::Kubeadm {
            [
                "/etc/kubernetes/pki/etcd/ca.crt",
                "/etc/kubernetes/pki/etcd/healthcheck-client.crt",
                "/etc/kubernetes/pki/etcd/healthcheck-client.key",
            ]
        } else {
            ["/etc/etcd/pki/ca.crt", "/etc/etcd/pki/client.crt", "/etc/etcd/pki/client.key"]
        }
    }

    /// Returns the data directory, as the host sees it.
    pub(super) fn data_dir(self) -> &'static str {
        self.choose([
            "/var/lib/etcd/default",
            "/var/lib/etcd",
            "/var/lib/docker/volumes/etcd-data/_data",
        ])
    }

    /// Chooses between the ways of systemd, kubeadm and Docker.
    fn choose(self, [systemd, kubeadm, containers]: [&str; 3]) -> &str {
        match self {
            Self::Bare => panic!("bare processes are managed by their `Cluster`"),
            Self::Systemd => systemd,
            Self::Kubeadm => kubeadm,
            Self::Containers => containers,
        }
    }
}

impl Site {
    /// Stops members in an orderly way, and keeps them stopped.
    pub(super) fn stop(&self, hosts: &[usize]) {
        let script = self.platform.choose([
            "systemctl stop etcd",
            // containerd reports an error if the container ends just as it is killed.
            "systemctl stop kubelet
             end() { crictl ps --name '^etcd$' -q | xargs -r crictl -t 30s stop --timeout 10; }
             end || { sleep 2; end; }",
            "docker stop etcd",
        ]);
        self.on_each(hosts, |host| self.shell(host, script));
    }

    /// Keeps the platform from starting etcd again when it ends, until the next boot.
    pub(super) fn suspend_restarts(&self, host: usize) {
        let script = self.platform.choose([
            r"mkdir -p /run/systemd/system/etcd.service.d
              printf '[Service]\nRestart=no\n' >/run/systemd/system/etcd.service.d/restart.conf
              systemctl daemon-reload",
            "systemctl stop kubelet",
            "docker update --restart no etcd",
        ]);
        self.shell(host, script);
    }

    /// Starts members that `stop` has stopped, without waiting for them.
    pub(super) fn resume(&self, hosts: &[usize]) {
        let script = self.platform.choose([
            "systemctl start --no-block etcd",
            "systemctl start kubelet",
            "docker start etcd",
        ]);
        self.on_each(hosts, |host| self.shell(host, script));
    }

    /// Returns a text that changes whenever etcd ends on a host.
    pub(super) fn last_exit(&self, host: usize) -> String {
        self.ask_last_exit(host).expect("etcd's supervisor answers")
    }

    /// Returns that text, or `None` if etcd's supervisor does not answer.
    pub(super) fn ask_last_exit(&self, host: usize) -> Option<String> {
        let script = self.platform.choose([
            "journalctl -u etcd -o short-precise -g 'Main process exited' -q || true",
            "crictl ps -a --name '^etcd$' --state exited -q | head -n 1",
            // A request would start a stopped daemon through its socket.
            "systemctl -q is-active docker; docker inspect -f '{{.State.FinishedAt}}' etcd",
        ]);
        self.ask(host, script)
    }

    /// Adds a flag to the settings of a member. The flag has no dashes, as `name=db-1`.
    pub(super) fn add_flag(&self, host: usize, flag: &str) {
        let (name, value) = flag.split_once('=').expect("a flag has a value");
        let variable = name.replace('-', "_").to_uppercase();
        let script = match self.platform {
            Platform::Systemd => format!("echo 'ETCD_{variable}={value}' >>{ENVIRONMENT_FILE}"),
            Platform::Kubeadm => {
                format!(r"sed -i 's|^    - --name=.*|&\n    - --{flag}|' {MANIFEST}")
            }
            Platform::Bare | Platform::Containers => panic!("there is no file with the flags"),
        };
        self.shell(host, &script);
    }

    /// Writes a drop-in of etcd's unit, has systemd read it, and returns its path.
    pub(super) fn add_drop_in(&self, host: usize, name: &str, text: &str) -> String {
        let path = format!("/etc/systemd/system/etcd.service.d/{name}");
        self.write(host, &path, text.as_bytes());
        self.shell(host, "systemctl daemon-reload");
        path
    }

    /// Whether nothing on a host is about to start a member that does not run.
    pub(super) fn has_given_up(&self, host: usize) -> bool {
        let is_supervised = self.platform.choose([
            "is active etcd.service || is activating 'etcd*'",
            "is active,activating kubelet.service",
            "is activating docker.service ||
             { is active docker.service && docker ps -q -f 'name=^etcd$' | grep -q .; }",
        ]);
        let script = format!(
            r#"is() {{ systemctl list-units --no-legend --state="$1" "$2" | grep -q .; }}
            ! {{ systemctl list-jobs --no-legend | grep -q '^ *[0-9]' || {is_supervised}; }}"#
        );
        self.ask(host, &script).is_some()
    }

    /// Removes the containers of API servers that have ended, so that the kubelet starts new ones
    /// at once. It would do the same up to five minutes later.
    pub(super) fn end_back_off_of_api_servers(&self) {
        self.try_on_nodes(
            "crictl ps -a --name kube-apiserver --state exited -q | xargs -r crictl rm",
        );
    }

    /// Prepares a reboot. An API server whose etcd has gone would hold it until it is killed.
    pub(super) fn kill_api_servers(&self) {
        self.try_on_nodes(
            "systemctl stop kubelet
             crictl ps --name kube-apiserver -q | xargs -r crictl stop --timeout 0",
        );
    }

    /// Runs a script that only saves time, and so may fail, on each node of kubeadm.
    fn try_on_nodes(&self, script: &str) {
        if self.platform == Platform::Kubeadm {
            self.on_each(&self.all(), |host| self.ask(host, script));
        }
    }

    /// Whether the API server of a host is ready. Other platforms than kubeadm need none.
    pub(super) fn has_ready_clients(&self, host: usize) -> bool {
        let ready = "curl -fsk --max-time 3 https://127.0.0.1:6443/readyz";
        self.platform != Platform::Kubeadm || self.ask(host, ready).is_some()
    }
}
