//! One kind of certificate expires, while all others have most of a year left.

use std::{thread, time::Duration};

use crate::trials::{
    outlook::Outlook, probe::now_ms, scenarios::certificates::with_reissue, scene::Scene,
};

const DAY_SECS: u64 = 86_400;

/// The life of a certificate whose end is waited for. A collection must fit into it.
const SHORT_LIFE_SECS: u64 = 60;

/// The time in which a restarted member gets its connections back, if it can.
const RECONNECT: Duration = Duration::from_secs(10);

/// A write by a new client on the host.
const PUT: &str = "ctl --dial-timeout 2s --command-timeout 3s put /orders/1 x";

/// Gives a certificate on each host a new end, and returns it. etcd reads the file for each new
/// connection, so it needs no restart.
fn shorten(scene: &mut Scene, name: &str, authority: &str, life_secs: u64) -> u64 {
    let end = now_ms() / 1000 + life_secs;
    let reissue = format!("reissue {name}.crt {name}.key {authority} '300 days ago' @{end}");
    let script = with_reissue(&scene.site, &reissue);
    for host in scene.site.all() {
        scene.inject(host, &format!("{name}.crt is issued again, for {life_secs} s"), &script);
    }
    end * 1000
}

fn sleep_until(at_ms: u64) {
    thread::sleep(Duration::from_millis(at_ms.saturating_sub(now_ms())));
}

/// Collects, and then shows that `attempt` works on the last host until the end and not after it.
fn let_expire(scene: &mut Scene, name: &str, authority: &str, attempt: &str) {
    scene.write_keys(0, "old");
    let end_ms = shorten(scene, name, authority, SHORT_LIFE_SECS);
    scene.diagnose("", Outlook::of("tls.expiring").rated("warning").due(end_ms).into());
    let last = scene.site.members - 1;
    let works = |scene: &Scene| scene.on_host(last, attempt).is_some();
    sleep_until(end_ms - 3000);
    assert!(works(scene), "a client fails before the certificate has expired");
    sleep_until(end_ms + 2000);
    // A certificate is checked only when a connection is made.
    if works(scene) {
        scene.note_on(&[last], "the open connections still work, so etcd is restarted");
        scene.on_host(last, "restart_etcd").expect("etcd can be restarted");
        scene.await_samples("etcd's start", &[last], |sample| sample.process.is_some());
        thread::sleep(RECONNECT);
        assert!(!works(scene), "the expired certificate does no harm");
    }
    scene.note_on(&[last], "a client fails");
}

pub(super) fn server(scene: &mut Scene) {
    let_expire(scene, "server", "ca", PUT);
}

pub(super) fn authority(scene: &mut Scene) {
    let_expire(scene, "ca", "ca", PUT);
}

pub(super) fn peers(scene: &mut Scene) {
    let_expire(scene, "peer", "ca", PUT);
}

pub(super) fn api_server(scene: &mut Scene) {
    let is_ready = "kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 10s \
        get --raw /readyz/etcd";
    let_expire(scene, "apiserver-etcd-client", "etcd/ca", is_ready);
}

/// Ends that are not waited for: far beyond a week, beyond it, and within it.
pub(super) fn later(scene: &mut Scene) {
    scene.write_keys(0, "old");
    scene.diagnose("1 year", Outlook::default().into());
    for (days, severity) in [(30, "info"), (2, "warning")] {
        let end_ms = shorten(scene, "server", "ca", days * DAY_SECS);
        let outlook = Outlook::of("tls.expiring").rated(severity).due(end_ms);
        scene.diagnose(&format!("{days} days"), outlook.into());
    }
}
