//! Compares the clocks that members told at their peer URLs with the clock of the collecting host.

use std::collections::BTreeMap;

use jiff::SignedDuration;

use super::{MIN_SKEW_US, readable};
use crate::rules::checks::prelude::*;

/// Reports the members whose clocks differ from those of a majority, or all that were compared if
/// there are only two.
pub(super) fn by_peer_urls(facts: &Facts) -> Option<FindingBuilder> {
    let told = || facts.probes.iter().filter(|probe| probe.clock_ahead.is_some());
    let differ = |a: SignedDuration, b: SignedDuration| {
        a.saturating_sub(b).as_micros().unsigned_abs() >= u128::from(MIN_SKEW_US)
    };
    let zero = SignedDuration::ZERO;
    let first = told().find(|probe| probe.clock_ahead.is_some_and(|by| differ(by, zero)))?;
    // Offsets from different hosts cannot be compared.
    let probes = || told().filter(|probe| probe.asked_by == first.asked_by);
    let mut clocks: BTreeMap<MemberIndex, SignedDuration> =
        probes().filter_map(|probe| Some((probe.member, probe.clock_ahead?))).collect();
    clocks.extend(first.asked_by.map(|own| (own, zero)));
    let agreeing = |with: SignedDuration| clocks.values().filter(|by| !differ(**by, with)).count();
    let common = clocks.values().copied().find(|by| agreeing(*by) >= quorum(clocks.len()));
    let base = common.unwrap_or(zero);
    let odd: Vec<(MemberIndex, SignedDuration)> = clocks
        .iter()
        .filter(|(_, by)| common.is_none() || differ(**by, base))
        .map(|(at, by)| (*at, by.saturating_sub(base)))
        .collect();
    let variant = match odd.as_slice() {
        _ if common.is_none() => "pair",
        [(_, by)] if by.is_positive() => "fast",
        [_] => "slow",
        _ => "active",
    };
    let most = odd.iter().map(|(_, by)| by.unsigned_abs()).max()?;
    let lines = probes().map(|probe| member_evidence(facts, probe.member, &probe.quote));
    let mut draft = FindingBuilder::from_lines(variant, lines)?;
    draft.for_members(odd.iter().map(|(at, _)| *at)).harms(Harm::None).value("by", readable(most));
    draft.values.extend(common.is_none().then(|| ("unclear", "1".to_owned())));
    Some(draft)
}
