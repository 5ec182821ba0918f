//! Parses the output of etcdctl and etcdutl 2.0 to 3.7. Every output format is recognised by its
//! content.

mod answer;
mod columns;
mod fields;
mod json;
mod report;
mod scan;
mod stderr;
mod table;
mod talos;
mod v2;
mod v3;
mod words;

use crate::bundle::{Citation, Line, Quote};

pub(super) use scan::{BufferedJson, Place, elements};

pub use answer::{AlarmKind, Answer, Client, Health, Size, Status, Verdict};
pub use words::{hex_id, host_port};

/// A parsed value together with the text that it came from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quoted<T> {
    /// The parsed value.
    pub value: T,
    /// The source text and its location.
    pub quote: Quote,
}

/// The results of a [`Reader`].
#[derive(Debug, Default)]
pub struct Reading {
    /// The answers, in the order of their last lines.
    pub answers: Vec<Quoted<Answer>>,
    /// The locations of text that looked like an answer but could not be parsed: truncated, too
    /// long, or with an invalid id.
    pub unparsed: Vec<Citation>,
    /// Multi-line JSON that is truncated or not from etcdctl, kept until another parser takes it.
    pub(super) unknown: Option<BufferedJson>,
}

/// Parses the lines of one file without knowing which command produced it.
///
/// Empty output, such as that of `alarm list` without alarms, cannot be distinguished from an empty
/// file.
#[derive(Default)]
pub struct Reader {
    out: Reading,
    json: Option<scan::BufferedJson>,
    table: table::Table,
    fields: fields::Block,
    talos: talos::Columns,
    /// Whether the file name indicates an alarm list.
    is_alarm_list: bool,
}

impl Reader {
    /// Creates a reader for one file.
    pub fn new() -> Self {
        Self::default()
    }

    /// Whether the reader is outside any multi-line JSON value.
    pub fn is_idle(&self) -> bool {
        self.json.is_none()
    }

    /// Parses the next line. Returns true if it is an answer, is part of one, or was buffered
    /// because it may be.
    pub fn line(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim();
        self.is_alarm_list =
            line.path().rsplit('/').next().is_some_and(|name| name.contains("alarm"));
        if stderr::is_zap(text) {
            // Warnings from stderr can appear in the middle of any output.
            return self.push_answer(line.with_text(text), stderr::zap_warning(text));
        }
        if self.json.is_some() && text.is_empty() {
            return true;
        }
        if let Some(known) = self.continue_json(line, text) {
            return known;
        }
        if self.table.line(line.with_text(text), text, &mut self.out) {
            self.fields.close(self.is_alarm_list, &mut self.out);
            return true;
        }
        self.table.close(&mut self.out);
        if self.fields.line(line.with_text(text), text, &mut self.out) {
            return true;
        }
        self.fields.close(self.is_alarm_list, &mut self.out);
        if self.talos.line(line.with_text(text), text, &mut self.out) {
            return true;
        }
        if scan::starts(text) {
            return self.read_json(line, text);
        }
        self.push_answer(line.with_text(text), single_line_answer(text))
    }

    /// Takes the multi-line JSON that ended on the previous line, if it is the output of another
    /// program.
    pub(super) fn take_unknown(&mut self) -> Option<BufferedJson> {
        self.out.unknown.take()
    }

    /// Flushes pending input and returns the results.
    pub fn finish(mut self) -> Reading {
        self.table.close(&mut self.out);
        self.fields.close(self.is_alarm_list, &mut self.out);
        self.abandon_json();
        self.out
    }

    fn push_answer(&mut self, line: Line<'_>, what: Option<Answer>) -> bool {
        let Some(what) = what else { return false };
        self.out.answers.push(Quoted { value: what, quote: line.quote() });
        true
    }

