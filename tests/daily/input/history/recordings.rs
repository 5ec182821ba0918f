//! Recordings: whole, in copies, torn and hostile.

use std::{fmt::Write as _, io::Write as _};

use etcd_triage::{
    diagnosis::Code,
    facts::Series,
    parse::series::Step,
    recording::{Signal, Trigger},
};
use flate2::{Compression, write::GzEncoder};

use super::{Files, covered, facts_of, file, members, owners};
use crate::{
    analysis::read_files,
    made_up_history::{HOUR_MS, STALL_MS, START_MS, bundle, recordings},
};

/// Returns a recording with a row every 10 s from step `from` to step `to`. Each step has ten fsyncs
/// and one user, and the steps in `slow` have a trigger.
fn short_form(header: &str, from: i64, to: i64, slow: impl Fn(i64) -> bool) -> String {
    let mut text = format!(
        "etcd-triage recording {{{header},\"step_ms\":2000,\"max_distance_ms\":30000}}\n\
         signals fsyncs fsyncs_over_1024ms ;\n= {} {} 0 ;\n",
        START_MS + from * 10_000,
        from * 10,
    );
    for step in from..to {
        let _ = writeln!(text, "+ 10000 10 {} ;", i64::from(slow(step)));
        text.push_str("use {\"program\":\"tar\",\"kib_written\":100}\n");
    }
    text
}

fn quiet(header: &str, from: i64, to: i64) -> String {
    short_form(header, from, to, |_| false)
}

fn total(series: &Series, signal: Signal) -> i64 {
    series.steps.iter().map(|step| step.interval.amount(signal)).sum()
}

fn at_step(step: i64) -> i64 {
    START_MS + step * 10_000
}

const DB_1: &str = r#""host":"db-1""#;

#[test]
fn the_bundles_of_three_members_give_their_steps_users_notes_and_jobs() {
    let facts = facts_of(&(0..3).flat_map(|member| bundle(member, 2)).collect());
    assert_eq!(owners(&facts), ["db-1", "db-2", "db-3"].map(|name| Some(name.to_owned())));
    assert_eq!((facts.members.len(), facts.dropped, facts.understood), (3, 0, facts.lines));
    assert!(facts.measured.is_empty() && facts.logs.is_empty());
    for series in &facts.series {
        assert_eq!(covered(series), [(START_MS, START_MS + 2 * HOUR_MS)]);
        let notes: Vec<_> = series.notes.iter().map(|(note, _)| note.what.as_str()).collect();
        assert_eq!(notes, ["started", "stopped"]);
    }
    assert_eq!(facts.series[0].steps.len(), 720, "a short recording stays whole");
    let stall = facts.series[1].between(START_MS + STALL_MS.start, START_MS + STALL_MS.end);
    assert_eq!(stall.len(), 20);
    for step in stall {
        assert!(step.interval.triggers.has(Trigger::SlowFsyncs));
        assert!(step.quote.excerpt().raw().starts_with("+ 2000 "));
        let tar = step.users.iter().find(|user| user.program == *"tar").unwrap();
        assert_eq!(tar.unit, Some("backup.service".into()));
        assert!(tar.kib_written > 80_000 && tar.quote.excerpt().raw().contains("\"tar\""));
        assert_eq!(tar.quote.citation().line(), step.quote.citation().line() + 3);
    }
    let backup = &facts.jobs[1].jobs[0];
    assert_eq!((facts.jobs[1].member, backup.name.raw()), (Some(1), "backup.service"));
    assert_eq!(backup.runs[1].to_ms, Some(START_MS + HOUR_MS + STALL_MS.end));
}

