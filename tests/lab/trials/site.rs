//! The hosts of a trial, and how the lab runs commands on them and beside them.

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::{self, Output},
    sync::Arc,
    thread,
    time::Duration,
};

use tempfile::TempDir;

use super::platform::Platform;
use crate::{
    bare::{
        PROGRAM, bring_program,
        cluster::{Cluster, DATA},
        node::Node,
    },
    base::{
        program::{self, describe_output},
        store::{programs, store},
    },
};

const HOSTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/lab/hosts/hosts");

/// The limit for one of the lab's own commands.
const COMMAND_LIMIT: Duration = Duration::from_secs(120);

/// The first site of a kind also builds its systems and its cluster.
const HOSTS_LIMIT: Duration = Duration::from_secs(1800);

/// The names of the copies of a client's CA, certificate and key.
const CLIENT_FILES: [&str; 3] = ["ca.crt", "client.crt", "client.key"];

/// A host of a site.
pub(super) struct Host {
    pub(super) name: String,
    pub(super) address: String,
    /// The words before a program that runs on the host.
    enter: Vec<String>,
}

/// The hosts of one cluster. Real hosts end when this value is dropped.
pub(super) struct Site {
    pub(super) platform: Platform,
    pub(super) version: &'static str,
    /// The members' hosts come first.
    pub(super) hosts: Vec<Host>,
    pub(super) members: usize,
    /// The nodes of bare processes, whose journals the lab has to store.
    nodes: Vec<Arc<Node>>,
    /// The members' data directory, as their hosts see it.
    pub(super) data_dir: &'static str,
    /// The words before a program of this machine that runs in the site's network.
    outside: Vec<String>,
    pub(super) has_tls: bool,
    /// Whether the members advertise their hosts' names in place of addresses.
    pub(super) has_names: bool,
    /// `root:PASSWORD`, if the cluster was set up with authentication.
    pub(super) login: Option<String>,
    scratch: TempDir,
}

fn owned(words: &[&str]) -> Vec<String> {
    words.iter().map(|word| (*word).to_owned()).collect()
}

