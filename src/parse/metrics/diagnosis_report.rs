//! Parses the metrics in an etcd-diagnosis report. Each endpoint has several metric families, each
//! a list of exposition lines as JSON strings.
//!
//! The report has one string per line, so it is parsed as a stream and each sample is quoted at its
//! own line.

use super::Exposition;
use crate::{bundle::Line, text::Untrusted};

/// The maximum number of endpoints in one report. A cluster has at most about nine.
const MAX_ENDPOINTS: usize = 64;

/// A line-by-line parser for a report's metrics. It ignores any other text.
#[derive(Default)]
pub(in crate::parse) struct ReportMetrics {
    is_report: bool,
    endpoint: Option<Untrusted>,
    found: Vec<(Untrusted, Exposition)>,
    is_open: bool,
}

impl ReportMetrics {
    /// Whether the following lines are an endpoint's metrics, which this parser handles.
    pub(in crate::parse) fn has_metrics(&self) -> bool {
        self.is_open
    }

    /// Inspects a line without consuming it, so other parsers still see it.
    pub(in crate::parse) fn line(&mut self, line: Line<'_>) {
        let text = line.text().trim();
        if !text.starts_with('"') {
            return;
        }
        if !self.is_report {
            self.is_report = text.starts_with("\"name\": \"membershipChecker\"");
        } else if let Some(endpoint) = text.strip_prefix("\"endpoint\": \"") {
            self.endpoint = endpoint.split('"').next().map(Untrusted::from);
            self.is_open = false;
        } else if text.starts_with("\"epMetrics\": {") && self.found.len() < MAX_ENDPOINTS {
            self.is_open = self.endpoint.is_some();
            self.found
                .extend(self.endpoint.take().map(|endpoint| (endpoint, Exposition::default())));
        } else if self.is_open
            && let Some((_, exposition)) = self.found.last_mut()
            && let Ok(sample) = serde_json::from_str::<String>(text.trim_end_matches(','))
        {
            exposition.line(line.with_text(&sample));
        }
    }

    /// Returns whether the text is a report, and the metrics of each endpoint.
    pub(in crate::parse) fn finish(self) -> (bool, Vec<(Untrusted, Exposition)>) {
        (self.is_report, self.found)
    }
}
