//! What members answered when they were asked how they are, and whether they serve.

use std::time::Duration;

use crate::{
    bundle::Quote,
    catalog::{messages::Class, msg},
    facts::{Facts, Measured, MemberAt, host_of, is_local},
    parse::{log::When, logbook::Mark, metrics::Metric},
    text::Untrusted,
};

/// What a health check found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Health {
    /// It answered that it is well.
    Healthy,
    /// It answered that it is not well, or did not answer in time.
    Unhealthy,
    /// Nobody could be reached there.
    Unreachable,
}

/// An answer about one member's health.
#[derive(Clone, Debug)]
pub struct HealthAnswer {
    /// Whose health.
    pub member: MemberAt,
    /// What was found.
    pub health: Health,
    /// The error in its words.
    pub error: Option<Untrusted>,
    /// Who asked: the host on which the command ran.
    pub asked_by: Option<MemberAt>,
    /// When it was asked, where that is known.
    pub when: Option<When>,
    /// How long the answer took, where it says so.
    pub took: Option<Duration>,
    /// The line.
    pub quote: Quote,
}

impl HealthAnswer {
    /// Whether the host answered that nobody listens: the process does not run, or a firewall rejects with a reset.
    pub fn is_refused(&self) -> bool {
        self.error.as_ref().is_some_and(|e| e.raw().contains("refused") || e.raw().contains("Couldn't connect"))
    }

    /// The port at which a name led back to the host that asked, which refused: that tells of how names are resolved there. A member's own name may do so.
    pub fn led_back_to(&self) -> Option<&str> {
        const HOME: &[&str] = &["dial tcp [::1]:", "dial tcp 127.0.0.1:"];
        let error = self.error.as_ref().filter(|_| self.is_refused())?.raw();
        let port = HOME.iter().find_map(|home| error.split_once(home))?.1.split(|c: char| !c.is_ascii_digit()).next()?;
        let asked = self.quote.excerpt().raw().split_once("://")?.1.split([' ', '/']).next()?;
        let asked = host_of(asked.trim_end_matches(':'));
        (!asked.is_empty() && !is_local(asked)).then_some(port)
    }

    /// Whether etcd itself answered, if only with a refusal: then it runs and can be reached, whatever is wrong with the request.
    pub fn is_answer(&self) -> bool {
        const BY_ETCD: &[&str] = &[
            "etcdserver: ",
            "Active Alarm",
            // The request itself went well; what etcdctl of 3.5 asks afterwards did not.
            "Unable to fetch the alarm list",
            "ALARM ",
            "RAFT NO LEADER",
            "rpc not supported",
            "x509: ",
            "tls: ",
            "permission denied",
        ];
        self.health == Health::Healthy || self.error.as_ref().is_some_and(|e| BY_ETCD.iter().any(|words| e.raw().contains(words)))
    }

    /// Whether it is the answer of `/health`, for which a member only reads.
    pub fn is_mere_read(&self) -> bool {
        self.health == Health::Healthy && self.quote.excerpt().raw().trim_start().starts_with("{\"health\"")
    }

    /// Whether the member answered that it knows no leader.
    pub fn has_no_leader(&self) -> bool {
        self.error.as_ref().is_some_and(|e| e.raw().to_ascii_lowercase().contains("no leader"))
    }
}

impl Facts {
    /// Answers about one member.
    pub fn answers_of(&self, at: MemberAt) -> impl Iterator<Item = &HealthAnswer> {
        self.health.iter().filter(move |answer| answer.member == at)
    }

    /// A healthy answer of a member, if there is one.
    pub fn healthy_answer(&self, at: MemberAt) -> Option<&HealthAnswer> {
        self.answers_of(at).find(|answer| answer.health == Health::Healthy)
    }

    /// The line in which a member says that it serves clients without TLS at the address at which it was asked with TLS.
    pub fn serves_plainly(&self, asked: &HealthAnswer) -> Option<&Quote> {
        let (_, asked_at) = asked.quote.excerpt().raw().split_once("https://")?;
        let asked_at = asked_at.split(|c: char| c.is_whitespace() || "/,;\"".contains(c)).next()?;
        let (_, port) = asked_at.rsplit_once(':')?;
        let is_it = |word: &str| {
            let is_at = |host: &str| {
                host == host_of(asked_at) || matches!(host, "0.0.0.0" | "::") || is_local(host) && is_local(asked_at)
            };
            word.rsplit_once(':').is_some_and(|(_, own)| own == port) && is_at(host_of(word))
        };
        let own = self.sightings(msg::SERVING_INSECURE).filter(|(log, _)| log.member == Some(asked.member));
        let present = own.flat_map(|(log, serving)| {
            let starts = log.log.sightings().filter(|s| s.message.class == Class::Start).map(|s| &s.last);
            let start = Mark::latest(starts);
            [&serving.first, &serving.last].into_iter().filter(move |mark| !start.is_some_and(|start| mark.is_before(start)))
        });
        let mut lines = present.map(|mark| &mark.quote);
        lines.find(|line| line.excerpt().raw().split([' ', ',', '"']).any(is_it))
    }

    /// Whether any member served somebody who asked: a healthy answer, or the word of one that it knows a leader.
    pub fn is_served(&self) -> bool {
        let leads = |measured: &Measured| measured.gauge(Metric::HasLeader).is_some_and(|leader| leader > 0.0);
        self.health.iter().any(|answer| answer.health == Health::Healthy)
            || self.statuses.iter().any(|(_, status)| status.value.has_leader == Some(true))
            || self.measured.iter().any(leads)
    }

    /// Whether a member committed something for somebody who asked: that takes a majority, whoever else was asked.
    pub fn has_committed(&self) -> bool {
        let commits = |answer: &HealthAnswer| answer.quote.excerpt().raw().contains("successfully committed proposal");
        self.health.iter().any(|answer| answer.health == Health::Healthy && commits(answer))
    }

    /// Whether members were asked, and something came of it: then the evidence does not rest on single lines of a log.
    pub fn has_answers(&self) -> bool {
        !self.health.is_empty() || !self.statuses.is_empty() || self.asked_bare.is_some()
    }

    /// A healthy answer of every voting member, if all gave one.
    pub fn all_healthy(&self) -> Option<Vec<&HealthAnswer>> {
        let is_voter = |at: &MemberAt| !self.member(*at).and_then(|m| m.learner.as_ref()).is_some_and(|l| l.value);
        // A learner answers no linearizable read, so it is never "healthy" when asked.
        let answers: Option<Vec<_>> = self.expected().filter(is_voter).map(|at| self.healthy_answer(at)).collect();
        answers.filter(|answers| !answers.is_empty())
    }

    /// Whether every voter answered healthy, of whom it is known that there are no others: two endpoints that were asked can be two of five.
    pub fn is_all_healthy(&self) -> bool {
        self.all_healthy().is_some() && !(self.membership_by_asking && self.expected().count() < 3)
    }
}
