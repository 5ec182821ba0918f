//! The passes that reach the verdict, in their order. `docs/architecture.md` has the same list.

/// Defines [`Pass`], so that its variants, their order and their names cannot drift apart.
macro_rules! passes {
    ($($(#[$reason:meta])+ $name:ident,)+) => {
        /// A step of the verdict.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Pass {
            $($(#[$reason])+ $name,)+
        }

        impl Pass {
            /// All passes, in the order in which they run.
            pub const ALL: &[Self] = &[$(Self::$name,)+];
        }
    };
}

passes! {
    /// Each rule gives findings or an open question, or rules its cause out.
    Rules,
    /// Measurements over time name the cause of stalls that look alike in a log.
    Recording,
    /// Faults that only an earlier collection shows are added as recovered.
    EarlierCollections,
    /// While a member has no leader, harmless warnings become notes.
    LeaderlessMember,
    /// Once the files of all members are judged, their advice replaces that from one member's log.
    AdviceOfFiles,
    /// While requests fail, findings that can wait become notes.
    FailingClients,
    /// The evidence of health is weighed.
    Health,
    /// A recorded pattern without a cause withholds the all-clear, and a gap withholds certainty.
    RecordedPatterns,
    /// Causes are ranked before their symptoms, which gives the first verdict.
    Ranking,
    /// Signs from before a recovery are forgotten.
    PastSigns,
    /// A cluster that serves at the end of its logs is likely healthy, unless somebody doubts it.
    Service,
    /// Signs decide where the rules name no cause, only a missing member, or health on little
    /// evidence.
    Signs,
    /// The classifier confirms, replaces or opens a verdict that is not proved.
    Classifier,
    /// A complaint that was rarely harmless withdraws a weak all-clear.
    Complaint,
    /// An unproved cause that a line refutes is withdrawn.
    RefutedGuess,
    /// Slow requests are no lead once their times have been judged.
    SlowRequests,
    /// A client that went on after its failures rules out a lost quorum.
    RecoveredClient,
    /// A serving cluster is likely healthy if the doubts left no lead.
    ServiceWithoutLeads,
    /// The list of what an all-clear did not see is dropped with the all-clear.
    WithdrawnAllClear,
    /// Faults of backups join now, so that they hide no fault of the cluster.
    BackupFaults,
    /// Unread files, or any effect on clients, make an all-clear uncertain.
    DoubtedHealth,
    /// The open questions and the leads are merged and ordered.
    Questions,
    /// An answer about etcd's own files is the verdict if nothing else is wrong or known.
    AnswerOfFiles,
    /// Risks join last, so that they hide no present fault and no question.
    Risks,
}
