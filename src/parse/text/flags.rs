//! Collects the etcd command lines of one passage.

use crate::{
    bundle::Quote,
    parse::{
        config::cmdline::{EtcdFlags, Origin},
        etcdctl::Quoted,
    },
};

/// Maximum number of command lines per passage.
const MAX_COMMAND_LINES: usize = 256;

/// Stores a command line. Of identical ones from a log, keeps only the first and the last: a
/// crash-looping member logs it at each start.
pub(super) fn keep_flags(all: &mut Vec<Quoted<EtcdFlags>>, command_line: Quoted<EtcdFlags>) {
    let is_same = |other: &Quoted<EtcdFlags>| {
        command_line.value.origin == Origin::Log && other.value == command_line.value
    };
    let again = all.iter().enumerate().filter(|(_, other)| is_same(other)).nth(1).map(|(at, _)| at);
    // Always keep the newest, which matters most.
    if let Some(at) = again.or((all.len() >= MAX_COMMAND_LINES).then(|| all.len() - 1)) {
        all.remove(at);
    }
    all.push(command_line);
}

/// Records that the newest command line of a log was logged again at `quote`.
pub(super) fn keep_flags_again(all: &mut Vec<Quoted<EtcdFlags>>, quote: Quote) {
    let Some((last, before)) = all.split_last_mut() else { return };
    if before.iter().any(|other| other.value == last.value) {
        last.quote = quote;
    } else {
        let last_value = last.value.clone();
        keep_flags(all, Quoted { value: last_value, quote });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{bundle::Source, parse::config::cmdline::etcd_flags};

    #[test]
    fn a_crash_looping_member_uses_bounded_memory() {
        let source = Source::new("etcd.log");
        let quoted_flags = |name: &str, origin| {
            let text = format!("etcd --name={name} --data-dir=/d");
            Quoted {
                value: EtcdFlags { origin, ..etcd_flags(&text).unwrap() },
                quote: source.line(1, &text).quote(),
            }
        };
        let mut all = Vec::new();
        (0..1000).for_each(|n| {
            keep_flags(&mut all, quoted_flags(if n % 2 == 0 { "a" } else { "b" }, Origin::Log))
        });
        assert_eq!(all.len(), 4);
        let mut again = all.clone();
        keep_flags_again(&mut again, source.line(7, "x").quote());
        let newest = all[3].value.clone();
        keep_flags(&mut all, Quoted { value: newest, quote: source.line(7, "x").quote() });
        assert!(again == all && again[3].quote.citation().line() == 7);
        (0..1000).for_each(|n| keep_flags(&mut all, quoted_flags(&n.to_string(), Origin::Ps)));
        assert_eq!(
            (all.len(), all.last().and_then(|last| last.value.name.clone())),
            (MAX_COMMAND_LINES, Some("999".into()))
        );
    }
}
