//! A procedure as `explain` prints it: for the platform and the member that the evidence or the
//! command line names.

use super::{
    Evidence, commands, judge,
    member_choice::{UnknownMember, members_called},
};
use crate::{
    bundle::Source,
    diagnosis::{Diagnosis, Finding, Impact, State, Step},
    facts::{Facts, Known, Member, MemberIndex},
    platform::Platform,
    rules::{
        PageEvidence, Rule, numbered,
        procedures::{Procedure, Subject},
    },
    state::{
        copies::Copies,
        files::{cluster::StoredCluster, recovery::Recovery},
    },
    words::{Values, Words, fill, join_list},
};

/// The choices on the command line. They override the evidence.
#[derive(Clone, Copy, Debug, Default)]
pub struct Choice<'c> {
    /// The name, host or ID of the member that the procedure is for.
    pub member: Option<&'c str>,
    /// The platform on which etcd runs.
    pub platform: Option<&'static Platform>,
}

/// The procedure as Markdown. Without evidence, its commands have placeholders.
///
/// # Errors
/// When the evidence does not have the chosen member.
pub fn procedure(
    procedure: &Procedure,
    evidence: Option<&Evidence>,
    choice: Choice<'_>,
    words: &Words,
) -> Result<String, UnknownMember> {
    let mut facts = evidence.map(|evidence| evidence.facts.clone()).unwrap_or_default();
    if let Some(page) = super::mixed::page(procedure.name, &facts, words) {
        return Ok(page);
    }
    if let Some(platform) = choice.platform {
        facts.platform = Some(Known {
            value: platform,
            quote: Source::new("--platform").line(1, platform.id).quote(),
        });
    }
    let diagnosis = evidence.map(|evidence| judge(evidence, words));
    let members = match choice.member {
        Some(name) => vec![find_member(&facts, name)?],
        None => diagnosis
            .as_ref()
            .map(|diagnosis| default_members(procedure, &facts, diagnosis))
            .unwrap_or_default(),
    };
    // During a restore the API server is stopped, whatever the evidence showed.
    let is_outage = matches!(procedure.name, "restore-backup" | "recover-from-member")
        || diagnosis.as_ref().is_some_and(|diagnosis| diagnosis.verdict.impact == Impact::Outage);
    let plan = procedure.plan(PageEvidence { facts: &facts, members: &members, is_outage }, words);
    // Prefer the report's own steps, which include the rule's measurements.
    let of_report =
        diagnosis.as_ref().filter(|_| choice.member.is_none() && choice.platform.is_none());
    let steps =
        match of_report.map(|diagnosis| findings_with_steps_of(procedure, diagnosis)).as_deref() {
            Some([finding]) => finding.repair_steps().to_vec(),
            _ => {
                let mut steps: Vec<Step> =
                    plan.steps.into_iter().map(|planned| planned.step).collect();
                commands::prepare_steps(
                    &mut steps,
                    &mut [],
                    &facts,
                    is_outage,
                    plan.shell_host.as_ref(),
                    words,
                );
                steps
            }
        };
    let mut page = format!("# {}\n\n{}\n\n", procedure.name, procedure.document(words).summary);
    // The data of a removed member is outdated, and etcd refuses to run on it.
    let is_candidate =
        |member: &&Member| procedure.subject != Subject::Survivor || !facts.is_removed(member);
    let candidates = member_names(facts.members.iter().filter(is_candidate), words);
    if members.is_empty()
        && procedure.subject != Subject::Cluster
        && !candidates.is_empty()
        && !plan.requires.is_empty()
    {
        let values = Values::from([("name", procedure.name.to_owned()), ("members", candidates)]);
        page += &format!("{}\n\n", fill(words.procedure.choose_member, &values));
    }
    if !plan.requires.is_empty() {
        let list: String =
            plan.requires.iter().map(|condition| format!("- {condition}\n")).collect();
        page += &format!("## {}\n\n{list}\n", words.procedure.requires);
    }
    let platform = facts.platform.as_ref().map(|known| ("platform", known.value.name.to_owned()));
    page += &format!(
        "## {}\n{}",
        fill(words.procedure.steps, &Values::from_iter(platform)),
        numbered(&steps, words)
    );
    page.extend(plan.source.map(|source| {
        fill(words.procedure.source, &Values::from([("source", source.to_owned())])) + "\n"
    }));
    Ok(page)
}

