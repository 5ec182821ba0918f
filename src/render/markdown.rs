//! Renders the report as Markdown for a ticket: the problem, the steps, the evidence and the
//! members. The rest is folded.
//!
//! The dialect is GitHub's, with tables and `<details>`. Commands go in fenced blocks with a fence
//! longer than any run of backticks in them. All other text is escaped.

mod instances;

use std::io::{self, Write};

use super::{
    answer::Answer,
    backticks::Backticks,
    coming_up::command_of,
    data_dirs::DataDirTable,
    evidence_title::evidence_title,
    history::{episode_times, pattern_sentence, source_lines},
    instant::in_sentence,
    lines::{Line, MAX_EVIDENCE_LINES as MOST_LINES, line, lines},
    member_table::MemberTable,
    names::lookup_text,
    place::place,
    why::{Item, parts},
    wrap,
};
use crate::{
    diagnosis::{Diagnosis, Finding, Gap, Risk, Step},
    text::escape,
    words::{Marks, Values, Words, fill},
};

/// Maximum lengths of any piece of text and of an evidence line, to keep the ticket short.
const MAX_TEXT_CHARS: usize = 2000;
const MAX_FACT_COLUMNS: usize = 160;

/// Maximum number of other findings, and of gaps in the evidence.
const MAX_FOLDED_ITEMS: usize = 8;

/// Maximum number of rows in the table of prefixes, and in that of keys.
const MAX_PREFIXES: usize = 8;
const MAX_KEYS: usize = 3;

/// Writes the ticket.
///
/// # Errors
/// When the output cannot be written.
pub fn write(diagnosis: &Diagnosis, words: &Words, out: &mut dyn Write) -> io::Result<()> {
    let (answer, backticks) = (Answer::of(diagnosis, words), Backticks::of(diagnosis));
    let ticket = Ticket { diagnosis, words, answer, backticks };
    ticket.summary(out)?;
    ticket.possibilities(out)?;
    super::story::markdown::write_happened(diagnosis, words, out)?;
    ticket.steps(out)?;
    ticket.means(out)?;
    ticket.coming_up(out)?;
    ticket.changes(out)?;
    ticket.evidence(out)?;
    ticket.database(out)?;
    ticket.members(out)?;
    ticket.data_dirs(out)?;
    ticket.instances(out)?;
    super::story::markdown::write_folded(&diagnosis.story, words, out)?;
    ticket.history(out)?;
    ticket.folded(out)?;
    ticket.why(out)?;
    writeln!(out, "\n{}", plain(&ticket.answer.last_line(MAX_FACT_COLUMNS)))
}

struct Ticket<'a> {
    diagnosis: &'a Diagnosis,
    words: &'a Words,
    answer: Answer<'a>,
    backticks: Backticks,
}

