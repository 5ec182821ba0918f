//! Where a Prometheus is, and the credentials for it.

use std::{collections::BTreeMap, fmt::Write};

use crate::{collect::is_kubernetes_name, sort::StableSort};

const NO_ADDRESS: &str = "give --prometheus a URL like http://prometheus.example.com:9090, or with --kubectl a service like monitoring/prometheus-k8s:9090";

/// The paths below a Prometheus that people copy from a browser or a script.
const PAGES: [&str; 5] = ["/api/v1/query_range", "/api/v1/query", "/api/v1", "/graph", "/query"];

/// The way to a Prometheus.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Address {
    /// A URL without credentials, query or final slash.
    Url(String),
    /// A service of Kubernetes.
    Service(Service),
    /// Whichever service of Kubernetes has series of etcd. There may be none.
    AnyService,
}

/// A service of Kubernetes in front of a Prometheus.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Service {
    pub(super) namespace: String,
    /// The name and port: `prometheus-k8s:9090`.
    pub(super) name: String,
    /// The path below which Prometheus serves, or an empty string.
    pub(super) prefix: String,
}

/// The credentials for a Prometheus.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Credentials {
    /// The user name for basic authentication.
    pub user: Option<String>,
    /// The user's password, or without a user a bearer token.
    pub secret: Option<String>,
    /// Further headers of each request, as names and values.
    pub headers: Vec<(String, String)>,
    /// The user's variables for an HTTPS proxy, whose URL may hold a password.
    pub proxy: BTreeMap<String, String>,
}

impl std::fmt::Debug for Credentials {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Credentials")
    }
}

impl Credentials {
    /// Returns them as a configuration for curl's standard input, where no other user sees them.
    pub(super) fn curl_config(&self) -> String {
        let login = match (&self.user, self.secret.as_deref()) {
            (Some(user), secret) => {
                Some(("user", format!("{user}:{}", secret.unwrap_or_default())))
            }
            (None, token) => token.map(|it| ("header", format!("Authorization: Bearer {it}"))),
        };
        let headers = self.headers.iter().map(|(name, it)| ("header", format!("{name}: {it}")));
        let escaped = |c: char| matches!(c, '\\' | '"').then_some('\\').into_iter().chain([c]);
        let line = |(option, value): (&str, String)| {
            let value: String =
                value.chars().filter(|c| !c.is_control()).flat_map(escaped).collect();
            format!("{option} = \"{value}\"\n")
        };
        login.into_iter().chain(headers).map(line).collect()
    }

    /// Removes them from a text of the server, which may repeat the request in its errors.
    pub(super) fn removed_from(&self, text: &str) -> String {
        // A user name without a password is a token.
        let secret = self.secret.as_ref().or(self.user.as_ref()).filter(|it| !it.is_empty());
        // A server may repeat a header's token without the scheme before it.
        let in_headers = self.headers.iter().flat_map(|(_, value)| value.split_whitespace());
        let mut secrets: Vec<&str> = in_headers.chain(secret.map(String::as_str)).collect();
        if secrets.is_empty() {
            return text.to_owned();
        }
        // A short value may be part of a longer one.
        secrets.stable_sort_by_key(|secret| std::cmp::Reverse(secret.len()));
        let text = secrets.into_iter().fold(text.to_owned(), |text, secret| {
            text.replace(secret, "***").replace(&percent_encoded(secret), "***")
        });
        // Basic authentication sends the password in Base64.
        text.split_once("Basic ").map_or(text.clone(), |(start, _)| format!("{start}***"))
    }
}

