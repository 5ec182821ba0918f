//! Lists words that look like host names but are generic, and finds names as whole words in a line.

use std::{ops::Range, sync::LazyLock};

use aho_corasick::AhoCorasick;

/// Words that are common in the logs of etcd and related programs. A host or member with such a
/// name is masked only in name positions; otherwise half of a log would be replaced.
const GENERIC_WORDS: &str = "admin agent alpha api apiserver app auth backup base beta boot bootstrap cache client cloud cluster compute control \
    controller controlplane core coreos data database debian default dev disk docker etc etcd etcdctl etcdmain etcdserver \
    event events example external file follower front gateway grpc head health host http https infra ingress internal \
    kernel kube kubelet kubernetes leader learner linux load local localhost lock log logs machine main manager master \
    member metrics monitor name net network new node none null one openshift peer peers plane primary private process prod \
    production prometheus proxy public raft rancher registry replica root secondary seed server service site slave snap \
    snapshot stage staging standby start started state status storage store system systemd test three true two ubuntu \
    unknown user var worker zone";

/// Public hosts and domains, and names that every site has. They reveal nothing about the site.
/// `MEMBERS…` are the manifest's placeholders for other members.
const PUBLIC: &str = "members members-http members-metrics members-peer localhost localhost.localdomain localdomain kubernetes kubernetes.default kubernetes.default.svc \
    kubernetes.default.svc.cluster.local etcd.io k8s.io kubernetes.io github.com githubusercontent.com golang.org \
    google.golang.org go.dev coreos.com quay.io gcr.io docker.io docker.com redhat.com freedesktop.org systemd.io \
    ubuntu.com debian.org centos.org kernel.org ntp.org prometheus.io grafana.com rancher.io rancher.com k3s.io rke2.io \
    openshift.com suse.com fedoraproject.org googleapis.com metadata.google.internal curl.se curl.haxx.se";

/// The prefixes of pseudonyms, which are followed by digits.
const PSEUDONYM_PREFIXES: [&str; 8] = [
    "host-",
    "site-",
    "member-",
    "prefix-",
    "api-group-",
    "key-writer-",
    "job-name-",
    super::site_words::PREFIX,
];

/// The suffix of the pseudonyms of domains and API groups.
const DOMAIN_SUFFIX: &str = ".example";

/// The matcher for the prefixes. It is never `None` in practice: the patterns are few and constant.
static SEARCH: LazyLock<Option<AhoCorasick>> =
    LazyLock::new(|| AhoCorasick::new(PSEUDONYM_PREFIXES).ok());

/// Whether a byte can be in a name.
pub(super) fn is_name_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'_')
}

/// Whether a word can be the first label of a host's name.
pub(super) fn is_label(label: &str) -> bool {
    !label.is_empty() && label.len() <= 63 && label.bytes().any(|b| b.is_ascii_alphabetic())
}

/// Whether a word is a generated hexadecimal ID, like etcd's member IDs: 16 digits, or fewer
/// without leading zeros.
pub(super) fn is_hex_id(word: &str) -> bool {
    word.len() >= 12
        && word.bytes().all(|b| b.is_ascii_hexdigit())
        && word.bytes().any(|b| b.is_ascii_digit())
}

/// Whether `name` is a member name that needs a pseudonym. A unit's `%H` or `${NAME}` only refers
/// to one, and `[` starts the marker of a removed value.
pub(super) fn is_member(name: &str) -> bool {
    !is_pseudonym(name) && !is_hex_id(name) && !name.starts_with(['%', '$', '['])
}

/// Whether a host name is specific to the site: not an address, a pseudonym or a public host.
pub(super) fn is_site_specific(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let is_public = |public: &str| {
        lower.strip_suffix(public).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
    };
    name.len() <= 253
        && name.bytes().all(is_name_byte)
        && name.bytes().any(|b| b.is_ascii_alphabetic())
        && !name.starts_with(['.', '-'])
        && !name.ends_with(['.', '-'])
        && !is_hex_id(&lower)
        && !is_pseudonym(lower.split('.').next().unwrap_or_default())
        && !PUBLIC.split(' ').any(is_public)
}

