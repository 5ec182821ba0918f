//! The values of procedures that come from the members' files.

use super::StepContext;
use crate::{
    rules::finding_builder::list,
    state::files::{
        cluster::{MemberFiles, StoredCluster},
        members::{Condition, Fault},
        recovery::{Advice, Recovery},
    },
    text::Untrusted,
};

impl StepContext<'_> {
    /// Returns a value whose name begins with `files-`. An empty one is a condition that holds.
    pub(super) fn file_words(&self, name: &str) -> Option<String> {
        let name = name.strip_prefix("files-").filter(|_| !self.facts.data_dirs.is_empty())?;
        let cluster = StoredCluster::of(self.facts);
        let recovery = Recovery::of(self.facts, &cluster);
        let advice = recovery.as_ref().map(|it| it.advice);
        let is_chosen = |it: &&MemberFiles<'_>| {
            it.is_member() && it.dir.member.is_some_and(|at| self.members.first() == Some(&at))
        };
        let chosen = cluster.members.iter().find(is_chosen);
        let names = |members: &[&MemberFiles<'_>]| {
            let names: Vec<Untrusted> = members.iter().map(|it| it.name.clone()).collect();
            (!names.is_empty()).then(|| self.words.value(&list(&names)))
        };
        match name {
            "can-start" if matches!(advice?, Advice::Start | Advice::StartSound) => {
                names(&recovery?.sound)
            }
            "conflict" => matches!(advice?, Advice::Conflict(_)).then(String::new),
            "keep" => chosen?.keeps().map(|index| index.to_string()),
            "keep-more" => {
                let recovery = recovery?;
                names(&recovery.sources)
                    .filter(|_| chosen.is_some_and(|it| it.keeps() < recovery.recovery_keeps()))
            }
            "unapplied" => {
                let chosen = chosen.filter(|it| it.is_sound())?;
                let applied = chosen.dir.consistent_index().unwrap_or(0);
                (applied < chosen.dir.committed()).then(|| applied.to_string())
            }
            "damaged" => chosen?.condition.is_damaged().then(String::new),
            "without-database" => matches!(
                chosen?.condition,
                Condition::Damaged(Fault::DbDamaged | Fault::DbMissing, _)
            )
            .then(String::new),
            _ => None,
        }
    }
}
