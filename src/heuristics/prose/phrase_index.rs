//! Builds the index of phrases. Only the build script and the tests do that.

use super::phrases::{KEYS, KEYS_PER_SLOT, Phrases, byte_after_number, keys_of, slot_of_number};

impl Phrases {
    pub(crate) fn new<'t>(all: impl Iterator<Item = (&'t str, u16)>) -> Self {
        let mut slots = vec![Vec::<u8>::new(); slot_of_number(Some(u8::MAX)) + 1];
        let mut keys = vec![0_u8; KEYS / 8];
        for (phrase, idea) in all {
            let phrase = if phrase.is_ascii() { phrase } else { phrase.trim_end_matches('*') };
            let slot = if let Some(rest) = phrase.strip_prefix('#') {
                let unit = byte_after_number(rest.as_bytes());
                slot_of_number(unit.filter(|unit| !b"*#".contains(unit)))
            } else {
                let fixed = phrase.split(['*', '#']).next().unwrap_or_default();
                let Some(key) = keys_of(fixed.as_bytes()).last() else { continue };
                if let Some(bits) = keys.get_mut(key / 8) {
                    *bits |= 1 << (key % 8);
                }
                key / KEYS_PER_SLOT
            };
            if let Some(slot) = slots.get_mut(slot)
                && let Ok(length) = u16::try_from(phrase.len())
            {
                slot.extend(idea.to_le_bytes());
                slot.extend(length.to_le_bytes());
                slot.extend(phrase.bytes());
            }
        }
        let (mut starts, mut entries) = (vec![0], Vec::<u8>::new());
        for slot in slots {
            entries.extend(slot);
            starts.push(u32::try_from(entries.len()).unwrap_or(u32::MAX));
        }
        Self { keys: keys.into(), starts: starts.into(), entries: entries.into() }
    }
}
