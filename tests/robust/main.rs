//! Checks that truncated or altered input still gives a diagnosis: no panic, no hang, and no quote
//! that is not in the input.

#![expect(
    clippy::disallowed_methods,
    reason = "fixtures are read and damaged here, and the time is taken"
)]
#![expect(
    clippy::indexing_slicing,
    clippy::panic,
    reason = "places are chosen within what is damaged; what was asked wrongly ends a test"
)]

mod damage;
mod every;
mod peak;

use std::{
    env, fs,
    io::Read,
    path::{Path, PathBuf},
    sync::LazyLock,
    time::{Duration, Instant},
};

use damage::{KINDS, SplitMix, damage};
use etcd_triage::{
    analyze::{self, SecondReading},
    bundle::{Input, Limits},
    diagnosis::axis::Window,
    facts::clocks::Clocks,
    render::{
        self,
        log_lines::{LineFormat, LineWriter},
    },
    rules::{RULES, Rule},
    words::EN,
};
use proptest::{prelude::*, test_runner::RngSeed};

/// Sample input for every parser: the evidence of the pages' cases, and the first customer's paste.
static SAMPLES: LazyLock<Vec<Vec<u8>>> = LazyLock::new(|| {
    let cases = RULES.iter().flat_map(Rule::cases).flat_map(|case| case.files);
    let paste = include_bytes!("../../fixtures/cloudos-wal-not-found/input.txt").to_vec();
    cases.map(|(_, text)| text.into_bytes()).chain([paste]).collect()
});

/// Does the work of `timeline --lines`.
fn print_lines(reading: SecondReading<'_>) {
    let clocks = Clocks::of(&reading.evidence.facts);
    let merged = analyze::lines(reading, &clocks, Window::ALL, &[]).expect("the lines are few");
    for format in [LineFormat::Text, LineFormat::Json] {
        let mut out: Vec<u8> = Vec::new();
        let mut writer =
            LineWriter::new(format, clocks.axis(), &merged.names, merged.labels(), false, &EN);
        merged.for_each(|record| writer.write(record, &mut out)).expect("memory takes all");
        writer.finish(&mut out).expect("memory takes all");
    }
}

