//! Keys that somebody counted by their kind: `etcdctl get /registry --prefix --keys-only | …`.

use super::observed::Heard;
use crate::{
    bundle::{Line, Quote},
    catalog::{Degree, sign},
    heuristics::prose::paragraphs::told,
};

/// So many objects of one kind few clusters have: each listing of them reads all.
const MANY: u64 = 20_000;

/// What was counted in one text.
#[derive(Debug, Default)]
pub(crate) struct Counted {
    /// Somebody lists keys there.
    is_listing: bool,
    many: Option<Quote>,
}

impl Counted {
    /// A line that no program's header stands before, spelt plainly.
    pub(crate) fn line(&mut self, line: Line<'_>, words: &str) {
        self.is_listing |= words.contains("keys-only");
        if self.is_listing && self.many.is_none() && count(words).is_some_and(|count| count >= MANY) {
            self.many = Some(line.quote());
        }
    }

    /// Adds that there are many of one kind.
    pub(crate) fn tell(self, heard: &mut Heard) {
        if let Some(quote) = self.many {
            heard.note(sign::OBJECTS_MANY, told(Degree::Suggests, Some(quote)));
        }
    }
}

/// A row: the number and the kind.
fn count(words: &str) -> Option<u64> {
    let (count, kind) = words.trim().split_once(' ')?;
    let is_kind = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '/' | '-' | '_');
    count.parse().ok().filter(|_| kind.trim().chars().all(is_kind))
}

#[test]
fn rows_with_a_number_and_a_kind_are_counts() {
    assert_eq!(count("46072 rolebindings"), Some(46072));
    assert_eq!(count("  310 /registry/pods"), Some(310));
    assert_eq!(count("2026 was a good year"), None);
}
