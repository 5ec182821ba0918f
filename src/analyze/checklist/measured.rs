//! The checks of an inspection that have a value and a limit. Each shows the worst member.

use std::collections::BTreeSet;

use super::{Inspection, fail, state_named, text_of, unchecked};
use crate::{
    catalog::msg,
    diagnosis::{Check, CheckResult, Code, Severity, State, Tail},
    parse::etcdctl::AlarmKind,
    recording::Trigger,
    rules::{risks, thresholds},
    state::inspection::{
        backups::{self, Soundness},
        capacity,
        certificates::{self, CertificateEnd},
        compaction,
    },
    text::{self, Untrusted},
    words::{Values, fill},
};

/// The checks in the order of the report, with the diagnoses that make each fail.
pub(super) const CHECKS: [(&str, &[Code]); 19] = [
    ("members", &[Code::MEMBER_DOWN, Code::QUORUM_LOST]),
    ("tolerance", &[Code::CLUSTER_FRAGILE, Code::QUORUM_LOST]),
    ("leader", &[Code::LEADER_FLAPPING, Code::QUORUM_LOST]),
    ("interruptions", &[]),
    ("alarms", &[]),
    ("versions", &[Code::VERSION_SKEW]),
    ("defects", &[Code::VERSION_KNOWN_BUG]),
    ("fsync", &[Code::DISK_SLOW_FSYNC]),
    ("commit", &[Code::DISK_SLOW_COMMIT]),
    ("round-trip", &[Code::NET_LATENCY]),
    ("quota", &[Code::DB_QUOTA_EXCEEDED, Code::DB_QUOTA_NEAR, Code::DB_FILLING]),
    ("fragmentation", &[Code::DB_FRAGMENTED]),
    ("compaction", &[Code::DB_NO_COMPACTION]),
    ("disk-space", &[Code::DISK_FULL, Code::DISK_FILLING]),
    ("inodes", &[Code::DISK_FULL, Code::DISK_FILLING]),
    ("file-descriptors", &[Code::FD_EXHAUSTED, Code::FD_NEAR_LIMIT]),
    ("clocks", &[Code::CLOCK_SKEW]),
    ("certificates", &[Code::TLS_EXPIRED, Code::TLS_EXPIRING, Code::TLS_NOT_YET_VALID]),
    ("backup", &[Code::BACKUP_STALE, Code::BACKUP_UNUSABLE, Code::BACKUP_NO_HASH]),
];

/// A measured value.
struct Reading {
    value: String,
    /// `None` if the value does not decide the check.
    is_within_limit: Option<bool>,
}

fn reading(value: String, is_within_limit: bool) -> Reading {
    Reading { value, is_within_limit: Some(is_within_limit) }
}

fn percent(share: f64) -> String {
    format!("{:.0} %", (share * 100.0).floor())
}

fn milliseconds(seconds: f64) -> String {
    format!("{} ms", (seconds * 1e4).round() / 10.0)
}

