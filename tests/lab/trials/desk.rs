//! A person's desk: a terminal on each host, and the bundles that were collected from it.

use std::{collections::BTreeMap, fs, path::Path, time::Duration};

use super::{
    probe::now_ms,
    shell::{Editor, Outcome, Shell},
    site::Site,
    transcript::{Transcript, plain},
    truth::Collection,
};

/// Longer than systemd's start timeout (90 s), and than a debug build needs to collect.
const PASTE_LIMIT: Duration = Duration::from_secs(240);

/// A bundle on the home host, and the name of its copy in the trial's folder.
struct Bundle {
    path: String,
    copy: String,
}

/// Terminals that stay open, and the evidence so far.
pub(super) struct Desk<'a> {
    pub(super) site: &'a Site,
    pub(super) transcript: &'a Transcript,
    /// The host on which the reports are read.
    pub(super) home: usize,
    /// The time that a command may take.
    pub(super) limit: Duration,
    shells: BTreeMap<usize, Shell>,
    /// The newest bundle from each host that collected.
    bundles: BTreeMap<usize, Bundle>,
}

impl<'a> Desk<'a> {
    pub(super) fn new(site: &'a Site, transcript: &'a Transcript, home: usize) -> Self {
        let (shells, bundles) = (BTreeMap::new(), BTreeMap::new());
        Self { site, transcript, home, limit: PASTE_LIMIT, shells, bundles }
    }

    /// Begins anew on another host, without the bundles so far.
    pub(super) fn move_to(&mut self, home: usize) {
        self.home = home;
        self.bundles.clear();
    }

    /// Pastes a command into the terminals of some hosts, and then waits for all of them.
    pub(super) fn paste(&mut self, hosts: &[usize], command: &str, editor: Editor) -> Vec<Outcome> {
        let site = self.site;
        for host in hosts {
            self.transcript.note(&format!("{}# {command}", site.hosts[*host].name));
            self.shells.entry(*host).or_insert_with(|| Shell::open(site, *host)).send(command);
        }
        let finish = |host: &usize| {
            let shell = self.shells.remove(host).expect("the terminal is open");
            let (shell, outcome) = shell.finish(self.limit, &|path| editor(*host, path));
            self.shells.extend(shell.map(|shell| (*host, shell)));
            self.transcript.quote(&outcome.printed);
            if outcome.exit_code != Some(0) {
                self.transcript.note(&format!("{}: {}", site.hosts[*host].name, outcome.end()));
            }
            outcome
        };
        hosts.iter().map(finish).collect()
    }

    /// Pastes a command that opens no editor on one host.
    pub(super) fn run(&mut self, host: usize, command: &str) -> Outcome {
        self.paste(&[host], command, &|_, _| false).remove(0)
    }

    /// Runs a script of the lab that stands for work by hand, and returns whether it succeeded.
    pub(super) fn pipe(&self, host: usize, label: &str, script: &str) -> bool {
        self.transcript.note(&format!("{}, by hand: {label}", self.site.hosts[host].name));
        let output = self.site.feed(host, r#"eval "$(cat)""#, script.as_bytes());
        self.transcript.quote(&String::from_utf8_lossy(&[output.stdout, output.stderr].concat()));
        output.status.success()
    }

    /// Runs a `collect` command on some hosts at once, and brings their bundles to the home host.
    pub(super) fn collect(&mut self, hosts: &[usize], command: &str) -> Result<Collection, String> {
        self.site.store_journals();
        let from_ms = now_ms();
        let outcomes = self.paste(hosts, command, &|_, _| false);
        let to_ms = now_ms();
        for (host, outcome) in hosts.iter().zip(outcomes) {
            let Some(mut bundle) = self.keep_bundle(*host, &outcome) else {
                return Err(format!("`{command}` wrote no bundle: {}", outcome.summary()));
            };
            if *host != self.home {
                let bytes = self.site.read(*host, &bundle.path);
                bundle.path = format!("/root/{}", bundle.copy);
                self.site.write(self.home, &bundle.path, &bytes);
            }
            self.bundles.insert(*host, bundle);
        }
        let bundles = self.bundles.values().map(|bundle| bundle.copy.clone()).collect();
        Ok(Collection { command: command.to_owned(), from_ms, to_ms, bundles })
    }

    /// Copies the bundle that a command has announced, if any, to the trial's folder. Returns
    /// whether there was one.
    pub(super) fn has_kept_bundle(&self, host: usize, outcome: &Outcome) -> bool {
        self.keep_bundle(host, outcome).is_some()
    }

    fn keep_bundle(&self, host: usize, outcome: &Outcome) -> Option<Bundle> {
        let printed = plain(&outcome.printed);
        let path = printed.rsplit_once("Bundle:")?.1.split_whitespace().next()?;
        // The terminals begin in root's home folder.
        let path = Path::new("/root").join(path).display().to_string();
        let name = |number: usize| format!("{}-{number}.tar.gz", self.site.hosts[host].name);
        let copy = (1..).map(name).find(|name| !self.transcript.folder.join(name).exists())?;
        let kept = fs::write(self.transcript.folder.join(&copy), self.site.read(host, &path));
        kept.expect("a bundle can be kept");
        Some(Bundle { path, copy })
    }

    /// Returns the paths of the bundles on the home host, as arguments.
    pub(super) fn inputs(&self) -> String {
        self.bundles.values().map(|bundle| bundle.path.as_str()).collect::<Vec<_>>().join(" ")
    }
}
