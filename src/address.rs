//! Hosts in URLs and addresses, and which of them mean the local machine.

use std::net::Ipv6Addr;

/// Returns the `host:port` of a URL or of an endpoint without a scheme, excluding any credentials.
pub fn address_of(url: &str) -> &str {
    let scheme_end = url.as_bytes().windows(3).position(|three| three == b"://");
    let after_scheme = scheme_end.and_then(|end| url.get(end + 3..)).unwrap_or(url);
    let at = after_scheme.split('/').next().unwrap_or_default();
    at.rsplit_once('@').map_or(at, |(_, at)| at)
}

/// The host of `host:port`, without the brackets of IPv6.
pub fn host_of(address: &str) -> &str {
    if let Some((host, _)) = address.strip_prefix('[').and_then(|a| a.split_once(']')) {
        return host;
    }
    match address.rsplit_once(':') {
        Some((host, port)) if !host.contains(':') && port.bytes().all(|b| b.is_ascii_digit()) => {
            host
        }
        _ => address,
    }
}

/// Whether a host, with or without a port, is on the loopback interface.
pub fn is_loopback(address: &str) -> bool {
    let host = host_of(address);
    // Not parsed as IPv4, because users mask digits: `127.0.x.x`. Three dots distinguish it from a
    // duration such as `127.5ms`.
    let is_ipv4 = host.starts_with("127.") && host.matches('.').count() >= 3;
    is_ipv4
        || ["localhost", "localhost.localdomain"].iter().any(|name| host.eq_ignore_ascii_case(name))
        || host.parse::<Ipv6Addr>().is_ok_and(|ip| ip.to_canonical().is_loopback())
}

/// Whether an address does not identify a machine: loopback, all interfaces, or no host at all.
pub fn is_local(address: &str) -> bool {
    is_loopback(address) || matches!(host_of(address), "" | "0.0.0.0" | "::")
}

/// Whether a message names a loopback address. Only whole hosts count: `fd00::13` merely contains
/// `::1`.
pub fn mentions_loopback(message: &str) -> bool {
    let words = message.split(|c: char| !c.is_ascii_alphanumeric() && !".:-_".contains(c));
    words
        .map(|word| word.trim_end_matches(['.', ':']))
        .any(|word| is_loopback(word) || word.split(':').any(is_loopback))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loopback_is_distinguished_from_similar_addresses() {
        for address in [
            "127.0.0.1:2379",
            "127.0.1.1",
            "LocalHost:2379",
            "::1",
            "[::1]:2379",
            "0:0:0:0:0:0:0:1",
            "::ffff:127.0.0.1",
        ] {
            assert!(is_loopback(address) && is_local(address), "{address}");
        }
        for address in [
            "fd00::13",
            "[fd00::1]:2379",
            "::13",
            "10.127.0.1",
            "localhost-2:2379",
            "127.example.com",
        ] {
            assert!(!is_local(address), "{address}");
        }
        for address in ["0.0.0.0:2379", "[::]:2379", ":2379"] {
            assert!(is_local(address) && !is_loopback(address), "{address}");
        }
    }

    #[test]
    fn a_message_mentions_loopback_only_by_a_whole_host() {
        for message in [
            "dial tcp [::1]:2379: refused",
            "Get \"http://localhost:2379/health\"",
            "Addr:127.0.0.1:2379",
            "to ::1: no",
        ] {
            assert!(mentions_loopback(message), "{message}");
        }
        for message in [
            "dial tcp [fd00::13]:2379: refused",
            "dial tcp [fd00::1]:2379",
            "db-localhost:2379",
            "took 127.5ms",
        ] {
            assert!(!mentions_loopback(message), "{message}");
        }
    }
}
