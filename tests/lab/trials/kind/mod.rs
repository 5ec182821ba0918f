//! Reads the kinds of fault. Each is a bash file whose header fixes the right answer, as
//! `kinds/README.md` describes.

mod tests;

use std::{
    fs,
    path::{Path, PathBuf},
};

use serde::Deserialize;

use super::platform::Platform;

pub(super) const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/lab/trials/kinds");

/// The set of the kinds that are new in no round.
pub(super) const KNOWN: &str = "known";

pub(super) const PLATFORMS: [Platform; 3] =
    [Platform::Systemd, Platform::Kubeadm, Platform::Containers];
pub(super) const SIZES: [usize; 3] = [1, 3, 5];

/// The versions of etcd on real hosts, the most usual first.
pub(super) const VERSIONS: [&str; 7] =
    ["3.5.30", "3.6.17", "3.4.23", "3.7.5", "3.5.16", "3.5.1", "3.3.25"];

/// Codes that fit most faults, and so name none without a reason.
const SYMPTOMS: [&str; 2] = ["member.down", "quorum.lost"];

/// A feature that a site must have, or must lack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Need {
    Tls,
    NoTls,
    Auth,
    NoAuth,
    Names,
    Addresses,
    DataDisks,
    Load,
    Backup,
}

const OPPOSITES: [[Need; 2]; 3] =
    [[Need::Tls, Need::NoTls], [Need::Auth, Need::NoAuth], [Need::Names, Need::Addresses]];

/// The hosts on which a fault is injected.
#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Victims {
    #[default]
    One,
    Leader,
    Follower,
    Majority,
    All,
}

/// The fate of the victims' data.
#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Data {
    #[default]
    Kept,
    Displaced,
    Lost,
}

/// A function or shell line that the operator runs for a step in words that has a cue.
#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Deed {
    pub(super) cues: Vec<String>,
    pub(super) run: String,
}

/// A change that the operator makes in the file that a step with a cue opens.
#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Edit {
    pub(super) cues: Vec<String>,
    pub(super) from: String,
    pub(super) to: String,
}

/// A kind of fault. All fields but the first two are the keys of its header.
#[derive(Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Kind {
    #[serde(skip)]
    pub(super) name: String,
    #[serde(skip)]
    pub(super) script: String,
    source: Option<String>,
    platforms: Vec<String>,
    members: Option<Vec<usize>>,
    versions: Option<Vec<String>>,
    pub(super) needs: Vec<Need>,
    pub(super) victims: Victims,
    pub(super) is_cluster_wide: bool,
    pub(super) reboots: bool,
    pub(super) recurs: bool,
    pub(super) codes: Vec<String>,
    pub(super) reason: Option<String>,
    pub(super) undo_hides_reason: bool,
    pub(super) place: Option<String>,
    pub(super) symptoms: Vec<String>,
    pub(super) hurts_clients: bool,
    pub(super) slows: bool,
    pub(super) data: Data,
    pub(super) combines: bool,
    pub(super) quota_bytes: Option<u64>,
    pub(super) deeds: Vec<Deed>,
    pub(super) edits: Vec<Edit>,
}

/// Returns the versions that the lot draws for a cluster. On kubeadm, each costs a stored cluster.
pub(super) fn versions_on(platform: Platform, members: usize) -> &'static [&'static str] {
    match (platform, members) {
        (Platform::Kubeadm, 1) => &VERSIONS[..2],
        (Platform::Kubeadm, 3) => &VERSIONS[..1],
        (Platform::Kubeadm, _) => &[],
        _ => &VERSIONS,
    }
}

/// Whether the lab can log in without leaving traces. etcd 3.3 logs each login as a slow request.
pub(super) fn allows_auth(version: &str) -> bool {
    !is_within(version, "3.3")
}

/// Returns the needs of some kinds, with the features that their cluster leaves no choice in.
pub(super) fn needs_on<'a>(
    platform: Platform,
    version: &str,
    kinds: impl IntoIterator<Item = &'a Kind>,
) -> Vec<Need> {
    let mut needs: Vec<Need> = kinds.into_iter().flat_map(|it| &it.needs).copied().collect();
    if platform == Platform::Kubeadm {
        needs.extend([Need::Tls, Need::NoAuth, Need::Addresses]);
    } else if !allows_auth(version) {
        needs.push(Need::NoAuth);
    }
    needs
}

/// Whether one site can meet all these needs.
pub(super) fn are_compatible(needs: &[Need]) -> bool {
    !OPPOSITES.iter().any(|pair| pair.iter().all(|need| needs.contains(need)))
}

fn sorted_entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder)
        .unwrap_or_else(|why| panic!("the kinds in {} cannot be read: {why}", folder.display()));
    let mut paths: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    paths.sort_by(|one, other| one.as_os_str().cmp(other.as_os_str()));
    paths
}

/// Returns the name of the kind or the set at a path.
pub(super) fn name_of(path: &Path) -> String {
    path.file_stem().unwrap_or_default().to_string_lossy().into_owned()
}

