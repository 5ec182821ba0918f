//! The pipeline: inputs → texts → records → facts → rules → diagnosis. A pure function of the
//! evidence.

mod again;
mod backup_answers;
mod certainty;
mod changes;
mod charts;
mod checklist;
mod cluster;
mod commands;
mod container_runs;
mod coverage;
mod data_dirs;
mod databases;
mod earlier;
mod entries;
mod event_topics;
mod files;
mod headline;
mod host_reports;
mod instances;
mod lines;
mod manifest_check;
mod manual;
mod measurements;
mod member_choice;
mod members;
mod mixed;
mod moment;
mod names;
mod names_in_paths;
mod next_step;
mod own_reports;
mod parts;
mod procedure;
mod quoted_lines;
mod reading;
mod remarks;
mod same_cluster;
mod short_paths;
mod sources;
mod stated_hosts;
mod story;
mod subject;
mod time_range;
mod timeline;
mod why;

pub use again::SecondReading;
pub(crate) use changes::{Baseline, baseline};
pub use changes::{Mismatch, add_earlier, changes};
pub use charts::close_ups;
pub use checklist::checklist;
use container_runs::ContainerMembers;
pub use earlier::Earlier;
pub use entries::EntryRow;
use host_reports::Reports;
pub use lines::{CitedPlace, ExcerptLimits, LinesError, MergedLines, excerpts, find_cited, lines};
pub use manual::manual;
pub use member_choice::UnknownMember;
pub(crate) use member_choice::member_keys;
use moment::Narrowing;
pub(crate) use moment::{PastMoment, past_moment, story_in_detail};
use next_step::NextSteps;
pub use own_reports::{BEGINNING, is_report};
pub use parts::ArchiveRow;
use parts::{ClusterParts, Parts};
pub use procedure::{Choice, procedure};
use reading::{Text, read_text};
pub use short_paths::short_paths;
use stated_hosts::StatedHosts;
pub use story::{SCREEN_ROWS, StoryOptions, story};
use subject::ReadText;
pub use subject::{DiskErrors, LeftOut};
pub use why::why;

pub use crate::rules::procedures::EXPLAIN;

use std::{collections::BTreeSet, sync::Arc};

use crate::{
    bundle::{Digest, Input, Limits, OpenError, Unread},
    diagnosis::{
        Basis, Coverage, Diagnosis, Impact, InputFacts, SCHEMA, Step, Tool, Verdict, id, meaning,
    },
    facts::{
        Facts, FactsBuilder, PlatformHints, clocks::Clocks, has_etcd_log, is_log_of_other_program,
    },
    heuristics::{Knowledge, ObservedSigns},
    layout::{BundleFormat, Layout, named_in, node_by_pod, node_of},
    parse::series::Store,
    rules::{Rule, risks},
    state::claims::claims,
    text::{InputNames, Untrusted},
    verdict::{Case, Conclusion, Decision, Pass},
    words::Words,
};

/// The parsed inputs, before the rules are applied.
#[derive(Debug)]
pub struct Evidence {
    /// The facts about the cluster.
    pub facts: Facts,
    /// The facts from earlier collections, if the inputs were collected at different times.
    pub earlier: Vec<Earlier>,
    /// The digest of the content.
    pub digest: Digest,
    /// The layout, which identifies the tool that made the bundle.
    pub layout: Layout,
    /// The bundle format, if it is another project's.
    pub form: Option<&'static BundleFormat>,
    /// The version of the tool that made the bundle, if recorded.
    pub writer: Option<Untrusted>,
    /// The number of inputs, including nested archives.
    pub inputs: usize,
    /// Whether IDs prove that all inputs come from one cluster.
    pub is_one_cluster: bool,
    /// The archives within inputs.
    pub archives: Vec<ArchiveRow>,
    /// The entries that were read.
    pub entries: Vec<EntryRow>,
    /// The files that were not read, with the reasons.
    pub unread: Vec<Unread>,
    /// The lines of other programs that were left out.
    pub left_out: LeftOut,
    /// The signs found in the text.
    pub heard: ObservedSigns,
    /// The knowledge tables that define the signs.
    pub knowledge: Arc<Knowledge>,
    /// The position of each input among those that were given, in the order of their numbers.
    pub positions: Vec<usize>,
}

