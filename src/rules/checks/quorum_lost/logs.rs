//! A lost quorum as logs and client errors show it, when the members' answers do not decide.

use jiff::SignedDuration;

use super::{leaderless, leaderless_alone, refuses_peers, unavailable};
use crate::{facts::Failure, rules::checks::prelude::*};

/// Minimum number of logged elections to rule out a normal leader change, which takes one or two
/// timeouts (1 s by default).
pub(super) const MIN_ELECTIONS: u64 = 5;

/// Reports requests that time out after a `member add`. The new member counts as a voter at once,
/// and a cluster of two needs both. The addition succeeded, so the client's address and certificate
/// are correct.
fn by_addition(facts: &Facts) -> Option<FindingBuilder> {
    const LATE: &[&str] = &["context deadline exceeded", "etcdserver: request timed out"];
    if !facts.statuses.is_empty() || !facts.health.is_empty() {
        return None;
    }
    let is_behind = |a: &Quote, b: &Quote| {
        a.citation().path() == b.citation().path() && a.citation().line() < b.citation().line()
    };
    let added = facts
        .typed_commands
        .iter()
        .find(|echo| echo.command.raw().contains("member add ") && echo.output_lines > 0)?;
    let next = facts
        .typed_commands
        .iter()
        .map(|echo| &echo.quote)
        .filter(|quote| is_behind(&added.quote, quote))
        .min_by_key(|quote| quote.citation().line())?;
    let errors = || facts.errors.iter().filter(|error| is_behind(&added.quote, &error.quote));
    let late = errors().filter(|error| LATE.iter().any(|words| error.text.raw().contains(words)));
    let first = late.clone().next()?;
    // The addition itself failed, or something else is wrong too.
    if !is_behind(next, &first.quote) || errors().count() != late.count() {
        return None;
    }
    let mut draft = FindingBuilder::new("added", Evidence::of(first.quote.clone()));
    draft.show([Evidence::of(added.quote.clone())]).harms(Harm::All).uncertain_if(true);
    Some(draft)
}

/// Reports a leader that loses its quorum right after adding a member, which counts at once but is
/// not running yet.
fn alone_since_added(facts: &Facts) -> Option<FindingBuilder> {
    const SOON: SignedDuration = SignedDuration::from_secs(30);
    facts.sightings(msg::RAFT_QUORUM_INACTIVE).find_map(|(log, left)| {
        let sightings_of = |ids: &'static [MessageId]| {
            log.log.sightings().filter(move |s| ids.contains(&s.message.id))
        };
        // An election shows a quorum that counts the new member. A new cluster logs all its members
        // as added before its first one.
        let has_elected_since = |added: &Mark| {
            sightings_of(&[msg::RAFT_LEADER_ELECTED, msg::RAFT_BECAME_LEADER])
                .any(|s| added.is_before(&s.last))
        };
        let is_soon = |added: &Mark| {
            left.last.since(added).is_some_and(|gap| gap >= SignedDuration::ZERO && gap <= SOON)
        };
        let added = sightings_of(&[msg::MEMBER_ADDED])
            .map(|s| &s.last)
            .find(|added| is_soon(added) && !log.is_replayed(added) && !has_elected_since(added))?;
        let mut draft = FindingBuilder::new("added", line_of(facts, log, &left.last));
        draft
            .show([line_of(facts, log, added)])
            .harms(Harm::All)
            .time_range(moment(&left.first), moment(&left.last));
        draft.seen_by = Vec::from_iter(log.member);
        Some(draft)
    })
}

/// Reports clients that repeatedly received `etcdserver: no leader`. A normal election causes that
/// once or twice.
fn by_no_leader_errors(facts: &Facts) -> Option<FindingBuilder> {
    let failures = facts.answered_failures();
    let no_leader_errors: Vec<&Failure<'_>> = failures
        .iter()
        .filter(|failure| failure.words.raw().contains("etcdserver: no leader"))
        .filter(|failure| !present::has_client_been_served(facts, failure.quote))
        .collect();
    let count = no_leader_errors.iter().map(|failure| failure.count).sum::<u64>();
    let shown = no_leader_errors
        .into_iter()
        .take(5)
        .map(|failure| client_failures::evidence(facts, failure));
    let mut draft =
        FindingBuilder::from_lines("clients", shown.filter(|_| count >= MIN_NO_LEADER_ERRORS))?;
    draft.harms(Harm::All).counted(count);
    Some(draft)
}

/// Minimum number of `no leader` errors to rule out an election, since clients pause before they
/// retry.
const MIN_NO_LEADER_ERRORS: u64 = 2;

/// The elections in a log that ends without a leader.
pub(super) struct FailedElections<'a> {
    log: &'a MemberLog,
    count: u64,
    pub(super) line: Evidence,
}

/// Returns the logs that end without a leader after at least `fewest` elections.
pub(super) fn failed_elections(
    facts: &Facts,
    fewest: u64,
) -> impl Iterator<Item = FailedElections<'_>> {
    facts.logs.iter().filter_map(move |log| {
        let started = || log.log.sightings_of(msg::RAFT_ELECTION_STARTED);
        let elected = log
            .log
            .sightings()
            .filter(|s| matches!(s.message.id, msg::RAFT_LEADER_ELECTED | msg::RAFT_BECAME_LEADER));
        let count = started().map(|s| s.count).sum::<u64>();
        let last = started().next().map(|s| &s.last).filter(|_| count >= fewest)?;
        let is_over = elected.into_iter().any(|s| last.is_before(&s.last));
        (!is_over).then(|| FailedElections { log, count, line: line_of(facts, log, last) })
    })
}

