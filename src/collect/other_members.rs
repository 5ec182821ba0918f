//! Works out the URLs of the other members: from the member list, or else from this host's settings
//! and logs.

use std::collections::{BTreeMap, BTreeSet};

use super::{member_list::ListedMember, plan::placeholders::Port, site::Site};
use crate::{sort::StableSort, text::is_number};

/// The maximum number of other members to query.
pub(super) const MAX_MEMBERS: usize = 8;

/// The reason recorded when no other member is known.
pub(super) const NO_OTHER_MEMBERS_REASON: &str =
    "no file, setting or log of this host shows how to reach another member";

/// The reason recorded when the member list has no other member to ask at a port.
pub(super) const NONE_LISTED_REASON: &str = "no other member is known to listen for this request";

/// The port at which the other members answer HTTP.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum HttpPort {
    /// The port of their client URL.
    #[default]
    Client,
    /// The scheme and port of this URL, at which this host's member listens.
    Like(String),
    /// None that other hosts can reach.
    Closed,
}

/// The ports of this host's member, from which those of the others follow.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Ports {
    /// The port for `/version`, `/health` and `/debug/vars`.
    pub http: HttpPort,
    /// The port for `/metrics`.
    pub metrics: HttpPort,
    /// The peer URL of this host's member, if peers accept requests from here.
    pub own_peer: Option<String>,
}

/// The URLs of another member. Each is absent if it is unknown or cannot be reached from here.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Member {
    client: Option<String>,
    peer: Option<String>,
}

/// The information about other members that is available before the logs are read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OtherMembers {
    /// Lists of client URLs, most reliable first: the client configuration, then the API server's.
    clients: Vec<String>,
    /// `--initial-cluster`.
    initial: Vec<String>,
    /// The names and addresses of this host.
    local_hosts: BTreeSet<String>,
    /// The scheme and port of the local client URL. They are needed for sources that list only peer
    /// URLs.
    scheme: String,
    port: String,
    /// Whether the scheme and port are guessed, as for a dead member that was started by hand.
    is_guessed: bool,
    ports: Ports,
}

impl OtherMembers {
    pub(super) fn new(site: &Site, endpoints: &[String], is_guessed: bool) -> Self {
        let (scheme, at) =
            endpoints.first().and_then(|url| url.split_once("://")).unwrap_or_default();
        let url_settings =
            ["initial-advertise-peer-urls", "advertise-client-urls", "listen-client-urls"];
        let url_lists: Vec<String> =
            url_settings.iter().filter_map(|name| Some(site.setting(name)?.value)).collect();
        let own = url_lists
            .iter()
            .flat_map(|list| list.split(','))
            .chain(endpoints.iter().map(String::as_str));
        Self {
            clients: site
                .client_setting("endpoints")
                .map(|found| found.value)
                .into_iter()
                .chain(site.api_server().and_then(|mut server| server.flags.remove("etcd-servers")))
                .collect(),
            initial: site
                .setting("initial-cluster")
                .map(|found| peers(&found.value))
                .unwrap_or_default(),
            local_hosts: own.map(|url| host_of(url).to_owned()).chain(site.addresses()).collect(),
            scheme: scheme.to_owned(),
            port: port_of(at).unwrap_or_default().to_owned(),
            is_guessed,
            ports: Ports::default(),
        }
    }

    pub(super) fn with_ports(self, ports: Ports) -> Self {
        Self { ports, ..self }
    }

    /// Returns the other members of a member list.
    pub(super) fn in_list(&self, list: &[ListedMember]) -> Vec<Member> {
        let member = |listed: &ListedMember| {
            let peer = listed.peer_urls.first();
            let is_here = peer.is_some_and(|url| self.is_local(host_of(url)));
            // A URL that several members advertise is a service in front of them.
            let is_own = |url: &&String| {
                list.iter().filter(|other| other.client_urls.contains(url)).count() == 1
            };
            let reachable = |url: &String| match host_of(url) {
                "0.0.0.0" | "[::]" => Some(with_host(url, host_of(peer?))),
                host if is_loopback(host) => (is_here && is_own(&url)).then(|| url.clone()),
                _ => is_own(&url).then(|| url.clone()),
            };
            let mut clients: Vec<String> =
                listed.client_urls.iter().filter_map(reachable).collect();
            clients.stable_sort_by_key(|url| {
                (is_loopback(host_of(url)), !url.starts_with(&self.scheme))
            });
            let is_endpoint = clients.iter().any(|url| !self.is_other(url));
            Member {
                client: clients.into_iter().next().filter(|_| !is_endpoint),
                peer: peer.filter(|url| self.is_other_peer(url)).cloned(),
            }
        };
        let members = list.iter().map(member).filter(|member| *member != Member::default());
        members.take(MAX_MEMBERS).collect()
    }

