//! The page's stylesheet, and the digest by which the Content Security Policy allows only this
//! stylesheet.

use sha2::{Digest as _, Sha256};

/// The stylesheet, kept in its own file for readability.
pub(super) const STYLE: &str = include_str!("style.css");

/// Returns the base64 SHA-256 of the stylesheet, as a CSP 2 `hash-source` needs it.
pub(super) fn digest() -> String {
    digest_of(STYLE)
}

/// Returns the digest of any stylesheet.
pub(super) fn digest_of(style: &str) -> String {
    base64(&Sha256::digest(style.as_bytes()))
}

fn base64(bytes: &[u8]) -> String {
    const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let mut out = String::new();
    for three in bytes.chunks(3) {
        let bits = (0..3)
            .fold(0_usize, |bits, at| bits << 8 | usize::from(three.get(at).copied().unwrap_or(0)));
        for at in 0..4 {
            let digit = DIGITS.get(bits >> (18 - 6 * at) & 63).copied().unwrap_or(b'=');
            out.push(if at > three.len() { '=' } else { char::from(digit) });
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn base64_is_that_of_rfc_4648() {
        let examples =
            [("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foobar", "Zm9vYmFy")];
        for (plain, coded) in examples {
            assert_eq!(base64(plain.as_bytes()), coded);
        }
    }

    #[test]
    fn the_stylesheet_loads_nothing_and_cannot_close_its_element() {
        for word in ["url(", "@import", "</", "http", "\r"] {
            assert!(!STYLE.contains(word), "style.css holds {word}");
        }
    }
}
