//! A fast path for unmodified rows of kernel files and `ls`. A bundle has one or two hundred such
//! rows per host, and at most one parser needs each. After one row has gone through all parsers,
//! the following rows can be routed by this module alone.

use crate::text::is_number;

/// The type of a row, which determines the parser that needs it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::parse) enum Row {
    /// A row of `/proc/stat`, `/proc/pressure` or `/proc/loadavg`, for the kernel counter parser.
    Kernel,
    /// A row of `/proc/PID/limits`, for the limits parser.
    Limit,
    /// A row of `ls -l`, for the listing parser.
    Listing,
    /// An empty line.
    Blank,
    /// A row of `/proc/meminfo` or `/proc/uptime`; no parser needs it.
    Unused,
    /// A row of `/proc/mounts`; no parser needs it.
    Mount,
    /// A row of `/proc/diskstats`, with the device's major number; no parser needs it.
    Disk(u32),
}

impl Row {
    /// Whether no parser needs this row.
    pub(in crate::parse) fn is_unused(self) -> bool {
        matches!(self, Self::Unused | Self::Mount | Self::Disk(_))
    }

    /// Whether both rows go to the same parser or to none, so that all other parsers treat them
    /// alike. A blank row matches any row.
    pub(in crate::parse) fn is_like(self, other: Self) -> bool {
        self == other || self.is_unused() && other.is_unused() || self == Self::Blank
    }
}

/// Classifies a line if it is unambiguously one of these rows.
pub(in crate::parse) fn row(text: &str) -> Option<Row> {
    let row = match text.as_bytes() {
        [b' ', ..] => return disk(text),
        [b'0'..=b'9', ..] => return loads(text),
        [] => Row::Blank,
        [b'=', ..] if HEADERS.contains(&text) => Row::Kernel,
        [b'M', b'a', b'x', b' ', ..] if is_limit(text) => Row::Limit,
        [b'L', b'i', b'm', b'i', b't', b' ', ..]
            if text.split_ascii_whitespace().eq(LIMITS_HEADER) =>
        {
            Row::Limit
        }
        [b'A'..=b'Z', ..] if is_memory(text) => Row::Unused,
        [b'd', b'r', b'w', b'x', ..]
        | [b'-', b'r', b'w', ..]
        | [b't', b'o', b't', b'a', b'l', b' ', ..]
        | [b'/', .., b':']
            if is_listed(text) =>
        {
            Row::Listing
        }
        [b'a'..=b'z', ..] if is_stat(text) || is_pressure(text) => Row::Kernel,
        [b'a'..=b'z' | b'/', .., b' ', b'0', b' ', b'0'] if is_mount(text) => Row::Mount,
        _ => return None,
    };
    Some(row)
}

/// Tracks the rows at the start of a text. No parser has pending state there, so rows of different
/// files may follow one another.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::parse) struct LeadingRows {
    in_limits: Option<bool>,
    last: Option<Row>,
    major: Option<u32>,
}

impl LeadingRows {
    /// Whether the next row can take the fast path. It must not make the text look like a paste, or
    /// end another parser's pending block.
    pub(in crate::parse) fn admits(&mut self, row: Row, text: &str) -> bool {
        let last = self.last.replace(row);
        match row {
            Row::Blank => return true,
            // Long rows of equal length look like one wrapped line.
            Row::Mount => return false,
            // So do listing rows that are followed by something else.
            Row::Listing if text.starts_with('/') && !matches!(last, None | Some(Row::Blank)) => {
                return false;
            }
            Row::Kernel | Row::Limit | Row::Unused | Row::Disk(_) if last == Some(Row::Listing) => {
                return false;
            }
            // Consecutive major numbers look like line numbers.
            Row::Disk(next)
                if self
                    .major
                    .replace(next)
                    .is_some_and(|last| last.checked_add(1) == Some(next)) =>
            {
                return false;
            }
            _ => {}
        }
        // A block of process limits stays open until a row of another file goes through all
        // parsers.
        let is_limit = row == Row::Limit;
        *self.in_limits.get_or_insert(is_limit) == is_limit
    }
}

