//! Classifies why a connection or request failed, from the Go network, TLS and etcd errors that
//! many messages include.

use std::sync::LazyLock;

use crate::automaton::Automaton;

/// The reason why a connection or request failed. Unrecognized errors have no reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Reason {
    /// Nothing is listening on the port, or a firewall sent a reset.
    Refused,
    /// Connecting timed out. A stopped process does not cause this, because its kernel still
    /// accepts the connection.
    DialTimeout,
    /// An established connection timed out.
    SilentTimeout,
    /// There is no route to the host, or a firewall rejects the packets.
    NoRoute,
    /// A name could not be looked up.
    NameUnresolved,
    /// DNS has no record for this pod. Kubernetes publishes the name of a StatefulSet pod only
    /// while the pod exists and is ready.
    PodAbsent,
    /// A certificate has expired. The error includes the expiry time.
    CertExpired,
    /// A certificate is not valid yet. The error includes the start of its validity.
    CertNotYetValid,
    /// A certificate is expired or not valid yet; the error does not specify which.
    CertOutsideTime,
    /// A certificate's authority is not known.
    CertAuthority,
    /// A certificate is refused for another reason: its names, its usage, or there is none.
    CertRefused,
    /// The member's own settings prevent TLS: its key does not match its certificate, or it
    /// requires other peer names.
    CertUnfit,
    /// The remote side rejects the certificate and logs the reason only in its own log.
    CertEcho,
    /// The remote side rejects the certificate as expired, or as not valid yet by its own clock.
    CertEchoOutsideTime,
    /// The two sides have no TLS version in common.
    TlsVersions,
    /// The two sides have no cipher suite in common.
    TlsCiphers,
    /// One side uses TLS and the other does not.
    Plaintext,
    /// An HTTP proxy set in the environment rejects the connection or is unreachable.
    Proxied,
    /// Data was corrupted in transit.
    Altered,
    /// Authentication or authorization failed: no user name, an invalid token, or no permission.
    AuthRefused,
    /// A request exceeded the size limit, or a transaction had too many operations.
    RequestTooLarge,
    /// A response exceeded gRPC's size limit.
    AnswerTooLarge,
    /// The requested revision has been compacted.
    Compacted,
}

impl Reason {
    /// Whether a request failed on TLS or on its login, which the client's own settings can cause.
    pub fn is_of_credentials(self) -> bool {
        matches!(
            self,
            Self::CertExpired
                | Self::CertNotYetValid
                | Self::CertOutsideTime
                | Self::CertAuthority
                | Self::CertRefused
                | Self::CertUnfit
                | Self::CertEcho
                | Self::CertEchoOutsideTime
                | Self::TlsVersions
                | Self::TlsCiphers
                | Self::Plaintext
                | Self::AuthRefused
        )
    }
}

/// Decoder errors for corrupted bytes, from the TLS checksum, protocol buffers, HTTP chunking, and
/// etcd's framing (rafthttp of 3.0 to 3.7).
const ALTERED: &[&str] = &[
    "bad record MAC",
    "proto: illegal wireType",
    "proto: wrong wireType",
    "proto: illegal tag",
    "proto: integer overflow",
    "proto: negative length",
    "in msgappv2 stream",
    "rafthttp: error limit exceeded",
    "malformed chunked encoding",
    "invalid byte in chunk length",
];

/// Proxy errors of gRPC (`proxy.go`), two generations of Go's `net/http`, and curl. The proxy's own
/// response may follow and can contain any text.
const PROXIED: &[&str] = &[
    "failed to do connect handshake",
    "proxyconnect tcp",
    "error connecting to proxy",
    "from proxy after CONNECT",
    "CONNECT tunnel failed",
];

/// HTTP status texts with which proxies, including squid, reject a connection. Go's `net/http`
/// reports only these: `Get "https://…": Forbidden`.
const PROXY_REJECTIONS: &[&str] = &[
    "Forbidden",
    "Proxy Authentication Required",
    "Bad Gateway",
    "Service Unavailable",
    "Gateway Timeout",
    "Gateway Time-out",
];

