//! Makes commands ready to paste: adds the etcdctl setup for this cluster, and a lookup command for
//! each placeholder.

use std::collections::BTreeSet;

use crate::{
    diagnosis::{Finding, Gap, Impact, Risk, Step},
    facts::{Facts, TypedCommand},
    rules,
    text::{Untrusted, is_masked},
    words::{Values, Words, append, fill},
};

/// The prefix of the shell line that sets the endpoints.
const EXPORT_ENDPOINTS: &str = "export ETCDCTL_ENDPOINTS=";

/// The prefix of the shell function that wraps etcdctl.
const ETCDCTL_FUNCTION: &str = "etcdctl() {";

/// Marks a wrapper function that passes the endpoints variable on to etcdctl.
const PASSES_URLS: &str = "${ETCDCTL_ENDPOINTS:";

/// Programs that reach a container from elsewhere; others run on its host.
const REMOTE: &[&str] = &["kubectl", "oc"];

/// The number of leading words to search for the program: `sudo k3s kubectl`.
const MAX_PROGRAM_WORDS: usize = 3;

/// The prefix of the shell line that adds etcdctl's folder to `PATH`.
const EXPORT_PATH: &str = "export PATH=$PATH:";

/// The etcdctl configuration: shell lines to run first, and changes to each command.
struct EtcdctlSetup {
    /// The shell lines to run first.
    lines: Vec<String>,
    /// The endpoints to prefix to each command, if no other variable is needed.
    url: Option<String>,
    /// The endpoint for snapshots if several are exported; etcdctl accepts only one.
    snapshot_url: Option<String>,
    /// The exported endpoints. A command for the same ones does not repeat them.
    exported: Option<String>,
    /// Whether another program runs etcdctl elsewhere, so that flags reach it but variables do not.
    is_elsewhere: bool,
    /// The only host that has the certificate files.
    host: Option<String>,
}

impl EtcdctlSetup {
    fn new(facts: &Facts, is_outage: bool) -> Self {
        let mut lines = setup_lines(facts, is_outage);
        let is_elsewhere = lines
            .iter()
            .any(|line| line.starts_with(ETCDCTL_FUNCTION) && !line.contains(PASSES_URLS));
        let is_alone = lines
            .iter()
            .all(|line| line.starts_with(EXPORT_ENDPOINTS) || line.starts_with(EXPORT_PATH));
        let urls =
            lines.iter().find_map(|line| line.strip_prefix(EXPORT_ENDPOINTS)).map(str::to_owned);
        let single = urls
            .as_ref()
            .filter(|urls| urls.contains(','))
            .and_then(|urls| first_answering_url(facts, urls));
        // etcdctl 2 takes no address without a scheme.
        let short = |url: String| {
            if facts.is_api_2() { url } else { url.trim_start_matches("http://").to_owned() }
        };
        let exported = urls.clone().filter(|_| !is_alone);
        let (single, url) = (single.map(short), urls.filter(|_| is_alone).map(short));
        lines.retain(|line| !is_alone || !line.starts_with(EXPORT_ENDPOINTS));
        // etcdctl 2 uses a different variable name.
        let certificate = ["export ETCDCTL_CERT=", "export ETCDCTL_CERT_FILE="];
        let file = lines
            .iter()
            .find_map(|line| certificate.iter().find_map(|name| line.strip_prefix(name)));
        let host = file.and_then(|file| owner(facts, file));
        Self { lines, url, snapshot_url: single, exported, is_elsewhere, host }
    }

    /// Returns the sentence that introduces the shell lines.
    fn sentence(&self, shell_host: Option<&Untrusted>, words: &Words) -> String {
        let function = self.lines.iter().find_map(|line| line.strip_prefix(ETCDCTL_FUNCTION));
        let remote = function.and_then(|function| {
            function.split_whitespace().take(MAX_PROGRAM_WORDS).find(|word| REMOTE.contains(word))
        });
        if let Some(host) = shell_host.filter(|_| remote.is_none()) {
            let host = self.host.clone().unwrap_or_else(|| host.escaped().to_string());
            return fill(words.procedure.shell, &Values::from([("host", host)]));
        }
        if function.is_none() {
            let on_host = |host: &String| {
                fill(words.tell_etcdctl_on, &Values::from([("host", host.clone())]))
            };
            return self.host.as_ref().map_or_else(|| words.tell_etcdctl.to_owned(), on_host);
        }
        let [on_host, elsewhere] = words.define_etcdctl;
        match remote {
            Some(program) => fill(elsewhere, &Values::from([("program", program.to_owned())])),
            None => on_host.to_owned(),
        }
    }

