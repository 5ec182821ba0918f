//! The time range of logs to collect, in journalctl's time syntax.

use jiff::{SignedDuration, Span, Timestamp, civil, tz::TimeZone};

/// The hours collected before and after a given moment.
const AROUND_HOURS: i64 = 1;

const SECONDS_PER_DAY: i64 = 24 * 3600;

/// How far back a Prometheus is asked. It keeps 15 days by default.
pub const MAX_HISTORY_SECS: i64 = 14 * SECONDS_PER_DAY;

/// The most by which a time zone differs from UTC.
const MAX_ZONE_SECS: i64 = 14 * 3600;

/// The units of a time span and their seconds (`man systemd.time`).
const UNITS: [(&[&str], i64); 5] = [
    (&["s", "sec", "second", "seconds"], 1),
    (&["m", "min", "minute", "minutes"], 60),
    (&["h", "hr", "hour", "hours"], 3600),
    (&["d", "day", "days"], SECONDS_PER_DAY),
    (&["w", "week", "weeks"], 7 * SECONDS_PER_DAY),
];

/// A time range of the logs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Window {
    since: Option<String>,
    until: Option<String>,
    /// The moment that the window is centred on, if one was given.
    moment: Option<String>,
}

impl Window {
    /// Creates a window from bounds in journalctl's syntax. If both are missing, it covers the 24
    /// hours before `now`.
    pub fn between(since: Option<String>, until: Option<String>, now: Timestamp) -> Self {
        // systemd accepts RFC 3339 only since version 253.
        let plain = |time: String| {
            time.trim().parse::<Timestamp>().map_or(time, |at| format!("@{}", at.as_second()))
        };
        match (since.map(plain), until.map(plain)) {
            // Not `-24h`: the lines before the window are requested later and must end exactly
            // where the window starts.
            (None, None) => Self {
                since: Some(format!("@{}", now.as_second() - SECONDS_PER_DAY)),
                ..Self::default()
            },
            (since, until) => Self { since, until, moment: None },
        }
    }

    /// Creates a window from an hour before to an hour after `moment`: `2018-08-28 09:36:01` in the
    /// host's zone, or RFC 3339 with an offset.
    ///
    /// # Errors
    /// Fails with a message that shows the accepted formats if `moment` cannot be parsed.
    pub fn around(moment: &str) -> Result<Self, String> {
        let moment = moment.trim();
        let hours = SignedDuration::from_hours(AROUND_HOURS);
        if let Ok(at) = moment.parse::<Timestamp>() {
            // Every version of journalctl reads Unix seconds the same way in every zone.
            let edge = |at: Result<Timestamp, jiff::Error>| {
                at.ok().map(|at| format!("@{}", at.as_second()))
            };
            return Ok(Self {
                since: edge(at.checked_sub(hours)),
                until: edge(at.checked_add(hours)),
                moment: edge(Ok(at)),
            });
        }
        let civil = moment.parse::<civil::DateTime>().map_err(|_| {
            format!("{moment:?} is not a valid time: use a form like \"2018-08-28 09:36:01\" in this host's time zone, or 2018-08-28T09:36:01+08:00")
        })?;
        let edge = |at: Result<civil::DateTime, jiff::Error>| {
            at.ok().map(|at| at.strftime("%Y-%m-%d %H:%M:%S").to_string())
        };
        let hours = Span::new().hours(AROUND_HOURS);
        Ok(Self {
            since: edge(civil.checked_sub(hours)),
            until: edge(civil.checked_add(hours)),
            moment: edge(Ok(civil)),
        })
    }

    /// Converts local dates and times to Unix seconds with `seconds_of`, for use on hosts in other
    /// zones. Relative times like `-2h` are unchanged.
    #[must_use]
    pub fn zone_independent(self, seconds_of: &dyn Fn(&str) -> Option<i64>) -> Self {
        let is_of_day = |part: &str| {
            part.parse::<civil::DateTime>().is_ok()
                || part.parse::<civil::Date>().is_ok()
                || part.parse::<civil::Time>().is_ok()
        };
        let fixed = |part: Option<String>| {
            let seconds = part.as_deref().and_then(|part| match part {
                // For journalctl these words mean midnight; for `date` they mean the current time
                // on that day.
                "today" | "yesterday" => seconds_of(&format!("{part} 00:00:00")),
                _ if is_of_day(part) => seconds_of(part),
                _ => None,
            });
            seconds.map(|seconds| format!("@{seconds}")).or(part)
        };
        Self { since: fixed(self.since), until: fixed(self.until), moment: fixed(self.moment) }
    }

    /// Returns the `--since` and `--until` flags for journalctl.
    pub(super) fn flags(&self) -> Vec<String> {
        let flag = |name: &str, value: &Option<String>| {
            value.as_ref().map(|value| format!("--{name}={value}"))
        };
        [flag("since", &self.since), flag("until", &self.until)].into_iter().flatten().collect()
    }

    /// Returns the start in RFC 3339, if it was given in Unix seconds.
    pub(super) fn since_time(&self) -> Option<String> {
        let seconds = self.since.as_deref()?.strip_prefix('@')?.parse().ok()?;
        Some(Timestamp::from_second(seconds).ok()?.to_string())
    }

