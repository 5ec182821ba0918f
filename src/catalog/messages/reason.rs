//! Why a connection or a request failed: the words of Go's network and TLS libraries, and of etcd's errors, which many messages quote.

use std::sync::LazyLock;

use super::automaton::Automaton;

/// Why a connection or a request failed. What is not told apart has none.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Reason {
    /// The host answered that nobody listens, or a firewall sent a reset.
    Refused,
    /// No answer while connecting. A stopped process is no such case: its kernel still takes the connection.
    DialTimeout,
    /// An open connection fell silent.
    SilentTimeout,
    /// The network says that there is no way to the host, or a firewall rejects.
    NoRoute,
    /// A name could not be looked up.
    NameUnresolved,
    /// The name server answers, and knows no pod of this name: Kubernetes gives a pod of a set its name as long as it is there and ready.
    PodAbsent,
    /// A certificate ran out: the text says after when.
    CertExpired,
    /// A certificate is not valid yet: the text says before when.
    CertNotYetValid,
    /// A certificate is outside its time; the text does not say on which side.
    CertOutsideTime,
    /// A certificate's authority is not known.
    CertAuthority,
    /// A certificate is refused for another reason: its names, its usage, or there is none.
    CertRefused,
    /// A member can show or accept no certificate, for its own settings: its key is not the certificate's, or it wants other names of its peers.
    CertUnfit,
    /// The far side refuses the certificate and keeps the reason for its own log.
    CertEcho,
    /// The far side refuses the certificate for its time: it has run out, or is not valid yet by the far side's clock.
    CertEchoOutsideTime,
    /// Both sides speak TLS, and have no version of it in common.
    TlsVersions,
    /// One side speaks TLS, the other does not.
    Plaintext,
    /// An HTTP proxy that the environment names stands in the way: it refuses the connection, or cannot be reached.
    Proxied,
    /// What came over a connection is not what was sent: bytes were altered on the way.
    Altered,
    /// A request was refused for who asks: no name, a wrong token, no permission.
    AuthRefused,
    /// A request was larger than the limit, or a transaction longer.
    RequestTooLarge,
    /// An answer was larger than gRPC carries.
    AnswerTooLarge,
    /// A revision that was compacted was asked for.
    Compacted,
}

/// What decoders say of bytes that nobody wrote: TLS's checksum, protocol buffers, HTTP's chunks, and etcd's own frames (rafthttp of 3.0 to
/// 3.7).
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

/// What gRPC (`proxy.go`), Go's `net/http` in two generations, and curl say of a proxy between the two. The proxy's own answer can stand behind it, with
/// words of any kind.
const PROXIED: &[&str] = &[
    "failed to do connect handshake",
    "proxyconnect tcp",
    "error connecting to proxy",
    "from proxy after CONNECT",
    "CONNECT tunnel failed",
];

/// The words of a status with which a proxy turns down a connection, squid's own among them. Go's `net/http` tells nothing else: `Get "https://…": Forbidden`.
const TURNED_DOWN: &[&str] =
    &["Forbidden", "Proxy Authentication Required", "Bad Gateway", "Service Unavailable", "Gateway Timeout", "Gateway Time-out"];

/// All words by which [`reason_of`] tells reasons apart, beside [`ALTERED`] and [`PROXIED`]. Most errors have one or two of them, so they are looked
/// for together.
const PHRASES: &[&str] = &[
    "private key does not match public key",
    "client certificate authentication failed",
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
    PHRASES.iter().chain(ALTERED).chain(PROXIED).copied()
}

/// Looks for all of them at once.
static TOLD: LazyLock<Automaton> = LazyLock::new(|| Automaton::new(phrases()));

