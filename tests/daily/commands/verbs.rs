//! The help of each command, the two spellings of a watch, and `collect` on a terminal.

#![expect(clippy::disallowed_methods, reason = "the tests run the program")]

use std::{
    io::{BufRead, BufReader},
    process::{Command, Stdio},
};

use etcd_triage::{cli::definition, words::LANGUAGES};
use unicode_width::UnicodeWidthStr;

use crate::site::{Run, Site, URL};

/// A local URL that is never contacted, because the tools are fakes.
const LOCAL: &str = "--endpoints http://127.0.0.1:9 --data-dir data --watch-dir ring";

/// Gives a command the site's folder and fake tools.
fn on(site: &Site, mut command: Command) -> Command {
    let model = site.command(URL, &[]);
    command.env_clear().envs(model.get_envs().filter_map(|(name, value)| Some((name, value?))));
    command.current_dir(site.home()).stdin(Stdio::null());
    command
}

fn command(site: &Site, line: &str) -> Command {
    let mut command = on(site, Command::new(crate::program::program()));
    command.args(line.split(' '));
    command
}

fn run(site: &Site, line: &str) -> Run {
    Run::of(&command(site, line).output().expect("the program starts"))
}

#[test]
fn the_short_help_of_each_command_fits_one_screen_and_has_two_valid_examples() {
    let site = Site::healthy();
    for (language, _) in LANGUAGES {
        for verb in definition().get_subcommands().map(|it| it.get_name()) {
            let page = run(&site, &format!("{verb} --lang {language} -h")).stdout;
            assert!(page.lines().count() < 24, "{page}");
            assert!(page.lines().all(|line| line.width() <= 80), "{page}");
            let examples: Vec<_> = page.lines().filter(|line| line.contains("  # ")).collect();
            assert_eq!(examples.len(), 2, "{page}");
            for example in examples {
                let typed = example.split(['|', '>', '#']).find(|it| it.contains("etcd-triage "));
                let parsed = definition().try_get_matches_from(typed.unwrap().split_whitespace());
                assert_eq!(parsed.unwrap().subcommand_name(), Some(verb));
            }
        }
    }
}

#[test]
fn the_short_help_of_the_program_fits_one_screen_and_lists_each_command() {
    let site = Site::healthy();
    for (language, _) in LANGUAGES {
        let page = run(&site, &format!("--lang {language} -h")).stdout;
        assert!(page.lines().count() < 24, "{page}");
        assert!(page.lines().all(|line| line.width() <= 80), "{page}");
        for verb in definition().get_subcommands().map(|it| it.get_name()) {
            assert!(page.contains(&format!("\n  {verb} ")), "{page}");
        }
    }
}

#[test]
fn the_short_help_names_the_same_listed_arguments_in_each_language() {
    let mut program = definition();
    program.build();
    let english = etcd_triage::words::EN.short_help.arguments;
    for (key, _) in english {
        let (verb, id) = key.split_once(' ').unwrap();
        let mut arguments = program.find_subcommand(verb).unwrap().get_arguments();
        assert!(arguments.any(|arg| arg.get_id() == id && !arg.is_hide_set()), "{key}");
    }
    for (language, words) in LANGUAGES {
        let keys = words.short_help.arguments.iter().map(|it| it.0);
        assert!(keys.eq(english.iter().map(|it| it.0)), "{language}");
    }
}

#[test]
fn the_old_spelling_is_not_listed() {
    let site = Site::healthy();
    for line in ["collect --help", "man collect", "completions bash", "completions zsh"] {
        let text = run(&site, line).stdout.replace('\\', "");
        assert!(text.contains("--watch-dir"), "{line}");
        assert!(!text.replace("--watch-dir", "").contains("--watch"), "{line}");
    }
}

