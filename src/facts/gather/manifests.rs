//! Records the manifests of bundles and other tables of commands: what was run, and how it ended.

use std::collections::BTreeMap;

use super::FactsBuilder;
use crate::{
    bundle::{Row, RowState},
    facts::{Collection, NamedBackup, OptionSource, Scope, host::platform::HintSource},
    parse::{commands, manifest::ParsedManifest},
    text::Untrusted,
};

impl FactsBuilder {
    /// Records a bundle's manifest: the planned items and their outcomes.
    pub(super) fn enter_plan(&mut self, path: &str, planned: &ParsedManifest) {
        self.enter_table(path, &planned.commands);
        let manifest = &planned.manifest;
        let top = path.rsplit_once('/').map_or(String::new(), |(folder, _)| format!("{folder}/"));
        let of_host = manifest.rows.iter().filter(|row| row.kind == "host");
        self.known.extend(of_host.map(|row| format!("{top}{}", row.path)));
        let cited = planned.commands.first().map_or(path, |row| row.quote.citation().path());
        let cited_top = cited.trim_end_matches(|c: char| c != '/');
        let backups = manifest.rows.iter().filter_map(|row| NamedBackup::of(row, cited_top));
        self.facts.named_backups.extend(backups);
        let missing = manifest.rows.iter().filter(|row| row.is_missing()).filter_map(|row| {
            let path = row.path.splitn(3, '/').nth(2).unwrap_or(&row.path);
            Some((path.into(), row.state?, row.why.as_deref().map(Untrusted::from)))
        });
        let has_reason = |words: &str| {
            manifest.rows.iter().any(|row| row.why.as_ref().is_some_and(|why| why.contains(words)))
        };
        self.facts.collections.push(Collection {
            host: manifest.host.as_str().into(),
            missing: missing.collect(),
            finished: manifest.finished.is_some(),
            ended_by: manifest.ended_by,
            scope: Scope::of(manifest),
            log_files: log_files(&manifest.rows),
            has_no_journal: has_reason(NO_JOURNAL),
            // Inside a container, `systemctl` reports this even if the host has systemd; a journal
            // shows that it does.
            has_no_systemd: has_reason(NO_SYSTEMD) && with_journal(&manifest.rows).next().is_none(),
        });
    }

    pub(super) fn enter_table(&mut self, path: &str, rows: &[commands::Row]) {
        let top = path.rsplit_once('/').map_or("", |(folder, _)| folder);
        for row in rows {
            // A manifest names files in folders below its own.
            let (below, name) = row.file.raw().rsplit_once('/').unwrap_or(("", row.file.raw()));
            let folder = [top, below]
                .into_iter()
                .filter(|part| !part.is_empty())
                .collect::<Vec<_>>()
                .join("/");
            self.facts.connection.take_command(
                &row.command,
                if row.exit_code == Some(0) { OptionSource::Answered } else { OptionSource::Tried },
            );
            // The shell exits with 126 or 127 if the program is not executable or not found.
            if row.exit_code.is_some_and(|code| !matches!(code, 126 | 127)) {
                self.facts.connection.take_program(&row.command);
            }
            // A failed command is no evidence of the platform.
            if row.exit_code == Some(0) {
                self.signs.take(HintSource::Command, row.command.raw(), &row.quote);
            }
            let started = row.started.clone();
            if started.as_ref().is_some_and(|(at, _)| {
                self.facts.collected.as_ref().is_none_or(|(old, _)| {
                    old.order_within(at).is_some_and(std::cmp::Ordering::is_lt)
                })
            }) {
                self.facts.collected = started;
            }
            self.table.insert((folder, name.to_owned()), row.clone());
        }
    }
}

/// The message of `journalctl` on a host without a journal.
const NO_JOURNAL: &str = "No journal files were found";

/// The message of `systemctl` on a host with another init system.
const NO_SYSTEMD: &str = "not been booted with systemd";

/// The nodes whose journal had lines of etcd's unit, as paths in the bundle.
fn with_journal(rows: &[Row]) -> impl Iterator<Item = &str> {
    let kept = rows.iter().filter(|row| row.state == Some(RowState::Collected));
    kept.filter_map(|row| row.path.split_once("/journal/etcd").map(|(node, _)| node))
}

/// Maps bundle paths to the host files read as etcd's log, for nodes without etcd lines in the
/// journal.
fn log_files(rows: &[Row]) -> BTreeMap<String, Untrusted> {
    let is_alone = |row: &&Row| {
        row.path
            .split_once("/logs/etcd")
            .is_some_and(|(of, _)| with_journal(rows).all(|node| node != of))
    };
    let files = rows.iter().filter(is_alone);
    files.filter_map(|row| Some((row.path.clone(), row.reads.last()?.as_str().into()))).collect()
}
