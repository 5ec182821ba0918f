//! The actions of the lab on bare processes, for a trial's events and its provenance.

use std::{
    fmt::Write as _,
    time::{Duration, Instant},
};

use crate::bare::{cluster::Cluster, journal::now_us, plan::Settings};

/// Describes the emulation, which is the same for all clusters of bare processes.
const EMULATED: &str = "namespaces stand for hosts; each has a root, a disk (a loop device) and a network of its own, and all share one kernel, \
    processor and clock. systemd does not run: its lines about the unit are written by the lab, in its wording, at the moments when they were due. \
    The journals were written by `systemd-journal-remote` from etcd's output with the times of its arrival. What etcd 3.3 and 3.4 would \
    hand to journald in parts (priority, package, message) was taken apart by the lab";

/// The timeline of one lab.
pub(super) struct Story {
    began: Instant,
    lines: Vec<(Duration, String)>,
}

impl Story {
    /// Begins now.
    pub(super) fn begin() -> Self {
        Self { began: Instant::now(), lines: Vec::new() }
    }

    /// Notes an action that has just happened or ended.
    pub(super) fn note(&mut self, line: impl Into<String>) {
        self.lines.push((self.began.elapsed(), line.into()));
    }

    /// Whether any action involved the node with this name.
    pub(super) fn involves(&self, node: &str) -> bool {
        self.lines
            .iter()
            .any(|(_, line)| line.contains(node) || line.contains("all members were re"))
    }

    /// Returns each action, with its time in milliseconds since 1970.
    pub(super) fn timeline(&self) -> Vec<(u64, String)> {
        let began = Duration::from_micros(now_us()).saturating_sub(self.began.elapsed());
        let at_ms = |at: Duration| u64::try_from((began + at).as_millis()).expect("the time fits");
        self.lines.iter().map(|(at, line)| (at_ms(*at), line.clone())).collect()
    }

    /// The text of a trial's `provenance.md`.
    pub(super) fn provenance(
        &self,
        name: &str,
        about: &str,
        seed: u64,
        cluster: &Cluster,
    ) -> String {
        let plan = cluster.plan();
        let settings_source = match plan.settings {
            Settings::Flags => "by flags",
            Settings::Environment => "by environment variables",
        };
        let nodes: Vec<String> = cluster
            .members
            .iter()
            .map(|member| format!("{} ({})", member.node.name(), member.node.address()))
            .collect();
        let mut out = format!("# {name}\n\n- What: {about}\n");
        let mut line = |text: String| writeln!(out, "- {text}").expect("a string takes all");
        line("Evidence: the bundles of `etcd-triage collect`.".to_owned());
        line(format!("Versions: etcd {}, settings {settings_source}.", plan.version));
        line(format!("Nodes: {}; made for this trial.", nodes.join(", ")));
        line(format!("Emulated: {EMULATED}."));
        line(format!(
            "Seed: {seed}. It decides who is the victim, how large the load is, and how long pauses are."
        ));
        line("Commands:".to_owned());
        for member in &cluster.members {
            writeln!(out, "  - {}: `{}`", member.node.name(), member.unit.command_line())
                .expect("a string takes all");
        }
        out.push_str("- Known, by seconds since the start:\n");
        for (at, text) in &self.lines {
            writeln!(out, "  - {:.1}: {text}", at.as_secs_f64()).expect("a string takes all");
        }
        out
    }
}
