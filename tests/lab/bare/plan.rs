//! The configuration of a lab cluster.

/// How settings are passed to etcd.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Settings {
    /// On the command line.
    Flags,
    /// In the environment, as by the `EnvironmentFile=` of Debian's unit.
    Environment,
}

/// The kind of disk that holds a member's data.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Disk {
    /// A healthy disk.
    Sound,
    /// An image in limited memory: writes fail once that memory is used up.
    Frail,
}

/// The configuration of a lab cluster.
#[derive(Clone, Copy)]
pub(crate) struct Plan {
    /// A folder of `target/lab/etcd`.
    pub(crate) version: &'static str,
    pub(crate) members: usize,
    pub(crate) settings: Settings,
    /// Whether clients and peers use mutual TLS.
    pub(crate) tls: bool,
    /// Whether peer URLs use host names instead of addresses.
    pub(crate) by_name: bool,
    /// Extra settings for each member, as flag name and value.
    pub(crate) more: &'static [(&'static str, &'static str)],
    /// Size of each member's disk.
    pub(crate) disk_mib: u64,
    pub(crate) disk: Disk,
}

impl Plan {
    /// Creates a plan for three members of this version, configured by flags, without TLS.
    pub(crate) const fn of(version: &'static str) -> Self {
        Self {
            version,
            members: 3,
            settings: Settings::Flags,
            tls: false,
            by_name: false,
            more: &[],
            disk_mib: 512,
            disk: Disk::Sound,
        }
    }

    /// Returns the path prefix of etcd's JSON gateway. 2.3 has none.
    pub(crate) fn gateway(self) -> Option<&'static str> {
        let minor = self.version.strip_prefix("3.").and_then(|rest| rest.split('.').next())?;
        Some(match minor {
            "0" | "1" | "2" => "/v3alpha",
            "3" => "/v3beta",
            _ => "/v3",
        })
    }

    /// Passes the settings as environment variables.
    pub(crate) const fn by_environment(self) -> Self {
        Self { settings: Settings::Environment, ..self }
    }

    /// Enables TLS.
    pub(crate) const fn tls(self) -> Self {
        Self { tls: true, ..self }
    }

    /// Sets extra settings for each member.
    pub(crate) const fn with(self, more: &'static [(&'static str, &'static str)]) -> Self {
        Self { more, ..self }
    }

    /// Sets the disk size.
    pub(crate) const fn disk_mib(self, disk_mib: u64) -> Self {
        Self { disk_mib, ..self }
    }
}
