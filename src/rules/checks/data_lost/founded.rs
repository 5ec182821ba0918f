//! Reports members that began anew in the place of a cluster with data, and says where that data
//! may still be.

use crate::{
    facts::DataPlace,
    platform::Kind,
    rules::checks::prelude::*,
    state::copies::{Copies, DataCopy, EarlierLife, Refounded},
};

/// Returns the finding about the members that began anew.
pub(super) fn finding(facts: &Facts, copies: &Copies<'_>) -> Option<FindingBuilder> {
    let anew = copies.refounded.as_ref()?;
    let holders: Vec<&DataCopy<'_>> =
        copies.holders().into_iter().filter(|copy| copy.is_member).collect();
    // A member without a quorum of its own has formed no cluster, and the old one goes on.
    let has_old_quorum = facts.voters().is_some_and(|voters| holders.len() >= quorum(voters));
    if has_old_quorum && !anew.members.iter().any(|at| facts.serves(*at)) {
        return None;
    }
    let new_copies: Vec<&DataCopy<'_>> =
        anew.members.iter().filter_map(|at| copies.of_member(*at)).collect();
    let revision = |copy: &&DataCopy<'_>| {
        let known = copy.revision.as_ref()?;
        let line = member_evidence(facts, copy.member, &known.quote);
        Some(line.note(format!("revision {}", known.value)))
    };
    let starts = anew.foundings.iter().map(|it| line_of(facts, it.log, it.start));
    let signs = anew.earlier_life.iter().map(|(at, sign)| earlier_life(facts, *at, sign));
    let revisions =
        holders.iter().chain(new_copies.iter().filter(|it| it.is_empty())).filter_map(revision);
    let variant = if anew.foundings.is_empty() { "emptied" } else { "founded" };
    let mut draft = FindingBuilder::from_lines(variant, starts.chain(signs).chain(revisions))?;
    draft.for_members(anew.members.iter().copied()).harms(Harm::Data).value("founded", "yes");
    let is_of_host = |(_, sign): &(MemberIndex, EarlierLife<'_>)| {
        matches!(sign, EarlierLife::MissingMount(_) | EarlierLife::OtherCopy(_))
    };
    draft.confirmed_if(are_several([
        !anew.foundings.is_empty(),
        anew.earlier_life.iter().any(is_of_host),
        !holders.is_empty() || new_copies.iter().any(|copy| copy.is_empty()),
    ]));
    if let Some(first) = anew.foundings.iter().max_by_key(|founding| founding.age) {
        draft.time_range(moment(first.start), moment(first.start));
        // The end of a pasted log is not the time at which somebody looked.
        if facts.collected.is_some() {
            draft.duration("age", first.age);
        }
    }
    // Two members that come back together can elect a leader without the holder's last entries.
    draft.values.extend(anew.members.first().map(|at| ("first-back", list(&[facts.key(*at)]))));
    add_holders(facts, &holders, &mut draft);
    add_old_places(facts, anew, &mut draft);
    // During setup, users empty the directories before each attempt.
    if holders.is_empty() && setups::is_being_set_up(facts) {
        draft.harms(Harm::None).at_most(Severity::Info);
    }
    Some(draft)
}

fn earlier_life(facts: &Facts, at: MemberIndex, sign: &EarlierLife<'_>) -> Evidence {
    let logged = |line: &Mark| Evidence {
        kind: Some("log"),
        ..member_evidence(facts, at, &line.quote).at(moment(line))
    };
    match *sign {
        EarlierLife::MissingMount(line) => member_evidence(facts, at, line).note("not mounted"),
        EarlierLife::OtherCopy(line) => member_evidence(facts, at, line).note("older data"),
        EarlierLife::OwnLog(line) => logged(line).note("it served before"),
        EarlierLife::ApiServer(line) => logged(line).note("the API server served before"),
    }
}

/// Adds the members that still have the old data.
fn add_holders(facts: &Facts, holders: &[&DataCopy<'_>], draft: &mut FindingBuilder) {
    let Some(best) = holders.first() else { return };
    let keys = |is_wanted: &dyn Fn(MemberIndex) -> bool| -> Vec<Untrusted> {
        let members = holders.iter().map(|copy| copy.member).filter(|at| is_wanted(*at));
        members.map(|at| facts.key(at)).collect()
    };
    draft.value("holders", list(&keys(&|_| true))).value("source", list(&[facts.key(best.member)]));
    draft.values.extend(best.revision_number().map(|it| ("held-revision", it.to_string())));
    let stopped = keys(&|at| !facts.is_running(at));
    draft.values.extend((!stopped.is_empty()).then(|| ("stopped-holders", list(&stopped))));
    if holders.iter().any(|copy| facts.serves(copy.member)) {
        draft.value("holder-serves", "");
    }
    if facts.voters().is_some_and(|voters| holders.len() >= quorum(voters)) {
        draft.value("holders-quorum", "");
    }
}

/// Adds the missing disk or the folders with older data, or else the hosts to collect on.
fn add_old_places(facts: &Facts, anew: &Refounded<'_>, draft: &mut FindingBuilder) {
    let places: Vec<&DataPlace> =
        anew.members.iter().filter_map(|at| facts.data_place(*at)).collect();
    if let Some(mount) = places.iter().find_map(|place| place.missing_mount.as_ref()) {
        draft.value("old-place", "").value("mount-point", mount.value.mount_point.escaped());
        draft
            .values
            .extend(mount.value.unit.as_ref().map(|it| ("mount-unit", it.escaped().to_string())));
        return;
    }
    let copies = places.iter().flat_map(|place| &place.other_copies);
    let folders: Vec<Untrusted> =
        copies.filter(|copy| !copy.is_renamed).map(|copy| copy.path.clone()).collect();
    if let Some((newest, others)) = folders.split_first() {
        draft.value("old-place", "").value("old-dir", newest.escaped());
        let others: Vec<Untrusted> = others.iter().filter(|it| *it != newest).cloned().collect();
        draft.values.extend((!others.is_empty()).then(|| ("more-dirs", list(&others))));
    }
    if places.iter().any(|place| place.in_container_layer.is_some()) {
        draft.value("in-container", "");
    }
    if facts.platform.as_ref().is_some_and(|it| matches!(it.value.kind, Kind::StaticPod(_))) {
        draft.value("in-pod", "");
    }
    let is_collected = |at: &MemberIndex| {
        let host = facts.member(*at).and_then(|member| member.host.as_ref());
        facts.collections.iter().any(|collection| Some(&collection.host) == host)
    };
    if !facts.collections.is_empty() && places.is_empty() && !anew.members.iter().any(is_collected)
    {
        draft.value("unseen", "");
    }
}
