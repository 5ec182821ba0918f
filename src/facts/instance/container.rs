//! A container of etcd, as its engine describes it.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::Place;
use crate::{bundle::Quote, facts::Known, text::Untrusted};

/// The program that described a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Engine {
    /// The kubelet's runtime, through `crictl`.
    Cri,
    /// Docker.
    Docker,
    /// Podman.
    Podman,
}

/// The state of a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ContainerState {
    /// It has never run.
    Created,
    /// It runs.
    Running,
    /// Its processes are frozen.
    Paused,
    /// It has ended, and the engine will start it again.
    Restarting,
    /// It has ended.
    Exited,
}

/// A container of etcd.
#[derive(Clone, Debug)]
pub struct Container {
    /// The program that described it.
    pub engine: Engine,
    /// Its id.
    pub id: Known<Untrusted>,
    /// Its name, without Docker's slash.
    pub name: Option<Untrusted>,
    /// Its image.
    pub image: Option<Known<Untrusted>>,
    /// Its state. It is unknown while Docker's daemon is down.
    pub state: Option<Known<ContainerState>>,
    /// Its exit code, if it has ended or failed to start.
    pub exit_code: Option<Known<i64>>,
    /// The runtime's word for its end, such as `Error`. Docker has only `OOMKilled`.
    pub reason: Option<Known<Untrusted>>,
    /// The engine's error at its start.
    pub message: Option<Known<Untrusted>>,
    /// Its last start.
    pub started: Option<Known<Timestamp>>,
    /// Its last end.
    pub finished: Option<Known<Timestamp>>,
    /// Docker's count of restarts, or the kubelet's number of the attempt.
    pub restarts: Option<Known<u64>>,
    /// Its restart policy, such as `no` or `always`.
    pub restart_policy: Option<Known<Untrusted>>,
    /// Its memory limit, if it has one.
    pub memory_limit_bytes: Option<Known<u64>>,
    /// Its CPU limit in thousandths of a core, if it has one.
    pub cpu_limit_millis: Option<Known<u64>>,
    /// Its network, such as `host` or `bridge`.
    pub network_mode: Option<Known<Untrusted>>,
    /// Its program and arguments.
    pub command: Vec<Known<Untrusted>>,
    /// Its volumes.
    pub volumes: Vec<Volume>,
    /// Its ports on the host.
    pub ports: Vec<PublishedPort>,
    /// Its definition in Docker Compose.
    pub compose: Option<Compose>,
    /// All collected fields, by paths such as `HostConfig.AutoRemove`.
    pub fields: BTreeMap<String, Known<Untrusted>>,
}

impl Container {
    /// Whether the container is known to be in this state.
    pub fn is(&self, state: ContainerState) -> bool {
        self.state.as_ref().is_some_and(|known| known.value == state)
    }

    /// Returns the line which shows that it was killed for lack of memory.
    pub fn oom_killed(&self) -> Option<&Quote> {
        let reason = self.reason.as_ref().filter(|reason| reason.value.raw() == "OOMKilled");
        reason.map(|reason| &reason.quote)
    }

    /// Returns the signal of a broken program, if that ended the container. Once Go's runtime is
    /// up, it catches these signals and exits with status 2.
    pub fn crash(&self) -> Option<(&'static str, &Quote)> {
        let code = self.exit_code.as_ref().filter(|_| !self.is(ContainerState::Running))?;
        let signal = match code.value {
            132 => "SIGILL",
            135 => "SIGBUS",
            139 => "SIGSEGV",
            _ => return None,
        };
        Some((signal, &code.quote))
    }
}

/// A volume of a container or a manifest.
#[derive(Clone, Debug)]
pub struct Volume {
    /// Its type: `bind`, `volume` or `tmpfs`; in a manifest `hostPath`, `emptyDir` and so on.
    pub kind: Untrusted,
    /// Its name.
    pub name: Option<Untrusted>,
    /// Its path in the container.
    pub inside: Untrusted,
    /// Its path on the host.
    pub on_host: Option<Untrusted>,
    /// Whether the container may only read it.
    pub is_read_only: bool,
    /// The manifest's line with the path on the host, or else with the path in the container.
    pub place: Option<Place>,
    /// That line in the evidence.
    pub quote: Quote,
}

/// A port of a container that is published on its host.
#[derive(Clone, Debug)]
pub struct PublishedPort {
    /// The port in the container.
    pub inside: u16,
    /// The host's address. Without one, the port is open on all.
    pub host_address: Option<Untrusted>,
    /// The port on the host.
    pub on_host: u16,
    /// The line.
    pub quote: Quote,
}

/// The place of a container in a project of Docker Compose.
#[derive(Clone, Debug)]
pub struct Compose {
    /// The project's name.
    pub project: Untrusted,
    /// The service's name.
    pub service: Untrusted,
    /// The project's files.
    pub files: Vec<Untrusted>,
}
