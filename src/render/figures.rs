//! Puts a quoted line of the figures of one of etcd's files into words. The line is JSON that this
//! program wrote, so nobody can look it up in the file.

use jiff::Timestamp;

use super::{
    instant::readable,
    names::lookup_text,
    units::{bytes, grouped},
};
use crate::{
    diagnosis::Evidence,
    storage::figures::{Database, Figure, Id, Member, SUFFIX, SnapshotHash, Wal},
    text::escape,
    words::{TextWords, Values, fill},
};

/// Returns the escaped description of a line of figures, or `None` for any other line.
pub(super) fn describe(shown: &Evidence, words: &TextWords) -> Option<String> {
    let mut parts = Parts { words, list: Vec::new() };
    parts.figure(&parse(shown.quote.excerpt().raw())?, shown.quote.citation().path());
    (!parts.list.is_empty()).then(|| escape(&parts.list.join(words.marks.comma)).to_string())
}

/// Parses a line of figures. Of a truncated line it takes the complete fields.
fn parse(line: &str) -> Option<Figure> {
    if !line.starts_with("{\"figure\":\"") {
        return None;
    }
    let before_field =
        |(at, _): (usize, &str)| serde_json::from_str(&format!("{}}}", line.get(..at)?)).ok();
    serde_json::from_str(line).ok().or_else(|| line.rmatch_indices(",\"").find_map(before_field))
}

/// The parts of a description. Each is a row of `figures` in the words.
struct Parts<'w> {
    words: &'w TextWords,
    list: Vec<String>,
}

impl Parts<'_> {
    /// Adds a part with its `{value}`, if that is known.
    fn add(&mut self, row: &str, value: Option<impl ToString>) {
        let values = value.map(|value| Values::from([("value", value.to_string())]));
        self.list.extend(values.map(|values| fill(lookup_text(self.words.figures, row), &values)));
    }

    /// Adds the part for a variant of an enum, whose row is `prefix` and the variant's JSON name.
    fn add_variant(&mut self, prefix: &str, variant: impl serde::Serialize, value: &str) {
        if let Ok(serde_json::Value::String(name)) = serde_json::to_value(variant) {
            self.add(&format!("{prefix}-{name}"), Some(value));
        }
    }

    fn figure(&mut self, figure: &Figure, path: &str) {
        match figure {
            Figure::EtcdFile(header) => {
                self.add_variant("file", header.kind, &bytes(header.bytes));
                self.add("packed", header.packed.as_ref());
                header.unread.iter().for_each(|reason| self.add_variant("unread", reason, ""));
            }
            Figure::Damage(damage) => {
                self.add_variant("damage", damage.kind, &grouped(damage.byte));
                self.add("page", damage.page);
            }
            Figure::Database(database) => self.database(database, path),
            Figure::Space(space) => {
                self.add("live", Some(bytes(space.live_bytes)));
                self.add("old", Some(bytes(space.old_bytes)));
                self.add("free", Some(bytes(space.free_bytes)));
                self.add("leases", Some(grouped(space.leases)));
                self.add("estimate", space.is_estimate.then_some(""));
            }
            Figure::Prefix(keys) => {
                self.add("prefix", keys.prefix.as_ref());
                self.add("keys", Some(grouped(keys.live_keys)));
                self.add("live", Some(bytes(keys.live_bytes)));
                self.add("old", Some(bytes(keys.old_bytes)));
            }
            Figure::RewrittenKey(key) => {
                self.add("rewritten", Some(grouped(key.old_revisions)));
                self.add("together", Some(bytes(key.old_bytes)));
                self.add("prefix", key.prefix.as_ref());
                self.add("writer", key.writer.as_ref());
            }
            Figure::Member(member) => self.member(member),
            Figure::Alarm(alarm) => {
                self.add("alarm", Some(&alarm.alarm));
                self.add("member", Some(String::from(alarm.member)));
            }
            Figure::RecordDigests(it) => self.add("record-digests", Some(it.last_revision)),
            Figure::EntryDigests(_) => self.add("entry-digests", Some("")),
            Figure::Wal(wal) => self.wal(wal),
            Figure::MemberChange(change) => {
                self.add_variant("change", change.action, &change.index.to_string());
                self.member(&change.member);
            }
            Figure::RaftSnapshot(snapshot) => {
                self.add("raft-snapshot", Some(snapshot.index));
                self.add("term", Some(snapshot.term));
                self.membership(&snapshot.voters, &snapshot.learners);
            }
            Figure::BackupTimes(times) => {
                self.add("newest-backup", times.modified_unix.first().copied().and_then(time));
                self.add("listed", time(times.listed_unix));
            }
            Figure::End | Figure::Unknown => {}
        }
    }

    fn database(&mut self, database: &Database, path: &str) {
        self.add("database", Some(bytes(database.size_bytes)));
        // Only `snapshot save` appends a hash, so a member's own file lacks nothing.
        let is_of_member = path.trim_end_matches(SUFFIX).ends_with("snap/db");
        if !is_of_member || database.sha256 != SnapshotHash::Missing {
            self.add_variant("hash", database.sha256, "");
        }
        if !database.is_etcd {
            return self.add("no-keys", Some(""));
        }
        // With damaged pages, these two count only the records that could be reached.
        if database.status_hash.is_some() {
            self.add("revision", Some(database.revision));
            self.add("keys", Some(grouped(database.live_keys)));
        }
        self.add("applied", database.consistent_index);
        self.add("version", database.cluster_version.as_ref());
        self.membership(&database.voters, &database.learners);
    }

    fn wal(&mut self, wal: &Wal) {
        let ends = wal.runs.first().zip(wal.runs.last());
        self.add("wal", Some(bytes(wal.sound_bytes)));
        self.add("entries", ends.map(|(first, last)| format!("{}–{}", first.first, last.last)));
        self.add("committed", wal.hard_state.map(|state| state.commit));
        self.add("term", wal.hard_state.map(|state| state.term));
        self.add("torn", wal.is_torn.then_some(""));
        self.add("cluster", wal.cluster.map(String::from));
    }

    fn member(&mut self, member: &Member) {
        self.add("member", Some(String::from(member.id)));
        self.list.extend(member.name.iter().chain(&member.peer_urls).cloned());
        self.add("learner", member.is_learner.then_some(""));
    }

    fn membership(&mut self, voters: &[Id], learners: &[Id]) {
        self.add("voters", Some(voters.len()).filter(|n| *n > 0));
        self.add("learners", Some(learners.len()).filter(|n| *n > 0));
    }
}

