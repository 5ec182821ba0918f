//! Guesses the cause from the words and signs of a report, by logistic regression.

pub(super) mod features;
pub(crate) mod model;
pub(super) mod text;
