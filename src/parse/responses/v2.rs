//! Parses the answer to `/v2/stats/store`, which shows whether a member serves the v2 API.

use super::{Response, extract_of};
use crate::{
    bundle::Lines,
    parse::{
        etcdctl::Quoted,
        extract::{Extract, Passage},
    },
};

/// Reads the answer to its end. Status 404 is normal here, and no sign of a fault.
pub fn read_v2(lines: &mut Lines<'_>) -> Extract {
    let mut passage = Passage::default();
    while let Some(line) = lines.next_line() {
        let is_served = line.text().starts_with("{\"gets");
        if line.number() == 1 && (is_served || line.text().starts_with("404 ")) {
            passage
                .responses
                .push(Quoted { value: Response::ServesV2(is_served), quote: line.quote() });
        }
    }
    extract_of(passage, lines.number())
}
