//! Parses the figures of one of etcd's own files, and keeps the line of each.

use super::etcdctl::Quoted;
use crate::{
    bundle::Lines,
    storage::figures::{
        Alarm, BEGINNING, BackupTimes, Damage, Database, EntryDigests, Figure, Header, Member,
        MemberChange, Prefix, RaftSnapshot, RecordDigests, RewrittenKey, Space, Wal,
    },
};

/// Maximum number of bytes of figures that are kept of one file. The readers write far less.
const MAX_FIGURE_BYTES: usize = 2 << 20;

/// The figures of one file. Their strings come from the evidence and must be made `Untrusted`.
#[derive(Clone, Debug)]
pub struct FileFigures {
    /// The kind and size of the file.
    pub header: Quoted<Header>,
    /// Whether all lines were there and understood. Otherwise, damage may have gone unseen.
    pub is_complete: bool,
    /// The times of the snapshots in its folder, if `collect` found it there as the newest.
    pub backup_times: Option<Quoted<BackupTimes>>,
    /// The damaged places.
    pub damage: Vec<Quoted<Damage>>,
    /// The state that a database holds.
    pub database: Option<Quoted<Database>>,
    /// The use of a database's pages.
    pub space: Option<Quoted<Space>>,
    /// The largest prefixes.
    pub prefixes: Vec<Quoted<Prefix>>,
    /// The keys with the most old revisions.
    pub rewritten_keys: Vec<Quoted<RewrittenKey>>,
    /// The members that a database or a `.snap` file lists.
    pub members: Vec<Quoted<Member>>,
    /// The alarms that a database stores.
    pub alarms: Vec<Quoted<Alarm>>,
    /// The digests of a database's records.
    pub record_digests: Vec<Quoted<RecordDigests>>,
    /// The content of a WAL file.
    pub wal: Option<Quoted<Wal>>,
    /// The changes of the membership in a WAL file.
    pub member_changes: Vec<Quoted<MemberChange>>,
    /// The digests of entries in a WAL file.
    pub entry_digests: Vec<Quoted<EntryDigests>>,
    /// The raft snapshot of a `.snap` file, or those that a WAL file records.
    pub raft_snapshots: Vec<Quoted<RaftSnapshot>>,
}

/// Whether the unread text is figures.
pub fn are_figures(lines: &mut Lines<'_>) -> bool {
    lines.number() == 0 && lines.peek_text(BEGINNING.len()).starts_with(BEGINNING)
}

/// Reads figures to their end. Returns `None` if the first line is damaged.
pub fn read(lines: &mut Lines<'_>) -> Option<FileFigures> {
    let first = lines.next_line()?;
    let Ok(Figure::EtcdFile(value)) = serde_json::from_str(first.text()) else { return None };
    let mut file = FileFigures::new(Quoted { value, quote: first.quote() });
    let (mut bytes, mut has_lost_line) = (0, false);
    while let Some(line) = lines.next_line() {
        bytes += line.text().len();
        let figure = (bytes <= MAX_FIGURE_BYTES).then(|| serde_json::from_str(line.text()).ok());
        let quote = line.quote();
        match figure.flatten() {
            Some(Figure::End) => file.is_complete = true,
            Some(Figure::Damage(value)) => file.damage.push(Quoted { value, quote }),
            Some(Figure::Database(value)) => file.database = Some(Quoted { value, quote }),
            Some(Figure::Space(value)) => file.space = Some(Quoted { value, quote }),
            Some(Figure::Prefix(value)) => file.prefixes.push(Quoted { value, quote }),
            Some(Figure::RewrittenKey(value)) => file.rewritten_keys.push(Quoted { value, quote }),
            Some(Figure::Member(value)) => file.members.push(Quoted { value, quote }),
            Some(Figure::Alarm(value)) => file.alarms.push(Quoted { value, quote }),
            Some(Figure::RecordDigests(value)) => file.record_digests.push(Quoted { value, quote }),
            Some(Figure::Wal(value)) => file.wal = Some(Quoted { value, quote }),
            Some(Figure::MemberChange(value)) => file.member_changes.push(Quoted { value, quote }),
            Some(Figure::EntryDigests(value)) => file.entry_digests.push(Quoted { value, quote }),
            Some(Figure::RaftSnapshot(value)) => file.raft_snapshots.push(Quoted { value, quote }),
            Some(Figure::BackupTimes(value)) => file.backup_times = Some(Quoted { value, quote }),
            Some(Figure::Unknown) => {}
            // A second header begins the figures of another file that were pasted behind these.
            Some(Figure::EtcdFile(_)) => (bytes, has_lost_line) = (MAX_FIGURE_BYTES, true),
            None => has_lost_line |= !line.text().trim().is_empty(),
        }
    }
    file.is_complete &= !has_lost_line;
    Some(file)
}

impl FileFigures {
    fn new(header: Quoted<Header>) -> Self {
        Self {
            header,
            is_complete: false,
            backup_times: None,
            damage: Vec::new(),
            database: None,
            space: None,
            prefixes: Vec::new(),
            rewritten_keys: Vec::new(),
            members: Vec::new(),
            alarms: Vec::new(),
            record_digests: Vec::new(),
            wal: None,
            member_changes: Vec::new(),
            entry_digests: Vec::new(),
            raft_snapshots: Vec::new(),
        }
    }
}
