//! Checks that the times typed for `collect` and `watch` keep their meanings, by what the host's
//! tools are asked for.

use std::{
    fs,
    ops::RangeInclusive,
    process::{Command, Stdio},
};

use jiff::{
    SignedDuration, Timestamp, Zoned,
    civil::DateTime,
    tz::{self, TimeZone},
};
use serde_json::{Value, json};

use super::{
    LOCAL_URL,
    commit_f56c656b::times_of_collection::{
        AROUND_OF_COLLECT, BOUNDS_IN_RFC_3339, BOUNDS_OF_JOURNALCTL, Bound, DURATIONS,
        ENDS_OF_A_WATCH, ENDS_OF_JOURNALCTL, HOST_ZONE, WATCHES,
    },
    on,
};
use crate::{
    program::program,
    site::{self, Run, Site},
};

/// A tool that notes its zone and arguments in one line.
const NOTING: &str = r#"IFS='|'; printf '%s\n' "$TZ|$*" >>"$RAN.${0##*/}""#;

/// The zone of a host that `--ssh` reaches.
const REMOTE_ZONE: (&str, i8) = ("EST5", -5);

/// The ways to collect a journal.
#[derive(Clone, Copy, Debug)]
enum Way {
    Program,
    Script,
    Ssh,
    Watch,
}

/// What journalctl was asked for in a collection.
struct Asked {
    /// The `--since` and `--until` of each call for etcd's unit that has both.
    windows: Vec<[String; 2]>,
    /// The zone in which journalctl ran, in hours east of UTC.
    zone: i8,
    during: [Timestamp; 2],
}

fn in_zone(at: Timestamp, hours: i8) -> Zoned {
    at.to_zoned(TimeZone::fixed(tz::offset(hours)))
}

/// Returns the Unix seconds that a bound can mean for a program that ran between two times.
fn meaning(bound: Bound, during: [Timestamp; 2]) -> RangeInclusive<i64> {
    let midnight = |day: Zoned| day.start_of_day().unwrap().timestamp().as_second();
    let [first, last] = during.map(|now| match bound {
        Bound::At(time) => time.parse::<Timestamp>().unwrap().as_second(),
        Bound::FromNow(seconds) => now.as_second() + seconds,
        Bound::FromMidnight(seconds) => midnight(in_zone(now, HOST_ZONE.1)) + seconds,
        Bound::FromNewYear(seconds) => {
            midnight(in_zone(now, HOST_ZONE.1).first_of_year().unwrap()) + seconds
        }
    });
    first..=last
}

/// Returns a command for the site's own host, which is in [`HOST_ZONE`].
fn command(site: &Site, words: &str) -> Command {
    let mut command = on(site, &program());
    command.env("TZ", HOST_ZONE.0).args(words.split(' '));
    command.args(["--endpoints", LOCAL_URL, "--unit", "etcd", "--data-dir", "data"]);
    command.args(["--interval", "0s", "--watch-dir", "ring", "-o", "out"]);
    command
}

/// Returns the calls that a tool with [`NOTING`] got.
fn calls(site: &Site, tool: &str) -> Vec<Vec<String>> {
    let text = fs::read_to_string(site.ran().with_extension(tool)).unwrap();
    text.lines().map(|line| line.split('|').map(str::to_owned).collect()).collect()
}

fn value_of(call: &[String], flag: &str) -> Option<String> {
    call.iter().find_map(|word| Some(word.strip_prefix(flag)?.strip_prefix('=')?.to_owned()))
}

