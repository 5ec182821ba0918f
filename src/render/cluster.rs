//! Describes the whole cluster in sentences: quorum, leaders, broken links, clock differences, and
//! the extent of each raft log.

use super::{
    instant::{readable, span},
    names::lookup_text,
};
use crate::{
    diagnosis::{Claims, ClusterRow, LinkRow, PartState, Subject},
    text::Untrusted,
    words::{ClusterWords, Values, fill},
};

/// Limits on the number of elections, links and clocks in a report. The JSON has all of them.
#[derive(Clone, Copy)]
pub(super) struct ListLimits {
    /// The maximum number of elections.
    pub(super) elections: usize,
    /// The maximum number of links, and of clock differences.
    pub(super) links: usize,
}

impl ListLimits {
    /// Limits that keep a report readable.
    pub(super) const DEFAULT: Self = Self { elections: 4, links: 8 };
}

/// Returns sentences about the cluster that add to the member table. The extent of the raft logs is
/// included only with `is_recovery`, when a member to recover from must be chosen.
pub(super) fn sentences(
    row: &ClusterRow,
    claims: &Claims,
    is_recovery: bool,
    limits: ListLimits,
    words: &ClusterWords,
) -> Vec<String> {
    let mut out = Vec::new();
    out.extend(majority(row, words));
    out.extend(leaders(row, limits.elections, words));
    let is_down = |link: &&LinkRow| {
        let subject = Subject::Link { from: link.from.clone(), to: link.to.clone() };
        claims.state_of(&subject) == Some(PartState::Down)
    };
    let down = row.links.iter().filter(is_down);
    let mut reported: Vec<&LinkRow> = Vec::new();
    for link in down {
        // One sentence covers a link that is down in both directions.
        if !reported
            .iter()
            .any(|other| link.both_ways && other.from == link.to && other.to == link.from)
        {
            reported.push(link);
        }
    }
    out.extend(reported.iter().take(limits.links).map(|link| lost_link(link, words)));
    if reported.len() > limits.links {
        out.push(fill(
            words.more_links,
            &Values::from([("n", (reported.len() - limits.links).to_string())]),
        ));
    }
    let clock = |row: &crate::diagnosis::ClockRow| {
        let values = [
            ("by", shown(&row.by)),
            ("behind", shown(&row.behind)),
            ("by_how_much", seconds(row.most_us)),
        ];
        fill(words.clock, &Values::from(values))
    };
    out.extend(row.clocks.iter().take(limits.links).map(clock));
    if is_recovery {
        out.extend(reach(row, words));
    }
    out
}

fn shown(text: &Untrusted) -> String {
    text.escaped().to_string()
}

fn majority(row: &ClusterRow, words: &ClusterWords) -> Option<String> {
    let (healthy, margin) = (row.healthy?, row.spare()?);
    let values = Values::from([
        ("voters", row.voters.to_string()),
        ("quorum", row.quorum.to_string()),
        ("healthy", healthy.to_string()),
        ("n", margin.unsigned_abs().to_string()),
    ]);
    let sentence = match margin {
        ..0 => words.too_few,
        0 => words.no_margin,
        1.. => words.margin,
    };
    Some(fill(sentence, &values))
}

fn leaders(row: &ClusterRow, limit: usize, words: &ClusterWords) -> Option<String> {
    let last = row.elections.len().saturating_sub(limit);
    let terms: Vec<String> = row
        .elections
        .iter()
        .skip(last)
        .map(|election| {
            let mut values = Values::from([
                ("term", election.term.to_string()),
                ("leader", shown(&election.leader)),
            ]);
            values.extend(election.time.as_ref().map(|time| ("time", readable(&shown(time)))));
            fill(if election.time.is_some() { words.term } else { words.term_undated }, &values)
        })
        .collect();
    let sentence = if last > 0 { words.leaders_last } else { words.leaders };
    let values = Values::from([
        ("terms", terms.join(words.marks.clause)),
        ("n", row.elections.len().to_string()),
    ]);
    (!terms.is_empty()).then(|| fill(sentence, &values))
}

