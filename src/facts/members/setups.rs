//! Each member's cluster configuration, merged from its log, its command line and the files on its
//! host.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    bundle::Quote,
    catalog::{MessageId, msg},
    facts::{Facts, MemberIndex, address_of, host_of},
    parse::config::setup::Setup,
    text::Untrusted,
};

/// The default cluster token (`embed.NewConfig`).
const DEFAULT_TOKEN: &str = "etcd-cluster";

/// The cluster configuration of one member.
#[derive(Clone, Debug)]
pub struct MemberSetup {
    /// The member's index, if known.
    pub member: Option<MemberIndex>,
    /// Its host.
    pub host: Option<Untrusted>,
    /// Whether the configuration comes from the member's log and was therefore actually used. Files
    /// may have changed since.
    pub is_logged: bool,
    /// The configured values.
    pub config: Setup,
}

impl MemberSetup {
    /// Merges the configurations of each member, preferring its log.
    pub(in crate::facts) fn join(all: impl Iterator<Item = Self>) -> Vec<Self> {
        let (logged, filed): (Vec<Self>, Vec<Self>) = all.partition(|setup| setup.is_logged);
        let mut joined: Vec<Self> = Vec::new();
        for setup in logged.into_iter().chain(filed) {
            match joined.iter_mut().find(|other| other.is_of_same(&setup)) {
                Some(other) => {
                    other.member = other.member.or(setup.member);
                    other.host = other.host.take().or(setup.host);
                    other.config = std::mem::take(&mut other.config).or(setup.config);
                }
                None => joined.push(setup),
            }
        }
        joined
    }

    /// Whether both configure the same member. Equal names on different hosts or addresses are
    /// different members.
    fn is_of_same(&self, other: &Self) -> bool {
        let differ = |a: Option<&str>, b: Option<&str>| a.zip(b).is_some_and(|(a, b)| a != b);
        let host = |setup: &Self| setup.host.as_ref().map(|host| host.raw().to_owned());
        let are_apart = differ(host(self).as_deref(), host(other).as_deref())
            || differ(self.config.value("name"), other.config.value("name"))
            || differ(
                self.config.value("initial-advertise-peer-urls"),
                other.config.value("initial-advertise-peer-urls"),
            );
        let is_known = |a: Option<&str>, b: Option<&str>| a.is_some() && a == b;
        let are_one = is_known(host(self).as_deref(), host(other).as_deref())
            || is_known(self.config.value("name"), other.config.value("name"))
            || self.member.is_some() && self.member == other.member;
        are_one && !are_apart
    }

    /// Returns the value of a flag, unless it contains a variable or template placeholder.
    pub fn value(&self, flag: &str) -> Option<&str> {
        self.config.value(flag).filter(|value| !value.contains(['$', '{', '<', '%']))
    }

    /// The line with a flag.
    pub fn quote(&self, flag: &str) -> Option<&Quote> {
        self.config.0.get(flag).map(|setting| &setting.quote)
    }

    /// Returns a display name: the host, otherwise the member name. If `is_twin` (two members share
    /// the name), the address is used instead of the name.
    pub fn display_name(&self, is_twin: bool) -> Option<Untrusted> {
        let place = || Some(host_of(address_of(self.advertised()?.into_iter().next()?)).into());
        let by_name = || self.value("name").map(Untrusted::from);
        self.host.clone().or_else(|| if is_twin { place() } else { None }).or_else(by_name)
    }

    /// Returns the names and URLs in `--initial-cluster`, from which etcd derives the member ids.
    pub fn cluster(&self) -> Option<BTreeMap<&str, BTreeSet<&str>>> {
        let mut members: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for (name, url) in
            self.value("initial-cluster")?.split(',').filter_map(|pair| pair.trim().split_once('='))
        {
            members.entry(name).or_default().insert(url);
        }
        Some(members).filter(|members| !members.is_empty())
    }

    /// Returns the advertised peer URLs.
    pub fn advertised(&self) -> Option<BTreeSet<&str>> {
        Some(self.value("initial-advertise-peer-urls")?.split(',').map(str::trim).collect())
    }

