//! Records the name and the settings that a member logs when it starts. A crash loop logs them
//! thousands of times, so they are overwritten in place.

use std::{collections::btree_map::Entry, time::Duration};

use super::{CurrentLine, Log, insert_bounded};
use crate::{
    bundle::Quote,
    catalog::{
        MessageId,
        messages::{Class, Message, MessageMatch},
        msg,
    },
    parse::{config::setup::Setup, duration::go_duration, etcdctl::Quoted},
    text::Untrusted,
};

/// Messages in which a member logs its own name.
const OWN_NAME_MESSAGES: &[MessageId] = &[msg::IDENTITY_NAME, msg::START_SERVER];
const PUBLISH_MESSAGES: &[MessageId] = &[msg::SERVING_PUBLISHED, msg::PUBLISH_FAILED];

/// Messages in which a member logs its settings.
pub(super) const SETTINGS: &[MessageId] = &[
    msg::IDENTITY_HEARTBEAT,
    msg::IDENTITY_ELECTION,
    msg::IDENTITY_INITIAL_CLUSTER,
    msg::IDENTITY_CLUSTER_TOLD,
    msg::IDENTITY_CLUSTER_TOKEN,
    msg::IDENTITY_CLUSTER_STATE,
    PEER_URLS,
];

/// The bootstrap settings as pairs of capture name and flag. zap logs them all on one line.
const SETUP: [(&str, &str); 8] = [
    ("name", "name"),
    ("initial-cluster", "initial-cluster"),
    ("told", "initial-cluster"),
    ("token", "initial-cluster-token"),
    ("joins", "initial-cluster-state"),
    ("advertised", "initial-advertise-peer-urls"),
    ("urls", "initial-advertise-peer-urls"),
    ("listens", "listen-peer-urls"),
];

/// The message with the advertised peer URLs.
const PEER_URLS: MessageId = msg::IDENTITY_ADVERTISE_PEER_URLS;

/// The settings that a member logs at startup.
#[derive(Clone, Debug, Default)]
pub struct Start {
    /// etcd's version.
    pub version: Option<Untrusted>,
    /// `--initial-cluster`.
    pub initial_cluster: Option<(Untrusted, Quote)>,
    /// The heartbeat interval.
    pub heartbeat: Option<(Duration, Quote)>,
    /// The election timeout.
    pub election: Option<(Duration, Quote)>,
    /// The bootstrap settings. A member that already has data prints none of them.
    pub setup: Setup,
}

impl Start {
    /// Fills in missing settings from `other`.
    pub(super) fn or(self, other: Self) -> Self {
        Self {
            version: self.version.or(other.version),
            initial_cluster: self.initial_cluster.or(other.initial_cluster),
            heartbeat: self.heartbeat.or(other.heartbeat),
            election: self.election.or(other.election),
            setup: self.setup.or(other.setup),
        }
    }

    /// Takes those settings of a line that are still missing.
    fn fill(&mut self, logged: &Logged<'_>, quote: &Quote) {
        if let Some(version) = logged.version {
            self.version.get_or_insert_with(|| version.into());
        }
        if let Some(list) = logged.initial_cluster {
            self.initial_cluster.get_or_insert_with(|| (list.into(), quote.clone()));
        }
        if let Some(interval) = logged.heartbeat {
            self.heartbeat.get_or_insert_with(|| (interval, quote.clone()));
        }
        if let Some(timeout) = logged.election {
            self.election.get_or_insert_with(|| (timeout, quote.clone()));
        }
        for (flag, value) in logged.flags() {
            self.setup.0.entry(flag).or_insert_with(|| setting(value, quote));
        }
    }

    /// Takes all settings of a line.
    fn overwrite(&mut self, logged: &Logged<'_>, quote: &Quote) {
        if let Some(version) = logged.version {
            self.version.get_or_insert_default().set(version);
        }
        overwrite(&mut self.initial_cluster, logged.initial_cluster.map(Untrusted::from), quote);
        overwrite(&mut self.heartbeat, logged.heartbeat, quote);
        overwrite(&mut self.election, logged.election, quote);
        for (flag, value) in logged.flags() {
            match self.setup.0.entry(flag) {
                Entry::Occupied(entry) => {
                    let known = entry.into_mut();
                    if known.value.raw() != value.trim_matches(['[', ']']).trim_matches('"') {
                        known.value = as_flag_value(value);
                    }
                    known.quote.set(quote);
                }
                Entry::Vacant(entry) => {
                    entry.insert(setting(value, quote));
                }
            }
        }
    }
}