impl Ticket<'_> {
    fn prose(&self, words: &str) -> String {
        with_code(words, self.backticks)
    }

    /// Formats a sentence like `Impact: none.` with the part before the colon in bold.
    fn strong(&self, sentence: &str) -> String {
        let marks = self.words.marks;
        match sentence.split_once(marks.colon) {
            Some((word, rest)) => titled(&plain(word), marks, &self.prose(rest)),
            None => self.prose(sentence),
        }
    }

    fn summary(&self, out: &mut dyn Write) -> io::Result<()> {
        for says in super::changes::answers(self.diagnosis) {
            writeln!(out, "{}\n", self.prose(&says))?;
        }
        let words = &self.words.answer;
        let first = Values::from([
            ("state", self.answer.state().to_owned()),
            ("headline", self.answer.headline()),
        ]);
        writeln!(out, "## {}\n", self.prose(&fill(words.first, &first)))?;
        self.answer.sentences().iter().try_for_each(|says| writeln!(out, "- {}", self.strong(says)))
    }

    fn possibilities(&self, out: &mut dyn Write) -> io::Result<()> {
        let causes = self.answer.possibilities();
        if !causes.is_empty() {
            writeln!(out, "\n### {}\n", plain(self.words.answer.possibilities))?;
        }
        for cause in causes {
            writeln!(out, "- {}", self.prose(&cause.says))?;
            if let Some(command) = &cause.command {
                fenced(out, "  ", "sh", &command_lines(command))?;
            }
        }
        Ok(())
    }

    fn steps(&self, out: &mut dyn Write) -> io::Result<()> {
        let text = &self.words.text;
        let steps = self.answer.first_steps();
        let later = self.answer.later_steps(steps.len());
        if !steps.is_empty() || later.is_some() {
            writeln!(out, "\n### {}\n", plain(text.do_))?;
        }
        if let Some(says) = self.answer.danger_ahead() {
            writeln!(out, "{}\n", plain(&says))?;
        }
        for (step, n) in steps.iter().zip(1_usize..) {
            self.step(out, n, step)?;
        }
        if let Some(later) = later {
            let gap = if steps.is_empty() { "" } else { "\n" };
            writeln!(out, "{gap}{}{}\n", plain(&later.says), self.words.marks.colon.trim_end())?;
            fenced(out, "", "sh", &command_lines(&later.command))?;
            for (says, command) in later.warnings {
                writeln!(out, "\n{}", self.prose(&says))?;
                if let Some(command) = command {
                    fenced(out, "", "sh", &command_lines(command))?;
                }
            }
        }
        if let Some(gap) = self.answer.deciding_question() {
            writeln!(
                out,
                "\n### {}\n\n{}\n",
                plain(text.do_),
                plain(gap.how.as_deref().unwrap_or(text.ask))
            )?;
            fenced(out, "", "sh", &command_lines(&gap.ask))?;
        }
        Ok(())
    }

    fn coming_up(&self, out: &mut dyn Write) -> io::Result<()> {
        let rows = self.answer.coming_up();
        if !rows.is_empty() {
            writeln!(out, "\n### {}\n", plain(self.answer.coming_up_title()))?;
        }
        for row in rows {
            writeln!(out, "- {}", self.prose(&self.answer.risk_with_step(row)))?;
            if let Some(command) = command_of(row) {
                fenced(out, "  ", "sh", &command_lines(command))?;
            }
        }
        Ok(())
    }

    fn changes(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(changes) = &self.diagnosis.changes else { return Ok(()) };
        writeln!(out, "\n### {}\n", plain(&super::changes::title(changes, self.words)))?;
        let sentences = super::changes::sentences(changes, self.words);
        sentences.iter().try_for_each(|says| writeln!(out, "- {}", self.prose(says)))
    }

    /// Writes the meaning of the finding, because readers of a ticket or knowledge base cannot run
    /// `explain`.
    fn means(&self, out: &mut dyn Write) -> io::Result<()> {
        match self.answer.finding().filter(|finding| !finding.means.is_empty()) {
            Some(finding) => {
                writeln!(
                    out,
                    "\n### {}\n\n{}",
                    plain(self.words.text.means),
                    self.prose(&finding.means)
                )
            }
            None => Ok(()),
        }
    }

    fn step(&self, out: &mut dyn Write, n: usize, step: &Step) -> io::Result<()> {
        let mark = format!("{n}. ");
        let risk = match step.risk {
            Risk::None => None,
            Risk::Careful => Some("careful"),
            Risk::Dangerous => Some("dangerous"),
        };
        let step_text = self.prose(&in_sentence(&step.step));
        let line = match risk.map(|risk| plain(lookup_text(self.words.text.risks, risk))) {
            Some(risk) => titled(&risk, self.words.marks, &step_text),
            None => step_text,
        };
        writeln!(out, "{mark}{line}")?;
        match &step.command {
            Some(command) => fenced(out, &" ".repeat(mark.len()), "sh", &command_lines(command)),
            None => Ok(()),
        }
    }

    fn evidence(&self, out: &mut dyn Write) -> io::Result<()> {
        let text = &self.words.text;
        let lines = lines(self.diagnosis, &self.answer, text);
        let title = evidence_title(self.diagnosis, text);
        if lines.is_empty() {
            let has_source = title != text.evidence;
            return if has_source { writeln!(out, "\n{}", plain(&title)) } else { Ok(()) };
        }
        writeln!(out, "\n### {}\n", plain(&title))?;
        let fact =
            |line: &Line| format!("{}{}", wrap::cut(&line.fact, MAX_FACT_COLUMNS), line.tail);
        let cells = |line: &Line| [line.member.clone(), fact(line), line.place.clone()];
        table(out, &text.evidence_columns, lines.iter().take(MOST_LINES).map(cells))?;
        super::fsync::why_tolerated(self.diagnosis, &self.answer, text)
            .map_or(Ok(()), |why| writeln!(out, "\n{}", plain(&why)))
    }

    /// Writes what fills the database, with the cure unless the verdict has it.
    fn database(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(contents) = self.answer.main_database() else { return Ok(()) };
        let words = &self.words.contents;
        writeln!(out, "\n### {}", plain(words.title))?;
        let note = self.answer.contents_note().map(|note| note.says.clone());
        let lines = note.into_iter().chain([contents.caption()]).chain(contents.parts_line());
        for line in lines.chain(contents.remarks()) {
            writeln!(out, "\n{}", plain(&line))?;
        }
        let tables = [
            (words.prefixes, contents.prefixes(MAX_PREFIXES)),
            (words.keys, contents.rewritten_keys(MAX_KEYS)),
        ];
        for (title, of) in tables.iter().filter(|(_, of)| !of.rows.is_empty()) {
            writeln!(out, "\n**{}**\n", plain(title))?;
            table(out, &of.head, of.rows.iter())?;
        }
        let steps = self.answer.contents_steps();
        if !steps.is_empty() {
            writeln!(out, "\n**{}**\n", plain(words.steps))?;
        }
        steps.iter().zip(1..).try_for_each(|(step, n)| self.step(out, n, step))
    }

    fn members(&self, out: &mut dyn Write) -> io::Result<()> {
        let members = MemberTable::of(self.diagnosis, &self.words.text, false);
        if members.rows.is_empty() {
            return Ok(());
        }
        writeln!(out, "\n### {}\n", plain(&members.title))?;
        let has_causes = members.rows.iter().any(|row| !row.causes.is_empty());
        let with_causes = |cells: &[String], causes: String| -> Vec<String> {
            cells.iter().cloned().chain(has_causes.then_some(causes)).collect()
        };
        let rows = members.rows.iter().map(|row| {
            let codes: Vec<&str> = row.causes.iter().map(|code| code.as_str()).collect();
            with_causes(&row.cells, codes.join(self.words.marks.item))
        });
        table(out, &with_causes(&members.head, self.words.markdown.diagnosis.to_owned()), rows)?;
        members.notes.iter().try_for_each(|note| writeln!(out, "\n{}", plain(note)))
    }

    fn data_dirs(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(dirs) = DataDirTable::of(self.diagnosis, self.words) else { return Ok(()) };
        writeln!(out, "\n### {}\n", plain(self.words.recovery.title))?;
        table(out, &dirs.head, dirs.rows.iter().map(|(cells, _)| cells))?;
        dirs.notes.iter().try_for_each(|note| writeln!(out, "\n{}", plain(note)))
    }

    /// Writes the recorded history, folded: the patterns with their times, and the sources.
    fn history(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(history) = &self.diagnosis.history else { return Ok(()) };
        let (words, marks) = (self.words, self.words.marks);
        writeln!(out, "\n<details>\n<summary>{}</summary>\n", plain(words.history.title))?;
        for pattern in history.patterns.iter().take(MAX_FOLDED_ITEMS) {
            writeln!(out, "- {}", self.strong(&pattern_sentence(pattern, words)))?;
            for shown in pattern.evidence.iter().take(MOST_LINES) {
                let line = line(self.diagnosis, &words.text, None, shown);
                let fact = plain(&wrap::cut(&line.fact, MAX_FACT_COLUMNS));
                let place = plain(&place(self.diagnosis, shown, None));
                writeln!(out, "  - {fact}{}", marks.aside(&place))?;
            }
            let (title, times) = episode_times(pattern, words);
            if !times.is_empty() {
                writeln!(out, "  - {}", plain(&title))?;
            }
            times.iter().try_for_each(|time| writeln!(out, "    - {}", plain(time)))?;
        }
        self.more(out, history.patterns.len())?;
        for source in history.sources.iter().take(MAX_FOLDED_ITEMS) {
            let (line, gaps) = source_lines(source, words);
            writeln!(out, "- {}", plain(&line))?;
            gaps.iter().try_for_each(|gap| writeln!(out, "  - {}", plain(gap)))?;
        }
        self.more(out, history.sources.len())?;
        writeln!(out, "\n</details>")
    }

    /// Writes the folded section: other findings, open questions and missing evidence.
    fn folded(&self, out: &mut dyn Write) -> io::Result<()> {
        let (text, gaps) = (&self.words.text, &self.diagnosis.coverage.gaps);
        let is_named =
            |f: &&Finding| self.answer.finding().is_some_and(|named| std::ptr::eq(named, *f));
        let others: Vec<&Finding> =
            self.diagnosis.findings.iter().filter(|f| !is_named(f)).collect();
        let is_first_gap_shown = self.answer.deciding_question().is_some();
        let open: Vec<&Gap> =
            self.diagnosis.undecided.iter().skip(usize::from(is_first_gap_shown)).collect();
        if others.is_empty() && open.is_empty() && gaps.is_empty() {
            return Ok(());
        }
        writeln!(out, "\n<details>\n<summary>{}</summary>\n", plain(self.words.markdown.folded))?;
        for finding in others.iter().take(MAX_FOLDED_ITEMS) {
            let by = finding
                .explained_by
                .map(|by| fill(text.explained_by, &Values::from([("code", by.to_string())])));
            let by = by.map_or_else(String::new, |by| self.words.marks.aside(&plain(&by)));
            writeln!(
                out,
                "- `{}`{}{}{by}",
                finding.code,
                self.words.marks.colon,
                self.prose(&in_sentence(&finding.says))
            )?;
        }
        self.more(out, others.len())?;
        for Gap { code, why, ask, how, .. } in open {
            let (marks, between) = (self.words.marks, self.words.answer.list[2]);
            writeln!(
                out,
                "- `{code}`{}{}{between}{}",
                marks.colon,
                self.prose(&in_sentence(why)),
                plain(how.as_deref().unwrap_or(text.ask))
            )?;
            fenced(out, "  ", "sh", &command_lines(ask))?;
        }
        for gap in gaps.iter().take(MAX_FOLDED_ITEMS) {
            writeln!(out, "- {}", self.prose(gap))?;
        }
        self.more(out, gaps.len())?;
        writeln!(out, "\n</details>")
    }

    /// Writes the explanation of the verdict, if it was requested.
    fn why(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(why) = &self.diagnosis.why else { return Ok(()) };
        writeln!(out, "\n<details>\n<summary>{}</summary>", plain(self.words.why.title))?;
        for part in parts(self.diagnosis, why, &self.answer, self.words) {
            writeln!(out, "\n**{}**\n", plain(part.title))?;
            self.reasons(out, "", &part.items)?;
        }
        writeln!(out, "\n</details>")
    }

    fn reasons(&self, out: &mut dyn Write, indent: &str, items: &[Item]) -> io::Result<()> {
        let (marks, inner) = (self.words.marks, format!("{indent}  "));
        for item in items {
            let place = if item.place.is_empty() {
                String::new()
            } else {
                marks.aside(&plain(&item.place))
            };
            writeln!(
                out,
                "{indent}- {}{}{place}",
                plain(&item.title(marks)),
                self.prose(&item.text)
            )?;
            if let Some(command) = &item.command {
                fenced(out, &inner, "sh", &command_lines(command))?;
            }
            self.reasons(out, &inner, &item.below)?;
        }
        Ok(())
    }

    fn more(&self, out: &mut dyn Write, all: usize) -> io::Result<()> {
        match all.checked_sub(MAX_FOLDED_ITEMS).filter(|more| *more > 0) {
            Some(more) => writeln!(
                out,
                "- {}",
                plain(&fill(self.words.text.more, &Values::from([("n", more.to_string())])))
            ),
            None => Ok(()),
        }
    }
}

