//! Attributes the HTTP requests of a collection to the members that were asked, rather than to the
//! host in whose folder the answers lie.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};

use super::{FactsBuilder, MemberFact, PassageContext, answers::url_in};
use crate::{
    bundle::{Quote, STDERR},
    catalog::messages::{Reason, reason_of},
    facts::{
        Facts, Health, HealthAnswer, HostToolOutput, Known, MemberIndex, Port, Probe, Reach,
        address_of, host_of,
        members::identity::{Claim, MemberRef},
    },
    parse::{
        config::cmdline::{EtcdFlags, Origin},
        etcdctl::{Answer, Quoted},
        extract::Extract,
        responses::Response,
        tool_output::{Certificate, ToolOutput},
    },
    sort::StableSort,
    text::Untrusted,
};

/// The start of the names of files that hold the answers of a peer URL.
const PEER_FILES: &str = "peer-";

/// A script may record the start and the duration of a request in whole seconds.
const ROUNDING: SignedDuration = SignedDuration::from_secs(1);

/// The errors of curl and Go for a connection that the asking host itself did not let out.
const NEVER_SENT: &[&str] = &[
    "network is unreachable",
    "immediate connect fail",
    "connect: permission denied",
    "connect: operation not permitted",
];

/// A request, before the members are resolved.
struct Request {
    member: MemberRef,
    host: Option<Untrusted>,
    error: Option<Untrusted>,
    probe: Probe,
}

/// The requests of all collections, and the answers that wait for the other evidence.
#[derive(Default)]
pub(super) struct Requests {
    /// The addresses of the listed client URLs, each with its member's id.
    clients: BTreeMap<String, u64>,
    /// Whether etcdctl has listed the members. A peer URL has only that member's own view.
    pub(super) has_agreed_list: bool,
    all: Vec<Request>,
    flags: Vec<(MemberRef, Quoted<EtcdFlags>)>,
    certificates: Vec<(MemberRef, PassageContext, Quoted<Certificate>)>,
    serves_v2: Vec<(MemberRef, Option<Timestamp>, Known<bool>)>,
    /// The id of each follower, with the number of committed entries that it has not confirmed.
    gaps: Vec<(u64, Option<Timestamp>, Known<u64>)>,
}

impl Requests {
    /// Records the member lists of one text.
    pub(super) fn take_in(&mut self, path: &str, extract: &Extract) {
        let name = path.rsplit('/').next().unwrap_or(path);
        for answer in extract.passages.iter().flat_map(|passage| &passage.answers) {
            if let Answer::Member { id, client_urls, .. } = &answer.value {
                self.has_agreed_list |= !name.starts_with(PEER_FILES);
                let addresses = client_urls.iter().map(|url| address_of(url.raw()).to_owned());
                self.clients.extend(addresses.map(|address| (address, *id)));
            }
        }
    }

    /// Returns the port that a collected file was requested from, if the file is named after an
    /// address. The files of the host's own member are not.
    pub(super) fn port_of(&self, folder: &str, name: &str, command: &Untrusted) -> Option<Port> {
        let is_response = folder.ends_with("/http") || folder.ends_with("/metrics");
        let stem = name.strip_suffix(STDERR).unwrap_or(name);
        let url = url_in(command.raw()).filter(|_| is_response && stem.contains('-'))?;
        Some(if name.starts_with(PEER_FILES) {
            Port::Peer
        } else if !self.clients.contains_key(address_of(url)) && self.only_id_at(url).is_some() {
            Port::Other
        } else {
            Port::Client
        })
    }

    /// Returns the id of the only listed member at the host of a URL.
    fn only_id_at(&self, url: &str) -> Option<u64> {
        let is_there = |address: &str| host_of(address) == host_of(address_of(url));
        let ids: BTreeSet<u64> =
            self.clients.iter().filter(|(at, _)| is_there(at)).map(|(_, id)| *id).collect();
        ids.first().copied().filter(|_| ids.len() == 1)
    }

    /// Drops the requests that a later collection has replaced.
    pub(super) fn keep_since(&mut self, began: Option<Timestamp>) {
        let is_present = |at: Option<Timestamp>| at.zip(began).is_none_or(|(at, from)| at >= from);
        self.all.retain(|request| is_present(request.probe.when.and_then(|when| when.instant())));
        self.serves_v2.retain(|(_, at, _)| is_present(*at));
        self.gaps.retain(|(_, at, _)| is_present(*at));
    }

