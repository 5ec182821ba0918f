//! What is known of the cluster, its members and their time, and from where. Nothing here judges.

mod defects;
mod excerpts;
mod finalize;
mod gather;
mod host;
mod measured;
mod members;
mod quoted;
mod raft;
mod recovery;
mod requests;
mod storage;
mod timeline;
pub mod times;

use std::collections::BTreeMap;

use crate::{
    bundle::{EndedBy, Quote, RowState},
    catalog::MessageId,
    parse::{
        config::cmdline::EtcdFlags,
        etcdctl::{Status, hex_id},
        host::{df::FileSystem, listing::Listing, ping::Ping},
        log::When,
        logbook::{Log, Sighting, Writer},
        metrics::Unread,
    },
    platform::Platform,
    text::Untrusted,
};

pub use crate::address::{address_of, host_of, is_local};
pub use defects::{DefectLine, Defects};
pub use gather::Gathering;
pub use host::crashes::Crash;
pub use host::machine::{Machine, Retransmission, Steal, Throttling, Waited};
pub use host::platform_hints::Mentions;
pub use host::tool_output::Shown;
pub use measured::{Measured, Window};
pub use members::copied_data::CopiedData;
pub use members::force_new_cluster::Forced;
pub use members::lists::MemberList;
pub use members::setups::{KeyPair, MemberSetup};
pub use raft::links::{LostLink, sign_of_link};
pub use raft::outages::WithoutLeader;
pub use raft::progress::{Progress, RevisionAt, ToldBy};
pub use raft::terms::{ClockBehind, Term};
pub use raft::timing::{DEFAULT_ELECTION, DEFAULT_HEARTBEAT, Timing};
pub use recovery::Cure;
pub use requests::connection::{Asked, Way};
pub use requests::failures::Failure;
pub use requests::health::{Health, HealthAnswer};
pub use requests::wrong_endpoints::{WrongPort, WrongUrl};
pub use storage::alarms::AlarmSeen;
pub use storage::hashes::{BareHash, Dissent};
pub use timeline::Happening;

/// A value with the line that says it.
#[derive(Clone, Debug, PartialEq)]
pub struct Known<T> {
    /// The value.
    pub value: T,
    /// The line.
    pub quote: Quote,
}

/// A member's place in [`Facts::members`].
pub type MemberAt = usize;

/// What a member's key space hashed to.
#[derive(Clone, Debug)]
pub struct HashOf {
    /// Whose.
    pub member: MemberAt,
    /// The cluster that the answer names, which tables do not.
    pub cluster: Option<u64>,
    /// CRC-32 over the keys.
    pub hash: u32,
    /// The revision up to which it was computed.
    pub revision: i64,
    /// Whether that is sure: the command named it, or the answer does, which it does from 3.6 on. Else it is the one of the answer's header,
    /// which is read after hashing.
    pub is_exact: bool,
    /// Up to where the member has compacted.
    pub compact_revision: Option<i64>,
    /// The line.
    pub quote: Quote,
}

/// An error that etcdctl printed.
#[derive(Clone, Debug)]
pub struct ClientError {
    /// Its words.
    pub text: Untrusted,
    /// The host on which the command ran.
    pub host: Option<MemberAt>,
    /// The line.
    pub quote: Quote,
}

/// A warning of a client library: of etcdctl, an API server or an application.
#[derive(Clone, Debug)]
pub struct ClientWarning {
    /// Its error.
    pub error: Untrusted,
    /// The member that was asked, where the line tells.
    pub asked: Option<MemberAt>,
    /// The line.
    pub quote: Quote,
}

/// A log with the member whose it is.
#[derive(Clone, Debug)]
pub struct MemberLog {
    /// Whose; unknown where neither host nor name nor id is in it.
    pub member: Option<MemberAt>,
    /// Who wrote it.
    pub writer: Writer,
    /// What it says.
    pub log: Log,
    /// Until when the logs of its writer's member reach, whether one text holds them or several: the log of a container's run before the
    /// present one ends where the next begins.
    pub until: Option<When>,
    /// It is no log, but what prose quotes.
    pub is_prose: bool,
    /// Whose data the writer runs with, where its machine was cloned from that one's.
    pub copy_of: Option<MemberAt>,
}