/// Writes a table. Cells are escaped, so their text cannot end a cell or a row.
pub(super) fn table<R: AsRef<[String]>>(
    out: &mut dyn Write,
    head: &[impl AsRef<str>],
    rows: impl Iterator<Item = R>,
) -> io::Result<()> {
    let line = |cells: Vec<String>| format!("| {} |", cells.join(" | "));
    writeln!(out, "{}", line(head.iter().map(|name| plain(name.as_ref())).collect()))?;
    writeln!(out, "{}", line(head.iter().map(|_| "---".to_owned()).collect()))?;
    rows.into_iter().try_for_each(|row| {
        writeln!(out, "{}", line(row.as_ref().iter().map(|cell| inline(cell)).collect()))
    })
}

/// Writes a fenced code block. The fence is longer than any run of backticks, so the content cannot
/// close it.
pub(super) fn fenced(
    out: &mut dyn Write,
    indent: &str,
    language: &str,
    lines: &[String],
) -> io::Result<()> {
    let lines: Vec<String> = lines.iter().map(|line| escape(line).to_string()).collect();
    let longest =
        lines.iter().flat_map(|line| line.split(|c| c != '`')).map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    writeln!(out, "{indent}{fence}{language}")?;
    for line in lines {
        writeln!(out, "{indent}{line}")?;
    }
    writeln!(out, "{indent}{fence}")
}

