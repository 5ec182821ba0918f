//! Plants personal names in every file of the plan, and looks for them after `--redact`.

#![expect(clippy::disallowed_methods, reason = "these tests write a bundle and read the catalogue")]
#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
};

use etcd_triage::redact::{Content, Hide, Masks};
use serde_json::json;

use crate::site::{Site, analyze, run};

const PLAN: &str = include_str!("../../../src/collect/plan/rows.txt");
const RING: [&str; 2] = ["history/watch-1.recording", "history/captures/1.txt"];

fn planned_files() -> BTreeSet<&'static str> {
    let rows = PLAN.lines().filter(|line| !line.starts_with('#'));
    rows.filter_map(|row| row.split_whitespace().nth(2)).chain(RING).collect()
}

fn sample_for(file: &str) -> &'static str {
    let mut parts = include_str!("names.txt").split("\n== ").skip(1);
    let sample = parts.find_map(|part| {
        let (starts, lines) = part.split_once('\n')?;
        starts.split(' ').any(|start| file.starts_with(start)).then_some(lines)
    });
    assert!(sample.is_some(), "add the places of names in {file} to names.txt");
    sample.unwrap()
}

/// Gives each place a name of its own, so that none is hidden only because another place has it.
fn plant(text: &str, names: &mut Vec<String>) -> String {
    let mut text = text.replace("DATE", "2026-11-22T10:00:00+0000 db-1");
    for (place, family, first) in [("NAME", "zelda", 'a'), ("名", "欧阳", '伟')] {
        while text.contains(place) {
            let letter = |unit: usize| (first..).nth(names.len() / unit % 26).unwrap();
            let name = format!("{family}{}{}{}", letter(676), letter(26), letter(1));
            text = text.replacen(place, &name, 1);
            names.push(name);
        }
    }
    text
}

/// Writes a bundle with every file of the plan, and returns the names in it.
fn write_bundle(to: &Path) -> Vec<String> {
    let (mut names, mut rows, mut files) = (Vec::new(), Vec::new(), Vec::new());
    for file in planned_files() {
        let name = file.replace("journal/$name", "journal/etcd$name");
        let name = name.replace("$name", "-NAME").replace("$backup_name", "NAME.db");
        let name = name.replace("files/member", "files/member/snap/db.figures");
        let [path, text, error, read] =
            [&*format!("nodes/db-1/{name}"), sample_for(file), "NAME failed\n", "/srv/NAME/名.db"]
                .map(|text: &str| plant(text, &mut names));
        rows.push(json!({
            "path": path, "kind": file.split('/').next(), "state": "collected",
            "bytes": text.len(), "reads": [read],
        }));
        files.extend([(format!("{path}.stderr"), error), (path, text)]);
    }
    let manifest = json!({
        "format": "etcd-triage/bundle/1.0", "tool": {"name": "etcd-triage", "version": "0.1.0"},
        "collection": "0123456789abcdef", "host": "db-1", "found": ["cert: /etc/NAME.crt (flag)"],
        "started": "2026-11-22T10:01:00Z", "finished": "2026-11-22T10:01:15Z",
        "rows": ([rows, vec![json!({
            "path": "nodes/db-1/etcdctl/other.txt", "kind": "etcdctl", "state": "failed",
            "argv": ["etcdctl", "--cert=NAME.crt"], "env": {"HOME": "/home/NAME"}, "why": "no NAME",
        })]].concat()),
    });
    files.insert(0, ("manifest.json".to_owned(), plant(&format!("{manifest:#}"), &mut names)));
    let mut archive = tar::Builder::new(fs::File::create(to).unwrap());
    for (path, text) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(text.len() as u64);
        archive.append_data(&mut header, format!("top/{path}"), text.as_bytes()).unwrap();
    }
    archive.finish().unwrap();
    names
}

fn assert_no_name(text: &str) {
    let has_name = |line: &&str| line.contains("zelda") || line.contains("欧阳");
    assert_eq!(text.lines().find(has_name), None);
}

fn assert_no_mark(text: &str) {
    let has_mark = |line: &&str| {
        line.split(|c: char| !c.is_alphabetic()).any(|word| word.eq_ignore_ascii_case("mark"))
    };
    assert_eq!(text.lines().find(has_mark), None);
}

