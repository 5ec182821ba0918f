//! Keeps the facts from earlier rows that decide whether and how later rows run.

use std::collections::BTreeSet;

use super::{
    learners::{LEARNER, are_learners, restrict_to_endpoints, voters},
    member_list::{ListedMember, parse_member_list},
    pace::{SLOW_MS, asks_etcd},
    plan::{Step, StepAction, When, table::AT_REVISION},
    spool::Spool,
};
use crate::bundle::{Row, RowState};

/// The output of `/health` and etcdctl for a healthy member, which implies that the cluster has a
/// leader and a quorum.
pub(super) const HEALTHY: &[&str] = &["\"health\":\"true\"", "\"health\": \"true\"", " is healthy"];

/// The reason recorded when other members are skipped because a queried member is healthy.
pub(super) const HEALTHY_MEMBER_REASON: &str = "a member that was asked is healthy";

/// The reason recorded when the peer URL of this host's member is not asked for the member list.
pub(super) const LISTED_REASON: &str = "etcdctl has listed the members";

/// The reason recorded when the peer URL of another member is not asked.
pub(super) const ANSWERED_REASON: &str = "the member answered at its client URL";

/// The reason recorded when hashes are not asked of a cluster that would let each request time out.
pub(super) const STALLED_REASON: &str = "no member that was asked is healthy";

/// The reason recorded when the log files are not searched for runs of cron.
pub(super) const CRON_REASON: &str = "the journal has the cron runs";

/// Facts from earlier rows that later rows depend on.
#[derive(Debug, Default)]
pub(super) struct Conditions {
    /// The major and minor version of the server and of etcdctl, if known.
    versions: [Option<(u32, u32)>; 2],
    /// The bytes in use in the largest database, if the members reported it.
    largest_db: Option<u64>,
    /// The lowest revision of any member, if the members reported it.
    lowest_revision: Option<u64>,
    /// Whether some journal had lines of etcd.
    has_journal: bool,
    /// Whether the journal had runs of cron.
    has_cron: bool,
    /// Whether etcd has users.
    has_users: bool,
    /// Whether a voter that was asked is healthy.
    has_healthy: bool,
    /// Whether all queried members are learners.
    is_learner: bool,
    /// The client URLs of the voters, if the cluster also has learners.
    voters: Option<String>,
    /// The member list, from etcdctl or else from the peer URL of this host's member.
    pub listed: Option<Vec<ListedMember>>,
    /// Whether the queried member told its version.
    has_version: bool,
    /// The indices of the other members that told their version.
    answering: BTreeSet<usize>,
    /// Whether the queried member has no leader, or a request hung. Further requests may then hang
    /// too.
    pub is_stalled: bool,
}

/// The largest in-use size of a database that is hashed. Hashing reads the whole database, and some
/// versions block the next commit meanwhile: for at most a second at this size.
pub(super) const MAX_HASHED_DB_BYTES: u64 = 256 << 20;

impl Conditions {
    /// Returns the step with the voters and the revision that are now known filled in, and updates
    /// its row to match.
    pub(super) fn resolve_step(&self, step: &Step, row: &mut Row) -> Step {
        let mut step = step.clone();
        if let Some(voters) = self.voters.as_ref().filter(|_| step.has_option("voters"))
            && let StepAction::Run { argv, .. } = &mut step.action
        {
            restrict_to_endpoints(voters, argv);
            restrict_to_endpoints(voters, &mut row.argv);
        }
        if let StepAction::Run { argv, .. } = &mut step.action
            && let Some(at) = argv.iter().position(|word| word == AT_REVISION)
        {
            argv.remove(at);
            if let Some(revision) = self.lowest_revision {
                let word = format!("--rev={revision}");
                row.argv.insert(at.min(row.argv.len()), word.clone());
                argv.insert(at, word);
            }
        }
        step
    }

