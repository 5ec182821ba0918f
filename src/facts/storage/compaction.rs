//! Determines why a database is full: uncompacted revisions, or live data that defragmentation
//! cannot free.

use crate::{
    bundle::Quote,
    catalog::{MessageId, msg},
    facts::{ApiServer, Facts, MemberIndex},
    parse::logbook::Mark,
};

/// The in-use share of the database file above which there is little to free.
const HIGH_IN_USE_RATIO: f64 = 0.8;

/// A regular compaction is not older than this: etcd's own runs at least every hour
/// (`v3compactor/periodic.go`), and that of an API server every five minutes.
const MAX_COMPACTION_INTERVAL: jiff::SignedDuration = jiff::SignedDuration::from_mins(65);

impl Facts {
    /// Whether members report that their history was never compacted (compact revision -1 or 0).
    pub fn was_never_compacted(&self) -> bool {
        let mut revisions = self.hashes.iter().filter_map(|hash| hash.compact_revision).peekable();
        revisions.peek().is_some() && revisions.all(|revision| revision <= 0)
    }

    /// Yields the API servers whose compaction is turned off, each with its flag. Yields none if
    /// something else compacts: another API server, etcd itself or a job.
    pub fn api_servers_without_compaction(&self) -> impl Iterator<Item = (&ApiServer, &Quote)> {
        let is_recent = |line: &Mark| {
            let age = self.collected.as_ref().and_then(|(now, _)| now.difference(&line.when?));
            age.is_none_or(|age| age < MAX_COMPACTION_INTERVAL)
        };
        let is_compacted = self.has_compacting_api_server()
            || self.sightings(msg::DB_COMPACTION_FINISHED).any(|(_, seen)| is_recent(&seen.last));
        let servers = self.api_servers.iter().filter(move |_| !is_compacted);
        servers.filter_map(|server| Some((server, server.compaction_off()?)))
    }

    /// Whether the flags of an API server show that it compacts.
    pub fn has_compacting_api_server(&self) -> bool {
        self.api_servers.iter().any(|it| !it.flags.is_empty() && it.compaction_off().is_none())
    }

    /// Whether the last defragmentation freed hardly anything, or had hardly anything to free, by
    /// the sizes that etcd logs from 3.4 on.
    pub fn was_defragmented_in_vain(&self) -> bool {
        let lines = |id| {
            self.sightings(id)
                .flat_map(|(_, seen)| [&seen.last, &seen.first])
                .map(|mark| mark.quote.excerpt().raw())
        };
        let freed = || {
            lines(msg::DB_DEFRAG_FINISHED).find_map(|line| {
                Some(-size(line, "-diff")? < size(line, "")? * (1.0 - HIGH_IN_USE_RATIO))
            })
        };
        let had = || {
            lines(msg::DB_DEFRAG_STARTED)
                .find_map(|line| Some(size(line, "-in-use")? > size(line, "")? * HIGH_IN_USE_RATIO))
        };
        freed().or_else(had).unwrap_or_default()
    }

    /// Returns the size of a member's database at its last compaction, unless a defragmentation
    /// has changed it since.
    pub fn size_at_compaction(&self, member: Option<MemberIndex>) -> Option<(f64, &Mark)> {
        let last = self.last_line_of(member, msg::DB_COMPACTION_FINISHED)?;
        let defragmented = self.last_line_of(member, msg::DB_DEFRAG_FINISHED);
        if defragmented.is_some_and(|end| last.is_before(end)) {
            return None;
        }
        Some((size(last.quote.excerpt().raw(), "")?, last))
    }

    /// Returns the bytes in use after the first and the last compaction in a member's logs, if it
    /// logged at least `fewest` of them.
    pub fn use_at_compactions(
        &self,
        member: Option<MemberIndex>,
        fewest: u64,
    ) -> Option<[(f64, &Mark); 2]> {
        let own = || {
            self.sightings(msg::DB_COMPACTION_FINISHED).filter(move |(log, _)| log.member == member)
        };
        own().find(|(_, seen)| seen.count >= fewest)?;
        let firsts = own().filter_map(|(_, seen)| Some((seen.first.when?.instant()?, &seen.first)));
        let (_, first) = firsts.min_by_key(|(at, _)| *at)?;
        let last = self.last_line_of(member, msg::DB_COMPACTION_FINISHED)?;
        let in_use = |mark: &Mark| size(mark.quote.excerpt().raw(), "-in-use");
        Some([(in_use(first)?, first), (in_use(last)?, last)])
    }

    /// Returns the quota that a member logged at its last start. Unlike the command line, this
    /// covers the environment and a configuration file.
    pub fn logged_quota(&self, member: Option<MemberIndex>) -> Option<(f64, &Mark)> {
        let last = self.last_line_of(member, msg::QUOTA_ENABLED)?;
        // A later start may have set a quota that is logged in other words.
        let is_replaced = [msg::QUOTA_DISABLED, msg::START_SERVER]
            .into_iter()
            .filter_map(|id| self.last_line_of(member, id))
            .any(|other| last.is_before(other));
        let bytes = number_after(last.quote.excerpt().raw(), "\"quota-size-bytes\":")?;
        (bytes > 0.0 && !is_replaced).then_some((bytes, last))
    }

    fn last_line_of(&self, member: Option<MemberIndex>, id: MessageId) -> Option<&Mark> {
        let own = self.sightings(id).filter(|(log, _)| log.member == member);
        Mark::latest(own.map(|(_, seen)| &seen.last))
    }
}

/// Parses a size field from the log line of a defragmentation or compaction.
fn size(line: &str, suffix: &str) -> Option<f64> {
    let name = if suffix == "-in-use" {
        "\"current-db-size-in-use-bytes\":".to_owned()
    } else {
        format!("\"current-db-size-bytes{suffix}\":")
    };
    number_after(line, &name)
}

fn number_after(line: &str, name: &str) -> Option<f64> {
    let (_, behind) = line.split_once(name)?;
    // The excerpt may be truncated in the middle of the number.
    let (number, _) = behind.split_once([',', '}'])?;
    number.parse().ok()
}

#[test]
fn sizes_of_a_defragmentation_are_read() {
    let line = r#"{"msg":"finished defragmenting directory","current-db-size-bytes-diff":-14671872,"current-db-size-bytes":696320,"current-db-size-in-use-bytes":68"#;
    assert_eq!(
        (size(line, "-diff"), size(line, ""), size(line, "-in-use")),
        (Some(-14_671_872.0), Some(696_320.0), None)
    );
}
