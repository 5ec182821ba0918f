//! Tables about etcd and related programs: log messages, signs, published defects and removed
//! flags.

pub mod application_errors;
pub(crate) mod defects;
mod flags;
mod ids;
mod mention;
pub mod messages;
pub(crate) mod signs;
mod subject;
pub(crate) mod table;

pub use defects::{Defect, Event, Harm, Need, Release, State, format_release, release};
pub use flags::{RemovedFlag, boolean, first_series_with, nearest_flag};
pub use ids::{MessageId, msg, sign};
pub use mention::{
    ETCD_PORTS, after_host_name, clues_of_etcd, etcd_offsets, has_etcd_format, has_raft_wording,
    is_about_etcd, is_about_etcd_itself, mentions_etcd, names_etcd, server_ports, words_of_etcd,
};
pub use signs::{
    SignId,
    definition::Kind,
    index::TextId,
    normalize::{normalize_into, normalize_line},
    pattern::{Strength, Text},
};
pub use subject::{WriterKind, is_container_daemon, may_write_etcd_lines, runs_etcd};
pub use table::TableError;
