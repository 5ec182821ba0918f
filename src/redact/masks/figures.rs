//! Pseudonyms for the names in the figures of etcd's own files: prefixes of keys, API groups,
//! writers and members.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
};

use super::{Hide, MAX_NAMES, Masks, number, places::NameKind, words};
use crate::redact::{
    cut::mark_end,
    figures::{Field, replace_strings},
    names::PREFIXES,
};

/// The names under which Kubernetes 1.16 to 1.35 and OpenShift 4 store their built-in resources.
const BUILT_IN_RESOURCES: &str = "apiextensions.k8s.io apiregistration.k8s.io apiserverleases \
    apiservices certificatesigningrequests clusterrolebindings clusterroles clustertrustbundles \
    configmaps controllerrevisions controllers cronjobs csidrivers csinodes csistoragecapacities \
    customresourcedefinitions daemonsets deployments deviceclasses endpoints endpointslices events \
    flowschemas horizontalpodautoscalers ingress ingressclasses ipaddresses jobs leases \
    limitranges masterleases minions mutatingadmissionpolicies mutatingadmissionpolicybindings \
    mutatingwebhookconfigurations namespaces networkpolicies peerserverleases \
    persistentvolumeclaims persistentvolumes podcertificaterequests poddisruptionbudgets pods \
    podsecuritypolicy podtemplates priorityclasses prioritylevelconfigurations ranges replicasets \
    resourceclaims resourceclaimtemplates resourcequotas resourceslices rolebindings roles \
    runtimeclasses secrets serviceaccounts servicecidrs services specs statefulsets storageclasses \
    storageversionmigrations storageversions validatingadmissionpolicies \
    validatingadmissionpolicybindings validatingwebhookconfigurations volumeattachments \
    volumeattributesclasses buildconfigs builds deploymentconfigs images imagestreams oauth routes \
    templates useridentities users groups";

/// The tables of pseudonyms for the names in keys.
#[derive(Clone, Debug, Default)]
pub(super) struct KeyNames {
    /// The parts of prefixes. A custom resource is listed as `GROUP/RESOURCE`.
    pub prefixes: BTreeMap<String, String>,
    pub groups: BTreeMap<String, String>,
    pub writers: BTreeMap<String, String>,
    new_prefixes: BTreeSet<String>,
    new_groups: BTreeSet<String>,
    new_writers: BTreeSet<String>,
}