fn survives(files: Vec<(String, Vec<u8>)>) {
    let as_text = |(_, bytes): &(String, Vec<u8>)| {
        let text = String::from_utf8_lossy(bytes).into_owned();
        // In a text without any newline, carriage returns end the lines.
        if text.contains('\n') { text } else { text.replace('\r', "\n") }
    };
    let texts: Vec<String> = files.iter().map(as_text).collect();
    let (inputs, limits) = (&[Input::Memory(files)], &Limits::default());
    let read = analyze::read(inputs, limits).expect("memory can always be read");
    let diagnosis = analyze::judge(&read, &EN);
    let reading = SecondReading { inputs, limits, evidence: &read };
    print_lines(reading);
    let mut text = Vec::new();
    render::text::write(&diagnosis, &EN, 80, &mut text).expect("memory takes all");
    let mut json = Vec::new();
    render::json::write(&diagnosis, &mut json).expect("memory takes all");
    let close_ups = analyze::close_ups(reading, &read, &diagnosis, &EN);
    render::html::write_with(&diagnosis, &close_ups, &EN, &mut Vec::new())
        .expect("memory takes all");
    render::markdown::write(&diagnosis, &EN, &mut Vec::new()).expect("memory takes all");
    for evidence in diagnosis.findings.iter().flat_map(|f| &f.evidence) {
        let place = evidence.quote.citation();
        let lines = texts.iter().filter_map(|text| {
            text.lines().nth(usize::try_from(place.line() - 1).unwrap_or(usize::MAX))
        });
        let excerpt = evidence.quote.excerpt().raw().trim_end_matches('…').to_owned();
        // A byte that is not UTF-8 may be a character of a legacy code page.
        let printed = |text: &str| text.chars().filter(char::is_ascii_graphic).collect::<String>();
        let is_altered = |line: &str| {
            line.contains(char::REPLACEMENT_CHARACTER) && printed(line).contains(&printed(&excerpt))
        };
        assert!(
            lines.into_iter().any(|line| line.contains(&excerpt) || is_altered(line)),
            "{}:{} does not say {excerpt:?}",
            place.path(),
            place.line()
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 192, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn cut_anywhere(which in any::<prop::sample::Index>(), at in any::<prop::sample::Index>()) {
        let food = which.get(&SAMPLES);
        survives(vec![("nodes/a/file.txt".into(), food[..at.index(food.len().max(1)).min(food.len())].to_vec())]);
    }

    #[test]
    fn any_bytes_altered(which in any::<prop::sample::Index>(), at in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 1..20)) {
        let mut food = which.get(&SAMPLES).clone();
        for (at, byte) in at {
            let at = at.index(food.len());
            food[at] = byte;
        }
        survives(vec![("nodes/a/file.txt".into(), food)]);
    }

    #[test]
    fn lines_of_two_texts_mixed(a in any::<prop::sample::Index>(), b in any::<prop::sample::Index>(), take in any::<u64>()) {
        let (a, b) = (a.get(&SAMPLES), b.get(&SAMPLES));
        let lines = a.split(|c| *c == b'\n').zip(b.split(|c| *c == b'\n')).enumerate();
        let mixed: Vec<&[u8]> = lines.map(|(n, (a, b))| if take >> (n % 64) & 1 == 0 { a } else { b }).collect();
        survives(vec![("mixed.txt".into(), mixed.join(&b'\n'))]);
    }

    #[test]
    fn any_text_at_all(text in "\\PC{0,400}") {
        survives(vec![("any.txt".into(), text.into_bytes())]);
    }
}

/// How long damaged fixtures are tested, unless `ETCD_TRIAGE_FUZZ_SECONDS` is set.
const SECONDS: u64 = 20;

/// How long all fixtures are cut and flipped in turn, unless `ETCD_TRIAGE_FUZZ_CUTS` or
/// `ETCD_TRIAGE_FUZZ_FLIPS` sets a count.
const EVERY_SECONDS: u64 = 10;

/// The time limit for one analysis. The largest fixture takes several seconds in an unoptimized
/// build on a busy machine.
const MAX_ANALYSIS_TIME: Duration = Duration::from_secs(60);

/// The limit on this process's peak memory, including all loaded fixtures.
const MAX_MEMORY_KIB: u64 = 600 << 10;

/// Bytes of an entry that are damaged and read in one go.
const PART: usize = 6 << 10;

fn children(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder)
        .map(|all| all.flatten().map(|entry| entry.path()).collect())
        .unwrap_or_default()
}

/// The files below a folder.
fn parts(folder: &Path) -> Vec<PathBuf> {
    let (folders, files): (Vec<_>, Vec<_>) =
        children(folder).into_iter().partition(|path| path.is_dir());
    files.into_iter().chain(folders.iter().flat_map(|folder| parts(folder))).collect()
}

/// All inputs of fixtures, hostile ones too; of an input that is a folder, its files.
fn containers() -> Vec<(PathBuf, Vec<u8>)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures");
    let folders: Vec<PathBuf> = [children(&root), children(&root.join("hostile"))].concat();
    let files =
        folders.iter().flat_map(|folder| [children(folder), parts(&folder.join("input"))].concat());
    let is_input = |path: &PathBuf| {
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        path.is_file()
            && (name.starts_with("input")
                || path.components().any(|part| part.as_os_str() == "input"))
    };
    let mut out: Vec<_> = files
        .filter(is_input)
        .map(|path| (path.clone(), fs::read(path).expect("a fixture can be read")))
        .collect();
    out.sort();
    out
}

