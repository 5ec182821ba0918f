//! The lot: all trials that the lab can play, and the selection of some of them by name.

pub(super) mod one_host;
pub(super) mod timeline;
pub(super) mod watch;
mod whole;

use super::{
    kind::{self, KNOWN, Kind},
    platform::Platform,
    scenarios::{
        self, Asked, Scenario, TICKETS,
        bare::{self, Collecting},
        drawn::{self, case::Case},
        inspection, recurring,
        tickets::patroni,
    },
    scene::Scene,
    site::Site,
    transcript::Transcript,
    truth::{Draw, Truth},
};
use crate::bare::plan::Plan;

/// In place of a host: `collect` runs on all of them, and the bundles are analysed together.
const ALL_HOSTS: &str = "all-hosts";

/// In place of a host: one trial for each.
const EACH_HOST: &str = "each-host";

/// In place of a host: the trial itself decides where `collect` runs.
const OWN_HOSTS: &str = "own-hosts";

/// Groups that measure the program. Only a pattern that names them, or one of their scenarios,
/// selects them.
const BENCHMARKS: [&str; 6] =
    ["one-host", "watch", TICKETS, inspection::GROUP, "timeline", SHORT_TIMELINE];

/// The trial of the timeline that `tests/run` plays, in a group of its own.
const SHORT_TIMELINE: &str = "two-events";

const PLATFORMS: [Platform; 4] =
    [Platform::Bare, Platform::Systemd, Platform::Kubeadm, Platform::Containers];

/// Plays a trial to its end.
type Play = Box<dyn Fn(&Transcript) -> Truth + Send + Sync>;

/// A scenario on a platform, with a cluster and a host that collects.
pub(super) struct Trial {
    /// `SCENARIO/PLATFORM/MEMBERS/VERSION/HOST`, which selects this trial alone.
    pub(super) name: String,
    pub(super) has_past: bool,
    /// The trial's share of a machine with two processors, in twelfths.
    pub(super) weight: usize,
    /// Present in a trial of the whole lot.
    pub(super) draw: Option<Draw>,
    pub(super) play: Play,
}

impl Trial {
    /// Returns a trial without a past, of which two can run at once.
    fn new(name: String, play: Play) -> Self {
        Self { name, has_past: false, weight: 6, draw: None, play }
    }
}

/// The parts of one pattern. A missing part stands for the scenario's usual choices.
#[derive(Default)]
struct Pattern<'a> {
    /// Names of a scenario or its group.
    names: Vec<&'a str>,
    platform: Option<Platform>,
    members: Option<usize>,
    version: Option<&'a str>,
    host: Option<&'a str>,
}

impl<'a> Pattern<'a> {
    fn of(text: &'a str) -> Self {
        let mut pattern = Self::default();
        for word in text.split('/').filter(|word| !["all", OWN_HOSTS].contains(word)) {
            let is_host = |platform: &Platform| (0..5).any(|at| platform.host_name(at) == word);
            if let Some(platform) = PLATFORMS.into_iter().find(|it| it.name() == word) {
                pattern.platform = Some(platform);
            } else if let Ok(members) = word.parse() {
                pattern.members = Some(members);
            } else if word.starts_with("3.") || word.starts_with("2.") {
                pattern.version = Some(word);
            } else if PLATFORMS.iter().any(is_host) || [ALL_HOSTS, EACH_HOST].contains(&word) {
                pattern.host = Some(word);
            } else {
                pattern.names.push(word);
            }
        }
        pattern
    }

    fn names_it(&self, scenario: &str, group: &str) -> bool {
        self.names.iter().all(|name| [scenario, group].contains(name))
            && !(self.names.is_empty() && BENCHMARKS.contains(&group))
    }

    fn bare(&self, names: (&str, &str), plan: Plan, play: Play) -> Option<Trial> {
        self.fixed(names, Platform::Bare, plan, play)
    }

