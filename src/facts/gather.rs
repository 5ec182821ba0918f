//! Combines the extracts of all texts into facts about the cluster. The result does not depend on
//! the input order.

pub(super) mod answers;
mod close;
mod guessed_hosts;
mod host_names;
mod host_owner;
mod hosts;
mod instances;
mod log_writers;
mod logged_members;
mod manifests;
mod moments;
mod newest;
mod no_etcd;
mod node_folders;
mod observations;
mod order;
mod other_clusters;
mod other_token;
mod patroni;
mod places;
mod present;
mod questions;
mod requests;
mod second_etcd;
mod series;
mod stored_members;
mod stored_metrics;
pub(super) mod zones;

use std::collections::{BTreeMap, BTreeSet};

use hosts::KnownNames;
use order::put_in_order;
use other_clusters::ListedMembers;
use present::QueryTimes;
use questions::Questions;
use requests::Requests;

use super::{
    AlarmSeen, BareHash, ClientError, ClientWarning, Facts, HealthAnswer, KeyspaceHash, Known,
    Member, MemberList, MemberSetup, OptionSource, Port, TypedCommand,
    host::{
        machine::Readings,
        platform::{BestHint, HintSource, has_etcd_log, is_client_message},
    },
    members::{
        copied_data::peers_expect_other_id,
        identity::{Claim, MemberRef, Registry},
    },
    raft::timing::Timings,
    requests::{
        pipe_filter::may_hide_output,
        wrong_endpoints::{wrong_ports, wrong_urls},
    },
    times::collection_rounds,
};
use crate::{
    bundle::{Quote, STDERR},
    catalog::messages::Class,
    parse::{
        commands,
        config::cmdline::EtcdFlags,
        etcdctl::{Answer, Status, hex_id},
        extract::{Extract, Passage},
        http::Body,
        log::When,
        logbook::{Log, Writer, is_etcd},
        metrics::{Exposition, Instance, Metric},
    },
    text::Untrusted,
};

/// Builds [`Facts`] from the extracts of all texts.
#[derive(Default)]
pub struct FactsBuilder {
    registry: Registry,
    facts: Facts,
    /// Members by the evidence that names them, the strongest first: member lists, health checks of
    /// all members, a member's log, `--initial-cluster`.
    listed: [Vec<(MemberRef, Quote)>; 4],
    /// The queried endpoints, and whether `--cluster` took them from the member list.
    endpoints_asked: Vec<(MemberRef, Quote, bool)>,
    logs: Vec<(Option<MemberRef>, Writer, Log)>,
    /// The messages quoted in prose, one log per text.
    quoted: Vec<Log>,
    samples: Vec<(Option<MemberRef>, Option<When>, Exposition)>,
    /// The first and last values of members in a time series database.
    stored_samples: Vec<(MemberRef, When, Exposition)>,
    /// Health answers with the querying host, which a later text may link to a member.
    health: Vec<(MemberRef, HealthAnswer, Option<Untrusted>)>,
    statuses: Vec<(MemberRef, Known<Status>)>,
    alarms: Vec<(Option<MemberRef>, AlarmSeen)>,
    errors: Vec<(Option<Untrusted>, ClientError)>,
    hashes: Vec<(MemberRef, KeyspaceHash)>,
    bare_hashes: Vec<(MemberRef, BareHash)>,
    warnings: Vec<(Option<MemberRef>, ClientWarning)>,
    about: Vec<(MemberRef, MemberFact)>,
    /// The names of members, which pods may share.
    called: KnownNames,
    /// The hosts that only a heading, a container's name or a path suggests.
    guessed_hosts: BTreeSet<Untrusted>,
    /// The members named in member lists.
    members: ListedMembers,
    /// Members whose container is down or in a restart loop.
    ended_pods: Vec<(MemberRef, ())>,
    /// The cluster configuration of each member.
    setups: Vec<(Option<MemberRef>, MemberSetup)>,
    /// Command lines of etcd.
    flags: Vec<(Option<MemberRef>, Known<EtcdFlags>)>,
    times: QueryTimes,
    questions: Questions,
    requests: Requests,
    /// Peer ids from logs, with the addresses that could not be dialled. They are entered last, so
    /// that a member's own log takes precedence.
    peers: BTreeSet<(u64, Option<Untrusted>)>,
    /// Hosts where etcd is not running, with the evidence and its time.
    without_etcd: Vec<(Untrusted, Quote, Option<When>)>,
    /// The hosts on which `ps -p` no longer found a process. A new one may have replaced it.
    ended_processes: Vec<(Untrusted, Quote, Option<When>)>,
    /// The place of the data on each host.
    places: Vec<places::HostPlace>,
    api_server_files: Vec<super::api_server::Collected>,
    histories: series::Histories,
    readings: Readings,
    timings: Timings,
    signs: BestHint,
    /// Commands of a table, by folder and file name.
    table: BTreeMap<(String, String), commands::Row>,
    /// Host files listed in a manifest. They count as recognized even if no rule reads them.
    known: BTreeSet<String>,
}

