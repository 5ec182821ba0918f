//! Recognizes errors that differ only in the source port, whose reason need not be looked up again.

use crate::catalog::messages::Reason;

/// Whether a reason is independent of the source port, which differs for each attempt.
pub(super) fn is_port_independent(reason: Reason) -> bool {
    matches!(
        reason,
        Reason::Refused
            | Reason::DialTimeout
            | Reason::SilentTimeout
            | Reason::NoRoute
            | Reason::NameUnresolved
    )
}

/// Returns the length of the common prefix. Compares eight bytes at a time, because errors are
/// long.
fn common_prefix_len(a: &[u8], b: &[u8]) -> usize {
    let words = a.as_chunks().0.iter().zip(b.as_chunks().0);
    let same =
        8 * words.take_while(|(a, b)| u64::from_le_bytes(**a) == u64::from_le_bytes(**b)).count();
    let (a, b) = (a.get(same..).unwrap_or_default(), b.get(same..).unwrap_or_default());
    same + a.iter().zip(b).take_while(|(a, b)| a == b).count()
}

/// Whether two texts differ only in numbers of more than four digits. Service ports, such as that
/// of DNS, are shorter.
pub(super) fn differ_in_ports(a: &str, b: &str) -> bool {
    const SHORT: usize = 4;
    let (a, b) = (a.as_bytes(), b.as_bytes());
    let (mut at, mut to) = (0, 0);
    loop {
        let same =
            common_prefix_len(a.get(at..).unwrap_or_default(), b.get(to..).unwrap_or_default());
        (at, to) = (at + same, to + same);
        if at == a.len() && to == b.len() {
            return true;
        }
        let begin = a
            .get(..at)
            .unwrap_or_default()
            .iter()
            .rev()
            .take_while(|byte| byte.is_ascii_digit())
            .count();
        let end = |text: &[u8], at: usize| {
            text.get(at..).into_iter().flatten().take_while(|byte| byte.is_ascii_digit()).count()
        };
        let (rest_of_a, rest_of_b) = (end(a, at), end(b, to));
        if rest_of_a + rest_of_b == 0 || begin + rest_of_a.min(rest_of_b) <= SHORT {
            return false;
        }
        (at, to) = (at + rest_of_a, to + rest_of_b);
    }
}

#[test]
fn errors_that_differ_only_in_the_source_port_are_equal() {
    let error = |from: &str, dns: &str| {
        format!(
            "dial tcp: lookup db-2 on 10.0.0.2:{dns}: read udp 10.0.0.1:{from}->10.0.0.2:{dns}: i/o timeout"
        )
    };
    assert!(
        differ_in_ports(&error("45210", "53"), &error("45999", "53"))
            && differ_in_ports("a 12345", "a 12345")
    );
    assert!(
        !differ_in_ports(&error("45210", "53"), &error("45210", "54"))
            && !differ_in_ports("12345a", "12345b")
    );
    assert!(!differ_in_ports("port 2379", "port 2380") && !differ_in_ports("a", "ab"));
}
