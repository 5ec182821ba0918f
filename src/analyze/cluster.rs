//! Builds the report's cluster summary from the facts.

use crate::{
    catalog::messages::Reason,
    diagnosis::{ClockRow, ClusterRow, ElectionRow, LinkRow, PlatformRow, ReachRow},
    facts::{Facts, LostLink, Progress, ProgressSource},
    parse::logbook::Mark,
    state::claims::Votes,
    text::{Untrusted, escape},
};

/// Returns the cluster summary, if the membership is known or the logs report elections, lost links
/// or clock drift.
pub(super) fn row(facts: &Facts) -> Option<ClusterRow> {
    let Votes { voters, quorum, healthy, still_voting } = Votes::of(facts);
    let (elections, links, clocks) = (elections(facts), links(facts), clocks(facts));
    if voters.is_empty() && elections.is_empty() && links.is_empty() && clocks.is_empty() {
        return None;
    }
    // A check that fails at the lookup of a name has asked nobody.
    let is_unasked = still_voting.is_empty()
        && voters.iter().all(|at| facts.is_running(*at) && facts.is_asked_by_unresolved_name(*at));
    let healthy = healthy.filter(|_| !is_unasked);
    let margin = healthy.map(|healthy| healthy as i64 - quorum as i64);
    Some(ClusterRow {
        voters: voters.len() as u64,
        quorum: quorum as u64,
        healthy: healthy.map(|healthy| healthy as u64),
        // A commit proves that there was a quorum, even if the other members were not queried.
        margin: margin.filter(|margin| *margin >= 0 || !facts.has_committed()),
        voting: Some(still_voting.len() as u64).filter(|voting| *voting > 0),
        platform: facts.platform.as_ref().map(|known| PlatformRow {
            name: known.value.name,
            path: escape(known.quote.citation().path()).to_string(),
            line: known.quote.citation().line(),
        }),
        elections,
        links,
        clocks,
        reach: facts.progress().iter().map(|progress| reach(facts, progress)).collect(),
        reach_unknown: voters
            .iter()
            .filter(|at| facts.progress_of(**at).is_none())
            .map(|at| facts.key(*at))
            .collect(),
        furthest: facts.furthest(&voters).map(|progress| facts.key(progress.member)),
    })
}

fn path_and_line(mark: &Mark) -> (String, u64) {
    let citation = mark.quote.citation();
    (escape(citation.path()).to_string(), citation.line())
}

fn time(mark: &Mark) -> Option<Untrusted> {
    let instant =
        mark.when.and_then(|when| when.instant()).map(|at| Untrusted::from(at.to_string()));
    instant.or_else(|| mark.as_read.clone())
}

fn elections(facts: &Facts) -> Vec<ElectionRow> {
    let terms = facts.terms();
    let first = terms.iter().find_map(|term| term.mark.when);
    let row = |term: crate::facts::Term| {
        let elapsed = term.mark.when.zip(first).and_then(|(when, first)| when.difference(&first));
        let (path, line) = path_and_line(&term.mark);
        ElectionRow {
            term: term.term,
            leader: term.member.map_or(term.leader, |at| facts.key(at)),
            time: time(&term.mark),
            elapsed_us: elapsed.and_then(|elapsed| i64::try_from(elapsed.as_micros()).ok()),
            path,
            line,
        }
    };
    terms.into_iter().map(row).collect()
}

fn links(facts: &Facts) -> Vec<LinkRow> {
    let lost = facts.lost_links();
    let row = |link: &LostLink| {
        let is_reverse = |other: &LostLink| other.from == link.to && other.to == link.from;
        let (path, line) = path_and_line(&link.last);
        LinkRow {
            from: facts.key(link.from),
            to: facts.key(link.to),
            reasons: link.reasons.iter().map(|reason| reason_name(*reason)).collect(),
            count: link.count,
            first: time(&link.first),
            last: time(&link.last),
            up_again: link.up_again.is_some(),
            both_ways: lost.iter().any(is_reverse),
            path,
            line,
        }
    };
    lost.iter().map(row).collect()
}

fn clocks(facts: &Facts) -> Vec<ClockRow> {
    let row = |clock: crate::facts::ClockBehind| {
        let (path, line) = path_and_line(&clock.mark);
        ClockRow {
            by: facts.key(clock.observer),
            behind: facts.key(clock.peer),
            most_us: clock.max_us,
            path,
            line,
        }
    };
    facts.clocks_behind().into_iter().map(row).collect()
}

fn reach(facts: &Facts, progress: &Progress) -> ReachRow {
    let citation = progress.quote.citation();
    ReachRow {
        member: facts.key(progress.member),
        index: progress.index,
        last_term: progress.last_term,
        revision: progress.revision,
        told_by: match progress.source {
            ProgressSource::WalName => "wal name",
            ProgressSource::SnapName => "snapshot name",
            ProgressSource::Start => "start",
            ProgressSource::Status => "status",
        },
        is_end: progress.is_end,
        path: escape(citation.path()).to_string(),
        line: citation.line(),
    }
}

fn reason_name(reason: Reason) -> &'static str {
    match reason {
        Reason::Refused => "refused",
        Reason::DialTimeout => "no answer",
        Reason::SilentTimeout => "fell silent",
        Reason::NoRoute => "no route",
        Reason::NameUnresolved => "name not resolved",
        Reason::PodAbsent => "pod not there",
        Reason::CertExpired => "certificate expired",
        Reason::CertNotYetValid => "certificate not yet valid",
        Reason::CertOutsideTime => "certificate outside its time",
        Reason::CertAuthority => "unknown authority",
        Reason::CertRefused => "certificate refused",
        Reason::CertUnfit => "certificate does not fit the settings",
        Reason::Altered => "bytes altered on the way",
        Reason::CertEcho => "certificate refused by the far side",
        Reason::CertEchoOutsideTime => "certificate refused by the far side for its time",
        Reason::TlsVersions => "no TLS version in common",
        Reason::TlsCiphers => "no cipher suite in common",
        Reason::Plaintext => "plain text against TLS",
        Reason::Proxied => "a proxy in the way",
        Reason::AuthRefused => "not permitted",
        Reason::RequestTooLarge => "request too large",
        Reason::AnswerTooLarge => "answer too large",
        Reason::Compacted => "revision compacted",
    }
}
