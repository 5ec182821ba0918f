//! Parses etcdctl's JSON output (`-w json`), compact or pretty-printed by jq: status, health,
//! hashes, members and alarms.

use std::ops::Range;

use serde_json::{Map, Value};

use crate::parse::duration::go_duration;
use crate::text::Untrusted;

use super::report;
use super::scan::{Place, elements};
use super::words::{hex_id, nonempty};
use super::{AlarmKind, Answer, Quoted, Reading, Size, Status};

pub(super) type Object = Map<String, Value>;

/// Parses one complete JSON text. Returns false if it is not etcdctl output. `alarms` is true if
/// the file is known to contain an alarm list.
pub(super) fn read(text: &str, place: &Place<'_>, alarms: bool, out: &mut Reading) -> bool {
    match serde_json::from_str::<Value>(text) {
        // All endpoints failed, so nothing is listed.
        Ok(Value::Array(items)) if items.is_empty() => true,
        Ok(Value::Array(items)) => list(&items, text, place, out, element),
        Ok(Value::Object(object)) => read_top_level_object(&object, text, place, alarms, out),
        _ => false,
    }
}

/// Parses the complete elements of a truncated top-level array, which are independent per-endpoint
/// results. A truncated member list is not parsed, because it would suggest that members are
/// missing.
pub(super) fn read_truncated(text: &str, place: &Place<'_>, out: &mut Reading) {
    if !text.starts_with('[') {
        return;
    }
    for span in elements(text) {
        if let Some(Ok(Value::Object(object))) = text.get(span.clone()).map(serde_json::from_str) {
            push_answer(place, &span, element(&object), out);
        }
    }
}

/// Whether unparsable text looks like etcdctl output.
pub(super) fn looks_like_etcdctl(text: &str) -> bool {
    ["\"Endpoint\"", "\"endpoint\"", "\"members\"", "\"alarms\"", "\"cluster_id\""]
        .iter()
        .any(|key| text.contains(key))
}

fn list(
    items: &[Value],
    text: &str,
    place: &Place<'_>,
    out: &mut Reading,
    read: fn(&Object) -> Option<Answer>,
) -> bool {
    let mut known = false;
    for (object, span) in items.iter().filter_map(Value::as_object).zip(elements(text)) {
        known |= push_answer(place, &span, read(object), out);
    }
    known
}

pub(super) fn push_answer(
    place: &Place<'_>,
    span: &Range<usize>,
    what: Option<Answer>,
    out: &mut Reading,
) -> bool {
    match (what, place.quote(span)) {
        (Some(what), Some(quote)) => {
            out.answers.push(Quoted { value: what, quote });
            true
        }
        _ => false,
    }
}

fn read_top_level_object(
    object: &Object,
    text: &str,
    place: &Place<'_>,
    alarms: bool,
    out: &mut Reading,
) -> bool {
    if object.contains_key("results") && report::read(text, place, out) {
        return true;
    }
    if let Some(Value::Array(members)) = object.get("ClusterHealth") {
        return list(members, text, place, out, sensu);
    }
    let whole = 0..text.trim_end().len();
    let (members, alarm_list) = (object.get("members"), object.get("alarms"));
    if members.is_none() && alarm_list.is_none() {
        let parsed_answer = element(object).or_else(|| bare_header(object, alarms));
        return push_answer(place, &whole, parsed_answer, out);
    }
    let header = push_answer(place, &whole, header(object, false), out);
    let items = |list: Option<&Value>| list.and_then(Value::as_array).cloned().unwrap_or_default();
    if alarm_list.is_some() && items(alarm_list).is_empty() {
        return push_answer(place, &whole, Some(Answer::EmptyAlarmList), out);
    }
    let known = list(&items(members), text, place, out, member)
        | list(&items(alarm_list), text, place, out, alarm);
    header | known
}

/// Parses one list element, which may also appear alone, as in the output of `jq '.[]'`.
fn element(object: &Object) -> Option<Answer> {
    if let (Some(endpoint), Some(Value::Object(status))) =
        (string(object, "Endpoint"), object.get("Status"))
    {
        return Some(Answer::EndpointStatus(Box::new(status_of(endpoint, status))));
    }
    if let (Some(endpoint), Some(Value::Object(answer))) =
        (string(object, "Endpoint"), object.get("HashKV"))
    {
        return Some(hash(endpoint, answer));
    }
    if let (Some(endpoint), Some(healthy)) = (string(object, "endpoint"), flag(object, "health")) {
        let took = object.get("took").and_then(Value::as_str).and_then(go_duration);
        return Some(Answer::EndpointHealth {
            endpoint,
            healthy,
            took,
            error: string(object, "error"),
        });
    }
    member(object).or_else(|| alarm(object)).or_else(|| gateway_error(object))
}

