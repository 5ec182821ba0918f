//! Pods as Kubernetes keeps them: `kubectl get pod -o yaml` and `-o json`, of one or of many, whole or the part that somebody copied.
//!
//! Most of such an object is settings, which complain of nothing, and of a container that ended the last lines of its log. Whether these are the past
//! or the best evidence there is, shows only when the whole object was read. So they are kept until then, and others read the rest of the text alone.

mod described;
mod json;
mod pod;
mod words;
mod yaml;

pub use pod::Pod;

use crate::bundle::Line;

/// A step on the way to a value: the key of an object, or an item of a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// The outermost object of JSON.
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
    /// Whom an event is about.
    Involved,
    Other,
}

impl Step {
    fn of(key: &str) -> Self {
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
            "involvedObject" => Self::Involved,
            _ => Self::Other,
        }
    }
}

/// Deepest value that is followed; a pod has some twelve steps.
const DEEPEST: usize = 64;

/// Whose a line is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Share {
    /// Anybody's: no line of a pod, or one that others read as well.
    All,
    /// The pod's alone.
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
    /// A brace stood alone in a line.
    Brace,
    Yaml(yaml::Reader),
    Json(json::Reader),
}

impl Pods {
    /// Takes the next line, and says whose it is.
    pub fn line(&mut self, line: Line<'_>) -> Share {
        let taken = match &mut self.form {
            Form::Yaml(yaml) => yaml.line(line, &mut self.reader),
            Form::Json(json) => json.line(line, &mut self.reader),
            Form::None | Form::Brace => None,
        };
        if let Some(share) = taken {
            if matches!(&self.form, Form::Json(json) if json.is_over()) {
                self.form = Form::None;
            }
            return share;
        }
        if matches!(self.form, Form::Yaml(_) | Form::Json(_)) {
            self.reader.end_pod();
        }
        self.begin(line)
    }

    /// What is not within an object may begin one.
    fn begin(&mut self, line: Line<'_>) -> Share {
        let text = line.text().trim();
        let is_behind_brace = matches!(self.form, Form::Brace);
        self.form = Form::None;
        if text == "{" {
            self.form = Form::Brace;
        } else if let Some(mut json) = json::Reader::begin(text, is_behind_brace) {
            let share = json.line(line, &mut self.reader);
            if share.is_some() && !json.is_over() {
                self.form = Form::Json(json);
            }
            return share.unwrap_or(Share::All);
        } else if let Some(mut yaml) = yaml::Reader::begin(line.text()) {
            let share = yaml.line(line, &mut self.reader);
            self.form = Form::Yaml(yaml);
            return share.unwrap_or(Share::All);
        }
        self.described.line(line, &mut self.reader)
    }

    /// Whether the next line may belong to a pod, whatever it looks like.
    pub fn is_open(&self) -> bool {
        !matches!(self.form, Form::None) || self.described.is_open()
    }

    /// The next pod of which all was read.
    pub fn take(&mut self) -> Option<Pod> {
        self.reader.next()
    }

    /// The text is over.
    pub fn finish(&mut self) {
        self.form = Form::None;
        self.described.close(&mut self.reader);
        self.reader.end_pod();
    }
}

#[cfg(test)]
mod tests;
