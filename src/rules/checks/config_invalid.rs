//! `config.invalid`: what a line of a refused setting does not say: what the others have, and which files a private key and its certificate are.

mod flags;

use super::prelude::*;
use crate::{
    address::{is_loopback, mentions_loopback},
    facts::{ClientError, Forced, address_of, host_of, is_local},
    parse::{
        config::{
            cmdline::{EtcdFlags, Origin},
            setup::Setup,
        },
        tool_output::Listener,
    },
    words::ITEM,
};

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    let mut drafts = lines::CONFIG_INVALID.search(facts);
    complete(facts, &mut drafts);
    Ruling::of_logs(facts, drafts)
}

fn complete(facts: &Facts, drafts: &mut Vec<Draft>) {
    flags::refused_setting(facts, drafts);
    if drafts.is_empty() {
        drafts.extend(facts.flags.iter().find_map(|(at, flags)| without_scheme(facts, (*at)?, flags)));
    }
    if drafts.is_empty() {
        drafts.extend(
            unheard(facts)
                .or_else(|| zoneless(facts))
                .or_else(|| deaf(facts))
                .or_else(|| closed(facts))
                .or_else(|| founding(facts))
                .or_else(|| asked_elsewhere(facts)),
        );
    }
    drafts.extend(proxied(facts));
    drafts.extend(forced(facts).into_iter().chain(shared(facts)));
    for draft in drafts.iter_mut() {
        name_key_pair(facts, draft);
        tell_url(facts, draft);
        setups::tell_addresses(facts, draft);
    }
    setups::complete_refused(facts, drafts);
}

/// Members that tell their clients `localhost`, as a copied example does: clients on other hosts find no etcd there, and a health check asks its own host
/// as often as there are members.
fn shared(facts: &Facts) -> Option<Draft> {
    let (url, quote) = facts.shared_address()?;
    let mut draft = Draft::new("shared", Evidence::of(quote.clone()));
    draft.show(facts.of_whoever.iter().take(3).cloned().map(Evidence::of));
    draft.value("shared-url", url.escaped()).value("other-way", "").harms(Harm::None);
    // Where each was asked at an address of its own it is a matter for later.
    if facts.of_whoever.is_empty() || !facts.health.is_empty() {
        draft.at_most(Severity::Info);
    }
    Some(draft)
}

/// A member that ends because it takes itself for removed, though the cluster still lists it: something else answers in the place of its peers.
fn proxied(facts: &Facts) -> Option<Draft> {
    lines::MEMBER_REMOVED.search(facts).into_iter().find_map(|mut draft| {
        let at = draft.members.first().copied()?;
        let row = removals::row_all_the_same(facts, at).filter(|_| !draft.is_over())?;
        draft.reword("proxied").show([told_of(facts, at, row)]).value("proxied", "yes").value("other-way", "");
        Some(draft)
    })
}

/// A member that listens for clients at its own host alone, and tells them an address of the network: who asks there is refused.
fn unheard(facts: &Facts) -> Option<Draft> {
    let is_all_local = |urls: &Untrusted| urls.raw().split(',').all(|url| is_local(address_of(url)));
    facts.flags.iter().find_map(|(at, flags)| {
        // One that does not run is refused as well.
        let is_down =
            |at: &MemberAt| facts.halted(*at).is_some() || facts.member(*at).is_some_and(|member| member.stands_still.is_some());
        let at = (*at).filter(|at| !is_down(at))?;
        let heard = flags.value.value("listen-client-urls").filter(|urls| is_all_local(urls))?;
        flags.value.value("advertise-client-urls").filter(|urls| !is_all_local(urls))?;
        let refused = facts.answers_of(at).find(|answer| answer.health != Health::Healthy)?;
        let mut draft = Draft::new("unheard", told_of(facts, at, &flags.quote));
        draft.show([told_of(facts, at, &refused.quote)]).at([at]).harms(Harm::Slow);
        draft.value("heard", heard.escaped()).value("other-way", "");
        Some(draft)
    })
}

/// Whether nobody but the host itself reaches an address.
fn is_inside(url: &str) -> bool {
    is_loopback(address_of(url))
}