fn joined<'a>(prefix: &'a [String], argv: &[&'a str]) -> Vec<&'a str> {
    prefix.iter().map(String::as_str).chain(argv.iter().copied()).collect()
}

/// Returns the standard output of a command that must have succeeded.
fn stdout_of(script: &str, output: &Output) -> String {
    assert!(output.status.success(), "{}", describe_output(&[script], output));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

impl Site {
    /// Starts real hosts, and waits until their cluster is healthy. `flags` are those of `hosts up`.
    pub(super) fn up(
        platform: Platform,
        members: usize,
        version: &'static str,
        flags: &[&str],
    ) -> Self {
        let scratch = TempDir::new().expect("a folder for the site can be made");
        let folder = scratch.path().join("site").display().to_string();
        let is_data_at_mount = platform == Platform::Containers && flags.contains(&"--data-disks");
        let mut site = Self {
            platform,
            version,
            hosts: Vec::new(),
            members,
            nodes: Vec::new(),
            data_dir: if is_data_at_mount { "/var/lib/etcd" } else { platform.data_dir() },
            outside: owned(&[HOSTS, "outside", &folder]),
            has_tls: platform == Platform::Kubeadm || flags.contains(&"--tls"),
            has_names: flags.contains(&"--names"),
            login: None,
            scratch,
        };
        let (members, owner) = (members.to_string(), process::id().to_string());
        let program = program::under_trial().display().to_string();
        let cluster = ["--platform", platform.name(), "--members", &members, "--etcd", version];
        site.control(
            "up",
            &[&cluster[..], &["--program", &program, "--owner", &owner], flags].concat(),
        );
        let list = fs::read_to_string(format!("{folder}/hosts")).expect("a site lists its hosts");
        let host = |(name, address): (&str, &str)| Host {
            name: name.to_owned(),
            address: address.to_owned(),
            enter: owned(&[HOSTS, "on", &folder, name]),
        };
        site.hosts = list.lines().filter_map(|line| line.split_once(' ')).map(host).collect();
        let login = fs::read_to_string(format!("{folder}/login")).ok();
        site.login = login.map(|line| line.trim_end().to_owned());
        site.copy_client_files();
        if site.has_tls && site.login.is_some() {
            site.remove_common_name();
        }
        site
    }

    /// Describes a cluster of bare processes and some further nodes, and gives them the program.
    pub(super) fn of_cluster(cluster: &Cluster, others: &[&Arc<Node>]) -> Self {
        let members = cluster.members.iter().map(|member| &member.node);
        let nodes: Vec<Arc<Node>> = members.chain(others.iter().copied()).cloned().collect();
        let host = |node: &Arc<Node>| {
            bring_program(node);
            node.shell(&format!("ln -sf {PROGRAM} /usr/local/bin/"));
            let (name, address) = (node.name().to_owned(), node.address().to_string());
            Host { name, address, enter: owned(&node.inside(&[])) }
        };
        let client = cluster.client();
        let site = Self {
            platform: Platform::Bare,
            version: cluster.plan().version,
            hosts: nodes.iter().map(host).collect(),
            members: cluster.members.len(),
            nodes,
            data_dir: DATA,
            outside: owned(&["nsenter", "--target", client.first_process(), "--net", "--"]),
            has_tls: cluster.plan().tls,
            has_names: false,
            login: None,
            scratch: TempDir::new().expect("a folder for the site can be made"),
        };
        // Each flag of curl is followed by its file.
        for (path, name) in cluster.curl_tls().iter().skip(1).step_by(2).zip(CLIENT_FILES) {
            fs::copy(client.path(path), site.scratch(name)).expect("a file can be copied");
        }
        site
    }

    /// Makes the journals of bare processes readable. Real hosts have journald for that.
    pub(super) fn store_journals(&self) {
        self.nodes.iter().for_each(|node| node.store_journal());
    }

    /// Copies a client's files from the first host, before a fault can spoil them.
    fn copy_client_files(&self) {
        let files = self.platform.client_files().into_iter().zip(CLIENT_FILES);
        for (path, name) in files.filter(|_| self.has_tls) {
            fs::write(self.scratch(name), self.read(0, path)).expect("a file can be copied");
        }
    }

    /// Signs the lab's client certificate anew without a common name. With authentication, etcd's
    /// gateway refuses a certificate that has one.
    fn remove_common_name(&self) {
        let key = self.read(0, "/etc/etcd/pki/ca.key");
        fs::write(self.scratch("ca.key"), key).expect("a file can be copied");
        let script = "openssl req -x509 -key client.key -subj /O=shop -CA ca.crt -CAkey ca.key \
            -addext basicConstraints=critical,CA:FALSE -out client.crt";
        stdout_of(script, &self.outside(script));
    }

    /// Runs a verb of `tests/lab/hosts/hosts` on this site.
    pub(super) fn control(&self, verb: &str, arguments: &[&str]) {
        let output = self.run_hosts(verb, arguments);
        stdout_of(&format!("hosts {verb} {}", arguments.join(" ")), &output);
    }

    fn run_hosts(&self, verb: &str, arguments: &[&str]) -> Output {
        let (folder, store) = (self.scratch("site"), store());
        let (folder, store) = (folder.to_string_lossy(), store.to_string_lossy());
        // Building the hosts takes the caller's tools and mirrors.
        let inherited: Vec<(String, String)> = env::vars().collect();
        let inherited = inherited.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        let environment: Vec<_> = inherited.chain([("ETCD_TRIAGE_LAB_STORE", &*store)]).collect();
        let argv = [&[HOSTS, verb, &folder], arguments].concat();
        program::run(&argv, &environment, Vec::new(), HOSTS_LIMIT)
    }

    /// Switches the power of some hosts: `reboot`, `power-off` or `power-on`.
    pub(super) fn power(&self, verb: &str, hosts: &[usize]) {
        self.control(verb, &self.names(hosts));
    }

    /// Returns the indexes of all hosts with a member.
    pub(super) fn all(&self) -> Vec<usize> {
        (0..self.members).collect()
    }

    pub(super) fn names(&self, hosts: &[usize]) -> Vec<&str> {
        hosts.iter().map(|host| self.hosts[*host].name.as_str()).collect()
    }

    /// Does something for several hosts at the same time.
    pub(super) fn on_each<T: Send>(
        &self,
        hosts: &[usize],
        work: impl Fn(usize) -> T + Sync,
    ) -> Vec<T> {
        thread::scope(|scope| {
            let work = &work;
            let threads: Vec<_> =
                hosts.iter().map(|host| scope.spawn(move || work(*host))).collect();
            let ended = threads.into_iter().map(thread::ScopedJoinHandle::join);
            ended.map(|ended| ended.unwrap_or_else(|why| std::panic::resume_unwind(why))).collect()
        })
    }

    /// Returns the path of a file that is removed with the site.
    pub(super) fn scratch(&self, name: &str) -> PathBuf {
        self.scratch.path().join(name)
    }

    /// Returns the command that runs a program on a host.
    pub(super) fn inside_argv<'a>(&'a self, host: usize, argv: &[&'a str]) -> Vec<&'a str> {
        joined(&self.hosts[host].enter, argv)
    }

    /// Returns the command that runs a program of this machine in the site's network.
    pub(super) fn outside_argv<'a>(&'a self, argv: &[&'a str]) -> Vec<&'a str> {
        joined(&self.outside, argv)
    }

    /// Runs a script on a host, with some input. The first command that fails ends it.
    pub(super) fn feed(&self, host: usize, script: &str, input: &[u8]) -> Output {
        let argv = self.inside_argv(host, &["bash", "-ec", script]);
        program::run(&argv, &[], input.to_vec(), COMMAND_LIMIT)
    }

    /// Runs a script on a host, and returns its output if it succeeds.
    pub(super) fn ask(&self, host: usize, script: &str) -> Option<String> {
        let output = self.feed(host, script, &[]);
        output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// Runs a script on a host that must succeed.
    pub(super) fn shell(&self, host: usize, script: &str) -> String {
        stdout_of(script, &self.feed(host, script, &[]))
    }

    pub(super) fn read(&self, host: usize, path: &str) -> Vec<u8> {
        let script = format!("cat '{path}'");
        let output = self.feed(host, &script, &[]);
        stdout_of(&script, &output);
        output.stdout
    }

    pub(super) fn write(&self, host: usize, path: &str, content: &[u8]) {
        let folder = Path::new(path).parent().unwrap_or(Path::new("/")).display();
        let script = format!("mkdir -p '{folder}'; cat >'{path}'");
        stdout_of(&script, &self.feed(host, &script, content));
    }

    /// Runs a script of this machine in the site's network, in the scratch folder. The programs of
    /// the cluster's version of etcd are in its path.
    pub(super) fn outside(&self, script: &str) -> Output {
        let (programs, scratch) = (programs(self.version), self.scratch(""));
        let (programs, scratch) = (programs.display(), scratch.display());
        let script =
            format!("cd '{scratch}'; export PATH='{programs}':$PATH ETCDCTL_API=3; {script}");
        program::run(&self.outside_argv(&["bash", "-ec", &script]), &[], Vec::new(), COMMAND_LIMIT)
    }

    /// Returns the paths of the CA, the certificate and the key of the lab's clients.
    pub(super) fn client_files(&self) -> Option<[PathBuf; 3]> {
        self.has_tls.then(|| CLIENT_FILES.map(|name| self.scratch(name)))
    }

    /// Returns `USER:PASSWORD` for the lab's own clients. It costs etcd less than root's login.
    pub(super) fn client_login(&self) -> Option<String> {
        let line = fs::read_to_string(self.scratch("site/client-login")).ok()?;
        Some(line.trim_end().to_owned())
    }

    /// Returns the flags with which etcdctl and curl, outside, show those files.
    pub(super) fn tls_flags(&self) -> &'static str {
        if self.has_tls { "--cacert ca.crt --cert client.crt --key client.key" } else { "" }
    }

    /// Returns a URL of a member with its address, because only the hosts know each other's names.
    pub(super) fn url(&self, host: usize, port: u16) -> String {
        self.url_at(&self.hosts[host].address, port)
    }

    /// Returns a URL of a member as its settings and the member list have it.
    pub(super) fn advertised_url(&self, host: usize, port: u16) -> String {
        let Host { name, address, .. } = &self.hosts[host];
        self.url_at(if self.has_names { name } else { address }, port)
    }

    fn url_at(&self, host: &str, port: u16) -> String {
        let scheme = if self.has_tls { "https" } else { "http" };
        format!("{scheme}://{host}:{port}")
    }

    /// Returns the command line with which etcdctl, outside, asks one member.
    pub(super) fn etcdctl(&self, host: usize) -> String {
        let (url, tls) = (self.url(host, 2379), self.tls_flags());
        let user = self.client_login().map_or_else(String::new, |login| format!("--user={login}"));
        format!("etcdctl --endpoints={url} {tls} {user} --dial-timeout=5s --command-timeout=10s")
    }

    /// Asks one member with etcdctl, which must succeed. A shell reads the arguments.
    pub(super) fn ask_member(&self, host: usize, arguments: &str) -> String {
        stdout_of(arguments, &self.outside(&format!("{} {arguments}", self.etcdctl(host))))
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        if self.scratch("site").exists() {
            self.run_hosts("down", &[]);
        }
    }
}
