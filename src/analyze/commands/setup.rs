//! How etcdctl reaches this cluster: through a wrapper, or with variables for its endpoints and files.

use super::{
    container::{files_of_members, has_tls, with_certificates, with_variable},
    endpoints::{with_url, without_urls},
    instance::with_own_endpoint,
};
use crate::{
    facts::{Facts, TypedCommand},
    rules,
    text::{Untrusted, is_masked},
    words::{Values, Words, fill},
};

/// The expansion by which a platform's wrapper passes the endpoints variable on to etcdctl.
const PASSES_URLS: &str = "${ETCDCTL_ENDPOINTS:";

/// Programs that reach a container from elsewhere; others run on its host.
const REMOTE: &[&str] = &["kubectl", "oc"];

/// The number of leading words to search for the program: `sudo k3s kubectl`.
const MAX_PROGRAM_WORDS: usize = 3;

/// Words that only `etcdctl cluster-health` of API 2 prints.
const OF_CLUSTER_HEALTH: [&str; 3] =
    ["got healthy result from", " is unreachable: [", "failed to check the health of member"];

/// The configuration of etcdctl for the commands of a report.
pub(super) enum EtcdctlSetup {
    /// A shell function runs etcdctl through this command, such as `kubectl exec …`.
    Wrapper(String),
    /// etcdctl runs on the host, with these variables.
    Variables(Box<Variables>),
}

/// The variables that etcdctl needs. All are absent if its defaults reach the cluster.
pub(super) struct Variables {
    /// The folders to add to `PATH`.
    folders: Vec<String>,
    /// Whether the default API of this etcdctl is the old one.
    sets_api_3: bool,
    /// The URLs, separated by commas.
    endpoints: Option<String>,
    /// The URL for snapshots, if there are several: etcdctl accepts only one.
    snapshot_endpoint: Option<String>,
    /// Whether etcdctl logs in as root. Authentication cannot be enabled without that user, and
    /// etcdctl prompts for the password.
    logs_in: bool,
    ca: Option<String>,
    cert: Option<String>,
    key: Option<String>,
    /// The only host that has the certificate files.
    host: Option<String>,
    /// Whether this is etcdctl 2, whose variables have other names.
    is_api_2: bool,
}

impl EtcdctlSetup {
    pub(super) fn new(facts: &Facts, is_outage: bool) -> Self {
        match wrapper(facts, is_outage) {
            Some(command) => Self::Wrapper(command),
            None => Self::Variables(Box::new(Variables::new(facts))),
        }
    }

    /// Returns the shell lines to run first.
    pub(super) fn lines(&self) -> Vec<String> {
        self.lines_before("")
    }

    /// Returns the shell lines to run before a command, which may choose the API itself.
    pub(super) fn lines_before(&self, command: &str) -> Vec<String> {
        match self {
            Self::Wrapper(program) => vec![format!("etcdctl() {{ {program} \"$@\"; }}")],
            Self::Variables(variables) => variables.exports(command.contains("ETCDCTL_API=3")),
        }
    }

    /// Returns a command that works in a shell that is not set up.
    pub(super) fn inlined(&self, command: &str) -> String {
        match self {
            Self::Wrapper(program) => {
                command.replacen("etcdctl ", &format!("{} ", program.trim()), 1)
            }
            Self::Variables(_) => format!("{}; {command}", self.lines().join("; ")),
        }
    }

    /// Returns the sentence that introduces the shell lines.
    pub(super) fn sentence(&self, shell_host: Option<&Untrusted>, words: &Words) -> String {
        let on = |sentence: &str, host: String| fill(sentence, &Values::from([("host", host)]));
        let shell_host = shell_host.map(|host| host.escaped().to_string());
        let [define_on_host, define_elsewhere] = words.define_etcdctl;
        match self {
            Self::Wrapper(command) => match (remote_program(command), shell_host) {
                (Some(program), _) => {
                    fill(define_elsewhere, &Values::from([("program", program.to_owned())]))
                }
                (None, Some(host)) => on(words.procedure.shell, host),
                (None, None) => define_on_host.to_owned(),
            },
            Self::Variables(variables) => match (variables.host.clone(), shell_host) {
                (own, Some(host)) => on(words.procedure.shell, own.unwrap_or(host)),
                (Some(host), None) => on(words.tell_etcdctl_on, host),
                (None, None) => words.tell_etcdctl.to_owned(),
            },
        }
    }

    /// Gives the calls of etcdctl in a command their endpoints.
    pub(super) fn apply_to(&self, command: &mut String) {
        match self {
            // Flags reach an etcdctl that runs elsewhere, but variables do not.
            Self::Wrapper(program) if !program.contains(PASSES_URLS) => {}
            Self::Wrapper(_) => *command = rules::with_endpoints_variable(command),
            Self::Variables(variables) => variables.apply_to(command),
        }
    }
}

