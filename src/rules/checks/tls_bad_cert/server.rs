//! Server certificates (`--cert-file`) that clients refuse. The member itself logs only an alert.

use crate::{
    catalog::messages::reason_of,
    facts::{Port, Reach, is_local},
    rules::{
        checks::prelude::*,
        queries::certificate_errors::{Refusal, refusal},
    },
};

/// A request that refused the certificate of a member.
struct Refused<'a> {
    member: MemberIndex,
    why: Refusal<'a>,
    quote: &'a Quote,
}

impl<'a> Refused<'a> {
    fn new(member: MemberIndex, error: &'a str, quote: &'a Quote) -> Option<Self> {
        let why = refusal(error)?;
        // The dates of certificates, and ports without TLS, have their own rules.
        let is_of_rule = !matches!(why, Refusal::Other(_))
            || matches!(reason_of(error), Some(Reason::CertRefused | Reason::CertAuthority));
        is_of_rule.then_some(Self { member, why, quote })
    }

    /// Returns the page's sentence, unless the client may be at fault. It can have the wrong CA or
    /// address, which a collection rules out by reaching another member in the same way.
    fn variant(&self, facts: &Facts) -> Option<&'static str> {
        let is_outlier =
            !facts.collections.is_empty() && !facts.serves(self.member) && any_serves(facts);
        match self.why {
            Refusal::Usage => Some("server-usage"),
            Refusal::Other(error) if !error.ends_with('…') => Some("server-quoted"),
            Refusal::Authority if is_outlier => Some("server-ca"),
            Refusal::Name(name) if is_outlier && !name.is_some_and(is_local) => Some("server-name"),
            _ => None,
        }
    }
}

fn any_serves(facts: &Facts) -> bool {
    facts.expected().any(|at| facts.serves(at))
}

/// Returns the harm of a faulty server certificate. Its member still votes, so the quorum is safe.
pub(super) fn harm(facts: &Facts) -> Harm {
    if any_serves(facts) { Harm::Slow } else { Harm::Missing }
}

/// Reports the members whose server certificate failed the check of etcdctl or curl.
pub(super) fn by_requests(facts: &Facts) -> Option<FindingBuilder> {
    let is_silent =
        |at: MemberIndex| !facts.serves(at) && facts.statuses.iter().all(|(of, _)| *of != at);
    let fails = |at: MemberIndex| facts.answers_of(at).any(|it| it.health != Health::Healthy);
    let of_etcdctl = facts.answered_failures().into_iter().filter_map(|it| {
        let is_of_go = it.words.raw().contains("x509: ");
        let at = it.asked.filter(|at| is_silent(*at) || is_of_go && fails(*at))?;
        Refused::new(at, it.words.raw(), it.quote)
    });
    // OpenSSL refuses some certificates that Go accepts, so any answer to etcdctl overrules curl.
    let of_curl = facts
        .probes
        .iter()
        .filter(|it| (it.port, it.reach) == (Port::Client, Reach::Failed) && is_silent(it.member))
        .filter_map(|it| Refused::new(it.member, it.quote.excerpt().raw(), &it.quote));
    let mut all: Vec<Refused<'_>> = of_etcdctl.chain(of_curl).collect();
    let (variant, why) = all.iter().find_map(|it| Some((it.variant(facts)?, it.why)))?;
    all.retain(|it| it.variant(facts) == Some(variant));
    let lines = all.iter().take(6).map(|it| member_evidence(facts, it.member, it.quote));
    let mut draft = FindingBuilder::from_lines(variant, lines)?;
    draft.for_members(all.iter().map(|it| it.member)).harms(harm(facts)).value("of-server", "");
    match why {
        Refusal::Other(error) => super::quote_error(error, &mut draft),
        Refusal::Name(Some(name)) if draft.members.len() == 1 => {
            draft.value("missing-names", text::escape(name));
        }
        _ => {}
    }
    Some(draft)
}
