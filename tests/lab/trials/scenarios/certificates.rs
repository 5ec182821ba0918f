//! Certificates that have expired.

use super::{Asked, KUBEADM_ONE_AND_THREE, ONE_AND_THREE, PROCEDURES, Scenario};
use crate::trials::{
    operator::situation::Deed, platform::Platform, scene::Scene, site::Site, truth::Flaw,
};

/// Shell functions that change the dates of certificates.
const REISSUE: &str = include_str!("reissue");

pub(super) const ALL: &[Scenario] = &[
    Scenario::new(PROCEDURES, "renew", ONE_AND_THREE, expire_on_one_host)
        .with(&["--tls"])
        .asked(Asked::Last),
    Scenario::new("settings", "year-old", KUBEADM_ONE_AND_THREE, expire_all_of_kubeadm),
];

/// Returns a script that runs a command with the functions of `reissue`, in the folder of the
/// platform's certificates.
pub(super) fn with_reissue(site: &Site, command: &str) -> String {
    let is_kubeadm = site.platform == Platform::Kubeadm;
    let folder = if is_kubeadm { "/etc/kubernetes/pki" } else { "/etc/etcd/pki" };
    format!("(\n{REISSUE}\ncd {folder} && {command}\n)")
}

/// The certificates of the last member expire, and it is restarted.
fn expire_on_one_host(scene: &mut Scene) {
    let victim = scene.site.hosts.len() - 1;
    scene.write_keys(0, "old");
    let files = if scene.site.platform == Platform::Kubeadm {
        "etcd/ca etcd/server etcd/peer"
    } else {
        // Without kubeadm, the administrator issues certificates with tools of the site.
        let command = with_reissue(&scene.site, "renew ca server peer");
        scene.situation.deeds.push(Deed::new(&["replace the certificates"], &command));
        "ca server peer"
    };
    scene.site.stop(&[victim]);
    scene.site.shell(victim, &with_reissue(&scene.site, &format!("expire {files}")));
    scene.site.resume(&[victim]);
    scene.note_on(&[victim], "etcd was restarted with expired certificates");
    await_refusals(scene, &[victim]);
    scene.repair(scene.cause("tls.expired", &[victim]));
}

/// As a year after `kubeadm init`: all certificates but the CAs have expired, and the nodes reboot.
fn expire_all_of_kubeadm(scene: &mut Scene) {
    let all = scene.site.all();
    scene.write_keys(0, "old");
    let expire = with_reissue(
        &scene.site,
        "expire etcd/ca etcd/{server,peer,healthcheck-client} apiserver-etcd-client
         expire ca apiserver apiserver-kubelet-client
         expire front-proxy-ca front-proxy-client
         expire_kubeconfig ca ../{*admin,controller-manager,scheduler}.conf ~/.kube/config",
    );
    scene.site.on_each(&all, |host| scene.site.shell(host, &expire));
    scene.site.power("reboot", &all);
    scene.note("all certificates have expired, and the nodes were rebooted");
    await_refusals(scene, &all);
    scene.inspections.push(Box::new(expired_leftovers));
    scene.repair(scene.cause("tls.expired", &all));
}

fn await_refusals(scene: &Scene, hosts: &[usize]) {
    scene.await_samples("etcd's start", hosts, |sample| sample.process.is_some());
    scene.await_that("members that listen", || {
        hosts.iter().all(|host| scene.site.shell(*host, "ss -Hltn").contains(":2379"))
    });
    scene.await_samples("refused connections", hosts, |sample| sample.write_ms.is_none());
}

fn expired_leftovers(site: &Site) -> Option<Flaw> {
    site.all().into_iter().find_map(|host| {
        let list = site.ask(host, "timeout 60 kubeadm certs check-expiration").unwrap_or_default();
        let expired = list.lines().filter(|line| line.contains("<invalid>"));
        let expired: Vec<&str> = expired.filter_map(|line| line.split(' ').next()).collect();
        let name = &site.hosts[host].name;
        (!expired.is_empty())
            .then(|| Flaw::NotCured(format!("still expired on {name}: {}", expired.join(", "))))
    })
}
