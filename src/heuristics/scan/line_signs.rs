//! Finds the signs in a single line, whatever stands before or after it.

use super::{
    kubernetes::{is_of_other_part, messages_of_objects},
    subject::{
        fits_etcd, is_command_or_key, is_etcd_fatal_record, is_localhost_misresolved,
        is_of_virtual_files, is_own_vote, is_set_to_false,
    },
};
use crate::{
    catalog::{SignId, Strength, Text, TextId, is_about_etcd, sign},
    haystack::Haystack,
    heuristics::{Knowledge, Manner, sentences},
    line::{
        kind::{is_counter, is_log_record, is_prose},
        level::{has_error_level, has_info_level},
        metric::is_metric,
    },
};

/// Whether a line ends inside a quoted string, as when it was copied from a narrow screen.
pub(super) fn ends_inside_quotes(line: &str) -> bool {
    memchr::memchr_iter(b'"', line.as_bytes()).count() % 2 == 1
}

/// The signs in one line, with their strengths and the patterns that matched.
#[derive(Clone, Debug, Default)]
pub(crate) struct LineSigns {
    pub(super) signs: Vec<(SignId, Strength, Option<TextId>)>,
    /// All patterns in a line of program output, including those superseded by longer ones.
    pub(super) all_matches: Vec<TextId>,
    pub(super) is_program_output: bool,
    pub(super) is_metric: bool,
    /// Whether the line does not mention etcd.
    pub(super) is_from_other_program: bool,
    /// Whether the line has a disk's error for a file that is on no disk, or lists objects.
    pub(super) has_misleading_words: bool,
}

impl LineSigns {
    /// Whether the classifier may take the line's words for what they usually mean.
    pub(super) fn is_for_classifier(&self) -> bool {
        !self.is_metric && !self.has_misleading_words
    }
}

/// Finds the signs of the knowledge tables in normalized lines.
pub(super) struct SignFinder<'k> {
    pub(super) knowledge: &'k Knowledge,
}

