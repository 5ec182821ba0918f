//! Gives one name to a host that ssh reached by its address, while its journal has its name.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::node_folders::{self, NodeFolder};
use crate::facts::{address_of, host_of, times::Text};

/// Replaces the address of such a node with the name. Otherwise one member would count as two.
pub(super) fn replace_addresses(texts: &mut [Text]) {
    let folders = node_folders::all(texts);
    let named = folders.iter().filter_map(|it| Some((it.node.to_owned(), own_name(it)?)));
    let names: BTreeMap<String, String> = named.collect();
    // Hosts that were cloned from one image can share a name.
    let is_unique = |name: &&String| names.values().filter(|other| other == name).count() == 1;
    for node in texts.iter_mut().filter_map(|(_, node, _)| node.as_mut()) {
        if let Some(name) = names.get(node.as_str()).filter(is_unique) {
            node.clone_from(name);
        }
    }
}

/// Returns the host's name in its journal, if etcd's own client URL has that name too.
fn own_name(folder: &NodeFolder<'_>) -> Option<String> {
    folder.node.parse::<IpAddr>().ok()?;
    let (request, _) = folder.row("http/version.json")?;
    let asked = host_of(address_of(request.argv.last()?));
    let journals = folder.texts.iter().filter(|(path, _)| path.starts_with("journal/"));
    let writers = journals.flat_map(|(_, extract)| extract.logbook.logs());
    let names: BTreeSet<&str> =
        writers.filter_map(|(writer, _)| Some(writer.host.as_ref()?.raw())).collect();
    let is_asked =
        |name: &&str| asked != "localhost" && name.split('.').next() == asked.split('.').next();
    names.into_iter().find(is_asked).map(str::to_owned)
}