    fn apply_to(&self, command: &mut String) {
        if !self.is_elsewhere {
            *command = rules::with_endpoints_variable(command);
        }
        if let Some(exported) = &self.exported {
            *command = without_urls(command, exported);
        }
        if let Some(single) = &self.snapshot_url {
            *command = with_url(command, single, "snapshot ");
        }
        if let Some(url) = &self.url {
            *command = with_url(command, url, "");
        }
    }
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

/// Inserts the etcdctl setup before the commands that need it.
pub(super) fn prepare(findings: &mut [Finding], gaps: &mut [Gap], facts: &Facts, words: &Words) {
    for finding in findings {
        if let Some(steps) = &mut finding.steps_if_confirmed {
            prepare_steps(steps, &mut [], facts, finding.impact == Impact::Outage, None, words);
        }
        prepare_steps(
            &mut finding.steps,
            &mut finding.confirm,
            facts,
            finding.impact == Impact::Outage,
            None,
            words,
        );
    }
    let setup = EtcdctlSetup::new(facts, false);
    for gap in gaps.iter_mut().filter(|gap| runs_etcdctl(&gap.ask)) {
        setup.apply_to(&mut gap.ask);
        // Some commands set the API version themselves.
        let is_redundant =
            |line: &&String| line.ends_with("ETCDCTL_API=3") && gap.ask.contains("ETCDCTL_API=3");
        let lines: Vec<&str> = setup
            .lines
            .iter()
            .filter(|line| !is_redundant(line))
            .map(String::as_str)
            .chain([gap.ask.as_str()])
            .collect();
        gap.ask = lines.join("\n");
    }
}

/// Prepares steps, and the commands that confirm a finding. A procedure names the `shell_host`, on
/// which etcdctl works through all of its steps.
pub(super) fn prepare_steps(
    steps: &mut Vec<Step>,
    confirm: &mut [String],
    facts: &Facts,
    is_outage: bool,
    shell_host: Option<&Untrusted>,
    words: &Words,
) {
    let setup = EtcdctlSetup::new(facts, is_outage);
    let commands = steps.iter_mut().filter_map(|step| step.command.as_mut()).chain(&mut *confirm);
    commands.for_each(|command| setup.apply_to(command));
    steps.iter_mut().for_each(|step| explain_placeholders(step, facts, words));
    let is_of_systemd = |step: &&mut Step| {
        let commands = step
            .command
            .as_deref()
            .unwrap_or_default()
            .split([';', '|', '&', '('])
            .map(str::trim_start);
        let mut commands = commands.map(|command| command.trim_start_matches("LC_ALL=C "));
        commands.any(|command| {
            command.starts_with("systemctl ") && !command.contains("chronyd")
                || command.starts_with("journalctl -u ")
        })
    };
    if let Some(step) = steps.iter_mut().find(is_of_systemd).filter(|_| facts.platform.is_none()) {
        append(&mut step.step, &format!(" {}", words.for_systemd));
    }
    let first = steps.iter().position(|step| step.command.as_deref().is_some_and(runs_etcdctl));
    if setup.lines.is_empty() {
        return;
    }
    // Confirmation commands come after all steps and are not in every report, so they get the setup
    // inline.
    if first.is_none()
        && let Some(command) = confirm.iter_mut().find(|line| runs_etcdctl(line))
    {
        let program = setup
            .lines
            .iter()
            .find_map(|line| line.strip_prefix(ETCDCTL_FUNCTION)?.strip_suffix(" \"$@\"; }"));
        *command = match program {
            Some(program) => command.replacen("etcdctl ", &format!("{} ", program.trim()), 1),
            None => format!("{}; {command}", setup.lines.join("; ")),
        };
    }
    if let Some(at) = first {
        let mut setup_step = Step {
            step: setup.sentence(shell_host, words),
            command: Some(setup.lines.join("\n")),
            risk: Risk::None,
            hosts: Vec::new(),
            is_setup: true,
            is_warning: false,
        };
        if lacks_etcdctl(facts) {
            append(&mut setup_step.step, &format!(" {}", words.get_etcdctl));
        }
        explain_placeholders(&mut setup_step, facts, words);
        steps.insert(at, setup_step);
    }
}

/// Whether the platform installs no etcdctl, and the evidence does not show that the user has one.
fn lacks_etcdctl(facts: &Facts) -> bool {
    let platform = facts.platform.as_ref().map(|known| known.value);
    !facts.connection.is_answered()
        && platform.is_some_and(|platform| !platform.commands("lacks-etcdctl", false).is_empty())
}

/// Prepares a command outside the steps. It gets the etcdctl setup in front, unless a step has
/// already set up the shell.
pub(super) fn prepare_command(
    command: &mut String,
    is_set_up: bool,
    facts: &Facts,
    is_outage: bool,
) {
    let setup = EtcdctlSetup::new(facts, is_outage);
    setup.apply_to(command);
    if !is_set_up && !setup.lines.is_empty() && runs_etcdctl(command) {
        *command = format!("{}; {command}", setup.lines.join("; "));
    }
}

/// Appends to a step how to find the value of each placeholder in its command.
fn explain_placeholders(step: &mut Step, facts: &Facts, words: &Words) {
    let Some(command) = &step.command else { return };
    // Each lookup command, with the placeholders it resolves.
    let mut open: Vec<(String, Vec<String>)> = Vec::new();
    for name in
        command.split('<').skip(1).filter_map(|part| part.split_once('>')).map(|(name, _)| name)
    {
        let Some(shown_by) = rules::command_for_placeholder(facts, name) else { continue };
        let name = format!("<{name}>");
        match open.iter_mut().find(|(known, _)| *known == shown_by) {
            Some((_, names)) if names.contains(&name) => {}
            Some((_, names)) => names.push(name),
            None => open.push((shown_by, vec![name])),
        }
    }
    for (shown_by, names) in open {
        let values =
            Values::from([("name", names.join(words.answer.list[0])), ("command", shown_by)]);
        append(&mut step.step, &format!(" {}", fill(words.find_value, &values)));
    }
}

/// Whether the shell itself runs etcdctl in this command, rather than another program running it
/// elsewhere.
fn runs_etcdctl(command: &str) -> bool {
    command.match_indices("etcdctl ").any(|(at, _)| {
        command
            .get(..at)
            .is_some_and(|before| is_command_start(before) || ends_with_variable(before))
    })
}

/// Whether a new shell command starts after `before`.
fn is_command_start(before: &str) -> bool {
    let before = before.trim_end();
    before.is_empty() || before.ends_with([';', '|', '&', '(', '!']) || before.ends_with(" do")
}

/// Whether `before` ends with an `ETCDCTL_` variable assignment.
fn ends_with_variable(before: &str) -> bool {
    before.trim_end().rsplit([' ', '(']).next().is_some_and(|word| word.starts_with("ETCDCTL_"))
}

/// Turns `etcdctl defrag` into `ETCDCTL_ENDPOINTS=A etcdctl defrag`, for subcommands that begin
/// with `subcommand` and have no endpoint yet.
fn with_url(command: &str, url: &str, subcommand: &str) -> String {
    let mut parts = command.split("etcdctl ");
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        if is_command_start(&out) && part.starts_with(subcommand) {
            out.push_str(&format!("ETCDCTL_ENDPOINTS={url} "));
        }
        out.push_str("etcdctl ");
        out.push_str(part);
    }
    out
}

