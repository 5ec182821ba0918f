//! Resolves member identities by merging the names, ids, hosts and addresses that belong together.

use std::collections::BTreeSet;

use crate::{
    address::{address_of, host_of, is_local},
    sort::StableSort,
    text::{Untrusted, is_masked},
};

/// The identifying details of a member in one piece of evidence.
#[derive(Clone, Debug, Default)]
pub(in crate::facts) struct Claim {
    /// etcd's `--name`.
    pub name: Option<Untrusted>,
    /// The member's id.
    pub id: Option<u64>,
    /// The host it runs on.
    pub host: Option<Untrusted>,
    /// Client URLs.
    pub endpoints: Vec<Untrusted>,
    /// Peer URLs.
    pub peers: Vec<Untrusted>,
    /// Whether a member list, a health check or the initial cluster names it: it belongs to the
    /// cluster.
    pub listed: bool,
}

/// All known identifying details of a member.
#[derive(Clone, Debug, Default)]
pub(in crate::facts) struct Identity {
    /// etcd's `--name`.
    pub name: Option<Untrusted>,
    /// Its ids: the listed one first, then others that its own log gave, as after a wiped data
    /// directory.
    pub ids: Vec<u64>,
    /// Its host.
    pub host: Option<Untrusted>,
    /// Client URLs.
    pub endpoints: BTreeSet<Untrusted>,
    /// Peer URLs.
    pub peers: BTreeSet<Untrusted>,
    /// Whether it belongs to the cluster by a list.
    pub listed: bool,
}

/// Maximum number of members, hosts and peers tracked. etcd recommends at most seven members, but a
/// wrong file can name thousands.
const MAX_MEMBERS: usize = 256;

/// A handle to a registry entry, valid until the registry is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::facts) struct MemberRef(usize);

/// All identities, joined as far as the evidence allows.
#[derive(Clone, Debug, Default)]
pub(in crate::facts) struct Registry {
    rows: Vec<Identity>,
    /// For each row, the row it was merged into.
    joined: Vec<usize>,
    /// Rows that were not joined with an earlier one.
    live: Vec<usize>,
    /// Addresses on the loopback interface that a member list names.
    local: BTreeSet<Untrusted>,
    dropped: u64,
}

impl Registry {
    /// Records a claim and merges the rows that it connects. Returns `None` if the claim is empty
    /// or the registry is full.
    pub(in crate::facts) fn claim(&mut self, claim: Claim) -> Option<MemberRef> {
        let new = Identity {
            name: claim.name.filter(|n| !n.is_empty() && *n != "default"),
            ids: claim.id.into_iter().filter(|id| *id != 0).collect(),
            host: claim.host.filter(|h| !is_local(h.raw())),
            endpoints: claim
                .endpoints
                .into_iter()
                .filter(|url| self.identifies_member(url.raw()))
                .collect(),
            peers: claim
                .peers
                .into_iter()
                .filter(|url| self.identifies_member(url.raw()))
                .collect(),
            listed: claim.listed,
        };
        if new.name.is_none()
            && new.ids.is_empty()
            && new.host.is_none()
            && new.endpoints.is_empty()
            && new.peers.is_empty()
        {
            return None;
        }
        let find = |is_it: &dyn Fn(&Identity) -> bool| {
            self.live.iter().copied().find(|at| self.rows.get(*at).is_some_and(is_it))
        };
        // Match by id first, since a host may have taken over another host's address.
        let is_of_id =
            |row: &Identity| new.name.is_none() && row.ids.iter().any(|id| new.ids.contains(id));
        let found = find(&is_of_id).or_else(|| find(&|row| matches(row, &new)));
        let at = match found {
            Some(at) => {
                self.rows.get_mut(at).into_iter().for_each(|row| merge(row, new.clone()));
                at
            }
            None if self.live.len() >= MAX_MEMBERS => {
                self.dropped += 1;
                return None;
            }
            None => {
                self.rows.push(new);
                self.joined.push(self.rows.len() - 1);
                self.live.push(self.rows.len() - 1);
                self.rows.len() - 1
            }
        };
        self.join_with(at);
        Some(MemberRef(at))
    }

    /// Merges two members known to be the same from other evidence, unless their names or hosts
    /// differ.
    pub(in crate::facts) fn join(&mut self, a: MemberRef, b: MemberRef) {
        let (a, b) = (self.root(a.0), self.root(b.0));
        let rows = || Some((self.rows.get(a)?, self.rows.get(b)?));
        let differ = |of: fn(&Identity) -> &Option<Untrusted>| {
            rows()
                .and_then(|(a, b)| of(a).as_ref().zip(of(b).as_ref()))
                .is_some_and(|(a, b)| a != b)
        };
        if a != b && !differ(|row| &row.name) && !differ(|row| &row.host) {
            self.merge_rows(a, b);
        }
    }

