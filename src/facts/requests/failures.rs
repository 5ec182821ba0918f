//! Errors that clients received: from etcdctl, curl, health checks, and client libraries in API
//! servers and applications.

use crate::{
    bundle::Quote,
    catalog::{
        MessageId,
        messages::{Reason, reason_of},
        msg,
    },
    facts::gather::answers::MAX_WARNINGS,
    facts::{Facts, Health, HealthAnswer, MemberIndex, MemberLog},
    parse::log::When,
    parse::logbook::{Mark, Sighting},
    text::Untrusted,
};

/// A failed request, as reported by the client.
#[derive(Clone, Debug)]
pub struct Failure<'a> {
    /// The reason, if the error message shows one.
    pub reason: Option<Reason>,
    /// The error message.
    pub words: &'a Untrusted,
    /// The queried member.
    pub asked: Option<MemberIndex>,
    /// Whether it is the answer to a health check.
    pub is_health: bool,
    /// The number of occurrences.
    pub count: u64,
    /// The line.
    pub quote: &'a Quote,
    /// The log that contains the line, if any.
    pub log: Option<(&'a MemberLog, &'a Mark)>,
}

impl Failure<'_> {
    /// Whether a member could not read its current data. `etcdctl endpoint health` requests no
    /// revision, so it only gets a compaction error if all of the member's data is older than its
    /// compact revision (`rangeKeys`, 3.0 to 3.6).
    pub fn lacks_data(&self) -> bool {
        self.is_health && self.reason == Some(Reason::Compacted)
    }
}

/// Messages of client libraries in logs, with the error in their capture.
const CLIENT_MESSAGES: &[MessageId] =
    &[msg::CLIENT_RETRY_FAILED, msg::GRPC_RECONNECT, msg::CLIENT_TLS_FAILED];

/// Returns the failure for a line that consists of the error alone.
fn standalone_failure<'a>(log: &'a MemberLog, sighting: &'a Sighting) -> Option<Failure<'a>> {
    let mark = &sighting.last;
    let words = mark.quote.excerpt();
    let reason =
        reason_of(words.raw()).filter(|_| sighting.message.id == msg::CLIENT_TLS_FAILED)?;
    Some(Failure {
        reason: Some(reason),
        words,
        asked: None,
        is_health: false,
        count: sighting.count,
        quote: &mark.quote,
        log: Some((log, mark)),
    })
}

impl HealthAnswer {
    /// Returns the reason for the failure, if the error is a known one.
    pub fn reason(&self) -> Option<Reason> {
        self.error.as_ref().and_then(|error| reason_of(error.raw()))
    }
}

/// etcd's error for an anonymous request when authentication is enabled (`ErrUserEmpty`, 3.0 to
/// 3.7).
const USER_EMPTY_ERROR: &str = "user name is empty";

impl Facts {
    /// Returns the time in a client library's warning, unless later warnings were dropped.
    pub fn time_of_warning(&self, warning: &Quote) -> Option<When> {
        let (_, rest) = warning.excerpt().raw().split_once("\"ts\":\"")?;
        When::read(rest.split('"').next()?).filter(|_| self.warnings.len() < MAX_WARNINGS)
    }

    /// Whether etcdctl needs a user: a request without one was rejected, or a log shows that
    /// authentication is enabled.
    pub fn requires_login(&self) -> bool {
        let last_lines = |id| self.sightings(id).map(|(_, seen)| &seen.last);
        let is_on = last_lines(msg::AUTH_ENABLED)
            .any(|on| !last_lines(msg::AUTH_DISABLED).any(|off| on.is_before(off)));
        is_on
            || self
                .answered_failures()
                .iter()
                .any(|failure| failure.words.raw().contains(USER_EMPTY_ERROR))
    }

