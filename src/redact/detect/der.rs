//! Detects private keys by their PEM label or by the first bytes of their base64.

/// The maximum length of the label between `-----BEGIN ` and the closing dashes.
const MAX_LABEL_LEN: usize = 48;
/// The minimum length of a key in base64.
const MIN_KEY_LEN: usize = 40;

/// Matches a label like `-----BEGIN RSA PRIVATE KEY-----`, but not a certificate's.
pub(super) fn is_private_label(line: &[u8], _: usize, end: usize) -> bool {
    let rest = line.get(end..).unwrap_or_default();
    let label = rest.get(..rest.len().min(MAX_LABEL_LEN)).unwrap_or_default();
    let label =
        memchr::memmem::find(label, b"-----").and_then(|end| label.get(..end)).unwrap_or_default();
    memchr::memmem::find(label, b"PRIVATE").is_some()
}

/// Matches a base64-encoded PEM block of a private key.
pub(super) fn is_private_pem_in_base64(line: &[u8], at: usize, _: usize) -> bool {
    let text = line.get(at..line.len().min(at + 80)).unwrap_or_default();
    memchr::memmem::find(&decoded(text), b"PRIVATE").is_some()
}

/// Matches base64 of DER that starts like a PKCS#1, PKCS#8 or SEC 1 key or a PKCS#12 store: a
/// sequence whose first element is a small integer, the version. A certificate's first element is
/// another sequence.
pub(super) fn is_key(line: &[u8], at: usize, _: usize) -> bool {
    let is_inside =
        at.checked_sub(1).and_then(|at| line.get(at)).is_some_and(|b| digit_value(*b).is_some());
    let run = line
        .get(at..)
        .unwrap_or_default()
        .iter()
        .take(MIN_KEY_LEN)
        .take_while(|b| digit_value(**b).is_some())
        .count();
    if is_inside || run < MIN_KEY_LEN {
        return false;
    }
    let bytes = decoded(line.get(at..at + 24).unwrap_or_default());
    let body = match bytes.get(..2) {
        Some([0x30, 0x82]) => bytes.get(4..),
        Some([0x30, 0x81]) => bytes.get(3..),
        Some([0x30, length]) if *length < 0x80 => bytes.get(2..),
        _ => None,
    };
    // PKCS#1 and PKCS#8 have version 0, SEC 1 has 1, PKCS#12 has 3.
    matches!(body, Some([0x02, 0x01, 0 | 1 | 3, 0x02 | 0x04 | 0x30, ..]))
}

fn digit_value(letter: u8) -> Option<u8> {
    match letter {
        b'A'..=b'Z' => Some(letter - b'A'),
        b'a'..=b'z' => Some(letter - b'a' + 26),
        b'0'..=b'9' => Some(letter - b'0' + 52),
        b'+' => Some(62),
        b'/' => Some(63),
        _ => None,
    }
}

/// Decodes base64 up to the first invalid character.
pub(super) fn decoded(text: &[u8]) -> Vec<u8> {
    let values: Vec<u8> = text.iter().map_while(|b| digit_value(*b)).collect();
    let mut out = Vec::with_capacity(values.len());
    for four in values.chunks(4) {
        let number = four.iter().fold(0_u32, |number, value| (number << 6) | u32::from(*value))
            << (6 * (4 - four.len()));
        out.extend(number.to_be_bytes().iter().skip(1).take((6 * four.len()) / 8));
    }
    out
}
