//! Reads a `.snap` file: raft's position and members, and the members in the v2 store.

use std::{collections::BTreeMap, io::Read};

use serde::Deserialize;

use super::{
    figures::{
        Damage, DamageKind, FORMAT, Figure, FileKind, Header, Id, Member, RaftSnapshot, Unread,
    },
    protobuf::{self, Value},
};

/// The largest file that is read. Without keys of the v2 API, it has about 10 kB.
const MAX_FILE_BYTES: u64 = 32 << 20;

/// Maximum number of members that are kept. etcd recommends at most seven.
const MAX_MEMBERS: usize = 64;

/// Maximum number of peer URLs, and of client URLs, that are kept of a member.
const MAX_URLS: usize = 4;

/// The longest name or URL that is kept: a DNS name with scheme and port.
const MAX_TEXT_BYTES: usize = 272;

/// Returns the figures of a `.snap` file.
pub fn read(from: &mut dyn Read) -> Vec<Figure> {
    let mut file = Vec::new();
    let unread = match from.take(MAX_FILE_BYTES + 1).read_to_end(&mut file) {
        Ok(length) => (length as u64 > MAX_FILE_BYTES).then_some(Unread::NoRoom),
        Err(_) => Some(Unread::ReadError),
    };
    let (kind, bytes) = (FileKind::RaftSnapshot, file.len() as u64);
    let header = Header { format: FORMAT, kind, bytes, packed: None, unread };
    let mut figures = vec![Figure::EtcdFile(header)];
    if unread.is_none() {
        let damage = Damage { kind: DamageKind::Checksum, byte: 0, page: None };
        figures.extend(content(&file).unwrap_or_else(|| vec![Figure::Damage(damage)]));
    }
    figures
}

fn content(file: &[u8]) -> Option<Vec<Figure>> {
    let data = protobuf::bytes(file, 2)?;
    let is_sound = protobuf::fields(file).all(|field| field.is_ok())
        && protobuf::number(file, 1) == Some(crc32c::crc32c(data).into());
    let metadata = protobuf::bytes(data, 2).filter(|_| is_sound)?;
    let (index, term) = (protobuf::number(metadata, 2)?, protobuf::number(metadata, 3)?);
    let mut snapshot = with_members(index, term, protobuf::bytes(metadata, 1).unwrap_or_default());
    let store =
        protobuf::bytes(data, 1).and_then(|json| serde_json::from_slice::<Store>(json).ok());
    let cluster =
        store.and_then(|store| store.root.children?.cluster?.children).unwrap_or_default();
    snapshot.cluster_version = cluster.version.map(|node| node.value).filter(|it| is_plain(it));
    let members = cluster.members.and_then(|members| members.children).unwrap_or_default();
    let members = members.into_iter().filter_map(|(id, node)| {
        let mut member = Member { id: Id::try_from(id).ok()?, ..Member::default() };
        for part in node.children.unwrap_or_default().values() {
            Attributes::add_to(&mut member, part.value.as_bytes());
        }
        Some(Figure::Member(member))
    });
    Some([Figure::RaftSnapshot(snapshot)].into_iter().chain(members.take(MAX_MEMBERS)).collect())
}

/// Returns a snapshot with the members of raft's `ConfState`.
pub(super) fn with_members(index: u64, term: u64, conf_state: &[u8]) -> RaftSnapshot {
    let ids = |wanted: u64| {
        let ids = protobuf::fields(conf_state).filter_map(|field| match field {
            Ok((number, Value::Number(id))) if number == wanted => Some(Id(id)),
            _ => None,
        });
        ids.take(MAX_MEMBERS).collect()
    };
    RaftSnapshot { index, term, voters: ids(1), learners: ids(2), cluster_version: None }
}

/// Whether a text is short and needs no escapes, which keeps a line of figures short.
fn is_plain(text: &str) -> bool {
    let needs_escape = |c: char| c.is_control() || matches!(c, '"' | '\\');
    !text.is_empty() && text.len() <= MAX_TEXT_BYTES && !text.contains(needs_escape)
}

/// A member in JSON. The v2 store has it in two parts.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Attributes {
    name: Option<String>,
    #[serde(rename = "peerURLs")]
    peer_urls: Option<Vec<String>>,
    #[serde(rename = "clientURLs")]
    client_urls: Option<Vec<String>>,
    #[serde(rename = "isLearner")]
    is_learner: bool,
}

impl Attributes {
    /// Adds to a member what `json` says of it.
    pub(super) fn add_to(member: &mut Member, json: &[u8]) {
        let found: Self = serde_json::from_slice(json).unwrap_or_default();
        let add = |to: &mut Vec<String>, urls: Option<Vec<String>>| {
            to.extend(urls.into_iter().flatten().filter(|url| is_plain(url)));
            to.truncate(MAX_URLS);
        };
        add(&mut member.peer_urls, found.peer_urls);
        add(&mut member.client_urls, found.client_urls);
        member.name = member.name.take().or(found.name.filter(|name| is_plain(name)));
        member.is_learner |= found.is_learner;
    }
}

/// The v2 store. The types name only the paths below `/0`, so the keys of clients are skipped.
#[derive(Deserialize)]
struct Store {
    #[serde(rename = "Root")]
    root: Folder<Root>,
}

#[derive(Deserialize)]
struct Folder<T> {
    #[serde(rename = "Children")]
    children: Option<T>,
}

#[derive(Deserialize)]
struct Root {
    #[serde(rename = "0")]
    cluster: Option<Folder<Cluster>>,
}

#[derive(Default, Deserialize)]
struct Cluster {
    members: Option<Folder<BTreeMap<String, MemberFolder>>>,
    version: Option<Key>,
}

type MemberFolder = Folder<BTreeMap<String, Key>>;

#[derive(Deserialize)]
struct Key {
    #[serde(rename = "Value", default)]
    value: String,
}
