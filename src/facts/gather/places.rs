//! Finds the place of each member's data, and drops the listings of folders that it does not use.

use std::cmp::Reverse;

use jiff::{SignedDuration, Timestamp};

use super::{
    FactsBuilder,
    node_folders::{self, NodeFolder},
};
use crate::{
    facts::{DataPlace, Facts, Known, MemberIndex, MissingMount, OtherCopy, times::Text},
    parse::{
        etcdctl::Quoted,
        host::{
            instance::{Description, Field, FileStatus, InstanceFile},
            listing::Listing,
        },
        log::When,
        metrics::Metric,
    },
    sort::StableSort,
    text::Untrusted,
};

/// The error allowed for the start time of a process. The kernel derives it from the time of the
/// boot, in whole seconds.
const START_TOLERANCE: SignedDuration = SignedDuration::from_secs(5);

/// The place of the data on one host.
pub(super) struct HostPlace {
    host: Untrusted,
    /// The time of the collection.
    when: Option<When>,
    place: DataPlace,
}

impl FactsBuilder {
    /// Records the place of the data on each host, and empties the listings of other folders.
    pub(super) fn enter_places(&mut self, texts: &mut [Text]) {
        let mut unused = Vec::new();
        for folder in node_folders::all(texts) {
            let started = folder.row("host/").and_then(|(row, _)| row.started.as_deref());
            let (host, when) = (Untrusted::from(folder.node), started.and_then(When::read));
            let description = folder.description();
            if let Some(stopped) = description.and_then(|it| it.get(Field::NotRunning)) {
                self.without_etcd.push((host.clone(), stopped.quote.clone(), when));
            }
            let place = match description {
                Some(description) => described(description, &folder),
                None => by_manifest(&folder),
            };
            let Some((place, is_listed)) = place else { continue };
            unused.extend((!is_listed).then(|| format!("{}host/data-dir.txt", folder.path)));
            self.places.push(HostPlace { host, when, place });
        }
        for (.., extract) in texts.iter_mut().filter(|(path, ..)| unused.contains(path)) {
            extract.passages.iter_mut().for_each(|passage| passage.listing = Listing::default());
        }
    }
}

fn listing<'t>(folder: &NodeFolder<'t>) -> Option<&'t Listing> {
    folder.passages("host/data-dir.txt").next().map(|passage| &passage.listing)
}

fn is_same_path(one: &str, other: &str) -> bool {
    one.trim_end_matches('/') == other.trim_end_matches('/')
}

fn known(quoted: &Quoted<Untrusted>) -> Known<Untrusted> {
    Known { value: quoted.value.clone(), quote: quoted.quote.clone() }
}

/// Returns the place that a collection describes, and whether it listed that folder.
fn described(description: &Description, folder: &NodeFolder<'_>) -> Option<(DataPlace, bool)> {
    let named = description.get(Field::DataDir)?;
    let quote = |field| description.get(field).map(|it| it.quote.clone());
    let readable = description.get(Field::ReadableAt).map(|it| it.value.raw());
    let files = match folder.texts.get("host/data-files.txt").and_then(|it| it.instance.as_deref())
    {
        Some(InstanceFile::Files(files)) => files.as_slice(),
        _ => &[],
    };
    let own_path = readable.map(|path| format!("{}/member", path.trim_end_matches('/')));
    let own = files.iter().find(|file| Some(file.value.path.raw()) == own_path.as_deref());
    let born =
        |own: &Quoted<FileStatus>| Some(Known { value: own.value.born?, quote: own.quote.clone() });
    let mut other_copies = copies(files, own);
    other_copies.retain(|copy| !is_of_other_etcd(copy, description));
    let place = DataPlace {
        named: Some(known(named)),
        on_host: description.get(Field::OnHost).map(known),
        in_container_layer: quote(Field::InContainerLayer),
        is_hidden: false,
        has_other_etcd: quote(Field::OtherProcess).or(quote(Field::OtherDataDir)).is_some(),
        on_tmpfs: quote(Field::OnTmpfs),
        missing_mount: description.get(Field::NotMounted).and_then(missing_mount),
        created: own.and_then(born),
        wal_written: own_path.and_then(|path| last_write(files, &format!("{path}/wal/"))),
        other_copies,
    };
    let listed = listing(folder).and_then(Listing::folder);
    let is_listed = listed.is_none_or(|it| readable.is_some_and(|own| is_same_path(own, it.raw())));
    Some((place, is_listed))
}

fn last_write(files: &[Quoted<FileStatus>], folder: &str) -> Option<Known<Timestamp>> {
    let own = files.iter().filter(|file| file.value.path.raw().starts_with(folder));
    let newest = own.max_by_key(|file| file.value.written)?;
    Some(Known { value: newest.value.written?, quote: newest.quote.clone() })
}

/// Parses `/srv (in /etc/fstab)`.
fn missing_mount(line: &Quoted<Untrusted>) -> Option<Known<MissingMount>> {
    let (point, file) = line.value.raw().strip_suffix(')')?.rsplit_once(" (in ")?;
    let unit = file.rsplit('/').next().filter(|name| name.strip_suffix(".mount").is_some());
    let value = MissingMount { mount_point: point.into(), unit: unit.map(Untrusted::from) };
    Some(Known { value, quote: line.quote.clone() })
}

