//! `inspect`: lists the contents of an input without diagnosing it.

use std::{
    io::{self, Write},
    path::PathBuf,
};

use super::{
    Exit,
    analyze::inputs,
    confined,
    figures::{self, InputFigures},
    limits,
    output::Output,
    processors::processors,
};
use crate::{
    analyze::{self, EntryRow, Evidence, Share},
    bundle::Limits,
    render::wrap::{cut, item},
    sort::StableSort,
    text::{Untrusted, escape, escape_path},
};

/// What to look into.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Folders, archives, text files or etcd's data files; - for standard input
    #[arg(required = true, value_name = "INPUT")]
    inputs: Vec<PathBuf>,
    /// Also print the size and checksums of each file, and check a bundle against its manifest
    #[arg(long)]
    hashes: bool,
    /// Also list the known messages in each log, with their IDs, counts and errors
    #[arg(long)]
    messages: bool,
    /// Print only the statistics of databases, WAL files and .snap files. Reports cite these lines,
    /// and `collect` packs nothing else from these files
    #[arg(long, conflicts_with_all = ["hashes", "messages"])]
    figures: bool,
    #[command(flatten)]
    confined: confined::Confined,
}

pub(super) fn run(arguments: &Arguments, output: &Output) -> Result<Exit, Exit> {
    let limits = limits::with_spool();
    arguments.confined.enter(&arguments.inputs, false, output)?;
    let limits = Limits { sha256: arguments.hashes, threads: processors(), ..limits };
    if arguments.figures {
        let inputs = inputs(&arguments.inputs);
        let read: Result<Vec<_>, _> =
            inputs.iter().map(|input| InputFigures::read(input, &limits)).collect();
        let read = read.map_err(|error| output.usage_error(error))?;
        output.data(|out| figures::print_all(&read, out))?;
        return Ok(Exit::Ok);
    }
    let shares = analyze::look(&inputs(&arguments.inputs), &limits)
        .map_err(|error| output.usage_error(error))?;
    output.data(|out| print_all(&shares, arguments, output.width(), out))?;
    Ok(Exit::Ok)
}

/// Prints the evidence of each cluster in turn, with a heading if there are several.
fn print_all(
    shares: &[Share],
    arguments: &Arguments,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    for (at, Share { ids, evidence }) in shares.iter().enumerate() {
        if shares.len() > 1 {
            let cluster_label = if ids.is_empty() {
                "unknown cluster".to_owned()
            } else {
                format!("cluster {}", ids.join(" or "))
            };
            let before = if at > 0 { "\n" } else { "" };
            writeln!(out, "{before}{} of {}: {cluster_label}", at + 1, shares.len())?;
        }
        print(evidence, arguments, width, out)?;
    }
    Ok(())
}

fn print(
    evidence: &Evidence,
    arguments: &Arguments,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    writeln!(
        out,
        "layout {}{}, {} entries, digest {}",
        evidence.layout.as_str(),
        version(evidence.writer.as_ref()),
        evidence.entries.len(),
        evidence.digest.as_str()
    )?;
    for (number, at) in (1..).zip(&evidence.positions) {
        let name = arguments.inputs.get(*at).map(|path| escape_path(path)).unwrap_or_default();
        writeln!(out, "  {number}/ is {name}")?;
    }
    if !evidence.archives.is_empty() {
        writeln!(out, "\narchives")?;
    }
    for archive in &evidence.archives {
        let layout = format!("{}{}", archive.layout.as_str(), version(archive.writer.as_ref()));
        item(
            out,
            width,
            "  ",
            &format!("{}: layout {layout}, {} entries", archive.path.escaped(), archive.entries),
        )?;
    }
    writeln!(out, "\nentries")?;
    for entry in &evidence.entries {
        print_entry(entry, arguments.hashes, width, out)?;
    }
    if !evidence.unread.is_empty() {
        writeln!(out, "\nnot read")?;
    }
    for unread in &evidence.unread {
        let name = if unread.path.is_empty() {
            String::new()
        } else {
            format!("{}: ", unread.path.escaped())
        };
        item(out, width, "  ", &format!("{name}{}", unread.why))?;
    }
    print_collections(evidence, out)?;
    print_facts(evidence, arguments.messages, width, out)
}

/// Formats the version of the tool that wrote a bundle, to follow the layout's name.
fn version(writer: Option<&Untrusted>) -> String {
    writer.map(|version| format!(" {}", version.escaped())).unwrap_or_default()
}

/// Maximum number of hosts listed for an entry.
const MAX_HOSTS: usize = 4;

