//! Identifies the client behind a request: its address, user agent or name, the requested keys, and
//! the most frequent method.

use crate::{
    catalog::msg,
    diagnosis::{Code, Evidence},
    facts::{Facts, MemberIndex, address_of, host_of, is_local},
    parse::{
        metrics::{Metric, Sample},
        tool_output::Connected,
    },
    rules::finding_builder::line_of,
    sort::StableSort,
    text::{Untrusted, is_number},
};

/// Maximum number of clients that a sentence names.
const MAX_CLIENTS: usize = 3;

/// The prefix and terminators of a client's name in lines of etcd and the API server, with
/// backslashes removed.
const NAMES: &[(&str, &[char])] = &[
    ("user-agent:", &[' ', ',']),
    ("\"userAgent\":\"", &['"', ' ']),
    ("username:\"", &['"']),
    // The user of a failed login.
    ("\"user-name\":\"", &['"']),
    ("\"user\":\"", &['"']),
    ("auth: authorized ", &[',']),
];

/// Sentences that only one program writes.
const PROGRAMS: &[(&str, &str)] =
    &[("apiserver received an error that is not an metav1.Status", "kube-apiserver")];

/// Log levels that precede the module name in logs of Rust programs: `WARN app::store: …`.
const LEVELS: &[&str] = &[" ERROR ", " WARN ", " INFO "];

/// The prefix and terminators of a client's address.
const ADDRESSES: &[(&str, &[char])] = &[
    ("\"remote\":\"", &['"']),
    ("\"remote-addr\":\"", &['"']),
    ("rejected connection from \"", &['"']),
    ("\"sourceIPs\":[\"", &['"']),
    (",client:", &[',']),
    // The local address that etcd's client logs for its own connection.
    ("LocalAddr: '", &['\'']),
];

/// The prefix and terminators of a key, with backslashes removed.
const KEYS: &[(&str, &[char])] = &[("key:\"", &['"']), ("error while range on ", &[' '])];

/// Keys that health checks read.
const PROBES: &[&str] = &["health", "/registry/health"];

fn values_after<'t>(text: &'t str, marks: &[(&str, &[char])]) -> Vec<&'t str> {
    let found = marks.iter().filter_map(|(mark, ends)| {
        let (_, rest) = text.split_once(mark)?;
        rest.get(..rest.find(*ends)?)
    });
    found.filter(|word| !word.is_empty()).collect()
}

/// Returns the program that wrote a line, if its text shows that.
fn writer(text: &str) -> Option<&str> {
    let of_module = || {
        let (_, rest) = LEVELS.iter().find_map(|level| text.split_once(level))?;
        let (program, _) = rest.trim_start().split_once("::")?;
        let is_name =
            !program.is_empty() && program.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
        is_name.then_some(program)
    };
    PROGRAMS
        .iter()
        .find(|(words, _)| text.contains(words))
        .map(|(_, program)| *program)
        .or_else(of_module)
}

/// A client's weight: the bytes that etcd sent it, or its number of connections.
type Weight = fn(&Connected) -> u64;

/// Diagnoses that can be attributed to connected clients, with the weight to use.
const BY_CONNECTIONS: &[(Code, Weight)] = &[
    (Code::FD_EXHAUSTED, |client| client.connections),
    (Code::LOAD_EXPENSIVE_REQUESTS, |client| client.bytes),
    (Code::LOAD_TOO_MANY_REQUESTS, |client| client.bytes),
];

