//! Decodes the bytes of one entry into lines of text: file types, encodings, mails and web pages.

pub(super) mod encoding;
pub(super) mod file_type;
pub(super) mod html;
pub(super) mod lines;
pub(super) mod mail;
