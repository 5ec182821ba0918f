//! Finishes gathering: resolves member identities once all texts are read, and assigns the recorded
//! facts to members.

use super::{
    FactsBuilder, MemberFact,
    newest::{keep_newest, keep_newest_lists},
    zones,
};
use crate::{
    facts::{
        AlarmSeen, BareHash, ClientError, ClientWarning, Facts, HealthAnswer, KeyspaceHash, Member,
        MemberLog, MemberSetup, api_server,
        excerpts::drop_excerpts,
        finalize::{
            add_logged_health, disambiguate_by_port, drop_answers_before_exit,
            drop_answers_before_halt, drop_answers_without_certs, drop_copies, drop_mere_reads,
            drop_shared, drop_tls_mismatches, link_container_runs, link_possible_matches, measured,
            note_membership, place_file_systems, set_log_ends,
        },
        members::{copied_data::separate_clones, identity::Identity},
        quoted,
    },
    sort::StableSort,
};

impl FactsBuilder {
    pub(super) fn close(mut self) -> Facts {
        self.enter_stored_metrics();
        let histories = self.find_members_of_histories();
        let dropped = self.registry.dropped();
        let (identities, place) = std::mem::take(&mut self.registry).close();
        self.note_times(None);
        self.requests.keep_since(self.times.began.last().copied());
        self.enter_failed_requests(&place);
        let rounds = self.times.began.clone();
        self.keep_present(&place);
        let Self {
            mut facts,
            mut listed,
            endpoints_asked,
            logs,
            samples,
            health,
            statuses,
            alarms,
            errors,
            hashes,
            bare_hashes,
            warnings,
            about,
            flags,
            setups,
            places,
            api_server_files,
            readings,
            timings,
            signs,
            questions,
            requests,
            quoted: prose,
            guessed_hosts,
            ..
        } = self;
        facts.dropped += dropped;
        facts.platform = signs.close();
        facts.members = identities.into_iter().map(member).collect();
        disambiguate_by_port(&mut facts.members);
        requests.close(&mut facts, &place);
        facts.listed = listed.iter().take(2).any(|list| !list.is_empty());
        let mut about: Vec<_> =
            about.into_iter().map(|(member, fact)| (place(member), fact)).collect();
        keep_newest_lists(&mut listed[0], &mut about, &questions);
        note_membership(&mut facts, listed, &endpoints_asked, &place);
        facts.health = health
            .into_iter()
            .map(|(member, answer, host)| HealthAnswer {
                member: place(member),
                asked_by: host.and_then(|host| facts.member_on(&host)),
                ..answer
            })
            .collect();
        facts.statuses =
            statuses.into_iter().map(|(member, status)| (place(member), status)).collect();
        let zones = zones::of_hosts(&facts.tool_outputs);
        super::patroni::close(&mut facts.patroni, &zones);
        histories.close(&mut facts, &place);
        facts.logs = logs
            .into_iter()
            .map(|(member, writer, mut log)| {
                zones::assign_zone(&mut log, &writer, &zones);
                (member, writer, log)
            })
            .map(|(member, writer, log)| MemberLog {
                member: member.map(&place),
                writer,
                log,
                until: None,
                is_prose: false,
                copy_of: None,
            })
            .collect();
        facts.alarms = alarms
            .into_iter()
            .map(|(member, alarm)| AlarmSeen { member: member.map(&place), ..alarm })
            .collect();
        facts.errors = errors
            .into_iter()
            .map(|(host, error)| ClientError {
                host: host.and_then(|host| facts.member_on(&host)),
                ..error
            })
            .collect();
        facts.hashes = hashes
            .into_iter()
            .map(|(member, hash)| KeyspaceHash { member: place(member), ..hash })
            .collect();
        facts.bare_hashes = bare_hashes
            .into_iter()
            .map(|(member, hash)| BareHash { member: place(member), ..hash })
            .collect();
        facts.warnings = warnings
            .into_iter()
            .map(|(asked, warning)| ClientWarning { asked: asked.map(&place), ..warning })
            .collect();
        let measured = measured(samples, &place);
        drop_shared(&mut facts);
        keep_newest(&mut facts, &mut about, &questions, &measured);
        for (member, fact) in about {
            if let Some(member) = facts.members.get_mut(member) {
                enter_about(member, fact);
            }
        }
        drop_answers_before_halt(&mut facts);
        drop_mere_reads(&mut facts);
        facts.set_misdirected_apart();
        drop_tls_mismatches(&mut facts);
        drop_answers_without_certs(&mut facts);
        super::guessed_hosts::yield_to_stated(&mut facts, &guessed_hosts);
        drop_copies(&mut facts.logs);
        drop_excerpts(&mut facts.logs);
        separate_clones(&mut facts);
        super::log_writers::correct_writers(&mut facts);
        link_container_runs(&mut facts.logs);
        set_log_ends(&mut facts.logs);
        add_logged_health(&mut facts);
        place_file_systems(&mut facts);
        drop_answers_before_exit(&mut facts);
        facts.exclude_removed(&rounds);
        facts.flags =
            flags.into_iter().map(|(member, flags)| (member.map(&place), flags)).collect();
        facts.detect_custom_unit();
        facts.setups = MemberSetup::join(
            setups.into_iter().map(|(at, setup)| MemberSetup { member: at.map(&place), ..setup }),
        );
        facts.exclude_colocated();
        facts.api_servers = api_server::from_files(api_server_files);
        facts.machines = readings.machines();
        facts.timings = timings.close(&facts, &place);
        quoted::admit(&mut facts, prose);
        facts.not_understood.stable_sort();
        facts.measured = measured;
        super::instances::close(&mut facts);
        super::places::close(&mut facts, places);
        link_possible_matches(&mut facts.members);
        super::stored_members::assign_data_dirs(&mut facts);
        facts
    }
}

fn member(identity: Identity) -> Member {
    Member {
        key: identity.key(),
        name: identity.name,
        id: identity.ids.first().copied(),
        host: identity.host,
        endpoints: identity.endpoints.into_iter().collect(),
        peers: identity.peers.into_iter().collect(),
        ..Member::default()
    }
}

fn enter_about(member: &mut Member, about: MemberFact) {
    match about {
        MemberFact::Started(known) => drop(member.started.get_or_insert(known)),
        MemberFact::Learner(known) => drop(member.learner.get_or_insert(known)),
        MemberFact::Leader(known) => {
            // Members queried in turn can name different leaders. Mark any member that was reported
            // as leader once.
            if member.leader.as_ref().is_none_or(|old| known.value && !old.value) {
                member.leader = Some(known);
            }
        }
        MemberFact::Version(version) => drop(member.version.get_or_insert(version)),
        MemberFact::Runs(quote) => drop(member.runs.get_or_insert(quote)),
        MemberFact::Halted(quote) => drop(member.halted.get_or_insert(quote)),
        MemberFact::NotRunning(quote) => drop(member.not_running.get_or_insert(quote)),
    }
}
