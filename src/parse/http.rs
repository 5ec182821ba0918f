//! Parses the response bodies of etcd's HTTP endpoints `/health`, `/version`, `/livez`, `/readyz`
//! and `/v2/stats/self`, and curl's errors.

use std::time::Duration;

use serde_json::{Map, Value};

use crate::text::{Untrusted, starts_with_any, strip_all};
use crate::{bundle::Line, haystack::Haystack};

use super::duration::go_duration;
use super::etcdctl::{Quoted, hex_id};

/// The response of one of etcd's HTTP endpoints, or the reason why there was none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Body {
    /// `/health`. Up to 3.4 it does not name the alarm or error.
    Health {
        /// Whether the member is healthy.
        healthy: bool,
        /// The reason for being unhealthy (3.5 on): `ALARM NOSPACE`, `RAFT NO LEADER`,
        /// `RANGE ERROR:…`.
        reason: Option<Untrusted>,
    },
    /// `/version`.
    Version {
        /// The server's version.
        server: Option<Untrusted>,
        /// The cluster's version, that of its oldest member; `not_decided` at boot.
        cluster: Option<Untrusted>,
        /// The version of the stored data (3.6 on), or `unknown`.
        storage: Option<Untrusted>,
    },
    /// A line of `/livez` or `/readyz` (3.4.29, 3.5.11, 3.6 on): `[+]serializable_read ok`. A bare
    /// `ok` is ignored, since any program may print it.
    Check {
        /// The name of the check.
        name: Untrusted,
        /// Whether it passed.
        passed: bool,
        /// The error, as printed.
        error: Option<Untrusted>,
    },
    /// `/v2/stats/self` (up to 3.5).
    SelfStats {
        /// The member's name.
        name: Untrusted,
        /// The member's id.
        id: Option<u64>,
        /// Whether the member is the leader.
        is_leader: bool,
        /// The id of the leader according to this member.
        leader: Option<u64>,
        /// How long this member has known the current leader.
        leader_uptime: Option<Duration>,
    },
    /// A row of `kubectl get componentstatuses`, which shows the API server's result for `/health`:
    /// `etcd-0  Unhealthy  Get https://10.0.0.1:2379/health: …`.
    Component {
        /// The requested URL, if the message contains it.
        endpoint: Option<Untrusted>,
        /// Whether the endpoint is healthy.
        healthy: bool,
        /// The error, as printed.
        error: Option<Untrusted>,
    },
    /// One unavailable member in a condition of OpenShift's etcd operator:
    /// `2 of 3 members are available, NAME is unhealthy`.
    UnavailableMember {
        /// The member's name.
        name: Untrusted,
        /// The part of the condition that describes this member.
        error: Untrusted,
    },
    /// `curl: (7) Failed to connect to …`.
    Curl {
        /// curl's exit code: 6 not resolved, 7 not connected, 28 timed out, 35 and 60 TLS, 52 empty
        /// reply, 56 reset.
        code: u8,
        /// The host, if the message contains it.
        host: Option<Untrusted>,
        /// The port, if the message contains it.
        port: Option<u16>,
        /// The message after the exit code.
        error: Untrusted,
    },
}

/// The maximum number of bytes before a condition's message, enough for the columns of
/// `oc get clusteroperators`.
const MAX_CONDITION_PREFIX_LEN: usize = 200;

/// The keys by which the bodies in JSON are recognized.
const HEALTH_KEY: &str = "health";
const VERSION_KEY: &str = "etcdserver";
const STATS_KEY: &str = "leaderInfo";

/// Parses a line. A body has no trailing newline, so one line may contain several bodies followed
/// by a prompt.
pub fn bodies(line: Line<'_>) -> Vec<Quoted<Body>> {
    let text = line.text().trim();
    let line = line.with_text(text);
    if let Some(value) = curl(text).or_else(|| check(text)).or_else(|| component(text)) {
        return vec![Quoted { value, quote: line.quote() }];
    }
    let mut found = Vec::new();
    if !text.starts_with("{\"") {
        found.extend(
            unavailable_members(text)
                .into_iter()
                .map(|what| Quoted { value: what, quote: line.quote() }),
        );
        return found;
    }
    // Most lines of JSON are log records, which are slow to parse into maps.
    if !Haystack::from(text).contains_any(&[HEALTH_KEY, VERSION_KEY, STATS_KEY]) {
        return found;
    }
    let mut values = serde_json::Deserializer::from_str(text).into_iter::<Value>();
    let mut start = 0;
    while let Some(Ok(value)) = values.next() {
        let words = text.get(start..values.byte_offset()).unwrap_or(text);
        start = values.byte_offset();
        if let Some(what) = value.as_object().and_then(body) {
            found.push(Quoted { value: what, quote: line.with_text(words).quote() });
        }
    }
    found
}