/// Extracts the address in `dial tcp 10.0.0.2:2380: connect: …` as a URL.
fn dialled(error: &Untrusted) -> Option<Untrusted> {
    let (_, behind) = error.raw().split_once("dial tcp ")?;
    let address = behind.split_once(": ").map(|(address, _)| address)?;
    (!address.contains("->") && !address.contains(' ')).then(|| format!("http://{address}").into())
}

/// A fact about one member, applied once member identities are resolved.
enum MemberFact {
    Started(Known<bool>),
    Learner(Known<bool>),
    Leader(Known<bool>),
    Version(Untrusted),
    Runs(Quote),
    Halted(Quote),
    NotRunning(Quote),
}

/// The host, command and time that a passage came from.
#[derive(Clone, Default)]
struct PassageContext {
    host: Option<Untrusted>,
    command: Option<Untrusted>,
    exit_code: Option<i64>,
    started: Option<When>,
    took: Option<std::time::Duration>,
    /// The port that was asked, if this is a collection's request to the URL of a member.
    port: Option<Port>,
    /// The loopback address and id of the local member, if the host is unknown.
    local_member: Option<(Untrusted, u64)>,
}

impl PassageContext {
    fn command_contains(&self, words: &str) -> bool {
        self.command.as_ref().is_some_and(|command| command.raw().contains(words))
    }

    /// Whether the command queried all members of the member list and its output is unfiltered.
    fn is_of_cluster(&self) -> bool {
        self.command_contains("--cluster") && !self.is_filtered()
    }

    /// Returns the `--rev` of a `hashkv` command. Up to 3.5 the answer does not include it.
    fn hashes_at(&self) -> Option<i64> {
        let (_, question) = self.command.as_ref()?.raw().split_once("hashkv")?;
        let (_, revision) = question.split_once("--rev")?;
        let digits =
            revision.trim_start_matches(['=', ' ']).split(|c: char| !c.is_ascii_digit()).next()?;
        digits.parse().ok().filter(|revision| *revision > 0)
    }

    /// Whether a pipe or redirection may have hidden part of the output.
    fn is_filtered(&self) -> bool {
        self.command.as_ref().is_some_and(|command| may_hide_output(command.raw()))
    }
}

impl FactsBuilder {
    /// Builds the facts from each text's path, node and extract. If texts disagree the first one
    /// wins, so they are sorted by content rather than by folder: see [`put_in_order`].
    pub fn gather(texts: Vec<(String, Option<String>, Box<Extract>)>) -> Facts {
        Self::gather_knowing(texts, &[])
    }