#[test]
fn every_spelling_of_a_watch_prints_the_same_unit() {
    let site = Site::healthy();
    let flags = format!("--lang en -u watch --since -2h {LOCAL}");
    for line in [
        format!("watch --print-unit {flags}"),
        format!("watch {flags} 3d --print-unit"),
        format!("watch {flags} --print-unit -- 3d"),
        format!("collect --watch {flags} --print-unit"),
        format!("collect --watch 3d {flags} --print-unit"),
        format!("--lang en collect -u watch --watch=3d --since -2h {LOCAL} --print-unit"),
    ] {
        let unit = run(&site, &line);
        assert_eq!(unit.code, 0, "{}", unit.describe());
        let start = unit.stdout.lines().find(|line| line.starts_with("ExecStart=")).unwrap();
        let repeated = start.split_once(" watch 20").unwrap().1.split_once("Z ").unwrap().1;
        assert_eq!(repeated, flags.replace(" ring", &format!("={}/ring", site.home().display())));
        definition().try_get_matches_from(start.split(' ')).unwrap();
    }
}

#[test]
fn a_watch_refuses_other_hosts_and_times_with_or_without_a_duration() {
    let site = Site::healthy();
    for flags in ["--ssh db-2", "1s --kubectl", "--around 02:14", "--print-script", "--before a"] {
        let refused = run(&site, &format!("watch {flags} {LOCAL} --dry-run"));
        assert_eq!(refused.code, 2);
        assert!(refused.stderr.contains("cannot be used with 'watch'"), "{}", refused.describe());
    }
}

#[test]
fn each_spelling_stops_a_watch_of_the_other() {
    for (start, stop) in [("watch", "collect --watch-stop"), ("collect --watch", "watch --stop")] {
        let site = Site::healthy();
        let mut watch = command(&site, &format!("{start} 1m {LOCAL} --interval 0s -o a.tar.gz"));
        let mut child = watch.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
        let mut lines = BufReader::new(child.stderr.take().unwrap()).lines();
        let has_begun = lines.any(|line| line.unwrap().contains("etcd-triage watch --stop"));
        let stopped = run(&site, &format!("{stop} --watch-dir ring"));
        child.wait().unwrap();
        assert!(has_begun && stopped.stdout.contains("a.tar.gz"), "{}", stopped.describe());
    }
}

#[test]
#[ignore = "needs script: tests/run runs it"]
fn a_terminal_gets_one_line_of_progress_and_ends_with_the_file_to_send() {
    for (language, progress, missing) in [
        ("en", "collecting item", "(ended with 1: broken); requests to etcd got no answer."),
        ("zh", "正在采集第", "broken）；发往 etcd 的请求没有得到响应。"),
    ] {
        let site = Site::healthy();
        site.tool("curl", r#"echo broken >&2; case "$*" in */metrics*) exit 7;; esac; exit 1"#);
        let collect = site.command(URL, &["--interval", "0s", "--color=never", "--lang", language]);
        let words = std::iter::once(collect.get_program()).chain(collect.get_args());
        let words: Vec<_> = words.map(|word| format!("'{}'", word.to_string_lossy())).collect();
        let mut script = on(&site, Command::new("script"));
        script.args(["-qefc", &words.join(" "), "/dev/null"]);
        let screen = Run::of(&script.output().unwrap()).stdout;
        let (erased, ending) = screen.rsplit_once("\r\u{1b}[K").unwrap();
        assert!(erased.contains(progress) && !erased.contains('\n'), "{erased}");
        assert!(erased.split("\r\u{1b}[K").all(|line| line.width() < 80), "{erased}");
        let unwrapped = |text: &str| text.split_whitespace().collect::<String>();
        assert!(unwrapped(ending).contains(&unwrapped(missing)), "{ending}");
        assert_eq!(ending.lines().last().map(str::trim), site.bundle().to_str(), "{ending}");
    }
}

#[test]
fn the_commands_after_a_collection_can_be_pasted() {
    let site = Site::healthy();
    let mut collect = command(&site, &format!("collect {LOCAL} --interval 0s --redact ips"));
    collect.env("COLUMNS", "40").args(["-o", "my bundle.tar.gz", "--map", "my map.json"]);
    let said = Run::of(&collect.output().unwrap()).describe();
    for (start, end) in [("analyze '", "my bundle.tar.gz'"), ("REPORT --map '", "my map.json'")] {
        assert!(said.lines().any(|line| line.contains(start) && line.ends_with(end)), "{said}");
    }
}
