//! Finds out why systemd, Docker or Podman does not keep etcd running. `pods` does so for the kubelet.
//!
//! The search follows the supervisor's own order: loading the unit, its dependencies, the setup of
//! the process, and its end. The sentences are in `sentences.md`, and the steps
//! are the part `mend-supervisor` of `stop-and-start`.

mod changes;
mod container;
mod daemon;
mod dependencies;
mod findings;
mod guards;
mod hindrance;
mod last_words;
mod limits;
mod loading;
mod reason;
mod restarts;
mod sandbox;
mod service;
mod spawning;
mod timeouts;
mod waits;
mod wal_folder;

pub(in crate::rules) use findings::{SUPERVISED, add_reasons, revise};
pub(in crate::rules) use hindrance::Hindrance;
pub(in crate::rules) use reason::template;
pub(in crate::rules) use service::{Service, is_within};

use crate::{
    diagnosis::Code,
    facts::instance::{Supervisor, Unit},
};

impl Service<'_> {
    /// Returns all that keeps etcd from running or from starting again, in the order of the repair.
    pub(in crate::rules) fn hindrances(&self) -> Vec<Hindrance> {
        match (self.instance.supervisor, self.unit()) {
            (Some(Supervisor::Docker | Supervisor::Podman), _) => container::hindrances(self),
            (_, Some(unit)) => self.hindrances_of_unit(unit),
            _ => Vec::new(),
        }
    }

    fn hindrances_of_unit(&self, unit: &Unit) -> Vec<Hindrance> {
        let mut all = Vec::from_iter(loading::refusal(self, unit));
        // Without its disk, every path of the unit fails, and no guard may be removed.
        if let Some(mount) = dependencies::missing_mount(self) {
            all.push(mount);
        } else {
            let of_start = dependencies::unmet(self, unit)
                .or_else(|| dependencies::failed_condition(self, unit))
                .or_else(|| spawning::failure(self, unit))
                .or_else(|| timeouts::expired(self, unit))
                .or_else(|| limits::reached(self, unit))
                .or_else(|| spawning::broken_program(self, unit))
                .or_else(|| waits::before_etcd(self, unit))
                .or_else(|| wal_folder::left_behind(self));
            all.extend(of_start);
            all.extend(sandbox::read_only_mount(self).or_else(|| sandbox::denial(self, unit)));
        }
        if all.is_empty() {
            all.extend(restarts::not_restarted(self, unit));
        }
        all.extend(restarts::before_start(self, unit));
        all
    }

    /// Returns the directive that limits what a diagnosis finds to be scarce in a running etcd.
    pub(in crate::rules) fn limit_behind(&self, code: Code) -> Option<Hindrance> {
        limits::behind(self.unit()?, code)
    }
}
