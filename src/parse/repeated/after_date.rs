//! Matches the text between a line's date and its record: host, process, and a PID that changes
//! with each start.

use super::literal::Literal;
use crate::{catalog::messages::compare::strip_prefix, line::digits::leading_digits};

/// Maximum number of digits in a PID.
const MAX_PID_DIGITS: usize = 10;

/// A pattern of literal text and bracketed numbers: ` db-1 sshd[`, a number, `]: `.
#[derive(Debug)]
pub(super) struct AfterDate {
    first: Box<[u8]>,
    more: Vec<(Number, Box<[u8]>)>,
    /// The last matched text, tried first because the PID rarely changes.
    last_match: Literal,
}

impl PartialEq for AfterDate {
    fn eq(&self, other: &Self) -> bool {
        (&self.first, &self.more) == (&other.first, &other.more)
    }
}

/// The kind of a bracketed number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Number {
    /// A PID: `[812]`.
    Process,
    /// Seconds since the boot, as the kernel writes them: `[   12.345678]`.
    Boot,
}

impl AfterDate {
    /// Builds the pattern from the text of a fully parsed line.
    pub(super) fn new(text: &str) -> Self {
        let mut words: Box<[u8]> = [].into();
        let mut more: Vec<(Number, Box<[u8]>)> = Vec::new();
        let mut begin = 0;
        let mut at = 0;
        let mut close = |to: usize, more: &mut Vec<(Number, Box<[u8]>)>, begin: usize| {
            let part: Box<[u8]> = text.as_bytes().get(begin..to).unwrap_or_default().into();
            match more.last_mut() {
                Some((_, words)) => *words = part,
                None => words = part,
            }
        };
        while let Some(open) = text.get(at..).and_then(|rest| rest.find('[')) {
            let inside = at + open + 1;
            at = inside;
            let Some((number, length)) = text.as_bytes().get(inside..).and_then(number) else {
                continue;
            };
            close(inside, &mut more, begin);
            more.push((number, [].into()));
            (begin, at) = (inside + length, inside + length);
        }
        close(text.len(), &mut more, begin);
        Self { first: words, more, last_match: Literal::new(text.as_bytes()) }
    }

    /// Whether the pattern is empty.
    pub(super) fn is_empty(&self) -> bool {
        self.first.is_empty() && self.more.is_empty()
    }

    /// Returns the rest of a text that begins with this pattern.
    #[inline]
    pub(super) fn strip_from<'t>(&mut self, text: &'t [u8]) -> Option<&'t [u8]> {
        self.last_match.strip_from(text).or_else(|| self.strip_by_parts(text))
    }

    #[inline(never)]
    fn strip_by_parts<'t>(&mut self, text: &'t [u8]) -> Option<&'t [u8]> {
        let mut rest = strip_prefix(text, &self.first)?;
        for (kind, words) in &self.more {
            let (number, length) = number(rest)?;
            rest = strip_prefix(rest.get(length..)?, words).filter(|_| number == *kind)?;
        }
        self.last_match = Literal::new(text.get(..text.len() - rest.len())?);
        Some(rest)
    }
}

/// Returns the kind and length of a leading number that ends with `]`.
fn number(text: &[u8]) -> Option<(Number, usize)> {
    let digits = leading_digits(text);
    if digits > 0 && text.get(digits) == Some(&b']') {
        return (digits <= MAX_PID_DIGITS).then_some((Number::Process, digits));
    }
    let blanks = text.iter().take_while(|b| **b == b' ').count();
    let seconds = leading_digits(text.get(blanks..)?);
    let point = blanks + seconds;
    let fraction = text.get(point..)?.strip_prefix(b".").map(leading_digits)?;
    (seconds > 0 && fraction == 6 && text.get(point + 7) == Some(&b']'))
        .then_some((Number::Boot, point + 7))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pid_and_uptime_may_differ_but_names_may_not() {
        for (one, other, is_met) in [
            (" db-1 sshd[812]: ", " db-1 sshd[7]: ", true),
            (" db-1 sshd[812]: ", " db-1 sshd[4294967295]: ", true),
            (" db-1 sshd[812]: ", " db-2 sshd[812]: ", false),
            (" db-1 sshd[812]: ", " db-1 crond[812]: ", false),
            (" db-1 sshd[812]: ", " db-1 sshd[]: ", false),
            (" db-1 sshd[812]: ", " db-1 sshd[8 2]: ", false),
            (" db-1 sshd[812]: ", " db-1 sshd[   12.345678]: ", false),
            (" db-1 sshd[812]: ", " db-1 sshd[12345678901234567890]: ", false),
            (" db-1 kernel: [   12.345678] ", " db-1 kernel: [99912.345678] ", true),
            (" db-1 kernel: [   12.345678] ", " db-1 kernel: [99912.34567] ", false),
            (" db-1 systemd: ", " db-1 systemd: ", true),
            (" a[x]b[7]c[8]", " a[x]b[9]c[10]", true),
            ("", "", true),
        ] {
            let line = format!("{other}words");
            assert_eq!(
                AfterDate::new(one).strip_from(line.as_bytes()),
                is_met.then_some(&b"words"[..]),
                "{one:?} {other:?}"
            );
            assert_eq!(AfterDate::new(one) == AfterDate::new(other), is_met, "{one:?} {other:?}");
        }
    }
}
