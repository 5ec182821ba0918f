//! The time range of logs to collect, in journalctl's time syntax.

use jiff::{SignedDuration, Span, Timestamp, civil};

/// The hours collected before and after a given moment.
const AROUND_HOURS: i64 = 1;

const SECONDS_PER_DAY: i64 = 24 * 3600;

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
            format!("{moment:?} is no moment: give it like \"2018-08-28 09:36:01\" in this host's zone, or like 2018-08-28T09:36:01+08:00")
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

    /// Returns the start, the end and the moment; each is empty if unset.
    pub(super) fn parts(&self) -> [&str; 3] {
        [&self.since, &self.until, &self.moment].map(|part| part.as_deref().unwrap_or_default())
    }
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
