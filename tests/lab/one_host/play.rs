//! Plays one case: the faults, the collection on one host, and the collection that follows it.

use std::{fs, path::Path, thread, time::Duration};

use super::{
    lot::Case,
    report::{Report, destinations},
    truth::{Cause, FIRST_BUNDLE, FollowUp, Host, Truth},
};
use crate::{
    dice::Dice,
    node::Node,
    program::describe_output,
    record::{PROGRAM, run_collect},
    ssh::admit,
    stage::Stage,
    trial::CLUSTER_WIDE_FAULTS,
};

/// Plays a case, and stores its bundles and its truth in a folder of its name.
pub(super) fn record(case: &Case, folder: &Path) {
    let mut stage = Stage::set(case.plan, Dice::new(case.seed));
    let causes = inject(case, &mut stage);
    let cluster = &stage.cluster;
    let node = &cluster.members[stage.dice.index(cluster.members.len())].node;
    let own = folder.join(&case.name);
    fs::create_dir_all(&own).expect("a folder for the case can be made");
    let keep = |name: &str, bytes: &[u8]| fs::write(own.join(name), bytes).expect("it can be kept");
    node.store_journal();
    let write_ms = thread::scope(|scope| {
        let (client, tls) = (cluster.client(), cluster.curl_tls());
        let urls = (0..cluster.members.len()).map(|at| cluster.url(at));
        let writers: Vec<_> =
            urls.map(|url| scope.spawn(move || write_ms(client, tls, &url))).collect();
        keep(FIRST_BUNDLE, &run_collect(node, &[]).1);
        writers.into_iter().map(|writer| writer.join().expect("a client ends")).collect()
    });
    let load = fs::read_to_string("/proc/loadavg").expect("the kernel tells its load");
    let load = load.split(' ').next().unwrap_or_default().to_owned();
    let commands = next_commands(&Report::of(&own.join(FIRST_BUNDLE)), &causes, node.name());
    let _servers = (!commands.is_empty()).then(|| admit(cluster, node));
    let mut follow_ups = Vec::new();
    for (command, was_printed) in commands {
        cluster.members.iter().for_each(|member| member.node.store_journal());
        let bundle = format!("next-{}.tar.gz", follow_ups.len() + 1);
        keep(&bundle, &run_as_printed(node, &command));
        follow_ups.push(FollowUp { command, was_printed, bundle });
    }
    let about: Vec<&str> = case.scenarios.iter().map(|scenario| scenario.about).collect();
    let provenance = stage.story.provenance(&case.name, &about.join(" Then "), case.seed, cluster);
    keep("provenance.md", provenance.as_bytes());
    let (name, host) = (case.name.clone(), node.name().to_owned());
    Truth { name, causes, host, write_ms, load, follow_ups }.write(folder);
}

/// Runs the scenarios, each on a member that the earlier ones have not touched.
fn inject(case: &Case, stage: &mut Stage) -> Vec<Cause> {
    let mut causes = Vec::new();
    for scenario in &case.scenarios {
        (scenario.steps)(stage);
        let members = &stage.cluster.members;
        let touched: Vec<usize> = (0..members.len())
            .filter(|at| !stage.spared.contains(at))
            .filter(|at| stage.story.involves(members[*at].node.name()))
            .collect();
        let victims = touched
            .iter()
            .map(|at| &members[*at].node)
            .map(|node| Host { name: node.name().to_owned(), address: node.address().to_string() });
        let victims = victims.filter(|_| !CLUSTER_WIDE_FAULTS.contains(&scenario.fault)).collect();
        causes.extend((!case.is_sound).then(|| Cause { fault: scenario.fault.into(), victims }));
        stage.spared.extend(touched);
    }
    causes
}

/// Returns the median time of three writes from the clients' host, or `None` if most fail.
fn write_ms(client: &Node, tls: &[&str], url: &str) -> Option<u64> {
    let url = format!("{url}/v3/kv/put");
    let curl = ["curl", "-sf", "-m", "3", "-o", "/dev/null", "-d", r#"{"key":"cHJvYmU="}"#];
    let times = ["-w", "%{time_pretransfer} %{time_total}", &url];
    let argv = [&curl[..], tls, &times].concat();
    let write = |_| {
        let output = client.run(&argv, &[]);
        let times = String::from_utf8_lossy(&output.stdout);
        let (connected, done) = times.split_once(' ').filter(|_| output.status.success())?;
        let took = Duration::from_secs_f64(done.parse().ok()?)
            .saturating_sub(Duration::from_secs_f64(connected.parse().ok()?));
        u64::try_from(took.as_millis()).ok()
    };
    let mut times: Vec<u64> = (0..3).filter_map(write).collect();
    times.sort_unstable();
    times.get(1).copied()
}

/// Returns the command that the report prints. Adds the one that reaches just the victims on other
/// hosts, which a later build may print.
fn next_commands(report: &Report, causes: &[Cause], here: &str) -> Vec<(String, bool)> {
    let victims = causes.iter().flat_map(|cause| &cause.victims).filter(|host| host.name != here);
    let mut addresses: Vec<&str> = victims.map(|host| host.address.as_str()).collect();
    addresses.sort_unstable();
    let printed = report.next_collection().filter(|_| !causes.is_empty());
    let is_needed = !addresses.is_empty() && printed.is_none_or(|is| destinations(is) != addresses);
    let chosen = is_needed.then(|| format!("etcd-triage collect --ssh {}", addresses.join(",")));
    let printed = printed.map(|command| (command.to_owned(), true));
    printed.into_iter().chain(chosen.map(|command| (command, false))).collect()
}

/// Runs a `collect` command in an empty folder, and returns the bundle.
fn run_as_printed(node: &Node, command: &str) -> Vec<u8> {
    let folder = node.shell(&format!("ln -sf {PROGRAM} /usr/local/bin/; mktemp -d"));
    let line = format!("cd {} && {command}", folder.trim());
    let argv = ["sh", "-c", &line];
    let output = node.run_within(&argv, &[], Duration::from_secs(240));
    assert!(matches!(output.status.code(), Some(0 | 3)), "{}", describe_output(&argv, &output));
    let bundle = node.shell(&format!("ls {}/*.tar.gz", folder.trim()));
    fs::read(node.path(bundle.trim())).expect("the bundle can be read")
}