fn command_lines(command: &str) -> Vec<String> {
    super::commands::lines(command).into_iter().map(|line| cut(line, MAX_TEXT_CHARS)).collect()
}

fn cut(words: &str, max_chars: usize) -> String {
    match words.char_indices().nth(max_chars) {
        Some((end, _)) => format!("{}…", words.get(..end).unwrap_or_default()),
        None => words.to_owned(),
    }
}

/// Formats a bold title followed by text. A Chinese colon stays outside the bold part, or GitHub
/// would show the asterisks.
pub(super) fn titled(title: &str, marks: Marks, text: &str) -> String {
    match marks.colon.strip_suffix(' ') {
        Some(colon) => format!("**{title}{colon}** {text}"),
        None => format!("**{title}**{}{text}", marks.colon),
    }
}

/// Escapes a sentence, but keeps its spans of code.
fn with_code(words: &str, backticks: Backticks) -> String {
    let words = cut(words, MAX_TEXT_CHARS);
    let (mut out, mut rest) = (String::new(), words.as_str());
    while let Some((before, code, after)) = backticks.next_code(rest) {
        out.push_str(&plain(before));
        out.push_str(&format!("`{}`", escape(code)));
        rest = after;
    }
    out.push_str(&plain(rest));
    out
}

/// Escapes inline markup: emphasis, links, images, tables, tags, entities, formulas and headings.
fn inline(words: &str) -> String {
    let mut out = String::new();
    for c in escape(&cut(words, MAX_TEXT_CHARS)).to_string().chars() {
        // Prevent automatic links, since a URL may come from a hostile log.
        let is_link = c == ':' && !out.is_empty();
        if matches!(
            c,
            '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '>' | '|' | '~' | '&' | '$' | '#' | '!'
        ) || (is_link && ends_as_scheme(&out))
        {
            out.push('\\');
        }
        out.push(c);
    }
    out
}

