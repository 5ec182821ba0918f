//! Refusals that clients get for what they ask: lines that say so, and counts of gRPC's answers.

use super::{
    client_failures,
    presence::{STAYS, is_long_over},
};
use crate::{
    bundle::Quote,
    catalog::{MessageId, messages::Reason, msg},
    diagnosis::{Evidence, Severity},
    facts::{Facts, Failure, Measured},
    parse::{
        logbook::Mark,
        metrics::{Metric, Sample},
    },
    rules::{
        finding_builder::{Draft, Harm, Ruling, line_of, moment, told_of},
        page::Values,
    },
    text::Untrusted,
};

/// One kind of refusal.
#[derive(Clone, Copy, Debug)]
pub(in crate::rules) struct Refusal {
    /// Messages that tell it by themselves.
    pub(in crate::rules) messages: &'static [MessageId],
    /// A reason with which `request-failed`, and who was refused, tells it.
    pub(in crate::rules) reason: Reason,
    /// Lines from which on it is more than one client's slip.
    pub(in crate::rules) fewest: u64,
    /// gRPC's code for it.
    pub(in crate::rules) code: &'static str,
    /// The methods that get the code for this (`grpc_server_handled_total`); none: all.
    pub(in crate::rules) methods: &'static [&'static str],
    /// A method whose use gives the code other reasons: then counts alone say nothing.
    pub(in crate::rules) unless: &'static str,
    /// Says better what goes on, where more is known of it.
    pub(in crate::rules) more: Option<fn(&Facts, &mut Draft)>,
}

/// Answers from which on it is more than one client's slip.
const FEWEST_ANSWERS: u64 = 3;

impl Refusal {
    /// One finding for the whole cluster: it concerns clients, and no member. The page's variants are `active`, `counted` and `over`.
    pub(in crate::rules) fn judge(&self, facts: &Facts) -> Ruling {
        let Lines { count: lines, is_leaders, is_active, seen } = self.lines(facts);
        // Who was refused tells it as plainly as who refused.
        let told = facts.failures();
        let told: Vec<_> = told
            .iter()
            .filter(|f| f.reason == Some(self.reason) && !f.lacks_data() && !is_own(facts, f) && !is_late(facts, f.words))
            .collect();
        let (answers, counted) = answers(facts, self.code, self.methods);
        let is_counted = answers >= FEWEST_ANSWERS && !is_used(facts, self.unless) && !are_of_etcdctl(facts, self.code);
        let is_logged = (lines >= self.fewest || is_leaders) && !seen.is_empty() || !told.is_empty();
        // etcd's log has what its clients were told: that is counted once.
        let lines = if lines >= self.fewest { lines } else { lines.max(told.iter().map(|failure| failure.count).sum()) };
        let is_over = is_logged && !is_active && told.is_empty();
        let last = seen.last().map(|(_, mark)| mark.clone()).filter(|_| is_logged);
        // Both sides have their say: one knows the client's address, the other the keys.
        let most = if seen.is_empty() { usize::MAX } else { 3 };
        let told = told.into_iter().take(most).map(|failure| client_failures::shown(facts, failure));
        let shown = told.chain(seen.into_iter().map(|(line, _)| line)).filter(|_| is_logged);
        let variant = if is_logged { "active" } else { "counted" };
        let Some(mut draft) = Draft::of(variant, shown.chain(counted.into_iter().filter(|_| is_counted)).take(6)) else {
            // The collection was refused, for it was given no user name.
            let is_open = self.reason == Reason::AuthRefused && facts.all_healthy().is_none();
            let own = facts.answered_failures();
            let own = || own.iter().filter(|failure| failure.reason != Some(Reason::Compacted) && is_own(facts, failure));
            if is_open && own().next().is_some() {
                let is_powerless = own().all(|failure| failure.words.raw().contains(NO_RIGHTS));
                let (variant, missing) = if is_powerless {
                    ("powerless", "etcdctl as root: collect --user root")
                } else {
                    ("unnamed", "etcdctl with a user name: collect --user")
                };
                return Ruling::open(variant, Values::new(), vec![missing]);
            }
            return Ruling::of(None, facts.has_logs() || !facts.measured.is_empty());
        };
        if is_over {
            draft.reword("over");
        }
        draft.harms(Harm::None).over(is_over).agreed(is_logged && is_counted).counted(if is_logged { lines } else { answers });
        if let Some(last) = last {
            draft.seen(None, moment(&last));
        }
        self.more.into_iter().for_each(|more| more(facts, &mut draft));
        Ruling::Fail(vec![draft])
    }

