//! Removes data that must never leave a site from every line: key names, values, passwords, tokens and private keys.

mod base64;
mod commands;
mod config;
mod cut;
mod detect;
mod echoed;
mod journal;
mod keys;
mod known;
mod masks;
mod names;
mod others;
mod pem;
mod pending;
mod secrets;
mod shape;
mod split;
mod tokens;

#[cfg(test)]
mod tests;

use std::{borrow::Cow, collections::BTreeMap, ops::Range, sync::LazyLock};

use aho_corasick::{AhoCorasick, AhoCorasickKind, Input, MatchKind};

pub(crate) use commands::COMMANDS;
pub(crate) use config::{Config, SETTINGS};
use cut::Cut;
pub use detect::recognise;
pub use masks::{Hide, MapError, Masks};
use pem::Open;
use pending::Pending;
use split::{Piece, Torn};

/// A redacted line is scanned again until nothing changes, at most this many times. Only contrived lines need more.
const MOST_LOOKS: usize = 8;

/// The kind of sensitive text that a trigger string may introduce.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Trigger {
    Key,
    KeyInUrl,
    KeyInPath,
    KeyInError,
    KeyInCause,
    KeysOfLease,
    KeyOfRole,
    KeySaid,
    KeyOfRegistry,
    KeyOfSecret,
    Refused,
    Value,
    Password,
    UserInfo,
    UserOption,
    BeforeHost,
    Short,
    Passphrase,
    Piped,
    Command,
    Variable,
    Named,
    Foreign,
    Token,
    Authorization,
    Bearer,
    JsonWebToken,
    AccessKey,
    CodeHost,
    Known,
    Webhook,
    K3s,
    Hash,
    CloudKey,
    Signature,
    Cookie,
    RegistryLogin,
    Discovery,
    PemBegin,
    PemEncoded,
    KeyData,
    ByteArray,
    UnknownVariable,
    Frame,
    Header,
    WrongValue,
    NoFlag,
    TokenType,
    Arguments,
    Ignored,
    UnknownKey,
    Audited,
}