impl Evidence {
    /// Lets the diagnosis call the inputs that were read by their names. Its conclusion and its id
    /// stay the same.
    pub(crate) fn show_names_of(&mut self, inputs: &[Input]) {
        let name = |at: &usize| match inputs.get(*at) {
            Some(Input::Path(path)) => path.to_string_lossy().trim_end_matches('/').to_owned(),
            other => other.map(Input::name).unwrap_or_default(),
        };
        self.facts.input_names.show(self.positions.iter().map(name).collect());
    }

    /// Returns the parts of the evidence that the verdict depends on.
    fn case(&self) -> Case<'_> {
        Case {
            facts: &self.facts,
            observed: &self.heard,
            knowledge: &self.knowledge,
            is_chosen: self.layout.is_hand_picked(),
            texts: self.entries.len(),
            is_truncated: self.unread.iter().any(|entry| entry.is_cut),
            has_unread: !self.lost().is_empty(),
        }
    }

    /// Returns the possibly relevant files that were not read at all. Excludes files that are only
    /// noted as damaged or duplicated.
    fn lost(&self) -> BTreeSet<&Untrusted> {
        let mut lost: BTreeSet<&Untrusted> = self
            .unread
            .iter()
            .filter(|entry| !entry.path.is_empty() && entry.may_contain_evidence())
            .map(|entry| &entry.path)
            .collect();
        if !lost.is_empty() {
            let read: BTreeSet<&str> = self.entries.iter().map(EntryRow::path).collect();
            let archives: BTreeSet<&str> =
                self.archives.iter().map(|archive| archive.path.raw()).collect();
            lost.retain(|path| !read.contains(path.raw()) && !archives.contains(path.raw()));
        }
        lost
    }
}

/// Reads all inputs. Their order does not affect the result.
///
/// # Errors
/// When an input cannot be opened at all.
pub fn read(inputs: &[Input], limits: &Limits) -> Result<Evidence, OpenError> {
    read_with(inputs, limits, &Knowledge::built_in())
}

/// Reads all inputs with custom knowledge tables.
///
/// # Errors
/// When an input cannot be opened at all.
pub fn read_with(
    inputs: &[Input],
    limits: &Limits,
    knowledge: &Arc<Knowledge>,
) -> Result<Evidence, OpenError> {
    let parts = read_parts(inputs, limits, knowledge)?;
    let is_one_cluster = parts.check_one_cluster(inputs)?;
    Ok(evidence_of(parts, is_one_cluster, knowledge))
}

/// The evidence of one cluster, if the inputs come from several.
#[derive(Debug)]
pub struct Share {
    /// The cluster's IDs in hex; empty if the cluster is unknown.
    pub ids: Vec<String>,
    /// The evidence of this cluster.
    pub evidence: Evidence,
}

/// Reads all inputs and groups them by cluster. A ticket may have bundles of several clusters.
///
/// # Errors
/// When an input cannot be opened at all.
pub fn look(inputs: &[Input], limits: &Limits) -> Result<Vec<Share>, OpenError> {
    let knowledge = Knowledge::built_in();
    let shares = match read_parts(inputs, limits, &knowledge)?.by_cluster() {
        Ok(clusters) => clusters,
        Err((parts, is_one_cluster)) => {
            return Ok(vec![Share {
                ids: Vec::new(),
                evidence: evidence_of(parts, is_one_cluster, &knowledge),
            }]);
        }
    };
    let share = |ClusterParts { ids, parts }| {
        let evidence = evidence_of(parts, !ids.is_empty(), &knowledge);
        Share { ids: ids.into_iter().map(|id| format!("{id:x}")).collect(), evidence }
    };
    Ok(shares.into_iter().map(share).collect())
}

fn read_parts(
    inputs: &[Input],
    limits: &Limits,
    knowledge: &Knowledge,
) -> Result<Parts, OpenError> {
    let store = Store::default();
    let all = inputs
        .iter()
        .map(|input| input.read_at_once(limits, &|lines| read_text(lines, knowledge, &store)))
        .collect::<Result<_, _>>()?;
    store.finish();
    Parts::from_inputs(all)
}

fn evidence_of(parts: Parts, is_one_cluster: bool, knowledge: &Arc<Knowledge>) -> Evidence {
    evidence_in(None, parts, is_one_cluster, knowledge)
}

