//! Names the key or certificate that etcd cannot load. Go's errors have no path.

use crate::{
    facts::KeyPair,
    rules::{checks::prelude::*, supervision::is_within},
    words::ITEM_SEPARATOR,
};

/// The errors of `tls.X509KeyPair` and `x509.ParseCertificate`, each with its sentence. The first
/// row that fits counts.
const ERRORS: [(&str, &str); 12] = [
    ("does not match public key", "key"),
    ("in certificate input", UNUSABLE_CERT),
    ("in key input", UNUSABLE_KEY),
    ("rather than a key", UNUSABLE_KEY),
    ("failed to parse private key", UNUSABLE_KEY),
    ("unknown private key type", UNUSABLE_KEY),
    ("x509: malformed", CERT_OR_AUTHORITY),
    ("x509: invalid", CERT_OR_AUTHORITY),
    ("x509: negative serial", CERT_OR_AUTHORITY),
    ("x509: trailing data", CERT_OR_AUTHORITY),
    ("x509: unsupported", CERT_OR_AUTHORITY),
    ("asn1: ", CERT_OR_AUTHORITY),
];

const UNUSABLE_KEY: &str = "unusable-key";
const UNUSABLE_CERT: &str = "unusable-cert";

/// The mark of errors that the CA file gives too.
const CERT_OR_AUTHORITY: &str = "or-authority";

fn kind_of(error: &str) -> Option<&'static str> {
    ERRORS.iter().find(|(words, _)| error.contains(words)).map(|(_, kind)| *kind)
}

/// Whether an error is about the content of a key or certificate.
pub(super) fn is_load_error(error: &str) -> bool {
    kind_of(error).is_some()
}

/// Adds the files, with their paths on the host, to a finding with such an error.
pub(super) fn name_files(facts: &Facts, draft: &mut FindingBuilder) {
    let Some(kind) = draft.lines().filter_map(kind_of).last() else { return };
    let at = draft.members.first().copied();
    let pairs = facts.key_pairs_of(at);
    draft.reword_active(if kind == CERT_OR_AUTHORITY { UNUSABLE_CERT } else { kind });
    draft.values.extend((kind == CERT_OR_AUTHORITY).then(|| (kind, String::new())));
    let names = [["pair-cert", "pair-key"], ["second-cert", "second-key"]];
    for (pair, [cert, key]) in pairs.iter().zip(names) {
        draft
            .value(cert, on_host(facts, at, &pair.cert))
            .value(key, on_host(facts, at, &pair.key))
            .show([member_evidence(facts, at, &pair.quote)]);
    }
    let mut flags: Vec<&str> = pairs.iter().flat_map(|pair| pair.flags).collect();
    if let ([pair], CERT_OR_AUTHORITY) = (pairs.as_slice(), kind)
        && let Some((flag, path)) = authority_of(facts, at, pair)
    {
        draft.value("pair-ca", on_host(facts, at, path));
        flags.push(flag);
    }
    let flags: Vec<String> = flags.iter().map(|flag| format!("--{flag}")).collect();
    if !flags.is_empty() {
        draft.value("setting", flags.join(&ITEM_SEPARATOR.to_string()));
    }
}

/// Returns the flag and the path of the CA file that etcd loads with a pair.
fn authority_of<'f>(
    facts: &'f Facts,
    at: Option<MemberIndex>,
    pair: &KeyPair,
) -> Option<(&'static str, &'f Untrusted)> {
    let is_of_peers = pair.flags.contains(&"peer-cert-file");
    let flag = if is_of_peers { "peer-trusted-ca-file" } else { "trusted-ca-file" };
    Some((flag, facts.instance(at?)?.next_start.value(flag)?))
}

/// Returns a path as the host sees it, if a volume of etcd's container holds it.
fn on_host(facts: &Facts, at: Option<MemberIndex>, path: &Untrusted) -> String {
    let outside = || {
        let volumes = facts.instance(at?)?.container()?.volumes.iter();
        let above = volumes.filter(|it| is_within(path.raw(), it.inside.raw()));
        let volume = above.max_by_key(|it| it.inside.raw().len())?;
        let rest = path.raw().strip_prefix(volume.inside.raw().trim_end_matches('/'))?;
        Some(format!("{}{rest}", volume.on_host.as_ref()?.raw().trim_end_matches('/')))
    };
    text::escape(outside().as_deref().unwrap_or(path.raw())).to_string()
}
