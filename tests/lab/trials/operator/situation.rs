//! The knowledge of a person on site. It answers the conditions of steps, and carries out steps in
//! words, but it never adds a step.

/// Things that the person knows, or sees at a glance when a step says where to look.
#[derive(Clone, Default)]
pub(in crate::trials) struct Situation {
    /// The hosts whose data is destroyed.
    pub(in crate::trials) lost: Vec<usize>,
    /// Whether intact data lies in another place than the one that etcd uses.
    pub(in crate::trials) is_displaced: bool,
    pub(in crate::trials) new_peer_url: Option<String>,
    /// The path of the backup on each host.
    pub(in crate::trials) backup: Option<&'static str>,
    pub(in crate::trials) quota_bytes: Option<u64>,
    pub(in crate::trials) corrections: Vec<Correction>,
    pub(in crate::trials) deeds: Vec<Deed>,
}

/// An edit for a step that names a setting, but does not print its new value. It is made only in the
/// file that the step opens.
#[derive(Clone)]
pub(in crate::trials) struct Correction {
    /// The step must have one of these words, in lower case.
    pub(in crate::trials) cues: Vec<String>,
    pub(in crate::trials) from: String,
    pub(in crate::trials) to: String,
}

/// The command for an instruction in words. It is run only on the hosts of its step.
#[derive(Clone)]
pub(in crate::trials) struct Deed {
    /// The instruction must have one of these words, in lower case.
    pub(in crate::trials) cues: Vec<String>,
    action: Action,
}

/// The way in which a deed is done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Action {
    Pasted(String),
    /// Each host's script is piped into bash, so that a later collection finds no trace of it.
    Piped {
        label: String,
        scripts: Vec<String>,
    },
}

fn owned(cues: &[impl AsRef<str>]) -> Vec<String> {
    cues.iter().map(|cue| cue.as_ref().to_lowercase()).collect()
}

impl Correction {
    pub(in crate::trials) fn new(cues: &[impl AsRef<str>], from: &str, to: &str) -> Self {
        Self { cues: owned(cues), from: from.to_owned(), to: to.to_owned() }
    }
}

impl Deed {
    /// Returns a deed whose command is pasted into the terminal.
    pub(in crate::trials) fn new(cues: &[impl AsRef<str>], command: &str) -> Self {
        Self { cues: owned(cues), action: Action::Pasted(command.to_owned()) }
    }

    /// Returns a deed with a script for each host, of which the transcript shows only `label`.
    pub(in crate::trials) fn piped(
        cues: &[impl AsRef<str>],
        label: &str,
        scripts: Vec<String>,
    ) -> Self {
        Self { cues: owned(cues), action: Action::Piped { label: label.to_owned(), scripts } }
    }
}

impl Situation {
    /// Whether a text points at something that the person can mend.
    pub(super) fn is_cued_by(&self, text: &str) -> bool {
        let text = text.to_lowercase();
        let mut cues = self.corrections.iter().flat_map(|it| &it.cues);
        !self.deeds_for(&text).is_empty() || cues.any(|cue| !cue.is_empty() && text.contains(cue))
    }

    /// Returns the commands for the instructions of a sentence, in the sentence's order.
    pub(super) fn deeds_for(&self, sentence: &str) -> Vec<Action> {
        // A cue such as `_proxy` begins with its own separator.
        let begins_a_word = |at: &usize| {
            let (before, cue) = sentence.split_at(*at);
            !before.ends_with(char::is_alphabetic) || !cue.starts_with(char::is_alphanumeric)
        };
        let first_cue = |deed: &Deed| {
            let places = deed.cues.iter().flat_map(|cue| sentence.match_indices(cue.as_str()));
            places.map(|(at, _)| at).filter(begins_a_word).min()
        };
        let found = self.deeds.iter().filter_map(|deed| Some((first_cue(deed)?, &deed.action)));
        let mut found: Vec<(usize, &Action)> = found.collect();
        found.sort_by_key(|(at, _)| *at);
        found.into_iter().map(|(_, action)| action.clone()).collect()
    }
}

#[test]
fn only_the_instructions_of_a_sentence_are_carried_out_and_in_its_order() {
    let pasted = |command: &str| Action::Pasted(command.to_owned());
    let deeds = vec![
        Deed::new(&["start etcd"], "start"),
        Deed::new(&["stop etcd"], "stop"),
        Deed::new(&["mount it"], "mount"),
        Deed::new(&["_proxy"], "unset"),
    ];
    let situation = Situation { deeds, ..Situation::default() };
    assert_eq!(situation.deeds_for("mount it and start etcd"), ["mount", "start"].map(pasted));
    assert_eq!(situation.deeds_for("stop etcd, unmount it, and restart etcd"), [pasted("stop")]);
    assert_eq!(situation.deeds_for("remove https_proxy"), [pasted("unset")]);
}
