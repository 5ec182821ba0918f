//! Splits the inputs into parts: each input, and each nested archive, which is treated like a
//! separate input.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    Text, host_reports, manifest_check, own_reports,
    same_cluster::{ClusterIdentity, clusters},
};
use crate::{
    bundle::{Contents, Digest, Entry, Input, NestedArchive, OpenError, Unread},
    layout::{BundleFormat, Layout, detect_format, node_of_archive},
    sort::StableSort,
    text::{Untrusted, escape},
};

/// One input, or one archive nested in an input.
pub(super) struct Part {
    /// The entries of the part.
    pub(super) contents: Contents<Text>,
    /// The index of its input.
    input_index: usize,
    /// The path within the input, for a nested archive.
    pub(super) archive: Option<String>,
    /// The node that the archive is named after, if the bundle format names archives that way.
    node: Option<String>,
}

/// A summary of an archive nested in an input.
#[derive(Clone, Debug)]
pub struct ArchiveRow {
    /// The path of the archive.
    pub path: Untrusted,
    /// The layout, which identifies the tool that made the bundle.
    pub layout: Layout,
    /// The version of that tool, if the bundle records it.
    pub writer: Option<Untrusted>,
    /// The number of entries read.
    pub entries: usize,
}

/// Maximum number of inputs and archives that an error lists per cluster.
const MAX_LISTED_NAMES: usize = 8;

/// All parts, ordered by content digest.
pub(super) struct Parts {
    pub(super) all: Vec<Part>,
    /// The number of inputs.
    inputs: usize,
    /// Notes on unread files from inputs that hold only archives and from skipped archives, with
    /// the input's index.
    unread: Vec<(usize, Vec<Unread>)>,
    /// The original input numbers, if these parts are one cluster out of several.
    numbered: Option<Vec<Option<usize>>>,
}

/// The parts that belong to one of several clusters.
pub(super) struct ClusterParts {
    /// The cluster IDs; empty if the cluster is unknown.
    pub(super) ids: BTreeSet<u64>,
    pub(super) parts: Parts,
}

impl Parts {
    /// Splits the inputs into parts and checks each against its manifests.
    ///
    /// # Errors
    /// When a manifest is of a newer major format.
    pub(super) fn from_inputs(inputs: Vec<Contents<Text>>) -> Result<Self, OpenError> {
        let mut parts =
            Self { all: Vec::new(), inputs: inputs.len(), unread: Vec::new(), numbered: None };
        for (given, mut contents) in inputs.into_iter().enumerate() {
            let within = std::mem::take(&mut contents.nested);
            let archive_paths: BTreeSet<String> =
                within.iter().map(|within| within.path.clone()).collect();
            let has_archives = |path: &str| {
                let below = format!("{path}/");
                archive_paths
                    .range(below.clone()..)
                    .next()
                    .is_some_and(|way| way.starts_with(&below))
            };
            // An input that holds only archives is not a part itself.
            if contents.entries.is_empty() && !archive_paths.is_empty() {
                parts.unread.push((given, contents.unread));
            } else {
                parts.all.push(Part { contents, input_index: given, archive: None, node: None });
            }
            for NestedArchive { path, mut contents } in within {
                if contents.entries.is_empty() && has_archives(&path) {
                    contents.prefix_with_archive(&path);
                    parts.unread.push((given, contents.unread));
                } else {
                    parts.all.push(Part {
                        contents,
                        input_index: given,
                        archive: Some(path),
                        node: None,
                    });
                }
            }
        }
        for part in &mut parts.all {
            manifest_check::reconcile(&mut part.contents)
                .map_err(|error| part.with_archive_path(error))?;
            own_reports::leave_out(&mut part.contents);
        }
        parts.name_nodes();
        let order = |part: &Part| {
            (
                part.contents.digest.clone(),
                part.input_index,
                part.node.clone(),
                part.archive.clone(),
            )
        };
        parts.all.stable_sort_by_cached_key(order);
        parts.leave_out_copies();
        Ok(parts)
    }

    /// Sets the node that each archive is named after, using the layout of the enclosing bundle.
    fn name_nodes(&mut self) {
        let has_archives = self.all.iter().any(|part| part.archive.is_some());
        let layouts: BTreeMap<(usize, Option<&str>), Layout> = self
            .all
            .iter()
            .filter(|_| has_archives)
            .map(|part| ((part.input_index, part.archive.as_deref()), part.form().0))
            .collect();
        let nodes: Vec<Option<String>> =
            self.all.iter().map(|part| node_of(part, &layouts).map(str::to_owned)).collect();
        for (part, node) in self.all.iter_mut().zip(nodes) {
            part.node = node;
        }
    }

