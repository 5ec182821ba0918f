//! The reasons to consider a cluster healthy, each with its lines.

use std::{cmp::Reverse, collections::BTreeMap};

use crate::{
    catalog::{MessageId, messages::Class, msg},
    diagnosis::{Evidence, Ground, Tail, Weight, Within},
    facts::{Facts, ReportedState, Window},
    parse::metrics::Metric,
    rules::{
        finding_builder::line_of,
        thresholds::{POOR_FSYNC_P99_SECS, RECOMMENDED_FSYNC_SECS},
    },
    sort::StableSort,
    state::serving::Service,
    words::{Values, Words, fill},
};

/// Lists the lines and platform reports which show that the cluster serves at the end.
pub(super) fn of_service(facts: &Facts, service: &Service<'_>, words: &Words) -> Vec<Ground> {
    let proof = |sentence: &str, evidence: Evidence| {
        let member = evidence.member.as_ref().map(|key| ("member", key.escaped().to_string()));
        Ground {
            says: fill(sentence, &Values::from_iter(member)),
            weight: Weight::Proof,
            evidence: vec![evidence],
            is_excuse: false,
        }
    };
    let logged = service.logged.iter().map(|sign| {
        let sentence = match sign.message {
            msg::SERVING_PUBLISHED => words.ground_published,
            msg::HEALTH_OK => words.ground_probed,
            _ => words.ground_writes,
        };
        proof(sentence, line_of(facts, sign.log, sign.mark))
    });
    let reported = service.reported.iter().filter_map(|report| {
        let sentence = match report.state {
            ReportedState::Runs => words.ground_runs,
            ReportedState::Serves => words.ground_serves,
            ReportedState::ClusterServes => words.ground_api_server,
            ReportedState::AllHealthy => words.ground_operator,
            ReportedState::Fails | ReportedState::ClusterDegraded => return None,
        };
        let member = report.member.map(|at| facts.key(at));
        Some(proof(sentence, Evidence::of(report.quote.clone()).member(member)))
    });
    let mut grounds: Vec<Ground> = Vec::new();
    for ground in logged.chain(reported) {
        grounds.extend(grounds.iter().all(|known| known.says != ground.says).then_some(ground));
    }
    grounds
}

/// Lists the answers, measurements and harmless lines that speak for health.
pub(super) fn all(facts: &Facts, words: &Words) -> Vec<Ground> {
    let mut out = Vec::new();
    let expected = facts.expected().count();
    let healthy: Vec<_> =
        facts.expected().filter_map(|at| Some((at, facts.healthy_answer(at)?))).collect();
    if !healthy.is_empty() {
        let values = Values::from([("n", healthy.len().to_string()), ("of", expected.to_string())]);
        let evidence = healthy
            .iter()
            .map(|(at, a)| Evidence::of(a.quote.clone()).member(Some(facts.key(*at))))
            .collect();
        let sentence = if healthy.len() == expected && expected > 1 {
            words.ground_all_members
        } else {
            words.ground_members
        };
        out.push(Ground {
            says: fill(sentence, &values),
            weight: Weight::Proof,
            evidence,
            is_excuse: false,
        });
    }
    out.extend(fsync_grounds(facts, words));
    if let Some(quote) = &facts.no_alarms {
        out.push(Ground {
            says: words.ground_no_alarm.into(),
            weight: Weight::Proof,
            evidence: vec![Evidence::of(quote.clone())],
            is_excuse: false,
        });
    }
    out.extend(snapshot_ground(facts, words));
    out.extend(harmless_line_grounds(facts, words));
    out.extend(empty_searches(facts, words));
    out
}

/// Returns the last snapshot that a client fetched. It proves nothing about a quorum.
fn snapshot_ground(facts: &Facts, words: &Words) -> Option<Ground> {
    let all = || facts.sightings(msg::CLIENT_SNAPSHOT_FETCHED).filter(|(log, _)| !log.is_prose);
    let (log, seen) = all().reduce(|a, b| if a.1.last.is_before(&b.1.last) { b } else { a })?;
    let count: u64 = all().map(|(_, seen)| seen.count).sum();
    let mut values = Values::from([("n", count.to_string())]);
    values.extend(seen.last.as_read.as_ref().map(|time| ("time", time.escaped().to_string())));
    Some(Ground {
        says: fill(words.ground_snapshots, &values),
        weight: Weight::Support,
        evidence: vec![line_of(facts, log, &seen.last)],
        is_excuse: false,
    })
}

/// The maximum number of kinds of harmless lines that are reported, most frequent first.
const MAX_HARMLESS_KINDS: usize = 6;

