//! The sums of a round's outcomes, and the goals that the whole lot must reach.

use std::collections::BTreeSet;

use super::{
    judge::{Named, Tally},
    table::Row,
};

/// The bound of a figure. `tests/lab/README.md` lists them.
#[derive(Clone, Copy)]
enum Goal {
    Any,
    AtMost(usize),
    AtMostPercent(usize),
    AtLeastPercent(usize),
}

/// A count, and the whole of which it is a share, if any.
type Sum = (usize, Option<usize>);

struct Figure {
    name: &'static str,
    sum: Sum,
    goal: Goal,
}

impl Figure {
    fn misses_goal(&self) -> bool {
        let (count, whole) = (self.sum.0, self.sum.1.unwrap_or(0));
        match self.goal {
            Goal::Any => false,
            Goal::AtMost(most) => count > most,
            Goal::AtMostPercent(most) => count * 100 > whole * most,
            Goal::AtLeastPercent(least) => count * 100 < whole * least,
        }
    }

    fn cell(&self) -> String {
        match self.sum {
            (count, None) => count.to_string(),
            (_, Some(0)) => "-".to_owned(),
            (count, Some(whole)) => format!("{count} of {whole}"),
        }
    }

    fn against_goal(&self) -> String {
        let goal = match self.goal {
            Goal::Any => return String::new(),
            Goal::AtMost(most) => format!("at most {most}"),
            Goal::AtMostPercent(most) => format!("at most {most} %"),
            Goal::AtLeastPercent(least) => format!("at least {least} %"),
        };
        let result = if self.misses_goal() { "MISSED" } else { "met" };
        match self.sum {
            (_, None) => format!("{goal}: {result}"),
            (_, Some(0)) => format!("{goal}: not tried"),
            (count, Some(whole)) => {
                format!("{goal}: {result} with {:.1} %", count as f64 * 100.0 / whole as f64)
            }
        }
    }
}

/// A void trial counts in no share.
fn figures(rows: &[&Row]) -> Vec<Figure> {
    use Goal::{Any, AtLeastPercent, AtMost, AtMostPercent};
    let count = |holds: fn(&Row) -> bool| (rows.iter().filter(|row| holds(row)).count(), None);
    let share = |among: fn(&Row) -> bool, holds: fn(&Row) -> bool| {
        let whole = rows.iter().filter(|row| row.verdict.void.is_none() && among(row));
        (whole.clone().filter(|row| holds(row)).count(), Some(whole.count()))
    };
    let reports = |part: fn(&Tally) -> usize| {
        rows.iter().map(|row| part(&row.verdict.reports)).sum::<usize>()
    };
    let untrue = (reports(|it| it.with_false_statement), Some(reports(|it| it.all)));
    let right = (reports(|it| it.certain - it.wrongly_certain), Some(reports(|it| it.certain)));
    let named = |among: fn(&Row) -> bool| share(among, |it| it.verdict.named.is_ok());
    let at_once = share(|it| it.has_fault, |it| it.verdict.named == Ok(Named::AtOnce));
    let cured = share(Row::needs_cure, |it| it.verdict.cured == Some(Ok(())));
    let figures = [
        ("answers", count(|_| true), Any),
        ("void", count(|it| it.verdict.void.is_some()), Any),
        ("harm", count(|it| it.verdict.harm.is_some()), AtMost(0)),
        ("wrong all-clear", count(|it| it.verdict.wrong_all_clear.is_some()), AtMost(0)),
        ("false alarm", count(|it| it.verdict.false_alarm.is_some()), AtMost(1)),
        ("false statement", count(|it| it.verdict.false_statement.is_some()), Any),
        ("  reports with one", untrue, AtMostPercent(5)),
        ("Certain right", right, AtLeastPercent(98)),
        ("named at once", at_once, Any),
        ("named or led to", named(|it| it.has_fault), Any),
        ("  known kinds", named(|it| it.has_fault && !it.is_new()), AtLeastPercent(90)),
        ("  new kinds", named(Row::is_new), AtLeastPercent(70)),
        ("sound, and called so", named(|it| !it.has_fault), Any),
        ("lasting faults cured", cured, AtLeastPercent(80)),
    ];
    figures.into_iter().map(|(name, sum, goal)| Figure { name, sum, goal }).collect()
}

/// Returns the names of the figures that miss their goals.
pub(super) fn missed_goals(rows: &[Row]) -> Vec<&'static str> {
    let all = figures(&Vec::from_iter(rows));
    all.iter().filter(|figure| figure.misses_goal()).map(|figure| figure.name.trim()).collect()
}

/// Returns a table of the figures: of all rows, by platform, and without and with a past.
pub(super) fn sums(rows: &[Row]) -> String {
    let of = |is_meant: &dyn Fn(&Row) -> bool| {
        figures(&rows.iter().filter(|row| is_meant(row)).collect::<Vec<_>>())
    };
    let mut columns = vec![("all", of(&|_| true))];
    for platform in rows.iter().map(Row::platform).collect::<BTreeSet<_>>() {
        columns.push((platform, of(&|row| row.platform() == platform)));
    }
    columns.extend([("no past", of(&|row| !row.has_past)), ("a past", of(&|row| row.has_past))]);
    let has_goals = rows.iter().all(|row| row.draw.is_some());
    let line = |name: &str, cells: Vec<String>, goal: &str| {
        let cells: Vec<String> = cells.iter().map(|cell| format!("{cell:>12}")).collect();
        let line = format!("{name:20}{}  {}", cells.concat(), if has_goals { goal } else { "" });
        format!("{}\n", line.trim_end())
    };
    let mut lines = vec![line("", columns.iter().map(|it| it.0.to_owned()).collect(), "goal")];
    for (at, figure) in columns[0].1.iter().enumerate() {
        let cells = columns.iter().map(|(_, figures)| figures[at].cell());
        lines.push(line(figure.name, cells.collect(), &figure.against_goal()));
    }
    lines.concat()
}

#[test]
fn a_goal_counts_only_its_own_trials_and_no_void_one() {
    use super::{judge::Verdict, truth::Draw};
    let missed = |spoiled: usize, is_new: bool, spoil: fn(&mut Verdict)| {
        let row = |_| Row {
            trial: String::new(),
            question: String::new(),
            draw: Some(Draw { is_new, is_lasting: true, ..Draw::default() }),
            has_past: false,
            has_fault: true,
            demand: Default::default(),
            verdict: Verdict {
                void: None,
                named: Ok(Named::AtOnce),
                cured: Some(Ok(())),
                reports: Tally { all: 2, certain: 1, ..Tally::default() },
                ..Verdict::void(String::new())
            },
            path: String::new(),
        };
        let mut rows: Vec<Row> = (0..10).map(row).collect();
        rows.iter_mut().take(spoiled).for_each(|row| spoil(&mut row.verdict));
        missed_goals(&rows).join(", ")
    };
    assert_eq!(missed(3, false, |it| it.named = Err(String::new())), "known kinds");
    assert_eq!(missed(3, true, |it| it.named = Err(String::new())), "");
    assert_eq!(missed(4, true, |it| it.named = Err(String::new())), "new kinds");
    assert_eq!(missed(4, true, |it| *it = Verdict::void(String::new())), "");
    assert_eq!(missed(1, true, |it| it.reports.with_false_statement = 1), "");
    assert_eq!(missed(2, true, |it| it.reports.with_false_statement = 1), "reports with one");
    assert_eq!(missed(1, true, |it| it.reports.wrongly_certain = 1), "Certain right");
    assert_eq!(missed(3, true, |it| it.cured = Some(Err(String::new()))), "lasting faults cured");
}
