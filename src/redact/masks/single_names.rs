//! Masks names that stand alone, such as those in a manifest. The caller knows their kind.

use std::ops::Range;

use super::{Hide, Masks, apply_replacements, free_text, places::NameKind};
use crate::sort::StableSort;

impl Masks {
    /// Learns a host name that does not come from a line of evidence.
    pub fn learn_host(&mut self, name: &str) {
        self.learn_name(name.as_bytes(), NameKind::Host);
    }

    /// Learns the name of an account that does not come from a line of evidence.
    pub fn learn_login(&mut self, name: &str) {
        if self.hides.contains(&Hide::SiteWords) {
            self.site_words.learn(name.as_bytes());
            self.site_words.learn_login(name.as_bytes());
        }
    }

    /// Returns the pseudonym of a host name, or the name itself if it has none.
    pub fn host(&self, name: &str) -> String {
        self.known_host(name).unwrap_or_else(|| self.mask_words(name, 0..0))
    }

    /// Returns the pseudonym of a word if it is a host's name.
    pub fn known_host(&self, word: &str) -> Option<String> {
        self.name(word, NameKind::Host).map(|(with, _)| with)
    }

    /// Returns the pseudonym of an account, or the name itself if it has none.
    pub fn login(&self, name: &str) -> String {
        self.mask_words(name, 0..name.len())
    }

    /// Masks only the site's own words in a file's name, whose other words tell its purpose.
    pub fn file_name(&self, name: &str) -> String {
        self.mask_words(name, 0..0)
    }

    pub(super) fn mask_words(&self, text: &str, account: Range<usize>) -> String {
        if !self.hides.contains(&Hide::SiteWords) {
            return text.to_owned();
        }
        let mut accounts = free_text::ordinary_names(text.as_bytes());
        accounts.push(account);
        accounts.stable_sort_by_key(|span| span.start);
        let swaps = self.site_words.replacements(text.as_bytes(), &accounts);
        String::from_utf8_lossy(&apply_replacements(text.as_bytes(), swaps)).into_owned()
    }
}
