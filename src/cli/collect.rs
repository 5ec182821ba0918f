//! `collect`: packs the evidence of this node into one file, then diagnoses that file.

#![expect(
    clippy::disallowed_methods,
    reason = "the environment is read here, and the file with the password"
)]

use std::{
    collections::BTreeMap,
    env, fs, io,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use unicode_width::UnicodeWidthStr;

use super::{
    Exit,
    analyze::FailOn,
    closing,
    output::Output,
    place::{self, PlaceError},
    remote::{self, RemoteArguments},
    sharing,
};
use crate::{
    bundle::{Input, Row, RowState},
    collect::{
        Collected, Event, FileSource, Found, Job, Login, Options, Plan, Progress, RepackError,
        Site, Step, StepAction, Stop, StopNotice, When, Window, collect,
        local_time_to_unix_seconds, now, repack,
    },
    redact::Redactor,
    render::units::bytes,
    text::{escape, escape_path, without_errno},
    words::{CollectWords, Values, Words, fill},
};

/// What to gather, and how to reach etcd. Flags of etcdctl and of journalctl have their names
/// there.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Client URLs of etcd, separated by commas [default: those of the etcd that runs here]
    #[arg(long, value_name = "URLS", help_heading = "Reaching etcd")]
    endpoints: Option<String>,
    /// Verify etcd's certificate with this authority
    #[arg(long, value_name = "FILE", help_heading = "Reaching etcd")]
    cacert: Option<String>,
    /// Client certificate
    #[arg(long, value_name = "FILE", help_heading = "Reaching etcd")]
    cert: Option<String>,
    /// Key of the client certificate
    #[arg(long, value_name = "FILE", help_heading = "Reaching etcd")]
    key: Option<String>,
    /// Do not verify etcd's certificate
    #[arg(long, help_heading = "Reaching etcd")]
    insecure_skip_tls_verify: bool,
    /// Name of a user of etcd with the role root; the password comes from --password-file or
    /// ETCDCTL_PASSWORD
    #[arg(long, value_name = "USER", help_heading = "Reaching etcd")]
    user: Option<String>,
    /// File whose first line is the password
    #[arg(long, value_name = "FILE", help_heading = "Reaching etcd")]
    password_file: Option<PathBuf>,
    /// Most time for a connection
    #[arg(long, value_name = "TIME", default_value = "2s", value_parser = duration, help_heading = "Reaching etcd")]
    dial_timeout: Duration,
    /// Most time for a request
    #[arg(long, value_name = "TIME", default_value = "5s", value_parser = duration, help_heading = "Reaching etcd")]
    command_timeout: Duration,

    /// Unit of systemd in which etcd runs; can be given again [default: that of the etcd that runs
    /// here, else etcd]
    #[arg(short, long, value_name = "UNIT", help_heading = "Logs")]
    unit: Vec<String>,
    /// Logs from this time on, as journalctl takes it [default: the last 24 hours]
    #[arg(
        long,
        value_name = "TIME",
        conflicts_with = "around",
        allow_hyphen_values = true,
        help_heading = "Logs"
    )]
    since: Option<String>,
    /// Logs up to this time
    #[arg(
        long,
        value_name = "TIME",
        conflicts_with = "around",
        allow_hyphen_values = true,
        help_heading = "Logs"
    )]
    until: Option<String>,
    /// Logs of an hour before and after this time, like "2018-08-28 09:36:01"
    #[arg(long, value_name = "TIME", help_heading = "Logs")]
    around: Option<String>,
    /// Read the journal files in this folder, not the host's
    #[arg(short = 'D', long, value_name = "DIR", help_heading = "Logs")]
    directory: Option<String>,
    /// File with etcd's log; can be given again [default: the files into which the etcd that runs
    /// here writes]
    #[arg(long, value_name = "FILE", help_heading = "Logs")]
    log_file: Vec<PathBuf>,

    /// etcd's data directory [default: that of the etcd that runs here]
    #[arg(long, value_name = "DIR", help_heading = "The host")]
    data_dir: Option<String>,
    /// The folder of etcd's WAL, if it lies outside the data directory [default: that of the etcd
    /// that runs here]
    #[arg(long, value_name = "DIR", help_heading = "The host")]
    wal_dir: Option<String>,
    /// Also check this backup, plain or packed, and find what fills it; only figures are kept, no
    /// value and of keys only their prefixes; can be given again
    #[arg(long, value_name = "FILE", conflicts_with = "from", help_heading = "The host")]
    snapshot: Vec<String>,
    /// Compare the members' data by their hashes even where a database has more than 256 MiB in
    /// use: each member reads all of its own, and its writes wait meanwhile
    #[arg(long, help_heading = "Reaching etcd")]
    deep: bool,
    /// Ask only this host's member, or the endpoints, and no other member of the cluster
    #[arg(long, help_heading = "Reaching etcd")]
    this_host_only: bool,
    /// Time between the two samples of metrics and counters
    #[arg(long, value_name = "TIME", default_value = "15s", value_parser = duration, help_heading = "The host")]
    interval: Duration,

    #[command(flatten)]
    sharing: sharing::SharingArguments,

    /// The bundle: a folder for it, a file that ends with .tar.gz or .zip, or - for standard output
    /// [default: this folder, or one for temporary files where this one has no room]
    #[arg(short, long, value_name = "PATH")]
    output: Option<PathBuf>,
    /// All must be over within this time
    #[arg(long, value_name = "TIME", default_value = "3m", value_parser = duration)]
    deadline: Duration,
    #[command(flatten)]
    elsewhere: RemoteArguments,
    /// Print what would be run and read, and do nothing
    #[arg(long)]
    dry_run: bool,
    /// End with 1 if the diagnosis has an active finding at or above this
    #[arg(long, value_enum, value_name = "SEVERITY")]
    fail_on: Option<FailOn>,
}

