//! Ranks causes before symptoms, and decides which one the verdict names.

mod criteria;
mod links;

use self::{
    criteria::{order, urgency},
    links::link_causes,
};
use super::{
    code::Code,
    finding::Finding,
    report::Wellbeing,
    scale::{Confidence, Impact, Severity, State},
};
use crate::sort::StableSort;

pub use criteria::{Measure, measure};

/// The ranked findings and the parts of the verdict derived from them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ranked {
    /// Findings, causes first.
    pub findings: Vec<Finding>,
    /// The primary cause, a healthy code, or `None` if undecided.
    pub primary: Option<Code>,
    /// Further, independent causes.
    pub also: Vec<Code>,
    /// The worst impact of the active findings.
    pub impact: Impact,
    /// The confidence of the verdict.
    pub confidence: Confidence,
    /// The codes of the findings that support the verdict.
    pub because: Vec<Code>,
}

/// The properties of diagnosis codes that the ranking needs from the rules.
pub trait Kinship {
    /// Returns the codes that a finding with this code can explain.
    fn explains(&self, code: Code) -> &'static [Code];
    /// Whether the code names a reason (`disk.full`) rather than a symptom (`member.down`).
    fn says_why(&self, code: Code) -> bool;
    /// Whether the code concerns the whole cluster rather than single members.
    fn concerns_all(&self, code: Code) -> bool;
    /// Whether the evidence shows that a symptom has another reason than this cause.
    fn rules_out(&self, _cause: &Finding, _symptom: &Finding) -> bool {
        false
    }
    /// Whether the code stands for planned work, which does not make a verdict `healthy.transient`.
    /// No built-in rule does; users of the library may.
    fn is_planned(&self, _code: Code) -> bool {
        false
    }
}

/// Ranks the findings and derives the verdict.
pub fn rank(mut findings: Vec<Finding>, wellbeing: &Wellbeing, kin: &dyn Kinship) -> Ranked {
    link_causes(&mut findings, kin);
    findings.stable_sort_by(|a, b| order(a, b, kin));
    let impact = impact_of(&findings, wellbeing);
    let causes: Vec<&Finding> = findings.iter().filter(|f| f.is_cause()).collect();
    if let Some(first) = causes.first() {
        // If the primary cause is a warning without impact, also list a past outage: users will ask
        // about it.
        let is_past_outage = |f: &&Finding| {
            f.state == State::Recovered
                && f.severity == Severity::Critical
                && f.explained_by.is_none()
                && kin.concerns_all(f.code)
        };
        let is_minor = first.impact == Impact::None && first.severity == Severity::Warning;
        let past = findings.iter().filter(|f| is_minor && is_past_outage(f)).map(|f| f.code);
        let also = distinct(
            causes.iter().skip(1).map(|f| f.code).chain(past).filter(|code| *code != first.code),
        );
        let because = distinct(
            findings
                .iter()
                .filter(|f| f.code == first.code || f.explained_by == Some(first.code))
                .map(|f| f.code),
        );
        let (primary, confidence) = (Some(first.code), first.confidence);
        return Ranked { primary, confidence, also, impact, because, findings };
    }
    let is_past_fault = |f: &&Finding| {
        f.state == State::Recovered && f.severity >= Severity::Warning && !kin.is_planned(f.code)
    };
    put_worse_past_fault_first(&mut findings, kin);
    let past = distinct(findings.iter().filter(is_past_fault).map(|f| f.code));
    let is_uneventful = past.is_empty() && !wellbeing.has_past_episode;
    let primary =
        wellbeing.healthy.map(|_| if is_uneventful { Code::HEALTHY } else { Code::TRANSIENT });
    let confidence = wellbeing.healthy.unwrap_or(Confidence::Low);
    let because = if primary.is_some() { past } else { Vec::new() };
    Ranked { primary, confidence, also: Vec::new(), impact, because, findings }
}

/// Moves a past symptom before the first past fault, if it is more severe and had another reason.
fn put_worse_past_fault_first(findings: &mut [Finding], kin: &dyn Kinship) {
    let Some(at) = findings.iter().position(|f| f.state == State::Recovered) else { return };
    let worse = findings.get(at).and_then(|first| {
        findings.iter().position(|f| {
            let is_unexplained = f.state == State::Recovered && f.explained_by.is_none();
            is_unexplained && f.severity > first.severity && kin.rules_out(first, f)
        })
    });
    if let Some(between) = worse.and_then(|worse| findings.get_mut(at..=worse)) {
        between.rotate_right(1);
    }
}

impl Finding {
    /// Whether the finding is active, at least a warning, and not explained by another finding.
    pub fn is_cause(&self) -> bool {
        self.state == State::Active
            && self.severity >= Severity::Warning
            && self.explained_by.is_none()
    }
}

