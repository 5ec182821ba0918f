//! Finds out how the files of each owner fit together: which one continues which, and which overlap.

use super::{SECOND, file::SortedFile, order::Stream, owners::Owner, runs::NO_TIME};
use crate::sort::StableSort;

/// The time of a stream without any date. Its lines come last.
pub(super) const AT_THE_END: i64 = i64::MAX;

/// The number of an owner's earlier files among which a file's predecessor is searched. A member's
/// folder has about ten logs.
const MAX_SEARCHED: usize = 64;

/// A stream among those of all files.
#[derive(Debug)]
pub(super) struct Joined {
    /// The index of its file, and its own index there.
    pub(super) place: (usize, usize),
    pub(super) stream: Stream,
    /// The number of its owner.
    pub(super) owner: usize,
    /// The number that it shares with the streams that it continues. Equal lines within a chain are
    /// true repeats.
    pub(super) chain: usize,
    /// The earliest time of its opening.
    pub(super) opening: i64,
    /// Whether it begins within another stream, so that its opening may be a copy.
    pub(super) begins_within: bool,
    /// Whether any of its lines may be a copy, or have one.
    pub(super) may_have_copies: bool,
}

impl Joined {
    pub(super) fn is_unnamed(&self) -> bool {
        matches!(self.stream.owner, Owner::Unnamed(_))
    }
}

type InFile<'f> = (Joined, &'f SortedFile);

/// Returns all streams in the order that applies to lines of the same time.
pub(super) fn join(files: &[SortedFile]) -> Vec<Joined> {
    let mut all: Vec<InFile<'_>> = Vec::new();
    for (file_at, file) in files.iter().enumerate() {
        for (at, stream) in file.streams.iter().enumerate() {
            let joined = Joined {
                place: (file_at, at),
                stream: stream.clone(),
                owner: 0,
                chain: all.len(),
                opening: AT_THE_END,
                begins_within: false,
                may_have_copies: file.has_passages,
            };
            all.push((joined, file));
        }
    }
    all.stable_sort_by(|(a, x), (b, y)| {
        (&a.stream.owner, &x.rotation).cmp(&(&b.stream.owner, &y.rotation))
    });
    // A copy may lack the lines that name its member.
    let has_unnamed =
        all.len() > 1 && all.iter().any(|(it, _)| it.is_unnamed() && it.stream.is_shown);
    let owners = all.chunk_by_mut(|(a, _), (b, _)| a.stream.owner == b.stream.owner);
    for (owner, streams) in owners.enumerate() {
        streams
            .chunk_by_mut(|(_, a), (_, b)| a.rotation.log == b.rotation.log)
            .for_each(date_by_name);
        streams.stable_sort_by_key(|(it, _)| (it.stream.latest_first, it.stream.last));
        for at in 0..streams.len() {
            if let (earlier, [next, later @ ..]) = streams.split_at_mut(at) {
                let earlier = earlier.get(at.saturating_sub(MAX_SEARCHED)..).unwrap_or_default();
                attach(next, earlier, later.get(..MAX_SEARCHED).unwrap_or(later));
            }
        }
        let chain = streams.first().map(|(it, _)| it.chain);
        let has_several = streams.iter().any(|(it, _)| Some(it.chain) != chain);
        for (joined, _) in streams {
            joined.owner = owner;
            joined.may_have_copies |= has_several || has_unnamed;
        }
    }
    all.into_iter().map(|(joined, _)| joined).collect()
}

/// Dates the files of a rotated log that lie wholly within a stack trace, by the file before them.
fn date_by_name(rotated: &mut [InFile<'_>]) {
    let first = rotated.iter().map(|(it, _)| it.stream.first).find(|first| *first != NO_TIME);
    let Some(mut before) = first.map(|first| (first, first)) else { return };
    for (Joined { stream, .. }, _) in rotated {
        if stream.first == NO_TIME {
            (stream.first, stream.last, stream.latest_first) = (before.0, before.0, before.1);
        }
        before = (stream.last, stream.last.max(stream.latest_first));
    }
}

/// Joins a stream to the one of the earlier streams that it continues, if there is one.
fn attach((next, file): &mut InFile<'_>, earlier: &[InFile<'_>], later: &[InFile<'_>]) {
    let Stream { first, latest_first, last, has_etcd, opens_with_crash, .. } = next.stream;
    if first == NO_TIME {
        return;
    }
    // While logrotate packs a file, it is there twice.
    let is_rotated = |other: &SortedFile| {
        other.rotation.log == file.rotation.log && other.rotation != file.rotation
    };
    let alike = earlier.iter().filter(|(it, other)| {
        it.stream.first != NO_TIME && (it.stream.has_etcd == has_etcd || is_rotated(other))
    });
    // Two long logs that share only one second of a journal were cut there. An excerpt of one second
    // is more likely a copy.
    let is_cut_in_second =
        |it: &Stream| first < latest_first && it.first < first && last > latest_first;
    let is_continued = |(it, other): &&InFile<'_>| {
        let touches = it.stream.last <= latest_first;
        it.stream.last < first || touches && (is_rotated(other) || is_cut_in_second(&it.stream))
    };
    let is_covered = alike.clone().any(|it| !is_continued(&it));
    let is_covered_in_rotation =
        alike.clone().any(|it| !is_continued(&it) && it.1.rotation.log == file.rotation.log);
    let before = alike.filter(is_continued).max_by_key(|(it, of)| (is_rotated(of), it.stream.last));
    match before.filter(|(_, other)| !is_covered || is_rotated(other) && !is_covered_in_rotation) {
        Some((before, other)) => {
            // Other undated lines, such as those of a start script, belong to the line after them.
            let follows = is_rotated(other) || opens_with_crash;
            next.opening = if follows { before.stream.last } else { before.stream.last.max(first) };
            // The streams of a chain must not overlap, and a rotated file has the better claim.
            let has_successor = later.iter().any(|(_, of)| of.rotation.log == other.rotation.log);
            if is_rotated(other) || !has_successor {
                next.chain = before.chain;
            }
        }
        None => {
            // The other file has the fractions that order this second, so its lines go first.
            let has_fractions = latest_first < first + SECOND - 1;
            next.opening = if is_covered && has_fractions { latest_first } else { first };
            next.begins_within = is_covered;
        }
    }
    next.stream.last = last.max(next.opening);
}