    /// Returns a trial if it fits. Its cluster and its hosts are not for choice.
    fn fixed(
        &self,
        (group, scenario): (&str, &str),
        platform: Platform,
        plan: Plan,
        play: Play,
    ) -> Option<Trial> {
        let fits = self.names_it(scenario, group)
            && self.platform.is_none_or(|wanted| wanted == platform)
            && self.members.is_none_or(|members| members == plan.members)
            && self.version.is_none_or(|version| plan.version.starts_with(version))
            && self.host.is_none();
        let name =
            format!("{scenario}/{}/{}/{}/{OWN_HOSTS}", platform.name(), plan.members, plan.version);
        fits.then_some(Trial::new(name, play))
    }

    /// Returns the trials on bare processes that the seed draws, and those with Patroni.
    fn bare_trials(&self, seed: u64) -> Vec<Trial> {
        let mut trials = Vec::new();
        for case in one_host::draw(seed) {
            let (name, plan, has_past) = (case.name.clone(), case.plan, case.past.is_some());
            let play = move |transcript: &Transcript| bare::play(&case, transcript);
            let trial = self.bare(("one-host", &name), plan, Box::new(play));
            trials.extend(trial.map(|trial| Trial { has_past, ..trial }));
        }
        for run in watch::draw(seed) {
            let (name, plan) = (run.name.clone(), Plan::of(run.version));
            let play = move |transcript: &Transcript| recurring::play(&run, transcript);
            trials.extend(self.bare(("watch", &name), plan, Box::new(play)));
        }
        let (pause, restart) = (patroni::pause_of_the_majority, patroni::restart_of_each_member);
        trials.extend(self.bare((TICKETS, "patroni-pause"), patroni::PLAN, Box::new(pause)));
        trials.extend(self.bare((TICKETS, "patroni-restart"), patroni::PLAN, Box::new(restart)));
        trials
    }

    /// Returns the trials that play one scenario on bare processes, without a past. The platform
    /// selects them all, and `all` selects none.
    fn trials_of_bare(&self, scenario: &'static bare::Scenario, seed: u64) -> Vec<Trial> {
        let is_named = self.names == [scenario.name];
        let fits = match self.platform {
            Some(platform) => platform == Platform::Bare && (is_named || self.names.is_empty()),
            None => is_named,
        };
        let listed: Vec<&str> = scenario.plans.iter().map(|plan| plan.version).collect();
        let plans = self.versions(&listed).into_iter().map(|version| scenario.plan_for(version));
        let mut trials = Vec::new();
        for plan in plans.filter(|plan| fits && self.members.is_none_or(|it| it == plan.members)) {
            for asked in self.hosts(Asked::All, Platform::Bare, plan.members) {
                let case = bare::Case {
                    name: scenario.name.to_owned(),
                    plan,
                    past: None,
                    scenarios: vec![scenario],
                    collecting: match asked[..] {
                        [host] => Collecting::On(host),
                        _ => Collecting::Everywhere,
                    },
                    seed,
                };
                let name =
                    trial_name(&case.name, Platform::Bare, plan.members, plan.version, &asked);
                let play = move |transcript: &Transcript| bare::play(&case, transcript);
                trials.push(Trial::new(name, Box::new(play)));
            }
        }
        trials
    }

    fn timeline_trials(&self, seed: u64) -> Vec<Trial> {
        let trial = |group: &str, name: &str, run: timeline::Run| {
            let (platform, plan) = (run.platform, Plan::of(run.version));
            let play = move |transcript: &Transcript| scenarios::timeline::play(&run, transcript);
            self.fixed((group, name), platform, plan, Box::new(play))
        };
        let runs = timeline::draw(seed).into_iter().enumerate();
        let drawn =
            runs.filter_map(|(at, run)| trial("timeline", &format!("events-{}", at + 1), run));
        drawn.chain(trial(SHORT_TIMELINE, SHORT_TIMELINE, timeline::short())).collect()
    }

