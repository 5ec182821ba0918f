//! `watch`: records this host's member until the end, and then collects as usual.

#![expect(clippy::disallowed_methods, reason = "the link to the last bundle is replaced here")]

use std::{
    fs,
    path::{Path, PathBuf},
    thread,
    time::Duration,
};

use rustix::process::Signal;

use super::{
    Arguments, collect_once, prepare_or_report,
    repeat::for_shell,
    systemd,
    watch_flags::{End, TOO_LONG},
    watch_progress::{Progress, time},
};
use crate::{
    cli::{Exit, output::Output},
    collect::{
        Site, Stop, is_alive, now,
        ring::{self, Ring, Status},
        watch::{Ending, MAX_DURATION, Member, Recorder, Signals, Unwatchable},
    },
    redact::Redactor,
    text::{escape, escape_path},
    words::{Values, WatchWords, Words, fill},
};

/// A link in the ring's folder to the bundle of the last watch.
const BUNDLE_LINK: &str = "last-bundle";

/// The time between two checks whether another recorder has ended.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// A recorder that was just sent SIGTERM is awaited for this many checks.
const CHECKS_FOR_HANDOVER: usize = 20;

/// `watch --stop` waits for the bundle for this many checks, or five minutes.
const CHECKS_FOR_BUNDLE: usize = 3000;

/// A watch that has ended, and that the collection covers.
#[derive(Debug)]
pub(super) struct Watched {
    pub folder: PathBuf,
    pub began_ms: i64,
}

impl Watched {
    /// Returns the start of the logs: an hour before the watch, and at least the usual day ago.
    pub(super) fn logs_since(&self) -> String {
        format!("@{}", (self.began_ms / 1000 - 3600).min(now().as_second() - 24 * 3600))
    }

    /// Leaves the name of the bundle for `watch --stop`, which does not see this program's output.
    pub(super) fn link_bundle(&self, bundle: &Path) {
        if let Ok(bundle) = std::path::absolute(bundle) {
            let _ = std::os::unix::fs::symlink(bundle, self.folder.join(BUNDLE_LINK));
        }
    }
}

pub(super) fn run(
    arguments: &Arguments,
    end: End,
    words: &Words,
    output: &Output,
) -> Result<Exit, Exit> {
    // A mistake in the flags of the final collection must show now, and not in two weeks.
    let stop = Stop::within(arguments.deadline);
    let (site, options, job, _) = prepare_or_report(arguments, None, words, &stop, output)?;
    let given = arguments.recording.watch_dir.clone();
    let is_unfinished =
        |folder: &PathBuf| ring::status(folder).is_ok_and(|it| it.ends_ms.is_some());
    let member = Member::find(&site, &options, given.as_ref().is_some_and(is_unfinished))
        .map_err(|why| output.usage_error(describe_refusal(&why, words)))?;
    let folder = given.unwrap_or_else(|| ring::default_folder(member.folder.as_deref()));
    let folder = std::path::absolute(&folder).unwrap_or(folder);
    let kept = ring::status(&folder).map_err(|error| output.usage_error(error))?;
    let now_ms = now().as_millisecond();
    let ms = |time: Duration| i64::try_from(time.as_millis()).unwrap_or_default();
    let ends_ms = match end {
        End::At(at) if at.as_millisecond() - now_ms > ms(MAX_DURATION) => {
            return Err(output.usage_error(TOO_LONG));
        }
        End::At(at) => at.as_millisecond(),
        End::After(length) => kept
            .ends_ms
            .filter(|at| *at > now_ms)
            .unwrap_or((now_ms + ms(length) + 500) / 1000 * 1000),
    };
    let is_continued = kept.ends_ms == Some(ends_ms);
    let began_ms = kept.began_ms.filter(|_| is_continued).unwrap_or(now_ms);
    let values = Values::from([("end", time(ends_ms)), ("path", escape_path(&folder))]);
    // A unit starts again at every boot, also after its watch is over.
    if ends_ms <= now_ms && !is_continued {
        return Err(output.usage_error(fill(words.watch.is_over, &values)));
    }
    let watched = Watched { folder, began_ms };
    if arguments.recording.print_unit {
        let unit = systemd::unit(&systemd::command(arguments, &watched, ends_ms), &words.watch);
        output.data(|out| out.write_all(unit.as_bytes()))?;
        return Ok(Exit::Ok);
    }
    if arguments.dry_run {
        let command = redacted(&for_shell(member.request_words()));
        let values = values.into_iter().chain([("command", command)]).collect();
        output.data(|out| writeln!(out, "{}\n", fill(words.watch.dry, &values)))?;
        return collect_once(arguments, Some(&watched), words, output);
    }

    let signals = Signals::install().map_err(|error| output.usage_error(error))?;
    rustix::process::umask(rustix::fs::Mode::from_raw_mode(0o077));
    let pid = member.pid;
    let mut recorder = Recorder::new(member, &site.host, &job.env);
    let failure = recorder.try_request();
    let ring = open_ring(&watched.folder, &recorder, &kept, output)?;
    ring.set_end(Some(ends_ms));
    let link = watched.folder.join(BUNDLE_LINK);
    if link.is_symlink() {
        let _ = fs::remove_file(link);
    }
    let say = |sentence: &str| output.progress(&fill(sentence, &values));
    say(if is_continued { words.watch.continues } else { words.watch.begins });
    warn(&recorder, pid, failure.map(|why| words.translate(&why)), &words.watch, output);
    print_hints(arguments, (&site, &watched), ends_ms, &words.watch, output);

    let mut progress = Progress::new(&ring, ends_ms, words, output);
    let ending = recorder.run(&ring, ends_ms, &signals, &mut |report| progress.show(report));
    progress.finish();
    if ending != Ending::Terminated {
        ring.set_end(None);
    }
    if let Some(problem) = ring.close(now().as_millisecond()).problem {
        let values = Values::from([("why", words.translate(&problem))]);
        output.print_error(&fill(words.watch.rows_lost, &values));
    }
    if ending == Ending::Terminated {
        say(words.watch.terminated);
        return Ok(Exit::Ok);
    }
    say(words.watch.collecting);
    let collected = collect_once(arguments, Some(&watched), words, output);
    say(words.watch.ring_stays);
    collected
}

