//! Starts in which systemd waits for something else, and has not run etcd yet.

use super::{Hindrance, Service, hindrance::program_of, reason::Reason};
use crate::facts::instance::Unit;

pub(super) fn before_etcd(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    // A unit that is being restarted passes through these states at each turn.
    if !service.is_down() || service.has_process() || service.last_words().is_some() {
        return None;
    }
    for_command(unit).or_else(|| for_unit(service, unit))
}

fn for_command(unit: &Unit) -> Option<Hindrance> {
    let state = unit.shows("SubState", "start-pre")?;
    let ended = unit.runs.iter().filter(|run| run.directive.raw() == "ExecStartPre").count();
    let command = unit.directives_named("ExecStartPre").nth(ended)?;
    let found = Hindrance::new(Reason::AwaitedCommand, "await-command").caused_by(command);
    let found = found.with("wanted-path", program_of(command));
    Some(found.with("own-unit", unit.name.raw()).shown_by([state]))
}

fn for_unit(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    unit.shows("ActiveState", "inactive")?;
    let after = unit.words("After");
    service.instance.other_units.iter().find_map(|other| {
        let name = other.name.raw();
        let state = other.shows("SubState", "start").filter(|_| after.contains(&name))?;
        let mut orders = unit.directives_named("After");
        let order = orders.find(|it| it.value.raw().split_whitespace().any(|word| word == name));
        let found = Hindrance::new(Reason::AwaitedUnit, "await-unit").caused_by(order);
        Some(found.with("needed-unit", name).shown_by([state]))
    })
}
