//! Resolves the variables and actions of the plan table for the local host.

use super::{
    Options, Site, Step, StepAction,
    connection::{Connection, RKE2_CRICTL},
    file_name,
    placeholders::Port,
    run,
    table::PlanValues,
};
use crate::collect::{
    allowlist,
    figures::{FileSource, MemberFolders},
    job_runs::{CRON_TAGS, UNIT_MESSAGE_IDS},
    now,
    other_members::{host_of, is_loopback, port_of},
    site::{ApiServer, Data, copies::STAT_FORMAT, setup::Setup},
};

/// The units of etcd clients. Their log lines about etcd show the impact on them.
pub(in crate::collect) const CLIENTS: &[&str] = &["kube-proxy"];

/// The reason recorded for rows that need the data directory when none was found.
pub(in crate::collect) const NO_DATA_DIR: &str =
    "no data directory was found: name it with --data-dir";

/// The reason recorded for those rows when the host has no path to the data directory.
pub(in crate::collect) const IN_STOPPED_CONTAINER: &str =
    "the data directory is in no folder of the host, and its container is not running";

/// The reason recorded for rows that need an etcd process when none was found.
pub(in crate::collect) const NO_PROCESS: &str = "no etcd process was found on this host";

/// The reason recorded when all etcd processes belong to other clusters.
pub(in crate::collect) const NO_OWN_PROCESS: &str =
    "no etcd process of this cluster was found on this host";

/// The reason recorded when the other members cannot be asked for their metrics.
pub(in crate::collect) const CLOSED_HTTP: &str =
    "the members serve their metrics only to their own hosts";

/// A host and the etcd setup found on it.
pub(super) struct Host<'a> {
    pub site: &'a Site,
    pub options: &'a Options,
    pub connection: Connection,
    /// Whether etcd of other clusters runs here.
    pub has_other_clusters: bool,
    pub data: Data,
    /// The source and the lines of the description of the chosen etcd.
    pub instance: Option<(String, Vec<String>)>,
    pub setup: Setup,
    /// The member's folder and others like it, with their main files.
    pub data_files: Vec<String>,
    /// Files into which etcd writes its log.
    pub own_logs: Vec<String>,
    pub api_server: Option<ApiServer>,
}

impl Host<'_> {
    /// Returns the folders of the member whose data directory is `data_dir`.
    fn member_folders(&self, data_dir: &str) -> MemberFolders {
        // A directory that the operator names may be a copy, or belong to a second member.
        let is_configured = self.data.is_configured;
        let processes = self.site.processes.first().filter(|_| is_configured);
        let wal = self.site.lasting_path("wal-dir").filter(|_| is_configured);
        MemberFolders {
            data: data_dir.to_owned(),
            wal: self.options.wal_dir.clone().or(wal),
            pids: processes.map(|process| process.pid).into_iter().collect(),
        }
    }

    /// Returns the action that asks the engine about a container.
    fn inspect(&self, id: &str) -> StepAction {
        let argv: Vec<String> = self.setup.inspect.iter().cloned().chain([id.to_owned()]).collect();
        let is_rke2 = argv.iter().any(|word| word == "crictl") && self.site.can_read(RKE2_CRICTL);
        let mut action = run(self.site, argv);
        if let StepAction::Run { env, .. } = &mut action {
            env.extend(is_rke2.then(|| ("CRI_CONFIG_FILE".to_owned(), RKE2_CRICTL.to_owned())));
        }
        action
    }

    /// Returns the log files of etcd's container: the kubelet's, or that of a stopped Docker.
    fn container_logs(&self) -> Vec<String> {
        let mut logs = self.site.container_logs("etcd");
        if let Some(folder) = self.setup.stored.as_ref().filter(|_| logs.is_empty()) {
            let id = folder.rsplit('/').next().unwrap_or_default();
            logs.push(format!("{folder}/{id}-json.log"));
        }
        logs
    }

    /// Returns the values of the variables about the API server.
    fn of_api_server(&self, name: &str) -> Option<Vec<String>> {
        let server = self.api_server.as_ref()?;
        Some(match name {
            "api_server" => vec![server.from.clone()],
            "api_server_flags" => {
                server.flags.iter().map(|(name, value)| format!("--{name}={value}")).collect()
            }
            "api_server_cert" => vec![self.site.api_server_file(server, "etcd-certfile")?],
            "api_server_ca" => vec![self.site.api_server_file(server, "etcd-cafile")?],
            // An API server of another etcd need not have a certificate that this one accepts.
            _ => {
                let own = self.site.setting("advertise-client-urls")?.value;
                let is_own = |url: &str| {
                    own.split(',').any(|own| {
                        own == url || is_loopback(host_of(url)) && port_of(own) == port_of(url)
                    })
                };
                server.flags.get("etcd-servers")?.split(',').find(|url| is_own(url))?;
                vec![self.site.host_path(self.site.setting("trusted-ca-file")?).value]
            }
        })
    }
}

