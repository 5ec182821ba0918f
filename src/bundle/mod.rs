//! Reads and writes bundles: their entries, citations of their lines, and the limits that apply while reading.

mod archive;
mod decode;
mod digest;
mod entry;
mod limits;
mod manifest;
mod open;
mod parallel;
mod path;
mod seal;
mod source;
mod stream;
mod tally;
mod walk;

pub use decode::lines::{Block, Lines};
pub use digest::{Digest, Sum};
pub use limits::Limits;
pub use manifest::{Beside, Cost, EndedBy, FORMAT, MANIFEST, Manifest, ManifestError, Row, RowState, STDERR, Writer};
pub use open::{Input, OpenError};
pub use seal::{Form, Sealed, seal};
pub use source::{Citation, Held, Line, Quote, Source};
pub use stream::metered::Meter;
pub use walk::{Contents, Entry, Unread, Within};