/// A member that tells the others an address of the network and listens for them at its own host alone, as every member does that is not told where to
/// listen. One that serves is reached all the same, such as by a proxy beside it.
fn deaf(facts: &Facts) -> Option<Draft> {
    const LISTENS: &str = "listening for peers on ";
    let serves = facts.logs.iter().flat_map(|log| log.log.sightings()).any(|seen| seen.message.class == Class::Serving);
    if serves || facts.has_answers() {
        return None;
    }
    let typed = facts.flags.iter().map(|(at, flags)| (*at, Setup::of(&flags.value, &flags.quote)));
    let told = facts.setups.iter().map(|setup| (setup.member, setup.told.clone())).chain(typed);
    told.into_iter().find_map(|(at, told)| {
        let advertised = told.0.get("initial-advertise-peer-urls").filter(|said| !said.what.raw().split(',').any(is_inside))?;
        told.value("initial-cluster").filter(|list| list.contains(','))?;
        let (url, quote) = match told.0.get("listen-peer-urls") {
            Some(said) => (said.what.raw().to_owned(), said.quote.clone()),
            None => {
                // The log of a few lines has all of its addresses: of more the first and the last are kept.
                let mut own = facts
                    .sightings(msg::LISTENING_PEERS)
                    .filter(|(log, seen)| seen.count <= 2 && (at.is_none() || log.member == at));
                let (_, seen) = own.next().filter(|_| own.next().is_none())?;
                let url = |mark: &Mark| mark.quote.excerpt().raw().split_once(LISTENS).map(|(_, url)| url.trim().to_owned());
                url(&seen.last).filter(|url| is_inside(url))?;
                (url(&seen.first)?, seen.first.quote.clone())
            }
        };
        if !url.split(',').all(is_inside) {
            return None;
        }
        let mut draft = Draft::new("deaf", told_of(facts, at, &quote));
        draft.show([told_of(facts, at, &advertised.quote)]).harms(Harm::Untold).at_most(Severity::Warning);
        draft.on(at, told.0.get("name").map(|said| &said.what));
        draft.value("deaf-url", Untrusted::from(url.as_str()).escaped()).value("other-way", "");
        Some(draft)
    })
}

/// Members that are to find each other at link-local addresses: without the name of an interface the kernel refuses to connect there (`invalid argument`).
fn zoneless(facts: &Facts) -> Option<Draft> {
    let is_zoneless = |url: &&str| {
        let host = host_of(address_of(url)).to_ascii_lowercase();
        host.starts_with("fe80:") && !host.contains('%')
    };
    let typed = facts.flags.iter().map(|(_, flags)| Setup::of(&flags.value, &flags.quote));
    let told = facts.setups.iter().map(|setup| setup.told.clone()).chain(typed);
    told.into_iter().filter(|_| !facts.is_served()).find_map(|told| {
        let said = told.0.get("initial-cluster")?;
        let mut urls = said.what.raw().split(',').filter_map(|entry| Some(entry.split_once('=')?.1)).filter(is_zoneless);
        let (first, _) = (urls.next()?, urls.next()?);
        let mut draft = Draft::new("link-local", Evidence::of(said.quote.clone()));
        draft.value("zoneless", Untrusted::from(host_of(address_of(first))).escaped()).value("other-way", "").harms(Harm::All);
        Some(draft)
    })
}

/// The same by who listens: etcd takes members at its own host alone, and another one is refused at an address of the network.
fn closed(facts: &Facts) -> Option<Draft> {
    const PORT: u16 = 2380;
    let at_port = || facts.listeners().filter(|(_, listener)| listener.port == PORT);
    let is_etcds = |listener: &Listener| listener.process.as_ref().is_some_and(|process| process.raw() == "etcd");
    let (shown, listener) = at_port().find(|(_, listener)| is_etcds(listener))?;
    if facts.has_answers() || !at_port().all(|(_, other)| is_inside(other.address.raw())) {
        return None;
    }
    // Another host has its own sockets.
    let is_there = |words: &str| shown.host.as_ref().is_none_or(|host| words.contains(host.raw()));
    let is_refused = |seen: &Sighting| {
        let words = seen.last.quote.excerpt().raw();
        seen.reasons.contains_key(&Reason::Refused) && words.contains(":2380: ") && is_there(words) && !mentions_loopback(words)
    };
    let (log, refused) = facts.logs.iter().find_map(|log| Some((log, log.log.sightings().find(|seen| is_refused(seen))?)))?;
    let mut draft = Draft::new("deaf", Evidence::of(shown.quote.clone()));
    draft.show([line_of(facts, log, &refused.last)]).harms(Harm::Untold).at_most(Severity::Warning);
    draft.value("deaf-url", listener.address.escaped()).value("other-way", "");
    Some(draft)
}

