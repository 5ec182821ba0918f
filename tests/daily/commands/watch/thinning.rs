//! Which samples are written.

use etcd_triage::{
    collect::watch::{Thinning, Usages},
    recording::{Sample, Signal, format::Record},
};

/// Returns the rows of 200 s of samples, and the longest time for which one was held back.
fn rows(bad_at_secs: Option<i64>) -> (Vec<Sample>, i64) {
    let (mut thinning, mut rows, mut longest_ms) = (Thinning::default(), Vec::new(), 0);
    let samples = |records: Vec<Record>| {
        records.into_iter().filter_map(|record| match record {
            Record::Sample(sample) => Some(*sample),
            _ => None,
        })
    };
    for secs in (0..=200).step_by(2) {
        let mut sample = Sample::new(secs * 1000);
        sample.set(Signal::ProposalsPending, if secs == 14 { 9 } else { 1 });
        rows.extend(samples(thinning.push(sample, Usages::default(), bad_at_secs == Some(secs))));
        longest_ms = longest_ms.max(secs * 1000 - rows.last().unwrap().at_ms);
    }
    rows.extend(samples(thinning.finish()));
    (rows, longest_ms)
}

fn seconds(rows: &[Sample]) -> Vec<i64> {
    rows.iter().map(|row| row.at_ms / 1000).collect()
}

#[test]
fn a_quiet_time_has_a_row_every_ten_seconds_that_keeps_the_peaks() {
    let (rows, longest_ms) = rows(None);
    assert_eq!(seconds(&rows), (0..=200).step_by(10).collect::<Vec<_>>());
    let pending: Vec<_> =
        rows.iter().take(4).map(|row| row.get(Signal::ProposalsPending)).collect();
    assert_eq!(pending, [1, 1, 9, 1].map(Some));
    assert!(longest_ms <= 40_000, "a kill would lose {longest_ms} ms");
}

#[test]
fn every_sample_within_thirty_seconds_of_a_trigger_is_written() {
    let expected = (0..=70).step_by(10).chain((74..=134).step_by(2)).chain((144..=194).step_by(10));
    assert_eq!(seconds(&rows(Some(104)).0), expected.chain([200]).collect::<Vec<_>>());
}
