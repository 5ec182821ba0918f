//! Detects the platform that etcd runs on, and each member's flags and data directory.

use crate::{
    bundle::Quote,
    catalog::{Release, msg, release},
    facts::{Facts, Known, MemberIndex},
    parse::{
        config::cmdline::{EtcdFlags, Origin},
        extract::Extract,
        host::listing::Listing,
        logbook::{Mark, Sighting, is_etcd},
    },
    platform::{PLAIN, Platform},
    text::Untrusted,
};

/// The source of a platform hint, most reliable first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::facts) enum HintSource {
    /// In a flag of etcd.
    Flag,
    /// In a command that was run or typed.
    Command,
    /// In the path of a file.
    Path,
    /// In a line of etcd's log.
    Log,
    /// In the path or a line of another program's log.
    OtherProgram,
}

/// Whether a message is one that etcd's clients log.
pub(in crate::facts) fn is_client_message(sighting: &Sighting) -> bool {
    ["client-", "grpc-"].iter().any(|prefix| sighting.message.id.as_str().starts_with(prefix))
}

/// Whether a text has etcd's own log, as opposed to the logs of its clients and neighbours.
pub fn has_etcd_log(extract: &Extract) -> bool {
    extract.logbook.logs().any(|(writer, log)| {
        is_etcd(writer) && (!log.ids.is_empty() || !log.sightings().all(is_client_message))
    })
}

/// Whether a text is only the log of other programs, without commands or their output.
pub fn is_log_of_other_program(extract: &Extract) -> bool {
    extract.passages.iter().all(|passage| passage.command.is_none())
        && extract.logbook.logs().any(|(_, log)| log.first.is_some())
        && !has_etcd_log(extract)
}

/// How unspecific a hint is. A plain service is the fallback, and other platforms reuse a package's
/// directories.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Doubt {
    None,
    Package,
    Plain,
}

/// The best platform hint so far.
#[derive(Default)]
pub(in crate::facts) struct BestHint(
    Option<((Doubt, HintSource, usize), &'static Platform, Quote)>,
);

impl BestHint {
    /// Checks `text` for a platform hint. `quote` is the line it comes from.
    pub(in crate::facts) fn take(&mut self, sign: HintSource, text: &str, quote: &Quote) {
        let Some(platform) = Platform::by_sign(text) else { return };
        if sign == HintSource::OtherProgram && platform.may_be_neighbour() {
            return;
        }
        let doubt = match platform {
            platform if platform.is_plain() => Doubt::Plain,
            platform if platform.is_package() || platform.is_any_pod() => Doubt::Package,
            _ => Doubt::None,
        };
        let order = (doubt, sign, platform.rank());
        if self.0.as_ref().is_none_or(|(known, ..)| order < *known) {
            self.0 = Some((order, platform, quote.clone()));
        }
    }

    pub(in crate::facts) fn close(self) -> Option<Known<&'static Platform>> {
        self.0.map(|(_, value, quote)| Known { value, quote })
    }
}

impl Facts {
    /// Whether etcd holds the data of Kubernetes.
    pub fn holds_kubernetes(&self) -> bool {
        let names_it = |text: &Untrusted| text.raw().contains("/registry/");
        let mut marks =
            self.logs.iter().flat_map(|log| log.log.sightings()).map(|sighting| &sighting.last);
        self.platform.as_ref().is_some_and(|known| known.value.is_kubernetes())
            || self.api_servers.iter().any(|server| server.verification.is_some())
            || self
                .platform
                .as_ref()
                .is_some_and(|known| known.quote.excerpt().raw().contains("/etc/kubernetes/"))
            || marks.any(|mark| names_it(mark.quote.excerpt()))
    }

    /// Changes the platform from a distribution package to a plain service if etcd has flags that
    /// the package's unit does not pass. With a custom unit, a variable in the package's
    /// environment file would be ignored or prevent the start.
    pub(in crate::facts) fn detect_custom_unit(&mut self) {
        const OF_UNIT: &[&str] = &["name", "data-dir", "listen-client-urls"];
        let is_own =
            |flags: &EtcdFlags| flags.all.iter().any(|(name, _)| !OF_UNIT.contains(&name.raw()));
        let is_left = self.flags.iter().any(|(_, flags)| is_own(&flags.value));
        if let Some(known) =
            self.platform.as_mut().filter(|known| known.value.is_package() && is_left)
        {
            known.value = &PLAIN;
        }
    }

