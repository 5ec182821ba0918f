//! Finds the instances of this cluster in a Prometheus, which may also scrape other clusters.

use std::collections::{BTreeMap, BTreeSet};

use super::client::{Client, Failure};
use crate::{
    collect::{member_list::ListedMember, other_members::host_of},
    recording::metrics::{Columns, NODE_CPU, SERVER_ID},
};

pub(super) type Labels = BTreeMap<String, String>;

/// A cluster has up to nine members. A pod that restarts gets a new instance.
const MAX_MEMBERS: usize = 9;
const MAX_INSTANCES: usize = 40;

/// The labels in which the members of one cluster agree.
const CLUSTER_LABELS: [&str; 3] = ["job", "namespace", "cluster"];

/// The reason recorded when Prometheus knows no etcd.
pub(super) const NO_SERIES: &str = "Prometheus has no etcd series for this period: see whether etcd is up on its Targets page (kubeadm serves metrics only on 127.0.0.1), and check its retention and --prometheus-selector";

/// The instances to ask for, as label matchers.
#[derive(Debug)]
pub(super) struct Targets {
    /// The matchers for etcd.
    pub members: String,
    /// The matchers for node_exporter on the members' hosts, if it runs there.
    pub hosts: Option<String>,
    /// A warning of Prometheus: members may be missing.
    pub warning: Option<String>,
}