    /// Returns the reason why a step does not apply, if any.
    pub(super) fn reason_to_skip(&self, step: &Step) -> Option<String> {
        let older = |than| self.versions.iter().flatten().any(|version| *version < than);
        let known = self.versions.iter().flatten().count() > 0;
        let name = || match self.versions {
            [Some((major, minor)), _] => format!("etcd {major}.{minor}"),
            [None, Some((major, minor))] => format!("etcdctl {major}.{minor}"),
            [None, None] => "of unknown version".to_owned(),
        };
        match step.when {
            When::Always | When::AfterInterval => None,
            When::Api3 | When::Voter if older((3, 0)) => {
                Some(format!("{} does not know API version 3", name()))
            }
            When::Api3 => None,
            When::Voter | When::SmallDatabase | When::AnyDatabase if self.is_learner => {
                Some(LEARNER.to_owned())
            }
            When::Voter => None,
            When::SmallDatabase | When::AnyDatabase | When::Users if older((3, 3)) => {
                Some(format!("{} cannot hash keys", name()))
            }
            When::SmallDatabase | When::AnyDatabase if self.is_stalled && !self.has_healthy => {
                Some(STALLED_REASON.to_owned())
            }
            When::AnyDatabase => None,
            When::Users => {
                (!self.has_users).then(|| "no metrics show that etcd has users".to_owned())
            }
            When::NoHealthyMember => {
                self.is_health_known().then(|| HEALTHY_MEMBER_REASON.to_owned())
            }
            When::NoMemberList => self.listed.is_some().then(|| LISTED_REASON.to_owned()),
            When::InDoubt => {
                let has_answered =
                    step.member.as_ref().is_some_and(|asked| self.answering.contains(&asked.index));
                // Without etcdctl and a local member, only the peer URLs of the others list the members.
                let [_, etcdctl] = self.versions;
                let can_list = etcdctl.is_some() || self.has_version || self.listed.is_some();
                (has_answered && can_list && !self.is_stalled).then(|| ANSWERED_REASON.to_owned())
            }
            When::NoJournal => self.has_journal.then(|| "the journal has etcd's lines".to_owned()),
            When::NoCron => self.has_cron.then(|| CRON_REASON.to_owned()),
            When::SmallDatabase => match self.largest_db {
                Some(bytes) if bytes <= MAX_HASHED_DB_BYTES => None,
                Some(bytes) => Some(format!(
                    "a database with {} MiB in use is too large to be read as a whole",
                    bytes >> 20
                )),
                None => Some("the members did not report their database sizes".to_owned()),
            },
            When::Api2 => (!known || !older((3, 4))).then(|| {
                format!("the v2 API is queried only before etcd 3.4, and this is {}", name())
            }),
        }
    }

    /// Whether the other members need no health check of their own. Without etcdctl, nothing has
    /// asked those that are listed.
    fn is_health_known(&self) -> bool {
        let [_, etcdctl] = self.versions;
        self.has_healthy && (etcdctl.is_some() || self.listed.is_none())
    }

    /// Whether the queried member works well enough that its own member list is to be trusted over
    /// the host's files, which may name former members.
    pub(super) fn is_responsive(&self) -> bool {
        self.has_version && !self.is_stalled
    }

    /// Records what a finished row tells about later ones.
    pub(super) fn record(&mut self, step: &Step, row: &Row, spool: &Spool) {
        let has_output = matches!(row.state, Some(RowState::Collected | RowState::Truncated));
        if let Some(asked) = &step.member {
            if has_output && step.path.starts_with("http/version") {
                self.answering.insert(asked.index);
            }
            return;
        }
        self.has_cron |= step.path == "history/jobs-cron.txt" && row.bytes.is_some();
        if step.kind == "journal" {
            let is_of_etcd = step.path != "journal/kernel.log" && step.line_filter().is_empty();
            self.has_journal |= is_of_etcd && has_output;
        }
        if !asks_etcd(step.kind) || row.started.is_none() {
            return;
        }
        let text = spool.read(&row.path).unwrap_or_default();
        if step.node.is_none() {
            self.is_stalled |= !row.is_obtained() && row.ms.is_some_and(|ms| ms >= SLOW_MS);
            self.is_stalled |= has_no_leader(&text);
        }
        if step.when != When::NoHealthyMember && is_health_check(&step.path) {
            self.has_healthy |= !self.is_learner && HEALTHY.iter().any(|it| text.contains(it));
        }
        match step.path.as_str() {
            "etcdctl/endpoint-status.json" => self.is_learner = are_learners(&text),
            "etcdctl/member-list.json" => {
                self.voters = voters(&text);
                self.listed = self.listed.take().or_else(|| parse_member_list(&text));
            }
            "http/version.json" => {
                self.versions[0] = server_version(&text);
                self.has_version = has_output;
            }
            "etcdctl/endpoint-status-cluster.json" | "etcdctl/endpoint-status-pods.json" => {
                (self.largest_db, self.lowest_revision) =
                    (largest_db(&text), lowest_revision(&text));
            }
            "etcdctl/version.txt" => self.versions[1] = client_version(&text),
            _ if step.when == When::NoMemberList => {
                self.listed = self.listed.take().or_else(|| parse_member_list(&text));
            }
            _ if step.kind == "metrics" => self.has_users |= has_users(&text),
            _ => {}
        }
    }
}