/// Whether `etcdctl --cluster` failed to fetch the member list, which needs a quorum (3.3 to 3.7).
fn is_unlisted(facts: &Facts) -> bool {
    const UNLISTED: &str = "fetch endpoints from etcd cluster member list";
    !facts.has_answers()
        && !facts.has_logs()
        && facts.errors.iter().any(|error| error.text.raw().contains(UNLISTED))
}

/// Decides from logs and client errors alone. One member's log does not show whether the others
/// have a leader.
pub(super) fn by_log_alone(facts: &Facts) -> RuleResult {
    if let Some(draft) = by_no_leader_errors(facts)
        .or_else(|| by_addition(facts))
        .or_else(|| alone_since_added(facts))
    {
        return RuleResult::Fail(vec![draft]);
    }
    if is_unlisted(facts) {
        let ask = "etcdctl --endpoints=<ENDPOINT> endpoint status -w json; etcdctl --endpoints=<ENDPOINT> endpoint health";
        return RuleResult::open(
            "unlisted",
            Values::from([("ask", ask.to_owned())]),
            vec!["etcdctl endpoint status from a member's host"],
        );
    }
    let unavailable = unavailable(facts);
    // If clients cannot reach the cluster either, this is not just one isolated member.
    let fewest = if unavailable.is_empty() { MIN_ELECTIONS } else { 2 };
    let Some(vain) = failed_elections(facts, fewest).next() else {
        let long = failed_elections(facts, 1)
            .filter(|vain| vain.log.log.elections.terms_without_leader() >= MIN_ELECTIONS);
        // An excerpt may end after the first vote request, which leaves the number of voters
        // unknown.
        let is_whole = |vain: &FailedElections<'_>| vain.log.log.membership.voters().count() > 1;
        return match long.filter(is_whole).find_map(|vain| refused_by_most(facts, &vain)) {
            Some(draft) => RuleResult::Fail(vec![draft]),
            None => RuleResult::Unknown(leaderless_alone(facts, &leaderless(facts))),
        };
    };
    let open = finds_no_leader(facts, &vain);
    if let Some(found) = unavailable.first() {
        let mut draft = FindingBuilder::new("alone-unavailable", vain.line);
        draft.values = open.values;
        let asked = vain.log.log.membership.voters();
        let asked: Vec<Untrusted> =
            asked.filter_map(|(id, _)| Some(facts.key(facts.member_of_id(id.raw())?))).collect();
        draft.values.extend((!asked.is_empty()).then(|| ("other-voters", list(&asked))));
        draft.show([found.clone()]).harms(Harm::All).counted(vain.count);
        draft.seen_by = Vec::from_iter(vain.log.member);
        return RuleResult::Fail(vec![draft]);
    }
    match refused_by_most(facts, &vain) {
        Some(draft) => RuleResult::Fail(vec![draft]),
        None => RuleResult::Unknown(Some(open)),
    }
}

/// Reports a member whose voters refuse so many connections that no quorum is left. A refusal comes
/// from the peer's host, so the network works and etcd is down.
fn refused_by_most(facts: &Facts, vain: &FailedElections<'_>) -> Option<FindingBuilder> {
    let asked: Vec<Option<MemberIndex>> =
        vain.log.log.membership.voters().map(|(id, _)| facts.member_of_id(id.raw())).collect();
    let gone: Vec<(MemberIndex, Evidence)> =
        asked.iter().flatten().filter_map(|at| Some((*at, refuses_peers(facts, *at)?))).collect();
    let voters = asked.len() + 1;
    let mut draft = FindingBuilder::new("active", vain.line.clone());
    draft.show(gone.iter().map(|(_, line)| line.clone())).harms(Harm::All).counted(vain.count);
    draft.value("voters", voters).value("missing", gone.len()).value("quorum", quorum(voters));
    draft.number("voters", voters).number("missing", gone.len());
    let is_lost = is_quorum_lost(voters, gone.len());
    draft.for_members(gone.into_iter().map(|(at, _)| at));
    is_lost.then_some(draft)
}

/// Returns the open question for a log with failed elections, when the state of the other members
/// is unknown.
pub(super) fn finds_no_leader(facts: &Facts, vain: &FailedElections<'_>) -> OpenQuestion {
    let open = vain.log.log.elections.leaderless().find(|time| time.until.is_none());
    // Elections from before the last leader are no part of the present time without one.
    let mut values = Values::from_iter(open.map(|time| ("count", time.elections.to_string())));
    values.extend(
        open.and_then(|time| Some(("since", time.from.as_read.as_ref()?.escaped().to_string()))),
    );
    let failed =
        vain.log.log.sightings_of(msg::SERVER_ERROR_RESPONSE).map(|s| s.count).sum::<u64>();
    values.extend((failed > 0).then(|| ("failed", failed.to_string())));
    OpenQuestion::new("alone", values, vec!["etcdctl endpoint status of all members"])
        .for_members(facts, vain.log.member)
}
