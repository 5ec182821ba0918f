//! The words for a report on a past moment.

use super::{
    AnswerWords, ClientWords, ClusterWords, EpisodeWords, RecordedWords, TextWords, Words,
};

impl Words {
    /// Returns these words with each statement about the present replaced by its twin in `[past]`.
    pub(crate) fn in_past(&self) -> Self {
        let past = &self.past;
        Self {
            answer: AnswerWords {
                states: past.states,
                last: past.last,
                last_without_step: past.last,
                none_now: self.answer.none_seen,
                none_since_start: self.answer.none_seen,
                affected: past.affected,
                outage: past.outage,
                data_risk: past.data_risk,
                can_lose: past.can_lose,
                but_slow: past.but_slow,
                can_lose_none: past.can_lose_none,
                only_log: past.only_log,
                no_log: past.no_log,
                ..self.answer
            },
            text: TextWords {
                do_: past.do_,
                states: past.finding_states,
                members: past.members,
                ..self.text
            },
            episodes: EpisodeWords { states: past.episode_states, ..self.episodes },
            clients: ClientWords {
                active: past.clients,
                unknown: past.clients_unknown,
                not_served: self.clients.not_served_then,
                despite_health: self.clients.not_served_then,
                ..self.clients
            },
            cluster: ClusterWords {
                margin: past.healthy_voters,
                no_margin: past.healthy_voters,
                too_few: past.healthy_voters,
                lost: past.lost,
                lost_both_ways: past.lost_both_ways,
                clock: past.clock,
                ..self.cluster
            },
            recorded: RecordedWords { present: self.recorded.past, ..self.recorded },
            ..*self
        }
    }
}