/// The strings that each line is searched for, ignoring ASCII case. If two match at the same position, the earlier entry wins.
const TRIGGERS: &[(&str, Trigger)] = &[
    ("keys([", Trigger::KeysOfLease),
    ("permission of key ", Trigger::KeyOfRole),
    ("key \"", Trigger::KeySaid),
    ("key \\", Trigger::KeySaid),
    ("key /", Trigger::KeySaid),
    ("cannot get key ", Trigger::KeySaid),
    ("etcd key: ", Trigger::KeySaid),
    ("data from etcd: ", Trigger::KeySaid),
    ("/registry/", Trigger::KeyOfRegistry),
    ("/secrets/", Trigger::KeyOfSecret),
    ("invalid password for user ", Trigger::Refused),
    ("invalid password\"", Trigger::Refused),
    ("invalid password\\", Trigger::Refused),
    ("invalid authentication request to user ", Trigger::Refused),
    ("invalid authentication was requested", Trigger::Refused),
    ("cannot find a user for permission check", Trigger::Refused),
    ("invalid user name ", Trigger::Refused),
    ("key:", Trigger::Key),
    ("key\"", Trigger::Key),
    ("key\\", Trigger::Key),
    ("keys:", Trigger::Key),
    ("keys\"", Trigger::Key),
    ("keys\\", Trigger::Key),
    ("range_begin", Trigger::Key),
    ("range_end", Trigger::Key),
    ("rangeend", Trigger::Key),
    ("range-begin", Trigger::Key),
    ("range-end", Trigger::Key),
    ("/v2/keys", Trigger::KeyInUrl),
    ("path:\"", Trigger::KeyInPath),
    ("path:\\", Trigger::KeyInPath),
    ("path\"", Trigger::KeyInPath),
    ("path\\\"", Trigger::KeyInPath),
    ("not found (", Trigger::KeyInError),
    ("not a file (", Trigger::KeyInError),
    ("not a directory (", Trigger::KeyInError),
    ("already exists (", Trigger::KeyInError),
    ("not empty (", Trigger::KeyInError),
    ("compare failed (", Trigger::KeyInError),
    ("\"cause", Trigger::KeyInCause),
    ("value:", Trigger::Value),
    ("value\"", Trigger::Value),
    ("value\\", Trigger::Value),
    ("value=", Trigger::Value),
    ("val:", Trigger::Value),
    ("password", Trigger::Password),
    ("passwd", Trigger::Password),
    ("passphrase", Trigger::Password),
    ("secret", Trigger::Password),
    ("pwd", Trigger::Password),
    ("pass", Trigger::Named),
    ("phrase", Trigger::Named),
    ("credential", Trigger::Named),
    ("license", Trigger::Named),
    ("pw:", Trigger::Named),
    ("pw=", Trigger::Named),
    ("accesskey", Trigger::Named),
    ("access_key", Trigger::Named),
    ("access-key", Trigger::Named),
    ("encryption_key", Trigger::Named),
    ("encryption-key", Trigger::Named),
    ("encryptionkey", Trigger::Named),
    ("enc-key", Trigger::Named),
    ("enc_key", Trigger::Named),
    ("customer-key", Trigger::Named),
    ("customer_key", Trigger::Named),
    ("customerkey", Trigger::Named),
    ("_key=", Trigger::Named),
    ("_key,", Trigger::Named),
    ("\u{5bc6}\u{7801}", Trigger::Foreign),
    ("\u{53e3}\u{4ee4}", Trigger::Foreign),
    ("\u{43f}\u{430}\u{440}\u{43e}\u{43b}\u{44c}", Trigger::Foreign),
    ("\u{41f}\u{430}\u{440}\u{43e}\u{43b}\u{44c}", Trigger::Foreign),
    ("@", Trigger::BeforeHost),
    (" -p", Trigger::Short),
    ("\"-p\"", Trigger::Short),
    (" -k ", Trigger::Passphrase),
    ("echo ", Trigger::Piped),
    (" put ", Trigger::Command),
    (" set ", Trigger::Command),
    (" mk ", Trigger::Command),
    (" update ", Trigger::Command),
    (" get ", Trigger::Command),
    (" del ", Trigger::Command),
    (" rm ", Trigger::Command),
    (" ls ", Trigger::Command),
    (" watch ", Trigger::Command),
    (" lock ", Trigger::Command),
    (" elect ", Trigger::Command),
    (" nil}", Trigger::Variable),
    ("://discovery.", Trigger::Discovery),
    ("://", Trigger::UserInfo),
    ("--user", Trigger::UserOption),
    (" -u", Trigger::UserOption),
    ("\"-u", Trigger::UserOption),
    ("'-u", Trigger::UserOption),
    ("\0-u", Trigger::UserOption),
    ("etcdctl_user", Trigger::UserOption),
    ("user add ", Trigger::UserOption),
    ("login: ", Trigger::UserOption),
    ("token", Trigger::Token),
    ("apikey", Trigger::Token),
    ("api-key", Trigger::Token),
    ("api_key", Trigger::Token),
    ("authorization", Trigger::Authorization),
    ("bearer ", Trigger::Bearer),
    ("eyj", Trigger::JsonWebToken),
    ("akia", Trigger::AccessKey),
    ("ghp_", Trigger::CodeHost),
    ("gho_", Trigger::CodeHost),
    ("ghu_", Trigger::CodeHost),
    ("ghs_", Trigger::CodeHost),
    ("ghr_", Trigger::CodeHost),
    ("github_pat_", Trigger::CodeHost),
    ("asia", Trigger::AccessKey),
    ("hooks.slack.com/services/", Trigger::Webhook),
    ("k10", Trigger::K3s),
    ("$2a$", Trigger::Hash),
    ("$2b$", Trigger::Hash),
    ("$2y$", Trigger::Hash),
    ("$1$", Trigger::Hash),
    ("$5$", Trigger::Hash),
    ("$6$", Trigger::Hash),
    ("$y$", Trigger::Hash),
    ("$apr1$", Trigger::Hash),
    ("$argon2", Trigger::Hash),
    ("{ssha", Trigger::Hash),
    ("accountkey", Trigger::CloudKey),
    ("sharedaccesskey", Trigger::CloudKey),
    ("private_key_id", Trigger::CloudKey),
    ("&sig=", Trigger::Signature),
    ("?sig=", Trigger::Signature),
    ("x-amz-signature=", Trigger::Signature),
    ("cookie", Trigger::Cookie),
    ("auth\"", Trigger::RegistryLogin),
    ("auth\\\"", Trigger::RegistryLogin),
    ("discovery", Trigger::Discovery),
    ("-----begin ", Trigger::PemBegin),
    ("ls0tls1crudjti", Trigger::PemEncoded),
    ("key-data", Trigger::KeyData),
    ("\"message\":[", Trigger::ByteArray),
    ("unrecognized environment variable ", Trigger::UnknownVariable),
    ("environment-variable", Trigger::UnknownVariable),
    (" data=", Trigger::Frame),
    ("header field ", Trigger::Header),
    ("encoding header ", Trigger::Header),
    ("invalid boolean value ", Trigger::WrongValue),
    ("invalid value ", Trigger::WrongValue),
    ("' is not a valid flag", Trigger::NoFlag),
    ("unknown token type", Trigger::TokenType),
    ("args\"", Trigger::Arguments),
    ("args\\", Trigger::Arguments),
    (", ignoring: ", Trigger::Ignored),
    ("unknown key name '", Trigger::UnknownKey),
    ("unknown key '", Trigger::UnknownKey),
    ("unknown lvalue '", Trigger::UnknownKey),
    ("proctitle=", Trigger::Audited),
    (" cmd=", Trigger::Audited),
    ("type=1309 ", Trigger::Audited),
    ("execve ", Trigger::Audited),
];