/// Errors of a member's own settings. Go reloads the key pair for each connection (`X509KeyPair`),
/// and etcd checks the allowed names (`transport/listener.go`, 3.3 to 3.7).
const UNFIT: &[&str] = &[
    "private key does not match public key",
    "private key type does not match public key",
    "tls: failed to find any PEM data",
    "tls: failed to parse private key",
    "tls: found a certificate rather than a key",
    ".crt: no such file",
    ".key: no such file",
    ".pem: no such file",
    "client certificate authentication failed",
    "CommonName authentication failed",
];

/// Refusals of a certificate that do not come from `crypto/x509`.
const REFUSED: &[&str] = &[
    "transport: certificate serial ",
    "tls: invalid signature by the ",
    "certificate contains an unsupported ",
    "certificate containing RSA key larger",
    "certificate purpose",
];

/// All phrases that [`reason_of`] tests, apart from those in the lists above. Most errors
/// contain only one or two, so one pass searches for all.
const PHRASES: &[&str] = &[
    "no cipher suite supported by both",
    "too many open files",
    "remote error:",
    "certificate",
    "expired certificate",
    "alert bad certificate",
    "alert unknown ca",
    "alert certificate ",
    "alert certificate expired",
    "unknown authority",
    "tls: bad cert",
    "certificate has expired or is not yet valid",
    " is after ",
    " is before ",
    "certificate has expired",
    "certificate is not yet valid",
    "certificate is not valid yet",
    "does not match any of DNSNames",
    ".arpa",
    "server misbehaving",
    "i/o timeout",
    "certificate signed by unknown",
    "unable to get local issuer certificate",
    "self signed certificate",
    "self-signed certificate",
    "x509: ",
    "provide a certificate",
    "no alternative certificate subject name",
    "client offered only unsupported versions",
    "client offered an unsupported, maximum protocol version",
    "server selected unsupported protocol version",
    "protocol version not supported",
    "alert protocol version",
    "does not look like a TLS handshake",
    "server gave HTTP response to HTTPS client",
    "malformed HTTP response \"\\x15",
    "malformed HTTP response \\\"\\x15",
    "record received with length 20527",
    "\\x16\\x03",
    "HTTP request to an HTTPS server",
    "SSL routines",
    "wrong version number",
    "lookup ",
    "no such host",
    "could not be resolved",
    "Temporary failure",
    ":53",
    "no route to host",
    "network is unreachable",
    "host is down",
    "connect: invalid argument",
    "connect: permission denied",
    "connect: operation not permitted",
    "connection timed out",
    "dial tcp",
    "connection ref",
    "Connection refused",
    "message larger than max (",
    " vs. 2147483647)",
    " vs. 4194304)",
    "request is too large",
    "too many operations in txn request",
    "required revision has been compacted",
    "auth: ",
    "invalid auth token",
    "etcdserver: permission denied",
    "user name is empty",
];

fn phrases() -> impl Iterator<Item = &'static str> {
    PHRASES.iter().chain(ALTERED).chain(PROXIED).chain(UNFIT).chain(REFUSED).copied()
}

/// Searches for all phrases at once.
static PHRASE_MATCHER: LazyLock<Automaton> = LazyLock::new(|| Automaton::new(phrases()));

/// Whether a proxy rejected the connection: the error is its status text, alone or after the failed
/// request.
fn is_proxy_rejection(error: &str) -> bool {
    let error = error.trim_end_matches([')', '"', '\\']);
    let Some(asked) = PROXY_REJECTIONS.iter().find_map(|status| error.strip_suffix(status)) else {
        return false;
    };
    // squid uses its own title for this error.
    if asked.is_empty() || asked == "Tunnel or SSL " {
        return true;
    }
    let mut words = asked.strip_suffix(": ").unwrap_or_default().rsplit(' ');
    words.next().is_some_and(|url| url.contains("://"))
        && words.next().is_some_and(|verb| ["Get", "Post", "Put"].contains(&verb))
}

/// Returns the text after `x509: ` if it could be a truncated form of the certificate validity
/// error.
fn truncated_validity_error(error: &str) -> Option<&str> {
    const TIME: &str = "certificate has expired or is not yet valid";
    let (_, rest) = error.rsplit_once("x509: ")?;
    let rest = rest.trim_end_matches(['…', '.', '"', '\\', '>', ')', '}']);
    TIME.starts_with(rest).then_some(rest)
}

