//! Checks that the age of the data and its other copies get from the disk into the facts.

use std::fs;

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
};

use crate::site::{Run, Site};

#[test]
fn the_program_and_the_script_find_a_renamed_copy_with_its_size() {
    let site = Site::healthy();
    site.tool(
        "journalctl",
        r#"echo "2026-11-26T09:00:00+0000 $(uname -n) etcd[812]: ready to serve client requests""#,
    );
    let data = site.home().join("data");
    for (folder, bytes) in [("member", 10), ("member.old-17", 4711)] {
        fs::create_dir_all(data.join(folder).join("snap")).unwrap();
        fs::write(data.join(folder).join("snap/db"), vec![0; bytes]).unwrap();
    }
    let born = fs::metadata(data.join("member")).unwrap().created().ok();
    let flags = ["--interval", "0s"];
    for shell in [None, Some(&["dash"][..]), Some(&["busybox", "sh"][..])] {
        let run = match shell {
            None => site.collect(&flags),
            Some(shell) => site.run_in(shell, &site.script(&flags)),
        };
        let bundle = Input::Path(site.bundle());
        let facts = analyze::read(&[bundle], &Limits::default()).unwrap().facts;
        let place = facts.data_places.values().next();
        assert!(place.is_some(), "{shell:?}: {}", run.describe());
        let place = place.unwrap();
        let renamed = data.join("member.old-17").to_string_lossy().into_owned();
        let copy = place.other_copies.iter().find(|copy| copy.path.raw() == renamed).unwrap();
        assert!(copy.is_renamed && copy.written.is_some(), "{shell:?}: {copy:?}");
        assert_eq!(copy.database_bytes, Some(4711), "{shell:?}");
        assert_eq!(place.created.as_ref().map(|known| known.value.into()), born, "{shell:?}");
        site.take();
    }
}

#[test]
#[ignore = "needs root: tests/run runs it"]
fn the_caller_of_sudo_gets_a_bundle_in_their_own_folder_only() {
    use std::os::unix::fs::{MetadataExt, chown};

    let (site, flags) = (Site::healthy(), ["--interval", "0s"]);
    chown(site.out(), Some(4321), None).expect("only root can give files away");
    for (caller, owner) in [("4321", 4321), ("4322", 0)] {
        let by_script = site.shell(&["dash"], &site.script(&flags), &[]);
        for mut command in [site.command(crate::site::URL, &flags), by_script] {
            let said = Run::of(&command.env("SUDO_UID", caller).output().unwrap()).describe();
            let copy = format!("sudo install -m 600 -o {caller} {} ", site.bundle().display());
            assert_eq!(said.contains(&copy), owner == 0, "{said}");
            let bundle = site.bundle().metadata().unwrap();
            assert_eq!((bundle.uid(), bundle.mode() & 0o777), (owner, 0o600), "{command:?}");
            site.take();
        }
    }
    let mut redacting = site.command(crate::site::URL, &["--interval=0s", "--redact=ips"]);
    redacting.env("SUDO_UID", "4321").output().unwrap();
    let files = fs::read_dir(site.out()).unwrap().map(|file| file.unwrap().metadata().unwrap());
    assert_eq!(files.map(|file| file.uid()).collect::<Vec<_>>(), [4321; 2], "bundle and map");
}

#[test]
fn a_host_without_any_etcd_fails_no_health_check() {
    let site = Site::healthy();
    site.tool("curl", "echo 'curl: (7) Failed to connect to 127.0.0.1 port 2379' >&2; exit 7");
    site.tool("etcdctl", "echo 'Error: context deadline exceeded' >&2; exit 1");
    site.tool("journalctl", "echo '-- No entries --'");
    site.tool("systemctl", "exit 4");
    site.tool("ps", "exit 1");
    let path = format!("{}:/usr/bin:/bin", site.home().join("bin").display());
    let mut command = std::process::Command::new(crate::program::program());
    command.env_clear().env("PATH", path).args(["collect", "--interval", "0s", "-o"]);
    command.arg(site.out()).output().unwrap();
    let diagnosis = crate::site::analyze(&site.bundle()).to_string();
    assert!(diagnosis.contains("found no etcd on its host"), "{diagnosis}");
    assert!(!diagnosis.contains("failed a health check"), "{diagnosis}");
}
