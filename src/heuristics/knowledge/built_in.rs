//! The program's own tables as constants, which the build makes of `texts.tsv` and `classifier.tsv` (`build/texts.rs`). To read them at each start took
//! more than half of the instructions for a short log.

use std::borrow::Cow;

use crate::{
    catalog::signs::{
        index::FoundBy,
        pattern::{Degree, Limit, Piece, Text},
    },
    heuristics::classifier::model::{Feature, Likeness},
};

/// The table of signs, and behind it those of the rows' own texts.
pub(crate) const SIGNS: &str =
    concat!(include_str!("../../catalog/signs/signs.toml"), include_str!(concat!(env!("OUT_DIR"), "/signs.toml")));

pub(crate) static TEXTS: &[Text] = include!(concat!(env!("OUT_DIR"), "/texts.rs"));

pub(crate) const LIKENESS: Likeness = include!(concat!(env!("OUT_DIR"), "/likeness.rs"));
