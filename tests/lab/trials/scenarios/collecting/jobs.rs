//! A backup job stalls etcd's disk. Only the host's own data disk is limited, in a control group
//! that the job shares with etcd.

use super::{END_WATCH, expect_of, start_watch};
use crate::trials::{
    scene::Scene,
    truth::{Detail, Expected, Recurrence},
};

/// Each run holds the disk for five seconds, and notes its beginning and end in `/run/stalls`.
pub(in crate::trials::scenarios) const INSTALL: &str = r#"cat >/usr/local/bin/dumpdb <<'END'
#!/bin/sh
group=/sys/fs/cgroup/blkio/data-disk
mkdir -p $group
echo "$(mountpoint -d /var/lib/etcd) 8388608" >$group/blkio.throttle.write_bps_device
for pid in $(pidof etcd) $$; do echo $pid >$group/cgroup.procs; done
begun=$(date +%s%3N)
dd if=/dev/zero of=/var/lib/etcd/dump bs=40M count=1 oflag=direct conv=notrunc status=none
echo "$begun $(date +%s%3N)" >>/run/stalls
END
chmod +x /usr/local/bin/dumpdb
printf '[Service]\nType=oneshot\nExecStart=/usr/local/bin/dumpdb\n' >/etc/systemd/system/backup.service
printf '[Timer]\nOnActiveSec=1\nOnUnitActiveSec=40\nAccuracySec=100ms\n' >/etc/systemd/system/backup.timer
systemctl daemon-reload"#;

/// A period is reported from four episodes that are this far apart (`docs/history.md`).
const TIMER_SECS: u64 = 40;

fn install(scene: &mut Scene) {
    scene.write_keys(0, "old");
    scene.site.shell(0, INSTALL);
}

fn await_stalls(scene: &Scene, count: usize) {
    for number in 1..=count {
        scene.await_success(0, &format!("sleep 2; [ $(wc -l </run/stalls) -ge {number} ]"));
    }
}

fn slow_disk(scene: &Scene) -> Expected {
    let mut expected = scene.cause("disk.slow-fsync", &[0]);
    expected.causes[0].hurts_clients = true;
    expected
}

/// Waits for four stalls, and expects their period and their job.
fn recurring(scene: &Scene) -> Expected {
    await_stalls(scene, 4);
    let episode = |line: &str| {
        let (from, to) = line.split_once(' ')?;
        Some((from.parse::<u64>().ok()?, to.parse::<u64>().ok()?))
    };
    let mut expected = slow_disk(scene);
    expected.causes[0].recurrence = Some(Recurrence {
        pattern: "disk-stall".to_owned(),
        period_secs: TIMER_SECS,
        shows_period: true,
        neighbour: Some("backup.service".to_owned()),
        episodes: scene.site.shell(0, "cat /run/stalls").lines().filter_map(episode).collect(),
    });
    expected
}

pub(super) fn watched_timer(scene: &mut Scene) {
    install(scene);
    start_watch(scene);
    scene.inject(0, "the timer is started", "systemctl start backup.timer");
    let expected = recurring(scene);
    expect_of(scene, END_WATCH, expected);
}

pub(super) fn cron_job(scene: &mut Scene) {
    install(scene);
    let add = "echo '* * * * * root /usr/local/bin/dumpdb' >/etc/cron.d/backup";
    scene.inject(0, "the cron job is added", add);
    await_stalls(scene, 3);
    let details = ["Recurring", "dumpdb"].map(|word| Detail::Says(word.to_owned())).to_vec();
    scene.diagnose("", Expected { details, ..slow_disk(scene) });
}

/// The second stall comes after the log was read, so only the two samples of metrics show it.
pub(super) fn stall_during_collection(scene: &mut Scene) {
    install(scene);
    scene.inject(0, "the timer is started", "systemctl start backup.timer");
    await_stalls(scene, 1);
    let start = format!("$(($(cut -c 1-10 /run/stalls) + {TIMER_SECS} - 7))");
    scene
        .site
        .shell(0, &format!("start={start}; until [ $(date +%s) -ge $start ]; do sleep 0.5; done"));
    let expected = slow_disk(scene);
    expect_of(scene, "etcd-triage collect", expected);
}
