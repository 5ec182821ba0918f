//! Sums up the writes that etcd's log shows, by resource of Kubernetes. etcd logs only slow and
//! refused writes, so they are a sample.

use std::collections::BTreeMap;

use memchr::memmem;

use super::api_server::is_resource;

/// Maximum number of resources that are kept.
const MAX_RESOURCES: usize = 256;

/// The number of writes and the bytes of their values, by resource.
#[derive(Clone, Debug, Default)]
pub struct LoggedWrites(BTreeMap<String, (u64, u64)>);

impl LoggedWrites {
    /// Counts the writes in one or more whole lines.
    pub fn add(&mut self, lines: &str) {
        const PUT: &str = "put:<key:";
        for at in memmem::find_iter(lines.as_bytes(), PUT) {
            if let Some((resource, bytes)) = lines.get(at + PUT.len()..).and_then(write) {
                self.count(resource, 1, bytes);
            }
        }
    }

    /// Adds the writes of another text.
    pub fn join(&mut self, other: &Self) {
        other.all().for_each(|(name, writes, bytes)| self.count(name.to_owned(), writes, bytes));
    }

    /// Yields each resource with its number of writes and their bytes.
    pub fn all(&self) -> impl Iterator<Item = (&str, u64, u64)> {
        self.0.iter().map(|(resource, (writes, bytes))| (resource.as_str(), *writes, *bytes))
    }

    fn count(&mut self, resource: String, writes: u64, bytes: u64) {
        if self.0.len() < MAX_RESOURCES || self.0.contains_key(&resource) {
            let sum = self.0.entry(resource).or_default();
            *sum = (sum.0.saturating_add(writes), sum.1.saturating_add(bytes));
        }
    }
}

/// Parses `"/registry/pods/default/web" value_size:256 >`, with or without escaped quotation marks.
fn write(text: &str) -> Option<(String, u64)> {
    let put = text.split(['>', '\n']).next()?;
    let (key, size) = put.split_once(" value_size:")?;
    let mut parts = key.trim_start_matches(['\\', '"']).strip_prefix("/registry/")?.split('/');
    let resource = match (parts.next()?, parts.next()?) {
        ("minions", _) => "nodes".to_owned(),
        ("services", "endpoints") => "endpoints".to_owned(),
        // Custom resources are stored under their group.
        (group, resource) if group.contains('.') => format!("{resource}.{group}"),
        (resource, _) => resource.to_owned(),
    };
    let bytes = size.split(' ').next()?.parse().ok()?;
    is_resource(&resource).then_some((resource, bytes))
}
