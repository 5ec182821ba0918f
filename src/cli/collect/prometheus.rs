//! The flags for a Prometheus.

use std::{collections::BTreeMap, env, fs, path::PathBuf};

use super::{Arguments, from_env, window};
use crate::{
    cli::{output::Output, remote::RemoteArguments},
    collect::{
        Address, Job, MAX_HISTORY_SECS, Prometheus, Site, Stop, local_time_to_unix_seconds, now,
    },
    text::{escape_path, without_errno},
};

/// Flags for the history in a Prometheus.
#[derive(Debug, clap::Args)]
pub(super) struct PrometheusArguments {
    /// Also fetch the members' metrics from this Prometheus, for the same period as the logs (at
    /// most 14 days). Give a URL or, with --kubectl, NAMESPACE/SERVICE:PORT [default: with
    /// --kubectl, the cluster's own Prometheus]
    #[arg(long, value_name = "URL", conflicts_with_all = ["print_script", "from", "watch_stop"], help_heading = "Prometheus")]
    prometheus: Option<String>,
    /// Read a bearer token, or the password of the user in the URL, from the first line of this
    /// file [default: the variable PROMETHEUS_TOKEN]
    #[arg(long, value_name = "FILE", requires = "prometheus", help_heading = "Prometheus")]
    prometheus_token_file: Option<PathBuf>,
    /// Send the headers in this file, one per line, such as "X-Scope-OrgID: TENANT" for Mimir
    #[arg(long, value_name = "FILE", requires = "prometheus", help_heading = "Prometheus")]
    prometheus_header_file: Option<PathBuf>,
    /// CA certificate for verifying Prometheus's certificate
    #[arg(long, value_name = "FILE", requires = "prometheus", help_heading = "Prometheus")]
    prometheus_cacert: Option<String>,
    /// Labels that select this cluster if Prometheus monitors several, such as
    /// job="etcd",cluster="prod"
    #[arg(long, value_name = "LABELS", help_heading = "Prometheus")]
    prometheus_selector: Option<String>,
    /// With --kubectl, do not look for Prometheus
    #[arg(long, conflicts_with = "prometheus", help_heading = "Prometheus")]
    no_prometheus: bool,
}

/// Returns the Prometheus that the flags ask for, if any.
pub(super) fn of(
    arguments: &Arguments,
    (site, job): (&Site, &Job),
    stop: &Stop,
    output: &Output,
) -> Result<Option<Prometheus>, String> {
    // A dry run starts no process, and does not show the times.
    let seconds_of = |moment: &str| local_time_to_unix_seconds(moment, site, &job.env, stop);
    let window = || match window(arguments)? {
        window if arguments.dry_run => Ok(window.widest(now())),
        window => window.zone_independent(&seconds_of).seconds(now()),
    };
    arguments.prometheus.read(
        (site, &arguments.elsewhere),
        !arguments.this_host_only,
        &window,
        output,
    )
}

impl PrometheusArguments {
    /// Whether a Prometheus is named, so that this host need not run etcd.
    pub(super) fn is_given(&self) -> bool {
        self.prometheus.is_some()
    }

