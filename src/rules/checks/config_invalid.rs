//! `config.invalid`: finds wrong settings, and adds details that etcd's error omits, such as the
//! other members' values and the files of a key pair.

mod flags;
mod key_files;
mod last_run;
mod values;

use super::prelude::*;
use crate::{
    address::{is_loopback, mentions_loopback},
    facts::{ClientError, FORCE_NEW_CLUSTER, ForcedMember, Port, address_of, host_of, is_local},
    parse::{
        config::{
            cmdline::{EtcdFlags, Origin},
            setup::Setup,
        },
        tool_output::Listener,
    },
    state::inspection::settings::listeners,
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::CONFIG_INVALID.search(facts);
    complete(facts, &mut drafts);
    pods::add_wrong_settings(facts, &mut drafts);
    RuleResult::from_logs(facts, drafts)
}

fn complete(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    last_run::add_findings(facts, drafts);
    flags::refused_setting(facts, drafts);
    if drafts.iter().all(FindingBuilder::is_over) {
        drafts.extend(facts.instances.iter().filter_map(|it| values::unparsable_value(facts, it)));
    }
    if drafts.is_empty() {
        drafts.extend(
            facts.flags.iter().find_map(|(at, flags)| without_scheme(facts, (*at)?, flags)),
        );
    }
    drafts.extend(facts.expected().filter_map(|at| listens_elsewhere(facts, at)));
    if drafts.is_empty() {
        drafts.extend(
            local_client_listener(facts)
                .or_else(|| link_local_without_zone(facts))
                .or_else(|| loopback_peer_listener(facts))
                .or_else(|| loopback_peer_socket(facts))
                .or_else(|| all_joining(facts))
                .or_else(|| wrong_default_endpoint(facts)),
        );
    }
    drafts.extend(proxied(facts));
    drafts.extend(force_new_cluster_left_on(facts).into_iter().chain(advertises_localhost(facts)));
    for draft in drafts.iter_mut() {
        key_files::name_files(facts, draft);
        note_fault_of_file(draft);
        add_corrected_url(facts, draft);
        setups::add_address_fix(facts, draft);
        values::name_own_setting(facts, draft);
    }
    setups::complete_refused(facts, drafts);
}

/// Marks a past failure that a program or another file can have caused under right settings.
fn note_fault_of_file(draft: &mut FindingBuilder) {
    let is_of_file = |line: &str| {
        key_files::is_load_error(line)
            || ["systemd[", " spawning ", "o such file"].iter().any(|words| line.contains(words))
    };
    if draft.lines().take(1).any(is_of_file) {
        draft.value("of-file", "");
    }
}

/// Reports members that advertise `localhost` to clients, as copied examples do. Remote clients
/// find no etcd there, and a health check queries its own host once per member.
fn advertises_localhost(facts: &Facts) -> Option<FindingBuilder> {
    let (url, quote) = facts.shared_address()?;
    let mut draft = FindingBuilder::new("shared", Evidence::of(quote.clone()));
    draft.show(facts.unattributed_answers.iter().take(3).cloned().map(Evidence::of));
    draft.value("shared-url", url.escaped()).harms(Harm::None);
    // Not urgent if each member was queried at its own address.
    if facts.unattributed_answers.is_empty() || !facts.health.is_empty() {
        draft.at_most(Severity::Info);
    }
    Some(draft)
}

/// Reports a member that exits as removed although the cluster still lists it: another server
/// responds in place of its peers.
fn proxied(facts: &Facts) -> Option<FindingBuilder> {
    lines::MEMBER_REMOVED.search(facts).into_iter().find_map(|mut draft| {
        let at = draft.members.first().copied()?;
        let row = removals::entry_if_still_listed(facts, at).filter(|_| !draft.is_over())?;
        draft.reword("proxied").show([member_evidence(facts, at, row)]).value("proxied", "yes");
        Some(draft)
    })
}

