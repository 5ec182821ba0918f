//! Arranges findings as a tree, each one below the finding that explains it.

use std::iter::successors;

use serde::Serialize;

use super::{code::Code, finding::Finding, scale::Severity};
use crate::text::Untrusted;

/// A finding and its consequences.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Branch {
    /// The index in `Diagnosis::findings`.
    pub finding: usize,
    /// The finding's code.
    pub code: Code,
    /// The keys of the finding's members.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub members: Vec<Untrusted>,
    /// The finding's direct consequences.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub follows: Vec<Branch>,
}

impl Branch {
    /// Returns all direct and indirect consequences, in the order of `findings`.
    pub fn below<'f>(&self, findings: &'f [Finding]) -> Vec<&'f Finding> {
        let mut places = Vec::new();
        self.follows.iter().for_each(|branch| branch.gather(&mut places));
        places.sort_unstable();
        places.into_iter().filter_map(|at| findings.get(at)).collect()
    }

    fn gather(&self, places: &mut Vec<usize>) {
        places.push(self.finding);
        self.follows.iter().for_each(|branch| branch.gather(places));
    }
}

/// Builds the tree of findings, keeping their order. Notes (severity `Info`) only warn of future
/// problems, so they are always roots.
pub fn tree(findings: &[Finding]) -> Vec<Branch> {
    let above: Vec<Option<usize>> =
        findings.iter().map(|finding| parent_index(finding, findings)).collect();
    // Findings that explain each other in a cycle all become roots.
    let by = above
        .iter()
        .enumerate()
        .map(|(at, by)| by.filter(|_| !is_in_cycle(at, &above)))
        .collect::<Vec<_>>();
    branches(None, &by, findings)
}

/// Whether following parents from `at` leads back to `at`. No cycle is longer than the list.
fn is_in_cycle(at: usize, above: &[Option<usize>]) -> bool {
    let up = |place: &usize| above.get(*place).copied().flatten();
    successors(up(&at), up).take(above.len()).any(|place| place == at)
}

fn branches(below: Option<usize>, above: &[Option<usize>], findings: &[Finding]) -> Vec<Branch> {
    let children = findings.iter().enumerate().zip(above).filter(|(_, by)| **by == below);
    let branch = |(at, finding): (usize, &Finding)| Branch {
        finding: at,
        code: finding.code,
        members: finding.members.clone(),
        follows: branches(Some(at), above, findings),
    };
    children.map(|(found, _)| branch(found)).collect()
}

/// Returns the index of the finding that explains this one. Among several with that code, prefers
/// one that shares a member.
fn parent_index(finding: &Finding, findings: &[Finding]) -> Option<usize> {
    let by = finding.explained_by.filter(|_| finding.severity > Severity::Info)?;
    let is_near =
        |other: &Finding| other.members.iter().any(|member| finding.members.contains(member));
    let of_code = || {
        findings
            .iter()
            .enumerate()
            .filter(|(_, other)| other.code == by && other.severity > Severity::Info)
    };
    of_code().find(|(_, other)| is_near(other)).or_else(|| of_code().next()).map(|(at, _)| at)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::{Impact, ranking::tests::finding};

    const FULL: Code = Code::new("disk.full");
    const DOWN: Code = Code::new("member.down");
    const LOST: Code = Code::new("quorum.lost");
    const NOTE: Code = Code::new("cluster.fragile");

    fn explained(code: Code, members: &[&str], by: Option<Code>) -> Finding {
        Finding { explained_by: by, ..finding(code, Impact::Degraded, members) }
    }

    fn shown(branches: &[Branch]) -> String {
        let one = |branch: &Branch| {
            let members: String = branch.members.iter().map(Untrusted::raw).collect();
            format!("{} {members}[{}]", branch.code, shown(&branch.follows))
        };
        branches.iter().map(one).collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn each_finding_appears_once_below_the_cause_on_the_same_member() {
        let findings = [
            explained(FULL, &["a"], None),
            explained(FULL, &["b"], None),
            explained(LOST, &["a", "b"], Some(FULL)),
            explained(DOWN, &["b"], Some(FULL)),
            explained(DOWN, &["a"], Some(LOST)),
            explained(NOTE, &["a"], Some(FULL)),
        ];
        let tree = tree(&findings);
        assert_eq!(
            shown(&tree),
            "disk.full a[quorum.lost ab[member.down a[]]], disk.full b[member.down b[]], cluster.fragile a[]"
        );
        let below: Vec<Code> = tree[0].below(&findings).iter().map(|f| f.code).collect();
        assert_eq!(below, [LOST, DOWN]);
    }

    #[test]
    fn findings_that_explain_each_other_become_roots() {
        let findings = [
            explained(LOST, &[], Some(DOWN)),
            explained(DOWN, &[], Some(LOST)),
            explained(FULL, &[], Some(DOWN)),
            explained(NOTE, &[], Some(NOTE)),
        ];
        assert_eq!(
            shown(&tree(&findings)),
            "quorum.lost [], member.down [disk.full []], cluster.fragile []"
        );
    }
}