    /// Like [`Self::gather`], with the names and addresses of members from other evidence.
    pub fn gather_knowing(
        mut texts: Vec<(String, Option<String>, Box<Extract>)>,
        known: &[Member],
    ) -> Facts {
        for (_, node, extract) in texts.iter_mut().filter(|(_, node, _)| node.is_none()) {
            *node = hosts::minikube_node(extract).map(|node| node.raw().to_owned());
        }
        put_in_order(&mut texts);
        let mut all = Self::default();
        no_etcd::drop_guesses(&mut texts, &mut all.facts);
        second_etcd::set_aside(&mut texts, &mut all.facts);
        host_names::replace_addresses(&mut texts);
        all.enter_places(&mut texts);
        let instances = instances::describe(&texts);
        all.times.began = collection_rounds(&texts).iter().skip(1).map(|time| time.began).collect();
        all.facts.wrong_ports = wrong_ports(&texts);
        all.facts.wrong_urls = wrong_urls(&texts);
        all.facts.connection.ignore_ports(all.facts.wrong_ports.iter().map(|wrong| wrong.asked));
        let mut listed: BTreeMap<&Untrusted, BTreeSet<(u64, Option<&Untrusted>)>> = BTreeMap::new();
        for (path, node, extract) in &texts {
            all.called.take_in(extract, node.as_deref());
            all.members.take_in(node.as_deref(), extract);
            all.requests.take_in(path, extract);
            all.enter_table(path, &extract.commands);
            if let Some(planned) = &extract.planned {
                all.enter_plan(path, planned);
            }
            for quoted in extract.passages.iter().flat_map(|passage| &passage.answers) {
                if let Answer::Member { id, name, client_urls, peer_urls, .. } = &quoted.value {
                    for url in client_urls.iter().chain(peer_urls) {
                        listed.entry(url).or_default().insert((*id, name.as_ref()));
                    }
                }
            }
            all.registry.allow_local(&logged_members::identifying_loopback_urls(extract));
        }
        // A URL that several members advertise, such as `localhost` from a copied example,
        // identifies none of them.
        all.registry.allow_local(
            listed.iter().filter(|(_, members)| members.len() == 1).map(|(url, _)| *url),
        );
        for (path, node, extract) in texts {
            all.enter(&path, node.as_deref(), *extract);
        }
        all.join_other_clusters();
        for (id, dialled) in std::mem::take(&mut all.peers) {
            all.registry.claim(Claim {
                id: Some(id),
                peers: dialled.into_iter().collect(),
                ..Claim::default()
            });
        }
        // These come last, so that a member keeps the id of these texts if it got another one.
        for Member { name, id, host, endpoints, peers, .. } in known.iter().cloned() {
            all.registry.claim(Claim { name, id, host, endpoints, peers, listed: false });
        }
        all.join_ended_pod();
        all.join_hosts();
        all.enter_logged_members();
        all.enter_stored_members();
        all.enter_published_flags();
        all.enter_instances(instances);
        all.enter_hosts_without_etcd();
        all.close()
    }