    /// Parses the JSON values that start in a line.
    fn read_json<'a>(&mut self, line: Line<'a>, text: &'a str) -> bool {
        let (mut rest, mut known) = (text, false);
        while scan::starts(rest) {
            let mut scan = scan::Scan::default();
            let Some((value, after)) = scan.end(rest).and_then(|end| rest.split_at_checked(end))
            else {
                self.json = Some(scan::BufferedJson::begin(line, rest, scan));
                return true;
            };
            known |= json::read(
                value,
                &scan::Place::Line(line.with_text(value)),
                self.is_alarm_list,
                &mut self.out,
            );
            // Commas separate the elements of a list whose beginning is missing.
            rest = after.trim_start_matches([',', ' ', '\t']);
        }
        known
    }

    /// Adds a line to the buffered JSON. Returns `None` if there is none, or if the line cannot
    /// belong to it.
    fn continue_json(&mut self, line: Line<'_>, text: &str) -> Option<bool> {
        let mut held = self.json.take()?;
        match held.line(line.with_text(text), text) {
            None => {
                self.json = Some(held);
                self.abandon_json();
                None
            }
            Some(None) => {
                self.json = Some(held);
                Some(true)
            }
            Some(Some(rest)) => {
                let known = self.end_json(&held);
                self.out.unknown = Some(held).filter(|held| !known && !held.is_too_long());
                Some(known | self.read_json(line, rest.trim_start_matches([',', ' ', '\t'])))
            }
        }
    }

    fn end_json(&mut self, held: &scan::BufferedJson) -> bool {
        let known = !held.is_too_long()
            && json::read(&held.text, &scan::Place::Lines(held), self.is_alarm_list, &mut self.out);
        if held.is_too_long() || (!known && json::looks_like_etcdctl(&held.text)) {
            self.out.unparsed.push(held.place());
        }
        known
    }

    fn abandon_json(&mut self) {
        let Some(mut held) = self.json.take() else { return };
        json::read_truncated(&held.text, &scan::Place::Lines(&held), &mut self.out);
        if held.is_too_long() || json::looks_like_etcdctl(&held.text) {
            self.out.unparsed.push(held.place());
        }
        held.close();
        self.out.unknown = Some(held).filter(|held| !held.is_too_long());
    }
}

