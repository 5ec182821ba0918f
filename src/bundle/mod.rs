//! Reads and writes bundles: their entries, citations of their lines, and the limits that apply
//! while reading.

mod archive;
mod decode;
mod digest;
mod entry;
mod etcd_file;
pub(crate) mod failed_checks;
mod limits;
mod manifest;
mod open;
mod parallel;
mod path;
mod reason;
mod scratch;
mod seal;
mod source;
mod stdin_copy;
mod stream;
mod tally;
mod walk;

pub use decode::lines::{Block, Lines};
pub use digest::{Checksum, Digest};
pub use etcd_file::Spool;
pub use limits::Limits;
pub use manifest::{
    Cost, DROPPED, EndedBy, FORMAT, MANIFEST, Manifest, ManifestError, Row, RowState, STDERR,
    SidecarFile, Writer,
};
pub use open::{Input, OpenError};
pub use reason::UnreadKind;
pub use scratch::NoRoom;
pub(crate) use scratch::Scratch;
pub use seal::{ArchiveFormat, FileToSeal, seal};
pub(crate) use source::buffer::LineBuffer;
pub use source::{Citation, Line, OwnedLine, Quote, Source};
pub use stdin_copy::StdinCopy;
pub use stream::metered::Meter;
pub use walk::{Contents, Entry, NestedArchive, Unread};