    fn enter(&mut self, path: &str, node: Option<&str>, mut extract: Extract) {
        extract.logbook.reclaim_activities();
        self.guessed_hosts.append(&mut extract.guessed_hosts);
        self.facts.entries += 1;
        self.facts.lines += extract.lines;
        self.facts.dropped += extract.dropped + extract.logbook.dropped;
        self.facts.understood += extract.understood;
        self.facts.unread_records.extend(extract.unread_records.clone());
        let is_known = self.known.contains(path) || path.ends_with(STDERR);
        if extract.lines > 0 && extract.understood == 0 && !is_known {
            // Use the cited path: for a file in an archive, the path that identifies its node does
            // not locate it.
            let shown = extract.missed.first().map_or(path, |quote| quote.citation().path());
            self.facts.not_understood.push(shown.to_owned());
        }
        if let Some(mark) = extract.logbook.logs().find_map(|(_, log)| log.first.as_ref()) {
            let source =
                if has_etcd_log(&extract) { HintSource::Path } else { HintSource::OtherProgram };
            self.signs.take(source, path, &mark.quote);
        }
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        let row = self.table.get(&(folder.to_owned(), name.to_owned())).cloned();
        let row_setting = PassageContext {
            host: node.map(Untrusted::from),
            command: row.as_ref().map(|row| row.command.clone()),
            exit_code: row.as_ref().and_then(|row| row.exit_code),
            started: row.as_ref().and_then(|row| row.started.as_ref()).map(|(at, _)| *at),
            took: row.as_ref().and_then(|row| row.took),
            port: row.as_ref().and_then(|row| self.requests.port_of(folder, name, &row.command)),
            local_member: None,
        };
        // The collector's own requests are not those of a client.
        if !path.ends_with(STDERR) && !row_setting.command_contains("etcdctl") {
            for mut event in extract.logbook.take_events() {
                event.writer.default_to_node(node);
                self.facts.events.push(event);
            }
        }
        let first_line = extract.logbook.logs().find_map(|(_, log)| log.first.as_ref());
        let cited = first_line.map(|mark| mark.quote.citation().path().to_owned());
        self.facts.log_read_at.extend(cited.zip(row_setting.started));
        if let Some(row) = row.filter(|row| {
            row.exit_code == Some(0)
                && row.command.raw().contains("alarm list")
                && extract.lines == 0
        }) {
            self.facts.no_alarms.get_or_insert(row.quote);
        }
        if let Some(figures) = &extract.figures {
            let Facts { files, last_backups, named_backups, .. } = &mut self.facts;
            let list = if figures.backup_times.is_some() { last_backups } else { files };
            list.push(super::DataFile::new(figures, node).named_by(named_backups));
        }
        if let Some((log, host)) = extract.kubelet.as_ref().zip(node) {
            self.facts.kubelet_logs.entry(host.into()).or_default().join(log, row_setting.started);
        }
        if let Some((host, at)) = node.zip(row_setting.started)
            && extract.application_errors.all().next().is_some()
        {
            self.facts
                .application_errors
                .insert(host.into(), (at, std::mem::take(&mut extract.application_errors)));
        }
        patroni::enter(&mut self.facts.patroni, &extract.patroni, node, row_setting.started);
        self.api_server_files.extend(
            extract.api_server.map(|file| {
                (node.map(Untrusted::from), row_setting.started, name.to_owned(), *file)
            }),
        );
        if let Some(history) = extract.history {
            self.facts.dropped += u64::from(history.is_incomplete());
            self.histories.add(node, *history);
        }
        self.facts.logged_writes.join(&extract.logged_writes);
        // A log pasted next to etcdctl answers belongs to the same cluster.
        let is_log_alone = extract.passages.iter().all(|passage| passage.answers.is_empty());
        // Events describe the past, not the current state.
        let is_history = name.starts_with("events");
        for mut passage in extract.passages {
            passage.http.retain(|body| {
                !is_history || !matches!(body.value, Body::UnavailableMember { .. })
            });
            let mut setting = row_setting.clone();
            if passage.host.is_some() {
                setting.host.clone_from(&passage.host);
            }
            if passage.typed.is_some() {
                setting.command.clone_from(&passage.typed);
            }
            setting.local_member =
                logged_members::local_member(&passage.answers).filter(|_| setting.host.is_none());
            self.enter_passage(passage, &setting);
        }
        self.quoted.extend(extract.prose.quoted().cloned());
        let logs: Vec<_> = extract.logbook.into_logs().collect();
        let mut of_etcd = logs.iter().filter(|(writer, _)| is_etcd(writer)).peekable();
        let is_strange = is_log_alone
            && of_etcd.peek().is_some()
            && of_etcd.all(|(_, log)| self.members.is_foreign(node, log));
        for (mut writer, log) in logs {
            if let Some(first) = log.first.as_ref().filter(|_| is_strange && is_etcd(&writer)) {
                // The foreign log still shows how etcd is run on this host.
                self.signs.take(HintSource::Log, first.quote.excerpt().raw(), &first.quote);
                self.facts
                    .foreign_logs
                    .insert(path.to_owned(), first.quote.citation().path().to_owned());
                continue;
            }
            writer.default_to_node(node);
            self.enter_log(writer, log);
        }
    }