/// Returns the folders among `files` that hold a database or a WAL, except `own`. A folder that has
/// several paths counts once.
fn copies(files: &[Quoted<FileStatus>], own: Option<&Quoted<FileStatus>>) -> Vec<OtherCopy> {
    let mut seen: Vec<(u64, u64)> = own.iter().map(|own| own.value.identity).collect();
    let mut found = Vec::new();
    for folder in files {
        let path = folder.value.path.raw();
        let with_start = |start: &'static str| {
            let is_in = move |file: &&Quoted<FileStatus>| {
                file.value.path.raw().strip_prefix(path).is_some_and(|rest| rest.starts_with(start))
            };
            files.iter().filter(is_in)
        };
        let database = with_start("/snap/db").next();
        let newest =
            database.into_iter().chain(with_start("/wal/")).max_by_key(|it| it.value.written);
        let Some(newest) = newest.filter(|_| !seen.contains(&folder.value.identity)) else {
            continue;
        };
        seen.push(folder.value.identity);
        let holder = path.strip_suffix("/member").filter(|holder| !holder.is_empty());
        found.push(OtherCopy {
            path: holder.unwrap_or(path).into(),
            is_renamed: holder.is_none(),
            written: newest.value.written,
            database_bytes: database.map(|file| file.value.bytes),
            quote: newest.quote.clone(),
        });
    }
    found.stable_sort_by_key(|copy| Reverse(copy.written));
    found
}

/// Whether a copy's path starts with another etcd's data directory, and with no longer one of the
/// member. `/var/lib/etcd-events.old` then is not the old data of `/var/lib/etcd`.
fn is_of_other_etcd(copy: &OtherCopy, description: &Description) -> bool {
    let fit = |field| {
        let dirs = description.all(field).map(|dir| dir.value.raw());
        dirs.filter(|dir| copy.path.raw().starts_with(dir)).map(str::len).max()
    };
    let other = fit(Field::OtherDataDir);
    other.is_some() && other >= fit(Field::OnHost).max(fit(Field::DataDir))
}

/// Returns the place that an older manifest shows. Release 0.2 followed a pod's volumes to read the
/// member's files, but listed the host's folder at the path in etcd's flag.
fn by_manifest(folder: &NodeFolder<'_>) -> Option<(DataPlace, bool)> {
    let (row, quote) = folder.row("files/member/snap/").or_else(|| {
        folder.row("files/member").filter(|(row, _)| row.path.ends_with("/files/member"))
    })?;
    let read = row.reads.first()?;
    let read = read.rsplit_once("/member/snap/").map_or(read.as_str(), |(dir, _)| dir);
    let listing = listing(folder)?;
    let listed = listing.folder().filter(|listed| !is_same_path(listed.raw(), read))?;
    let place = DataPlace {
        named: Some(Known { value: listed.clone(), quote: quote.clone() }),
        on_host: Some(Known { value: read.into(), quote: quote.clone() }),
        other_copies: as_copy(listing).into_iter().collect(),
        ..DataPlace::default()
    };
    Some((place, false))
}

fn as_copy(listing: &Listing) -> Option<OtherCopy> {
    let written = listing.written()?;
    Some(OtherCopy {
        path: listing.data_dir()?.into(),
        is_renamed: false,
        written: Some(written.value),
        database_bytes: listing.database_bytes(),
        quote: written.quote.clone(),
    })
}

/// Gives each member the newest place from its host, and drops the listings that prove to be of
/// other folders.
pub(super) fn close(facts: &mut Facts, mut places: Vec<HostPlace>) {
    places.stable_sort_by_key(|it| it.when.map(|when| when.sort_key()));
    for HostPlace { host, place, .. } in places {
        let is_named = |at: &MemberIndex| {
            let named = place.named.as_ref().map(|named| &named.value);
            let is_here = facts.member(*at).is_some_and(|it| it.host.as_ref() == Some(&host));
            is_here && named.is_some() && facts.flag_of(*at, "data-dir") == named
        };
        let at = (0..facts.members.len()).find(is_named).or_else(|| facts.member_on(&host));
        facts.data_places.extend(at.map(|at| (at, place)));
    }
    for (host, listing) in std::mem::take(&mut facts.listings) {
        let on_host = host.as_ref().and_then(|host| facts.only_member_on(host));
        let Some(at) = on_host.filter(|at| is_older_than_process(facts, *at, &listing)) else {
            facts.listings.push((host, listing));
            continue;
        };
        let place = facts.data_places.entry(at).or_default();
        (place.on_host, place.created) = (None, None);
        place.is_hidden = place.in_container_layer.is_none();
        place.other_copies.extend(as_copy(&listing));
        place.other_copies.stable_sort_by_key(|copy| Reverse(copy.written));
    }
}

/// Whether nothing in a listing was written since the member's process started. etcd writes to its
/// database at every start, so it uses another folder: in its container, or under a later mount.
fn is_older_than_process(facts: &Facts, at: MemberIndex, listing: &Listing) -> bool {
    let is_older = || {
        facts.member(at)?.runs.as_ref()?;
        listing.database_bytes()?;
        let metrics = facts.measured.iter().find(|metrics| metrics.member == Some(at))?;
        let started =
            Timestamp::from_second(metrics.gauge(Metric::ProcessStartTime)? as i64).ok()?;
        let is_before = |a: Timestamp, b: Timestamp| b.duration_since(a) > START_TOLERANCE;
        let taken = listing.taken?.instant()?;
        Some(is_before(listing.written()?.value, started) && is_before(started, taken))
    };
    is_older().unwrap_or_default()
}
