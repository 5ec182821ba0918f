//! Tests procedures on real clusters: injects a fault, runs `collect`, follows the printed
//! commands, and checks that the old data is back.
//!
//! A cell is a scenario on a layout and a version, as `restore-three/kubeadm/3.5.30`. Its bundles
//! and its transcript stay in `target/tmp/procedures/`.

#![expect(
    clippy::disallowed_macros,
    reason = "a run of the matrix takes long, so each cell is printed as it ends"
)]

mod clients;
pub(crate) mod hosts;
pub(crate) mod kubeadm;
mod operator;
mod scenarios;
mod shell;
mod steps;
mod stopped;
mod systemd;

use std::{env, fs, path::Path, sync::Mutex, thread, time::Instant};

use hosts::Layout;

const LAYOUTS: [(&str, Layout); 3] = [
    ("systemd", Layout::Systemd),
    ("kubeadm", Layout::Kubeadm),
    ("kubeadm-volume", Layout::KubeadmVolume),
];

/// The first has no `--bump-revision` and no etcdutl; the last has no restore in etcdctl, and is
/// built on demand.
const VERSIONS: [&str; 3] = ["3.4.23", "3.5.30", "3.6.17"];

/// The number of cells that run in parallel. Cells mostly wait, so this exceeds a small machine's
/// processor count.
const SIDE_BY_SIDE: usize = 4;

/// The whole matrix. The path of the volume does not depend on the version, so it is tried with
/// one.
fn matrix() -> Vec<String> {
    let places = VERSIONS
        .iter()
        .flat_map(|version| [format!("systemd/{version}"), format!("kubeadm/{version}")]);
    let places = places.chain([format!("kubeadm-volume/{}", VERSIONS[1])]);
    let names = scenarios::ALL.map(|scenario| scenario.name).into_iter();
    let names = names.chain(stopped::ALL.map(|outage| outage.name));
    places.flat_map(|place| names.clone().map(move |name| format!("{name}/{place}"))).collect()
}

fn play(cell: &str) -> String {
    let [scenario, layout, version] = cell.split('/').collect::<Vec<_>>()[..] else {
        panic!("{cell} is not SCENARIO/LAYOUT/VERSION")
    };
    let (_, layout) =
        LAYOUTS.iter().find(|(name, _)| *name == layout).expect("the layout is known");
    let folder =
        Path::new(env!("CARGO_TARGET_TMPDIR")).join("procedures").join(cell.replace('/', "-"));
    fs::create_dir_all(&folder).expect("a folder can be made in the build folder");
    if let Some(outage) = stopped::ALL.iter().find(|known| known.name == scenario) {
        return outage.play(*layout, version, &folder);
    }
    let scenario =
        scenarios::ALL.iter().find(|known| known.name == scenario).expect("the scenario is known");
    scenario.play(*layout, version, &folder)
}

/// Runs cells in parallel and prints a line for each. A failing cell does not stop the others.
fn assert_cured(cells: &[impl AsRef<str> + Sync]) {
    let (waiting, failed) = (Mutex::new(cells.iter().map(AsRef::as_ref)), Mutex::new(Vec::new()));
    let next = || waiting.lock().expect("no cell is played under the lock").next();
    let work = || {
        while let Some(cell) = next() {
            let begun = Instant::now();
            let outcome = thread::scope(|scope| {
                let named = thread::Builder::new().name(cell.to_owned());
                named.spawn_scoped(scope, || play(cell)).expect("a thread can be started").join()
            });
            let seconds = begun.elapsed().as_secs();
            println!(
                "{cell}: {} in {seconds} s; {}",
                if outcome.is_ok() { "ok" } else { "FAILED" },
                outcome.as_deref().unwrap_or("see above")
            );
            failed
                .lock()
                .expect("no cell is played under the lock")
                .extend(outcome.is_err().then_some(cell));
        }
    };
    thread::scope(|scope| (0..SIDE_BY_SIDE).for_each(|_| drop(scope.spawn(work))));
    let failed = failed.into_inner().expect("no cell is played under the lock");
    assert!(failed.is_empty(), "{} of {} failed: {}", failed.len(), cells.len(), failed.join(","));
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn printed_procedures_lead_back_to_the_old_data_under_systemd() {
    assert_cured(&["restore-one/systemd/3.4.23", "quota-keys/systemd/3.5.30"]);
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn the_advice_from_the_files_of_stopped_members_keeps_the_promised_writes() {
    assert_cured(&["files-start/systemd/3.5.30"]);
}

#[test]
#[ignore = "needs root and kube-apiserver; tests/run runs it"]
fn printed_procedures_lead_back_to_the_old_data_on_kubeadm() {
    assert_cured(&["replace-member/kubeadm/3.4.23", "quota-history/kubeadm-volume/3.5.30"]);
}

#[test]
#[ignore = "plays the cells that ETCD_TRIAGE_FOLLOW names, or all"]
fn procedures_are_followed_where_the_environment_asks_for_it() {
    let Ok(wanted) = env::var("ETCD_TRIAGE_FOLLOW") else { return };
    let cells = |wanted: &str| {
        if wanted.contains('/') {
            return vec![wanted.to_owned()];
        }
        let mut cells = matrix();
        cells.retain(|cell| wanted == "all" || cell.split('/').any(|part| part == wanted));
        assert!(!cells.is_empty(), "{wanted} is no scenario, layout or version of {:?}", matrix());
        cells
    };
    assert_cured(&wanted.split(',').flat_map(cells).collect::<Vec<_>>());
}
