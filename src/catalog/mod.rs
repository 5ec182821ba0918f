//! Tables about etcd and related programs: log messages, signs, published defects and removed flags.

pub(crate) mod defects;
mod flags;
mod ids;
pub mod messages;
pub(crate) mod signs;
mod subject;
pub(crate) mod table;

pub use defects::{Defect, Event, Harm, Need, Release, State, release, written};
pub use flags::{Gone, boolean, first_with};
pub use ids::{MessageId, msg, sign};
pub use signs::{
    SignAt,
    definition::Kind,
    index::TextAt,
    normalize::plain,
    pattern::{Degree, Text},
};
pub use subject::{HANDSHAKE, REJECTS, is_of_etcd};
pub use table::Mistake;
