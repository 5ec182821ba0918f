//! The times that `timeline` and `analyze` of commit f56c656b read correctly, and their meanings.
//! Spellings that it misread or did not know are not listed, so a later release may read them.

/// The first instant of a period, its length in microseconds, and its spellings for a log in UTC.
pub(crate) type Period = (&'static str, i64, &'static [&'static str]);

const MICROSECOND: i64 = 1;
const SECOND: i64 = 1_000_000;
const MINUTE: i64 = 60 * SECOND;
const DAY: i64 = 24 * 60 * MINUTE;

/// Minutes, seconds and fractions. `timeline --around` adds five minutes on each side.
pub(crate) const MOMENTS: &[Period] = &[
    (
        "2026-11-26T02:14:00Z",
        MINUTE,
        &[
            "02:14",
            "2:14",
            "2:14am",
            "2:14 AM",
            "(02:14)",
            "02:14.",
            "2026-11-26 02:14",
            "2026-11-26T02:14",
            "2026-11-26_02:14",
            "2026/11/26 02:14",
            "2026.11.26 02:14",
            "20261126 02:14",
            "11-26 02:14",
            "11/26 02:14",
            "02:14 2026-11-26",
            "Nov 26 02:14",
            "nov 26 2:14",
            "26 Nov 02:14",
            "November 26, 2026 2:14 AM",
            "26 November 2026, 2:14 UTC",
            "Thursday 02:14",
            "02:14Z",
            "02:14 UTC",
            "02:14 GMT",
            "2026-11-26T02:14Z",
            "10:14 +8",
            "10:14 +08",
            "10:14 +0800",
            "10:14+08:00",
            "10:14 UTC+8",
            "10:14 UTC+08:00",
            "10:14 GMT+8",
            "2026-11-26 10:14 +8",
            "07:44 +05:30",
            "07:59 +0545",
            "21:14 -5",
            "2026-11-25 22:44 -03:30",
            "10:14 Asia/Shanghai",
            "Nov 25 21:14 America/New_York",
            "03:14 Europe/Berlin",
            "13:14 AEDT",
            "12:14 AEST",
            "03:14 BST",
            "21:14 CDT",
            "04:14 CEST",
            "03:14 CET",
            "22:14 EDT",
            "05:14 EEST",
            "04:14 EET",
            "21:14 EST",
            "10:14 HKT",
            "11:14 JST",
            "11:14 KST",
            "20:14 MDT",
            "05:14 MSK",
            "19:14 MST",
            "19:14 PDT",
            "09:14 WIB",
            // These abbreviations have several meanings, of which one is in the log.
            "10:14 CST",
            "20:14 CST",
            "07:44 IST",
            "18:14 PST",
            "2点14分",
            "2时14分",
            "2：14",
            "凌晨2点14分左右",
            "早上2:14",
            "11月26日 凌晨2点14分",
            "11 月 26 号凌晨2：14",
            "2026年11月26日 2点14分",
            "周四 02:14",
            "星期四 02:14",
            "北京时间上午10点14分",
            "10:14 中国标准时间",
            "东八区 10:14",
            "10：14 ＋8",
        ],
    ),
    (
        "2026-11-26T02:14:07Z",
        SECOND,
        &[
            "02:14:07",
            "2:14:07",
            "2:14:07am",
            "[02:14:07]",
            "2026-11-26 02:14:07",
            "2026-11-26T02:14:07",
            "2026/11/26 02:14:07",
            "2026-11-26 02:14:07 UTC",
            "2026-11-26T02:14:07Z",
            "\"2026-11-26T02:14:07Z\"",
            "2026-11-26T10:14:07+08:00",
            "2026-11-26T10:14:07+0800",
            "2026-11-25T21:14:07-05:00",
            "2026-11-25T21:14:07-0500",
            "2026-11-26 10:14:07 +0800 CST",
            "Nov 26 02:14:07",
            "Thu Nov 26 02:14:07 UTC 2026",
            "Thu Nov 26 10:14:07 CST 2026",
            "Thu 2026-11-26 02:14:07 UTC",
            "Thu, 26 Nov 2026 02:14:07 GMT",
            "20261126T021407Z",
            "20261126-021407",
            "20261126_021407",
            "1795659247",
            "@1795659247",
            "2点14分07秒",
            "11月 26 02:14:07",
        ],
    ),
    (
        "2026-11-26T02:14:07.25Z",
        1000 * MICROSECOND,
        &[
            "02:14:07.250",
            "2026/11/26 02:14:07,250",
            "2026-11-26T02:14:07.250Z",
            "2026-11-26T10:14:07.250+0800",
            "1795659247.250",
            "1795659247250",
        ],
    ),
    (
        "2026-11-26T02:14:07.25Z",
        MICROSECOND,
        &[
            "W1126 02:14:07.250000",
            "1126 02:14:07.250000",
            "2026-11-26 02:14:07.250000",
            "2026-11-26T02:14:07.250000Z",
            "--11-26T02:14:07.250000",
        ],
    ),
    ("2026-11-26T14:14:00Z", MINUTE, &["14:14", "2:14pm", "2:14 PM", "下午2点14分", "中午2点14分"]),
    ("2026-11-26T00:14:00Z", MINUTE, &["0:14", "12:14am", "凌晨0点14分"]),
    ("2026-11-26T12:14:00Z", MINUTE, &["12:14", "12:14pm", "中午12点14分"]),
    ("2026-11-26T20:30:00Z", MINUTE, &["晚上8点半", "晚上20:30"]),
    ("2026-11-26T02:00:00Z", MINUTE, &["2:00am", "凌晨2点"]),
    ("2026-07-01T02:14:00Z", MINUTE, &["04:14 Europe/Berlin", "Jun 30 22:14 America/New_York"]),
    ("2027-01-01T00:02:00Z", MINUTE, &["00:02", "Jan 1 00:02", "Dec 31 19:02 -5"]),
    ("2028-02-29T02:14:00Z", MINUTE, &["Feb 29 02:14"]),
];

/// Whole days. `--around` adds no time to them.
pub(crate) const DAYS: &[Period] = &[
    (
        "2026-11-26T00:00:00Z",
        DAY,
        &[
            "2026-11-26",
            "2026/11/26",
            "20261126",
            "Nov 26",
            "26 Nov",
            "November 26, 2026",
            "11-26",
            "11月26日",
            "2026年11月26日",
        ],
    ),
    ("2026-11-25T16:00:00Z", DAY, &["2026-11-26 +8", "Nov 26 Asia/Shanghai"]),
];

/// Ranges. Only `--around` takes them, and it adds no time to them.
pub(crate) const RANGES: &[Period] = &[
    (
        "2026-11-26T02:10:00Z",
        11 * MINUTE,
        &[
            "02:10 to 02:20",
            "02:10~02:20",
            "02:10–02:20",
            "02:10 至 02:20",
            "2点10分到2点20分",
            "2026-11-26 02:10 to 02:20",
            "02:10 to 2026-11-26 02:20",
            "Nov 26 02:10 to Nov 26 02:20",
            "10:10 to 10:20 +8",
            "10:10 +8 to 10:20",
            "10:10 +8 to 02:20Z",
            "2026-11-26 02:10:00 to 02:20:59 UTC",
            "2026-11-26T02:10:00Z to 2026-11-26T02:20:59Z",
        ],
    ),
    ("2026-11-25T23:50:00Z", 21 * MINUTE, &["23:50 to 00:10", "Nov 25 23:50 to 00:10"]),
    ("2026-11-25T00:00:00Z", 2 * DAY, &["2026-11-25 to 2026-11-26", "Nov 25 to Nov 26"]),
];

/// The dates of a log's lines, flags of `timeline --lines`, and the numbers of the lines that they
/// select. `None` is exit code 2.
pub(crate) type Selection =
    (&'static [&'static str], &'static [&'static str], Option<&'static [u64]>);

const NIGHT: &[&str] =
    &["2026-11-25T23:50:00+0000", "2026-11-26T02:14:07+0000", "2026-11-26T03:00:00+0000"];
const NIGHT_IN_CHINA: &[&str] =
    &["2026-11-26T07:50:00+0800", "2026-11-26T10:14:07+0800", "2026-11-26T11:00:00+0800"];
const TWO_NIGHTS: &[&str] =
    &["2026-11-25T02:14:07+0000", "2026-11-26T02:14:07+0000", "2026-11-26T16:14:07+0000"];
const WITHOUT_YEAR_OR_ZONE: &[&str] = &["Dec 31 23:00:00", "Jan  1 00:30:00", "Jan  1 02:00:00"];
const END_OF_SUMMER_TIME: &[&str] = &["2026-10-25T02:30:00+0200", "2026-10-25T02:30:00+0100"];

/// Times whose meaning depends on the evidence, or on another flag.
pub(crate) const SELECTIONS: &[Selection] = &[
    (NIGHT, &["--since", "02:14"], Some(&[2, 3])),
    (NIGHT, &["--since", "02:14:08"], Some(&[3])),
    (NIGHT, &["--since", "23:00"], Some(&[1, 2, 3])),
    (NIGHT, &["--since", "2026-11-01"], Some(&[1, 2, 3])),
    (NIGHT, &["--since", "Nov 26"], Some(&[2, 3])),
    (NIGHT, &["--until", "02:14"], Some(&[1, 2])),
    (NIGHT, &["--until", "02:14:06"], Some(&[1])),
    (NIGHT, &["--until", "2026-11-25"], Some(&[1])),
    (NIGHT, &["--until", "2026-12-01"], Some(&[1, 2, 3])),
    (NIGHT, &["--since", "23:00", "--until", "02:14"], Some(&[1, 2])),
    (NIGHT, &["--since", "01:00", "--until", "01:30"], Some(&[])),
    (NIGHT, &["--since", "02:30", "--until", "02:00"], None),
    (NIGHT, &["--around", "15:00"], None),
    (NIGHT, &["--around", "2025-11-26 02:14"], None),
    (NIGHT, &["--around", "02:14 Mars"], None),
    (NIGHT, &["--around", "Feb 30"], None),
    (NIGHT, &["--zone", "+8", "--around", "10:14"], Some(&[2])),
    (NIGHT, &["--zone", "+8", "--around", "02:14Z"], Some(&[2])),
    (NIGHT, &["--zone", "+8", "--around", "02:14"], None),
    (NIGHT, &["--zone", "+8", "--around", "Nov 26"], Some(&[1, 2, 3])),
    (NIGHT, &["--zone", "America/New_York", "--since", "21:30"], Some(&[3])),
    (NIGHT, &["--zone", "CST"], None),
    (NIGHT, &["--zone", "+25"], None),
    (NIGHT_IN_CHINA, &["--around", "02:14"], Some(&[2])),
    (NIGHT_IN_CHINA, &["--around", "10:14"], Some(&[2])),
    (NIGHT_IN_CHINA, &["--around", "Nov 26 10:14:07"], Some(&[2])),
    (TWO_NIGHTS, &["--around", "02:14"], None),
    (TWO_NIGHTS, &["--around", "Nov 25 02:14"], Some(&[1])),
    (TWO_NIGHTS, &["--around", "Nov 26 10:14 CST"], None),
    (WITHOUT_YEAR_OR_ZONE, &["--around", "00:30"], Some(&[2])),
    (WITHOUT_YEAR_OR_ZONE, &["--around", "Dec 31"], Some(&[1])),
    (WITHOUT_YEAR_OR_ZONE, &["--around", "2027-01-01 00:30"], Some(&[2])),
    (WITHOUT_YEAR_OR_ZONE, &["--around", "Dec 31 22:00 to Jan 1 01:00"], Some(&[1, 2])),
    (WITHOUT_YEAR_OR_ZONE, &["--around", "00:30Z"], None),
    (END_OF_SUMMER_TIME, &["--around", "02:30 +2"], Some(&[1])),
    (END_OF_SUMMER_TIME, &["--around", "02:30 CET"], Some(&[2])),
    (END_OF_SUMMER_TIME, &["--around", "02:30 Europe/Berlin"], None),
];

/// The time that `timeline --zone` gives for 2026-11-26T02:14:07Z, and the spellings of that zone.
pub(crate) const ZONES: &[(&str, &[&str])] = &[
    ("2026-11-26T02:14:07.000000Z", &["UTC", "utc", "GMT", "Z", "+0"]),
    (
        "2026-11-26T10:14:07.000000+08:00",
        &[
            "+8",
            "+08",
            "+0800",
            "+08:00",
            "UTC+8",
            "GMT+08:00",
            "Asia/Shanghai",
            "asia/shanghai",
            "HKT",
            "北京时间",
        ],
    ),
    ("2026-11-26T07:44:07.000000+05:30", &["+5:30", "+0530", "Asia/Kolkata"]),
    ("2026-11-25T21:14:07.000000-05:00", &["-5", "-05:00", "UTC-5", "EST", "America/New_York"]),
];
