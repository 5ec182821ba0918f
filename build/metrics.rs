//! Generates the `Metric` enum and each metric's names from `src/parse/metrics.txt`, which
//! documents its format.

use super::{
    files::{fail_build, read, write},
    parts::{Entry, parts},
};

const FILE: &str = "src/parse/metrics.txt";

pub(super) fn compile() {
    let text = read(FILE);
    let (mut variants, mut all, mut names) = (String::new(), String::new(), String::new());
    for metric in parts(&text) {
        let own: String = metric.entries.iter().map(name).collect();
        variants += &format!("/// {}\n{},\n", metric.about, metric.name);
        all += &format!("Self::{}, ", metric.name);
        names += &format!("&[{own}],\n");
    }
    let code = format!(
        "/// A metric across the versions of etcd.\n#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]\npub enum Metric {{\n{variants}}}\n\
         impl Metric {{\n/// Every metric.\npub const ALL: &[Self] = &[{all}];\n}}\nconst NAMES: &[&[MetricName]] = &[\n{names}];\n"
    );
    write("metrics.rs", &code);
}

fn name(Entry { name, text, .. }: &Entry<'_>) -> String {
    let Some((kind, releases)) = text.split_once(' ') else {
        fail_build(&format!("{FILE}: `{name}` needs a type and releases"));
        return String::new();
    };
    let (since, until) =
        releases.split_once('-').map_or((releases, None), |(since, until)| (since, Some(until)));
    let since: Vec<&str> = since.split(',').collect();
    format!(
        "MetricName {{ name: {name:?}, since: &{since:?}, until: {until:?}, kind: Kind::{kind} }},\n"
    )
}
