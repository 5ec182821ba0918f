//! Tests the static binary under customers' conditions: no libraries, tools, network or disk space,
//! and old kernels. Build it first with `cargo static`.

#![expect(
    clippy::disallowed_methods,
    reason = "these tests run the program in namespaces of their own"
)]

use std::{
    fs,
    path::PathBuf,
    process::{Command, Output},
    sync::LazyLock,
};

use serde_json::Value;

/// Returns a strace option that fails every system call missing from Linux 3.10 (RHEL 7 and CentOS
/// 7), whose last one on x86-64 is 313. The question mark makes strace skip numbers that it does
/// not know.
fn strace_option_for_linux_3_10() -> String {
    let newer_syscalls: Vec<String> = (314..=600).map(|number| format!("?{number}")).collect();
    format!("inject={}:error=ENOSYS", newer_syscalls.join(","))
}

fn binary() -> PathBuf {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR"))
        .join("target/x86_64-unknown-linux-gnu/release/etcd-triage");
    assert!(path.is_file(), "{} is missing: run `cargo static` first", path.display());
    path
}

fn run(program: &str, arguments: &[&str]) -> Output {
    let missing = format!("{program} is needed here and can be started");
    Command::new(program).args(arguments).output().expect(&missing)
}

fn describe_output(output: &Output) -> String {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    format!("{}\n{}\n{}", output.status, text(&output.stdout), text(&output.stderr))
}

/// The only bundle in a folder.
fn bundle_in(folder: &std::path::Path) -> PathBuf {
    let names = fs::read_dir(folder)
        .expect("the folder can be listed")
        .map(|entry| entry.expect("an entry").path());
    let bundles: Vec<PathBuf> =
        names.filter(|path| path.extension().is_some_and(|e| e == "gz")).collect();
    assert_eq!(bundles.len(), 1, "{bundles:?}");
    bundles.into_iter().next().expect("one bundle")
}

/// Returns the networking symbols in a symbol list: name resolution and Rust's socket types.
///
/// libc's `connect` is not matched, because without LTO unused libc functions stay in the binary.
/// `release/build` checks the released binary for it.
fn network_symbols(symbols: &str) -> Vec<&str> {
    let names = symbols.lines().filter_map(|line| line.split_whitespace().next_back());
    let is_network_symbol = |name: &&str| {
        let plain = name.split('@').next().unwrap_or(name).trim_start_matches('_');
        matches!(plain, "getaddrinfo" | "gethostbyname" | "getnameinfo")
            || ["TcpStream", "UdpSocket", "UnixDatagram", "lookup_host", "UnixStream7connect"]
                .iter()
                .any(|pattern| name.contains(pattern))
    };
    names.filter(is_network_symbol).collect()
}

#[test]
#[ignore = "needs the static binary and nm: tests/run runs it"]
fn it_has_no_way_to_look_up_a_name_or_to_connect() {
    let symbols = run("nm", &[&*binary().to_string_lossy()]);
    let symbols = String::from_utf8_lossy(&symbols.stdout).into_owned();
    assert!(
        symbols.lines().count() > 1000,
        "the release build keeps its symbols: {} were found",
        symbols.lines().count()
    );
    assert_eq!(network_symbols(&symbols), Vec::<&str>::new(), "the program could reach out");
    let connect = "_RNvMs0_NtNtCsjrHSEGnQ3l9_3std3net3tcpNtB5_9TcpStream7connect";
    let made_up = format!(
        "0000 T main\n0001 T getaddrinfo@@GLIBC_2.2.5\n0002 t {connect}\n0003 t disconnect\n0004 W connect\n"
    );
    assert_eq!(network_symbols(&made_up), ["getaddrinfo@@GLIBC_2.2.5", connect]);
}