/// Returns the clients behind a finding: from its lines, or else the services that logged them, or
/// else from a typed command, or else from the open connections.
pub(in crate::rules) fn behind_load(
    facts: &Facts,
    code: Code,
    evidence: &[Evidence],
    is_affected: impl Fn(MemberIndex) -> bool,
) -> Vec<Untrusted> {
    // A client that etcd refused for lack of files need not be the one that holds them.
    let is_refusal = |it: &Evidence| it.quote.excerpt().raw().contains("rejected connection");
    let names_victims = code == Code::FD_EXHAUSTED && evidence.iter().any(is_refusal);
    let evidence: &[Evidence] = if names_victims { &[] } else { evidence };
    let mut clients = named(evidence, &[]);
    // A service may be the client that etcd's lines name by its user or address.
    if clients.is_empty() {
        clients = super::applications::quoted_units(facts, evidence);
        clients.truncate(MAX_CLIENTS);
    }
    if clients.is_empty() {
        clients.extend(typed(facts, evidence));
    }
    if let Some((_, weight)) =
        BY_CONNECTIONS.iter().find(|(of, _)| clients.is_empty() && *of == code)
    {
        // Load spreads through the cluster, but a connection takes a file only on its own member.
        let connected = facts.connected().filter(|(shown, _)| {
            code != Code::FD_EXHAUSTED
                || super::tool_output::member_of(facts, shown).is_none_or(&is_affected)
        });
        clients = busy(connected.map(|(_, client)| client).collect(), *weight);
    }
    clients
}

/// Returns the clients with at least a quarter of the total weight, busiest first. If the list has
/// no byte counts, connections are counted.
fn busy(mut found: Vec<&Connected>, weight: Weight) -> Vec<Untrusted> {
    let total = |weight: Weight| found.iter().copied().map(weight).sum::<u64>();
    let weight = if total(weight) > 0 { weight } else { |client: &Connected| client.connections };
    let all = total(weight);
    // etcd's gateway connects to its own port, and a step may say to stop the client.
    let is_etcd = |client: &Connected| client.process.as_ref().is_some_and(|it| it.raw() == "etcd");
    found.retain(|client| weight(client) * 4 >= all && !is_etcd(client));
    found.stable_sort_by_key(|client| std::cmp::Reverse(weight(client)));
    let name = |client: &Connected| match &client.process {
        Some(process) => Untrusted::from(format!("{} on {}", process.raw(), client.address.raw())),
        None => client.address.clone(),
    };
    let mut names: Vec<_> =
        found.into_iter().filter(|client| !is_local(client.address.raw())).map(name).collect();
    names.dedup();
    names.truncate(MAX_CLIENTS);
    names
}

/// Returns the clients in the quoted lines by name, or else by address, or else by the program that
/// wrote the line, followed by `further`.
pub(in crate::rules) fn named(evidence: &[Evidence], further: &[Untrusted]) -> Vec<Untrusted> {
    let mut clients: Vec<Untrusted> = Vec::new();
    for text in evidence.iter().map(|shown| shown.quote.excerpt().raw().replace('\\', "")) {
        let mut names = values_after(&text, NAMES);
        // `collect` removes the name of a refused user, which may be a password.
        names.retain(|name| !name.ends_with(" removed]"));
        // A local address identifies no client.
        let addresses = values_after(&text, ADDRESSES)
            .into_iter()
            .map(host_of)
            .filter(|address| !is_local(address));
        let mut of_line: Vec<&str> = if names.is_empty() { addresses.collect() } else { names };
        if of_line.is_empty() {
            of_line.extend(writer(&text));
        }
        for client in of_line.into_iter().map(Untrusted::from) {
            if clients.len() < MAX_CLIENTS && !clients.contains(&client) {
                clients.push(client);
            }
        }
    }
    for client in further {
        if clients.len() < MAX_CLIENTS && !clients.contains(client) {
            clients.push(client.clone());
        }
    }
    clients
}

/// Flags that describe the request. Other flags can name servers and passwords.
const DESCRIPTIVE_FLAGS: &[&str] = &["-f", "--filename", "--rev", "--prefix"];

/// Subcommands, which are never a flag's value.
const VERBS: &[&str] = &[
    "get", "put", "del", "watch", "txn", "lease", "apply", "create", "replace", "patch", "edit",
    "delete", "install", "upgrade",
];

