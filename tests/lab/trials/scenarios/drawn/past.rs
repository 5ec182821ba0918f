//! Maintenance that real hosts went through before their trial. It leaves a sound cluster with old
//! log lines.

use std::fs;

use super::script;
use crate::{
    base::{program::describe_output, store::programs},
    trials::{platform::Platform, scenarios::bare::past::UPGRADES, scene::Scene},
};

const FILE: &str = "pasts.sh";

/// The only version that kubeadm's nodes are upgraded from. Each further one would need its own
/// stored clusters.
const KUBEADM_FIRST_VERSION: &str = "3.5.30";

/// An event that is over when the trial's fault begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::trials) enum Past {
    RollingRestart,
    Reboot,
    ReplacedMember,
    Upgrade,
}

/// Returns the versions before and after each upgrade. Here the probe can follow one from 3.3 too.
fn upgrades() -> impl Iterator<Item = (&'static str, &'static str)> {
    UPGRADES.into_iter().chain([("3.3.25", "3.4.23")])
}

fn version_before(version: &str) -> Option<&'static str> {
    upgrades().find(|(_, new)| *new == version).map(|(old, _)| old)
}

/// Returns the version to which the lab upgrades this one.
pub(in crate::trials) fn version_after(version: &str) -> Option<&'static str> {
    upgrades().find(|(old, _)| *old == version).map(|(_, new)| new)
}

impl Past {
    pub(in crate::trials) const ALL: [Self; 4] =
        [Self::RollingRestart, Self::Reboot, Self::ReplacedMember, Self::Upgrade];

    pub(in crate::trials) fn name(self) -> &'static str {
        match self {
            Self::RollingRestart => "rolling-restart",
            Self::Reboot => "reboot",
            Self::ReplacedMember => "replaced-member",
            Self::Upgrade => "upgrade",
        }
    }

    /// Whether this past can end in such a cluster.
    pub(in crate::trials) fn fits(self, platform: Platform, members: usize, version: &str) -> bool {
        match self {
            Self::RollingRestart | Self::Reboot => true,
            Self::ReplacedMember => members > 1,
            Self::Upgrade => version_before(version)
                .is_some_and(|old| platform != Platform::Kubeadm || old == KUBEADM_FIRST_VERSION),
        }
    }

    /// Returns the version with which a site must start, to have `version` after this past.
    pub(in crate::trials) fn first_version(self, version: &'static str) -> &'static str {
        version_before(version).filter(|_| self == Self::Upgrade).unwrap_or(version)
    }

    /// Plays the past on a host, or on all hosts beginning with that one, and waits until the
    /// cluster serves. Returns the hosts whose member was stopped.
    pub(in crate::trials) fn play(self, scene: &mut Scene, host: usize) -> Vec<usize> {
        let all = scene.site.all();
        let mut in_turn = all.clone();
        in_turn.rotate_left(host);
        match self {
            Self::RollingRestart => restart(scene, &in_turn),
            Self::Reboot => reboot(scene, host),
            Self::ReplacedMember => replace(scene, host, in_turn[1]),
            Self::Upgrade => upgrade(scene, &in_turn),
        }
        scene.await_samples("members that take writes", &all, |it| it.write_ms.is_some());
        scene.site.end_back_off_of_api_servers();
        scene.await_service(&all);
        scene.note(&format!("the past {} is over", self.name()));
        if matches!(self, Self::Reboot | Self::ReplacedMember) { vec![host] } else { all }
    }
}

fn restart(scene: &mut Scene, hosts: &[usize]) {
    for host in hosts {
        scene.note_on(&[*host], "etcd is restarted");
        script::run(scene, *host, FILE, "restart_member");
    }
}

fn reboot(scene: &mut Scene, host: usize) {
    scene.note_on(&[host], "the host is rebooted");
    scene.site.power("reboot", &[host]);
}

fn replace(scene: &mut Scene, host: usize, other: usize) {
    scene.note_on(&[host], "the member is removed, and added again without its data");
    let name = &scene.site.hosts[host].name;
    script::run(scene, host, FILE, "discard_member");
    let members = scene.on_host(other, &script::with_call(FILE, &format!("add_again {name}")));
    let members = members.expect("a member can be removed and added");
    script::run(scene, host, FILE, &format!("join_cluster {}", members.trim()));
}

fn upgrade(scene: &mut Scene, hosts: &[usize]) {
    let version =
        version_after(scene.site.version).expect("the site has started with the first version");
    let (platform, folder) = (scene.site.platform.name(), programs(version));
    let pack = format!("'{}/pack-release' {platform} '{}'", script::FOLDER, folder.display());
    let output = scene.site.outside(&pack);
    assert!(output.status.success(), "{}", describe_output(&[&pack], &output));
    let release = fs::read(scene.site.scratch("etcd.tar")).expect("the release was packed");
    for host in hosts {
        scene.site.write(*host, "/var/tmp/etcd.tar", &release);
        scene.note_on(&[*host], &format!("etcd is upgraded to {version}"));
        script::run(scene, *host, FILE, &format!("upgrade_member {version} /var/tmp/etcd.tar"));
    }
    scene.site.version = version;
    scene.probe.follow(&scene.site);
    script::run(scene, hosts[0], FILE, "retry has_cluster_version");
}