    /// Returns the other members that this host's settings and logs name.
    pub(super) fn on_this_host(&self, logged: &Membership) -> Vec<Member> {
        let peers = Some(logged.peers()).filter(|peers| !peers.is_empty());
        let peers = peers.as_ref().unwrap_or(&self.initial);
        let member = |client: String| {
            let is_its =
                |url: &&String| host_of(url) == host_of(&client) && self.is_other_peer(url);
            let own_peer = self.ports.own_peer.as_deref().unwrap_or_default();
            let peer = peers.iter().find(is_its).map(|url| as_secure_as(url, own_peer));
            Member { peer, client: Some(as_secure_as(&client, &self.scheme)) }
        };
        self.client_urls(logged).into_iter().map(member).collect()
    }

    /// Returns the URL at which a member is asked.
    pub(super) fn url(&self, member: &Member, port: Port) -> Option<String> {
        let http = match port {
            Port::Client => return member.client.clone(),
            Port::Peer => return member.peer.clone(),
            Port::Http => &self.ports.http,
            Port::Metrics => &self.ports.metrics,
        };
        let client = member.client.as_ref()?;
        match http {
            HttpPort::Client => Some(client.clone()),
            // On this host, that port belongs to the member that was asked already.
            HttpPort::Like(own) => Some(host_of(client))
                .filter(|host| !self.is_local(host))
                .map(|host| with_host(own, host)),
            HttpPort::Closed => None,
        }
    }

    fn is_local(&self, host: &str) -> bool {
        is_loopback(host) || self.local_hosts.contains(host)
    }

    /// Whether a client URL differs from the endpoints, which are asked anyway.
    fn is_other(&self, url: &str) -> bool {
        !self.is_local(host_of(url)) || port_of(url) != Some(&self.port)
    }

    fn is_other_peer(&self, url: &str) -> bool {
        self.ports.own_peer.as_ref().is_some_and(|own| {
            let is_same_host = host_of(url) == host_of(own) || is_loopback(host_of(url));
            !is_same_host || port_of(url) != port_of(own)
        })
    }

    /// Returns the client URLs of the other members from the first source that lists any. Later
    /// sources may list removed members.
    fn client_urls(&self, logged: &Membership) -> Vec<String> {
        let at_client_port = |peers: &[String]| {
            let urls = peers
                .iter()
                // A member with peer TLS rejects plain HTTP from clients and logs that as an error.
                .filter(|url| {
                    !(self.port.is_empty() || self.is_guessed && url.starts_with("https:"))
                })
                .map(|url| format!("{}://{}:{}", self.scheme, host_of(url), self.port));
            urls.collect::<Vec<_>>().join(",")
        };
        let lists = self
            .clients
            .iter()
            .cloned()
            .chain([at_client_port(&logged.peers()), at_client_port(&self.initial)]);
        lists.map(|list| self.remote_urls(&list)).find(|urls| !urls.is_empty()).unwrap_or_default()
    }

    /// Returns the URLs in `list` that do not point to this host's etcd.
    fn remote_urls(&self, list: &str) -> Vec<String> {
        let urls = list
            .split(',')
            .map(|url| url.trim().trim_end_matches('/'))
            .filter(|url| !url.is_empty());
        let urls = urls.map(|url| {
            if url.contains("://") { url.to_owned() } else { format!("{}://{url}", self.scheme) }
        });
        let others: BTreeSet<String> = urls.filter(|url| self.is_other(url)).collect();
        others.into_iter().take(MAX_MEMBERS).collect()
    }
}

/// Returns the URLs in a value like `a=http://10.0.0.1:2380,b=http://10.0.0.2:2380`.
fn peers(initial_cluster: &str) -> Vec<String> {
    initial_cluster
        .split(',')
        .filter_map(|member| Some(member.split_once('=')?.1.to_owned()))
        .collect()
}

/// Returns the host of a URL without credentials: `10.0.0.1`, `db-1.example.com`, `[fd00::1]`.
pub(super) fn host_of(url: &str) -> &str {
    let at = url.rsplit_once("://").map_or(url, |(_, at)| at).trim_end_matches('/');
    let at = at.rsplit_once('@').map_or(at, |(_, at)| at);
    port_of(at).and_then(|port| at.strip_suffix(port)?.strip_suffix(':')).unwrap_or(at)
}

/// Whether a host, as written in a URL, is the local machine for everyone who uses it.
pub(super) fn is_loopback(host: &str) -> bool {
    host == "localhost" || host.starts_with("127.") || host == "[::1]"
}

/// Returns a URL with TLS if this host's member uses it. Logs and files keep URLs from before TLS
/// was turned on, and etcd logs plain HTTP at a TLS port as an error.
fn as_secure_as(url: &str, own: &str) -> String {
    if own.starts_with("https") { url.replacen("http://", "https://", 1) } else { url.to_owned() }
}