    /// Allows these loopback URLs to identify members. `127.0.0.1:22379` only does so if all
    /// members share one machine.
    pub(in crate::facts) fn allow_local<'a>(
        &mut self,
        urls: impl IntoIterator<Item = &'a Untrusted>,
    ) {
        let local =
            urls.into_iter().map(|url| address_of(url.raw())).filter(|address| is_local(address));
        self.local.extend(local.take(MAX_MEMBERS).map(Untrusted::from));
    }

    /// Whether a URL identifies a single member. OpenShift's socket URLs (`unixs://10.0.0.1:0`) and
    /// masked addresses (`10.0.x.x`) do not.
    pub(in crate::facts) fn identifies_member(&self, url: &str) -> bool {
        let address = address_of(url);
        let is_hidden =
            || is_masked(address) && !host_of(address).ends_with(|c: char| c.is_ascii_digit());
        !address.ends_with(":0")
            && !is_hidden()
            && (!is_local(address) || self.local.contains(&Untrusted::from(address)))
    }

    /// Whether a member's name, host or address is known.
    pub(in crate::facts) fn has_name_or_address(&self, member: MemberRef) -> bool {
        let row = self.rows.get(self.root(member.0));
        row.is_some_and(|row| {
            row.name.is_some()
                || row.host.is_some()
                || !row.endpoints.is_empty()
                || !row.peers.is_empty()
        })
    }

    /// Counts the distinct members after merging.
    pub(in crate::facts) fn distinct<T>(&self, members: &[(MemberRef, T)]) -> usize {
        members.iter().map(|(member, _)| self.root(member.0)).collect::<BTreeSet<_>>().len()
    }

    /// Whether only a member's host is known.
    pub(in crate::facts) fn is_bare_host(&self, member: MemberRef) -> bool {
        let is_bare = |row: &Identity| {
            row.host.is_some()
                && row.name.is_none()
                && row.ids.is_empty()
                && row.endpoints.is_empty()
        };
        self.rows.get(self.root(member.0)).is_some_and(is_bare)
    }

    /// Returns the one handle that stands for all handles of a member so far.
    pub(in crate::facts) fn first_handle(&self, member: MemberRef) -> MemberRef {
        MemberRef(self.root(member.0))
    }

    /// Whether both handles refer to the same member.
    pub(in crate::facts) fn is_same(&self, a: MemberRef, b: MemberRef) -> bool {
        self.root(a.0) == self.root(b.0)
    }

    /// The member that serves clients at an address: `10.0.0.1:2379`.
    pub(in crate::facts) fn serving_at(&self, address: &str) -> Option<MemberRef> {
        let is_it =
            |row: &Identity| row.endpoints.iter().any(|url| address_of(url.raw()) == address);
        self.live.iter().copied().find(|at| self.rows.get(*at).is_some_and(is_it)).map(MemberRef)
    }

    /// The member at one of these peer URLs, or else of this name, unless its host is known.
    pub(in crate::facts) fn find_without_host(
        &self,
        urls: &str,
        name: Option<&Untrusted>,
    ) -> Option<MemberRef> {
        let rows = || self.live.iter().filter_map(|at| Some((*at, self.rows.get(*at)?)));
        let is_own =
            |url: &Untrusted| urls.split(',').any(|it| address_of(it) == address_of(url.raw()));
        let by_name = || rows().find(|(_, row)| name.is_some() && row.name.as_ref() == name);
        let (at, row) = rows().find(|(_, row)| row.peers.iter().any(is_own)).or_else(by_name)?;
        row.host.is_none().then_some(MemberRef(at))
    }

    /// The member with an id.
    pub(in crate::facts) fn of_id(&self, id: u64) -> Option<MemberRef> {
        self.live
            .iter()
            .copied()
            .find(|at| self.rows.get(*at).is_some_and(|row| row.ids.contains(&id)))
            .map(MemberRef)
    }

    /// The ID that a member list has for a member.
    pub(in crate::facts) fn listed_id(&self, member: MemberRef) -> Option<u64> {
        self.rows.get(self.root(member.0)).filter(|row| row.listed)?.ids.first().copied()
    }

    /// The only listed member on the host of an etcd that no list has.
    pub(in crate::facts) fn listed_on_host_of(&self, unlisted: MemberRef) -> Option<MemberRef> {
        let own =
            self.rows.get(self.root(unlisted.0)).filter(|row| !row.listed && row.host.is_some())?;
        let is_there =
            |row: &Identity| row.listed && (row.host == own.host || is_same_machine(row, own));
        let mut found =
            self.live.iter().copied().filter(|at| self.rows.get(*at).is_some_and(is_there));
        found.next().filter(|_| found.next().is_none()).map(MemberRef)
    }

    /// Returns the only member whose id is not in `ids`, and whether a member list confirms that
    /// there are no others.
    pub(in crate::facts) fn only_other(&self, ids: &BTreeSet<u64>) -> Option<(MemberRef, bool)> {
        let known = self
            .live
            .iter()
            .filter_map(|at| Some((*at, self.rows.get(*at)?)))
            .filter(|(_, row)| !row.ids.is_empty());
        let (others, named): (Vec<_>, Vec<_>) =
            known.partition(|(_, row)| !row.ids.iter().any(|id| ids.contains(id)));
        let [(at, row)] = others.as_slice() else { return None };
        (named.len() > 1)
            .then(|| (MemberRef(*at), row.listed && named.iter().all(|(_, row)| row.listed)))
    }

    /// Returns the number of claims dropped because of `MAX_MEMBERS`.
    pub(in crate::facts) fn dropped(&self) -> u64 {
        self.dropped
    }

    /// Whether no member is known.
    pub(in crate::facts) fn is_empty(&self) -> bool {
        self.live.is_empty()
    }

    /// The row of a host, if there is one already.
    pub(in crate::facts) fn find_host(&self, host: &Untrusted) -> Option<MemberRef> {
        let wanted = Identity { host: Some(host.clone()), ..Identity::default() };
        self.live
            .iter()
            .copied()
            .find(|at| self.rows.get(*at).is_some_and(|row| matches(row, &wanted)))
            .map(MemberRef)
    }

    /// Merges a row with matching rows until none is left. A merged row can match rows that its
    /// parts did not.
    fn join_with(&mut self, start: usize) {
        let mut at = start;
        loop {
            let found = self.live.iter().copied().filter(|other| *other != at).find(|other| {
                let (Some(a), Some(b)) = (self.rows.get(at), self.rows.get(*other)) else {
                    return false;
                };
                matches(a, b)
            });
            let Some(other) = found else { return };
            at = self.merge_rows(at, other);
        }
    }

    /// Merges two rows into the earlier one and returns its index.
    fn merge_rows(&mut self, one: usize, other: usize) -> usize {
        let (keep, gone) = (one.min(other), one.max(other));
        let moved = self.rows.get_mut(gone).map(std::mem::take).unwrap_or_default();
        if let Some(row) = self.rows.get_mut(keep) {
            merge(row, moved);
        }
        if let Some(to) = self.joined.get_mut(gone) {
            *to = keep;
        }
        self.live.retain(|row| *row != gone);
        keep
    }

    fn root(&self, mut at: usize) -> usize {
        while let Some(next) = self.joined.get(at).copied().filter(|next| *next != at) {
            at = next;
        }
        at
    }

    /// Returns the members sorted by key, and a function that maps a handle to its index in that
    /// list.
    pub(in crate::facts) fn close(self) -> (Vec<Identity>, impl Fn(MemberRef) -> usize) {
        let mut roots = self.live.clone();
        roots.stable_sort_by_key(|at| self.rows.get(*at).map(|row| (row.key(), row.ids.clone())));
        let place: Vec<usize> = (0..self.rows.len())
            .map(|at| roots.iter().position(|root| *root == self.root(at)).unwrap_or_default())
            .collect();
        let rows = roots.iter().filter_map(|at| self.rows.get(*at).cloned()).collect();
        (rows, move |r: MemberRef| place.get(r.0).copied().unwrap_or_default())
    }
}