/// Whether a proxy turned a connection down: then the words of its status stand alone, or behind the request that was to go through.
fn is_turned_down(error: &str) -> bool {
    let error = error.trim_end_matches([')', '"', '\\']);
    let Some(asked) = TURNED_DOWN.iter().find_map(|status| error.strip_suffix(status)) else { return false };
    // squid's page for it has a title of its own.
    if asked.is_empty() || asked == "Tunnel or SSL " {
        return true;
    }
    let mut words = asked.strip_suffix(": ").unwrap_or_default().rsplit(' ');
    words.next().is_some_and(|url| url.contains("://")) && words.next().is_some_and(|verb| ["Get", "Post", "Put"].contains(&verb))
}

/// The words that stand last in a line that a terminal cut within what is wrong with a certificate.
fn cut_words(error: &str) -> Option<&str> {
    const TIME: &str = "certificate has expired or is not yet valid";
    let (_, rest) = error.rsplit_once("x509: ")?;
    let rest = rest.trim_end_matches(['…', '.', '"', '\\', '>', ')', '}']);
    TIME.starts_with(rest).then_some(rest)
}

/// Whether the name that was looked up is a pod's of a set: `db-etcd-1.db-etcd-headless`, and the same with `.NAMESPACE.svc.cluster.local`. A
/// service has one label less before `svc`.
fn is_of_pod(error: &str) -> bool {
    let Some((_, name)) = error.split_once("lookup ") else { return false };
    let labels: Vec<&str> = name.split([' ', ':']).next().unwrap_or_default().split('.').collect();
    let has_number =
        |label: &str| label.rsplit_once('-').is_some_and(|(_, n)| !n.is_empty() && n.bytes().all(|b| b.is_ascii_digit()));
    let in_set = labels.get(1).is_some_and(|service| service.ends_with("-headless")) || labels.get(3) == Some(&"svc");
    in_set && labels.first().is_some_and(|pod| has_number(pod))
}

/// Whether what was looked up is the path of a socket, which a client library took for the name of a host: `unix://etcd.socket`.
fn is_of_socket(error: &str) -> bool {
    let name = error.split_once("lookup ").and_then(|(_, rest)| rest.split([' ', ':']).next()).unwrap_or_default();
    name.ends_with(".sock") || name.ends_with(".socket")
}

