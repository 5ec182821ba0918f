//! The questions that remain if all requests went to an endpoint at which etcd does not listen.

use crate::{
    facts::{WrongPort, WrongUrl},
    rules::checks::prelude::*,
};

/// Returns the open question when only a closed port was queried, and etcd listens on another.
pub(super) fn wrong_port_question(facts: &Facts, wrong: &WrongPort) -> RuleResult {
    let url = format!("127.0.0.1:{}", wrong.serves);
    let ask = cluster_check(&url);
    let values = Values::from([
        ("asked-port", wrong.asked.to_string()),
        ("port", wrong.serves.to_string()),
        ("ask", ask),
    ]);
    let open = OpenQuestion::new(
        "asked-elsewhere",
        values,
        vec!["etcdctl endpoint health at the right port"],
    );
    RuleResult::Unknown(Some(open.for_host(facts, facts.member_on(&wrong.host), Some(&wrong.host))))
}

/// Returns the open question when only an unusable URL was queried, and etcd on that host listens
/// at another.
pub(super) fn wrong_url_question(facts: &Facts, wrong: &WrongUrl) -> RuleResult {
    let url = wrong.serves.escaped().to_string();
    let ask = cluster_check(&url);
    let values = Values::from([
        ("asked-url", wrong.asked.escaped().to_string()),
        ("url", url),
        ("ask", ask),
    ]);
    let open = OpenQuestion::new(
        "asked-otherwise",
        values,
        vec!["etcdctl endpoint health at the right URL"],
    );
    RuleResult::Unknown(Some(open.for_host(facts, facts.member_on(&wrong.host), Some(&wrong.host))))
}

/// Returns the command that asks for the health and status of all members through `url`.
fn cluster_check(url: &str) -> String {
    let etcdctl = format!("etcdctl --endpoints={url}");
    format!("{etcdctl} endpoint health --cluster; {etcdctl} endpoint status --cluster")
}