impl SignFinder<'_> {
    /// Returns the signs in a line, and whether a line that differs only in digits could have other
    /// signs.
    pub(super) fn find(&self, line: Haystack<'_>) -> (LineSigns, bool) {
        if is_metric(&line) || is_counter(line) {
            return (LineSigns { is_metric: true, ..LineSigns::default() }, false);
        }
        let Some(messages) = messages_of_objects(&line) else {
            return self.find_in(line, is_log_record(&line));
        };
        let (signs, _) = self.find_in(messages.as_str().into(), true);
        (LineSigns { has_misleading_words: true, ..signs }, true)
    }

    fn find_in(&self, line: Haystack<'_>, is_programs: bool) -> (LineSigns, bool) {
        let (found, mut varies) = self.knowledge.find(line);
        let is_asserted = |at: &TextId| {
            let text = self.knowledge.text(*at).filter(|text| !is_set_to_false(line, text.key()));
            text.is_some_and(|text| {
                is_programs && text.sign != sign::ALL_HEALTHY
                    || self.is_stated(text.key(), text.degree, &line)
            })
        };
        let mut found: Vec<TextId> =
            found.into_iter().filter(|at| !is_command_or_key(line) && is_asserted(at)).collect();
        if ends_inside_quotes(&line) {
            found.extend(self.knowledge.truncated_matches(&line));
        }
        let is_any = !found.is_empty();
        let within = if is_programs { found.clone() } else { Vec::new() };
        let is_generic_error = |at: &TextId| {
            self.knowledge
                .text(*at)
                .and_then(|text| self.knowledge.kind(text.sign))
                .is_some_and(|kind| kind.is_generic_error)
        };
        let is_named = is_about_etcd(line) || is_etcd_fatal_record(line) && fits_etcd(line);
        let is_beside = is_named && is_programs && self.is_beside_etcd(line, &found);
        let of_etcd = is_named && !is_beside;
        varies |= !of_etcd && found.iter().any(is_generic_error);
        // An informational line is not a problem, even if it contains the words of one.
        let is_others = !of_etcd
            && found.iter().any(is_generic_error)
            && (!fits_etcd(line) || is_programs && has_info_level(line) && !has_error_level(line));
        let found = self.resolve_overlaps(
            found.into_iter().filter(|at| !(is_others && is_generic_error(at))).collect(),
        );
        let degree = |at: &TextId, degree: Strength| {
            if is_programs && !of_etcd && is_generic_error(at) {
                degree.max(Strength::Suggests)
            } else {
                degree
            }
        };
        let text = |at: TextId| {
            self.knowledge.text(at).map(|text| (text.sign, degree(&at, text.degree), Some(at)))
        };
        let mut signs: Vec<_> = found.into_iter().filter_map(text).collect();
        let is_of_disk = |id: SignId| [sign::DISK_ERROR, sign::SPACE_GONE].contains(&id);
        let is_of_no_disk = signs.iter().any(|it| is_of_disk(it.0)) && is_of_virtual_files(&line);
        signs.retain(|it| !(is_of_no_disk && is_of_disk(it.0)));
        if is_localhost_misresolved(line) {
            signs.push((sign::NAME_MISLEADS, Strength::Proves, None));
        }
        // Sentence analysis is slow, so it only runs on prose.
        let user_reports_problem = || {
            if !self.knowledge.speech().complaint_words.iter().any(|word| line.contains(word)) {
                return false;
            }
            let sentence = self.knowledge.speech().sentence(&line);
            sentence.complains()
                && !sentence.asks()
                && !sentence.asks_who()
                && !sentence.has(Manner::Noisy)
        };
        let complains =
            || if is_programs { is_named && has_error_level(line) } else { user_reports_problem() };
        if !is_any && complains() {
            // No text of the table matches this complaint.
            signs.push((sign::UNREAD, Strength::Harmless, None));
            let is_printed = is_programs || has_error_level(line) || !is_prose(&line);
            if is_printed {
                signs.push((sign::UNREAD_PRINT, Strength::Harmless, None));
            }
        }
        // An unknown program's error, with or without a known wrapper, is still analyzed as a
        // sentence.
        let is_unexplained = signs.iter().all(|(.., text)| text.is_none())
            || signs.iter().all(|(_, degree, _)| *degree == Strength::Weak);
        let may_be_of_etcd = is_programs && !is_beside && !signs.is_empty();
        if may_be_of_etcd && is_unexplained && has_error_level(line) {
            let speech = self.knowledge.speech();
            let sentence_signs =
                sentences(&line).flat_map(|words| speech.signs(&speech.sentence(words)));
            signs.extend(sentence_signs.map(|(sign, degree)| (sign, degree, None)));
        }
        if signs.is_empty() && !is_any && is_programs && has_info_level(line) {
            signs.push((sign::ROUTINE, Strength::Harmless, None));
        }
        if let Some(is_own) = is_own_vote(line) {
            signs.push((
                if is_own { sign::OWN_VOTE } else { sign::OTHERS_VOTE },
                Strength::Harmless,
                None,
            ));
            varies = true;
        }
        (
            LineSigns {
                signs,
                all_matches: within,
                is_program_output: is_programs,
                is_metric: false,
                has_misleading_words: is_of_no_disk,
                is_from_other_program: !of_etcd,
            },
            varies,
        )
    }

    /// Whether a record with these patterns has only the name of its program in common with etcd.
    fn is_beside_etcd(&self, line: Haystack<'_>, found: &[TextId]) -> bool {
        let mut texts = found.iter().filter_map(|at| self.knowledge.text(*at));
        is_of_other_part(line) && !texts.any(|text| text.is_of_embedder)
    }

    /// Drops matches superseded by a longer pattern that contains them, or by a longer harmless
    /// pattern.
    fn resolve_overlaps(&self, found: Vec<TextId>) -> Vec<TextId> {
        if found.is_empty() {
            return found;
        }
        let text = |at: &TextId| self.knowledge.text(*at);
        let texts: Vec<_> = found.iter().filter_map(text).collect();
        let excused = texts
            .iter()
            .filter(|text| self.knowledge.kind(text.sign).is_some_and(|kind| !kind.why.is_empty()));
        let excused = excused.map(|text| text.size).max().unwrap_or(0);
        let is_whole =
            |text: &Text| self.knowledge.kind(text.sign).is_some_and(|kind| kind.is_whole);
        if texts.iter().any(|text| is_whole(text)) {
            return found.into_iter().filter(|at| text(at).is_some_and(is_whole)).collect();
        }
        let is_within = |key: &str, sign: SignId| {
            texts.iter().any(|other| {
                other.key() != key
                    && other.key().contains(key)
                    && other.sign != sign
                    && self.knowledge.defect_of(other.sign).is_none()
            })
        };
        // A line such as "repaired WAL" quotes the error but reports that it has ended.
        let is_ended = |sign: SignId| {
            self.knowledge
                .kind(sign)
                .is_some_and(|kind| texts.iter().any(|other| kind.over_by.contains(&other.sign)))
        };
        let stays = |at: &TextId| {
            text(at).is_some_and(|text| {
                if self.knowledge.defect_of(text.sign).is_some() {
                    return true;
                }
                let is_proof =
                    || text.degree == Strength::Proves && crate::rules::is_proof(text.sign);
                let is_good = self.knowledge.kind(text.sign).is_some_and(|kind| kind.is_good);
                !is_within(text.key(), text.sign)
                    && !is_ended(text.sign)
                    && (text.size >= excused || is_good || is_proof())
            })
        };
        found.iter().copied().filter(stays).collect()
    }

    /// Whether `line` states `key` as a fact: not negated, asked, hypothetical or quoted from
    /// documentation.
    fn is_stated(&self, key: &str, degree: Strength, line: &str) -> bool {
        const NEAR: usize = 24;
        let mut is_there = false;
        for words in sentences(line) {
            let Some(first) = words.find(key) else { continue };
            is_there = true;
            let sentence = self.knowledge.speech().sentence(words);
            let places = words.match_indices(key).map(|(at, _)| at).chain([first]);
            let is_hoped = |at: usize| {
                degree == Strength::Harmless && sentence.has_before(Manner::Supposed, at)
            };
            let is_fact = |at: usize| {
                !sentence.denies(at, NEAR) && !sentence.rules_out(at + key.len()) && !is_hoped(at)
            };
            if !sentence.asks()
                && !sentence.denies_all()
                && !sentence.is_secondhand()
                && !sentence.has(Manner::Would)
                && places.into_iter().any(is_fact)
            {
                return true;
            }
        }
        // The pattern spans sentences, or its digits differ from this line's.
        !is_there
    }
}