    /// Returns the start and the end in Unix seconds. Local times must have been converted by
    /// [`Self::zone_independent`]. Without a start, the window is one day long.
    ///
    /// # Errors
    /// Fails if a time cannot be read, or if the window is empty.
    pub fn seconds(&self, now: Timestamp) -> Result<[i64; 2], String> {
        let read = |text: &str| match seconds_or_offset(text) {
            Some(time) => Ok(absolute(time, now)),
            None => Err(format!(
                "{text:?} is not a valid time for Prometheus: use a form like -3d or \
                 2018-08-28T09:36:01+08:00"
            )),
        };
        let to = read(self.until.as_deref().unwrap_or("now"))?.min(now.as_second());
        let from = self.since.as_deref().map_or(Ok(to - SECONDS_PER_DAY), read)?;
        if from >= to {
            return Err("--since must be in the past and before --until".to_owned());
        }
        Ok([from, to])
    }

    /// Returns a start and an end that enclose the window in every time zone, as Unix seconds or,
    /// if not positive, as seconds from now.
    pub(super) fn widest_from_any_time(&self) -> [i64; 2] {
        let read = |text: &str, margin: i64| {
            let in_utc =
                text.parse::<civil::DateTime>().ok().and_then(|at| at.to_zoned(TimeZone::UTC).ok());
            seconds_or_offset(text).or(in_utc.map(|at| at.timestamp().as_second() + margin))
        };
        let to = self.until.as_deref().and_then(|text| read(text, MAX_ZONE_SECS)).unwrap_or(0);
        // `yesterday` is the earliest of the times that are not read here.
        let from = |text| read(text, -MAX_ZONE_SECS).unwrap_or(-2 * SECONDS_PER_DAY);
        [self.since.as_deref().map_or(to - SECONDS_PER_DAY, from), to]
    }

    /// Returns a start and an end in Unix seconds that enclose the window in every time zone.
    pub fn widest(&self, now: Timestamp) -> [i64; 2] {
        self.widest_from_any_time().map(|time| absolute(time, now))
    }

    /// Returns the start, the end and the moment; each is empty if unset.
    pub(super) fn parts(&self) -> [&str; 3] {
        [&self.since, &self.until, &self.moment].map(|part| part.as_deref().unwrap_or_default())
    }
}

/// Reads `@SECONDS` as a positive number, and `now`, `-1h 30min` or `2 days ago` as seconds from now.
fn seconds_or_offset(text: &str) -> Option<i64> {
    let text = text.trim();
    if let Some(seconds) = text.strip_prefix('@') {
        return seconds.parse::<u32>().ok().map(|seconds| i64::from(seconds).max(1));
    }
    if text == "now" {
        return Some(0);
    }
    let mut rest = text.strip_prefix('-').or_else(|| text.strip_suffix(" ago"))?.trim();
    let mut total = None;
    while !rest.is_empty() {
        let (number, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit())?);
        let after = after.trim_start();
        let (unit, after) =
            after.split_at(after.find(|c: char| !c.is_alphabetic()).unwrap_or(after.len()));
        let (_, seconds) = UNITS.iter().find(|(names, _)| names.contains(&unit))?;
        let span = i64::from(number.parse::<u32>().ok()?) * seconds;
        total = Some(total.unwrap_or(0_i64).saturating_sub(span).max(-i64::from(u32::MAX)));
        rest = after.trim_start();
    }
    total
}

fn absolute(time: i64, now: Timestamp) -> i64 {
    if time > 0 { time } else { now.as_second() + time }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flags(window: Window) -> String {
        window.flags().join(" ")
    }

    #[test]
    fn a_moment_is_taken_with_an_hour_on_each_side_in_its_own_zone() {
        let civil = Window::around("2018-08-28 09:36:01").unwrap();
        assert_eq!(flags(civil), "--since=2018-08-28 08:36:01 --until=2018-08-28 10:36:01");
        let instant = Window::around("2018-08-28T09:36:01+08:00").unwrap();
        assert_eq!(flags(instant), "--since=@1535416561 --until=@1535423761");
        assert!(Window::around("last tuesday").unwrap_err().contains("2018-08-28 09:36:01"));
    }

    #[test]
    fn local_times_become_unix_seconds_for_hosts_in_other_zones() {
        let tokyo = |text: &str| {
            text.parse::<civil::DateTime>().ok()?.to_zoned(jiff::tz::TimeZone::UTC).ok()
        };
        let seconds = |text: &str| Some(tokyo(text)?.timestamp().as_second() - 9 * 3600);
        let around = Window::around("2018-08-28 18:36:01").unwrap().zone_independent(&seconds);
        assert_eq!(flags(around), "--since=@1535445361 --until=@1535452561");
        let now = Timestamp::UNIX_EPOCH;
        let hours =
            Window::between(Some("-2h".into()), Some("@7".into()), now).zone_independent(&seconds);
        assert_eq!(flags(hours), "--since=-2h --until=@7");
        let asked = std::cell::RefCell::new(Vec::new());
        let note = |text: &str| {
            asked.borrow_mut().push(text.to_owned());
            Some(7)
        };
        let named = Window::between(Some("yesterday".into()), Some("11:30".into()), now)
            .zone_independent(&note);
        assert_eq!(flags(named), "--since=@7 --until=@7");
        assert_eq!(*asked.borrow(), ["yesterday 00:00:00", "11:30"]);
    }

    #[test]
    fn the_default_window_is_the_last_day() {
        let now = Timestamp::from_second(1_535_448_961).unwrap();
        let day = Window::between(None, None, now);
        assert_eq!(flags(day), "--since=@1535362561");
        let instant = Window::between(Some("2018-08-28T09:36:01+08:00".into()), None, now);
        assert_eq!(flags(instant), "--since=@1535420161");
        let until = Window::between(None, Some("yesterday".into()), now);
        assert_eq!(flags(until), "--until=yesterday");
    }
}