fn print_entry(
    entry: &EntryRow,
    hashes: bool,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    writeln!(out, "  {}", escape(entry.path()))?;
    if hashes {
        let sha256 = entry.sha256.as_deref().unwrap_or("-");
        writeln!(out, "    {} bytes  crc32 {:08x}  sha256 {sha256}", entry.length, entry.crc32)?;
    }
    let hosts: Vec<String> =
        entry.whose.iter().take(MAX_HOSTS).map(|host| host.escaped().to_string()).collect();
    let more = if entry.whose.len() > MAX_HOSTS { ", …" } else { "" };
    // `[]` and `{}` are valid but empty answers, for example from etcdctl.
    let kinds = match (entry.kinds.is_empty(), entry.understood) {
        (true, _) if entry.is_about_other_programs => "no evidence of etcd".to_owned(),
        (true, 0) => "unknown content".to_owned(),
        (true, _) => "an empty answer".to_owned(),
        (false, _) => entry.kinds.join(", "),
    };
    let hosts_suffix =
        if hosts.is_empty() { String::new() } else { format!(" · {}{more}", hosts.join(", ")) };
    item(out, width, "    ", &format!("{kinds}{hosts_suffix}"))?;
    if let Some((first, last)) = &entry.window {
        writeln!(out, "    {} to {}", first.escaped(), last.escaped())?;
    }
    if entry.is_about_other_programs {
        return match entry.lines {
            0 => writeln!(out, "    not read: it belongs to another component"),
            lines => writeln!(out, "    {lines} lines searched for what concerns etcd"),
        };
    }
    let missed_intro = if entry.missed.is_empty() { "" } else { "; first lines not understood:" };
    writeln!(out, "    {} of {} lines understood{missed_intro}", entry.understood, entry.lines)?;
    for missed in &entry.missed {
        let line = format!("      {}: {}", missed.citation().line(), missed.excerpt().escaped());
        writeln!(out, "{}", cut(&line, width))?;
    }
    Ok(())
}

/// Prints each collection with the planned files that its manifest reports as missing.
fn print_collections(evidence: &Evidence, out: &mut dyn Write) -> io::Result<()> {
    for collection in &evidence.facts.collections {
        let end = if collection.finished { "" } else { ", not finished" };
        writeln!(
            out,
            "\ncollected on {}{end}; missing: {}",
            collection.host.escaped(),
            collection.missing.len()
        )?;
        if !collection.scope.to_redact.is_empty() {
            let kinds = collection.scope.to_redact.join(",");
            writeln!(
                out,
                "  not redacted yet: etcd-triage collect --from BUNDLE --redact {kinds}"
            )?;
        }
        for (path, state, why) in &collection.missing {
            let why = why.as_ref().map(|why| format!(": {}", why.escaped())).unwrap_or_default();
            writeln!(out, "  {}  {}{why}", path.escaped(), state.as_str())?;
        }
    }
    Ok(())
}

fn print_facts(
    evidence: &Evidence,
    messages: bool,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let facts = &evidence.facts;
    if !facts.members.is_empty() {
        writeln!(out, "\nmembers and hosts")?;
    }
    for member in &facts.members {
        let id = member.id.map(|id| format!("  id {id:x}")).unwrap_or_default();
        let host = member
            .host
            .as_ref()
            .map(|host| format!("  host {}", host.escaped()))
            .unwrap_or_default();
        let listed = if member.expected { "  in the member list" } else { "" };
        writeln!(out, "  {}{id}{host}{listed}", member.key.escaped())?;
    }
    if !facts.logs.is_empty() {
        writeln!(out, "\nlogs")?;
    }
    // Sort by path and line, then by time; a log without timestamps comes first.
    let mut logs: Vec<_> = facts.logs.iter().collect();
    logs.stable_sort_by_key(|log| {
        let first = log.log.first.as_ref()?;
        let cited = first.quote.citation();
        Some((cited.path(), cited.line(), first.when.map(|when| when.sort_key())))
    });
    for log in logs {
        let read = |mark: &Option<crate::parse::logbook::Mark>| {
            mark.as_ref()
                .and_then(|m| m.as_read.as_ref())
                .map_or_else(|| "-".to_owned(), |t| t.escaped().to_string())
        };
        let host =
            log.writer.host.as_ref().map_or_else(|| "-".to_owned(), |h| h.escaped().to_string());
        let process =
            log.writer.process.as_ref().map_or_else(|| "-".to_owned(), |p| p.escaped().to_string());
        writeln!(
            out,
            "  {host} {process}: {} lines, {} to {}",
            log.log.lines,
            read(&log.log.first),
            read(&log.log.last)
        )?;
        if messages && log.log.sightings().next().is_none() {
            writeln!(out, "    no known message")?;
        }
        for sighting in log.log.sightings().filter(|_| messages) {
            let error = sighting
                .error
                .as_ref()
                .map(|error| format!(", error: {}", error.escaped()))
                .unwrap_or_default();
            let line = sighting.last.quote.citation().line();
            item(
                out,
                width,
                "    ",
                &format!(
                    "{}: {}×, last in line {line}{error}",
                    sighting.message.id, sighting.count
                ),
            )?;
        }
    }
    if !facts.typed_commands.is_empty() {
        writeln!(out, "\ncommands typed in pasted terminals")?;
    }
    for echo in &facts.typed_commands {
        let host = echo.host.as_ref().map_or_else(|| "-".to_owned(), |h| h.escaped().to_string());
        writeln!(out, "  {host}: {} ({} lines)", echo.command.escaped(), echo.output_lines)?;
    }
    Ok(())
}