/// Turns `ETCDCTL_ENDPOINTS=A,B etcdctl member list` into `etcdctl member list` if A and B are
/// exported, in any order.
fn without_urls(command: &str, exported: &str) -> String {
    let all = |urls: &str| {
        urls.split(',')
            .map(|url| url.rsplit("//").next().unwrap_or(url).to_owned())
            .collect::<BTreeSet<_>>()
    };
    let mut parts = command.split("ETCDCTL_ENDPOINTS=");
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once(' ').filter(|(urls, _)| all(urls) == all(exported)) {
            Some((_, rest)) => out.push_str(rest),
            None => out.push_str(&format!("ETCDCTL_ENDPOINTS={part}")),
        }
    }
    out
}

/// Returns the first URL at which a member answered, or else the first URL.
fn first_answering_url(facts: &Facts, urls: &str) -> Option<String> {
    let address =
        |url: &str| url.rsplit("//").next().unwrap_or(url).trim_end_matches('/').to_owned();
    let answering_urls = rules::endpoints_to_query(facts).unwrap_or_default();
    let answers = |url: &&str| answering_urls.iter().any(|other| address(other) == address(url));
    urls.split(',').find(answers).or_else(|| urls.split(',').next()).map(str::to_owned)
}

/// Returns the shell lines that configure etcdctl; none if its defaults reach the cluster.
fn setup_lines(facts: &Facts, is_outage: bool) -> Vec<String> {
    // If etcdctl got an answer on the host itself, run it there.
    let elsewhere =
        if facts.connection.is_answered() { None } else { rules::etcdctl(facts, is_outage) };
    // Prefer a command that the user already ran to one with placeholders, or to none.
    let already_used = facts.connection.container_command().filter(|_| {
        !facts.connection.is_answered() && elsewhere.as_ref().is_none_or(|way| way.contains('<'))
    });
    let elsewhere = already_used.map(str::to_owned).or(elsewhere);
    match elsewhere {
        Some(command) => {
            // Without a terminal it cannot ask for the password.
            let user = if asks_for_login(facts) && !command.contains("ETCDCTL_USER") {
                " --user='root:<PASSWORD>'"
            } else {
                ""
            };
            vec![format!("{ETCDCTL_FUNCTION} {command}{user} \"$@\"; }}")]
        }
        None => exports(facts),
    }
}

