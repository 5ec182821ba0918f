//! Finds the times at which clients failed at etcd, and what they did about it.

use std::collections::BTreeMap;

use jiff::SignedDuration;

use super::{
    Detail, Happening, Who,
    happening::joined,
    spans::{Spans, Told},
    trace::of_slice,
};
use crate::{
    diagnosis::{StoryKind, axis::Window},
    facts::{Facts, clocks::Clocks},
    parse::logbook::{Mark, events::EventKind},
    state::clients::{Effect, patroni::outages},
    text::Untrusted,
};

/// Errors of one outage are at most this far apart, since clients back off. Our own value.
const MAX_BACKOFF: SignedDuration = SignedDuration::from_secs(60);

/// Returns the clients' happenings. `known` are their bursts of known messages.
pub(super) fn happenings(
    known: Vec<Happening>,
    facts: &Facts,
    clocks: &Clocks,
    window: Window,
) -> Vec<Happening> {
    let change = |host, line, effect| {
        Some(
            at_line(StoryKind::ClientChange, host, line, facts, clocks)?
                .with(Detail::Client(effect)),
        )
    };
    let mut changes = Vec::new();
    for server in &facts.api_servers {
        let exit = server.log.exited.as_ref();
        changes.extend(exit.and_then(|it| change(&server.host, it, Effect::ApiServerCannotStart)));
    }
    let of_patroni = facts.patroni.iter().flat_map(outages);
    changes.extend(of_patroni.filter_map(|it| change(&it.node.host, it.line, it.effect)));
    let mut errors = errors(known, facts, clocks);
    errors.retain(|it| window.overlaps(it.from, it.until));
    changes.extend(joined(errors, MAX_BACKOFF, u64::saturating_add));
    changes
}

/// Adds the clients' other errors to those of known messages, without joining them.
pub(super) fn errors(mut errors: Vec<Happening>, facts: &Facts, clocks: &Clocks) -> Vec<Happening> {
    let mut told: BTreeMap<_, Told> = BTreeMap::new();
    for event in facts.events.iter().filter(|event| event.kind == EventKind::ClientError) {
        let slices = event.activity.slices();
        let Some(path) = slices.first().map(|it| it.first.citation.path()) else { continue };
        let who = Who::of(None, event.writer.host.as_ref(), facts);
        let clock = clocks.of_writer(path, &event.writer);
        let own = slices.iter().map(|slice| {
            of_slice(StoryKind::ClientErrors, &who, slice, clock)
                .with(program(event.writer.process.as_ref(), path))
        });
        let told = told.entry(&event.writer).or_default();
        errors.extend(told.new_among(own.collect(), |it| (it.from, it.until)));
    }
    let counted = Spans::by_member(&errors, |_| true);
    for server in &facts.api_servers {
        errors.extend(server.log.failures.iter().filter_map(|run| {
            let mut it = at_line(StoryKind::ClientErrors, &server.host, &run.first, facts, clocks)?;
            it.extend(&at_line(StoryKind::ClientErrors, &server.host, &run.last, facts, clocks)?);
            it.count = run.requests.max(1);
            let is_new = counted.get(&it.who).is_none_or(|times| !times.touch(it.from, it.until));
            is_new.then(|| it.with(Detail::Name(Effect::ApiServerFails.program().into())))
        }));
    }
    errors
}

fn at_line(
    kind: StoryKind,
    host: &Option<Untrusted>,
    line: &Mark,
    facts: &Facts,
    clocks: &Clocks,
) -> Option<Happening> {
    let at = clocks.of_path(line.quote.citation().path()).place(line.when?);
    Some(Happening::at(kind, Who::of(None, host.as_ref(), facts), at, line.quote.citation()))
}

/// Returns the detail that names a client, by its lines or else by the path of its log. `client`
/// stands in for a missing name.
pub(super) fn program(name: Option<&Untrusted>, path: &str) -> Detail {
    let known = [Effect::ApiServerFails, Effect::PatroniDisconnected].map(Effect::program);
    // A container's log is `NAME/0.log` or `NAME/logs/current.log`.
    let is_in_path = |program: &&str| {
        path.rsplit('/')
            .take(3)
            .enumerate()
            .any(|(up, part)| part == *program || up == 0 && part.starts_with(*program))
    };
    let by_path = || known.into_iter().find(is_in_path).map(Untrusted::from);
    name.filter(|name| name.raw() != "client")
        .cloned()
        .or_else(by_path)
        .map_or(Detail::None, Detail::Name)
}