    /// Changes the platform to unmanaged if every collection found a host without systemd, even if
    /// commands mention a unit.
    pub fn detect_missing_systemd(&mut self) {
        let is_refused = !self.collections.is_empty()
            && self.collections.iter().all(|collection| collection.has_no_systemd);
        let is_service = self
            .platform
            .as_ref()
            .is_none_or(|known| known.value.is_plain() || known.value.is_package());
        let shown = self.platform.as_ref().map(|known| &known.quote);
        let shown = shown.or_else(|| {
            self.members
                .iter()
                .find_map(|member| member.runs.as_ref().or(member.not_running.as_ref()))
        });
        let unmanaged =
            Platform::of_id("unmanaged").zip(shown.cloned()).filter(|_| is_refused && is_service);
        if let Some((value, quote)) = unmanaged {
            self.platform = Some(Known { value, quote });
        }
    }

    /// Whether etcd logged that it runs on macOS or Windows.
    pub fn is_outside_linux(&self) -> bool {
        self.platform.as_ref().is_some_and(|known| {
            let line = known.quote.excerpt().raw();
            known.value.is_unmanaged() && (line.contains("darwin") || line.contains("windows"))
        })
    }

    /// Whether all members are known to run etcd 2, where API 3 is not enabled.
    pub fn is_api_2(&self) -> bool {
        let mut versions =
            self.members.iter().filter_map(|member| member.version.as_ref()).peekable();
        let is_old =
            |version: &Untrusted| ["0.", "2."].iter().any(|major| version.raw().starts_with(major));
        match versions.peek() {
            // Builds between 2.3 and 3.0 still report 2.3, but the quota alarm only exists in API
            // 3.
            Some(_) => {
                versions.all(is_old) && self.sightings(msg::QUOTA_ALARM_RAISED).next().is_none()
            }
            None => {
                self.platform.as_ref().is_some_and(|known| known.value.id == "coreos-etcd2")
                    || self.are_logs_before_etcd_3()
            }
        }
    }

    /// Whether all dated logs end between etcd's first release (2013) and the year of 3.0 (2016).
    fn are_logs_before_etcd_3(&self) -> bool {
        let mut years =
            self.logs.iter().filter_map(|it| it.log.last.as_ref()?.when?.year()).peekable();
        // A clock can be years behind, and only etcd 3 logs JSON.
        let mut ends = self.logs.iter().filter_map(|it| it.log.last.as_ref());
        let has_json = ends.any(|last| last.quote.excerpt().raw().contains("\"level\":"));
        !has_json && years.peek().is_some() && years.all(|year| (2013..2016).contains(&year))
    }

    /// Whether a member's release has API 3 (since 2.3) and is older than `than`.
    pub fn has_older(&self, than: Release) -> bool {
        let mut versions =
            self.members.iter().filter_map(|member| release(member.version.as_ref()?.raw()));
        // A cluster version does not tell the patch release.
        let stored = self.stored_release().map(|[major, minor, _]| [major, minor, u8::MAX]);
        let stored = stored.filter(|_| self.members.iter().all(|member| member.version.is_none()));
        let is_older = |version| ([2, 3, 0]..than).contains(&version);
        versions.any(is_older) || stored.is_some_and(is_older)
    }

    /// Whether a member is older than `--cluster`, which etcdctl has from 3.3 on.
    pub fn is_before_cluster_flag(&self) -> bool {
        self.has_older([3, 3, 0])
    }

    /// Returns the command line of a member, or of an unidentified one. Prefers the running
    /// process, then the last logged start.
    pub fn flags_of(&self, at: Option<MemberIndex>) -> Option<&Known<EtcdFlags>> {
        let of_member =
            || self.flags.iter().rev().filter(|(of, _)| *of == at).map(|(_, known)| known);
        of_member().find(|known| known.value.origin != Origin::Log).or_else(|| of_member().next())
    }

    /// The value of a flag that a member was started with, also by a variable or a file.
    pub fn flag_of(&self, at: MemberIndex, name: &str) -> Option<&Untrusted> {
        match self.instance(at).map(|instance| &instance.running) {
            Some(running) if running.definitions(name).next().is_some() => running.value(name),
            _ => self.flags_of(Some(at))?.value.value(name),
        }
    }

    /// Like [`Self::flag_of`], but for a member that is down also from the files of its next start.
    pub fn flag_or_setting_of(&self, at: MemberIndex, name: &str) -> Option<&Untrusted> {
        let stopped = self.instance(at).filter(|_| !self.is_running(at));
        self.flag_of(at, name).or_else(|| stopped?.next_start.value(name))
    }

    /// The `--quota-backend-bytes` that a member was started with.
    pub fn quota_flag_of(&self, at: MemberIndex) -> Option<i64> {
        self.flag_of(at, "quota-backend-bytes")?.raw().parse().ok()
    }

