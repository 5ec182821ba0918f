//! Parses listening sockets and etcd's client connections from `ss` and `netstat`.

use std::collections::BTreeMap;

use super::{Out, Quoted, ToolOutput};
use crate::{
    bundle::{Line, Quote},
    text::{Untrusted, starts_with_any},
};

/// A listening socket.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listener {
    /// `10.0.0.1:2379`, `*:2379`, `[::]:2379`.
    pub address: Untrusted,
    /// The port number.
    pub port: u16,
    /// The program's name, if the user had permission to see it.
    pub process: Option<Untrusted>,
    /// The process id.
    pub pid: Option<u64>,
    /// The number of connections that the kernel has queued and the process has not accepted.
    pub waiting: u64,
}

/// A client's connections to one etcd.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Connected {
    /// The client's address, without the port.
    pub address: Untrusted,
    /// The client program, if it runs on the same host.
    pub process: Option<Untrusted>,
    /// The number of connections.
    pub connections: u64,
    /// The bytes that etcd has sent over these connections; zero if the output has no connection
    /// details.
    pub bytes: u64,
}

/// A line-by-line parser for the output of `ss` and `netstat`.
#[derive(Debug, Default)]
pub(super) struct Reader {
    in_table: bool,
    open: Vec<Connection>,
}

/// An open connection, as listed from one of its ends.
#[derive(Debug)]
struct Connection {
    local: Box<str>,
    peer: Box<str>,
    process: Option<Box<str>>,
    /// The bytes sent to the peer.
    sent: u64,
    quote: Quote,
}

/// The port on which etcd usually serves clients.
const CLIENT_PORT: &str = "2379";

/// The port on which members usually talk to each other.
const PEER_PORT: &str = "2380";

/// The maximum number of connections kept from one text.
const MAX_CONNECTIONS: usize = 5_000;

/// States in which `ss` prints connections.
const STATES: &[&str] = &[
    "LISTEN",
    "ESTAB",
    "UNCONN",
    "TIME-WAIT",
    "CLOSE-WAIT",
    "SYN-SENT",
    "SYN-RECV",
    "FIN-WAIT-1",
    "FIN-WAIT-2",
    "LAST-ACK",
    "CLOSING",
];

impl Reader {
    pub(super) fn line(&mut self, line: Line<'_>, out: &mut Out<'_>) -> bool {
        let text = line.text().trim();
        let has = |wanted: &[&str]| wanted.iter().all(|w| text.contains(w));
        if has(&["Recv-Q", "Send-Q"]) || has(&["Active Internet connections"]) {
            self.in_table = true;
            return true;
        }
        if is_summary(text) {
            return true;
        }
        if self.details(text) {
            return true;
        }
        let first = text.split_whitespace().next().unwrap_or_default();
        // `ss` omits the state column when it filters by state.
        let is_number = self.in_table && first.bytes().all(|b| b.is_ascii_digit());
        if !is_number
            && !STATES.contains(&first)
            && !matches!(first, "tcp" | "tcp6" | "udp" | "udp6" | "unix" | "u_str")
        {
            self.in_table = false;
            return false;
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        let is_row =
            words.len() >= 4 && self.in_table || words.len() >= 5 && words.contains(&"LISTEN");
        if !is_row {
            self.in_table = false;
            return false;
        }
        if words.contains(&"LISTEN")
            && let Some(listener) = listener(&words)
        {
            out.push(ToolOutput::Listener(listener), line.quote());
        } else if is_number || words.iter().any(|word| ["ESTAB", "ESTABLISHED"].contains(word)) {
            self.connection(&words, line);
        }
        true
    }

    fn connection(&mut self, words: &[&str], line: Line<'_>) {
        let mut ends =
            words.iter().filter(|word| word.contains(':') && !word.starts_with("users:"));
        let (Some(local), Some(peer)) = (ends.next(), ends.next()) else { return };
        if self.open.len() < MAX_CONNECTIONS {
            // The process may follow the address without a blank.
            let peer = peer.split("users:").next().unwrap_or(peer).into();
            let process = process(words).map(Into::into);
            self.open.push(Connection {
                local: (*local).into(),
                peer,
                process,
                sent: 0,
                quote: line.quote(),
            });
        }
    }

    /// The line below a connection: `cubic wscale:7,7 rto:204 … bytes_acked:41336293 …`.
    fn details(&mut self, text: &str) -> bool {
        if !self.in_table || !text.contains(" rto:") {
            return false;
        }
        let sent = text.split(' ').find_map(|word| word.strip_prefix("bytes_acked:")?.parse().ok());
        if let Some((open, sent)) = self.open.last_mut().zip(sent) {
            open.sent = sent;
        }
        true
    }

    /// Records the connected clients after all lines have been read.
    pub(super) fn close(&mut self, out: &mut Out<'_>) {
        let open = std::mem::take(&mut self.open);
        // `collect` lists the connections of a single port, which need not be 2379.
        let is_in = |port: &str, open: &Connection| {
            port_of(&open.local) == port || port_of(&open.peer) == port
        };
        let ends = open.first().into_iter().flat_map(|first| [&first.local, &first.peer]);
        let shared = ends
            .map(|end| port_of(end))
            .find(|port| *port != PEER_PORT && open.iter().all(|open| is_in(port, open)));
        let port = if open.iter().any(|open| is_in(CLIENT_PORT, open)) {
            CLIENT_PORT
        } else {
            shared.unwrap_or(CLIENT_PORT)
        };
        // A client on the same host is also listed from its own end, and only that row names its
        // program.
        let programs: BTreeMap<_, _> = open
            .iter()
            .filter(|open| port_of(&open.peer) == port)
            .map(|open| (&open.local, &open.process))
            .collect();
        let mut all: BTreeMap<(&str, Option<&str>), Connected> = BTreeMap::new();
        let mut quotes = Vec::new();
        for at in open.iter().filter(|open| port_of(&open.local) == port) {
            let address = at.peer.rsplit_once(':').map_or(&*at.peer, |(address, _)| address);
            let process = programs.get(&at.peer).and_then(|process| process.as_deref());
            let client = all.entry((address, process)).or_insert_with(|| {
                quotes.push(((address, process), at.quote.clone()));
                Connected {
                    address: address.into(),
                    process: process.map(Untrusted::from),
                    connections: 0,
                    bytes: 0,
                }
            });
            client.connections += 1;
            client.bytes += at.sent;
        }
        for (client, quote) in quotes {
            out.0.extend(
                all.remove(&client)
                    .map(|client| Quoted { value: ToolOutput::Connected(client), quote }),
            );
        }
    }
}

fn port_of(address: &str) -> &str {
    address.rsplit_once(':').map_or("", |(_, port)| port)
}

/// The program in `users:(("etcd",pid=11907,fd=7))` of ss or `812/etcd` of netstat.
fn process<'w>(words: &[&'w str]) -> Option<&'w str> {
    let from_ss = words.iter().find_map(|word| word.split_once("users:((\"")?.1.split('"').next());
    from_ss.or_else(|| words.last()?.split_once('/').map(|(_, name)| name))
}