/// Parses a member in the `/health` response of Sensu, which checks each member as
/// `endpoint health` does.
fn sensu(object: &Object) -> Option<Answer> {
    let (endpoint, healthy) = (string(object, "Name")?, flag(object, "Healthy")?);
    Some(Answer::EndpointHealth { endpoint, healthy, took: None, error: string(object, "Err") })
}

/// Parses an error from etcd's JSON gateway, which includes a gRPC code:
/// `{"error":"etcdserver: user name is empty","code":3}`.
fn gateway_error(object: &Object) -> Option<Answer> {
    let text = string(object, "error").or_else(|| string(object, "message"))?;
    (object.get("code").is_some_and(Value::is_u64) && text.raw().starts_with("etcdserver: "))
        .then_some(Answer::Error { text })
}

pub(super) fn member(object: &Object) -> Option<Answer> {
    object.get("peerURLs")?;
    let name = string(object, "name");
    Some(Answer::Member {
        // The body of `/v2/members` has `id` in lower case.
        id: id(object, "ID").or_else(|| id(object, "id"))?,
        started: Some(name.is_some()),
        name,
        peer_urls: strings(object, "peerURLs"),
        // With `--hex`, 3.5 spells the key `clientURLS`.
        client_urls: [strings(object, "clientURLs"), strings(object, "clientURLS")].concat(),
        is_leader: None,
        is_learner: Some(flag(object, "isLearner").unwrap_or(false)),
    })
}

/// Parses an endpoint status from an etcd-diagnosis report.
pub(super) fn reported_status(object: &Object) -> Option<Answer> {
    let status = object.get("epStatus")?.as_object()?;
    Some(Answer::EndpointStatus(Box::new(status_of(string(object, "endpoint")?, status))))
}

/// Parses the result of a linearizable read from an etcd-diagnosis report. This is the same check
/// as `endpoint health`.
pub(super) fn reported_read(object: &Object) -> Option<Answer> {
    let took = object.get("took").and_then(Value::as_str).and_then(go_duration);
    let error = string(object, "error");
    Some(Answer::EndpointHealth {
        endpoint: string(object, "endpoint")?,
        healthy: error.is_none(),
        took,
        error,
    })
}

fn alarm(object: &Object) -> Option<Answer> {
    let kind = match object.get("alarm")? {
        Value::Number(number) => AlarmKind::from_name(&number.to_string()),
        Value::String(name) => AlarmKind::from_name(name),
        _ => return None,
    };
    Some(Answer::Alarm { member: id(object, "memberID"), kind })
}

fn hash(endpoint: Untrusted, answer: &Object) -> Answer {
    let header = answer.get("header").and_then(Value::as_object);
    Answer::Hash {
        endpoint,
        cluster_id: header.and_then(|h| id(h, "cluster_id")),
        member_id: header.and_then(|h| id(h, "member_id")),
        hash: number(answer, "hash").and_then(|h| u32::try_from(h).ok()),
        revision: header.and_then(|h| signed(h, "revision")),
        compact_revision: signed(answer, "compact_revision"),
        hash_revision: signed(answer, "hash_revision"),
    }
}