    /// Adds the requests and their answers to the facts, whose members are resolved.
    pub(super) fn close(self, facts: &mut Facts, place: &impl Fn(MemberRef) -> MemberIndex) {
        for Request { member, host, probe, .. } in self.all {
            let asked_by = host.and_then(|host| facts.member_on(&host));
            let probe = Probe { member: place(member), asked_by, ..probe };
            facts.answered_by.insert(probe.quote.citation().path().to_owned(), probe.member);
            facts.probes.push(probe);
        }
        for (member, setting, Quoted { value, quote }) in self.certificates {
            facts.tool_outputs.push(HostToolOutput {
                host: Some(facts.key(place(member))),
                command: setting.command,
                asked: setting.started,
                screen: ToolOutput::Certificate(value),
                quote,
            });
        }
        facts.serves_v2.extend(self.serves_v2.into_iter().map(|(of, _, it)| (place(of), it)));
        for (id, _, gap) in self.gaps {
            let at = facts.members.iter().position(|member| member.id == Some(id));
            facts.follower_gaps.extend(at.map(|at| (at, gap)));
        }
    }
}

impl FactsBuilder {
    /// Returns the member behind the URL of a collection's request, if the URL identifies one.
    pub(super) fn requested_member(
        &mut self,
        setting: &PassageContext,
        id: Option<u64>,
    ) -> Option<MemberRef> {
        let port = setting.port?;
        let url = url_in(setting.command.as_ref()?.raw())?;
        let (scheme, _) = url.split_once("://").filter(|_| self.registry.identifies_member(url))?;
        let urls = vec![format!("{scheme}://{}", address_of(url)).into()];
        self.registry.claim(match port {
            Port::Client => Claim { endpoints: urls, id, ..Claim::default() },
            Port::Peer => Claim { peers: urls, id, ..Claim::default() },
            Port::Other => Claim { id: self.requests.only_id_at(url), ..Claim::default() },
        })
    }

    /// Records the outcome of a request. Returns false if it is not one to a member's own URL.
    pub(super) fn enter_request(
        &mut self,
        error: Option<&Untrusted>,
        quote: &Quote,
        setting: &PassageContext,
    ) -> bool {
        let Some((member, port)) = self.requested_member(setting, None).zip(setting.port) else {
            return false;
        };
        let probe = Probe {
            member: 0,
            asked_by: None,
            port,
            reach: error.map_or(Reach::Answered, |error| Reach::of_error(error.raw())),
            when: setting.started,
            took: setting.took,
            clock_ahead: None,
            quote: quote.clone(),
        };
        let (host, error) = (setting.host.clone(), error.cloned());
        self.requests.all.push(Request { member, host, error, probe });
        true
    }

    /// Records one part of a member's `/debug/vars`, or of an answer of its peer URL.
    pub(super) fn enter_response(&mut self, response: Quoted<Response>, setting: &PassageContext) {
        let Quoted { value, quote } = response;
        let id = if let Response::Raft(status) = &value { Some(status.id) } else { None };
        // Without the manifest, the folder would make this the answer of the collecting host.
        let member = setting.command.as_ref().and_then(|_| self.queried_member(setting, id));
        let Some(member) = member else { return };
        self.about.push((member, MemberFact::Runs(quote.clone())));
        // A certificate is shown before the request is accepted.
        let is_request =
            !matches!(value, Response::Certificate(_)) && self.enter_request(None, &quote, setting);
        match value {
            Response::Flags(flags) => {
                self.requests.flags.push((member, Quoted { value: *flags, quote }));
            }
            Response::Raft(status) => {
                let at = setting.started.and_then(|when| when.instant());
                // A new leader has 0 for each follower that it has not heard from.
                for (id, index) in status.matched.into_iter().filter(|(_, index)| *index > 0) {
                    let value = status.commit.saturating_sub(index);
                    self.requests.gaps.push((id, at, Known { value, quote: quote.clone() }));
                }
            }
            Response::ServesV2(value) => {
                let at = setting.started.and_then(|when| when.instant());
                self.requests.serves_v2.push((member, at, Known { value, quote }));
            }
            Response::Clock(now) => {
                if let Some(request) = self.requests.all.last_mut().filter(|_| is_request) {
                    request.probe.clock_ahead = clock_ahead(now, setting);
                }
            }
            Response::Certificate(certificate) if setting.port.is_some() => {
                let shown = Quoted { value: *certificate, quote };
                self.requests.certificates.push((member, setting.clone(), shown));
            }
            Response::Certificate(_) => {}
        }
    }

