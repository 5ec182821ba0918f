//! Splits the header of a journal's line without parsing its date, by comparing it with an earlier
//! one. Most lines have the minute and the host of the line before them.

/// The parts of a journal's line behind the date and the host.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Tagged<'a> {
    /// The line from the program's name on.
    pub(crate) behind_host: &'a str,
    pub(crate) program: &'a str,
    pub(crate) message: &'a str,
}

/// The date and the host of a header that was parsed in full.
#[derive(Debug, Default)]
pub(crate) struct LastHeader {
    /// The text before the seconds.
    minute: String,
    /// The length of the seconds with their fraction.
    seconds_len: usize,
    /// The text between the seconds and the program: the zone and the host.
    host: String,
}

impl LastHeader {
    /// Remembers the header of a line. `program` is the part of `text` that names its writer.
    pub(crate) fn learn(&mut self, text: &str, program: &str) -> Option<()> {
        let (header, _) = split_before(text, program)?;
        let colon = memchr::memchr_iter(b':', header.as_bytes()).nth(1)?;
        let (minute, rest) = header.split_at_checked(colon + 1)?;
        let host = rest.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
        minute.clone_into(&mut self.minute);
        host.clone_into(&mut self.host);
        self.seconds_len = rest.len() - host.len();
        Some(())
    }

    /// Splits a line that has the same minute and host, and then `name[pid]: ` or `kernel: `.
    pub(crate) fn split<'a>(&self, text: &'a str) -> Option<Tagged<'a>> {
        let rest = text.strip_prefix(self.minute.as_str())?;
        let (seconds, rest) = rest.split_at_checked(self.seconds_len)?;
        let behind_host = rest.strip_prefix(self.host.as_str()).filter(|_| are_seconds(seconds))?;
        let end = behind_host.bytes().position(|it| !it.is_ascii_alphanumeric() && it != b'-')?;
        let (program, rest) = behind_host.split_at_checked(end)?;
        let message =
            behind_pid(rest).or_else(|| rest.strip_prefix(": ").filter(|_| program == "kernel"))?;
        let is_name = program.as_bytes().first().is_some_and(u8::is_ascii_alphabetic);
        is_name.then_some(Tagged { behind_host, program, message })
    }
}

/// Splits a text before `part`, if that is a slice of it.
pub(crate) fn split_before<'a>(text: &'a str, part: &str) -> Option<(&'a str, &'a str)> {
    let offset = part.as_ptr().addr().checked_sub(text.as_ptr().addr())?;
    text.split_at_checked(offset).filter(|(_, rest)| !rest.is_empty())
}

fn are_seconds(text: &str) -> bool {
    match text.as_bytes() {
        [b'0'..=b'5', b'0'..=b'9'] => true,
        [b'0'..=b'5', b'0'..=b'9', b'.', fraction @ ..] => fraction.iter().all(u8::is_ascii_digit),
        _ => false,
    }
}

/// Strips `[812]: `.
fn behind_pid(text: &str) -> Option<&str> {
    /// Linux allows process ids up to 2²².
    const MAX_DIGITS: usize = 7;
    let [b'[', inside @ ..] = text.as_bytes() else { return None };
    let digits = inside.iter().position(|byte| !byte.is_ascii_digit())?;
    let is_closed = matches!(inside.get(digits..)?, [b']', b':', b' ', ..]);
    text.get(digits + "[]: ".len()..).filter(|_| is_closed && (1..=MAX_DIGITS).contains(&digits))
}
