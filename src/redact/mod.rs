//! Removes data that must never leave a site from every line: key names, values, passwords, tokens
//! and private keys.

mod base64;
mod commands;
mod config;
mod content;
mod cut;
mod detect;
mod echoed;
mod figures;
mod journal;
mod json_strings;
mod keys;
mod known;
mod masks;
mod names;
mod others;
mod pem;
mod pending;
mod recording;
mod secrets;
mod shape;
mod split;
mod systemd;
mod tokens;
mod vars;
mod withheld;

#[cfg(test)]
mod tests;

use std::{borrow::Cow, collections::BTreeMap, ops::Range, sync::LazyLock};

use aho_corasick::{AhoCorasick, AhoCorasickKind, Input, MatchKind};

pub(crate) use commands::COMMANDS;
pub(crate) use config::{ConfigFilter, SETTINGS, is_setting};
pub use content::Content;
use cut::Cut;
pub use detect::detect_secret;
pub use figures::detect_secret_in_figure;
pub(crate) use figures::is_figures_file;
pub use masks::{Hide, MapError, Masks};
pub(crate) use masks::{is_in_vocabulary, vocabulary_lines};
use pem::OpenBlock;
use pending::Pending;
pub use recording::detect_secret_in_recording;
pub(crate) use recording::is_recording_file;
use split::{PartialLines, Piece};
pub(crate) use vars::{filter_vars, is_vars_file};
pub use withheld::Withheld;

/// A redacted line is scanned again until nothing changes, at most this many times. Only contrived
/// lines need more.
const MAX_RESCANS: usize = 8;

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
    KeyInMessage,
    KeyOfRegistry,
    KeyOfSecret,
    RefusedUser,
    Value,
    Password,
    UserInfo,
    UserOption,
    BeforeHost,
    ShortPasswordFlag,
    Passphrase,
    Piped,
    Command,
    Variable,
    SecretName,
    NonEnglishPassword,
    Token,
    Authorization,
    Bearer,
    JsonWebToken,
    AccessKey,
    GitHubToken,
    KnownTokenPrefix,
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
    InvalidFlag,
    TokenType,
    Arguments,
    Ignored,
    UnknownKey,
    InvalidAssignment,
    UnitMessage,
    Audited,
}

/// The strings that each line is searched for, ignoring ASCII case. If two match at the same
/// position, the earlier entry wins.
const TRIGGERS: &[(&str, Trigger)] = &[
    ("keys([", Trigger::KeysOfLease),
    ("permission of key ", Trigger::KeyOfRole),
    ("key \"", Trigger::KeyInMessage),
    ("key \\", Trigger::KeyInMessage),
    ("key /", Trigger::KeyInMessage),
    ("cannot get key ", Trigger::KeyInMessage),
    ("etcd key: ", Trigger::KeyInMessage),
    ("data from etcd: ", Trigger::KeyInMessage),
    ("/registry/", Trigger::KeyOfRegistry),
    ("/secrets/", Trigger::KeyOfSecret),
    ("invalid password for user ", Trigger::RefusedUser),
    ("invalid password\"", Trigger::RefusedUser),
    ("invalid password\\", Trigger::RefusedUser),
    ("invalid authentication request to user ", Trigger::RefusedUser),
    ("invalid authentication was requested", Trigger::RefusedUser),
    ("cannot find a user for permission check", Trigger::RefusedUser),
    ("invalid user name ", Trigger::RefusedUser),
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
    ("pass", Trigger::SecretName),
    ("phrase", Trigger::SecretName),
    ("credential", Trigger::SecretName),
    ("license", Trigger::SecretName),
    ("pw:", Trigger::SecretName),
    ("pw=", Trigger::SecretName),
    ("accesskey", Trigger::SecretName),
    ("access_key", Trigger::SecretName),
    ("access-key", Trigger::SecretName),
    ("encryption_key", Trigger::SecretName),
    ("encryption-key", Trigger::SecretName),
    ("encryptionkey", Trigger::SecretName),
    ("enc-key", Trigger::SecretName),
    ("enc_key", Trigger::SecretName),
    ("customer-key", Trigger::SecretName),
    ("customer_key", Trigger::SecretName),
    ("customerkey", Trigger::SecretName),
    ("_key=", Trigger::SecretName),
    ("_key,", Trigger::SecretName),
    ("\u{5bc6}\u{7801}", Trigger::NonEnglishPassword),
    ("\u{53e3}\u{4ee4}", Trigger::NonEnglishPassword),
    ("\u{43f}\u{430}\u{440}\u{43e}\u{43b}\u{44c}", Trigger::NonEnglishPassword),
    ("\u{41f}\u{430}\u{440}\u{43e}\u{43b}\u{44c}", Trigger::NonEnglishPassword),
    ("@", Trigger::BeforeHost),
    (" -p", Trigger::ShortPasswordFlag),
    ("\"-p\"", Trigger::ShortPasswordFlag),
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
    ("ghp_", Trigger::GitHubToken),
    ("gho_", Trigger::GitHubToken),
    ("ghu_", Trigger::GitHubToken),
    ("ghs_", Trigger::GitHubToken),
    ("ghr_", Trigger::GitHubToken),
    ("github_pat_", Trigger::GitHubToken),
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
    ("' is not a valid flag", Trigger::InvalidFlag),
    ("unknown token type", Trigger::TokenType),
    ("args\"", Trigger::Arguments),
    ("args\\", Trigger::Arguments),
    (", ignoring: ", Trigger::Ignored),
    ("unknown key name '", Trigger::UnknownKey),
    ("unknown key '", Trigger::UnknownKey),
    ("unknown lvalue '", Trigger::UnknownKey),
    ("invalid environment assignment '", Trigger::InvalidAssignment),
    ("/systemd/", Trigger::UnitMessage),
    ("proctitle=", Trigger::Audited),
    (" cmd=", Trigger::Audited),
    ("type=1309 ", Trigger::Audited),
    ("execve ", Trigger::Audited),
];