impl MemberLog {
    /// Whether a member wrote it, or a program that carries etcd.
    pub fn is_of_etcd(&self) -> bool {
        self.member.is_some() || crate::parse::logbook::is_etcd(&self.writer)
    }
}

/// A command that was typed, and how many lines it printed.
#[derive(Clone, Debug)]
pub struct Echo {
    /// The command.
    pub command: Untrusted,
    /// The host on which it was typed.
    pub host: Option<Untrusted>,
    /// Lines of output in what was sent.
    pub output_lines: u64,
    /// The line with the command.
    pub quote: Quote,
}

/// One member, or somebody who cannot be joined with one.
#[derive(Clone, Debug, Default)]
pub struct Member {
    /// The first known of name, host, host of the endpoint, id.
    pub key: Untrusted,
    /// etcd's `--name`.
    pub name: Option<Untrusted>,
    /// Its id; the listed one where several were seen.
    pub id: Option<u64>,
    /// Its host.
    pub host: Option<Untrusted>,
    /// Client URLs.
    pub endpoints: Vec<Untrusted>,
    /// Peer URLs.
    pub peers: Vec<Untrusted>,
    /// Places of members that may be the same one.
    pub maybe: Vec<MemberAt>,
    /// Whether the cluster counts on it.
    pub expected: bool,
    /// Whether it has published its name once.
    pub started: Option<Known<bool>>,
    /// Whether it is a learner.
    pub learner: Option<Known<bool>>,
    /// Whether it leads.
    pub leader: Option<Known<bool>>,
    /// Its version.
    pub version: Option<Untrusted>,
    /// Evidence of its own host that it runs.
    pub runs: Option<Quote>,
    /// Evidence of its own host that its process is there and was stopped by a signal.
    pub halted: Option<Quote>,
    /// Evidence of its own host that it does not run.
    pub stands_still: Option<Quote>,
}

/// What a manifest says of a collection.
#[derive(Clone, Debug)]
pub struct Collection {
    /// The host on which it ran.
    pub host: Untrusted,
    /// What was planned and not obtained: path, state, and why.
    pub missing: Vec<(Untrusted, RowState, Option<Untrusted>)>,
    /// Whether it was sealed; an unfinished bundle was not.
    pub finished: bool,
    /// What ended it early.
    pub ended_by: Option<EndedBy>,
    /// Files into which etcd writes its log, by their paths in the bundle, if its lines are in no journal.
    pub log_files: BTreeMap<String, Untrusted>,
    /// Whether `journalctl` said that the host keeps no journal.
    pub has_no_journal: bool,
    /// Whether `systemctl` said that no systemd runs on the host.
    pub has_no_systemd: bool,
}

