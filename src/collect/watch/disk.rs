//! Finds the disk below a folder, and measures its traffic.

use std::{collections::BTreeMap, fs, os::unix::fs::MetadataExt, path::Path};

use super::procfs::{Root, names};

/// The deepest stack of volumes that is followed, such as encryption on LVM on RAID.
const MAX_LAYERS: usize = 4;

/// Returns the name in `/proc/diskstats` of the disk that holds `folder`. Partitions and volumes
/// give way to the one disk below them, since a writer on any part of it delays etcd.
pub(super) fn device_of(root: &Root, folder: &Path) -> Option<String> {
    let device = fs::metadata(folder).ok()?.dev();
    let number = |device| format!("{}:{}", rustix::fs::major(device), rustix::fs::minor(device));
    let in_sys =
        |device| fs::canonicalize(root.path(&format!("/sys/dev/block/{}", number(device))));
    // btrfs gives its files a device number of its own, and only the mount names the disk.
    let mounted = || Some(fs::metadata(mount_source(root, folder)?).ok()?.rdev());
    let Some(mut disk) = in_sys(device).ok().or_else(|| in_sys(mounted()?).ok()) else {
        let table = root.text("/proc/diskstats")?;
        return table.lines().find_map(|line| {
            let mut words = line.split_ascii_whitespace();
            let own = format!("{}:{}", words.next()?, words.next()?);
            words.next().filter(|_| own == number(device)).map(str::to_owned)
        });
    };
    for _ in 0..MAX_LAYERS {
        if disk.join("partition").exists() {
            disk.pop();
        }
        let below: Vec<String> = names(&disk.join("slaves")).collect();
        let [only] = below.as_slice() else { break };
        disk = fs::canonicalize(disk.join("slaves").join(only)).ok()?;
    }
    Some(disk.file_name()?.to_str()?.replace('!', "/"))
}

/// Returns the device file of the innermost mount that holds `folder`.
fn mount_source(root: &Root, folder: &Path) -> Option<String> {
    let (folder, mounts) = (fs::canonicalize(folder).ok()?, root.text("/proc/self/mounts")?);
    let mounts = mounts.lines().filter_map(|line| {
        let mut words = line.split(' ');
        words.next().zip(words.next()).filter(|(_, point)| folder.starts_with(point))
    });
    let (source, _) = mounts.max_by_key(|(_, point)| point.len())?;
    source.starts_with("/dev/").then(|| source.to_owned())
}

/// The counters of a disk.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Traffic {
    pub sectors_read: u64,
    pub sectors_written: u64,
    pub busy_ms: u64,
}

/// Measures etcd's disk, or in each interval the busiest one if etcd's is unknown.
#[derive(Debug, Default)]
pub(super) struct DiskMeter {
    last: BTreeMap<String, Traffic>,
    total: Traffic,
}

impl DiskMeter {
    /// Returns the traffic since the first call.
    pub(super) fn measure(&mut self, root: &Root, device: Option<&str>) -> Option<Traffic> {
        let table = root.text("/proc/diskstats")?;
        let is_wanted = |line: &&str| {
            device.is_none_or(|device| line.split_ascii_whitespace().nth(2) == Some(device))
        };
        let disks: BTreeMap<_, _> = table.lines().filter(is_wanted).filter_map(parse).collect();
        let increases = disks.iter().filter_map(|(name, now)| {
            let last = self.last.get(name)?;
            Some(Traffic {
                sectors_read: now.sectors_read.saturating_sub(last.sectors_read),
                sectors_written: now.sectors_written.saturating_sub(last.sectors_written),
                busy_ms: now.busy_ms.saturating_sub(last.busy_ms),
            })
        });
        let busiest = increases.max_by_key(|it| (it.busy_ms, it.sectors_written));
        let (total, more) = (&mut self.total, busiest.unwrap_or_default());
        total.sectors_read = total.sectors_read.saturating_add(more.sectors_read);
        total.sectors_written = total.sectors_written.saturating_add(more.sectors_written);
        total.busy_ms = total.busy_ms.saturating_add(more.busy_ms);
        self.last = disks;
        (!self.last.is_empty()).then_some(self.total)
    }
}

fn parse(line: &str) -> Option<(String, Traffic)> {
    let words: Vec<&str> = line.split_ascii_whitespace().collect();
    let number = |at: usize| words.get(at)?.parse().ok();
    let traffic =
        Traffic { sectors_read: number(5)?, sectors_written: number(9)?, busy_ms: number(12)? };
    Some(((*words.get(2)?).to_owned(), traffic))
}
