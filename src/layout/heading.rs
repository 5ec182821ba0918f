//! Recognizes the headings that people and tools print between the outputs of different hosts.

use std::net::Ipv4Addr;

use super::{loose::node_of, pods::node_by_pod, prompt::is_host};

/// Returns the host that a heading names, or `None` if the line is not such a heading.
pub(super) fn heading(text: &str) -> Option<&str> {
    let text = text.trim();
    // Most lines are too long or begin with the wrong character.
    const MAX_HEADING_LEN: usize = 200;
    if text.len() > MAX_HEADING_LEN {
        return None;
    }
    // The first and last characters rule out most lines.
    match text.as_bytes().first()? {
        b'[' => pssh_heading(text),
        b'=' | b'-' | b'*' | b'#' | b'>' | b'+' | b'~' => {
            tail_heading(text).or_else(|| banner_heading(text))
        }
        _ if memchr::memchr(b'|', text.as_bytes()).is_some() => ansible_heading(text),
        _ => None,
    }
    .or_else(|| if text.ends_with([':', '：', '】']) { handwritten_heading(text) } else { None })
}

/// Whether a heading may be about anything numbered, since no tool's format makes its word a host.
pub fn is_guessed_heading(text: &str) -> bool {
    tail_heading(text.trim()).or_else(|| banner_heading(text.trim())).is_some()
}

/// Whether a line is one of the two separators that dshbak prints around a host's name.
pub(super) fn is_dshbak_separator(text: &str) -> bool {
    text.len() == 16 && text.bytes().all(|b| b == b'-')
}

/// Returns the host if the line after a dshbak separator consists of a host name.
pub(super) fn dshbak_host(text: &str) -> Option<&str> {
    Some(text).filter(|name| looks_like_host(name))
}

/// Parses `==> etcd-1.log <==`, which `tail` and `head` print before each of several files.
fn tail_heading(text: &str) -> Option<&str> {
    let path = text.strip_prefix("==> ")?.strip_suffix(" <==")?;
    let name = path.rsplit('/').next().unwrap_or(path);
    let stem = name.split_once('.').map_or(name, |(stem, _)| stem);
    let is_dated = stem.split(|c: char| !c.is_ascii_digit()).any(|digits| digits.len() > 3);
    let by_name = || Some(stem).filter(|stem| looks_like_host(stem) && !is_dated);
    // `db-1/etcd.log`, from `tail */etcd.log`. Deeper paths are ignored, because ordinary folders
    // on a host also have numbers in their names.
    let by_folder = || {
        path.trim_start_matches("./")
            .split_once('/')
            .filter(|(folder, rest)| *rest == name && looks_like_host(folder))
    };
    let by_folder = || by_folder().map(|(folder, _)| folder);
    node_by_pod(path.trim_start_matches('/'))
        .or_else(|| node_of(path))
        .or_else(by_name)
        .or_else(by_folder)
}

/// Parses Ansible's `db-1 | CHANGED | rc=0 >>` and `db-1 | SUCCESS => {`.
fn ansible_heading(text: &str) -> Option<&str> {
    let (host, rest) = text.split_once(" | ")?;
    let is_status = ["CHANGED", "SUCCESS", "FAILED", "UNREACHABLE!"]
        .iter()
        .any(|status| rest.starts_with(status));
    let is_open = rest.ends_with(">>") || rest.ends_with("=> {") || rest.contains("rc=");
    (is_status && is_open && is_host(host)).then_some(host)
}

/// Parses pssh's `[1] 10:20:30 [SUCCESS] 10.0.0.1`.
fn pssh_heading(text: &str) -> Option<&str> {
    let (_, rest) = text.strip_prefix('[')?.split_once("] ")?;
    let (_, rest) = rest.split_once(' ')?;
    let host = rest
        .strip_prefix("[SUCCESS] ")
        .or_else(|| rest.strip_prefix("[FAILURE] "))?
        .split(' ')
        .next()?;
    let host = host.rsplit('@').next().unwrap_or(host);
    is_host(host).then_some(host)
}