    /// Returns the trials that fit, if the pattern names a round or one of its trials.
    fn round_trials(&self, seed: u64) -> Vec<Trial> {
        let Some(round) = self.names.iter().find_map(|name| whole::round_named(name)) else {
            return Vec::new();
        };
        let group = format!("round-{round}");
        let fits = |trial: &Trial| {
            let own = Pattern::of(&trial.name);
            self.names_it(own.names[0], &group)
                && self.platform.is_none_or(|it| own.platform == Some(it))
                && self.members.is_none_or(|it| own.members == Some(it))
                && own.version.unwrap_or_default().starts_with(self.version.unwrap_or_default())
                && self.host.is_none()
        };
        whole::draw(round, seed).into_iter().filter(fits).collect()
    }

    /// Returns trials that play one kind each, without a past or a bystander. Only its own name
    /// selects a round's kind, so that the program does not meet it early by accident.
    fn kind_trials(&self) -> Vec<Trial> {
        let mut trials = Vec::new();
        for set in kind::sets() {
            for path in kind::files_of(&set) {
                let name = kind::name_of(&path);
                if self.names == [name.as_str()] || set == KNOWN && self.names_it(&name, KNOWN) {
                    trials.extend(self.trials_of_kind(&Kind::read(&set, &path)));
                }
            }
        }
        trials
    }

    fn trials_of_kind(&self, kind: &Kind) -> Vec<Trial> {
        let mut trials = Vec::new();
        for platform in kind::PLATFORMS {
            let Some((members, version)) = self.cluster_for(kind, platform) else { continue };
            for asked in self.hosts(Asked::Last, platform, members) {
                let name = trial_name(&kind.name, platform, members, version, &asked);
                let case = Case { asked, ..Case::plain(platform, members, version, &[kind]) };
                let play = move |transcript: &Transcript| drawn::play(&case, transcript);
                trials.push(Trial::new(name, Box::new(play)));
            }
        }
        trials
    }

    /// Returns the most usual size and version that fit both the pattern and a kind.
    fn cluster_for(&self, kind: &Kind, platform: Platform) -> Option<(usize, &'static str)> {
        let sizes = if platform == Platform::Kubeadm { [1, 3, 5] } else { [3, 1, 5] };
        let is_wanted = |members: &usize| {
            self.platform.is_none_or(|it| it == platform)
                && self.members.is_none_or(|it| it == *members)
        };
        sizes.into_iter().filter(is_wanted).find_map(|members| {
            let mut versions = self.versions(kind::versions_on(platform, members)).into_iter();
            Some((members, versions.find(|version| kind.fits(platform, members, version))?))
        })
    }

