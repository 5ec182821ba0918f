//! The quota, the disk or the file descriptors run out at a steady rate.

use std::{thread, time::Duration};

use super::{collect, set_command_line};
use crate::trials::{
    desk::Desk,
    outlook::Outlook,
    probe::now_ms,
    scene::Scene,
    truth::{Collection, Sample},
};

/// The load fills this quota in about 200 s.
const QUOTA_BYTES: u64 = 48 << 20;
const VALUE_BYTES: usize = 24_000;

/// A plain collection would pack the recording if that were in its usual folder.
const WATCH: &str = "etcd-triage collect --watch 90s --watch-dir /var/tmp/recording";

/// The file that the filler of a disk leaves when it first fails.
const FULL_MARK: &str = "/tmp/disk-is-full";

/// Runs the command `$1` five times a second, with a counter in `$n`. A failure leaves the file `$2`.
const FILLER: &str = r#"cd /var/lib/etcd; begun=${EPOCHREALTIME/./}
    for ((n = 1; ; n++)); do
      eval "$1" 2>/dev/null || touch "$2"
      left=$((begun + n * 200000 - ${EPOCHREALTIME/./}))
      ((left <= 0)) || sleep "$(printf 0.%06d "$left")"
    done"#;

/// Opens `$ARGV[0]` connections, asks once through each, and holds them.
const HOLDER: &str = r#"use IO::Socket::INET;
    for (1 .. $ARGV[0]) {
        push @held, my $socket = IO::Socket::INET->new("127.0.0.1:2379") or die $!;
        print $socket "GET /version HTTP/1.1\r\nHost: etcd\r\n\r\n";
        <$socket>;
    }
    open my $mark, ">", "/tmp/held-$ARGV[0]"; sleep"#;

