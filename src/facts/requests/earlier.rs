//! Answers that later ones replaced. All other facts describe the end of the evidence.

use crate::{
    bundle::Quote,
    facts::{Known, MemberIndex},
    parse::etcdctl::Status,
};

/// The answers of earlier moments, and the changes that they show.
#[derive(Clone, Debug, Default)]
pub struct EarlierAnswers {
    /// Answers of `endpoint status` that no longer hold.
    pub statuses: Vec<(MemberIndex, Known<Status>)>,
    /// Members that were in trouble and answer well at the end.
    pub comebacks: Vec<Comeback>,
    /// Members that have no leader at the end, each with an earlier answer that had one.
    pub with_leader: Vec<(MemberIndex, Quote)>,
    /// Whether a member failed after every sign of a working cluster, so that none of them holds.
    pub is_good_news_outdated: bool,
}

/// A bad answer of a member, and the good one that followed it.
#[derive(Clone, Debug)]
pub struct Comeback {
    /// The member.
    pub member: MemberIndex,
    /// Whether it answered that it had no leader. Otherwise the request failed.
    pub was_leaderless: bool,
    /// The bad answer.
    pub before: Quote,
    /// The good answer.
    pub after: Quote,
}