    /// Returns the cluster token, or `None` for a log that does not print it.
    pub fn token(&self) -> Option<&str> {
        let is_untold = !self.is_logged && self.quote("initial-cluster-token").is_none();
        self.value("initial-cluster-token").or_else(|| is_untold.then_some(DEFAULT_TOKEN))
    }

    /// Whether the member joins an existing cluster, in which case its `--initial-cluster` is
    /// longer than the others'.
    pub fn joins(&self) -> bool {
        self.value("initial-cluster-state") == Some("existing")
    }
}

/// A certificate and its private key, as configured for a member.
#[derive(Clone, Debug)]
pub struct KeyPair {
    /// The certificate's file.
    pub cert: Untrusted,
    /// The key's file.
    pub key: Untrusted,
    /// The flags that name them.
    pub flags: [&'static str; 2],
    /// The line.
    pub quote: Quote,
}

/// The flags for peers, and those for clients.
const PAIRS: [[&str; 2]; 2] = [["peer-cert-file", "peer-key-file"], ["cert-file", "key-file"]];

/// The messages that name a member's certificates, each logged just before the corresponding
/// listener opens.
const NAMED: [MessageId; 2] = [msg::IDENTITY_PEER_TLS, msg::IDENTITY_CLIENT_TLS];

impl Facts {
    /// Returns the key pair that a member (any member if `at` is `None`) last logged, or all its
    /// configured pairs if it logged none.
    pub fn key_pairs_of(&self, at: Option<MemberIndex>) -> Vec<KeyPair> {
        let is_wanted_member = |of: Option<MemberIndex>| at.is_none() || of == at;
        let own = self
            .logs
            .iter()
            .filter(|log| is_wanted_member(log.member))
            .flat_map(|log| log.log.sightings());
        let named = own.filter_map(|seen| {
            let (_, flags) = NAMED.iter().zip(PAIRS).find(|(id, _)| **id == seen.message.id)?;
            Some((&seen.last, flags))
        });
        let last = named.reduce(|a, b| if a.0.is_before(b.0) { b } else { a });
        if let Some(pair) = last.and_then(|(mark, flags)| KeyPair::read(&mark.quote, flags)) {
            return vec![pair];
        }
        let of_flags = self
            .flags
            .iter()
            .rev()
            .filter(|(of, _)| is_wanted_member(*of))
            .map(|(_, flags)| Setup::from_flags(&flags.value, &flags.quote));
        let configs = of_flags.chain(
            self.setups
                .iter()
                .filter(|setup| is_wanted_member(setup.member))
                .map(|setup| setup.config.clone()),
        );
        let pairs = configs.flat_map(|told| PAIRS.map(|flags| KeyPair::from_setup(&told, flags)));
        let mut found: Vec<KeyPair> = Vec::new();
        for pair in pairs.flatten() {
            if !found.iter().any(|known| (&known.cert, &known.key) == (&pair.cert, &pair.key)) {
                found.push(pair);
            }
        }
        found
    }
}

impl KeyPair {
    /// `cert = /a.crt, key = /a.key, …`, in text and in the field of a record.
    fn read(quote: &Quote, flags: [&'static str; 2]) -> Option<Self> {
        let file = |before: &str| {
            let (_, path) = quote.excerpt().raw().split_once(before)?;
            path.split([',', '"', ' '])
                .next()
                .filter(|path| path.starts_with('/'))
                .map(Untrusted::from)
        };
        Some(Self { cert: file("cert = ")?, key: file(", key = ")?, flags, quote: quote.clone() })
    }

    fn from_setup(config: &Setup, flags: [&'static str; 2]) -> Option<Self> {
        let [cert, key] = flags.map(|flag| config.0.get(flag));
        let (cert, key) = cert.zip(key)?;
        Some(Self {
            cert: cert.value.clone(),
            key: key.value.clone(),
            flags,
            quote: key.quote.clone(),
        })
    }
}