fn status_of(endpoint: Untrusted, status: &Object) -> Status {
    let header = status.get("header").and_then(Value::as_object);
    let downgrade = status.get("downgradeInfo").and_then(Value::as_object);
    let size = |key| number(status, key).map(|bytes| Size { bytes, rounded: false });
    let member_id = header.and_then(|h| id(h, "member_id"));
    // A missing key means no leader; null means that the value was removed afterwards.
    let (leader, is_reported) = (id(status, "leader"), status.get("leader") != Some(&Value::Null));
    Status {
        endpoint,
        cluster_id: header.and_then(|h| id(h, "cluster_id")),
        member_id,
        version: string(status, "version"),
        storage_version: string(status, "storageVersion"),
        db_size: size("dbSize"),
        in_use: size("dbSizeInUse"),
        quota: size("dbSizeQuota"),
        is_leader: if is_reported { Some(leader.is_some() && leader == member_id) } else { None },
        leader,
        has_leader: if is_reported { Some(leader.is_some()) } else { None },
        is_learner: Some(flag(status, "isLearner").unwrap_or(false)),
        term: number(status, "raftTerm").or_else(|| header.and_then(|h| number(h, "raft_term"))),
        index: number(status, "raftIndex"),
        applied: number(status, "raftAppliedIndex"),
        revision: header.and_then(|h| signed(h, "revision")),
        errors: strings(status, "errors"),
        downgrade_target: downgrade.and_then(|d| string(d, "targetVersion")),
        downgrade_enabled: downgrade.map(|d| flag(d, "enabled").unwrap_or(false)),
    }
}

pub(super) fn header(object: &Object, bare: bool) -> Option<Answer> {
    let header = object.get("header")?.as_object()?;
    let cluster_id = id(header, "cluster_id");
    cluster_id?;
    let (revision, raft_term) = (signed(header, "revision"), number(header, "raft_term"));
    Some(Answer::Cluster {
        cluster_id,
        member_id: id(header, "member_id"),
        revision,
        raft_term,
        bare,
    })
}

/// Parses a response that has only a header, since empty lists are omitted from the JSON. etcdctl
/// 3.4 also omits the header of an alarm list.
fn bare_header(object: &Object, alarms: bool) -> Option<Answer> {
    if alarms && object.is_empty() {
        return Some(Answer::EmptyAlarmList);
    }
    let bare = header(object, object.len() == 1)?;
    Some(if alarms && object.len() == 1 { Answer::EmptyAlarmList } else { bare })
}

/// Parses an id: a decimal number, or a hex string with `--hex`. A number in float notation (jq up
/// to 1.5) has lost digits and is rejected.
fn id(object: &Object, key: &str) -> Option<u64> {
    match object.get(key)? {
        Value::Number(number) => number.as_u64(),
        Value::String(text) => quoted_id(text),
        _ => None,
    }
    .filter(|id| *id != 0)
}

/// Parses a quoted id: hex as printed by `etcdctl --hex`, or decimal from etcd's JSON gateway
/// (`/v3/cluster/member/list`), which quotes all 64-bit numbers. A hex id has at most 16 digits;
/// only 5 in 10,000 decimal ids are that short.
fn quoted_id(text: &str) -> Option<u64> {
    let is_decimal = text.len() > 16 && text.bytes().all(|b| b.is_ascii_digit());
    if is_decimal { text.parse().ok() } else { hex_id(text) }
}

fn number(object: &Object, key: &str) -> Option<u64> {
    object.get(key)?.as_u64().filter(|n| *n != 0)
}

fn signed(object: &Object, key: &str) -> Option<i64> {
    object.get(key)?.as_i64().filter(|n| *n != 0)
}

fn flag(object: &Object, key: &str) -> Option<bool> {
    object.get(key)?.as_bool()
}

fn string(object: &Object, key: &str) -> Option<Untrusted> {
    object.get(key)?.as_str().and_then(nonempty)
}

fn strings(object: &Object, key: &str) -> Vec<Untrusted> {
    let list = object.get(key).and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default();
    list.iter().filter_map(Value::as_str).filter_map(nonempty).collect()
}

#[cfg(test)]
mod tests {
    use super::super::tests::{read, read_at, statuses};
    use super::*;

    const STATUS: &str = r#"[{"Endpoint":"http://10.0.0.1:2379","Status":{"header":{"cluster_id":14841639068965178418,"member_id":10276657743932975437,"revision":42,"raft_term":3},"version":"3.6.5","dbSize":20480,"leader":10276657743932975437,"raftIndex":9,"raftTerm":4,"raftAppliedIndex":8,"dbSizeInUse":16384,"storageVersion":"3.6.0","dbSizeQuota":2147483648,"downgradeInfo":{}}},{"Endpoint":"http://10.0.0.2:2379","Status":{"header":{"cluster_id":14841639068965178418,"member_id":1,"revision":41,"raft_term":3},"version":"3.4.23","dbSize":0,"raftIndex":9,"errors":["etcdserver: no leader","memberID:1 alarm:NOSPACE "],"isLearner":true}}]"#;

