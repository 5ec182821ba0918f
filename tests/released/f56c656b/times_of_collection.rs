//! The times that `collect` and `watch` of commit f56c656b read correctly, and their meanings.
//! Spellings that it misread or did not know are not listed, so a later release may read them.

/// The zone of the host in the tables below, as a value of `TZ` and in hours east of UTC.
pub(crate) const HOST_ZONE: (&str, i8) = ("CST-8", 8);

/// For `collect --around`, which takes an hour on each side: an instant and its spellings.
pub(crate) const AROUND_OF_COLLECT: &[(&str, &[&str])] = &[
    (
        "2026-11-26T02:14:07Z",
        &[
            "2026-11-26 10:14:07",
            "2026-11-26T10:14:07",
            "2026/11/26 10:14:07",
            "20261126T101407",
            "Thu Nov 26 10:14:07 2026",
            "2026-11-26T02:14:07Z",
            "2026-11-26T11:14:07+09:00",
            "2026-11-25T21:14:07-05:00",
            "2026-11-26T10:14:07.250+0800",
            "2026-11-26 02:14:07 UTC",
            "2026-11-26 10:14:07 +0800 CST",
            "20261126T021407Z",
            "1795659247",
            "@1795659247",
            "1795659247250",
        ],
    ),
    (
        "2026-11-26T02:14:00Z",
        &[
            "2026-11-26 10:14",
            "Nov 26 2026 10:14am",
            "26 November 2026, 2:14 UTC",
            "2026-11-26 11:14 +9",
            "2026-11-26 11:14 JST",
            "2026-11-26 03:14 Europe/Berlin",
            "2026年11月26日 上午10点14分",
            "北京时间2026年11月26日10点14分",
        ],
    ),
];

/// The meaning of a time for `--since` and `--until` of `collect`.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Bound {
    /// An instant, in RFC 3339.
    At(&'static str),
    /// Seconds from now.
    FromNow(i64),
    /// Seconds from the host's last midnight.
    FromMidnight(i64),
    /// Seconds from the beginning of the host's year.
    FromNewYear(i64),
}

/// Spellings that journalctl reads. `systemd-analyze timestamp` of systemd 252 gave their meanings.
pub(crate) const BOUNDS_OF_JOURNALCTL: &[(Bound, &[&str])] = &[
    (
        Bound::At("2026-11-26T02:14:07Z"),
        &[
            "2026-11-26 10:14:07",
            "26-11-26 10:14:07",
            "Thu 2026-11-26 10:14:07",
            "2026-11-26 10:14:07.000",
            "2026-11-26 02:14:07 UTC",
            "2026-11-26 10:14:07 CST",
            "@1795659247",
        ],
    ),
    (Bound::At("2026-11-26T02:14:00Z"), &["2026-11-26 10:14"]),
    (Bound::At("2026-11-25T16:00:00Z"), &["2026-11-26"]),
    (Bound::FromMidnight(0), &["today", "00:00"]),
    (Bound::FromMidnight(7), &["00:00:07"]),
    (Bound::FromMidnight(-86_400), &["yesterday"]),
    (Bound::FromNewYear(7), &["Jan 01 00:00:07"]),
    (Bound::FromNow(-45), &["-45s", "-45"]),
    (Bound::FromNow(-5400), &["-90m", "-90min", "-1h 30min", "-1h30m", "-1.5h", "90 min ago"]),
    (Bound::FromNow(-7200), &["-2h", "-2hours", "2h ago", "2 hours ago"]),
    (Bound::FromNow(-259_200), &["-3d", "-3days", "3 days ago"]),
    (Bound::FromNow(-604_800), &["-1w", "1 week ago"]),
    (Bound::FromNow(-2_629_800), &["-1month"]),
];

/// Further spellings of journalctl, which make sense only for `--until`.
pub(crate) const ENDS_OF_JOURNALCTL: &[(Bound, &[&str])] = &[
    (Bound::FromNow(0), &["now"]),
    (Bound::FromNow(3600), &["+1h", "1h left"]),
    (Bound::FromMidnight(86_400), &["tomorrow"]),
];

/// Spellings that `collect` must convert, because journalctl reads them only from systemd 253 on.
pub(crate) const BOUNDS_IN_RFC_3339: &[(Bound, &[&str])] = &[
    (
        Bound::At("2026-11-26T02:14:07Z"),
        &[
            "2026-11-26T02:14:07Z",
            "2026-11-26T11:14:07+09:00",
            "2026-11-25T21:14:07-05:00",
            "2026-11-26T10:14:07.250+0800",
            "2026-11-26 11:14:07+09:00",
        ],
    ),
    (Bound::At("2026-11-26T02:14:00Z"), &["2026-11-26T02:14Z"]),
];

/// The seconds of a watch, and the words that ask for them.
pub(crate) const WATCHES: &[(i64, &str)] = &[
    (40, "watch 40s"),
    (90, "watch 90000ms"),
    (5400, "watch 90m"),
    (5400, "watch 1.5h"),
    (43_200, "watch 12h"),
    (43_200, "watch 0.5d"),
    (86_400, "watch"),
    (86_400, "collect --watch"),
    (259_200, "watch 3d"),
    (259_200, "collect --watch 3d"),
    (259_200, "collect --watch=72h"),
    (1_209_600, "watch 14d"),
];

/// The end of a watch as a time: a format for `strftime`, and its zone in hours east of UTC.
pub(crate) const ENDS_OF_A_WATCH: &[(&str, i8)] = &[
    ("%Y-%m-%dT%H:%MZ", 0),
    ("%Y-%m-%dT%H:%M:%SZ", 0),
    ("%Y-%m-%d %H:%M:%SZ", 0),
    ("%Y%m%dT%H%M%SZ", 0),
    ("%Y-%m-%dT%H:%M%:z", 9),
    ("%Y-%m-%dT%H:%M:%S%z", -5),
];

/// Milliseconds, and their spellings for `--command-timeout` and the other flags with a duration.
pub(crate) const DURATIONS: &[(i64, &[&str])] =
    &[(1500, &["1500ms", "1.5s"]), (90_000, &["90", "90s", "1.5m"]), (3_600_000, &["1h", "60m"])];