/// Parses a single-line answer.
fn single_line_answer(text: &str) -> Option<Answer> {
    v2::answer(text)
        .or_else(|| v3::answer(text))
        .or_else(|| stderr::error(text))
        .or_else(|| stderr::grpc_warning(text))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    pub(super) fn read_at(path: &str, text: &str) -> Reading {
        let source = Source::new(path);
        let mut reader = Reader::new();
        for (number, line) in (1..).zip(text.split('\n')) {
            reader.line(source.line(number, line));
        }
        reader.finish()
    }

    pub(super) fn read(text: &str) -> Reading {
        read_at("nodes/a/out.txt", text)
    }

    pub(super) fn statuses(reading: &Reading) -> Vec<Status> {
        let status = |answer: &Quoted<Answer>| match &answer.value {
            Answer::EndpointStatus(status) => Some((**status).clone()),
            _ => None,
        };
        reading.answers.iter().filter_map(status).collect()
    }

    #[test]
    fn an_article_with_markdown_line_breaks_and_prose_gives_its_answers_only() {
        let text = "# 知 网络震荡导致一个节点etcd报错无法打开文件\n\
            报错信息: Aug 28 09:36:01 cloudos18803 etcd: open wal error: wal: file not found\n\
            [root@cloudos18803 ~]# /opt/bin/etcdctl cluster-health  \n\
            member 2c2b493165507658 is healthy: got healthy result from http://10.133.188.2:2379  \n\
            cluster is healthy\r\n\
            etcd_wal_fsync_durations_seconds_bucket{le=\"0.001\"} 291808  \n\
            [root@cloudos18803 ~]#\n";
        let reading = read(text);
        let id = 0x2c2b_4931_6550_7658;
        let endpoint = Some("http://10.133.188.2:2379".into());
        let parsed: Vec<&Answer> = reading.answers.iter().map(|s| &s.value).collect();
        assert_eq!(
            parsed,
            [
                &Answer::MemberHealth { id, health: Health::Healthy, endpoint, why: None },
                &Answer::ClusterVerdict(Verdict::Healthy)
            ]
        );
        assert_eq!(reading.answers.first().map(|s| s.quote.citation().line()), Some(4));
    }

    #[test]
    fn warnings_may_appear_anywhere_even_within_json() {
        let warning = r#"{"level":"warn","ts":"2026-11-22T16:11:37.733Z","logger":"etcd-client","caller":"v3/retry_interceptor.go:63","msg":"retrying of unary invoker failed","target":"etcd-endpoints://0xc000/10.0.0.3:2379","attempt":0,"error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded"}"#;
        let text = format!(
            "{warning}\nFailed to get the status of endpoint http://10.0.0.3:2379 (context deadline exceeded)\n[\n{warning}\n\n  {{\n\"Endpoint\": \"a:2379\",\n \"Status\": {{ \"raftTerm\": 2 }}\n}}\n]\n"
        );
        let reading = read(&text);
        assert_eq!((reading.answers.len(), reading.unparsed.len()), (4, 0));
        assert!(matches!(
            reading.answers.get(1).map(|s| &s.value),
            Some(Answer::StatusFailed { .. })
        ));
        assert_eq!(statuses(&reading).first().and_then(|s| s.term), Some(2));
    }

    #[test]
    fn an_error_in_a_json_file_is_read_and_an_empty_file_yields_nothing() {
        let reading = read_at("a/endpoint-status.json", "Error: context deadline exceeded\n");
        assert!(matches!(reading.answers.first().map(|s| &s.value), Some(Answer::Error { .. })));
        let empty = read("");
        assert!(empty.answers.is_empty() && empty.unparsed.is_empty());
    }

    #[test]
    fn unfinished_json_does_not_hide_the_lines_after_it() {
        let reading = read(
            "{\n\"header\": {\n\"cluster_id\": 7,\nConnection to db01 closed.\ncluster is degraded\n",
        );
        assert_eq!((reading.answers.len(), reading.unparsed.len()), (1, 1));
        let reading = read("[\ncluster is degraded\n}\n");
        assert_eq!((reading.answers.len(), reading.unparsed.len()), (1, 0));
    }

    #[test]
    fn json_that_is_too_long_is_given_up_and_what_follows_is_read() {
        let filler = format!("\"{}\",\n", "x".repeat(1 << 16)).repeat(70);
        let reading =
            read(&format!("{{\n\"members\": [\n{filler}\"\"\n]\n}}\ncluster is healthy\n"));
        assert_eq!((reading.answers.len(), reading.unparsed.len()), (1, 1));
        assert_eq!(reading.unparsed.first().map(|c| (c.line(), c.end_line())), Some((1, 75)));
    }

    #[test]
    fn every_excerpt_occurs_in_the_lines_it_cites() {
        let text = "member 1f is healthy: got healthy result from http://a:2379\n[\n{ \"endpoint\": \"a:2379\",\n\"health\": true }, {\n\"endpoint\": \"b:2379\", \"health\": false }\n]\n| a:2379 | 1f | 3.3.25 | 225 kB | false | 2 | 518 |\n\"Endpoint\" : \"a:1\"\n\"Health\" : true\n";
        let reading = read(text);
        assert_eq!(reading.answers.len(), 5);
        let lines: Vec<&str> = text.lines().collect();
        for answer in &reading.answers {
            let range = answer.quote.citation().line()..=answer.quote.citation().end_line();
            let cited: Vec<&str> = range
                .filter_map(|n| lines.get(usize::try_from(n).ok()?.checked_sub(1)?).copied())
                .collect();
            assert!(cited.join("\n").contains(answer.quote.excerpt().raw()), "{answer:?}");
        }
    }
}
