//! The leads for a member that fails for an unknown reason: a file that was changed since its last
//! good start, and the settings that no healthy member has.

use super::{Service, reason::template};
use crate::{
    bundle::Quote,
    facts::instance::{ContainerState, DefinitionFile, Instance, Place, Role},
    rules::{
        finding_builder::{FindingBuilder, list, member_evidence},
        page::Values,
        queries::pods::{is_after, obstacles, time_of},
    },
    text::Untrusted,
    words::{Words, fill},
};

/// A member with more differences is set up in another way, and none of them is a lead. Three fill
/// two lines of a report.
const MAX_LEADS: usize = 3;

/// A longer setting would not fit into one line of a report, and is named without its value.
const MAX_SETTING_BYTES: usize = 60;

/// A flag of etcd, or a directive of its unit.
struct Entry<'f> {
    name: &'f str,
    value: &'f str,
    /// The name in its line.
    written: &'f str,
    place: Option<&'f Place>,
    quote: &'f Quote,
}

impl Entry<'_> {
    fn text(&self) -> Untrusted {
        let whole = format!("{}={}", self.written, self.value);
        Untrusted::from(if whole.len() > MAX_SETTING_BYTES { self.written } else { whole.as_str() })
    }

    /// Whether sound members differ in it, or it says where the data is. Nobody should copy such a
    /// setting from another member.
    fn is_individual(&self) -> bool {
        const PARTS: [&str; 7] =
            ["-urls", "-file", "-dir", "initial-cluster", "Exec", "Env", "Path"];
        const OF_DISKS: [&str; 3] = ["Mount", ".mount", "Directory"];
        self.name == "name"
            || PARTS.iter().any(|part| self.name.contains(part))
            || OF_DISKS.iter().any(|part| self.name.contains(part) || self.value.contains(part))
    }
}

fn entries(instance: &Instance) -> Vec<Entry<'_>> {
    let flags = instance.next_start.effective.iter().filter_map(|it| {
        let (name, value, written) = (it.flag.raw(), it.value.as_ref()?.raw(), it.written.raw());
        Some(Entry { name, value, written, place: it.place.as_ref(), quote: &it.quote })
    });
    let directives = instance.unit.iter().flat_map(|unit| &unit.directives).map(|it| {
        let (name, value) = (it.name.raw(), it.value.raw());
        Entry { name, value, written: name, place: Some(&it.place), quote: &it.quote }
    });
    flags.chain(directives).filter(|it| !it.is_individual()).collect()
}

impl<'f> Service<'f> {
    /// Whether etcd was started and failed, and its supervisor shows no sure reason.
    fn fails_unexplained(&self) -> bool {
        let result = self.unit().and_then(|unit| unit.value("Result"));
        let has_failed = result.is_some_and(|it| it != "success")
            || self.instance.container().is_some_and(|it| it.is(ContainerState::Restarting))
            || self.has_exited_with_error()
            || self.last_words().is_some();
        let is_explained = self.hindrances().iter().any(|it| !it.reason.leaves_cause_open())
            || self.instance.member.is_some_and(|at| !obstacles(self.facts, at).is_empty());
        has_failed && !is_explained && !self.is_healthy()
    }

    /// Returns the newest file with settings, if etcd has only failed since its change. A change
    /// after the last failure may be the repair.
    fn changed_file(&self) -> Option<&'f DefinitionFile> {
        const ROLES: [Role; 6] = [
            Role::Unit,
            Role::DropIn,
            Role::Environment,
            Role::Manifest,
            Role::Config,
            Role::Rancher,
        ];
        let files = self.instance.files.iter().filter(|it| ROLES.contains(&it.role));
        let newest = files.max_by_key(|it| it.modified)?;
        let end = self.logs().into_iter().filter_map(|it| time_of(it.log.last.as_ref()?)).max();
        (is_after(newest.modified, self.last_ready()) && !is_after(newest.modified, end))
            .then_some(newest)
    }

    /// Returns the healthy members that are run in the same way, and whose settings are all known.
    fn models(&self) -> Vec<&'f Instance> {
        let healthy = Self::all(self.facts).filter(Self::is_healthy).map(|it| it.instance);
        healthy
            .filter(|it| it.supervisor == self.instance.supervisor && it.next_start.is_complete)
            .collect()
    }
}

/// Returns the leads as sentences, and gives the finding their lines and the values of their step.
pub(super) fn add_leads(
    service: &Service<'_>,
    draft: &mut FindingBuilder,
    words: &Words,
) -> Vec<String> {
    if !service.fails_unexplained() {
        return Vec::new();
    }
    let (facts, changed, models) = (service.facts, service.changed_file(), service.models());
    let theirs: Vec<Entry<'_>> = models.iter().copied().flat_map(entries).collect();
    let mut leads = entries(service.instance);
    leads.retain(|own| theirs.iter().all(|it| (it.name, it.value) != (own.name, own.value)));
    match changed {
        Some(file) => leads.retain(|it| it.place.is_some_and(|place| place.path == file.path)),
        // Files from before a good start are no lead. A container has its settings in none.
        None if models.is_empty() || service.last_ready().is_some() => leads.clear(),
        None => {}
    }
    if leads.len() > MAX_LEADS {
        leads.clear();
    }
    let quotes = leads.iter().map(|it| it.quote).chain(changed.map(|file| &file.quote));
    draft.show(quotes.map(|line| member_evidence(facts, service.instance.member, line)));

    let (mut values, mut sentences) = (Values::new(), Vec::new());
    let place = leads.first().and_then(|it| it.place);
    let path = changed.map(|file| &file.path).or(place.map(|it| &it.path));
    values.extend(path.map(|path| ("edit-path", path.escaped().to_string())));
    values.extend(place.and_then(|it| it.line).map(|line| ("edit-line", line.to_string())));
    if !leads.is_empty() {
        let texts: Vec<Untrusted> = leads.iter().map(Entry::text).collect();
        values.insert("own-settings", words.value(&list(&texts)));
        // In a step, a setting with its value reads as the text to type.
        let names: Vec<Untrusted> = leads.iter().map(|it| Untrusted::from(it.written)).collect();
        values.insert("suspect-settings", words.value(&list(&names)));
    }
    if let Some(time) = changed.and_then(|file| file.modified) {
        values.insert("changed-at", time.to_string());
        sentences.push(fill(template("changed", words), &values));
    }
    if !leads.is_empty() && !models.is_empty() {
        let keys: Vec<Untrusted> =
            models.iter().filter_map(|it| it.member).map(|at| facts.key(at)).collect();
        values.insert("models", words.value(&list(&keys)));
        sentences.push(fill(template("differs", words), &values));
    }
    if draft.members.len() == 1 && !sentences.is_empty() {
        draft.value("has-lead", "").values.extend(values);
    }
    sentences
}
