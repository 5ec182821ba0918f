//! A client that writes data and keeps a copy through a watch, on etcd itself or on the API server.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{hosts::Hosts, kubeadm::API};

const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";

/// The store that a client uses.
#[derive(Clone, Copy, Debug)]
pub(super) enum Store {
    /// Keys below `/lab/`.
    Etcd,
    /// ConfigMaps.
    Api,
}

/// A client that behaves like a Kubernetes controller.
pub(super) struct Client {
    pub(super) store: Store,
    /// The names in the client's copy.
    seen: BTreeSet<String>,
    /// The last revision that it has seen.
    revision: u64,
}

/// The value that belongs to a name.
fn value_of(name: &str) -> String {
    format!("value-of-{name}")
}

fn json(text: &str) -> Value {
    serde_json::from_str(text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

impl Client {
    /// Creates a client for each store that the hosts provide.
    pub(super) fn all(hosts: &Hosts) -> Vec<Self> {
        let stores =
            [Store::Etcd].into_iter().chain(hosts.control_plane().first().map(|_| Store::Api));
        stores.map(|store| Self { store, seen: BTreeSet::new(), revision: 0 }).collect()
    }

    /// Writes a name through member `who`, or through the API server.
    pub(super) fn write(&self, hosts: &Hosts, member_index: usize, name: &str) {
        let value = value_of(name);
        match self.store {
            Store::Etcd => hosts.etcdctl_stdout(member_index, &format!("put /lab/{name} {value}")),
            Store::Api => hosts.nodes[0].shell(&format!(
                r#"{API}{CONFIG_MAPS} -d '{{"metadata":{{"name":"{name}"}},"data":{{"value":"{value}"}}}}' >&2"#
            )),
        };
    }

    /// Returns the names that exist with the correct value, and the revision from before the read.
    pub(super) fn list(&self, hosts: &Hosts, member_index: usize) -> (BTreeSet<String>, u64) {
        let (pairs, revision): (Vec<(String, String)>, _) = match self.store {
            Store::Etcd => {
                let revision =
                    json(&hosts.etcdctl_stdout(member_index, "get /lab/ -w json"))["header"]["revision"]
                        .as_u64();
                let text = hosts.etcdctl_stdout(member_index, "get /lab/ --prefix");
                let lines: Vec<&str> = text.lines().collect();
                (
                    lines
                        .chunks(2)
                        .map(|pair| (pair[0].replace("/lab/", ""), pair[1].to_owned()))
                        .collect(),
                    revision,
                )
            }
            Store::Api => {
                let list = json(&hosts.nodes[0].shell(&format!("{API}{CONFIG_MAPS}")));
                let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
                let items = list["items"].as_array().expect("a list has items").iter();
                let pairs = items
                    .map(|item| (text(&item["metadata"]["name"]), text(&item["data"]["value"])));
                (pairs.collect(), text(&list["metadata"]["resourceVersion"]).parse().ok())
            }
        };
        let names = pairs
            .into_iter()
            .filter(|(name, value)| *value == value_of(name))
            .map(|(name, _)| name);
        (names.collect(), revision.expect("an answer has a revision"))
    }

    /// Discards the copy and lists everything again, as after a restart.
    pub(super) fn reload(&mut self, hosts: &Hosts, member_index: usize) {
        (self.seen, self.revision) = self.list(hosts, member_index);
    }

    /// Resumes the watch until `last` arrives. The copy must then equal the data, unless the watch
    /// fails as compacted.
    pub(super) fn assert_nothing_missed(mut self, hosts: &Hosts, last: &str) -> &'static str {
        let watch = match self.store {
            Store::Etcd => {
                format!("{} watch /lab/ --prefix --rev={}", hosts.etcdctl(0), self.revision + 1)
            }
            Store::Api => format!(
                "{API}{CONFIG_MAPS}'?watch=1&resourceVersion={}' --no-buffer",
                self.revision
            ),
        };
        let events = hosts.nodes[0].shell(&format!(
            ": >/run/events; timeout 15 {watch} >/run/events 2>&1 &
             while kill -0 $! && ! grep -q {} /run/events; do sleep 0.2; done; kill $! || true; cat /run/events",
            value_of(last)
        ));
        if events.contains("required revision has been compacted")
            || events.contains("\"code\":410")
        {
            return "was told that its revision is compacted";
        }
        let words = events.split(|c: char| !c.is_ascii_alphanumeric() && c != '-');
        self.seen
            .extend(words.filter_map(|word| word.strip_prefix("value-of-")).map(str::to_owned));
        let (store, revision) = (self.store, self.revision);
        assert_eq!(
            self.seen,
            self.list(hosts, 0).0,
            "a watcher of {store:?} at revision {revision} is silently wrong; it got:\n{events}"
        );
        "got every event"
    }
}
