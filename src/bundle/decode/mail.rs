//! Decodes saved mails and mailboxes into their bodies and attachments.

use std::collections::BTreeSet;

use mail_parser::{
    Encoding, Message, MessageParser, MessagePart, MimeHeaders, PartType,
    mailbox::mbox::MessageIterator,
};

/// Maximum size of a mail that is decoded in memory. The large providers accept up to 35 MB,
/// encoded.
pub(in crate::bundle) const MAX_MAIL_BYTES: u64 = 40 << 20;

/// Header fields that occur together only in mails. A settings file may have a single one, such as
/// `date` or `subject`.
const FIELDS: &[&str] = &[
    "from",
    "to",
    "subject",
    "date",
    "message-id",
    "received",
    "return-path",
    "delivered-to",
    "mime-version",
    "content-type",
];

/// Maximum depth of forwarded mails that are unpacked together. A deeper mail counts as a nested
/// archive, under the depth limit for archives.
const MAX_FORWARD_DEPTH: usize = 8;

/// Maximum number of header fields in a mail and its parts. A parsed field takes many times the
/// memory of its line, so a text with more is read as plain text.
const MAX_HEADER_FIELDS: usize = 10_000;

/// Returns the name of a header field: the text before the first colon.
fn field_name(line: &[u8]) -> Option<&[u8]> {
    let name = line.split(|b| *b == b':').next().filter(|name| name.len() < line.len())?;
    name.iter().all(|b| b.is_ascii_alphanumeric() || *b == b'-').then_some(name)
}

/// Returns the line terminator: a carriage return if the text has no newline.
fn line_end(text: &[u8]) -> u8 {
    if memchr::memchr(b'\n', text).is_none() { b'\r' } else { b'\n' }
}

/// Converts classic Mac line endings to newlines.
pub(in crate::bundle) fn normalize_line_endings(text: &mut [u8]) {
    if line_end(text) == b'\r' {
        text.iter_mut().filter(|byte| **byte == b'\r').for_each(|byte| *byte = b'\n');
    }
}

/// Whether a text begins with mail headers. The headers may extend beyond `head`.
pub(in crate::bundle) fn is_mail(head: &[u8]) -> bool {
    let end = line_end(head);
    let mut lines =
        head.split(|b| *b == end).map(|line| line.strip_suffix(b"\r").unwrap_or(line)).peekable();
    // An mbox file has an extra line before each mail.
    lines.next_if(|line| line.starts_with(b"From "));
    let mut found: BTreeSet<&str> = BTreeSet::new();
    while let Some(line) = lines.next() {
        let is_cut = lines.peek().is_none();
        if line.is_empty() || is_cut {
            break;
        }
        if line.starts_with(b" ") || line.starts_with(b"\t") {
            continue;
        }
        let Some(name) = field_name(line) else { return false };
        found.extend(
            FIELDS.iter().copied().filter(|field| name.eq_ignore_ascii_case(field.as_bytes())),
        );
    }
    found.len() >= 3
}

/// One mail, or all mails of a mailbox.
pub(in crate::bundle) struct Mails<'m>(Vec<Message<'m>>);

impl<'m> Mails<'m> {
    /// Parses a mail or mailbox. Returns `None` if it is all unencoded plain text, or has too many
    /// header fields.
    pub(in crate::bundle) fn read(text: &'m [u8]) -> Option<Self> {
        if text.split(|b| *b == b'\n').filter_map(field_name).nth(MAX_HEADER_FIELDS).is_some() {
            return None;
        }
        let parser = MessageParser::default();
        let mails: Vec<Message<'m>> = if text.starts_with(b"From ") {
            MessageIterator::new(text)
                .filter_map(|mail| Some(parser.parse(mail.ok()?.contents())?.into_owned()))
                .collect()
        } else {
            parser.parse(text).into_iter().collect()
        };
        let is_plain = |part: &MessagePart<'_>| {
            part.encoding == Encoding::None && matches!(part.body, PartType::Text(_))
        };
        let is_as_written = mails.iter().flat_map(|mail| &mail.parts).all(is_plain);
        (!is_as_written).then_some(Self(mails))
    }

    /// Calls `take` with the name and content of each body and attachment.
    pub(in crate::bundle) fn for_each_part(&self, take: &mut dyn FnMut(&str, &[u8])) {
        for (number, mail) in (1..).zip(&self.0) {
            let folder = if self.0.len() > 1 { format!("{number}/") } else { String::new() };
            unpack(mail, &folder, 0, take);
        }
    }
}

