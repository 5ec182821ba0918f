//! Parses the state of Talos's etcd service: `etcd.state` of `talosctl support`,
//! `talosctl service etcd` and `talosctl services`.
//!
//! Talos checks the service every 20 s with a linearizable read from the local member
//! (siderolabs/talos, `internal/app/machined/pkg/system/services/etcd.go`, since before 1.0). So
//! `HEALTH OK` shows that the member has a leader.

use super::services::Service;
use crate::{bundle::Line, text::Untrusted};

/// The states of a Talos service.
const STATES: &[&str] = &[
    "Initialized",
    "Starting",
    "Waiting",
    "Preparing",
    "Running",
    "Stopping",
    "Finished",
    "Failed",
    "Skipped",
];

/// A line-by-line parser for the description or the table row of Talos's etcd service.
#[derive(Clone, Debug, Default)]
pub(super) struct Reader {
    /// The node in the line above `ID`.
    node: Option<Untrusted>,
    next: Expected,
}

/// The next part of the description of etcd's service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Expected {
    #[default]
    Id,
    State,
    Health,
    /// The events of a healthy service. They are history, so other parsers must not read them.
    PastEvents,
}

impl Reader {
    /// Parses the next line into `states`. Returns true if the line is about etcd's service.
    pub(super) fn line(&mut self, line: Line<'_>, states: &mut Vec<Service>) -> bool {
        let text = line.text().trim();
        let (key, value) = text.split_once([' ', '\t']).unwrap_or((text, ""));
        let value = value.trim_start();
        match (std::mem::take(&mut self.next), key) {
            (_, "NODE") if !value.contains(' ') => {
                self.node = Some(value.into());
                return false;
            }
            (_, "ID") if value == "etcd" => self.next = Expected::State,
            (Expected::State, "STATE") if STATES.contains(&value) => {
                states.push(service(self.node.take(), value, line));
                self.next = Expected::Health;
            }
            (Expected::Health, "HEALTH") => {
                if let Some(service) = states.last_mut().filter(|service| service.running) {
                    (service.check_passes, service.quote) = (check_passes(value), line.quote());
                    if service.check_passes == Some(true) {
                        self.next = Expected::PastEvents;
                    }
                }
            }
            (Expected::PastEvents, _) if key == "EVENTS" || is_event(key) => {
                self.next = Expected::PastEvents;
            }
            _ => {
                self.node = None;
                let Some(service) = row(key, value, line) else { return false };
                states.push(service);
            }
        }
        true
    }
}

/// Parses `10.0.0.1   etcd   Running   OK   3h2m ago   Health check successful`, also without its
/// header.
fn row(node: &str, cells: &str, line: Line<'_>) -> Option<Service> {
    let mut cells = cells.strip_prefix("etcd ")?.split_whitespace();
    let (state, health) = (cells.next()?, cells.next()?);
    if !STATES.contains(&state) || cells.nth(1) != Some("ago") {
        return None;
    }
    let service = service(Some(node.into()), state, line);
    Some(Service { check_passes: check_passes(health).filter(|_| service.running), ..service })
}

fn service(node: Option<Untrusted>, state: &str, line: Line<'_>) -> Service {
    Service { failed: state == "Failed", node, ..Service::new(state == "Running", line.quote()) }
}

/// Parses the health of a service. It is `?` until the first check has ended.
fn check_passes(health: &str) -> Option<bool> {
    match health {
        "OK" => Some(true),
        "Fail" => Some(false),
        _ => None,
    }
}

/// Whether a word begins an event: `[Running]:`.
fn is_event(word: &str) -> bool {
    let state = word.strip_prefix('[').and_then(|word| word.strip_suffix("]:"));
    state.is_some_and(|state| STATES.contains(&state))
}
