//! Client requests that etcd rejects, from log lines and from gRPC response counters.

use super::{
    applications, client_failures, compactions, login_errors::keeps_stale_token,
    request_limits::blame_lowered_limit,
};
use crate::{
    bundle::Quote,
    catalog::{MessageId, application_errors::MANY_OPERATIONS, messages::Reason, msg},
    diagnosis::{Counted, Evidence, Severity},
    facts::{Facts, Failure, SampledMetrics},
    parse::{
        logbook::Mark,
        metrics::{Metric, Sample},
    },
    rules::{
        finding_builder::{FindingBuilder, Harm, RuleResult, line_of, member_evidence, moment},
        page::Values,
    },
    state::age::is_long_over,
    state::age::{current_failures, is_past},
    state::applications::{failing, have_refusals_stopped, recovered},
    state::claims::counts,
    state::failed_requests::{failed_requests, refuses_none, uptime_secs},
    state::limits::CURRENT_FAULT_WINDOW,
    text::Untrusted,
};

/// One kind of refusal.
#[derive(Clone, Copy, Debug)]
pub(in crate::rules) struct Refusal {
    /// Messages that show the refusal by themselves.
    pub(in crate::rules) messages: &'static [MessageId],
    /// The reason that shows the refusal in `request-failed` and in client errors.
    pub(in crate::rules) reason: Reason,
    /// Minimum number of lines; fewer are a one-off client error.
    pub(in crate::rules) fewest: u64,
    /// The gRPC status code of the refusal.
    pub(in crate::rules) code: &'static str,
    /// The methods for which the code means this refusal (`grpc_server_handled_total`). Empty means
    /// all.
    pub(in crate::rules) methods: &'static [&'static str],
    /// A method that returns the code for other reasons. If it is in use, the counters alone prove
    /// nothing.
    pub(in crate::rules) unless: &'static str,
    /// Refines the finding when more is known.
    pub(in crate::rules) more: Option<fn(&Facts, &mut FindingBuilder)>,
}

/// Minimum number of counted responses; fewer are a one-off client error.
const MIN_RESPONSES: u64 = 3;

impl Refusal {
    /// One finding for the whole cluster: it concerns clients, and no member. The page's variants
    /// are `active`, `counted` and `over`.
    pub(in crate::rules) fn evaluate(&self, facts: &Facts) -> RuleResult {
        let Lines { count: lines, is_leaders, is_active, seen } = self.lines(facts);
        // A client's error is as good as etcd's own log line.
        let all_failures = current_failures(facts);
        let client_errors: Vec<_> = all_failures
            .iter()
            .filter(|f| {
                f.reason == Some(self.reason)
                    && !f.lacks_data()
                    && !is_from_collector(facts, f)
                    && !is_late(facts, f.words)
            })
            .collect();
        let (answers, counted) = answers(facts, self.code, self.methods);
        let samples = counted.iter().map(|line| &line.quote);
        let refusals = counts::of_counter(facts, None, Counted::Refusals, answers, samples);
        let is_counted = answers >= MIN_RESPONSES
            && !is_used(facts, self.unless)
            && !are_of_etcdctl(facts, self.code);
        let ongoing = self.ongoing(facts);
        let has_failing_client = !client_errors.is_empty() || !ongoing.is_empty();
        let is_logged =
            (lines >= self.fewest || is_leaders) && !seen.is_empty() || has_failing_client;
        // etcd's log and the clients report the same errors, so count them once.
        let lines = if lines >= self.fewest {
            lines
        } else {
            lines.max(client_errors.iter().map(|failure| failure.count).sum())
        };
        let is_over = is_logged && !is_active && !has_failing_client;
        let last = seen.last().map(|(_, mark)| mark.clone()).filter(|_| is_logged);
        // Quote both sides: one shows the client's address, the other the keys.
        let most = if seen.is_empty() { usize::MAX } else { 3 };
        let client_evidence = client_errors
            .into_iter()
            .take(most)
            .map(|failure| client_failures::evidence(facts, failure))
            .chain(ongoing);
        let shown =
            client_evidence.chain(seen.into_iter().map(|(line, _)| line)).filter(|_| is_logged);
        let variant = if is_logged { "active" } else { "counted" };
        let Some(mut draft) = FindingBuilder::from_lines(
            variant,
            shown.chain(counted.into_iter().filter(|_| is_counted)).take(6),
        ) else {
            // The collector was rejected because it was given no user name.
            let is_open = self.reason == Reason::AuthRefused && facts.all_healthy().is_none();
            let own = facts.answered_failures();
            let own = || {
                own.iter().filter(|failure| {
                    failure.reason != Some(Reason::Compacted) && is_from_collector(facts, failure)
                })
            };
            if is_open && own().next().is_some() {
                let is_powerless = own().all(|failure| failure.words.raw().contains(NO_RIGHTS));
                let (variant, missing) = if is_powerless {
                    ("powerless", "etcdctl as root: collect --user root")
                } else {
                    ("unnamed", "etcdctl with a user name: collect --user")
                };
                return RuleResult::open(variant, Values::new(), vec![missing]);
            }
            return RuleResult::from_findings(None, facts.has_logs() || !facts.measured.is_empty());
        };
        if is_over {
            draft.reword("over");
        }
        draft
            .harms(Harm::None)
            .recovered_if(is_over)
            .confirmed_if(is_logged && is_counted)
            .state_count(refusals)
            .counted(if is_logged { lines.max(1) } else { answers });
        if let Some(last) = last {
            draft.time_range(None, moment(&last));
        }
        self.more.into_iter().for_each(|more| more(facts, &mut draft));
        RuleResult::Fail(vec![draft])
    }