    /// Returns the peer certificate or CA file from a member's log. The command line lacks them if
    /// they are set by environment variables.
    pub fn peer_file_of(&self, at: MemberIndex, flag: &str) -> Option<Untrusted> {
        let before = if flag == "peer-cert-file" { "cert = " } else { "trusted-ca = " };
        let (_, seen) = self
            .sightings(msg::IDENTITY_PEER_TLS)
            .filter(|(log, _)| log.member == Some(at))
            .last()?;
        let (_, path) = seen.last.quote.excerpt().raw().split_once(before)?;
        path.split([',', '"', ' ']).next().filter(|path| path.starts_with('/')).map(Untrusted::from)
    }

    /// Returns the only data directory that fatal errors name, in logs that name no member.
    pub fn data_dir_of_unnamed(&self) -> Option<Untrusted> {
        let logs = self.logs.iter().filter(|log| log.member.is_none());
        let fatal = logs.flat_map(|log| log.log.sightings()).filter(|seen| seen.message.fatal);
        let mut named = fatal.filter_map(|seen| data_dir_in(seen.last.quote.excerpt().raw()));
        let first = named.next()?;
        named.all(|other| other == first).then_some(first)
    }

    /// A member's data directory as etcd names it: by its flags, else by a listing of its folders
    /// or by the files that its log names. In a container, [`Self::host_data_dir_of`] can differ.
    pub fn data_dir_of(&self, at: MemberIndex) -> Option<Untrusted> {
        let listed = || {
            self.member(at)?.host.as_ref()?;
            let listed = self.listings_of(at).find_map(Listing::data_dir)?;
            let named = self.data_place(at).and_then(|place| place.named.as_ref());
            Some(named.map_or_else(|| listed.into(), |named| named.value.clone()))
        };
        let logged = || {
            let of_member = self.logs.iter().filter(|log| log.member == Some(at));
            let mut lines = of_member
                .flat_map(|log| log.log.sightings())
                .map(|sighting| sighting.last.quote.excerpt().raw());
            lines.find_map(data_dir_in)
        };
        self.flag_of(at, "data-dir").cloned().or_else(listed).or_else(logged)
    }

    /// The data directory with which a member was started before, if its newest start has another
    /// one.
    pub fn earlier_data_dir_of(&self, at: MemberIndex) -> Option<Untrusted> {
        let own = self
            .logs
            .iter()
            .filter(|log| log.member == Some(at))
            .flat_map(|log| log.log.sightings());
        own.filter(|s| matches!(s.message.id, msg::START_SERVER | msg::IDENTITY_DATA_DIR)).find_map(
            |start| {
                let data_dir_at =
                    |mark: &Mark| start_dir_in(mark.quote.excerpt().raw()).map(Untrusted::from);
                data_dir_at(&start.first)
                    .filter(|before| data_dir_at(&start.last).is_some_and(|now| now != *before))
            },
        )
    }
}

/// The data directory that a start names: `"data-dir":"/var/lib/etcd"`, `data dir = /var/lib/etcd`.
fn start_dir_in(line: &str) -> Option<&str> {
    let (_, behind) =
        line.split_once("\"data-dir\":\"").or_else(|| line.split_once("data dir = "))?;
    behind.split(['"', ' ']).next().filter(|path| path.starts_with('/'))
}

/// Extracts the data directory from a log line: `data dir = /var/lib/etcd`, or a file in it, as in
/// `open /var/lib/etcd/member/snap/db`.
fn data_dir_in(line: &str) -> Option<Untrusted> {
    // Few lines name it, and `contains` costs a fraction of `split_once`.
    if !line.contains("data dir ") && !line.contains("/member/") {
        return None;
    }
    let is_end = |c: char| c.is_whitespace() || "\"'`\\()[]{}<>=,;:".contains(c);
    let after_label = || {
        ["data dir = ", "under data dir "]
            .iter()
            .find_map(|words| line.split_once(words)?.1.split(is_end).next())
    };
    let of_file = || {
        let (before, _) =
            line.split_once("/member/wal").or_else(|| line.split_once("/member/snap"))?;
        before.rsplit(is_end).next()
    };
    after_label().or_else(of_file).filter(|path| path.starts_with('/')).map(Untrusted::from)
}

#[test]
fn the_data_directory_is_read_from_log_lines() {
    let named = |line| data_dir_in(line).map(|path| path.raw().to_owned());
    assert_eq!(named("embed: data dir = /srv/db.etcd").as_deref(), Some("/srv/db.etcd"));
    assert_eq!(
        named(r#"{"MESSAGE":"data dir = /srv/db.etcd","_PID":"1"}"#).as_deref(),
        Some("/srv/db.etcd")
    );
    assert_eq!(
        named("cannot commit tx (write /srv/db.etcd/member/snap/db: no space left)").as_deref(),
        Some("/srv/db.etcd")
    );
    assert_eq!(named("ls: member/wal is empty"), None);
}
