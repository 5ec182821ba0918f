//! Records fixtures: runs a scenario, collects the evidence on each node, and stores it with its
//! provenance.

use std::{
    env, fs,
    fs::File,
    io::{Read, Write},
    path::{Path, PathBuf},
    process::Output,
    time::Duration,
};

use flate2::{Compression, read::MultiGzDecoder, write::GzEncoder};

use crate::{
    cluster::Member,
    dice::Dice,
    node::Node,
    plan::Plan,
    program::{describe_output, run},
    scenarios::{Recording, all},
    stage::Stage,
};

/// The path of the program in a node, and its output folder.
pub(crate) const PROGRAM: &str = "/tmp/etcd-triage";
const OUTPUT: &str = "/tmp/evidence";

/// Gathers the evidence of a node, and gives the bundle: a `.tar.gz` with one top folder.
pub(crate) type Gather = fn(&Node) -> Vec<u8>;

/// Returns the program under test: `ETCD_TRIAGE_BIN`, or else the static binary that customers get.
pub(crate) fn program() -> PathBuf {
    env::var_os("ETCD_TRIAGE_BIN").map_or_else(
        || {
            let target =
                Path::new(env!("CARGO_TARGET_TMPDIR")).parent().expect("the build folder is above");
            target.join("x86_64-unknown-linux-gnu/release/etcd-triage")
        },
        PathBuf::from,
    )
}

/// Puts the program into the node.
pub(crate) fn bring_program(node: &Node) {
    let program = program();
    let binary = fs::read(&program).unwrap_or_else(|error| {
        panic!("{}: {error}; `cargo static` builds it, or set ETCD_TRIAGE_BIN", program.display())
    });
    node.write(PROGRAM, &binary);
    node.shell(&format!("chmod 0755 {PROGRAM}"));
}

/// Runs `etcd-triage collect` in the node, and returns its output and the bundle.
pub(crate) fn run_collect(node: &Node, flags: &[&str]) -> (Output, Vec<u8>) {
    bring_program(node);
    node.shell(&format!("rm -rf {OUTPUT}; mkdir -p {OUTPUT}"));
    let argv = [&[PROGRAM, "collect", "-o", OUTPUT], flags].concat();
    // A debug build on a busy machine needs a minute to pack and analyse the log of an API server
    // that has lost etcd.
    let output = node.run_within(&argv, &[], Duration::from_secs(240));
    assert!(matches!(output.status.code(), Some(0 | 3)), "{}", describe_output(&argv, &output));
    let files = fs::read_dir(node.path(OUTPUT)).expect("the output folder is there");
    let bundles: Vec<PathBuf> =
        files.map(|entry| entry.expect("an entry can be read").path()).collect();
    let [bundle] = bundles.as_slice() else {
        panic!("one bundle should be there, not {bundles:?}")
    };
    let bundle = fs::read(bundle).expect("the bundle can be read");
    (output, bundle)
}

/// Collects evidence for a recording. Rows may be missing, because faults make some of them fail.
pub(crate) fn collect(node: &Node) -> Vec<u8> {
    run_collect(node, &["--interval", "2s"]).1
}

/// Puts the bundles into one archive, each in the top folder that it came with.
pub(crate) fn merge_bundles(bundles: &[Vec<u8>]) -> Vec<u8> {
    let mut out = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::best()));
    for bundle in bundles {
        let mut bundle = tar::Archive::new(MultiGzDecoder::new(bundle.as_slice()));
        for entry in bundle.entries().expect("a bundle is an archive") {
            let mut entry = entry.expect("a bundle has whole entries");
            let path = entry.path().expect("an entry has a path").into_owned();
            let mut header = entry.header().clone();
            let mut content = Vec::new();
            entry.read_to_end(&mut content).expect("an entry can be read");
            out.append_data(&mut header, path, content.as_slice()).expect("an entry can be added");
        }
    }
    out.into_inner().and_then(GzEncoder::finish).expect("the archive can be ended")
}

