//! Holds the words of an event against its figures.

use super::{Report, items, time};

impl Report<'_> {
    /// Regular repeats fit into the time of their row, and leave out no exit of a member.
    pub(super) fn check_rhythms(&mut self) {
        let json = self.json;
        for row in items(&json["happened"]) {
            let before = row["says"].as_str().and_then(|says| says.split_once("×, every "));
            let told = before.and_then(|(text, _)| text.rsplit('(').next()?.parse::<i64>().ok());
            let (Some(told), Some(period_us)) = (told, row["period_us"].as_i64()) else { continue };
            let least_us = (told - 1) * period_us / 4 * 3;
            let times = time(&row["time"]).zip(time(&row["until"]));
            let fits =
                times.is_none_or(|(a, b)| b.as_microsecond() - a.as_microsecond() >= least_us);
            self.expect(fits, "the repeats do not fit into their time", &row["says"]);
            let is_exit = row["kind"] == "crash" || row["kind"] == "failed-start";
            if is_exit && items(&row["members"]).len() == 1 {
                self.expect(row["count"] == told, "some exits are not counted", &row["says"]);
            }
        }
    }
}
