//! The choices of one trial with kinds of fault.

use super::{bystander::Bystander, past::Past};
use crate::trials::{
    collector::Way,
    kind::{Kind, Need, needs_on},
    platform::Platform,
    truth::{Demand, Draw},
};

/// The features that a flag of `hosts up` provides.
const FLAGS: [(Need, &str); 4] = [
    (Need::Tls, "--tls"),
    (Need::Auth, "--auth"),
    (Need::Names, "--names"),
    (Need::DataDisks, "--data-disks"),
];

/// An event that is over when the faults begin.
pub(in crate::trials) enum History {
    Cured(Box<Kind>),
    Maintenance(Past),
}

/// A trial on real hosts, before it is played.
pub(in crate::trials) struct Case {
    pub(in crate::trials) platform: Platform,
    pub(in crate::trials) members: usize,
    /// The version after the past.
    pub(in crate::trials) version: &'static str,
    pub(in crate::trials) setup: Vec<Need>,
    pub(in crate::trials) past: Option<History>,
    pub(in crate::trials) bystander: Option<Bystander>,
    /// Injected one after the other, on different members.
    pub(in crate::trials) faults: Vec<Kind>,
    /// All hosts, in the order in which they become victims.
    pub(in crate::trials) targets: Vec<usize>,
    pub(in crate::trials) is_new: bool,
    /// Whether the lab undoes the faults just before the collection.
    pub(in crate::trials) is_over: bool,
    /// The hosts that collect.
    pub(in crate::trials) asked: Vec<usize>,
    pub(in crate::trials) way: Way,
    pub(in crate::trials) is_root: bool,
    pub(in crate::trials) demand: Demand,
    /// Decides the pauses, and the host of the past.
    pub(in crate::trials) seed: u64,
}

impl Case {
    /// Returns a case with only what its faults need. The last host is struck first, and collects.
    pub(in crate::trials) fn plain(
        platform: Platform,
        members: usize,
        version: &'static str,
        faults: &[&Kind],
    ) -> Self {
        Self {
            platform,
            members,
            version,
            setup: needs_on(platform, version, faults.iter().copied()),
            past: None,
            bystander: None,
            faults: faults.iter().copied().cloned().collect(),
            targets: (0..members).rev().collect(),
            is_new: false,
            is_over: false,
            asked: vec![members - 1],
            way: Way::Program,
            is_root: true,
            demand: Demand::Always,
            seed: 0,
        }
    }

    pub(in crate::trials) fn has(&self, need: Need) -> bool {
        self.setup.contains(&need)
    }

    pub(super) fn recurs(&self) -> bool {
        self.faults.iter().any(|kind| kind.recurs)
    }

    /// Returns the flags of `hosts up`.
    pub(super) fn flags(&self) -> Vec<&'static str> {
        FLAGS.into_iter().filter(|(need, _)| self.has(*need)).map(|(_, flag)| flag).collect()
    }

    pub(super) fn first_version(&self) -> &'static str {
        match self.past {
            Some(History::Maintenance(past)) => past.first_version(self.version),
            _ => self.version,
        }
    }

    pub(in crate::trials) fn draw(&self) -> Draw {
        Draw {
            summary: self.summary(),
            is_new: self.is_new,
            is_lasting: !(self.faults.is_empty() || self.is_over || self.recurs()),
            is_over: self.is_over,
        }
    }

    fn summary(&self) -> String {
        let faults: Vec<&str> = self.faults.iter().map(|kind| kind.name.as_str()).collect();
        let faults = if faults.is_empty() { "no fault".to_owned() } else { faults.join(" + ") };
        let mut parts = vec![if self.is_over { format!("{faults}, just over") } else { faults }];
        let flags = self.flags().into_iter().map(|flag| flag.trim_start_matches('-'));
        let setup: Vec<&str> = flags.chain(self.has(Need::Load).then_some("load")).collect();
        parts.extend((!setup.is_empty()).then(|| setup.join(", ")));
        parts.extend(self.past.as_ref().map(|past| match past {
            History::Cured(kind) => format!("after cured {}", kind.name),
            History::Maintenance(past) => format!("after {}", past.name()),
        }));
        parts.extend(self.bystander.map(|bystander| format!("beside {}", bystander.name())));
        let way = match self.way {
            Way::Program => "program",
            Way::Script => "script",
            Way::Ssh => "--ssh",
            Way::Kubectl => "--kubectl",
        };
        let user = if self.is_root { "root" } else { "a plain user" };
        parts.push(format!("{way} as {user} on {}", self.platform.host_name(self.asked[0])));
        parts.join("; ")
    }
}