/// Escapes text like `inline`, and also list markers, for use at the start of a line.
pub(super) fn plain(words: &str) -> String {
    let mut out = inline(words);
    // At the start of a line, these would begin a list or underline a heading.
    let begins_list = out.starts_with(['+', '-', '=']);
    let number = out.bytes().take_while(u8::is_ascii_digit).count();
    if begins_list {
        out.insert(0, '\\');
    } else if number > 0 && out.get(number..).is_some_and(|rest| rest.starts_with(['.', ')'])) {
        out.insert(number, '\\');
    }
    out
}

fn ends_as_scheme(words: &str) -> bool {
    ["http", "https", "ftp", "mailto"]
        .iter()
        .any(|scheme| words.to_ascii_lowercase().ends_with(scheme))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_is_escaped_and_code_spans_are_kept() {
        assert_eq!(
            plain("a *b* _c_ [d](e) |f| <g> &amp; ![h]"),
            r"a \*b\* \_c\_ \[d\](e) \|f\| \<g\> \&amp; \!\[h\]"
        );
        assert_eq!(plain("# x\n- y\u{1b}"), "\\# x\\\\n- y\\\\u{1b}");
        assert_eq!(
            [plain("- x"), plain("1. x"), plain("http://a")],
            ["\\- x", "1\\. x", "http\\://a"]
        );
        assert_eq!(
            with_code("run `a | b_c` *now*, `", Backticks::Code),
            r"run `a | b_c` \*now\*, \`"
        );
    }

    #[test]
    fn a_fence_is_longer_than_any_run_of_backticks_in_it() {
        let mut out = Vec::new();
        fenced(&mut out, "  ", "text", &["a ```` b\n```".to_owned()]).unwrap();
        assert_eq!(String::from_utf8(out).unwrap(), "  `````text\n  a ```` b\\n```\n  `````\n");
    }
}
