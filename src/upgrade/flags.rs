//! Finds the flags of a command line that a release rejects.

use crate::{
    catalog::{RemovedFlag, boolean},
    parse::config::cmdline::EtcdFlags,
    text::Untrusted,
};

/// A flag that a release rejects, and its replacement.
#[derive(PartialEq, Eq)]
pub(super) struct Refused {
    pub(super) flag: String,
    pub(super) instead: Option<String>,
}

/// Returns the flags that the series `to` rejects, in command-line order.
pub(super) fn refused(flags: &EtcdFlags, to: (u64, u64)) -> Vec<Refused> {
    let check_flag = |name: &str, value: Option<&str>| {
        let removed = RemovedFlag::find(name, value).filter(|gone| gone.since <= to)?;
        Some(Refused {
            flag: removed.format_flag(name),
            instead: removed.replacement(name, boolean(value)),
        })
    };
    flags
        .all
        .iter()
        .filter_map(|(name, value)| check_flag(name.raw(), value.as_ref().map(Untrusted::raw)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::config::cmdline::etcd_flags;

    fn refused_by(line: &str, to: (u64, u64)) -> Vec<(String, Option<String>)> {
        refused(&etcd_flags(line).unwrap(), to)
            .into_iter()
            .map(|refused| (refused.flag, refused.instead))
            .collect()
    }

    #[test]
    fn a_flag_is_refused_starting_with_the_release_that_removed_it() {
        let line = "etcd --name=a --experimental-initial-corrupt-check=true --experimental-corrupt-check-time=1m --enable-v2";
        assert_eq!(refused_by(line, (3, 5)), []);
        assert_eq!(refused_by(line, (3, 6)), [("--enable-v2".to_owned(), None)]);
        let replaced = |flag: &str, instead: &str| (flag.to_owned(), Some(instead.to_owned()));
        let at_3_7 = refused_by(line, (3, 7));
        assert_eq!(
            at_3_7[0],
            replaced(
                "--experimental-initial-corrupt-check",
                "--feature-gates=InitialCorruptCheck=true"
            )
        );
        assert_eq!(
            at_3_7[1],
            replaced("--experimental-corrupt-check-time", "--corrupt-check-time")
        );
    }

    #[test]
    fn a_flag_that_was_off_stays_off() {
        let instead = |flag: &str| refused_by(&format!("etcd --name=a {flag}"), (3, 7)).remove(0).1;
        for (flag, new) in [
            (
                "--experimental-initial-corrupt-check=false",
                "--feature-gates=InitialCorruptCheck=false",
            ),
            (
                "--experimental-txn-mode-write-with-shared-buffer=0",
                "--feature-gates=TxnModeWriteWithSharedBuffer=false",
            ),
            ("--experimental-enable-lease-checkpoint", "--feature-gates=LeaseCheckpoint=true"),
            (
                "--experimental-peer-skip-client-san-verification=False",
                "--peer-skip-client-san-verification=false",
            ),
            ("--experimental-memory-mlock=$LOCK", "--memory-mlock=<OLD_VALUE>"),
            ("--debug", "--log-level=debug"),
        ] {
            assert_eq!(instead(flag).as_deref(), Some(new), "{flag}");
        }
        assert_eq!(instead("--debug=false"), None);
    }

    #[test]
    fn only_the_capnslog_logger_is_refused() {
        assert_eq!(refused_by("etcd --logger=zap", (3, 7)), []);
        assert_eq!(refused_by("etcd --logger=capnslog", (3, 5))[0].0, "--logger=capnslog");
    }
}
