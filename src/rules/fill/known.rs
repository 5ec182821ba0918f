//! Looks up the named values of steps in the evidence, such as paths, names and sizes.

use super::StepContext;
use crate::{
    catalog::msg,
    facts::{Member, MemberIndex, address_of, host_of, is_local},
    parse::metrics::Metric,
    platform::Kind,
    rules::queries::clients::in_cluster,
    text::Untrusted,
};

impl StepContext<'_> {
    /// Returns a named value for the first member to act on or, failing that, the value that all
    /// members share.
    pub(super) fn evidence(&self, name: &str) -> Option<Untrusted> {
        let facts = self.facts;
        let flag =
            |flag: &'static str| self.common(&|at| facts.flag_or_setting_of(at, flag).cloned());
        let logged = |flag: &'static str| self.common(&|at| facts.peer_file_of(at, flag));
        let [ca, cert, key] = facts.connection.files();
        let endpoint = |at: MemberIndex| self.endpoint(at).map(Untrusted::from);
        match name {
            "data-dir" => self.host_data_dir(),
            "inner-data-dir" => self.shared_data_dir(&|at| facts.data_dir_of(at)),
            // A WAL directory outside `member/` stays behind when `member/` is renamed.
            "wal-dir" => {
                let path = flag("wal-dir").or_else(|| self.stray_wal())?;
                let data = self.common(&|at| facts.data_dir_of(at))?;
                Some(path).filter(|path| {
                    !path
                        .raw()
                        .starts_with(&format!("{}/member/", data.raw().trim_end_matches('/')))
                })
            }
            // k3s and RKE2 keep more than etcd's own directory here.
            "db-dir" => {
                let path = self.common(&|at| facts.host_data_dir_of(at))?;
                path.raw().strip_suffix("/db/etcd").map(|server| format!("{server}/db").into())
            }
            "other-data-dir" => facts.host_data_dir_of(self.healthy().next()?),
            "program" => facts.refused_program.clone(),
            "config-file" => flag("config-file"),
            "log-file" => {
                let is_file =
                    |output: &&str| output.starts_with('/') && !output.starts_with("/dev/");
                let configured_file = |at| {
                    facts
                        .flag_of(at, "log-outputs")?
                        .raw()
                        .split(',')
                        .find(is_file)
                        .map(Untrusted::from)
                };
                let read_from = |at: MemberIndex| {
                    let own = facts
                        .logs
                        .iter()
                        .filter(|log| log.member == Some(at))
                        .filter_map(|log| log.log.last.as_ref());
                    let mut paths = own.map(|mark| mark.quote.citation().path());
                    let files =
                        || facts.collections.iter().flat_map(|collection| &collection.log_files);
                    paths
                        .find_map(|path| files().find(|(file, _)| path.ends_with(file.as_str())))
                        .map(|(_, read)| read.clone())
                };
                // A file named after one member does not apply to another.
                let is_shared = |at: &MemberIndex, file: &Untrusted| {
                    self.chosen().is_none_or(|own| own == *at)
                        || facts.member(*at).is_none_or(|member| !is_named_after(file, member))
                };
                let shared = |of: &dyn Fn(MemberIndex) -> Option<Untrusted>| {
                    self.common(&|at| of(at).filter(|file| is_shared(&at, file)))
                };
                shared(&configured_file).or_else(|| shared(&read_from))
            }
            "mount" | "device" => {
                let row = self.file_system()?;
                // `overlay` and `tmpfs` are no devices.
                let device =
                    || Some(row.device.clone()).filter(|device| device.raw().starts_with('/'));
                if name == "mount" { Some(row.mount.clone()) } else { device() }
            }
            "ca" => ca.map(Untrusted::from).or_else(|| flag("trusted-ca-file")),
            "cert" => cert.map(Untrusted::from).or_else(|| flag("cert-file")),
            "key" => key.map(Untrusted::from).or_else(|| flag("key-file")),
            "peer-cert" => flag("peer-cert-file").or_else(|| logged("peer-cert-file")),
            "server-cert" => flag("cert-file"),
            "server-key" => flag("key-file"),
            "peer-key" => flag("peer-key-file"),
            "peer-ca" => flag("peer-trusted-ca-file").or_else(|| logged("peer-trusted-ca-file")),
            "name" => self.member()?.name.clone(),
            "peer-url" => self.peer_url(),
            "node" => {
                self.member().map(|member| member.host.clone().or_else(|| member.name.clone()))?
            }
            // kind names a node's container after the cluster, which is `kind` by default.
            "kind-node" => {
                let members = self.member().into_iter().chain(&facts.members);
                let mut names = members.map(|member| &member.key);
                let node = names.find(|name| name.raw().contains("-control-plane"));
                Some(node.cloned().unwrap_or_else(|| "kind-control-plane".into()))
            }
            "chosen-node" => self.chosen().and(self.evidence("node")),
            "pod" => self.member()?.name.clone().or_else(|| self.service_names().next()?.0),
            "namespace" => {
                let mut all = self.service_names().map(|(_, namespace)| namespace);
                let first = all.next()?;
                all.all(|other| other == first).then_some(first)
            }
            // Docker Compose prefixes lines with the container name, where a journal has the host.
            "service" => self.member()?.host.clone().filter(|host| host.raw().contains("etcd")),
            "endpoint" => endpoint(self.subject()?),
            "leader-endpoint" => endpoint(self.leader()?),
            // `snapshot save` accepts only one endpoint.
            "healthy-endpoint" => {
                self.endpoints_to_query()?.into_iter().next().map(Untrusted::from)
            }
            "ip" => {
                let of_url =
                    self.endpoint(self.subject()?).map(|url| host_of(address_of(&url)).into());
                // talosctl names nodes by their addresses.
                let is_address = |host: &Untrusted| host.raw().parse::<std::net::IpAddr>().is_ok();
                of_url.or_else(|| self.member()?.host.clone().filter(is_address))
            }
            "peer-ip" => self.peer_url().map(|url| host_of(address_of(url.raw())).into()),
            "healthy-ip" => {
                self.endpoint(self.healthy().next()?).map(|url| host_of(address_of(&url)).into())
            }
            "peer" => {
                // If all members are affected, measure from the first one to another.
                let is_all = facts.expected().all(|at| self.members.contains(&at));
                let own =
                    if is_all { self.members.get(..1).unwrap_or_default() } else { self.members };
                let others = facts.expected().filter(|at| !own.contains(at));
                let urls = others
                    .filter_map(|at| facts.member(at))
                    .flat_map(|member| member.peers.iter().chain(&member.endpoints));
                urls.map(|url| host_of(address_of(url.raw())))
                    .find(|host| !is_local(host))
                    .map(Untrusted::from)
            }
            "client-address" => self.url().map(|url| address_of(url.raw()).into()),
            "tls-url" => self.http_url().filter(|url| url.raw().starts_with("https://")),
            "plain-url" => match self.http_url() {
                Some(url) => Some(url).filter(|url| url.raw().starts_with("http://")),
                None => Some("http://127.0.0.1:2379".into())
                    .filter(|_| facts.connection.files() == [None; 3]),
            },
            _ => None,
        }
    }

    /// Returns the data directory as a path for commands on the host.
    fn host_data_dir(&self) -> Option<Untrusted> {
        let facts = self.facts;
        // Another member's path would point at a folder that this member is known not to use.
        if let Some(own) = self.chosen().filter(|at| facts.data_place(*at).is_some()) {
            return facts.host_data_dir_of(own).filter(|path| path.raw().starts_with('/'));
        }
        // A container has folders of its own, so only its mounts tell the path.
        let is_container = matches!(self.platform().kind, Kind::Container(_));
        let is_told = |at: MemberIndex| !is_container || facts.data_place(at).is_some();
        let is_unnamed = !is_container && facts.members.is_empty();
        self.shared_data_dir(&|at| facts.host_data_dir_of(at).filter(|_| is_told(at)))
            .or_else(|| facts.data_dir_of_unnamed().filter(|_| is_unnamed))
    }

    /// Returns the absolute data directory of the member to act on, or else that of the others.
    fn shared_data_dir(&self, of: &dyn Fn(MemberIndex) -> Option<Untrusted>) -> Option<Untrusted> {
        // A directory named after one member does not apply to another.
        let fits = |at: MemberIndex, path: &Untrusted| {
            self.chosen().is_none_or(|own| own == at)
                || self.facts.member(at).is_none_or(|member| !is_named_after(path, member))
        };
        self.common(&|at| of(at).filter(|path| fits(at, path)))
            .filter(|path| path.raw().starts_with('/'))
    }

    /// Returns a WAL directory that etcd reports as an invalid entry in its data directory.
    fn stray_wal(&self) -> Option<Untrusted> {
        let mut seen = self
            .facts
            .sightings(msg::DATA_DIR_STRAY_FILE)
            .flat_map(|(_, seen)| [&seen.first, &seen.last]);
        seen.find_map(|mark| {
            let (_, behind) =
                mark.quote.excerpt().raw().split_once("invalid file/dir wal under data dir ")?;
            behind
                .split(' ')
                .next()
                .filter(|dir| dir.starts_with('/'))
                .map(|dir| format!("{dir}/wal").into())
        })
    }

    /// Returns the pods and namespaces in Kubernetes service addresses, starting with the member to
    /// act on.
    fn service_names(&self) -> impl Iterator<Item = (Option<Untrusted>, Untrusted)> {
        let others = (0..self.facts.members.len()).filter(|at| Some(*at) != self.subject());
        let members =
            self.subject().into_iter().chain(others).filter_map(|at| self.facts.member(at));
        let urls = members.flat_map(|member| member.endpoints.iter().chain(&member.peers));
        let texts = urls.chain(self.facts.warnings.iter().map(|warning| warning.quote.excerpt()));
        texts
            .filter_map(|text| in_cluster(text.raw()))
            .map(|(pod, namespace)| (pod.map(Untrusted::from), namespace.into()))
    }

    /// Returns the file system that holds the data directory of the member to act on.
    pub(super) fn file_system(&self) -> Option<&crate::parse::host::df::FileSystem> {
        let at = *self.members.first()?;
        let (path, host) = (self.facts.host_data_dir_of(at)?, self.facts.member(at)?.host.clone());
        let holds = |mount: &str| {
            path.raw() == mount
                || path.raw().starts_with(&format!("{}/", mount.trim_end_matches('/')))
        };
        let of_host = self
            .facts
            .file_systems
            .iter()
            .filter(|(of, row)| *of == host && holds(row.mount.raw()));
        of_host.map(|(_, row)| row).max_by_key(|row| row.mount.raw().len())
    }

    /// Returns the minor release before the cluster's, the only downgrade target. Requires 3.6 or
    /// later, where etcd validates downgrades itself.
    pub(super) fn older_version(&self) -> Option<String> {
        let minor = |version: &Untrusted| {
            let mut parts = version.raw().strip_prefix("3.")?.split('.');
            parts.next()?.parse::<u32>().ok()
        };
        let newest =
            self.facts.members.iter().filter_map(|member| minor(member.version.as_ref()?)).max()?;
        (newest >= 6).then(|| format!("3.{}", newest - 1))
    }

    /// Whether the database holds hardly any free space, so that a defragmentation frees nothing.
    pub(super) fn is_full(&self) -> bool {
        let db_sizes_of = |at: MemberIndex| {
            let status = self
                .facts
                .statuses
                .iter()
                .find(|(of, _)| *of == at)
                .map(|(_, status)| &status.value);
            let from_status = status.and_then(|status| {
                Some((status.db_size?.bytes as f64, status.in_use?.bytes as f64))
            });
            let measured = self.facts.measured.iter().find(|measured| measured.member == Some(at));
            from_status.or_else(|| {
                Some((measured?.gauge(Metric::DbTotalSize)?, measured?.gauge(Metric::DbInUse)?))
            })
        };
        let sizes: Vec<(f64, f64)> = self
            .members
            .iter()
            .filter_map(|at| db_sizes_of(*at))
            .filter(|(_, used)| *used > 0.0)
            .collect();
        match sizes.as_slice() {
            [] => self.facts.was_defragmented_in_vain(),
            sizes => sizes.iter().all(|(total, used)| *used > total * 0.8),
        }
    }
}

/// Whether a path has the name of a member or of its host in it: `/var/log/m1.log`.
fn is_named_after(path: &Untrusted, member: &Member) -> bool {
    let names = [&member.name, &member.host]
        .into_iter()
        .flatten()
        .filter(|name| !name.raw().contains("etcd"));
    let parts = || path.raw().split(['/', '.']);
    names.into_iter().any(|name| {
        parts().any(|part| part == name.raw() || part.ends_with(&format!("-{}", name.raw())))
    })
}