impl Asked {
    fn by(way: Way, flags: &[&str]) -> Self {
        let site = Site::healthy();
        site.tool("journalctl", NOTING);
        let remote = format!("TZ={} sh -c \"$*\"", REMOTE_ZONE.0);
        site.tool("ssh", &format!("while [ \"$1\" != -- ]; do shift; done; shift 2; {remote}"));
        let (words, zone) = match way {
            Way::Program => ("collect", HOST_ZONE),
            Way::Script => ("collect --print-script", HOST_ZONE),
            Way::Ssh => ("collect --ssh db-2", REMOTE_ZONE),
            Way::Watch => ("watch 1s", HOST_ZONE),
        };
        let began = Timestamp::now();
        let mut run = Run::of(&command(&site, words).args(flags).output().unwrap());
        if let Way::Script = way {
            let script = site.home().join("script");
            fs::write(&script, &run.stdout).unwrap();
            run = Run::of(&site.shell(&["sh"], &script, &[]).env("TZ", zone.0).output().unwrap());
        }
        assert!([0, 3].contains(&run.code), "{way:?} {flags:?}: {}", run.describe());
        let is_for_etcd = |call: &&Vec<String>| {
            [zone.0, "etcd"].iter().all(|wanted| call.iter().any(|word| word == wanted))
        };
        let window = |call: &Vec<String>| {
            // A watch has no --until.
            let open = || matches!(way, Way::Watch).then(String::new);
            Some([value_of(call, "--since")?, value_of(call, "--until").or_else(open)?])
        };
        let windows: Vec<_> =
            calls(&site, "journalctl").iter().filter(is_for_etcd).filter_map(window).collect();
        assert!(!windows.is_empty(), "{way:?} {flags:?}: etcd's journal was not read");
        Self { windows, zone: zone.1, during: [began, Timestamp::now()] }
    }

    /// Reads the forms that every journalctl takes for one instant: `@SECONDS` and a local time.
    fn seconds(&self, argument: &str) -> Option<i64> {
        let local = || {
            let time = DateTime::strptime("%Y-%m-%d %H:%M:%S", argument).ok()?;
            Some(tz::offset(self.zone).to_timestamp(time).ok()?.as_second())
        };
        argument.strip_prefix('@').map_or_else(local, |seconds| seconds.parse().ok())
    }

    /// Whether an argument of journalctl means `bound`. `verbatim` is a text that does by itself.
    fn means(&self, argument: &str, bound: Bound, verbatim: Option<&str>) -> bool {
        let is_same_there = self.zone == HOST_ZONE.1 || matches!(bound, Bound::FromNow(_));
        (is_same_there && verbatim == Some(argument))
            || self.seconds(argument).is_some_and(|it| meaning(bound, self.during).contains(&it))
    }
}

/// Returns `typed` if journalctl reads it, so that it may be passed on unchanged.
fn verbatim(typed: &str) -> Option<&str> {
    let mut known = BOUNDS_OF_JOURNALCTL.iter().chain(ENDS_OF_JOURNALCTL);
    known.any(|(_, spellings)| spellings.contains(&typed)).then_some(typed)
}

fn assert_since(way: Way, typed: &str, bound: Bound) {
    let end: &[&str] = if let Way::Watch = way { &[] } else { &["--until", "tomorrow"] };
    let asked = Asked::by(way, &[&["--since", typed], end].concat());
    let is_right = asked.windows.iter().any(|[it, _]| asked.means(it, bound, verbatim(typed)));
    assert!(is_right, "{way:?} --since {typed}: {:?}", asked.windows);
}

fn assert_until(way: Way, typed: &str, bound: Bound) {
    let asked = Asked::by(way, &["--since", "2020-01-01", "--until", typed]);
    let is_right = asked.windows.iter().any(|[_, it]| asked.means(it, bound, verbatim(typed)));
    assert!(is_right, "{way:?} --until {typed}: {:?}", asked.windows);
}

