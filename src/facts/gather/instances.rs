//! Finds the evidence of each instance, and ties the instance to its member.

use std::{cmp::Reverse, collections::BTreeMap, time::Duration};

use super::{
    FactsBuilder,
    node_folders::{self, NodeFolder},
};
use crate::{
    facts::{
        Facts, Health, Known, MemberIndex, MemberSetup,
        host::platform::HintSource,
        instance::{Instance, InstanceEvidence, Role, Settings, Supervisor, Syntax},
        members::identity::Claim,
        times::Text,
    },
    parse::{
        config::setup::Setup,
        etcdctl::Quoted,
        host::{
            instance::{Field, InstanceFile},
            systemctl::Systemctl,
        },
        log::When,
        metrics::Metric,
    },
    sort::StableSort,
    text::Untrusted,
};

/// The maximum number of instances. etcd recommends at most seven members.
const MAX_INSTANCES: usize = 32;

/// Describes the instances in all texts: those of collections, the newest first, then pasted ones.
pub(super) fn describe(texts: &[Text]) -> Vec<Instance> {
    let mut folders = node_folders::all(texts);
    folders.stable_sort_by_cached_key(|folder| {
        let started = folder.row("host/").and_then(|(row, _)| row.started.as_deref());
        Reverse(started.and_then(When::read).map(|when| when.sort_key()))
    });
    let mut pasted: BTreeMap<Option<Untrusted>, InstanceEvidence<'_>> = BTreeMap::new();
    for (path, node, extract) in texts {
        if node.is_some() && node_folders::split(path).is_some() {
            continue;
        }
        for passage in extract.passages.iter().filter(|passage| !passage.systemctl.is_empty()) {
            let host = passage.host.clone().or_else(|| node.as_deref().map(Untrusted::from));
            let new = InstanceEvidence { host: host.clone(), ..InstanceEvidence::default() };
            add_output(pasted.entry(host).or_insert(new), &passage.systemctl);
        }
    }
    let all = folders.iter().map(collected).chain(pasted.into_values());
    all.filter_map(|evidence| evidence.describe()).take(MAX_INSTANCES).collect()
}

fn add_output<'t>(evidence: &mut InstanceEvidence<'t>, output: &'t Systemctl) {
    evidence.statuses.extend(&output.units.blocks);
    if !output.definition.files.is_empty() && evidence.definition.is_none_or(|it| it.is_pasted) {
        evidence.definition = Some(&output.definition);
    }
}

fn collected<'t>(folder: &NodeFolder<'t>) -> InstanceEvidence<'t> {
    let mut evidence = InstanceEvidence { host: Some(folder.node.into()), ..Default::default() };
    for extract in folder.texts.values().copied() {
        match extract.instance.as_deref() {
            Some(InstanceFile::Definition(files)) => evidence.definition = Some(files),
            Some(InstanceFile::Units(units)) => evidence.shown.extend(&units.blocks),
            Some(InstanceFile::Container(fields)) => evidence.containers.extend(&fields.blocks),
            Some(InstanceFile::Mounts(table)) => {
                evidence.mounted.extend(table.blocks.iter().flatten())
            }
            Some(InstanceFile::Cgroup(lines)) => {
                evidence.cgroup.extend(lines.blocks.iter().flatten())
            }
            _ => extract.passages.iter().for_each(|it| add_output(&mut evidence, &it.systemctl)),
        }
    }
    // A command without flags is recognised only in the list of processes.
    let own = folder.passages("host/etcd-cmdline.txt").find_map(|passage| passage.flags.first());
    let listed: Vec<_> = folder.passages("host/ps.txt").flat_map(|it| &it.ps.etcd).collect();
    let has_own = folder.texts.get("host/etcd-cmdline.txt").is_some_and(|text| text.lines > 0);
    let has_other = folder.description().is_some_and(|it| it.get(Field::OtherProcess).is_some());
    let bare = listed.iter().find(|process| has_own && process.value.all.is_empty());
    let only = listed.first().filter(|_| listed.len() == 1 && !has_other);
    evidence.process = own.or(bare.or(only).copied());
    evidence
}

/// Returns the settings that tell which member an instance is.
fn identifying(instance: &Instance) -> &Settings {
    if instance.running.get("name").is_some() { &instance.running } else { &instance.next_start }
}

impl FactsBuilder {
    /// Ties the host of each instance to a member, if nothing else has. A stopped etcd may have no
    /// log, and then only its files name it.
    pub(super) fn enter_instances(&mut self, instances: Vec<Instance>) {
        for instance in &instances {
            self.tie_host(instance);
            let settings = instance.running.effective.iter().chain(&instance.next_start.effective);
            for setting in settings {
                let path = setting.place.as_ref().map(|place| &place.path);
                for text in setting.value.iter().chain(path) {
                    self.signs.take(HintSource::Path, text.raw(), &setting.quote);
                }
            }
        }
        self.facts.instances = instances;
    }

