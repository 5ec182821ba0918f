//! Identifies the flag that etcd rejected, and its replacement.

use crate::{
    catalog::{RemovedFlag, boolean, first_series_with, nearest_flag},
    facts::instance::Unused,
    platform::flag_of_variable,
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
            if draft.lines().any(|line| line.contains("open sink ")) {
                draft.value("of-log", "");
            }
            continue;
        }
        if name_variable_or_key(facts, draft) {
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
            let is_of_name = |c: &char| c.is_ascii_alphanumeric() || "-_".contains(*c);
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
        if gone.is_none() && draft.lines().any(is_unknown) {
            draft.values.extend(nearest_flag(&flag).map(|near| ("nearest", format!("--{near}"))));
        }
        draft.value(
            "setting",
            gone.map_or_else(|| format!("--{flag}"), |gone| gone.format_flag(&flag)),
        );
    }
}

/// Names the variable, or the key of the configuration file, at which etcd gave up. Returns whether
/// there is one.
fn name_variable_or_key(facts: &Facts, draft: &mut FindingBuilder) -> bool {
    let name_behind = |words: &str, start: &str| {
        draft.lines().find_map(|line| {
            let (_, rest) = line.split_once(words)?.1.split_once(start)?;
            let is_of_name = |c: &char| c.is_ascii_alphanumeric() || "-_.".contains(*c);
            let path: String = rest.chars().take_while(is_of_name).collect();
            path.rsplit('.').find(|name| !name.is_empty()).map(str::to_owned)
        })
    };
    let doubled = name_behind("conflicting environment variable", "ETCD_");
    let variable = name_behind("invalid value ", " for ETCD_").map(|name| format!("ETCD_{name}"));
    let key = name_behind("cannot unmarshal ", " configYAML.").map(|name| format!("--{name}"));
    if let Some(variable) = doubled.map(|name| format!("ETCD_{name}"))
        && let Some(flag) = flag_of_variable(&variable)
    {
        if let [at] = *draft.members
            && is_variable_needless(facts, at, &flag) == Some(true)
        {
            draft.value("needless-variable", "");
        }
        draft.value("variable", variable).value("setting", format!("--{flag}"));
        draft.reword_active("twice");
        return true;
    }
    let Some(setting) = variable.or(key) else { return false };
    draft.value("setting", setting);
    true
}

/// Whether the flag can stay without its variable. Between two names, paths or addresses, only a
/// person can choose.
fn is_variable_needless(facts: &Facts, at: MemberIndex, flag: &str) -> Option<bool> {
    let settings = &facts.instance(at)?.next_start;
    let value = settings.get(flag).filter(|it| it.flag_place.is_none())?.value.as_ref()?;
    let mut shadowed = settings.unused.iter().filter(|(why, _)| *why == Unused::ShadowedByFlag);
    let (_, variable) = shadowed.find(|(_, setting)| setting.flag.raw() == flag)?;
    // The flag may take its value from the variable: `--name=a-${ETCD_NAME}`.
    let is_literal = !settings.get(flag)?.quote.excerpt().raw().contains('$');
    Some(is_literal && (variable.value.as_ref() == Some(value) || text::is_number(value.raw())))
}

/// Returns the path in `open /etc/etcd/server.crt: no such file or directory`.
fn missing_file(line: &str) -> Option<String> {
    let absent = || line.split_once(": no such file or directory")?.0.rsplit_once("open ");
    // Docker creates a folder where the source of a mounted file is missing.
    let replaced = || line.split_once(": is a directory")?.0.rsplit_once("read ");
    let (_, path) = absent().or_else(replaced)?;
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
