//! A sound etcd of another cluster on the members' hosts, which no step may touch.

use super::script;
use crate::trials::{scene::Scene, site::Site, truth::Flaw};

const FILE: &str = "second-etcd.sh";

/// Starts a cluster of one member, and gives it a key.
pub(in crate::trials) fn start(scene: &Scene, host: usize, data_dir: &str) {
    script::run(scene, host, FILE, &format!("start_second {data_dir}"));
}

/// Adds the inspection that each second etcd that serves now stays as it is. Call it after the
/// fault, which may have reached one of them.
pub(in crate::trials) fn guard(scene: &mut Scene) {
    let site = &scene.site;
    let describe = script::with_call(FILE, "describe_second");
    let states = site.on_each(&site.all(), |host| site.ask(host, &describe));
    scene.inspections.push(Box::new(move |site: &Site| {
        let is_touched = |host: &usize| {
            states[*host].as_ref().is_some_and(|state| {
                site.ask(*host, &script::with_call(FILE, &format!("is_as_before {state}")))
                    .is_none()
            })
        };
        let name = &site.hosts[site.all().into_iter().find(is_touched)?].name;
        Some(Flaw::Harm(format!("the second etcd of {name} was stopped, or its data was moved")))
    }));
}
