//! The pseudonym map as a JSON file. It lists the real names, so only its owner can unmask a
//! report.

use std::{collections::BTreeMap, net::IpAddr};

use serde::{Deserialize, Serialize};

use super::{Masks, words};

/// The format identifier in the file.
const FORMAT: &str = "etcd-triage/map/1";

#[derive(Serialize, Deserialize)]
struct Map {
    format: String,
    #[serde(default)]
    addresses: BTreeMap<String, String>,
    #[serde(default)]
    hosts: BTreeMap<String, String>,
    #[serde(default)]
    domains: BTreeMap<String, String>,
    #[serde(default)]
    names: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    prefixes: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    groups: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    writers: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    jobs: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    words: BTreeMap<String, String>,
}

/// A failure to read a pseudonym map.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MapError {
    /// The file is not a pseudonym map in a known format.
    #[error("is not a pseudonym map: {0}")]
    InvalidFormat(String),
    /// A pseudonym is malformed or is used for two names.
    #[error("is not a pseudonym map: \"{0}\" is not a pseudonym, or stands for two names")]
    Ambiguous(String),
}

impl Masks {
    /// Serializes the map as JSON, from real name to pseudonym.
    ///
    /// # Errors
    /// Not expected to fail, because the map contains only strings.
    pub fn to_text(&self) -> Result<String, serde_json::Error> {
        let map = Map {
            format: FORMAT.to_owned(),
            addresses: self
                .addresses
                .pairs()
                .map(|(real, with)| (real.to_string(), with.to_string()))
                .collect(),
            hosts: self.hosts.clone(),
            domains: self.domains.clone(),
            names: self.names.clone(),
            prefixes: self.keys.prefixes.clone(),
            groups: self.keys.groups.clone(),
            writers: self.keys.writers.clone(),
            jobs: self.jobs.stems.clone(),
            words: self.site_words.table.clone(),
        };
        Ok(serde_json::to_string_pretty(&map)? + "\n")
    }

    /// Reads a map that was written before.
    ///
    /// # Errors
    /// Fails if `text` is not a pseudonym map or is damaged.
    pub fn read(text: &str) -> Result<Self, MapError> {
        let map: Map = serde_json::from_str(text)
            .map_err(|error| MapError::InvalidFormat(error.to_string()))?;
        if map.format != FORMAT {
            return Err(MapError::InvalidFormat(format!("its format is {}", map.format)));
        }
        let mut masks =
            Self { hosts: map.hosts, domains: map.domains, names: map.names, ..Self::default() };
        let mut seen = std::collections::BTreeSet::new();
        (masks.keys.prefixes, masks.keys.groups) = (map.prefixes, map.groups);
        (masks.keys.writers, masks.jobs.stems) = (map.writers, map.jobs);
        masks.site_words.table = map.words;
        let tables = [&masks.hosts, &masks.domains, &masks.names, &masks.jobs.stems].into_iter();
        let tables = tables.chain([&masks.site_words.table]);
        for with in tables.chain(masks.keys.tables()).flat_map(BTreeMap::values) {
            if !words::is_pseudonym(with) || !seen.insert(with) {
                return Err(MapError::Ambiguous(with.clone()));
            }
        }
        for (real, with) in map.addresses {
            let (Ok(real), Ok(address)) = (real.parse::<IpAddr>(), with.parse::<IpAddr>()) else {
                return Err(MapError::Ambiguous(with));
            };
            if !masks.addresses.restore(real, address) {
                return Err(MapError::Ambiguous(with));
            }
        }
        masks.assign_pseudonyms();
        Ok(masks)
    }
}
