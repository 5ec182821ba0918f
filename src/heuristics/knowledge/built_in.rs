//! The built-in tables as constants, generated from `texts.tsv` and `classifier.tsv` by
//! `build/texts.rs`. Parsing them at startup would take more than half of the instructions for a
//! short log.

use std::borrow::Cow;

use crate::{
    catalog::signs::{
        index::FoundBy,
        pattern::{Limit, Piece, Strength, Text},
    },
    heuristics::classifier::model::{Classifier, Feature},
};

/// The sign definitions, followed by the generated ones for patterns that belong to a single rule.
pub(crate) const SIGNS: &str = concat!(
    include_str!("../../catalog/signs/signs.toml"),
    include_str!(concat!(env!("OUT_DIR"), "/signs.toml"))
);

pub(crate) static TEXTS: &[Text] = include!(concat!(env!("OUT_DIR"), "/texts.rs"));

pub(crate) const CLASSIFIER: Classifier = include!(concat!(env!("OUT_DIR"), "/likeness.rs"));