/// Whether the name that was looked up belongs to a StatefulSet pod: `db-etcd-1.db-etcd-headless`,
/// optionally followed by `.NAMESPACE.svc.cluster.local`. A service name has one label fewer before
/// `svc`.
fn is_pod_lookup(error: &str) -> bool {
    let Some((_, name)) = error.split_once("lookup ") else { return false };
    let labels: Vec<&str> = name.split([' ', ':']).next().unwrap_or_default().split('.').collect();
    let has_number = |label: &str| {
        label
            .rsplit_once('-')
            .is_some_and(|(_, n)| !n.is_empty() && n.bytes().all(|b| b.is_ascii_digit()))
    };
    let in_set = labels.get(1).is_some_and(|service| service.ends_with("-headless"))
        || labels.get(3) == Some(&"svc");
    in_set && labels.first().is_some_and(|pod| has_number(pod))
}

/// Whether a client library mistook a socket path such as `unix://etcd.socket` for a host name and
/// looked it up.
fn is_socket_lookup(error: &str) -> bool {
    let name = error
        .split_once("lookup ")
        .and_then(|(_, rest)| rest.split([' ', ':']).next())
        .unwrap_or_default();
    name.ends_with(".sock") || name.ends_with(".socket")
}

/// Classifies an error. The texts are from crypto/x509, crypto/tls, net and net/http of the Go
/// releases that etcd 2.1 to 3.7 were built with.
///
/// `remote error: tls: …` only relays the other side's rejection, without the cause, and `EOF` has
/// no information. The equivalent errors of curl and OpenSSL are recognized too, because operators
/// paste them.
pub fn reason_of(error: &str) -> Option<Reason> {
    let matched: Vec<&str> =
        PHRASE_MATCHER.find_all(error).filter_map(|(at, _)| phrases().nth(at)).collect();
    let has = |text: &str| {
        debug_assert!(phrases().any(|known| known == text), "{text} is not looked for");
        matched.contains(&text)
    };
    let found = if is_proxy_rejection(error) {
        Reason::Proxied
    } else if matched.is_empty() || has("too many open files") {
        return None;
    } else if PROXIED.iter().any(|words| has(words)) {
        Reason::Proxied
    } else if has("client offered only unsupported versions")
        // Go 1.11 and older.
        || has("client offered an unsupported, maximum protocol version")
        || has("server selected unsupported protocol version")
        // The alert that the other side receives, as Go and OpenSSL print it.
        || has("protocol version not supported")
        || has("alert protocol version")
    {
        Reason::TlsVersions
    } else if has("no cipher suite supported by both") {
        Reason::TlsCiphers
    } else if has("remote error:") {
        // `bad certi`: a terminal cut the line.
        let is_about_certificate =
            has("certificate") || has("unknown authority") || has("tls: bad cert");
        let echo =
            if has("expired certificate") { Reason::CertEchoOutsideTime } else { Reason::CertEcho };
        return is_about_certificate.then_some(echo);
    } else if has("alert certificate expired") {
        Reason::CertEchoOutsideTime
    } else if has("alert bad certificate") || has("alert unknown ca") || has("alert certificate ") {
        // OpenSSL's form of the remote rejection.
        Reason::CertEcho
    } else if has("certificate has expired or is not yet valid") {
        if has(" is after ") {
            Reason::CertExpired
        } else if has(" is before ") {
            Reason::CertNotYetValid
        } else {
            Reason::CertOutsideTime
        }
    } else if has("certificate has expired") {
        Reason::CertExpired
    } else if has("certificate is not yet valid") || has("certificate is not valid yet") {
        Reason::CertNotYetValid
    } else if has("does not match any of DNSNames") {
        // A failed reverse lookup is not a certificate problem: etcd resolves the peer's name only
        // to compare it.
        let is_reverse = has(".arpa") && (has("server misbehaving") || has("i/o timeout"));
        if is_reverse { Reason::NameUnresolved } else { Reason::CertRefused }
    } else if has("certificate signed by unknown")
        || has("unable to get local issuer certificate")
        || has("self signed certificate")
        || has("self-signed certificate")
    {
        Reason::CertAuthority
    } else if UNFIT.iter().any(|words| has(words)) {
        Reason::CertUnfit
    } else if let Some(words) = truncated_validity_error(error) {
        // `x509: certi` could be the start of any certificate error.
        return (words.len() > "certificate ".len()).then_some(Reason::CertOutsideTime);
    } else if has("x509: ")
        || REFUSED.iter().any(|words| has(words))
        || has("provide a certificate")
        || has("no alternative certificate subject name")
    {
        Reason::CertRefused
    } else if has("does not look like a TLS handshake")
        || has("server gave HTTP response to HTTPS client")
        || has("malformed HTTP response \"\\x15")
        || has("malformed HTTP response \\\"\\x15")
        || has("record received with length 20527")
        // A TLS hello where plain text was expected.
        || has("\\x16\\x03")
        || has("HTTP request to an HTTPS server")
        || has("SSL routines") && has("wrong version number")
    {
        Reason::Plaintext
    } else if ALTERED.iter().any(|words| has(words)) {
        Reason::Altered
    } else if has("lookup ") && is_socket_lookup(error) {
        return None;
    } else if has("lookup ") && has("no such host") && is_pod_lookup(error) {
        Reason::PodAbsent
    } else if has("lookup ")
        && (has("no such host")
            || has("server misbehaving")
            || has("Temporary failure")
            || has(":53"))
        || has("could not be resolved")
    {
        Reason::NameUnresolved
    } else if has("no route to host") || has("network is unreachable") || has("host is down")
        // Linux gives this error for a blackhole route.
        || has("dial tcp") && has("connect: invalid argument")
        // A prohibit route or a security policy gives these.
        || has("dial tcp") && (has("connect: permission denied") || has("connect: operation not permitted"))
    {
        Reason::NoRoute
    } else if has("i/o timeout") || has("connection timed out") {
        if has("dial tcp") { Reason::DialTimeout } else { Reason::SilentTimeout }
    } else if has("connection ref") || has("Connection refused") {
        Reason::Refused
    } else if has("message larger than max (") {
        // The limit identifies the direction: etcd's send limit is `math.MaxInt32`, and a client's
        // default receive limit is 4 MiB.
        if has(" vs. 2147483647)") || has(" vs. 4194304)") {
            Reason::AnswerTooLarge
        } else {
            Reason::RequestTooLarge
        }
    } else if has("request is too large") || has("too many operations in txn request") {
        Reason::RequestTooLarge
    } else if has("required revision has been compacted") {
        Reason::Compacted
    } else if has("auth: ")
        || has("invalid auth token")
        || has("etcdserver: permission denied")
        || has("user name is empty")
    {
        Reason::AuthRefused
    } else {
        return None;
    };
    Some(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_are_classified_by_reason() {
        for (error, reason) in [
            ("remote error: tls: bad certificate", Some(Reason::CertEcho)),
            ("remote error: tls: internal error", None),
            ("remote error: tls: protocol version not supported", Some(Reason::TlsVersions)),
            ("tls: client offered only unsupported versions: [303]", Some(Reason::TlsVersions)),
            ("remote error: tls: expired certificate", Some(Reason::CertEchoOutsideTime)),
            (
                "error:0A000415:SSL routines::sslv3 alert certificate expired:SSL alert number 45",
                Some(Reason::CertEchoOutsideTime),
            ),
            (
                "error:14094412:SSL routines:ssl3_read_bytes:sslv3 alert bad certificate:SSL alert number 42",
                Some(Reason::CertEcho),
            ),
            (
                "NewConnectionError('<urllib3>: Failed to establish a new connection: [Errno 111] Connection refused')",
                Some(Reason::Refused),
            ),
            ("SSL certificate problem: certificate has expired", Some(Reason::CertExpired)),
            (
                "SSL certificate problem: unable to get local issuer certificate",
                Some(Reason::CertAuthority),
            ),
            (
                "failure loading ca certificate: the certificate is not valid yet",
                Some(Reason::CertNotYetValid),
            ),
            ("EOF", None),
            (
                "failed to do connect handshake, response: \"HTTP/1.1 503 Service Unavailable\\r\\n\\r\\nConnection refused\"",
                Some(Reason::Proxied),
            ),
            (
                "proxyconnect tcp: dial tcp 10.0.0.9:3128: connect: connection refused",
                Some(Reason::Proxied),
            ),
            ("curl: (56) Received HTTP code 403 from proxy after CONNECT", Some(Reason::Proxied)),
            ("Forbidden", Some(Reason::Proxied)),
            ("Tunnel or SSL Forbidden", Some(Reason::Proxied)),
            ("Get \"https://10.0.0.2:2380/version\": Forbidden", Some(Reason::Proxied)),
            (
                "Get https://10.0.0.2:2379/health: Proxy Authentication Required",
                Some(Reason::Proxied),
            ),
            ("unexpected http status Service Unavailable", None),
            ("pods is forbidden: Forbidden", None),
            ("dial tcp 10.0.0.3:2380: connect: connection refused", Some(Reason::Refused)),
            ("dial tcp 10.0.0.3:2380: i/o timeout", Some(Reason::DialTimeout)),
            ("read tcp 10.0.0.1:40000->10.0.0.3:2380: i/o timeout", Some(Reason::SilentTimeout)),
            ("dial tcp 10.0.0.3:2380: connect: no route to host", Some(Reason::NoRoute)),
            ("dial tcp 10.0.0.3:2380: connect: invalid argument", Some(Reason::NoRoute)),
            (
                "dial tcp: lookup db-2 on 127.0.0.53:53: read udp 127.0.0.1:1->127.0.0.53:53: read: connection refused",
                Some(Reason::NameUnresolved),
            ),
            (
                "dial tcp: lookup gate-etcd-1.gate-etcd-headless on 10.0.0.10:53: no such host",
                Some(Reason::PodAbsent),
            ),
            (
                "dial tcp: lookup gate-etcd-1.gate-etcd.gate.svc.cluster.local on 10.0.0.10:53: no such host",
                Some(Reason::PodAbsent),
            ),
            (
                "dial tcp: lookup gate-etcd.gate.svc.cluster.local on 10.0.0.10:53: no such host",
                Some(Reason::NameUnresolved),
            ),
            (
                "dial tcp: lookup db-2.example.org on 10.0.0.53:53: no such host",
                Some(Reason::NameUnresolved),
            ),
            (
                "dial tcp: lookup gate-etcd-1.gate-etcd-headless on 10.0.0.10:53: server misbehaving",
                Some(Reason::NameUnresolved),
            ),
            (
                "dial tcp: lookup db-2 on 10.0.0.53:53: dial udp 10.0.0.53:53: too many open files",
                None,
            ),
            ("x509: certificate has expired or is not yet valid", Some(Reason::CertOutsideTime)),
            (
                "tls: failed to verify certificate: x509: certificate ha…",
                Some(Reason::CertOutsideTime),
            ),
            ("tls: failed to verify client certificate: x509: certi…", None),
            (
                "tls: failed to verify certificate: x509: cannot validate certificate for 10.0.0.1 be…",
                Some(Reason::CertRefused),
            ),
            (
                "x509: certificate has expired or is not yet valid: current time 2026-01-02T00:00:00Z is after 2026-01-01T00:00:00Z",
                Some(Reason::CertExpired),
            ),
            (
                "tls: failed to verify certificate: x509: certificate signed by unknown authority",
                Some(Reason::CertAuthority),
            ),
            (
                "tls: \"10.0.0.1\" does not match any of DNSNames [\"old\"] (lookup old on 10.0.0.53:53: server misbehaving)",
                Some(Reason::CertRefused),
            ),
            ("tls: private key does not match public key", Some(Reason::CertUnfit)),
            (
                "grpc: trying to send message larger than max (2169698338 vs. 2147483647)",
                Some(Reason::AnswerTooLarge),
            ),
            (
                "grpc: trying to send message larger than max (3145800 vs. 2097152)",
                Some(Reason::RequestTooLarge),
            ),
            ("tls: first record does not look like a TLS handshake", Some(Reason::Plaintext)),
            ("local error: tls: bad record MAC", Some(Reason::Altered)),
            ("remote error: tls: bad record MAC", None),
            ("proto: illegal wireType 7", Some(Reason::Altered)),
        ] {
            assert_eq!(reason_of(error), reason, "{error}");
        }
    }
}