/// Reports a member that listens for clients only locally but advertises a network address, where
/// connections are refused.
fn local_client_listener(facts: &Facts) -> Option<FindingBuilder> {
    let is_all_local =
        |urls: &Untrusted| urls.raw().split(',').all(|url| is_local(address_of(url)));
    let is_all_loopback = |urls: &Untrusted| urls.raw().split(',').all(is_loopback_url);
    facts.flags.iter().find_map(|(at, flags)| {
        // A stopped member also refuses connections.
        let is_down = |at: &MemberIndex| {
            facts.halted(*at).is_some()
                || facts.member(*at).is_some_and(|member| member.not_running.is_some())
        };
        let at = (*at).filter(|at| !is_down(at))?;
        let listen_urls =
            flags.value.value("listen-client-urls").filter(|urls| is_all_loopback(urls))?;
        flags.value.value("advertise-client-urls").filter(|urls| !is_all_local(urls))?;
        let refused = facts.answers_of(at).find(|answer| answer.health != Health::Healthy)?;
        let mut draft = FindingBuilder::new("unheard", member_evidence(facts, at, &flags.quote));
        draft
            .show([member_evidence(facts, at, &refused.quote)])
            .for_members([at])
            .harms(if facts.is_served() { Harm::Slow } else { Harm::Untold });
        draft.value("heard", listen_urls.escaped());
        Some(draft)
    })
}

/// Reports a running member that its peers or clients cannot reach at its advertised address. It
/// can still take part through the streams that it opens itself, but cannot receive a snapshot.
fn listens_elsewhere(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let for_peers = listeners::unheard(facts, at, Port::Peer);
    if let Some(found) = for_peers.filter(|_| facts.expected().count() > 1) {
        let mut draft = setting_sources::unheard(facts, at, "deaf", ("listen-peer-urls", &found));
        draft.value("deaf-url", found.listens.value.escaped());
        draft.harms(if facts.serves(at) { Harm::None } else { Harm::Untold });
        return Some(draft);
    }
    let found = listeners::unheard(facts, at, Port::Client).filter(|it| it.refusal.is_some())?;
    let mut draft = setting_sources::unheard(facts, at, "unheard", ("listen-client-urls", &found));
    draft.value("heard", found.listens.value.escaped());
    draft.harms(if facts.is_served() { Harm::Slow } else { Harm::Untold });
    Some(draft)
}

/// Whether a URL has a loopback address.
fn is_loopback_url(url: &str) -> bool {
    is_loopback(address_of(url))
}

/// Reports a member that advertises a network address to peers but listens only on loopback, which
/// is the default. A serving member is reachable anyway, for example through a sidecar proxy.
fn loopback_peer_listener(facts: &Facts) -> Option<FindingBuilder> {
    const LISTENS: &str = "listening for peers on ";
    let serves = facts
        .logs
        .iter()
        .flat_map(|log| log.log.sightings())
        .any(|seen| seen.message.class == Class::Serving);
    if serves || facts.has_answers() {
        return None;
    }
    let typed =
        facts.flags.iter().map(|(at, flags)| (*at, Setup::from_flags(&flags.value, &flags.quote)));
    let setups = facts.setups.iter().map(|setup| (setup.member, setup.config.clone())).chain(typed);
    setups.into_iter().find_map(|(at, told)| {
        let advertised = told
            .0
            .get("initial-advertise-peer-urls")
            .filter(|setting| !setting.value.raw().split(',').any(is_loopback_url))?;
        told.value("initial-cluster").filter(|list| list.contains(','))?;
        let (url, quote) = match told.0.get("listen-peer-urls") {
            Some(setting) => (setting.value.raw().to_owned(), setting.quote.clone()),
            None => {
                // Only the first and last matching lines are kept, so all addresses are known only
                // for up to two lines.
                let mut own = facts
                    .sightings(msg::LISTENING_PEERS)
                    .filter(|(log, seen)| seen.count <= 2 && (at.is_none() || log.member == at));
                let (_, seen) = own.next().filter(|_| own.next().is_none())?;
                let url = |mark: &Mark| {
                    mark.quote
                        .excerpt()
                        .raw()
                        .split_once(LISTENS)
                        .map(|(_, url)| url.trim().to_owned())
                };
                url(&seen.last).filter(|url| is_loopback_url(url))?;
                (url(&seen.first)?, seen.first.quote.clone())
            }
        };
        if !url.split(',').all(is_loopback_url) {
            return None;
        }
        let mut draft = FindingBuilder::new("deaf", member_evidence(facts, at, &quote));
        draft
            .show([member_evidence(facts, at, &advertised.quote)])
            .harms(Harm::Untold)
            .at_most(Severity::Warning);
        draft.for_host(at, told.0.get("name").map(|setting| &setting.value));
        draft.value("deaf-url", Untrusted::from(url.as_str()).escaped());
        Some(draft)
    })
}

