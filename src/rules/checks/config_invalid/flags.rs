//! Identifies the flag that etcd rejected, and its replacement.

use crate::{
    catalog::{RemovedFlag, boolean, first_series_with},
    rules::checks::prelude::*,
    words::ITEM_SEPARATOR,
};

/// Text that precedes a rejected flag in the errors of Go's `flag`, `pflag` and etcd's own checks.
const BEFORE_FLAG: &[&str] = &[
    "flag provided but not defined: -",
    "flag needs an argument: -",
    " for flag -",
    "unknown flag: --",
    "\"--",
    " --",
    ": --",
];

/// Adds the rejected flag to each finding, with its replacement if a release removed it. Without
/// findings, reports a restore or backup that rejected its directory.
pub(super) fn refused_setting(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    if drafts.is_empty() {
        drafts.extend(restores::refused(facts, "taken", msg::RESTORE_DIR_TAKEN, &["data-dir \""]));
        let older = restores::refused(
            facts,
            "backup-taken",
            msg::BACKUP_DIR_TAKEN,
            &["failed creating backup snapshot dir"],
        );
        drafts.extend(older.map(|mut draft| {
            draft.value("backup-taken", "").harms(Harm::None);
            draft
        }));
    }
    for draft in drafts {
        if draft.lines().any(|line| line.contains("unexpected TLS cipher suite")) {
            draft.value("setting", "--cipher-suites");
            continue;
        }
        let file = draft.lines().find_map(missing_file);
        if let Some(file) = file.filter(|_| draft.has_variant("active")) {
            draft.reword("no-file").value("missing-file", file);
            continue;
        }
        // `'Restart=on-failure' is not a valid flag. See 'etcd --help'.`
        let other = draft.lines().find_map(|line| {
            Some(line.split_once("' is not a valid flag")?.0.rsplit_once('\'')?.1.to_owned())
        });
        if let Some(other) = other.filter(|other| !other.starts_with('-')) {
            draft.value("setting", other);
            continue;
        }
        let named = draft.lines().find_map(|line| {
            let (_, rest) = BEFORE_FLAG.iter().find_map(|before| line.split_once(before))?;
            let is_of_name = |c: &char| c.is_ascii_lowercase() || c.is_ascii_digit() || *c == '-';
            let flag: String =
                rest.trim_start_matches('-').chars().take_while(is_of_name).collect();
            (flag.len() > 1 && flag != "help").then(|| (RemovedFlag::find_in(&flag, line), flag))
        });
        let Some((gone, flag)) = named else { continue };
        let is_true = value_at_start(facts, draft.members.first().copied(), &flag);
        match gone.map(|gone| gone.replacement(&flag, is_true)) {
            Some(Some(instead)) => _ = draft.value("instead", instead),
            Some(None) => _ = draft.value("dropped", ""),
            None => {}
        }
        if let Some(gone) = gone {
            let others = refused_too(facts, draft.members.first().copied(), gone, &flag);
            draft.values.extend(
                (!others.is_empty()).then(|| ("also", others.join(&ITEM_SEPARATOR.to_string()))),
            );
        }
        // Other errors concern the value of a flag that etcd knows.
        let is_unknown = |line: &str| {
            ["provided but not defined", "unknown flag", "is not a valid flag"]
                .iter()
                .any(|s| line.contains(s))
        };
        if let Some(first) =
            first_series_with(&flag).filter(|_| gone.is_none() && draft.lines().any(is_unknown))
        {
            draft.value("known-since", first).reword_active("unknown");
        }
        draft.value(
            "setting",
            gone.map_or_else(|| format!("--{flag}"), |gone| gone.format_flag(&flag)),
        );
    }
}

/// Returns the path in `open /etc/etcd/server.crt: no such file or directory`.
fn missing_file(line: &str) -> Option<String> {
    let (_, path) = line.split_once(": no such file or directory")?.0.rsplit_once("open ")?;
    let is_plain = path.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c));
    (is_plain && !path.is_empty()).then(|| path.to_owned())
}

/// The value of a boolean flag at a member's last start. etcd's refusal names the flag without it.
fn value_at_start(facts: &Facts, at: Option<MemberIndex>, flag: &str) -> Option<bool> {
    let (_, value) = facts.flags_of(at)?.value.all.iter().rfind(|(name, _)| name.raw() == flag)?;
    boolean(value.as_ref().map(Untrusted::raw))
}

/// Returns the other removed flags from the member's last start. etcd reports only one per start.
fn refused_too(
    facts: &Facts,
    at: Option<MemberIndex>,
    gone: &RemovedFlag,
    flag: &str,
) -> Vec<String> {
    let Some(flags) = facts.flags_of(at) else { return Vec::new() };
    let others = flags.value.all.iter().filter(|(name, _)| name.raw() != flag).filter_map(
        |(name, value)| {
            let is_plain = name.raw().chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
            let value = value.as_ref().map(Untrusted::raw);
            let other = RemovedFlag::find(name.raw(), value)
                .filter(|other| is_plain && other.since <= gone.since)?;
            let old = other.format_flag(name.raw());
            Some(
                other
                    .replacement(name.raw(), boolean(value))
                    .map_or_else(|| old.clone(), |instead| format!("{old} → {instead}")),
            )
        },
    );
    others.collect::<std::collections::BTreeSet<_>>().into_iter().collect()
}