/// `LISTEN 0 4096 10.0.0.1:2380 0.0.0.0:* users:(("etcd",pid=11907,fd=7))` of ss, also behind
/// `tcp`; `tcp 0 0 0.0.0.0:2379 0.0.0.0:* LISTEN 812/etcd` of netstat.
fn listener(words: &[&str]) -> Option<Listener> {
    // The process may follow the last address without a blank.
    let local = words.iter().find(|word| word.contains(':') && !word.starts_with("users:"))?;
    let port = local.rsplit_once(':')?.1.parse().ok()?;
    let users = words.iter().find_map(|word| word.split_once("users:((\"").map(|(_, rest)| rest));
    let (process, pid) = match users {
        Some(rest) => {
            let (name, rest) = rest.split_once('"')?;
            // iproute2 before 4 prints `("etcd",812,6)`.
            let pid = rest
                .trim_start_matches(",pid=")
                .trim_start_matches(',')
                .split(',')
                .next()
                .and_then(|pid| pid.parse().ok());
            (Some(name), pid)
        }
        None => {
            let at = words.iter().position(|word| *word == "LISTEN")?;
            let pid_and_name =
                words.get(at + 1).and_then(|word| word.split_once('/')).filter(|_| at > 0);
            (pid_and_name.map(|(_, name)| name), pid_and_name.and_then(|(pid, _)| pid.parse().ok()))
        }
    };
    // `ss` prints the queues after the state, `netstat` before the address.
    let state = words.iter().position(|word| *word == "LISTEN")?;
    let number = |at: usize| words.get(at).and_then(|word| word.parse::<u64>().ok());
    let waiting = number(state + 1).or_else(|| number(1)).unwrap_or_default();
    Some(Listener {
        address: (*local).into(),
        port,
        process: process.map(Untrusted::from),
        pid,
        waiting,
    })
}

