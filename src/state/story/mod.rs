//! The happenings of all members, hosts and clients, on one axis of time. Each event is listed
//! once, on the member to which it happened, however many logs report it.

mod account;
mod changes;
mod clients;
mod complaints;
mod gaps;
mod happening;
mod hosts;
mod importance;
mod leaders;
mod links;
mod measured;
mod roles;
mod runs;
mod sorting;
mod spans;
mod trace;
mod tracks;

pub use gaps::log_gaps;
pub use happening::{Detail, Happening, Who};
pub use tracks::{Batch, Track, Tracks};

use self::{account::Account, runs::Runs, sorting::sort_large};
use crate::{
    diagnosis::{History, StoryKind, axis::Window},
    facts::{Facts, clocks::Clocks},
};

/// Returns all happenings, by their beginning. `history` is that of the report.
pub fn happenings(facts: &Facts, clocks: &Clocks, history: Option<&History>) -> Vec<Happening> {
    happenings_in(Window::ALL, facts, clocks, history)
}

/// Returns the happenings that reach into a window. Only the lines in the window are counted, but
/// the loss of a peer or of the leader keeps its true beginning and end.
pub fn happenings_in(
    window: Window,
    facts: &Facts,
    clocks: &Clocks,
    history: Option<&History>,
) -> Vec<Happening> {
    let accounts = Account::all(facts, clocks);
    let runs: Vec<Runs> = accounts.iter().map(Runs::of).collect();
    let members: Vec<(Account<'_>, Runs)> = accounts.into_iter().zip(runs).collect();
    let mut all = leaders::happenings(&members, facts);
    all.extend(changes::happenings(&members, facts));
    all.extend(links::happenings(&members, &all, facts));
    for (account, runs) in members {
        all.extend(complaints::happenings(&account, &runs, window));
        all.extend(runs.happenings);
    }
    let errors = all.extract_if(.., |it| it.kind == StoryKind::ClientErrors).collect();
    all.extend(clients::happenings(errors, facts, clocks, window));
    all.extend(hosts::happenings(facts, clocks, history));
    if let Some(history) = history {
        all.extend(measured::happenings(facts, clocks, history, &all));
    }
    importance::weigh(&mut all);
    hosts::drop_daemons(&mut all, facts);
    all.retain(|it| window.overlaps(it.from, it.until));
    sort_large(&mut all, |a, b| (a.from, a.kind, &a.who).cmp(&(b.from, b.kind, &b.who)));
    all
}
