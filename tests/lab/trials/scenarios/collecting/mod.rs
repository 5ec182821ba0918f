//! The ways to collect on real hosts: by ssh, beside a second etcd, in a container, and from units.

pub(super) mod jobs;

use serde_json::json;

use super::{Scenario, Sites};
use crate::trials::{
    platform::Platform,
    scene::Scene,
    truth::{Detail, Expected},
};

const GROUP: &str = "collecting";
const ONE: Sites = &[(Platform::Systemd, 1)];
const THREE: Sites = &[(Platform::Systemd, 3)];
const CONTAINER: Sites = &[(Platform::Containers, 1)];
const DISKS: &[&str] = &["--data-disks"];

pub(super) const ALL: &[Scenario] = &[
    Scenario::new(GROUP, "ssh-from-failed", THREE, ssh_from_failed),
    Scenario::new(GROUP, "main-stopped", ONE, main_stopped),
    Scenario::new(GROUP, "etcdctl-variables", CONTAINER, etcdctl_variables).with(&["--tls"]),
    Scenario::new(GROUP, "watch-reboot", ONE, watch_through_reboot),
    Scenario::new(GROUP, "daily-timer", ONE, daily_timer),
    Scenario::new(GROUP, "noisy-timer", ONE, jobs::watched_timer).with(DISKS),
    Scenario::new(GROUP, "noisy-cron", ONE, jobs::cron_job).with(DISKS),
    Scenario::new(GROUP, "second-stall", ONE, jobs::stall_during_collection).with(DISKS),
];

/// Runs a command at the desk, and checks that its output has all of `parts`.
fn assert_prints(scene: &Scene, command: &str, parts: &[&str]) {
    let printed = scene.desk().run(0, command).printed;
    assert!(parts.iter().all(|part| printed.contains(part)), "`{command}` lacks one of {parts:?}");
}

/// Records the right answer for the bundle that a command announces.
fn expect_of(scene: &mut Scene, command: &str, expected: Expected) {
    let collection = scene.desk().collect(&[0], command).unwrap_or_else(|why| panic!("{why}"));
    scene.expect("", vec![collection], expected);
}

fn ssh_from_failed(scene: &mut Scene) {
    scene.write_keys(0, "old");
    let wrong = "ETCD_SNAPSHOT_COUNT=many";
    scene.inject(0, "a wrong value is set", &format!("echo {wrong} >>/etc/default/etcd"));
    scene.restart_in_vain(0, "etcd");
    scene.await_service(&[1, 2]);
    scene.collector.flags = "--ssh db-2,db-3".to_owned();
    scene.diagnose("", scene.cause("config.invalid", &[0]).naming("/etc/default/etcd"));
}

const EVENTS_UNIT: &str = "[Service]
Environment=LAB_BYSTANDER=1
Type=notify
ExecStart=/usr/bin/etcd --name events --data-dir /var/lib/etcd-events \
--listen-client-urls http://127.0.0.1:2479 --advertise-client-urls http://127.0.0.1:2479 \
--listen-peer-urls http://127.0.0.1:2480 --initial-advertise-peer-urls http://127.0.0.1:2480 \
--initial-cluster events=http://127.0.0.1:2480
[Install]
WantedBy=multi-user.target
";

fn main_stopped(scene: &mut Scene) {
    scene.write_keys(0, "old");
    scene.site.write(0, "/etc/systemd/system/etcd-events.service", EVENTS_UNIT.as_bytes());
    scene.inject(0, "a second etcd is started", "systemctl enable --now etcd-events");
    scene.inject(0, "the main etcd is stopped", "systemctl stop etcd");
    assert_prints(
        scene,
        "etcd-triage collect --interval 1s --instance etcd-events -o /tmp/events.tar.gz; \
         etcd-triage explain restore-backup /tmp/events.tar.gz",
        &[
            "chosen etcd: etcd-events.service (running)",
            "other etcd: etcd.service (stopped)",
            "HEALTHY",
            "systemctl stop etcd-events",
            "collect --instance etcd-events --before",
        ],
    );
    let choices = ["choose from etcd-events.service, etcd.service"];
    assert_prints(scene, "etcd-triage collect --instance main", &choices);
    assert_prints(scene, "etcd-triage collect --print-script | sh -s -- --instance main", &choices);
    let expected = scene.cause("member.down quorum.lost", &[0]);
    scene.collector.uses_script = true;
    scene.diagnose("script", expected.clone());
    scene.collector.uses_script = false;
    scene.repair(expected);
}

