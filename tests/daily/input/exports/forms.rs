//! Writes a log in the forms in which log stores and viewers export it.

use jiff::Timestamp;
use serde_json::{Map, Value, json};

/// A line of a log, as a store keeps it.
#[derive(Clone)]
pub(super) struct Stored {
    /// The time of its arrival, which has only whole seconds.
    pub(super) at: Timestamp,
    pub(super) pod: &'static str,
    pub(super) text: String,
}

impl Stored {
    fn nanos(&self) -> String {
        self.at.as_nanosecond().to_string()
    }

    /// Returns zap's fields, or the whole line as `msg`.
    fn fields(&self) -> Map<String, Value> {
        let whole = |_| Map::from_iter([("msg".to_owned(), self.text.as_str().into())]);
        serde_json::from_str(&self.text).unwrap_or_else(whole)
    }

    fn in_docker(&self) -> String {
        json!({"log": format!("{}\n", self.text), "stream": "stderr", "time": self.at.to_string()})
            .to_string()
    }
}

fn lines(log: &[Stored], write: impl Fn(&Stored) -> String) -> String {
    log.iter().map(|line| write(line) + "\n").collect()
}

fn numbered(log: &[Stored], write: impl Fn(usize, &str) -> String) -> String {
    log.iter().zip(1..).map(|(line, number)| write(number, &line.text) + "\n").collect()
}

fn list(log: &[Stored], write: impl Fn(&Stored) -> Value) -> Value {
    log.iter().map(write).collect()
}

fn cell(text: &str) -> String {
    format!("\"{}\"", text.replace('"', "\"\""))
}

fn loki_with(log: &[Stored], write: fn(&Stored) -> String) -> Value {
    let mut pods: Vec<&str> = log.iter().map(|line| line.pod).collect();
    pods.sort_unstable();
    pods.dedup();
    let stream = |pod: &&str| {
        let lines = log.iter().filter(|line| line.pod == *pod);
        let values: Value = lines.map(|line| json!([line.nanos(), write(line)])).collect();
        json!({"stream": {"container": "etcd", "pod": pod}, "values": values})
    };
    json!({"status": "success", "data": {"result": pods.iter().map(stream).collect::<Value>()}})
}

pub(super) fn plain(log: &[Stored]) -> String {
    lines(log, |line| line.text.clone())
}

pub(super) fn loki(log: &[Stored]) -> String {
    loki_with(log, |line| line.text.clone()).to_string()
}

fn elasticsearch(log: &[Stored]) -> Value {
    let hit = |line: &Stored| {
        json!({"_index": "logs", "_source": {
            "@timestamp": line.at.to_string(), "agent": {"hostname": "filebeat-x1"},
            "event": {"original": line.text}, "message": line.text,
            "kubernetes": {"pod": {"name": line.pod}},
        }})
    };
    json!({"took": 4, "hits": {"hits": list(log, hit)}})
}

fn google(log: &[Stored]) -> String {
    let entry = |line: &Stored| {
        let (key, payload) = match serde_json::from_str::<Value>(&line.text) {
            Ok(fields) => ("jsonPayload", fields),
            Err(_) => ("textPayload", line.text.as_str().into()),
        };
        let resource = json!({"labels": {"pod_name": line.pod}});
        json!({key: payload, "resource": resource, "timestamp": line.at.to_string()})
    };
    format!("{:#}", list(log, entry))
}

fn datadog(log: &[Stored]) -> String {
    let event = |line: &Stored| {
        let mut fields = line.fields();
        let message = fields.remove("msg");
        let (tags, at) = ([format!("pod_name:{}", line.pod)], line.at.to_string());
        json!({"attributes": {"attributes": fields, "message": message, "tags": tags, "timestamp": at}})
    };
    json!({"data": list(log, event)}).to_string()
}

fn victoria_logs(log: &[Stored]) -> String {
    lines(log, |line| {
        let mut fields = line.fields();
        let message = fields.remove("msg").unwrap_or_default();
        fields.insert("_msg".into(), message);
        fields.insert("_stream".into(), format!("{{pod=\"{}\"}}", line.pod).into());
        fields.insert("_time".into(), line.at.to_string().into());
        Value::from(fields).to_string()
    })
}

/// Breaks each line at the window's edge, and repeats its number before each row.
fn less(log: &[Stored]) -> String {
    numbered(log, |number, text| {
        let signs: Vec<char> = text.chars().collect();
        let row = |row: &[char]| format!("{number:7} {}", String::from_iter(row).trim_end());
        signs.chunks(112).map(row).collect::<Vec<_>>().join("\n")
    })
}

/// A form's name, whether it names each line's pod, and the function that writes it.
pub(super) type Form = (&'static str, bool, fn(&[Stored]) -> String);

pub(super) const FORMS: &[Form] = &[
    ("plain", false, plain),
    ("Loki", true, loki),
    ("Loki with Docker's JSON", true, |log| loki_with(log, Stored::in_docker).to_string()),
    ("Elasticsearch", true, |log| format!("{:#}", elasticsearch(log))),
    ("Elasticsearch in a string", true, |log| {
        json!({"body": elasticsearch(log).to_string()}).to_string()
    }),
    ("Google Cloud", true, google),
    ("Datadog", true, datadog),
    ("VictoriaLogs", true, victoria_logs),
    ("CloudWatch", true, |log| {
        let event = |line: &Stored| {
            let at = line.at.as_millisecond();
            json!({"logStreamName": line.pod, "message": line.text, "timestamp": at})
        };
        format!("{:#}", json!({"events": list(log, event)}))
    }),
    ("Splunk", true, |log| {
        lines(log, |line| {
            let at = line.at.to_string();
            json!({"result": {"_raw": line.text, "_time": at, "host": line.pod}}).to_string()
        })
    }),
    ("one string", false, |log| json!({"logs": plain(log)}).to_string()),
    ("Aliyun's CSV", true, |log| {
        let row =
            |line: &Stored| format!("{},{},{}", line.pod, line.at.as_second(), cell(&line.text));
        format!("__tag__:_pod_name_,__time__,content\n{}", lines(log, row))
    }),
    ("CSV without a header", true, |log| {
        let labels = |line: &Stored| cell(&json!({"pod": line.pod}).to_string());
        lines(log, |line| format!("{},{},{}", labels(line), line.at, cell(&line.text)))
    }),
    ("Grafana's text", false, |log| {
        let row =
            |line: &Stored| format!("{}\t{}\t{}", line.at.as_millisecond(), line.at, line.text);
        format!("Common labels: {{\"job\":\"etcd\"}}\nLine limit: 1000\n\n{}", lines(log, row))
    }),
    ("logcli", true, |log| {
        lines(log, |line| format!("{} {{pod=\"{}\"}} {}", line.at, line.pod, line.in_docker()))
    }),
    ("k9s", true, |log| lines(log, |line| format!("{} {} etcd {}", line.at, line.pod, line.text))),
    ("kubectl", true, |log| {
        lines(log, |line| format!("[pod/{}/etcd] {} {}", line.pod, line.at, line.text))
    }),
    ("grep -n", false, |log| numbered(log, |number, text| format!("{}:{text}", 3 * number))),
    ("less -N", false, less),
];
