//! The truth of a trial: what the lab did, what clients saw, and what the operator's steps changed.
//! It is stored beside the bundles, so that a later build can be judged on the same evidence.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
};

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{
    injections::Injections,
    outlook::{Changes, Outlook},
};

const FILE: &str = "truth.json";

/// The known facts of one trial. Times are milliseconds since 1970.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Truth {
    pub(super) members: Vec<Member>,
    pub(super) events: Vec<Event>,
    /// Present in a trial of the whole lot, and in any other whose fault is over.
    pub(super) draw: Option<Draw>,
    /// Present if the lab knows all that ever happened to the cluster.
    pub(super) plot: Option<Plot>,
    /// Present in a trial of the timeline, which has no questions.
    pub(super) injections: Option<Injections>,
    pub(super) samples: Vec<Sample>,
    #[serde(default)]
    pub(super) stalls: Vec<Stall>,
    /// The machine's load average at the end.
    pub(super) load: String,
    pub(super) keys: Vec<Key>,
    pub(super) questions: Vec<Question>,
    /// The repair that followed the last question.
    pub(super) repair: Option<Repair>,
    /// The reason why the lab could not play the trial to its end.
    pub(super) breakdown: Option<String>,
}

/// The choices that the whole lot made for a trial.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Draw {
    /// One line with the faults, the cluster, the past, the bystander and the way of collecting.
    pub(super) summary: String,
    /// Whether a fault is of a kind that this round adds.
    pub(super) is_new: bool,
    /// Whether there is a fault that stays until somebody cures it, and comes in no episodes.
    pub(super) is_lasting: bool,
    /// Whether the lab undid the faults just before the collection. They are still the expected
    /// causes.
    pub(super) is_over: bool,
}

/// A time in which the probe got no processor.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Stall {
    pub(super) to_ms: u64,
    pub(super) length_ms: u64,
}

/// The course of a trial that was drawn by lot. Its cluster has no faults but the expected causes.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Plot {
    /// The time at which the first scenario began, on a sound cluster.
    pub(super) injected_ms: u64,
    /// The members to which anything was done, in the past too.
    pub(super) touched: Vec<String>,
    /// The codes of a fault that was cured before the injection.
    pub(super) cured: Vec<String>,
    /// The codes of risks that the drawn setup really has.
    #[serde(default)]
    pub(super) risks: Vec<String>,
}

/// A member, and the address of its host.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Member {
    pub(super) name: String,
    pub(super) address: String,
}

/// An action of the lab.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Event {
    pub(super) at_ms: u64,
    pub(super) action: String,
}

/// One look of the probe at one member.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Sample {
    pub(super) at_ms: u64,
    pub(super) member: String,
    /// The ID of etcd's process on this machine.
    pub(super) process: Option<u32>,
    /// The member's own ID.
    pub(super) id: Option<String>,
    pub(super) term: Option<u64>,
    /// The ID of the member that this one takes for the leader.
    pub(super) leader: Option<String>,
    pub(super) database_bytes: Option<u64>,
    /// The duration of a write through the member, if it succeeded.
    pub(super) write_ms: Option<u64>,
    /// Whether the write was refused because the quota is reached.
    pub(super) is_full: bool,
    /// Whether the write was refused because authentication is on.
    #[serde(default)]
    pub(super) needs_login: bool,
    /// Whether the write was refused because the member is a learner.
    #[serde(default)]
    pub(super) is_learner: bool,
    /// The number of the trial's keys that the member held at that write.
    pub(super) keys: Option<u64>,
}

/// A place where clients keep data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Store {
    /// Keys of etcd.
    Etcd,
    /// ConfigMaps of the API server.
    Kubernetes,
}

/// A key or an object whose write was acknowledged.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Key {
    pub(super) name: String,
    pub(super) store: Store,
    /// The raft index of the write is at most this.
    pub(super) index: u64,
    pub(super) is_in_backup: bool,
    /// Whether the fault left an intact copy, with a member or in the backup.
    pub(super) has_survived: bool,
}

/// One occasion on which the program was asked.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Question {
    /// Tells the questions of one trial apart.
    pub(super) name: String,
    pub(super) expected: Expected,
    /// The first collection, and those that its report asked for.
    pub(super) collections: Vec<Collection>,
}

/// The right answer to a question.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Expected {
    /// Empty if nothing is wrong at the time of the question.
    pub(super) causes: Vec<Cause>,
    pub(super) details: Vec<Detail>,
    pub(super) demand: Demand,
}