/// The container gets RKE1's variables, with a further endpoint at which nothing answers.
fn etcdctl_variables(scene: &mut Scene) {
    let replace = r#"command=$(docker inspect -f '{{.Config.Image}} {{.Path}} {{join .Args " "}}' etcd)
        pki=/etc/etcd/pki
        docker stop etcd && docker rm etcd
        docker run -d --name etcd --restart always --network host -v etcd-data:/etcd-data \
          -v $pki:$pki:ro -e ETCDCTL_ENDPOINTS=https://127.0.0.1:2379,https://127.0.0.1:2479 \
          -e ETCDCTL_CACERT=$pki/ca.crt -e ETCDCTL_CERT=$pki/client.crt \
          -e ETCDCTL_KEY=$pki/client.key $command"#;
    scene.inject(0, "the container gets variables for etcdctl", replace);
    scene.await_service(&[0]);
    scene.write_keys(0, "old");
    for (name, uses_script) in [("program", false), ("script", true)] {
        scene.collector.uses_script = uses_script;
        scene.diagnose(name, Expected::default());
        let hashes = "tar -xOf $(ls -t $(find /root -name '*.tar.gz') | head -n 1) \
            --wildcards '*/endpoint-hashkv.json'";
        assert_prints(scene, hashes, &["HashKV"]);
    }
}

/// Installs the unit of `--print-unit` as its first lines say, and waits until it records.
fn start_watch(scene: &mut Scene) {
    let install = "cd /root; unit=/etc/systemd/system/etcd-triage-watch.service
        etcd-triage watch 1h --interval 2s --print-unit >$unit
        sed -n '2s/^#//p' $unit | sh
        sleep 12";
    scene.inject(0, "the watch is started", install);
}

const END_WATCH: &str = "etcd-triage watch --stop; echo Bundle: $(ls /root/*.tar.gz)";

/// The judge takes any job that is blamed for the restart for a false alarm.
fn watch_through_reboot(scene: &mut Scene) {
    scene.write_keys(0, "old");
    start_watch(scene);
    scene.note_on(&[0], "the host is rebooted");
    scene.site.power("reboot", &[0]);
    scene.await_service(&[0]);
    scene.site.shell(0, "sleep 12; systemctl is-active etcd-triage-watch");
    let details = vec![Detail::Is("/history/sources/0/member".to_owned(), json!("db-1"))];
    expect_of(scene, END_WATCH, Expected { details, ..Expected::default() });
}

/// Installs the script and the units of the manual, and lets the timer catch up on a missed day.
fn daily_timer(scene: &mut Scene) {
    let manual = include_str!("../../../../../docs/inspection.md");
    let blocks = manual.split("```").filter_map(|block| Some(block.split_once('\n')?.1));
    for block in blocks {
        let path = match block.lines().next().unwrap_or_default() {
            "#!/bin/sh" => "/usr/local/sbin/etcd-inspection",
            line if line.starts_with("# /etc/systemd/") => line.trim_start_matches("# "),
            _ => continue,
        };
        scene.site.write(0, path, block.replace("DelaySec=1h", "DelaySec=1s").as_bytes());
    }
    scene.write_keys(0, "old");
    let start = manual.split('`').find(|it| it.starts_with("systemctl enable"));
    let start = start.expect("the manual starts the timer");
    let metrics = "/var/lib/prometheus/node-exporter";
    let run = format!(
        "chmod +x /usr/local/sbin/etcd-inspection; mkdir -p {metrics} /var/lib/systemd/timers; \
         touch -d '2 days ago' /var/lib/systemd/timers/stamp-etcd-inspection.timer; {start}; \
         until [ -e {metrics}/etcd.prom ] || systemctl -q is-failed etcd-inspection; do sleep 1; done; \
         grep etcd_triage_verdict {metrics}/etcd.prom && echo Bundle: /var/lib/etcd-inspection/daily-*"
    );
    expect_of(scene, &run, Expected::default());
}