/// Go's wording, from crypto/x509, crypto/tls, net and net/http of the releases that etcd 2.1 to 3.7 were built with.
///
/// `remote error: tls: …` is the echo of what the other side found, and says nothing of why; `EOF` says nothing at all. curl's and OpenSSL's
/// words for the same are taken too: operators paste them.
pub fn reason_of(error: &str) -> Option<Reason> {
    let told: Vec<&str> = TOLD.all(error).filter_map(|(at, _)| phrases().nth(at)).collect();
    let says = |text: &str| {
        debug_assert!(phrases().any(|known| known == text), "{text} is not looked for");
        told.contains(&text)
    };
    let found = if is_turned_down(error) {
        Reason::Proxied
    } else if told.is_empty() || says("too many open files") {
        return None;
    } else if PROXIED.iter().any(|words| says(words)) {
        Reason::Proxied
    } else if says("client offered only unsupported versions")
        // Go 1.11 and older.
        || says("client offered an unsupported, maximum protocol version")
        || says("server selected unsupported protocol version")
        // What the far side says then, in Go's words and in OpenSSL's.
        || says("protocol version not supported")
        || says("alert protocol version")
    {
        Reason::TlsVersions
    } else if says("remote error:") {
        // `bad certi`: a terminal cut the line.
        let is_about_certificate = says("certificate") || says("unknown authority") || says("tls: bad cert");
        let echo = if says("expired certificate") { Reason::CertEchoOutsideTime } else { Reason::CertEcho };
        return is_about_certificate.then_some(echo);
    } else if says("alert certificate expired") {
        Reason::CertEchoOutsideTime
    } else if says("alert bad certificate") || says("alert unknown ca") || says("alert certificate ") {
        // OpenSSL's words for the same echo.
        Reason::CertEcho
    } else if says("certificate has expired or is not yet valid") {
        if says(" is after ") {
            Reason::CertExpired
        } else if says(" is before ") {
            Reason::CertNotYetValid
        } else {
            Reason::CertOutsideTime
        }
    } else if says("certificate has expired") {
        Reason::CertExpired
    } else if says("certificate is not yet valid") || says("certificate is not valid yet") {
        Reason::CertNotYetValid
    } else if says("does not match any of DNSNames") {
        // A reverse look-up that failed says nothing of the certificate: etcd asks for the peer's name only to compare it.
        let is_reverse = says(".arpa") && (says("server misbehaving") || says("i/o timeout"));
        if is_reverse { Reason::NameUnresolved } else { Reason::CertRefused }
    } else if says("certificate signed by unknown")
        || says("unable to get local issuer certificate")
        || says("self signed certificate")
        || says("self-signed certificate")
    {
        Reason::CertAuthority
    } else if says("private key does not match public key") || says("client certificate authentication failed") {
        // Go reads the pair anew for each connection (`X509KeyPair`); etcd checks the names that a setting allows (`transport/listener.go`, 3.4 to 3.7).
        Reason::CertUnfit
    } else if let Some(words) = cut_words(error) {
        // `x509: certi` could go on in any way.
        return (words.len() > "certificate ".len()).then_some(Reason::CertOutsideTime);
    } else if says("x509: ") || says("provide a certificate") || says("no alternative certificate subject name") {
        Reason::CertRefused
    } else if says("does not look like a TLS handshake")
        || says("server gave HTTP response to HTTPS client")
        || says("malformed HTTP response \"\\x15")
        || says("malformed HTTP response \\\"\\x15")
        || says("record received with length 20527")
        // The hello of TLS, where something else was awaited.
        || says("\\x16\\x03")
        || says("HTTP request to an HTTPS server")
        || says("SSL routines") && says("wrong version number")
    {
        Reason::Plaintext
    } else if ALTERED.iter().any(|words| says(words)) {
        Reason::Altered
    } else if says("lookup ") && is_of_socket(error) {
        return None;
    } else if says("lookup ") && says("no such host") && is_of_pod(error) {
        Reason::PodAbsent
    } else if says("lookup ") && (says("no such host") || says("server misbehaving") || says("Temporary failure") || says(":53"))
        || says("could not be resolved")
    {
        Reason::NameUnresolved
    } else if says("no route to host") || says("network is unreachable") || says("host is down") {
        Reason::NoRoute
    } else if says("i/o timeout") || says("connection timed out") {
        if says("dial tcp") { Reason::DialTimeout } else { Reason::SilentTimeout }
    } else if says("connection ref") || says("Connection refused") {
        Reason::Refused
    } else if says("message larger than max (") {
        // The limit tells whose message it was: etcd sends what gRPC can count (`math.MaxInt32`), a client that set nothing takes 4 MiB.
        if says(" vs. 2147483647)") || says(" vs. 4194304)") { Reason::AnswerTooLarge } else { Reason::RequestTooLarge }
    } else if says("request is too large") || says("too many operations in txn request") {
        Reason::RequestTooLarge
    } else if says("required revision has been compacted") {
        Reason::Compacted
    } else if says("auth: ") || says("invalid auth token") || says("etcdserver: permission denied") || says("user name is empty")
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
    fn the_reason_is_told_and_the_echo_is_none() {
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
            ("SSL certificate problem: unable to get local issuer certificate", Some(Reason::CertAuthority)),
            ("failure loading ca certificate: the certificate is not valid yet", Some(Reason::CertNotYetValid)),
            ("EOF", None),
            (
                "failed to do connect handshake, response: \"HTTP/1.1 503 Service Unavailable\\r\\n\\r\\nConnection refused\"",
                Some(Reason::Proxied),
            ),
            ("proxyconnect tcp: dial tcp 10.0.0.9:3128: connect: connection refused", Some(Reason::Proxied)),
            ("curl: (56) Received HTTP code 403 from proxy after CONNECT", Some(Reason::Proxied)),
            ("Forbidden", Some(Reason::Proxied)),
            ("Tunnel or SSL Forbidden", Some(Reason::Proxied)),
            ("Get \"https://10.0.0.2:2380/version\": Forbidden", Some(Reason::Proxied)),
            ("Get https://10.0.0.2:2379/health: Proxy Authentication Required", Some(Reason::Proxied)),
            ("unexpected http status Service Unavailable", None),
            ("pods is forbidden: Forbidden", None),
            ("dial tcp 10.0.0.3:2380: connect: connection refused", Some(Reason::Refused)),
            ("dial tcp 10.0.0.3:2380: i/o timeout", Some(Reason::DialTimeout)),
            ("read tcp 10.0.0.1:40000->10.0.0.3:2380: i/o timeout", Some(Reason::SilentTimeout)),
            ("dial tcp 10.0.0.3:2380: connect: no route to host", Some(Reason::NoRoute)),
            (
                "dial tcp: lookup db-2 on 127.0.0.53:53: read udp 127.0.0.1:1->127.0.0.53:53: read: connection refused",
                Some(Reason::NameUnresolved),
            ),
            ("dial tcp: lookup gate-etcd-1.gate-etcd-headless on 10.0.0.10:53: no such host", Some(Reason::PodAbsent)),
            (
                "dial tcp: lookup gate-etcd-1.gate-etcd.gate.svc.cluster.local on 10.0.0.10:53: no such host",
                Some(Reason::PodAbsent),
            ),
            ("dial tcp: lookup gate-etcd.gate.svc.cluster.local on 10.0.0.10:53: no such host", Some(Reason::NameUnresolved)),
            ("dial tcp: lookup db-2.example.org on 10.0.0.53:53: no such host", Some(Reason::NameUnresolved)),
            ("dial tcp: lookup gate-etcd-1.gate-etcd-headless on 10.0.0.10:53: server misbehaving", Some(Reason::NameUnresolved)),
            ("dial tcp: lookup db-2 on 10.0.0.53:53: dial udp 10.0.0.53:53: too many open files", None),
            ("x509: certificate has expired or is not yet valid", Some(Reason::CertOutsideTime)),
            ("tls: failed to verify certificate: x509: certificate ha…", Some(Reason::CertOutsideTime)),
            ("tls: failed to verify client certificate: x509: certi…", None),
            ("tls: failed to verify certificate: x509: cannot validate certificate for 10.0.0.1 be…", Some(Reason::CertRefused)),
            (
                "x509: certificate has expired or is not yet valid: current time 2026-01-02T00:00:00Z is after 2026-01-01T00:00:00Z",
                Some(Reason::CertExpired),
            ),
            ("tls: failed to verify certificate: x509: certificate signed by unknown authority", Some(Reason::CertAuthority)),
            (
                "tls: \"10.0.0.1\" does not match any of DNSNames [\"old\"] (lookup old on 10.0.0.53:53: server misbehaving)",
                Some(Reason::CertRefused),
            ),
            ("tls: private key does not match public key", Some(Reason::CertUnfit)),
            ("grpc: trying to send message larger than max (2169698338 vs. 2147483647)", Some(Reason::AnswerTooLarge)),
            ("grpc: trying to send message larger than max (3145800 vs. 2097152)", Some(Reason::RequestTooLarge)),
            ("tls: first record does not look like a TLS handshake", Some(Reason::Plaintext)),
            ("local error: tls: bad record MAC", Some(Reason::Altered)),
            ("remote error: tls: bad record MAC", None),
            ("proto: illegal wireType 7", Some(Reason::Altered)),
        ] {
            assert_eq!(reason_of(error), reason, "{error}");
        }
    }
}
