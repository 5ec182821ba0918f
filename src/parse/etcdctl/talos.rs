//! Parses the output of `talosctl etcd status`, `members` and `alarm list`, in which cells are
//! aligned with their column names.

use crate::bundle::Line;

use super::words::{boolean, hex_id, nonempty, nonzero, size, urls};
use super::{AlarmKind, Answer, Quoted, Reading, Status};

/// The first three column names of each table.
const HEADERS: [[&str; 3]; 3] =
    [["NODE", "MEMBER", "DB SIZE"], ["NODE", "ID", "HOSTNAME"], ["NODE", "MEMBER", "ALARM"]];

/// The start offset and name of each column of the current table.
#[derive(Default)]
pub(super) struct Columns(Vec<(usize, String)>);

impl Columns {
    /// Parses a header or a row below one. Returns false if the line is neither.
    pub(super) fn line(&mut self, line: Line<'_>, text: &str, out: &mut Reading) -> bool {
        if text.starts_with("NODE ") {
            self.0 =
                cells(text).into_iter().map(|(start, name)| (start, name.to_owned())).collect();
            let matches_header =
                |names: &[&str; 3]| self.0.iter().map(|(_, name)| name).take(3).eq(names);
            if HEADERS.iter().any(matches_header) {
                return true;
            }
            self.0.clear();
            return false;
        }
        if self.0.is_empty() {
            return false;
        }
        let answer = self.answer(text);
        if answer.is_none() {
            self.0.clear();
        }
        out.answers.extend(answer.map(|what| Quoted { value: what, quote: line.quote() }));
        !self.0.is_empty()
    }

    fn answer(&self, text: &str) -> Option<Answer> {
        let cells = cells(text);
        // A cell may be empty, so match cells to columns by their offset.
        let cell = |name: &str| {
            let (start, _) = self.0.iter().find(|(_, known)| known == name)?;
            cells.iter().find(|(at, _)| at == start).map(|(_, cell)| *cell)
        };
        // On Talos, etcd listens on this port on all addresses.
        let endpoint = format!("{}:2379", cell("NODE").filter(|node| !node.contains(' '))?);
        if let Some(alarm) = cell("ALARM") {
            return Some(Answer::Alarm {
                member: Some(hex_id(cell("MEMBER")?)?),
                kind: AlarmKind::from_name(alarm),
            });
        }
        if let Some(id) = cell("ID") {
            let name = cell("HOSTNAME").and_then(nonempty);
            return Some(Answer::Member {
                id: hex_id(id)?,
                started: Some(name.is_some()),
                name,
                peer_urls: urls(cell("PEER URLS")?),
                client_urls: urls(cell("CLIENT URLS").unwrap_or_default()),
                is_leader: None,
                is_learner: cell("LEARNER").and_then(boolean),
            });
        }
        let member_id = hex_id(cell("MEMBER")?)?;
        let leader = cell("LEADER").and_then(hex_id);
        let mut status = Status {
            endpoint: endpoint.as_str().into(),
            member_id: Some(member_id),
            version: cell("PROTOCOL").and_then(nonempty),
            storage_version: cell("STORAGE").and_then(nonempty),
            db_size: cell("DB SIZE").and_then(size),
            in_use: cell("IN USE").and_then(|used| size(used.split(" (").next()?)),
            is_leader: leader.map(|leader| leader == member_id),
            leader: leader.filter(|id| *id != 0),
            has_leader: leader.map(|id| id != 0),
            is_learner: cell("LEARNER").and_then(boolean),
            term: cell("RAFT TERM").and_then(nonzero),
            index: cell("RAFT INDEX").and_then(nonzero),
            applied: cell("RAFT APPLIED INDEX").and_then(nonzero),
            errors: cell("ERRORS")
                .map(|errors| errors.split(", ").filter_map(nonempty).collect())
                .unwrap_or_default(),
            ..Status::default()
        };
        status.infer_leader();
        Some(Answer::EndpointStatus(Box::new(status)))
    }
}

/// Splits a line at runs of two or more spaces and returns each cell with its offset.
fn cells(text: &str) -> Vec<(usize, &str)> {
    let mut found = Vec::new();
    let (mut start, mut rest) = (0, text);
    while !rest.is_empty() {
        let end = rest.find("  ").unwrap_or(rest.len());
        let (cell, after) = rest.split_at(end);
        found.push((start, cell));
        rest = after.trim_start_matches(' ');
        start = text.len() - rest.len();
    }
    found
}

#[cfg(test)]
mod tests {
    use super::super::tests::{read, statuses};
    use super::super::{Answer, Size};

    const STATUS: &str = "\
NODE        MEMBER             DB SIZE   IN USE            LEADER             RAFT INDEX   RAFT TERM   RAFT APPLIED INDEX   LEARNER   PROTOCOL   STORAGE   ERRORS
10.7.0.11   2b1a6f3e5c1d4f08   12 MB     5.1 MB (42.50%)   6c0e2d7a91b84e33   8212         2           8212                 false     3.6.4      3.6.0
10.7.0.12   6c0e2d7a91b84e33   2.1 GB    2.1 GB (99.67%)   6c0e2d7a91b84e33   8212         2           8211                 false     3.6.4      3.6.0     memberID:7786211243474374195 alarm:NOSPACE , etcdserver: no leader
error from node 10.7.0.44: rpc error: code = Unimplemented desc = etcd status is only available on control plane nodes
";

    #[test]
    fn a_status_has_the_leader_and_the_errors() {
        let reading = read(STATUS);
        let statuses = statuses(&reading);
        let [first, second] = statuses.as_slice() else { panic!("{statuses:?}") };
        assert_eq!(
            (first.is_leader, first.leader, second.is_leader),
            (Some(false), Some(0x6c0e_2d7a_91b8_4e33), Some(true))
        );
        assert_eq!(first.in_use, Some(Size { bytes: 5_100_000, rounded: true }));
        assert_eq!((second.applied, second.errors.len(), first.errors.len()), (Some(8211), 2, 0));
        assert_eq!(first.endpoint, "10.7.0.11:2379");
    }

    #[test]
    fn members_and_alarms_are_read_and_other_tables_are_not() {
        let reading = read(
            "\
NODE        ID                 HOSTNAME   PEER URLS                CLIENT URLS              LEARNER
10.7.0.11   2b1a6f3e5c1d4f08   cp-1       https://10.7.0.11:2380   https://10.7.0.11:2379   false
10.7.0.11   9f4b8c1e27a05d6a              https://10.7.0.13:2380                            true

NODE        MEMBER             ALARM
10.7.0.11   2b1a6f3e5c1d4f08   NOSPACE
NODE        SERVICE   STATE     HEALTH   LAST CHANGE   LAST EVENT
10.7.0.11   etcd      Running   OK       13m28s ago    Health check successful
",
        );
        let [first, second, alarm] = reading.answers.as_slice() else { panic!("{reading:?}") };
        assert!(matches!(
            &first.value,
            Answer::Member { started: Some(true), is_learner: Some(false), .. }
        ));
        assert!(matches!(
            &second.value,
            Answer::Member { started: Some(false), is_learner: Some(true), .. }
        ));
        assert!(matches!(&alarm.value, Answer::Alarm { member: Some(0x2b1a_6f3e_5c1d_4f08), .. }));
    }
}
