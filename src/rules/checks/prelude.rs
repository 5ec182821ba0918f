//! Common imports for checks: facts, the log lines of rows, shared queries and the finding builder.

pub(in crate::rules) use crate::{
    bundle::Quote,
    catalog::{
        MessageId,
        messages::{Class, Reason},
        msg,
    },
    diagnosis::{Code, Counted, Evidence, Severity},
    facts::{
        Facts, Health, HealthAnswer, HostToolOutput, Known, LostLink, MemberIndex, MemberLog,
        SampledMetrics, Window,
    },
    parse::{
        logbook::{Mark, Sighting},
        metrics::{Exposition, Metric, Sample},
    },
    rules::{
        finding_builder::{
            FindingBuilder, Harm, OpenQuestion, RuleResult, add_for_remaining_members, are_several,
            line_of, list, member_evidence, moment, recovery_evidence,
        },
        named_lines,
        page::Values,
        queries::{
            log_lines::{Course, LINE, LINES, Line, Lines, recovery_variant},
            peer_complaints::{Complaint, Party},
            presence::{final_exit, is_alive, is_during_shutdown, was_ending},
            *,
        },
        row::lines,
    },
    state::age::{current_failures, is_collected_soon, is_fresh, is_long_over},
    state::claims::counts,
    state::impact::{impact_without, is_quorum_lost, quorum},
    state::present,
    state::witness::STARTS,
    text::{self, Untrusted},
};