/// A part of a prefix, between slashes.
enum Part<'p> {
    /// A part that says nothing about the site.
    Public(&'p str),
    Group(&'p str),
    /// A part of the site's own, and its name in the table.
    Own(&'p str, String),
}

fn parts(prefix: &str) -> Vec<Part<'_>> {
    let is_below = |root: &&str| {
        prefix.strip_prefix(*root).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let is_kubernetes = PREFIXES.iter().any(is_below);
    let is_built_in = |part: &str| BUILT_IN_RESOURCES.split(' ').any(|known| known == part);
    let is_replaced =
        |part: &str| words::is_pseudonym(part) || mark_end(part.as_bytes(), 0) == Some(part.len());
    let (mut parts, mut group) = (Vec::new(), None);
    for (at, part) in prefix.split('/').enumerate() {
        parts.push(match group {
            _ if part.is_empty() || is_replaced(part) => Part::Public(part),
            Some(group) => Part::Own(part, format!("{group}/{part}")),
            None if is_kubernetes && (at == 1 || is_built_in(part)) => Part::Public(part),
            None if is_kubernetes && at == 2 && part.contains('.') => {
                group = Some(part);
                Part::Group(part)
            }
            None => Part::Own(part, part.to_owned()),
        });
    }
    parts
}

/// Notes a name if there is room. Further ones are masked word by word.
fn add(names: &mut BTreeSet<String>, name: &str) {
    if names.len() < MAX_NAMES {
        names.insert(name.to_owned());
    }
}

impl KeyNames {
    fn learn_prefix(&mut self, prefix: &str) {
        for part in parts(prefix) {
            match part {
                Part::Public(_) => {}
                Part::Group(group) => add(&mut self.new_groups, group),
                Part::Own(_, listed) => add(&mut self.new_prefixes, &listed),
            }
        }
    }

    pub(super) fn assign_pseudonyms(&mut self, taken: &BTreeSet<String>) {
        let new = std::mem::take;
        number(&mut self.prefixes, new(&mut self.new_prefixes), |n| format!("prefix-{n}"), taken);
        // A dot tells an API group from a resource.
        let group = |n| format!("api-group-{n}.example");
        number(&mut self.groups, new(&mut self.new_groups), group, taken);
        number(&mut self.writers, new(&mut self.new_writers), |n| format!("key-writer-{n}"), taken);
    }

    fn masked_prefix(&self, prefix: &str) -> String {
        let masked = parts(prefix).into_iter().map(|part| match part {
            Part::Public(part) => part,
            Part::Group(group) => self.groups.get(group).map_or(group, String::as_str),
            Part::Own(part, listed) => self.prefixes.get(&listed).map_or(part, String::as_str),
        });
        masked.collect::<Vec<_>>().join("/")
    }

    /// Returns the forms in which logs and metrics name the groups and custom resources, each with
    /// its replacement.
    pub(super) fn words(&self) -> Vec<(String, String)> {
        let mut words: Vec<(String, String)> = self.groups.clone().into_iter().collect();
        for (listed, with) in &self.prefixes {
            let Some((group, resource)) = listed.split_once('/') else { continue };
            let Some(group_with) = self.groups.get(group) else { continue };
            words.push((listed.clone(), format!("{group_with}/{with}")));
            words.push((format!("{resource}.{group}"), format!("{with}.{group_with}")));
        }
        words
    }

    pub(super) fn tables(&self) -> [&BTreeMap<String, String>; 3] {
        [&self.prefixes, &self.groups, &self.writers]
    }

    /// Returns the name behind a pseudonym. Any client of etcd can choose it.
    pub(super) fn real_name(&self, pseudonym: &str) -> Option<String> {
        let in_table = |table: &'_ BTreeMap<String, String>| {
            table.iter().find(|(_, with)| *with == pseudonym).map(|(real, _)| real.clone())
        };
        let resource = |listed: String| listed.rsplit('/').next().unwrap_or_default().to_owned();
        let real = in_table(&self.prefixes).map(resource);
        let real = real.or_else(|| in_table(&self.groups)).or_else(|| in_table(&self.writers))?;
        Some(words::percent_encoded(&real))
    }
}

impl Masks {
    /// Learns the names and addresses in a line of figures.
    pub fn learn_figure(&mut self, line: &[u8]) {
        let hides_keys = self.hides.contains(&Hide::KeyNames);
        let learnt = replace_strings(line, |field, text| {
            self.note_pseudonyms(text.as_bytes());
            self.learn_site_words(text.as_bytes());
            match field {
                Field::Prefix if hides_keys => self.keys.learn_prefix(text),
                Field::Writer if hides_keys && !words::is_pseudonym(text) => {
                    add(&mut self.keys.new_writers, text);
                }
                Field::Name if !text.is_empty() => {
                    self.learn_name(text.as_bytes(), NameKind::Member);
                    self.learn(text.as_bytes());
                }
                _ => self.learn(text.as_bytes()),
            }
            text.to_owned()
        });
        if learnt.is_none() {
            self.learn(line);
        }
    }

    /// Masks a line of figures, and adds the replacements to `counts` by kind. Its numbers, ids and
    /// fixed words stay, whatever a host is called.
    pub fn mask_figure<'a>(
        &self,
        line: &'a [u8],
        counts: &mut BTreeMap<String, u64>,
    ) -> Cow<'a, [u8]> {
        let hides_keys = self.hides.contains(&Hide::KeyNames);
        let masked = replace_strings(line, |field, text| {
            let pseudonym = match field {
                Field::Prefix if hides_keys => {
                    Some((self.mask_words(&self.keys.masked_prefix(text), 0..0), Hide::KeyNames))
                }
                Field::Writer if hides_keys => {
                    self.keys.writers.get(text).map(|with| (with.clone(), Hide::KeyNames))
                }
                Field::Name => self.name(text, NameKind::Member),
                _ => None,
            };
            let Some((with, hide)) = pseudonym else {
                return String::from_utf8_lossy(&self.mask(text.as_bytes(), counts)).into_owned();
            };
            if with != text {
                *counts.entry(hide.label().to_owned()).or_default() += 1;
            }
            with
        });
        masked.unwrap_or_else(|| self.mask(line, counts))
    }
}