#[test]
fn a_folder_of_the_recorder_makes_its_member_and_its_captures_are_not_the_present() {
    let past = "etcd_server_has_leader 0\n\
        2026-03-02T00:17:02+0000 db-2 etcd[9]: mvcc: database space exceeded\n";
    let mut hours = recordings(1, 2).into_iter().map(|(_, text)| text);
    let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
    packed.write_all(hours.next().unwrap().as_bytes()).unwrap();
    let evidence = read_files(&[
        ("ring/z.gz", packed.finish().unwrap()),
        ("ring/a", hours.next().unwrap().into_bytes()),
        ("ring/ring-state.txt", b"etcd-triage ring {}\n".to_vec()),
        ("ring/b", format!("etcd-triage capture at 00:17\n{past}").into_bytes()),
        ("ring/captures/20260302T001700Z.txt", past.as_bytes().to_vec()),
    ]);
    let facts = &evidence.facts;
    assert_eq!(owners(facts), [Some("db-2".to_owned())]);
    assert_eq!(covered(&facts.series[0]), [(START_MS, START_MS + 2 * HOUR_MS)]);
    assert!(facts.measured.is_empty() && facts.logs.is_empty());
    assert!(!evidence.heard.recognises(Code::DB_QUOTA_EXCEEDED));
    assert!(facts.understood == facts.lines && facts.lines > 2000);
    let row = |name: &str| evidence.entries.iter().find(|row| row.path().ends_with(name)).unwrap();
    assert_eq!(row("Z.txt").kinds, ["capture of the recorder"]);
    assert_eq!(row("z.gz").kinds, ["recording"]);
    let window = ("2026-03-02T00:00:00Z".into(), "2026-03-02T01:00:00Z".into());
    assert_eq!((&row("z.gz").window, row("z.gz").whose[0].raw()), (&Some(window), "db-2"));
}

#[test]
fn copies_and_overlaps_count_once_and_a_gap_stays() {
    let parts = [(50, 120), (0, 70), (0, 70), (200, 230), (60, 65)];
    let files = parts.iter().enumerate().map(|(number, (from, to))| {
        file(&number.to_string(), short_form(DB_1, *from, *to, |step| step == 62))
    });
    let facts = facts_of(&files.collect());
    let [series] = facts.series.as_slice() else { panic!("{:?}", owners(&facts)) };
    assert_eq!(covered(series), [(at_step(0), at_step(120)), (at_step(200), at_step(230))]);
    assert_eq!((total(series, Signal::Fsyncs), total(series, Signal::FsyncsOver1024Ms)), (1500, 1));
}

#[test]
fn a_long_series_is_joined_apart_from_triggers_and_gaps_in_any_order_of_its_files() {
    // The trigger is the first step of its file, so its margin lies in another.
    let part = |(from, to): (i64, i64)| short_form(DB_1, from, to, |step| step == 6000);
    let texts = [(0, 6000), (6000, 9001), (9005, 12_000), (5000, 5500)].map(part);
    let read = |names: [&str; 4]| {
        let files = names.iter().zip(&texts).map(|(name, text)| file(name, text));
        facts_of(&files.collect()).series.remove(0)
    };
    let series = read(["a", "b", "c", "d"]);
    assert!((4000..8300).contains(&series.steps.len()), "{}", series.steps.len());
    assert_eq!(covered(&series), [(at_step(0), at_step(9001)), (at_step(9005), at_step(12_000))]);
    assert_eq!(series.between(at_step(5994), at_step(6007)).len(), 13);
    let users = series.steps.iter().flat_map(|step| &step.users);
    assert_eq!(users.map(|user| user.kib_written).sum::<u64>(), 1_199_600);
    assert_eq!(total(&series, Signal::Fsyncs), 119_960);
    let other = read(["d", "c", "b", "a"]);
    assert!(
        series.steps.iter().map(|it| &it.interval).eq(other.steps.iter().map(|it| &it.interval))
    );
}

