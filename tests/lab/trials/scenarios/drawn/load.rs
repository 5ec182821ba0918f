//! A steady load from an application outside the hosts.

use super::script::FOLDER;
use crate::{program::describe_output, trials::scene::Scene};

/// Starts the application, and returns when each member has taken a write. It ends with the site.
pub(in crate::trials) fn start(scene: &mut Scene) {
    let login = scene.on_host(0, "printf %s \"$AUTH\"").expect("the first host runs");
    let tls = if scene.site.client_files().is_some() { "--tls ." } else { "" };
    let command = format!("python3 '{FOLDER}/load' site/hosts --login '{login}' {tls}");
    let output = scene.site.outside(&command);
    assert!(output.status.success(), "{}", describe_output(&[&command], &output));
    scene.note(String::from_utf8_lossy(&output.stdout).trim());
}