    fn enter_log(&mut self, writer: Writer, log: Log) {
        let mut member = None;
        if is_etcd(&writer) && log.understood > 0 {
            let one = |set: &std::collections::BTreeSet<Untrusted>| {
                if set.len() == 1 { set.first().cloned() } else { None }
            };
            // Several members can write to one text without marking their lines.
            let is_of_many = log.ids.len() > 1 && log.peer_urls.len() > 1;
            // Only claim the host for a log that is identifiably etcd's, by program name or
            // content.
            let claim = Claim {
                name: one(&log.names),
                // If peers address the writer by another id, it may run on copied data, and the
                // logged id is the original's.
                id: one(&log.ids)
                    .filter(|id| !peers_expect_other_id(&log, id))
                    .and_then(|id| hex_id(id.raw())),
                host: writer.host.clone(),
                peers: log.peer_urls.iter().filter(|_| !is_of_many).cloned().collect(),
                ..Claim::default()
            };
            member = self.registry.claim(claim);
            if let (Some(member), Some(version)) = (member, &log.start.version) {
                self.about.push((member, MemberFact::Version(version.clone())));
            }
            if let Some((cluster, quote)) = &log.start.initial_cluster {
                let pairs = cluster.raw().split(',').filter_map(|pair| pair.split_once('='));
                let pairs: Vec<_> = pairs
                    .map(|(name, url)| (Untrusted::from(name), Untrusted::from(url)))
                    .collect();
                let known = self.listed[3].len();
                self.enter_initial_cluster(&pairs, quote);
                // The only member of the initial cluster is the writer, even with the placeholder
                // name `default`.
                let is_alone = pairs.len() == 1 && self.listed[3].len() == known;
                self.listed[3]
                    .extend(member.filter(|_| is_alone).map(|member| (member, quote.clone())));
            }
        }
        for sighting in log.sightings() {
            let is_own = is_etcd(&writer) && !is_client_message(sighting);
            let source = if is_own { HintSource::Log } else { HintSource::OtherProgram };
            self.signs.take(source, sighting.first.quote.excerpt().raw(), &sighting.first.quote);
            if let Some(id) = sighting.peer_id() {
                // The address that could not be dialled belongs to the peer.
                let dialled = sighting
                    .error
                    .as_ref()
                    .filter(|_| sighting.message.class == Class::PeerDown)
                    .and_then(dialled);
                self.peers
                    .insert((id, dialled.filter(|url| self.registry.identifies_member(url.raw()))));
            }
        }
        self.enter_setup(member, writer.host.clone(), true, log.start.setup.clone());
        self.logs.push((member, writer, log));
    }

