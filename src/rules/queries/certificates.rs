//! Certificates outside their validity period, from errors of members and clients and from the
//! certificates' own dates.

use jiff::SignedDuration;

use super::{
    client_certificates::{API_SERVER, CLIENT},
    tool_output::{self, member_of},
};
use crate::{
    diagnosis::Severity,
    facts::{Facts, HostToolOutput, MemberIndex, address_of, host_of},
    parse::tool_output::Certificate,
    rules::finding_builder::{FindingBuilder, Harm, RuleResult, member_evidence},
    state::{inspection::certificates::is_authority, members::voters},
    text::Untrusted,
};

/// The side of its validity period on which a certificate is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::rules) enum Side {
    /// The certificate has expired.
    After,
    /// The certificate is not valid yet.
    Before,
}

/// Combines the finding from errors with the certificates that are outside their validity period.
/// Each joins the finding of its member, or gets its own with the variant `shown`. The current time
/// comes from the evidence, never from the system clock.
pub(in crate::rules) fn check_validity(
    facts: &Facts,
    side: Side,
    from_errors: Option<FindingBuilder>,
) -> RuleResult {
    let mut drafts = Vec::from_iter(from_errors);
    let are_all_healthy = facts.all_healthy().is_some();
    let outside =
        facts.certificates().filter(|(_, certificate)| is_outside(facts, certificate, side));
    let (of_api_server, mut others): (Vec<_>, Vec<_>) =
        outside.partition(|(shown, one)| is_of_api_server(shown, one));
    let is_clients = |draft: &FindingBuilder| draft.values.contains_key(CLIENT);
    if others.iter().any(|(shown, certificate)| {
        is_of_etcd(shown, certificate) || owner_of(facts, shown, certificate).is_some()
    }) {
        // etcd's own certificates need renewal, and its probes and gateway also use them as
        // clients. One renewal covers all.
        drafts.retain(|draft| !is_clients(draft));
        others.extend(of_api_server);
    } else if let Some((shown, _)) = of_api_server.first().filter(|_| drafts.iter().all(is_clients))
    {
        let line = tool_output::line(facts, shown);
        let mut draft = drafts
            .pop()
            .filter(|draft| !draft.is_over())
            .unwrap_or_else(|| FindingBuilder::new("api-server", line.clone()));
        draft
            .confirmed_if(draft.has_variant(CLIENT))
            .show([line])
            .value(CLIENT, "yes")
            .value(API_SERVER, "yes");
        if let Some(host) = &shown.host {
            draft.values.entry("client-host").or_insert_with(|| host.escaped().to_string());
        }
        return RuleResult::Fail(vec![draft]);
    } else if drafts.iter().any(is_clients) {
        return RuleResult::Fail(drafts);
    } else {
        others.extend(of_api_server);
    }
    for (shown, certificate) in others {
        let member = owner_of(facts, shown, certificate);
        // When members reject each other, each log blames only the peers.
        let own = member.filter(|_| is_of_etcd(shown, certificate));
        if let (Some(at), Some(draft)) =
            (own, drafts.first_mut().filter(|draft| draft.has_variant("active")))
            && !draft.members.contains(&at)
        {
            draft.members.push(at);
        }
        let found = drafts.iter_mut().find(|draft| match member {
            Some(at) => draft.members.contains(&at),
            None => shown.host.is_none() || draft.members.is_empty(),
        });
        if let Some(draft) = found {
            let line = tool_output::line(facts, shown);
            if draft.has_variant("shown") {
                draft.show([line]);
            } else {
                // The verifier's error and the certificate's dates are independent evidence.
                draft.confirm([line]).reword_active("active");
            }
            continue;
        }
        let is_etcds = is_of_etcd(shown, certificate) || member.is_some();
        if are_all_healthy && !is_etcds {
            continue;
        }
        let mut draft = FindingBuilder::new("shown", tool_output::line(facts, shown));
        // Open connections outlive a certificate.
        draft
            .for_host(member, shown.host.as_ref().filter(|_| !is_remote(shown)))
            .uncertain_if(!is_etcds);
        if are_all_healthy {
            draft.harms(Harm::None).at_most(Severity::Warning);
        }
        let date =
            if side == Side::After { &certificate.not_after } else { &certificate.not_before };
        draft
            .values
            .extend(date.as_ref().map(|(_, as_read)| ("date", as_read.escaped().to_string())));
        draft.values.extend(
            certificate.subject.as_ref().map(|subject| ("subject", subject.escaped().to_string())),
        );
        drafts.push(draft);
    }
    join_if_all_fail(facts, &mut drafts);
    for draft in &mut drafts {
        if side == Side::After {
            name_authority(facts, draft);
        }
        draft
            .values
            .extend(are_others_good(facts, &draft.members).then(|| ("others-good", String::new())));
    }
    RuleResult::from_logs(facts, drafts)
}

