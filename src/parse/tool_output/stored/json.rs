//! Tracks the path to each value in pretty-printed or single-line JSON.

use std::ops::Range;

use memchr::memmem;

use super::{Segment, Visibility, log_tail::Value, pod, yaml::closing};
use crate::{bundle::Line, text::starts_with_any};

/// The keys with which a Kubernetes object can begin.
const FIRST_KEYS: &[&str] = &["\"apiVersion\"", "\"kind\"", "\"items\"", "\"metadata\""];

/// The common suffix of the keys for container statuses, which only a pod has.
const STATUSES: &str = "ontainerStatuses\"";

/// The common prefix of the conditions in which OpenShift's operator judges the members.
const OPERATOR_CONDITIONS: &str = "EtcdMembers";

#[derive(Debug, Default)]
pub(super) struct Reader {
    path: Vec<Segment>,
    /// For each path element, whether it is a list.
    lists: Vec<bool>,
    /// The key of the next value.
    key: Option<String>,
    /// Whether the JSON has one value per line.
    is_pretty_printed: bool,
    /// Whether the outermost object has been closed.
    is_finished: bool,
    /// The parts of a single-line pod that other parsers may see.
    shared_ranges: Vec<Range<usize>>,
    /// Whether the line contains something that only the pod parser should see.
    is_pod_only: bool,
}

impl Reader {
    /// Returns a parser if an object begins on this trimmed line, or with a lone brace on the
    /// previous line.
    pub(super) fn begin(text: &str, is_behind_brace: bool) -> Option<Self> {
        let is_object = |text: &str| starts_with_any(text, FIRST_KEYS);
        let is_part = || text.starts_with('"') && text.ends_with('[') && text.contains(STATUSES);
        if is_behind_brace && is_object(text) {
            return Some(Self {
                path: vec![Segment::Root],
                lists: vec![false],
                is_pretty_printed: true,
                ..Self::default()
            });
        }
        // A partial copy lacks the enclosing keys.
        if is_part() {
            return Some(Self {
                path: vec![Segment::Root, Segment::Status],
                lists: vec![false; 2],
                is_pretty_printed: true,
                ..Self::default()
            });
        }
        let inner = text.strip_prefix('{')?.trim_start();
        let has = |word: &str| memmem::find(text.as_bytes(), word.as_bytes()).is_some();
        (is_object(inner) && (has(STATUSES) || has(OPERATOR_CONDITIONS))).then(Self::default)
    }

    /// Whether the object was read to its end.
    pub(super) fn is_finished(&self) -> bool {
        self.is_finished
    }

    /// Parses the next line. Returns `None` if it is not part of the object.
    pub(super) fn line(&mut self, line: Line<'_>, pod: &mut pod::Reader) -> Option<Visibility> {
        let text = line.text();
        // A log may follow a truncated object.
        if self.is_pretty_printed && text.starts_with("{\"") {
            return None;
        }
        (self.is_pod_only, self.is_finished) = (false, false);
        self.shared_ranges.clear();
        let mut at = 0;
        while let Some(next) =
            text.get(at..).and_then(|rest| rest.chars().next()).filter(|_| !self.is_finished)
        {
            at += match next {
                '{' | '[' => self.enter(next == '['),
                '}' | ']' => self.leave(line, pod),
                '"' => self.string(line, at, pod)?,
                c if c.is_whitespace() || matches!(c, ',' | ':') => c.len_utf8(),
                _ => self.bare(line, at, pod)?,
            };
        }
        Some(if self.is_pod_only { Visibility::Pod } else { Visibility::All })
    }

    fn enter(&mut self, is_list: bool) -> usize {
        let step = match self.key.take() {
            Some(key) => Segment::from_key(&key),
            None if self.path.is_empty() => Segment::Root,
            None => Segment::Item,
        };
        self.path.push(step);
        self.lists.push(is_list);
        self.is_pod_only |= pod::visibility(&self.path, "") == Visibility::Pod;
        self.is_finished = self.path.len() > super::MAX_DEPTH;
        1
    }

    fn leave(&mut self, line: Line<'_>, pod: &mut pod::Reader) -> usize {
        self.is_pod_only |= pod::visibility(&self.path, "") == Visibility::Pod;
        if self.is_pod_only && !self.is_pretty_printed && pod::is_object_root(&self.path) {
            let parts = self.shared_ranges.drain(..).filter_map(|part| line.text().get(part));
            parts.for_each(|part| pod.add_message(line.with_text(part)));
        }
        pod.leave(&self.path);
        self.path.pop();
        self.lists.pop();
        self.is_finished = self.path.is_empty();
        1
    }

    /// Parses a quoted key or value and returns its length, or `None` if the string is truncated.
    fn string(&mut self, line: Line<'_>, at: usize, pod: &mut pod::Reader) -> Option<usize> {
        let inner = line.text().get(at + 1..)?;
        let end = closing(inner, '"')?;
        let text = inner.get(..end)?;
        let is_key = self.key.is_none() && self.lists.last() == Some(&false);
        if is_key {
            self.key = Some(text.to_owned());
        } else {
            self.value(Value::Escaped(text), at..at + end + 2, line, pod);
        }
        Some(end + 2)
    }

    /// Parses a number, `true`, `false` or `null` and returns its length.
    fn bare(&mut self, line: Line<'_>, at: usize, pod: &mut pod::Reader) -> Option<usize> {
        let rest = line.text().get(at..)?;
        let end = rest.find([',', '}', ']', ' ']).unwrap_or(rest.len());
        let word = rest.get(..end).filter(|word| {
            matches!(*word, "true" | "false" | "null") || word.parse::<f64>().is_ok()
        })?;
        self.value(Value::Plain(word), at..at + end, line, pod);
        Some(end)
    }

    fn value(
        &mut self,
        value: Value<'_>,
        place: Range<usize>,
        line: Line<'_>,
        pod: &mut pod::Reader,
    ) {
        let key = self.key.take().unwrap_or_default();
        let is_pod_only = pod.visibility(&self.path, &key, value.word()) == Visibility::Pod;
        self.is_pod_only |= is_pod_only;
        // In a line with many values, quote each one separately with its key.
        let text = line.text();
        let with_key = place
            .start
            .checked_sub(key.len() + 3)
            .filter(|from| text.get(*from..).is_some_and(|t| t.starts_with('"')));
        let part = with_key.unwrap_or(place.start)..place.end;
        let quoted = text.get(part.clone()).filter(|_| !self.is_pretty_printed).unwrap_or(text);
        pod.value(&self.path, &key, value, line.with_text(quoted));
        if !is_pod_only
            && !self.is_pretty_printed
            && matches!(key.as_str(), "message" | "image" | "reason")
        {
            self.shared_ranges.push(part);
        }
    }
}