/// The case-sensitive prefixes of well-known tokens. Each comes from the documentation of the
/// service that issues them.
const TOKEN_PREFIXES: &[&str] = &[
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
        .build(TRIGGERS.iter().map(|(word, _)| word).chain(TOKEN_PREFIXES))
        .ok()
});

/// Redacts lines. One redactor serves a whole collection, so a key has the same pseudonym in all
/// its files and a different one in any other collection.
#[derive(Debug)]
pub struct Redactor {
    salt: Vec<u8>,
    counts: BTreeMap<&'static str, u64>,
    open_pem: Option<OpenBlock>,
    pending: Option<Pending>,
    partial_lines: PartialLines,
    withheld: withheld::Search,
}

impl Redactor {
    /// Creates a redactor. A pseudonym is the first ten hexadecimal digits of the SHA-256 of `salt`
    /// and the key name.
    pub fn new(salt: &[u8]) -> Self {
        Self {
            salt: salt.to_vec(),
            counts: BTreeMap::new(),
            open_pem: None,
            pending: None,
            partial_lines: PartialLines::default(),
            withheld: withheld::Search::default(),
        }
    }

    /// Returns a redactor for another text, which gives the same pseudonyms and withholds the same
    /// texts.
    pub fn with_same_salt(&self) -> Self {
        Self { withheld: self.withheld.clone(), ..Self::new(&self.salt) }
    }