fn unpack(message: &Message<'_>, folder: &str, depth: usize, take: &mut dyn FnMut(&str, &[u8])) {
    let mut names = BTreeSet::new();
    let mut place = |name: &str| {
        let number = names.len() + 1;
        let is_new = names.insert(name.to_owned());
        if is_new { format!("{folder}{name}") } else { format!("{folder}{number}/{name}") }
    };
    for part in message.text_bodies().chain(message.attachments()) {
        let name = part
            .attachment_name()
            .and_then(|name| name.rsplit(['/', '\\']).next())
            .filter(|name| !name.is_empty());
        match &part.body {
            PartType::Text(text) => take(&place(name.unwrap_or("message.txt")), text.as_bytes()),
            PartType::Html(text) => take(&place(name.unwrap_or("message.html")), text.as_bytes()),
            PartType::Binary(bytes) | PartType::InlineBinary(bytes) => {
                take(&place(name.unwrap_or("attachment")), bytes)
            }
            PartType::Message(inner) if depth < MAX_FORWARD_DEPTH => {
                unpack(inner, &format!("{}/", place("forwarded")), depth + 1, take)
            }
            PartType::Message(inner) => take(&place("forwarded.eml"), inner.raw_message()),
            PartType::Multipart(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAD: &str = "Received: from mx (mx.example.org)\r\n\tby mail; Mon, 1 Dec 2025 08:00:00 +0000\r\nFrom: Ann <ann@example.org>\r\n\
        Subject: etcd\r\nMIME-Version: 1.0\r\n";

    fn texts(mail: &str) -> Option<Vec<(String, String)>> {
        let mut texts = Vec::new();
        Mails::read(mail.as_bytes())?.for_each_part(&mut |name, bytes| {
            texts.push((name.to_owned(), String::from_utf8(bytes.to_vec()).unwrap()))
        });
        Some(texts)
    }

    #[test]
    fn a_mail_is_known_by_its_fields_and_settings_or_a_log_are_none() {
        assert!(is_mail(format!("{HEAD}\r\nHello").as_bytes()));
        assert!(is_mail(
            format!("From ann@example.org Mon Dec  1 08:00:00 2025\n{HEAD}\nHello").as_bytes()
        ));
        assert!(is_mail(format!("{HEAD}\r\nHello").replace("\r\n", "\r").as_bytes()));
        for text in [
            "name: a\ndate: b\nsubject: c\n\n",
            "HTTP/1.1 200 OK\nDate: a\nFrom: b\nContent-Type: c\n\n",
            "",
            "2025-12-01 08:00:00 I | a: b",
        ] {
            assert!(!is_mail(text.as_bytes()), "{text}");
        }
    }

    #[test]
    fn texts_and_attachments_are_as_they_were_written() {
        let lone = format!(
            "{HEAD}Content-Type: text/plain; charset=gb2312\r\nContent-Transfer-Encoding: base64\r\n\r\nw7vT0MjV1r4gZXRjZA==\r\n"
        );
        assert_eq!(texts(&lone).unwrap(), [("message.txt".to_owned(), "没有日志 etcd".to_owned())]);
        let both = format!(
            "{HEAD}Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Type: text/plain\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n\
             a =3D b, a lo=\r\nng line\r\n--b\r\nContent-Type: application/octet-stream; name=\"x/etcd.log\"\r\n\
             Content-Transfer-Encoding: base64\r\nContent-Disposition: attachment; filename=\"x/etcd.log\"\r\n\r\nZXRjZAo=\r\n--b--\r\n"
        );
        assert_eq!(
            texts(&both).unwrap(),
            [
                ("message.txt".to_owned(), "a = b, a long line".to_owned()),
                ("etcd.log".to_owned(), "etcd\n".to_owned())
            ]
        );
        assert_eq!(texts(&format!("{HEAD}Content-Type: text/plain\r\n\r\nas it is\r\n")), None);
        let from = "From a@example.org Mon Dec  1 08:00:00 2025\n";
        let mailbox = texts(&format!("{from}{lone}\n{from}{HEAD}\r\nthe second\r\n")).unwrap();
        let (names, bodies): (Vec<String>, Vec<String>) = mailbox.into_iter().unzip();
        assert_eq!(names, ["1/message.txt", "2/message.txt"]);
        assert!(bodies[1].contains("the second"), "{bodies:?}");
    }

    #[test]
    fn deeply_nested_mails_are_unpacked_up_to_the_limits() {
        let nested = |kind: &str, depth: u32| {
            (0..depth).fold("the end".to_owned(), |inner, _| {
                format!("{HEAD}Content-Type: {kind}\r\n\r\n{inner}")
            })
        };
        let held = texts(&nested("message/rfc822", 100)).unwrap();
        let [(name, rest)] = &*held else { panic!("{held:?}") };
        assert!(name.ends_with("/forwarded.eml") && rest.ends_with("the end"), "{name}");
        for kind in ["message/rfc822", "multipart/mixed; boundary=b\r\n\r\n--b"] {
            assert_eq!(texts(&nested(kind, 5000)), None, "{kind}");
        }
    }
}