fn lost_link(link: &LinkRow, words: &ClusterWords) -> String {
    let mut values = Values::from([
        ("from", shown(&link.from)),
        ("to", shown(&link.to)),
        ("count", link.count.to_string()),
    ]);
    if !link.reasons.is_empty() {
        let reasons: Vec<&str> =
            link.reasons.iter().map(|reason| lookup_text(words.reasons, reason)).collect();
        values.insert("reasons", reasons.join(words.marks.item));
    }
    let mut is_moment = false;
    if let Some(first) = &link.first {
        let [first, last] = span(&shown(first), &shown(link.last.as_ref().unwrap_or(first)));
        is_moment = first == last;
        values.extend([("first", first), ("last", last)]);
    }
    let mut sentence =
        fill(if link.both_ways { words.lost_both_ways } else { words.lost }, &values);
    if link.first.is_some() && link.count > 1 {
        sentence.push_str(&fill(if is_moment { words.lost_at } else { words.lost_when }, &values));
    }
    sentence
}

fn reach(row: &ClusterRow, words: &ClusterWords) -> Option<String> {
    let each = |reach: &crate::diagnosis::ReachRow| {
        let mut values = Values::from([
            ("member", shown(&reach.member)),
            ("index", reach.index.to_string()),
            ("told_by", lookup_text(words.told_by, reach.told_by).to_owned()),
        ]);
        values.extend(reach.last_term.map(|term| ("term", term.to_string())));
        fill(if reach.last_term.is_some() { words.reach_in_term } else { words.reach_one }, &values)
    };
    let unknown =
        |key: &Untrusted| fill(words.reach_unknown, &Values::from([("member", shown(key))]));
    let parts: Vec<String> =
        row.reach.iter().map(each).chain(row.reach_unknown.iter().map(unknown)).collect();
    let mut values = Values::from([("all", parts.join(words.marks.clause))]);
    values.extend(row.furthest.as_ref().map(|key| ("furthest", shown(key))));
    let sentence = if row.furthest.is_some() { words.reach_furthest } else { words.reach };
    (!row.reach.is_empty()).then(|| fill(sentence, &values))
}

/// Formats microseconds as `2.5 s`, `7 min` or `12 h`.
fn seconds(us: u64) -> String {
    let seconds = us / 1_000_000;
    match seconds {
        0..120 => format!("{}.{} s", seconds, us % 1_000_000 / 100_000),
        120..7200 => format!("{} min", seconds / 60),
        _ => format!("{} h", seconds / 3600),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;
    use crate::{
        diagnosis::{Claim, StateAtEnd},
        words::EN,
    };

    fn link(from: &str, to: &str, up_again: bool) -> LinkRow {
        LinkRow {
            from: from.into(),
            to: to.into(),
            reasons: vec!["no answer"],
            count: 12,
            first: Some("09:00".into()),
            last: Some("09:05".into()),
            up_again,
            both_ways: true,
            path: "a.log".into(),
            line: 1,
        }
    }

    #[test]
    fn a_link_down_both_ways_is_reported_once_and_a_recovered_link_is_omitted() {
        let row = ClusterRow {
            voters: 3,
            quorum: 2,
            healthy: Some(1),
            margin: Some(-1),
            links: vec![link("a", "b", false), link("b", "a", false), link("a", "c", true)],
            ..ClusterRow::default()
        };
        let quote = Source::new("a.log").line(1, "lost the peer").quote();
        let claim = |link: &LinkRow| {
            let state = if link.up_again { PartState::UpAgain } else { PartState::Down };
            let about = Subject::Link { from: link.from.clone(), to: link.to.clone() };
            Claim::shown_by(about, StateAtEnd { state }, [&quote])
        };
        let states = row.links.iter().filter_map(claim).collect();
        assert_eq!(
            sentences(
                &row,
                &Claims { states, ..Claims::default() },
                false,
                ListLimits::DEFAULT,
                &EN.cluster
            ),
            [
                "1 of 3 voting members is healthy, and a quorum needs 2.",
                "a and b cannot reach each other: no answer (log lines: 12, 09:00 to 09:05)",
            ]
        );
    }

    #[test]
    fn clock_differences_use_a_suitable_unit() {
        assert_eq!(
            [seconds(2_540_000), seconds(420_000_000), seconds(90_000_000_000)],
            ["2.5 s", "7 min", "25 h"]
        );
    }
}