/// The headers of files that were concatenated into one.
const HEADERS: &[&str] = &[
    "==> /proc/pressure/cpu <==",
    "==> /proc/pressure/io <==",
    "==> /proc/pressure/memory <==",
    "==> /proc/uptime <==",
    "==> /proc/loadavg <==",
];

const LIMITS_HEADER: [&str; 6] = ["Limit", "Soft", "Limit", "Hard", "Limit", "Units"];

/// The limits listed in `/proc/PID/limits` (`fs/proc/base.c` in the kernel).
const LIMITS: &[&str] = &[
    "cpu time",
    "file size",
    "data size",
    "stack size",
    "core file size",
    "resident set",
    "processes",
    "open files",
    "locked memory",
    "address space",
    "file locks",
    "pending signals",
    "msgqueue size",
    "nice priority",
    "realtime priority",
    "realtime timeout",
];

/// The keys in `/proc/stat` other than the CPUs.
const STATS: &[&str] =
    &["intr", "ctxt", "btime", "processes", "procs_running", "procs_blocked", "softirq"];

/// Whether a word is a number with a decimal point.
fn is_decimal(word: &str) -> bool {
    word.split_once('.').is_some_and(|(whole, rest)| is_number(whole) && is_number(rest))
}

/// Matches `   7       0 loop0 1003 13 35134 …`: eleven counters, or more on later kernels.
fn disk(text: &str) -> Option<Row> {
    const MIN_COUNTERS: usize = 11;
    let mut words = text.trim_start_matches(' ').split(' ').filter(|word| !word.is_empty());
    let (major, minor, name) = (words.next()?, words.next()?, words.next()?);
    let is_name = name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
    let is_row = is_name
        && is_number(minor)
        && is_number(major)
        && text.bytes().next_back().is_some_and(|b| b.is_ascii_digit());
    let mut counters = 0;
    for word in words {
        if !is_number(word) {
            return None;
        }
        counters += 1;
    }
    (is_row && counters >= MIN_COUNTERS).then(|| major.parse().ok().map(Row::Disk)).flatten()
}

/// `MemTotal:       24683656 kB`, `HugePages_Total:       0`.
fn is_memory(text: &str) -> bool {
    // A lone `Total:` is a row of other tables.
    let Some((name, value)) = text.split_once(':').filter(|(name, _)| *name != "Total") else {
        return false;
    };
    let (digits, is_whole) = match value.strip_suffix(" kB") {
        Some(digits) => (digits, true),
        None => (value, name.starts_with("HugePages_")),
    };
    let name = name.split_once('(').map_or(Some(name), |(name, rest)| {
        rest.strip_suffix(')')
            .filter(|rest| rest.bytes().all(|b| b.is_ascii_lowercase()))
            .map(|_| name)
    });
    let is_name = |name: &str| {
        name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_')
            && !name.bytes().all(|b| b.is_ascii_hexdigit())
    };
    is_whole
        && digits.starts_with(' ')
        && is_number(digits.trim_start_matches(' '))
        && name.is_some_and(is_name)
}

/// `cpu  429050 18012 …`, `cpu0 219037 …`, `ctxt 1385022`.
fn is_stat(text: &str) -> bool {
    let Some((name, numbers)) = text.split_once(' ') else { return false };
    let is_name = name.strip_prefix("cpu").is_some_and(|n| n.bytes().all(|b| b.is_ascii_digit()))
        || STATS.contains(&name);
    // A long line would look like a metric.
    const MAX_LINE_LEN: usize = 39;
    let is_short = text.len() <= MAX_LINE_LEN || !name.contains('_');
    is_name
        && is_short
        && numbers.bytes().all(|b| b.is_ascii_digit() || b == b' ')
        && !numbers.trim_end().is_empty()
}

