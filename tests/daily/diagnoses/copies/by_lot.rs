//! Whatever the revisions, the cluster IDs and the gaps in the evidence, no report and no `explain`
//! gives up the only newest copy without saying so first.

use std::cell::Cell;

use etcd_triage::{
    analyze::{self, Evidence},
    diagnosis::Code,
    rules::Rule,
    words::EN,
};
use proptest::{
    prelude::*,
    test_runner::{Config, RngSeed, TestRunner},
};

use super::{
    explain,
    made_up::{Log, Member, OLD_CLUSTER, Run, files},
};
use crate::analysis::read_files;

/// Parts of the commands that take a member's data out of use.
const GIVES_UP: [&str; 2] = ["member remove", "member.old-"];

/// A cluster in which one member alone has the newest data.
#[derive(Clone, Debug)]
struct Drawn {
    members: Vec<Member>,
    holder: usize,
    has_list: bool,
}

/// A member's process, its log, and whether its health, status and metrics are in the evidence.
type State = (Run, Log, [bool; 3]);

fn state() -> impl Strategy<Value = State> {
    let run =
        prop_oneof![4 => Just(Run::Serves), 1 => Just(Run::Stopped), 1 => Just(Run::Panicked)];
    let log =
        prop_oneof![2 => Just(Log::Missing), 1 => Just(Log::SinceBoot), 1 => Just(Log::Whole)];
    (run, log, prop::array::uniform3(prop::bool::weighted(0.75)))
}

/// The others began anew, with the old cluster ID or another one, and are empty or refilled to any
/// revision. Some may instead be stopped with older data.
fn cluster() -> impl Strategy<Value = Drawn> {
    let new_revision = prop_oneof![Just(1_u64), 2_u64..40, 40_u64..20_000];
    let members = prop_oneof![Just(3_usize), Just(5)]
        .prop_flat_map(|size| prop::collection::vec((state(), prop::bool::weighted(0.15)), size));
    let figures = (prop_oneof![3_u64..40, 40_u64..10_000], new_revision, 8_u64..500, 8_u64..500);
    let choices = (any::<prop::sample::Index>(), any::<[bool; 2]>(), prop::bool::weighted(0.85));
    (members, figures, choices).prop_map(
        |(states, figures, (holder, [same_id, joined], has_list))| {
            let (revision, new_revision, overhead, new_overhead) = figures;
            // Two histories of exactly the same length differ only in their hashes.
            let new_revision = new_revision + u64::from(new_revision == revision);
            let (index, holder) = (revision + overhead, holder.index(states.len()));
            // A member that follows the new leader has its raft index.
            let new_index =
                if joined { index.max(new_revision + 8) } else { new_revision + new_overhead };
            let member = |(at, ((run, log, answers), is_outdated)): (usize, (State, bool))| {
                let [has_health, has_status, has_metrics] = answers;
                let member = match (at == holder, is_outdated) {
                    (true, _) => Member {
                        run,
                        ..Member::old(revision, if joined { new_index } else { index })
                    },
                    (false, true) => {
                        Member { run: Run::Stopped, ..Member::old(revision - 1, index - 1) }
                    }
                    (false, false) => {
                        let cluster = if same_id { OLD_CLUSTER } else { OLD_CLUSTER + 1 };
                        Member { cluster, run, ..Member::new(new_revision, new_index) }
                    }
                };
                Member { log, has_health, has_status, has_metrics, ..member }
            };
            Drawn {
                members: states.into_iter().enumerate().map(member).collect(),
                holder,
                has_list,
            }
        },
    )
}

/// Returns the text before the first of the `commands`, if it has one.
fn before<'t>(text: &'t str, commands: &[&str]) -> Option<&'t str> {
    text.get(..commands.iter().filter_map(|command| text.find(command)).min()?)
}

/// Returns each text that could give up the holder's data, with the commands that would.
fn texts(evidence: &Evidence, holder: &str, other: &str) -> Vec<(String, Vec<String>)> {
    let destroying = || GIVES_UP.map(str::to_owned).to_vec();
    let procedures = [
        explain(evidence, "replace-member", Some(holder)),
        explain(evidence, "recover-from-member", Some(other)),
        explain(evidence, "restore-backup", None),
    ];
    let mut texts: Vec<_> = procedures.into_iter().flatten().map(|it| (it, destroying())).collect();
    let replacement = format!("explain replace-member --member {holder}");
    for finding in analyze::judge(evidence, &EN).findings {
        let is_about_holder = finding.members.iter().any(|member| member.raw() == holder);
        let commands =
            [vec![replacement.clone()], if is_about_holder { destroying() } else { vec![] }];
        let steps = finding.repair_steps().iter();
        let steps =
            steps.map(|it| format!("{}\n{}\n", it.step, it.command.as_deref().unwrap_or("")));
        texts.push((steps.collect(), commands.concat()));
        if finding.code != Code::VERSION_KNOWN_BUG
            && let Some(rule) = Rule::of(finding.code)
        {
            texts.push((analyze::manual(rule, evidence, &EN), commands.concat()));
        }
    }
    texts
}

#[test]
fn the_only_newest_copy_is_never_given_up_without_saying_so_first() {
    let (announced, refused) = (Cell::new(0), Cell::new(0));
    let mut config = Config { cases: 300, source_file: Some(file!()), ..Config::default() };
    if config.rng_seed == RngSeed::Random {
        config.rng_seed = RngSeed::Fixed(1);
    }
    let result = TestRunner::new(config).run(&cluster(), |drawn| {
        let evidence = read_files(&files(&drawn.members, drawn.has_list));
        let name = |at: usize| format!("db-{}", at % drawn.members.len() + 1);
        let holder = name(drawn.holder);
        for (text, commands) in texts(&evidence, &holder, &name(drawn.holder + 1)) {
            let commands: Vec<&str> = commands.iter().map(String::as_str).collect();
            if let Some(before) = before(&text, &commands) {
                prop_assert!(before.contains("gives up"), "{text}");
                announced.set(announced.get() + 1);
            }
            let is_refused =
                text.contains(&format!("Do not replace {holder}: it may have the only"));
            refused.set(refused.get() + usize::from(is_refused));
        }
        Ok(())
    });
    assert!(result.is_ok(), "{}", result.unwrap_err());
    assert!(announced.get() > 300 && refused.get() > 30, "{announced:?}, {refused:?}");
}
