//! Removes the messages that nothing ties to etcd.

use std::collections::BTreeSet;

use super::{
    DiskErrors, LeftOut, ReadText,
    tie::{
        ends, is_error_of_other_part, is_shared, is_tied, is_worded_as_etcd, names_etcd, own_logs,
    },
    trouble::{Troubles, may_be_same_host, time_of},
};
use crate::{
    catalog::{
        MessageId, is_about_etcd, is_container_daemon, messages::Class, msg, normalize_line,
        runs_etcd,
    },
    facts::{address_of, host_of, is_local},
    parse::{
        etcdctl::Answer,
        extract::Extract,
        logbook::{Log, Mark, Sighting, Writer, is_etcd},
    },
    sort::StableSort,
    text::Untrusted,
};

/// systemd's messages about any unit. The unit is the sighting's peer.
const UNIT_MESSAGES: &[MessageId] = &[
    msg::SYSTEMD_MAIN_EXITED,
    msg::SYSTEMD_MAIN_KILLED,
    msg::SYSTEMD_MAIN_SIGKILL,
    msg::SYSTEMD_START_LIMIT,
    msg::SYSTEMD_OOM_KILLED,
];

/// The kernel's messages about one kill for lack of memory. They are kept or removed together,
/// because the process that asks for memory is not always the one that is killed.
pub(super) const OOM_MESSAGES: &[MessageId] =
    &[msg::KERNEL_OOM_INVOKED, msg::KERNEL_OOM_GROUP, msg::KERNEL_OOM_KILLED];

/// The kernel's messages about a failing disk.
const DISK_ERRORS: &[MessageId] = &[msg::KERNEL_IO_ERROR, msg::KERNEL_FS_ERROR];

/// The kernel's messages about full tables. New clients then fail, and etcd logs nothing of it.
const FULL_TABLES: &[MessageId] = &[msg::CONNTRACK_FULL, msg::NEIGHBOUR_TABLE_FULL];

/// Programs that report on the whole host. systemd and the kubelet report on one unit or pod.
const HOST_REPORTERS: &[&str] = &["kernel", "chrony", "ntpd"];

/// The writer's name for a log that has only errors of etcd's client library.
const CLIENT: &str = "client";

/// Whether etcd logs in this text that it serves clients.
pub(super) fn shows_serving(extract: &Extract) -> bool {
    let serves = |log: &Log| log.sightings().any(|seen| seen.message.class == Class::Serving);
    extract.logbook.logs().any(|(writer, log)| is_etcd(writer) && serves(log))
}

/// Removes systemd's messages about units that do not run etcd, and the errors of the programs that
/// share a unit with it.
pub(super) fn drop_other_units(extract: &mut Extract) {
    let is_of_other_unit = |seen: &Sighting| {
        UNIT_MESSAGES.contains(&seen.message.id)
            && !seen.peer.as_ref().map_or_else(|| names_etcd(seen), |unit| runs_etcd(unit.raw()))
    };
    extract.logbook.retain(|writer, log| {
        log.retain(|seen| !is_of_other_unit(seen) && !is_error_of_other_part(writer, seen));
        is_etcd(writer) || log.sightings().next().is_some()
    });
}

/// Removes from an excerpt the messages that any program can print, if another one is shown to have
/// printed them. Their signs go with them.
pub(super) fn drop_shared_wordings(text: &mut ReadText) {
    let own: BTreeSet<Writer> = own_logs(text).map(|(writer, _)| writer.clone()).collect();
    let is_of_stranger = text.has_stranger() && !text.mentions_etcd() && !text.has_prose();
    let counts = |seen: &Sighting| {
        !is_worded_as_etcd(seen) || !is_shared(seen) || seen.is_of_client() || names_etcd(seen)
    };
    let mut lines = Vec::new();
    text.extract.logbook.retain(|writer, log| {
        let is_other = !own.contains(writer) && (writer.process.is_some() || is_of_stranger);
        if !is_other || log.sightings().all(counts) {
            return true;
        }
        let marks =
            log.sightings().filter(|seen| !counts(seen)).flat_map(|it| [&it.first, &it.last]);
        lines.extend(marks.map(|mark| mark.quote.citation().position()).map(|at| at..=at));
        log.retain(counts);
        log.sightings().next().is_some()
    });
    lines.stable_sort_by_key(|range| *range.start());
    if let Some(signs) = &mut text.signs {
        signs.leave_out(&lines);
    }
}