impl Identity {
    /// The first known of name, host, host of the endpoint, id.
    pub(in crate::facts) fn key(&self) -> Untrusted {
        let urls = || self.endpoints.iter().chain(&self.peers);
        self.name
            .clone()
            .or_else(|| self.host.clone())
            .or_else(|| {
                urls()
                    .map(|url| address_of(url.raw()))
                    .find(|a| !a.is_empty())
                    .map(|a| host_of(a).into())
            })
            .or_else(|| self.ids.first().map(|id| format!("{id:x}").into()))
            .unwrap_or_default()
    }
}

fn matches(a: &Identity, b: &Identity) -> bool {
    if let (Some(a), Some(b)) = (&a.name, &b.name) {
        return a == b;
    }
    let ids_differ =
        !a.ids.is_empty() && !b.ids.is_empty() && !a.ids.iter().any(|id| b.ids.contains(id));
    if !ids_differ && !a.ids.is_empty() && !b.ids.is_empty() {
        return true;
    }
    if shares(&a.endpoints, &b.endpoints) || shares(&a.peers, &b.peers) {
        return true;
    }
    if !ids_differ
        && (has_usual_ports(&a.endpoints, &b.peers) || has_usual_ports(&b.endpoints, &a.peers))
    {
        return true;
    }
    // Two members of one test cluster can share a host; then their ids differ.
    !ids_differ
        && (a.host.is_some() && a.host == b.host || is_same_machine(a, b) || is_same_machine(b, a))
}

