//! Kernel messages about failing disks.

use crate::{
    catalog::{MessageId, msg},
    facts::{Facts, MemberLog},
    parse::logbook::{Mark, Sighting},
};

pub(in crate::rules) const KERNEL: &[MessageId] = &[msg::KERNEL_IO_ERROR, msg::KERNEL_FS_ERROR];

pub(in crate::rules) fn by_kernel(facts: &Facts) -> impl Iterator<Item = (&MemberLog, &Sighting)> {
    KERNEL
        .iter()
        .flat_map(move |id| facts.sightings(*id))
        .filter(|(log, sighting)| !is_of_detached(log, sighting))
}

/// Parses the device name from a kernel line.
pub(in crate::rules) fn device_in(words: &str) -> Option<String> {
    let (_, behind) = ["dev ", "device ", " for ", "EXT4-fs (", "on "]
        .iter()
        .find_map(|before| words.split_once(before))?;
    let name: String =
        behind.chars().take_while(|c| c.is_ascii_alphanumeric() || *c == '-').collect();
    // Ordinary words follow `on` and `for` too.
    let is_disk = ["sd", "vd", "xvd", "hd"].iter().any(|prefix| name.starts_with(prefix));
    (is_disk || name.contains(|c: char| c.is_ascii_digit())).then_some(name)
}

/// Whether the errors concern a disk that WSL2 detached before unmounting it, as it does at every
/// shutdown.
fn is_of_detached(log: &MemberLog, sighting: &Sighting) -> bool {
    let device = |mark: &Mark| device_in(mark.quote.excerpt().raw());
    let detached =
        log.log.sightings_of(msg::KERNEL_DISK_DETACHED).flat_map(|s| [&s.first, &s.last]);
    let detached: Vec<Option<String>> = detached.map(device).collect();
    [&sighting.first, &sighting.last]
        .iter()
        .all(|mark| device(mark).is_some_and(|name| detached.contains(&Some(name))))
}
