//! Finds the positions in a line that hold a host or member name: URLs, DNS lookups, certificates
//! and etcd's settings.

use std::{ops::Range, sync::LazyLock};

use aho_corasick::AhoCorasick;

use super::words::{is_name_byte, is_site_specific};

/// The kind of name at a position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NameKind {
    Host,
    Member,
}

/// The kind of text that introduces a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lead {
    /// `://HOST`, and `NAME=http://` before it.
    Url,
    /// `lookup HOST on …`, `lookup HOST: …`.
    Lookup,
    /// `DNS:HOST`, `nodes/HOST/`.
    Host,
    /// `nodeName: HOST`, `ConditionHost=HOST`, with or without quotes.
    HostSetting,
    /// `--host-whitelist=HOST,HOST`, also as a variable or a key of YAML.
    HostList,
    /// `host: HOST` in a manifest's probe.
    Probe,
    /// `image: HOST/etcd`, `Config.Image=HOST:5000/etcd`.
    Image,
    /// `Node:  HOST/ADDRESS`, as kubectl describes a pod.
    Node,
    /// `CN = HOST` in a certificate, but only with a dot in it: CAs and clients have names there
    /// too.
    Subject,
    /// `"server-name":"HOST"`, `ServerName "HOST"`.
    QuotedHost,
    /// `"dns-names":["HOST","HOST"]`.
    Hosts,
    /// `is valid for HOST, HOST, not HOST`.
    ValidFor,
    /// `HOST:2379`.
    Port,
    /// `--name NAME`, `name = NAME`, `"name":"NAME"`, `Name:NAME`, ` name=NAME`.
    Name,
    /// `, started, NAME,` or `| started | NAME |`, also with the box-drawing characters of etcdctl
    /// 3.6 and later.
    Listed,
    /// `member NAME has already been bootstrapped`.
    Member,
}

const LEADS: &[(&str, Lead)] = &[
    ("://", Lead::Url),
    ("lookup ", Lead::Lookup),
    ("dns:", Lead::Host),
    ("nodes/", Lead::Host),
    ("nodename: ", Lead::HostSetting),
    ("node-name: ", Lead::HostSetting),
    ("--node-name=", Lead::HostSetting),
    ("kubernetes.io/hostname: ", Lead::HostSetting),
    ("conditionhost=", Lead::HostSetting),
    ("asserthost=", Lead::HostSetting),
    ("discovery-srv", Lead::HostList),
    ("discovery_srv", Lead::HostList),
    ("allowed-hostname", Lead::HostList),
    ("allowed_hostname", Lead::HostList),
    ("allowed-cn", Lead::HostList),
    ("allowed_cn", Lead::HostList),
    ("host-whitelist", Lead::HostList),
    ("host_whitelist", Lead::HostList),
    ("host: ", Lead::Probe),
    ("image: ", Lead::Image),
    (".image=", Lead::Image),
    ("node: ", Lead::Node),
    ("cn=", Lead::Subject),
    ("cn = ", Lead::Subject),
    ("servername", Lead::QuotedHost),
    ("server-name", Lead::QuotedHost),
    ("_hostname", Lead::QuotedHost),
    ("dns-names", Lead::Hosts),
    (" valid for ", Lead::ValidFor),
    (":2379", Lead::Port),
    (":2380", Lead::Port),
    (":2381", Lead::Port),
    (":4001", Lead::Port),
    (":7001", Lead::Port),
    (":6443", Lead::Port),
    ("name", Lead::Name),
    (", started, ", Lead::Listed),
    ("| started | ", Lead::Listed),
    ("│ started │ ", Lead::Listed),
    ("member ", Lead::Member),
];

/// The matcher for `LEADS`. It is never `None` in practice: the patterns are few and constant.
static SEARCH: LazyLock<Option<AhoCorasick>> = LazyLock::new(|| {
    AhoCorasick::builder()
        .ascii_case_insensitive(true)
        .build(LEADS.iter().map(|(word, _)| word))
        .ok()
});

/// The suffixes of settings that take URLs. Such a name before `=` is not a member name.
const URL_SETTING_SUFFIXES: &[&str] = &[
    "urls",
    "url",
    "cluster",
    "proxy",
    "discovery",
    "endpoints",
    "endpoint",
    "servers",
    "server",
    "addr",
    "address",
    "host",
    "hosts",
    "target",
    "image",
    "peers",
    "uri",
];

/// The endings of the settings that take bare hosts.
pub(super) const HOST_LISTS: [&str; 4] =
    ["discovery-srv", "allowed-hostname", "allowed-cn", "host-whitelist"];

const MAX_NAME_LEN: usize = 253;

