//! The scenarios. Each goes from a healthy cluster through a fault to a question.

pub(super) mod bare;
mod certificates;
mod collecting;
pub(super) mod drawn;
pub(super) mod inspection;
mod misplaced;
mod pods;
mod procedures;
mod quota;
pub(super) mod recurring;
mod risks;
mod settings;
mod sound;
mod stopped;
pub(super) mod tickets;
pub(super) mod timeline;
mod units;

use super::{platform::Platform, scene::Scene};

/// The second version of systemd has no etcdutl and cannot raise a revision. That of kubeadm has no
/// restore in etcdctl.
const SYSTEMD_VERSIONS: [&str; 2] = ["3.5.30", "3.4.23"];
const KUBEADM_VERSIONS: [&str; 2] = ["3.5.30", "3.6.17"];

/// The group of scenarios that are played on both versions.
const PROCEDURES: &str = "procedures";

/// The group of scenarios whose steps are not followed.
pub(super) const TICKETS: &str = "tickets";

/// Platforms, each with a number of members.
type Sites = &'static [(Platform, usize)];

const THREE: Sites = &[(Platform::Systemd, 3), (Platform::Kubeadm, 3)];
const ONE_AND_THREE: Sites = &[
    (Platform::Systemd, 1),
    (Platform::Systemd, 3),
    (Platform::Kubeadm, 1),
    (Platform::Kubeadm, 3),
];
const KUBEADM_ONE_AND_THREE: Sites = &[(Platform::Kubeadm, 1), (Platform::Kubeadm, 3)];

/// The hosts that collect, unless a selection names others.
#[derive(Clone, Copy)]
pub(super) enum Asked {
    First,
    Last,
    /// Each host, in a trial of its own.
    Each,
    /// All hosts at once.
    All,
}

/// A fault on real hosts, and the sites on which it is played.
pub(super) struct Scenario {
    pub(super) name: &'static str,
    pub(super) group: &'static str,
    pub(super) sites: Sites,
    /// Further flags of `hosts up`.
    pub(super) flags: &'static [&'static str],
    pub(super) asked: Asked,
    /// The version of etcd, if the usual one does not have the fault.
    version: Option<&'static str>,
    pub(super) play: fn(&mut Scene),
}

impl Scenario {
    const fn new(
        group: &'static str,
        name: &'static str,
        sites: Sites,
        play: fn(&mut Scene),
    ) -> Self {
        Self { name, group, sites, flags: &[], asked: Asked::First, version: None, play }
    }

    const fn asked(self, asked: Asked) -> Self {
        Self { asked, ..self }
    }

    const fn with(self, flags: &'static [&'static str]) -> Self {
        Self { flags, ..self }
    }

    const fn on(self, version: &'static str) -> Self {
        Self { version: Some(version), ..self }
    }

    /// Returns the versions of etcd that are played unless a selection names another.
    pub(super) fn versions(&self, platform: Platform) -> &[&'static str] {
        if self.version.is_some() {
            return self.version.as_slice();
        }
        let both =
            if platform == Platform::Kubeadm { &KUBEADM_VERSIONS } else { &SYSTEMD_VERSIONS };
        if self.group == PROCEDURES && platform != Platform::Containers { both } else { &both[..1] }
    }
}

/// Yields all scenarios on real hosts.
pub(super) fn all() -> impl Iterator<Item = &'static Scenario> {
    [procedures::ALL, quota::ALL, certificates::ALL, misplaced::ALL, settings::ALL, stopped::ALL]
        .into_iter()
        .flatten()
        .chain(collecting::ALL)
        .chain(risks::ALL)
        .chain(sound::ALL)
        .chain(pods::ALL)
        .chain(units::ALL)
        .chain(tickets::ALL)
        .chain(inspection::ALL)
}
