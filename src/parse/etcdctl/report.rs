//! Parses the JSON report of etcd-diagnosis, which queries each member. Only etcd's responses are
//! used, not the tool's own conclusions.

use serde::Deserialize;
use serde_json::{Map, Value, value::RawValue};

use super::{
    Reading,
    json::{self, Object},
    scan::Place,
};

/// The whole report.
#[derive(Deserialize)]
struct Report<'a> {
    #[serde(borrow)]
    results: Vec<Check<'a>>,
}

/// The responses collected by one check. Each check fills only its own fields.
#[derive(Deserialize)]
struct Check<'a> {
    name: Option<String>,
    #[serde(borrow, default, rename = "memberList")]
    members: Option<Members<'a>>,
    #[serde(borrow, default, rename = "epStatusList")]
    statuses: Option<Vec<&'a RawValue>>,
    #[serde(borrow, default, rename = "readResponses")]
    reads: Option<Vec<&'a RawValue>>,
}

#[derive(Deserialize)]
struct Members<'a> {
    #[serde(default)]
    header: Option<Map<String, Value>>,
    #[serde(borrow, default)]
    members: Option<Vec<&'a RawValue>>,
}

/// The check that reads through raft, as `etcdctl endpoint health` does. The serializable check
/// shows only that a process responds.
const LINEARIZABLE_READ_CHECK: &str = "linearizableReadChecker";

/// Parses a report. Returns false if the text is not one.
pub(super) fn read(text: &str, place: &Place<'_>, out: &mut Reading) -> bool {
    let Ok(report) = serde_json::from_str::<Report<'_>>(text) else { return false };
    let mut known = false;
    let mut push = |raw: &RawValue, parse: &dyn Fn(&Object) -> Option<super::Answer>| {
        let at = (raw.get().as_ptr() as usize).saturating_sub(text.as_ptr() as usize);
        let object = serde_json::from_str::<Object>(raw.get()).ok();
        known |= json::push_answer(
            place,
            &(at..at + raw.get().len()),
            object.as_ref().and_then(parse),
            out,
        );
    };
    for check in report.results {
        if let Some(list) = check.members {
            for member in list.members.iter().flatten() {
                push(member, &json::member);
            }
            if let (Some(header), Some(first)) = (list.header, list.members.iter().flatten().next())
            {
                let object = Map::from_iter([("header".to_owned(), Value::Object(header))]);
                push(first, &|_| json::header(&object, false));
            }
        }
        for status in check.statuses.iter().flatten() {
            push(status, &json::reported_status);
        }
        for read in check
            .reads
            .iter()
            .flatten()
            .filter(|_| check.name.as_deref() == Some(LINEARIZABLE_READ_CHECK))
        {
            push(read, &json::reported_read);
        }
    }
    known
}

#[cfg(test)]
mod tests {
    use super::super::{Answer, tests::read};

    #[test]
    fn members_statuses_and_reads_are_parsed_and_cited_at_their_lines() {
        let report = r#"{
	"input": {"endpoints": ["127.0.0.1:2379"]},
	"results": [
		{
			"name": "membershipChecker",
			"memberList": {
				"header": {"cluster_id": 5, "member_id": 7, "raft_term": 2},
				"members": [
					{"ID": 7, "name": "a", "peerURLs": ["http://10.0.0.1:2380"], "clientURLs": ["http://10.0.0.1:2379"]},
					{"ID": 8, "name": "b", "peerURLs": ["http://10.0.0.2:2380"], "clientURLs": ["http://10.0.0.2:2379"]}
				]
			}
		},
		{
			"name": "epStatusChecker",
			"epStatusList": [
				{"endpoint": "http://10.0.0.1:2379", "epStatus": {"header": {"cluster_id": 5, "member_id": 7}, "version": "3.5.9", "leader": 7, "dbSize": 20480}},
				{"endpoint": "http://10.0.0.2:2379"}
			]
		},
		{"name": "serializableReadChecker", "readResponses": [{"endpoint": "http://10.0.0.2:2379", "took": "1ms"}]},
		{
			"name": "linearizableReadChecker",
			"readResponses": [
				{"endpoint": "http://10.0.0.1:2379", "took": "1.286333ms"},
				{"endpoint": "http://10.0.0.2:2379", "took": "5s", "error": "context deadline exceeded"}
			]
		},
		{"name": "metricsChecker", "reason": "none"}
	]
}
"#;
        let answer = read(report).answers;
        let lines: Vec<u64> = answer.iter().map(|said| said.quote.citation().line()).collect();
        assert_eq!(lines, [9, 10, 9, 17, 25, 26]);
        let health = |at: usize| match &answer[at].value {
            Answer::EndpointHealth { endpoint, healthy, error, .. } => {
                (endpoint.raw(), *healthy, error.is_some())
            }
            other => panic!("{other:?}"),
        };
        assert_eq!(health(4), ("http://10.0.0.1:2379", true, false));
        assert_eq!(health(5), ("http://10.0.0.2:2379", false, true));
        assert!(
            matches!(&answer[3].value, Answer::EndpointStatus(status) if status.is_leader == Some(true))
        );
    }

    #[test]
    fn other_json_with_results_is_not_a_report() {
        assert!(read("{\"results\": []}\n").answers.is_empty());
        assert!(
            read("{\"results\": [{\"name\": \"x\", \"memberList\": null}]}\n").answers.is_empty()
        );
    }
}