/// Returns the names of all sets.
pub(super) fn sets() -> Vec<String> {
    let entries = sorted_entries(Path::new(FOLDER));
    entries.iter().filter(|path| path.is_dir()).map(|path| name_of(path)).collect()
}

/// Returns the files of a set, in the order of their names.
pub(super) fn files_of(set: &str) -> Vec<PathBuf> {
    let mut files = sorted_entries(&Path::new(FOLDER).join(set));
    files.retain(|path| path.extension().is_some_and(|extension| extension == "sh"));
    files
}

fn require(holds: bool, mistake: &str) -> Result<(), String> {
    if holds { Ok(()) } else { Err(mistake.to_owned()) }
}

impl Kind {
    /// Reads all kinds of a set. A mistake in any of them fails at once, before a site is started.
    pub(super) fn read_set(set: &str) -> Vec<Self> {
        files_of(set).iter().map(|path| Self::read(set, path)).collect()
    }

    pub(super) fn read(set: &str, path: &Path) -> Self {
        let script = fs::read_to_string(path).map_err(|why| why.to_string());
        let kind = script.and_then(|script| Self::parse(set, &name_of(path), &script));
        kind.unwrap_or_else(|why| panic!("{}: {why}\nSee {FOLDER}/README.md.", path.display()))
    }

    fn parse(set: &str, name: &str, script: &str) -> Result<Self, String> {
        // Other lines stay as empty ones, so that an error has the file's own line number.
        let lines = script.lines().map(|line| line.strip_prefix("#:").unwrap_or_default());
        let header = lines.collect::<Vec<_>>().join("\n");
        let header: Self = toml::from_str(&header).map_err(|why| why.to_string())?;
        let kind = Self { name: name.to_owned(), script: script.to_owned(), ..header };
        require(set == KNOWN || kind.source.is_some(), "a new kind needs a `source`")?;
        for function in ["inject", "has_struck"] {
            require(kind.defines(function), &format!("the function `{function}` is missing"))?;
        }
        kind.check_sites()?;
        kind.check_answer()?;
        Ok(kind)
    }

    fn check_sites(&self) -> Result<(), String> {
        require(!self.platforms.is_empty(), "`platforms` is missing")?;
        for members in self.members.iter().flatten() {
            require(SIZES.contains(members), &format!("no site has {members} members"))?;
        }
        for prefix in self.versions.iter().flatten() {
            let exists = VERSIONS.iter().any(|version| is_within(version, prefix));
            require(exists, &format!("{prefix} is none of the versions {}", VERSIONS.join(", ")))?;
        }
        for name in &self.platforms {
            let exists = PLATFORMS.iter().any(|platform| platform.name() == name);
            require(exists, &format!("{name} is not systemd, kubeadm or containers"))?;
        }
        require(self.site_count() > 0, "no site has these platforms, members, versions and needs")
    }

    fn check_answer(&self) -> Result<(), String> {
        require(!self.codes.is_empty(), "`codes` is missing")?;
        for code in self.codes.iter().chain(&self.symptoms) {
            let exists = etcd_triage::rules::find(code).is_some();
            require(exists, &format!("the program has no code {code}"))?;
        }
        let names_cause = self.codes.iter().any(|code| !SYMPTOMS.contains(&code.as_str()));
        require(names_cause || self.reason.is_some(), "the code of a symptom needs a `reason`")?;
        let of_deeds = self.deeds.iter().map(|deed| &deed.cues);
        let mut cues = of_deeds.chain(self.edits.iter().map(|edit| &edit.cues));
        require(cues.all(|cues| !cues.is_empty()), "a deed or an edit has no cue")
    }

    pub(super) fn defines(&self, function: &str) -> bool {
        self.script.contains(&format!("\n{function}()"))
    }

    pub(super) fn has_one_victim(&self) -> bool {
        !matches!(self.victims, Victims::Majority | Victims::All)
    }

    /// Whether the kind can be played on such a cluster.
    pub(super) fn fits(&self, platform: Platform, members: usize, version: &str) -> bool {
        self.platforms.iter().any(|name| name == platform.name())
            && self.members.as_ref().is_none_or(|sizes| sizes.contains(&members))
            && (members > 1 || self.victims != Victims::Follower)
            && self.versions.as_ref().is_none_or(|all| all.iter().any(|it| is_within(version, it)))
            && are_compatible(&needs_on(platform, version, [self]))
    }

    /// Whether the kind can be played on such a cluster, with some version.
    pub(super) fn fits_site(&self, platform: Platform, members: usize) -> bool {
        versions_on(platform, members).iter().any(|version| self.fits(platform, members, version))
    }

    /// Counts the pairs of a platform and a size on which the kind can be played.
    pub(super) fn site_count(&self) -> usize {
        let sites = PLATFORMS.into_iter().flat_map(|platform| SIZES.map(|size| (platform, size)));
        sites.filter(|(platform, members)| self.fits_site(*platform, *members)).count()
    }
}

/// Whether a version begins with these whole numbers. 3.5.16 is within 3.5, but not within 3.5.1.
fn is_within(version: &str, prefix: &str) -> bool {
    version.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}