fn impact_of(findings: &[Finding], wellbeing: &Wellbeing) -> Impact {
    let worst = findings
        .iter()
        .filter(|f| f.state == State::Active)
        .map(|f| f.impact)
        .max_by_key(|i| urgency(*i));
    match worst {
        // The impact can be none only if some member served a request.
        Some(Impact::None) | None if !wellbeing.is_answered => Impact::Unknown,
        Some(Impact::None) | None if wellbeing.all_known => Impact::None,
        Some(Impact::None) if findings.iter().any(Finding::is_cause) => Impact::None,
        // One member is unhealthy or requests stall for an unknown reason, and writes succeed.
        Some(Impact::None) | None if wellbeing.is_short => Impact::Degraded,
        Some(Impact::None) | None => Impact::Unknown,
        Some(impact) => impact,
    }
}

fn distinct(codes: impl Iterator<Item = Code>) -> Vec<Code> {
    let mut out = Vec::new();
    for code in codes {
        if !out.contains(&code) {
            out.push(code);
        }
    }
    out
}

#[cfg(test)]
pub(super) mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::{
        bundle::Source,
        diagnosis::{Evidence, Moment, Weight},
    };

    const DOWN: Code = Code::MEMBER_DOWN;
    const LOST: Code = Code::QUORUM_LOST;
    const FULL: Code = Code::DISK_FULL;
    const NOTE: Code = Code::CLUSTER_FRAGILE;

    struct Kin;
    impl Kinship for Kin {
        fn explains(&self, code: Code) -> &'static [Code] {
            match code {
                Code::DISK_FULL => &[DOWN, LOST],
                Code::QUORUM_LOST => &[DOWN],
                _ => &[],
            }
        }
        fn says_why(&self, code: Code) -> bool {
            code == FULL
        }
        fn concerns_all(&self, code: Code) -> bool {
            code == LOST
        }
    }

    pub(crate) fn finding(code: Code, impact: Impact, members: &[&str]) -> Finding {
        Finding {
            code,
            severity: if code == NOTE { Severity::Info } else { Severity::Critical },
            state: State::Active,
            confidence: Confidence::Medium,
            impact,
            members: members.iter().map(|m| (*m).into()).collect(),
            seen_by: vec![],
            links: vec![],
            clients: vec![],
            says: String::new(),
            possibilities: vec![],
            means: String::new(),
            confirm: vec![],
            steps: vec![],
            explains: vec![],
            explained_by: None,
            steps_if_confirmed: None,
            first_seen: None,
            last_seen: None,
            count: None,
            stated_count: None,
            numbers: BTreeMap::new(),
            defects: vec![],
            evidence: vec![Evidence::of(Source::new("x").line(1, "line").quote())],
        }
    }

    fn wellbeing(healthy: Option<Confidence>) -> Wellbeing {
        Wellbeing {
            healthy,
            all_known: healthy.is_some_and(|c| c > Confidence::Low),
            is_answered: true,
            ..Wellbeing::default()
        }
    }

    #[test]
    fn a_fault_on_a_down_member_explains_the_outage() {
        let ranked = rank(
            vec![
                finding(DOWN, Impact::Degraded, &["a", "b"]),
                finding(LOST, Impact::Outage, &["a", "b"]),
                finding(FULL, Impact::Degraded, &["a"]),
            ],
            &wellbeing(None),
            &Kin,
        );
        assert_eq!((ranked.primary, ranked.impact), (Some(FULL), Impact::Outage));
        assert!(ranked.also.is_empty());
        let by =
            |code| ranked.findings.iter().find(|f| f.code == code).and_then(|f| f.explained_by);
        assert_eq!((by(FULL), by(LOST), by(DOWN)), (None, Some(FULL), Some(LOST)));
    }

    #[test]
    fn a_fault_on_one_down_member_does_not_explain_the_other() {
        let ranked = rank(
            vec![
                finding(DOWN, Impact::Degraded, &["a"]),
                finding(DOWN, Impact::Degraded, &["b"]),
                finding(LOST, Impact::Outage, &["a", "b"]),
                finding(FULL, Impact::Degraded, &["a"]),
            ],
            &wellbeing(None),
            &Kin,
        );
        assert_eq!(
            (ranked.primary, ranked.also, ranked.impact),
            (Some(FULL), vec![DOWN], Impact::Outage)
        );
    }

    #[test]
    fn without_a_reason_the_lost_quorum_is_the_verdict_and_not_the_dead_members() {
        let ranked = rank(
            vec![finding(DOWN, Impact::Degraded, &["a"]), finding(LOST, Impact::Outage, &["a"])],
            &wellbeing(None),
            &Kin,
        );
        assert_eq!((ranked.primary, ranked.also.len()), (Some(LOST), 0));
    }

    #[test]
    fn a_cause_seen_a_second_after_its_symptom_accounts_for_it_and_one_seen_a_minute_after_does_not()
     {
        let moment =
            |at: &str| Some(Moment { at: Some(at.parse().expect("a time")), as_read: at.into() });
        let by = |first_seen: &str| {
            let mut full = finding(FULL, Impact::Degraded, &["a"]);
            full.first_seen = moment(first_seen);
            let mut down = finding(DOWN, Impact::Degraded, &["a"]);
            down.last_seen = moment("2026-11-22T16:05:01Z");
            rank(vec![full, down], &wellbeing(None), &Kin).also
        };
        assert_eq!(by("2026-11-22T16:05:02Z"), vec![]);
        assert_eq!(by("2026-11-22T16:06:02Z"), vec![DOWN]);
    }

    #[test]
    fn a_critical_finding_ranks_first_even_if_its_impact_is_unknown() {
        let missing = finding(FULL, Impact::Unknown, &["a"]);
        let mut slow = finding(Code::DISK_SLOW_FSYNC, Impact::Degraded, &["b"]);
        slow.severity = Severity::Warning;
        let primary = |findings| rank(findings, &wellbeing(None), &Kin).primary;
        assert_eq!(primary(vec![slow.clone(), missing.clone()]), Some(FULL));
        assert_eq!(
            primary(vec![Finding { severity: Severity::Warning, ..missing }, slow.clone()]),
            Some(slow.code)
        );
    }

    #[test]
    fn of_two_causes_the_first_measure_in_which_they_differ_decides() {
        let full = finding(FULL, Impact::Degraded, &["a"]);
        let by = |other: &Finding| measure(&full, other, &Kin);
        assert_eq!(by(&finding(DOWN, Impact::None, &["b"])), Measure::Impact);
        assert_eq!(by(&finding(DOWN, Impact::Degraded, &["b"])), Measure::Reason);
        assert_eq!(
            by(&Finding { confidence: Confidence::Low, ..full.clone() }),
            Measure::Confidence
        );
        assert_eq!(by(&Finding { members: vec!["b".into()], ..full.clone() }), Measure::Name);
    }

    #[test]
    fn a_harmless_finding_or_a_fault_of_the_survivor_does_not_explain_a_lost_quorum() {
        let lost = || finding(LOST, Impact::Outage, &["a", "b"]);
        for unrelated in [finding(FULL, Impact::None, &[]), finding(FULL, Impact::Degraded, &["c"])]
        {
            let ranked = rank(vec![unrelated, lost()], &wellbeing(None), &Kin);
            assert_eq!(
                (ranked.primary, ranked.also, ranked.impact),
                (Some(LOST), vec![FULL], Impact::Outage)
            );
        }
    }

    #[test]
    fn the_impact_is_none_only_if_a_member_answered() {
        let calm = || vec![finding(FULL, Impact::None, &[])];
        assert_eq!(rank(calm(), &wellbeing(None), &Kin).impact, Impact::None);
        assert_eq!(rank(calm(), &Wellbeing::default(), &Kin).impact, Impact::Unknown);
    }

    #[test]
    fn a_cause_on_another_member_accounts_for_nothing() {
        let ranked = rank(
            vec![finding(FULL, Impact::Degraded, &["a"]), finding(DOWN, Impact::Degraded, &["b"])],
            &wellbeing(None),
            &Kin,
        );
        assert_eq!((ranked.primary, ranked.also), (Some(FULL), vec![DOWN]));
    }

    #[test]
    fn notes_never_become_the_verdict_and_past_faults_make_it_transient() {
        let mut past = finding(FULL, Impact::Degraded, &["a"]);
        past.state = State::Recovered;
        let ranked = rank(
            vec![finding(NOTE, Impact::None, &[]), past.clone()],
            &wellbeing(Some(Confidence::Medium)),
            &Kin,
        );
        assert_eq!(
            (ranked.primary, ranked.impact, ranked.because),
            (Some(Code::TRANSIENT), Impact::None, vec![FULL])
        );
        let ranked = rank(vec![past], &wellbeing(None), &Kin);
        assert_eq!((ranked.primary, ranked.impact), (None, Impact::Unknown));
        let ranked = rank(vec![], &Wellbeing { is_short: true, ..wellbeing(None) }, &Kin);
        assert_eq!((ranked.primary, ranked.impact), (None, Impact::Degraded));
        let ranked = rank(vec![], &wellbeing(Some(Confidence::Low)), &Kin);
        assert_eq!(
            (ranked.primary, ranked.impact, ranked.confidence),
            (Some(Code::HEALTHY), Impact::Unknown, Confidence::Low)
        );
        assert!(Weight::Support < Weight::Proof);
    }
}
