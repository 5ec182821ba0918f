//! Common imports for checks: facts, the log lines of rows, shared queries and the finding builder.

pub(in crate::rules) use crate::{
    bundle::Quote,
    catalog::{
        MessageId,
        messages::{Class, Reason},
        msg,
    },
    diagnosis::{Code, Evidence, Severity},
    facts::{Facts, Health, HealthAnswer, Known, LostLink, Measured, MemberAt, MemberLog, Shown, Window},
    parse::{
        logbook::{Mark, Sighting},
        metrics::{Exposition, Metric, Sample},
    },
    rules::{
        finding_builder::{Draft, Harm, Open, Ruling, add_untold, are_several, cure_lines, line_of, list, moment, told_of},
        named_lines,
        page::Values,
        queries::{
            leader_changes::STARTS,
            log_lines::{Course, LINE, LINES, Line, Lines, after},
            majority::{impact_without, quorum},
            peer_complaints::{Complaint, Party},
            presence::{is_alive, is_collected_soon, is_fresh, is_long_over, is_of_end, last_end, was_ending},
            *,
        },
        row::lines,
    },
    text::Untrusted,
};
