//! The results of health checks, and whether the members serve requests.

use std::time::Duration;

use crate::{
    bundle::Quote,
    catalog::{
        messages::{Class, Reason, reason_of},
        msg,
    },
    facts::{Facts, MemberIndex, SampledMetrics, host_of, is_local},
    parse::{log::When, logbook::Mark, metrics::Metric},
    text::Untrusted,
};

/// The result of a health check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Health {
    /// The member answered healthy.
    Healthy,
    /// The member answered unhealthy or timed out.
    Unhealthy,
    /// The endpoint could not be reached.
    Unreachable,
}

/// An answer about one member's health.
#[derive(Clone, Debug)]
pub struct HealthAnswer {
    /// The checked member.
    pub member: MemberIndex,
    /// The result.
    pub health: Health,
    /// The error message.
    pub error: Option<Untrusted>,
    /// The member on whose host the command ran.
    pub asked_by: Option<MemberIndex>,
    /// When it was asked, where that is known.
    pub when: Option<When>,
    /// The response time, if reported.
    pub took: Option<Duration>,
    /// The line.
    pub quote: Quote,
}

impl HealthAnswer {
    /// Whether the connection was refused: the process is not running, or a firewall rejects with a
    /// reset.
    pub fn is_refused(&self) -> bool {
        const REFUSED: &[&str] = &["refused", "Couldn't connect", "Could not connect to server"];
        self.error.as_ref().is_some_and(|e| REFUSED.iter().any(|words| e.raw().contains(words)))
    }

    /// Returns the port if a host name resolved to loopback and the connection was refused. This
    /// points to name resolution on the querying host, although a member's own name may resolve
    /// that way.
    pub fn refused_loopback_port(&self) -> Option<&str> {
        const HOME: &[&str] = &["dial tcp [::1]:", "dial tcp 127.0.0.1:"];
        let error = self.error.as_ref().filter(|_| self.is_refused())?.raw();
        let port = HOME
            .iter()
            .find_map(|home| error.split_once(home))?
            .1
            .split(|c: char| !c.is_ascii_digit())
            .next()?;
        let asked = self.quote.excerpt().raw().split_once("://")?.1.split([' ', '/']).next()?;
        let asked = host_of(asked.trim_end_matches(':'));
        (!asked.is_empty() && !is_local(asked)).then_some(port)
    }

    /// Whether etcd itself responded, even with an error. If so, it is running and reachable.
    pub fn is_answer(&self) -> bool {
        const BY_ETCD: &[&str] = &[
            "etcdserver: ",
            "Active Alarm",
            // The health request succeeded; the follow-up request of etcdctl 3.5 failed.
            "Unable to fetch the alarm list",
            "ALARM ",
            "RAFT NO LEADER",
            "rpc not supported",
            "x509: ",
            "tls: ",
            "permission denied",
        ];
        self.health == Health::Healthy
            || self
                .error
                .as_ref()
                .filter(|e| !e.raw().contains("connect: permission denied"))
                .is_some_and(|e| BY_ETCD.iter().any(|words| e.raw().contains(words)))
    }

    /// Whether this is a healthy answer from `/health`, which only performs a read.
    pub fn is_mere_read(&self) -> bool {
        self.health == Health::Healthy
            && self.quote.excerpt().raw().trim_start().starts_with("{\"health\"")
    }

    /// Whether the member answered that it knows no leader.
    pub fn has_no_leader(&self) -> bool {
        self.error.as_ref().is_some_and(|e| e.raw().to_ascii_lowercase().contains("no leader"))
    }
}

impl Facts {
    /// Answers about one member.
    pub fn answers_of(&self, at: MemberIndex) -> impl Iterator<Item = &HealthAnswer> {
        self.health.iter().filter(move |answer| answer.member == at)
    }

    /// Whether a member gave no answer, and was asked under a name that does not resolve.
    pub fn is_asked_by_unresolved_name(&self, at: MemberIndex) -> bool {
        let is_of_lookup = |error: &Untrusted| {
            error.raw().contains("Could not resolve host")
                || reason_of(error.raw()) == Some(Reason::NameUnresolved)
        };
        let warnings = self.warnings.iter().filter(|it| it.asked == Some(at)).map(|it| &it.error);
        let mut errors = self.answers_of(at).filter_map(|it| it.error.as_ref()).chain(warnings);
        !self.answers_of(at).any(HealthAnswer::is_answer) && errors.any(is_of_lookup)
    }

    /// A healthy answer of a member, if there is one.
    pub fn healthy_answer(&self, at: MemberIndex) -> Option<&HealthAnswer> {
        self.answers_of(at).find(|answer| answer.health == Health::Healthy)
    }

