//! Holds a report's story against the rest of the report. The tests of statements run this on every
//! fixture and every case of a page.

use etcd_triage::{
    analyze::SCREEN_ROWS,
    diagnosis::{
        Diagnosis, EpisodeRow, Importance, PartState, StoryKind as K, StoryRow, Subject,
        axis::ClockNoteKind,
    },
};
use jiff::{SignedDuration, Timestamp};

use crate::{analysis::diagnose_file, made_up_log::MadeUpLog};

/// Returns the statements in which story and report disagree.
pub(crate) fn disagreements(report: &Diagnosis) -> Vec<String> {
    let rows = &report.story.rows;
    let mut found = Vec::new();
    if rows.len() > SCREEN_ROWS || !rows.is_sorted_by_key(|row| row.from) {
        found.push("the story is too long or out of order".to_owned());
    }
    for row in rows {
        found.extend(fault_of(row, report).map(|fault| format!("{fault}: {row:?}")));
    }
    if report.story.left_out_importance < Some(Importance::Change) {
        let untold = report.verdict.episodes.iter().filter(|it| !is_told(it, report));
        found.extend(untold.map(|it| format!("the story lacks an episode: {}", it.says)));
    }
    found
}

fn fault_of(row: &StoryRow, report: &Diagnosis) -> Option<&'static str> {
    let has_words = !row.says.is_empty() && !row.says.contains('{');
    if !has_words || row.lines.is_empty() || row.count == 0 || row.until < row.from {
        return Some("a row is incomplete");
    }
    let elections = report.cluster.iter().flat_map(|cluster| &cluster.elections);
    // The table of elections has only the id of a member that was restored since.
    let elections =
        elections.filter(|it| report.members.iter().any(|member| member.key == it.leader));
    let mut cited = elections
        .filter(|it| row.lines.iter().any(|line| line.line == it.line && line.path == it.path));
    if matches!(row.kind, K::Election | K::LeaderMove)
        && cited.any(|it| !row.members.contains(&it.leader))
    {
        return Some("the report has another leader");
    }
    let ends_for_good = |member| {
        let mut later = report.story.rows.iter().filter(|it| it.until >= row.from);
        !later.any(|it| {
            it.members.contains(member) && matches!(it.kind, K::Start | K::Restart | K::MemberAdded)
        })
    };
    let mut gone = row.members.iter().filter(|member| ends_for_good(*member));
    let is_end = matches!(row.kind, K::Crash | K::OutOfMemory | K::MemberRemoved);
    let serves = gone
        .any(|it| report.claims.state_of(&Subject::Member(it.clone())) == Some(PartState::Serves));
    // Without a member's own log, its start is not known.
    let has_starts = report.story.rows.iter().any(|it| it.kind == K::Start);
    (is_end && serves && has_starts).then_some("a member that serves has ended")
}

/// Whether rows of an episode's kind have its members, its beginning and its worst value.
fn is_told(episode: &EpisodeRow, report: &Diagnosis) -> bool {
    let kinds: &[K] = match episode.kind {
        "crash" => &[K::Crash, K::OutOfMemory],
        "restart" => &[K::Restart, K::Start],
        "disk-stall" => &[K::DiskStall],
        "request-stall" => &[K::RequestStall, K::FailedRequests],
        "stall" => {
            &[K::DiskStall, K::RequestStall, K::FailedRequests, K::LateHeartbeat, K::PeerLoss]
        }
        "peer-loss" => &[K::PeerLoss],
        "leader-move" => &[K::LeaderMove],
        _ => &[K::Election, K::LeaderFound],
    };
    let rows = || report.story.rows.iter().filter(|row| kinds.contains(&row.kind));
    let has_member = |key| rows().any(|row| row.members.contains(key) || row.peers.contains(key));
    // The episodes have whole seconds, and no corrected clocks.
    let first = episode.first.as_ref().and_then(|first| first.parse::<Timestamp>().ok());
    let mut notes = report.story.axis.notes.iter();
    let first = first.filter(|_| !notes.any(|it| matches!(it.kind, ClockNoteKind::Corrected(_))));
    let latest = first.map_or(Timestamp::MAX, |first| first + SignedDuration::from_secs(2));
    episode.members.iter().all(has_member)
        && rows().any(|row| row.from <= latest)
        && rows().any(|row| row.longest_us >= episode.longest_us)
}

#[test]
fn a_story_that_differs_from_its_report_is_found() {
    let log = MadeUpLog::of(1).compactions(3600).slow_fsyncs(&[3300, 3400, 3500], "8s");
    let sound = diagnose_file("etcd.log", log.text());
    assert_eq!(disagreements(&sound), [""; 0]);
    let changes: [fn(&mut StoryRow); 5] = [
        |row| row.kind = K::Warning,
        |row| row.members = vec!["db-2".into()],
        |row| row.from = row.until,
        |row| row.longest_us = Some(1),
        |row| row.lines.clear(),
    ];
    for (number, spoil) in changes.into_iter().enumerate() {
        let mut report = sound.clone();
        report.story.rows.iter_mut().filter(|row| row.kind == K::DiskStall).for_each(spoil);
        assert!(!disagreements(&report).is_empty(), "change {number} went unnoticed");
    }
}