/// Whether commands need a login. The etcd 2 commands that we print need none.
fn asks_for_login(facts: &Facts) -> bool {
    facts.requires_login() && !facts.is_api_2()
}

fn exports(facts: &Facts) -> Vec<String> {
    // API 3 is the default since 3.4 and does not exist before 3.0. A user who ran API 2 commands
    // has an etcdctl with the old default.
    let is_of_api_2 = |echo: &TypedCommand| {
        let command = echo.command.raw();
        command.contains("etcdctl")
            && (command.contains(" cluster-health") || command.contains("etcdctl ls "))
    };
    let api = (!facts.is_api_2()
        && (facts.has_older([3, 4, 0]) || facts.typed_commands.iter().any(is_of_api_2)))
    .then(|| "3".to_owned());
    let [cacert, cert, key] = facts.connection.files().map(|file| file.map(str::to_owned));
    let default_path = |name: &str| rules::usual_path(facts, name);
    let has_own = cacert.is_some() || cert.is_some() || facts.connection.is_plain_http();
    let files = if !has_own {
        [default_path("ca"), default_path("cert"), default_path("key")]
    } else {
        [cacert, cert, key]
    };
    let endpoints = facts
        .connection
        .endpoints()
        .map(|urls| answering(facts, urls))
        .or_else(|| loopback_url(facts));
    let [cacert, cert, key] = files;
    let names = if facts.is_api_2() {
        ["CA_FILE", "CERT_FILE", "KEY_FILE"]
    } else {
        ["CACERT", "CERT", "KEY"]
    };
    let files = names.into_iter().zip([cacert, cert, key]);
    // Authentication cannot be enabled without the root user, and etcdctl prompts for the password.
    let user = asks_for_login(facts).then(|| "root".to_owned());
    let values = [("API", api), ("ENDPOINTS", endpoints), ("USER", user)].into_iter().chain(files);
    let variables =
        values.filter_map(|(name, value)| Some(format!("export ETCDCTL_{name}={}", value?)));
    let folders = facts.connection.folders().collect::<Vec<_>>().join(":");
    let path = (!folders.is_empty()).then(|| format!("{EXPORT_PATH}{folders}"));
    path.into_iter().chain(variables).collect()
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

#[test]
fn a_lone_endpoint_is_prefixed_to_each_command() {
    let with_url =
        |command| with_url(&rules::with_endpoints_variable(command), "10.0.0.1:2379", "");
    assert_eq!(
        with_url("etcdctl member list"),
        "ETCDCTL_ENDPOINTS=10.0.0.1:2379 etcdctl member list"
    );
    assert_eq!(
        with_url("etcdctl --endpoints=a defrag; df"),
        "ETCDCTL_ENDPOINTS=a etcdctl defrag; df"
    );
    assert_eq!(
        with_url("etcdctl compact $(etcdctl x)"),
        "ETCDCTL_ENDPOINTS=10.0.0.1:2379 etcdctl compact $(ETCDCTL_ENDPOINTS=10.0.0.1:2379 etcdctl x)"
    );
}

#[test]
fn commands_do_not_repeat_exported_endpoints() {
    let exported = "https://10.0.0.1:2379,https://10.0.0.2:2379";
    let without = |command| without_urls(command, exported);
    assert_eq!(
        without(
            "ETCDCTL_ENDPOINTS=https://10.0.0.2:2379,https://10.0.0.1:2379 etcdctl member list"
        ),
        "etcdctl member list"
    );
    let of_one = "df; ETCDCTL_ENDPOINTS=https://10.0.0.2:2379 etcdctl defrag";
    assert_eq!(without(of_one), of_one);
}

#[test]
fn a_snapshot_is_taken_of_one_member() {
    let with_url =
        |command| with_url(&with_url(command, "a:2379", "snapshot "), "a:2379,b:2379", "");
    assert_eq!(
        with_url("etcdctl snapshot save x.db; etcdctl member list"),
        "ETCDCTL_ENDPOINTS=a:2379 etcdctl snapshot save x.db; ETCDCTL_ENDPOINTS=a:2379,b:2379 etcdctl member list"
    );
}

#[test]
fn a_shell_needs_etcdctl_only_where_it_runs_it_itself() {
    for own in [
        "etcdctl member list",
        "df -h; etcdctl alarm list",
        "for e in a b; do ETCDCTL_ENDPOINTS=$e etcdctl defrag; done",
    ] {
        assert!(runs_etcdctl(own), "{own}");
    }
    for other in
        ["docker exec etcd etcdctl defrag", "etcd-triage explain data.lost", "journalctl -u etcd"]
    {
        assert!(!runs_etcdctl(other), "{other}");
    }
}
