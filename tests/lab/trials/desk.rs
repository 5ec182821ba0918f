//! A person's desk: a terminal on each host, and the bundles that were collected from it.

use std::{collections::BTreeMap, fs, path::Path, slice, time::Duration};

use super::{
    collector::Collector,
    probe::now_ms,
    report::Report,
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
    /// The output of the command that made it.
    printed: String,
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
    /// The outputs of other commands that reports asked for.
    outputs: Vec<Bundle>,
    /// Whether the last collection asked for root's rights.
    wants_root: bool,
    /// The hosts and the command with which root would repeat a user's collection.
    as_root: Option<(Vec<usize>, String)>,
}

/// Gives the site's login to each collection in a command.
fn with_login(site: &Site, command: &str) -> String {
    let Some((user, password)) = site.login.as_deref().and_then(|it| it.split_once(':')) else {
        return command.to_owned();
    };
    let login = format!("env ETCDCTL_USER={user} ETCDCTL_PASSWORD={password}");
    let programs = ["etcd-triage collect", "etcd-triage watch", "sh collect.sh"];
    programs.iter().fold(command.to_owned(), |all, it| all.replace(it, &format!("{login} {it}")))
}

impl<'a> Desk<'a> {
    pub(super) fn new(site: &'a Site, transcript: &'a Transcript, home: usize) -> Self {
        let (shells, bundles) = (BTreeMap::new(), BTreeMap::new());
        Self {
            site,
            transcript,
            home,
            limit: PASTE_LIMIT,
            shells,
            bundles,
            outputs: Vec::new(),
            wants_root: false,
            as_root: None,
        }
    }

    /// Begins anew on another host, without the bundles so far.
    pub(super) fn move_to(&mut self, home: usize) {
        self.home = home;
        self.bundles.clear();
        self.outputs.clear();
    }

    /// Pastes a command into the terminals of some hosts, and then waits for all of them.
    pub(super) fn paste(&mut self, hosts: &[usize], command: &str, editor: Editor) -> Vec<Outcome> {
        let site = self.site;
        let command = &with_login(site, command);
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
        let words = outcomes.iter().flat_map(|it| it.printed.split_whitespace());
        self.wants_root = words.collect::<Vec<_>>().join(" ").contains(" as root");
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
        Ok(self.collection(command, from_ms, to_ms))
    }

    /// Collects. If the program writes no bundle, the collection has none, which the judge counts.
    pub(super) fn attempt(&mut self, hosts: &[usize], command: &str) -> Collection {
        let from_ms = now_ms();
        self.collect(hosts, command).unwrap_or_else(|why| {
            self.transcript.note(&why);
            Collection { bundles: Vec::new(), ..self.collection(command, from_ms, now_ms()) }
        })
    }

    /// Makes the first collection of a question.
    pub(super) fn begin(&mut self, hosts: &[usize], collector: &Collector) -> Collection {
        let by_root = Collector { user: None, ..collector.clone() };
        self.as_root = collector.user.map(|_| (hosts.to_vec(), by_root.command()));
        self.attempt(hosts, &collector.command())
    }

    /// Repeats a user's collection as root, if its output asked for that.
    pub(super) fn repeat_as_root(&mut self) -> Option<Collection> {
        let (hosts, command) = self.as_root.take().filter(|_| self.wants_root)?;
        Some(Collection { is_repeated_as_root: true, ..self.attempt(&hosts, &command) })
    }

    /// Runs a command, and adds a copy of each terminal to the evidence, with the files it wrote.
    pub(super) fn add_output(&mut self, hosts: &[usize], command: &str) -> Collection {
        let from_ms = now_ms();
        let outcomes = self.paste(hosts, command, &|_, _| false);
        for (host, outcome) in hosts.iter().zip(outcomes) {
            let name = &self.site.hosts[*host].name;
            let mut text = format!("root@{name}:~# {command}\n{}", plain(&outcome.printed));
            for file in command.split(" > ").skip(1).filter_map(|it| it.split([';', ' ']).next()) {
                let content = self.site.ask(*host, &format!("cat /root/{file}"));
                text += &format!("root@{name}:~# cat {file}\n{}", content.unwrap_or_default());
            }
            let copy = format!("{name}-output-{}.txt", self.outputs.len() + 1);
            let path = format!("/root/{copy}");
            self.site.write(self.home, &path, text.as_bytes());
            fs::write(self.transcript.folder.join(&copy), text).expect("an output can be kept");
            self.outputs.push(Bundle { path, copy, printed: outcome.printed });
        }
        self.collection(command, from_ms, now_ms())
    }

    /// Returns the bundles whose diagnosis on this machine has an ID that `collect` did not print.
    pub(super) fn bundles_that_differ_on_site(&self) -> Vec<String> {
        let differs = |bundle: &&Bundle| {
            let report = Report::of(&self.transcript.folder, slice::from_ref(&bundle.copy));
            !report.json["id"].as_str().is_some_and(|id| bundle.printed.contains(id))
        };
        self.bundles.values().filter(differs).map(|bundle| bundle.copy.clone()).collect()
    }

    fn evidence(&self) -> impl Iterator<Item = &Bundle> {
        self.bundles.values().chain(&self.outputs)
    }

    fn collection(&self, command: &str, from_ms: u64, to_ms: u64) -> Collection {
        let bundles = self.evidence().map(|bundle| bundle.copy.clone()).collect();
        Collection { command: command.to_owned(), from_ms, to_ms, bundles, ..Collection::default() }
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
        Some(Bundle { path, copy, printed })
    }

    /// Returns the paths of the bundles on the home host, as arguments.
    pub(super) fn inputs(&self) -> String {
        self.evidence().map(|bundle| bundle.path.as_str()).collect::<Vec<_>>().join(" ")
    }
}