    /// Returns a service's error and a rising counter of failed logins, as far as they show this refusal.
    fn ongoing(&self, facts: &Facts) -> Vec<Evidence> {
        let service = failing(facts).find(|(_, error)| {
            error.reason == Some(self.reason)
                || self.reason == Reason::AuthRefused && keeps_stale_token(facts, error.text)
        });
        let logins = failed_requests(facts)
            .filter(|failed| failed.is_rising && self.reason == Reason::AuthRefused)
            .find(|failed| {
                failed.method.raw() == "Authenticate" && failed.code.raw() == "InvalidArgument"
            });
        let logins = logins.map(|it| member_evidence(facts, it.member, it.counter.quote()));
        service
            .map(|(host, error)| applications::line(host, error))
            .into_iter()
            .chain(logins)
            .collect()
    }

    /// Collects the refusals in the members' logs.
    fn lines(&self, facts: &Facts) -> Lines {
        let mut out = Lines::default();
        let mut most = 0;
        for (log, sighting) in
            facts.logs.iter().flat_map(|log| log.log.sightings().map(move |seen| (log, seen)))
        {
            let id = sighting.message.id;
            let reasoned = sighting.reasons.get(&self.reason).filter(|_| FAILED.contains(&id));
            let plain = self.messages.contains(&id).then_some((sighting.count, &sighting.last));
            let Some((count, last)) =
                plain.or(reasoned.map(|reasoned| (reasoned.count, &reasoned.last)))
            else {
                continue;
            };
            let is_passing = count < MIN_INVALID_TOKEN_LINES
                && (facts.is_served() || facts.lines > MAX_EXCERPT_LINES);
            if id == INVALID_TOKEN && (is_passing || late_login(facts).is_some()) {
                continue;
            }
            out.count += count;
            most = most.max(count);
            out.is_leaders |= id == REVOKED;
            let is_lifted = self.reason == Reason::AuthRefused && is_auth_off_since(facts, last);
            let has_ended = is_lifted || have_refusals_stopped(facts, log, &sighting.activity);
            out.is_active |= !has_ended && !is_long_over(log, last) && !is_past(facts, log, last);
            out.seen.push((line_of(facts, log, last), last.clone()));
        }
        // etcd logs two lines per failed login, and querying all members fails once on each. An
        // expired token is never a typo.
        if self.reason == Reason::AuthRefused && most == 1 && !is_token_expired(facts) {
            out.count = 1;
        }
        // The client's own lines date the refusals that etcd only counts.
        if let Some((host, error)) = recovered(facts).find(|it| it.1.reason == Some(self.reason))
            && facts.measured.iter().all(refuses_none)
        {
            out.count = out.count.max(error.seconds.len() as u64);
            out.seen.push((applications::line(host, error), error.last.clone()));
        }
        out
    }
}

/// Whether authentication was disabled after a line, and has stayed off.
fn is_auth_off_since(facts: &Facts, line: &Mark) -> bool {
    !facts.requires_login()
        && facts.sightings(msg::AUTH_DISABLED).any(|(_, off)| line.is_before(&off.last))
}

/// The log lines that show a refusal.
#[derive(Default)]
struct Lines {
    count: u64,
    /// Whether one concerns the leader's own request, which cannot be a client error.
    is_leaders: bool,
    is_active: bool,
    seen: Vec<(Evidence, Mark)>,
}