/// Returns the typed client command that produced the first quoted line, if it is in the same file.
fn typed(facts: &Facts, evidence: &[Evidence]) -> Option<Untrusted> {
    let at = evidence.first()?.quote.citation();
    let above = facts.typed_commands.iter().filter(|echo| {
        let typed = echo.quote.citation();
        typed.path() == at.path() && typed.line() < at.line()
    });
    let command = above.max_by_key(|echo| echo.quote.citation().line())?.command.raw();
    let is_client = ["etcdctl", "kubectl", "oc", "helm"]
        .iter()
        .any(|name| command.split(' ').any(|word| word == *name));
    is_client.then(|| Untrusted::from(without_flags(command)))
}

/// A typed command without the flags that name servers, certificates and users, and without what
/// sets variables for it.
fn without_flags(command: &str) -> String {
    let mut shown: Vec<&str> = Vec::new();
    let mut words = command.split_whitespace().peekable();
    while let Some(word) = words.next() {
        let is_flag = word.starts_with('-');
        let is_descriptive = DESCRIPTIVE_FLAGS.contains(&word.split('=').next().unwrap_or(word));
        match word {
            "|" | "<" | ">" | "&&" | ";" | "2>&1" => break,
            _ if is_flag && !is_descriptive => {
                // Skip the flag's value, unless the next word is another flag or a subcommand.
                if !word.contains('=') && !shown.is_empty() {
                    words.next_if(|next| !next.starts_with('-') && !VERBS.contains(next));
                }
            }
            _ if shown.is_empty() && (word.contains('=') || word == "sudo") => {}
            _ => shown.push(word),
        }
    }
    shown.join(" ")
}

/// The kind of objects that the first line with a key asks for: `/registry/pods` of
/// `/registry/pods/default/web-1`.
pub(in crate::rules) fn keys(evidence: &[Evidence]) -> Option<String> {
    let key = |text: &str| {
        let text = text.replace('\\', "");
        let key = values_after(&text, KEYS).first().map(|key| (*key).to_owned());
        // `\000` stands for the first possible key.
        key.filter(|key| !key.starts_with("000") && !PROBES.contains(&key.as_str()))
    };
    let key = evidence.iter().find_map(|shown| key(shown.quote.excerpt().raw()))?;
    // Custom resources are stored under their group: `/registry/kyverno.io/reports`.
    let has_group = key.split('/').nth(2).is_some_and(|part| part.contains('.'));
    let end =
        key.match_indices('/').nth(if has_group { 3 } else { 2 }).map_or(key.len(), |(at, _)| at);
    key.get(..end).map(|kind| crate::text::escape(kind).to_string())
}

/// Returns a slow request from a member's log that names its keys.
pub(in crate::rules) fn slow_request(
    facts: &Facts,
    member: Option<MemberIndex>,
) -> Option<Evidence> {
    let of_member =
        [msg::APPLY_TOO_LONG, msg::REQUEST_STATS].into_iter().flat_map(|id| facts.sightings(id));
    let of_member = of_member.filter(|(log, _)| log.member == member);
    let mut lines = of_member
        .flat_map(|(log, seen)| [&seen.last, &seen.first].map(|mark| line_of(facts, log, mark)));
    lines.find(|line| keys(std::slice::from_ref(line)).is_some())
}

