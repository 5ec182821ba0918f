//! Proves the judge: a true timeline passes, and each way to spoil it fails.

use super::{Known, Row, events::Outcome, traces};
use crate::trials::{
    injections::{Action, Injection, Injections},
    truth::Sample,
};

/// Events on the member `a`, 100 s apart: the action, its row, and the writer of its line.
const EVENTS: [(Action, &str, &str, &str); 16] = [
    (Action::Stop, "stop", "a", "Stopping etcd.service"),
    (Action::Reboot, "reboot", "a", "Journal started"),
    (Action::Start, "start", "a", "Starting etcd.service"),
    (Action::Partition, "no-leader", "a", "raft.node: a1 lost leader b2 at term 3"),
    (Action::Freeze, "peer-loss", "b", "peer a1 became inactive"),
    (Action::Release, "peer-back", "b", "peer a1 became active"),
    (Action::MoveLeader, "leader-move", "a", "a1 received MsgTimeoutNow from b2"),
    (Action::DiskStall, "disk-stall", "a", "slow fdatasync"),
    (Action::Alarm, "alarm", "b", "alarm NOSPACE raised by peer a1"),
    (Action::Disarm, "alarm-cleared", "a", "alarm disarmed"),
    (Action::Compaction, "compaction", "a", "finished scheduled compaction"),
    (Action::Defragmentation, "defragmentation", "a", "starting defragment"),
    (Action::Job, "job", "a", "systemd[1]: Starting backup.service"),
    (Action::Kill, "crash", "a", "etcd.service: Main process exited"),
    (Action::Remove, "member-removed", "b", "removed member a1"),
    (Action::Add, "member-added", "b", "added member a1"),
];

const ELECTION_MS: u64 = 50_000;

fn time_ms(event: usize) -> u64 {
    (event as u64 + 1) * 100_000
}

fn row(kind: &str, at_ms: u64) -> Row {
    let (kind, members, says) = (kind.to_owned(), vec!["a".to_owned()], "backup".to_owned());
    Row { kind, members, says, from_ms: at_ms, to_ms: at_ms, count: 1, ..Row::default() }
}

fn true_rows() -> Vec<Row> {
    let injected = EVENTS.iter().enumerate().map(|(at, event)| row(event.1, time_ms(at)));
    injected.chain([row("election", ELECTION_MS)]).collect()
}

/// Counts the missed events and the false rows. Each event is logged `delay_ms` after it began.
fn faults_with(rows: &[Row], delay_ms: u64) -> (usize, usize) {
    let names = [("a1", "a"), ("b2", "b")].map(|(id, name)| (id.to_owned(), name.to_owned()));
    let mut injections = Injections { names: names.into(), ..Injections::default() };
    let mut traces = traces::find("a", "50.000000 a1 became leader at term 2", &injections.names);
    for (at, (action, _, writer, text)) in EVENTS.into_iter().enumerate() {
        let (from_ms, to_ms) = (time_ms(at), time_ms(at) + delay_ms);
        injections.events.push(Injection { action, member: "a".to_owned(), from_ms, to_ms });
        let line = format!("{}.000000 {text}", to_ms / 1000);
        traces.extend(traces::find(writer, &line, &injections.names));
    }
    // No log shows this freeze, so no row is due.
    let member = "b".to_owned();
    injections.events.push(Injection {
        action: Action::Freeze,
        member,
        from_ms: 9000,
        to_ms: 9500,
    });
    let write =
        |at_ms: u64| Sample { at_ms, member: "a".into(), write_ms: Some(1), ..Sample::default() };
    let samples = [610_000, 611_000].map(write);
    let known = Known { injections: &injections, samples: &samples, traces };
    let missed = known.outcomes(rows).iter().filter(|it| it.1 == Outcome::Missed).count();
    (missed, rows.iter().filter(|row| known.check(row).is_err()).count())
}

fn faults_after(kind: &str, spoil: impl Fn(&mut Row)) -> (usize, usize) {
    let mut rows = true_rows();
    rows.iter_mut().filter(|row| row.kind == kind).for_each(spoil);
    faults_with(&rows, 0)
}

fn shift(by_ms: i64) -> impl Fn(&mut Row) {
    move |it| *it = row(&it.kind, it.from_ms.saturating_add_signed(by_ms))
}

#[test]
fn a_row_may_be_two_seconds_off_and_no_more() {
    for Row { kind, .. } in true_rows() {
        for sign in [-1, 1] {
            let precedes_cause = sign < 0 && matches!(kind.as_str(), "no-leader" | "peer-loss");
            assert_eq!(
                faults_after(&kind, shift(sign * 2000)),
                (usize::from(precedes_cause), 0),
                "{kind}"
            );
            assert_eq!(faults_after(&kind, shift(sign * 2001)).0, 1, "{kind}");
        }
    }
}

#[test]
fn a_missing_row_and_an_invented_one_fail() {
    for at in 0..true_rows().len() {
        let mut rows = true_rows();
        let kind = rows.remove(at).kind;
        assert_eq!(faults_with(&rows, 0), (1, 0), "{kind}");
        let invented = [true_rows(), vec![row(&kind, 20_000)]].concat();
        assert_eq!(faults_with(&invented, 0), (0, 1), "{kind}");
    }
}

#[test]
fn a_wrong_member_a_further_one_and_an_id_fail() {
    for Row { kind, .. } in true_rows() {
        assert_eq!(faults_after(&kind, |it| it.members[0] = "b".into()), (1, 1), "{kind}");
        assert_eq!(faults_after(&kind, |it| it.members[0] = "a1".into()), (1, 1), "{kind}");
        assert_eq!(faults_after(&kind, |it| it.members.push("b".into())), (0, 1), "{kind}");
    }
}

#[test]
fn a_wrong_kind_count_length_or_job_fails() {
    let kinds =
        [("stop", "crash"), ("crash", "stop"), ("crash", "out-of-memory"), ("start", "new")];
    for (kind, wrong) in kinds {
        assert_eq!(faults_after(kind, |it| it.kind = wrong.into()), (1, 1), "{wrong}");
    }
    assert_eq!(faults_after("election", |it| it.kind = "leader-move".into()), (0, 1));
    assert_eq!(faults_after("crash", |it| it.count = 2), (0, 1));
    for kind in ["no-leader", "peer-loss", "disk-stall"] {
        assert_eq!(faults_after(kind, |it| it.to_ms += 250_000), (0, 1), "{kind}");
    }
    assert_eq!(faults_after("job", |it| it.says = "logrotate".into()), (1, 0));
}

#[test]
fn only_a_freeze_a_partition_and_their_end_may_have_the_time_of_a_late_line() {
    let mut rows = true_rows();
    rows.iter_mut().take(EVENTS.len()).for_each(shift(5000));
    assert_eq!(faults_with(&rows, 5000), (EVENTS.len() - 3, 0));
}

#[test]
fn the_end_of_a_loss_tells_the_release() {
    let mut rows = true_rows();
    let back = rows.remove(5);
    rows[4].to_ms = back.from_ms;
    assert_eq!(faults_with(&rows, 0), (0, 0));
}