/// All that is known.
#[derive(Clone, Debug, Default)]
pub struct Facts {
    /// Members and those who may be members, sorted by key.
    pub members: Vec<Member>,
    /// The line that says who belongs to the cluster.
    pub membership: Option<Quote>,
    /// Nobody listed the members; they are the endpoints that were asked, and there can be more.
    pub membership_by_asking: bool,
    /// Evidence that was there and not kept, beyond the limits: lines, passages, samples, members.
    pub dropped: u64,
    /// Whether a member list, or a health check of all members, says who belongs: who is in none of them is a stranger.
    pub listed: bool,
    /// Member lists, in the order of the texts.
    pub lists: Vec<MemberList>,
    /// Answers about health.
    pub health: Vec<HealthAnswer>,
    /// Bad answers about health that a later good one in the same text replaced, or that were asked with TLS of a member that serves there without it.
    pub outdated: Vec<HealthAnswer>,
    /// The first answer, where etcdctl was run without certificates, and etcd closed the connection each time.
    pub asked_bare: Option<Quote>,
    /// Somebody tells that so many members are gone that no majority is left.
    pub is_headless: bool,
    /// Answers at an address that several members share: of whom they are, nobody knows.
    pub of_whoever: Vec<Quote>,
    /// Ports that were asked though etcd listens at others.
    pub wrong_ports: Vec<WrongPort>,
    /// URLs that were asked though no etcd could answer there.
    pub wrong_urls: Vec<WrongUrl>,
    /// Answers of `endpoint status`.
    pub statuses: Vec<(MemberAt, Known<Status>)>,
    /// Hashes of the key space: comparable at one revision and one compact revision.
    pub hashes: Vec<HashOf>,
    /// Hashes without the revision they were taken at.
    pub bare_hashes: Vec<BareHash>,
    /// Alarms that were listed.
    pub alarms: Vec<AlarmSeen>,
    /// An alarm list that was read and is empty.
    pub no_alarms: Option<Quote>,
    /// The last alarm of a full quota that somebody took back by hand.
    pub disarmed: Option<Quote>,
    /// Errors of etcdctl.
    pub errors: Vec<ClientError>,
    /// Warnings of client libraries, the first of each file.
    pub warnings: Vec<ClientWarning>,
    /// Logs, sorted by path and writer.
    pub logs: Vec<MemberLog>,
    /// Metrics, one row a member.
    pub measured: Vec<Measured>,
    /// How full file systems are, with the host on which that was asked.
    pub file_systems: Vec<(Option<Untrusted>, FileSystem)>,
    /// What screens of other tools said, in the order of the texts.
    pub screens: Vec<Shown>,
    /// What the kernel counts, one row a host.
    pub machines: Vec<Machine>,
    /// Raft's clock, by member.
    pub timings: BTreeMap<Option<MemberAt>, Timing>,
    /// What `ping` said, with the host on which it ran.
    pub pings: Vec<(Option<Untrusted>, Ping)>,
    /// The smallest `--max-wals` of the command lines.
    pub max_wals: Option<usize>,
    /// Listings of data directories, with the host on which each was made.
    pub listings: Vec<(Option<Untrusted>, Listing)>,
    /// Commands that were typed.
    pub echoes: Vec<Echo>,
    /// Command lines of etcd, each with the member that runs with it.
    pub flags: Vec<(Option<MemberAt>, Known<EtcdFlags>)>,
    /// What each member was told of the others where it was set up.
    pub setups: Vec<MemberSetup>,
    /// How the cluster is asked.
    pub asked: Asked,
    /// On which platform etcd runs, where the evidence shows it.
    pub platform: Option<Known<&'static Platform>>,
    /// The program of etcd, where its user may not execute it.
    pub refused_program: Option<Untrusted>,
    /// Where k3s or RKE2 keeps its data, if that is no usual place.
    pub data_root: Option<Untrusted>,
    /// The version that the members have agreed on, by one that runs: no older program may join them.
    pub cluster_version: Option<Known<Untrusted>>,
    /// When the commands were run, where a table of commands says so.
    pub collected: Option<(When, Untrusted)>,
    /// Collections whose manifests were read.
    pub collections: Vec<Collection>,
    /// Lines of metrics that were torn: mended, and given up.
    pub torn_metrics: (u64, u64),
    /// Metrics in a form that is known, and tells too little to be read.
    pub unread_metrics: Vec<(Unread, Quote)>,
    /// What Kubernetes' API server measured of its requests to etcd.
    pub client_metrics: Option<Quote>,
    /// A fault that a sentence quotes, and of which nothing else tells: what it means, and the line.
    pub unheard: Option<(&'static str, Quote)>,
    /// Published defects, and the lines that they print.
    pub defects: Defects,
    /// Entries in which nothing was understood.
    pub not_understood: Vec<String>,
    /// Logs that are of another cluster, and were left out: the path that tells whose they are, and the one by which they are cited.
    pub strange_logs: BTreeMap<String, String>,
    /// Entries that were read.
    pub entries: u64,
    /// Lines, blank ones aside.
    pub lines: u64,
    /// Lines that were understood.
    pub understood: u64,
}

impl Facts {
    /// A member.
    pub fn member(&self, at: MemberAt) -> Option<&Member> {
        self.members.get(at)
    }

    /// The member of an id, as etcd prints it.
    pub fn member_of_id(&self, id: &str) -> Option<MemberAt> {
        let id = hex_id(id)?;
        self.members.iter().position(|m| m.id == Some(id))
    }

