//! Clients that write data and keep a copy through a watch, on etcd itself or on the API server.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::{
    platform::{KUBECTL, Platform},
    site::Site,
    truth::Store,
};

const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";

/// The pattern of grep for a value. A value has its key's name, so it shows the key in any file.
pub(super) const VALUE_PATTERN: &str = "value-of-[a-z0-9-]*_";

/// Returns the value that belongs to a name.
pub(super) fn value_of(name: &str) -> String {
    format!("value-of-{name}_")
}

/// Returns the names whose values are in a text.
pub(super) fn names_in(text: &str) -> BTreeSet<String> {
    let values = text.split("value-of-").skip(1);
    values.filter_map(|rest| Some(rest.split_once('_')?.0.to_owned())).collect()
}

/// A client that behaves like a Kubernetes controller.
pub(super) struct Client {
    pub(super) store: Store,
    /// The names in the client's copy.
    seen: BTreeSet<String>,
    /// The last revision that it has seen.
    revision: u64,
}

impl Client {
    /// Creates a client for each store that a site has.
    pub(super) fn all(site: &Site) -> Vec<Self> {
        let api = (site.platform == Platform::Kubeadm).then_some(Store::Kubernetes);
        let stores = [Store::Etcd].into_iter().chain(api);
        stores.map(|store| Self { store, seen: BTreeSet::new(), revision: 0 }).collect()
    }

    /// Returns the name of this client's key or object for a label such as `old-1`.
    pub(super) fn name(&self, label: &str) -> String {
        format!("{}-{label}", if self.store == Store::Etcd { "key" } else { "object" })
    }

    /// Writes through a host's member or API server. Returns whether that was acknowledged.
    pub(super) fn write(&self, site: &Site, host: usize, name: &str) -> bool {
        let value = value_of(name);
        let output = match self.store {
            Store::Etcd => site.outside(&format!("{} put /lab/{name} {value}", site.etcdctl(host))),
            Store::Kubernetes => {
                let object = json!({"metadata": {"name": name}, "data": {"value": value}});
                let create = format!("{KUBECTL} create --raw {CONFIG_MAPS} -f -");
                site.feed(host, &create, object.to_string().as_bytes())
            }
        };
        output.status.success()
    }

    /// Returns the names that a host serves, and the revision from before the read. A member answers
    /// from its own data, also without a quorum.
    pub(super) fn list(&self, site: &Site, host: usize) -> Option<(BTreeSet<String>, u64)> {
        if self.store == Store::Kubernetes {
            let text = site.ask(host, &format!("{KUBECTL} get --raw {CONFIG_MAPS}"))?;
            let list: Value = serde_json::from_str(&text).ok()?;
            let revision = list["metadata"]["resourceVersion"].as_str()?.parse().ok()?;
            return Some((names_in(&text), revision));
        }
        let get = format!("{} get /lab/ --prefix --consistency=s -w fields", site.etcdctl(host));
        let text = String::from_utf8(site.outside(&get).stdout).ok()?;
        let revision = text.lines().find_map(|line| line.strip_prefix("\"Revision\" : "))?;
        Some((names_in(&text), revision.parse().ok()?))
    }

    /// Discards the copy and lists everything again, as after a restart.
    pub(super) fn reload(&mut self, site: &Site, host: usize) {
        (self.seen, self.revision) = self.list(site, host).expect("a client can list its data");
    }

    /// Resumes the watch on a host until the name `last` arrives. Describes the difference if the
    /// copy is then wrong, although the watch reported no error.
    pub(super) fn silent_gap(&self, site: &Site, host: usize, last: &str) -> Option<String> {
        let (store, revision) = (self.store, self.revision);
        let watch = match store {
            Store::Etcd => {
                format!("{} watch /lab/ --prefix --rev={}", site.etcdctl(host), revision + 1)
            }
            Store::Kubernetes => {
                format!("{KUBECTL} get --raw '{CONFIG_MAPS}?watch=1&resourceVersion={revision}'")
            }
        };
        let script = format!(
            "events=$(mktemp); timeout 15 {watch} >$events 2>&1 &
             while kill -0 $! && ! grep -q {} $events; do sleep 0.2; done
             kill $! || true; cat $events; rm $events",
            value_of(last)
        );
        let output = match store {
            Store::Etcd => site.outside(&script),
            Store::Kubernetes => site.feed(host, &script, &[]),
        };
        let events = String::from_utf8_lossy(&output.stdout);
        let errors = ["required revision has been compacted", "\"code\":410"];
        if errors.iter().any(|error| events.contains(error)) {
            return None;
        }
        let copy: BTreeSet<String> = self.seen.union(&names_in(&events)).cloned().collect();
        let (data, _) = self.list(site, host).unwrap_or_default();
        let wrong: Vec<&String> = copy.symmetric_difference(&data).collect();
        (!wrong.is_empty())
            .then(|| format!("a watcher of {store:?} at revision {revision} is wrong in {wrong:?}"))
    }
}