#[test]
fn no_planted_name_is_in_a_bundle_or_its_reports_and_unmask_brings_all_back() {
    let site = Site::healthy();
    let [plain, map, out, all] = ["zelda.tar", "map.json", "out", "all.txt"]
        .map(|name| site.home().join(name).to_string_lossy().into_owned());
    let names = write_bundle(Path::new(&plain));
    let redact = "--redact=ips,hosts,names";
    let packed = run(&["collect", "--from", &plain, redact, "--map", &map, "-o", &out]);
    assert!(matches!(packed.code, 0 | 3), "{}", packed.describe());
    let whole = site.whole_text();
    assert_no_name(&whole);
    assert_no_mark(&whole);
    for format in ["text", "json", "html", "markdown"] {
        let report = run(&["analyze", "--format", format, &site.bundle().to_string_lossy()]);
        assert!(report.stdout.contains("/srv/anon"), "{}", report.describe());
        assert_no_name(&report.stdout);
    }
    let primary = |bundle: &Path| analyze(bundle)["verdict"]["primary"].clone();
    assert_eq!(primary(&site.bundle()), primary(Path::new(&plain)));
    fs::write(&all, whole).unwrap();
    let back = run(&["unmask", &all, "--map", &map]).stdout;
    let lost: Vec<_> = names.iter().filter(|name| !back.contains(*name)).collect();
    assert!(lost.is_empty(), "{lost:?} are not in {back}");
}

#[test]
fn the_names_on_the_command_line_are_hidden() {
    let site = Site::healthy();
    site.tool("ssh", "echo 'mark@db-2: Permission denied (publickey).' >&2; exit 255");
    fs::create_dir(site.home().join("欧阳伟")).unwrap();
    fs::write(site.home().join("zeldab.db"), "").unwrap();
    let flags = "--interval 0s --redact names --ssh mark@db-2,zeldaa@db-3 --snapshot zeldab.db \
        --backup-dir 欧阳伟";
    let collected = site.collect(&flags.split(' ').collect::<Vec<_>>());
    assert_eq!(collected.code, 3, "{}", collected.describe());
    assert_no_name(&site.whole_text());
    assert_no_mark(&site.manifest().to_string());
    assert_eq!(site.manifest()["redacted"], json!(["names"]));
}

/// Returns a text with pseudonyms, and the same after unmasking with the stored map.
fn there_and_back(content: Content, text: &str) -> (String, String) {
    let mut masks = Masks::new([Hide::SiteWords]);
    text.lines().for_each(|line| masks.learn_in(content, line.as_bytes()));
    masks.assign_pseudonyms();
    let mask = |line: &str| masks.mask(line.as_bytes(), &mut BTreeMap::new()).into_owned();
    let masked: Vec<u8> = text.split_inclusive('\n').flat_map(mask).collect();
    let back = Masks::read(&masks.to_text().unwrap()).unwrap().unmask(&masked).into_owned();
    (String::from_utf8(masked).unwrap(), String::from_utf8(back).unwrap())
}

