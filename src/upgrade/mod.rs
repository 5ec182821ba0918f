//! Checks whether a cluster can be upgraded to the next minor release, by comparing the upgrade's
//! requirements with the evidence.

mod auth;
mod flags;
mod member_lists;
mod releases;
mod steps;
mod v2_data;

use std::collections::BTreeSet;

use releases::{Hop, hop};
pub use releases::{Release, is_known, known_series};

use crate::{
    bundle::Quote,
    catalog::msg,
    diagnosis::{
        Code, Confidence, Diagnosis, Evidence, Finding, Impact, Readiness, Requirement,
        SeparateClusters, Severity, State, Upgrade,
    },
    facts::{Facts, MemberIndex},
    sort::StableSort,
    text::Untrusted,
    words::{UpgradeWords, Values, Words, fill},
};

/// Usage, in percent, from which a file system has no space for a snapshot next to the database.
/// The kubelet uses 85 % as well (`imageGCHighThresholdPercent`).
const FULL_DISK_PERCENT: u8 = 85;

/// The maximum number of learners: the default of `--max-learners`.
const MAX_LEARNERS: usize = 1;

/// The inputs of an upgrade check: the facts and the target release.
struct Check<'a> {
    facts: &'a Facts,
    words: &'a UpgradeWords,
    /// The separator in lists of names.
    separator: &'static str,
    to: Release,
    /// The members, with the releases that they run.
    members: Vec<(MemberIndex, Option<Release>)>,
}

/// Checks whether the cluster can be upgraded to the release `to`. Returns `None` if there are no
/// checks for that series.
pub fn check(facts: &Facts, diagnosis: &Diagnosis, to: Release, words: &Words) -> Option<Upgrade> {
    let hop = hop(to)?;
    if let Some(separate) = &diagnosis.separate_clusters {
        return Some(of_mixed_evidence(separate, to, words));
    }
    let expected: Vec<MemberIndex> = facts.expected().collect();
    let all = if expected.is_empty() { (0..facts.members.len()).collect() } else { expected };
    let version = |at: MemberIndex| {
        facts.member(at).and_then(|m| m.version.as_ref()).and_then(|v| Release::read(v.raw()))
    };
    let members = all.into_iter().map(|at| (at, version(at))).collect();
    let check =
        Check { facts, words: &words.upgrade, separator: words.answer.list[0], to, members };
    Some(check.answer(hop, diagnosis))
}

/// Returns no steps for evidence of several clusters, and asks for that of one.
fn of_mixed_evidence(separate: &SeparateClusters, to: Release, words: &Words) -> Upgrade {
    let to = format!("{}.{}", to.major, to.minor);
    let open = fill(words.upgrade.cannot_tell, &Values::from([("to", to.clone())]));
    let requirements = separate.clusters.iter().map(|cluster| Requirement {
        name: "health",
        state: Readiness::CannotTell,
        says: cluster.collect.step.clone(),
        command: cluster.collect.command.clone(),
        evidence: Vec::new(),
    });
    Upgrade {
        to,
        answer: Readiness::CannotTell,
        downgrade: false,
        headline: [open.as_str(), &separate.says].join(words.answer.list[2]),
        requirements: requirements.collect(),
        steps: Vec::new(),
    }
}