    fn answers(text: &str) -> Vec<Answer> {
        read(text).answers.into_iter().map(|s| s.value).collect()
    }

    #[test]
    fn status_is_exact_and_each_endpoint_quotes_its_own_object() {
        let reading = read(STATUS);
        let statuses = statuses(&reading);
        let [first, second] = statuses.as_slice() else { panic!("{statuses:?}") };
        assert_eq!(
            (first.leader, first.is_leader, first.member_id),
            (Some(10_276_657_743_932_975_437), Some(true), first.leader)
        );
        assert_eq!(
            (first.term, first.index, first.applied, first.revision),
            (Some(4), Some(9), Some(8), Some(42))
        );
        assert_eq!(first.quota, Some(Size { bytes: 2_147_483_648, rounded: false }));
        assert_eq!(
            (first.downgrade_enabled, first.downgrade_target.is_none(), first.is_learner),
            (Some(false), true, Some(false))
        );
        assert_eq!(
            (second.leader, second.has_leader, second.is_leader, second.db_size),
            (None, Some(false), Some(false), None)
        );
        assert_eq!((second.term, second.is_learner, second.in_use), (Some(3), Some(true), None));
        assert_eq!(second.errors, ["etcdserver: no leader", "memberID:1 alarm:NOSPACE"]);
        let excerpt = reading.answers.get(1).unwrap().quote.excerpt().raw().to_owned();
        assert!(
            excerpt.starts_with("{\"Endpoint\":\"http://10.0.0.2:2379\"")
                && STATUS.contains(excerpt.trim_end_matches('…'))
        );
    }

    #[test]
    fn pretty_printed_json_is_read_and_quotes_a_line_with_content() {
        let value: Value = serde_json::from_str(STATUS).unwrap();
        let text = serde_json::to_string_pretty(&value).unwrap();
        let reading =
            read(&format!("# etcdctl endpoint status -w json | jq\n{text}\ncluster is healthy\n"));
        assert_eq!((reading.answers.len(), statuses(&reading)), (3, statuses(&read(STATUS))));
        let quote = &reading.answers.first().unwrap().quote;
        assert_eq!(quote.excerpt().raw(), "\"Endpoint\": \"http://10.0.0.1:2379\",");
        assert_eq!((quote.citation().line(), quote.citation().end_line()), (4, 23));
    }

    #[test]
    fn objects_without_a_list_around_them_are_read_one_after_another() {
        let text = r#"{"endpoint":"a:2379","health":true,"took":"2.1ms"}{"endpoint":"b:2379","health":false,"took":"5s","error":"context deadline exceeded"}
{"ID":1,"peerURLs":["http://a:2380"]} {"memberID":2,"alarm":2}"#;
        let answers = answers(text);
        assert!(matches!(
            answers.as_slice(),
            [
                Answer::EndpointHealth { healthy: true, took: Some(_), error: None, .. },
                Answer::EndpointHealth { healthy: false, error: Some(_), .. },
                Answer::Member { id: 1, name: None, started: Some(false), .. },
                Answer::Alarm { member: Some(2), kind: AlarmKind::Corrupt },
            ]
        ));
    }

    #[test]
    fn sensu_reports_the_health_of_each_member() {
        let member = |name: &str, error: &str, healthy: bool| {
            format!(
                r#"{{"MemberID":9861478486968594000,"MemberIDHex":"88db026f7feb72b4","Name":"{name}","Err":"{error}","Healthy":{healthy}}}"#
            )
        };
        let text = format!(
            r#"{{"Alarms":null,"ClusterHealth":[{},{}],"Header":{{"cluster_id":1}}}}"#,
            member("one", "", true),
            member("two", "context deadline exceeded", false)
        );
        let answers = answers(&text);
        assert!(matches!(
            answers.as_slice(),
            [
                Answer::EndpointHealth { healthy: true, error: None, .. },
                Answer::EndpointHealth { healthy: false, error: Some(_), .. }
            ]
        ));
    }