fn overwrite<T>(place: &mut Option<(T, Quote)>, value: Option<T>, quote: &Quote) {
    let Some(value) = value else { return };
    if let Some((known, known_quote)) = place {
        *known = value;
        known_quote.set(quote);
    } else {
        *place = Some((value, quote.clone()));
    }
}

fn setting(value: &str, quote: &Quote) -> Quoted<Untrusted> {
    Quoted { value: as_flag_value(value), quote: quote.clone() }
}

/// Removes the brackets and quotation marks with which zap writes a list.
fn as_flag_value(value: &str) -> Untrusted {
    value.trim_matches(['[', ']']).replace('"', "").into()
}

/// The settings in one line.
#[derive(Default, PartialEq)]
struct Logged<'a> {
    version: Option<&'a str>,
    initial_cluster: Option<&'a str>,
    heartbeat: Option<Duration>,
    election: Option<Duration>,
    /// The values of [`SETUP`].
    setup: [Option<&'a str>; SETUP.len()],
}

impl<'a> Logged<'a> {
    fn of(says: &'a impl MessageMatch) -> Self {
        let Message { id, class, .. } = *says.message();
        let value = |name: &str| says.capture(name).filter(|value| !value.is_empty());
        let (heartbeat, election) = match id {
            msg::IDENTITY_HEARTBEAT => (duration(says, "interval"), None),
            msg::IDENTITY_ELECTION => (None, duration(says, "timeout")),
            msg::START_SERVER => (duration(says, "heartbeat"), duration(says, "election")),
            _ => (None, None),
        };
        let initial_cluster = value("initial-cluster");
        // A member that has data starts without an initial cluster.
        let is_founding = id != msg::START_SERVER || initial_cluster.is_some();
        let has_setup = is_founding && (SETTINGS.contains(&id) || OWN_NAME_MESSAGES.contains(&id));
        let setup = if has_setup { SETUP.map(|(name, _)| value(name)) } else { Default::default() };
        let version = says.capture("version").filter(|_| class == Class::Start);
        Self { version, initial_cluster, heartbeat, election, setup }
    }

    /// Yields the bootstrap flags with their values.
    fn flags(&self) -> impl Iterator<Item = (&'static str, &'a str)> {
        SETUP.iter().zip(&self.setup).filter_map(|((_, flag), value)| Some((*flag, (*value)?)))
    }
}

fn duration(says: &impl MessageMatch, name: &str) -> Option<Duration> {
    says.capture(name).and_then(go_duration).filter(|duration| !duration.is_zero())
}

/// Whether a message may hold the member's name, addresses or settings.
pub(super) fn provides_setup(message: &Message) -> bool {
    [OWN_NAME_MESSAGES, PUBLISH_MESSAGES, SETTINGS].iter().any(|ids| ids.contains(&message.id))
        || message.id == msg::HEARTBEAT_LATE
        || message.class == Class::Start
}

impl Log {
    /// Records the member's name, peer URLs and settings.
    pub(super) fn note_setup(&mut self, says: &impl MessageMatch, line: &dyn CurrentLine) {
        let id = says.message().id;
        if let Some(name) = own_name(says) {
            insert_bounded(&mut self.names, name);
        }
        if id == PEER_URLS
            && let Some(urls) = says.capture("urls")
        {
            urls.split(',').for_each(|url| insert_bounded(&mut self.peer_urls, url));
        }
        // A late heartbeat names the interval too; a line at the start is the better one to show.
        if id == msg::HEARTBEAT_LATE && self.start.heartbeat.is_none() {
            self.start.heartbeat = duration(says, "interval").map(|it| (it, line.mark().quote));
            return;
        }
        let logged = Logged::of(says);
        if logged != Logged::default() {
            let quote = line.mark().quote;
            self.first_start.fill(&logged, &quote);
            self.start.overwrite(&logged, &quote);
        }
    }
}

/// Returns the name that a member logs, or publishes: `{Name:db-1 ClientURLs:[…]}`.
fn own_name(says: &impl MessageMatch) -> Option<&str> {
    let id = says.message().id;
    if OWN_NAME_MESSAGES.contains(&id) {
        return says.capture("name");
    }
    let attributes = says.capture("attributes").filter(|_| PUBLISH_MESSAGES.contains(&id))?;
    let named = attributes.strip_prefix("{Name:")?;
    named.get(..memchr::memmem::find(named.as_bytes(), b" ClientURLs:")?)
}
