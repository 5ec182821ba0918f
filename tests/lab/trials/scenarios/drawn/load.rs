//! A steady load from an application outside the hosts.

use super::script::FOLDER;
use crate::{base::program::describe_output, trials::scene::Scene};

/// Starts the application, and returns when each member has taken a write. It ends with the site.
pub(in crate::trials) fn start(scene: &mut Scene) {
    let login = scene.site.client_login().unwrap_or_default();
    let tls = if scene.site.has_tls { "--tls ." } else { "" };
    let command = format!("python3 '{FOLDER}/load' site/hosts --login '{login}' {tls}");
    let output = scene.site.outside(&command);
    assert!(output.status.success(), "{}", describe_output(&[&command], &output));
    scene.note(String::from_utf8_lossy(&output.stdout).trim());
}