/// Returns the span and kind of each host or member name in a line.
pub(super) fn find_names(line: &[u8]) -> Vec<(Range<usize>, NameKind)> {
    let mut places = Vec::new();
    places.extend(leading_host(line).map(|span| (span, NameKind::Host)));
    let Some(search) = &*SEARCH else { return places };
    for found in search.find_overlapping_iter(line) {
        let Some((_, lead)) = LEADS.get(found.pattern().as_usize()) else { continue };
        let (start, end) = (found.start(), found.end());
        let mut add = |span: Range<usize>, place| {
            if !span.is_empty() && span.len() <= MAX_NAME_LEN {
                places.push((span, place));
            }
        };
        match lead {
            // gRPC's own URLs have synthetic hosts: `endpoint://client-…/`.
            Lead::Url if !is_http(line, start) => {}
            Lead::Url => {
                add(host_of_url(line, end), NameKind::Host);
                add(member_before(line, start), NameKind::Member);
            }
            Lead::Lookup => {
                let span = word(line, end);
                let after_span = rest(line, span.end);
                if after_span.starts_with(b" on ") || after_span.starts_with(b":") {
                    add(span, NameKind::Host);
                }
            }
            Lead::Host => add(word(line, end), NameKind::Host),
            Lead::HostSetting => add(value_at(line, end), NameKind::Host),
            Lead::HostList => hosts_of_setting(line, end, |span| add(span, NameKind::Host)),
            Lead::Probe if text_start(line).is_some() => add(value_at(line, end), NameKind::Host),
            Lead::Probe => {}
            Lead::Image => add(registry_at(line, end), NameKind::Host),
            Lead::Node => {
                let blanks = rest(line, end).iter().take_while(|b| **b == b' ').count();
                let span = word(line, end + blanks);
                if byte(line, span.end) == Some(b'/') {
                    add(span, NameKind::Host);
                }
            }
            Lead::Subject => {
                let span = word(line, end);
                if line.get(span.clone()).is_some_and(|name| name.contains(&b'.')) {
                    add(span, NameKind::Host);
                }
            }
            Lead::QuotedHost => add(in_quotes(line, end), NameKind::Host),
            Lead::Hosts => list(line, end, |span| add(span, NameKind::Host)),
            Lead::ValidFor => valid_for(line, end, |span| add(span, NameKind::Host)),
            Lead::Port if !byte(line, end).is_some_and(|b| b.is_ascii_alphanumeric()) => {
                add(word_before(line, start), NameKind::Host);
            }
            Lead::Port => {}
            Lead::Name => add(member_of_setting(line, start, end), NameKind::Member),
            Lead::Listed => {
                let blanks = rest(line, end).iter().take_while(|b| **b == b' ').count();
                add(
                    until(line, end + blanks, |b| matches!(b, b',' | b' ' | b'|')),
                    NameKind::Member,
                );
            }
            Lead::Member => {
                let span = word(line, end);
                if rest(line, span.end).starts_with(b" has already been bootstrapped") {
                    add(span, NameKind::Member);
                }
            }
        }
    }
    places
}

fn byte(line: &[u8], at: usize) -> Option<u8> {
    line.get(at).copied()
}

fn rest(line: &[u8], at: usize) -> &[u8] {
    line.get(at..).unwrap_or_default()
}

fn until(line: &[u8], from: usize, ends: impl Fn(u8) -> bool) -> Range<usize> {
    from..from + rest(line, from).iter().take(MAX_NAME_LEN + 1).take_while(|b| !ends(**b)).count()
}

/// Returns the name that starts at `from`, without trailing dots or dashes.
fn word(line: &[u8], from: usize) -> Range<usize> {
    let span = until(line, from, |b| !is_name_byte(b));
    let points = line
        .get(span.clone())
        .unwrap_or_default()
        .iter()
        .rev()
        .take_while(|b| matches!(b, b'.' | b'-'))
        .count();
    span.start..span.end - points
}

/// Returns the name at the start of a setting's value, behind a quote or a negation.
fn value_at(line: &[u8], from: usize) -> Range<usize> {
    word(line, from + usize::from(matches!(byte(line, from), Some(b'"' | b'\'' | b'!'))))
}

/// Returns the position of the text in `PATH:LINE:text`, a line of a file that defines etcd.
pub(super) fn text_start(line: &[u8]) -> Option<usize> {
    if !line.starts_with(b"/") {
        return None;
    }
    let path = until(line, 0, |b| b == b':');
    let number = until(line, path.end + 1, |b| !b.is_ascii_digit());
    (!number.is_empty() && byte(line, number.end) == Some(b':')).then_some(number.end + 1)
}