/// Rewords a finding if the certificate authority of its members has expired: new certificates from
/// it would be refused too.
fn name_authority(facts: &Facts, draft: &mut FindingBuilder) {
    if !["shown", "all", "active"].iter().any(|variant| draft.has_variant(variant)) {
        return;
    }
    let is_concerned = |(shown, one): &(&HostToolOutput, &Certificate)| {
        is_outside(facts, one, Side::After)
            && owner_of(facts, shown, one).is_none_or(|at| draft.members.contains(&at))
    };
    let (authorities, others): (Vec<_>, Vec<_>) = facts
        .certificates()
        .filter(is_concerned)
        .partition(|(shown, one)| is_authority(shown, one));
    let Some((_, authority)) = authorities.first() else { return };
    let end = authority.not_after.as_ref().map(|(_, as_read)| as_read.escaped().to_string());
    let marks =
        [("blocks-clients", draft.has_variant("all")), ("only-authority", others.is_empty())];
    let marks = marks.into_iter().filter(|(_, holds)| *holds);
    draft.values.extend(marks.map(|(name, _)| (name, "yes".to_owned())));
    draft.values.extend(end.map(|end| ("date", end)));
    draft.reword("authority").value("authority", "yes");
}

/// Merges the findings of single certificates if every voter has one, and none of them answers. No
/// client can connect then, whatever the state of its own certificate.
fn join_if_all_fail(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    let is_shown = |draft: &FindingBuilder| draft.has_variant("shown") && !draft.members.is_empty();
    let fails = |at: MemberIndex| {
        facts.answers_of(at).next().is_some()
            && !facts.serves(at)
            && drafts.iter().any(|draft| is_shown(draft) && draft.members.contains(&at))
    };
    if !voters(facts).all(fails) || facts.voters().is_none() {
        return;
    }
    let joined = drafts.extract_if(.., |draft| is_shown(draft)).reduce(|mut all, next| {
        all.join(next);
        all
    });
    if let Some(mut draft) = joined {
        let answers = facts.health.iter().take(1);
        draft.confirm(answers.map(|answer| member_evidence(facts, answer.member, &answer.quote)));
        draft.reword("all").harms(Harm::Missing);
        drafts.insert(0, draft);
    }
}

/// A certificate that is valid for longer than this needs no attention now.
const MIN_REMAINING_VALIDITY: SignedDuration = SignedDuration::from_hours(30 * 24);

/// Whether the evidence has the certificates of all other members, and none of them ends soon.
fn are_others_good(facts: &Facts, members: &[MemberIndex]) -> bool {
    let mut others = facts.expected().filter(|at| !members.contains(at)).peekable();
    others.peek().is_some() && others.all(|at| are_good(facts, at))
}

/// Whether the evidence has a member's certificates, and none of them ends soon.
pub(super) fn are_good(facts: &Facts, at: MemberIndex) -> bool {
    let Some(now) = facts.latest_instant() else { return false };
    let is_long = |certificate: &Certificate| {
        let end = certificate.not_after.as_ref().and_then(|(when, _)| when.instant());
        end.is_some_and(|end| end.duration_since(now) > MIN_REMAINING_VALIDITY)
    };
    let own = facts.certificates().filter(|(shown, one)| owner_of(facts, shown, one) == Some(at));
    let mut own = own.peekable();
    own.peek().is_some() && own.all(|(_, certificate)| is_long(certificate))
}

fn is_outside(facts: &Facts, certificate: &Certificate, side: Side) -> bool {
    let now = facts.latest_instant();
    let instant = |date: &Option<(crate::parse::log::When, Untrusted)>| {
        date.as_ref().and_then(|(when, _)| when.instant())
    };
    match side {
        Side::After => {
            certificate.is_expired
                || instant(&certificate.not_after).zip(now).is_some_and(|(end, now)| end < now)
        }
        Side::Before => {
            instant(&certificate.not_before).zip(now).is_some_and(|(begin, now)| now < begin)
        }
    }
}

/// Whether the command, subject, issuer or names mention etcd.
fn is_of_etcd(shown: &HostToolOutput, certificate: &Certificate) -> bool {
    let words = shown
        .command
        .iter()
        .chain(&certificate.subject)
        .chain(&certificate.issuer)
        .chain(&certificate.names);
    words.map(Untrusted::raw).any(|words| words.to_ascii_lowercase().contains("etcd"))
}

/// Whether this is the API server's client certificate for etcd. kubeadm uses this name for the
/// file, the subject and its listing.
fn is_of_api_server(shown: &HostToolOutput, certificate: &Certificate) -> bool {
    certificate
        .subject
        .as_ref()
        .or(shown.command.as_ref())
        .is_some_and(|words| words.raw().contains("apiserver-etcd-client"))
}

/// `openssl s_client -connect` looks at another host's certificate.
fn is_remote(shown: &HostToolOutput) -> bool {
    shown.command.as_ref().is_some_and(|command| command.raw().contains("-connect"))
}

/// Returns the certificate's owner: the only member that matches its names, or else the member on
/// whose host it was inspected.
fn owner_of(
    facts: &Facts,
    shown: &HostToolOutput,
    certificate: &Certificate,
) -> Option<MemberIndex> {
    let is_named =
        |words: &str| certificate.names.iter().any(|name| name.raw().eq_ignore_ascii_case(words));
    let fits = |at: &MemberIndex| {
        facts.member(*at).is_some_and(|member| {
            let urls = member
                .peers
                .iter()
                .chain(&member.endpoints)
                .map(|url| host_of(address_of(url.raw())));
            urls.chain(member.name.iter().chain(&member.host).map(Untrusted::raw)).any(is_named)
        })
    };
    let mut fitting = (0..facts.members.len()).filter(fits);
    // A certificate shared by all members matches several.
    match (fitting.next(), fitting.next()) {
        (Some(at), None) => Some(at),
        _ => member_of(facts, shown).filter(|_| !is_remote(shown)),
    }
}
