//! Signs, which are known symptoms recognized by a text anywhere in a line, and the search for
//! these texts.

pub(crate) mod definition;
pub(crate) mod index;
pub(crate) mod normalize;
pub(crate) mod pattern;

/// The index of a sign in the table of signs.
pub type SignId = u16;
