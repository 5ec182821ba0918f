//! `collect`: packs the evidence of this node into one file, then diagnoses that file.

#![expect(
    clippy::disallowed_methods,
    reason = "the environment is read here, and the file with the password"
)]

mod arguments;
mod as_root;
pub(super) mod before;
mod dry_run;
mod events;
mod prometheus;
mod repeat;
mod systemd;
mod watch;
mod watch_flags;
mod watch_progress;

use std::{
    collections::BTreeMap,
    env, fs, io,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use super::{
    Exit, advice, closing,
    output::Output,
    place::{self, PlaceError},
    remote, sharing,
};
use crate::{
    bundle::Input,
    collect::{
        Collected, Event, Found, Job, Login, Options, Plan, RepackError, Site, Stop, StopNotice,
        Window, collect, local_time_to_unix_seconds, now, printed_script, repack,
    },
    text::{escape, escape_path, without_errno},
    words::{CollectWords, Values, Words, fill},
};
pub(super) use arguments::Arguments;
use dry_run::dry_run;
use events::print_event;
pub(super) use events::row_name;
use watch::Watched;
pub(super) use watch_flags::{check_watch_flags, for_watch};

pub(super) fn run(arguments: &Arguments, words: &Words, output: &Output) -> Result<Exit, Exit> {
    match arguments.recording.watch {
        _ if arguments.recording.watch_stop => watch::stop(arguments, words, output),
        Some(end) => watch::run(arguments, end, words, output),
        None => collect_once(arguments, None, words, output),
    }
}

/// Runs an ordinary collection, which may follow a watch.
fn collect_once(
    arguments: &Arguments,
    watched: Option<&Watched>,
    words: &Words,
    output: &Output,
) -> Result<Exit, Exit> {
    let before = before::read(arguments).map_err(|why| output.usage_error(why))?;
    // Create this before the collection, because a signal may arrive at any time.
    let stop = Stop::within(arguments.deadline);
    if arguments.elsewhere.print_script {
        return print_script(arguments, words, output);
    }
    let (site, options, job, to_stdout) =
        prepare_or_report(arguments, watched, words, &stop, output)?;
    let prometheus = prometheus::of(arguments, (&site, &job), &stop, output)
        .map_err(|why| output.usage_error(why))?;
    let mut plan = remote::with_pods(
        local_plan(arguments, &site, &options, &job),
        &arguments.elsewhere,
        (&site, &options, &job),
        arguments.dry_run,
        &stop,
    );
    prometheus.iter().for_each(|prometheus| plan.add_prometheus(prometheus, &options));
    plan.add_backups(&arguments.snapshot, &options);
    plan.add_last_backup(&site, &options);
    if arguments.dry_run {
        output.data(|out| out.write_all(dry_run(&plan, &job, words).as_bytes()))?;
        return Ok(Exit::Ok);
    }
    // A signal during the preview prompt cancels the bundle, so do not announce that it is being
    // finished.
    let is_asking = Arc::new(AtomicBool::new(false));
    let (is_prompt_open, signal_words, signal_output) =
        (Arc::clone(&is_asking), words.collect, output.clone());
    let on_signal = move |notice: &StopNotice| {
        if *notice != StopNotice::Finishing || !is_prompt_open.load(Ordering::Relaxed) {
            signal_output.progress(&signal_message(notice, &signal_words));
        }
    };
    if let Err(error) = stop.handle_signals(watched.is_none(), on_signal) {
        output.print_error(&format!(
            "cannot handle signals ({error}): Ctrl-C will leave an unfinished bundle behind"
        ));
    }
    // Files created from here on are accessible only to their owner.
    rustix::process::umask(rustix::fs::Mode::from_raw_mode(0o077));
    let mut watch = |event: Event<'_>| match event {
        Event::Preview(shown, choice) => {
            output.erase_status();
            is_asking.store(true, Ordering::Relaxed);
            *choice = sharing::ask(shown, &stop, words, output);
            is_asking.store(false, Ordering::Relaxed);
        }
        event if !stop.is_immediate() => print_event(&event, words, output),
        _ => {}
    };
    let collected = match &arguments.elsewhere.from {
        Some(bundle) => repack(&Input::Path(bundle.clone()), &job, &stop, &mut watch),
        None => collect(&plan, &job, &stop, &mut watch).map_err(RepackError::from),
    };
    output.erase_status();
    if stop.is_immediate() {
        return Ok(abort_collection(collected.ok().filter(|_| !to_stdout), &stop, words, output));
    }
    Ok(match collected {
        Ok(collected) => {
            if !to_stdout {
                collected.keep(&stop);
                watched.iter().for_each(|watched| watched.link_bundle(&collected.path));
            }
            for line in plan.instances.iter().filter(|_| arguments.elsewhere.from.is_none()) {
                output.progress(&escape(&words.translate_discovery(line)).to_string());
            }
            let as_root = advice::needs_root(&collected.manifest.rows).then(|| {
                as_root::advice(arguments, watched, collected.map.as_deref(), &words.collect)
            });
            let summary = closing::Summary {
                as_root: as_root.unwrap_or_default(),
                fail_on: arguments.fail_on,
                has_checklist: arguments.checklist,
                before,
            };
            closing::close(&collected, summary, to_stdout, words, output)
        }
        Err(RepackError::InvalidBundle(why)) => output.usage_error(why),
        Err(RepackError::WriteFailed(error)) if error.why.kind() == io::ErrorKind::Interrupted => {
            output.print_error(words.sharing.left);
            Exit::Output
        }
        Err(RepackError::WriteFailed(error)) => {
            output.print_error(&format!("{error}; {}", words.collect.elsewhere));
            Exit::Output
        }
    })
}