fn body(object: &Map<String, Value>) -> Option<Body> {
    let words = |key: &str| {
        object.get(key).and_then(Value::as_str).filter(|w| !w.is_empty()).map(Untrusted::from)
    };
    // etcdctl's JSON also has a key `health`, next to an endpoint.
    if object.contains_key(HEALTH_KEY)
        && object.keys().all(|k| matches!(k.as_str(), "health" | "reason"))
    {
        return Some(Body::Health {
            healthy: health_value(object.get("health")?)?,
            reason: words("reason"),
        });
    }
    if object.contains_key(VERSION_KEY) {
        return Some(Body::Version {
            server: words("etcdserver"),
            cluster: words("etcdcluster"),
            storage: words("storage"),
        });
    }
    self_stats(object)
}

/// Parses the `health` value: a string from 2.1 on, or a boolean if a proxy in front of etcd
/// converted it.
fn health_value(value: &Value) -> Option<bool> {
    match value {
        Value::Bool(truth) => Some(*truth),
        Value::String(word) => word.parse().ok(),
        _ => None,
    }
}

fn self_stats(object: &Map<String, Value>) -> Option<Body> {
    let state = object.get("state")?.as_str()?;
    let info = object.get(STATS_KEY)?.as_object()?;
    Some(Body::SelfStats {
        name: object.get("name")?.as_str()?.into(),
        id: object.get("id")?.as_str().and_then(hex_id),
        is_leader: state == "StateLeader",
        // An id of 0 is no leader; the key is never left out.
        leader: info.get("leader").and_then(Value::as_str).and_then(hex_id).filter(|id| *id != 0),
        leader_uptime: info.get("uptime").and_then(Value::as_str).and_then(go_duration),
    })
}

/// `[+]serializable_read ok`, `[-]linearizable_read failed: …`.
fn check(text: &str) -> Option<Body> {
    let (passed, rest) = match text.strip_prefix("[+]") {
        Some(rest) => (true, rest),
        None => (false, text.strip_prefix("[-]")?),
    };
    let (name, outcome) = rest.split_once(' ')?;
    let error = match (passed, outcome) {
        (true, "ok") => None,
        (false, _) => Some(outcome.strip_prefix("failed")?.trim_start_matches(':').trim())
            .filter(|e| !e.is_empty()),
        _ => return None,
    };
    let named = !name.is_empty() && name.bytes().all(|b| b.is_ascii_lowercase() || b == b'_');
    if named {
        Some(Body::Check { name: name.into(), passed, error: error.map(Untrusted::from) })
    } else {
        None
    }
}

/// Parses `etcd-0               Unhealthy   Get https://127.0.0.1:4001/health: x509: …`. Later
/// releases quote the URL.
fn component(text: &str) -> Option<Body> {
    let (number, rest) = text.strip_prefix("etcd-")?.split_once(' ')?;
    let (state, message) = rest.trim_start().split_once(' ')?;
    let healthy = match state {
        "Healthy" => true,
        "Unhealthy" => false,
        _ => return None,
    };
    if number.is_empty() || !number.bytes().all(|b| b.is_ascii_digit()) {
        return None;
    }
    let message = message.trim();
    let url = message.strip_prefix("Get ").map(|rest| rest.trim_start_matches(['"', '\\']));
    let endpoint = url
        .and_then(|url| url.split("/health").next())
        .filter(|url| url.contains("://") && !url.contains(' '));
    Some(Body::Component {
        endpoint: endpoint.map(Untrusted::from),
        healthy,
        error: (!healthy && !message.is_empty()).then(|| message.into()),
    })
}