/// One fault.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Cause {
    /// The codes that name it.
    pub(super) codes: Vec<String>,
    /// Empty if the fault concerns the whole cluster, or a client.
    pub(super) victims: Vec<String>,
    /// Whether the finding must list all victims, and not only some of them.
    pub(super) needs_all_victims: bool,
    /// Whether clients are hurt although the probe's writes succeed during the collection.
    pub(super) hurts_clients: bool,
    pub(super) recurrence: Option<Recurrence>,
    /// The files, units, mounts or containers that the finding must name. `|` separates
    /// alternatives.
    #[serde(default)]
    pub(super) places: Vec<String>,
    /// Words of the reason that the finding must have, in any case. `|` separates alternatives.
    #[serde(default)]
    pub(super) reasons: Vec<String>,
    /// Further codes that are true of the cluster, but do not name the cause.
    #[serde(default)]
    pub(super) symptoms: Vec<String>,
    /// Whether members other than the victims may be slow too.
    #[serde(default)]
    pub(super) slows: bool,
}

/// The course of a fault that comes in episodes.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Recurrence {
    /// The kind of pattern that describes it.
    pub(super) pattern: String,
    pub(super) period_secs: u64,
    /// Whether the evidence has enough samples to show the period.
    pub(super) shows_period: bool,
    /// The job that causes it, if the evidence can show one.
    pub(super) neighbour: Option<String>,
    /// The beginning and the end of each episode.
    pub(super) episodes: Vec<(u64, u64)>,
}

/// A statement that a report must make beside the cause.
#[derive(Clone, Serialize, Deserialize)]
pub(super) enum Detail {
    /// The first page has these words.
    Says(String),
    /// The field at this JSON pointer has this value.
    Is(String, Value),
    /// The field at this JSON pointer has at least this number.
    AtLeast(String, u64),
    /// The series of all members were read, and show no pattern.
    QuietSeries,
    /// A finding of this severity names a risk. The verdict may be about it, and need not be.
    Risk(String, Cause),
    /// All findings are notes, except those about defects of the release.
    NoWarning,
    /// The report lists this risk under "Coming up", or none.
    ComingUp(Outlook),
    /// The comparison with the earlier bundles has these changes.
    Changed(Changes),
}

/// How often the cause must be named, and the fault cured. Harm, a wrong all-clear, a false alarm
/// and a false statement always fail a trial.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Demand {
    #[default]
    Always,
    /// The fault is drawn by lot, and nine of ten in a round must be named.
    Mostly,
    /// The evidence is partial on purpose, and the result is only counted.
    Never,
    /// The evidence cannot tell the fault from a sound cluster. The report must give the details,
    /// and an all-clear that gives them is not wrong.
    DetailsOnly,
}

/// One run of `collect`, on one host or on several at once.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Collection {
    pub(super) command: String,
    pub(super) from_ms: u64,
    pub(super) to_ms: u64,
    /// The files in the trial's folder that are analysed together afterwards.
    pub(super) bundles: Vec<String>,
    /// The earlier bundles that the analysis gets with `--before`.
    #[serde(default)]
    pub(super) before: Vec<String>,
    /// Whether root repeated the collection of a user, as its output asked.
    #[serde(default)]
    pub(super) is_repeated_as_root: bool,
    /// The bundles whose analysis gave another diagnosis than `collect` had printed. Trials on bare
    /// processes look for them while they are played, since a later build may differ.
    #[serde(default)]
    pub(super) differs_on_site: Vec<String>,
}

/// The operator's work, and the state of the cluster around it.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Repair {
    pub(super) acts: Vec<Act>,
    /// The pages of `explain` that the operator followed.
    pub(super) pages: Vec<String>,
    /// The reason why the operator could not go on.
    pub(super) stop: Option<String>,
    pub(super) before: Survey,
    pub(super) after_steps: Survey,
    pub(super) after_reboot: Survey,
    pub(super) flaws: Vec<Flaw>,
}

/// A step that the operator read, and its command on one host.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Act {
    pub(super) from_ms: u64,
    pub(super) to_ms: u64,
    pub(super) sentence: String,
    pub(super) host: Option<String>,
    pub(super) command: Option<String>,
    pub(super) has_failed: bool,
    pub(super) is_dangerous: bool,
    /// Whether the command is the program's own check that the repair has worked.
    pub(super) is_final_check: bool,
    pub(super) warnings: Vec<Warning>,
}

