//! Runs a script on a host with the variables and the common functions that kinds rely on.

use std::{fs, process::Output};

use crate::trials::{kind::FOLDER, scene::Scene, site::Site};

/// Returns the text for `bash -es` on a host. The script gets no input, or it would eat itself.
pub(super) fn with_variables(site: &Site, host: usize, script: &str) -> String {
    let own = &site.hosts[host];
    let peers: Vec<usize> = site.all().into_iter().filter(|other| *other != host).collect();
    let addresses: Vec<&str> = peers.iter().map(|at| site.hosts[*at].address.as_str()).collect();
    let variables: [(&str, &str); 11] = [
        ("PLATFORM", site.platform.name()),
        ("VERSION", site.version),
        ("NAME", &own.name),
        ("ADDRESS", &own.address),
        ("MEMBERS", &site.members.to_string()),
        ("PEERS", &site.names(&peers).join(" ")),
        ("PEER_ADDRESSES", &addresses.join(" ")),
        ("SCHEME", if site.has_tls { "https" } else { "http" }),
        ("URL_HOST", if site.has_names { &own.name } else { &own.address }),
        ("DATA_DIR", site.data_dir),
        ("AUTH", site.login.as_deref().unwrap_or_default()),
    ];
    let variables = variables.map(|(name, value)| format!("{name}='{value}'")).join(" ");
    let common = fs::read_to_string(format!("{FOLDER}/on-host.sh")).expect("on-host.sh is there");
    format!("export {variables}\n{common}\n{{\n{script}\n}} </dev/null\n")
}

/// Pipes the text in, so that no list of processes shows it.
pub(super) fn run(site: &Site, host: usize, script: &str) -> Output {
    site.feed(host, "exec bash -es", with_variables(site, host, script).as_bytes())
}

impl Scene<'_> {
    /// Returns the output of a script if it succeeds. Otherwise the transcript gets its errors.
    pub(in crate::trials) fn on_host(&self, host: usize, script: &str) -> Option<String> {
        let output = run(&self.site, host, script);
        if !output.status.success() {
            self.transcript.quote(&String::from_utf8_lossy(&output.stderr));
        }
        output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
    }
}
