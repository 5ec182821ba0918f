//! The names of several inputs, for showing them to a person.
//!
//! Cited paths begin with an input's number in the order of the digests, so that a diagnosis does
//! not depend on the command line. A reader would take that number for the position of an argument.

use super::Untrusted;

/// The path of a file that was given alone.
const LONE_FILE: &str = "input";

/// The number of a digest's digits in the label of an input.
const LABEL_DIGITS: usize = 6;

/// The names of the inputs, in the order of their numbers. There are none for a single input.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InputNames {
    /// Names that depend only on the content.
    labels: Vec<String>,
    /// The names on the command line, if the report may show them.
    given: Vec<String>,
}

impl InputNames {
    /// Labels each input by its digest.
    pub fn of_digests<'d>(digests: impl IntoIterator<Item = &'d str>) -> Self {
        let label =
            |digest: &str| format!("input-{}", digest.get(..LABEL_DIGITS).unwrap_or(digest));
        Self { labels: digests.into_iter().map(label).collect(), given: Vec::new() }
    }

    /// Shows these names from now on.
    pub fn show(&mut self, given: Vec<String>) {
        self.given = given;
    }

    /// Splits a cited path into the given name of its input and the rest.
    pub fn split<'p>(&self, path: &'p str) -> Option<(&str, &'p str)> {
        split(&self.given, path)
    }

    /// Returns a cited path with the given name of its input, if that may be shown.
    pub fn path(&self, path: &str) -> Untrusted {
        self.split(path).map_or_else(|| path.into(), join)
    }

    /// Returns the name of a folder that stands for a member. It never begins with an input's number.
    pub fn folder(&self, folder: &str) -> Untrusted {
        let named = self.split(folder).or_else(|| split(&self.labels, folder));
        named.map_or_else(|| folder.into(), join)
    }
}

fn split<'n, 'p>(names: &'n [String], path: &'p str) -> Option<(&'n str, &'p str)> {
    let (number, rest) = path.split_once('/').unwrap_or((path, ""));
    let name = names.get(number.parse::<usize>().ok()?.checked_sub(1)?)?;
    Some((name, if rest == LONE_FILE { "" } else { rest }))
}

fn join((name, rest): (&str, &str)) -> Untrusted {
    if rest.is_empty() { name.into() } else { format!("{name}/{rest}").into() }
}