/// Whether a line asks for every key, as etcdctl's empty prefix and a list of everything do: from
/// the first possible key on, without an end.
pub(in crate::rules) fn reads_all(text: &str) -> bool {
    text.replace('\\', "").contains(r#"key:"000" range_end:"000""#)
}

/// Whether any of the lines requests every key.
pub(in crate::rules) fn asks_for_all(evidence: &[Evidence]) -> bool {
    evidence.iter().any(|shown| reads_all(shown.quote.excerpt().raw()))
}

/// Text that precedes an unresolved name in Go's errors and in etcd's startup errors.
const UNRESOLVED: &[&str] = &[
    "lookup ",
    "could not resolve host ",
    "failed resolving host ",
    "failed to resolve http://",
    "failed to resolve https://",
];

/// The name that could not be resolved: `lookup db-1 on 10.0.0.1:53: no such host`,
/// `"failed to resolve URL Host",…,"host":"db-1:2380"`.
pub(in crate::rules) fn unresolved_name(error: &str) -> Option<&str> {
    let is_of_name = |c: char| c.is_ascii_alphanumeric() || "-._".contains(c);
    let text_after = |words: &&str| error.split_once(*words).map(|(_, rest)| rest);
    let of_zap = || {
        error
            .split_once("failed to resolve URL Host")?
            .1
            .split_once("\"host\":\"")
            .map(|(_, rest)| rest)
    };
    let rest = UNRESOLVED.iter().find_map(text_after).or_else(of_zap)?;
    // A name at the end of the text may be truncated.
    let (name, behind) = rest.split_at(rest.find(|c| !is_of_name(c))?);
    let name = name.trim_end_matches('.');
    (!name.is_empty() && behind.starts_with([' ', ':', '"', ','])).then_some(name)
}

/// Pod and namespace by a name in Kubernetes: `http://db-etcd-1.db-etcd-headless.db.svc:2379`; a
/// service alone has no pod.
pub(in crate::rules) fn in_cluster(text: &str) -> Option<(Option<&str>, &str)> {
    let (before, _) = text.split_once(".svc")?;
    let name = before.rsplit(|c: char| !(c.is_ascii_alphanumeric() || "-.".contains(c))).next()?;
    match name.split('.').collect::<Vec<_>>().as_slice() {
        [pod, _, namespace] => Some((Some(pod), namespace)),
        [_, namespace] => Some((None, namespace)),
        _ => None,
    }
}

/// Returns the pod and namespace if the name belongs to a StatefulSet pod. Such a name exists only
/// while the pod is ready.
pub(in crate::rules) fn pod_of(name: &str) -> Option<(&str, &str)> {
    let (pod, namespace) = in_cluster(name)?;
    let pod =
        pod.filter(|pod| pod.rsplit_once('-').is_some_and(|(_, number)| is_number(number)))?;
    Some((pod, namespace))
}

/// Parses the host from a failed dial: `dial tcp 10.0.0.1:2380: connect: no route to host`.
pub(in crate::rules) fn dialed_host(error: &str) -> Option<&str> {
    let (_, behind) = error.split_once("dial tcp ")?;
    let (address, _) = behind.split_once(": ")?;
    let host = host_of(address);
    let is_plain = host.chars().all(|c| c.is_ascii_alphanumeric() || "-._:[]".contains(c));
    (!host.is_empty() && is_plain && !is_local(address)).then_some(host)
}

/// Parses the port from a failed dial that [`dialed_host`] accepts.
pub(in crate::rules) fn dialed_port(error: &str) -> Option<u16> {
    let (address, _) = error.split_once("dial tcp ")?.1.split_once(": ")?;
    address.rsplit_once(':')?.1.parse().ok()
}

/// Parses the host and port of a client's first configured endpoint:
/// `"endpoints":["http://10.0.0.1:2379"]`.
pub(in crate::rules) fn configured_endpoint(line: &str) -> Option<(&str, u16)> {
    let (_, behind) = line.split_once("endpoint")?;
    let url =
        behind.split(['"', ' ', '\\', '[', ']', ',', '=']).find(|word| word.contains("://"))?;
    let (host, port) = address_of(url).rsplit_once(':')?;
    let is_plain = host.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c));
    (is_plain && !is_local(host)).then_some((host, port.parse().ok()?))
}