/// `ss -s`.
fn is_summary(text: &str) -> bool {
    text.starts_with("TCP: ") && text.contains("(estab ")
        || text.starts_with("Total: ")
            && text.split_whitespace().nth(1).is_some_and(|n| n.bytes().all(|b| b.is_ascii_digit()))
        || text.starts_with("Transport ") && text.contains("IPv6")
        || starts_with_any(text, &["RAW\t", "UDP\t", "TCP\t", "INET\t", "FRAG\t"])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::{read, unknown};

    fn listener(address: &str, port: u16, process: &str, pid: u64) -> ToolOutput {
        ToolOutput::Listener(Listener {
            address: address.into(),
            port,
            process: Some(process.into()),
            pid: Some(pid),
            waiting: 0,
        })
    }

    #[test]
    fn connections_that_wait_are_counted_in_both_tables() {
        let waiting = |table: &str| match read("ss -lntp", table).first() {
            Some(ToolOutput::Listener(listener)) => listener.waiting,
            _ => panic!("nobody listens in {table}"),
        };
        assert_eq!(
            waiting(
                "LISTEN 81     4096    10.60.144.12:2379      0.0.0.0:*    users:((\"etcd\",pid=11917,fd=6))"
            ),
            81
        );
        let netstat = "Active Internet connections (only servers)\n";
        assert_eq!(
            waiting(&format!(
                "{netstat}tcp       12      0 0.0.0.0:2379            0.0.0.0:*               LISTEN      812/etcd"
            )),
            12
        );
    }

    #[test]
    fn clients_are_grouped_by_address_and_local_program() {
        let client = |address: &str, process: Option<&str>, connections, bytes| {
            ToolOutput::Connected(Connected {
                address: address.into(),
                process: process.map(Untrusted::from),
                connections,
                bytes,
            })
        };
        let ss = "Recv-Q Send-Q Local Address:Port  Peer Address:Port Process\n\
            0      0          10.0.0.1:50838    10.0.0.1:2379 users:((\"kube-apiserver\",pid=4390,fd=4))\n\
            \t cubic wscale:7,7 rto:204 rtt:0.025/0.012 bytes_acked:1 bytes_received:100000\n\
            0      0          10.0.0.1:2379    10.0.0.1:50838 users:((\"etcd\",pid=812,fd=5))\n\
            \t cubic wscale:7,7 rto:204 rtt:0.025/0.012 bytes_sent:100001 bytes_acked:100000 segs_out:4\n\
            0      0          10.0.0.1:2379    10.0.0.9:40000 users:((\"etcd\",pid=812,fd=6))\n\
            0      0          10.0.0.1:2380    10.0.0.2:40001 users:((\"etcd\",pid=812,fd=7))\n";
        let clients = [
            client("10.0.0.1", Some("kube-apiserver"), 1, 100_000),
            client("10.0.0.9", None, 1, 0),
        ];
        assert_eq!(read("ss -tnpi", ss), clients);
        let without_peers =
            ss.rsplit_once("0      0          10.0.0.1:2380").unwrap().0.replace(":2379", ":4001");
        assert_eq!(read("ss -tnpi", &without_peers), clients);
        assert!(unknown(ss).is_empty());
        let netstat = "Active Internet connections (w/o servers)\n\
            tcp        0      0 10.0.0.1:2379           10.0.0.9:40000          ESTABLISHED 812/etcd\n\
            tcp        0      0 10.0.0.1:2379           10.0.0.9:40002          ESTABLISHED 812/etcd\n";
        assert_eq!(read("netstat -tnp", netstat), [client("10.0.0.9", None, 2, 0)]);
    }

    #[test]
    fn listeners_are_read_from_old_and_new_ss_and_from_netstat() {
        let ss = "State  Recv-Q Send-Q Local Address:Port Peer Address:PortProcess                         \n\
            LISTEN 0      4096     10.65.81.13:2380      0.0.0.0:*    users:((\"etcd\",pid=11907,fd=7))\n\
            ESTAB  0      0        10.65.81.13:2380      10.65.81.11:40000 users:((\"etcd\",pid=11907,fd=12))\n";
        assert_eq!(read("ss -tnp", ss), [listener("10.65.81.13:2380", 2380, "etcd", 11907)]);
        assert!(unknown(ss).is_empty());
        assert_eq!(
            read(
                "ss -lntp",
                "LISTEN     0      128         :::2379                    :::*      users:((\"java\",812,6))"
            ),
            [listener(":::2379", 2379, "java", 812)]
        );
        let netstat = "Active Internet connections (only servers)\nProto Recv-Q Send-Q Local Address           Foreign Address         State       PID/Program name    \n\
            tcp        0      0 0.0.0.0:2379            0.0.0.0:*               LISTEN      812/etcd            \n\
            tcp6       0      0 :::22                   :::*                    LISTEN      -                   \n";
        let without_process = ToolOutput::Listener(Listener {
            address: ":::22".into(),
            port: 22,
            process: None,
            pid: None,
            waiting: 0,
        });
        assert_eq!(
            read("netstat -lntp", netstat),
            [listener("0.0.0.0:2379", 2379, "etcd", 812), without_process]
        );
        assert!(unknown(netstat).is_empty());
        assert!(unknown("Total: 24\nTCP:   433 (estab 18, closed 412, orphaned 40, timewait 70)\n\nTransport Total     IP        IPv6\nRAW\t  0         0         0        \n").is_empty());
    }
}