impl Variables {
    fn new(facts: &Facts) -> Self {
        let connection = &facts.connection;
        let given = connection.files().map(|file| file.map(str::to_owned));
        let has_files = matches!(given, [Some(_), ..] | [_, Some(_), _]);
        let [ca, cert, key] = if has_files || connection.is_plain_http() {
            given
        } else {
            match ["ca", "cert", "key"].map(|name| rules::usual_path(facts, name)) {
                [None, None, None] if has_tls(facts) && !connection.is_answered() => {
                    files_of_members(facts)
                }
                usual => usual,
            }
        };
        let endpoints = connection
            .endpoints()
            .map(|urls| answering(facts, urls))
            .or_else(|| loopback_url(facts));
        let several = endpoints.as_deref().filter(|urls| urls.contains(','));
        Self {
            folders: connection.folders().map(|folder| folder.to_string()).collect(),
            sets_api_3: has_old_default_api(facts),
            snapshot_endpoint: several.and_then(|urls| first_answering_url(facts, urls)),
            endpoints,
            logs_in: asks_for_login(facts),
            host: cert.as_deref().and_then(|file| owner(facts, file)),
            ca,
            cert,
            key,
            is_api_2: facts.is_api_2(),
        }
    }

    /// Whether the endpoints are the only variable. Each command then gets them in front, which
    /// saves a step.
    fn has_only_endpoints(&self) -> bool {
        let has_files = [&self.ca, &self.cert, &self.key].iter().any(|file| file.is_some());
        !(self.sets_api_3 || self.logs_in || has_files)
    }

    fn exports(&self, is_api_set: bool) -> Vec<String> {
        let [ca, cert, key] = if self.is_api_2 {
            ["CA_FILE", "CERT_FILE", "KEY_FILE"]
        } else {
            ["CACERT", "CERT", "KEY"]
        };
        let values = [
            ("API", (self.sets_api_3 && !is_api_set).then_some("3")),
            ("ENDPOINTS", self.endpoints.as_deref().filter(|_| !self.has_only_endpoints())),
            ("USER", self.logs_in.then_some("root")),
            (ca, self.ca.as_deref()),
            (cert, self.cert.as_deref()),
            (key, self.key.as_deref()),
        ];
        let variables = values
            .into_iter()
            .filter_map(|(name, value)| Some(format!("export ETCDCTL_{name}={}", value?)));
        let path = (!self.folders.is_empty())
            .then(|| format!("export PATH=$PATH:{}", self.folders.join(":")));
        path.into_iter().chain(variables).collect()
    }

    fn apply_to(&self, command: &mut String) {
        *command = rules::with_endpoints_variable(command);
        let Some(endpoints) = &self.endpoints else { return };
        if !self.has_only_endpoints() {
            *command = without_urls(command, endpoints);
        }
        if let Some(single) = &self.snapshot_endpoint {
            *command = with_url(command, self.shortened(single), "snapshot ");
        }
        if self.has_only_endpoints() {
            *command = with_url(command, self.shortened(endpoints), "");
        }
    }

    /// Leaves out a plain scheme, unless this is etcdctl 2, which takes no address without one.
    fn shortened<'u>(&self, urls: &'u str) -> &'u str {
        if self.is_api_2 { urls } else { urls.trim_start_matches("http://") }
    }
}

/// Returns the command that runs etcdctl, unless etcdctl got an answer on the host itself.
fn wrapper(facts: &Facts, is_outage: bool) -> Option<String> {
    if facts.connection.is_answered() {
        return None;
    }
    let of_platform = rules::etcdctl(facts, is_outage);
    // A command that the user already ran is better than one with placeholders, or none.
    let is_complete = of_platform.as_ref().is_some_and(|command| !command.contains('<'));
    let already_used = facts.connection.container_command().filter(|_| !is_complete);
    let command = already_used.map(str::to_owned).or(of_platform)?;
    let command = with_certificates(with_api_3(command, facts), facts);
    let command = with_own_endpoint(command, facts, answering);
    // Without a terminal etcdctl cannot ask for the password.
    let had_login =
        facts.connection.collected_command().is_some_and(|it| it.contains("ETCDCTL_USER"));
    let needs_password = (had_login || asks_for_login(facts)) && !command.contains("ETCDCTL_USER");
    Some(if needs_password { format!("{command} --user='root:<PASSWORD>'") } else { command })
}

/// Selects API 3 inside a container, which the variables of the user's shell do not reach.
fn with_api_3(wrapper: String, facts: &Facts) -> String {
    // Current images have no `env`.
    let may_be_old =
        facts.has_older([3, 4, 0]) || facts.members.iter().all(|it| it.version.is_none());
    let is_needed = may_be_old && has_old_default_api(facts) && !wrapper.contains("ETCDCTL_API");
    let exec = wrapper.strip_suffix(" etcdctl").filter(|exec| is_needed && exec.contains(" exec "));
    let Some(exec) = exec else { return wrapper };
    with_variable(&wrapper, "API=3").unwrap_or_else(|| format!("{exec} env ETCDCTL_API=3 etcdctl"))
}