/// Returns an archive's entries by path, or the whole content if it is not an archive.
fn entries(path: &Path, bytes: &[u8]) -> Vec<(String, Vec<u8>)> {
    let mut plain = Vec::new();
    if flate2::read::MultiGzDecoder::new(bytes).take(64 << 20).read_to_end(&mut plain).is_err() {
        plain = bytes.to_vec();
    }
    let mut archive = tar::Archive::new(plain.as_slice());
    let mut out = Vec::new();
    for mut entry in archive.entries().into_iter().flatten().flatten().take(400) {
        let mut content = Vec::new();
        let name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        if entry.by_ref().take(4 << 20).read_to_end(&mut content).is_ok() && !content.is_empty() {
            out.push((name, content));
        }
    }
    if out.is_empty() {
        out.push((path.file_name().unwrap_or_default().to_string_lossy().into_owned(), plain));
    }
    out
}

/// Returns a few lines of an entry, from its start or from a random position.
fn part_of(content: &[u8], chance: &mut SplitMix) -> Vec<u8> {
    let start =
        if content.is_empty() || chance.below(2) == 0 { 0 } else { chance.below(content.len()) };
    content[start..(start + PART).min(content.len())].to_vec()
}

fn analyze_and_render(inputs: &[Input]) {
    // Rejecting the input is a valid result.
    let Ok(diagnosis) = analyze::analyze(inputs, &Limits::default(), &EN) else { return };
    render::json::write(&diagnosis, &mut Vec::new()).expect("memory takes all");
    render::text::write_all(&diagnosis, &EN, 80, &mut Vec::new()).expect("memory takes all");
}

fn env_number(name: &str) -> Option<u64> {
    env::var(name)
        .ok()
        .map(|text| text.parse().unwrap_or_else(|_| panic!("{name}={text} is no number")))
}

/// Seeds to run with: the default one, then every seed that has failed before.
const SEEDS_FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/robust/seeds.txt");

/// Runs a test with `ETCD_TRIAGE_FUZZ_SEED`, or else with each stored seed. A new seed that fails
/// is stored.
fn with_each_seed(test: fn(u64)) {
    let text = fs::read_to_string(SEEDS_FILE).expect("the seeds can be read");
    let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let stored: Vec<u64> = lines.map(|line| line.parse().expect("a seed is a number")).collect();
    assert!(!stored.is_empty(), "{SEEDS_FILE} has no seed");
    for seed in
        env_number("ETCD_TRIAGE_FUZZ_SEED").map_or_else(|| stored.clone(), |seed| vec![seed])
    {
        if let Err(panic) = std::panic::catch_unwind(|| test(seed)) {
            if !stored.contains(&seed) {
                fs::write(SEEDS_FILE, format!("{text}{seed}\n")).expect("the seed can be stored");
            }
            std::panic::resume_unwind(panic);
        }
    }
}

#[test]
fn every_fixture_cut_and_flipped_gets_an_answer_or_a_refusal() {
    with_each_seed(cut_and_flip_every_fixture);
}

fn cut_and_flip_every_fixture(seed: u64) {
    let (cuts, flips) = (env_number("ETCD_TRIAGE_FUZZ_CUTS"), env_number("ETCD_TRIAGE_FUZZ_FLIPS"));
    let is_full = cuts.is_some() || flips.is_some();
    let seconds = env_number("ETCD_TRIAGE_FUZZ_SECONDS").or((!is_full).then_some(EVERY_SECONDS));
    let begun = Instant::now();
    let plan = every::Plan {
        seed,
        cuts: cuts.unwrap_or(u64::from(!is_full)),
        flips: flips.unwrap_or(if is_full { 0 } else { 5 }),
        until: seconds.map(|seconds| begun + Duration::from_secs(seconds)),
    };
    let fixtures = containers();
    let done = every::every(plan, &fixtures, Path::new(env!("CARGO_TARGET_TMPDIR")));
    let (peak, [cut, flipped]) = (done.peak_kib, done.kinds);
    let took = begun.elapsed().as_secs();
    print_summary(&format!(
        "ETCD_TRIAGE_FUZZ_SEED={}, {took} s: {cut} cut and {flipped} flipped, of {} fixtures ({} in all), each at least {} times; \
         {:?} at most, {} MiB at most; {} findings",
        plan.seed,
        done.fixtures,
        fixtures.len(),
        done.least,
        done.longest,
        peak >> 10,
        done.findings.len()
    ));
    assert!(
        done.findings.is_empty(),
        "ETCD_TRIAGE_FUZZ_SEED={}:\n{}",
        plan.seed,
        done.findings.join("\n")
    );
    assert!(cut + flipped > 0, "nothing was done");
    assert!(
        seconds.is_some() || done.least == plan.cuts + plan.flips,
        "{done:?} is less than was asked"
    );
}