    #[test]
    fn members_are_read_with_decimal_and_hex_ids_and_both_spellings_of_client_urls() {
        for (id, key) in [
            ("10276657743932975437", "clientURLs"),
            ("\"8e9e05c52164694d\"", "clientURLS"),
            ("\"8e9e05c52164694d\"", "clientURLs"),
            ("\"10276657743932975437\"", "clientURLs"),
        ] {
            let text = format!(
                r#"{{"header":{{"cluster_id":7,"member_id":{id},"raft_term":2}},"members":[{{"ID":{id},"name":"m1","peerURLs":["http://a:2380"],"{key}":["http://a:2379"]}}]}}"#
            );
            let answers = answers(&text);
            let [
                Answer::Cluster { cluster_id: Some(7), member_id: Some(from), bare: false, .. },
                Answer::Member { id, client_urls, is_learner, .. },
            ] = answers.as_slice()
            else {
                panic!("{answers:?}")
            };
            assert_eq!(
                (*from, *id, client_urls.len(), *is_learner),
                (10_276_657_743_932_975_437, 10_276_657_743_932_975_437, 1, Some(false))
            );
        }
        assert_eq!(
            answers(r#"{"members":[{"id":"1f","name":"m1","peerURLs":[],"clientURLs":[]}]}"#).len(),
            1
        );
    }

    #[test]
    fn a_header_alone_means_no_alarm_only_in_an_alarm_list() {
        let text = r#"{"header":{"cluster_id":7,"member_id":8,"revision":5,"raft_term":2}}"#;
        assert!(matches!(
            answers(text).as_slice(),
            [Answer::Cluster { bare: true, revision: Some(5), .. }]
        ));
        let parsed = read_at("nodes/a/etcdctl-alarm-list-w-json.txt", text).answers;
        assert_eq!(parsed.first().map(|s| &s.value), Some(&Answer::EmptyAlarmList));
        // etcdctl 3.4.23 of Debian.
        let parsed = read_at("nodes/a/etcdctl/alarm-list.json", "{}").answers;
        assert_eq!(parsed.first().map(|s| &s.value), Some(&Answer::EmptyAlarmList));
        assert!(answers("{}").is_empty());
        let listed = r#"{"header":{"cluster_id":7},"alarms":[{"memberID":10276657743932975437,"alarm":1},{"alarm":2}]}"#;
        let alarms: Vec<Answer> = answers(listed).split_off(1);
        let member = Some(10_276_657_743_932_975_437);
        assert_eq!(
            alarms,
            [
                Answer::Alarm { member, kind: AlarmKind::NoSpace },
                Answer::Alarm { member: None, kind: AlarmKind::Corrupt }
            ]
        );
        assert_eq!(
            answers(r#"{"header":{"cluster_id":7},"alarms":[]}"#).last(),
            Some(&Answer::EmptyAlarmList)
        );
    }

    #[test]
    fn hashes_keep_the_compact_revision_that_was_never_set() {
        let text = r#"[{"Endpoint":"a:2379","HashKV":{"header":{"cluster_id":7,"member_id":8,"revision":514,"raft_term":2},"hash":2836225326,"compact_revision":-1}}]"#;
        let expected = Answer::Hash {
            endpoint: "a:2379".into(),
            cluster_id: Some(7),
            member_id: Some(8),
            hash: Some(2_836_225_326),
            revision: Some(514),
            compact_revision: Some(-1),
            hash_revision: None,
        };
        assert_eq!(answers(text), [expected]);
    }

    #[test]
    fn truncated_json_yields_its_complete_endpoints_and_is_reported() {
        let (cut, _) = STATUS.split_at(STATUS.len() - 20);
        let reading = read(cut);
        assert_eq!((reading.answers.len(), reading.unparsed.len()), (1, 1));
        let reading =
            read(r#"{"header":{"cluster_id":7},"members":[{"ID":1,"peerURLs":[]},{"ID":2"#);
        assert_eq!((reading.answers.len(), reading.unparsed.len()), (0, 1));
    }

    #[test]
    fn nulls_floats_and_json_of_other_programs_are_ignored() {
        let text = r#"[{"Endpoint":"a:1","Status":{"header":null,"dbSize":null,"leader":null,"errors":null}}]"#;
        let [status] = <[Status; 1]>::try_from(statuses(&read(text))).unwrap();
        assert_eq!(
            status,
            Status { endpoint: "a:1".into(), is_learner: Some(false), ..Status::default() }
        );
        for other in [
            r#"{"ID":1.0276657743932975e+19,"peerURLs":[]}"#,
            r#"{"health":"true"}"#,
            r#"[{"a":1}]"#,
            "{}",
            r#"{"a"}"#,
        ] {
            assert!(answers(other).is_empty(), "{other}");
        }
    }
}