/// Returns a command that overwrites one key until it has `count` revisions or a write fails.
fn writer(scene: &Scene, value_bytes: usize, count: usize) -> String {
    // The gateway takes base64: the key is /orders/1.
    let put = format!(r#"{{"key":"L29yZGVycy8x","value":"{}"}}"#, "eHh4".repeat(value_bytes / 3));
    scene.site.write(0, "/var/tmp/put", put.as_bytes());
    format!("curl -fs --fail-early -d @/var/tmp/put 'http://127.0.0.1:2379/v3/kv/put?[1-{count}]'")
}

/// Starts a client that writes ten values a second.
fn start_writer(scene: &mut Scene, value_bytes: usize) {
    let writer = writer(scene, value_bytes, 100_000);
    let start = format!("systemd-run --unit shop -p StandardOutput=null {writer} --rate 10/s");
    scene.inject(0, &format!("a client writes {value_bytes} bytes ten times a second"), &start);
}

/// Has the member's next start show its client URL and further flags on the command line, as most
/// installations do.
fn run_by_flags(scene: &Scene, more: &str) {
    scene.on_host(0, "unset_flag advertise-client-urls").expect("the settings can be changed");
    let url = scene.site.url(0, 2379);
    set_command_line(scene, 0, &format!("--advertise-client-urls={url} {more}"));
}

/// Two plain collections, and a recording of the time between them.
struct Series {
    first: Collection,
    watch: Collection,
    second: Collection,
}

/// Returns a later collection with the bundles of an earlier one as further evidence.
fn together(earlier: &Collection, later: &Collection) -> Collection {
    Collection {
        bundles: [earlier.bundles.clone(), later.bundles.clone()].concat(),
        ..later.clone()
    }
}

impl Series {
    fn collect(scene: &Scene) -> Self {
        let (site, transcript, hosts) = (&scene.site, scene.transcript, &scene.asked);
        let record = || Desk::new(site, transcript, hosts[0]).attempt(hosts, WATCH);
        let (first, watch) = thread::scope(|scope| {
            let watch = scope.spawn(record);
            (collect(scene, ""), watch.join().expect("the recording ends"))
        });
        Self { first, watch, second: collect(scene, "") }
    }

    /// Returns each way to read the collections that covers enough time for a forecast.
    fn long_views(&self) -> Vec<(&'static str, Collection)> {
        vec![
            ("watch", self.watch.clone()),
            ("first second", together(&self.first, &self.second)),
            ("second --before first", self.second.compared_with(&self.first)),
        ]
    }

    /// Expects a warning with a date from each long view. A late bundle alone owes no date, but one
    /// that it gives must hold.
    fn expect_forecasts(self, scene: &mut Scene, late: Collection, outlook: Outlook) {
        let with_late = ("first late", together(&self.first, &late));
        for (name, view) in self.long_views().into_iter().chain([with_late]) {
            scene.expect(name, vec![view], outlook.clone().rated("warning").into());
        }
        scene.expect("late", vec![late], Outlook { needs_date: false, ..outlook }.into());
    }
}

/// Waits for the alarm, and returns the time at which the probe first saw it.
fn await_alarm(scene: &mut Scene) -> u64 {
    let is_full = |sample: &Sample| sample.is_full;
    scene.await_samples("the alarm", &[0], is_full);
    scene.note("the quota is reached");
    scene.probe.seen().samples.iter().find(|it| is_full(it)).expect("the probe saw it").at_ms
}

pub(super) fn quota_fills(scene: &mut Scene) {
    run_by_flags(scene, "");
    scene.set_quota(QUOTA_BYTES);
    start_writer(scene, VALUE_BYTES);
    thread::sleep(Duration::from_secs(10));
    let series = Series::collect(scene);
    scene.await_samples("a database near its quota", &[0], |sample| {
        sample.database_bytes >= Some(QUOTA_BYTES / 100 * 78)
    });
    let late = collect(scene, "");
    let outlook = Outlook::of("db.filling db.quota-near").beside("db.no-compaction");
    let outlook = outlook.due(await_alarm(scene));
    series.expect_forecasts(scene, late, outlook);
}

/// The same load, with a compaction that keeps the database at one size.
pub(super) fn quota_stays_level(scene: &mut Scene) {
    run_by_flags(scene, "--auto-compaction-retention=20s");
    scene.set_quota(QUOTA_BYTES);
    start_writer(scene, VALUE_BYTES);
    thread::sleep(Duration::from_secs(50));
    let series = Series::collect(scene);
    scene.site.shell(0, "systemctl is-active shop");
    let alone = [("first", series.first.clone()), ("second", series.second.clone())];
    for (name, view) in alone.into_iter().chain(series.long_views()) {
        scene.expect(name, vec![view], Outlook::default().into());
    }
}

/// Nothing is written during the collection, so that only the old revisions show the risk.
pub(super) fn never_compacted(scene: &mut Scene) {
    scene.set_quota(16 << 20);
    let write = format!("{} >/dev/null; sleep 2", writer(scene, 7000, 1200));
    scene.inject(0, "one key gets 1200 revisions", &write);
    scene.diagnose("variables", Outlook::of("db.no-compaction").into());
    run_by_flags(scene, "");
    scene.inject(0, "etcd is restarted with flags", "systemctl restart etcd");
    scene.await_service(&[0]);
    scene.diagnose("flags", Outlook::of("db.no-compaction").into());
    let write = format!("! {} >/dev/null", writer(scene, 20_000, 1000));
    scene.inject(0, "the writes go on", &write);
    await_alarm(scene);
}

/// Takes 1.7 GB in about 200 s. The blocks are only reserved, so they take no memory of the machine.
pub(super) fn disk_fills(scene: &mut Scene) {
    fill_disk(scene, "fallocate -l 1750000 export-$n", "pcent");
}

/// Takes the 131,072 inodes in about 200 s.
pub(super) fn inodes_run_out(scene: &mut Scene) {
    fill_disk(scene, "touch export-$n-{1..131}", "ipcent");
}

/// Has another program add files beside the data directory. `column` is the share that df tells.
fn fill_disk(scene: &mut Scene, command: &str, column: &str) {
    // etcd needs a new inode only for a snapshot or a WAL file, so snapshots are made frequent.
    scene.site.add_flag(0, "snapshot-count=100");
    scene.site.add_flag(0, "auto-compaction-retention=1h");
    scene.inject(0, "etcd is restarted with frequent snapshots", "systemctl restart etcd");
    scene.await_service(&[0]);
    start_writer(scene, 1000);
    scene.site.write(0, "/var/tmp/export", FILLER.as_bytes());
    // Root could also use the blocks that etcd may not. systemd would expand a single dollar sign.
    let command = command.replace('$', "$$");
    let start = format!(
        "systemd-run --unit export --uid etcd bash /var/tmp/export '{command}' {FULL_MARK}"
    );
    scene.inject(0, "another program fills the disk", &start);
    let series = Series::collect(scene);
    let used = format!("df --output={column} /var/lib/etcd | tr -dc 0-9");
    scene.await_success(0, &format!("[ $({used}) -ge 88 ]"));
    let late = collect(scene, "--interval 5s");
    scene.await_success(0, &format!("[ -e {FULL_MARK} ]"));
    let outlook = Outlook::of("disk.filling").due(now_ms());
    // The filler's last file may leave a rest that is too small for it.
    let use_up = "cd /var/lib/etcd; runuser -u etcd -- dd if=/dev/zero of=rest bs=4k || true";
    scene.inject(0, "the disk is full", use_up);
    scene.await_samples("writes that fail", &[0], |sample| sample.write_ms.is_none());
    series.expect_forecasts(scene, late, outlook);
}

/// etcd reserves 150 of its descriptors, so clients hang before it has used all.
pub(super) fn descriptors_run_out(scene: &mut Scene) {
    scene.site.add_drop_in(0, "limit.conf", "[Service]\nLimitNOFILE=1024\n");
    scene.inject(0, "etcd is restarted with a limit of 1024 files", "systemctl restart etcd");
    scene.await_service(&[0]);
    scene.site.write(0, "/var/tmp/hold", HOLDER.as_bytes());
    let hold = |count: usize| format!("systemd-run -p LimitNOFILE=4096 perl /var/tmp/hold {count}");
    scene.inject(0, "a client holds 830 connections", &hold(830));
    scene.await_success(0, "[ -e /tmp/held-830 ]");
    scene.diagnose("", Outlook::of("fd.near-limit").rated("warning").into());
    scene.inject(0, "a client opens 200 more", &hold(200));
    // 28 is the exit code of curl for a timeout.
    scene.await_success(0, "curl -s -m 3 http://127.0.0.1:2379/version || code=$?; [ $code = 28 ]");
}
