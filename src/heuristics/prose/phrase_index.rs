//! Builds the index of phrases. Only the build script and the tests do that.

use super::phrases::{KEY_LENGTHS, Phrases, beginning, byte_after_number, slot_of, slot_of_number};

impl Phrases {
    pub(crate) fn new<'t>(all: impl Iterator<Item = (&'t str, u16)>) -> Self {
        let mut slots = vec![Vec::<u8>::new(); slot_of_number(Some(u8::MAX)) + 1];
        for (phrase, idea) in all {
            let phrase = if phrase.is_ascii() { phrase } else { phrase.trim_end_matches('*') };
            let slot = if let Some(rest) = phrase.strip_prefix('#') {
                let unit = byte_after_number(rest.as_bytes());
                Some(slot_of_number(unit.filter(|unit| !b"*#".contains(unit))))
            } else {
                let fixed = phrase.find(['*', '#']).unwrap_or(phrase.len());
                let length = KEY_LENGTHS.into_iter().rfind(|length| *length <= fixed);
                length.map(|length| slot_of(beginning(phrase.as_bytes()), length))
            };
            if let Some(slot) = slot.and_then(|slot| slots.get_mut(slot))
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
        Self { starts: starts.into(), entries: entries.into() }
    }
}