    /// The member whom a peer's id means, be it one that it had before its data was made anew, or was brought back.
    pub fn member_once(&self, id: u64) -> Option<MemberAt> {
        let of_id = || self.members.iter().position(|m| m.id == Some(id));
        let is_own = |log: &&MemberLog| log.log.ids.iter().any(|own| hex_id(own.raw()) == Some(id));
        let by_log = || self.logs.iter().filter(is_own).find_map(|log| log.member);
        of_id().filter(|at| self.member(*at).is_some_and(|m| m.expected)).or_else(by_log).or_else(of_id)
    }

    /// A member's key.
    pub fn key(&self, at: MemberAt) -> Untrusted {
        self.members.get(at).map(|m| m.key.clone()).unwrap_or_default()
    }

    /// The member that runs on a host, or is called after it.
    pub fn member_on(&self, host: &Untrusted) -> Option<MemberAt> {
        let is = |name: &Option<Untrusted>| name.as_ref() == Some(host);
        self.members.iter().position(|m| is(&m.host)).or_else(|| self.members.iter().position(|m| is(&m.name)))
    }

    /// Places of the members that the cluster counts on; empty where no evidence says who they are.
    pub fn expected(&self) -> impl Iterator<Item = MemberAt> {
        self.members.iter().enumerate().filter(|(_, m)| m.expected).map(|(at, _)| at)
    }

    /// Number of voting members, where it is known.
    pub fn voters(&self) -> Option<usize> {
        let voters = self.members.iter().filter(|m| m.expected && !m.learner.as_ref().is_some_and(|l| l.value)).count();
        (voters > 0).then_some(voters)
    }

    /// The line by which its own host shows the process as stopped by a signal, where nobody got a good answer from it since.
    pub fn halted(&self, at: MemberAt) -> Option<&Quote> {
        self.member(at)?.halted.as_ref().filter(|_| self.healthy_answer(at).is_none())
    }

    /// Whether a member's host shows its process, or the member answered a request for its status.
    pub fn is_running(&self, at: MemberAt) -> bool {
        let member = self.member(at).filter(|member| member.stands_still.is_none());
        member.is_some_and(|member| member.runs.is_some() || self.statuses.iter().any(|(of, _)| *of == at))
    }

    /// The members at the host of an address.
    pub fn members_at<'a>(&'a self, address: &str) -> impl Iterator<Item = &'a Member> + use<'a> {
        let host = host_of(address_of(address)).to_owned();
        let is_at = move |url: &Untrusted| host_of(address_of(url.raw())) == host;
        self.members.iter().filter(move |member| member.endpoints.iter().chain(&member.peers).any(&is_at))
    }

    /// The word of its own host that the member at an address runs.
    pub fn runs_at(&self, address: &str) -> Option<&Quote> {
        self.members_at(address).next()?.runs.as_ref()
    }

    /// Whether the cluster's own list of members is known, and this one is surely not in it.
    pub fn is_stranger(&self, at: MemberAt) -> bool {
        self.listed && self.member(at).is_some_and(|m| !m.expected && m.maybe.is_empty())
    }

    /// Where a message was seen.
    pub fn sightings(&self, id: MessageId) -> impl Iterator<Item = (&MemberLog, &Sighting)> {
        self.logs.iter().flat_map(|log| log.log.sightings().map(move |s| (log, s))).filter(move |(_, s)| s.message.id == id)
    }

    /// Whether a log tells that a member was removed, by its id or by its URLs for peers, and nothing counts it since.
    pub fn is_removed(&self, member: &Member) -> bool {
        let is_it = |log: &MemberLog| {
            let told = &log.log.membership;
            let is_at = |id: &Untrusted| told.urls_of(id).iter().any(|url| member.peers.contains(url));
            told.removed().any(|(id, _)| hex_id(id.raw()).is_some_and(|id| Some(id) == member.id) || is_at(id))
        };
        !member.expected && self.logs.iter().any(is_it)
    }

    /// Whether a log of etcd is there, of whatever length.
    pub fn has_logs(&self) -> bool {
        self.logs.iter().any(|log| log.log.understood > 0 && log.log.first.is_some())
    }
}