    /// Returns the Prometheus to ask, if any. `window` gives the start and end in seconds.
    fn read(
        &self,
        (site, elsewhere): (&Site, &RemoteArguments),
        may_search: bool,
        window: &dyn Fn() -> Result<[i64; 2], String>,
        output: &Output,
    ) -> Result<Option<Prometheus>, String> {
        let (address, mut credentials) = match &self.prometheus {
            Some(text) => Address::parse(text)?,
            None if elsewhere.kubectl && may_search && !self.no_prometheus => {
                (Address::AnyService, Default::default())
            }
            None if self.prometheus_selector.is_some() => {
                return Err("--prometheus-selector needs --prometheus or --kubectl".to_owned());
            }
            None => return Ok(None),
        };
        if credentials.secret.is_some() {
            output.print_error("every user of this host can see a password in a URL: use --prometheus-token-file instead");
        }
        match &address {
            Address::Url(url) => {
                credentials.secret = self.secret(credentials.secret.take())?;
                credentials.headers = self.headers()?;
                credentials.proxy = proxy_variables(url);
            }
            Address::Service(_) if !elsewhere.kubectl => {
                return Err(
                    "give --prometheus a URL with http:// or https://; a service needs --kubectl"
                        .to_owned(),
                );
            }
            _ if self.prometheus_token_file.is_some() || self.prometheus_cacert.is_some() => {
                return Err(
                    "a token and a CA certificate apply only to a URL: kubectl uses its own credentials".to_owned()
                );
            }
            _ if self.prometheus_header_file.is_some() => {
                return Err("--prometheus-header-file applies only to a URL".to_owned());
            }
            _ => {}
        }
        let [from, to] = match window() {
            Ok(window) => window,
            // journalctl may understand a time that is not understood here.
            Err(_) if address == Address::AnyService => return Ok(None),
            Err(why) => return Err(why),
        };
        if to - from > MAX_HISTORY_SECS {
            output.print_error("only the last 14 days of this period are fetched from Prometheus");
        }
        let mut prometheus = Prometheus::new(site, address, [from.max(to - MAX_HISTORY_SECS), to]);
        let of_pods = elsewhere.kubectl_namespace.as_ref().filter(|name| *name != "kube-system");
        prometheus.selector = match &self.prometheus_selector {
            Some(text) => Some(text.trim().trim_matches(['{', '}', ',']).to_owned()),
            // The series of the control plane's etcd must not pass for those of another one.
            None => of_pods.filter(|_| !self.is_given()).map(|name| format!("namespace={name:?}")),
        };
        (prometheus.credentials, prometheus.cacert) = (credentials, self.prometheus_cacert.clone());
        Ok(Some(prometheus))
    }

    /// Returns the headers in the file. Errors show neither its name nor a line, since either may
    /// be a secret.
    fn headers(&self) -> Result<Vec<(String, String)>, String> {
        let Some(file) = &self.prometheus_header_file else { return Ok(Vec::new()) };
        let text = fs::read_to_string(file).map_err(|error| {
            format!("cannot read --prometheus-header-file: {}", without_errno(&error))
        })?;
        let lines = text.lines().map(str::trim).filter(|it| !it.is_empty() && !it.starts_with('#'));
        let headers: Option<Vec<_>> = lines.map(header).collect();
        headers
            .filter(|headers| !headers.is_empty())
            .ok_or_else(|| "--prometheus-header-file needs lines like NAME: VALUE".to_owned())
    }

    /// Returns the token or password from the file, the URL or the environment.
    fn secret(&self, in_url: Option<String>) -> Result<Option<String>, String> {
        let Some(file) = &self.prometheus_token_file else {
            let token = env::var("PROMETHEUS_TOKEN").ok().map(|token| token.trim().to_owned());
            return Ok(in_url.or(token.filter(|token| !token.is_empty())));
        };
        // The name is not shown if there is no such file, since it may be the token itself.
        let text = fs::read_to_string(file).map_err(|error| {
            format!("cannot read --prometheus-token-file: {}", without_errno(&error))
        })?;
        let line = text.lines().next().map(str::trim).filter(|line| !line.is_empty());
        let line =
            line.ok_or_else(|| format!("{} has no token in its first line", escape_path(file)))?;
        Ok(Some(line.to_owned()))
    }
}

fn header(line: &str) -> Option<(String, String)> {
    let (name, value) = line.split_once(':')?;
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    let is_valid = !name.is_empty() && name.chars().all(is_plain) && !value.is_empty();
    is_valid.then(|| (name.to_owned(), value.trim().to_owned()))
}

/// Returns the variables of the user's proxy. Without TLS it could read the token, so it is not used.
fn proxy_variables(url: &str) -> BTreeMap<String, String> {
    let variable = |name: &str| {
        let value = from_env(name).or_else(|| from_env(&name.to_uppercase()))?;
        Some((name.to_owned(), value))
    };
    match variable("https_proxy").filter(|_| url.starts_with("https://")) {
        Some(proxy) => std::iter::once(proxy).chain(variable("no_proxy")).collect(),
        None => BTreeMap::new(),
    }
}
