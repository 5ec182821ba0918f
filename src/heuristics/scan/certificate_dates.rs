//! A certificate whose last day a program shows, and the day on which somebody writes: from then on its time is over.

use super::observed::Heard;
use crate::{
    bundle::{Line, Quote},
    catalog::{Degree, sign},
    heuristics::prose::paragraphs::told,
};

/// Year, month and day.
type Day = [u32; 3];

/// What stands before the end of a certificate's time: curl's words, and openssl's.
const ENDS: [&str; 3] = ["expire date: ", "notafter=", "not after : "];

/// The days of one text.
#[derive(Debug, Default)]
pub(crate) struct Dated {
    end: Option<(Day, Quote)>,
    /// The last day that begins a line.
    today: Option<Day>,
}

impl Dated {
    /// A line that no program's header stands before, spelt plainly.
    pub(crate) fn line(&mut self, line: Line<'_>, words: &str) {
        match ENDS.iter().find_map(|key| words.split_once(key)) {
            Some((_, date)) => self.end = self.end.take().or_else(|| Some((day(date, 6)?, line.quote()))),
            None => self.today = self.today.max(day(words, 3)),
        }
    }

    /// Adds that the certificate has expired, where the day is its last one or a later one.
    pub(crate) fn tell(self, heard: &mut Heard) {
        let over = self.end.filter(|(end, _)| self.today.is_some_and(|today| *end <= today));
        if let Some((_, quote)) = over {
            heard.note(sign::CERT_EXPIRED, told(Degree::Suggests, Some(quote)));
        }
    }
}

/// The day among so many first words: `mar 25 11:45:52 2022`, `25 march 2022`, `2022-03-25`.
fn day(words: &str, most: usize) -> Option<Day> {
    const MONTHS: [&str; 12] = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
    let parts: Vec<&str> = words.split(|c: char| !c.is_ascii_alphanumeric()).filter(|part| !part.is_empty()).take(most).collect();
    let number = |part: &&str| part.parse::<u32>().ok();
    let year = parts.iter().filter(|part| part.len() == 4).find_map(number).filter(|year| (2000..2100).contains(year))?;
    let mut small = parts.iter().filter(|part| part.len() <= 2).filter_map(number);
    let named = parts.iter().take(2).find_map(|part| (1..).zip(MONTHS).find(|(_, name)| part.starts_with(name)));
    let month = named.map(|(at, _)| at).or_else(|| small.next().filter(|month| (1..=12).contains(month)))?;
    Some([year, month, small.next().filter(|day| (1..=31).contains(day))?])
}

#[test]
fn a_certificate_is_over_on_the_day_that_somebody_names() {
    use crate::{bundle::Source, catalog::plain};
    let is_over = |text: &str| {
        let (source, mut heard) = (Source::new("curl.txt"), Heard::default());
        let mut dated = Dated::default();
        (1..).zip(text.lines()).for_each(|(number, line)| dated.line(source.line(number, line), &plain(line)));
        dated.tell(&mut heard);
        !heard.signs.is_empty()
    };
    assert!(is_over("25 March 2022. It is refused.\n*  expire date: Mar 25 11:45:52 2022 GMT"));
    assert!(is_over("notAfter=Mar 25 11:45:52 2022 GMT\n2022-04-01 and nothing works"));
    assert!(!is_over("March 24, 2022\n*  expire date: Mar 25 11:45:52 2022 GMT"));
    assert!(!is_over("*  expire date: Mar 25 11:45:52 2022 GMT\nWhat is wrong?"));
}
