//! Tickets about the certificate with which the API server of cp1 connects to etcd.

use super::{NOT_AFFECTED, wait};
use crate::trials::{scenarios::certificates::with_reissue, scene::Scene, truth::Expected};

/// Issues the certificate anew with a function of `reissue` and a CA, and restarts the API server.
fn replace(scene: &mut Scene, how: &str) {
    scene.site.shell(0, &with_reissue(&scene.site, &format!("{how} apiserver-etcd-client")));
    scene.note_on(&[0], &format!("the API server's certificate was issued by `{how}`"));
    scene.restart(0, "kube-apiserver");
}

fn refused(code: &str) -> Expected {
    Expected::cause(code, &[]).saying(&["API server on cp1 cannot start", "apiserver-etcd-client"])
}

pub(super) fn idle_then_expired_then_renewed(scene: &mut Scene) {
    scene.settle();
    scene.ask("idle", Expected::default().saying(NOT_AFFECTED));
    scene.ask_with_kubectl("idle", Expected::default().saying(NOT_AFFECTED));
    replace(scene, "expire etcd/ca");
    wait(45);
    scene.ask("expired", refused("tls.expired"));
    replace(scene, "renew etcd/ca");
    scene.await_service(&[0]);
    wait(45);
    scene.ask("renewed", Expected::default().saying(&["certificate"]));
}

pub(super) fn wrong_authority(scene: &mut Scene) {
    scene.settle();
    replace(scene, "renew ca");
    wait(45);
    scene.ask("", refused("tls.bad-cert"));
    scene.restart(0, "etcd");
    scene.restart(0, "kube-apiserver");
    wait(45);
    scene.ask("restarted", refused("tls.bad-cert"));
}
