//! Checks for data of the v2 API, which prevents etcd 3.6 from starting.

use std::collections::BTreeSet;

use super::Check;
use crate::{
    catalog::msg,
    diagnosis::{Evidence, Readiness, Requirement},
    facts::{HostToolOutput, MemberIndex},
    text::Untrusted,
};

impl Check<'_> {
    /// The guide to 3.6 ("V2 Store") requires a clean `etcdutl check v2store` on every member.
    pub(super) fn v2_data(&self) -> Requirement {
        let refusals =
            self.facts.sightings(msg::START_V2_CONTENT).map(|(_, seen)| seen.last.quote.clone());
        let found = self
            .facts
            .old_data_checks()
            .filter(|(_, has_data)| **has_data)
            .map(|(shown, _)| shown.quote.clone());
        if let Some(quote) = refusals.chain(found).next() {
            let is_only_logged = quote.excerpt().raw().ends_with("in WAL records");
            let sentence = if is_only_logged { self.words.v2_logged } else { self.words.v2_found };
            let mut requirement = self.requirement("v2-data", Readiness::NotYet, sentence, &[]);
            requirement.evidence = vec![Evidence::of(quote)];
            return requirement;
        }
        // Older releases of etcdutl skip the WAL. 3.4 logged a v2 request for each health check,
        // and 3.6 stops at the first one.
        let checks = self.facts.old_data_checks().map(|(shown, _)| shown);
        let (whole, in_part): (Vec<&HostToolOutput>, Vec<&HostToolOutput>) =
            checks.partition(|shown| shown.quote.excerpt().raw().contains("WAL records"));
        let lines = |checks: &[&HostToolOutput]| {
            checks.iter().take(3).map(|shown| Evidence::of(shown.quote.clone())).collect()
        };
        let unchecked = self.unchecked(&whole);
        if !whole.is_empty() && unchecked.is_empty() {
            return Requirement {
                evidence: lines(&whole),
                ..self.requirement("v2-data", Readiness::Ready, self.words.v2_fine, &[])
            };
        }
        let (sentence, evidence) = match (whole.is_empty(), in_part.is_empty()) {
            (false, _) => (self.words.v2_unchecked, lines(&whole)),
            (true, false) => (self.words.v2_in_part, lines(&in_part)),
            (true, true) => (self.words.v2_unknown, Vec::new()),
        };
        let members = ("members", self.names(unchecked.into_iter()));
        let mut requirement = Requirement {
            evidence,
            ..self.requirement("v2-data", Readiness::CannotTell, sentence, &[members])
        };
        let dirs = self
            .facts
            .flags
            .iter()
            .filter_map(|(_, flags)| flags.value.data_dir.as_ref())
            .map(Untrusted::raw);
        let is_plain = |dir: &&str| {
            dir.starts_with('/')
                && dir.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c))
        };
        let dir = dirs.clone().find(is_plain).unwrap_or("<DATA_DIR>");
        requirement.command = Some(format!("etcdutl check v2store --data-dir={dir}"));
        requirement
    }

    /// Returns the members without a clean check. A member that already runs the new release has
    /// passed etcd's own check.
    fn unchecked(&self, clean: &[&HostToolOutput]) -> Vec<MemberIndex> {
        let member = |shown: &HostToolOutput| self.facts.member_on(shown.host.as_ref()?);
        let checked: BTreeSet<MemberIndex> =
            clean.iter().filter_map(|shown| member(shown)).collect();
        let old = self.members.iter().filter(|(_, release)| {
            release.is_none_or(|release| release.series() < self.to.series())
        });
        let unchecked: Vec<MemberIndex> =
            old.map(|(at, _)| *at).filter(|at| !checked.contains(at)).collect();
        // Copies of data directories are often checked on another host. These checks name no
        // member, so they count only if there are enough different ones for the whole cluster.
        let elsewhere = clean.iter().filter(|shown| member(shown).is_none());
        let different: BTreeSet<_> = elsewhere.map(|shown| (&shown.host, &shown.command)).collect();
        if different.len() >= self.members.len() { Vec::new() } else { unchecked }
    }
}