/// Extracts a client's certificate error from a line. Returns `None` for errors between peers.
pub(in crate::rules) fn refused_certificate(line: &str) -> Option<&str> {
    const BEGINS: &[&str] = &[
        "x509: ",
        "certificate host mismatch",
        "certificate verify failed",
        "unable to get local issuer certificate",
    ];
    const OF_PEERS: &[&str] =
        &["rafthttp", "remote-peer", "rejected connection", "to peer", ":2380"];
    let from = BEGINS
        .iter()
        .filter_map(|begin| line.find(begin))
        .min()
        .filter(|_| !OF_PEERS.iter().any(|words| line.contains(words)))?;
    let error_text = line.get(from..)?;
    let end = [", context", "，", "。", "\"", "\\", " (", "…"]
        .iter()
        .filter_map(|end| error_text.find(end))
        .min()
        .unwrap_or(error_text.len());
    error_text.get(..end).map(|told| told.trim_end_matches([' ', '.', ',']))
}

#[test]
fn parses_the_endpoint_from_a_client_error() {
    let error_line_for = |endpoint: &str| {
        format!(r#"{{"endpoints":["http://{endpoint}"],"error":"context deadline exceeded"}}"#)
    };
    assert_eq!(configured_endpoint(&error_line_for("10.0.0.1:2379")), Some(("10.0.0.1", 2379)));
    assert_eq!(
        [
            configured_endpoint(&error_line_for("127.0.0.1:2379")),
            configured_endpoint("see http://10.0.0.1:2379")
        ],
        [None; 2]
    );
}

#[test]
fn extracts_a_clients_certificate_error() {
    let of_lua = "sync_local_conf_to_etcd(): failed: https://10.0.0.1:2379: certificate host mismatch, context: ngx.timer";
    assert_eq!(refused_certificate(of_lua), Some("certificate host mismatch"));
    let of_go =
        r#"Get "https://10.0.0.1:2379/health": x509: certificate signed by unknown authority"#;
    assert_eq!(refused_certificate(of_go), Some("x509: certificate signed by unknown authority"));
    assert_eq!(
        refused_certificate(
            r#"rejected connection from "10.0.0.2:4" (error "x509: certificate has expired")"#
        ),
        None
    );
}

/// Returns the address that a process failed to bind:
/// `listen tcp 10.0.0.1:2380: bind: address already in use`.
pub(in crate::rules) fn refused_address(evidence: &[Evidence]) -> Option<String> {
    let mut texts = evidence.iter().map(|shown| shown.quote.excerpt().raw());
    let address = texts
        .find_map(|text| text.split_once("listen tcp ")?.1.split_once(": bind"))
        .map(|(address, _)| address)?;
    let is_plain = address.chars().all(|c| c.is_ascii_alphanumeric() || ".:-_[]".contains(c));
    is_plain.then(|| address.to_owned())
}

/// Returns the most frequent gRPC method, between two samples or else since the start.
pub(in crate::rules) fn busiest(facts: &Facts) -> Option<String> {
    let mut all: Vec<(u64, String)> = Vec::new();
    for measured in &facts.measured {
        let Some(sample) = measured.last() else { continue };
        for method in sample.label_values(Metric::GrpcHandled, "grpc_method") {
            let is_it = |row: &Sample| {
                row.label("grpc_method").is_some_and(|found| found.raw() == method.raw())
            };
            let count = measured
                .rise(Metric::GrpcHandled, &is_it)
                .or_else(|| measured.since_start(Metric::GrpcHandled, &is_it));
            all.push((count.unwrap_or_default() as u64, method.escaped().to_string()));
        }
    }
    all.into_iter().filter(|(count, _)| *count > 0).max().map(|(_, method)| method)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn shown(lines: &[&str]) -> Vec<Evidence> {
        let source = Source::new("etcd.log");
        (1..)
            .zip(lines)
            .map(|(number, line)| Evidence::of(source.line(number, line).quote()))
            .collect()
    }

    #[test]
    fn clients_are_called_by_their_names_and_else_by_their_addresses() {
        let lines = shown(&[
            r#"Trace[1]: "Update" url:/api/v1/x,user-agent:kube-controller-manager/v1.21.14 (linux/amd64),client:10.0.0.7,accept:x"#,
            r#"{"msg":"request stats","remote":"10.0.0.9:5214"}"#,
            r#"{"msg":"request stats","remote":"127.0.0.1:5214"}"#,
            r#"{"request":"header:<ID:1 username:\"app\" > put:<key:\"a\" >"}"#,
            "I | auth: authorized root, token is KcAX.569",
            r#""MESSAGE":"{\"msg\":\"invalid password\",\"user-name\":\"backup\"}""#,
            "2022-05-03T15:52:55.666572Z  WARN app_meta::store: status: InvalidArgument, message: \"etcdserver: request is too large\"",
            "E0813 12:29:22.402217 12 status.go:71] apiserver received an error that is not an metav1.Status: etcdserver: request is too large",
        ]);
        let named = |lines: &[Evidence]| -> Vec<String> {
            named(lines, &[]).iter().map(|client| client.raw().to_owned()).collect()
        };
        assert_eq!(named(lines.get(3..6).unwrap()), ["app", "root", "backup"]);
        assert_eq!(named(lines.get(6..).unwrap()), ["app_meta", "kube-apiserver"]);
        let named = named(&lines);
        assert_eq!(named, ["kube-controller-manager/v1.21.14", "10.0.0.9", "app"]);
    }

    #[test]
    fn typed_command_is_shown_without_passwords() {
        assert_eq!(
            without_flags("sudo ETCDCTL_API=3 etcdctl --user root:secret put /app/blob0 < big"),
            "etcdctl put /app/blob0"
        );
        assert_eq!(
            without_flags("kubectl apply -f crd.yaml --server-side"),
            "kubectl apply -f crd.yaml"
        );
        assert_eq!(
            without_flags("etcdctl get /registry/x --rev=2 --endpoints=https://a:2379"),
            "etcdctl get /registry/x --rev=2"
        );
    }

    #[test]
    fn keys_are_reduced_to_their_resource_kind() {
        let kind = |key: &str| {
            keys(&shown(&[&format!(r#"read-only range request "key:\"{key}\" range_end:\"x\" ""#)]))
        };
        assert_eq!(kind("/registry/pods/default/web-1").as_deref(), Some("/registry/pods"));
        assert_eq!(
            kind("/registry/kyverno.io/reports/a").as_deref(),
            Some("/registry/kyverno.io/reports")
        );
        assert_eq!(kind("jobs").as_deref(), Some("jobs"));
        assert_eq!(kind("health"), None);
        assert_eq!(kind(r"\\000"), None);
        // A line of a journal that was exported as JSON has its marks escaped once more.
        assert_eq!(
            keys(&shown(&[r#""put:<key:\\\"/registry/pods/a/b\\\" >""#])).as_deref(),
            Some("/registry/pods")
        );
        let listed = r#"msg="error while range on /registry/namespaces/ /registry/namespaces/: revision has been compact""#;
        assert_eq!(keys(&shown(&[listed])).as_deref(), Some("/registry/namespaces"));
        assert_eq!(
            unresolved_name("dial tcp: lookup db-1.example.org on 10.0.0.1:53: no such host"),
            Some("db-1.example.org")
        );
        assert_eq!(unresolved_name("dial tcp: lookup db-1.exa"), None);
        let of_start = r#""msg":"failed to resolve URL Host","url":"http://db-1.db:2380","host":"db-1.db:2380","error":"i/o timeout"}"#;
        assert_eq!(
            [unresolved_name(of_start), unresolved_name("could not resolve host db-1.db:2380")],
            [Some("db-1.db"); 2]
        );
        assert_eq!(
            pod_of("db-etcd-1.db-etcd-headless.db.svc.cluster.local"),
            Some(("db-etcd-1", "db"))
        );
        assert_eq!(
            [pod_of("db-etcd.db.svc.cluster.local"), pod_of("db-1.example.org")],
            [None, None]
        );
        assert!(asks_for_all(&shown(&[
            r#"request "key:\"\\000\" range_end:\"\\000\" " took too long"#
        ])));
        assert!(!asks_for_all(&shown(&[
            r#"request "key:\"a\" range_end:\"\\000\" " took too long"#
        ])));
    }
}