/// `some avg10=97.73 avg60=97.56 avg300=96.63 total=2615597909`.
fn is_pressure(text: &str) -> bool {
    let mut words = text.split(' ');
    let is_begun = words.next().is_some_and(|amount| matches!(amount, "some" | "full"));
    let mut has = |name: &str, is_value: fn(&str) -> bool| {
        words
            .next()
            .and_then(|word| word.strip_prefix(name)?.strip_prefix('='))
            .is_some_and(is_value)
    };
    let are_values = has("avg10", is_decimal)
        && has("avg60", is_decimal)
        && has("avg300", is_decimal)
        && has("total", is_number);
    is_begun && are_values && words.next().is_none()
}

/// `Max open files            20000                20000                files     `.
fn is_limit(text: &str) -> bool {
    let Some(rest) = text.strip_prefix("Max ") else { return false };
    let Some((name, values)) = rest.split_once("  ") else { return false };
    let is_value = |word: &str| word == "unlimited" || is_number(word);
    let mut words = values.split_ascii_whitespace();
    let are_values = words.next().is_some_and(is_value) && words.next().is_some_and(is_value);
    let is_unit = words.next().is_none_or(|unit| unit.bytes().all(|b| b.is_ascii_lowercase()));
    are_values && is_unit && words.next().is_none() && LIMITS.contains(&name)
}

/// Matches `-rw------- 1 root root 64000000 2026-11-26 02:01:03.742946235 +0000
/// 0.tmp`, and the folder and `total` lines above it.
fn is_listed(text: &str) -> bool {
    let is_name =
        |word: &str| word.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-.".contains(&b));
    if let Some(folder) = text.strip_suffix(':') {
        // `df` prints a long device name on its own line.
        return folder.len() > 1 && !folder.starts_with("/dev/") && folder.split('/').all(is_name);
    }
    if let Some(blocks) = text.strip_prefix("total ") {
        return is_number(blocks);
    }
    let consists_of =
        |word: &str, signs: &[u8]| word.bytes().all(|b| b.is_ascii_digit() || signs.contains(&b));
    let words: Vec<&str> = text.split(' ').filter(|word| !word.is_empty()).take(10).collect();
    let [mode, links, owner, group, bytes, day, time, zone, name] = words.as_slice() else {
        return false;
    };
    let is_mode = mode.len() == 10 && mode.bytes().skip(1).all(|b| b"rwx-".contains(&b));
    let is_owned = [owner, group].iter().all(|account| matches!(**account, "root" | "etcd"));
    let is_dated = day.len() == 10
        && consists_of(day, b"-")
        && time.len() == 18
        && consists_of(time, b":.")
        && zone.len() == 5
        && consists_of(zone, b"+-");
    is_mode && is_number(links) && is_owned && is_number(bytes) && is_dated && is_name(name)
}

/// `/dev/vda /usr ext4 ro,relatime 0 0`.
fn is_mount(text: &str) -> bool {
    const TYPES: &[&str] = &[
        "btrfs", "cgroup", "cgroup2", "devpts", "devtmpfs", "ext3", "ext4", "mqueue", "overlay",
        "proc", "squashfs", "sysfs", "tmpfs", "vfat", "xfs",
    ];
    let consists_of = |word: &str, signs: &[u8]| {
        word.bytes().all(|b| b.is_ascii_alphanumeric() || signs.contains(&b))
    };
    let words: Vec<&str> = text.split(' ').take(7).collect();
    let [device, folder, kind, options, "0", "0"] = words.as_slice() else { return false };
    consists_of(device, b"/_.")
        && folder.starts_with('/')
        && consists_of(folder, b"/_.-")
        && TYPES.contains(kind)
        && consists_of(options, b",=_-/.")
}