/// The case-sensitive prefixes of well-known tokens. Each comes from the documentation of the service that issues them.
const KNOWN: &[&str] = &[
    "glpat-",
    "glrt-",
    "gldt-",
    "xoxb-",
    "xoxp-",
    "xoxa-",
    "xoxs-",
    "xapp-",
    "AIza",
    "ya29.",
    "GOCSPX-",
    "npm_",
    "pypi-AgE",
    "dckr_pat_",
    "hvs.",
    "hvb.",
    "dop_v1_",
    "sk_live_",
    "AGE-SECRET-KEY-1",
];

/// The matcher for all triggers. It is never `None` in practice: the patterns are few and constant.
static SEARCH: LazyLock<Option<AhoCorasick>> = LazyLock::new(|| {
    AhoCorasick::builder()
        .ascii_case_insensitive(true)
        .match_kind(MatchKind::LeftmostFirst)
        .kind(Some(AhoCorasickKind::DFA))
        .build(TRIGGERS.iter().map(|(word, _)| word).chain(KNOWN))
        .ok()
});

/// Redacts lines. One redactor serves a whole collection, so a key has the same pseudonym in all its files and a different one in any other collection.
#[derive(Debug)]
pub struct Redactor {
    salt: Vec<u8>,
    counts: BTreeMap<&'static str, u64>,
    open: Option<Open>,
    pending: Option<Pending>,
    torn: Torn,
}

impl Redactor {
    /// Creates a redactor. A pseudonym is the first ten hexadecimal digits of the SHA-256 of `salt` and the key name.
    pub fn new(salt: &[u8]) -> Self {
        Self { salt: salt.to_vec(), counts: BTreeMap::new(), open: None, pending: None, torn: Torn::default() }
    }