    /// Redacts a line given without its newline, and borrows it if nothing changes. All other bytes
    /// are preserved, and valid JSON stays valid. Redacting a line twice has no further effect.
    pub fn line<'a>(&mut self, line: &'a [u8]) -> Cow<'a, [u8]> {
        let Some(piece) = split::piece(line, !self.partial_lines.is_empty()) else {
            return self.redact_joined(line, 0, None).0;
        };
        let (open, before) = (self.open_pem, self.partial_lines.take_carryover(&piece));
        let text = shape::part(line, piece.text.clone());
        let slashes = if piece.continues { split::slashes_at_end(text) } else { 0 };
        if before.is_none() && slashes == 0 {
            let (clean, _, last) =
                self.redact_joined(line, 0, piece.continues.then_some(piece.text.end));
            self.hold(&piece, line, piece.text.clone(), last, open, 0);
            return clean;
        }
        let before = before.unwrap_or_default();
        let header = shape::part(line, 0..piece.text.start);
        let own =
            [&b"\\".repeat(before.slashes), shape::part(text, 0..text.len() - slashes)].concat();
        let joined = [header, &before.text, &own, shape::rest(line, piece.text.end)].concat();
        let seam = header.len() + before.text.len();
        let end = seam + own.len();
        let (clean, seam, last) = self.redact_joined(&joined, seam, piece.continues.then_some(end));
        self.hold(&piece, &joined, header.len()..end, last, open, slashes);
        let header = self.redact_joined(header, 0, None).0;
        Cow::Owned([&*header, shape::rest(&clean, seam)].concat())
    }

    /// Saves the context that the next piece needs, if the line continues there.
    fn hold(
        &mut self,
        piece: &Piece<'_>,
        line: &[u8],
        text: Range<usize>,
        last: Option<Range<usize>>,
        open: Option<OpenBlock>,
        slashes: usize,
    ) {
        if piece.continues {
            let last = last
                .filter(|last| last.start >= text.start)
                .map(|last| last.start - text.start..last.end - text.start);
            self.partial_lines.keep(piece, shape::part(line, text), last, slashes);
            // An open PEM block or pending secret is detected again with the next piece.
            (self.open_pem, self.pending) = (open, None);
        }
    }

    /// Redacts a line in which the current piece starts at `seam` and, if the line continues, ends
    /// at `torn`. Returns the redacted line, the start of the piece in it, and the last span
    /// removed.
    fn redact_joined<'a>(
        &mut self,
        line: &'a [u8],
        seam: usize,
        piece_end: Option<usize>,
    ) -> (Cow<'a, [u8]>, usize, Option<Range<usize>>) {
        let mut counts = std::mem::take(&mut self.counts);
        let mut cut = Cut::with_context(line, seam, &mut counts);
        cut.split_at = piece_end;
        let mut at = 0;
        if let Some(open) = self.open_pem.take() {
            (at, self.open_pem) = pem::within(&mut cut, open);
        }
        if let Some(pending) = self.pending.take() {
            at = pending::take(&mut cut, pending).max(at);
            self.pending = pending::continued(line, pending);
        }
        if self.scan(&mut cut, at) {
            self.pending = pending::expected_after(line);
        }
        let (last, mut seam) = (cut.last(), cut.seam());
        let mut redacted = cut.finish();
        // A redaction can reveal a secret that the previous pass missed.
        for _ in 0..MAX_RESCANS {
            let Cow::Owned(before) = &redacted else { break };
            let mut cut = Cut::with_context(before, seam, &mut counts);
            self.scan(&mut cut, 0);
            seam = cut.seam();
            let Cow::Owned(after) = cut.finish() else { break };
            redacted = Cow::Owned(after);
        }
        for (kind, count) in counts {
            *self.counts.entry(kind).or_default() += count;
        }
        (redacted, seam, last)
    }

    /// Redacts a line starting at `from`. Returns whether it contains a name whose secret may
    /// follow on the next line.
    fn scan(&mut self, cut: &mut Cut<'_, '_>, from: usize) -> bool {
        let mut at = from;
        let mut names_a_secret = false;
        while let Some((trigger, found)) = next_trigger(cut.line, at) {
            names_a_secret |= matches!(
                trigger,
                Trigger::Password
                    | Trigger::Token
                    | Trigger::SecretName
                    | Trigger::InvalidAssignment
            );
            let after = self.handle_trigger(cut, trigger, &found);
            // A trigger that matched nothing may overlap the start of another one.
            at = after.unwrap_or(0).max(found.start + 1);
        }
        commands::file_listing(cut);
        names_a_secret
    }

    /// Runs the handler for a trigger. Returns the offset to resume at, or `None` if the trigger
    /// was a false match.
    fn handle_trigger(
        &mut self,
        cut: &mut Cut<'_, '_>,
        trigger: Trigger,
        found: &Range<usize>,
    ) -> Option<usize> {
        let salt = &self.salt;
        match trigger {
            Trigger::Key => keys::field(cut, found, salt),
            Trigger::KeyInUrl => keys::in_v2_url(cut, found, salt),
            Trigger::KeyInPath => keys::in_v2_path(cut, found, salt),
            Trigger::KeyInError => keys::in_v2_error(cut, found, salt),
            Trigger::KeyInCause => keys::in_v2_cause(cut, found, salt),
            Trigger::KeysOfLease => keys::in_lease(cut, found, salt),
            Trigger::KeyOfRole => keys::in_role_permission(cut, found, salt),
            Trigger::KeyInMessage => keys::in_message(cut, found, salt),
            Trigger::KeyOfRegistry => keys::in_registry_path(cut, found, salt),
            Trigger::KeyOfSecret => keys::in_secret_url(cut, found, salt),
            Trigger::RefusedUser => others::refused_user(cut, found),
            Trigger::BeforeHost => tokens::before_host(cut, found),
            Trigger::ShortPasswordFlag => others::short_password_flag(cut, found),
            Trigger::Passphrase => others::passphrase(cut, found),
            Trigger::Piped => others::piped(cut, found),
            Trigger::Command => keys::in_command(cut, found, salt),
            Trigger::Variable => others::variable(cut, found),
            Trigger::SecretName => others::named_setting(cut, found),
            Trigger::NonEnglishPassword => others::non_english_password(cut, found),
            Trigger::Value => secrets::value(cut, found),
            Trigger::Password => secrets::password(cut, found),
            Trigger::UserInfo => tokens::user_info(cut, found),
            Trigger::UserOption => tokens::user_option(cut, found),
            Trigger::Token => secrets::token(cut, found),
            Trigger::Authorization => secrets::authorization(cut, found),
            Trigger::Bearer => secrets::bearer(cut, found),
            Trigger::JsonWebToken => tokens::json_web_token(cut, found),
            Trigger::AccessKey => tokens::access_key(cut, found),
            Trigger::GitHubToken => tokens::github_token(cut, found),
            Trigger::KnownTokenPrefix => TOKEN_PREFIXES.iter().find_map(|spelled| {
                (spelled.len() == found.len())
                    .then(|| known::token(cut, found, spelled.as_bytes()))?
            }),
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
            Trigger::InvalidFlag => echoed::invalid_flag(cut, found),
            Trigger::TokenType => echoed::token_type(cut, found),
            Trigger::Arguments => echoed::arguments(cut, found),
            Trigger::Ignored => echoed::ignored(cut, found),
            Trigger::UnknownKey => echoed::unknown_key(cut, found),
            Trigger::InvalidAssignment => systemd::assignment(cut, found),
            Trigger::UnitMessage => systemd::unit_message(cut, found),
            Trigger::Audited => commands::audit_record(cut, found),
            Trigger::PemEncoded => pem::encoded(cut, found),
            Trigger::KeyData => pem::key_data(cut, found),
            Trigger::PemBegin => {
                let (after, open) = pem::begin(cut, found)?;
                self.open_pem = open.or(self.open_pem);
                Some(after)
            }
            Trigger::ByteArray => {
                let (bytes, span) = journal::bytes(cut.line, found.end)?;
                if let Cow::Owned(redacted) = self.redact_joined(&bytes, 0, None).0 {
                    cut.swap(span.clone(), journal::array(&redacted).as_bytes());
                }
                Some(span.end)
            }
        }
    }

    /// Resets the multi-line state, so that it does not carry over into the next file.
    pub fn start_file(&mut self) {
        (self.open_pem, self.pending, self.partial_lines) = (None, None, PartialLines::default());
    }

    /// Returns and resets the number of redactions by kind: `password`, `token`, `private key`,
    /// `key name`, `value`, `user name`.
    pub fn take_counts(&mut self) -> BTreeMap<&'static str, u64> {
        std::mem::take(&mut self.counts)
    }
}

/// Finds the next trigger at or after `from`.
fn next_trigger(line: &[u8], from: usize) -> Option<(Trigger, Range<usize>)> {
    let found = SEARCH.as_ref()?.find(Input::new(line).range(from.min(line.len())..))?;
    let trigger = TRIGGERS
        .get(found.pattern().as_usize())
        .map_or(Trigger::KnownTokenPrefix, |(_, trigger)| *trigger);
    Some((trigger, found.range()))
}
