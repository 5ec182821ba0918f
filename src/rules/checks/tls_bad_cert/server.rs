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
    is_of_go: bool,
    quote: &'a Quote,
}

impl<'a> Refused<'a> {
    fn new(member: MemberIndex, error: &'a str, quote: &'a Quote) -> Option<Self> {
        let why = refusal(error)?;
        // The dates of certificates, and ports without TLS, have their own rules.
        let is_of_rule = !matches!(why, Refusal::Other(_))
            || matches!(reason_of(error), Some(Reason::CertRefused | Reason::CertAuthority));
        is_of_rule.then_some(Self { member, why, is_of_go: error.contains("x509: "), quote })
    }

    /// Returns the page's sentence, unless the client may be at fault. It can have the wrong CA or
    /// address, which a collection rules out by reaching another member in the same way.
    fn variant(&self, facts: &Facts) -> Option<&'static str> {
        let is_outlier = !facts.serves(self.member) && is_remote_accepted(facts, self.member);
        // curl refuses some certificates that Go accepts, especially with NSS.
        let is_reliable = self.is_of_go || is_outlier;
        match self.why {
            Refusal::Usage if is_reliable => Some("server-usage"),
            Refusal::Other(error) if is_reliable && !error.ends_with('…') => {
                Some("server-quoted")
            }
            Refusal::Authority if is_outlier => Some("server-ca"),
            Refusal::Name(name) if is_outlier && !name.is_some_and(is_local) => Some("server-name"),
            _ => None,
        }
    }
}

/// Whether a collection accepted the certificate of another member. Its own does not count: that is
/// often asked at the loopback address.
fn is_remote_accepted(facts: &Facts, refused: MemberIndex) -> bool {
    let mut answered =
        facts.probes.iter().filter(|it| (it.port, it.reach) == (Port::Client, Reach::Answered));
    answered.any(|it| it.member != refused && Some(it.member) != it.asked_by)
}

/// Returns the harm of a faulty server certificate. Its member still votes, and open connections
/// keep working, so only a client's log can show an outage.
pub(super) fn harm(facts: &Facts) -> Harm {
    if facts.expected().any(|at| facts.serves(at)) {
        Harm::Slow
    } else if current_failures(facts).iter().any(|it| it.log.is_some()) {
        Harm::Missing
    } else {
        Harm::Untold
    }
}

/// Reports the members whose server certificate failed the check of etcdctl or curl.
pub(super) fn by_requests(facts: &Facts) -> Option<FindingBuilder> {
    let is_silent =
        |at: MemberIndex| !facts.serves(at) && facts.statuses.iter().all(|(of, _)| *of != at);
    let fails = |at: MemberIndex| facts.answers_of(at).any(|it| it.health != Health::Healthy);
    let of_etcdctl = facts.answered_failures().into_iter().filter_map(|it| {
        let refused = Refused::new(it.asked?, it.words.raw(), it.quote)?;
        (is_silent(refused.member) || refused.is_of_go && fails(refused.member)).then_some(refused)
    });
    // Any answer to etcdctl overrules curl.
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