/// Reports link-local peer addresses without an interface name. The kernel refuses to connect to
/// them (`invalid argument`).
fn link_local_without_zone(facts: &Facts) -> Option<FindingBuilder> {
    let is_zoneless = |url: &&str| {
        let host = host_of(address_of(url)).to_ascii_lowercase();
        host.starts_with("fe80:") && !host.contains('%')
    };
    let typed = facts.flags.iter().map(|(_, flags)| Setup::from_flags(&flags.value, &flags.quote));
    let setups = facts.setups.iter().map(|setup| setup.config.clone()).chain(typed);
    setups.into_iter().filter(|_| !facts.is_served()).find_map(|told| {
        let initial_cluster = told.0.get("initial-cluster")?;
        let mut urls = initial_cluster
            .value
            .raw()
            .split(',')
            .filter_map(|entry| Some(entry.split_once('=')?.1))
            .filter(is_zoneless);
        let (first, _) = (urls.next()?, urls.next()?);
        let mut draft =
            FindingBuilder::new("link-local", Evidence::of(initial_cluster.quote.clone()));
        draft
            .value("zoneless", Untrusted::from(host_of(address_of(first))).escaped())
            .harms(Harm::All);
        Some(draft)
    })
}

/// Reports a loopback-only peer listener from the socket list, if another member is refused at a
/// network address.
fn loopback_peer_socket(facts: &Facts) -> Option<FindingBuilder> {
    const PORT: u16 = 2380;
    let at_port = || facts.listeners().filter(|(_, listener)| listener.port == PORT);
    let is_etcds = |listener: &Listener| {
        listener.process.as_ref().is_some_and(|process| process.raw() == "etcd")
    };
    let (shown, listener) = at_port().find(|(_, listener)| is_etcds(listener))?;
    if facts.has_answers() || !at_port().all(|(_, other)| is_loopback_url(other.address.raw())) {
        return None;
    }
    // The socket list applies only to its own host.
    let is_there = |words: &str| shown.host.as_ref().is_none_or(|host| words.contains(host.raw()));
    let is_refused = |seen: &Sighting| {
        let words = seen.last.quote.excerpt().raw();
        seen.reasons.contains_key(&Reason::Refused)
            && words.contains(":2380: ")
            && is_there(words)
            && !mentions_loopback(words)
    };
    let (log, refused) = facts
        .logs
        .iter()
        .find_map(|log| Some((log, log.log.sightings().find(|seen| is_refused(seen))?)))?;
    let mut draft = FindingBuilder::new("deaf", Evidence::of(shown.quote.clone()));
    draft.show([line_of(facts, log, &refused.last)]).harms(Harm::Untold).at_most(Severity::Warning);
    draft.value("deaf-url", listener.address.escaped());
    Some(draft)
}

/// The default endpoints of etcdctl v2 and v3.
const DEFAULT_ENDPOINTS: &[&str] =
    &["127.0.0.1:2379", "127.0.0.1:4001", "[::1]:2379", "localhost:2379"];

/// Reports an etcdctl that was refused at its default endpoint while the member listens only on a
/// network address.
fn wrong_default_endpoint(facts: &Facts) -> Option<FindingBuilder> {
    if facts.has_answers() || facts.has_logs() {
        return None;
    }
    let is_refused_here = |error: &&ClientError| {
        let text = error.text.raw();
        text.contains("refused") && DEFAULT_ENDPOINTS.iter().any(|place| text.contains(place))
    };
    let refused = facts
        .errors
        .iter()
        .find(is_refused_here)
        .filter(|_| facts.errors.iter().all(|error| is_refused_here(&error)))?;
    let (setup, url) = facts.setups.iter().find_map(|setup| {
        let urls = setup.value("listen-client-urls")?;
        let is_elsewhere = urls.split(',').all(|url| !is_local(address_of(url)));
        Some((setup, urls.split(',').next()?)).filter(|_| is_elsewhere)
    })?;
    let mut draft = FindingBuilder::new("asked-elsewhere", Evidence::of(refused.quote.clone()));
    draft
        .show(setup.quote("listen-client-urls").cloned().map(Evidence::of))
        .harms(Harm::Untold)
        .at_most(Severity::Warning);
    draft.value("asked-url", Untrusted::from(url).escaped());
    Some(draft)
}