/// Runs a scenario, and writes `input.tar.gz` and `provenance.md` to `fixtures/NAME`. An existing
/// expectation is kept.
pub(crate) fn record(recording: &Recording, seed: u64, gather: Gather, fixtures: &Path) -> PathBuf {
    let name = recording.name();
    // Mix in the name, or all scenarios would choose the same victim.
    let dice = Dice::new(seed ^ u64::from(crc32fast::hash(name.as_bytes())));
    let mut stage = Stage::set(recording.plan, dice);
    (recording.scenario.steps)(&mut stage);
    let mut bundles = Vec::new();
    for member in &stage.cluster.members {
        member.node.store_journal();
    }
    run_inspection_script(&name, &stage);
    for member in &stage.cluster.members {
        stage.story.note(format!("the evidence of {} was gathered", member.node.name()));
        bundles.push(gather(&member.node));
    }
    let folder = fixtures.join(&name);
    fs::create_dir_all(&folder).expect("a folder for the fixture can be made");
    let write = |name: &str, content: &[u8]| {
        let written = File::create(folder.join(name)).and_then(|mut file| file.write_all(content));
        written.expect("a file of the fixture can be written");
    };
    write("input.tar.gz", &merge_bundles(&bundles));
    write(
        "provenance.md",
        stage.story.provenance(&name, recording.scenario.about, seed, &stage.cluster).as_bytes(),
    );
    folder
}

/// Runs the script named by `ETCD_TRIAGE_LOOK_ON`, if set, before the evidence is collected. Its
/// arguments are the recording's name, and then each node's name, address and first process id.
fn run_inspection_script(name: &str, stage: &Stage) {
    let Some(script) = env::var_os("ETCD_TRIAGE_LOOK_ON") else { return };
    let script = script.to_string_lossy().into_owned();
    let node = |member: &Member| {
        [
            member.node.name().to_owned(),
            member.node.address().to_string(),
            member.node.first_process().to_owned(),
        ]
    };
    let nodes: Vec<String> = stage.cluster.members.iter().flat_map(node).collect();
    let argv: Vec<&str> =
        [&*script, name].into_iter().chain(nodes.iter().map(String::as_str)).collect();
    let output = run(&argv, &[], Vec::new(), Duration::from_secs(180));
    assert!(output.status.success(), "{}", describe_output(&argv, &output));
}

/// Builds a recording for a version that the scenario does not list, such as a new release. Uses
/// the settings of the newest listed version.
fn on_other_version(name: &str) -> Option<Recording> {
    let version = |recording: &Recording| {
        let version = name.strip_prefix(&format!("lab-{}-", recording.scenario.fault))?;
        version.starts_with(|c: char| c.is_ascii_digit()).then(|| version.to_owned())
    };
    let (recording, version) = all()
        .into_iter()
        .filter_map(|recording| Some((recording, version(&recording)?)))
        .next_back()?;
    Some(Recording { plan: Plan { version: version.leak(), ..recording.plan }, ..recording })
}

/// Returns the recordings for a comma-separated list of names, or for `all`.
pub(crate) fn named(names: &str) -> Vec<Recording> {
    if names == "all" {
        return all();
    }
    let find = |name: &str| {
        all()
            .into_iter()
            .find(|recording| recording.name() == name)
            .or_else(|| on_other_version(name))
            .unwrap_or_else(|| {
                let known: Vec<String> = all().iter().map(Recording::name).collect();
                panic!("there is no scenario {name}; there are {}", known.join(", "))
            })
    };
    names.split(',').map(|name| find(name.trim())).collect()
}

/// The recordings requested through environment variables.
pub(crate) struct RecordRequest {
    pub(crate) recordings: Vec<Recording>,
    pub(crate) seed: u64,
    /// The output folder.
    pub(crate) into: PathBuf,
}

/// Whether this run is a recording or a trial rather than an ordinary test.
pub(crate) fn is_recording_or_trial() -> bool {
    ["ETCD_TRIAGE_RECORD", "ETCD_TRIAGE_TRY"].iter().any(|name| env::var_os(name).is_some())
}

/// Reads `ETCD_TRIAGE_RECORD` (names or `all`), `ETCD_TRIAGE_SEED` (a number) and
/// `ETCD_TRIAGE_INTO` (a folder instead of `fixtures`).
pub(crate) fn requested_recordings() -> RecordRequest {
    let names = crate::request::requested("ETCD_TRIAGE_RECORD");
    let seed = env::var("ETCD_TRIAGE_SEED")
        .map_or(1, |seed| seed.parse().expect("ETCD_TRIAGE_SEED is a number"));
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures");
    let into = env::var_os("ETCD_TRIAGE_INTO").map_or(fixtures, PathBuf::from);
    RecordRequest { recordings: named(&names), seed, into }
}