/// Removes the messages of other programs that are not about etcd, and then their logs if nothing
/// is left. Records the removed errors of disks and connections in `left_out`.
pub(super) fn drop_other_programs(
    text: &mut ReadText,
    troubles: &Troubles,
    disks: &DataDisks,
    is_by_hand: bool,
    left_out: &mut LeftOut,
) {
    let own: BTreeSet<Writer> = own_logs(text).map(|(writer, _)| writer.clone()).collect();
    let (node, mentions_etcd) = (text.node.as_deref(), text.mentions_etcd());
    text.extract.logbook.retain(|writer, log| {
        let is_own = own.contains(writer);
        let host = writer.host.clone().or_else(|| node.map(Untrusted::from));
        let place = host.as_ref().map(Untrusted::raw);
        let is_oom = |seen: &Sighting| OOM_MESSAGES.contains(&seen.message.id);
        let is_oom_of_etcd = log.sightings().any(|seen| is_oom(seen) && names_etcd(seen));
        // A container runtime forwards etcd's lines, and marks its own with `level=`.
        let is_runtime = writer.process.as_ref().is_some_and(|it| is_container_daemon(it.raw()));
        let counts = |seen: &Sighting| {
            if is_worded_as_etcd(seen) {
                let is_of_runtime = is_runtime && ends(seen).all(|line| line.contains(" level="));
                return is_own && !is_of_runtime || is_tied(seen, mentions_etcd);
            }
            let drops_packets = seen.message.id == msg::CONNTRACK_FULL;
            let is_near = |mark| {
                time_of(mark).is_some_and(|time| {
                    troubles.is_near(place, time)
                        || drops_packets && troubles.is_near_cut(place, time)
                })
            };
            let is_support = HOST_REPORTERS.contains(&reporter(seen))
                && [&seen.first, &seen.last].into_iter().any(is_near);
            if FULL_TABLES.contains(&seen.message.id) && troubles.is_near_collection(&seen.last) {
                return true;
            }
            names_etcd(seen)
                || is_oom(seen) && is_oom_of_etcd
                || !is_oom(seen) && is_support
                // Every host has an `sda`, and a collector says which host a file is from.
|| (is_by_hand || place.is_some() || disks.has_no_hosts()) && disks.is_named(place, seen)
        };
        // WSL2 detaches a disk before it is unmounted, at every shutdown.
        let is_detached = log.has_message(msg::KERNEL_DISK_DETACHED);
        let errors = || {
            let is_error = |seen: &&Sighting| DISK_ERRORS.contains(&seen.message.id);
            log.sightings().filter(is_error).filter(|seen| !is_detached && !counts(seen))
        };
        if let Some(last) = Mark::latest(errors().map(|seen| &seen.last)) {
            let count = errors().map(|seen| seen.count).sum();
            let devices = errors().flat_map(|seen| seen.devices.iter().cloned()).collect();
            left_out.disk_errors.push(DiskErrors {
                host: host.clone(),
                count,
                devices,
                last: last.clone(),
            });
        }
        let failed = log.sightings_of(msg::GRPC_RECONNECT);
        let failed = failed.filter(|seen| is_of_other_server(seen) && !counts(seen));
        left_out.connection_errors.extend(failed.map(|seen| (seen.count, seen.last.clone())));
        log.retain(counts);
        if is_own {
            return true;
        }
        (log.unknown, log.unknown_count, log.unknown_end) = (Vec::new(), 0, None);
        let Some(first) = log.sightings().next() else { return false };
        // Without a name the log would pass for the member's, and extend the end of its log.
        if writer.process.is_none() && troubles.has_log {
            let name = if is_worded_as_etcd(first) { CLIENT } else { reporter(first) };
            writer.process = Some(name.into());
        }
        true
    });
}