/// Lists alarming lines that are harmless. Users often send logs because of them.
fn harmless_line_grounds(facts: &Facts, words: &Words) -> Vec<Ground> {
    let mut kinds: BTreeMap<MessageId, (u64, &'static str, Evidence)> = BTreeMap::new();
    for log in facts.logs.iter().filter(|log| !log.is_prose) {
        for sighting in log.log.sightings().filter(|s| s.message.class == Class::Harmless) {
            let line = || {
                Evidence::of(sighting.last.quote.clone()).member(log.member.map(|at| facts.key(at)))
            };
            let (count, ..) = kinds.entry(sighting.message.id).or_insert_with(|| {
                (
                    0,
                    words.message(sighting.message.id.as_str()).unwrap_or(sighting.message.means),
                    line(),
                )
            });
            *count += sighting.count;
        }
    }
    let mut kinds: Vec<_> = kinds.into_values().collect();
    kinds.stable_sort_by_key(|(count, ..)| Reverse(*count));
    let harmless_grounds =
        kinds.into_iter().take(MAX_HARMLESS_KINDS).map(|(count, means, line)| {
            let sentence =
                if count == 1 { words.ground_harmless_line } else { words.ground_harmless };
            let values = Values::from([("count", count.to_string()), ("means", means.to_owned())]);
            Ground {
                says: fill(sentence, &values),
                weight: Weight::Support,
                evidence: vec![line],
                is_excuse: false,
            }
        });
    harmless_grounds.collect()
}

/// Lists the share of fsyncs within etcd's recommendation, for each window that is fast enough to
/// indicate health.
fn fsync_grounds(facts: &Facts, words: &Words) -> Vec<Ground> {
    let mut out = Vec::new();
    for measured in &facts.measured {
        for (window, sentence) in [
            (Window::SinceStart, words.ground_fsync),
            (Window::BetweenSamples, words.ground_fsync_recent),
        ] {
            let Some(histogram) = measured.histogram(Metric::WalFsync, window) else { continue };
            let (Some((n, of)), Some(p99)) =
                (histogram.within(RECOMMENDED_FSYNC_SECS), histogram.quantile_bounds(0.99))
            else {
                continue;
            };
            let quote = measured
                .last()
                .and_then(|sample| sample.bucket_quote(Metric::WalFsync, RECOMMENDED_FSYNC_SECS));
            // A slow median is no sign of health, even if it is not a finding.
            let is_fast = histogram
                .quantile_bounds(0.5)
                .is_some_and(|median| median.le <= RECOMMENDED_FSYNC_SECS);
            let is_good = is_fast && p99.gt < POOR_FSYNC_P99_SECS && p99.le.is_finite() && of > 0;
            let Some(quote) = quote.filter(|_| is_good) else { continue };
            let member = measured.member.map(|at| facts.key(at));
            let mut values = Values::from([
                ("n", n.to_string()),
                ("of", of.to_string()),
                (
                    "share",
                    words.translate(&format!(
                        "{} %",
                        Within { le: RECOMMENDED_FSYNC_SECS, n, of }.percent()
                    )),
                ),
            ]);
            let has_p99 = of >= Tail::MIN_SAMPLES_FOR_P99;
            values.extend(has_p99.then(|| ("p99", format!("≤ {} ms", p99.le * 1e3))));
            values.extend(member.as_ref().map(|key| ("member", key.escaped().to_string())));
            let evidence = vec![Evidence::of(quote).member(member)];
            out.push(Ground {
                says: fill(sentence, &values),
                weight: Weight::Support,
                evidence,
                is_excuse: false,
            });
        }
    }
    out
}

/// Lists journal searches that printed nothing. Each supports health only for its filter, host and
/// time.
pub(super) fn empty_searches(facts: &Facts, words: &Words) -> Vec<Ground> {
    let is_journal_search = |command: &str| {
        command.contains("journalctl") && command.contains("grep") && !command.contains("grep -v")
    };
    let without_output = facts
        .typed_commands
        .iter()
        .filter(|echo| echo.output_lines == 0 && is_journal_search(echo.command.raw()));
    without_output
        .map(|echo| {
            let mut values = Values::from([("command", echo.command.escaped().to_string())]);
            values.extend(echo.host.as_ref().map(|host| ("host", host.escaped().to_string())));
            let evidence = Evidence::of(echo.quote.clone()).member(echo.host.clone());
            Ground {
                says: fill(words.ground_silence, &values),
                weight: Weight::Support,
                evidence: vec![evidence],
                is_excuse: false,
            }
        })
        .collect()
}