/// Returns the plan for this host's etcd. It is empty if the host only reaches others, or only
/// stores backups.
fn local_plan(arguments: &Arguments, site: &Site, options: &Options, job: &Job) -> Plan {
    if arguments.elsewhere.skips_local_host(site, options, &job.nodes) {
        return Plan::remote_only();
    }
    let mut plan = Plan::new(site, options);
    plan.add_ring(options.ring.as_deref(), job.sudo_user);
    let has_etcd = Plan::has_local_etcd(site, options)
        || plan.has_data_dir()
        || options.instance.is_some()
        || options.data_dir.is_some()
        || options.endpoints.is_some()
        || options.journal.is_some()
        || !options.units.is_empty()
        || !options.log_files.is_empty();
    match (has_etcd, arguments.snapshot.is_empty(), arguments.prometheus.is_given()) {
        (true, ..) | (false, true, false) => plan,
        (false, true, true) => Plan::prometheus_only(),
        (false, false, _) => Plan::backups_only(),
    }
}

/// Fails if the folder of snapshots cannot be listed.
fn check_backup_dir(folder: &str) -> Result<(), String> {
    let listed = fs::read_dir(folder).map(drop);
    listed.map_err(|error| format!("cannot open {}: {}", escape(folder), without_errno(&error)))
}

/// Fails if a backup cannot be opened, so that a mistyped name costs no collection.
fn check_backup(file: &str) -> Result<(), String> {
    let opened = fs::metadata(file).and_then(|metadata| {
        if metadata.is_dir() {
            return Err(io::Error::other("it is a folder: name a data directory with --data-dir"));
        }
        // Opening a pipe would wait for its writer.
        if !metadata.is_file() {
            return Err(io::Error::other("it is not a regular file"));
        }
        fs::File::open(file).map(drop)
    });
    opened.map_err(|error| format!("cannot open {}: {}", escape(file), without_errno(&error)))
}

/// Exits after a second signal. Keeps the bundle if it contains evidence, and otherwise leaves
/// nothing behind.
fn abort_collection(
    collected: Option<Collected>,
    stop: &Stop,
    words: &Words,
    output: &Output,
) -> Exit {
    if let Some(collected) = collected.filter(Collected::has_evidence) {
        collected.keep(stop);
    }
    output.progress(&signal_message(&stop.clean_up(), &words.collect));
    Exit::Stopped
}

/// Returns the message that explains how a signal affects the collection.
fn signal_message(notice: &StopNotice, words: &CollectWords) -> String {
    match notice {
        StopNotice::Finishing => words.finishing.to_owned(),
        StopNotice::Aborted(Some(path)) => {
            fill(words.left, &Values::from([("path", escape_path(path))]))
        }
        StopNotice::Aborted(None) => words.nothing_left.to_owned(),
    }
}

/// Returns the options for remote hosts, from the flags only, ignoring this host and its
/// environment. The default 24 hours count back from when the script runs.
fn remote_options(
    arguments: &Arguments,
    seconds_of: &dyn Fn(&str) -> Option<i64>,
) -> Result<Options, String> {
    let is_window_given =
        [&arguments.since, &arguments.until, &arguments.around].iter().any(|given| given.is_some());
    let window = if is_window_given {
        window(arguments)?.zone_independent(seconds_of)
    } else {
        Window::default()
    };
    Ok(options(arguments, window, false, &|_| None))
}