    /// Keeps only the first of identical archives within one input. Unread files of the duplicates
    /// are still reported.
    fn leave_out_copies(&mut self) {
        let mut kept: Vec<Part> = Vec::with_capacity(self.all.len());
        for part in std::mem::take(&mut self.all) {
            let is_same = |before: &&Part| {
                before.input_index == part.input_index
                    && before.contents.digest == part.contents.digest
                    && before.node == part.node
            };
            let first = kept.last().filter(is_same).and_then(|before| before.archive.as_deref());
            if let (Some(first), Some(archive), false) =
                (first, &part.archive, part.contents.entries.is_empty())
            {
                let why =
                    format!("it has the same content as {}, and was read once", escape(first));
                let archive = archive.clone();
                let mut contents = part.contents;
                contents.prefix_with_archive(&archive);
                contents.unread.push(Unread::new(archive, why));
                self.unread.push((part.input_index, contents.unread));
            } else {
                kept.push(part);
            }
        }
        self.all = kept;
    }

    /// Returns the digest of all parts.
    pub(super) fn digest(&self) -> Digest {
        Digest::of_inputs(self.all.iter().map(|part| &part.contents.digest))
    }

    /// Groups the parts if they certainly come from several clusters. Otherwise returns them all as
    /// `Err`, with whether IDs prove a single cluster.
    pub(super) fn by_cluster(self) -> Result<Vec<ClusterParts>, (Self, bool)> {
        let (mut part_indices, clusters) = {
            let (indices, all) = self.cluster_identities();
            let Some(clusters) = clusters(&all) else {
                let is_one = all
                    .split_first()
                    .is_none_or(|(one, others)| others.iter().all(|other| one.is_same(other)));
                return Err((self, is_one));
            };
            // Maps the indices in `clusters` to indices of parts.
            (indices, clusters)
        };
        let numbered = self.numbers();
        let mut parts: Vec<Option<Part>> = self.all.into_iter().map(Some).collect();
        let mut unread = self.unread;
        let mut out = Vec::new();
        let mut group = |ids: BTreeSet<u64>, places: Vec<usize>, parts: &mut Vec<Option<Part>>| {
            let mut places = places;
            places.sort_unstable();
            let all: Vec<Part> =
                places.iter().filter_map(|at| parts.get_mut(*at)?.take()).collect();
            if !all.is_empty() {
                let unread = std::mem::take(&mut unread);
                let numbered = Some(numbered.clone());
                out.push(ClusterParts {
                    ids,
                    parts: Self { all, inputs: self.inputs, unread, numbered },
                });
            }
        };
        for (ids, members) in clusters {
            let places =
                members.iter().filter_map(|member| part_indices.get(*member).copied()).collect();
            group(ids, places, &mut parts);
        }
        // The remaining parts, such as those that mention two clusters, get a group without IDs.
        group(BTreeSet::new(), std::mem::take(&mut part_indices), &mut parts);
        Ok(out)
    }

    /// Returns the index and cluster identifiers of each part, ordered by input and then by archive
    /// path.
    fn cluster_identities(&self) -> (Vec<usize>, Vec<ClusterIdentity>) {
        let identity_of = |part: &Part| {
            ClusterIdentity::from_extracts(
                part.contents.entries.iter().map(|entry| &*entry.content.extract),
            )
        };
        let mut sorted: Vec<(usize, &Part)> = self.all.iter().enumerate().collect();
        sorted.stable_sort_by(|(_, a), (_, b)| {
            (a.input_index, &a.archive).cmp(&(b.input_index, &b.archive))
        });
        sorted.into_iter().map(|(at, part)| (at, identity_of(part))).unzip()
    }

