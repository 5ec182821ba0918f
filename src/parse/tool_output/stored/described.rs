//! Extracts a container's last log lines from `kubectl describe pod`, where they follow `Message:` verbatim and unindented.

use super::{
    Share, pod,
    words::{Value, Words},
};
use crate::{bundle::Line, parse::tool_output::container::is_etcd, text::Untrusted};

/// The maximum number of lines in a message. The kubelet keeps 80.
const MOST_LINES: u32 = 100;

#[derive(Debug, Default)]
pub(super) struct Reader {
    /// Whether the pod is an etcd pod.
    is_its: bool,
    node: Option<Untrusted>,
    /// Whether the parser is inside a container's `State` or `Last State`.
    is_state: bool,
    /// The number of lines read so far, while inside a message.
    message: Option<u32>,
    words: Words,
    /// The log lines of containers that are not ready.
    lines: Words,
}

impl Reader {
    /// Whether the next line belongs to a message, whatever it looks like.
    pub(super) fn is_open(&self) -> bool {
        self.message.is_some()
    }

    pub(super) fn line(&mut self, line: Line<'_>, pod: &mut pod::Reader) -> Share {
        let text = line.text();
        let inner = text.trim_start();
        if let Some(count) = self.message {
            // `Exit Code:` follows the message and marks its end.
            let is_over = text.starts_with(' ') && inner.starts_with("Exit Code:") || count >= MOST_LINES;
            self.message = Some(count + 1).filter(|_| !is_over);
            if is_over {
                return Share::All;
            }
            self.words.take(Value::Line(text.trim()), line);
            return Share::Pod;
        }
        let Some((key, value)) = inner.split_once(':') else { return Share::All };
        let value = value.trim();
        match key {
            "Name" if inner.len() == text.len() => {
                self.close(pod);
                self.is_its = is_etcd(value);
            }
            "Node" if self.is_its => self.node = value.split('/').next().map(Untrusted::from),
            "State" | "Last State" if inner.len() < text.len() => self.is_state = true,
            "Ready" if self.is_state => {
                self.is_state = false;
                let words = std::mem::take(&mut self.words);
                if value == "False" {
                    self.lines.append(words);
                }
            }
            "Message" if self.is_state => {
                self.message = Some(1);
                self.words.take(Value::Line(value), line);
                return Share::Pod;
            }
            _ => {}
        }
        Share::All
    }

    /// Finishes the current description.
    pub(super) fn close(&mut self, pod: &mut pod::Reader) {
        let whole = std::mem::take(self);
        let mut lines = whole.lines;
        lines.append(whole.words);
        pod.end_described(whole.node, lines);
    }
}
