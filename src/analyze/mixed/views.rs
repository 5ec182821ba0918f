//! Collects what each text, and the settings of each instance, show of their cluster.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    analyze::same_cluster::ClusterIdentity,
    bundle::{Quote, Row},
    facts::{
        AskedPod, Facts, Member,
        instance::Instance,
        times::{MIN_ROUND_GAP, Text, collection_rounds, is_below},
    },
    parse::{
        etcdctl::{AlarmKind, Answer, Quoted},
        extract::Extract,
        logbook::is_etcd,
    },
    text::Untrusted,
};

/// The settings that hold addresses of members.
const URL_FLAGS: [&str; 3] =
    ["initial-cluster", "initial-advertise-peer-urls", "advertise-client-urls"];

/// The maximum number of members, and of alarms, that are kept of one text. etcd recommends at most
/// seven members.
const MAX_ITEMS: usize = 16;

/// The evidence that a cluster exists at the end, the strongest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Proof {
    /// It answered a collection with its member list.
    CollectedList,
    /// A member list that somebody saved, which may be old.
    SavedList,
    /// The log of a pod's present container.
    LogOfPod,
    /// The settings of the etcd that a collection chose on its host.
    Settings,
}

/// What one source shows of a cluster. Without a proof, it only ties other views together.
#[derive(Default)]
pub(super) struct View {
    pub(super) path: String,
    pub(super) identity: ClusterIdentity,
    pub(super) proof: Option<(Proof, Quote)>,
    pub(super) members: Vec<Member>,
    pub(super) node: Option<Untrusted>,
    pub(super) pod: Option<AskedPod>,
    pub(super) alarms: Vec<(AlarmKind, Option<u64>, Quote)>,
}

/// Returns the views of the texts that name an ID or an address.
pub(in crate::analyze) fn of_texts(texts: &[Text]) -> Views {
    let mut rows: BTreeMap<String, &Row> = BTreeMap::new();
    for (path, _, extract) in texts {
        let top = path.trim_end_matches(|c| c != '/');
        let planned = extract.planned.iter().flat_map(|planned| &planned.manifest.rows);
        rows.extend(planned.map(|row| (format!("{top}{}", row.path), row)));
    }
    let past = past_folders(texts);
    let view = |(path, node, extract): &Text| {
        let identity = identity_of(extract);
        if identity.is_empty() {
            return None;
        }
        let node = node.as_deref().map(Untrusted::from);
        let mut view = View { path: path.clone(), identity, node, ..View::default() };
        if !past.iter().any(|folder| is_below(path, folder)) {
            view.add_present(extract, rows.get(path).copied());
        }
        Some(view)
    };
    Views(texts.iter().filter_map(view).collect())
}

/// The views of all texts. They are taken before the facts are gathered, which consumes the texts.
pub(in crate::analyze) struct Views(pub(super) Vec<View>);

/// Returns the folders of the collections that ended well before the last one. The cluster may have
/// been restored on other hosts since.
fn past_folders(texts: &[Text]) -> Vec<&str> {
    let rounds = collection_rounds(texts);
    let Some(last) = rounds.last().map(|round| round.began) else { return Vec::new() };
    let past = rounds.into_iter().filter(|it| last.duration_since(it.until) >= MIN_ROUND_GAP);
    past.flat_map(|round| round.folders).collect()
}

fn answers(extract: &Extract) -> impl Iterator<Item = &Quoted<Answer>> {
    extract.passages.iter().flat_map(|passage| &passage.answers)
}

/// Returns the URLs in a list of `URL` or `NAME=URL`.
fn urls_in(list: &str) -> Vec<Untrusted> {
    list.split(',').map(|item| item.split_once('=').map_or(item, |(_, url)| url).into()).collect()
}