/// Returns a URL with another host.
fn with_host(url: &str, host: &str) -> String {
    url.replacen(&format!("//{}", host_of(url)), &format!("//{host}"), 1)
}

/// Returns the port at the end of a URL, if any.
pub(super) fn port_of(url: &str) -> Option<&str> {
    url.rsplit_once(':').map(|(_, port)| port).filter(|port| is_number(port))
}

/// The members that etcd's log reports as added and removed. IDs are never reused, so the order of
/// lines does not matter.
#[derive(Debug, Default)]
pub(super) struct Membership {
    peers: BTreeMap<String, Vec<String>>,
    removed: BTreeSet<String>,
}

impl Membership {
    /// Records a removed member, or an added one: `added member ID [URLS] to cluster …` or
    /// `"msg":"added member",…"added-peer-id":"ID","added-peer-peer-urls":["URL"]`.
    pub(super) fn observe_line(&mut self, line: &[u8]) {
        let has = |words: &[u8]| memchr::memmem::find(line, words).is_some();
        let is_removed = has(b"removed member");
        if !is_removed && !has(b"added member") && !has(b"added local member") {
            return;
        }
        let text = String::from_utf8_lossy(line);
        let words: Vec<&str> =
            text.split(['"', '\\', ',', ' ']).filter(|word| !word.is_empty()).collect();
        let is_id = |word: &&&str| word.bytes().all(|byte| byte.is_ascii_hexdigit());
        let word_after = |name: fn(&str) -> bool, far: usize| {
            words.get(words.iter().position(|word| name(word))? + far)
        };
        let id = word_after(|word| word.ends_with("-peer-id"), 2)
            .or_else(|| word_after(|word| word == "member", 1));
        let Some(id) = id.filter(is_id) else { return };
        if is_removed {
            self.removed.insert((*id).to_owned());
            return;
        }
        let urls = words
            .iter()
            .filter(|word| word.contains("://"))
            .map(|word| word.trim_start_matches('[').trim_end_matches(']'));
        self.peers.insert((*id).to_owned(), urls.map(str::to_owned).collect());
    }