/// Calls `add` with each host behind a setting's name. In a log, prose may follow a blank.
fn hosts_of_setting(line: &[u8], from: usize, mut add: impl FnMut(Range<usize>)) {
    let mut at = match byte(line, from) {
        Some(b'=') => from + 1,
        Some(b':' | b' ') if text_start(line).is_some() => until(line, from + 1, |b| b != b' ').end,
        _ => return,
    };
    if rest(line, at).starts_with(b"[") {
        // The marker of a removed value looks like a list.
        if rest(line, word(line, at + 1).end).starts_with(b" removed") {
            return;
        }
        at += 1;
    }
    loop {
        let span = value_at(line, at);
        let end = until(line, span.end, |b| !matches!(b, b'"' | b'\'')).end;
        let is_last = span.is_empty() || byte(line, end) != Some(b',');
        add(span);
        if is_last {
            return;
        }
        at = until(line, end + 1, |b| b != b' ').end;
    }
}

/// Returns the site's own registry in the name of an image. A first part without a dot is a user.
fn registry_at(line: &[u8], from: usize) -> Range<usize> {
    let span = value_at(line, from);
    let name = String::from_utf8_lossy(line.get(span.clone()).unwrap_or_default());
    let is_host = name.contains('.') && matches!(byte(line, span.end), Some(b'/' | b':'));
    if is_host && is_site_specific(&name) { span } else { from..from }
}

fn word_before(line: &[u8], end: usize) -> Range<usize> {
    let before = line.get(end.saturating_sub(MAX_NAME_LEN + 1)..end).unwrap_or_default();
    end - before.iter().rev().take_while(|b| is_name_byte(**b)).count()..end
}

/// Returns the host after `://` and any credentials. The span is empty for a bracketed address.
fn host_of_url(line: &[u8], from: usize) -> Range<usize> {
    let ends = |b: u8| {
        b.is_ascii_whitespace()
            || matches!(b, b'/' | b'"' | b'\'' | b'\\' | b'<' | b'>' | b'`' | b',')
    };
    let authority = until(line, from, ends);
    let user = line.get(authority.clone()).and_then(|all| memchr::memrchr(b'@', all));
    word(line, user.map_or(from, |at| from + at + 1))
}

/// Whether `http` or `https` precedes `://`.
fn is_http(line: &[u8], colon: usize) -> bool {
    let scheme = line.get(colon.saturating_sub(5)..colon).unwrap_or_default().to_ascii_lowercase();
    scheme.ends_with(b"http") || scheme == b"https"
}

/// Returns NAME in `NAME=http://`, unless it is the name of a setting.
fn member_before(line: &[u8], colon: usize) -> Range<usize> {
    let none = colon..colon;
    let length = if line.get(..colon).is_some_and(|text| text.ends_with(b"s")) { 5 } else { 4 };
    let Some(sign) = (colon - length).checked_sub(1).filter(|at| byte(line, *at) == Some(b'='))
    else {
        return none;
    };
    let span = word_before(line, sign);
    let name =
        String::from_utf8_lossy(line.get(span.clone()).unwrap_or_default()).to_ascii_lowercase();
    let is_setting =
        name.starts_with('-') || URL_SETTING_SUFFIXES.iter().any(|end| name.ends_with(end));
    if is_setting { none } else { span }
}

/// Returns the quoted text after a name and its separator, at any depth of escaping.
fn in_quotes(line: &[u8], from: usize) -> Range<usize> {
    let marks = rest(line, from)
        .iter()
        .take(12)
        .take_while(|b| matches!(b, b'"' | b'\\' | b':' | b' ' | b'='))
        .count();
    let begin = from + marks;
    match begin.checked_sub(1).and_then(|at| byte(line, at)) {
        Some(b'"') if marks > 0 => until(line, begin, |b| matches!(b, b'"' | b'\\')),
        _ => begin..begin,
    }
}

/// Calls `add` with each name in a bracketed list.
fn list(line: &[u8], from: usize, mut add: impl FnMut(Range<usize>)) {
    let all = until_bracket(line, from);
    let mut at = from;
    while at < all {
        let span = word(line, at);
        at = span.end.max(at) + 1;
        add(span);
    }
}

fn until_bracket(line: &[u8], from: usize) -> usize {
    let near = line.get(from..line.len().min(from + 16 * MAX_NAME_LEN)).unwrap_or_default();
    from + memchr::memchr(b']', near).unwrap_or(0)
}

/// Calls `add` with each host in Go's error `certificate is valid for HOST, HOST, not HOST`.
fn valid_for(line: &[u8], from: usize, mut add: impl FnMut(Range<usize>)) {
    let mut at = from;
    loop {
        let span = word(line, at);
        let end = span.end;
        if line.get(span.clone()) != Some(b"any") && line.get(span.clone()) != Some(b"only") {
            add(span);
        }
        let next = rest(line, end);
        at = match (next.strip_prefix(b", not "), next.strip_prefix(b", ")) {
            (Some(_), _) => {
                add(word(line, end + 6));
                return;
            }
            (None, Some(_)) => end + 2,
            (None, None) => return,
        };
    }
}