/// Returns the targets, or `None` if Prometheus has no series of etcd.
pub(super) fn find(
    client: &mut Client<'_>,
    listed: &[ListedMember],
) -> Result<Option<Targets>, Failure> {
    let prometheus = client.prometheus;
    let given = prometheus.selector.as_ref().map(|it| format!(",{it}")).unwrap_or_default();
    let mut series = |selector: String| {
        let (from, to) = (prometheus.from_secs.to_string(), prometheus.to_secs.to_string());
        client.get::<Vec<Labels>>("series", &[("match[]", selector), ("start", from), ("end", to)])
    };
    let names =
        format!("etcd_server_has_leader|{SERVER_ID}|etcd_disk_wal_fsync_duration_seconds_bucket");
    let found = series(format!(r#"{{__name__=~"{names}",le=~"|.Inf"{given}}}"#))?;
    let mut all = found.data;
    all.retain(|labels| labels.contains_key("instance"));
    if all.is_empty() {
        return match found.warning {
            Some(warning) => Err(Failure::Other(super::warned(&warning))),
            None => Ok(None),
        };
    }
    let own = choose(&all, listed, prometheus.selector.is_some()).ok_or_else(|| {
        let groups: BTreeSet<_> = all.iter().map(cluster_of).collect();
        let groups = groups.into_iter().take(5).collect::<Vec<_>>().join("; ");
        Failure::Other(format!(
            "it is not clear which etcd in Prometheus is this cluster: choose it by its labels with --prometheus-selector ({groups})"
        ))
    })?;
    // The members' series are of use without those of their hosts.
    let nodes = series(format!(r#"{NODE_CPU}{{cpu="0",mode="idle"}}"#));
    let nodes = nodes.map(|answer| answer.data).unwrap_or_default();
    // Several clusters can have the same addresses, so the other labels must agree too.
    let members = ["instance"].iter().chain(&CLUSTER_LABELS).map(|name| matcher(name, &own));
    Ok(Some(Targets {
        members: members.collect::<Vec<_>>().join(",") + &given,
        hosts: host_matchers(&own, &nodes),
        warning: found.warning,
    }))
}

/// Returns the matchers for node_exporter on the members' hosts. Another cluster can have the same
/// addresses. Hosts without a `cluster` label are the second choice: some sites label only etcd.
fn host_matchers(members: &[&Labels], nodes: &[Labels]) -> Option<String> {
    let hosts: BTreeSet<_> = members.iter().flat_map(|labels| Columns::hosts_of(labels)).collect();
    let on_hosts = || nodes.iter().filter(|node| !Columns::hosts_of(node).is_disjoint(&hosts));
    let is_own = |node: &&Labels| members.iter().any(|it| it.get("cluster") == node.get("cluster"));
    let mut own: Vec<&Labels> = on_hosts().filter(is_own).collect();
    if own.is_empty() {
        own = on_hosts().filter(|node| !node.contains_key("cluster")).collect();
    }
    (!own.is_empty()).then(|| ["instance", "cluster"].map(|name| matcher(name, &own)).join(","))
}

/// Returns the series of this cluster: those of the listed members, or else all if they are of one
/// cluster that may be this one.
fn choose<'a>(
    all: &'a [Labels],
    listed: &[ListedMember],
    is_selected: bool,
) -> Option<Vec<&'a Labels>> {
    let owners = |series: &[&Labels]| -> BTreeSet<String> {
        series.iter().filter_map(|labels| Columns::owner_of(labels)).collect()
    };
    let ids: Vec<u64> = listed.iter().filter_map(|member| member.id.as_u64()).collect();
    let urls = listed.iter().flat_map(|member| member.client_urls.iter().chain(&member.peer_urls));
    let hosts: BTreeSet<String> = urls.map(|url| host_of(url).to_owned()).collect();
    let id_of = |labels: &Labels| u64::from_str_radix(labels.get("server_id")?, 16).ok();
    let having = |test: &dyn Fn(&Labels) -> bool| -> Vec<&'a Labels> {
        all.iter().filter(|labels| test(labels)).collect()
    };
    // Ids decide, because one host can run members of several clusters.
    let mut matching = having(&|labels| id_of(labels).is_some_and(|id| ids.contains(&id)));
    let are_ids_known = !ids.is_empty() && all.iter().any(|labels| id_of(labels).is_some());
    if !are_ids_known {
        matching = having(&|labels| !Columns::hosts_of(labels).is_disjoint(&hosts));
    }
    if !matching.is_empty() {
        return Some(matching);
    }
    let all = having(&|_| true);
    let mut clusters: BTreeMap<String, Vec<&Labels>> = BTreeMap::new();
    all.iter().for_each(|labels| clusters.entry(cluster_of(labels)).or_default().push(labels));
    // Two jobs may scrape the same members.
    let is_one = clusters.values().any(|series| owners(series) == owners(&all));
    let is_clear = is_selected || is_one && !are_ids_known;
    (is_clear && owners(&all).len() <= MAX_MEMBERS).then_some(all)
}

/// Returns the labels of a series' cluster as a selector.
fn cluster_of(labels: &Labels) -> String {
    let pairs =
        CLUSTER_LABELS.iter().filter_map(|name| Some(format!("{name}={:?}", labels.get(*name)?)));
    pairs.collect::<Vec<_>>().join(",")
}

/// Returns a matcher for the values that a label has in these series.
fn matcher(name: &str, series: &[&Labels]) -> String {
    let values: BTreeSet<_> =
        series.iter().map(|labels| labels.get(name).map_or("", String::as_str)).collect();
    let literal = |value: &str| {
        value.chars().fold(String::new(), |mut pattern, c| {
            if c.is_ascii_punctuation() && !"_-:".contains(c) {
                pattern.push('\\');
            }
            pattern.push(c);
            pattern
        })
    };
    let values: Vec<_> = values.into_iter().take(MAX_INSTANCES).map(literal).collect();
    // PromQL reads the escapes of a JSON string.
    format!("{name}=~{}", serde_json::Value::from(values.join("|")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(instance: &str, cluster: &str) -> Labels {
        let pairs = [("instance", instance), ("cluster", cluster)].into_iter();
        let set = pairs.filter(|(_, value)| !value.is_empty());
        set.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    #[test]
    fn the_host_of_another_cluster_with_the_same_address_is_left_out() {
        let chosen = |clusters: &[&str]| {
            let nodes: Vec<Labels> = clusters.iter().map(|it| labels("oak:9100", it)).collect();
            host_matchers(&[&labels("oak:2379", "a")], &nodes)
        };
        assert_eq!(chosen(&["a", "b", ""]).unwrap(), r#"instance=~"oak:9100",cluster=~"a""#);
        assert_eq!(chosen(&["b", ""]).unwrap(), r#"instance=~"oak:9100",cluster=~"""#);
        assert_eq!(chosen(&["b"]), None);
    }
}
