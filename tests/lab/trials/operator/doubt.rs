//! The subjects of the conditions in steps, and the words by which the operator recognises them.

use std::{fs, path::Path};

use super::step::{Condition, Step};

/// The subject of a condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Doubt {
    /// The answer is the same in every trial.
    Settled(bool),
    /// A look at the thing that the step names answers it. It holds if the step has a cue.
    AtAGlance,
    AllDataLost,
    MajorityLost,
    DataLost,
    /// Some members have lost their data, but not all.
    SomeDataLeft,
    DataElsewhere,
    OnlyMember,
    /// The condition names a host that the site does not have.
    NoSuchHost,
    NewAddress,
    /// Every database is below 80 percent of the quota.
    RoomInQuota,
    NoSmallQuota,
    /// A member does not answer after the time for a start.
    StillFailing,
    /// A member does not answer, and the end of its log matches this pattern.
    FailsWith(&'static str),
    /// Whether the members that the step is about have a process.
    Runs(bool),
    SomeAnswer,
    NoneHealthy,
    HasSpaceAlarm,
    /// A member refuses writes, or the site has something to mend.
    HasTrouble,
    ApiServerDown,
    /// Whether the last command has failed, as a search without a result does.
    LastFailed(bool),
    /// The output of the last command has these words.
    Printed(&'static str),
    /// The last command has printed an expiry date in the past.
    HasExpired,
    /// The member list lacks a host.
    NotListed,
}

/// The words of each subject, with `|` between alternatives. The first row that fits counts.
const DOUBTS: &[(Doubt, &str)] = &[
    // No fault is intended, and the cluster is neither new nor dispensable.
    (
        Doubt::Settled(false),
        "on purpose|intended|first start|new installation|does not belong|has never worked|\
         data that you need|was just added|is to become a member|must go back|must stay this far|\
         somebody typed|a backup may be newer|have to restore|want the older state",
    ),
    // The sites have none of these things, and share one clock.
    (
        Doubt::Settled(false),
        "talos|helm chart|discovery service|cluster manager|a worker too|v2 data|clock is wrong|\
         commented it out|etcd needs it",
    ),
    // A trial ends too soon for these.
    (Doubt::Settled(false), "happens again|more such lines|keeps falling behind|stays this large"),
    (
        Doubt::Settled(true),
        "you can$|possible)|want the member back|all the data is needed|clock is right|\
         clocks are right|no client needs older|the removal worked|it has its data|it has one|\
         there is one|it is set|the others have a quorum|cluster is running|it is back|\
         only the program lacks|it is xfs|it is there: each start",
    ),
    // These steps only look further, which a person in doubt does.
    (
        Doubt::Settled(true),
        "gives no reason|the owner is right|was not frozen|shows fast ones|there are none|\
         error persists|stays behind|a client fails|no process uses the port",
    ),
    (Doubt::FailsWith("wal: |walpb|read wal|open wal"), "with a wal error"),
    (Doubt::FailsWith("already been bootstrapped"), "already been bootstrapped"),
    (
        Doubt::AllDataLost,
        "of every member is|no member has|no member's data is left|nothing better",
    ),
    (Doubt::MajorityLost, "too many|too few|they are lost"),
    (
        Doubt::AtAGlance,
        "cannot find the holder|has no lease|it has none|many clients|not recover by itself|\
         is a mistake|second etcd|another program|out of control|shows slow writes|job must stay|\
         need that many|is not possible|neither is possible|it is the host of|another host|\
         address is in the list|the error says|the error names|it says|it is a |it is the client's|\
         members differ|is incompatible|etcd is 3.5.0|this works and|never started|\
         did not raise|expired too|expire soon too",
    ),
    (Doubt::SomeDataLeft, "still has an intact database"),
    (
        Doubt::DataLost,
        "is lost|are lost|is gone|are gone|not find|no old data|still refused|are damaged|\
         files are missing|has different data|was reset or deleted",
    ),
    (Doubt::DataElsewhere, "you find|is there|come back|ran before|was not|is not mounted"),
    (Doubt::ApiServerDown, "api server does not recover"),
    (Doubt::Runs(false), "is not running|is still stopped"),
    (Doubt::Runs(true), "is already running"),
    (Doubt::StillFailing, "stops again|does not answer|does not start"),
    (Doubt::SomeAnswer, "still answers"),
    (Doubt::NoneHealthy, "no member is healthy|the cluster is down"),
    (Doubt::HasSpaceAlarm, "nospace alarm"),
    (Doubt::HasTrouble, "is confirmed"),
    (
        Doubt::LastFailed(true),
        "still fails|check fails|command fails|it fails|that fails|no such tool|^not$",
    ),
    (Doubt::LastFailed(false), "was fine"),
    (Doubt::Printed("is healthy"), "a member answers"),
    (Doubt::HasExpired, "it has expired|it is etcd's"),
    (Doubt::NotListed, "not in the member list|is missing there"),
    (Doubt::NoSuchHost, "you cannot start"),
    (Doubt::OnlyMember, "the only member"),
    (Doubt::NewAddress, "the address has changed|new address has to stay|own address is missing"),
    (Doubt::RoomInQuota, "below 80 percent"),
    (Doubt::NoSmallQuota, "no smaller quota"),
];

impl Doubt {
    /// Recognises a clause. In the table, `^` and `$` stand for its two ends.
    pub(super) fn of(clause: &str) -> Option<Self> {
        let clause = format!("^{clause}$");
        let fits = |(_, cues): &&(Self, &str)| cues.split('|').any(|cue| clause.contains(cue));
        DOUBTS.iter().find(fits).map(|(doubt, _)| *doubt)
    }
}

/// Reads a numbered line of a page's source, without its marks in brackets.
fn step_in_source(line: &str) -> Option<Step> {
    let (_, mut text) = line.split_once(". ").filter(|(number, _)| number.parse::<u8>().is_ok())?;
    while text.starts_with('[') {
        text = text.split_once("] ")?.1;
    }
    let parts = text.strip_suffix('`').and_then(|text| text.rsplit_once(" `"));
    let pieces = parts.map_or(text, |(words, _)| words).split(['{', '}']);
    // Each optional part, `{name?words}`, is read as if it were printed.
    let words: String = pieces.map(|it| it.split_once('?').map_or(it, |(_, rest)| rest)).collect();
    let step = Step::new(&words);
    Some(Step { command: parts.map(|(_, command)| command.to_owned()), ..step })
}

#[test]
fn the_operator_knows_every_condition_that_decides_a_step() {
    let rules = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/rules");
    let folders = ["pages", "procedures"].map(|name| fs::read_dir(rules.join(name)).unwrap());
    let paths = folders.into_iter().flatten().map(|entry| entry.unwrap().path());
    let mut conditions = Vec::new();
    for path in paths.filter(|path| !path.to_string_lossy().ends_with(".zh.md")) {
        let page = fs::read_to_string(path).unwrap();
        let lines = page.lines().take_while(|line| *line != "## Cases");
        conditions.extend(lines.filter_map(step_in_source).flat_map(|step| step.conditions()));
    }
    assert!(conditions.len() > 100, "the steps of the pages were not found");
    let clauses = conditions.iter().map(Condition::clause);
    let unknown: Vec<&str> = clauses.filter(|clause| Doubt::of(clause).is_none()).collect();
    assert!(unknown.is_empty(), "add these conditions to DOUBTS: {unknown:#?}");
}