/// An API server's error when a watch falls behind a compaction. It lists again and recovers by
/// itself.
const WATCH: &str = "watch chan error";

/// Evidence up to this many lines counts as an excerpt that the user selected.
const MAX_EXCERPT_LINES: u64 = 100;

/// Whether only API server watches were refused.
pub(in crate::rules) fn are_watches(facts: &Facts) -> bool {
    let failures = facts.failures();
    let from_clients = failures
        .iter()
        .filter(|failure| failure.reason == Some(Reason::Compacted))
        .map(|failure| failure.quote);
    let logged = facts.sightings(msg::CLIENT_COMPACTED).map(|(_, sighting)| &sighting.last.quote);
    let mut lines =
        from_clients.chain(logged).map(|quote| quote.excerpt().raw().contains(WATCH)).peekable();
    lines.peek().is_some() && lines.all(|is_watch| is_watch)
}

/// Rewords the finding as normal behavior if only watches were refused, and else looks for a cause.
pub(in crate::rules) fn of_watches(facts: &Facts, draft: &mut FindingBuilder) {
    if are_watches(facts) {
        draft.reword_active("watches").value("normal", "");
        // A user who sends only this line is asking about it. In a full log it is routine.
        if facts.all_healthy().is_some() || facts.lines > MAX_EXCERPT_LINES {
            draft.at_most(Severity::Info);
        }
    } else {
        compactions::blame_compacting_client(facts, draft);
    }
}

/// Whether a client keeps using an expired JWT. `clientv3` requests a new one at once, so a few
/// such lines in a full log are routine.
pub(in crate::rules) fn is_token_expired(facts: &Facts) -> bool {
    let says_so = |line: &str| EXPIRED.iter().any(|words| line.contains(words));
    let is_chosen = facts.lines <= MAX_EXCERPT_LINES && !facts.is_served();
    is_chosen
        && facts
            .sightings(msg::AUTH_TOKEN_UNREADABLE)
            .any(|(_, seen)| says_so(seen.last.quote.excerpt().raw()))
}

/// The JWT library's errors for an expired token (`jwt-go` in 3.2 to 3.5, `golang-jwt` since).
const EXPIRED: &[&str] = &["Token is expired", "token is expired"];

/// Rewords the finding with the reason for which clients are refused.
pub(in crate::rules) fn of_tokens(facts: &Facts, draft: &mut FindingBuilder) {
    if is_token_expired(facts) {
        draft.reword_active("expired");
    }
    super::login_errors::name_reason(draft);
}

/// Rewords the finding if a transaction has too many operations, or if a limit was lowered.
pub(in crate::rules) fn of_operations(facts: &Facts, draft: &mut FindingBuilder) {
    let is_seen = |id: MessageId| facts.sightings(id).next().is_some();
    let has_client_error =
        || facts.errors.iter().any(|error| error.text.raw().contains("too many operations in txn"));
    let is_quoted = draft.lines().any(|line| line.contains(MANY_OPERATIONS));
    if (is_seen(msg::CLIENT_TOO_MANY_OPERATIONS) || has_client_error() || is_quoted)
        && !is_seen(msg::CLIENT_REQUEST_TOO_LARGE)
    {
        draft.reword_active("operations");
    }
    blame_lowered_limit(facts, draft);
}

/// etcd's errors for a client without a user name, or whose certificate matches no user.
const UNNAMED: &[&str] = &["user name is empty", "user name not found", "auth: user not found"];

/// etcd's error for an unknown token. Members learn of tokens through raft
/// (`applierV3backend.Authenticate`, 3.1 to 3.6). A client that logs in on one member and
/// immediately queries another, like `etcdctl --cluster`, can be faster than that.
const UNKNOWN_TOKEN: &str = "invalid auth token";

/// The message for an unknown token in a member's log.
const INVALID_TOKEN: MessageId = msg::CLIENT_INVALID_TOKEN;

/// Minimum number of invalid-token lines in one log for a client that does not recover.
const MIN_INVALID_TOKEN_LINES: u64 = 5;

/// Returns the line that shows a member rejecting valid tokens because it applies logins late
/// (`isValidSimpleToken`, etcdserver/v3_server.go, 3.0).
pub(in crate::rules) fn late_login(facts: &Facts) -> Option<&Quote> {
    facts.sightings(msg::AUTH_LOGIN_LATE).next().map(|(_, seen)| &seen.last.quote)
}

