//! Checks that the README's example matches the real report.

const README: &str = include_str!("../../../README.md");

#[test]
fn the_example_is_what_the_program_prints() {
    let report = include_str!(
        "../output/report/snapshots/daily__output__report__lab-slow-fsync-3.5.30-80.snap"
    );
    let example = README
        .split("\n```text\n")
        .nth(1)
        .and_then(|rest| rest.split("\n```").next())
        .unwrap_or_default();
    assert!(example.lines().count() > 20, "README.md shows a report");
    assert!(
        report.contains(example),
        "README.md shows a report that is not printed:\n{example}\n\nbut:\n{report}"
    );
}