/// Parses handwritten headings such as `节点 10.0.0.1 日志如下：`, `【master1】` and `node-2 logs:`. Only
/// one name and known label words are allowed.
fn handwritten_heading(text: &str) -> Option<&str> {
    const MAX_LABEL_LEN: usize = 80;
    if text.len() > MAX_LABEL_LEN {
        return None;
    }
    let inner = text.strip_prefix('【').and_then(|text| text.strip_suffix('】'));
    let inner = inner.or_else(|| text.strip_suffix([':', '：']))?;
    let mut name = None;
    for part in
        inner.split(|c: char| c.is_whitespace() || !c.is_ascii()).filter(|part| !part.is_empty())
    {
        let is_label = LABELS.iter().any(|label| part.eq_ignore_ascii_case(label));
        if !is_label && name.replace(part).is_some() {
            return None;
        }
    }
    let is_other_non_ascii = |c: char| !c.is_ascii() && !CHINESE_LABEL_CHARS.contains(&c);
    name.filter(|name| {
        !inner.contains(is_other_non_ascii)
            && (name.parse::<Ipv4Addr>().is_ok() || has_node_prefix(name))
    })
}

/// Words that may accompany the name in a handwritten heading.
const LABELS: &[&str] = &[
    "log", "logs", "output", "node", "host", "server", "machine", "member", "on", "of", "from",
    "etcd",
];

/// The characters of the Chinese label words `节点`, `主机`, `服务器`, `机器`, `成员`, `日志`, `输出`, `结果`, `如下`,
/// `的`, `上`, `在`.
const CHINESE_LABEL_CHARS: &[char] = &[
    '节', '点', '主', '机', '服', '务', '器', '成', '员', '日', '志', '输', '出', '结', '果', '如',
    '下', '的', '上', '在',
];

/// Whether a host-like name has a prefix that is typical of nodes. YAML keys, disks and protocols
/// also have numbers in their names.
fn has_node_prefix(word: &str) -> bool {
    const PREFIXES: &[&str] = &[
        "control",
        "controller",
        "controlplane",
        "cp",
        "db",
        "etcd",
        "host",
        "infra",
        "k",
        "kube",
        "m",
        "manager",
        "master",
        "member",
        "n",
        "node",
        "server",
        "vm",
        "worker",
    ];
    let letters = word
        .split(|c: char| !c.is_ascii_alphabetic())
        .next()
        .unwrap_or_default()
        .to_ascii_lowercase();
    looks_like_host(word) && PREFIXES.contains(&letters.as_str())
}

/// Parses `=== db-1 ===`, `--- node 10.0.0.1 ---` and `#### db-1`, as printed by shell loops over
/// hosts.
fn banner_heading(text: &str) -> Option<&str> {
    const MIN_BANNER_CHARS: usize = 2;
    let rule = text.chars().next().filter(|c| "=-*#>+~".contains(*c))?;
    let inner = text.trim_start_matches(rule);
    let before = text.len() - inner.len();
    let named = inner.trim_end_matches(|c| c == rule || rule == '>' && c == '<');
    let is_ruled = before >= MIN_BANNER_CHARS && (named.len() < inner.len() || rule == '#');
    let mut words = named.trim().trim_end_matches(':').split(' ');
    let (first, second, third) = (words.next()?, words.next(), words.next());
    let name = match second {
        Some(name)
            if HOST_WORDS
                .iter()
                .any(|word| first.trim_end_matches(':').eq_ignore_ascii_case(word)) =>
        {
            name
        }
        Some(_) => return None,
        None => first,
    };
    (is_ruled && third.is_none() && looks_like_host(name)).then_some(name)
}

/// Words that may precede the name in a banner.
const HOST_WORDS: &[&str] = &["host", "node", "server", "member", "on", "pod", "machine"];