    /// Redacts a line given without its newline, and borrows it if nothing changes. All other bytes are preserved, and valid JSON stays valid. Redacting a line twice has no further effect.
    pub fn line<'a>(&mut self, line: &'a [u8]) -> Cow<'a, [u8]> {
        let Some(piece) = split::piece(line, !self.torn.is_empty()) else { return self.read(line, 0, None).0 };
        let (open, before) = (self.open, self.torn.before(&piece));
        let text = shape::part(line, piece.text.clone());
        let slashes = if piece.goes_on { split::slashes_at_end(text) } else { 0 };
        if before.is_none() && slashes == 0 {
            let (clean, _, last) = self.read(line, 0, piece.goes_on.then_some(piece.text.end));
            self.hold(&piece, line, piece.text.clone(), last, open, 0);
            return clean;
        }
        let before = before.unwrap_or_default();
        let header = shape::part(line, 0..piece.text.start);
        let own = [&b"\\".repeat(before.slashes), shape::part(text, 0..text.len() - slashes)].concat();
        let joined = [header, &before.text, &own, shape::rest(line, piece.text.end)].concat();
        let seam = header.len() + before.text.len();
        let end = seam + own.len();
        let (clean, seam, last) = self.read(&joined, seam, piece.goes_on.then_some(end));
        self.hold(&piece, &joined, header.len()..end, last, open, slashes);
        let header = self.read(header, 0, None).0;
        Cow::Owned([&*header, shape::rest(&clean, seam)].concat())
    }

    /// Saves the context that the next piece needs, if the line continues there.
    fn hold(
        &mut self,
        piece: &Piece<'_>,
        line: &[u8],
        text: Range<usize>,
        last: Option<Range<usize>>,
        open: Option<Open>,
        slashes: usize,
    ) {
        if piece.goes_on {
            let last = last.filter(|last| last.start >= text.start).map(|last| last.start - text.start..last.end - text.start);
            self.torn.keep(piece, shape::part(line, text), last, slashes);
            // An open PEM block or pending secret is detected again with the next piece.
            (self.open, self.pending) = (open, None);
        }
    }

    /// Redacts a line in which the current piece starts at `seam` and, if the line continues, ends at `torn`. Returns the redacted line, the start of the piece in it, and the last span removed.
    fn read<'a>(&mut self, line: &'a [u8], seam: usize, torn: Option<usize>) -> (Cow<'a, [u8]>, usize, Option<Range<usize>>) {
        let mut counts = std::mem::take(&mut self.counts);
        let mut cut = Cut::behind(line, seam, &mut counts);
        cut.torn = torn;
        let mut at = 0;
        if let Some(open) = self.open.take() {
            (at, self.open) = pem::within(&mut cut, open);
        }
        if let Some(pending) = self.pending.take() {
            at = pending::take(&mut cut, pending).max(at);
            self.pending = pending::still(line, pending);
        }
        if self.walk(&mut cut, at) {
            self.pending = pending::of(line);
        }
        let (last, mut seam) = (cut.last(), cut.seam());
        let mut redacted = cut.finish();
        // A redaction can reveal a secret that the previous pass missed.
        for _ in 0..MOST_LOOKS {
            let Cow::Owned(before) = &redacted else { break };
            let mut cut = Cut::behind(before, seam, &mut counts);
            self.walk(&mut cut, 0);
            seam = cut.seam();
            let Cow::Owned(after) = cut.finish() else { break };
            redacted = Cow::Owned(after);
        }
        for (kind, count) in counts {
            *self.counts.entry(kind).or_default() += count;
        }
        (redacted, seam, last)
    }

    /// Redacts a line starting at `from`. Returns whether it contains a name whose secret may follow on the next line.
    fn walk(&mut self, cut: &mut Cut<'_, '_>, from: usize) -> bool {
        let mut at = from;
        let mut names_a_secret = false;
        while let Some((trigger, found)) = next(cut.line, at) {
            names_a_secret |= matches!(trigger, Trigger::Password | Trigger::Token | Trigger::Named);
            let after = self.meet(cut, trigger, &found);
            // A trigger that matched nothing may overlap the start of another one.
            at = after.unwrap_or(0).max(found.start + 1);
        }
        commands::listed(cut);
        names_a_secret
    }

    /// Runs the handler for a trigger. Returns the offset to resume at, or `None` if the trigger was a false match.
    fn meet(&mut self, cut: &mut Cut<'_, '_>, trigger: Trigger, found: &Range<usize>) -> Option<usize> {
        let salt = &self.salt;
        match trigger {
            Trigger::Key => keys::field(cut, found, salt),
            Trigger::KeyInUrl => keys::of_url(cut, found, salt),
            Trigger::KeyInPath => keys::of_path(cut, found, salt),
            Trigger::KeyInError => keys::of_error(cut, found, salt),
            Trigger::KeyInCause => keys::of_cause(cut, found, salt),
            Trigger::KeysOfLease => keys::of_lease(cut, found, salt),
            Trigger::KeyOfRole => keys::of_role(cut, found, salt),
            Trigger::KeySaid => keys::said(cut, found, salt),
            Trigger::KeyOfRegistry => keys::of_registry(cut, found, salt),
            Trigger::KeyOfSecret => keys::of_secret(cut, found, salt),
            Trigger::Refused => others::refused(cut, found),
            Trigger::BeforeHost => tokens::before_host(cut, found),
            Trigger::Short => others::short(cut, found),
            Trigger::Passphrase => others::passphrase(cut, found),
            Trigger::Piped => others::piped(cut, found),
            Trigger::Command => keys::of_command(cut, found, salt),
            Trigger::Variable => others::variable(cut, found),
            Trigger::Named => others::named(cut, found),
            Trigger::Foreign => others::foreign(cut, found),
            Trigger::Value => secrets::value(cut, found),
            Trigger::Password => secrets::password(cut, found),
            Trigger::UserInfo => tokens::user_info(cut, found),
            Trigger::UserOption => tokens::user_option(cut, found),
            Trigger::Token => secrets::token(cut, found),
            Trigger::Authorization => secrets::authorization(cut, found),
            Trigger::Bearer => secrets::bearer(cut, found),
            Trigger::JsonWebToken => tokens::json_web_token(cut, found),
            Trigger::AccessKey => tokens::access_key(cut, found),
            Trigger::CodeHost => tokens::code_host(cut, found),
            Trigger::Known => KNOWN
                .iter()
                .find_map(|spelled| (spelled.len() == found.len()).then(|| known::token(cut, found, spelled.as_bytes()))?),
            Trigger::Webhook => known::webhook(cut, found),
            Trigger::K3s => known::k3s(cut, found),
            Trigger::Hash => known::hash(cut, found),
            Trigger::CloudKey => known::key(cut, found),
            Trigger::Signature => known::signature(cut, found),
            Trigger::Cookie => known::cookie(cut, found),
            Trigger::RegistryLogin => known::registry_login(cut, found),
            Trigger::Discovery => tokens::discovery(cut, found),
            Trigger::UnknownVariable => echoed::variable(cut, found),
            Trigger::Frame => echoed::frame(cut, found),
            Trigger::Header => echoed::header(cut, found),
            Trigger::WrongValue => echoed::wrong_value(cut, found),
            Trigger::NoFlag => echoed::no_flag(cut, found),
            Trigger::TokenType => echoed::token_type(cut, found),
            Trigger::Arguments => echoed::arguments(cut, found),
            Trigger::Ignored => echoed::ignored(cut, found),
            Trigger::UnknownKey => echoed::unknown_key(cut, found),
            Trigger::Audited => commands::audited(cut, found),
            Trigger::PemEncoded => pem::encoded(cut, found),
            Trigger::KeyData => pem::key_data(cut, found),
            Trigger::PemBegin => {
                let (after, open) = pem::begin(cut, found)?;
                self.open = open.or(self.open);
                Some(after)
            }
            Trigger::ByteArray => {
                let (bytes, span) = journal::bytes(cut.line, found.end)?;
                if let Cow::Owned(redacted) = self.read(&bytes, 0, None).0 {
                    cut.swap(span.clone(), journal::array(&redacted).as_bytes());
                }
                Some(span.end)
            }
        }
    }

    /// Resets the multi-line state, so that it does not carry over into the next file.
    pub fn begin(&mut self) {
        (self.open, self.pending, self.torn) = (None, None, Torn::default());
    }

    /// Returns and resets the number of redactions by kind: `password`, `token`, `private key`, `key name`, `value`, `user name`.
    pub fn take_counts(&mut self) -> BTreeMap<&'static str, u64> {
        std::mem::take(&mut self.counts)
    }
}

/// Finds the next trigger at or after `from`.
fn next(line: &[u8], from: usize) -> Option<(Trigger, Range<usize>)> {
    let found = SEARCH.as_ref()?.find(Input::new(line).range(from.min(line.len())..))?;
    let trigger = TRIGGERS.get(found.pattern().as_usize()).map_or(Trigger::Known, |(_, trigger)| *trigger);
    Some((trigger, found.range()))
}
