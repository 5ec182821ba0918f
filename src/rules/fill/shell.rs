//! The values of placeholders in commands, quoted for a shell.

use jiff::{SignedDuration, Timestamp};

use super::{MAX_NESTING_DEPTH, StepContext, placeholder};
use crate::{
    facts::{address_of, host_of},
    platform::{Kind, shell_quote},
    text::{Untrusted, is_masked},
    words::fill_command_with,
};

impl StepContext<'_> {
    /// Returns a placeholder's value for use in a shell command.
    pub(in crate::rules) fn in_shell(&self, name: &str, depth: u8) -> Option<String> {
        let found = self.for_chosen_pod(name, self.in_usual_shell(name, depth)?);
        let default_dir = match self.platform().id {
            "rke2" => "/var/lib/rancher/rke2",
            "k3s" => "/var/lib/rancher/k3s",
            _ => return Some(found),
        };
        Some(
            self.facts
                .data_root
                .as_ref()
                .map_or_else(|| found.clone(), |root| found.replace(default_dir, root.raw())),
        )
    }

    /// Like `in_shell`, but assumes the platform's default data root.
    fn in_usual_shell(&self, name: &str, depth: u8) -> Option<String> {
        let word = |text: &str| shell_quote(text).filter(|_| !is_masked(text));
        if let Some(typed) = self.typed_name(name) {
            return Some(typed);
        }
        if let Some(own) = self.platform().kind.placeholder_value(name) {
            return Some(own.to_owned());
        }
        if let Some(known) = self.unquoted_value(name).or_else(|| word(self.evidence(name)?.raw()))
        {
            return Some(known);
        }
        if self.is_missing(name, 0) {
            return None;
        }
        let commands = self.commands(name);
        if let Some(last) =
            commands.last().filter(|last| !last.is_empty() && depth < MAX_NESTING_DEPTH)
        {
            let whole = |command: &&'static str| {
                let is_whole = std::cell::Cell::new(true);
                let filled =
                    fill_command_with(command, &|name| self.in_shell(name, depth + 1), &|name| {
                        is_whole.set(false);
                        placeholder(name)
                    });
                let rest = LEFT_TO_THE_READER
                    .iter()
                    .fold(filled.clone(), |rest, open| rest.replace(open, ""));
                (is_whole.get() && !rest.contains('<')).then_some(filled)
            };
            let filled = commands.iter().find_map(whole);
            let filled = filled.unwrap_or_else(|| {
                fill_command_with(last, &|name| self.in_shell(name, depth + 1), &placeholder)
            });
            // With certificates etcdctl speaks TLS, whatever the other side does.
            let plain = filled
                .split_once(" --cacert=")
                .filter(|_| name == "etcdctl" && self.facts.lists_plain_http());
            return Some(plain.map_or_else(|| filled.clone(), |(plain, _)| plain.to_owned()));
        }
        self.values.get(name).and_then(|value| word(value))
    }

    /// Values that are put together from plain parts, and need no quotation marks.
    pub(super) fn unquoted_value(&self, name: &str) -> Option<String> {
        let around = |at: Timestamp, n: i64| at.checked_add(SignedDuration::from_mins(n)).ok();
        let end = self.last.and_then(|last| last.at);
        // The cause precedes the start of a fault. For a very long fault, the last part of the log
        // is enough.
        let is_near =
            |first: &Timestamp| end.is_some_and(|end| end.duration_since(*first) < MAX_LOG_WINDOW);
        let begin = self.first.and_then(|first| first.at).filter(is_near).or(end);
        let local = |at: Timestamp| at.strftime("%Y-%m-%d %H:%M:%S UTC").to_string();
        let utc = |at: Timestamp| at.strftime("%Y-%m-%dT%H:%M:%SZ").to_string();
        match name {
            "since" => around(begin?, -10).map(local),
            "until" => around(end?, 10).map(local),
            "since-utc" => around(begin?, -10).map(utc),
            "until-utc" => around(end?, 10).map(utc),
            // Without year and zone `--since` would guess: `Aug 28 09:36:01` to the ten minutes
            // `Aug 28 09:3`.
            "minutes" => ten_minutes(self.last.filter(|last| last.at.is_none())?.as_read.raw()),
            "endpoints" if self.values.contains_key("of-restore") => {
                self.all_endpoints(&self.left_out_of_restore()).map(|all| all.join(","))
            }
            "endpoints" => self.all_endpoints(&[]).map(|all| all.join(",")),
            "other-endpoints" => self.others().map(|all| all.join(",")),
            "healthy-endpoints" => self.values.get(name).cloned().or_else(|| {
                self.endpoints_to_query()
                    .filter(|_| !self.may_be_faulty_member())
                    .map(|all| all.join(","))
            }),
            "each" => self.all_endpoints(&[]).map(|all| all.join(" ")),
            "ips" => self.all_endpoints(&[]).map(|all| {
                all.iter().map(|url| host_of(address_of(url))).collect::<Vec<_>>().join(",")
            }),
            "older-version" => self.older_version(),
            "client-port" => Some(self.client_port()),
            "peer-port" => Some(self.peer_port()),
            "data-dir" => self.mounted(),
            // A file system named by the rule is backed by a `df` row. In a chroot, the flag's path
            // is on a different one.
            "mount" if self.values.contains_key(name) => shell_quote(self.values.get(name)?),
            "mount" if self.file_system().is_none() => {
                let path =
                    self.mounted().or_else(|| shell_quote(self.evidence("data-dir")?.raw()))?;
                Some(format!("$(df --output=target {path} | tail -n1)"))
            }
            "new-leader-id" => Some(format!("{:x}", self.facts.member(self.new_leader()?)?.id?)),
            "id" => Some(format!("{:x}", self.facts.id_among_others(self.subject()?)?)),
            "refused-cert" if self.values.contains_key("client") => {
                let of_api_server = self
                    .in_shell("api-server-cert", 0)
                    .filter(|_| self.values.contains_key("api-server"));
                Some(of_api_server.unwrap_or_else(|| placeholder("client-cert")))
            }
            "refused-cert" if self.values.contains_key("of-server") => {
                Some(self.in_shell("server-cert", 0).unwrap_or_else(|| placeholder("server-cert")))
            }
            "refusing-ca"
                if ["client", "of-server"].iter().any(|it| self.values.contains_key(it)) =>
            {
                Some(self.in_shell("ca", 0).unwrap_or_else(|| placeholder("ca")))
            }
            _ => self.repair_value(name),
        }
    }

    /// Whether a finding names no member, and the only one in the evidence may be the faulty one.
    /// Its address is then no way to ask the others.
    fn may_be_faulty_member(&self) -> bool {
        let is_unnamed = !self.variant.is_empty() && self.members.is_empty();
        is_unnamed && self.facts.members.len() == 1 && !self.facts.is_running(0)
    }

    /// Returns a shell expression for the host path of a container's data directory. The flag gives
    /// only the path inside the container.
    fn mounted(&self) -> Option<String> {
        let Kind::Container(program) = self.platform().kind else { return None };
        let is_plain = |path: &Untrusted| {
            path.raw().chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c))
        };
        let inner = self
            .evidence("inner-data-dir")
            .filter(is_plain)
            .filter(|_| self.commands("data-dir").is_empty())?;
        let source =
            format!("{{{{if eq .Destination \"{}\"}}}}{{{{.Source}}}}{{{{end}}}}", inner.raw());
        Some(format!(
            "$({program} inspect -f '{{{{range .Mounts}}}}{source}{{{{end}}}}' {})",
            self.in_shell("container", 0)?
        ))
    }
}