    /// Whether a member serves: it answered healthy, or rejected a health check for lack of a user.
    /// That rejection only happens after a quorum read (`Range`, `v3_server.go` of 3.1 to 3.7).
    pub fn serves(&self, at: MemberIndex) -> bool {
        let asks = |answer: &HealthAnswer| {
            answer.error.as_ref().is_some_and(|error| error.raw().contains(USER_EMPTY_ERROR))
        };
        self.healthy_answer(at).is_some()
            || self.answers_of(at).any(|answer| answer.health == Health::Unhealthy && asks(answer))
    }

    /// Returns the "too many requests" error of a member while others serve, which means it is far
    /// behind on applying (`maxGapBetweenApplyAndCommitIndex`, `v3_server.go` of 3.1 to 3.7: 5000
    /// entries).
    pub fn backlog_rejection(&self, at: MemberIndex) -> Option<&Quote> {
        let serves = |at: &MemberIndex| self.healthy_answer(*at).is_some();
        let is_alone = !serves(&at)
            && self.expected().filter(|other| *other != at).all(|other| serves(&other));
        // If the host of the command is unknown, attribute the error to the only member that does
        // not serve.
        let is_from_member =
            |host: Option<MemberIndex>| host == Some(at) || host.is_none() && is_alone;
        let refusals = self
            .errors
            .iter()
            .filter(|error| error.text.raw().contains("etcdserver: too many requests"));
        let mut own = refusals.filter(|error| is_from_member(error.host)).map(|error| &error.quote);
        own.next().filter(|_| !serves(&at) && self.expected().any(|other| serves(&other)))
    }

    /// Returns the failures in command output: etcdctl, curl, health checks and client library
    /// warnings.
    pub fn answered_failures<'a>(&'a self) -> Vec<Failure<'a>> {
        fn new_failure<'a>(
            words: &'a Untrusted,
            asked: Option<MemberIndex>,
            quote: &'a Quote,
        ) -> Failure<'a> {
            Failure {
                reason: reason_of(words.raw()),
                words,
                asked,
                is_health: false,
                count: 1,
                quote,
                log: None,
            }
        }
        let mut out: Vec<Failure<'_>> =
            self.errors.iter().map(|error| new_failure(&error.text, None, &error.quote)).collect();
        // The collector lends etcdctl the member's files. A damaged one fails no request.
        let is_unsent =
            |it: &Failure<'_>| it.quote.excerpt().raw().starts_with("Error: x509: malformed");
        out.retain(|it| self.collections.is_empty() || !is_unsent(it));
        let bad = self.health.iter().filter(|answer| answer.health != Health::Healthy);
        let of_health = |answer: &'a HealthAnswer| {
            Some(Failure {
                is_health: true,
                ..new_failure(answer.error.as_ref()?, Some(answer.member), &answer.quote)
            })
        };
        out.extend(bad.filter_map(of_health));
        out.extend(
            self.warnings
                .iter()
                .map(|warning| new_failure(&warning.error, warning.asked, &warning.quote)),
        );
        out
    }

    /// Returns the failures in command output and in client logs.
    pub fn failures(&self) -> Vec<Failure<'_>> {
        let mut out = self.answered_failures();
        for log in &self.logs {
            for sighting in log.log.sightings().filter(|s| CLIENT_MESSAGES.contains(&s.message.id))
            {
                if sighting.reasons.is_empty() {
                    out.extend(standalone_failure(log, sighting));
                }
                let Some(error) = &sighting.error else { continue };
                // Only the error of the last line is kept, and it may have another reason.
                let last_reason = reason_of(error.raw());
                out.extend(sighting.reasons.iter().map(|(reason, seen)| Failure {
                    reason: Some(*reason),
                    words: if last_reason == Some(*reason) {
                        error
                    } else {
                        seen.last.quote.excerpt()
                    },
                    asked: None,
                    is_health: false,
                    count: seen.count,
                    quote: &seen.last.quote,
                    log: Some((log, &seen.last)),
                }));
            }
        }
        out
    }
}