/// Returns all IDs and addresses of a text. Members that were restored or bootstrapped alone have
/// nothing in common in their answers, but their settings, logs and clients still name the others.
fn identity_of(extract: &Extract) -> ClusterIdentity {
    let mut identity = ClusterIdentity::from_extracts(std::iter::once(extract));
    for (_, log) in extract.logbook.logs() {
        let members = log.membership.members().flat_map(|(_, urls, _)| urls);
        identity.add_addresses(log.peer_urls.iter().chain(members));
    }
    for setup in extract.passages.iter().flat_map(|passage| &passage.setups) {
        let lists = URL_FLAGS.iter().filter_map(|flag| setup.value(flag));
        lists.for_each(|list| identity.add_addresses(urls_in(list).iter()));
    }
    identity.add_addresses(answers(extract).filter_map(|answer| match &answer.value {
        Answer::EndpointHealth { endpoint, .. } => Some(endpoint),
        _ => None,
    }));
    identity
}

fn named(name: &Untrusted) -> Member {
    Member { key: name.clone(), name: Some(name.clone()), ..Member::default() }
}

impl View {
    /// Adds what a text shows of the present. `row` is its row in a bundle's manifest.
    fn add_present(&mut self, extract: &Extract, row: Option<&Row>) {
        let argv: Vec<&str> = row.iter().flat_map(|row| &row.argv).map(String::as_str).collect();
        if let [_, "-n", namespace, "exec" | "logs", name, ..] = argv[..] {
            let node = self.node.clone();
            self.pod = Some(AskedPod { namespace: namespace.into(), name: name.into(), node });
        }
        let of_list = if row.is_some() { Proof::CollectedList } else { Proof::SavedList };
        for Quoted { value, quote } in answers(extract) {
            match value {
                Answer::Member { id, name, peer_urls, .. } if self.members.len() < MAX_ITEMS => {
                    self.proof.get_or_insert((of_list, quote.clone()));
                    let key = name.clone().unwrap_or_else(|| format!("{id:x}").into());
                    let (name, id, peers) = (name.clone(), Some(*id), peer_urls.clone());
                    self.members.push(Member { key, name, id, peers, ..Member::default() });
                }
                Answer::Alarm { member, kind } if self.alarms.len() < MAX_ITEMS => {
                    self.alarms.push((kind.clone(), *member, quote.clone()));
                }
                _ => {}
            }
        }
        if self.pod.is_some() && !argv.contains(&"--previous") && self.identity.has_addresses() {
            self.add_log_of_pod(extract);
        }
    }

    /// A cluster without a quorum gives no member list, but its pods still have their logs.
    fn add_log_of_pod(&mut self, extract: &Extract) -> Option<()> {
        let (_, log) = extract.logbook.logs().find(|(writer, _)| is_etcd(writer))?;
        let first = log.first.as_ref().filter(|_| !log.clusters.is_empty())?;
        let name = log.names.first().or(self.pod.as_ref().map(|pod| &pod.name))?;
        self.members.push(named(name));
        self.proof.get_or_insert((Proof::LogOfPod, first.quote.clone()));
        Some(())
    }

    /// Returns the view of an instance's next start. Steps edit these settings, whether that etcd
    /// runs or not.
    pub(super) fn of_instance(instance: &Instance, facts: &Facts) -> Self {
        let mut view = Self { node: instance.host.clone(), ..Self::default() };
        let lists = URL_FLAGS.iter().filter_map(|flag| instance.next_start.value(flag));
        let urls: BTreeSet<Untrusted> = lists.flat_map(|list| urls_in(list.raw())).collect();
        view.identity.add_addresses(urls.iter());
        // The instances of earlier collections are kept, and may no longer exist.
        let is_present = instance.is_collected && facts.earlier_facts.is_empty();
        if let Some(setting) = instance.next_start.get("name")
            && let Some(name) = &setting.value
            && is_present
            && view.identity.has_addresses()
        {
            view.members.push(named(name));
            view.proof = Some((Proof::Settings, setting.quote.clone()));
        }
        view
    }
}
