//! Parses pod objects from `kubectl get pod -o yaml` and `-o json`: one pod or many, complete or
//! partially copied.
//!
//! Such an object consists mostly of settings, which report no problems, and of the last log lines
//! of terminated containers. Only the complete object shows whether those lines are outdated or the
//! best available evidence. They are therefore held back until its end, and other parsers see only
//! the rest of the text. The conditions of nodes and of OpenShift's operator are read on the way.

mod cluster_status;
mod conditions;
mod described;
mod json;
mod log_tail;
mod pod;
mod yaml;

pub use cluster_status::ClusterStatus;
pub use pod::Pod;

use super::ToolOutput;
use crate::{bundle::Line, parse::etcdctl::Quoted};

/// One element of the path to a value: an object key or a list item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Segment {
    /// The outermost JSON object.
    Root,
    Item,
    Items,
    Metadata,
    Spec,
    Status,
    Containers,
    Statuses,
    State,
    LastState,
    Running,
    Waiting,
    Terminated,
    Command,
    ReadinessProbe,
    Conditions,
    /// The object that an event refers to.
    Involved,
    Other,
}

impl Segment {
    fn from_key(key: &str) -> Self {
        match key {
            "items" => Self::Items,
            "metadata" => Self::Metadata,
            "spec" => Self::Spec,
            "status" => Self::Status,
            "containers" | "initContainers" => Self::Containers,
            "containerStatuses" | "initContainerStatuses" => Self::Statuses,
            "state" => Self::State,
            "lastState" => Self::LastState,
            "running" => Self::Running,
            "waiting" => Self::Waiting,
            "terminated" => Self::Terminated,
            "command" | "args" => Self::Command,
            "readinessProbe" => Self::ReadinessProbe,
            "conditions" => Self::Conditions,
            "involvedObject" => Self::Involved,
            _ => Self::Other,
        }
    }
}

/// The maximum nesting depth that is followed. A pod has about twelve levels.
const MAX_DEPTH: usize = 64;

/// Which parsers get to see a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Visibility {
    /// All parsers: the line is not part of a pod, or is useful to them too.
    All,
    /// Only the pod parser.
    Pod,
}

/// Finds pods in a text, line by line.
#[derive(Debug, Default)]
pub struct Pods {
    form: Form,
    reader: pod::Reader,
    described: described::Reader,
}

#[derive(Debug, Default)]
enum Form {
    #[default]
    None,
    /// The previous line was a lone opening brace.
    Brace,
    Yaml(yaml::Reader),
    Json(json::Reader),
}

impl Pods {
    /// Parses the next line and returns which parsers should see it.
    pub fn line(&mut self, line: Line<'_>) -> Visibility {
        let taken = match &mut self.form {
            Form::Yaml(yaml) => yaml.line(line, &mut self.reader),
            Form::Json(json) => json.line(line, &mut self.reader),
            Form::None | Form::Brace => None,
        };
        if let Some(share) = taken {
            if matches!(&self.form, Form::Json(json) if json.is_finished()) {
                self.form = Form::None;
            }
            return share;
        }
        if matches!(self.form, Form::Yaml(_) | Form::Json(_)) {
            self.reader.end_pod();
        }
        self.begin(line)
    }

    /// Handles a line outside any object, which may start one.
    fn begin(&mut self, line: Line<'_>) -> Visibility {
        let text = line.text().trim();
        let is_behind_brace = matches!(self.form, Form::Brace);
        self.form = Form::None;
        if text == "{" {
            self.form = Form::Brace;
        } else if let Some(mut json) = json::Reader::begin(text, is_behind_brace) {
            let share = json.line(line, &mut self.reader);
            if share.is_some() && !json.is_finished() {
                self.form = Form::Json(json);
            }
            return share.unwrap_or(Visibility::All);
        } else if let Some(mut yaml) = yaml::Reader::begin(line.text()) {
            let share = yaml.line(line, &mut self.reader);
            self.form = Form::Yaml(yaml);
            return share.unwrap_or(Visibility::All);
        }
        self.reader.cluster.line(line);
        self.described.line(line, &mut self.reader)
    }

    /// Whether the next line may belong to a pod, whatever it looks like.
    pub fn is_open(&self) -> bool {
        !matches!(self.form, Form::None) || self.described.is_open()
    }

    /// Removes and returns the next completely parsed pod.
    pub fn take(&mut self) -> Option<Pod> {
        self.reader.next()
    }

    /// Flushes the pod that is pending at the end of the text. Returns the text's statements about
    /// the whole cluster.
    pub fn finish(&mut self) -> Vec<Quoted<ToolOutput>> {
        self.form = Form::None;
        self.described.close(&mut self.reader);
        self.reader.end_pod();
        std::mem::take(&mut self.reader.cluster).into_records()
    }
}

#[cfg(test)]
mod tests;
