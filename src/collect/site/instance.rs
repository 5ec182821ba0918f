//! Chooses the one etcd that a collection describes. Some hosts run two: for Kubernetes's objects
//! and for its events, or one for a network plugin.

use std::collections::BTreeSet;

use super::{
    Process, Site,
    definitions::{self, DEFAULT_PORT, Definition, client_ports, ports_in, with_ending},
    places,
};
use crate::collect::Options;

/// The folder of the distributions that write etcd's configuration file themselves.
pub(in crate::collect) const RANCHER: &str = "/var/lib/rancher";

impl Site {
    /// Returns the site with only the etcd processes that serve `endpoints`, and the PIDs of the
    /// others. Without endpoints, keeps those of the host's main etcd.
    pub fn serving(&self, endpoints: Option<&str>) -> (Self, Vec<u32>) {
        self.narrowed(endpoints, &[], None)
    }

    /// Returns the site with only the etcd that `options` ask for, and the PIDs of the others.
    pub(in crate::collect) fn asked_for(&self, options: &Options) -> (Self, Vec<u32>) {
        let endpoints = options.endpoints.as_ref().map(|found| found.value.as_str());
        self.narrowed(endpoints, &options.units, options.data_dir.as_deref())
    }

    fn narrowed(
        &self,
        endpoints: Option<&str>,
        units: &[String],
        data_dir: Option<&str>,
    ) -> (Self, Vec<u32>) {
        let mut site = self.clone();
        if units.iter().any(|unit| unit.contains('@')) {
            site.definitions = definitions::all(&site.root, &site.host, units);
        }
        let (kept, stopped) = match endpoints {
            Some(urls) => site.at_endpoints(urls),
            None => {
                let (first, stopped) = site.named(units, data_dir).unwrap_or_else(|| site.main());
                (first.map(|first| site.with_its_cluster(first)).unwrap_or_default(), stopped)
            }
        };
        let definition = kept.first().map_or(stopped, |first| site.definition_of(first)).cloned();
        let kept: Vec<Process> = kept.into_iter().cloned().collect();
        site.left_out = self.processes.clone();
        site.left_out.retain(|process| kept.iter().all(|own| own.pid != process.pid));
        site.processes = kept;
        site.take_settings_of(definition);
        let left = site.left_out.iter().map(|process| process.pid).collect();
        (site, left)
    }

    /// Uses only the files of this definition, or the usual files if there is none.
    pub(super) fn take_settings_of(&mut self, definition: Option<Definition>) {
        self.server = match &definition {
            Some(definition) => definition.sources.clone(),
            None => places::usual_sources(&self.root),
        };
        if self.processes.iter().any(|process| process.is_embedded) && self.has_embedded_etcd() {
            self.server.retain(|(path, _)| path.starts_with(RANCHER));
        }
        self.definition = definition;
        if self.is_secondary() {
            self.client.iter_mut().for_each(|(_, settings)| drop(settings.remove("endpoints")));
        }
    }

    /// Whether the chosen etcd runs beside the main one, so that the usual files are not its own.
    pub(super) fn is_secondary(&self) -> bool {
        let pair = self.definition.as_ref().zip(self.main_definition());
        pair.is_some_and(|(own, main)| own.is_apart_from(main))
    }

    /// Returns the name of the chosen etcd's unit, or the path of its manifest.
    pub(in crate::collect) fn defined_by(&self) -> Option<&str> {
        self.definition.as_ref().map(|definition| definition.name.as_str())
    }

    /// Returns the names of the units and manifests that define another etcd.
    pub(in crate::collect) fn others_defined_by(&self) -> Vec<&str> {
        self.other_definitions().map(|definition| definition.name.as_str()).collect()
    }

    pub(super) fn other_definitions(&self) -> impl Iterator<Item = &Definition> {
        let own = self.definition.as_ref();
        self.definitions.iter().filter(move |it| own.is_some_and(|own| own.is_apart_from(it)))
    }

    /// Yields the processes that certainly belong to another etcd. The chosen one's process is left
    /// out too if the endpoints are those of another member.
    pub(super) fn other_processes(&self) -> impl Iterator<Item = &Process> {
        self.left_out.iter().filter(|process| {
            !self.processes.is_empty()
                || self.definition.as_ref().is_some_and(|own| !self.may_run(own, process))
        })
    }

    /// Whether the chosen etcd is stopped while others run.
    pub(super) fn is_stopped_beside_others(&self) -> bool {
        let others = self.other_processes().count();
        self.processes.is_empty() && others > 0 && others == self.left_out.len()
    }

    fn reachable(&self) -> impl Iterator<Item = &Process> {
        self.processes.iter().filter(|process| !process.is_network_isolated)
    }

    fn main_definition(&self) -> Option<&Definition> {
        self.definitions.first().filter(|first| first.is_main)
    }