    /// Whether only `/health` calls a member healthy, while every check by etcdctl timed out, even
    /// on its own host. The same checks succeeded for another member, so the client works.
    pub fn is_too_slow_for_checks(&self, at: MemberIndex) -> bool {
        let checks = || self.answers_of(at).filter(|answer| !answer.is_mere_read());
        let timed_out = |answer: &HealthAnswer| {
            answer.error.as_ref().is_some_and(|error| error.raw().contains("deadline exceeded"))
        };
        let passes_elsewhere = |answer: &HealthAnswer| {
            answer.asked_by == Some(at) && answer.member != at && answer.health == Health::Healthy
        };
        self.healthy_answer(at).is_some()
            && checks().all(timed_out)
            && checks().any(|answer| answer.asked_by == Some(at))
            && self.health.iter().any(passes_elsewhere)
    }

    /// Returns the line showing that a member serves plaintext at the address that was queried with
    /// TLS.
    pub fn serves_plainly(&self, asked: &HealthAnswer) -> Option<&Quote> {
        let (_, asked_at) = asked.quote.excerpt().raw().split_once("https://")?;
        let asked_at = asked_at.split(|c: char| c.is_whitespace() || "/,;\"".contains(c)).next()?;
        let (_, port) = asked_at.rsplit_once(':')?;
        let is_it = |word: &str| {
            let is_at = |host: &str| {
                host == host_of(asked_at)
                    || matches!(host, "0.0.0.0" | "::")
                    || is_local(host) && is_local(asked_at)
            };
            word.rsplit_once(':').is_some_and(|(_, own)| own == port) && is_at(host_of(word))
        };
        let own = self
            .sightings(msg::SERVING_INSECURE)
            .filter(|(log, _)| log.member == Some(asked.member));
        let present = own.flat_map(|(log, serving)| {
            let starts =
                log.log.sightings().filter(|s| s.message.class == Class::Start).map(|s| &s.last);
            let start = Mark::latest(starts);
            [&serving.first, &serving.last]
                .into_iter()
                .filter(move |mark| !start.is_some_and(|start| mark.is_before(start)))
        });
        let mut lines = present.map(|mark| &mark.quote);
        lines.find(|line| line.excerpt().raw().split([' ', ',', '"']).any(is_it))
    }

    /// Whether any member gave a healthy answer or reported that it has a leader.
    pub fn is_served(&self) -> bool {
        let leads = |measured: &SampledMetrics| {
            measured.gauge(Metric::HasLeader).is_some_and(|leader| leader > 0.0)
        };
        self.health.iter().any(|answer| answer.health == Health::Healthy)
            || self.statuses.iter().any(|(_, status)| status.value.has_leader == Some(true))
            || !self.earlier.is_good_news_outdated && self.measured.iter().any(leads)
    }

    /// Yields the members that report having no leader, each with its line.
    pub fn leaderless(&self) -> impl Iterator<Item = (Option<MemberIndex>, &Quote)> {
        let status = self.statuses.iter().filter(|(_, row)| row.value.has_leader == Some(false));
        let health = self.health.iter().filter(|answer| answer.has_no_leader());
        let measured = self.measured.iter().filter_map(|measured| {
            let (value, quote) = measured.last()?.gauge(Metric::HasLeader)?;
            (value == 0.0).then_some((measured.member, quote))
        });
        let status = status.map(|(at, row)| (Some(*at), &row.quote));
        status.chain(health.map(|answer| (Some(answer.member), &answer.quote))).chain(measured)
    }

    /// Whether a health check committed a proposal, which proves that a quorum exists.
    pub fn has_committed(&self) -> bool {
        let commits = |answer: &HealthAnswer| {
            answer.quote.excerpt().raw().contains("successfully committed proposal")
        };
        self.health.iter().any(|answer| answer.health == Health::Healthy && commits(answer))
    }

    /// Whether any query to a member produced a result, so that the evidence is more than log
    /// lines.
    pub fn has_answers(&self) -> bool {
        !self.health.is_empty() || !self.statuses.is_empty() || self.asked_without_certs.is_some()
    }

    /// A healthy answer of every voting member, if all gave one.
    pub fn all_healthy(&self) -> Option<Vec<&HealthAnswer>> {
        let is_voter = |at: &MemberIndex| {
            !self.member(*at).and_then(|m| m.learner.as_ref()).is_some_and(|l| l.value)
        };
        // A learner answers no linearizable read, so it is never "healthy" when asked.
        let answers: Option<Vec<_>> =
            self.expected().filter(is_voter).map(|at| self.healthy_answer(at)).collect();
        answers.filter(|answers| !answers.is_empty())
    }

    /// Whether every voter answered healthy and no voters can be missing. Two queried endpoints
    /// could be two of five.
    pub fn is_all_healthy(&self) -> bool {
        self.all_healthy().is_some()
            && !(self.is_membership_inferred && self.expected().count() < 3)
    }
}