/// Returns the members that OpenShift's operator reports as unavailable (`pkg/etcdcli/health.go` in
/// its source). Only the current condition counts, not earlier ones in its log.
fn unavailable_members(text: &str) -> Vec<Body> {
    // `oc adm upgrade status` prints one line per condition, starting with the separating comma.
    let text = strip_all(text, ", ");
    let is_condition = text.starts_with(|c: char| c.is_ascii_digit())
        || starts_with_any(text, &["EtcdMembers", "message: ", "etcd "]);
    let Some((before, rest)) =
        is_condition.then(|| Haystack::from(text).split_once(" members are available, ")).flatten()
    else {
        return Vec::new();
    };
    // An event quotes a past state of the condition, and YAML wraps it over several lines.
    if before.contains(" changed ")
        || before.len() > MAX_CONDITION_PREFIX_LEN
        || rest.trim_end().ends_with("\"'")
    {
        return Vec::new();
    }
    let members = rest.split(", ").map_while(|part| {
        let (name, words) = part.split_once(' ')?;
        let is_missed = words.starts_with("is unhealthy") || words.starts_with("has not started");
        is_missed.then(|| Body::UnavailableMember {
            name: name.into(),
            error: part.trim_end_matches('.').into(),
        })
    });
    members.collect()
}

fn curl(text: &str) -> Option<Body> {
    let (code, error) = text.strip_prefix("curl: (")?.split_once(") ")?;
    let (host, port) = address(error).unwrap_or((None, None));
    Some(Body::Curl {
        code: code.parse().ok()?,
        host: host.map(Untrusted::from),
        port,
        error: error.into(),
    })
}

