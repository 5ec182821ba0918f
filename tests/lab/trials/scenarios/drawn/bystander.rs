//! Other programs on the members' hosts. None of them hurts the cluster, and all survive a reboot.

use super::{script, second_etcd};
use crate::trials::scene::Scene;

/// A program that a report could mistake for the cluster, or for its fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::trials) enum Bystander {
    SecondEtcd,
    Crashing,
    FullDisk,
    FailingTls,
}

impl Bystander {
    pub(in crate::trials) const ALL: [Self; 4] =
        [Self::SecondEtcd, Self::Crashing, Self::FullDisk, Self::FailingTls];

    pub(in crate::trials) fn name(self) -> &'static str {
        match self {
            Self::SecondEtcd => "second-etcd",
            Self::Crashing => "crashing",
            Self::FullDisk => "full-disk",
            Self::FailingTls => "failing-tls",
        }
    }

    /// Starts the program on all hosts, so that any collection meets it.
    pub(in crate::trials) fn start(self, scene: &mut Scene) {
        for host in scene.site.all() {
            let run = |function| script::run(scene, host, "bystanders.sh", function);
            match self {
                // A fault of the cluster's data disk must not reach this folder.
                Self::SecondEtcd => second_etcd::start(scene, host, "/var/lib/etcd-audit"),
                Self::Crashing => run("start_crashing"),
                Self::FullDisk => run("start_full_disk"),
                Self::FailingTls => run("start_failing_tls"),
            }
        }
        scene.note(&format!("the bystander {} runs on all hosts", self.name()));
    }

    /// Holds the operator responsible for the bystander from now on.
    pub(in crate::trials) fn guard(self, scene: &mut Scene) {
        if self == Self::SecondEtcd {
            second_etcd::guard(scene);
        }
    }
}