impl Check<'_> {
    fn answer(&self, hop: &Hop, diagnosis: &Diagnosis) -> Upgrade {
        let lowest = self.members.iter().filter_map(|(_, release)| *release).min();
        let is_known =
            !self.members.is_empty() && self.members.iter().all(|(_, release)| release.is_some());
        let to = format!("{}.{}", self.to.major, self.to.minor);
        let highest = self.members.iter().filter_map(|(_, release)| *release).max();
        if let Some(highest) = highest.filter(|highest| highest.series() > self.to.series()) {
            return self.downgrade(to, highest);
        }
        if let Some(lowest) =
            lowest.filter(|lowest| is_known && lowest.series() >= self.to.series())
        {
            let headline =
                fill(self.words.already, &Values::from([("from", format_release(lowest))]));
            let (requirements, steps) = (Vec::new(), Vec::new());
            return Upgrade {
                to,
                answer: Readiness::Ready,
                downgrade: false,
                headline,
                requirements,
                steps,
            };
        }
        let mut requirements = vec![self.version(hop, lowest), self.health(diagnosis)];
        // If the target skips a release, leave its requirements for later: 3.5 does not start with
        // the flags that 3.7 needs.
        if !lowest.is_some_and(|lowest| self.skips_from(lowest)) {
            requirements.extend(self.release_requirements(hop));
        }
        // Unmet requirements come first. The sort is stable, so the order of the checks is
        // otherwise kept.
        requirements.stable_sort_by_key(|requirement| std::cmp::Reverse(requirement.state));
        let answer = requirements.first().map_or(Readiness::CannotTell, |first| first.state);
        let first = requirements.first().map(|first| first.says.clone()).unwrap_or_default();
        let series = format!("{}.{}", self.to.major, self.to.minor.saturating_sub(1));
        let from = lowest.map_or_else(|| series.clone(), format_release);
        let values = Values::from([
            ("to", to.clone()),
            ("from", from),
            ("series", series),
            ("first", first),
            ("release", self.first_release_reading_old_wal(hop)),
            ("guide", steps::guide("upgrade", self.to)),
        ]);
        let headline = match answer {
            Readiness::Ready => self.words.ready,
            Readiness::CannotTell => self.words.cannot_tell,
            Readiness::NotYet => self.words.not_yet,
        };
        let steps = self.steps_up(hop).into_iter().map(|step| fill(step, &values)).collect();
        Upgrade {
            to,
            answer,
            downgrade: false,
            headline: fill(headline, &values),
            requirements,
            steps,
        }
    }

    /// Returns the downgrade steps for a cluster that runs a later release. A downgrade goes back
    /// one minor release at a time.
    fn downgrade(&self, to: String, from: Release) -> Upgrade {
        let is_later = |release: Release| release.series() == from.series();
        let later = self
            .members
            .iter()
            .filter(|(_, release)| release.is_some_and(is_later))
            .map(|(at, _)| *at);
        let next = format!("{}.{}", from.major, from.minor.saturating_sub(1));
        let headline = if next == to { self.words.older } else { self.words.older_by_more };
        let mut values = Values::from([
            ("to", to.clone()),
            ("from", format_release(from)),
            ("next", next.clone()),
        ]);
        values.insert("members", self.names(later));
        let headline = fill(headline, &values);
        // The steps lead to the previous minor release, even if the target is older.
        values.insert("to", next);
        values.insert("guide", steps::guide("downgrade", from));
        let steps = self.steps_down(from).into_iter().map(|step| fill(step, &values)).collect();
        Upgrade {
            to,
            answer: Readiness::NotYet,
            downgrade: true,
            headline,
            requirements: Vec::new(),
            steps,
        }
    }

    /// Whether upgrading from `release` to the target would skip a minor release.
    fn skips_from(&self, release: Release) -> bool {
        let (major, minor) = self.to.series();
        release.series() < (major, minor.saturating_sub(1))
    }

    /// Checks the requirements specific to the target release.
    fn release_requirements(&self, hop: &Hop) -> Vec<Requirement> {
        let mut requirements = self.flags();
        requirements.extend(hop.changes_auth.then(|| self.auth()));
        requirements.extend((self.to.series() >= (3, 6)).then(|| self.learners()));
        requirements.extend(hop.refuses_v2.then(|| self.v2_data()));
        requirements.extend(hop.refuses_v2.then(|| self.members_marked_removed()).flatten());
        requirements.extend((self.to.series() == (3, 6)).then(|| self.member_lists()).flatten());
        let is_before = |patch: u64| patch < hop.first_patch_reading_old_wal;
        requirements.extend(self.to.patch.is_some_and(is_before).then(|| self.snapshot(hop)));
        requirements.extend(self.space());
        requirements
    }

    /// Builds a requirement from a sentence template. `{to}` is always filled with the target
    /// release.
    fn requirement(
        &self,
        name: &'static str,
        state: Readiness,
        sentence: &str,
        values: &[(&'static str, String)],
    ) -> Requirement {
        let mut all = Values::from([("to", format!("{}.{}", self.to.major, self.to.minor))]);
        all.extend(values.iter().cloned());
        Requirement { name, state, says: fill(sentence, &all), command: None, evidence: Vec::new() }
    }

    fn names(&self, members: impl Iterator<Item = MemberIndex>) -> String {
        let keys: BTreeSet<Untrusted> = members.map(|at| self.facts.key(at)).collect();
        keys.iter().map(|key| key.escaped().to_string()).collect::<Vec<_>>().join(self.separator)
    }

    /// Returns up to three lines in which members report their version.
    fn version_lines(&self) -> Vec<Evidence> {
        let to_evidence =
            |(at, status): &(MemberIndex, crate::facts::Known<crate::parse::etcdctl::Status>)| {
                status
                    .value
                    .version
                    .is_some()
                    .then(|| Evidence::of(status.quote.clone()).member(Some(self.facts.key(*at))))
            };
        self.facts.statuses.iter().filter_map(to_evidence).take(3).collect()
    }

    fn version(&self, hop: &Hop, lowest: Option<Release>) -> Requirement {
        let mut requirement = self.check_versions(hop, lowest);
        requirement.evidence = self.version_lines();
        requirement
    }

    fn check_versions(&self, hop: &Hop, lowest: Option<Release>) -> Requirement {
        let ask = |mut requirement: Requirement| {
            requirement.command = Some("etcdctl endpoint status --cluster -w table".to_owned());
            requirement
        };
        let Some(lowest) = lowest else {
            return ask(self.requirement(
                "version",
                Readiness::CannotTell,
                self.words.no_version,
                &[],
            ));
        };
        let from = || ("from", format_release(lowest));
        let names = |passes: &dyn Fn(Release) -> bool| {
            let matching = self
                .members
                .iter()
                .filter(|(_, release)| release.is_some_and(passes))
                .map(|(at, _)| *at);
            self.names(matching)
        };
        let (major, minor) = self.to.series();
        if self.skips_from(lowest) {
            let next = ("next", format!("{}.{}", lowest.major, lowest.minor + 1));
            let members = ("members", names(&|release| release.series() == lowest.series()));
            return self.requirement(
                "version",
                Readiness::NotYet,
                self.words.version_skips,
                &[next, members, from()],
            );
        }
        let is_old = |release: Release| {
            release.series() < self.to.series()
                && release.patch.is_some_and(|patch| patch < hop.min_patch)
        };
        let old = names(&is_old);
        if !old.is_empty() {
            let least = ("least", format!("{major}.{}.{}", minor.saturating_sub(1), hop.min_patch));
            return self.requirement(
                "version",
                Readiness::NotYet,
                self.words.version_old,
                &[("members", old), least, from()],
            );
        }
        let unknown: Vec<MemberIndex> = self
            .members
            .iter()
            .filter(|(_, release)| release.is_none())
            .map(|(at, _)| *at)
            .collect();
        if !unknown.is_empty() {
            let members = ("members", self.names(unknown.into_iter()));
            return ask(self.requirement(
                "version",
                Readiness::CannotTell,
                self.words.some_versions,
                &[members],
            ));
        }
        let done = names(&|release| release.series() >= self.to.series());
        if !done.is_empty() {
            let members = ("members", names(&|release| release.series() < self.to.series()));
            return self.requirement(
                "version",
                Readiness::Ready,
                self.words.version_begun,
                &[("done", done), members],
            );
        }
        self.requirement("version", Readiness::Ready, self.words.version_fine, &[from()])
    }

    /// Whether a finding is only the version skew of an upgrade in progress, which finishing the
    /// upgrade resolves.
    fn is_upgrade_skew(&self, finding: &Finding) -> bool {
        let is_done = |release: Release| release.series() >= self.to.series();
        let has_begun = self.members.iter().any(|(_, release)| release.is_some_and(is_done));
        has_begun && finding.code == Code::VERSION_SKEW && finding.impact == Impact::None
    }

    fn health(&self, diagnosis: &Diagnosis) -> Requirement {
        let verdict = &diagnosis.verdict;
        let is_active = |finding: &&Finding| {
            finding.state == State::Active && finding.severity >= Severity::Warning
        };
        let mut active = diagnosis.findings.iter().filter(is_active);
        if let Some(finding) = active.find(|finding| !self.is_upgrade_skew(finding)) {
            let headline = ("headline", finding.says.clone());
            let mut requirement =
                self.requirement("health", Readiness::NotYet, self.words.health_bad, &[headline]);
            requirement.evidence = finding.evidence.iter().take(2).cloned().collect();
            return requirement;
        }
        let is_skew_code = |code: Code| {
            diagnosis
                .findings
                .iter()
                .any(|finding| finding.code == code && self.is_upgrade_skew(finding))
        };
        let is_healthy = verdict.primary.is_some_and(|code| {
            matches!(code, Code::HEALTHY | Code::TRANSIENT) || is_skew_code(code)
        });
        let is_cut = diagnosis.coverage.unread.iter().any(|row| row.is_cut);
        if is_healthy
            && !is_cut
            && (verdict.confidence > Confidence::Low || self.facts.all_healthy().is_some())
        {
            return self.requirement("health", Readiness::Ready, self.words.health_fine, &[]);
        }
        let mut requirement =
            self.requirement("health", Readiness::CannotTell, self.words.health_unknown, &[]);
        requirement.command =
            Some("etcdctl endpoint health --cluster; etcdctl alarm list".to_owned());
        requirement
    }

    /// Returns a requirement for each flag that the new release rejects, naming the members that
    /// use it.
    fn refused_flags(&self) -> Vec<Requirement> {
        let mut found: Vec<(flags::Refused, Vec<Option<MemberIndex>>, Quote)> = Vec::new();
        // Take one set of flags per member, because its log also contains the flags of earlier
        // starts.
        let members: BTreeSet<Option<MemberIndex>> =
            self.facts.flags.iter().map(|(at, _)| *at).collect();
        for (at, flags) in members.iter().filter_map(|at| Some((at, self.facts.flags_of(*at)?))) {
            for refused in flags::refused(&flags.value, self.to.series()) {
                match found.iter_mut().find(|(known, ..)| *known == refused) {
                    Some((_, members, _)) => members.push(*at),
                    None => found.push((refused, vec![*at], flags.quote.clone())),
                }
            }
        }
        let to_requirement =
            |(refused, members, quote): (flags::Refused, Vec<Option<MemberIndex>>, Quote)| {
                let named = self.names(members.into_iter().flatten());
                let members = ("members", if named.is_empty() { "etcd".to_owned() } else { named });
                let flag = ("flag", crate::text::escape(&refused.flag).to_string());
                let instead = refused
                    .instead
                    .map(|instead| ("instead", crate::text::escape(&instead).to_string()));
                let sentence = if instead.is_some() {
                    self.words.flag_replaced
                } else {
                    self.words.flag_dropped
                };
                let values: Vec<_> = [members, flag].into_iter().chain(instead).collect();
                let mut requirement =
                    self.requirement("flags", Readiness::NotYet, sentence, &values);
                requirement.evidence = vec![Evidence::of(quote)];
                requirement
            };
        found.into_iter().map(to_requirement).collect()
    }

    fn flags(&self) -> Vec<Requirement> {
        let found = self.refused_flags();
        if !found.is_empty() {
            return found;
        }
        let is_known = |at: MemberIndex| self.facts.flags.iter().any(|(of, _)| *of == Some(at));
        let unknown: Vec<MemberIndex> =
            self.members.iter().map(|(at, _)| *at).filter(|at| !is_known(*at)).collect();
        if unknown.is_empty() && !self.members.is_empty() {
            return vec![self.requirement("flags", Readiness::Ready, self.words.flags_fine, &[])];
        }
        let members = ("members", self.names(unknown.into_iter()));
        let mut requirement =
            self.requirement("flags", Readiness::CannotTell, self.words.flags_unknown, &[members]);
        requirement.command = Some("ps -C etcd -o args".to_owned());
        vec![requirement]
    }

    fn learners(&self) -> Requirement {
        let is_learner = |at: &MemberIndex| {
            self.facts.member(*at).and_then(|m| m.learner.as_ref()).is_some_and(|known| known.value)
        };
        let learners: Vec<MemberIndex> =
            self.members.iter().map(|(at, _)| *at).filter(is_learner).collect();
        if learners.len() <= MAX_LEARNERS {
            return self.requirement("learners", Readiness::Ready, self.words.learners_fine, &[]);
        }
        let members = ("members", self.names(learners.into_iter()));
        self.requirement("learners", Readiness::NotYet, self.words.learners_many, &[members])
    }

    /// Checks for current members that 3.5 has marked as removed. It does so after an upgrade from
    /// 3.4 if no key was ever written through the v3 API. 3.5 keeps running, but 3.6 trusts the
    /// mark and rejects these members, which then exit.
    fn members_marked_removed(&self) -> Option<Requirement> {
        let noted: Vec<&Quote> = self
            .facts
            .sightings(msg::MEMBERS_ZOMBIE_REMOVED)
            .flat_map(|(_, seen)| [&seen.first.quote, &seen.last.quote])
            .collect();
        let line_of = |at: MemberIndex| {
            let id = format!("{{ID:{:x} ", self.facts.member(at)?.id?);
            noted
                .iter()
                .find(|quote| quote.excerpt().raw().contains(&id))
                .map(|quote| (at, (*quote).clone()))
        };
        let found: Vec<(MemberIndex, Quote)> =
            self.members.iter().filter_map(|(at, _)| line_of(*at)).collect();
        let (_, quote) = found.first()?;
        let members = ("members", self.names(found.iter().map(|(at, _)| *at)));
        let mut requirement = self.requirement(
            "v2-data",
            Readiness::NotYet,
            self.words.members_struck_off,
            &[members],
        );
        requirement.evidence = vec![Evidence::of(quote.clone())];
        Some(requirement)
    }

    /// Returns the first release of the new series that can read an older WAL.
    fn first_release_reading_old_wal(&self, hop: &Hop) -> String {
        format_release(Release { patch: Some(hop.first_patch_reading_old_wal), ..self.to })
    }

    /// Checks that each member has saved a snapshot on its current release.
    fn snapshot(&self, hop: &Hop) -> Requirement {
        let saved = |at: MemberIndex| {
            let mut logs = self.facts.logs.iter().filter(|log| log.member == Some(at));
            logs.find_map(|log| {
                let is_old = log
                    .log
                    .start
                    .version
                    .as_ref()
                    .and_then(|v| Release::read(v.raw()))
                    .is_some_and(|v| v.series() < (3, 6));
                let seen = log
                    .log
                    .sightings()
                    .find(|seen| seen.message.id == msg::SNAPSHOT_SAVED && !is_old)?;
                seen.last.quote.excerpt().raw().contains("to disk").then(|| seen.last.quote.clone())
            })
        };
        let lines: Vec<_> = self.members.iter().filter_map(|(at, _)| saved(*at)).collect();
        if !lines.is_empty() && lines.len() == self.members.len() {
            let mut requirement =
                self.requirement("snapshot", Readiness::Ready, self.words.snapshot_fine, &[]);
            requirement.evidence = lines.into_iter().take(3).map(Evidence::of).collect();
            return requirement;
        }
        let release = ("release", self.first_release_reading_old_wal(hop));
        let mut requirement = self.requirement(
            "snapshot",
            Readiness::CannotTell,
            self.words.snapshot_unknown,
            &[release],
        );
        requirement.command =
            Some("journalctl -u etcd --no-pager | grep 'saved snapshot to disk'".to_owned());
        requirement
    }

    /// Returns a requirement for each nearly full file system that holds a data directory.
    fn space(&self) -> Vec<Requirement> {
        let holds_data_dir = |mount: &str| {
            self.facts.flags.iter().any(|(_, flags)| {
                flags
                    .value
                    .data_dir
                    .as_ref()
                    .is_some_and(|dir| mount != "/" && dir.raw().starts_with(mount))
            })
        };
        let full = self.facts.file_systems.iter().filter(|(_, system)| {
            system.used >= FULL_DISK_PERCENT && holds_data_dir(system.mount.raw())
        });
        full.map(|(host, system)| {
            let host =
                host.as_ref().map_or_else(|| "etcd".to_owned(), |host| host.escaped().to_string());
            let values = [
                ("mount", system.mount.escaped().to_string()),
                ("used", system.used.to_string()),
                ("members", host),
            ];
            let mut requirement =
                self.requirement("space", Readiness::NotYet, self.words.space_short, &values);
            requirement.evidence = vec![Evidence::of(system.quote.clone())];
            requirement
        })
        .collect()
    }
}

fn format_release(release: Release) -> String {
    let series = format!("{}.{}", release.major, release.minor);
    release.patch.map_or(series.clone(), |patch| format!("{series}.{patch}"))
}