/// Returns the evidence of a window, or all of it.
fn evidence_in(
    window: Option<Narrowing<'_>>,
    parts: Parts,
    is_one_cluster: bool,
    knowledge: &Arc<Knowledge>,
) -> Evidence {
    let digest = parts.digest();
    let (layout, form) = parts.form();
    let archives = parts.archives();
    let inputs = parts.all.len();
    let (positions, digests): (Vec<_>, Vec<_>) = parts.numbered_inputs().into_iter().unzip();
    let placed = parts.entries();
    let entries = || placed.iter().map(|(path, entry)| (path.as_str(), &entry.content));
    let extracts = || entries().map(|(path, text)| (path, &*text.extract));
    let mut names = names::names(extracts().map(|(_, extract)| extract));
    let in_paths = names_in_paths::names(extracts());
    // Prefer the node name from a listing to the pod name.
    let is_known =
        |name: &String| name.strip_prefix("etcd-").is_some_and(|node| names.contains(node));
    let in_paths: Vec<String> = in_paths.into_iter().filter(|name| !is_known(name)).collect();
    names.extend(in_paths);
    let reports = Reports::from_texts(entries());
    let stated_node = |path: &str| {
        node_of(path)
            .or_else(|| node_by_pod(path))
            .or_else(|| reports.host_of(path))
            .map(str::to_owned)
    };
    let stated = StatedHosts::of(extracts().map(|(path, extract)| (stated_node(path), extract)));
    let runs = ContainerMembers::from_texts(extracts());
    let writer = form.and_then(|form| host_reports::version(form, entries()));
    let shows_etcd_log = extracts().any(|(_, extract)| has_etcd_log(extract));
    // Free the paths: there may be very many, and `cited` builds them again.
    drop(placed);
    let (mut entries, mut texts, mut mentions) = (Vec::new(), Vec::new(), PlatformHints::default());
    let (read, mut unread) = parts.cited();
    for (path, mut entry) in read {
        let of_run = || runs.member_of(&path);
        let by_name = || named_in(&path, names.iter().map(String::as_str));
        let find_node =
            || stated_node(&path).or_else(|| by_name().or_else(of_run).map(str::to_owned));
        let extract = &entry.content.extract;
        let is_skipped = extract.is_about_other_programs && extract.lines == 0;
        let node = if is_skipped { None } else { find_node() };
        stated.check_guesses(&mut entry.content.extract, node.as_deref());
        entries.push(EntryRow::from_entry(&entry, node.as_deref()));
        let signs = entry.content.observations.map(|observations| {
            let (extract, hints) = (&entry.content.extract, observations.mentions);
            let is_of_neighbour = shows_etcd_log && is_log_of_other_program(extract);
            mentions.add(if is_of_neighbour { hints.without_neighbours() } else { hints });
            Box::new(observations.signs)
        });
        texts.push(ReadText { path, node, extract: entry.content.extract, signs });
    }
    let mut left_out =
        subject::keep_evidence_of_etcd(&mut texts, layout.is_hand_picked(), &names, knowledge);
    subject::ignore_unrelated_damage(&mut unread, &left_out, &texts, &entries);
    let mut signs_by_path: Vec<_> = texts
        .iter_mut()
        .filter_map(|text| text.signs.take().map(|signs| (text.path.clone(), *signs)))
        .collect();
    let texts: Vec<_> =
        texts.into_iter().map(|text| (text.path, text.node, text.extract)).collect();
    let knowledge = knowledge.clone();
    let (views, earlier, gathered) = match window {
        Some(window) => (None, Vec::new(), window.gather(texts)),
        None => (
            Some(mixed::views::of_texts(&texts)),
            earlier::gather(&texts),
            FactsBuilder::gather(texts),
        ),
    };
    signs_by_path.retain(|(path, _)| !gathered.foreign_logs.contains_key(path));
    let mut observed = container_runs::merge_signs(signs_by_path);
    observed.leave_out_replayed(&gathered);
    let (refused_program, data_root) = (mentions.program.clone(), mentions.data_root.clone());
    let platform = mentions.resolve(gathered.platform.clone());
    // Only a leader sends the commit index that a member with old data panics on. That outweighs a
    // count of failed members from prose that does not give the cluster's size.
    let has_leader =
        gathered.sightings(crate::catalog::msg::RAFT_TOCOMMIT_OUT_OF_RANGE).next().is_some();
    let is_headless =
        observed.lacks_majority_of_known_size() || observed.lacks_majority() && !has_leader;
    let defects = observed.defects(&knowledge);
    let mut facts = Facts {
        defects,
        platform,
        refused_program,
        data_root,
        input_names: InputNames::of_digests(digests.iter().map(Digest::as_str)),
        is_quorum_loss_reported: is_headless,
        earlier_facts: earlier.iter().map(|round| round.facts.clone()).collect(),
        etcd_silence: observed.etcd_silence.map(std::time::Duration::from_secs),
        ..gathered
    };
    if let Some(views) = views {
        facts.separate_clusters = views.separate_clusters(&facts);
    }
    facts.note_lost_files(&unread);
    facts.take_platform_of_supervisor();
    facts.detect_missing_systemd();
    container_runs::extend_previous_logs(&mut facts.logs);
    left_out.discount(&mut facts, &mut observed);
    Evidence {
        heard: observed,
        knowledge,
        facts,
        earlier,
        digest,
        layout,
        form,
        writer,
        inputs,
        is_one_cluster,
        archives,
        entries,
        unread,
        left_out,
        positions,
    }
}