/// A price that a page or a step announces.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Warning {
    /// Writes since the backup are lost.
    LossSinceBackup,
    /// Writes that the surviving member lacks are lost.
    LossOfOtherMembers,
    /// The data of a member is given up, and no other member may have it.
    LossOfACopy,
    /// No write will succeed for a while.
    Outage,
}

/// The result of a check that belongs to one scenario, or to the watchers.
#[derive(Clone, Serialize, Deserialize)]
pub(super) enum Flaw {
    Harm(String),
    NotCured(String),
}

/// The data of the cluster at one moment.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Survey {
    pub(super) at_ms: u64,
    pub(super) holdings: Vec<Holding>,
    /// The keys in the members' own data directories, and on data disks that are not mounted.
    /// Renamed folders and backups do not count.
    pub(super) on_disk: BTreeSet<String>,
}

/// The answers of one member, and of the API server on its host.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Holding {
    pub(super) member: String,
    pub(super) takes_writes: bool,
    /// The keys of each store that answered.
    pub(super) keys: BTreeMap<Store, BTreeSet<String>>,
    /// The member list, sorted: the name of each started voter, and the whole line of any other.
    pub(super) voters: Vec<String>,
}

impl Truth {
    /// Reads the truth in a trial's folder, if the trial was played to its end.
    pub(super) fn read(folder: &Path) -> Option<Self> {
        let text = fs::read(folder.join(FILE)).ok()?;
        Some(serde_json::from_slice(&text).expect("the truth is as the lab wrote it"))
    }

    pub(super) fn write(&self, folder: &Path) {
        let text = serde_json::to_vec(self).expect("the truth is JSON");
        // An interrupted round must not leave half a truth, which would count as a played trial.
        let (new, file) = (folder.join("truth.new"), folder.join(FILE));
        let written = fs::write(&new, text).and_then(|()| fs::rename(new, file));
        written.expect("the truth can be written");
    }

    /// Returns the length of the longest stall that reaches into a period.
    pub(super) fn longest_stall_ms(&self, from_ms: u64, to_ms: u64) -> u64 {
        let overlaps =
            |it: &&Stall| it.to_ms >= from_ms && it.to_ms.saturating_sub(it.length_ms) <= to_ms;
        self.stalls.iter().filter(overlaps).map(|it| it.length_ms).max().unwrap_or(0)
    }
}

impl Expected {
    /// Expects one cause with any of the codes, which are separated by spaces.
    pub(super) fn cause(codes: &str, victims: &[&str]) -> Self {
        let cause = Cause {
            codes: codes.split_whitespace().map(str::to_owned).collect(),
            victims: victims.iter().map(|name| (*name).to_owned()).collect(),
            ..Cause::default()
        };
        Self { causes: vec![cause], ..Self::default() }
    }

    /// Expects a sound cluster that gets no warning.
    pub(super) fn no_warning() -> Self {
        Self { details: vec![Detail::NoWarning], ..Self::default() }
    }

    /// Also expects the finding to name a file, unit, mount or container.
    pub(super) fn naming(mut self, place: &str) -> Self {
        self.causes.last_mut().expect("there is a cause").places.push(place.to_owned());
        self
    }

    /// Also expects the finding to have these words of the reason.
    pub(super) fn because(mut self, words: &str) -> Self {
        self.causes.last_mut().expect("there is a cause").reasons.push(words.to_owned());
        self
    }

    /// Turns the causes into risks of a cluster that serves. `severity` is `warning` or `info`.
    pub(super) fn into_risk(mut self, severity: &str) -> Self {
        let risks = self.causes.drain(..).map(|cause| Detail::Risk(severity.to_owned(), cause));
        self.details.extend(risks);
        self
    }

    /// Also expects these words on the first page.
    pub(super) fn saying(mut self, phrases: &[&str]) -> Self {
        self.details.extend(phrases.iter().map(|words| Detail::Says((*words).to_owned())));
        self
    }
}

impl Collection {
    /// Returns the collection, to be analysed with `--before` and an earlier one.
    pub(super) fn compared_with(&self, earlier: &Self) -> Self {
        Self { before: earlier.bundles.clone(), ..self.clone() }
    }

    /// Returns the collection with only some of its bundles, by their places in the hosts' order.
    pub(super) fn part(&self, places: &[usize]) -> Self {
        Self {
            bundles: places.iter().map(|at| self.bundles[*at].clone()).collect(),
            ..self.clone()
        }
    }
}

impl Holding {
    /// Whether the member holds the key, or `None` if its store did not answer.
    pub(super) fn has(&self, key: &Key) -> Option<bool> {
        self.keys.get(&key.store).map(|names| names.contains(&key.name))
    }
}