/// Words that are often numbered but are not hosts, as in `=== step-2 ===`.
const NUMBERED_NON_HOSTS: &[&str] = &[
    "appendix",
    "attempt",
    "attachment",
    "case",
    "chapter",
    "day",
    "example",
    "file",
    "figure",
    "iteration",
    "line",
    "log",
    "option",
    "page",
    "part",
    "phase",
    "question",
    "round",
    "run",
    "scenario",
    "section",
    "solution",
    "step",
    "test",
    "try",
    "update",
    "v",
];

/// Whether a word looks like one of several hosts: an address, or a name that contains a digit or
/// ends in a single letter.
fn looks_like_host(word: &str) -> bool {
    let letters = word
        .split(|c: char| !c.is_ascii_alphabetic())
        .next()
        .unwrap_or_default()
        .to_ascii_lowercase();
    let is_lettered = word.rsplit_once('-').is_some_and(|(_, last)| last.len() == 1);
    let is_one_of_many = is_lettered || word.bytes().any(|b| b.is_ascii_digit());
    let is_name =
        !letters.is_empty() && is_one_of_many && !NUMBERED_NON_HOSTS.contains(&letters.as_str());
    // `etcd3` and `k8s` are programs.
    let is_program =
        ["etcd2", "etcd3", "k8s", "k3s", "rke2", "k0s", "etcd-v2", "etcd-v3"].contains(&word);
    word.len() > 1 && is_host(word) && (word.parse::<Ipv4Addr>().is_ok() || is_name && !is_program)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headings_of_tools_and_loops_name_the_host_whose_output_follows() {
        for (text, host) in [
            ("==> etcd-1.log <==", "etcd-1"),
            ("==> /var/log/pods/kube-system_etcd-db-1_0c4/etcd/0.log <==", "db-1"),
            ("==> nodes/db-2/etcd.log <==", "db-2"),
            ("==> ./etcd-b/etcd.log <==", "etcd-b"),
            ("db-1 | CHANGED | rc=0 >>", "db-1"),
            ("10.0.0.1 | FAILED | rc=1 >>", "10.0.0.1"),
            ("controlplane | SUCCESS => {", "controlplane"),
            ("=== db-1 ===", "db-1"),
            ("=== etcd-c ===", "etcd-c"),
            ("-----10.0.0.1-----", "10.0.0.1"),
            ("--- node db1.example.org ---", "db1.example.org"),
            ("#### Host: db-1", "db-1"),
            (">>> m1 <<<", "m1"),
            ("*** m1: ***", "m1"),
            ("[1] 10:20:30 [SUCCESS] root@10.0.0.1", "10.0.0.1"),
            ("10.0.0.1:", "10.0.0.1"),
            ("节点10.0.0.1的日志如下：", "10.0.0.1"),
            ("【master1】", "master1"),
            ("node-2 logs:", "node-2"),
            ("etcd-2 日志：", "etcd-2"),
        ] {
            assert_eq!(heading(text), Some(host), "{text}");
        }
    }

    #[test]
    fn other_headings_and_lines_name_no_host() {
        for text in [
            "==> /var/log/etcd.log <==",
            "==> etcd-20261122.log <==",
            "==> current.log <==",
            "=== step-2 ===",
            "=== v3.5.1 ===",
            "=== etcd3 ===",
            "=== member-list ===",
            "==> kube-apiserver.log <==",
            "=== logs ===",
            "=== 2 ===",
            "### etcdctl endpoint status",
            "# db-1",
            "--- db-1",
            "-- db-1 --x",
            "--- a/etcd1.yaml",
            "+++ b/etcd1.yaml",
            "-- Boot 3c1 --",
            "==== START logs for container etcd of pod kube-system/etcd-a ====",
            "| db-1 | CHANGED |",
            "a1 | started | etcd-1 | http://10.0.0.1:2380",
            "----------",
            "eth0:",
            "sha256:",
            "10.0.0.1 和 10.0.0.2:",
            "10.0.0.1 无法连接：",
            "see node-2 logs and node-3:",
            "image: etcd-1",
            "",
        ] {
            assert_eq!(heading(text), None, "{text}");
        }
    }
}
