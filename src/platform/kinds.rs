//! The kinds of supervisor that start and stop etcd.

use super::{CONTAINER, Command, PODS, SERVICE, STATIC_POD, TALOS};

/// The kind of supervisor that starts and stops etcd.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A systemd service, with its unit name.
    Service(&'static str),
    /// A static pod, with the path of its manifest.
    StaticPod(&'static str),
    /// Kubernetes pods. Each platform defines its own `{kubectl}`, `{select}` and `{pod}`.
    Pods,
    /// A container, with the command of its runtime.
    Container(&'static str),
    /// Talos Linux, whose hosts have no shell.
    Talos,
}

impl Kind {
    /// The commands that all platforms of this kind have.
    pub(super) fn commands(self) -> &'static [Command] {
        match self {
            Self::Service(_) => SERVICE,
            Self::StaticPod(_) => STATIC_POD,
            Self::Pods => PODS,
            Self::Container(_) => CONTAINER,
            Self::Talos => TALOS,
        }
    }

    /// Returns the value of a placeholder in this kind's commands.
    pub fn placeholder_value(self, name: &str) -> Option<&'static str> {
        match (self, name) {
            (Self::Service(word), "unit")
            | (Self::StaticPod(word), "manifest")
            | (Self::Container(word), "docker") => Some(word),
            _ => None,
        }
    }
}
