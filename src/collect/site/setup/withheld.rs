//! Gathers the settings of etcd whose withheld values no other output may repeat.

use serde_json::Value;

use super::{containers::PODMAN_CONTAINERS, listing::File, matching};
use crate::{
    collect::{
        allowlist::SettingWords,
        site::{Container, DOCKER_CONTAINERS, Engine, Site, places::text},
    },
    redact::Withheld,
};

/// The roles of the files whose text reaches etcd or the programs that start it.
pub(in crate::collect) const ROLES_WITH_SETTINGS: &[&str] =
    &["unit", "drop-in", "environment", "config", "rancher", "manifest", "stopped-manifest"];

impl Site {
    /// Returns the possible secrets in etcd's files, process and container that the `kept` lines
    /// lack. The process may still have values that its files have lost.
    pub(super) fn withheld(
        &self,
        files: &[File],
        kept: &[String],
        container: Option<&Container>,
    ) -> Withheld {
        let mut words = SettingWords::default();
        std::iter::once(&self.host).chain(kept).for_each(|line| words.keep(line));
        for file in files {
            if ROLES_WITH_SETTINGS.contains(&file.role) || file.role == "process-environment" {
                words.read(&file.text);
            }
        }
        if let Some(process) = self.processes.first() {
            let command = text(&self.root, &format!("/proc/{}/cmdline", process.pid));
            words.read(&command.replace('\0', "\n"));
        }
        let of_container = container.and_then(|it| self.container_settings(it));
        of_container.iter().flatten().for_each(|setting| words.read(setting));
        words.withheld()
    }

    /// Returns the arguments and variables in the records of Docker or Podman.
    fn container_settings(&self, container: &Container) -> Option<Vec<String>> {
        let (folder, file, lists) = match container.engine {
            Engine::Docker => (DOCKER_CONTAINERS, "config.v2.json", ["/Args", "/Config/Env"]),
            Engine::Podman => {
                (PODMAN_CONTAINERS, "userdata/config.json", ["/process/args", "/process/env"])
            }
            Engine::Cri | Engine::Nerdctl => return None,
        };
        let folder = matching(&self.root, &format!("{folder}/{}*", container.id)).pop()?;
        let record: Value =
            serde_json::from_str(&text(&self.root, &format!("{folder}/{file}"))).ok()?;
        let items = lists.iter().filter_map(|list| record.pointer(list)?.as_array()).flatten();
        Some(items.filter_map(Value::as_str).map(str::to_owned).collect())
    }
}
