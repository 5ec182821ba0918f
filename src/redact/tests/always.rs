//! Tests properties that hold for every line.

use std::borrow::Cow;

use proptest::test_runner::{Config, RngSeed};

use super::{super::Redactor, is_json};

/// Fragments from which lines with secrets are generated.
const PIECES: &str = r#"(key:"|key:\\"|\\\\\\"|"key":"|range_end:|range_begin:|; |\{|\}|/registry/pods/|/v2/keys/|value:"|"value":|password|passwd=|secret|token| |=|:|"|'|\\|\\n|,|\[|\]|--password|--user|a:b|https://|@|eyJabcdefgh\.eyJabcdefgh|Bearer |Authorization:|-----BEGIN RSA PRIVATE KEY-----|-----END RSA PRIVATE KEY-----|LS0tLS1CRUdJTiBS|"MESSAGE":\[112,119,100,61,97\]|true|0|a|é|x{0,40}|"name":"DB_SECRET",|not found \(|discovery|https://discovery\.a/b|AKIA[A-Z0-9]{16}| -u |environment variable |Path:"|"keys":\[|keys\(\[|>|<|&|;|glpat-|AIza[A-Za-z0-9]{20}|xoxb-1234567890-abcdefgh|K10[0-9a-f]{40}::|\$2y\$10\$[a-zA-Z]{24}|\{SSHA\}[a-z]{24}|Cookie: |a=bcdefghij|AccountKey=|&sig=[a-z]{20}|"auth":"YTpiYmJi"|\.|\\u003ckey:|\{key:a; |; \}|etcdctl | put | get | -p | -k |openssl |a:b@c:1|@|\{name: DB_PASS, value: | nil\}|\{DB |invalid password for user |invalid password","user-name":"|/registry/secrets/|key /a|pass: |login: |_KEY=|密码: |&lt;key:)"#;

proptest::proptest! {
    #![proptest_config(Config { cases: 400, rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_second_pass_changes_nothing_and_a_line_does_not_explode(pieces in proptest::collection::vec(PIECES, 0..14)) {
        let line = pieces.concat();
        let mut redactor = Redactor::new(b"salt");
        let first_pass = redactor.line(line.as_bytes()).into_owned();
        redactor.start_file();
        let twice = redactor.line(&first_pass).into_owned();
        assert_eq!(String::from_utf8_lossy(&twice), String::from_utf8_lossy(&first_pass), "{line}");
        assert!(first_pass.len() <= 24 * (line.len() + 1), "{line}");
    }

    #[test]
    fn bytes_that_are_no_text_do_no_harm(bytes in proptest::collection::vec(proptest::num::u8::ANY, 0..60)) {
        let mut redactor = Redactor::new(b"salt");
        redactor.line(b"-----BEGIN PRIVATE KEY-----");
        redactor.line(&bytes);
    }

    #[test]
    fn json_stays_json(name in "(password|key|value|token|range_end|msg|secret|path|cause|client-key-data)", pieces in proptest::collection::vec(PIECES, 0..10)) {
        let text = pieces.concat();
        let object = serde_json::json!({ "level": "warn", "msg": "x", name: text, "took": "1s" });
        let nested = serde_json::json!({ "MESSAGE": object.to_string(), "_PID": "1" });
        for line in [object.to_string(), nested.to_string()] {
            let mut redactor = Redactor::new(b"salt");
            let out = String::from_utf8(redactor.line(line.as_bytes()).into_owned()).unwrap();
            assert!(is_json(&out), "{line}\nbecame\n{out}");
        }
    }
}

#[test]
fn an_ordinary_line_is_borrowed_and_invalid_utf8_is_kept() {
    let mut redactor = Redactor::new(b"salt");
    let gbk = b"\xcf\xb5\xcd\xb3 etcd[1]: ready";
    assert!(matches!(redactor.line(gbk), Cow::Borrowed(line) if line == gbk));
    assert_eq!(
        &*redactor.line(b"\xcf\xb5 password=x\xcd \xb3"),
        b"\xcf\xb5 password=[password removed] \xb3"
    );
}

/// Processor time of this thread in clock ticks. Unlike wall time, it does not grow on a busy
/// machine.
#[expect(
    clippy::disallowed_methods,
    reason = "the kernel reports a thread's processor time in /proc"
)]
fn cpu_ticks() -> u64 {
    let stat = std::fs::read_to_string("/proc/thread-self/stat").expect("/proc is mounted");
    let (_, after_name) = stat.rsplit_once(')').expect("the thread's name is in parentheses");
    // utime and stime, fields 14 and 15 in proc_pid_stat(5).
    after_name
        .split_whitespace()
        .skip(11)
        .take(2)
        .map(|ticks| ticks.parse::<u64>().expect("a number"))
        .sum()
}

/// With an unbounded search for the end of a secret, each of these lines takes a minute.
#[test]
fn a_line_full_of_triggers_takes_linear_time() {
    for piece in [
        "password",
        "key:\"",
        "{key:a;",
        "://a:b",
        "eyJ",
        "-eyJ",
        "-----BEGIN PRIVATE KEY-----\"",
        "key:\\\\",
        "token ",
        "'-u",
        "\"value\":",
        "'pwd='",
        "\"MESSAGE\":[",
        "not found (/",
        "/v2/keys/[",
        "keys([",
        "keys([a\",",
        "not found (/\",",
        "discovery=http://a/",
        "{key:a; }",
        "{key:\"a\" b",
        "a:b@c:1",
        "@",
        "etcdctl put a",
        " get a",
        "{DB a nil}",
        "/registry/a/b/",
        "invalid password for user ",
        "&lt;key:a; limit:5; ",
        " data=\"",
        "http2: DATA  data=",
        "' is not a valid flag",
        "unrecognized environment variable a=",
        "/a:b@",
        "\"args\":[\"etcd\",\"a\"",
        "://a:b/",
        ", ignoring: ",
        "a:1: , ignoring: [value removed]",
        "type=1309 a1",
        "audit cmd=a",
        "etcdctl --password a ",
        "secret a b ",
    ] {
        let ticks_for = |bytes: usize| {
            let line = piece.repeat(bytes / piece.len());
            let start = cpu_ticks();
            Redactor::new(b"salt").line(line.as_bytes());
            cpu_ticks() - start
        };
        let (short, long) = (ticks_for(12_500), ticks_for(100_000));
        // Eight times the length takes 8 times as long in linear time, 64 times in quadratic. Two
        // ticks cover rounding.
        assert!(
            long <= 24 * (short + 2),
            "{piece:?}: {short} ticks for 12,500 bytes, {long} for 100,000"
        );
    }
}
