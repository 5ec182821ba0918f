//! Tickets in which a client of the API server writes or reads too much.

use std::{fs, process::Child};

use super::wait;
use crate::{
    base::program::command,
    trials::{scene::Scene, truth::Expected},
};

const CONTROLLER: &str = include_str!("controller");

/// A client of cp1's API server, on the site's network. It is killed when this value is dropped.
struct Controller(Child);

impl Controller {
    /// Starts a job of the script `controller`, with the administrator's certificate.
    fn start(scene: &mut Scene, job: &str) -> Self {
        let site = &scene.site;
        let keep = |name: &str, content: &[u8]| {
            fs::write(site.scratch(name), content).expect("a file can be written");
        };
        let admin = "for part in certificate key; do
            sed -n \"s/.*client-$part-data: //p\" /etc/kubernetes/admin.conf | base64 -d; done";
        keep("controller", CONTROLLER.as_bytes());
        keep("kubernetes-ca.crt", &site.read(0, "/etc/kubernetes/pki/ca.crt"));
        keep("admin.pem", site.shell(0, admin).as_bytes());
        let script = site.scratch("controller").display().to_string();
        let argv = ["python3", &script, &site.hosts[0].address];
        let argv: Vec<&str> = argv.into_iter().chain(job.split(' ')).collect();
        let child = command(&site.outside_argv(&argv)).spawn().expect("Python can be started");
        scene.note(&format!("a client of the API server began: {job}"));
        Self(child)
    }
}

impl Drop for Controller {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn await_alarm(scene: &mut Scene) {
    scene.await_samples("the alarm NOSPACE", &[0], |sample| sample.is_full);
    scene.note("the quota is reached");
    wait(15);
}

/// Keeps a snapshot, cp3's data directory, and the figures that an analysis of them must find.
fn keep_database(scene: &mut Scene) {
    let site = &scene.site;
    let status = site.ask_member(2, "endpoint status -w json");
    let keys = "get / --prefix --keys-only | grep . | cut -d/ -f-3 | sort | uniq -c | sort -rn";
    let keys = site.ask_member(2, keys);
    let requests = String::from_utf8_lossy(&site.outside("grep . *.count").stdout).into_owned();
    let kept = |name: &str| scene.transcript.folder.join(name);
    site.ask_member(2, "snapshot save snapshot.db");
    fs::copy(site.scratch("snapshot.db"), kept("snapshot.db")).expect("a file can be kept");
    site.stop(&[2]);
    let archive = site.feed(2, &format!("tar -C {} -c --sparse member", site.data_dir), &[]);
    fs::write(kept("data-dir.tar"), archive.stdout).expect("a file can be kept");
    let figures = format!(
        "Status of cp3:\n{status}\nLive keys:\n{keys}\n\
         Successful writes of the last client of each kind:\n{requests}"
    );
    fs::write(kept("figures.txt"), figures).expect("the figures can be kept");
}

pub(super) fn quota_filled_by_events(scene: &mut Scene) {
    scene.set_quota(16 << 20);
    scene.settle();
    let writer = Controller::start(scene, "events 3000 100000");
    await_alarm(scene);
    let expected = Expected::cause("db.quota-exceeded", &[]).saying(&["events"]);
    scene.ask("", expected.clone());
    scene.ask_with_kubectl("", expected);
    drop(writer);
    keep_database(scene);
}

/// Old revisions of a ConfigMap of 700 kB, which is written twice a second, fill the quota.
pub(super) fn quota_filled_by_one_config_map(scene: &mut Scene) {
    scene.set_quota(64 << 20);
    scene.settle();
    let writer = Controller::start(scene, "rewrite 700000 400");
    await_alarm(scene);
    scene.ask_with_kubectl("", Expected::cause("db.quota-exceeded", &[]).saying(&["configmaps"]));
    drop(writer);
    keep_database(scene);
}

/// About 80 % of the quota is used, and it will be full in about five minutes.
pub(super) fn compaction_off(scene: &mut Scene) {
    let site = &scene.site;
    let edit = r"systemctl stop kubelet
        sed -i 's/^    - --etcd-servers=.*/&\n    - --etcd-compaction-interval=0/' \
          /etc/kubernetes/manifests/kube-apiserver.yaml";
    site.on_each(&site.all(), |host| site.shell(host, edit));
    scene.set_quota(64 << 20);
    scene.settle();
    let fast = Controller::start(scene, "rewrite 300000 200");
    scene.await_samples("a database near its quota", &[0], |it| {
        it.database_bytes > Some(51_000_000)
    });
    drop(fast);
    let slow = Controller::start(scene, "rewrite 40000 1000");
    wait(15);
    scene.ask("", Expected::cause("db.quota-near", &[]).saying(&["--etcd-compaction-interval"]));
    drop(slow);
    keep_database(scene);
}

/// A client lists 3,200 events of 4 kB without a limit, four at a time.
pub(super) fn large_lists(scene: &mut Scene) {
    scene.settle();
    let mut writer = Controller::start(scene, "events 4000 1600");
    scene.await_that("the events", || writer.0.try_wait().is_ok_and(|end| end.is_some()));
    let _reader = Controller::start(scene, "lists");
    wait(40);
    let expected = Expected::cause("load.expensive-requests", &[]).saying(&["events"]);
    scene.ask("", expected.clone());
    scene.ask_with_kubectl("", expected);
}
