//! Adds to a member's episodes those of its stalls that keep their rhythm. A stalled disk that no
//! fsync happens to wait for shows only as a slow request, and perhaps only in the log.

use std::collections::BTreeMap;

use jiff::SignedDuration;

use super::{
    Key,
    cause::Cause,
    episodes::{Episode, MAX_PAUSE_MS},
    track::{Span, Track},
};
use crate::{
    facts::Facts,
    sort::StableSort,
    state::{episodes::Episode as LoggedEpisode, stalls::keep_rhythm, witness::Witness},
};

/// The causes that hold up a running member.
const STALLING: [Cause; 3] = [Cause::Pause, Cause::CpuShortage, Cause::DiskStall];

/// The kinds of a stall whose cause the samples do not show.
const UNEXPLAINED: [Cause; 2] = [Cause::NoAnswer, Cause::RequestStall];

/// Moves stalls without a cause, recorded or logged, to the group whose rhythm they keep.
pub(super) fn join_stalls(
    groups: &mut BTreeMap<Key, Vec<Episode>>,
    tracks: &[Track<'_>],
    facts: &Facts,
) {
    let keys: Vec<Key> = groups.keys().filter(|key| STALLING.contains(&key.0)).cloned().collect();
    for key in keys {
        let stalls = unexplained_stalls(groups, &key.1, tracks, facts);
        let Some(own) = groups.get_mut(&key) else { continue };
        let mut added = in_rhythm(own, stalls);
        // Most of the episodes must show the cause themselves.
        if added.len() >= own.len() {
            continue;
        }
        let spans: Vec<Span> = added.iter().map(|stall| stall.span).collect();
        for stall in &mut added {
            (stall.cause, stall.is_by_rhythm, stall.is_uncertain) = (key.0, true, true);
        }
        own.append(&mut added);
        own.stable_sort_by_key(|episode| episode.span);
        groups.retain(|_, episodes| {
            episodes.retain(|it| !UNEXPLAINED.contains(&it.cause) || !spans.contains(&it.span));
            !episodes.is_empty()
        });
    }
}

/// Returns the members' recorded stalls without a cause, and the logged ones that no sample shows.
fn unexplained_stalls(
    groups: &BTreeMap<Key, Vec<Episode>>,
    members: &[usize],
    tracks: &[Track<'_>],
    facts: &Facts,
) -> Vec<Episode> {
    let is_meant = |it: &&Episode| {
        UNEXPLAINED.contains(&it.cause) && it.tracks.iter().any(|at| members.contains(at))
    };
    let mut stalls: Vec<Episode> = groups.values().flatten().filter(is_meant).cloned().collect();
    for witness in Witness::all(facts).iter().filter(|witness| witness.member.is_some()) {
        let track = tracks.iter().position(|track| track.member == witness.member);
        let Some(track) = track.filter(|at| members.contains(at)) else { continue };
        for stall in witness.stalls().iter().filter_map(|stall| from_log(stall, track)) {
            let around = stall.span.widened(MAX_PAUSE_MS, MAX_PAUSE_MS);
            if !groups.values().flatten().chain(&stalls).any(|it| it.span.overlaps(around)) {
                stalls.push(stall);
            }
        }
    }
    stalls
}

fn from_log(stall: &LoggedEpisode<'_>, track: usize) -> Option<Episode> {
    Some(Episode {
        span: Span {
            from_ms: stall.from.instant()?.as_millisecond(),
            to_ms: stall.until.instant()?.as_millisecond(),
        },
        cause: Cause::RequestStall,
        tracks: vec![track],
        stall_ms: stall.stall().and_then(|took| took.as_millis().try_into().ok()),
        bounds: None,
        resolution_ms: 0,
        is_harmful: true,
        sent_kib: 0,
        is_process_stopped: false,
        is_throttled: false,
        is_stolen: false,
        is_uncertain: true,
        is_by_rhythm: false,
    })
}

/// Returns the stalls that are evenly spaced with two neighbours, of which one shows the cause.
fn in_rhythm(own: &[Episode], mut stalls: Vec<Episode>) -> Vec<Episode> {
    let start = |episode: &Episode| (episode.span.from_ms, episode.cause.is_known());
    let mut starts: Vec<(i64, bool)> = own.iter().chain(&stalls).map(start).collect();
    starts.sort_unstable();
    let is_even = |three: &&[(i64, bool)]| {
        let [first, second, third] = **three else { return false };
        let [one, next] = [second.0 - first.0, third.0 - second.0].map(SignedDuration::from_millis);
        keep_rhythm(one, next) && three.iter().any(|(_, is_known)| *is_known)
    };
    let even: Vec<(i64, bool)> = starts.windows(3).filter(is_even).flatten().copied().collect();
    stalls.retain(|stall| even.contains(&start(stall)));
    stalls
}