#[test]
#[ignore = "needs the static binary, unshare and chroot: tests/run runs it"]
fn in_an_empty_chroot_collect_reports_missing_tools_and_analyze_gives_the_same_result() {
    let root = tempfile::tempdir().unwrap();
    fs::copy(binary(), root.path().join("etcd-triage")).unwrap();
    let path = root.path().to_string_lossy().into_owned();
    let inside = |arguments: &[&str]| {
        run("unshare", &[&["-rn", "chroot", &path, "/etcd-triage"], arguments].concat())
    };
    let output = inside(&["collect", "--interval", "0s"]);
    assert_eq!(output.status.code(), Some(3), "{}", describe_output(&output));
    let bundle = bundle_in(root.path());
    let here: Value = serde_json::from_slice(
        &run(
            &binary().to_string_lossy(),
            &["analyze", "--format", "json", &bundle.to_string_lossy()],
        )
        .stdout,
    )
    .unwrap();
    let name = format!("/{}", bundle.file_name().unwrap().to_string_lossy());
    let there: Value =
        serde_json::from_slice(&inside(&["analyze", "--format", "json", &name]).stdout).unwrap();
    assert_eq!(here, there);
    assert!(
        String::from_utf8_lossy(&output.stdout).contains(here["id"].as_str().unwrap()),
        "{}",
        describe_output(&output)
    );
    let gaps = here["coverage"]["gaps"].to_string();
    assert!(gaps.contains("http/version.json and 4 more (not found: there is no curl"), "{gaps}");
    // The final summary also reports every missing tool.
    for program in ["curl", "etcdctl", "journalctl", "ps"] {
        assert!(
            describe_output(&output).contains(&format!("there is no {program} in PATH")),
            "{}",
            describe_output(&output)
        );
    }
}

#[test]
#[ignore = "needs the static binary and readelf: tests/run runs it"]
fn it_needs_no_library_and_no_kernel_newer_than_3_10() {
    let binary = binary().to_string_lossy().into_owned();
    let readelf = |option: &str| {
        String::from_utf8_lossy(&run("readelf", &["-W", option, &binary]).stdout).into_owned()
    };
    let headers = readelf("-l");
    assert!(headers.contains("LOAD") && !headers.contains("INTERP"), "{headers}");
    let (dynamic, notes) = (readelf("-d"), readelf("-n"));
    assert!(!dynamic.contains("(NEEDED)"), "{dynamic}");
    let oldest = notes
        .split("ABI: ")
        .nth(1)
        .and_then(|rest| rest.split_whitespace().next())
        .unwrap_or_default();
    let numbers: Vec<u32> = oldest.split('.').filter_map(|number| number.parse().ok()).collect();
    assert!(numbers.len() == 3 && numbers <= vec![3, 10, 0], "oldest kernel: {notes}");
}

#[test]
#[ignore = "needs the static binary and git: tests/run runs it"]
fn its_version_names_the_commit_and_the_target() {
    let commit = run("git", &["-C", env!("CARGO_MANIFEST_DIR"), "rev-parse", "--short=12", "HEAD"]);
    let commit = String::from_utf8_lossy(&commit.stdout).trim().to_owned();
    let version = run(&binary().to_string_lossy(), &["--version"]);
    let expected = format!(
        "etcd-triage {} (commit {commit}, x86_64-unknown-linux-gnu)\n",
        env!("CARGO_PKG_VERSION")
    );
    assert_eq!(String::from_utf8_lossy(&version.stdout), expected);
}

/// The packages that the tests share, because compressing them takes long.
static PACKAGES: LazyLock<Vec<(std::ffi::OsString, Vec<u8>)>> =
    LazyLock::new(|| build_packages_with("umask 022"));

/// Runs `release/pack` after the given shell settings, and returns the names and contents of the
/// packages.
fn build_packages_with(settings: &str) -> Vec<(std::ffi::OsString, Vec<u8>)> {
    let top = env!("CARGO_MANIFEST_DIR");
    let out = tempfile::tempdir().expect("a folder");
    let pack =
        format!("{settings}; exec '{top}/release/pack' x86_64 \"$0\" '{top}/LICENSE' \"$1\"");
    let packed =
        run("bash", &["-c", &pack, &binary().to_string_lossy(), &out.path().to_string_lossy()]);
    assert!(packed.status.success(), "{}", describe_output(&packed));
    let mut files: Vec<_> = fs::read_dir(out.path())
        .expect("the folder can be listed")
        .map(|entry| entry.expect("an entry"))
        .collect();
    files.sort_by_key(fs::DirEntry::file_name);
    files
        .iter()
        .map(|file| (file.file_name(), fs::read(file.path()).expect("the package can be read")))
        .collect()
}