    /// Whether k3s has set up an etcd of its own, rather than using another datastore.
    fn has_embedded_etcd(&self) -> bool {
        places::usual_sources(&self.root).iter().any(|(path, _)| path.starts_with(RANCHER))
    }

    /// Returns the processes that serve `urls`, and the definition to use if there is none.
    fn at_endpoints(&self, urls: &str) -> (Vec<&Process>, Option<&Definition>) {
        let kept = self.reachable().filter(|it| it.is_embedded || it.serves(urls)).collect();
        let ports = ports_in(urls);
        let by_port = self.definitions.iter().find(|it| !it.ports().is_disjoint(&ports));
        (kept, by_port.or(self.definitions.first()))
    }

    /// Returns the etcd that `--unit` or `--data-dir` names, if they name one of this host.
    fn named(&self, units: &[String], data_dir: Option<&str>) -> Option<Choice<'_>> {
        let is_given = |name: &str| units.iter().any(|unit| with_ending(unit) == name);
        let has_data = |process: Option<&Process>, definition: Option<&Definition>| {
            let place = data_dir.and_then(|_| self.data_place_of(process, definition));
            place.zip(data_dir).is_some_and(|(place, dir)| place.is_called(dir))
        };
        let of_process = |process| (Some(process), None);
        let of_definition = |definition| (self.process_of(definition), Some(definition));
        let in_unit = self.reachable().find(|it| it.unit.as_deref().is_some_and(is_given));
        in_unit
            .map(of_process)
            .or_else(|| self.definitions.iter().find(|it| is_given(&it.name)).map(of_definition))
            .or_else(|| self.reachable().find(|it| has_data(Some(it), None)).map(of_process))
            .or_else(|| {
                self.definitions.iter().find(|it| has_data(None, Some(it))).map(of_definition)
            })
    }

    /// Returns the etcd of the main unit or manifest, even if it is stopped. A unit that is not
    /// enabled may never have been used, so it yields to any process but that for events.
    fn main(&self) -> Choice<'_> {
        let is_for_events =
            |process: &Process| self.definition_of(process).is_some_and(Definition::is_for_events);
        let is_k3s = self.reachable().any(|it| it.is_embedded) && self.has_embedded_etcd();
        if let Some(main) = self.main_definition().filter(|_| !is_k3s) {
            let process = self.process_of(main);
            if process.is_some() || main.is_enabled || self.reachable().all(is_for_events) {
                return (process, Some(main));
            }
        }
        let usual = self.reachable().find(|it| self.ports_of(it).contains(DEFAULT_PORT));
        (usual.or_else(|| self.reachable().next()), self.definitions.first())
    }

    /// Returns a process, followed by the other members of its cluster on this host.
    fn with_its_cluster<'s>(&'s self, first: &'s Process) -> Vec<&'s Process> {
        let cluster = first.settings.get("initial-cluster");
        let is_peer = |it: &&Process| {
            it.pid != first.pid
                && cluster.is_some()
                && it.settings.get("initial-cluster") == cluster
        };
        std::iter::once(first).chain(self.reachable().filter(is_peer)).collect()
    }

    fn process_of(&self, definition: &Definition) -> Option<&Process> {
        let in_unit = self.reachable().find(|it| it.unit.as_ref() == Some(&definition.name));
        in_unit.or_else(|| self.reachable().find(|process| self.may_run(definition, process)))
    }

    pub(super) fn definition_of(&self, process: &Process) -> Option<&Definition> {
        self.unit_of(process)
            .or_else(|| self.definitions.iter().find(|it| self.may_run(it, process)))
    }

    fn unit_of(&self, process: &Process) -> Option<&Definition> {
        self.definitions.iter().find(|it| process.unit.as_ref() == Some(&it.name))
    }

    /// Returns the client ports of a process. Only root can read another user's environment, so
    /// its unit's files may have to tell.
    fn ports_of(&self, process: &Process) -> BTreeSet<String> {
        let own = client_ports(|name| process.settings.get(name).cloned());
        self.unit_of(process).filter(|_| own.is_empty()).map_or(own, Definition::ports)
    }

    /// Whether a process may be the etcd of a definition, or have taken its place on its port.
    fn may_run(&self, definition: &Definition, process: &Process) -> bool {
        let (defined, used) = (definition.ports(), self.ports_of(process));
        match self.unit_of(process) {
            Some(unit) if unit.name == definition.name => true,
            _ if process.is_embedded => false,
            _ if !defined.is_empty() && !used.is_empty() => !defined.is_disjoint(&used),
            unit => unit.is_none(),
        }
    }
}

/// The chosen process, and the definition to use if there is none.
type Choice<'s> = (Option<&'s Process>, Option<&'s Definition>);