    /// The files may be wrong or copied from another host, so they create no member, and a stopped
    /// etcd is never taken for a healthy one.
    fn tie_host(&mut self, instance: &Instance) -> Option<()> {
        let (host, settings) = (instance.host.as_ref()?, identifying(instance));
        let urls = settings.value("initial-advertise-peer-urls")?;
        let member = self.registry.find_without_host(urls.raw(), settings.value("name"))?;
        let is_healthy = self.health.iter().any(|(of, answer, _)| {
            answer.health == Health::Healthy && self.registry.is_same(*of, member)
        });
        let is_tied =
            self.registry.find_host(host).is_some_and(|it| !self.registry.is_bare_host(it));
        if is_tied || is_healthy && instance.running.effective.is_empty() {
            return None;
        }
        let own = self.registry.claim(Claim { host: Some(host.clone()), ..Claim::default() })?;
        self.registry.join(member, own);
        Some(())
    }
}

/// Gives each member its newest instance, and completes its setup from it.
pub(super) fn close(facts: &mut Facts) {
    for mut instance in std::mem::take(&mut facts.instances) {
        instance.member = member_of(facts, &instance);
        let is_same = |other: &Instance| {
            other.member == instance.member
                && (other.member.is_some() || other.host == instance.host)
        };
        if facts.instances.iter().any(is_same) {
            continue;
        }
        if may_config_have_changed(facts, &instance) {
            instance.running.effective.retain(|setting| setting.syntax != Syntax::ConfigKey);
            instance.running.is_complete = false;
        }
        enter_timing(facts, &instance);
        facts.instances.push(instance);
    }
    let filed: Vec<MemberSetup> =
        facts.instances.iter().filter_map(|it| setup(facts, it)).collect();
    if !filed.is_empty() {
        facts.setups =
            MemberSetup::join(std::mem::take(&mut facts.setups).into_iter().chain(filed));
    }
}

/// Records the timers of a running member, whose log may no longer reach back to its start.
fn enter_timing(facts: &mut Facts, instance: &Instance) {
    let [heartbeat, election] = ["heartbeat-interval", "election-timeout"].map(|flag| {
        let setting = instance.running.get(flag).filter(|_| instance.member.is_some())?;
        let value = Duration::from_millis(setting.value.as_ref()?.raw().parse().ok()?);
        Some(Known { value, quote: setting.quote.clone() })
    });
    if instance.is_collected && (heartbeat.is_some() || election.is_some()) {
        let timing = facts.timings.entry(instance.member).or_default();
        timing.heartbeat = heartbeat.or(timing.heartbeat.take());
        timing.election = election.or(timing.election.take());
    }
}

fn member_of(facts: &Facts, instance: &Instance) -> Option<MemberIndex> {
    let name = identifying(instance).value("name");
    let named = facts.members.iter().position(|member| {
        let is_here = instance.host.is_none() || member.host == instance.host;
        is_here && name.is_some() && member.name.as_ref() == name
    });
    named.or_else(|| match &instance.host {
        Some(host) => facts.only_member_on(host),
        // The status of a unit ends with the last lines of its log.
        None => {
            let path = instance.unit.as_ref()?.quote.citation().path();
            let beside = facts.logs.iter().filter(|log| {
                log.log.first.as_ref().is_some_and(|first| first.quote.citation().path() == path)
            });
            let mut writers = beside.filter_map(|log| log.member);
            let first = writers.next()?;
            writers.all(|writer| writer == first).then_some(first)
        }
    })
}

/// Whether the configuration file is not known to be older than the running process.
fn may_config_have_changed(facts: &Facts, instance: &Instance) -> bool {
    let is_generated = matches!(instance.supervisor, Some(Supervisor::K3s | Supervisor::Rke2));
    let by_metrics = || {
        let metrics = facts.measured.iter().find(|it| it.member == instance.member)?;
        Some(metrics.gauge(Metric::ProcessStartTime)? as i64)
    };
    let by_unit = || instance.unit.as_ref()?.time("ExecMainStartTimestamp")?.instant();
    let by_container = instance.container().and_then(|it| Some(it.started.as_ref()?.value));
    let started = by_container.or_else(by_unit).map(|time| time.as_second()).or_else(by_metrics);
    let is_older = instance.files_of(Role::Config).all(|file| {
        file.modified.zip(started).is_some_and(|(changed, started)| changed.as_second() <= started)
    });
    instance.running.get("config-file").is_some() && !is_generated && !is_older
}

/// Returns the cluster configuration that a member runs with, or would start with if it is down.
fn setup(facts: &Facts, instance: &Instance) -> Option<MemberSetup> {
    let is_running = facts.is_running(instance.member?);
    let settings = if is_running { &instance.running } else { &instance.next_start };
    let config = Setup::from_lookup(|flag| {
        let setting = settings.get(flag)?;
        // A setup treats a placeholder as set but unknown.
        let value = setting.value.clone().unwrap_or_else(|| "<unknown>".into());
        Some(Quoted { value, quote: setting.quote.clone() })
    });
    let (member, host) = (instance.member, instance.host.clone());
    (settings.is_complete && !config.0.is_empty()).then_some(MemberSetup {
        member,
        host,
        is_logged: false,
        config,
    })
}
