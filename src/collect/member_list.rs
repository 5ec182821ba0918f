//! Reads the URLs in a member list. They become arguments of curl and etcdctl, so only plain HTTP
//! URLs are accepted.

use serde::Deserialize;

/// The URLs of a member, as the cluster knows them.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub(super) struct ListedMember {
    /// The id, which is a number.
    #[serde(default, alias = "ID")]
    pub id: serde_json::Value,
    /// The client URLs. A member that has never started has none.
    #[serde(default, rename = "clientURLs")]
    pub client_urls: Vec<String>,
    #[serde(rename = "peerURLs")]
    pub peer_urls: Vec<String>,
}

#[derive(Deserialize)]
struct EtcdctlList {
    members: Vec<ListedMember>,
}

/// Parses the output of `etcdctl member list -w json`, or that of `curl -v` for a peer's `/members`.
pub(super) fn parse_member_list(text: &str) -> Option<Vec<ListedMember>> {
    let parse = |line: &str| match line.find("[{\"id\":") {
        Some(at) => serde_json::from_str(line.get(at..)?).ok(),
        None => serde_json::from_str(line).ok().map(|list: EtcdctlList| list.members),
    };
    let mut members: Vec<ListedMember> = text.lines().find_map(parse)?;
    for member in &mut members {
        for urls in [&mut member.client_urls, &mut member.peer_urls] {
            *urls = urls.iter().filter_map(|url| plain_url(url)).collect();
        }
    }
    (!members.is_empty()).then_some(members)
}

/// Returns a URL that has only a scheme, a host and a port.
fn plain_url(url: &str) -> Option<String> {
    let url = url.trim_end_matches('/');
    let address = url.strip_prefix("http://").or_else(|| url.strip_prefix("https://"))?;
    let (host, port) = address.rsplit_once(':')?;
    let ipv6 = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
    let is_host = match ipv6 {
        Some(address) => address.parse::<std::net::Ipv6Addr>().is_ok(),
        None => {
            !host.is_empty() && host.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c))
        }
    };
    (is_host && crate::text::is_number(port)).then(|| url.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lists_of_etcdctl_and_of_a_peer_give_the_same_urls() {
        let urls = r#""peerURLs":["https://a:2380"],"clientURLs":["https://[fd00::1]:2379/"]"#;
        let of_etcdctl = format!(r#"{{"header":{{}},"members":[{{"ID":1,{urls}}}]}}"#);
        let of_peer =
            format!("< HTTP/1.1 200 OK\n{{ [90 bytes data]\n[{{\"id\":1,{urls}}}]\n* Closing");
        let list = parse_member_list(&of_etcdctl).unwrap();
        assert_eq!(list[0].client_urls, ["https://[fd00::1]:2379"]);
        assert_eq!(parse_member_list(&of_peer), Some(list));
        assert_eq!(parse_member_list("curl: (7) Failed to connect\n{}\n[]"), None);
    }

    #[test]
    fn urls_with_more_than_a_host_and_a_port_are_dropped() {
        for url in [
            "file:///etc/shadow",
            "unix://a:1",
            "http://a:2379/x?y=",
            "http://a:1,http://b:2",
            "http://a[1-9]:2379",
            "http://{a,b}:2379",
            "http://user@a:2379",
        ] {
            assert_eq!(plain_url(url), None, "{url}");
        }
    }
}
