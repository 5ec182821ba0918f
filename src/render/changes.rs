//! Words the changes since an earlier bundle for all formats.

use super::instant::in_sentence;
use crate::{
    diagnosis::{Changes, Diagnosis},
    words::{Values, Words, fill},
};

/// Returns the sentences that open a report: the answers about the fault and the data of an earlier
/// bundle, or the past moment that it describes.
pub(super) fn answers(diagnosis: &Diagnosis) -> Vec<String> {
    let both = diagnosis.changes.iter().flat_map(|it| [&it.fault.says, &it.data.says]);
    let moment = diagnosis.around.iter().map(|it| it.says.clone());
    both.map(|says| in_sentence(says)).chain(moment).collect()
}

/// Returns the title, which names the time of the earlier bundle.
pub(super) fn title(changes: &Changes, words: &Words) -> String {
    fill(words.changes.title, &Values::from([("since", in_sentence(&changes.since))]))
}

/// Returns one sentence for each change, and a last one about what could not be compared.
pub(super) fn sentences(changes: &Changes, words: &Words) -> Vec<String> {
    let mut all: Vec<String> = changes.changed.iter().map(|row| in_sentence(&row.says)).collect();
    let is_complete = changes.not_compared.is_empty();
    if all.is_empty() {
        let nothing = if is_complete { words.changes.nothing } else { words.changes.nothing_seen };
        all.push(nothing.to_owned());
    }
    if !is_complete {
        let topics = changes.not_compared.join(words.marks.clause);
        all.push(fill(words.changes.not_compared, &Values::from([("topics", topics)])));
    }
    all
}
