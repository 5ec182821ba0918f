//! The verdict in one sentence.

use super::Evidence;
use crate::{
    diagnosis::{Code, Confidence, Ranked, State},
    words::{Values, Words, fill},
};

/// Returns the verdict in one sentence. `trouble` describes a problem with no known cause;
/// `is_lost` means that a file could not be read. An input that mentions etcd does not count as
/// empty, even if it yields no facts.
pub(super) fn headline(
    ranked: &Ranked,
    evidence: &Evidence,
    trouble: Option<&str>,
    is_lost: bool,
    words: &Words,
) -> String {
    let (facts, is_about_etcd) = (&evidence.facts, evidence.heard.is_about_etcd);
    let by = |sentences: &[&'static str; 3]| match ranked.confidence {
        Confidence::High => sentences[0],
        Confidence::Medium => sentences[1],
        Confidence::Low if facts.is_all_healthy() && !is_lost => sentences[1],
        Confidence::Low => sentences[2],
    };
    // Learners do not answer health checks, and cluster health does not depend on them.
    let members = facts.voters().unwrap_or_default();
    let (healthy, transient) = match members {
        1 => (&words.healthy_alone, &words.transient_alone),
        _ => (&words.healthy, &words.transient),
    };
    let mut values = Values::from([("n", members.to_string())]);
    match ranked.primary {
        Some(Code::HEALTHY) => {
            let time =
                facts.restart_of_all().and_then(|last| Some(last.when?.instant()?.to_string()));
            let restarted = time.map(|time| fill(words.restarted, &Values::from([("time", time)])));
            fill(by(healthy), &values) + &restarted.unwrap_or_default()
        }
        Some(Code::TRANSIENT) => {
            let past = ranked
                .findings
                .iter()
                .find(|f| f.state == State::Recovered && ranked.because.contains(&f.code));
            let says = past.map(|f| f.says.as_str()).unwrap_or_default();
            let says =
                says.strip_suffix(&fill(words.healthy_now, &values)).unwrap_or(says).to_owned();
            values.insert("says", says);
            fill(by(transient), &values)
        }
        Some(code) => ranked
            .findings
            .iter()
            .find(|f| f.code == code)
            .map(|f| f.says.clone())
            .unwrap_or_default(),
        None => {
            let is_nothing = facts.understood == 0 && !is_about_etcd;
            trouble
                .unwrap_or(if is_nothing { words.nothing } else { words.insufficient })
                .to_owned()
        }
    }
}