    /// Returns the usual versions that fit. A full version is played even if it is not usual.
    fn versions(&self, usual: &[&'static str]) -> Vec<&'static str> {
        match self.version {
            Some(full) if full.split('.').count() == 3 => vec![&*full.to_owned().leak()],
            prefix => {
                usual.iter().copied().filter(|it| it.starts_with(prefix.unwrap_or(""))).collect()
            }
        }
    }

    /// Returns, for each trial, the hosts that collect.
    fn hosts(&self, usual: Asked, platform: Platform, members: usize) -> Vec<Vec<usize>> {
        let each = (0..members).map(|host| vec![host]);
        match (self.host, usual) {
            (Some(ALL_HOSTS), _) | (None, Asked::All) => vec![(0..members).collect()],
            (Some(EACH_HOST), _) | (None, Asked::Each) => each.collect(),
            (Some(name), _) => each.filter(|host| platform.host_name(host[0]) == name).collect(),
            (None, Asked::First) => vec![vec![0]],
            (None, Asked::Last) => vec![vec![members - 1]],
        }
    }

    fn trials_of(&self, scenario: &'static Scenario) -> Vec<Trial> {
        let mut trials = Vec::new();
        if !self.names_it(scenario.name, scenario.group) {
            return trials;
        }
        let sites = scenario.sites.iter().copied().filter(|(platform, members)| {
            self.platform.is_none_or(|it| it == *platform)
                && self.members.is_none_or(|it| it == *members)
        });
        for (platform, members) in sites {
            for version in self.versions(scenario.versions(platform)) {
                let hosts = self.hosts(scenario.asked, platform, members).into_iter();
                trials.extend(
                    hosts.map(|asked| on_hosts(scenario, platform, members, version, asked)),
                );
            }
        }
        trials
    }
}

fn trial_name(
    scenario: &str,
    platform: Platform,
    members: usize,
    version: &str,
    asked: &[usize],
) -> String {
    let host = if asked.len() > 1 { ALL_HOSTS.to_owned() } else { platform.host_name(asked[0]) };
    format!("{scenario}/{}/{members}/{version}/{host}", platform.name())
}

fn on_hosts(
    scenario: &'static Scenario,
    platform: Platform,
    members: usize,
    version: &'static str,
    asked: Vec<usize>,
) -> Trial {
    let name = trial_name(scenario.name, platform, members, version, &asked);
    let play = move |transcript: &Transcript| {
        let site = Site::up(platform, members, version, scenario.flags);
        let mut scene = Scene::open(site, transcript, asked.clone());
        scene.await_service(&scene.site.all());
        (scenario.play)(&mut scene);
        scene.close()
    };
    Trial::new(name, Box::new(play))
}

/// Returns the trials of a selection: patterns with commas between them, each of which has words
/// with slashes between them.
pub(super) fn select(selection: &str, seed: u64) -> Vec<Trial> {
    let mut trials: Vec<Trial> = Vec::new();
    for text in selection.split(',').map(str::trim) {
        let pattern = Pattern::of(text);
        let mut found: Vec<Trial> = scenarios::all().flat_map(|it| pattern.trials_of(it)).collect();
        found.extend(bare::all().flat_map(|it| pattern.trials_of_bare(it, seed)));
        found.extend(pattern.bare_trials(seed));
        found.extend(pattern.timeline_trials(seed));
        found.extend(pattern.round_trials(seed));
        found.extend(pattern.kind_trials());
        let known = scenarios::all().map(|scenario| scenario.name);
        let known: Vec<&str> = known.chain(bare::all().map(|scenario| scenario.name)).collect();
        assert!(
            !found.is_empty(),
            "{text} selects no trial; the kinds are in {}, and the scenarios are {}",
            kind::FOLDER,
            known.join(", ")
        );
        for trial in found {
            if trials.iter().all(|earlier| earlier.name != trial.name) {
                trials.push(trial);
            }
        }
    }
    trials
}

#[test]
fn a_selection_narrows_by_each_of_its_words_and_a_name_selects_its_trial() {
    let names =
        |selection: &str| select(selection, 1).into_iter().map(|it| it.name).collect::<Vec<_>>();
    assert_eq!(
        names("3.5/restore/systemd, restore/1/kubeadm/3.6.17"),
        [
            "restore/systemd/1/3.5.30/db-1",
            "restore/systemd/3/3.5.30/db-1",
            "restore/kubeadm/1/3.6.17/cp1"
        ]
    );
    assert_eq!(names("replace/kubeadm/3.5/each-host").len(), 3);
    assert!(names("all").iter().all(|name| !name.contains("/bare/")));
    assert_eq!((names("one-host").len(), names("watch").len()), (60, 30));
    assert_eq!((names("timeline").len(), names("timeline/systemd").len()), (30, 4));
    assert_eq!(names("unit-masked"), ["unit-masked/systemd/3/3.5.30/db-3"]);
    assert_eq!(names("unit-masked/1/3.4"), ["unit-masked/systemd/1/3.4.23/db-1"]);
    assert_eq!(names("disk-full/3.6.17"), ["disk-full/bare/3/3.6.17/all-hosts"]);
    assert_eq!(names("quota/bare/3.5/etcd-b"), ["quota/bare/3/3.5.16/etcd-b"]);
    assert_eq!(names("quorum-lost/2.3/each-host").len(), 3);
    for name in names("all,bare,one-host,watch,tickets,inspection,timeline") {
        assert_eq!(names(&name), std::slice::from_ref(&name));
    }
}
