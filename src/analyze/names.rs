//! Collects the names of members and hosts, so that files named after them can be attributed.

use std::collections::BTreeSet;

use crate::{
    facts::{address_of, host_of, is_local},
    parse::{etcdctl::Answer, extract::Extract},
    text::Untrusted,
};

/// Returns all member names and addresses in the texts.
pub(super) fn names<'a>(extracts: impl Iterator<Item = &'a Extract>) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for extract in extracts {
        for answer in extract.passages.iter().flat_map(|passage| &passage.answers) {
            if let Answer::Member { name, peer_urls, .. } = &answer.value {
                add_name_and_host(&mut names, name, peer_urls.first());
            }
        }
        // Nodes whose pods are listed: `etcd-main-0` is the pod of etcd on `main-0`.
        names.extend(
            extract
                .passages
                .iter()
                .flat_map(|p| &p.services.states)
                .filter_map(|s| Some(s.node.as_ref()?.raw().to_owned())),
        );
        for (name, url) in extract
            .passages
            .iter()
            .flat_map(|p| &p.flags)
            .flat_map(|flags| &flags.value.initial_cluster)
        {
            add_name_and_host(&mut names, &Some(name.clone()), Some(url));
        }
        for (writer, log) in extract.logbook.logs() {
            names.extend(log.names.iter().chain(&writer.host).map(|name| name.raw().to_owned()));
            for (name, url) in log
                .start
                .initial_cluster
                .iter()
                .flat_map(|(list, _)| list.raw().split(','))
                .filter_map(|p| p.split_once('='))
            {
                add_name_and_host(&mut names, &Some(name.into()), Some(&url.into()));
            }
        }
    }
    names
}

fn add_name_and_host(
    names: &mut BTreeSet<String>,
    name: &Option<Untrusted>,
    url: Option<&Untrusted>,
) {
    names.extend(name.iter().map(|name| name.raw().to_owned()));
    let host = url.map(|url| host_of(address_of(url.raw())).to_owned());
    names.extend(host.filter(|host| !is_local(host)));
}