fn time(unix_seconds: i64) -> Option<String> {
    Timestamp::from_second(unix_seconds).ok().map(|at| readable(&at.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{bundle::Source, words::EN};

    fn described(path: &str, line: &str) -> Option<String> {
        describe(&Evidence::of(Source::new(path).line(1, line).quote()), &EN.text)
    }

    #[test]
    fn sizes_times_and_kinds_are_put_into_words() {
        for (line, wanted) in [
            (
                r#"{"figure":"backup-times","listed_unix":1700086400,
                    "modified_unix":[1700000000]}"#,
                "newest snapshot written 2023-11-14 22:13:20 UTC, folder listed 2023-11-15 \
                 22:13:20 UTC",
            ),
            (
                r#"{"figure":"damage","kind":"page","byte":8192,"page":2}"#,
                "damaged page at byte 8192, page 2",
            ),
            (
                r#"{"figure":"etcd-file","format":1,"kind":"text","bytes":587}"#,
                "text of 587 B instead of a database",
            ),
        ] {
            assert_eq!(described("a.db", line).as_deref(), Some(wanted));
        }
        assert_eq!(described("a.db", r#"{"figure":"of-a-later-release"}"#), None);
        assert_eq!(described("a.db", r#"{"level":"warn"}"#), None);
    }

    #[test]
    fn a_truncated_line_keeps_its_complete_fields_and_only_a_backup_lacks_a_hash() {
        let line = r#"{"figure":"database","size_bytes":20480,"sha256":"missing","is_etcd":true,
            "revision":7,"status_hash":1,"live_keys":1,"voters":["a1","b…"#
            .replace(['\n', ' '], "");
        assert_eq!(
            described("member/snap/db.figures", &line).as_deref(),
            Some("database of 20.5 kB, revision 7, 1 key")
        );
        assert_eq!(
            described("backup.db", &line).as_deref(),
            Some("database of 20.5 kB, no SHA-256, revision 7, 1 key")
        );
    }
}
