//! Remembers the command and the endpoint behind each answer, which the answer alone does not tell.

use std::collections::BTreeMap;

use super::PassageContext;
use crate::{
    bundle::{Citation, Quote},
    parse::{etcdctl::Answer, extract::Passage},
    text::Untrusted,
};

/// The kind of request that a line answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Question {
    Health,
    /// One URL of a member in v2's `cluster-health`. The line about the member follows.
    HealthOfUrl,
    Status,
    /// Not a request to etcd.
    Other,
}

/// The origin of one answer.
#[derive(Clone, Copy)]
pub(super) struct Origin<'q> {
    /// The number of the command among all commands.
    pub(super) number: usize,
    pub(super) command: &'q PassageContext,
    pub(super) question: Question,
    pub(super) endpoint: Option<&'q Untrusted>,
}

/// The commands that have answers, and the lines of those answers.
#[derive(Default)]
pub(super) struct Questions {
    commands: Vec<PassageContext>,
    lines: BTreeMap<Citation, (usize, Question, Option<Untrusted>)>,
}

impl Questions {
    /// Records the answers of a passage.
    pub(super) fn note(&mut self, passage: &Passage, setting: &PassageContext) {
        if passage.answers.is_empty() && passage.http.is_empty() {
            return;
        }
        let number = self.commands.len();
        self.commands.push(setting.clone());
        let answers = passage.answers.iter().filter_map(|answer| {
            let (question, endpoint) = question_of(&answer.value)?;
            Some((&answer.quote, question, endpoint.cloned()))
        });
        let url = setting.command.as_ref().and_then(|typed| super::answers::url_in(typed.raw()));
        let bodies =
            passage.http.iter().map(|body| (&body.quote, Question::Health, url.map(Into::into)));
        for (quote, question, endpoint) in answers.chain(bodies) {
            self.lines.entry(quote.citation().clone()).or_insert((number, question, endpoint));
        }
    }

    /// Returns the origin of an answer.
    pub(super) fn origin(&self, answer: &Quote) -> Option<Origin<'_>> {
        let (number, question, endpoint) = self.lines.get(answer.citation())?;
        Some(Origin {
            number: *number,
            command: self.commands.get(*number)?,
            question: *question,
            endpoint: endpoint.as_ref(),
        })
    }
}

fn question_of(answer: &Answer) -> Option<(Question, Option<&Untrusted>)> {
    match answer {
        Answer::MemberHealth { endpoint, .. } => Some((Question::Health, endpoint.as_ref())),
        Answer::MemberCheckFailed { endpoint, .. } => Some((Question::HealthOfUrl, Some(endpoint))),
        Answer::EndpointHealth { endpoint, .. } => Some((Question::Health, Some(endpoint))),
        Answer::EndpointStatus(status) => Some((Question::Status, Some(&status.endpoint))),
        Answer::StatusFailed { endpoint, .. } => Some((Question::Status, Some(endpoint))),
        Answer::Member { .. } => Some((Question::Other, None)),
        _ => None,
    }
}