/// Returns `words` if `condition` holds, otherwise an empty list.
fn only_if(condition: bool, words: &[&str]) -> Vec<String> {
    if condition { words.iter().map(|word| (*word).to_owned()).collect() } else { Vec::new() }
}

impl PlanValues for Host<'_> {
    fn values(&self, name: &str, _: &str) -> Vec<String> {
        let Self { site, options, connection: reach, own_logs, .. } = self;
        let list = |one: Option<String>| one.into_iter().collect::<Vec<_>>();
        let process = site.processes.first().filter(|process| !process.is_embedded);
        let [since, until, moment] = options.window.parts();
        let window = |part: &str| only_if(!part.is_empty(), &[part]);
        match name {
            "host" => vec![site.host.clone()],
            "http_url" => reach.http.iter().take(1).cloned().collect(),
            "client_port" => {
                list(reach.endpoints.first().and_then(|url| port_of(url)).map(str::to_owned))
            }
            "peer_port" => {
                vec![
                    reach.shared.own_peer.as_deref().and_then(port_of).unwrap_or("2380").to_owned(),
                ]
            }
            "cluster" => only_if(!options.this_host_only, &["yes"]),
            "members" | "members_http" | "members_metrics" | "members_peer" | "own_peer"
            | "closed_http"
                if options.this_host_only =>
            {
                Vec::new()
            }
            "members" => list(reach.placeholder(Port::Client)),
            "members_v2" => {
                let is_on = site.setting("enable-v2").is_some_and(|it| it.value == "true");
                if is_on { self.values("members_http", "") } else { Vec::new() }
            }
            "members_http" => list(reach.placeholder(Port::Http)),
            "members_metrics" => list(reach.placeholder(Port::Metrics)),
            "members_peer" => list(reach.placeholder(Port::Peer)),
            "own_peer" => list(reach.shared.own_peer.clone()),
            "closed_http" => only_if(reach.placeholder(Port::Metrics).is_none(), &[CLOSED_HTTP]),
            "more_http_urls" => reach.http.iter().skip(1).cloned().collect(),
            "versions" => {
                let more =
                    reach.http.iter().skip(1).map(|url| format!("+version-{}", file_name(url)));
                vec!["version".to_owned() + &more.collect::<String>()]
            }
            "metrics_url" => reach.metrics.iter().take(1).cloned().collect(),
            "more_metrics_urls" => reach.metrics.iter().skip(1).cloned().collect(),
            "version" => only_if(reach.metrics.first() == reach.http.first(), &["version"]),
            "cpu_file" => list(site.processes.iter().find_map(|process| process.cpu_stat.clone())),
            "log_units" if options.units.is_empty() => site.units(),
            "log_units" => options.units.clone(),
            "own_units" => site.units(),
            "others" => {
                let units = self.values("log_units", "");
                let is_other = |name: &String| {
                    !units.iter().any(|unit| unit.strip_suffix(".service").unwrap_or(unit) == name)
                };
                site.supervisors()
                    .into_iter()
                    .filter(is_other)
                    .chain(only_if(true, CLIENTS))
                    .collect()
            }
            "journalctl" => {
                let folder = options.journal.iter().map(|folder| format!("--directory={folder}"));
                only_if(true, &["journalctl", "--no-pager", "-o", "short-iso"])
                    .into_iter()
                    .chain(folder)
                    .collect()
            }
            "window" => options.window.flags(),
            "since" => window(since),
            "until" => window(until),
            "moment" => window(moment),
            "no_moment" => only_if(moment.is_empty(), &["yes"]),
            "or_file" => {
                only_if(!own_logs.is_empty() || !self.container_logs().is_empty(), &["optional"])
            }
            "etcd_logs" => self.container_logs(),
            "server_logs" => site.container_logs("kube-apiserver"),
            "api_server" | "api_server_flags" | "api_server_cert" | "api_server_ca"
            | "ca_for_api_server" => self.of_api_server(name).unwrap_or_default(),
            "sees_processes" => only_if(site.shows_all_processes(), &["yes"]),
            "kubelet_unit" => site.supervisors().into_iter().filter(|it| it == "kubelet").collect(),
            "patroni_units" => only_if(site.patroni.is_some(), &["patroni*"]),
            "patroni_logs" => {
                site.patroni.as_ref().map(|patroni| patroni.logs.clone()).unwrap_or_default()
            }
            "system_logs" => site.system_logs(),
            "sar_files" => site.sar_files(options.window.widest(now())),
            "cron_logs" => site.cron_logs(options.window.widest(now())[0]),
            "cron_tags" => {
                let tags = CRON_TAGS.iter().chain(&["run-parts"]);
                tags.map(|tag| format!("SYSLOG_IDENTIFIER={tag}")).collect()
            }
            "unit_messages" => UNIT_MESSAGE_IDS.map(|id| format!("MESSAGE_ID={id}")).to_vec(),
            "own_log" => own_logs.iter().take(1).cloned().collect(),
            "more_own_logs" => own_logs.iter().skip(1).cloned().collect(),
            "engine_logs" => {
                let container = site.last_container().filter(|_| self.container_logs().is_empty());
                container
                    .and_then(|container| container.logs_command(|client| site.can_ask(client)))
                    .unwrap_or_default()
            }
            "unseen_pid" => list(
                site.pid_with_hidden_output()
                    .filter(|_| own_logs.is_empty())
                    .map(|pid| pid.to_string()),
            ),
            "no_login" => only_if(!options.has_login, &["yes"]),
            "data_dir" => list(self.data.folder.as_ref().map(|found| found.value.clone())),
            "no_data_dir" => {
                only_if(self.data.place.is_none() && self.data.folder.is_none(), &[NO_DATA_DIR])
            }
            "hidden_data_dir" => only_if(
                self.data.place.is_some() && self.data.folder.is_none(),
                &[IN_STOPPED_CONTAINER],
            ),
            "instance" => list(self.instance.as_ref().map(|(from, _)| from.clone())),
            "instance_lines" => self.instance.iter().flat_map(|(_, lines)| lines.clone()).collect(),
            "definition_files" => vec![self.setup.paths.join("\t")],
            "definition_lines" => self.setup.lines.clone(),
            "asked_units" => self.setup.units.clone(),
            "properties" => vec![allowlist::list("properties").join(",")],
            "containers" => self.setup.containers.clone(),
            "stored_container" => list(self.setup.stored.clone()),
            "memory_files" => self.setup.memory_files.clone(),
            "data_files" => self.data_files.clone(),
            "stat_format" => vec![STAT_FORMAT.to_owned()],
            "processes" => match site
                .processes
                .iter()
                .map(|process| process.pid.to_string())
                .collect::<Vec<_>>()
                .join(",")
            {
                pids if !pids.is_empty() => vec!["-p".to_owned(), pids],
                _ => only_if(!self.has_other_clusters, &["-C", "etcd"]),
            },
            "only_strangers" => {
                only_if(site.processes.is_empty() && self.has_other_clusters, &[NO_OWN_PROCESS])
            }
            "own_pid" => list(process.map(|process| process.pid.to_string())),
            "no_process" => only_if(process.is_none(), &[NO_PROCESS]),
            setting => list(
                site.setting(&setting.replace('_', "-")).map(|found| site.host_path(found).value),
            ),
        }
    }

    fn set_action(&self, step: &mut Step, item: &str, action: &str, words: Vec<String>) {
        step.action = match action {
            "read" if step.kind == "log" || step.has_option("runs") => StepAction::Logs(words),
            "read" => StepAction::Read(words),
            "figures" => StepAction::Figures(FileSource::Member(self.member_folders(item))),
            "excerpt" => StepAction::Excerpt {
                from: item.split('\t').map(str::to_owned).collect(),
                lines: words.into_iter().skip(1).collect(),
            },
            "missed" | "skipped" => {
                StepAction::Nothing { why: words.concat().into(), missed: action == "missed" }
            }
            "inspect" => self.inspect(item),
            "get" => return self.get(step, &words.concat()),
            "get_peer" => self.get_from_peer(words),
            "etcdctl" | "ask" | "ask2" | "ask_members" => {
                return self.run_etcdctl(step, action, words);
            }
            "printed" => {
                step.denied = Some(format!(
                    "this user is not allowed to see where process {item} writes its log"
                ));
                // Read only regular files: reading a pipe would take data away from its real
                // reader.
                let script =
                    format!("f=$(readlink /proc/{item}/fd/2) && [ -f \"$f\" ] && cat \"$f\"");
                run(self.site, vec!["sh".to_owned(), "-c".to_owned(), script])
            }
            _ => run(self.site, words),
        };
    }
}
