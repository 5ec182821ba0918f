//! Chooses the parser for the files that `collect` and must-gather bring of an API server.

use std::collections::BTreeMap;

use super::Text;
use crate::{
    bundle::Lines,
    layout::is_collected,
    parse::{
        api_server::{ApiServerFile, ApiServerLog, ResourceMetrics, Validity},
        extract::Extract,
    },
};

/// Returns the parser for a file, if it is about an API server.
pub(super) fn parser_for(path: &str) -> Option<ApiServerFile> {
    if path.rsplit('/').next() == Some("object_count.json") {
        return Some(ApiServerFile::KeyCounts(ResourceMetrics::default()));
    }
    let name = path.rsplit('/').next().filter(|_| is_collected(path))?;
    Some(match name {
        "kube-apiserver-flags.txt" => ApiServerFile::Flags(BTreeMap::new()),
        "kube-apiserver-ps.txt" => ApiServerFile::Process(None),
        "certificate-apiserver-client.txt" => ApiServerFile::Certificate(Validity::default()),
        "certificate-apiserver-authority.txt" => ApiServerFile::Authority(Validity::default()),
        "certificate-apiserver-verify.txt" => ApiServerFile::Verification(None),
        "kube-apiserver-container.log" | "kube-apiserver.log" => {
            ApiServerFile::Log(ApiServerLog::default())
        }
        "apiserver-metrics-1.prom" | "apiserver-metrics-2.prom" => {
            ApiServerFile::Metrics(ResourceMetrics::default())
        }
        _ => return None,
    })
}

/// Reads a file with this parser alone, so that the API server's certificate, process and metrics
/// never pass for those of a member.
pub(super) fn read_alone(lines: &mut Lines<'_>, mut file: ApiServerFile) -> Text {
    while let Some(line) = lines.next_line() {
        file.line(line);
    }
    let extract = Extract {
        lines: lines.number(),
        understood: lines.number(),
        api_server: Some(Box::new(file)),
        ..Extract::default()
    };
    Text { extract: Box::new(extract), ..Text::default() }
}