#[test]
fn a_series_finds_its_member_by_id_host_address_or_pod_and_adds_none_to_a_list() {
    for (header, member) in [
        (r#""host":"other","member_id":"1a2b3c4d5e6f7002""#, Some("db-2")),
        (r#""host":"db-3.example.org","member_id":"99""#, Some("db-3")),
        (r#""origin":"prometheus","host":"192.0.2.12:2379""#, Some("db-2")),
        (r#""origin":"prometheus","host":"192.0.2.13:2381""#, Some("db-3")),
        (r#""origin":"prometheus","host":"etcd-db-2""#, Some("db-2")),
        (r#""origin":"prometheus","host":"db-3.storage""#, Some("db-3")),
        (r#""origin":"prometheus","host":"192.0.2.99:2379""#, None),
    ] {
        let folder = if header.contains("prometheus") { "nodes/db-1/history" } else { "sent" };
        let mut files = members();
        files.push(file(&format!("{folder}/a.recording"), quiet(header, 0, 3)));
        let facts = facts_of(&files);
        assert_eq!(owners(&facts), [member.map(str::to_owned)], "{header}");
        assert_eq!(facts.members.len(), 3, "{header}");
    }
}

#[test]
fn the_recording_of_an_unlisted_member_counts_only_if_its_data_lives_on() {
    let recording = |id: &str, step: i64, revision: i64| {
        format!(
            "etcd-triage recording {{\"host\":\"db-2\",\"member_id\":\"{id}\",\"step_ms\":2000,\
             \"max_distance_ms\":30000}}\nsignals revision ;\n= {} {revision} ;\n+ 10000 1 ;\n",
            at_step(step)
        )
    };
    let periods_and_left_out = |revision: i64| {
        let mut files = members();
        files.push(file("old.recording", recording("99", 0, 5000)));
        files.push(file("new.recording", recording("1a2b3c4d5e6f7002", 100, revision)));
        let facts = facts_of(&files);
        (covered(&facts.series[0]).len(), facts.foreign_recordings.len())
    };
    assert_eq!(periods_and_left_out(5200), (2, 0), "a replaced member");
    assert_eq!(periods_and_left_out(7), (1, 1), "a new cluster");
}

#[test]
fn two_ids_on_a_host_are_two_members_only_at_the_same_time() {
    let series = |from| {
        let first = file("a", quiet(r#""host":"db-1","member_id":"a1""#, 0, 10));
        let second = file("b", quiet(r#""host":"db-1","member_id":"a2""#, from, 20));
        let facts = facts_of(&vec![first, second]);
        (facts.series.len(), facts.members.len())
    };
    assert_eq!((series(5), series(10)), ((2, 2), (1, 1)));
}

#[test]
fn a_torn_row_loses_only_the_rows_that_build_on_it() {
    let whole = quiet(DB_1, 0, 3);
    let later = format!("= {} 1000 0 ;\n+ 10000 10 0 ;\n", at_step(100));
    let text =
        format!("{whole}+ 100\nuse {{\"program\":\"dd\"}}\n+ 10000 10 0 ;\n{later}+ 10000 1");
    let evidence = read_files(&[("a", text)]);
    let series = &evidence.facts.series[0];
    assert_eq!(covered(series), [(at_step(0), at_step(3)), (at_step(100), at_step(101))]);
    assert!(series.steps.iter().flat_map(|step| &step.users).all(|user| user.program == *"tar"));
    assert_eq!(evidence.entries[0].missed.len(), 3);
    for end in (0..whole.len()).step_by(7) {
        let rows = whole[..end].matches("10 0 ;").count();
        let facts = facts_of(&vec![file("a", &whole[..end])]);
        assert_eq!(facts.series.iter().map(|series| series.steps.len()).sum::<usize>(), rows);
    }
}

#[test]
fn absurd_times_and_names_are_left_out_or_shortened() {
    let (max, name) = (i64::MAX, "x".repeat(5000));
    let text = format!(
        "etcd-triage recording {{\"host\":\"{name}\",\"step_ms\":-1,\"max_distance_ms\":{max}}}\n\
         signals fsyncs wake_delay_ms ;\n= -5 0 0 ;\n= {max} {max} {max} ;\n+ {max} {max} 1 ;\n\
         = 1000 0 0 ;\n+ 1000 {max} {max} ;\nuse {{\"program\":\"{name}\",\"cpu_ms\":{max}}}\n\
         note {{\"at_ms\":{max},\"what\":\"started\"}}\n"
    );
    let facts = facts_of(&vec![file("a", text)]);
    let series = &facts.series[0];
    assert_eq!((covered(series), series.notes.len()), (vec![(1000, 2000)], 0));
    assert_eq!((series.host.raw().len(), series.steps[0].users[0].program.raw().len()), (255, 255));
}

#[test]
fn too_many_hosts_are_dropped_and_counted() {
    let of_host = |n: i64| file(&n.to_string(), quiet(&format!(r#""host":"h{n}""#), 0, 2));
    let facts = facts_of(&(0..300).map(of_host).collect::<Files>());
    assert_eq!((facts.series.len(), facts.dropped), (256, 44));
}

#[test]
#[ignore = "reads 120,000 rows"]
fn a_series_with_a_trigger_in_every_row_keeps_its_newest_steps() {
    let part = |n: i64| file(&n.to_string(), short_form(DB_1, n * 1000, n * 1000 + 1000, |_| true));
    let facts = facts_of(&(0..120).map(part).collect());
    let series = &facts.series[0];
    assert!(series.steps.len() * size_of::<Step>() < 64 << 20 && facts.dropped > 0);
    let kept = series.steps.len() as i64;
    assert_eq!(covered(series), [(at_step(120_000 - kept), at_step(120_000))]);
    assert!((50_000..110_000).contains(&kept), "{kept}");
}
