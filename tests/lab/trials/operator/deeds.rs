//! The work by hand that a step asks for in words.

use super::{
    Operator,
    situation::Action,
    step::{Step, leading_condition},
};
use crate::trials::{probe::now_ms, truth::Act};

/// The words that separate work by hand from the part that the step's command does afterwards.
const THEN: [&str; 4] = ["and start etcd", "then start etcd", "then enable it", "then check the"];

/// Returns the part of a sentence before it forbids something, or nothing if it advises against it.
fn without_bans(sentence: &str) -> &str {
    if sentence.contains(" not help") {
        return "";
    }
    let bans =
        ["do not ", "must not ", "never "].into_iter().flat_map(|it| sentence.match_indices(it));
    let first = bans.map(|(at, _)| at).filter(|at| !sentence[..*at].ends_with("you ")).min();
    first.map_or(sentence, |at| &sentence[..at])
}

impl Operator<'_> {
    /// Returns the deeds for the orders of a text in lower case.
    pub(super) fn deeds_in(&self, step: &Step, text: &str) -> Vec<Action> {
        // A cue shows that an unknown condition is about the faulty thing.
        let is_order = |sentence: &&str| {
            leading_condition(sentence).is_none_or(|clause| self.holds(step, clause) != Some(false))
        };
        let sentences = text.split(". ").map(without_bans);
        let cued = sentences.filter(|it| !self.situation.deeds_for(it).is_empty());
        cued.filter(is_order).flat_map(|sentence| self.situation.deeds_for(sentence)).collect()
    }

    /// Returns the deeds that precede a step's command: "Remove that source, and start etcd."
    pub(super) fn deeds_before(&self, step: &Step) -> Vec<Action> {
        let words = step.words.to_lowercase();
        let before = THEN.iter().find_map(|then| words.split_once(then));
        let before = before.filter(|_| !step.leaves_the_work() && !step.opens_editor());
        before.map_or_else(Vec::new, |(before, _)| self.deeds_in(step, before))
    }

    /// Returns the deeds that follow a step's command. If that does the work itself, or if the step
    /// asks for no change, only later sentences with a condition are further orders.
    pub(super) fn deeds_after(&self, step: &Step) -> Vec<Action> {
        let mut sentences = step.sentences();
        if !step.leaves_the_work() {
            sentences.remove(0);
            sentences.retain(|sentence| leading_condition(sentence).is_some());
        }
        self.deeds_in(step, &sentences.join(". "))
    }

    pub(super) fn perform(
        &mut self,
        step: &Step,
        deeds: &[Action],
        hosts: &[usize],
    ) -> Result<(), String> {
        for deed in deeds {
            match deed {
                Action::Pasted(command) => self.paste(step, command, hosts)?,
                Action::Piped { label, scripts } => {
                    hosts.iter().for_each(|host| self.pipe(step, *host, label, &scripts[*host]));
                }
            }
        }
        Ok(())
    }

    /// Runs a script once. It may fail: on a sound host, a person finds nothing to do and goes on.
    fn pipe(&mut self, step: &Step, host: usize, label: &str, script: &str) {
        if self.followed.insert(format!("{host} {script}")) {
            let from_ms = now_ms();
            let has_failed = !self.desk.pipe(host, label, script);
            let host = Some(self.desk.site.hosts[host].name.clone());
            let command = Some(label.to_owned());
            let act = Act { host, command, has_failed, ..self.act(step, from_ms) };
            self.account.acts.push(act);
        }
    }
}

#[test]
fn a_ban_is_no_order() {
    assert_eq!(without_bans("attach the disk: do not start etcd without it"), "attach the disk: ");
    assert_eq!(without_bans("do not stop etcd"), "");
    assert_eq!(without_bans("new certificates do not help"), "");
    assert_eq!(without_bans("delete what you do not need"), "delete what you do not need");
}