    /// Returns whether IDs prove that all parts come from one cluster. Fails if they certainly come
    /// from several.
    pub(super) fn check_one_cluster(&self, inputs: &[Input]) -> Result<bool, OpenError> {
        let (part_indices, all) = self.cluster_identities();
        let parts: Vec<&Part> = part_indices.iter().filter_map(|at| self.all.get(*at)).collect();
        if let Some(clusters) = clusters(&all) {
            let list_names = |members: &[usize]| {
                let names: Vec<String> =
                    members.iter().filter_map(|at| Some(parts.get(*at)?.name(inputs))).collect();
                let more = names.len().saturating_sub(MAX_LISTED_NAMES);
                let shown = names.get(..MAX_LISTED_NAMES).unwrap_or(&names).join(", ");
                if more > 0 { format!("{shown}, and {more} more") } else { shown }
            };
            let lines = clusters.iter().map(|(ids, members)| {
                let ids: Vec<String> = ids.iter().map(|id| format!("{id:x}")).collect();
                let label = if ids.is_empty() {
                    "unknown cluster".to_owned()
                } else {
                    format!("cluster {}", ids.join(" or "))
                };
                format!("  {label}: {}\n", list_names(members))
            });
            let hint = match parts.iter().any(|part| part.archive.is_some()) {
                true => {
                    "pass the inputs of one cluster at a time, or all of them with --each; unpack \
                     an archive first if it mixes clusters"
                }
                false => "pass the inputs of one cluster at a time, or all of them with --each",
            };
            return Err(OpenError::Clusters { clusters: lines.collect(), hint });
        }
        let Some((one, others)) = all.split_first() else { return Ok(true) };
        Ok(others.iter().all(|other| one.is_same(other)))
    }

    /// Returns the layout of all parts together, and the bundle format if it is another project's.
    pub(super) fn form(&self) -> (Layout, Option<&'static BundleFormat>) {
        let entries = self.all.iter().flat_map(|part| &part.contents.entries);
        let is_lone = self.all.iter().all(|part| part.contents.is_single_file);
        form_of_all(entries.map(|entry| (entry.source.path(), &entry.content)), is_lone)
    }

    /// Returns all entries, each with the path used to attribute it to a node. With several parts,
    /// the path starts with the part's number. An archive's name is ignored unless the bundle
    /// format names it after a node.
    pub(super) fn entries(&self) -> Vec<(String, &Entry<Text>)> {
        self.attribution_paths()
            .into_iter()
            .zip(&self.all)
            .flat_map(|(places, part)| places.into_iter().zip(&part.contents.entries))
            .collect()
    }

    /// Returns the attribution paths of each part's entries.
    fn attribution_paths(&self) -> Vec<Vec<String>> {
        let below = |at: usize, part: &Part| match &part.node {
            _ if self.all.len() < 2 => String::new(),
            Some(node) => format!("{}/nodes/{node}/", at + 1),
            None => format!("{}/", at + 1),
        };
        let place = |(at, part): (usize, &Part)| {
            let below = below(at, part);
            part.contents
                .entries
                .iter()
                .map(|entry| format!("{below}{}", entry.source.path()))
                .collect()
        };
        self.all.iter().enumerate().map(place).collect()
    }

    /// Prefixes all entries and notes with their citation path: the input's number, if there are
    /// several, and the path to the archive. Returns the entries, as [`Parts::entries`] does, and
    /// the unread files, ordered by input and then by archive path.
    pub(super) fn cited(self) -> (Vec<(String, Entry<Text>)>, Vec<Unread>) {
        let numbers = self.numbers();
        let number = |given: usize| numbers.get(given).copied().flatten();
        let folder = |given: usize| number(given).map(|n| format!("{n}/")).unwrap_or_default();
        let places = self.attribution_paths();
        let mut parts: Vec<(Part, Vec<String>)> = self.all.into_iter().zip(places).collect();
        parts.stable_sort_by(|(a, _), (b, _)| {
            (number(a.input_index), &a.archive).cmp(&(number(b.input_index), &b.archive))
        });
        let (mut entries, mut unread) = (Vec::new(), Vec::new());
        for (given, notes) in self.unread {
            let below = |note: Unread| Unread {
                path: format!("{}{}", folder(given), note.path.raw()).into(),
                ..note
            };
            unread.extend(notes.into_iter().map(|note| (number(given), below(note))));
        }
        for (Part { mut contents, input_index: given, archive, .. }, places) in parts {
            let folder = folder(given) + archive.as_deref().unwrap_or_default();
            match archive {
                Some(_) => contents.prefix_with_archive(&folder),
                None => contents.prefix_paths(&folder),
            }
            unread.extend(contents.unread.into_iter().map(|note| (number(given), note)));
            entries.extend(places.into_iter().zip(contents.entries));
        }
        unread.stable_sort_by_key(|(number, _)| *number);
        (entries, unread.into_iter().map(|(_, note)| note).collect())
    }