/// Where etcdctl asks if it is told nothing: the ports of both of its generations.
const DEFAULT_ENDPOINTS: &[&str] = &["127.0.0.1:2379", "127.0.0.1:4001", "[::1]:2379", "localhost:2379"];

/// A member that listens at an address of the network alone, and an etcdctl that was not told so. All that is known is that nobody listens where it asked.
fn asked_elsewhere(facts: &Facts) -> Option<Draft> {
    if facts.has_answers() || facts.has_logs() {
        return None;
    }
    let is_refused_here = |error: &&ClientError| {
        let text = error.text.raw();
        text.contains("refused") && DEFAULT_ENDPOINTS.iter().any(|place| text.contains(place))
    };
    let refused =
        facts.errors.iter().find(is_refused_here).filter(|_| facts.errors.iter().all(|error| is_refused_here(&error)))?;
    let (setup, url) = facts.setups.iter().find_map(|setup| {
        let urls = setup.value("listen-client-urls")?;
        let is_elsewhere = urls.split(',').all(|url| !is_local(address_of(url)));
        Some((setup, urls.split(',').next()?)).filter(|_| is_elsewhere)
    })?;
    let mut draft = Draft::new("asked-elsewhere", Evidence::of(refused.quote.clone()));
    draft.show(setup.quote("listen-client-urls").cloned().map(Evidence::of)).harms(Harm::Untold).at_most(Severity::Warning);
    draft.value("asked-url", Untrusted::from(url).escaped()).value("other-way", "");
    Some(draft)
}

/// Members that all look for a cluster to join: there is none yet, or their data is elsewhere.
fn founding(facts: &Facts) -> Option<Draft> {
    let seen: Vec<_> = facts.sightings(msg::START_NO_CLUSTER).filter(|(log, _)| log.member.is_some()).collect();
    let joins = |at: MemberAt| facts.flag_of(at, "initial-cluster-state").is_some_and(|state| state.raw() == "existing");
    let are_all = facts.expected().all(|at| joins(at) && seen.iter().any(|(log, _)| log.member == Some(at)));
    let serves = facts.logs.iter().flat_map(|log| log.log.sightings()).any(|s| s.message.class == Class::Serving);
    if !are_all || facts.expected().count() < 2 || serves {
        return None;
    }
    let mut draft = Draft::of("founding", seen.iter().map(|(log, sighting)| line_of(facts, log, &sighting.last)))?;
    draft.at(facts.expected()).harms(Harm::All).value("founding", "yes").value("other-way", "");
    Some(draft)
}

/// A flag for a rescue that was left in the settings: at each start etcd removes all other members from its data (`restartAsStandaloneNode`, `raft.go` of
/// 2.0 to 3.5; `bootstrap.go` from 3.6 on).
fn forced(facts: &Facts) -> Option<Draft> {
    let Forced { member, flags, removed } = facts.forced()?;
    let mut draft = Draft::new("forced-left", told_of(facts, member, &flags.quote));
    draft
        .show(removed.iter().map(|(log, _, mark)| line_of(facts, log, mark)))
        .at([member])
        .value("forced", "yes")
        .value("other-way", "");
    let gone: Vec<Untrusted> =
        removed.iter().map(|(_, id, _)| facts.member_of_id(id.raw()).map_or_else(|| (*id).clone(), |at| facts.key(at))).collect();
    if gone.is_empty() {
        draft.harms(Harm::None).at_most(Severity::Info);
    } else {
        draft.reword("forced").harms(Harm::Slow).value("thrown", list(&gone));
    }
    Some(draft)
}

