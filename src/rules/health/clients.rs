//! Puts the impact on known clients into words, and reports a client that still fails.

use super::unexplained::Trouble;
use crate::{
    diagnosis::{ClientRow, Moment},
    facts::Facts,
    state::clients::{ClientEvent, ClientState, Effect, api_server::api_servers, events},
    words::{Values, Words, fill},
};

/// Returns the effects on known clients, lasting ones first.
pub fn client_rows(facts: &Facts, words: &Words) -> Vec<ClientRow> {
    events(facts).into_iter().map(|event| row(event, facts, words)).collect()
}

/// Reports a client that still fails at etcd. Healthy members do not outweigh it: they may refuse
/// this client alone.
pub(super) fn failing_client(facts: &Facts, words: &Words) -> Option<Trouble> {
    let row = client_rows(facts, words).into_iter().find(ClientRow::is_active)?;
    Some(Trouble::new(row.summary, row.evidence.first().map(|shown| shown.quote.clone())))
}

/// Whether all members are healthy after a restart that the failing API server may not have noticed.
fn is_etcd_back(event: &ClientEvent, facts: &Facts) -> bool {
    matches!(event.effect, Effect::ApiServerFails | Effect::ApiServerCannotStart)
        && facts.is_all_healthy()
        && api_servers(facts).any(|it| it.server.host == event.host && it.may_be_reconnecting())
}

fn row(event: ClientEvent, facts: &Facts, words: &Words) -> ClientRow {
    let texts = &words.clients;
    let lookup = |table: &[(&str, &'static str)], key: &str| {
        table.iter().find(|(known, _)| *known == key).map(|(_, text)| *text)
    };
    let (effect, program) = (event.effect.as_str(), event.effect.program());
    let mut values = Values::new();
    values.extend(lookup(texts.programs, program).map(|name| ("client", name.to_owned())));
    values.extend(event.host.as_ref().map(|host| ("host", host.escaped().to_string())));
    values.extend(event.successor.as_ref().map(|node| ("successor", node.escaped().to_string())));
    values.extend(event.when.as_ref().map(|when| ("time", time(when, words))));
    values.extend(event.until.as_ref().map(|until| ("until", time(until, words))));
    // Failures with a known end may have paused, so their times are told only as bounds.
    let beginning = if event.until.is_some() { "first" } else { "since" };
    values.extend(event.when.as_ref().map(|when| (beginning, time(when, words))));
    let end = event.when.as_ref().and(event.until.as_ref());
    values.extend(end.map(|until| ("last", time(until, words))));
    values.extend((event.count > 1).then(|| ("count", event.count.to_string())));
    let is_active = event.state == ClientState::Active;
    let lasting = lookup(texts.active, effect).filter(|_| is_active);
    let is_demotion = matches!(event.effect, Effect::PatroniDemoted | Effect::PatroniLostLock);
    let is_of_api_server =
        matches!(event.effect, Effect::ApiServerFails | Effect::ApiServerCannotStart);
    let is_etcd_down = !facts.health.is_empty() && !facts.is_served();
    let sequel = match event.state {
        // A recovery is no open question while no member serves.
        ClientState::Unknown if is_of_api_server && is_etcd_down => None,
        ClientState::Unknown => lookup(texts.unknown, program),
        _ if event.successor.is_some() => Some(texts.replaced),
        _ if is_demotion && event.until.is_some() => Some(texts.primary_again),
        ClientState::Over if is_demotion => lookup(texts.unknown, program),
        _ => None,
    };
    let sentences = [lasting.or_else(|| lookup(texts.over, effect)), sequel];
    let sentences: Vec<_> = sentences.iter().flatten().map(|text| fill(text, &values)).collect();
    let summary = match event.effect {
        Effect::PatroniLostLock => texts.lock_not_renewed,
        Effect::PatroniPromoted => texts.not_served_before,
        _ if is_active && is_etcd_back(&event, facts) => texts.not_reconnected,
        Effect::ApiServerFails if is_active && facts.is_all_healthy() => texts.despite_health,
        _ if is_active => texts.not_served,
        _ => texts.not_served_then,
    };
    let instant = |moment: Option<Moment>| Some(moment?.at?.to_string());
    ClientRow {
        program,
        effect,
        state: event.state.as_str(),
        says: sentences.join(words.answer.list[2]),
        summary: fill(summary, &values),
        host: event.host,
        count: event.count,
        since: instant(event.when),
        until: instant(event.until),
        evidence: event.evidence,
    }
}

/// Formats a time in whole seconds, in UTC if its zone is known.
fn time(moment: &Moment, words: &Words) -> String {
    moment.at.map_or_else(
        || {
            let as_read = moment.as_read.escaped().to_string();
            // Python writes milliseconds after a comma.
            words.translate(as_read.split(',').next().unwrap_or(&as_read))
        },
        |at| at.strftime("%Y-%m-%dT%H:%M:%SZ").to_string(),
    )
}