/// Whether a line reports a token that was rejected because its login was applied late.
pub(in crate::rules) fn is_late(facts: &Facts, line: &Untrusted) -> bool {
    line.raw().contains(UNKNOWN_TOKEN) && late_login(facts).is_some()
}

/// etcd's error when a user other than root queries the state of members.
const NO_RIGHTS: &str = "etcdserver: permission denied";

/// Whether the collector itself was refused: it had no user name or no permission, its token was
/// too new, or the revision to compare was just compacted. That is a gap in the bundle, not a
/// client problem.
fn is_from_collector(facts: &Facts, failure: &Failure<'_>) -> bool {
    let says = |words: &str| failure.words.raw().contains(words);
    let is_early = || facts.is_served() && says(UNKNOWN_TOKEN);
    let is_refused = || UNNAMED.iter().any(|words| says(words)) || says(NO_RIGHTS);
    let is_compacted = failure.reason == Some(Reason::Compacted);
    facts.collected.is_some()
        && failure.log.is_none()
        && (is_compacted || is_refused() || is_early())
}

/// Requests for the state of members, which applications do not send.
const STATE_METHODS: &[&str] = &["Status", "HashKV", "Hash", "Alarm", "MemberList"];

/// Whether the refusals come from `etcdctl` querying member state as a user other than root. With
/// each such request it reads one key as a health check, and it never writes or watches.
fn are_of_etcdctl(facts: &Facts, code: &str) -> bool {
    let (mut of_state, mut reads) = (0.0, 0.0);
    for row in facts
        .measured
        .iter()
        .filter_map(|m| m.last())
        .flat_map(|sample| sample.labelled(Metric::GrpcHandled))
    {
        let label = |name: &str| row.label(name).map(Untrusted::raw);
        if label("grpc_code") == Some(code) && row.value() > 0.0 {
            match label("grpc_method") {
                Some(method) if STATE_METHODS.contains(&method) => of_state += row.value(),
                Some("Range") => reads += row.value(),
                _ => return false,
            }
        }
    }
    of_state > 0.0 && reads <= 2.0 * of_state
}

/// Messages of a failed request, with the reason in their error.
const FAILED: &[MessageId] = &[msg::REQUEST_FAILED, REVOKED];

/// The message of a leader that could not revoke an expired lease.
const REVOKED: MessageId = msg::LEASE_REVOKE_FAILED;

fn is_used(facts: &Facts, method: &str) -> bool {
    let rows = facts
        .measured
        .iter()
        .filter_map(|m| m.last())
        .flat_map(|sample| sample.labelled(Metric::GrpcHandled));
    rows.into_iter().any(|row| {
        row.value() >= 1.0 && row.label("grpc_method").is_some_and(|found| found.raw() == method)
    })
}

/// Whether a counter is current: the process started minutes ago, or the counter rose between two
/// samples. An API server occasionally requests a compacted revision, which adds up harmlessly over
/// a month.
fn is_current(facts: &Facts, measured: &SampledMetrics, row: &Sample) -> bool {
    let same = |other: &&Sample| other.labels().eq(row.labels());
    let before = measured.samples.first().filter(|_| measured.samples.len() > 1);
    let earlier = before.map(|sample| {
        sample.labelled(Metric::GrpcHandled).iter().find(same).map_or(0.0, Sample::value)
    });
    uptime_secs(facts, measured).is_some_and(|age| age < CURRENT_FAULT_WINDOW.as_secs_f64())
        || earlier.is_some_and(|earlier| row.value() > earlier)
}

/// Returns the count of current gRPC responses with this code, and the evidence.
fn answers(facts: &Facts, code: &str, methods: &[&str]) -> (u64, Vec<Evidence>) {
    let (mut count, mut lines) = (0, Vec::new());
    for measured in &facts.measured {
        let fits = |row: &&Sample| {
            let is_it = |name: &str, wanted: &[&str]| {
                row.label(name).is_some_and(|found| wanted.contains(&found.raw()))
            };
            let is_of_method = methods.is_empty() || is_it("grpc_method", methods);
            is_it("grpc_code", &[code])
                && is_of_method
                && row.value() >= 1.0
                && is_current(facts, measured, row)
        };
        for row in measured
            .last()
            .into_iter()
            .flat_map(|sample| sample.labelled(Metric::GrpcHandled))
            .filter(fits)
        {
            // A counter: whole numbers.
            count += row.value() as u64;
            lines.push(member_evidence(facts, measured.member, row.quote()));
        }
    }
    (count, lines)
}
