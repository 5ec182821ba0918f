//! Sets aside the evidence of a second etcd on a host, before any of it is tied to a member.
//!
//! Most files of a bundle are tied to a member by their host alone. If no unit or manifest defines
//! a stopped member, `collect` asks the etcd that does run there, and may pack the stopped one's
//! journal with it. Releases before 0.3 always did.

use std::collections::BTreeSet;

use super::node_folders::{self, NodeFolder, split, top_of};
use crate::{
    bundle::Quote,
    catalog::msg,
    facts::{
        Facts, address_of,
        members::identity::is_member_host,
        times::{Text, collection_rounds},
    },
    parse::{
        config::cmdline::Origin,
        etcdctl::{Answer, host_port},
        extract::Extract,
        host::instance::Field,
        logbook::{Log, is_etcd},
        tool_output::{Listener, ToolOutput},
    },
    text::Untrusted,
};

/// The starts of the paths of the files that describe the running process, its data and its cluster.
const OF_PROCESS: &[&str] = &[
    "etcdctl/",
    "http/",
    "metrics/",
    "files/member",
    "host/ps.txt",
    "host/etcd-",
    "host/limits.txt",
    "host/cgroup-",
    "host/container-",
    "host/definition.txt",
    "host/supervisor.txt",
    "host/connections.txt",
    "host/peer-connections-",
    "host/instance.txt",
    "host/data-",
    "host/df",
    "host/certificate-server",
    "host/certificate-authority",
    "host/certificate-peer",
];

/// One etcd on a host, as one kind of evidence shows it.
#[derive(Clone, Debug, Default)]
struct Instance {
    name: Option<Untrusted>,
    data_dir: Option<Untrusted>,
    client_urls: Vec<Untrusted>,
    peer_urls: Vec<Untrusted>,
    /// The peer URLs of each member of its cluster, as far as they are known.
    cluster: Vec<Vec<Untrusted>>,
}

/// Whether both lists have URLs, and none of them on the same port.
fn have_own_ports(one: &[Untrusted], other: &[Untrusted]) -> bool {
    let ports = |urls: &[Untrusted]| -> BTreeSet<u16> {
        urls.iter().filter_map(|url| Some(host_port(url.raw())?.1)).collect()
    };
    let (one, other) = (ports(one), ports(other));
    !one.is_empty() && !other.is_empty() && one.is_disjoint(&other)
}

impl Instance {
    fn counts_in(&self, other: &Self) -> bool {
        let is_its = |url: &Untrusted| {
            other.peer_urls.iter().any(|its| address_of(its.raw()) == address_of(url.raw()))
        };
        self.cluster.iter().flatten().any(is_its)
    }

    /// Whether these are two etcds of different clusters. Another peer port alone does not show
    /// that: it may be the mistake for which a member is refused.
    fn is_apart_from(&self, other: &Self) -> bool {
        let differ =
            |a: &Option<Untrusted>, b: &Option<Untrusted>| a.is_some() && b.is_some() && a != b;
        let differs_further = differ(&self.name, &other.name)
            || differ(&self.data_dir, &other.data_dir)
            || have_own_ports(&self.client_urls, &other.client_urls);
        have_own_ports(&self.peer_urls, &other.peer_urls)
            && differs_further
            && !self.counts_in(other)
            && !other.counts_in(self)
    }

    fn is_larger_than(&self, other: &Self) -> bool {
        self.cluster.len().max(1) > other.cluster.len().max(1)
    }
}

/// The files of one node's folder that are left out.
struct SetAside {
    folder: String,
    /// The folder as lines in it are cited.
    cited: String,
    /// The paths below the folder, or their starts.
    starts: Vec<String>,
}

/// Removes the texts about a second etcd, and notes them in `facts`.
pub(super) fn set_aside(texts: &mut Vec<Text>, facts: &mut Facts) {
    let folders = node_folders::all(texts);
    // A list from another time may show a member that the host no longer has.
    let is_one_time = collection_rounds(texts).len() < 2;
    let lists: Vec<_> = folders.iter().filter(|_| is_one_time).map(listed_members).collect();
    let all: Vec<SetAside> = folders.iter().filter_map(|it| judge(it, &lists, facts)).collect();
    let listening: Vec<_> = folders.iter().map(|it| (it.path.to_owned(), other_pids(it))).collect();
    facts.neighbour_ports.extend(folders.iter().flat_map(other_ports));
    let find = |path: &str| {
        let (_, folder, below) = split(path)?;
        let aside = all.iter().find(|aside| aside.folder == folder)?;
        let is_named = aside.starts.iter().any(|start| below.starts_with(start));
        is_named.then(|| format!("{}{below}", aside.cited))
    };
    texts.retain(|(path, ..)| {
        let Some(cited) = find(path) else { return true };
        facts.entries += 1;
        facts.foreign_logs.insert(path.clone(), cited);
        false
    });
    for (path, _, extract) in texts {
        if let Some(planned) = extract.planned.as_mut().filter(|_| !all.is_empty()) {
            let is_kept = |file: &str| find(&format!("{}{file}", top_of(path))).is_none();
            planned.commands.retain(|row| is_kept(row.file.raw()));
            planned.manifest.rows.retain(|row| is_kept(&row.path));
        }
        if let Some(folder) = path.strip_suffix("host/listeners.txt")
            && let Some((_, pids)) = listening.iter().find(|(own, _)| own == folder)
        {
            drop_listeners(extract, pids);
        }
    }
}

