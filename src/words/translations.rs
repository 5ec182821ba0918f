//! Translates the English text in rules, messages and errors, using the rows of `LANGUAGE.tsv`.

use super::Words;

const MONTHS: &[&str] =
    &["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

impl Words {
    /// Translates English text into this language. Unknown text is returned unchanged.
    pub fn translate(&self, english: &str) -> String {
        self.translate_in("", english)
    }

    /// Translates a description of something that a dry run found on the host.
    pub fn translate_discovery(&self, english: &str) -> String {
        self.translate_in("found", english)
    }

    /// Translates the name of a kind of redaction.
    pub fn translate_redaction(&self, english: &str) -> String {
        self.translate_in("taken", english)
    }

    /// Translates the reason why a flag's value was rejected.
    pub fn translate_flag_error(&self, english: &str) -> String {
        self.translate_in("refused", english)
    }

    /// Returns the translated explanation of a catalogue message, or `None` if the catalogue's own
    /// text applies.
    pub fn message(&self, name: &str) -> Option<&'static str> {
        self.section("messages").iter().find(|(known, _)| *known == name).map(|(_, means)| *means)
    }

    fn section(&self, name: &str) -> &'static [(&'static str, &'static str)] {
        self.rows.iter().find(|(known, _)| *known == name).map_or(&[], |(_, rows)| rows)
    }

    /// Translates text, trying the section `first` before the general one. That section has phrases
    /// with a context-specific meaning.
    fn translate_in(&self, first: &str, english: &str) -> String {
        let mut rows = self.section(first).iter().chain(self.section("elsewhere"));
        if let Some((held, words)) =
            rows.find_map(|(row, words)| Some((captures(row, english)?, words)))
        {
            return fill_numbered(
                words,
                held.into_iter().map(|held| self.translate_in(first, held)),
            );
        }
        if english.contains('\n') {
            return english
                .split('\n')
                .map(|line| self.translate_in(first, line))
                .collect::<Vec<_>>()
                .join("\n");
        }
        let formatted = self
            .date(english)
            .or_else(|| self.percentage(english))
            .or_else(|| self.release(english));
        formatted.or_else(|| self.sentences(english)).unwrap_or_else(|| english.to_owned())
    }

    /// Fills this language's format with the given name, if it has one.
    fn form<const N: usize>(&self, name: &str, values: [String; N]) -> Option<String> {
        let (_, form) = self.section("forms").iter().find(|(known, _)| *known == name)?;
        Some(fill_numbered(form, values.into_iter()))
    }

    /// Localizes a syslog date such as `Aug 28 09:36:01` (`8月 28 09:36:01` in a Chinese locale), or
    /// a Kubernetes date such as `0828 09:36:01.741565`.
    fn date(&self, english: &str) -> Option<String> {
        let (day, clock) = english.rsplit_once(' ').filter(|(_, clock)| clock.contains(':'))?;
        let (month, day) = match day.split_whitespace().collect::<Vec<_>>()[..] {
            [month, day] => (month_of(month)?, day),
            [both] if both.len() == 4 => (both.get(..2)?.parse().ok()?, both.get(2..)?),
            _ => return None,
        };
        let day: u8 = day.parse().ok()?;
        let clock = clock.split('.').next().unwrap_or(clock);
        self.form("date", [month.to_string(), day.to_string(), clock.to_owned()])
            .filter(|_| (1..=12).contains(&month))
    }

    /// Localizes a percentage such as `99.95 %`.
    fn percentage(&self, english: &str) -> Option<String> {
        let number = english.strip_suffix(" %").filter(|number| is_number(number))?;
        self.form("share", [number.to_owned()])
    }

    /// Localizes a release with the members that run it: `3.5.16 (db-1, db-2)`.
    fn release(&self, english: &str) -> Option<String> {
        let (release, members) = english.strip_suffix(')')?.split_once(" (")?;
        let is_release = release.starts_with(|c: char| c.is_ascii_digit()) && is_number(release);
        self.form("release", [release.to_owned(), members.replace(", ", self.marks.item)])
            .filter(|_| is_release)
    }

    /// Translates sentences about a defect, if all of them have a translation.
    fn sentences(&self, english: &str) -> Option<String> {
        let releases =
            |words: &str| words.replace(" or ", self.marks.item).replace(", ", self.marks.item);
        let sentence = |english: &str| {
            let mut rows = self.section("defects").iter();
            let (held, words) =
                rows.find_map(|(row, words)| Some((captures(row, english)?, words)))?;
            // The release to install may be a phrase that names a distribution.
            let part = |held: &str| self.sentences(held).unwrap_or_else(|| releases(held));
            Some(fill_numbered(words, held.into_iter().map(part)))
        };
        english.split_inclusive(". ").map(|english| sentence(english.trim_end())).collect()
    }
}