fn shares(a: &BTreeSet<Untrusted>, b: &BTreeSet<Untrusted>) -> bool {
    a.iter()
        .any(|a| b.iter().any(|b| address_of(a.raw()).eq_ignore_ascii_case(address_of(b.raw()))))
}

/// Whether a client URL and a peer URL have the same host and etcd's IANA ports, which only one
/// process per host can use.
fn has_usual_ports(endpoints: &BTreeSet<Untrusted>, peers: &BTreeSet<Untrusted>) -> bool {
    let host = |url: &Untrusted, port: &str| {
        address_of(url.raw()).strip_suffix(port).map(str::to_ascii_lowercase)
    };
    let mut served = endpoints.iter().filter_map(|url| host(url, ":2379"));
    served.any(|served| {
        peers.iter().any(|peer| host(peer, ":2380").is_some_and(|host| host == served))
    })
}

/// Whether `host` matches a member's name or the host in its URLs.
pub fn is_member_host(host: &Untrusted, name: Option<&Untrusted>, urls: &[Untrusted]) -> bool {
    let named = Identity {
        name: name.cloned(),
        endpoints: urls.iter().cloned().collect(),
        ..Identity::default()
    };
    is_same_machine(&named, &Identity { host: Some(host.clone()), ..Identity::default() })
}

/// Whether a host name matches a member's name or the host in its URLs. On nearly every platform,
/// `--name` is the host name or its first label.
fn is_same_machine(named: &Identity, hosted: &Identity) -> bool {
    let Some(host) = hosted.host.as_ref().map(Untrusted::raw) else { return false };
    let short = |name: &str| name.split('.').next().unwrap_or_default().to_ascii_lowercase();
    let is_name =
        |name: &str| !name.is_empty() && !name.bytes().all(|b| b.is_ascii_digit() || b == b'.');
    let same = |other: &str| {
        other.eq_ignore_ascii_case(host)
            || (is_name(other)
                && is_name(host)
                && short(other) == short(host)
                && (!other.contains('.') || !host.contains('.')))
    };
    named
        .name
        .as_ref()
        .is_some_and(|name| same(name.raw()) || node_of_k3s(name.raw()).is_some_and(same))
        || named
            .endpoints
            .iter()
            .chain(&named.peers)
            .any(|url| same(host_of(address_of(url.raw()))))
}

/// Yields the names under which a host or a member may appear elsewhere: its own, that without the
/// domain, and the node in a name that k3s made.
pub fn machine_names(name: &str) -> impl Iterator<Item = &str> {
    let is_address = name.bytes().all(|b| b.is_ascii_digit() || b == b'.');
    let short = name.split_once('.').filter(|_| !is_address).map(|(short, _)| short);
    [name].into_iter().chain(short).chain(node_of_k3s(name))
}

/// Extracts the node from a k3s or RKE2 member name: the node name, a hyphen and the first eight
/// digits of a UUID (k3s, `pkg/etcd/etcd.go`, `setName`, since its first release with etcd). A node
/// that rejoins gets a new suffix.
fn node_of_k3s(name: &str) -> Option<&str> {
    let (node, digits) = name.rsplit_once('-')?;
    let is_uuid =
        digits.len() == 8 && digits.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'));
    (is_uuid && !node.is_empty()).then_some(node)
}