/// Placeholders that rule out no alternative of a command, because each of them needs the value.
const LEFT_TO_THE_READER: [&str; 2] = ["<NAMESPACE>", "<PRINTED_CLUSTER>"];

/// The longest fault whose log is read from its beginning.
const MAX_LOG_WINDOW: SignedDuration = SignedDuration::from_hours(6);

/// Months as journalctl prints them in English.
const MONTHS: [&str; 12] =
    ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/// Returns the journal line prefix for the ten minutes around a time without a zone: `Aug 08 09:3`
/// for `Aug  8 09:36:01`, `8月 08 09:36:01` or `2026-08-08 09:36:01`.
fn ten_minutes(as_read: &str) -> Option<String> {
    let words: Vec<&str> =
        as_read.split([' ', 'T', '月']).filter(|word| !word.is_empty()).collect();
    let (month, day, time) = match words.as_slice() {
        [month, day, time, ..] => (*month, *day, *time),
        [date, time] => {
            let (_, date) = date.split_once(['-', '/'])?;
            let (month, day) = date.split_once(['-', '/'])?;
            (month, day, *time)
        }
        _ => return None,
    };
    let by_number = || MONTHS.get(month.parse::<usize>().ok()?.checked_sub(1)?).copied();
    let month = MONTHS.iter().find(|known| **known == month).copied().or_else(by_number)?;
    let day: u8 = day.trim_end_matches('日').parse().ok()?;
    let ten = time.get(..4).filter(|ten| ten.bytes().all(|b| b.is_ascii_digit() || b == b':'))?;
    Some(format!("{month} {day:02} {ten}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_journal_is_searched_as_it_prints_times_in_english() {
        for as_read in [
            "Aug  8 09:36:01",
            "Aug 08 09:36:01.123",
            "8月 08 09:36:01",
            "2026-08-08 09:36:01",
            "2026/08/08 09:36:01",
        ] {
            assert_eq!(ten_minutes(as_read).as_deref(), Some("Aug 08 09:3"), "{as_read}");
        }
        for other in ["09:36:01", "", "yesterday at nine", "Aug 08 $(x)"] {
            assert_eq!(ten_minutes(other), None, "{other}");
        }
    }
}