/// Keeps the addresses in a client's log from becoming members. A client may reach etcd through a
/// proxy or a service, and gRPC words its errors alike for any server.
pub(super) fn drop_other_addresses(extract: &mut Extract, names: &BTreeSet<String>) {
    for passage in extract.passages.iter_mut().filter(|passage| passage.command.is_none()) {
        let is_warning = |answer: &Answer| matches!(answer, Answer::ClientWarning { .. });
        if !passage.answers.iter().all(|answer| is_warning(&answer.value)) {
            continue;
        }
        passage.answers.retain(|answer| {
            let line = normalize_line(answer.quote.excerpt().raw());
            is_about_etcd(&line) || line.contains("retry_interceptor")
        });
        let is_stranger = |url: &mut Untrusted| {
            let address = address_of(url.raw());
            !names.is_empty() && !is_local(address) && !names.contains(host_of(address))
        };
        for answer in &mut passage.answers {
            if let Answer::ClientWarning { endpoint, .. } = &mut answer.value {
                endpoint.take_if(is_stranger);
            }
        }
    }
}

/// The devices that may hold etcd's data according to `df`, each with its host.
pub(super) struct DataDisks(BTreeSet<(Option<String>, String)>);

impl DataDisks {
    pub(super) fn of(texts: &[ReadText]) -> Self {
        /// The data directories of packages and kubeadm, and of k3s and RKE2.
        const DATA_DIRS: [&str; 2] = ["/var/lib/etcd", "/var/lib/rancher"];
        let mut disks = BTreeSet::new();
        for text in texts {
            for passage in &text.extract.passages {
                let host = passage.host.as_ref().map(Untrusted::raw).or(text.node.as_deref());
                let rows = &passage.df.rows;
                let is_above = |mount: &str| DATA_DIRS.iter().any(|dir| dir.starts_with(mount));
                let closest = rows.iter().max_by_key(|row| {
                    let mount = row.mount.raw();
                    (mount.contains("etcd"), is_above(mount).then_some(mount.len()))
                });
                let device = closest.and_then(|row| row.device.raw().strip_prefix("/dev/"));
                disks.extend(device.map(|name| (host.map(str::to_owned), name.to_owned())));
            }
        }
        Self(disks)
    }

    fn has_no_hosts(&self) -> bool {
        self.0.iter().all(|(host, _)| host.is_none())
    }

    /// Whether the kernel names one of the devices of `host`, or the disk with that partition.
    fn is_named(&self, host: Option<&str>, seen: &Sighting) -> bool {
        let mut devices = self.0.iter().filter(|(own, _)| may_be_same_host(own.as_deref(), host));
        let is_device = |device: &str, word: &str| {
            let is_partition = |rest: &str| {
                let has_number = word.ends_with(|c: char| c.is_ascii_digit());
                let number = if has_number { rest.strip_prefix('p') } else { Some(rest) };
                number.is_some_and(|number| number.bytes().all(|byte| byte.is_ascii_digit()))
            };
            word == device || word.len() > 2 && device.strip_prefix(word).is_some_and(is_partition)
        };
        reporter(seen) == "kernel"
            && devices.any(|(_, device)| {
                seen.devices.iter().any(|(named, _)| is_device(device, named.raw()))
                    || ends(seen).any(|line| {
                        let mut words =
                            line.split(|c: char| !c.is_ascii_alphanumeric() && c != '-');
                        words.any(|word| is_device(device, word))
                    })
            })
    }
}

/// Whether gRPC reports on a connection that need not be one to etcd.
fn is_of_other_server(seen: &Sighting) -> bool {
    seen.message.id.as_str().starts_with("grpc-") && !names_etcd(seen)
}

/// Returns the program that prints a message which is not etcd's.
fn reporter(seen: &Sighting) -> &'static str {
    seen.message.wordings.first().map_or("", |wording| wording.since)
}
