//! How etcd is run: the platforms that ship it, the signs by which each is known, and how to do there what a step asks for.

mod kinds;
mod mention;
mod settings;
mod shell;

use std::sync::LazyLock;

use aho_corasick::AhoCorasick;

pub use kinds::Kind;
pub use settings::{Flag, flags_in};
pub use shell::word;

/// A name that pages use, and the command that stands for it. Placeholders in it are filled like those of the pages.
pub type Command = (&'static str, &'static str);

/// A way to run etcd.
#[derive(Debug)]
pub struct Platform {
    /// Its name in data.
    pub id: &'static str,
    /// Its name as people say it.
    pub name: &'static str,
    /// Parts of paths, flags and commands that only this platform has.
    pub signs: &'static [&'static str],
    /// What starts and stops etcd there.
    pub kind: Kind,
    /// Commands that differ from those of its kind. An empty one says that there is none.
    pub own: &'static [Command],
    /// The same while the API server does not answer, as it does not without etcd.
    pub offline: &'static [Command],
}

/// The circumstances that change a platform's commands.
#[derive(Clone, Copy, Debug, Default)]
pub struct Situation {
    /// The API server of Kubernetes does not answer.
    pub is_offline: bool,
    /// The cluster runs etcd 2, whose etcdctl has other commands.
    pub is_api_2: bool,
    /// An earlier step has stopped etcd, so the manifest of a static pod is not in its place.
    pub is_stopped: bool,
}

/// A service of systemd: known by its lines in a journal, and taken for granted where the evidence shows no platform.
pub static PLAIN: Platform = Platform {
    id: "systemd",
    name: "systemd",
    signs: &[" etcd[", "etcd.service"],
    kind: Kind::Service("etcd"),
    own: &[("self-managed", "yes")],
    offline: &[],
};

// `KUBERNETES`, `HOSTS` and the commands of each kind: what `build/platforms.rs` makes of the files `*.txt` of this folder.
include!(concat!(env!("OUT_DIR"), "/platforms.rs"));

/// All platforms with signs. Of two that share a sign the narrower one stands first.
pub fn platforms() -> impl Iterator<Item = &'static Platform> {
    KUBERNETES.iter().chain(HOSTS).chain([&PLAIN])
}

/// A sign in a text.
struct Signs {
    finder: AhoCorasick,
    /// Whose each pattern is.
    owners: Vec<&'static Platform>,
}

static SIGNS: LazyLock<Option<Signs>> = LazyLock::new(|| {
    let pairs: Vec<_> = platforms().flat_map(|platform| platform.signs.iter().map(move |sign| (*sign, platform))).collect();
    let finder = AhoCorasick::new(pairs.iter().map(|(sign, _)| sign)).ok()?;
    Some(Signs { finder, owners: pairs.into_iter().map(|(_, platform)| platform).collect() })
});

impl Platform {
    /// The platform whose sign stands in a path, a command line or a line of a log.
    pub fn by_sign(text: &str) -> Option<&'static Platform> {
        let signs = SIGNS.as_ref()?;
        let found = signs.finder.find_overlapping_iter(text).map(|found| found.pattern().as_usize()).min()?;
        signs.owners.get(found).copied()
    }

    /// Its place in the order of platforms: a narrower one goes before a wider one.
    pub fn rank(&self) -> usize {
        platforms().position(|other| other.id == self.id).unwrap_or(usize::MAX)
    }

    /// Whether its etcd holds the data of Kubernetes.
    pub fn is_kubernetes(&self) -> bool {
        KUBERNETES.iter().any(|other| other.id == self.id)
    }

    /// Whether it is no more than a service of systemd.
    pub fn is_plain(&self) -> bool {
        self.id == PLAIN.id
    }

    /// Whether its hosts have a shell.
    pub fn has_shell(&self) -> bool {
        self.kind != Kind::Talos
    }

    /// The commands for a name, the best one first: the next one is for when the evidence lacks a value that it needs.
    pub fn commands(&self, name: &str, is_offline: bool) -> Vec<&'static str> {
        self.commands_by(name, Situation { is_offline, ..Situation::default() })
    }

    /// The commands for a name in a situation that can change them.
    pub fn commands_by(&self, name: &str, situation: Situation) -> Vec<&'static str> {
        let offline = if situation.is_offline { self.offline } else { &[] };
        let api_2 = if situation.is_api_2 { API_2 } else { &[] };
        let of = |list: &'static [Command]| -> Vec<&'static str> {
            let named = |prefix: &str| -> Vec<&'static str> {
                list.iter().filter(|(known, _)| known.strip_prefix(prefix) == Some(name)).map(|(_, command)| *command).collect()
            };
            let stopped = if situation.is_stopped { named("stopped ") } else { Vec::new() };
            if stopped.is_empty() { named("") } else { stopped }
        };
        [api_2, offline, self.own, self.kind.commands(), ALL]
            .into_iter()
            .map(of)
            .find(|found| !found.is_empty())
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_platform_is_known_by_its_paths_and_a_narrower_one_goes_first() {
        let id = |text| Platform::by_sign(text).map(|platform| platform.id);
        assert_eq!(id("etcd --data-dir=/var/lib/rancher/k3s/server/db/etcd"), Some("k3s"));
        assert_eq!(id("--cert-file=/etc/kubernetes/pki/etcd/server.crt"), Some("kubeadm"));
        assert_eq!(id("kubectl -n openshift-etcd logs etcd-master-0"), Some("openshift"));
        assert_eq!(id("docker exec kind-control-plane cat /etc/kubernetes/pki/etcd/ca.crt"), Some("kind"));
        assert_eq!(id("Nov 22 16:09:10 db-1 etcd[15024]: starting"), Some("systemd"));
        assert_eq!(id("etcd --data-dir=/var/lib/etcd"), None);
    }

    #[test]
    fn every_platform_has_a_name_of_its_own_and_signs_that_no_other_has() {
        let ids: BTreeSet<_> = platforms().map(|platform| platform.id).collect();
        let signs: BTreeSet<_> = platforms().flat_map(|platform| platform.signs).collect();
        assert_eq!(ids.len(), platforms().count());
        assert_eq!(signs.len(), platforms().map(|platform| platform.signs.len()).sum::<usize>());
        assert!(platforms().all(|platform| !platform.signs.is_empty()));
    }

    #[test]
    fn a_platforms_own_command_goes_before_that_of_its_kind() {
        let of = |id: &str, name: &str| platforms().find(|platform| platform.id == id).unwrap().commands(name, false);
        assert_eq!(of("k3s", "restart"), ["systemctl restart {unit}"]);
        assert_eq!(of("k3s", "backup"), ["k3s etcd-snapshot save --name before-repair"]);
        assert_eq!(PLAIN.commands("backup", false).last(), Some(&"etcdctl snapshot save {backup-name}"));
    }
}
