//! Turns the pod rows of the collection table into steps.

use super::{ASK_HOSTS, NO_POD, Pod, tool};
use crate::{
    collect::{
        Options, Plan, Site, Step, StepAction, When,
        plan::{self, file_name, table::PlanValues},
    },
    sort::StableSort,
};

/// The reason recorded in place of a query to a pod with unknown settings.
const UNKNOWN_SETTINGS_REASON: &str =
    "the listen address of this etcd is in a file on its host: collect from that host with --ssh";

/// Supplies the values and commands for the pod rows of the table of collection steps.
struct PodValues<'a> {
    pods: &'a [Pod],
    /// The message from the search for pods.
    found: &'a str,
    program: &'static str,
    site: &'a Site,
    options: &'a Options,
}

impl PlanValues for PodValues<'_> {
    fn values(&self, name: &str, item: &str) -> Vec<String> {
        let names = |wanted: &dyn Fn(&Pod) -> bool| {
            self.pods.iter().filter(|pod| wanted(pod)).map(|pod| pod.name.clone()).collect()
        };
        match name {
            // The manifest gets a row even when no pod was queried.
            "no_pod" if self.pods.is_empty() => {
                vec![if self.found.is_empty() { NO_POD } else { self.found }.to_owned()]
            }
            "pod" => names(&|_| true),
            // An external etcd has no pod, but its API server may answer.
            "api_metrics" if !self.found.starts_with(ASK_HOSTS) => self
                .site
                .program(self.program)
                .map(|_| self.program.to_owned())
                .into_iter()
                .collect(),
            "cluster" if !self.options.this_host_only => vec!["yes".to_owned()],
            "first_pod" => self.pods.iter().take(1).map(|pod| pod.name.clone()).collect(),
            "restarted_pod" => names(&|pod| pod.was_restarted),
            "container" => self
                .pods
                .iter()
                .filter(|pod| pod.name == item)
                .map(|pod| pod.container.clone())
                .collect(),
            "since" => {
                let since =
                    self.options.window.since_time().map(|time| format!("--since-time={time}"));
                vec![since.unwrap_or_else(|| "--since=24h".to_owned())]
            }
            _ => Vec::new(),
        }
    }

    fn set_action(&self, step: &mut Step, item: &str, action: &str, words: Vec<String>) {
        if action == "api" {
            let argv = std::iter::once(self.program.to_owned()).chain(words).collect();
            step.action = plan::run(self.site, argv);
            return;
        }
        let Some(pod) = self.pods.iter().find(|pod| pod.name == item) else {
            step.action = StepAction::Nothing { why: words.concat().into(), missed: true };
            return;
        };
        step.node = Some(file_name(&pod.node));
        let argv = match action {
            "ask" => pod.etcdctl(self.program, self.options, &words),
            "get" => pod.fetch(self.program, self.options, &words.concat()),
            "metrics" => {
                let forwarded = pod.port_forward_command(self.program, self.options);
                forwarded.or_else(|| pod.fetch(self.program, self.options, "/metrics"))
            }
            _ => {
                let program = [self.program, "-n", &pod.namespace].map(str::to_owned);
                Some(program.into_iter().chain(words).collect())
            }
        };
        let unknown = StepAction::Nothing { why: UNKNOWN_SETTINGS_REASON.into(), missed: true };
        step.action = argv.map_or(unknown, |argv| plan::run(self.site, argv));
    }
}

impl Plan {
    /// Adds the steps for `pods`, and the message from the search for them.
    pub fn add_pods(&mut self, site: &Site, pods: &[Pod], found: String, options: &Options) {
        let values = PodValues { pods, found: &found, program: tool(site), site, options };
        self.steps.extend(plan::table::steps(options, &values));
        // Move all second samples to the end. Otherwise those of the pods would directly follow
        // their first samples.
        self.steps.stable_sort_by_key(|step| step.when == When::AfterInterval);
        pods.iter().for_each(|pod| self.withheld.merge(&pod.withheld));
        self.found.push(found);
    }
}