/// Whether a name has the form `host-1`, `member-03` or `site-1.example`.
pub(super) fn is_pseudonym(name: &str) -> bool {
    PSEUDONYM_PREFIXES.iter().any(|beginning| {
        let number = name
            .strip_prefix(beginning)
            .map(|rest| rest.strip_suffix(DOMAIN_SUFFIX).unwrap_or(rest));
        number
            .is_some_and(|number| !number.is_empty() && number.bytes().all(|b| b.is_ascii_digit()))
    })
}

/// Calls `take` with each string in a line that looks like a pseudonym.
pub(super) fn pseudonyms(line: &[u8], mut take: impl FnMut(String)) {
    pseudonym_spans(line, |span| {
        take(String::from_utf8_lossy(line.get(span).unwrap_or_default()).into_owned())
    });
}

/// Calls `take` with the span of each string that looks like a pseudonym.
pub(super) fn pseudonym_spans(line: &[u8], mut take: impl FnMut(Range<usize>)) {
    let Some(search) = &*SEARCH else { return };
    for found in search.find_iter(line) {
        let rest = line.get(found.end()..).unwrap_or_default();
        let digits = rest.iter().take_while(|b| b.is_ascii_digit()).count();
        let mut end = found.end() + digits;
        if matches!(line.get(found.range()), Some(b"site-" | b"api-group-")) {
            if !line.get(end..).is_some_and(|rest| rest.starts_with(DOMAIN_SUFFIX.as_bytes())) {
                continue;
            }
            end += DOMAIN_SUFFIX.len();
        }
        if digits > 0
            && is_edge_before(line, found.start())
            && !line.get(end).is_some_and(u8::is_ascii_alphanumeric)
        {
            take(found.start()..end);
        }
    }
}

/// Returns a name in which the characters that a terminal, a shell, JSON or HTML would interpret are
/// written as in a URL.
pub(super) fn percent_encoded(name: &str) -> String {
    let written = |c: char| {
        if c.is_alphanumeric() || "._-:@+=/,".contains(c) {
            return c.to_string();
        }
        c.to_string().bytes().map(|byte| format!("%{byte:02X}")).collect()
    };
    name.chars().map(written).collect()
}

/// Whether a name is long and distinctive enough to be replaced wherever it occurs as a word.
pub(super) fn is_distinctive(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let is_plain = lower.bytes().all(|b| b.is_ascii_alphabetic());
    let min_len = if is_plain { 4 } else { 3 };
    lower.len() >= min_len
        && lower.bytes().any(|b| b.is_ascii_alphabetic())
        && lower.bytes().all(is_name_byte)
        && !is_generic(&lower)
}

/// Whether every part of a name is a generic word, as in `etcd-server`.
pub(super) fn is_generic(name: &str) -> bool {
    let mut parts = name.split(['-', '_', '.']).filter(|part| !part.is_empty());
    // `etcd2` and `etcd3` are the names of Kubernetes storage backends.
    parts.all(|part| {
        GENERIC_WORDS.split(' ').any(|word| word == part)
            || matches!(part, "etcd2" | "etcd3" | "k8s" | "v2" | "v3" | "k3s" | "rke2")
    })
}

/// Whether a span is a whole word. A program name before its PID, as in `db[17]:`, does not count.
pub(super) fn is_word(line: &[u8], span: &Range<usize>) -> bool {
    let next_byte = line.get(span.end).copied();
    let is_program =
        next_byte == Some(b'[') && line.get(span.end + 1).is_some_and(u8::is_ascii_digit);
    is_edge_before(line, span.start)
        && !next_byte.is_some_and(|b| b.is_ascii_alphanumeric())
        && !is_program
}

/// Whether a word can start at `at`. The `n` of an escaped `\n` in JSON is not a letter.
fn is_edge_before(line: &[u8], at: usize) -> bool {
    let before = |n: usize| at.checked_sub(n).and_then(|at| line.get(at)).copied();
    match before(1) {
        Some(b'n' | b't' | b'r') => before(2) == Some(b'\\'),
        Some(before) => !before.is_ascii_alphanumeric(),
        None => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_that_is_a_word_of_etcd_is_not_replaced_everywhere() {
        for bound in ["etcd", "default", "etcd-server", "m1", "a", "etcd3", "17"] {
            assert!(!is_distinctive(bound), "{bound}");
        }
        for free in ["db-1", "etcd-a", "paris", "node1", "etcd-0", "infra0", "db1"] {
            assert!(is_distinctive(free), "{free}");
        }
    }
}
