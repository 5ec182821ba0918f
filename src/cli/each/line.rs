//! The line of JSON for one input, as `docs/each.schema.json` describes it.

use std::{
    io::{self, Write},
    os::unix::ffi::OsStrExt,
    slice,
};

use serde::Serialize;

use crate::{
    analyze,
    bundle::{Input, Limits},
    catalog::{Defect, format_release},
    cli::{
        Exit,
        analyze::{FailOn, exit},
    },
    diagnosis::{Diagnosis, HeadlineKind, Unreadable},
    facts::Facts,
    render::json,
    rules::running_releases,
    state::inspection::certificates::{self, CertificateEnd},
    text::{Untrusted, escape},
    words::EN,
};

/// A finished line.
pub(super) struct Line {
    /// The JSON text, with its newline.
    pub(super) json: Vec<u8>,
    pub(super) exit: Exit,
}

#[derive(Default, Serialize)]
struct Row<'a> {
    /// The input as it was given.
    given: &'a str,
    /// The exit code that this input alone would have produced.
    exit: u8,
    #[serde(skip_serializing_if = "Option::is_none")]
    diagnosis: Option<&'a Diagnosis>,
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    unread: Option<Unread<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    inventory: Option<Inventory<'a>>,
}

/// The main reason why a diagnosis does not rest on a whole bundle.
#[derive(Serialize)]
struct Unread<'a> {
    kind: &'static str,
    /// The file inside the input, unless the reason is about the input itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    path: Option<&'a Untrusted>,
    why: &'a str,
}

/// Facts for searches across clusters. A diagnosis has them only if they matter to its findings.
#[derive(Serialize)]
struct Inventory<'a> {
    /// The end of the evidence.
    #[serde(skip_serializing_if = "Option::is_none")]
    time: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    platform: Option<&'static str>,
    releases: Vec<String>,
    /// The ids of all published defects of these releases.
    defects: Vec<&'a str>,
    certificates: Vec<Certificate>,
}

#[derive(Serialize)]
struct Certificate {
    role: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    host: Option<Untrusted>,
    ends: String,
}

impl Line {
    /// Analyses an input.
    pub(super) fn of_input(input: &Input, limits: &Limits, fail_on: FailOn) -> Self {
        let given = given(input);
        let evidence = match analyze::read(slice::from_ref(input), limits) {
            Ok(evidence) => evidence,
            Err(error) => return Self::of_error(&given, &error.to_string()),
        };
        let diagnosis = analyze::judge_for_json(&evidence, &EN);
        let row = Row {
            given: &given,
            diagnosis: Some(&diagnosis),
            unread: unread(&diagnosis),
            inventory: Some(inventory(&evidence.facts)),
            ..Row::default()
        };
        Self::new(row, exit(&diagnosis, fail_on))
    }

    /// Returns the line of an input that has no diagnosis.
    pub(super) fn of_error(given: &str, error: &str) -> Self {
        Self::new(Row { given, error: Some(error), ..Row::default() }, Exit::Usage)
    }

    fn new(row: Row<'_>, exit: Exit) -> Self {
        let mut json = Vec::new();
        // Writing into memory does not fail.
        let _ = json::write_line(&Row { exit: exit.code(), ..row }, &mut json);
        Self { json, exit }
    }

    /// Sends the line from a worker: the exit code as one byte, then the JSON. The receiver
    /// therefore parses nothing that comes from evidence.
    pub(super) fn write_message(&self, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(&[self.exit.code()])?;
        out.write_all(&self.json)?;
        out.flush()
    }

    /// The reverse of [`Line::write_message`].
    pub(super) fn from_message(message: Vec<u8>) -> Option<Self> {
        let (code, json) = message.split_first()?;
        let exits = [Exit::Ok, Exit::Found, Exit::Usage, Exit::Unsure];
        let exit = exits.into_iter().find(|exit| exit.code() == *code)?;
        Some(Self { json: json.to_vec(), exit })
    }
}

/// Returns the name of an input. Bytes that are not UTF-8 are shown as `\xNN`, so that names in
/// another charset stay distinct.
pub(super) fn given(input: &Input) -> String {
    let Input::Path(path) = input else { return input.name() };
    let mut name = String::new();
    for chunk in path.as_os_str().as_bytes().utf8_chunks() {
        name.push_str(&escape(chunk.valid()).to_string());
        name.push_str(&chunk.invalid().escape_ascii().to_string());
    }
    name
}

fn unread(diagnosis: &Diagnosis) -> Option<Unread<'_>> {
    let coverage = &diagnosis.coverage;
    let is_single_file = matches!(diagnosis.input.layout, "text" | "terminal");
    // Notes on the input itself have an empty path, and come before those on its files.
    let first = |kind: &'static str, is_it: fn(&Unreadable) -> bool| {
        let notes = coverage.unread.iter().filter(|note| is_it(note));
        let note = notes.min_by_key(|note| !note.path.is_empty())?;
        let path = Some(&note.path).filter(|path| !path.is_empty() && !is_single_file);
        Some(Unread { kind, path, why: &note.why })
    };
    let without_note = |kind, why| Some(Unread { kind, path: None, why });
    if let Some(cut) = first("cut", |note| note.is_cut) {
        return Some(cut);
    }
    let has_no_evidence = diagnosis.verdict.headline_kind == HeadlineKind::NoEvidence;
    if is_single_file && (coverage.artifacts == 0 || has_no_evidence) {
        return first("no-archive", |_| true)
            .or_else(|| without_note("no-archive", "text without evidence of etcd"));
    }
    let skipped = first("skipped", |note| note.is_lost);
    if skipped.is_none() && coverage.artifacts == 0 {
        return first("empty", |_| true).or_else(|| without_note("empty", "it has no files"));
    }
    skipped
}

fn inventory(facts: &Facts) -> Inventory<'_> {
    let releases = running_releases(facts);
    let is_present = |defect: &&Defect| releases.iter().any(|release| defect.affects(*release));
    let certificate = |one: CertificateEnd| Certificate {
        role: one.role,
        host: one.host,
        ends: one.ends.to_string(),
    };
    Inventory {
        time: facts.latest_instant().map(|time| time.to_string()),
        platform: facts.platform.as_ref().map(|platform| platform.value.name),
        defects: facts.defects.all.iter().filter(is_present).map(|defect| &*defect.id).collect(),
        releases: releases.iter().copied().map(format_release).collect(),
        certificates: certificates::all(facts).into_iter().map(certificate).collect(),
    }
}