#[test]
#[ignore = "needs the static binary, nfpm and git: tests/run runs it"]
fn its_packages_have_the_same_bytes_whenever_and_by_whomever_they_are_made() {
    let (one, other) =
        (&*PACKAGES, build_packages_with("umask 077; export TZ=Asia/Tokyo LANG=zh_CN.UTF-8"));
    assert_eq!(one.len(), 3);
    for ((name, bytes), again) in one.iter().zip(&other) {
        assert!(
            (name, bytes) == (&again.0, &again.1),
            "{} differs from {}",
            name.display(),
            again.0.display()
        );
    }
}

/// Lists the files that remain under `root`, and the folders named after the package.
fn leftover_files(root: &str) -> String {
    let found =
        run("find", &[&format!("{root}/usr"), "!", "-type", "d", "-o", "-name", "*etcd-triage*"]);
    String::from_utf8_lossy(&found.stdout).into_owned()
}

#[test]
#[ignore = "needs the static binary, nfpm, dpkg, rpm and root: tests/run runs it"]
fn its_packages_install_work_and_remove_themselves_whole() {
    let top = env!("CARGO_MANIFEST_DIR");
    let binary = binary().to_string_lossy().into_owned();
    let packages = tempfile::tempdir().unwrap();
    let folder = packages.path().to_string_lossy().into_owned();
    for (name, bytes) in &*PACKAGES {
        fs::write(packages.path().join(name), bytes).unwrap();
    }

    let version = env!("CARGO_PKG_VERSION");
    let (deb, rpm) = (
        format!("{folder}/etcd-triage_{version}_amd64.deb"),
        format!("{folder}/etcd-triage-{version}-1.x86_64.rpm"),
    );
    let checked = run("rpm", &["-K", &rpm]);
    assert!(checked.status.success(), "{}", describe_output(&checked));
    let fixture = format!("{top}/fixtures/cloudos-wal-not-found");
    for (manager, install, remove) in [
        ("dpkg", ["-i", &deb], ["-r", "etcd-triage"]),
        ("rpm", ["-i", &rpm], ["-e", "etcd-triage"]),
    ] {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir_all(root.path().join("var/lib/dpkg/info")).unwrap();
        fs::create_dir_all(root.path().join("var/lib/dpkg/updates")).unwrap();
        fs::write(root.path().join("var/lib/dpkg/status"), "").unwrap();
        let root = root.path().to_string_lossy().into_owned();
        let manage = |what: &[&str]| {
            let output = run(manager, &[&[format!("--root={root}").as_str()], what].concat());
            assert!(output.status.success(), "{manager} {what:?}: {}", describe_output(&output));
        };
        manage(&install);
        let installed = run(&format!("{root}/usr/bin/etcd-triage"), &["analyze", &fixture]);
        assert_eq!(
            describe_output(&installed),
            describe_output(&run(&binary, &["analyze", &fixture])),
            "{manager}"
        );
        let plugin = run(&format!("{root}/usr/bin/kubectl-etcd_triage"), &["--help"]);
        assert!(
            describe_output(&plugin).contains("kubectl etcd-triage"),
            "{manager}: {}",
            describe_output(&plugin)
        );
        let page =
            run("gzip", &["-dc", &format!("{root}/usr/share/man/man1/etcd-triage-analyze.1.gz")]);
        assert!(describe_output(&page).contains(".TH"), "{manager}: {}", describe_output(&page));
        let completes = format!(
            ". {root}/usr/share/bash-completion/completions/etcd-triage
             COMP_WORDS=(etcd-triage analyze --form) COMP_CWORD=2
             $(complete -p etcd-triage | sed 's/.* -F //') --form analyze
             echo \"${{COMPREPLY[@]}}\""
        );
        let completes = run("bash", &["-c", &completes]);
        assert_eq!(
            String::from_utf8_lossy(&completes.stdout),
            "--format\n",
            "{manager}: {}",
            describe_output(&completes)
        );
        manage(&remove);
        assert_eq!(leftover_files(&root), "", "{manager}");
    }
}