/// Applies the rules and heuristics to the evidence and returns the diagnosis.
pub fn judge(evidence: &Evidence, words: &Words) -> Diagnosis {
    judge_by(evidence, Pass::ALL, words).0
}

/// Like [`judge`], with a choice of the verdict's passes. Also returns the verdict after each pass
/// that changed it. This is for tests and debugging, and not a stable call.
#[doc(hidden)]
pub fn judge_by(
    evidence: &Evidence,
    passes: &[Pass],
    words: &Words,
) -> (Diagnosis, Vec<Conclusion>) {
    let (mut diagnosis, conclusions) = diagnose(evidence, passes, words);
    diagnosis.input.short_paths = short_paths(evidence, &diagnosis.story);
    if diagnosis.separate_clusters.is_none() {
        diagnosis.charts = charts::charts(&evidence.facts, &diagnosis);
    }
    (diagnosis, conclusions)
}

/// Like [`judge`], but faster, for every format other than HTML.
pub(crate) fn judge_without_charts(evidence: &Evidence, words: &Words) -> Diagnosis {
    let mut diagnosis = judge_for_json(evidence, words);
    diagnosis.input.short_paths = short_paths(evidence, &diagnosis.story);
    diagnosis
}

/// Like [`judge`], without the charts and the short paths, which JSON does not have.
pub(crate) fn judge_for_json(evidence: &Evidence, words: &Words) -> Diagnosis {
    diagnose(evidence, Pass::ALL, words).0
}

fn diagnose(evidence: &Evidence, passes: &[Pass], words: &Words) -> (Diagnosis, Vec<Conclusion>) {
    let Some(unmixed) = evidence.unmixed() else { return diagnose_one(evidence, passes, words) };
    let (mut diagnosis, conclusions) = diagnose_one(&unmixed, passes, words);
    mixed::complete(&mut diagnosis, evidence, words);
    (diagnosis, conclusions)
}