impl Inspection<'_> {
    pub(super) fn measured(&self) -> Vec<Check> {
        let mut checks: Vec<Check> =
            CHECKS.iter().map(|(id, codes)| self.check(id, codes)).collect();
        let after = checks.iter().position(|it| it.id == "certificates").map_or(0, |at| at + 1);
        let all = certificates::all(&self.evidence.facts);
        checks.splice(after..after, all.iter().map(|one| self.certificate(one)));
        checks
    }

    fn check(&self, id: &'static str, codes: &[Code]) -> Check {
        let row = self.words.checklist.measured.iter().find(|(name, ..)| *name == id);
        let (_, title, limit, needs) = row.copied().unwrap_or((id, id, "", ""));
        let mut check = unchecked(id, Check::MEASURED, title, codes);
        self.assign_recorded_stalls(&mut check);
        let (reading, number) = self.read(id);
        check.limit = Some(fill(limit, &Values::from([("limit", number)])));
        match reading.as_ref().and_then(|reading| reading.is_within_limit) {
            Some(true) => check.result = CheckResult::Passed,
            Some(false) => fail(&mut check, Severity::Info, State::Active),
            None => check.missing = Some(needs.to_owned()),
        }
        if check.result == CheckResult::Failed {
            match id {
                "members" | "tolerance" | "leader" | "alarms" => {
                    check.severity = Some(Severity::Warning);
                }
                "interruptions" if self.interruptions().all(|(_, it)| it == State::Recovered) => {
                    check.state = Some(State::Recovered);
                }
                _ => {}
            }
        }
        check.value = reading.map(|reading| reading.value);
        let is_good_percentile =
            matches!(id, "fsync" | "commit" | "round-trip") && check.result == CheckResult::Passed;
        self.apply_findings(&mut check);
        // A percentile hides single stalls, so a good one is not the reason for the failure.
        if is_good_percentile && check.result == CheckResult::Failed {
            (check.value, check.limit) = (None, None);
        }
        check
    }

    /// Gives the recorded stalls of a disk, which all have one code, to the operations that were slow.
    fn assign_recorded_stalls(&self, check: &mut Check) {
        let facts = &self.evidence.facts;
        let was_recorded = |trigger: Trigger| {
            let mut steps = facts.series.iter().flat_map(|series| &series.steps);
            steps.any(|step| step.interval.triggers.has(trigger))
        };
        let were_fsyncs_slow = || {
            was_recorded(Trigger::SlowFsyncs)
                || facts.sightings(msg::WAL_SLOW_FSYNC).next().is_some()
                || self.diagnosis.findings.iter().any(|it| it.numbers.contains_key("fsyncs"))
        };
        match check.id {
            "commit" if was_recorded(Trigger::SlowCommits) => {
                check.codes.push(Code::DISK_SLOW_FSYNC)
            }
            "fsync" if was_recorded(Trigger::SlowCommits) && !were_fsyncs_slow() => {
                check.codes.clear()
            }
            _ => {}
        }
    }

    /// Returns the value of a check, and the number in its limit.
    fn read(&self, id: &str) -> (Option<Reading>, String) {
        let plain = |reading| (reading, String::new());
        let disk_limit = format!("{} %", capacity::DISK_NOTE_PERCENT);
        match id {
            "members" => plain(self.members()),
            "tolerance" => plain(self.tolerance()),
            "leader" => plain(self.leader()),
            "interruptions" => plain(self.interruption_count()),
            "alarms" => plain(self.alarms()),
            "versions" => plain(self.versions()),
            "defects" => plain(self.defects()),
            "fsync" => self.disk_latency("wal_fsync", thresholds::SLOW_FSYNC_P99_SECS),
            "commit" => self.disk_latency("backend_commit", thresholds::SLOW_COMMIT_P99_SECS),
            "round-trip" => {
                let trips = self.diagnosis.round_trips.iter();
                let all =
                    trips.filter_map(|it| Some((it.from.as_ref(), Tail::of(it.count, it.p99?))));
                self.latency(all.collect(), thresholds::SLOW_ROUND_TRIP_P99_SECS)
            }
            "quota" => (self.quota(), percent(capacity::QUOTA_WARNING_SHARE)),
            "fragmentation" => plain(self.fragmentation()),
            "compaction" => plain(self.compaction()),
            "disk-space" => (self.file_system(false), disk_limit),
            "inodes" => (self.file_system(true), disk_limit),
            "file-descriptors" => (self.open_files(), percent(capacity::FILES_WARNING_SHARE)),
            "clocks" => plain(self.clocks()),
            "certificates" => (self.certificates(), self.time(risks::HORIZON.as_secs())),
            "backup" => self.backup(),
            _ => plain(None),
        }
    }

    fn phrase(&self, name: &'static str, a: impl ToString, b: impl ToString) -> String {
        let values = Values::from([("a", a.to_string()), ("b", b.to_string())]);
        fill(text_of(self.words.checklist.values, name), &values)
    }

    fn time(&self, seconds: i64) -> String {
        risks::time_left(seconds, self.words)
    }

    /// Adds for how many members a value is known, unless it is known for all.
    fn with_scope<T: Ord>(&self, value: String, sources: impl Iterator<Item = T>) -> String {
        let (seen, all) = (sources.collect::<BTreeSet<T>>().len(), self.diagnosis.members.len());
        if seen >= all {
            return value;
        }
        value + &self.words.marks.aside(&self.phrase("scope", seen, all))
    }

    fn members(&self) -> Option<Reading> {
        let members = &self.diagnosis.members;
        let healthy = members.iter().filter(|it| it.health == Some("healthy")).count();
        let answered = members.iter().filter(|it| it.health.is_some()).count();
        let is_complete = answered == members.len() && self.evidence.facts.membership.is_some();
        (answered > 0).then(|| Reading {
            value: self.phrase("of", healthy, members.len()),
            is_within_limit: (is_complete || healthy < answered).then_some(healthy == answered),
        })
    }

    fn tolerance(&self) -> Option<Reading> {
        let spare = self.diagnosis.cluster.as_ref()?.spare()?.max(0);
        let is_known = self.members()?.is_within_limit.is_some();
        is_known.then(|| reading(self.phrase("spare", spare, ""), spare > 0))
    }

    fn leader(&self) -> Option<Reading> {
        let leaders = self.diagnosis.members.iter().filter(|it| it.role == Some("leader"));
        let names: Vec<String> = leaders.map(|it| it.key.escaped().to_string()).collect();
        (!names.is_empty()).then(|| reading(names.join(self.words.marks.item), names.len() == 1))
    }

    /// Returns how often each fault that came and went occurred, and its state.
    fn interruptions(&self) -> impl Iterator<Item = (u64, State)> {
        let logged = self.diagnosis.verdict.episodes.iter().map(|it| (it.count, it.state));
        let patterns = self.diagnosis.history.iter().flat_map(|history| &history.patterns);
        let recorded = patterns.map(|it| (it.count, it.state));
        logged.chain(recorded).map(|(count, state)| (count, state_named(state)))
    }

    fn interruption_count(&self) -> Option<Reading> {
        let facts = &self.evidence.facts;
        // Logs and recordings may show the same interruption, so their counts are not added.
        match self.interruptions().map(|(count, _)| count).max() {
            Some(most) => Some(reading(format!("≥ {most}"), false)),
            None => (facts.has_logs() && facts.has_answers() || !facts.series.is_empty())
                .then(|| reading(self.phrase("none", "", ""), true)),
        }
    }

    fn alarms(&self) -> Option<Reading> {
        let facts = &self.evidence.facts;
        let name = |kind: &AlarmKind| match kind {
            AlarmKind::NoSpace => "NOSPACE".to_owned(),
            AlarmKind::Corrupt => "CORRUPT".to_owned(),
            AlarmKind::Other(name) => name.escaped().to_string(),
        };
        let kinds: BTreeSet<String> = facts.alarms.iter().map(|alarm| name(&alarm.kind)).collect();
        if kinds.is_empty() {
            return facts.no_alarms.as_ref().map(|_| reading(self.phrase("none", "", ""), true));
        }
        Some(reading(Vec::from_iter(kinds).join(self.words.marks.item), false))
    }

    fn versions(&self) -> Option<Reading> {
        let members = &self.diagnosis.members;
        let known = || members.iter().filter_map(|it| it.version.as_ref());
        let versions: BTreeSet<String> = known().map(|it| it.escaped().to_string()).collect();
        let is_complete = known().count() == members.len() && self.evidence.facts.has_answers();
        (!versions.is_empty()).then(|| Reading {
            is_within_limit: (is_complete || versions.len() > 1).then_some(versions.len() == 1),
            value: Vec::from_iter(versions).join(self.words.marks.item),
        })
    }

    fn defects(&self) -> Option<Reading> {
        if self.diagnosis.findings.iter().any(|finding| !finding.defects.is_empty()) {
            return Some(reading(self.phrase("has-defect", "", ""), false));
        }
        self.versions()?.is_within_limit.map(|_| reading(self.phrase("no-defect", "", ""), true))
    }

    fn disk_latency(&self, name: &str, limit: f64) -> (Option<Reading>, String) {
        let all = self.diagnosis.claims.measurements.iter().filter(|it| it.value.quantity == name);
        self.latency(all.map(|it| (it.member(), it.value.tail)).collect(), limit)
    }

    fn latency(
        &self,
        all: Vec<(Option<&Untrusted>, Tail)>,
        limit: f64,
    ) -> (Option<Reading>, String) {
        let is_beyond = |tail: &Tail| tail.p99().is_some_and(|p99| p99.gt >= limit);
        let worst = all.iter().map(|(_, tail)| *tail).max_by(|a, b| {
            is_beyond(a).cmp(&is_beyond(b)).then(a.bucket().gt.total_cmp(&b.bucket().gt))
        });
        let read = |tail: Tail| {
            let p99 = tail.bucket();
            let value = match p99.le {
                Some(le) if le <= limit => format!("≤ {}", milliseconds(le)),
                Some(le) => format!("{} – {}", milliseconds(p99.gt), milliseconds(le)),
                None => format!("> {}", milliseconds(p99.gt)),
            };
            let value = match tail {
                Tail::P99(_) => value,
                Tail::Slowest(_) => {
                    fill(self.words.text.slowest, &Values::from([("bucket", value)]))
                }
            };
            // A bucket that contains the limit does not show on which side the value is.
            let is_within = p99.le.is_some_and(|le| le <= limit);
            Reading {
                value: self.with_scope(value, all.iter().map(|(member, _)| member)),
                is_within_limit: (is_within || is_beyond(&tail)).then_some(is_within),
            }
        };
        (worst.map(read), milliseconds(limit))
    }

    fn quota(&self) -> Option<Reading> {
        let all = capacity::databases(&self.evidence.facts);
        let worst = all.iter().max_by(|a, b| a.share().total_cmp(&b.share()))?;
        let value = self.phrase("share", percent(worst.share()), text::bytes(worst.quota as u64));
        let value = self.with_scope(value, all.iter().map(|it| it.member));
        Some(reading(value, worst.share() < capacity::QUOTA_WARNING_SHARE))
    }

    /// The rule `db.fragmented` applies the limit.
    fn fragmentation(&self) -> Option<Reading> {
        let sizes = self.diagnosis.members.iter().filter_map(|it| {
            Some((it.db_bytes.filter(|bytes| *bytes > 0)?, it.db_in_use_bytes.filter(|n| *n > 0)?))
        });
        let (total, used) =
            sizes.clone().max_by_key(|(total, used)| total.saturating_sub(*used))?;
        let value = self.phrase("in-use", percent(used as f64 / total as f64), text::bytes(total));
        Some(reading(self.with_scope(value, 0..sizes.count()), true))
    }

    /// The rule `db.no-compaction` applies the limit.
    fn compaction(&self) -> Option<Reading> {
        let kept = compaction::history(&self.evidence.facts)?;
        let name = if kept.compacted == 0 { "never-compacted" } else { "revisions" };
        // The rule leaves a full database to the rules of the quota, so its silence proves nothing.
        let is_full = self.diagnosis.findings.iter().any(|it| {
            it.state == State::Active
                && (it.code == Code::DB_QUOTA_EXCEEDED || it.code == Code::DB_QUOTA_NEAR)
        });
        let value = self.phrase(name, kept.revisions(), "");
        Some(Reading { value, is_within_limit: (!is_full).then_some(true) })
    }

    fn file_system(&self, inodes: bool) -> Option<Reading> {
        let mut all = capacity::file_systems(&self.evidence.facts);
        all.retain(|(_, row)| row.inodes == inodes);
        let (_, worst) = all.iter().max_by_key(|(_, row)| row.used)?;
        let value = self.with_scope(format!("{} %", worst.used), all.iter().map(|(host, _)| host));
        Some(reading(value, worst.used < capacity::DISK_NOTE_PERCENT))
    }

    fn open_files(&self) -> Option<Reading> {
        let all = capacity::open_files(&self.evidence.facts);
        let worst = all.iter().max_by(|a, b| a.share().total_cmp(&b.share()))?;
        let value = self.phrase("of", worst.open, worst.limit);
        let value = self.with_scope(value, all.iter().map(|it| it.member));
        Some(reading(value, !all.iter().any(capacity::OpenFiles::is_near_limit)))
    }

    /// The rule `clock.skew` applies the limit.
    fn clocks(&self) -> Option<Reading> {
        let facts = &self.evidence.facts;
        let synchronised = facts.clocks().filter(|(_, clock)| clock.synchronised != Some(false));
        let offsets = synchronised.filter_map(|(_, clock)| clock.ahead_us).map(i64::unsigned_abs);
        let between = self.diagnosis.cluster.iter().flat_map(|it| &it.clocks).map(|it| it.most_us);
        match offsets.chain(between).max() {
            Some(most) => Some(reading(milliseconds(most as f64 / 1e6), true)),
            // Members compare their clocks, and log a difference of more than a second.
            None => (facts.has_logs() && facts.has_answers() && self.diagnosis.members.len() > 1)
                .then(|| reading(self.phrase("no-difference", "", ""), true)),
        }
    }

    fn remaining(&self, certificate: &CertificateEnd) -> Reading {
        let (left, day) = (certificate.seconds_left, certificate.ends.strftime("%Y-%m-%d"));
        let value = self.phrase(if left > 0 { "left" } else { "expired" }, self.time(left), day);
        reading(value, left > risks::HORIZON.as_secs())
    }

    fn certificates(&self) -> Option<Reading> {
        certificates::all(&self.evidence.facts).first().map(|first| self.remaining(first))
    }

    fn certificate(&self, certificate: &CertificateEnd) -> Check {
        let words = self.words;
        let place = certificate.host.as_ref().or(certificate.subject.as_ref());
        let place = place.map(|it| words.marks.aside(&it.escaped().to_string()));
        let title = text_of(words.checklist.certificates, certificate.role).to_owned()
            + &place.unwrap_or_default();
        let mut check = unchecked("certificate", Check::MEASURED, &title, &[]);
        let Reading { value, is_within_limit } = self.remaining(certificate);
        check.value = Some(value);
        check.limit = Some(format!("> {}", self.time(risks::HORIZON.as_secs())));
        let severity = match certificate.seconds_left {
            ..=0 => Severity::Critical,
            left if left <= risks::WARNING_TIME.as_secs() => Severity::Warning,
            _ => Severity::Info,
        };
        // Only the end is measured, so a finding about the beginning may concern any certificate.
        let is_doubted =
            self.diagnosis.findings.iter().any(|it| it.code == Code::TLS_NOT_YET_VALID);
        if is_within_limit != Some(true) {
            fail(&mut check, severity, State::Active);
        } else if is_doubted {
            check.missing = Some(words.checklist.more_evidence.to_owned());
        } else {
            check.result = CheckResult::Passed;
        }
        check
    }

    fn backup(&self) -> (Option<Reading>, String) {
        let Some(last) = backups::newest(&self.evidence.facts) else {
            return (None, String::new());
        };
        let is_bad = last.is_too_old() || last.soundness == Soundness::Damaged;
        let name = if last.soundness == Soundness::Damaged { "damaged" } else { "old" };
        let reading = Reading {
            value: self.phrase(name, self.time(last.age_seconds), ""),
            is_within_limit: (is_bad || last.soundness == Soundness::Sound).then_some(!is_bad),
        };
        (Some(reading), self.words.marks.aside(&format!("≤ {}", self.time(last.limit_seconds))))
    }
}