/// Whether a status or a sample of metrics shows a member without a leader. etcdctl omits the
/// field then.
fn has_no_leader(text: &str) -> bool {
    text.contains("\"Status\":") && !text.contains("\"leader\":")
        || text.lines().any(|line| line == "etcd_server_has_leader 0")
}

/// Whether a row checks the health of members.
fn is_health_check(path: &str) -> bool {
    ["http/health", "etcdctl/endpoint-health", "etcdctl/cluster-health"]
        .iter()
        .any(|start| path.starts_with(start))
}

/// Returns the size of the largest database in the output of `endpoint status -w json`. Uses the
/// size in use, since hashing reads only that; etcd up to 3.3 reports only the file size.
fn largest_db(status: &str) -> Option<u64> {
    let in_use =
        |of_one: &str| of_one.split_once("\"dbSizeInUse\":").and_then(|(_, after)| digits(after));
    status
        .split("\"dbSize\":")
        .skip(1)
        .filter_map(|of_one| in_use(of_one).or_else(|| digits(of_one)))
        .max()
}

/// Returns the lowest revision in the output of `endpoint status -w json`. A member without data
/// has 1; etcdctl omits a 0.
fn lowest_revision(status: &str) -> Option<u64> {
    status.split("\"revision\":").skip(1).filter_map(digits).filter(|revision| *revision > 0).min()
}

/// Parses the number at the start of `text`.
fn digits(text: &str) -> Option<u64> {
    text.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()
}

/// Whether the metrics show that etcd has users. The auth revision starts at 1 and rises with every
/// change to them.
fn has_users(metrics: &str) -> bool {
    let revision =
        metrics.lines().find_map(|line| line.strip_prefix("etcd_debugging_auth_revision "));
    revision
        .and_then(|number| number.trim().parse::<f64>().ok())
        .is_some_and(|revision| revision > 1.0)
}

/// Parses `{"etcdserver":"3.5.16","etcdcluster":"3.5.0"}`, or `etcd 2.0.13` from etcd 2.0.
fn server_version(text: &str) -> Option<(u32, u32)> {
    let version_text = text
        .split_once("\"etcdserver\"")
        .map(|(_, rest)| rest)
        .or_else(|| text.strip_prefix("etcd "))?;
    major_minor(version_text)
}

/// Parses `etcdctl version: 3.5.16` or `etcdctl version 2.3.8`.
fn client_version(text: &str) -> Option<(u32, u32)> {
    text.lines().find_map(|line| major_minor(line.trim().strip_prefix("etcdctl version")?))
}

/// Returns the first `major.minor` in `text`.
fn major_minor(text: &str) -> Option<(u32, u32)> {
    let text = text.get(text.find(|c: char| c.is_ascii_digit())?..)?;
    let mut parts = text.split(|c: char| !c.is_ascii_digit());
    Some((parts.next()?.parse().ok()?, parts.next()?.parse().ok()?))
}

#[test]
fn the_largest_database_decides_and_an_answer_without_sizes_is_none() {
    let status = r#"[{"Status":{"dbSize":20480,"leader":1}},{"Status":{"dbSize":118071296,"dbSizeInUse":99}}]"#;
    assert_eq!(largest_db(status), Some(20480), "hashing reads what is in use");
    assert_eq!(largest_db(&status.replace(":99}", ":20481}")), Some(20481));
    assert_eq!(largest_db("[]"), None);
}

#[test]
fn users_are_detected_by_the_auth_revision() {
    let metrics = |revision| {
        format!(
            "# TYPE etcd_debugging_auth_revision gauge\netcd_debugging_auth_revision {revision}\n"
        )
    };
    assert!(has_users(&metrics("4")) && has_users(&metrics("1.000004e+06")));
    assert!(!has_users(&metrics("1")) && !has_users(&metrics("0")) && !has_users(""));
}

#[test]
fn the_lowest_revision_is_the_one_that_all_have() {
    let status = r#"[{"Status":{"header":{"member_id":1,"revision":514,"raft_term":2},"dbSize":9}},{"Status":{"header":{"revision":512}}}]"#;
    assert_eq!(lowest_revision(status), Some(512));
    assert_eq!((lowest_revision("[]"), lowest_revision(r#"{"revision":0}"#)), (None, None));
}

#[test]
fn a_status_without_the_field_leader_shows_that_there_is_none() {
    assert!(has_no_leader(r#"[{"Endpoint":"http://a:2379","Status":{"raftTerm":3}}]"#));
    assert!(!has_no_leader(r#"[{"Endpoint":"http://a:2379","Status":{"leader":7}}]"#));
    assert!(has_no_leader("etcd_server_has_leader 0\n") && !has_no_leader("[]"));
}
