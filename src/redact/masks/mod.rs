//! Stable pseudonyms for addresses, hosts and members. A collection has one table of them, which
//! stays with the customer.

mod addresses;
mod definitions;
mod figures;
mod file;
mod free_text;
mod hide;
mod history;
mod jobs;
mod logins;
mod places;
mod replace;
mod single_names;
mod site_words;
mod spelling;
mod vocabulary;
mod words;

#[cfg(test)]
mod tests;

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use aho_corasick::AhoCorasick;

use addresses::Addresses;
use definitions::Definitions;
use figures::KeyNames;
pub use file::MapError;
pub use hide::Hide;
use jobs::JobNames;
use places::NameKind;
use replace::{apply_replacements, number};
use site_words::SiteWords;
pub(crate) use vocabulary::{is_in_vocabulary, vocabulary_lines};

/// The maximum number of hosts, of domains and of members that get a pseudonym. Further names stay
/// unmasked; no cluster has that many.
const MAX_NAMES: usize = 4096;

/// The most pseudonyms that are noted in the evidence: more than one redacted bundle can have.
const MAX_TAKEN: usize = 16 * MAX_NAMES;

/// The table of pseudonyms. Pass every line to `learn`, call `assign_pseudonyms`, then `mask` the
/// lines.
///
/// - A host becomes `host-1`, its domain `site-1.example`, a member `member-1`. If any member is
///   named after its host, all members get host pseudonyms, even if their hosts are unknown, so
///   that they keep their sort order.
/// - An IPv4 address maps into the unused range 240.0.0.0/4, preserving shared prefixes of 8, 16 or
///   24 bits. An IPv6 address maps into 2001:db8::/32 (RFC 3849), preserving shared prefixes of 48
///   or 64 bits. Loopback, link-local, multicast and unspecified addresses are kept.
/// - In figures, a prefix becomes `prefix-1`, an API group `api-group-1.example` and a writer
///   `key-writer-1`. The built-in resources of Kubernetes are kept.
/// - A program, unit or pod becomes `job-name-1`. Those that any site has are kept.
/// - Any other word of the site's own becomes `anon1`.
/// - Pseudonyms that were assigned together sort like the real names, so a report keeps its row
///   order.
/// - Text that looks like a pseudonym is kept, so masking again, with any table, changes nothing.
#[derive(Clone, Debug, Default)]
pub struct Masks {
    hides: BTreeSet<Hide>,
    addresses: Addresses,
    hosts: BTreeMap<String, String>,
    domains: BTreeMap<String, String>,
    names: BTreeMap<String, String>,
    keys: KeyNames,
    jobs: JobNames,
    site_words: SiteWords,
    definitions: Definitions,
    /// Strings in the evidence that already look like pseudonyms. They are never assigned.
    taken: BTreeSet<String>,
    new_hosts: BTreeSet<String>,
    new_domains: BTreeSet<String>,
    new_names: BTreeSet<String>,
    search: Option<Search>,
}

/// The matcher for the names that are replaced wherever they occur as a word.
#[derive(Clone, Debug)]
struct Search {
    words: AhoCorasick,
    with: Vec<(String, Hide)>,
}

/// A span of a line, its replacement and its kind.
type Replacement = (Range<usize>, String, Hide);

impl Masks {
    /// Creates an empty table that masks the given kinds.
    pub fn new(hides: impl IntoIterator<Item = Hide>) -> Self {
        Self { hides: hides.into_iter().collect(), ..Self::default() }
    }

    /// Changes the kinds that the table masks.
    #[must_use]
    pub fn hiding(mut self, hides: impl IntoIterator<Item = Hide>) -> Self {
        self.hides = hides.into_iter().collect();
        self.search = self.search();
        self
    }

    /// Learns the names and addresses in a line of evidence, given without its newline.
    pub fn learn(&mut self, line: &[u8]) {
        self.learn_cluster(line);
        self.learn_site_words(line);
    }

    fn learn_site_words(&mut self, text: &[u8]) {
        if self.hides.contains(&Hide::SiteWords) {
            self.site_words.learn(text);
        }
    }

    fn note_pseudonyms(&mut self, line: &[u8]) {
        words::pseudonyms(line, |found| {
            if self.taken.len() < MAX_TAKEN {
                self.taken.insert(found);
            }
        });
    }

    /// Learns the addresses, hosts and members in a line.
    fn learn_cluster(&mut self, line: &[u8]) {
        if self.hides.contains(&Hide::Addresses) {
            self.addresses.learn(line);
        }
        if self.hides.contains(&Hide::Hosts) || self.hides.contains(&Hide::Names) {
            self.note_pseudonyms(line);
            self.learn_names(line);
            if let Some(setting) = self.definitions.learn(line) {
                self.learn_names(setting.as_bytes());
            }
        }
    }