    /// What logs of members say.
    fn lines(&self, facts: &Facts) -> Lines {
        let mut out = Lines::default();
        let mut most = 0;
        for (log, sighting) in facts.logs.iter().flat_map(|log| log.log.sightings().map(move |seen| (log, seen))) {
            let id = sighting.message.id;
            let reasoned = sighting.reasons.get(&self.reason).filter(|_| FAILED.contains(&id));
            let plain = self.messages.contains(&id).then_some((sighting.count, &sighting.last));
            let Some((count, last)) = plain.or(reasoned.map(|reasoned| (reasoned.count, &reasoned.last))) else { continue };
            let is_passing = count < FEWEST_TOKENS && (facts.is_served() || facts.lines > MOST_CHOSEN);
            if id == INVALID_TOKEN && (is_passing || late_login(facts).is_some()) {
                continue;
            }
            out.count += count;
            most = most.max(count);
            out.is_leaders |= id == REVOKED;
            out.is_active |= !is_long_over(log, last);
            out.seen.push((line_of(facts, log, last), last.clone()));
        }
        // Of a login that is refused etcd prints two lines, and who asks all members has one refused by each. Nobody mistypes a token that has run out.
        if self.reason == Reason::AuthRefused && most == 1 && !is_run_out(facts) {
            out.count = 1;
        }
        out
    }
}

/// Lines that tell of a refusal.
#[derive(Default)]
struct Lines {
    count: u64,
    /// Whether one is of the leader's own request: once is no slip of a client.
    is_leaders: bool,
    is_active: bool,
    seen: Vec<(Evidence, Mark)>,
}

/// What an API server writes when one of its watches fell behind a compaction. It lists anew and goes on by itself.
const WATCH: &str = "watch chan error";

/// Most lines that somebody chooses to send.
const MOST_CHOSEN: u64 = 100;

/// Whether nobody but watches of API servers was refused.
pub(in crate::rules) fn are_watches(facts: &Facts) -> bool {
    let failures = facts.failures();
    let told = failures.iter().filter(|failure| failure.reason == Some(Reason::Compacted)).map(|failure| failure.quote);
    let logged = facts.sightings(msg::CLIENT_COMPACTED).map(|(_, sighting)| &sighting.last.quote);
    let mut lines = told.chain(logged).map(|quote| quote.excerpt().raw().contains(WATCH)).peekable();
    lines.peek().is_some() && lines.all(|is_watch| is_watch)
}

/// Says that it is no more than that.
pub(in crate::rules) fn of_watches(facts: &Facts, draft: &mut Draft) {
    if are_watches(facts) {
        draft.reword_active("watches").value("normal", "");
        // Who sends that line alone asks about it; in a whole log it stands as a matter of course.
        if facts.all_healthy().is_some() || facts.lines > MOST_CHOSEN {
            draft.at_most(Severity::Info);
        }
    }
}

/// Whether a client uses its signed token beyond its time, and does not get over it: whoever does asks for a new one at once (`clientv3`), and a log that
/// goes on has a few such lines as a matter of course.
pub(in crate::rules) fn is_run_out(facts: &Facts) -> bool {
    let says_so = |line: &str| EXPIRED.iter().any(|words| line.contains(words));
    let is_chosen = facts.lines <= MOST_CHOSEN && !facts.is_served();
    is_chosen && facts.sightings(msg::AUTH_TOKEN_UNREADABLE).any(|(_, seen)| says_so(seen.last.quote.excerpt().raw()))
}

/// What the library for signed tokens says of one whose time is over (`jwt-go` in 3.2 to 3.5, `golang-jwt` since).
const EXPIRED: &[&str] = &["Token is expired", "token is expired"];

/// Says that it is the token's time, and no password.
pub(in crate::rules) fn of_tokens(facts: &Facts, draft: &mut Draft) {
    if is_run_out(facts) {
        draft.reword_active("expired");
    }
}

/// Whether it is the number of operations that is too large, however small they are.
pub(in crate::rules) fn of_operations(facts: &Facts, draft: &mut Draft) {
    let is_seen = |id: MessageId| facts.sightings(id).next().is_some();
    let is_told = || facts.errors.iter().any(|error| error.text.raw().contains("too many operations in txn"));
    if (is_seen(msg::CLIENT_TOO_MANY_OPERATIONS) || is_told()) && !is_seen(msg::CLIENT_REQUEST_TOO_LARGE) {
        draft.reword_active("operations");
    }
}

/// What etcd says to who has no user name, or to a client whose certificate is no user's.
const UNNAMED: &[&str] = &["user name is empty", "user name not found", "auth: user not found"];

/// What etcd says to a token that it does not know. A member learns of each with raft's log: who logs in at one and asks the next at once, as
/// `etcdctl --cluster` does, can be faster than that (`applierV3backend.Authenticate`, 3.1 to 3.6), and so can a client that changes its member.
const UNKNOWN_TOKEN: &str = "invalid auth token";

/// The same in a member's log.
const INVALID_TOKEN: MessageId = msg::CLIENT_INVALID_TOKEN;

/// Lines of that in one log from which on a client does not get over it.
const FEWEST_TOKENS: u64 = 5;

