//! Detects the layout of an input: which tool wrote it, which node each file belongs to, and which
//! command produced each output.
//!
//! A layout is a table from path patterns to nodes, not code in a parser. Evidence is recognized by
//! its content; a layout only adds information that the content lacks.

mod chat;
mod foreign;
mod heading;
mod loose;
mod lost_newlines;
mod mangled_text;
mod marks;
mod native;
mod opening;
mod overlap;
mod paste;
mod path_pattern;
mod pods;
mod prompt;
mod remote_commands;
mod tables;
mod task;
mod transcript;
mod unrelated;
mod wrapped;

pub use foreign::{
    BUNDLE_FORMATS, BundleFormat, MissingEvidence, detect_format, host_of_report, host_report_root,
    is_hostname_file, is_version_file, kubespray_host, node_of_archive, talos_node,
};
pub use heading::is_guessed_heading;
pub use loose::{named_in, node_of};
pub use native::{
    folder_of, history_name, is_capture, is_collected, is_command_output, is_manifest,
    is_peer_response, is_v2_response, is_vars_response,
};
pub use overlap::repeated_records;
pub use paste::{PASTE_PROBE_BYTES, Piece, has_no_chat_header, looks_pasted, repair_paste};
pub use pods::{container_of, is_previous, node_by_pod};
pub use prompt::Prompt;
pub use transcript::{LineRole, Transcript};
pub use unrelated::{Relevance, is_package_log, relevance};

/// The layout of an input, as reported in `input.layout`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Layout {
    /// A bundle that `collect` wrote, or several.
    Bundle,
    /// The output of OpenShift's `oc adm must-gather`.
    MustGather,
    /// An archive of OpenShift's insights-operator.
    Insights,
    /// A support bundle of Replicated's troubleshoot.
    Troubleshoot,
    /// A bundle of Rancher's support-bundle-kit, used by Harvester and Longhorn.
    RancherBundle,
    /// The output of Rancher's log collector for RKE, RKE2, k3s and kubeadm, from one node.
    RancherLogs,
    /// The output of kubespray's `collect-info.yaml`.
    Kubespray,
    /// The output of `kubectl cluster-info dump`.
    ClusterInfo,
    /// The report of etcd-diagnosis.
    EtcdDiagnosis,
    /// The output of `sos report`, from one host.
    Sosreport,
    /// Files assembled by hand, in a folder or an archive.
    Loose,
    /// A pasted terminal session: one text with prompts and commands.
    Terminal,
    /// A single text without prompts.
    Text,
}

impl Layout {
    /// Determines the layout from whether the input has an etcd-triage manifest, the format
    /// detected from its paths, whether it is a single file or standard input, and its number of
    /// prompts.
    pub fn detect(
        is_bundle: bool,
        form: Option<Self>,
        is_single_file: bool,
        prompts: usize,
    ) -> Self {
        match (is_single_file, prompts) {
            _ if is_bundle => Self::Bundle,
            (false, _) if form.is_some() => form.unwrap_or(Self::Loose),
            // The only third-party format that is a single file.
            (true, _) if form == Some(Self::EtcdDiagnosis) => Self::EtcdDiagnosis,
            (false, _) => Self::Loose,
            (true, 0) => Self::Text,
            (true, _) => Self::Terminal,
        }
    }

    /// Whether a person selected the evidence by hand. For a collector's output, it is known which
    /// evidence is missing.
    pub fn is_hand_picked(self) -> bool {
        matches!(self, Self::Loose | Self::Terminal | Self::Text)
    }

    /// Returns the name used in reports.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Bundle => "bundle",
            Self::MustGather => "must-gather",
            Self::Insights => "insights",
            Self::Troubleshoot => "troubleshoot",
            Self::RancherBundle => "rancher-bundle",
            Self::RancherLogs => "rancher-logs",
            Self::Kubespray => "kubespray",
            Self::ClusterInfo => "cluster-info",
            Self::EtcdDiagnosis => "etcd-diagnosis",
            Self::Sosreport => "sosreport",
            Self::Loose => "loose",
            Self::Terminal => "terminal",
            Self::Text => "text",
        }
    }
}