#[test]
fn damaged_fixtures_get_an_answer_or_a_refusal_in_time_and_in_bounded_memory() {
    with_each_seed(damage_random_fixtures);
}

fn damage_random_fixtures(seed: u64) {
    let seconds = env_number("ETCD_TRIAGE_FUZZ_SECONDS").unwrap_or(SECONDS);
    let containers = containers();
    assert!(containers.len() > 200, "{} fixtures", containers.len());
    let home = tempfile::tempdir().expect("a folder can be made");
    let mut chance = SplitMix(seed);
    let begun = Instant::now();
    let mut done = [0_u64; KINDS.len()];
    let mut whole = 0_u64;
    let is_over = || begun.elapsed() >= Duration::from_secs(seconds);
    while !is_over() {
        let (path, bytes) = &containers[chance.below(containers.len())];
        let all = entries(path, bytes);
        // One whole archive, then parts of its entries, which are quick.
        for round in (0..100).take_while(|_| !is_over()) {
            let kind = usize::try_from(done.iter().sum::<u64>()).expect("a count") % KINDS.len();
            let before = chance.clone();
            let (input, what) = if round == 0 {
                let mut bytes = bytes.clone();
                let how = damage(&mut bytes, if kind == 4 { 0 } else { kind }, &mut chance);
                let file = home.path().join(path.file_name().unwrap_or_default());
                fs::write(&file, &bytes).expect("a file can be written");
                whole += 1;
                (Input::Path(file), format!("{} {how}", path.display()))
            } else {
                let (name, content) = &all[chance.below(all.len())];
                let mut part = part_of(content, &mut chance);
                let how = damage(&mut part, kind, &mut chance);
                (
                    Input::Memory(vec![(name.clone(), part)]),
                    format!("{name} of {} {how}", path.display()),
                )
            };
            let started = Instant::now();
            let answered = std::panic::catch_unwind(|| analyze_and_render(&[input]));
            let took = started.elapsed();
            assert!(
                answered.is_ok(),
                "ETCD_TRIAGE_FUZZ_SEED={seed}: it panicked on {what} ({:#x})",
                before.0
            );
            assert!(took < MAX_ANALYSIS_TIME, "ETCD_TRIAGE_FUZZ_SEED={seed}: {took:?} for {what}");
            done[kind] += 1;
        }
    }
    let peak = peak::kib();
    let counts: Vec<String> =
        KINDS.iter().zip(done).map(|(kind, n)| format!("{n} {kind}")).collect();
    print_summary(&format!(
        "ETCD_TRIAGE_FUZZ_SEED={seed}, {seconds} s: {}; {whole} of them whole archives; {} MiB at most",
        counts.join(", "),
        peak >> 10
    ));
    assert!(done.iter().all(|n| *n > 0), "each kind of damage was done: {done:?}");
    assert!(peak < MAX_MEMORY_KIB, "{peak} KiB of memory, with ETCD_TRIAGE_FUZZ_SEED={seed}");
}

/// Writes a summary directly to standard error, bypassing the test harness's output capture.
fn print_summary(words: &str) {
    use std::io::Write as _;
    // Nothing can be done about a closed stderr.
    let _ = writeln!(std::io::stderr().lock(), "{words}");
}