fn merge(row: &mut Identity, other: Identity) {
    // The listed id comes first: it is the one that the cluster knows.
    if other.listed && !row.listed {
        row.ids.splice(0..0, other.ids);
    } else {
        row.ids.extend(other.ids);
    }
    let mut seen = BTreeSet::new();
    row.ids.retain(|id| seen.insert(*id));
    row.name = row.name.take().or(other.name);
    row.host = row.host.take().or(other.host);
    row.endpoints.extend(other.endpoints);
    row.peers.extend(other.peers);
    row.listed |= other.listed;
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listed(name: &str, id: u64, ip: &str) -> Claim {
        Claim {
            name: (!name.is_empty()).then(|| name.into()),
            id: Some(id),
            endpoints: vec![format!("http://{ip}:2379").into()],
            listed: true,
            ..Claim::default()
        }
    }

    fn host(host: &str) -> Claim {
        Claim { host: Some(host.into()), ..Claim::default() }
    }

    fn keys(claims: Vec<Claim>) -> Vec<String> {
        let mut registry = Registry::default();
        for claim in claims {
            registry.claim(claim);
        }
        registry.close().0.iter().map(|row| row.key().raw().to_owned()).collect()
    }

    #[test]
    fn a_member_list_and_a_log_of_the_host_called_like_the_member_are_one() {
        assert_eq!(
            keys(vec![
                host("db-1.example.org"),
                listed("db-1", 7, "10.0.0.1"),
                listed("db-2", 8, "10.0.0.2")
            ]),
            ["db-1", "db-2"]
        );
    }

    #[test]
    fn members_that_k3s_names_are_those_of_their_nodes() {
        assert_eq!(
            keys(vec![
                host("server-1"),
                listed("server-1-3f2a9c01", 7, "10.0.0.1"),
                listed("server-2-0b7d44e9", 8, "10.0.0.2"),
                host("server-2.example.org"),
                // Neither is what k3s makes of `server`.
                host("server"),
                listed("server-3-backup00", 9, "10.0.0.3"),
                host("server-3"),
            ]),
            ["server", "server-1-3f2a9c01", "server-2-0b7d44e9", "server-3", "server-3-backup00"]
        );
    }

    #[test]
    fn a_health_check_by_id_and_a_list_by_name_are_joined_by_the_id() {
        let by_id = Claim {
            id: Some(7),
            endpoints: vec!["http://10.0.0.1:2379".into()],
            ..Claim::default()
        };
        assert_eq!(keys(vec![by_id, listed("db-1", 7, "10.0.0.1")]), ["db-1"]);
    }

    #[test]
    fn two_rows_are_joined_by_a_third_that_comes_later() {
        let link = Claim {
            host: Some("node9".into()),
            endpoints: vec!["10.0.0.1:2379".into()],
            ..Claim::default()
        };
        assert_eq!(keys(vec![host("node9"), listed("", 7, "10.0.0.1"), link]), ["node9"]);
    }

    #[test]
    fn a_host_that_nothing_connects_with_an_id_stays_apart() {
        assert_eq!(keys(vec![listed("", 7, "10.0.0.1"), host("db-1")]), ["10.0.0.1", "db-1"]);
    }

    #[test]
    fn members_of_different_name_never_become_one_even_on_one_host() {
        let on = |name: &str, id| Claim {
            name: Some(name.into()),
            id: Some(id),
            host: Some("laptop".into()),
            ..Claim::default()
        };
        assert_eq!(keys(vec![on("infra1", 1), on("infra2", 2)]), ["infra1", "infra2"]);
        assert!(
            keys(vec![
                host("localhost"),
                Claim { endpoints: vec!["http://127.0.0.1:2379".into()], ..Claim::default() }
            ])
            .is_empty()
        );
    }

    #[test]
    fn on_one_machine_the_ports_of_a_member_list_tell_members_apart() {
        let mut registry = Registry::default();
        let urls = ["http://127.0.0.1:12379", "http://127.0.0.1:22379"].map(Untrusted::from);
        registry.allow_local(&urls);
        for (id, url) in [(1, &urls[0]), (2, &urls[1])] {
            registry.claim(Claim {
                id: Some(id),
                endpoints: vec![url.clone()],
                listed: true,
                ..Claim::default()
            });
        }
        let asked =
            registry.claim(Claim { endpoints: vec!["127.0.0.1:22379".into()], ..Claim::default() });
        let (rows, place) = registry.close();
        assert_eq!((rows.len(), rows[place(asked.unwrap())].ids.clone()), (2, vec![2]));
    }

    #[test]
    fn credentials_are_not_part_of_an_address() {
        assert_eq!(
            address_of("http://kube:[password removed]@10.0.0.2:2379/health"),
            "10.0.0.2:2379"
        );
    }

    #[test]
    fn addresses_of_ipv6_keep_their_host() {
        assert_eq!(host_of(address_of("https://[fd00::1]:2379/health")), "fd00::1");
        assert_eq!(host_of(address_of("db-1:2379")), "db-1");
        assert_eq!(host_of("db-1"), "db-1");
    }
}