impl Address {
    /// Parses a URL or `NAMESPACE/SERVICE:PORT`, each with an optional path.
    ///
    /// # Errors
    /// Fails with a message that does not repeat the text, which may hold a password.
    pub fn parse(text: &str) -> Result<(Self, Credentials), &'static str> {
        let text = text.trim();
        let Some((scheme, rest)) = text.split_once("://") else {
            return Ok((Self::Service(service(text).ok_or(NO_ADDRESS)?), Credentials::default()));
        };
        let (login, rest) = rest.rsplit_once('@').unwrap_or(("", rest));
        if login.contains(['/', '?', '#']) {
            return Err(
                "the URL of --prometheus is ambiguous: in a password, write / as %2F, ? as %3F and # as %23",
            );
        }
        let rest = rest.split(['?', '#']).next().unwrap_or_default().trim_end_matches('/');
        let rest = PAGES.iter().find_map(|page| rest.strip_suffix(page)).unwrap_or(rest);
        let scheme = scheme.to_ascii_lowercase();
        let is_http = matches!(scheme.as_str(), "http" | "https");
        if !is_http || !is_plain(rest) || !has_host(rest) {
            return Err(NO_ADDRESS);
        }
        let (user, password) = login.split_once(':').unwrap_or((login, ""));
        let given = |part: &str| (!part.is_empty()).then(|| percent_decoded(part));
        let credentials = Credentials {
            user: (!login.is_empty()).then(|| percent_decoded(user)),
            secret: given(password),
            ..Credentials::default()
        };
        Ok((Self::Url(format!("{scheme}://{rest}")), credentials))
    }
}

fn is_plain(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._~:/%[]+=,".contains(&byte))
}

/// Whether a URL without its scheme starts with a host and perhaps a port. Anything else behind a
/// colon may be a password whose `@HOST` was forgotten.
fn has_host(rest: &str) -> bool {
    let host = rest.split('/').next().unwrap_or_default();
    match host.rsplit_once(':').filter(|_| !host.ends_with(']')) {
        Some((name, port)) => !name.is_empty() && port.parse::<u16>().is_ok(),
        None => !host.is_empty(),
    }
}

fn service(text: &str) -> Option<Service> {
    let (namespace, rest) = text.trim_end_matches('/').split_once('/')?;
    let (name, prefix) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    let (service, port) = name.split_once(':')?;
    let is_valid = [namespace, service, port].into_iter().all(is_kubernetes_name)
        && is_plain(prefix)
        && !text.contains("..");
    is_valid.then(|| Service {
        namespace: namespace.into(),
        name: name.into(),
        prefix: prefix.into(),
    })
}

/// Returns a URL without credentials and query, which may hold secrets.
pub(super) fn without_secrets(url: &str) -> String {
    let url = url.split(['?', '#']).next().unwrap_or_default();
    let (scheme, rest) = url.split_once("://").unwrap_or(("", url));
    format!("{scheme}://{}", rest.rsplit('@').next().unwrap_or_default())
}

/// Whether credentials for `from` may go to `to`: it is the same server, or its usual HTTPS port.
pub(super) fn is_same_server(from: &str, to: &str) -> bool {
    let origin = |url: &str| {
        let origin = url.split('/').take(3).collect::<Vec<_>>().join("/").to_ascii_lowercase();
        let usual_port = if origin.starts_with("https:") { ":443" } else { ":80" };
        origin.strip_suffix(usual_port).unwrap_or(&origin).to_owned()
    };
    let (from, to) = (origin(from), origin(to));
    from == to || from.replacen("http://", "https://", 1) == to
}

pub(super) fn percent_encoded(text: &str) -> String {
    text.bytes().fold(String::new(), |mut encoded, byte| {
        if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
            encoded.push(byte.into());
        } else {
            let _ = write!(encoded, "%{byte:02X}");
        }
        encoded
    })
}

fn percent_decoded(text: &str) -> String {
    let mut parts = text.split('%');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        let digits = part.split_at_checked(2).filter(|(digits, _)| !digits.starts_with('+'));
        let byte = digits.and_then(|(hex, rest)| Some((u8::from_str_radix(hex, 16).ok()?, rest)));
        let (byte, rest) = byte.unwrap_or((b'%', part));
        bytes.push(byte);
        bytes.extend(rest.bytes());
    }
    String::from_utf8_lossy(&bytes).into_owned()
}