/// The line by which a member shows that it refuses good tokens, since it is slow to apply the logins that gave them (`isValidSimpleToken`,
/// etcdserver/v3_server.go, 3.0).
pub(in crate::rules) fn late_login(facts: &Facts) -> Option<&Quote> {
    facts.sightings(msg::AUTH_LOGIN_LATE).next().map(|(_, seen)| &seen.last.quote)
}

/// Whether a line tells of such a token.
pub(in crate::rules) fn is_late(facts: &Facts, line: &Untrusted) -> bool {
    line.raw().contains(UNKNOWN_TOKEN) && late_login(facts).is_some()
}

/// What etcd says to a user who is not root and asks for the state of members.
const NO_RIGHTS: &str = "permission denied";

/// Whether it is the collection itself that was refused, for it was given no user name or one without rights, for its token was too young, or for the data
/// that it wanted to compare were compacted a moment before: that is a gap of the bundle, and no client's trouble.
fn is_own(facts: &Facts, failure: &Failure<'_>) -> bool {
    let says = |words: &str| failure.words.raw().contains(words);
    let is_early = || facts.is_served() && says(UNKNOWN_TOKEN);
    let is_refused = || UNNAMED.iter().any(|words| says(words)) || says(NO_RIGHTS);
    let is_compacted = failure.reason == Some(Reason::Compacted);
    facts.collected.is_some() && failure.log.is_none() && (is_compacted || is_refused() || is_early())
}

/// Requests for the state of members, which applications do not send.
const OF_STATE: &[&str] = &["Status", "HashKV", "Hash", "Alarm", "MemberList"];

/// Whether who was refused asked for the state of members: that was `etcdctl` for a user who is not root. Beside each such request it reads one key, to see
/// whether the member is healthy. It writes nothing and watches nothing.
fn are_of_etcdctl(facts: &Facts, code: &str) -> bool {
    let (mut of_state, mut reads) = (0.0, 0.0);
    for row in facts.measured.iter().filter_map(|m| m.last()).flat_map(|sample| sample.labelled(Metric::GrpcHandled)) {
        let label = |name: &str| row.label(name).map(Untrusted::raw);
        if label("grpc_code") == Some(code) && row.value() > 0.0 {
            match label("grpc_method") {
                Some(method) if OF_STATE.contains(&method) => of_state += row.value(),
                Some("Range") => reads += row.value(),
                _ => return false,
            }
        }
    }
    of_state > 0.0 && reads <= 2.0 * of_state
}

/// Messages that tell of a failed request, with the reason in their error.
const FAILED: &[MessageId] = &[msg::REQUEST_FAILED, REVOKED];

/// The leader could not end a lease that ran out.
const REVOKED: MessageId = msg::LEASE_REVOKE_FAILED;

fn is_used(facts: &Facts, method: &str) -> bool {
    let rows = facts.measured.iter().filter_map(|m| m.last()).flat_map(|sample| sample.labelled(Metric::GrpcHandled));
    rows.into_iter().any(|row| row.value() >= 1.0 && row.label("grpc_method").is_some_and(|found| found.raw() == method))
}

/// Whether what a process counted since its start is of the present: it started minutes ago, or the count rose between two samples. An
/// API server asks for a compacted revision now and then; after a month that is a large number and no news.
fn is_of_now(facts: &Facts, measured: &Measured, row: &Sample) -> bool {
    let same = |other: &&Sample| other.labels().eq(row.labels());
    let before = measured.samples.first().filter(|_| measured.samples.len() > 1);
    let earlier = before.map(|sample| sample.labelled(Metric::GrpcHandled).iter().find(same).map_or(0.0, Sample::value));
    let collected = facts.collected.as_ref().and_then(|(when, _)| when.instant()).map(|at| at.as_duration().as_secs_f64());
    let age = collected.zip(measured.gauge(Metric::ProcessStartTime)).map(|(now, start)| now - start);
    age.is_some_and(|age| age < STAYS.as_secs_f64()) || earlier.is_some_and(|earlier| row.value() > earlier)
}

/// gRPC's answers of one code that tell of the present.
fn answers(facts: &Facts, code: &str, methods: &[&str]) -> (u64, Vec<Evidence>) {
    let (mut count, mut lines) = (0, Vec::new());
    for measured in &facts.measured {
        let fits = |row: &&Sample| {
            let is_it = |name: &str, wanted: &[&str]| row.label(name).is_some_and(|found| wanted.contains(&found.raw()));
            let is_of_method = methods.is_empty() || is_it("grpc_method", methods);
            is_it("grpc_code", &[code]) && is_of_method && row.value() >= 1.0 && is_of_now(facts, measured, row)
        };
        for row in measured.last().into_iter().flat_map(|sample| sample.labelled(Metric::GrpcHandled)).filter(fits) {
            // A counter: whole numbers.
            count += row.value() as u64;
            lines.push(told_of(facts, measured.member, row.quote()));
        }
    }
    (count, lines)
}