/// Matches `3450.93 976.76` from `/proc/uptime` and `37.18 27.75 21.96 19/568 338` from
/// `/proc/loadavg`.
fn loads(text: &str) -> Option<Row> {
    let words: Vec<&str> = text.split(' ').take(6).collect();
    match words.as_slice() {
        [up, idle] => (is_decimal(up) && is_decimal(idle)).then_some(Row::Unused),
        [one, five, fifteen, tasks, pid] => {
            let are_tasks = tasks
                .split_once('/')
                .is_some_and(|(running, all)| is_number(running) && is_number(all));
            let is_row = [one, five, fifteen].iter().all(|load| is_decimal(load))
                && are_tasks
                && is_number(pid);
            is_row.then_some(Row::Kernel)
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unmodified_rows_are_classified() {
        for (text, wanted) in [
            ("MemTotal:       24683656 kB", Row::Unused),
            ("Active(anon):     487532 kB", Row::Unused),
            ("HugePages_Total:       0", Row::Unused),
            ("3450.93 976.76", Row::Unused),
            (
                "   7       0 loop0 1003 13 35134 502 28652 6813 3158736 173804 1 123124 249406 0 0 0 0 13136 75098",
                Row::Disk(7),
            ),
            (" 253       1 dm-1 1 2 3 4 5 6 7 8 9 10 11", Row::Disk(253)),
            ("/dev/vda /usr ext4 ro,relatime,discard,resuid=65534 0 0", Row::Mount),
            ("devtmpfs /dev/null devtmpfs rw,size=12334432k,mode=755 0 0", Row::Mount),
            ("/var/lib/etcd/member:", Row::Listing),
            ("total 125000", Row::Listing),
            (
                "drwx------ 4 root root 4096 2026-11-26 02:00:11.198943954 +0000 member",
                Row::Listing,
            ),
            (
                "-rw------- 1 etcd etcd   64000000 2026-11-26 02:00:11.162943953 +0000 0.tmp",
                Row::Listing,
            ),
            ("", Row::Blank),
            ("37.18 27.75 21.96 19/568 338", Row::Kernel),
            ("cpu  429050 18012 123162 97676 1280 0 7026 12313 0 0", Row::Kernel),
            ("cpu11 219037 8854 56707 50692 514 0 2202 6255 0 0", Row::Kernel),
            ("procs_blocked 0", Row::Kernel),
            ("some avg10=97.73 avg60=97.56 avg300=96.63 total=2615597909", Row::Kernel),
            ("==> /proc/pressure/io <==", Row::Kernel),
            (
                "Limit                     Soft Limit           Hard Limit           Units     ",
                Row::Limit,
            ),
            (
                "Max open files            20000                20000                files     ",
                Row::Limit,
            ),
            ("Max nice priority         0                    0                    ", Row::Limit),
        ] {
            assert_eq!(row(text), Some(wanted), "{text}");
        }
    }

    #[test]
    fn other_lines_are_not_classified() {
        for text in [
            " ",
            "MemTotal:",
            "MemTotal: 24683656",
            "MemTotal: 24683656 kB free",
            "DEADBEEF: 12 kB",
            "Bob 14:03",
            "cpu usage is high",
            "cpu",
            "cpu ",
            "cpux 1",
            "ctxt many",
            "etcd_server_has_leader 1",
            "some avg10=97.73 avg60=97.56 avg300=96.63",
            "some average",
            "==> etcd-1.log <==",
            "Max open files",
            "Max open doors            20000                20000                doors     ",
            "7 0 loop0 1003 13 35134 502 28652 6813 3158736 173804 1 123124",
            "   7       0 loop0 1003",
            "   7       0 loop0 1 2 3 4 5 6 7 8 9 10 eleven",
            "2026-11-22 15:46:38.123456 I | mvcc: store.index: compact 1236",
            "1 2 3 4/5 6",
            "/dev/vda /usr ext4 ro,relatime 0 1",
            "/dev/vda /usr secretfs ro,relatime 0 0",
            "a b ext4 ro 0 0",
            "total 8 files",
            "total ",
            "-rw------- 1 root root 64000000 Nov 26 02:00 0.tmp",
            "-rw------- 1 mallory root 64000000 2026-11-26 02:00:11.162943953 +0000 0.tmp",
            "-rw------- 1 root root 64000000 2026-11-26 02:00:11.162943953 +0000 0.tmp -> x",
            "---",
            "- [root@h ~]# df",
            "/ # df:",
            "/dev/mapper/vg-etcd:",
            "1: cat",
        ] {
            assert_eq!(row(text), None, "{text}");
        }
    }
}