#[test]
fn only_the_name_is_replaced() {
    for (text, expected) in [
        ("User=max\nmax request bytes", "User=anon1\nmax request bytes"),
        ("etcd-backup-zelda.timer zelda2", "etcd-backup-anon1.timer anon1__2"),
        ("欧阳etcd zelda__zelda", "anon2__etcd anon1______anon1"),
        ("etcd-yl33 md127 el10 cp1", "etcd-anon1 md127 el10 cp1"),
        (r#""user-roles":["etcd","sun"],"a":"sun""#, r#""user-roles":["etcd","anon1"],"a":"sun""#),
        (r#"<role:"sun" > <name:"max" >"#, r#"<role:"anon2" > <name:"anon1" >"#),
        ("max@zelda.cn 54321@zelda.cn 54321", "anon2@anon3.cn anon1@anon3.cn 54321"),
        ("zap@v1.17.0 getty@tty1.service", "zap@v1.17.0 getty@tty1.service"),
        ("Description=13800000000\ntotal=13900000000", "Description=anon1\ntotal=13900000000"),
        ("ETCD_ZELDA_PORT=1 ETCD_DATA_DRI=1", "ETCD_anon1_PORT=1 ETCD_DATA_DRI=1"),
        ("Description=ask Max Long\nMax open files", "Description=ask anon2 anon1\nMax open files"),
        ("/backup/etcd-mark.db mark", "/backup/etcd-anon1.db mark"),
        ("curl -fsS --zelda -zelda", "curl -fsS --anon1 -anon1"),
        ("Li Wu, José, z0012345", "anon2 anon3, anon1, anon4"),
    ] {
        assert_eq!(there_and_back(Content::Text, text), (expected.to_owned(), text.to_owned()));
        assert_eq!(there_and_back(Content::Text, expected).0, expected);
    }
}

#[test]
fn accounts_of_systems_misspelt_flags_and_unknown_messages_stay() {
    let text = "User=etcd User=root User=leader User=backup\netcd lost leader after 1.5µs\n\
        etcd --data-dri=/dev/sdc1\npanic: flummoxed\n  Time zone: Asia/Shanghai (CST, +0800)";
    assert_eq!(there_and_back(Content::Log, text).0, text);
}

#[test]
fn a_chinese_name_has_one_pseudonym_in_every_spelling() {
    let text = r"张 \xe5\xbc\xa0 \E5\BC\A0 \\345\\274\\240 \u5f20 %E5%BC%A0 ";
    assert_eq!(there_and_back(Content::Log, text), ("anon1 ".repeat(6), "张 ".repeat(6)));
}

#[test]
fn names_without_room_in_the_map_are_hidden_too() {
    let text: String = (0..20_002).map(|n| format!("{n}zelda\n")).collect();
    let (masked, back) = there_and_back(Content::Text, &text);
    assert_no_name(&masked);
    assert_eq!(back.matches("anon0\n").count(), 2);
}

#[test]
fn the_vocabulary_has_every_word_of_the_known_messages() {
    let files = fs::read_dir("src/catalog/messages").unwrap().map(|entry| entry.unwrap().path());
    let tables = files.filter(|file| file.extension().is_some_and(|it| it == "txt"));
    let messages: String = tables.map(|file| fs::read_to_string(file).unwrap()).collect();
    let wordings = messages.lines().filter(|it| it.starts_with("text ") || it.starts_with("zap "));
    let signs = fs::read_to_string("src/catalog/signs/texts.tsv").unwrap();
    let texts = signs.lines().filter_map(|row| row.split('\t').nth(3));
    let mut masks = Masks::new([Hide::SiteWords]);
    let lines = wordings.chain(texts).chain(planned_files());
    let words: BTreeSet<&str> = lines.flat_map(|line| line.split([' ', '=', '/', ':'])).collect();
    words.iter().for_each(|word| masks.learn(word.as_bytes()));
    masks.assign_pseudonyms();
    let map = masks.to_text().unwrap();
    assert!(!map.contains("anon"), "add these to src/redact/masks/vocabulary.txt: {map}");
}

#[test]
fn an_archive_of_several_bundles_is_not_cut_down_to_the_first() {
    let site = Site::healthy();
    let (three, out) = ("fixtures/lab-clock-ahead-3.5.16/input.tar.gz", site.out());
    let packed = run(&["collect", "--from", three, "--redact=names", "-o", &out.to_string_lossy()]);
    assert_eq!(packed.code, 2, "{}", packed.describe());
    assert!(packed.stderr.contains("several bundles"), "{}", packed.describe());
    assert_eq!(site.entries_in_out(), 0);
}

#[test]
fn the_unit_that_shows_a_boot_keeps_its_name() {
    let content = Content::of("nodes/db-1/history/jobs-units.txt");
    for (unit, expected) in
        [("systemd-tmpfiles-setup", None), ("systemd-zelda", Some("job-name-1"))]
    {
        let line = format!("2026-11-22T10:00:00+0000 db-1 systemd[1]: Starting {unit}.service...");
        let mut masks = Masks::new([Hide::JobNames, Hide::SiteWords]);
        masks.learn_in(content, line.as_bytes());
        masks.assign_pseudonyms();
        let masked = masks.mask_in(content, line.as_bytes(), &mut BTreeMap::new());
        assert_eq!(String::from_utf8_lossy(&masked), line.replace(unit, expected.unwrap_or(unit)));
    }
}
