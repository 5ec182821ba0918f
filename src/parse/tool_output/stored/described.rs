//! Extracts a container's last log lines from `kubectl describe pod`, where they follow `Message:`
//! verbatim and unindented.

use super::{
    Visibility,
    log_tail::{LogTail, Value},
    pod,
};
use crate::{bundle::Line, parse::tool_output::container::is_etcd, text::Untrusted};

/// The maximum number of lines in a message. The kubelet keeps 80.
const MAX_MESSAGE_LINES: u32 = 100;

#[derive(Debug, Default)]
pub(super) struct Reader {
    /// Whether the pod is an etcd pod.
    is_etcd_pod: bool,
    node: Option<Untrusted>,
    /// Whether the parser is inside a container's `State` or `Last State`.
    in_state: bool,
    /// The number of lines read so far, while inside a message.
    message: Option<u32>,
    pending_lines: LogTail,
    /// The log lines of containers that are not ready.
    lines: LogTail,
}

impl Reader {
    /// Whether the next line belongs to a message, whatever it looks like.
    pub(super) fn is_open(&self) -> bool {
        self.message.is_some()
    }

    pub(super) fn line(&mut self, line: Line<'_>, pod: &mut pod::Reader) -> Visibility {
        let text = line.text();
        let inner = text.trim_start();
        if let Some(count) = self.message {
            // `Exit Code:` follows the message and marks its end.
            let is_over = text.starts_with(' ') && inner.starts_with("Exit Code:")
                || count >= MAX_MESSAGE_LINES;
            self.message = Some(count + 1).filter(|_| !is_over);
            if is_over {
                return Visibility::All;
            }
            self.pending_lines.push(Value::Line(text.trim()), line);
            return Visibility::Pod;
        }
        let Some((key, value)) = inner.split_once(':') else { return Visibility::All };
        let value = value.trim();
        match key {
            "Name" if inner.len() == text.len() => {
                self.close(pod);
                self.is_etcd_pod = is_etcd(value);
            }
            "Node" if self.is_etcd_pod => self.node = value.split('/').next().map(Untrusted::from),
            "State" | "Last State" if inner.len() < text.len() => self.in_state = true,
            "Ready" if self.in_state => {
                self.in_state = false;
                let words = std::mem::take(&mut self.pending_lines);
                if value == "False" {
                    self.lines.append(words);
                }
            }
            "Message" if self.in_state => {
                self.message = Some(1);
                self.pending_lines.push(Value::Line(value), line);
                return Visibility::Pod;
            }
            _ => {}
        }
        Visibility::All
    }

    /// Finishes the current description.
    pub(super) fn close(&mut self, pod: &mut pod::Reader) {
        let whole = std::mem::take(self);
        let mut lines = whole.lines;
        lines.append(whole.pending_lines);
        pod.end_described(whole.node, lines);
    }
}