    /// A row for each archive within an input.
    pub(super) fn archives(&self) -> Vec<ArchiveRow> {
        let numbers = self.numbers();
        let row = |part: &Part| {
            let archive = part.archive.as_ref()?;
            let number = numbers.get(part.input_index).copied().flatten();
            let (layout, form) = part.form();
            let entries =
                part.contents.entries.iter().map(|entry| (entry.source.path(), &entry.content));
            let writer = form.and_then(|form| host_reports::version(form, entries));
            let path = number.map(|n| format!("{n}/")).unwrap_or_default() + archive;
            Some((
                number,
                ArchiveRow {
                    path: path.into(),
                    layout,
                    writer,
                    entries: part.contents.entries.len(),
                },
            ))
        };
        let mut rows: Vec<_> = self.all.iter().filter_map(row).collect();
        rows.stable_sort_by(|(a, one), (b, other)| (a, &one.path).cmp(&(b, &other.path)));
        rows.into_iter().map(|(_, row)| row).collect()
    }

    /// Returns the position and the digest of each input in the order of their numbers, if there
    /// are several.
    pub(super) fn numbered_inputs(&self) -> Vec<(usize, Digest)> {
        let numbered = self.numbers().into_iter().zip(0..).filter(|(number, _)| number.is_some());
        let positions: BTreeMap<Option<usize>, usize> = numbered.collect();
        positions.into_values().map(|given| (given, self.digest_of_input(given))).collect()
    }

    fn digest_of_input(&self, given: usize) -> Digest {
        let parts = self.all.iter().filter(|part| part.input_index == given);
        Digest::of_inputs(parts.map(|part| &part.contents.digest))
    }

    /// Returns the number of each input, assigned in digest order; `None` for a single input.
    fn numbers(&self) -> Vec<Option<usize>> {
        if let Some(numbers) = &self.numbered {
            return numbers.clone();
        }
        let holds = |given: usize| {
            let parts = self.all.iter().filter(move |part| part.input_index == given);
            (
                self.digest_of_input(given),
                parts.map(|part| part.archive.as_deref()).collect::<Vec<_>>(),
                given,
            )
        };
        let mut order: Vec<_> = (0..self.inputs).map(holds).collect();
        order.stable_sort();
        let mut numbers = vec![None; self.inputs];
        if self.inputs > 1 {
            for ((_, _, given), n) in order.iter().zip(1..) {
                if let Some(number) = numbers.get_mut(*given) {
                    *number = Some(n);
                }
            }
        }
        numbers
    }
}

/// Returns the node that an archive is named after, using the layout of the enclosing input or
/// archive.
fn node_of<'p>(
    part: &'p Part,
    layouts: &BTreeMap<(usize, Option<&str>), Layout>,
) -> Option<&'p str> {
    let archive = part.archive.as_deref()?;
    let around = archive
        .match_indices('/')
        .filter_map(|(at, _)| Some((Some(archive.get(..at)?), archive.get(at + 1..)?)));
    std::iter::once((None, archive))
        .chain(around)
        .find_map(|(around, way)| node_of_archive(*layouts.get(&(part.input_index, around))?, way))
}

/// Detects the layout of these texts, and the bundle format if it is another project's.
fn form_of_all<'a>(
    texts: impl Iterator<Item = (&'a str, &'a Text)> + Clone,
    is_lone: bool,
) -> (Layout, Option<&'static BundleFormat>) {
    let is_bundle = texts.clone().any(|(_, text)| text.extract.planned.is_some());
    let is_report = texts.clone().any(|(_, text)| text.extract.is_etcd_diagnosis);
    // Our own bundle never counts as another project's, whatever paths it has.
    let form = if is_bundle { None } else { detect_format(texts.clone().map(|(path, _)| path)) };
    let form =
        form.or_else(|| BundleFormat::for_layout(Layout::EtcdDiagnosis).filter(|_| is_report));
    let layout = Layout::detect(
        is_bundle,
        form.map(|form| form.layout),
        is_lone,
        texts.map(|(_, text)| text.prompts).sum(),
    );
    (layout, form.filter(|form| form.layout == layout))
}

impl Part {
    /// Returns the layout, and the bundle format if it is another project's.
    fn form(&self) -> (Layout, Option<&'static BundleFormat>) {
        form_of_all(
            self.contents.entries.iter().map(|entry| (entry.source.path(), &entry.content)),
            false,
        )
    }

    /// Returns the name as the user gave it, for messages.
    fn name(&self, inputs: &[Input]) -> String {
        let input = inputs.get(self.input_index).map(Input::name).unwrap_or_default();
        match &self.archive {
            Some(archive) => format!("{input}/{}", escape(archive)),
            None => input,
        }
    }

    /// Prefixes the path in an error with this archive's path.
    fn with_archive_path(&self, error: OpenError) -> OpenError {
        match (error, &self.archive) {
            (OpenError::Format { path, why }, Some(archive)) => {
                OpenError::Format { path: format!("{}/{path}", escape(archive)), why }
            }
            (error, _) => error,
        }
    }
}