fn print_script(arguments: &Arguments, words: &Words, output: &Output) -> Result<Exit, Exit> {
    if !arguments.snapshot.is_empty() || arguments.backup_dir.is_some() {
        return Err(output.usage_error(words.collect.script_no_backup.to_owned()));
    }
    if arguments.user.is_some() || arguments.password_file.is_some() {
        output.print_error(words.collect.script_login);
    }
    if arguments.sharing.needs_program() {
        output.print_error(words.collect.script_needs_repacking);
    }
    let options =
        remote_options(arguments, &|_| None).map_err(|words| output.usage_error(words))?;
    let text = printed_script(&options, arguments.deadline, &arguments.sharing.for_script(words));
    output.data(|out| out.write_all(text.as_bytes()))?;
    Ok(Exit::Ok)
}

fn window(arguments: &Arguments) -> Result<Window, String> {
    match &arguments.around {
        Some(moment) => Window::around(moment)
            .or_else(|error| Window::around(&super::window::complete_time(moment).ok_or(error)?)),
        None => Ok(Window::between(arguments.since.clone(), arguments.until.clone(), now())),
    }
}

/// Builds the plan's options from the flags, falling back to environment variables.
fn options(
    arguments: &Arguments,
    window: Window,
    has_login: bool,
    variable: &dyn Fn(&str) -> Option<String>,
) -> Options {
    // The variables of the shell are usually those of the main etcd.
    let variable = |name: &str| variable(name).filter(|_| arguments.instance.is_none());
    let setting = |flag: &Option<String>, name: &str| {
        // Treat an empty value as absent, as in `--endpoints "$URLS"` with `URLS` unset.
        let given = flag.clone().filter(|value| !value.trim().is_empty());
        let given = given.map(|value| Found { value, from: "flag".to_owned() });
        given.or_else(|| Some(Found { value: variable(name)?, from: name.to_owned() }))
    };
    Options {
        instance: arguments.instance.clone(),
        endpoints: setting(&arguments.endpoints, "ETCDCTL_ENDPOINTS"),
        cacert: setting(&arguments.cacert, "ETCDCTL_CACERT"),
        cert: setting(&arguments.cert, "ETCDCTL_CERT"),
        key: setting(&arguments.key, "ETCDCTL_KEY"),
        insecure_skip_tls_verify: arguments.insecure_skip_tls_verify,
        has_login,
        dial_timeout: arguments.dial_timeout,
        command_timeout: arguments.command_timeout,
        data_dir: arguments.data_dir.clone(),
        backup_dir: arguments.backup_dir.clone(),
        wal_dir: arguments.wal_dir.clone(),
        units: arguments.unit.clone(),
        journal: arguments.directory.clone(),
        log_files: arguments
            .log_file
            .iter()
            .map(|file| file.to_string_lossy().into_owned())
            .collect(),
        window,
        interval: arguments.interval,
        deep: arguments.deep,
        this_host_only: arguments.this_host_only,
        ring: arguments.recording.watch_dir.clone(),
    }
}

/// Returns the value of an environment variable, unless it is empty.
fn from_env(name: &str) -> Option<String> {
    env::var(name).ok().filter(|value| !value.is_empty())
}

/// Checks the flags and calls [`prepare`]. Prints the reason for a failure.
fn prepare_or_report(
    arguments: &Arguments,
    watched: Option<&Watched>,
    words: &Words,
    stop: &Stop,
    output: &Output,
) -> Result<(Site, Options, Job, bool), Exit> {
    arguments
        .snapshot
        .iter()
        .try_for_each(|file| check_backup(file))
        .and_then(|()| arguments.backup_dir.as_deref().map_or(Ok(()), check_backup_dir))
        .map_err(|why| output.usage_error(why))?;

    prepare(arguments, watched, words, stop, output).map_err(|error| match error {
        PlaceError::Usage(words) => output.usage_error(words),
        PlaceError::NoSpace(words) => {
            output.print_error(&words);
            Exit::Output
        }
    })
}