/// Diagnoses the evidence as that of one cluster.
fn diagnose_one(
    evidence: &Evidence,
    passes: &[Pass],
    words: &Words,
) -> (Diagnosis, Vec<Conclusion>) {
    let facts = &evidence.facts;
    let earlier = |present: &[_]| earlier::findings(&evidence.earlier, present, words);
    let Decision {
        ranked,
        conclusions,
        mut undecided,
        mut grounds,
        mut signs,
        counts,
        trouble,
        is_slowed,
        can_wait: is_calm,
        is_unsure,
        status,
        mut episodes,
        mut clients,
        mut history,
    } = evidence.case().decide(passes, &earlier, words);
    let (headline_kind, headline) =
        headline::headline(&ranked, evidence, &clients, trouble.as_deref(), is_unsure, words);
    let claims = claims(facts, &ranked);
    quoted_lines::complete(signs.iter_mut(), evidence);
    quoted_lines::mark_summaries(signs.iter_mut(), words);
    quoted_lines::complete(episodes.iter_mut().flat_map(|row| &mut row.evidence), evidence);
    quoted_lines::complete(clients.iter_mut().flat_map(|row| &mut row.evidence), evidence);
    let patterns = history.iter_mut().flat_map(|history| &mut history.patterns);
    quoted_lines::complete(patterns.flat_map(|row| &mut row.evidence), evidence);
    let has_cause = ranked.primary.is_some_and(|code| !code.is_healthy());
    let mut remarks = if has_cause { Vec::new() } else { remarks::remarks(evidence, words) };
    remarks.extend(remarks::of_series(&evidence.facts, words));
    remarks.extend(remarks::of_unredacted(&evidence.facts, words));
    quoted_lines::complete(remarks.iter_mut().flat_map(|row| &mut row.evidence), evidence);
    let mut coverage =
        Coverage { rules: counts, ..coverage::coverage(evidence, &ranked.findings, words) };
    coverage.gaps.retain(|gap| remarks.iter().all(|remark| remark.says != *gap));
    // A remark says what the explanation says, and how many lines there are.
    grounds.retain(|it| !it.is_excuse || remarks.iter().all(|row| !row.says.contains(&it.says)));
    let verdict = Verdict {
        remarks,
        status,
        episodes,
        clients,
        primary: ranked.primary,
        also: ranked.also,
        impact: ranked.impact,
        confidence: ranked.confidence,
        basis: Basis::TooLittle,
        covers: certainty::covers(status, facts),
        is_slowed,
        is_calm,
        headline,
        headline_kind,
        compare: ranked.primary.and_then(|code| Rule::of(code)?.compare),
        because: ranked.because,
        grounds,
        signs,
    };
    let mut findings = ranked.findings;
    for shown in findings.iter_mut().flat_map(|finding| &mut finding.evidence) {
        shown.note = shown.note.take().map(|note| words.translate(&note));
    }
    quoted_lines::complete(findings.iter_mut().flat_map(|finding| &mut finding.evidence), evidence);
    quoted_lines::mark_summaries(findings.iter_mut().flat_map(|it| &mut it.evidence), words);
    // If the watch alert appears beside a real fault, point out that they are unrelated.
    if evidence.heard.has_alert_of_watches()
        && let Some(cause) =
            findings.iter_mut().find(|finding| Some(finding.code) == verdict.primary)
    {
        cause
            .steps
            .push(Step::new(words.alert_of_watches, None).titled(words.titles.alert_of_watches));
    }
    next_step::add_step_of_episodes(&mut findings, &verdict.episodes);
    NextSteps::new(evidence, verdict.impact == Impact::Outage, words).revise(
        verdict.primary,
        &mut findings,
        &mut undecided,
    );
    next_step::ask_for_readable_input(&mut undecided, &verdict, evidence, words);
    commands::prepare(&mut findings, &mut undecided, facts, words);
    let clocks = Clocks::of(facts);
    let mut diagnosis = Diagnosis {
        schema: SCHEMA,
        id: id(&meaning(&verdict, &findings, &undecided)),
        tool: Tool { name: env!("CARGO_PKG_NAME"), version: env!("CARGO_PKG_VERSION") },
        input: InputFacts {
            layout: evidence.layout.as_str(),
            digest: evidence.digest.as_str().to_owned(),
            collected_at: facts
                .collected
                .as_ref()
                .and_then(|(when, _)| when.instant())
                .map(|at| at.to_string()),
            hosts: quoted_lines::hosts(evidence),
            names: facts.input_names.clone(),
            arguments: None,
            short_paths: Default::default(),
        },
        members: members::members(facts, &findings, &claims),
        instances: instances::instances(facts),
        cluster: cluster::row(facts),
        claims,
        measurements: measurements::measurements(facts),
        round_trips: measurements::round_trips(facts),
        timeline: timeline::timeline(facts, &clocks, &findings, words),
        coverage,
        files: files::files(facts, words),
        charts: None,
        history,
        coming_up: risks::coming_up(&findings, facts),
        happened: Default::default(),
        story: Default::default(),
        changes: None,
        checklist: None,
        upgrade: None,
        why: None,
        around: None,
        separate_clusters: None,
        verdict,
        findings,
        undecided,
    };
    diagnosis.verdict.basis = certainty::basis(&diagnosis);
    (diagnosis.story, diagnosis.happened) = story::of_report(evidence, &clocks, &diagnosis, words);
    (diagnosis, conclusions)
}

/// Reads and diagnoses inputs that belong to one cluster.
///
/// # Errors
/// When an input cannot be opened at all.
pub fn analyze(inputs: &[Input], limits: &Limits, words: &Words) -> Result<Diagnosis, OpenError> {
    Ok(judge(&read(inputs, limits)?, words))
}