    fn peers(&self) -> Vec<String> {
        self.peers
            .iter()
            .filter(|(id, _)| !self.removed.contains(*id))
            .flat_map(|(_, urls)| urls.clone())
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::collect::site::made_up;

    /// Lines in both of etcd's log formats, including one escaped by a container engine.
    const LOG: &[&str] = &[
        r#"{"msg":"added member","cluster-id":"7f53","local-member-id":"1a","added-peer-id":"1a","added-peer-peer-urls":["https://10.0.0.1:2380"]}"#,
        r#"{"log":"{\"msg\":\"recovered/added member from store\",\"recovered-remote-peer-id\":\"2b\",\"recovered-remote-peer-urls\":[\"https://10.0.0.2:2380\"]}"}"#,
        "I | etcdserver/membership: added member 3c [https://10.0.0.3:2380 https://[fd00::3]:2380] to cluster 7f53",
        "I | etcdserver/membership: added member 4d [https://10.0.0.4:2380] to cluster 7f53",
        "I | etcdserver/membership: removed member 4d from cluster 7f53",
        "I | etcdserver: rejected a member that was added",
    ];

    #[track_caller]
    fn assert_named(files: &[(&str, &str)], log: &[&str], expected: &[&str]) {
        let root = made_up::host(&[], files);
        let own = "https://10.0.0.1:2379".to_owned();
        let mut logged = Membership::default();
        log.iter().for_each(|line| logged.observe_line(line.as_bytes()));
        assert_eq!(
            OtherMembers::new(&Site::inspect_root(root.path(), None), &[own], false)
                .client_urls(&logged),
            expected
        );
    }

    /// Returns the URLs at a port of the members that are listed with their client URLs. The Nth is
    /// on the host 10.0.0.N, and the first is this host's.
    fn asked(clients: &[&[&str]], http: HttpPort, port: Port) -> Vec<String> {
        let listed = |(at, urls): (usize, &&[&str])| ListedMember {
            id: at.into(),
            client_urls: urls.iter().map(|url| (*url).to_owned()).collect(),
            peer_urls: vec![format!("https://10.0.0.{}:2380", at + 1)],
        };
        let list: Vec<ListedMember> = clients.iter().enumerate().map(listed).collect();
        let root = made_up::host(&[], &[]);
        let own_peer = Some("https://10.0.0.1:2380".to_owned());
        let own = ["https://10.0.0.1:2379".to_owned()];
        let others = OtherMembers::new(&Site::inspect_root(root.path(), None), &own, false)
            .with_ports(Ports { metrics: http.clone(), http, own_peer });
        others.in_list(&list).iter().filter_map(|member| others.url(member, port)).collect()
    }

    #[test]
    fn each_other_member_is_asked_at_one_url_that_leads_to_it_alone() {
        let service = "https://etcd.svc:2379";
        let clients: &[&[&str]] = &[
            &["https://10.0.0.1:2379", service],
            &[service, "https://127.0.0.1:2379", "https://10.0.0.2:2379"],
            &["https://0.0.0.0:2379"],
            &["https://127.0.0.1:2379"],
            &[],
        ];
        assert_eq!(
            asked(clients, HttpPort::Client, Port::Metrics),
            ["https://10.0.0.2:2379", "https://10.0.0.3:2379"]
        );
        assert_eq!(
            asked(clients, HttpPort::Client, Port::Peer),
            [2, 3, 4, 5].map(|host| format!("https://10.0.0.{host}:2380"))
        );
    }

    #[test]
    fn a_separate_http_port_is_expected_on_the_other_hosts_if_it_is_open() {
        let clients: &[&[&str]] = &[&["https://10.0.0.1:2379"], &["https://10.0.0.2:2379"]];
        let open = HttpPort::Like("http://0.0.0.0:2381".to_owned());
        assert_eq!(asked(clients, open, Port::Metrics), ["http://10.0.0.2:2381"]);
        assert!(asked(clients, HttpPort::Closed, Port::Metrics).is_empty());
    }

    #[test]
    fn urls_from_before_tls_get_no_plain_http() {
        let client = ("/etc/default/etcd", "ETCDCTL_ENDPOINTS=http://10.0.0.3:2379\n");
        let root = made_up::host(&[], &[client]);
        let own = ["https://10.0.0.1:2379".to_owned()];
        let own_peer = Some("https://10.0.0.1:2380".to_owned());
        let others = OtherMembers::new(&Site::inspect_root(root.path(), None), &own, false)
            .with_ports(Ports { own_peer, ..Ports::default() });
        let mut logged = Membership::default();
        logged.observe_line(b"added member 3c [http://10.0.0.3:2380] to cluster 7f53");
        let [client, peer] = [2379, 2380].map(|port| Some(format!("https://10.0.0.3:{port}")));
        assert_eq!(others.on_this_host(&logged), [Member { client, peer }]);
    }

    #[test]
    fn the_host_of_a_url_excludes_credentials() {
        assert_eq!(host_of("http://kube:p:w@10.0.0.2:2379/"), "10.0.0.2");
        assert_eq!(host_of("https://[fd00::1]:2379"), "[fd00::1]");
    }

    #[test]
    fn members_with_tls_are_not_asked_by_a_guess() {
        let root = made_up::host(&[], &[]);
        let named = |urls: &str| {
            let own = ["http://127.0.0.1:2379".to_owned()];
            let mut logged = Membership::default();
            logged.observe_line(format!("added member 3c [{urls}] to cluster 7f53").as_bytes());
            OtherMembers::new(&Site::inspect_root(root.path(), None), &own, true)
                .client_urls(&logged)
        };
        assert_eq!(named("http://10.0.0.3:2380"), ["http://10.0.0.3:2379"]);
        assert!(named("https://10.0.0.3:2380").is_empty());
    }

    #[test]
    fn other_members_are_those_that_a_client_an_api_server_the_log_or_the_settings_name_and_no_further_ones()
     {
        let initial = (
            "/etc/etcd.env",
            "ETCD_INITIAL_CLUSTER=a=https://10.0.0.1:2380,b=https://10.0.0.9:2380\n",
        );
        let server = "    - --etcd-servers=https://127.0.0.1:2379,https://db-2:4001\n    - --etcd-servers-overrides=/events#https://10.0.0.8:2379\n";
        let manifest = ("/etc/kubernetes/manifests/kube-apiserver.yaml", server);
        let client = ("/etc/default/etcd", "ETCDCTL_ENDPOINTS=10.0.0.1:2379,10.0.0.7:2379\n");
        assert_named(&[], &[], &[]);
        assert_named(&[initial], &[], &["https://10.0.0.9:2379"]);
        let logged = ["https://10.0.0.2:2379", "https://10.0.0.3:2379", "https://[fd00::3]:2379"];
        assert_named(&[initial], LOG, &logged);
        assert_named(&[initial, manifest], LOG, &["https://db-2:4001"]);
        assert_named(&[initial, manifest, client], LOG, &["https://10.0.0.7:2379"]);
        let table = "  |-- 10.0.0.2\n     /32 host LOCAL\n  |-- 10.0.0.3\n     /32 link UNICAST\n";
        assert_named(&[("/proc/net/fib_trie", table)], LOG, &logged[1..]);
    }
}
