//! Turns the plan table, `rows.txt`, into steps. Rows are split and expanded as in a shell, because
//! the generated script uses the same table.

use std::time::Duration;

use super::{Keep, Options, Step, StepAction, When, file_name, filters::LINE_FILTERS};

/// The plan table, with one row per collected file.
const ROWS: &str = include_str!("rows.txt");

/// Returns the table without the rows for pods, because the script does not use kubectl.
pub(in crate::collect) fn host_rows() -> &'static str {
    ROWS.split_once("\n# Pods of etcd").map_or(ROWS, |(rows, _)| rows)
}

/// A placeholder argument, replaced at run time with the lowest revision that a member has just
/// reported. It is dropped if no member reported one.
pub(in crate::collect) const AT_REVISION: &str = "--rev=REVISION";

/// Resolves the variables and actions of the plan table for a host or for pods.
pub(in crate::collect) trait PlanValues {
    /// Returns the values of the variable `name` in the row for `item`.
    fn values(&self, name: &str, item: &str) -> Vec<String>;
    /// Sets the action of the step for `item` from the row's action and its arguments, `words`.
    fn set_action(&self, step: &mut Step, item: &str, action: &str, words: Vec<String>);
}

/// Returns the timeouts for one HTTP request and for one etcdctl command, which queries the
/// endpoints in turn.
pub(in crate::collect) fn request_timeouts(options: &Options) -> [Duration; 2] {
    let time = options.command_timeout;
    [time + Duration::from_secs(2), time * 3 + Duration::from_secs(3)]
}

/// Returns the steps for all rows whose variables have values.
pub(in crate::collect) fn steps(options: &Options, site: &dyn PlanValues) -> Vec<Step> {
    let mut steps = Vec::new();
    for row in ROWS.lines().filter(|row| !row.starts_with('#')) {
        let columns: Vec<&'static str> = row.split_whitespace().collect();
        let [each, when, path, time, keep, how, does, words @ ..] = columns.as_slice() else {
            continue;
        };
        let (each, given) = each.split_once(',').unwrap_or((each, each));
        if site.values(given, "").is_empty() {
            continue;
        }
        for item in site.values(each, "") {
            let fill = |word: &str| {
                expand(word, &|name| match name {
                    "it" => vec![item.clone()],
                    "name" => vec![file_name(item.strip_suffix(".service").unwrap_or(&item))],
                    "at_revision" => vec![AT_REVISION.to_owned()],
                    _ => site.values(name, &item),
                })
            };
            let folder = path.split('/').next().unwrap_or(path);
            let mut step = Step {
                path: fill(path).concat(),
                kind: if folder == "logs" { "log" } else { folder },
                action: StepAction::Read(Vec::new()),
                when: when_of(when, options),
                timeout: time_of(time, options),
                keep: keep_of(keep),
                options: fill(how).concat(),
                node: None,
                denied: None,
                member: None,
            };
            site.set_action(
                &mut step,
                &item,
                does,
                words.iter().flat_map(|word| fill(word)).collect(),
            );
            steps.push(step);
        }
    }
    steps
}

/// Expands the variables in a word. A word that is a single variable can expand to several words or
/// none.
fn expand(word: &str, values: &dyn Fn(&str) -> Vec<String>) -> Vec<String> {
    let mut parts = word.split('$');
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (name, rest) = part.split_at(
            part.find(|c: char| c != '_' && !c.is_ascii_lowercase()).unwrap_or(part.len()),
        );
        if name.len() + 1 == word.len() {
            return values(name);
        }
        text.push_str(&values(name).concat());
        text.push_str(rest);
    }
    vec![text]
}

fn when_of(word: &str, options: &Options) -> When {
    match word {
        "after" => When::AfterInterval,
        "api2" => When::Api2,
        "api3" => When::Api3,
        "voter" => When::Voter,
        "small" if options.deep => When::AnyDatabase,
        "small" => When::SmallDatabase,
        "users" => When::Users,
        "nojournal" => When::NoJournal,
        "nocron" => When::NoCron,
        "unserved" => When::NoHealthyMember,
        "unlisted" => When::NoMemberList,
        "doubt" => When::InDoubt,
        _ => When::Always,
    }
}

fn time_of(word: &str, options: &Options) -> Duration {
    let [one, all] = request_timeouts(options);
    match word {
        "@GET@" => one,
        "@ASK@" => all,
        seconds => Duration::from_secs(seconds.parse().unwrap_or_default()),
    }
}

fn keep_of(word: &str) -> Keep {
    let (what, kib) = word.split_once(':').unwrap_or_default();
    let bytes = kib.parse().unwrap_or(0_u64) << 10;
    match what {
        "head" => Keep::Head(bytes),
        "tail" => Keep::Tail(bytes),
        "newest" => Keep::Newest(bytes),
        _ => Keep::Landmarks(bytes),
    }
}

impl Step {
    /// Whether the step's options include `word`.
    pub fn has_option(&self, word: &str) -> bool {
        self.options.split(',').any(|it| it == word)
    }

    /// Returns the values of an option like `exit=1+3`.
    pub(in crate::collect) fn option_values(&self, name: &str) -> Vec<&str> {
        let list = self.options.split(',').find_map(|it| it.strip_prefix(name)?.strip_prefix('='));
        list.into_iter().flat_map(|list| list.split('+')).filter(|it| !it.is_empty()).collect()
    }

    /// Returns the strings of which a line must contain one to be kept. An empty list keeps all
    /// lines.
    pub(in crate::collect) fn line_filter(&self) -> &'static [&'static str] {
        let about = self.option_values("about");
        let filter = LINE_FILTERS.iter().find(|(name, _)| about.contains(name));
        filter.map_or(&[], |(_, words)| words)
    }
}
