//! Separates the present from the past. A later sign of health ends a fault that would have
//! prevented it, whichever program logged the fault.
//!
//! Lost data prevents no sign of health, so nothing here ends it. A fault that comes and goes must
//! stay away for longer than it did before.

mod absences;
mod calm;
mod maintenance;
mod repeats;
mod returns;

pub use self::{
    absences::{Absence, absent_together},
    calm::{is_overdue, speed_after, steady_leader_after},
    maintenance::{
        are_restarts_manual, follows_stop, is_exit_of_peer, is_of_absence, is_stopped_on_request,
        shutdown, was_stopped_after,
    },
    repeats::{has_ended_with_run, has_link_settled},
    returns::{
        awaits_first_probe, database_without_alarm, first_line_of_episode, has_client_been_served,
        has_published_after, is_of_replayed_member, link_after_refusals, successor_after,
        working_starts,
    },
};