/// Decides which of two etcds in a folder is left out: the one in the smaller cluster, unless the
/// operator asked for it.
fn judge(folder: &NodeFolder<'_>, lists: &[Vec<Instance>], facts: &mut Facts) -> Option<SetAside> {
    let (running, process) = running(folder)?;
    let (mut other_logs, own_logs): (Vec<_>, Vec<_>) =
        logged(folder).partition(|(_, logged)| logged.is_apart_from(&running));
    // Another etcd in an older part of the same log is an earlier setup, not a neighbour.
    other_logs.retain(|(start, _)| own_logs.iter().all(|(own, _)| own != start));
    let is_asked_for =
        ["instance", "endpoints", "data directory"].iter().any(|it| folder.is_given(it));
    let is_here = |member: &&Instance| {
        is_member_host(&folder.node.into(), member.name.as_ref(), &member.peer_urls)
    };
    let listed = lists.iter().flatten().filter(is_here).filter(|it| it.is_apart_from(&running));
    let mut rivals = listed.chain(other_logs.iter().filter(|_| !is_asked_for).map(|(_, it)| it));
    let paths =
        |logs: &[(&str, Instance)]| logs.iter().map(|(path, _)| (*path).to_owned()).collect();
    let mut starts: Vec<String> = paths(&other_logs);
    let is_unit_of_other = !other_logs.is_empty();
    let mut is_unit_left_out = is_unit_of_other;
    if rivals.any(|rival| rival.is_larger_than(&running)) {
        starts = paths(&own_logs);
        starts.extend(OF_PROCESS.iter().map(|start| (*start).to_owned()));
        starts.extend((!is_port_taken(folder)).then(|| "host/listeners.txt".to_owned()));
        is_unit_left_out = !is_unit_of_other;
        if is_only_etcd(folder) {
            facts.neighbours.push((folder.node.into(), process.clone()));
        }
    }
    starts.extend(is_unit_left_out.then(|| "host/unit-".to_owned()));
    let (_, cited, _) = split(process.citation().path())?;
    let aside = SetAside { folder: folder.path.to_owned(), cited: cited.to_owned(), starts };
    Some(aside).filter(|aside| !aside.starts.is_empty())
}

/// Returns the etcd whose process the collection chose, with the line of that process. Its member
/// list tells what its environment hides.
fn running<'t>(folder: &NodeFolder<'t>) -> Option<(Instance, &'t Quote)> {
    let process = folder.passages("host/ps.txt").flat_map(|passage| &passage.ps.etcd).next()?;
    let flags = &process.value;
    let answers = || folder.passages("etcdctl/member-list.json").flat_map(|it| &it.answers);
    let own_id = answers().find_map(|answer| match answer.value {
        Answer::Cluster { member_id, .. } => member_id,
        _ => None,
    });
    let mut own = Instance {
        name: flags.name.clone(),
        data_dir: flags.data_dir.clone(),
        client_urls: flags.client_urls.clone(),
        peer_urls: flags.peer_urls.clone(),
        cluster: Vec::new(),
    };
    for answer in answers() {
        let Answer::Member { id, name, client_urls, peer_urls, .. } = &answer.value else {
            continue;
        };
        own.cluster.push(peer_urls.clone());
        if Some(*id) == own_id && own.peer_urls.is_empty() {
            (own.name, own.client_urls, own.peer_urls) =
                (name.clone(), client_urls.clone(), peer_urls.clone());
        }
    }
    if own.cluster.is_empty() {
        own.cluster = flags.initial_cluster.iter().map(|(_, url)| vec![url.clone()]).collect();
    }
    Some((own, &process.quote))
}

/// Yields the etcd of each log in a folder, with the start that the paths of all its parts share:
/// `journal/etcd.`.
fn logged<'t>(folder: &NodeFolder<'t>) -> impl Iterator<Item = (&'t str, Instance)> {
    let is_log = |path: &str| path.starts_with("journal/") || path.starts_with("logs/");
    let texts = folder.texts.iter().filter(move |(path, _)| is_log(path));
    texts.filter_map(move |(path, extract)| {
        let mut logs = extract.logbook.logs().filter(|(writer, _)| is_etcd(writer));
        let instance = logs.find_map(|(_, log)| writer_of(extract, log))?;
        let path: &'t str = path;
        Some((path.split_inclusive('.').next()?, instance))
    })
}

