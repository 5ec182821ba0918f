//! Finds etcd messages quoted in the prose around the evidence. They count only as weak evidence.

use super::logbook::{Log, Mark};
use crate::{
    bundle::Line,
    catalog::messages::{find_quoted, is_guide, may_quote},
};

/// The number of distinct messages from which a text counts as a list of them, such as a runbook or
/// changelog.
const MIN_MESSAGES_IN_LIST: usize = 3;

/// The prose of a text.
#[derive(Clone, Debug, Default)]
pub struct Prose {
    /// The quoted messages; `None` if there are none, as in most texts.
    quoted: Option<Box<Log>>,
    is_guide: bool,
    /// The last line of prose.
    before: String,
}

impl Prose {
    /// Reads a line that no other parser accepted.
    pub fn line(&mut self, line: Line<'_>) {
        let text = line.text().trim();
        self.is_guide |= is_guide(text);
        if may_quote(text)
            && let Some(hit) = find_quoted(text, unfinished_sentence(&self.before))
        {
            self.quoted.get_or_insert_default().note_quoted(&hit, Mark::new(line, None));
        }
        text.clone_into(&mut self.before);
    }

    /// Records a line that cannot quote a message, only as context for the next line.
    pub fn pass(&mut self, line: Line<'_>) {
        line.text().trim().clone_into(&mut self.before);
    }

    /// Returns the quoted messages, or `None` if the text is a guide or a list of messages.
    pub fn quoted(&self) -> Option<&Log> {
        let quoted = self.quoted.as_deref()?;
        let distinct = quoted.sightings().count();
        (distinct > 0 && distinct < MIN_MESSAGES_IN_LIST && !self.is_guide).then_some(quoted)
    }
}

/// Returns the last sentence of the previous line, if it is unfinished.
fn unfinished_sentence(before: &str) -> &str {
    let is_over = before.ends_with(['.', '?', '!', '。', '？']);
    if is_over { "" } else { before.rsplit(". ").next().unwrap_or_default() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn quoted(text: &str) -> Vec<&'static str> {
        let source = Source::new("issue.md");
        let mut prose = Prose::default();
        (1..).zip(text.lines()).for_each(|(number, text)| prose.line(source.line(number, text)));
        prose
            .quoted()
            .into_iter()
            .flat_map(Log::sightings)
            .map(|sighting| sighting.message.id.as_str())
            .collect()
    }

    #[test]
    fn messages_quoted_in_reports_are_kept_but_not_those_in_guides() {
        assert_eq!(
            quoted("Hi all,\nsince today we get etcdserver: request is too large"),
            ["client-request-too-large"]
        );
        assert_eq!(
            quoted("I am not sure if it matters.\nError: etcdserver: request is too large"),
            ["client-request-too-large"]
        );
        for text in [
            "# Runbook etcd\n\nError: etcdserver: mvcc: database space exceeded\n",
            "When the quota is reached, clients are told:\nError: etcdserver: mvcc: database space exceeded",
            "- etcdserver: request is too large\n- wal: file not found\n- snap: snapshot file doesn't exist",
            "If a member prints\n`wal: file not found`",
        ] {
            assert_eq!(quoted(text), Vec::<&str>::new(), "{text}");
        }
    }
}
