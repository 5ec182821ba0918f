//! Checks that earlier bundles are earlier and of the same cluster, and adds their facts.

use std::{collections::BTreeSet, fmt};

use jiff::Timestamp;

use crate::{
    analyze::Evidence,
    facts::{Facts, address_of, is_local},
    parse::etcdctl::hex_id,
    sort::StableSort,
    text::Untrusted,
};

/// The reason why two bundles cannot be compared. Each names the earlier input.
#[derive(Debug, PartialEq, Eq)]
pub enum Mismatch {
    /// Its content was given before.
    Twice(String),
    /// It has no time with year and zone.
    Undated(String),
    /// The new input has no such time.
    NewUndated,
    /// It has another cluster id than the new input: its own, and the new one.
    OtherCluster(String, u64, u64),
    /// It does not end before the new input: its end, and the new one's.
    NotEarlier(String, Timestamp, Timestamp),
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Twice(name) => write!(f, "--before {name}: the same bundle is given twice"),
            Self::Undated(name) => write!(
                f,
                "--before {name}: it has no timestamp with a year and time zone, so it cannot be \
                 compared"
            ),
            Self::NewUndated => f.write_str(
                "--before: the new input has no timestamp with a year and time zone, so it cannot \
                 be compared",
            ),
            Self::OtherCluster(name, old, new) => write!(
                f,
                "--before {name}: it is from cluster {old:x}, but the new input is from cluster \
                 {new:x}. A cluster that was restored from a snapshot can have a new ID too"
            ),
            Self::NotEarlier(name, old, new) => write!(
                f,
                "--before {name}: it ends at {old:.0}, not before the new input ({new:.0}). Give \
                 the older bundle to --before"
            ),
        }
    }
}

impl std::error::Error for Mismatch {}

/// Adds the facts of named earlier bundles to `new`, and returns the latest of these bundles.
///
/// # Errors
/// When a bundle is given twice, is of another cluster, has no time, or is not earlier.
pub fn add_earlier(
    new: &mut Evidence,
    mut earlier: Vec<(String, Evidence)>,
) -> Result<Option<Evidence>, Mismatch> {
    let mut digests = BTreeSet::from([new.digest.as_str().to_owned()]);
    for (name, old) in &earlier {
        if !digests.insert(old.digest.as_str().to_owned()) {
            return Err(Mismatch::Twice(name.clone()));
        }
        check_cluster(name, &old.facts, &new.facts)?;
        check_order(name, &old.facts, &new.facts)?;
    }
    earlier.stable_sort_by_cached_key(|(_, old)| {
        (old.facts.latest_instant(), old.digest.as_str().to_owned())
    });
    let latest = earlier.pop().map(|(_, old)| old);
    let all = &mut new.facts.earlier_facts;
    let others = earlier.into_iter().map(|(_, old)| old.facts);
    let each = others.chain(latest.iter().map(|old| old.facts.clone()));
    for mut facts in each.filter(|facts| facts.separate_clusters.is_empty()) {
        all.append(&mut facts.earlier_facts);
        all.push(facts);
    }
    all.stable_sort_by_cached_key(|facts| facts.latest_instant());
    Ok(latest)
}

/// The earlier bundle that a report is compared with.
#[derive(Debug)]
pub(crate) struct Baseline {
    /// The bundle, if one was given.
    pub evidence: Option<Evidence>,
    /// The two cluster IDs, if the same hosts now run a cluster with another one.
    pub new_id: Option<Mismatch>,
}

/// Like [`add_earlier`], but also accepts a single bundle of the cluster that ran at the same
/// addresses before a restore or a new founding. Its facts are of no use for forecasts.
pub(crate) fn baseline(
    new: &mut Evidence,
    mut earlier: Vec<(String, Evidence)>,
) -> Result<Baseline, Mismatch> {
    if let [(name, old)] = &earlier[..]
        && let Err(new_id) = check_cluster(name, &old.facts, &new.facts)
        && shares_a_place(&old.facts, &new.facts)
    {
        check_order(name, &old.facts, &new.facts)?;
        return Ok(Baseline { evidence: earlier.pop().map(|(_, old)| old), new_id: Some(new_id) });
    }
    Ok(Baseline { evidence: add_earlier(new, earlier)?, new_id: None })
}

/// Whether a member in each bundle has the same host, or the same peer URL other than a local one.
fn shares_a_place(old: &Facts, new: &Facts) -> bool {
    let places = |facts: &Facts| -> BTreeSet<Untrusted> {
        let peers = facts.members.iter().flat_map(|member| &member.peers);
        let hosts = facts.members.iter().flat_map(|member| &member.host);
        peers.filter(|url| !is_local(address_of(url.raw()))).chain(hosts).cloned().collect()
    };
    !places(old).is_disjoint(&places(new))
}

fn check_cluster(name: &str, old: &Facts, new: &Facts) -> Result<(), Mismatch> {
    let (old_ids, new_ids) = (cluster_ids(old), cluster_ids(new));
    match old_ids.first().zip(new_ids.first()) {
        Some((old_id, new_id)) if old_ids.is_disjoint(&new_ids) => {
            Err(Mismatch::OtherCluster(name.to_owned(), *old_id, *new_id))
        }
        _ => Ok(()),
    }
}

fn check_order(name: &str, old: &Facts, new: &Facts) -> Result<(), Mismatch> {
    let since = old.latest_instant().ok_or_else(|| Mismatch::Undated(name.to_owned()))?;
    let until = new.latest_instant().ok_or(Mismatch::NewUndated)?;
    if since < until { Ok(()) } else { Err(Mismatch::NotEarlier(name.to_owned(), since, until)) }
}

/// Whether the bundles share a cluster id or a member id.
pub(super) fn is_proved_same(old: &Facts, new: &Facts) -> bool {
    let mut ids = old.members.iter().filter_map(|member| member.id);
    !cluster_ids(old).is_disjoint(&cluster_ids(new))
        || ids.any(|id| new.members.iter().any(|member| member.id == Some(id)))
}

/// Returns the ids in the members' answers, or else in the logs, which can predate a restore.
fn cluster_ids(facts: &Facts) -> BTreeSet<u64> {
    let answered = facts.statuses.iter().filter_map(|(_, status)| status.value.cluster_id);
    let answered: BTreeSet<u64> =
        answered.chain(facts.hashes.iter().filter_map(|hash| hash.cluster)).collect();
    if !answered.is_empty() {
        return answered;
    }
    facts.logs.iter().flat_map(|log| &log.log.clusters).filter_map(|id| hex_id(id.raw())).collect()
}
