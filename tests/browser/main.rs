//! Opens reports in Debian's Chromium at phone, laptop and print sizes, in light and dark mode.
//! Checks that nothing overflows, no request is made, the console stays empty, and axe finds no
//! accessibility problem, also with an episode or the context of a quote open.

#![expect(
    clippy::disallowed_methods,
    reason = "this test runs the program, a browser and a script that watches it"
)]

#[path = "../support/program.rs"]
mod program;

use std::{
    path::{Path, PathBuf},
    process::Command,
};

use program::program;
use tempfile::TempDir;

/// The six fixtures with text snapshots, and one with histograms for both windows.
const REPORTS: [&str; 7] = [
    "cloudos-wal-not-found",
    "lab-five-members-3.5.30",
    "lab-quorum-lost-3.5.1",
    "lab-quota-3.5.16",
    "lab-slow-fsync-3.5.30",
    "lab-snap-corrupt-3.5.1",
    "lab-slow-disk-3.5.16",
];

/// The names under which Chromium may be installed, Debian's first.
const BROWSERS: [&str; 3] = ["chromium", "chromium-browser", "google-chrome"];

/// Writes a log with Chinese text, long unbroken words and markup at the end of etcd's lines. None
/// of it may overflow or execute.
fn synthetic_evidence(at: &Path) -> PathBuf {
    let line = |second: u32, words: &str| {
        format!(
            "2026-11-22 16:05:{second:02}.123456 W | wal: sync duration of 3.2s, expected less than 1s {words}\n"
        )
    };
    let log = line(1, &"磁盘响应缓慢，同步预写日志超时。".repeat(20))
        + &line(2, &"没有空格的很长的一行".repeat(200))
        + &line(
            3,
            "<script>console.log(1)</script><img src=http://127.0.0.1:9/x onerror=alert(1)>\u{202e}\u{1b}[31m\"'&amp;",
        )
        + &line(4, &"x".repeat(200_000))
        + &elections();
    let folder = at.join("made-up");
    let node = folder.join("nodes").join(format!("数据库一号-{}", "n".repeat(60)));
    std::fs::create_dir_all(&node).expect("a folder for evidence can be made");
    std::fs::write(node.join("<script>磁盘.log"), log).expect("evidence can be written");
    std::fs::write(node.join("watch.recording"), recording()).expect("evidence can be written");
    folder
}

/// Returns enough elections for the curve of leader changes, the last one after a long time.
fn elections() -> String {
    let line = |(minute, leader): (u32, &str)| {
        format!(
            "2026-11-22 16:{minute:02}:00.000000 I | raft: raft.node: 8f225d325773c893 elected \
             leader {leader} at term {minute}\n"
        )
    };
    let [one, other] = ["8f225d325773c893", "1c70f9bbb41018f2"];
    [(6, one), (7, other), (8, one), (9, other), (50, one)].map(line).concat()
}

/// Returns an hour of a recording with one stall and one gap, so that the page has charts.
fn recording() -> String {
    let host = format!("数据库一号-{}", "n".repeat(60));
    let header =
        format!(r#"{{"origin":"watch","host":"{host}","step_ms":10000,"max_distance_ms":30000}}"#);
    let mut text = format!("etcd-triage recording {header}\n");
    text += "signals up is_leader fsyncs fsync_ms fsyncs_over_1024ms ;\n";
    for row in (0..100_i64).chain(200..360) {
        let (at_ms, stalls) = (1_795_360_000_000 + row * 10_000, i64::from(row >= 300));
        text += &format!("= {at_ms} 1 1 {} {} {stalls} ;\n", row * 50, row * 100 + stalls * 3000);
    }
    text
}

fn find_on_path(names: &[&str]) -> Option<PathBuf> {
    let path = std::env::var_os("PATH")?;
    let places: Vec<PathBuf> = std::env::split_paths(&path).collect();
    names
        .iter()
        .flat_map(|name| places.iter().map(move |place| place.join(name)))
        .find(|path| path.is_file())
}

/// Runs a command and returns whether it succeeded, and its output.
fn run(command: &mut Command) -> (bool, String) {
    let output = command
        .output()
        .expect("a program of this test can be started: node and npm must be installed");
    let printed =
        [String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr)]
            .join("\n");
    (output.status.success(), printed)
}

/// The script with its packages, and the browser that it opens.
struct PageChecker {
    at: TempDir,
    browser: PathBuf,
}