/// Opens the ring, after a short wait for a recorder that is handing it over.
fn open_ring(
    folder: &Path,
    recorder: &Recorder,
    kept: &Status,
    output: &Output,
) -> Result<Ring, Exit> {
    if kept.is_running {
        wait_while(CHECKS_FOR_HANDOVER, || ring::status(folder).is_ok_and(|it| it.is_running));
    }
    Ring::open(folder, recorder.header.clone(), now().as_millisecond()).map_err(|error| {
        output.print_error(&error.to_string());
        Exit::Output
    })
}

fn wait_while(checks: usize, is_true: impl Fn() -> bool) {
    (0..checks).take_while(|_| is_true()).for_each(|_| thread::sleep(POLL_INTERVAL));
}

fn describe_refusal(why: &Unwatchable, words: &Words) -> String {
    match why {
        Unwatchable::NoEtcd => words.watch.no_etcd.to_owned(),
        Unwatchable::NoHttpClient => words.watch.no_client.to_owned(),
        Unwatchable::OtherHost(urls) => {
            fill(words.watch.other_host, &Values::from([("urls", redacted(urls))]))
        }
        Unwatchable::Refused(why) => {
            let why = escape(&words.translate(why)).to_string();
            fill(words.watch.refused, &Values::from([("why", why)]))
        }
    }
}

/// Makes a text safe for the screen, which may be logged or pasted: a URL can hold a password.
pub(super) fn redacted(text: &str) -> String {
    escape(&String::from_utf8_lossy(&Redactor::new(&[]).line(text.as_bytes()))).to_string()
}

/// Says what the recording will lack.
fn warn(
    recorder: &Recorder,
    pid: Option<u32>,
    failure: Option<String>,
    words: &WatchWords,
    output: &Output,
) {
    if !recorder.header.sees_all_processes {
        output.print_error(words.not_root);
    }
    if pid.is_none() {
        output.print_error(words.no_process);
    }
    if let Some(why) = failure {
        output.print_error(&fill(words.first_failure, &Values::from([("why", redacted(&why))])));
    }
}

/// Says how to end the watch, and how to make it outlast the session.
fn print_hints(
    arguments: &Arguments,
    (site, watched): (&Site, &Watched),
    ends_ms: i64,
    words: &WatchWords,
    output: &Output,
) {
    let mut stop = ["etcd-triage", "watch", "--stop"].map(str::to_owned).to_vec();
    if arguments.recording.watch_dir.is_some() {
        stop.push(format!("--watch-dir={}", watched.folder.display()));
    }
    output.progress(&fill(words.to_stop, &Values::from([("command", for_shell(&stop))])));
    if site.program("systemd-run").is_some() && systemd::is_needed() {
        let command = systemd::run_command(&systemd::command(arguments, watched, ends_ms));
        let command = format!("kill {} && {command}", std::process::id());
        output.progress(&format!("{}\n  {command}\n{}", words.logout, words.reboot));
    }
}

/// `watch --stop`: ends the running watch as Ctrl-C does, and waits for its bundle. The recorder
/// writes the bundle itself, because only it knows its flags, such as `--redact`.
pub(super) fn stop(arguments: &Arguments, words: &Words, output: &Output) -> Result<Exit, Exit> {
    let given = arguments.recording.watch_dir.clone();
    let folders = given.map_or_else(ring::default_folders, |folder| vec![folder]);
    for folder in &folders {
        let told = ring::signal_recorder(folder, Signal::INT);
        let Some(pid) = told.map_err(|error| output.usage_error(error))? else { continue };
        output.progress(&fill(words.watch.stopping, &Values::from([("pid", pid.to_string())])));
        let link = folder.join(BUNDLE_LINK);
        wait_while(CHECKS_FOR_BUNDLE, || is_alive(pid));
        let Ok(bundle) = fs::read_link(link) else {
            output.print_error(words.watch.no_bundle);
            return Ok(Exit::Output);
        };
        let line = fill(words.watch.stopped, &Values::from([("path", escape_path(&bundle))]));
        output.data(|out| writeln!(out, "{line}"))?;
        return Ok(Exit::Ok);
    }
    let folders: Vec<String> = folders.iter().map(|folder| escape_path(folder)).collect();
    Err(output
        .usage_error(fill(words.watch.none_runs, &Values::from([("path", folders.join(", "))]))))
}