impl Arguments {
    /// Turns on `--kubectl`, unless another flag selects the source of the evidence.
    pub(super) fn default_to_kubectl(&mut self) {
        let elsewhere = &mut self.elsewhere;
        elsewhere.kubectl |=
            elsewhere.ssh.is_empty() && !elsewhere.print_script && elsewhere.from.is_none();
    }
}

/// Parses a duration such as `15s`, `500ms` or `2m`. A number without a unit means seconds.
fn duration(text: &str) -> Result<Duration, String> {
    let (number, unit) =
        text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len()));
    let scale = match unit {
        "ms" => 0.001,
        "" | "s" => 1.0,
        "m" => 60.0,
        "h" => 3600.0,
        _ => return Err("give it like 15s, 500ms or 2m".to_owned()),
    };
    let seconds =
        number.parse::<f64>().map_err(|_| "give it like 15s, 500ms or 2m".to_owned())? * scale;
    Duration::try_from_secs_f64(seconds).map_err(|_| "it is too long".to_owned())
}

pub(super) fn run(arguments: &Arguments, words: &Words, output: &Output) -> Result<Exit, Exit> {
    // Create this first, because a signal may arrive at any time.
    let stop = Stop::within(arguments.deadline);
    if arguments.elsewhere.print_script {
        return print_script(arguments, words, output);
    }
    arguments
        .snapshot
        .iter()
        .try_for_each(|file| check_backup(file))
        .map_err(|why| output.usage_error(why))?;
    let (site, options, job, to_stdout) =
        prepare(arguments, words, &stop, output).map_err(|error| match error {
            PlaceError::Usage(words) => output.usage_error(words),
            PlaceError::NoSpace(words) => {
                output.print_error(&words);
                Exit::Output
            }
        })?;
    let mut plan = remote::with_pods(
        local_plan(arguments, &site, &options, &job),
        &arguments.elsewhere,
        (&site, &options, &job),
        arguments.dry_run,
        &stop,
    );
    plan.add_backups(&arguments.snapshot, &options);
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
    if let Err(error) = stop.handle_signals(on_signal) {
        output.print_error(&format!(
            "signals cannot be heeded ({error}): Ctrl-C will leave an unfinished bundle behind"
        ));
    }
    // Files created from here on are accessible only to their owner.
    rustix::process::umask(rustix::fs::Mode::from_raw_mode(0o077));
    let mut watch = |event: Event<'_>| match event {
        Event::Preview(shown, choice) => {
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
    if stop.is_immediate() {
        return Ok(abort_collection(collected.ok().filter(|_| !to_stdout), &stop, words, output));
    }
    Ok(match collected {
        Ok(collected) => {
            if !to_stdout {
                collected.keep(&stop);
            }
            closing::close(&collected, arguments.fail_on, to_stdout, words, output)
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
    let plan = Plan::new(site, options);
    let has_etcd = Plan::has_local_etcd(site, options)
        || plan.has_data_dir()
        || options.endpoints.is_some()
        || options.journal.is_some()
        || !options.units.is_empty()
        || !options.log_files.is_empty();
    if has_etcd || arguments.snapshot.is_empty() { plan } else { Plan::backups_only() }
}

/// Fails if a backup cannot be opened, so that a mistyped name costs no collection.
fn check_backup(file: &str) -> Result<(), String> {
    let opened = fs::metadata(file).and_then(|metadata| {
        if metadata.is_dir() {
            return Err(io::Error::other("it is a folder: name a data directory with --data-dir"));
        }
        // Opening a pipe would wait for its writer.
        if !metadata.is_file() {
            return Err(io::Error::other("it is no plain file"));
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
    if !arguments.snapshot.is_empty() {
        return Err(output.usage_error(words.collect.script_no_backup.to_owned()));
    }
    if arguments.user.is_some() || arguments.password_file.is_some() {
        output.print_error(words.collect.script_login);
    }
    if arguments.sharing.limits_what_is_shared() {
        output.print_error(words.collect.script_shares_all);
    }
    let options =
        remote_options(arguments, &|_| None).map_err(|words| output.usage_error(words))?;
    remote::print_script(&options, arguments.deadline, output)
}

fn window(arguments: &Arguments) -> Result<Window, String> {
    match &arguments.around {
        Some(moment) => Window::around(moment),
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
    let setting = |flag: &Option<String>, name: &str| {
        // Treat an empty value as absent, as in `--endpoints "$URLS"` with `URLS` unset.
        let given = flag.clone().filter(|value| !value.trim().is_empty());
        let given = given.map(|value| Found { value, from: "flag".to_owned() });
        given.or_else(|| Some(Found { value: variable(name)?, from: name.to_owned() }))
    };
    Options {
        endpoints: setting(&arguments.endpoints, "ETCDCTL_ENDPOINTS"),
        cacert: setting(&arguments.cacert, "ETCDCTL_CACERT"),
        cert: setting(&arguments.cert, "ETCDCTL_CERT"),
        key: setting(&arguments.key, "ETCDCTL_KEY"),
        insecure_skip_tls_verify: arguments.insecure_skip_tls_verify,
        has_login,
        dial_timeout: arguments.dial_timeout,
        command_timeout: arguments.command_timeout,
        data_dir: arguments.data_dir.clone(),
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
    }
}

/// Returns the value of an environment variable, unless it is empty.
fn from_env(name: &str) -> Option<String> {
    env::var(name).ok().filter(|value| !value.is_empty())
}

/// Prepares the collection from the flags and the environment. The last value is whether the bundle
/// goes to stdout.
fn prepare(
    arguments: &Arguments,
    words: &Words,
    stop: &Stop,
    output: &Output,
) -> Result<(Site, Options, Job, bool), PlaceError> {
    let site = Site::inspect(env::var_os("PATH").as_deref());
    if arguments.endpoints.as_deref().is_some_and(|urls| urls.trim().is_empty()) {
        output.print_error(words.collect.no_endpoints);
    }
    let window = window(arguments).map_err(PlaceError::Usage)?;
    let login = login(arguments, words, output).map_err(PlaceError::Usage)?;
    let options = options(arguments, window, login.is_some(), &from_env);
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

/// Prints the progress message for an event of the collection.
fn print_event(event: &Event<'_>, words: &Words, output: &Output) {
    match event {
        Event::Leftovers(folders) => {
            for folder in *folders {
                output.print_error(&fill(
                    words.collect.leftover,
                    &Values::from([("path", escape_path(folder))]),
                ));
            }
        }
        Event::Waiting(left) => output.progress(&fill(
            words.collect.waiting,
            &Values::from([("n", left.as_secs_f64().ceil().to_string())]),
        )),
        Event::Begins(..) | Event::Preview(..) => {}
        Event::Ended(at, of, row) => output.progress(&row_progress_line(*at, *of, row, words)),
        Event::Node(node, progress) => output.progress(&node_progress_line(node, progress, words)),
        Event::Sealing => output.progress(words.collect.sealing),
    }
}

/// Formats the progress of a remote node.
fn node_progress_line(node: &str, progress: &Progress, words: &Words) -> String {
    let mut values = Values::from([("node", escape(node).to_string())]);
    let template = match progress {
        Progress::Row { rows, path } => {
            values.extend([("n", rows.to_string()), ("path", escape(path).to_string())]);
            words.collect.node_row
        }
        Progress::Done { bytes: size, ms } => {
            values.extend([("size", bytes(*size)), ("n", ms.div_ceil(1000).to_string())]);
            words.collect.node_done
        }
        Progress::Failed(why) => {
            values.insert("why", escape(&words.translate(why)).to_string());
            words.collect.node_failed
        }
    };
    fill(template, &values)
}

fn row_progress_line(at: usize, total: usize, row: &Row, words: &Words) -> String {
    let state = words.translate(row.state.map_or("", RowState::as_str));
    let state = format!("{state}{}", " ".repeat(9_usize.saturating_sub(state.width())));
    let bytes = row.bytes.map_or_else(|| "-".to_owned(), bytes);
    let seconds =
        row.ms.map_or_else(|| "-".to_owned(), |ms| format!("{}.{} s", ms / 1000, ms % 1000 / 100));
    format!(
        "{at:3}/{total} {:42} {state} {bytes:>9} {seconds:>7}",
        escape(row_name(row)).to_string()
    )
}

/// Returns a row's path relative to its node's folder. For an ssh row, which covers a whole node,
/// the path includes the node.
pub(super) fn row_name(row: &Row) -> &str {
    if row.kind == "ssh" {
        return row.path.strip_prefix("nodes/").unwrap_or(&row.path);
    }
    row.path.splitn(3, '/').nth(2).unwrap_or(&row.path)
}

/// Describes the commands that would be run and the files that would be read.
fn dry_run(plan: &Plan, job: &Job, words: &Words) -> String {
    let mut text = format!("{}\n", words.collect.found);
    plan.found.iter().for_each(|found| {
        text.push_str(&format!("  {}\n", escape(&words.translate_discovery(found))))
    });
    let (sentence, count) = match (plan.steps.len(), job.nodes.hosts.len()) {
        (0, hosts @ 1..) => (words.collect.plan_elsewhere, hosts),
        (rows, _) => (words.collect.plan, rows),
    };
    let values =
        Values::from([("n", count.to_string()), ("path", escape_path(&job.target.path()))]);
    text.push_str(&format!("\n{}\n", fill(sentence, &values)));
    for step in &plan.steps {
        text.push_str(&format!(
            "\n  {}\n    {}\n",
            escape(&step.path),
            escape(&describe_step(step, words))
        ));
        let mut notes = Vec::new();
        notes.extend(match step.when {
            When::Always => None,
            When::AfterInterval => Some(fill(
                words.collect.when[0],
                &Values::from([("n", job.interval.as_secs_f64().to_string())]),
            )),
            When::Api2 => Some(words.collect.when[1].to_owned()),
            When::Api3 | When::Voter => Some(words.collect.when[2].to_owned()),
            When::SmallDatabase => Some(words.collect.when[3].to_owned()),
            When::AnyDatabase => Some(words.collect.when[4].to_owned()),
            When::NoJournal => Some(words.collect.when[5].to_owned()),
            When::Users => Some(words.collect.when[6].to_owned()),
            When::NoHealthyMember => Some(words.collect.when[7].to_owned()),
            When::NoMemberList => Some(words.collect.when[8].to_owned()),
            When::InDoubt => Some(words.collect.when[9].to_owned()),
        });
        notes.extend(step.is_for_members().then(|| words.collect.members.to_owned()));
        match &step.action {
            StepAction::Run { file: None, .. } => notes.push(words.collect.absent.to_owned()),
            StepAction::Figures(FileSource::Member(_)) => {
                notes.push(words.collect.if_stopped.to_owned())
            }
            StepAction::Run { login: true, .. } => notes.push(words.collect.login.to_owned()),
            _ => {}
        }
        notes.extend(step.denied.as_deref().map(|why| escape(&words.translate(why)).to_string()));
        let limits = Values::from([
            ("time", step.timeout.as_secs_f64().to_string()),
            ("size", bytes(step.keep.cap())),
        ]);
        let is_figures = matches!(step.action, StepAction::Figures(_));
        let template = if is_figures { words.collect.figure_limits } else { words.collect.limits };
        notes.push(fill(template, &limits));
        text.push_str(&format!(
            "    {}\n",
            words.marks.aside(&notes.join(words.marks.clause)).trim_start()
        ));
    }
    text.push_str(&remote::dry_run(&job.nodes));
    if !job.nodes.hosts.is_empty() {
        text.push_str(&format!("\n{}\n", words.collect.their_plan));
    }
    text.push_str(&format!("\n{}\n", words.collect.dry));
    // Redact the text like the bundle, because the screen may be recorded or pasted and a URL may
    // contain a password.
    let mut redactor = Redactor::new(&[]);
    text.lines()
        .map(|line| String::from_utf8_lossy(&redactor.line(line.as_bytes())).into_owned() + "\n")
        .collect()
}

/// Describes a step by its command line or the files that it reads.
fn describe_step(step: &Step, words: &Words) -> String {
    match &step.action {
        StepAction::Run { argv, env, .. } => {
            Row { argv: argv.clone(), env: env.clone(), ..Row::default() }.command_line()
        }
        StepAction::Excerpt { from, .. } => {
            fill(words.collect.reads, &Values::from([("files", from.clone())]))
        }
        StepAction::Read(files) | StepAction::Logs(files) => {
            fill(words.collect.reads, &Values::from([("files", files.join(" "))]))
        }
        StepAction::Figures(source) => {
            fill(words.collect.figures, &Values::from([("files", source.paths().join(" "))]))
        }
        StepAction::Nothing { why, .. } => {
            fill(words.collect.nothing, &Values::from([("why", words.translate(why))]))
        }
    }
}
