//! Classifies the errors of Go and curl for a refused certificate, so that a report names one
//! reason.

/// The reason for which a certificate was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::rules) enum Refusal<'a> {
    /// The checking side does not trust the CA that signed it.
    Authority,
    /// It lacks a name or address, which the error may give.
    Name(Option<&'a str>),
    /// It is not issued for use by a server, or by a client.
    Usage,
    /// The other side refused it, and does not say why.
    Remote,
    /// Any other reason, in the words of the error.
    Other(&'a str),
}

/// The errors without a value: those of Go, then those of curl 7.29 to 8 with OpenSSL or NSS.
const ERRORS: &[(&str, Refusal<'static>)] = &[
    ("signed by unknown authority", Refusal::Authority),
    ("incompatible key usage", Refusal::Usage),
    ("relies on legacy Common Name", Refusal::Name(None)),
    ("bad certificate", Refusal::Remote),
    ("no alternative certificate subject name", Refusal::Name(None)),
    ("does not match target host", Refusal::Name(None)),
    ("requested domain name does not match", Refusal::Name(None)),
    ("unable to get local issuer", Refusal::Authority),
    ("issuer is not recognized", Refusal::Authority),
    ("self signed certificate", Refusal::Authority),
    ("self-signed certificate", Refusal::Authority),
    ("certificate purpose", Refusal::Usage),
    ("type not approved for application", Refusal::Usage),
];

/// Go's error for a signature with SHA-1 or MD5. It is appended to that for an unknown authority,
/// although the CA is trusted.
pub(in crate::rules) const WEAK_SIGNATURE: &str = "insecure algorithm";

/// The end of etcd's error for a name that its settings do not allow.
pub(in crate::rules) const NAME_NOT_ALLOWED: &str = " authentication failed";

/// The longest error of `crypto/x509` without names has about this many characters.
const MAX_ERROR_CHARS: usize = 120;

/// Returns the innermost TLS error of a line, unless it is only the other side's alert.
pub(in crate::rules) fn innermost(line: &str) -> Option<&str> {
    let starts = ["x509: ", "transport: certificate ", "tls: ", "open "];
    let start = starts.into_iter().find_map(|words| line.rfind(words))?;
    let rest = line.get(start..).filter(|_| !line.contains("remote error: "))?;
    let error = rest.split(['"', '\\', '(', ')']).next()?;
    let end = error.char_indices().nth(MAX_ERROR_CHARS).map_or(error.len(), |(at, _)| at);
    Some(error.get(..end)?.trim_end_matches([' ', ':', '.']))
}

/// Returns the reason in an error of `crypto/x509`, or of etcd's check of a peer's address
/// (`transport/listener_tls.go`, 3.2 to 3.7).
pub(in crate::rules) fn refusal(error: &str) -> Option<Refusal<'_>> {
    let behind = |words: &str| error.split_once(words).map(|(_, rest)| rest);
    let wanted = behind("certificate is valid for ")
        .map(|rest| rest.split_once(", not ").map_or("", |(_, rest)| rest))
        .or_else(|| behind("cannot validate certificate for "))
        .or_else(|| behind("but wanted to match "));
    if let Some(rest) = wanted {
        let end = rest.find([' ', '"', '\\', ')', ',']).unwrap_or(rest.len());
        return Some(Refusal::Name(rest.get(..end).filter(|name| is_host(name))));
    }
    if let Some((before, _)) = error.split_once(" does not match any of DNSNames") {
        let name = before.rsplit(' ').next().map(|name| name.trim_matches(['"', '\\']));
        return Some(Refusal::Name(name.filter(|name| is_host(name))));
    }
    let known = ERRORS.iter().find(|(words, _)| error.contains(words));
    match known {
        Some((_, refusal)) if !error.contains(WEAK_SIGNATURE) => Some(*refusal),
        _ => innermost(error).map(Refusal::Other),
    }
}

/// Whether a word is a whole name or address. A truncated one ends with an ellipsis.
fn is_host(word: &str) -> bool {
    !word.is_empty() && word.chars().all(|c| c.is_ascii_alphanumeric() || "-._:".contains(c))
}

#[test]
fn the_error_gives_the_reason_and_the_missing_name() {
    let missing = Some(Refusal::Name(Some("10.0.0.3")));
    for error in [
        r#"x509: certificate is valid for 10.0.0.1, 127.0.0.1, not 10.0.0.3"}"#,
        "x509: cannot validate certificate for 10.0.0.3 because it doesn't contain any IP SANs",
        r#"tls: \"10.0.0.3\" does not match any of DNSNames [\"db-1\"]"#,
    ] {
        assert_eq!(refusal(error), missing, "{error}");
    }
    assert_eq!(refusal("certificate is valid for db-1, not 10.0.…"), Some(Refusal::Name(None)));
    assert_eq!(refusal("x509: certificate signed by unknown authority"), Some(Refusal::Authority));
    let other = "x509: unhandled critical extension";
    assert_eq!(refusal(other), Some(Refusal::Other(other)));
}