impl PageChecker {
    fn new() -> Self {
        let browser =
            find_on_path(&BROWSERS).expect("no Chromium: apt-get install chromium fonts-noto-cjk");
        let at = TempDir::new().expect("a folder for reports can be made");
        for name in ["look.js", "package.json", "package-lock.json"] {
            std::fs::copy(root().join("tests/browser").join(name), at.path().join(name))
                .expect("the script can be copied");
        }
        let mut npm = Command::new("npm");
        let (succeeded, printed) = run(npm
            .args(["ci", "--ignore-scripts", "--no-audit", "--no-fund"])
            .current_dir(at.path()));
        assert!(succeeded, "npm ci: {printed}");
        Self { at, browser }
    }

    /// Writes the report for `evidence` to `name`.html.
    fn report(&self, name: &str, evidence: &Path) -> PathBuf {
        let report = self.at.path().join(format!("{name}.html"));
        let mut analyze = Command::new(program());
        // Exit code 3 is a valid result too: a verdict with low confidence.
        analyze
            .args(["analyze", "--fail-on", "never", "--format", "html", "-o"])
            .arg(&report)
            .arg(evidence);
        let (_, printed) = run(&mut analyze);
        assert!(report.is_file(), "{name}: {printed}");
        report
    }

    fn check(&self, reports: &[PathBuf], more: &[&str]) -> (bool, String) {
        let mut look = Command::new("node");
        look.arg(self.at.path().join("look.js")).arg("--browser").arg(&self.browser).args(more);
        run(look.arg("--profile").arg(self.at.path().join("profile")).args(reports))
    }
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

#[test]
#[ignore = "needs Chromium, node and npm, which tests/run installs, and fetches two packages from npm"]
fn reports_are_right_in_a_browser_at_every_size_and_in_both_schemes() {
    let looker = PageChecker::new();
    let mut reports: Vec<PathBuf> = REPORTS
        .iter()
        .map(|name| looker.report(name, &root().join("fixtures").join(name)))
        .collect();
    reports.push(looker.report("made-up", &synthetic_evidence(looker.at.path())));
    let (is_right, printed) = looker
        .check(&reports, &["--open", "made-up", "--shows", "<script>console.log(1)</script>"]);
    assert!(is_right, "what is wrong in the browser:\n{printed}");
    assert!(printed.contains("made-up: opened at 390, 820, 1366 pixels"), "{printed}");
}

#[test]
#[ignore = "needs Chromium, node and npm, which tests/run installs, and fetches two packages from npm"]
fn the_check_detects_broken_pages() {
    let looker = PageChecker::new();
    let report = looker.report("right", &root().join("fixtures").join(REPORTS[0]));
    let page = std::fs::read_to_string(&report).expect("the report can be read");
    let spoil = |name: &str, from: &str, to: &str| {
        assert!(page.contains(from), "{from} is not on the page");
        let path = looker.at.path().join(format!("{name}.html"));
        std::fs::write(&path, page.replacen(from, to, 1)).expect("a page can be written");
        path
    };
    let wide = spoil(
        "wide",
        "</main>",
        "<svg width=\"3000\" height=\"9\" aria-hidden=\"true\"></svg></main>",
    );
    let script = spoil("script", "</main>", "<script>document.title = 1</script></main>");
    let picture = spoil("picture", "</main>", "<img src=\"http://127.0.0.1:9/x.png\"></main>");
    let open = spoil("open", "http-equiv=\"Content-Security-Policy\"", "name=\"x\"").clone();
    let asks = std::fs::read_to_string(&open).expect("the page can be read").replacen(
        "</main>",
        "<img alt=\"\" src=\"http://127.0.0.1:9/x.png\"></main>",
        1,
    );
    std::fs::write(&open, asks).expect("a page can be written");
    let style = spoil("style", "color-scheme: light dark;", "color-scheme: light dark ;");
    let (is_right, printed) =
        looker.check(&[wide, script, picture, open, style], &["--only", "phone"]);
    assert!(!is_right, "{printed}");
    for (page, wrong) in [
        ("wide", "runs over its right edge"),
        ("script", "console: "),
        ("picture", "console: "),
        ("picture", "axe image-alt"),
        ("open", "asked for http://127.0.0.1:9/x.png"),
        ("style", "console: "),
    ] {
        let is_reported = printed
            .lines()
            .any(|line| line.starts_with(&format!("{page}, ")) && line.contains(wrong));
        assert!(is_reported, "{page}: {wrong:?} is not seen:\n{printed}");
    }
}
