//! Finishes gathering: resolves member identities once all texts are read, and assigns the recorded facts to members.

use super::{About, Gathering, zones};
use crate::facts::{
    AlarmSeen, BareHash, ClientError, ClientWarning, Facts, HashOf, HealthAnswer, Member, MemberLog, MemberSetup,
    excerpts::drop_excerpts,
    finalize::{
        add_own_answers, drop_bare, drop_before_end, drop_copies, drop_last_words, drop_mere_reads, drop_misasked, drop_shared,
        keep_latest, measured, note_maybe, note_membership, note_reach, part_by_ports, place_file_systems,
    },
    members::{copied_data::part_clones, identity::Identity},
    quoted,
};

impl Gathering {
    pub(super) fn close(mut self) -> Facts {
        let dropped = self.registry.dropped();
        let (identities, place) = std::mem::take(&mut self.registry).close();
        self.note_times(None);
        self.keep_present(&place);
        let Self {
            mut facts,
            listed,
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
            readings,
            timings,
            signs,
            quoted: prose,
            ..
        } = self;
        facts.dropped += dropped;
        facts.platform = signs.close();
        facts.members = identities.into_iter().map(member).collect();
        part_by_ports(&mut facts.members);
        facts.listed = listed.iter().take(2).any(|list| !list.is_empty());
        note_membership(&mut facts, listed, &endpoints_asked, &place);
        for (member, fact) in about {
            if let Some(member) = facts.members.get_mut(place(member)) {
                enter_about(member, fact);
            }
        }
        facts.health = health
            .into_iter()
            .map(|(member, answer, host)| HealthAnswer {
                member: place(member),
                asked_by: host.and_then(|host| facts.member_on(&host)),
                ..answer
            })
            .collect();
        drop_shared(&mut facts);
        drop_last_words(&mut facts);
        facts.outdated = keep_latest(&mut facts.health);
        drop_mere_reads(&mut facts);
        facts.statuses = statuses.into_iter().map(|(member, status)| (place(member), status)).collect();
        facts.alarms = alarms.into_iter().map(|(member, alarm)| AlarmSeen { member: member.map(&place), ..alarm }).collect();
        facts.errors = errors
            .into_iter()
            .map(|(host, error)| ClientError { host: host.and_then(|host| facts.member_on(&host)), ..error })
            .collect();
        let zones = zones::of_hosts(&facts.screens);
        facts.logs = logs
            .into_iter()
            .map(|(member, writer, mut log)| {
                zones::place(&mut log, &writer, &zones);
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
        facts.hashes = hashes.into_iter().map(|(member, hash)| HashOf { member: place(member), ..hash }).collect();
        facts.bare_hashes = bare_hashes.into_iter().map(|(member, hash)| BareHash { member: place(member), ..hash }).collect();
        facts.warnings =
            warnings.into_iter().map(|(asked, warning)| ClientWarning { asked: asked.map(&place), ..warning }).collect();
        drop_misasked(&mut facts);
        drop_bare(&mut facts);
        drop_copies(&mut facts.logs);
        drop_excerpts(&mut facts.logs);
        part_clones(&mut facts);
        note_reach(&mut facts.logs);
        add_own_answers(&mut facts);
        place_file_systems(&mut facts);
        drop_before_end(&mut facts);
        facts.flags = flags.into_iter().map(|(member, flags)| (member.map(&place), flags)).collect();
        facts.leave_package();
        facts.setups = MemberSetup::join(setups.into_iter().map(|(at, setup)| MemberSetup { member: at.map(&place), ..setup }));
        facts.part_neighbours();
        facts.machines = readings.machines();
        facts.timings = timings.close(&facts, &place);
        quoted::admit(&mut facts, prose);
        facts.not_understood.sort();
        facts.measured = measured(samples, &place);
        note_maybe(&mut facts.members);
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

fn enter_about(member: &mut Member, about: About) {
    match about {
        About::Started(known) => drop(member.started.get_or_insert(known)),
        About::Learner(known) => drop(member.learner.get_or_insert(known)),
        About::Leader(known) => {
            // Members queried in turn can name different leaders. Mark any member that was reported as leader once.
            if member.leader.as_ref().is_none_or(|old| known.value && !old.value) {
                member.leader = Some(known);
            }
        }
        About::Version(version) => drop(member.version.get_or_insert(version)),
        About::Runs(quote) => drop(member.runs.get_or_insert(quote)),
        About::Halted(quote) => drop(member.halted.get_or_insert(quote)),
        About::StandsStill(quote) => drop(member.stands_still.get_or_insert(quote)),
    }
}
