//! Takes the platform from the supervisor of the etcd that was collected.

use super::{FileState, Instance, Role, Supervisor};
use crate::{
    facts::{Facts, Known},
    platform::{Kind, PLAIN, Platform},
};

/// Returns the platform of an instance's supervisor, unless the `shown` one fits it.
fn better_than(
    facts: &Facts,
    shown: &Platform,
    instance: &Instance,
) -> Option<Known<&'static Platform>> {
    let is_service = matches!(shown.kind, Kind::Service(_));
    let is_pod = matches!(shown.kind, Kind::StaticPod(_));
    let of_container = |id: &str| {
        Some(Known { value: Platform::of_id(id)?, quote: instance.container()?.id.quote.clone() })
    };
    match instance.supervisor? {
        Supervisor::Docker if is_service || is_pod => of_container("docker"),
        Supervisor::Podman if is_service || is_pod => of_container("podman"),
        Supervisor::Kubelet if shown.is_plain() => {
            let manifest = instance.pod.as_ref()?.manifests.first().map(|it| &it.file);
            // Only root may read the folder. An etcd that runs would have shown its container.
            let is_stopped = instance.member.is_some_and(|at| !facts.is_running(at));
            let mut folders = instance.files_of(Role::ManifestFolder);
            let hidden = folders.find(|it| is_stopped && it.state == FileState::Unreadable);
            let quote = manifest.or(hidden)?.quote.clone();
            Some(Known { value: Platform::of_id("kubeadm")?, quote })
        }
        Supervisor::Systemd if !is_service || shown.id == "k3s" => {
            Some(Known { value: &PLAIN, quote: instance.unit.as_ref()?.quote.clone() })
        }
        _ => None,
    }
}

impl Facts {
    /// Whether the operator chose one of a host's etcds by its name.
    pub fn has_named_instance(&self) -> bool {
        self.collections.iter().any(|collection| collection.scope.instance.is_some())
    }

    /// Lets the supervisor decide if there are no signs of a platform, or if they may be those of
    /// the host's other etcd.
    pub fn take_platform_of_supervisor(&mut self) {
        let shown = self.platform.as_ref().map_or(&PLAIN, |known| known.value);
        let mut collected = self.instances.iter().filter(|instance| instance.is_collected);
        let better = collected.find_map(|instance| better_than(self, shown, instance));
        if better.is_some() && (shown.is_plain() || self.has_named_instance()) {
            self.platform = better;
        }
    }
}