    fn learn_names(&mut self, line: &[u8]) {
        for (span, place) in places::find_names(line) {
            self.learn_name(line.get(span).unwrap_or_default(), place);
        }
    }

    fn learn_name(&mut self, name: &[u8], place: NameKind) {
        let Ok(name) = std::str::from_utf8(name) else { return };
        match place {
            NameKind::Host
                if self.hides.contains(&Hide::Hosts) && words::is_site_specific(name) =>
            {
                let name = name.to_ascii_lowercase();
                let (label, domain) = name
                    .split_once('.')
                    .map_or((&*name, None), |(label, domain)| (label, Some(domain)));
                let room = |set: &BTreeSet<String>| set.len() < MAX_NAMES;
                if !self.hosts.contains_key(label)
                    && room(&self.new_hosts)
                    && words::is_label(label)
                {
                    self.new_hosts.insert(label.to_owned());
                }
                if let Some(domain) = domain
                    .filter(|domain| !self.domains.contains_key(*domain) && room(&self.new_domains))
                {
                    self.new_domains.insert(domain.to_owned());
                }
            }
            NameKind::Member
                if self.hides.contains(&Hide::Names)
                    && words::is_member(name)
                    && self.new_names.len() < MAX_NAMES =>
            {
                self.new_names.insert(name.to_owned());
            }
            _ => {}
        }
    }

    /// Assigns pseudonyms to everything learnt so far.
    pub fn assign_pseudonyms(&mut self) {
        let definitions = std::mem::take(&mut self.definitions);
        definitions.expand(|line| self.learn_names(line.as_bytes()));
        self.addresses.assign_pseudonyms();
        let taken = std::mem::take(&mut self.taken);
        let mut names = std::mem::take(&mut self.new_names);
        let is_host = |name: &str| self.hosts.contains_key(name) || self.new_hosts.contains(name);
        if names.iter().any(|name| is_host(&name.to_ascii_lowercase())) {
            self.new_hosts.extend(
                names
                    .iter()
                    .map(|name| name.to_ascii_lowercase())
                    .filter(|name| words::is_label(name)),
            );
        }
        number(
            &mut self.hosts,
            std::mem::take(&mut self.new_hosts),
            |n| format!("host-{n}"),
            &taken,
        );
        number(
            &mut self.domains,
            std::mem::take(&mut self.new_domains),
            |n| format!("site-{n}.example"),
            &taken,
        );
        names.retain(|name| !self.is_covered_by_host(name));
        number(&mut self.names, names, |n| format!("member-{n}"), &taken);
        self.keys.assign_pseudonyms(&taken);
        self.jobs.assign_pseudonyms(&taken);
        self.site_words.assign_pseudonyms(&taken);
        self.taken = taken;
        self.search = self.search();
    }

    /// Whether a member's name is a host name, possibly combined with generic words. Masking the
    /// host then covers it.
    fn is_covered_by_host(&self, name: &str) -> bool {
        let lower = name.to_ascii_lowercase();
        if self.hosts.contains_key(&lower) {
            return true;
        }
        let parts = lower.split_once('.');
        if parts.is_some_and(|(label, domain)| {
            self.hosts.contains_key(label) && self.domains.contains_key(domain)
        }) {
            return true;
        }
        let with_host = |host: &String| {
            let (before, after) = lower.split_once(host.as_str())?;
            let is_edge = |text: &str, end: Option<char>| {
                text.is_empty() || matches!(end, Some('-' | '_' | '.'))
            };
            let edges =
                is_edge(before, before.chars().next_back()) && is_edge(after, after.chars().next());
            (edges && words::is_generic(before) && words::is_generic(after)).then_some(())
        };
        self.hosts
            .keys()
            .filter(|host| words::is_distinctive(host))
            .any(|host| with_host(host).is_some())
    }

    fn search(&self) -> Option<Search> {
        let distinctive_names = |table: &BTreeMap<String, String>, hide| {
            let free = table.iter().filter(|(name, _)| words::is_distinctive(name));
            free.map(|(name, with)| (name.clone(), (with.clone(), hide))).collect::<Vec<_>>()
        };
        let hosts = distinctive_names(&self.hosts, Hide::Hosts);
        // A single-label domain is replaced only after a host name.
        let domains = distinctive_names(&self.domains, Hide::Hosts)
            .into_iter()
            .filter(|(name, _)| name.contains('.'));
        let (words, with): (Vec<_>, Vec<_>) = hosts
            .into_iter()
            .chain(domains)
            .chain(distinctive_names(&self.names, Hide::Names))
            .chain(self.keys.words().into_iter().map(|(word, with)| (word, (with, Hide::KeyNames))))
            .chain(self.jobs.words().into_iter().map(|(word, with)| (word, (with, Hide::JobNames))))
            .filter(|(_, (_, h))| self.hides.contains(h))
            .unzip();
        let words = AhoCorasick::builder().ascii_case_insensitive(true).build(words).ok()?;
        Some(Search { words, with })
    }