/// Reports members that all try to join an existing cluster. There is none yet, or their data is
/// elsewhere.
fn all_joining(facts: &Facts) -> Option<FindingBuilder> {
    let seen: Vec<_> =
        facts.sightings(msg::START_NO_CLUSTER).filter(|(log, _)| log.member.is_some()).collect();
    let joins = |at: MemberIndex| {
        facts.flag_of(at, "initial-cluster-state").is_some_and(|state| state.raw() == "existing")
    };
    let are_all =
        facts.expected().all(|at| joins(at) && seen.iter().any(|(log, _)| log.member == Some(at)));
    let serves = facts
        .logs
        .iter()
        .flat_map(|log| log.log.sightings())
        .any(|s| s.message.class == Class::Serving);
    if !are_all || facts.expected().count() < 2 || serves {
        return None;
    }
    let mut draft = FindingBuilder::from_lines(
        "founding",
        seen.iter().map(|(log, sighting)| line_of(facts, log, &sighting.last)),
    )?;
    draft.for_members(facts.expected()).harms(Harm::All).value("founding", "yes");
    Some(draft)
}

/// Reports a member that has removed the others by `--force-new-cluster`, and still has the flag.
fn force_new_cluster_left_on(facts: &Facts) -> Option<FindingBuilder> {
    let ForcedMember { member, setting, removed } = facts.forced()?;
    let mut draft =
        setting_sources::finding(facts, member, "forced", (FORCE_NEW_CLUSTER, &setting));
    draft.show(removed.iter().map(|(log, _, mark)| line_of(facts, log, mark)));
    let gone: Vec<Untrusted> = removed
        .iter()
        .map(|(_, id, _)| {
            facts.member_of_id(id.raw()).map_or_else(|| (*id).clone(), |at| facts.key(at))
        })
        .collect();
    draft.harms(Harm::Slow).value("thrown", list(&gone));
    Some(draft)
}

/// Flags that take URLs, each of which needs its scheme (`types.NewURLs`,
/// `client/pkg/types/urls.go` of 2.0 to 3.7).
const URL_FLAGS: &[&str] = &[
    "listen-peer-urls",
    "listen-client-urls",
    "initial-advertise-peer-urls",
    "advertise-client-urls",
];

/// Reports a URL flag without a scheme on a member that was never seen running. This works without
/// the member's log.
fn without_scheme(
    facts: &Facts,
    at: MemberIndex,
    flags: &Known<EtcdFlags>,
) -> Option<FindingBuilder> {
    let member = facts.member(at)?;
    if member.runs.is_some()
        || facts.healthy_answer(at).is_some()
        || facts.takes_part(at)
        || flags.value.origin != Origin::Bare
    {
        return None;
    }
    let (name, value) = URL_FLAGS.iter().find_map(|name| {
        Some((name, flags.value.value(name).filter(|value| lacks_scheme(value.raw()))?))
    })?;
    let mut draft = FindingBuilder::new("schemeless", member_evidence(facts, at, &flags.quote));
    draft
        .for_members([at])
        .value("setting", format!("--{name}"))
        .value("set-to", with_scheme(facts, Some(at), name, value.raw()));
    Some(draft)
}

fn lacks_scheme(urls: &str) -> bool {
    urls.split(',').any(|url| !url.is_empty() && !url.contains("://"))
}

/// Formats the flag with full URLs, using `https` if the member has a matching certificate.
fn with_scheme(facts: &Facts, at: Option<MemberIndex>, name: &str, urls: &str) -> String {
    let certificate = if name.contains("peer") { "peer-cert-file" } else { "cert-file" };
    let has_tls = facts.flags_of(at).is_some_and(|flags| flags.value.value(certificate).is_some());
    let scheme = if has_tls { "https://" } else { "http://" };
    let whole =
        |url: &str| if lacks_scheme(url) { format!("{scheme}{url}") } else { url.to_owned() };
    let urls = urls.split(',').map(whole).collect::<Vec<_>>().join(",");
    format!("--{name}={}", Untrusted::from(urls.as_str()).escaped())
}

/// Adds the corrected flag to a finding about a URL without a scheme.
fn add_corrected_url(facts: &Facts, draft: &mut FindingBuilder) {
    let Some((urls, name)) = draft.lines().find_map(refused_url) else { return };
    let set_to = with_scheme(facts, draft.members.first().copied(), name, &urls);
    draft.value("setting", format!("--{name}")).value("set-to", set_to).reword_active("schemeless");
}

/// Parses the value and flag from `invalid value "10.0.0.1:2380" for flag -listen-peer-urls: …`, if
/// the URL has no scheme.
fn refused_url(line: &str) -> Option<(String, &'static str)> {
    let (value, rest) = line.split_once("invalid value ")?.1.split_once(" for flag -")?;
    let name = URL_FLAGS.iter().find(|name| rest.starts_with(**name))?;
    let value = value.trim_matches(['"', '\\']);
    lacks_scheme(value).then(|| (value.to_owned(), *name))
}