/// Flags that take URLs, each of which needs its scheme (`types.NewURLs`, `client/pkg/types/urls.go` of 2.0 to 3.7).
const URLS: &[&str] = &["listen-peer-urls", "listen-client-urls", "initial-advertise-peer-urls", "advertise-client-urls"];

/// An address where etcd wants a URL, of a member that nobody has seen alive: its own log need not be there to say it.
fn without_scheme(facts: &Facts, at: MemberAt, flags: &Known<EtcdFlags>) -> Option<Draft> {
    let member = facts.member(at)?;
    if member.runs.is_some() || facts.healthy_answer(at).is_some() || facts.takes_part(at) || flags.value.origin != Origin::Bare {
        return None;
    }
    let (name, value) =
        URLS.iter().find_map(|name| Some((name, flags.value.value(name).filter(|value| lacks_scheme(value.raw()))?)))?;
    let mut draft = Draft::new("schemeless", told_of(facts, at, &flags.quote));
    draft.at([at]).value("setting", format!("--{name}")).value("set-to", with_scheme(facts, Some(at), name, value.raw()));
    Some(draft)
}

fn lacks_scheme(urls: &str) -> bool {
    urls.split(',').any(|url| !url.is_empty() && !url.contains("://"))
}

/// The flag with its addresses as URLs: with TLS where the member has a certificate for them.
fn with_scheme(facts: &Facts, at: Option<MemberAt>, name: &str, urls: &str) -> String {
    let certificate = if name.contains("peer") { "peer-cert-file" } else { "cert-file" };
    let has_tls = facts.flags_of(at).is_some_and(|flags| flags.value.value(certificate).is_some());
    let scheme = if has_tls { "https://" } else { "http://" };
    let whole = |url: &str| if lacks_scheme(url) { format!("{scheme}{url}") } else { url.to_owned() };
    let urls = urls.split(',').map(whole).collect::<Vec<_>>().join(",");
    format!("--{name}={}", Untrusted::from(urls.as_str()).escaped())
}

/// An address where etcd wants a URL: how it has to be written.
fn tell_url(facts: &Facts, draft: &mut Draft) {
    let Some((urls, name)) = draft.lines().find_map(refused_url) else { return };
    let set_to = with_scheme(facts, draft.members.first().copied(), name, &urls);
    draft.value("setting", format!("--{name}")).value("set-to", set_to).reword_active("schemeless");
}

/// Value and flag in `invalid value "10.0.0.1:2380" for flag -listen-peer-urls: …`, if its URL has no scheme.
fn refused_url(line: &str) -> Option<(String, &'static str)> {
    let (value, rest) = line.split_once("invalid value ")?.1.split_once(" for flag -")?;
    let name = URLS.iter().find(|name| rest.starts_with(**name))?;
    let value = value.trim_matches(['"', '\\']);
    lacks_scheme(value).then(|| (value.to_owned(), *name))
}

/// A private key that is not its certificate's: which files these are.
fn name_key_pair(facts: &Facts, draft: &mut Draft) {
    const MISMATCH: &str = "private key does not match public key";
    if !draft.lines().any(|line| line.contains(MISMATCH)) {
        return;
    }
    let at = draft.members.first().copied();
    let pairs = facts.key_pairs_of(at);
    let Some(first) = pairs.first() else { return };
    let word = |path: &Untrusted| path.escaped().to_string();
    draft.value("pair-cert", word(&first.cert)).value("pair-key", word(&first.key)).show([told_of(facts, at, &first.quote)]);
    let flags: Vec<String> = pairs.iter().flat_map(|pair| pair.flags).map(|flag| format!("--{flag}")).collect();
    draft.value("setting", flags.join(&ITEM.to_string())).reword_active("key");
    if let Some(second) = pairs.get(1) {
        draft.value("second-cert", word(&second.cert)).value("second-key", word(&second.key)).show([told_of(
            facts,
            at,
            &second.quote,
        )]);
    }
}
