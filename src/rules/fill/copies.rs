//! The values of steps that say what is lost with a copy of the data.

use super::StepContext;
use crate::{
    facts::MemberIndex,
    rules::finding_builder::list,
    state::copies::{Copies, DataCopy, EarlierLife, Stake},
    text::Untrusted,
};

impl StepContext<'_> {
    /// Returns a value whose name begins with `data-of-`. An empty one is a condition that holds.
    pub(super) fn copy_words(&self, name: &str) -> Option<String> {
        let name = name.strip_prefix("data-of-")?;
        let copies = Copies::of(self.facts);
        let chosen = self.members.first().copied();
        let revision = |copy: &DataCopy<'_>| copy.revision_number().map(|it| it.to_string());
        let is_so = |holds: bool| holds.then(String::new);
        match name {
            "member-is-last" => self.names(&self.at_stake(&copies).0),
            "member-is-lacking-on" => self.names(&self.at_stake(&copies).1),
            "member-is-unknown" => is_so(self.at_stake(&copies).2),
            "member-is-gone" => is_so(copies.of_member(chosen?)?.holds_nothing(self.facts)),
            "member-revision" => revision(copies.of_member(chosen?)?),
            "others-is-newer" => self.names_of(&copies.not_covered_by(chosen?)),
            "others-revision" => {
                let newer = copies.not_covered_by(chosen?);
                revision(newer.into_iter().max_by_key(|copy| copy.revision_number())?)
            }
            "others-is-kept" => is_so(copies.covers_all(chosen?)),
            "cluster-is-on" => self.names_of(&copies.holders()),
            "cluster-revision" => revision(copies.holders().first()?),
            "cluster-is-elsewhere" => self.names(&Vec::from_iter(copies.split_off())),
            "cluster-is-outvoted" => {
                self.names_of(&copies.holders()).filter(|_| copies.is_cluster_new())
            }
            "cluster-was-in" => self.old_places(&copies),
            _ => None,
        }
    }

    /// Returns, for the members to act on: those that began anew if one of them has the last copy,
    /// those that lack its writes, and whether anything is unknown.
    fn at_stake(&self, copies: &Copies<'_>) -> (Vec<MemberIndex>, Vec<MemberIndex>, bool) {
        let (mut anew, mut lacking, mut is_unknown) =
            (Vec::new(), Vec::new(), self.members.is_empty());
        for at in self.members {
            match copies.stake(*at) {
                Stake::Nothing => {}
                Stake::OwnWrites(members) => lacking.extend(members),
                Stake::OnlyCopy(members) => anew.extend(members),
                Stake::Unknown => is_unknown = true,
            }
        }
        (anew, lacking, is_unknown)
    }

    /// Returns the disks that are not mounted, and the folders with data from before a new cluster.
    fn old_places(&self, copies: &Copies<'_>) -> Option<String> {
        let places = (0..self.facts.members.len()).filter_map(|at| self.facts.data_place(at));
        let mounts = places.filter_map(|place| place.missing_mount.as_ref());
        let signs = copies.refounded.iter().flat_map(|anew| &anew.earlier_life);
        let hosts = signs.filter(|(_, sign)| matches!(sign, EarlierLife::OtherCopy(_)));
        let folders = hosts.filter_map(|(at, _)| self.facts.data_place(*at)?.other_copies.first());
        let paths: Vec<Untrusted> = mounts
            .map(|mount| mount.value.mount_point.clone())
            .chain(folders.map(|copy| copy.path.clone()))
            .collect();
        (!paths.is_empty()).then(|| self.words.value(&list(&paths)))
    }

    fn names_of(&self, copies: &[&DataCopy<'_>]) -> Option<String> {
        self.names(&copies.iter().map(|copy| copy.member).collect::<Vec<_>>())
    }

    fn names(&self, members: &[MemberIndex]) -> Option<String> {
        let hosts: Vec<Untrusted> = members.iter().map(|at| self.host(*at)).collect();
        (!hosts.is_empty()).then(|| self.words.value(&list(&hosts)))
    }
}