fn assert_around(way: Way, typed: &str, moment: &str) {
    let asked = Asked::by(way, &["--around", typed]);
    let ends = || asked.windows.iter().flatten().map(|it| asked.seconds(it).unwrap());
    let moment = moment.parse::<Timestamp>().unwrap().as_second();
    let expected = [moment - 3600, moment + 3600].map(Some);
    assert_eq!([ends().min(), ends().max()], expected, "{way:?} --around {typed}");
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn collect_begins_the_logs_at_the_same_time() {
    for (bound, spellings) in BOUNDS_OF_JOURNALCTL.iter().chain(BOUNDS_IN_RFC_3339) {
        spellings.iter().for_each(|typed| assert_since(Way::Program, typed, *bound));
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn collect_ends_the_logs_at_the_same_time() {
    for (bound, spellings) in
        [BOUNDS_OF_JOURNALCTL, ENDS_OF_JOURNALCTL, BOUNDS_IN_RFC_3339].concat()
    {
        spellings.iter().for_each(|typed| assert_until(Way::Program, typed, bound));
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn collect_takes_an_hour_on_each_side_of_a_moment() {
    for (moment, spellings) in AROUND_OF_COLLECT {
        spellings.iter().for_each(|typed| assert_around(Way::Program, typed, moment));
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn the_script_a_watch_and_a_host_in_another_zone_take_the_same_times() {
    let (local, moment) = ("2026-11-26 10:14:07", "2026-11-26T02:14:07Z");
    for way in [Way::Script, Way::Ssh, Way::Watch] {
        assert_since(way, local, Bound::At(moment));
        assert_since(way, "yesterday", Bound::FromMidnight(-86_400));
        assert_since(way, "-2h", Bound::FromNow(-7200));
    }
    for way in [Way::Script, Way::Ssh] {
        assert_until(way, moment, Bound::At(moment));
        assert_around(way, local, moment);
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn prometheus_is_asked_up_to_the_same_time() {
    let series =
        json!({ "__name__": "etcd_server_has_leader", "job": "etcd", "instance": "a:2379" });
    let found = json!({ "status": "success", "data": [series] });
    let samples = json!({ "status": "success", "data": { "resultType": "matrix", "result": [] } });
    let answer = format!(
        "case $* in */series*) printf %s '{found}';; *) printf %s '{samples}';; esac
         case $* in *--write-out*) printf '\\n200 ';; esac"
    );
    for (flags, end) in [
        (&["--around", "2026-11-26 10:14:07"][..], Bound::At("2026-11-26T03:14:07Z")),
        (
            &["--since", "2026-11-26", "--until", "2026-11-26 01:00"],
            Bound::At("2026-11-25T17:00:00Z"),
        ),
        (&["--since", "-3h", "--until", "2 hours ago"], Bound::FromNow(-7200)),
    ] {
        let site = Site::healthy();
        site.tool("curl", &format!("{NOTING}\n{answer}"));
        let began = Timestamp::now();
        let mut command = command(&site, &format!("collect --prometheus {LOCAL_URL}"));
        let run = Run::of(&command.args(flags).output().unwrap());
        let time = |word: &String| word.split_once("&time=")?.1.get(..10)?.parse::<i64>().ok();
        let newest = calls(&site, "curl").iter().flatten().filter_map(time).max();
        let is_right =
            newest.is_some_and(|it| meaning(end, [began, Timestamp::now()]).contains(&it));
        assert!(is_right, "{flags:?}: {newest:?}: {}", run.describe());
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_timeout_keeps_its_length() {
    for (millis, spellings) in DURATIONS {
        for typed in *spellings {
            let site = Site::healthy();
            fs::write(site.home().join("each"), format!("({NOTING})")).unwrap();
            command(&site, &format!("collect --command-timeout {typed}")).output().unwrap();
            let calls = calls(&site, "etcdctl");
            let given = calls.iter().find_map(|call| value_of(call, "--command-timeout")).unwrap();
            assert_eq!(given.parse().ok(), Some(SignedDuration::from_millis(*millis)), "{typed}");
        }
    }
}

/// Starts a watch, and returns the end that it stores in its ring, in Unix seconds.
fn end_of_watch(mut command: Command, site: &Site) -> i64 {
    let mut watch = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    let mut end = None;
    site::await_condition("the end of the watch to be stored", || {
        assert_eq!(watch.try_wait().unwrap(), None, "{command:?} has ended");
        let text = fs::read_to_string(site.home().join("ring/ring-state.txt")).unwrap_or_default();
        let state = serde_json::from_str::<Value>(text.trim_start_matches("etcd-triage ring"));
        end = state.ok().and_then(|state| state.get("ends_ms")?.as_i64());
        end.is_some()
    });
    watch.kill().unwrap();
    watch.wait().unwrap();
    end.unwrap() / 1000
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_watch_ends_at_the_same_time() {
    for (seconds, words) in WATCHES {
        let (site, began) = (Site::healthy(), Timestamp::now());
        let end = end_of_watch(command(&site, words), &site);
        // The end is rounded to a second.
        let during = [began, Timestamp::now() + SignedDuration::from_secs(1)];
        assert!(meaning(Bound::FromNow(*seconds), during).contains(&end), "{words}: {end}");
    }
    let tomorrow = (Timestamp::now().as_second() / 60 + 24 * 60) * 60;
    for (format, hours) in ENDS_OF_A_WATCH {
        let site = Site::healthy();
        let end = in_zone(Timestamp::from_second(tomorrow).unwrap(), *hours);
        let mut watch = command(&site, "watch");
        watch.arg(end.strftime(*format).to_string());
        assert_eq!(end_of_watch(watch, &site), tomorrow, "{format}");
    }
}