/// Fills `{1}`, `{2}` and so on.
fn fill_numbered(words: &str, values: impl Iterator<Item = String>) -> String {
    (1..)
        .zip(values)
        .fold(words.to_owned(), |out, (at, value)| out.replace(&format!("{{{at}}}"), &value))
}

fn is_number(text: &str) -> bool {
    text.bytes().all(|b| b.is_ascii_digit() || b == b'.')
}

fn month_of(name: &str) -> Option<usize> {
    let known = || MONTHS.iter().position(|month| *month == name).map(|at| at + 1);
    name.strip_suffix('月').and_then(|month| month.parse().ok()).or_else(known)
}

/// Matches text against a row's pattern and returns the text captured by each `{}`.
fn captures<'a>(row: &str, words: &'a str) -> Option<Vec<&'a str>> {
    let (before, mut parts) = (row.split("{}").next()?, row.split("{}").skip(1).peekable());
    let mut rest = words.strip_prefix(before)?;
    let mut out = Vec::new();
    while let Some(part) = parts.next() {
        // The last literal must end the text; earlier ones match at their first occurrence.
        let at =
            if parts.peek().is_some() { rest.find(part)? } else { rest.strip_suffix(part)?.len() };
        out.push(rest.get(..at)?);
        rest = rest.get(at + part.len()..)?;
    }
    (rest.is_empty() && out.iter().all(|held| !held.is_empty())).then_some(out)
}

#[cfg(test)]
mod tests {
    use crate::words::ZH;

    #[test]
    fn known_words_and_dates_are_translated_and_names_stay() {
        let (words, found) =
            (|english| ZH.translate(english), |english| ZH.translate_discovery(english));
        assert_eq!(words("the limit"), "上限");
        assert_eq!(words("Aug 28 09:36:01"), "8 月 28 日 09:36:01");
        assert_eq!([words("Aug 08 01:10:45"), words("8月  8 01:10:45")], ["8 月 8 日 01:10:45"; 2]);
        assert_eq!(
            [words("1022 09:18:51.741565"), words("2379 x:1")],
            ["10 月 22 日 09:18:51", "2379 x:1"]
        );
        assert_eq!([words("99.95 %"), words("db-1")], ["99.95%", "db-1"]);
        assert_eq!(words("3.5.16 (db-1, db-2)"), "3.5.16（db-1、db-2）");
        assert_eq!(words("fio: p99 fsync 12 ms"), "fio：1% 的 fsync 达到 12 ms 以上");
        assert_eq!(
            words("cannot open a: b.log: No such file or directory"),
            "无法打开 a：b.log: No such file or directory"
        );
        assert_eq!(words("cannot open /var/x: Permission denied"), "无法打开 /var/x：没有权限");
        assert_eq!(
            words("the rest was not read: more than 9 entries"),
            "其余部分没有读取：文件超过 9 个"
        );
        assert_eq!(words("binary data, not text"), "二进制文件，不是文本");
        assert_eq!([words("process 812"), found("process 812")], ["process 812", "进程 812"]);
    }

    #[test]
    fn translations_use_numbered_placeholders() {
        let rows = || ZH.rows.iter().flat_map(|(_, rows)| rows.iter());
        assert!(rows().any(|(_, words)| words.contains("{1}")));
        assert_eq!(rows().find(|(_, words)| words.contains("{}")), None);
    }
}