/// Prepares the collection from the flags and the environment. The last value is whether the bundle
/// goes to stdout.
fn prepare(
    arguments: &Arguments,
    watched: Option<&Watched>,
    words: &Words,
    stop: &Stop,
    output: &Output,
) -> Result<(Site, Options, Job, bool), PlaceError> {
    let site = Site::inspect(env::var_os("PATH").as_deref());
    let is_jump_host = !arguments.elsewhere.ssh.is_empty() && !site.has_any_etcd();
    if let Some(name) = arguments.instance.as_ref().filter(|_| watched.is_none() && !is_jump_host) {
        site.check_instance(name).map_err(|why| PlaceError::Usage(escape(&why).to_string()))?;
    }
    if arguments.endpoints.as_deref().is_some_and(|urls| urls.trim().is_empty()) {
        output.print_error(words.collect.no_endpoints);
    }
    let window = match watched.filter(|_| arguments.since.is_none()) {
        Some(watched) => Window::between(Some(watched.logs_since()), None, now()),
        None => window(arguments).map_err(PlaceError::Usage)?,
    };
    let login = login(arguments, words, output).map_err(PlaceError::Usage)?;
    let mut options = options(arguments, window, login.is_some(), &from_env);
    options.ring = watched.map(|watched| watched.folder.clone()).or(options.ring);
    let place = place::choose(arguments.output.as_deref(), &site.host)?;
    place.note.iter().for_each(|note| output.print_error(note));
    // Child processes get a minimal environment, so that they print English without colours and
    // reach etcd without a proxy.
    let folders = env::join_paths(&site.folders).unwrap_or_default().to_string_lossy().into_owned();
    let mut env =
        BTreeMap::from([("LC_ALL".to_owned(), "C".to_owned()), ("PATH".to_owned(), folders)]);
    // journalctl needs `TZ` to read and print times in the user's time zone.
    let inherited = |names: &[&str]| -> BTreeMap<String, String> {
        names.iter().filter_map(|name| Some(((*name).to_owned(), env::var(name).ok()?))).collect()
    };
    env.extend(inherited(&["HOME", "TZ"]));
    let env_of_kubectl = inherited(arguments.elsewhere.variables());
    let sharing = arguments.sharing.read(place.to_stdout).map_err(PlaceError::Usage)?;
    let ionice = site.program("ionice");
    let (host, interval) = (site.host.clone(), arguments.interval);
    // A dry run starts no process, not even `date`.
    let may_run_date = !arguments.dry_run && arguments.elsewhere.has_remote_targets();
    let seconds = |moment: &str| {
        may_run_date.then(|| local_time_to_unix_seconds(moment, &site, &env, stop)).flatten()
    };
    let others = remote_options(arguments, &seconds).map_err(PlaceError::Usage)?;
    let room = place.room.per_node(arguments.elsewhere.ssh.len() + 1);
    let nodes = arguments.elsewhere.nodes(
        &site,
        &others,
        arguments.deadline,
        room,
        login.as_ref(),
        &from_env,
    );
    let job = Job {
        host,
        target: place.target,
        sudo_user: from_env("SUDO_UID").and_then(|uid| uid.parse().ok()),
        login,
        room,
        ionice,
        interval,
        nodes,
        env,
        env_of_kubectl,
        sharing,
    };
    Ok((site, options, job, place.to_stdout))
}

/// Returns the etcd login from `--user`, `--password-file` and etcdctl's environment variables.
/// Accepts `user:password`, as etcdctl does.
fn login(arguments: &Arguments, words: &Words, output: &Output) -> Result<Option<Login>, String> {
    let Some(user) = arguments.user.clone().or_else(|| from_env("ETCDCTL_USER")) else {
        return Ok(None);
    };
    let (user, inline) = match user.split_once(':') {
        Some((user, password)) => (user.to_owned(), Some(password.to_owned())),
        None => (user, None),
    };
    if inline.is_some() && arguments.user.is_some() {
        output.print_error(words.collect.visible_password);
    }
    let password = match &arguments.password_file {
        Some(file) => {
            let text = fs::read_to_string(file)
                .map_err(|error| format!("cannot read {}: {error}", escape_path(file)))?;
            Some(text.lines().next().unwrap_or_default().to_owned())
        }
        None => inline.or_else(|| from_env("ETCDCTL_PASSWORD")),
    };
    match password {
        Some(password) => Ok(Some(Login { user, password })),
        None => Err(format!(
            "there is no password for user {}: give --password-file, or set ETCDCTL_PASSWORD",
            escape(&user)
        )),
    }
}