#[test]
#[ignore = "needs the static binary and strace: tests/run runs it"]
fn on_linux_3_10_the_diagnosis_is_the_same() {
    let fixture = format!("{}/fixtures/cloudos-wal-not-found", env!("CARGO_MANIFEST_DIR"));
    let binary = binary().to_string_lossy().into_owned();
    let analyze = [binary.as_str(), "analyze", "--format", "json", &fixture];
    let trace = tempfile::NamedTempFile::new().unwrap();
    let inject = strace_option_for_linux_3_10();
    let old = run(
        "strace",
        &[&["-f", "-qq", "-o", &trace.path().to_string_lossy(), "-e", &inject], &analyze[..]]
            .concat(),
    );
    let refused = fs::read_to_string(trace.path())
        .unwrap()
        .lines()
        .filter(|line| line.contains("INJECTED"))
        .count();
    assert!(refused > 0, "no call was refused: {}", describe_output(&old));
    let new = run(&binary, &analyze[1..]);
    assert_eq!(describe_output(&old), describe_output(&new));
}

#[test]
#[ignore = "needs the static binary and strace: tests/run runs it"]
fn on_linux_3_10_collect_writes_a_bundle() {
    let out = tempfile::tempdir().unwrap();
    let trace = out.path().join("trace");
    let inject = strace_option_for_linux_3_10();
    let (binary, folder) = (binary(), out.path().join("out"));
    fs::create_dir(&folder).unwrap();
    let output = run(
        "strace",
        &[
            "-f",
            "-qq",
            "-o",
            &trace.to_string_lossy(),
            "-e",
            &inject,
            &binary.to_string_lossy(),
            "collect",
            "--interval",
            "0s",
            "--endpoints",
            "http://127.0.0.1:1",
            "--data-dir",
            &folder.to_string_lossy(),
            "-o",
            &folder.to_string_lossy(),
        ],
    );
    assert_eq!(output.status.code(), Some(3), "{}", describe_output(&output));
    let traced = fs::read_to_string(&trace).unwrap();
    let refused =
        traced.lines().filter(|line| line.contains("ENOSYS") && line.contains("INJECTED")).count();
    assert!(refused > 3, "the calls were refused: {refused}");
    let bundle = bundle_in(&folder);
    let output = run(&binary.to_string_lossy(), &["inspect", &bundle.to_string_lossy()]);
    assert!(describe_output(&output).contains("host/mounts.txt"), "{}", describe_output(&output));
}

#[test]
#[ignore = "needs the static binary and unshare: tests/run runs it"]
fn on_a_full_disk_it_names_the_path_and_leaves_nothing() {
    for (options, words) in [
        ("size=96k", "its disk is nearly full"),
        ("nr_inodes=3", "No space left on device"),
        ("ro", "Read-only file system"),
    ] {
        let out = tempfile::tempdir().unwrap();
        let folder = out.path().join("full");
        fs::create_dir(&folder).unwrap();
        let script = format!(
            "mount -t tmpfs -o {options} none {folder} || exit 99
             {binary} collect --interval 0s --endpoints http://127.0.0.1:1 --data-dir {folder} -o {folder}
             code=$?; ls -A {folder} >&3; exit $code",
            folder = folder.display(),
            binary = binary().display(),
        );
        let listing = out.path().join("listing");
        let output = run(
            "unshare",
            &["-rm", "sh", "-c", &format!("exec 3>{}\n{script}", listing.display())],
        );
        assert_eq!(output.status.code(), Some(4), "{options}: {}", describe_output(&output));
        let stderr = String::from_utf8_lossy(&output.stderr);
        let last = stderr.lines().last().unwrap_or_default();
        assert!(
            last.contains(words) && last.contains(&*folder.to_string_lossy()),
            "{options}: {last}"
        );
        assert_eq!(fs::read_to_string(&listing).unwrap(), "", "{options}: nothing is left");
    }
}