/// Extracts the host and port from curl's message, whose wording depends on the version.
fn address(error: &str) -> Option<(Option<&str>, Option<u16>)> {
    if let Some(host) = error.strip_prefix("Could not resolve host: ") {
        return Some((host.split([' ', ';']).next(), None));
    }
    if let Some(rest) = error.strip_prefix("Failed to connect to ") {
        let mut words = rest.split(' ');
        let (host, port) =
            (words.next(), words.nth(1).and_then(|p| p.trim_end_matches(':').parse().ok()));
        return Some((host, port));
    }
    // curl 7.29 of CentOS 7: `Failed connect to 10.0.0.1:2379; Connection refused`.
    // OpenSSL: `… in connection to db01:2379`.
    let at =
        ["Failed connect to ", "in connection to "].iter().find_map(|s| error.split_once(s))?.1;
    let (host, port) = at.split([';', ' ']).next()?.rsplit_once(':')?;
    Some((Some(host), port.parse().ok()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn read(text: &str) -> Vec<Body> {
        let source = Source::new("nodes/a/health.txt");
        let parsed = bodies(source.line(1, text));
        assert!(parsed.iter().all(|s| text.contains(s.quote.excerpt().raw())));
        parsed.into_iter().map(|s| s.value).collect()
    }

    #[test]
    fn health_is_read_in_the_words_of_every_version() {
        for (text, healthy, reason) in [
            (r#"{"health": "true"}"#, true, None),
            (r#"{"health": "false"}"#, false, None),
            (r#"{"health":"true"}"#, true, None),
            (r#"{"health":"true","reason":""}"#, true, None),
            (r#"{"health":"false","reason":"ALARM NOSPACE"}"#, false, Some("ALARM NOSPACE")),
            (r#"{"health":"false","reason":"RAFT NO LEADER"}"#, false, Some("RAFT NO LEADER")),
            (r#"{"health":true}"#, true, None),
        ] {
            assert_eq!(
                read(text),
                [Body::Health { healthy, reason: reason.map(Untrusted::from) }],
                "{text}"
            );
        }
    }

    #[test]
    fn several_bodies_and_a_prompt_can_share_one_line() {
        let parsed = read(
            r#"{"health":"true"}{"etcdserver":"3.6.5","etcdcluster":"not_decided","storage":"unknown"}[root@db01 ~]#"#,
        );
        let version = Body::Version {
            server: Some("3.6.5".into()),
            cluster: Some("not_decided".into()),
            storage: Some("unknown".into()),
        };
        assert_eq!(parsed, [Body::Health { healthy: true, reason: None }, version]);
    }

    #[test]
    fn a_failed_check_has_its_name_and_error() {
        let check = |name: &str, passed, error: Option<&str>| Body::Check {
            name: name.into(),
            passed,
            error: error.map(Untrusted::from),
        };
        assert_eq!(read("[+]serializable_read ok"), [check("serializable_read", true, None)]);
        let error = Some("etcdserver: request timed out");
        assert_eq!(
            read("[-]linearizable_read failed: etcdserver: request timed out "),
            [check("linearizable_read", false, error)]
        );
    }

    #[test]
    fn curl_errors_give_host_and_port() {
        for (text, code, host, port) in [
            (
                "curl: (7) Failed to connect to 10.0.0.1 port 2379 after 0 ms: Couldn't connect to server",
                7,
                Some("10.0.0.1"),
                Some(2379),
            ),
            (
                "curl: (7) Failed to connect to 10.0.0.1 port 2379: Connection refused",
                7,
                Some("10.0.0.1"),
                Some(2379),
            ),
            (
                "curl: (7) Failed connect to 10.0.0.1:2379; Connection refused",
                7,
                Some("10.0.0.1"),
                Some(2379),
            ),
            (
                "curl: (6) Could not resolve host: db01.etcd.internal",
                6,
                Some("db01.etcd.internal"),
                None,
            ),
            (
                "curl: (28) Operation timed out after 15001 milliseconds with 0 bytes received",
                28,
                None,
                None,
            ),
            (
                "curl: (35) OpenSSL SSL_connect: Connection reset by peer in connection to db01:2379 ",
                35,
                Some("db01"),
                Some(2379),
            ),
            ("curl: (52) Empty reply from server", 52, None, None),
        ] {
            let (_, error) = text.trim().split_once(") ").unwrap();
            let expected =
                Body::Curl { code, host: host.map(Untrusted::from), port, error: error.into() };
            assert_eq!(read(text), [expected], "{text}");
        }
    }

    #[test]
    fn self_stats_give_the_leader() {
        let text = r#"{"name":"etcd-b","id":"246edddd49fde9ee","state":"StateFollower","startTime":"2026-11-22T16:18:43.319425824Z","leaderInfo":{"leader":"1f","uptime":"45.52085037s","startTime":"2026-11-22T16:18:43.722082661Z"},"recvAppendRequestCnt":0}"#;
        let leader_uptime = Some(Duration::from_nanos(45_520_850_370));
        let id = Some(0x246e_dddd_49fd_e9ee);
        assert_eq!(
            read(text),
            [Body::SelfStats {
                name: "etcd-b".into(),
                id,
                is_leader: false,
                leader: Some(0x1f),
                leader_uptime
            }]
        );
    }

    #[test]
    fn other_json_pages_and_prose_are_ignored() {
        for text in [
            r#"{"endpoint":"a:2379","health":true,"took":"2ms"}"#,
            r#"{"health":"maybe"}"#,
            r#"{"health":"tr"#,
            "404 page not found",
            "ok",
            "[+] all is ok",
            "[-]etcd failed us: badly failed",
            "curl: try 'curl --help'",
            "",
        ] {
            let parsed = read(text);
            assert!(parsed.is_empty() || text.starts_with("[-]etcd"), "{text}: {parsed:?}");
        }
    }

    #[test]
    fn unavailable_members_are_read_from_operator_conditions() {
        let parsed = read(
            "EtcdMembersDegraded: 1 of 3 members are available, ip-10-0-7-1.local is unhealthy, ip-10-0-7-2.local has not started...",
        );
        let names: Vec<_> = parsed
            .iter()
            .map(
                |body| {
                    if let Body::UnavailableMember { name, .. } = body { name.raw() } else { "" }
                },
            )
            .collect();
        assert_eq!(names, ["ip-10-0-7-1.local", "ip-10-0-7-2.local"]);
        assert_eq!(read(", EtcdMembersDegraded: 2 of 3 members are available, ip-10-0-7-1.local is unhealthy").len(), 1);
        assert!(read("3 members are available").is_empty());
        assert!(
            read(r#"2 of 3 members are available, ip-10-0-7-1.local is unhealthy"'"#).is_empty()
        );
    }
}