/// The active findings whose steps include those of the procedure.
fn findings_with_steps_of<'d>(procedure: &Procedure, diagnosis: &'d Diagnosis) -> Vec<&'d Finding> {
    let includes = |finding: &&Finding| {
        Rule::of(finding.code)
            .and_then(Rule::procedure)
            .is_some_and(|own| own.name == procedure.name)
    };
    let active = diagnosis.findings.iter().filter(|finding| finding.state == State::Active);
    active.filter(|_| procedure.subject == Subject::Cluster).filter(includes).collect()
}

/// Finds a member by name, host or ID. If two share a name, prefers the one in the member list.
fn find_member(facts: &Facts, given: &str) -> Result<MemberIndex, UnknownMember> {
    members_called(facts, given).next().ok_or_else(|| {
        let known = if facts.members.is_empty() {
            "none".to_owned()
        } else {
            member_names(facts.members.iter(), &crate::words::EN)
        };
        UnknownMember { given: crate::text::escape(given).to_string(), known }
    })
}

fn member_names<'m>(members: impl Iterator<Item = &'m Member>, words: &Words) -> String {
    let mut names: Vec<String> = members.map(|member| member.key.escaped().to_string()).collect();
    names.dedup();
    let [between, last, _] = words.answer.list;
    join_list(names.iter().map(String::as_str), between, last)
}

/// Returns the members that the procedure is for if the user chooses none. Empty if the evidence is
/// ambiguous: a wrong guess could destroy the best copy of the data.
fn default_members(
    procedure: &Procedure,
    facts: &Facts,
    diagnosis: &Diagnosis,
) -> Vec<MemberIndex> {
    let voters: Vec<MemberIndex> = facts.expected().collect();
    let only = |members: Vec<MemberIndex>| {
        Some(members).filter(|members| members.len() == 1).unwrap_or_default()
    };
    let running = || voters.iter().copied().filter(|at| facts.is_running(*at));
    let findings = findings_with_steps_of(procedure, diagnosis);
    let is_affected =
        |at: &MemberIndex| findings.iter().any(|finding| finding.members.contains(&facts.key(*at)));
    match procedure.subject {
        Subject::Cluster if voters.iter().any(is_affected) => {
            voters.iter().copied().filter(is_affected).collect()
        }
        Subject::Cluster => {
            let is_unstarted = |at: &MemberIndex| {
                facts.member(*at).and_then(|it| it.started.as_ref()).is_some_and(|it| !it.value)
            };
            Vec::from_iter(running().next().or(voters.iter().copied().min_by_key(is_unstarted)))
        }
        _ if facts.members.len() == 1 && voters.len() == 1 => voters.clone(),
        Subject::Survivor => {
            // The raft index of a new cluster soon passes that of the old one.
            let copies = Copies::of(facts);
            if copies.refounded.is_some() {
                return Vec::from_iter(copies.holders().first().map(|copy| copy.member));
            }
            let cluster = (!facts.data_dirs.is_empty()).then(|| StoredCluster::of(facts));
            // The files give no advice while the survivor runs, since its own are not read.
            match cluster.as_ref().and_then(|cluster| Recovery::of(facts, cluster)) {
                Some(it) => Vec::from_iter(it.sources.first().and_then(|first| first.dir.member)),
                None => facts
                    .furthest(&voters)
                    .map_or_else(|| only(running().collect()), |progress| vec![progress.member]),
            }
        }
        Subject::Faulty => {
            let active = diagnosis.findings.iter().filter(|finding| finding.state == State::Active);
            let commands: Vec<&str> = active
                .flat_map(Finding::repair_steps)
                .filter_map(|step| step.command.as_deref())
                .collect();
            let named = facts
                .members
                .iter()
                .filter(|member| commands.contains(&procedure.command_for(&member.key).as_str()));
            let mut members: Vec<MemberIndex> =
                named.filter_map(|member| find_member(facts, member.key.raw()).ok()).collect();
            members.dedup();
            only(members)
        }
    }
}
