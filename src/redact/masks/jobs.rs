//! Pseudonyms for the names of programs, units and pods.
//!
//! Only the stem of a name is replaced, so `payroll.timer`, `payroll.service` and `payroll.sh`
//! still belong together.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use super::{MAX_NAMES, number, vocabulary::is_ordinary, words};

/// Programs, units and namespaces of Linux distributions and of Kubernetes. They say nothing about
/// the site, and the analysis knows some of them by name.
const PUBLIC: &str = "anacron apt apt-daily apt-daily-upgrade apt-get atd auditd awk bash btrfs \
    bzip2 cat chronyd containerd containerd-shim cp crio cron cron.daily cron.hourly cron.monthly \
    cron.weekly crond curl dash dbus dd debian-sa1 dnf dnf-makecache dockerd dpkg dpkg-db-backup \
    du e2scrub_all find fio fstrim getty grep gzip init java k3s-agent kube-apiserver kube-proxy \
    kube-controller kube-scheduler kube-system kubectl logrotate man-db mandb mdcheck_start \
    mlocate mv mysqld nginx node_exporter ntpd patroni perl pg_basebackup pg_dump pigz plocate \
    plocate-updatedb podman postgres python python3 rm rsync rsyslog rsyslogd run-parts runc sa1 \
    sa2 sadc scp sed sh sort ssh sshd sync sysstat-collect sysstat-summary systemd-journal \
    systemd-journald systemd-logind systemd-tmpfiles-clean systemd-udevd tar unattended-upgrades \
    updatedb user-runtime-dir cri-docker dbus-daemon wget xz yum zstd";

/// The beginnings of names that go on with a number, or with the name of the host.
const PUBLIC_PREFIXES: [&str; 4] =
    ["session-", "kube-apiserver-", "kube-controller-manager-", "kube-scheduler-"];

/// The endings of units. With one of them, a name is recognised in any file.
const UNIT_ENDINGS: [&str; 3] = [".service", ".timer", ".scope"];

const SCRIPT_ENDINGS: [&str; 3] = [".sh", ".py", ".pl"];

/// The table of pseudonyms for stems.
#[derive(Clone, Debug, Default)]
pub(super) struct JobNames {
    pub stems: BTreeMap<String, String>,
    new: BTreeSet<String>,
    kept: BTreeSet<String>,
}

/// Whether a word is the name of a systemd unit that runs programs.
pub(super) fn is_unit(word: &str) -> bool {
    UNIT_ENDINGS.iter().any(|ending| word.ends_with(ending))
}

/// Returns the stems in `PROGRAM`, `UNIT@INSTANCE.service` or `pod NAMESPACE/POD`.
fn stems(name: &str) -> Vec<(Range<usize>, &str)> {
    let rest = ["pod ", "container "].iter().find_map(|kind| name.strip_prefix(kind));
    let rest = rest.unwrap_or(name);
    let mut at = name.len() - rest.len();
    let mut endings = UNIT_ENDINGS.iter().chain(&SCRIPT_ENDINGS);
    let rest = endings.find_map(|ending| rest.strip_suffix(ending)).unwrap_or(rest);
    let with_span = |stem| {
        let span = at..at + str::len(stem);
        at = span.end + 1;
        (span, stem)
    };
    rest.split(['/', '@']).map(with_span).collect()
}

/// Whether a unit comes with systemd. The analysis recognises a boot by one of them.
fn is_part_of_systemd(stem: &str) -> bool {
    stem.strip_prefix("systemd-").is_some_and(|rest| rest.split('-').all(is_ordinary))
}

fn is_public(stem: &str) -> bool {
    // The analysis tells the lines of etcd's units and pods by the word in their names.
    stem.contains("etcd")
        || !stem.chars().any(char::is_alphabetic)
        || stem.ends_with(" removed]")
        || PUBLIC.split(' ').any(|name| name == stem)
        || PUBLIC_PREFIXES.iter().any(|prefix| stem.starts_with(prefix))
        || is_part_of_systemd(stem)
        || words::is_generic(stem)
        || words::is_hex_id(&stem.replace('-', ""))
        || words::is_pseudonym(stem)
}

impl JobNames {
    pub(super) fn learn(&mut self, name: &str) {
        for (_, stem) in stems(name) {
            if !self.new.contains(stem) && self.new.len() < MAX_NAMES && !is_public(stem) {
                self.new.insert(stem.to_owned());
            }
        }
    }

    pub(super) fn keep(&mut self, name: &str) {
        self.kept.extend(stems(name).into_iter().map(|(_, stem)| stem.to_owned()));
    }

    pub(super) fn assign_pseudonyms(&mut self, taken: &BTreeSet<String>) {
        let new = &std::mem::take(&mut self.new) - &self.kept;
        number(&mut self.stems, new, |n| format!("job-name-{n}"), taken);
    }

    /// Returns the span and the pseudonym of each stem of a name that has one.
    pub(super) fn replacements(&self, name: &str) -> Vec<(Range<usize>, String)> {
        let known = stems(name).into_iter().filter(|(_, stem)| !self.kept.contains(*stem));
        known.filter_map(|(span, stem)| Some((span, self.stems.get(stem)?.clone()))).collect()
    }

    /// Returns the names of units, each with its replacement. A stem alone, such as `timeout`, may
    /// be a word of etcd's log.
    pub(super) fn words(&self) -> Vec<(String, String)> {
        let stems = self.stems.iter().filter(|(stem, _)| !self.kept.contains(*stem));
        let units = stems.flat_map(|(stem, with)| {
            UNIT_ENDINGS.map(|ending| (format!("{stem}{ending}"), format!("{with}{ending}")))
        });
        units.collect()
    }

    /// Returns the name behind a pseudonym. Any process can choose it.
    pub(super) fn real_name(&self, pseudonym: &str) -> Option<String> {
        let (real, _) = self.stems.iter().find(|(_, with)| *with == pseudonym)?;
        Some(words::percent_encoded(real))
    }
}