    fn enter_passage(&mut self, mut passage: Passage, setting: &PassageContext) {
        self.questions.note(&passage, setting);
        if let (Some(quote), Some(command)) = (passage.command.clone(), passage.typed.clone()) {
            let host = setting.host.clone();
            self.facts.connection.take_command(&command, OptionSource::Tried);
            if !passage.answers.is_empty() {
                self.facts.connection.take_program(&command);
            }
            self.signs.take(HintSource::Command, command.raw(), &quote);
            self.facts.typed_commands.push(TypedCommand {
                command,
                host,
                output_lines: passage.output_lines,
                quote,
            });
        }
        let is_about_alarms =
            setting.command_contains("alarm list") || setting.command_contains("alarm disarm");
        if is_about_alarms
            && passage.output_lines == 0
            && passage.is_closed
            && !setting.is_filtered()
        {
            self.facts.no_alarms = passage.command.clone().or(self.facts.no_alarms.take());
        }
        self.facts.lists.extend(
            MemberList::of(&passage.answers, setting.started).filter(|_| !setting.is_filtered()),
        );
        let shown_endpoints = answers::shown_endpoints(&passage.answers);
        if setting.port != Some(Port::Peer) || !self.requests.has_agreed_list {
            self.enter_answers(passage.answers, setting);
        }
        self.enter_unshown(&shown_endpoints, setting);
        for body in passage.http {
            self.enter_body(body, setting);
        }
        for response in passage.responses {
            self.enter_response(response, setting);
        }
        let shows_no_etcd =
            passage.ps.shows_no_etcd(passage.typed.as_ref()) && !setting.is_filtered();
        self.enter_processes(
            &passage.ps.etcd,
            passage.ps.header.clone().filter(|_| shows_no_etcd),
            setting,
        );
        for quoted_flags in &passage.flags {
            self.enter_flags(quoted_flags, setting);
        }
        // A text that configures several members cannot be attributed to one member's host.
        let own_host = setting.host.clone().filter(|_| passage.setups.len() == 1);
        for setup in passage.setups {
            self.enter_setup(None, own_host.clone(), false, setup);
        }
        self.facts.are_api_servers_down =
            passage.services.api_servers.are_all_crashing().or(self.facts.are_api_servers_down);
        self.enter_services(passage.services.states, setting);
        self.enter_screens(passage.screens, setting);
        passage.listing.taken = setting.started;
        if !passage.listing.is_empty() {
            self.facts.listings.push((setting.host.clone(), passage.listing));
        } else if passage.listing.folder_without_data().is_some() {
            self.facts.bare_listings.push((setting.host.clone(), passage.listing));
        }
        self.facts
            .file_systems
            .extend(passage.df.rows.into_iter().map(|row| (setting.host.clone(), row)));
        self.facts
            .pings
            .extend(passage.pings.targets.into_iter().map(|ping| (setting.host.clone(), ping)));
        self.enter_settings(&passage.settings, setting);
        self.readings.push(
            setting.host.clone(),
            setting.started,
            setting.command.clone(),
            passage.kernel,
        );
        self.facts.unread_metrics.extend(passage.metrics.unread().cloned());
        self.facts.client_metrics = self
            .facts
            .client_metrics
            .take()
            .or_else(|| passage.metrics.apiserver_sample().cloned());
        self.enter_metrics(passage.metrics, passage.instance.as_ref(), passage.measured, setting);
        self.note_times(setting.started);
    }

    fn enter_metrics(
        &mut self,
        metrics: Exposition,
        instance: Option<&Instance>,
        taken: Option<When>,
        setting: &PassageContext,
    ) {
        self.facts.torn_metrics.0 += metrics.repaired();
        self.facts.torn_metrics.1 += metrics.broken_count();
        self.facts.dropped += metrics.dropped();
        if metrics.is_empty() || setting.exit_code.is_some_and(|code| code != 0) {
            return;
        }
        let id = metrics.label(Metric::ServerId, "server_id").and_then(|(id, _)| hex_id(id.raw()));
        let member = match instance {
            Some(instance) => self.member_of_instance(instance, setting, id),
            None => self.queried_member(setting, id),
        };
        if let Some(member) = member {
            if let Some(quote) = metrics.first_quote() {
                self.enter_request(None, &quote, setting);
                self.about.push((member, MemberFact::Runs(quote)));
            }
            if let Some((version, _)) = metrics.label(Metric::ServerVersion, "server_version") {
                self.about.push((member, MemberFact::Version(version.clone())));
            }
            if let Some(taken) = taken.filter(|_| instance.is_some()) {
                return self.stored_samples.push((member, taken, metrics));
            }
            self.enter_role(member, &metrics);
        }
        self.samples.push((member, taken.or(setting.started), metrics));
    }
}
