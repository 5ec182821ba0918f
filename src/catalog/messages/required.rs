//! The words without which a text cannot hold a known message.

use super::{Form, all, quoted::phrases, template::pieces};

/// Yields a pair of words for each way in which a text can hold a message: a distinctive one, and
/// the wording's first literal. A text has both even if it is cut off.
pub fn required_words() -> impl Iterator<Item = (&'static str, &'static str)> {
    let wordings = all().flat_map(|message| message.wordings).filter(|it| it.form == Form::Text);
    let of_wordings = wordings.map(|wording| {
        let literals = || pieces(wording.text).map(|(literal, _)| literal);
        let longest = literals().max_by_key(|literal| literal.len());
        let first = literals().find(|literal| !literal.is_empty());
        (longest.unwrap_or_default(), first.unwrap_or_default())
    });
    of_wordings.chain(phrases().map(|phrase| (phrase, "")))
}