    /// Masks a line, and borrows it if nothing changes. Adds the replacements to `counts` by kind.
    pub fn mask<'a>(&self, line: &'a [u8], counts: &mut BTreeMap<String, u64>) -> Cow<'a, [u8]> {
        let masked = self.mask_known_kinds(line, counts);
        if !self.hides.contains(&Hide::SiteWords) {
            return masked;
        }
        let swaps = self.site_words.replacements(&masked, &logins::find(&masked));
        if swaps.is_empty() {
            return masked;
        }
        *counts.entry(Hide::SiteWords.label().to_owned()).or_default() += swaps.len() as u64;
        Cow::Owned(apply_replacements(&masked, swaps).into_owned())
    }

    /// Masks the names whose pseudonyms tell their kind.
    fn mask_known_kinds<'a>(
        &self,
        line: &'a [u8],
        counts: &mut BTreeMap<String, u64>,
    ) -> Cow<'a, [u8]> {
        let mut swaps: Vec<Replacement> = Vec::new();
        if self.hides.contains(&Hide::Addresses) {
            self.addresses.find(line, |span, with| swaps.push((span, with, Hide::Addresses)));
        }
        self.words(line, &mut swaps);
        if self.hides.contains(&Hide::Hosts) || self.hides.contains(&Hide::Names) {
            for (span, place) in places::find_names(line) {
                let Some(name) =
                    line.get(span.clone()).and_then(|name| std::str::from_utf8(name).ok())
                else {
                    continue;
                };
                if let Some((with, hide)) = self.name(name, place) {
                    swaps.push((span, with, hide));
                }
            }
        }
        for (_, _, hide) in &swaps {
            *counts.entry(hide.label().to_owned()).or_default() += 1;
        }
        apply_replacements(line, swaps)
    }

    /// Returns the pseudonym of a name that was found in a host or member position.
    fn name(&self, name: &str, place: NameKind) -> Option<(String, Hide)> {
        if place == NameKind::Member
            && let Some(with) = self.names.get(name)
        {
            return Some((with.clone(), Hide::Names));
        }
        let lower = name.to_ascii_lowercase();
        let host = |label: &str| self.hosts.get(label).map(String::as_str);
        match lower.split_once('.') {
            Some((label, domain)) => {
                let (host, domain) = (host(label), self.domains.get(domain)?);
                Some((format!("{}.{domain}", host.unwrap_or(label)), Hide::Hosts))
            }
            None => host(&lower).map(|host| (host.to_owned(), Hide::Hosts)),
        }
    }

    /// Adds replacements for known names that occur as a word anywhere in the line.
    fn words(&self, line: &[u8], swaps: &mut Vec<Replacement>) {
        let Some(search) = &self.search else { return };
        for found in search.words.find_overlapping_iter(line) {
            let (mut span, Some((with, hide))) =
                (found.range(), search.with.get(found.pattern().as_usize()))
            else {
                continue;
            };
            if !words::is_word(line, &span) {
                continue;
            }
            let mut with = with.clone();
            if let Some((end, domain)) = self.short_domain(line, span.end) {
                (span.end, with) = (end, format!("{with}.{domain}"));
            }
            swaps.push((span, with, *hide));
        }
    }

    /// Returns the end and the pseudonym of a single-label domain like `.lan` at `at`.
    fn short_domain(&self, line: &[u8], at: usize) -> Option<(usize, &str)> {
        let after_dot = line.get(at..)?.strip_prefix(b".")?;
        let length = after_dot.iter().take_while(|b| words::is_name_byte(**b)).count();
        let word = std::str::from_utf8(after_dot.get(..length)?).ok()?.to_ascii_lowercase();
        self.domains.get(&word).map(|domain| (at + 1 + length, domain.as_str()))
    }

    /// Restores the real names and addresses in a line of a report.
    pub fn unmask<'a>(&self, line: &'a [u8]) -> Cow<'a, [u8]> {
        let mut swaps: Vec<Replacement> = Vec::new();
        self.addresses.find_back(line, |span, with| swaps.push((span, with, Hide::Addresses)));
        self.site_words.find_back(line, &mut swaps);
        words::pseudonym_spans(line, |span| {
            let Some(word) = line.get(span.clone()).and_then(|word| std::str::from_utf8(word).ok())
            else {
                return;
            };
            let tables = [&self.hosts, &self.domains, &self.names];
            let real = tables.iter().find_map(|table| table.iter().find(|(_, with)| *with == word));
            if let Some((real, _)) = real {
                swaps.push((span, real.clone(), Hide::Hosts));
            } else if let Some(real) = self.keys.real_name(word) {
                swaps.push((span, real, Hide::KeyNames));
            } else if let Some(real) = self.jobs.real_name(word) {
                swaps.push((span, real, Hide::JobNames));
            }
        });
        apply_replacements(line, swaps)
    }
}
