//! Applies replacements to one line and counts them.

use std::{borrow::Cow, collections::BTreeMap, ops::Range};

use super::shape::{part, rest};

/// The kind of data that is redacted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Password,
    Token,
    PrivateKey,
    KeyName,
    Value,
    User,
}

impl Kind {
    /// Returns the name under which the manifest counts this kind.
    pub(super) fn name(self) -> &'static str {
        match self {
            Kind::Password => "password",
            Kind::Token => "token",
            Kind::PrivateKey => "private key",
            Kind::KeyName => "key name",
            Kind::Value => "value",
            Kind::User => "user name",
        }
    }

    /// Returns the replacement marker. It contains no quote or backslash, so valid JSON stays
    /// valid.
    pub(super) fn mark(self) -> &'static str {
        match self {
            Kind::Password => "[password removed]",
            Kind::Token => "[token removed]",
            Kind::PrivateKey => "[private key removed]",
            Kind::KeyName => "[key]",
            Kind::Value => "[value removed]",
            Kind::User => "[user removed]",
        }
    }
}

/// The kinds with a fixed marker. Text that starts with one has already been redacted.
const MARKED_KINDS: [Kind; 5] =
    [Kind::Password, Kind::Token, Kind::PrivateKey, Kind::Value, Kind::User];

/// Returns the end of the marker that starts at `at`, if there is one.
pub(super) fn mark_end(line: &[u8], at: usize) -> Option<usize> {
    let here = rest(line, at);
    MARKED_KINDS
        .iter()
        .find(|kind| here.starts_with(kind.mark().as_bytes()))
        .map(|kind| at + kind.mark().len())
}

/// A line that is being redacted. Replacements must be made from left to right.
pub(super) struct Cut<'l, 'c> {
    /// The original line.
    pub(super) line: &'l [u8],
    out: Vec<u8>,
    copied: usize,
    is_cut: bool,
    /// The most recently replaced span.
    last: Option<Range<usize>>,
    /// The offset where the current piece of a split line starts, after the context from the
    /// previous piece. `output_seam` is that offset in the output.
    seam: usize,
    output_seam: Option<usize>,
    /// The end of the current piece, if the line continues in another one.
    pub(super) split_at: Option<usize>,
    counts: &'c mut BTreeMap<&'static str, u64>,
}

impl<'l, 'c> Cut<'l, 'c> {
    pub(super) fn new(line: &'l [u8], counts: &'c mut BTreeMap<&'static str, u64>) -> Self {
        Self {
            line,
            out: Vec::new(),
            copied: 0,
            is_cut: false,
            last: None,
            seam: 0,
            output_seam: None,
            split_at: None,
            counts,
        }
    }

    /// Starts on a line whose current piece begins at `seam`. The text before it is only context.
    pub(super) fn with_context(
        line: &'l [u8],
        seam: usize,
        counts: &'c mut BTreeMap<&'static str, u64>,
    ) -> Self {
        Self { seam, ..Self::new(line, counts) }
    }

    pub(super) fn last(&self) -> Option<Range<usize>> {
        self.last.clone()
    }

    /// Replaces a span with the marker of `kind`, unless it is empty or already redacted. Returns
    /// the offset to resume at.
    pub(super) fn remove(&mut self, span: Range<usize>, kind: Kind) -> usize {
        self.replace(span, kind.mark().as_bytes(), kind)
    }

    /// Replaces a span with `with` and counts it. Returns the offset to resume at.
    pub(super) fn replace(&mut self, span: Range<usize>, with: &[u8], kind: Kind) -> usize {
        if let Some(end) = mark_end(self.line, span.start) {
            return end;
        }
        if span.is_empty() || span.start < self.copied {
            return span.end;
        }
        self.swap(span.clone(), with);
        self.count(kind);
        span.end
    }

    /// Replaces a span without counting it.
    pub(super) fn swap(&mut self, span: Range<usize>, with: &[u8]) {
        if self.output_seam.is_none() && self.seam <= span.start {
            self.output_seam = Some(self.out.len() + self.seam - self.copied);
        }
        self.out.extend_from_slice(part(self.line, self.copied..span.start));
        self.out.extend_from_slice(with);
        // If the secret started in the previous piece, that piece already has the marker.
        if self.output_seam.is_none() && self.seam <= span.end {
            self.output_seam = Some(self.out.len());
        }
        self.copied = span.end;
        self.is_cut = true;
        self.last = Some(span);
    }

    pub(super) fn count(&mut self, kind: Kind) {
        *self.counts.entry(kind.name()).or_default() += 1;
    }

    /// Returns the start of the current piece in the output.
    pub(super) fn seam(&self) -> usize {
        self.output_seam.unwrap_or_else(|| self.out.len() + self.seam - self.copied)
    }

    /// Returns the redacted line.
    pub(super) fn finish(mut self) -> Cow<'l, [u8]> {
        if !self.is_cut {
            return Cow::Borrowed(self.line);
        }
        self.out.extend_from_slice(rest(self.line, self.copied));
        Cow::Owned(self.out)
    }
}