/// Returns the value after `name` if that is etcd's member name setting.
fn member_of_setting(line: &[u8], start: usize, end: usize) -> Range<usize> {
    let none = end..end;
    let before = line.get(start.saturating_sub(24)..start).unwrap_or_default();
    let is_flag = before.ends_with(b"--") || before.ends_with(b" -") || before.ends_with(b"\"-");
    let is_variable = before.ends_with(b"ETCD_");
    let is_edge = |text: &[u8]| text.last().is_none_or(|b| !is_name_byte(*b));
    match byte(line, end) {
        Some(b'=') if is_flag || is_variable => quoted_or_word(line, end + 1),
        Some(b' ') if is_flag => quoted_or_word(line, end + 1),
        Some(b'"') if is_flag => {
            in_quotes(line, end + if rest(line, end).starts_with(b"\",\"") { 2 } else { 0 })
        }
        Some(b'=')
            if is_edge(before)
                && memchr::memmem::find(rest(line, end), b" peerURLs=").is_some() =>
        {
            until(line, end + 1, |b| b == b' ')
        }
        Some(b' ')
            if rest(line, end).starts_with(b" = ")
                && before.ends_with(b": ")
                && has(line, b"etcd") =>
        {
            word(line, end + 3)
        }
        Some(b':') if text_start(line) == Some(start) => {
            quoted_or_word(line, until(line, end + 1, |b| b != b' ').end)
        }
        Some(b':') if before.ends_with(b"{") && has(line, b"ClientURLs") => {
            until(line, end + 1, |b| matches!(b, b' ' | b'}'))
        }
        Some(b'"' | b'\\') => {
            let whole = before.ends_with(b"\"") || before.ends_with(b"-member-");
            let is_etcds = || {
                ["peerURLs", "peer-urls", "clientURLs", "etcd-version"]
                    .iter()
                    .any(|word| has(line, word.as_bytes()))
            };
            if whole && (before.ends_with(b"-member-") || is_etcds()) {
                in_quotes(line, end)
            } else {
                none
            }
        }
        _ => none,
    }
}

fn quoted_or_word(line: &[u8], from: usize) -> Range<usize> {
    match byte(line, from) {
        Some(sign @ (b'"' | b'\'')) => until(line, from + 1, |b| b == sign),
        _ => until(line, from, |b| {
            b.is_ascii_whitespace() || matches!(b, b'"' | b'\'' | b',' | b'\\')
        }),
    }
}

fn has(line: &[u8], word: &[u8]) -> bool {
    memchr::memmem::find(line, word).is_some()
}

/// Returns the host at the start of a line. In syslog and `journalctl -o short-iso` it is between
/// the date and `PROGRAM[NUMBER]:`.
pub(super) fn leading_host(line: &[u8]) -> Option<Range<usize>> {
    let head = line.get(..line.len().min(2 * MAX_NAME_LEN)).unwrap_or_default();
    if head.starts_with(b"host: ") {
        // A manifest records the host name in this form.
        return Some(word(line, 6));
    }
    let first = word(head, 0);
    let after_first = rest(head, first.end).trim_ascii_start();
    if after_first.len() < rest(head, first.end).len()
        && (after_first.starts_with(b"Ready") || after_first.starts_with(b"NotReady"))
    {
        // A row of `kubectl get nodes`.
        return Some(first);
    }
    let at = if head.first()?.is_ascii_digit() {
        let date = memchr::memchr(b' ', head)?;
        let is_date = date >= 19 && head.get(10) == Some(&b'T') && head.get(4) == Some(&b'-');
        is_date.then_some(date + 1)?
    } else {
        let is_date =
            head.get(3) == Some(&b' ') && head.get(6) == Some(&b' ') && head.get(9) == Some(&b':');
        is_date.then(|| memchr::memchr(b' ', rest(head, 7)).map(|end| 7 + end + 1))??
    };
    let span = until(line, at, |b| b == b' ');
    let next = until(line, span.end + 1, |b| b == b' ');
    let level = ["info", "warn", "error", "debug", "fatal", "panic", "warning"];
    let name = line.get(span.clone())?;
    let is_level = level.iter().any(|level| name.eq_ignore_ascii_case(level.as_bytes()));
    (byte(line, next.end.checked_sub(1)?) == Some(b':')
        && !is_level
        && name.iter().all(|b| is_name_byte(*b)))
    .then_some(span)
}