/// Returns the program by which a wrapper reaches etcd from any machine.
fn remote_program(command: &str) -> Option<&str> {
    command.split_whitespace().take(MAX_PROGRAM_WORDS).find(|word| REMOTE.contains(word))
}

/// Whether etcdctl needs to be told to use API 3. That is the default since 3.4, and does not exist
/// before 3.0. A user who ran commands of API 2 has an etcdctl with the old default.
fn has_old_default_api(facts: &Facts) -> bool {
    let is_of_api_2 = |echo: &TypedCommand| {
        let command = echo.command.raw();
        command.contains("etcdctl")
            && (command.contains(" cluster-health") || command.contains("etcdctl ls "))
    };
    let mut answers = facts.health.iter().map(|answer| answer.quote.excerpt().raw());
    let has_old_answer = answers.any(|line| OF_CLUSTER_HEALTH.iter().any(|it| line.contains(it)));
    !facts.is_api_2()
        && (facts.has_older([3, 4, 0])
            || has_old_answer
            || facts.typed_commands.iter().any(is_of_api_2))
}

/// Whether commands need a login. The etcd 2 commands that we print need none.
fn asks_for_login(facts: &Facts) -> bool {
    facts.requires_login() && !facts.is_api_2()
}

/// Returns the only member that uses this certificate, if other members use different files.
fn owner(facts: &Facts, file: &str) -> Option<String> {
    let cert_file_of = |at: usize| facts.flag_of(at, "cert-file").map(Untrusted::raw);
    let known: Vec<usize> =
        (0..facts.members.len()).filter(|at| cert_file_of(*at).is_some()).collect();
    let mut own = known.iter().filter(|at| cert_file_of(**at) == Some(file));
    let (at, None) = (own.next()?, own.next()) else { return None };
    (known.len() > 1).then(|| facts.key(*at).escaped().to_string())
}

/// Returns the first URL at which a member answered, or else the first URL.
fn first_answering_url(facts: &Facts, urls: &str) -> Option<String> {
    let address =
        |url: &str| url.rsplit("//").next().unwrap_or(url).trim_end_matches('/').to_owned();
    let answering_urls = rules::endpoints_to_query(facts).unwrap_or_default();
    let answers = |url: &&str| answering_urls.iter().any(|other| address(other) == address(url));
    urls.split(',').find(answers).or_else(|| urls.split(',').next()).map(str::to_owned)
}

/// Returns a loopback client URL if the members' addresses are masked and their port is not
/// etcdctl's default.
fn loopback_url(facts: &Facts) -> Option<String> {
    let urls: Vec<&str> =
        facts.members.iter().flat_map(|member| &member.endpoints).map(Untrusted::raw).collect();
    let port = |url: &str| {
        url.trim_end_matches('/').rsplit_once(':').and_then(|(_, port)| port.parse::<u16>().ok())
    };
    let is_hidden = |url: &str| url.contains('*') || is_masked(url);
    let first = urls.first()?;
    let own = port(first).filter(|own| {
        *own != 2379 && urls.iter().all(|url| is_hidden(url) && port(url) == Some(*own))
    })?;
    let scheme = if first.starts_with("https://") { "https" } else { "http" };
    Some(format!("{scheme}://127.0.0.1:{own}"))
}

/// Returns the queried URLs. If none of them was healthy, returns that of a healthy member, or else
/// those of all members not known to be down.
fn answering(facts: &Facts, urls: &str) -> String {
    let address =
        |url: &str| url.rsplit("//").next().unwrap_or(url).trim_end_matches('/').to_owned();
    let asked: Vec<String> = urls.split(',').map(address).collect();
    let well = (0..facts.members.len())
        .filter(|at| facts.healthy_answer(*at).is_some())
        .filter_map(|at| facts.member(at));
    let well: Vec<String> =
        well.flat_map(|member| &member.endpoints).map(|url| address(url.raw())).collect();
    let is_plain =
        |url: &&String| url.chars().all(|c| c.is_ascii_alphanumeric() || ":.-_".contains(c));
    match well.iter().find(is_plain) {
        Some(other) if !asked.iter().any(|url| well.contains(url)) => {
            format!(
                "{}{other}",
                urls.find("//").and_then(|end| urls.get(..end + 2)).unwrap_or_default()
            )
        }
        Some(_) => urls.to_owned(),
        None => {
            let others = rules::endpoints_to_query(facts)
                .filter(|all| !all.iter().any(|url| asked.contains(&address(url))));
            others.map_or_else(|| urls.to_owned(), |all| all.join(","))
        }
    }
}