/// Returns the etcd that wrote a log, if it is a single one and its peer URLs are known. Each way of
/// starting etcd logs them in another place.
fn writer_of(extract: &Extract, log: &Log) -> Option<Instance> {
    let flags = extract.passages.iter().flat_map(|passage| &passage.flags);
    let flags = flags.map(|it| &it.value).rfind(|flags| flags.origin == Origin::Log);
    let founded_with = log.start.setup.value("initial-advertise-peer-urls").into_iter();
    let peer_urls: Vec<Untrusted> = (log.peer_urls.iter())
        .chain(log.ids.iter().flat_map(|id| log.membership.urls_of(id)))
        .chain(flags.iter().flat_map(|flags| &flags.peer_urls))
        .cloned()
        .chain(founded_with.flat_map(|urls| urls.split(',')).map(Untrusted::from))
        .collect();
    let pairs = log.start.initial_cluster.iter().flat_map(|(list, _)| list.raw().split(','));
    let initial: Vec<_> =
        pairs.filter_map(|pair| Some(vec![pair.split_once('=')?.1.into()])).collect();
    let known: Vec<_> = log.membership.members().map(|(_, urls, _)| urls.to_vec()).collect();
    (log.names.len() < 2 && !peer_urls.is_empty()).then(|| Instance {
        name: log.names.first().cloned(),
        data_dir: flags.and_then(|flags| flags.data_dir.clone()),
        client_urls: flags.map(|flags| flags.client_urls.clone()).unwrap_or_default(),
        peer_urls,
        cluster: if known.len() > initial.len() { known } else { initial },
    })
}

/// Returns the members in the first list that a folder has.
fn listed_members(folder: &NodeFolder<'_>) -> Vec<Instance> {
    let of_text = |extract: &&Extract| {
        let answers = extract.passages.iter().flat_map(|passage| &passage.answers);
        let members = answers.filter_map(|answer| match &answer.value {
            Answer::Member { name, client_urls, peer_urls, .. } => Some(Instance {
                name: name.clone(),
                client_urls: client_urls.clone(),
                peer_urls: peer_urls.clone(),
                ..Instance::default()
            }),
            _ => None,
        });
        let members: Vec<Instance> = members.take(MAX_LISTED).collect();
        let cluster: Vec<_> = members.iter().map(|member| member.peer_urls.clone()).collect();
        let with_cluster = |member: Instance| Instance { cluster: cluster.clone(), ..member };
        (!members.is_empty()).then(|| members.into_iter().map(with_cluster).collect())
    };
    folder.texts.values().find_map(of_text).unwrap_or_default()
}

/// The number of members of a list that are compared. etcd recommends at most seven.
const MAX_LISTED: usize = 16;

fn listener(output: &ToolOutput) -> Option<&Listener> {
    if let ToolOutput::Listener(listener) = output { Some(listener) } else { None }
}

/// Whether the host's listening sockets show a single process of etcd.
fn is_only_etcd(folder: &NodeFolder<'_>) -> bool {
    let shown = folder.passages("host/listeners.txt").flat_map(|passage| &passage.screens);
    let of_etcd = shown
        .filter_map(|output| listener(&output.value))
        .filter(|it| it.process.as_ref().is_some_and(|name| name.raw() == "etcd"));
    of_etcd.map(|it| it.pid).collect::<BTreeSet<_>>().len() == 1
}

/// Whether etcd failed to start because of a port. The other etcd may be the one that holds it.
fn is_port_taken(folder: &NodeFolder<'_>) -> bool {
    let logs = folder.texts.values().flat_map(|extract| extract.logbook.logs());
    logs.flat_map(|(_, log)| log.sightings()).any(|seen| seen.message.id == msg::START_PORT_IN_USE)
}

/// Returns the processes that the collection knew to be another etcd's, unless one may be at fault.
fn other_pids(folder: &NodeFolder<'_>) -> Vec<u64> {
    let description = folder.description().filter(|_| !is_port_taken(folder));
    let others = description.into_iter().flat_map(|it| it.all(Field::OtherProcess));
    others.filter_map(|pid| pid.value.raw().parse().ok()).collect()
}

fn other_ports(folder: &NodeFolder<'_>) -> Vec<(Untrusted, u16)> {
    let pids = other_pids(folder);
    let outputs = folder.passages("host/listeners.txt").flat_map(|passage| &passage.screens);
    outputs
        .filter_map(|output| listener(&output.value))
        .filter(|it| it.pid.is_some_and(|pid| pids.contains(&pid)))
        .map(|it| (Untrusted::from(folder.node), it.port))
        .collect()
}

fn drop_listeners(extract: &mut Extract, pids: &[u64]) {
    let is_of_other = |it: &Listener| it.pid.is_some_and(|pid| pids.contains(&pid));
    for passage in &mut extract.passages {
        passage.screens.retain(|output| !listener(&output.value).is_some_and(is_of_other));
    }
}