    /// Records the published command lines of the members whose hosts have not shown theirs.
    pub(super) fn enter_published_flags(&mut self) {
        for (member, flags) in std::mem::take(&mut self.requests.flags) {
            let is_known = self.flags.iter().any(|(of, known)| {
                known.value.origin != Origin::Log
                    && of.is_some_and(|of| self.registry.is_same(of, member))
            });
            if !is_known {
                self.enter_flags_of(Some(member), &flags, None);
            }
        }
    }

    /// Turns failed requests to client URLs into failed health checks. A timeout or a TLS error
    /// counts only for a member that answered nothing else: it can be curl's own.
    pub(super) fn enter_failed_requests(&mut self, place: &impl Fn(MemberRef) -> MemberIndex) {
        self.requests
            .all
            .stable_sort_by_key(|request| request.probe.when.map(|when| when.sort_key()));
        self.correct_refusals(place);
        let mut by_member: BTreeMap<_, Vec<&Request>> = BTreeMap::new();
        for request in self.requests.all.iter().filter(|of| of.probe.port == Port::Client) {
            by_member.entry((place(request.member), &request.host)).or_default().push(request);
        }
        for ((at, _), requests) in by_member {
            let is_failed = |request: &&&Request| request.probe.reach != Reach::Answered;
            let Some(failed) = requests.iter().rev().take_while(is_failed).last() else { continue };
            let has_answered = !requests.iter().all(|request| is_failed(&request))
                || self
                    .health
                    .iter()
                    .any(|(of, answer, _)| place(*of) == at && answer.health == Health::Healthy);
            let is_refused = failed.probe.reach == Reach::Refused;
            if has_answered && !is_refused {
                continue;
            }
            let mut answer = HealthAnswer {
                member: 0,
                health: Health::Unreachable,
                error: failed.error.clone(),
                asked_by: None,
                when: failed.probe.when,
                took: None,
                quote: failed.probe.quote.clone(),
            };
            if answer.is_refused() && !is_refused {
                answer.error = None;
            }
            self.health.push((failed.member, answer, failed.host.clone()));
        }
    }

    /// Corrects the errors that only look like refusals: a host without a route also fails at once,
    /// and then another request times out, or etcdctl gives that reason.
    fn correct_refusals(&mut self, place: &impl Fn(MemberRef) -> MemberIndex) {
        let of_requests = self.requests.all.iter().filter_map(|request| {
            Some((request.member, request.error.as_ref()?.raw().to_ascii_lowercase()))
        });
        let of_etcdctl = self
            .warnings
            .iter()
            .filter_map(|(asked, warning)| Some(((*asked)?, warning.error.raw().to_owned())));
        let is_unrouted = |error: &str| {
            reason_of(error) == Some(Reason::NoRoute)
                || NEVER_SENT.iter().any(|words| error.contains(words))
                    && !error.contains("refused")
        };
        let mut unrouted: BTreeSet<MemberIndex> = of_requests
            .chain(of_etcdctl)
            .filter_map(|(member, error)| is_unrouted(&error).then(|| place(member)))
            .collect();
        let timed_out = self.requests.all.iter().filter(|of| of.probe.reach == Reach::Unreached);
        unrouted.extend(timed_out.map(|request| place(request.member)));
        for request in &mut self.requests.all {
            let is_explicit = request.error.as_ref().is_some_and(|e| e.raw().contains("refused"));
            if request.probe.reach == Reach::Refused
                && !is_explicit
                && unrouted.contains(&place(request.member))
            {
                request.probe.reach = Reach::Unreached;
            }
        }
    }
}

/// Returns how far a member's time lies outside the request that asked for it.
fn clock_ahead(now: Timestamp, setting: &PassageContext) -> Option<SignedDuration> {
    let started = setting.started?.instant()?;
    let rounding = if started.subsec_nanosecond() == 0 { ROUNDING } else { SignedDuration::ZERO };
    let took = SignedDuration::try_from(setting.took?).ok()?;
    let longest = took.saturating_add(rounding.saturating_mul(2));
    let since = now.duration_since(started);
    Some(since.saturating_sub(since.clamp(SignedDuration::ZERO, longest)))
}
