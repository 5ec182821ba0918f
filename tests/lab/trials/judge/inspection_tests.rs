//! Proves the judge of risks and changes with spoiled reports.

use serde_json::{Value, json};

use super::case::{Case, assert_fails};
use crate::trials::outlook::{Changes, Outlook};

/// The evidence ends at 10 s, and the disk is full at 110 s.
fn filling() -> Case {
    let mut case = Case::sound();
    *case.expected() = Outlook::of("disk.filling").rated("warning").due(110_000).into();
    let note = json!({"code": "version.known-bug", "severity": "info"});
    case.reports[0].json["coming_up"] = json!([forecast(119), note]);
    case
}

fn forecast(seconds_left: u64) -> Value {
    let due = seconds_left + 10;
    let due = format!("1970-01-01 00:{:02}:{:02} UTC", due / 60, due % 60);
    json!({"code": "disk.filling", "severity": "warning", "due": due, "seconds_left": seconds_left})
}

#[test]
fn a_risk_needs_its_code_its_severity_and_a_date_within_a_fifth_of_the_time_left() {
    for (pointer, value) in [
        ("/0", forecast(121)),
        ("/0", forecast(79)),
        ("/0/due", Value::Null),
        ("/0/due", json!("soon")),
        ("/0/severity", json!("info")),
        ("/1/severity", json!("warning")),
        ("/1", json!({"code": "tls.expiring", "severity": "info", "due": "1970-02-01 00:00 UTC"})),
        ("", json!([])),
    ] {
        assert_fails(filling(), &["not named"], |case| {
            *case.reports[0].json["coming_up"].pointer_mut(pointer).expect("a field") = value;
        });
    }
    assert_fails(filling(), &["not named"], |case| *case.expected() = Outlook::default().into());
}

#[test]
fn a_comparison_needs_the_action_and_no_other_change() {
    let upgraded = || {
        let mut case = Case::sound();
        let done = vec![("version".to_owned(), "3.6.17".to_owned())];
        *case.expected() = Changes { done, has_new_term: false }.into();
        let change = json!({"kind": "version", "says": "All members run 3.6.17."});
        case.reports[0].json["changes"] = json!({"changed": [change]});
        case
    };
    let election = json!([{"kind": "version", "says": "3.6.17"}, {"kind": "leader"}]);
    for changed in [Value::Null, json!([]), json!([{"kind": "version", "says": "3.7"}]), election] {
        assert_fails(upgraded(), &["not named"], |case| {
            case.reports[0].json["changes"]["changed"] = changed;
        });
    }
}
