//! Names the kinds of evidence in a text.

use super::{
    api_server::ApiServerFile,
    extract::{Extract, Passage},
    logbook::{Log, Sighting, is_etcd},
    tool_output::ToolOutput,
};

/// Whether a log names no member ID, and has only messages of etcd's client library.
fn is_of_client(log: &Log) -> bool {
    log.ids.is_empty() && log.sightings().all(Sighting::is_of_client)
}

/// Returns the kinds of evidence in a text, each once, in a fixed order.
pub fn kinds(extract: &Extract) -> Vec<&'static str> {
    let has = |predicate: &dyn Fn(&Passage) -> bool| extract.passages.iter().any(predicate);
    let screen = |predicate: fn(&ToolOutput) -> bool| {
        has(&|passage| passage.screens.iter().any(|output| predicate(&output.value)))
    };
    // A log without any known message could be from any program.
    let logs = || extract.logbook.logs();
    let known_logs = || {
        let unnamed = logs().filter(|(writer, _)| is_etcd(writer)).map(|(_, log)| log);
        unnamed.filter(|log| log.sightings().next().is_some())
    };
    let has_api_server_state =
        extract.api_server.as_deref().is_some_and(|file| !matches!(file, ApiServerFile::Log(_)));
    let all = [
        ("manifest", extract.planned.is_some()),
        ("file of etcd", extract.figures.is_some()),
        ("table of commands", !extract.commands.is_empty()),
        ("log of etcd", known_logs().any(|log| !is_of_client(log))),
        ("log of a client", known_logs().any(is_of_client)),
        ("log", logs().any(|(writer, log)| is_etcd(writer) && log.sightings().next().is_none())),
        ("log of the system", logs().any(|(writer, _)| !is_etcd(writer))),
        ("etcdctl", has(&|p| !p.answers.is_empty())),
        ("etcd's HTTP", has(&|p| !p.http.is_empty() || !p.responses.is_empty())),
        ("metrics", has(&|p| !p.metrics.is_empty())),
        ("ps", has(&|p| p.ps.header.is_some() || !p.ps.etcd.is_empty())),
        ("etcd's flags", has(&|p| !p.flags.is_empty())),
        ("df", has(&|p| !p.df.rows.is_empty())),
        ("counters of the kernel", has(&|p| !p.kernel.is_empty())),
        ("settings", has(&|p| !p.settings.is_empty() || !p.setups.is_empty())),
        ("ping", has(&|p| !p.pings.targets.is_empty())),
        (
            "listing of the data directory",
            has(&|p| !p.listing.is_empty() || p.listing.folder_without_data().is_some()),
        ),
        ("place of the data", extract.instance.is_some()),
        ("states of services", has(&|p| !p.services.states.is_empty())),
        ("Kubernetes's status", screen(|s| matches!(s, ToolOutput::Cluster(_)))),
        ("Talos's member", screen(|s| matches!(s, ToolOutput::TalosMember(_)))),
        (
            "load and CPU",
            screen(|s| matches!(s, ToolOutput::Load(_) | ToolOutput::Cpu(_) | ToolOutput::Cpus(_))),
        ),
        ("memory", screen(|s| matches!(s, ToolOutput::Memory(_)))),
        ("disks", screen(|s| matches!(s, ToolOutput::Device | ToolOutput::Sync(_)))),
        ("check perf", screen(|s| matches!(s, ToolOutput::Perf(_)))),
        ("sockets", screen(|s| matches!(s, ToolOutput::Listener(_) | ToolOutput::Connected(_)))),
        ("clock", screen(|s| matches!(s, ToolOutput::Clock(_) | ToolOutput::Date(_)))),
        ("certificates", screen(|s| matches!(s, ToolOutput::Certificate(_)))),
        ("open files", screen(|s| matches!(s, ToolOutput::Files(_)))),
        ("container", screen(|s| matches!(s, ToolOutput::Container(_) | ToolOutput::Restart(_)))),
        ("state of the API server", has_api_server_state),
    ];
    let present = all.into_iter().filter(|(_, is_there)| *is_there).map(|(kind, _)| kind);
    extract.history.iter().map(|history| history.kind.as_str()).chain(present).collect()
}
