//! Tests input that etcd echoes, and its configuration file.

use super::{super::ConfigFilter, redacted};

#[test]
fn unknown_words_are_removed_and_etcds_own_are_kept() {
    for (line, expected) in [
        (
            r#"I | http2: Framer 0xc0001: wrote DATA flags=END_STREAM stream=1 len=27 data="\x00\n\x04root\x12\x0ehu\",sh""#,
            "I | http2: Framer 0xc0001: wrote DATA flags=END_STREAM stream=1 len=27 data=HERE",
        ),
        (
            r#"{"log":"http2: Framer 0xc0001: read DATA stream=1 len=5 data=\"\\x00hu\\\",sh\"\n","stream":"stderr"}"#,
            r#"{"log":"http2: Framer 0xc0001: read DATA stream=1 len=5 data=HERE\n","stream":"stderr"}"#,
        ),
        (
            r#"http2: decoded hpack field header field "token" = "hush""#,
            r#"http2: decoded hpack field header field "token" = "HERE""#,
        ),
        (
            "W | pkg/flags: unrecognized environment variable ETCD_S3=a \"b\" hush",
            "W | pkg/flags: unrecognized environment variable ETCD_S3=HERE",
        ),
        (
            r#"{"msg":"unrecognized environment variable","environment-variable":"ETCD_JSON={\"a\":\"hush\"}"}"#,
            r#"{"msg":"unrecognized environment variable","environment-variable":"ETCD_JSON=HERE"}"#,
        ),
        ("E | auth: unknown token type: hush", "E | auth: unknown token type: HERE"),
        (
            r#"{"msg":"unknown token type","type":"hush","error":"x"}"#,
            r#"{"msg":"unknown token type","type":"HERE","error":"x"}"#,
        ),
        (
            "error verifying flags, 'hu'sh' is not a valid flag. See 'etcd --help'.",
            "error verifying flags, 'HERE' is not a valid flag. See 'etcd --help'.",
        ),
        (r#"{"error":"'hush' is not a valid flag"}"#, r#"{"error":"'HERE' is not a valid flag"}"#),
        (
            r#"invalid boolean value "hush" for -force-new-cluster: parse error"#,
            r#"invalid boolean value "HERE" for -force-new-cluster: parse error"#,
        ),
        (
            r#"invalid value "hush" for flag -max-wals: parse error"#,
            r#"invalid value "HERE" for flag -max-wals: parse error"#,
        ),
        (
            r#"{"msg":"Running: ","args":["/usr/bin/etcd","--name","db-1","--enable-v2","true","hush"]}"#,
            r#"{"msg":"Running: ","args":["/usr/bin/etcd","--name","db-1","--enable-v2","true","HERE"]}"#,
        ),
    ] {
        assert_eq!(redacted(line), expected.replace("HERE", "[value removed]"), "{line}");
    }
    for line in [
        r#"http2: Framer 0xc0001: wrote GOAWAY len=33 LastStreamID=1 ErrCode=ENHANCE_YOUR_CALM Debug="too_many_pings""#,
        r#"http2: decoded hpack field header field ":path" = "/etcdserverpb.KV/Range""#,
        "pkg/flags: recognized and used environment variable ETCD_NAME=db-1",
        "auth: unknown token type: JWT",
        "'Restart=on-failure' is not a valid flag. See 'etcd --help'.",
        "'–data-dir=/var/lib/etcd' is not a valid flag",
        "'db-2=http://10.0.0.2:2380,' is not a valid flag",
        r"'\' is not a valid flag",
        r#"invalid boolean value "yes" for -force-new-cluster: parse error"#,
        r#"invalid value "8GB" for flag -quota-backend-bytes: parse error"#,
        r#"invalid value "10.0.0.1:2379" for flag -listen-client-urls: parse "10.0.0.1:2379": first path segment"#,
    ] {
        assert_eq!(redacted(line), line);
    }
}

#[test]
fn discovery_tokens_and_passwords_are_removed_from_urls_and_paths() {
    for (line, expected) in [
        (
            "embed: discovery URL= http://10.0.0.9:2379/cd43",
            "embed: discovery URL= http://10.0.0.9:2379/[token removed]",
        ),
        (
            r#"{"discovery-url":"https://d.example","path":"/cd43/_config/size"}"#,
            r#"{"discovery-url":"https://d.example","path":"/[token removed]"}"#,
        ),
        (
            r#"{"initial-cluster-token":"http://d.example/cd43"}"#,
            r#"{"initial-cluster-token":"http://d.example/[token removed]"}"#,
        ),
        (
            r#"["etcd","--discovery","http://a:9/cd43"]"#,
            r#"["etcd","--discovery","http://a:9/[token removed]"]"#,
        ),
        (
            r#"{"variable-name":"ETCD_DISCOVERY_PASSWORD","variable-value":"hush"}"#,
            r#"{"variable-name":"ETCD_DISCOVERY_PASSWORD","variable-value":"[password removed]"}"#,
        ),
        (
            "url: \"ftp://ftp:hush/x@ftp.example.com/\"",
            "url: \"ftp://ftp:[password removed]@ftp.example.com/\"",
        ),
        (
            "data directory: /mnt/nas:hush@backup/etcd (process 1)",
            "data directory: /mnt/nas:[password removed]@backup/etcd (process 1)",
        ),
        // Partly redacted by the script of an older release.
        (
            "auth: invalid auth token: [token removed] cm9vdDpodXNo",
            "auth: invalid auth token: [token removed] [token removed]",
        ),
        (
            "unrecognized environment variable ETCD_PASSPHRASE=[password removed]\"a\" hush",
            "unrecognized environment variable ETCD_PASSPHRASE=[password removed][password removed]",
        ),
    ] {
        assert_eq!(redacted(line), expected);
    }
    for line in [
        "http://10.0.0.1:2379/a@b",
        "https://[::1]:2379/a@b",
        "/var/lib/docker/etcd:v3.5.9@sha256:0123",
        "/go/pkg/mod/go.etcd.io/bbolt@v1.3.10/db.go:1387 +0x2c",
        r#"{"variable-name":"ETCD_NAME","variable-value":"db-1"}"#,
    ] {
        assert_eq!(redacted(line), line);
    }
}

#[test]
fn a_configuration_file_keeps_only_etcds_settings() {
    let file = "# login ops / hush\nname: db-1 # hush\nlog-outputs:\n- stderr\ninitial-cluster: \"a=http://a:2380,b=http://b:2380\"\n\
                peer-transport-security:\n  cert-file: /a#b.crt\n  pin: hush\n\nbackup:\n  name: hush\n  args:\n  - hush\n\n  hush\n密码: hush\n\
                experimental-max-learners: 2\nETCD_DATA_DIR=/a\nnote=hush\nhush\n";
    let says = "# [comment removed]\nname: db-1\nlog-outputs:\n- stderr\ninitial-cluster: \"a=http://a:2380,b=http://b:2380\"\n\
                peer-transport-security:\n  cert-file: /a#b.crt\n  pin: HERE\n\nbackup:\n  name: HERE\n  args:\n  - HERE\n\n  HERE\n密码: HERE\n\
                experimental-max-learners: 2\nETCD_DATA_DIR=/a\nnote=HERE\nHERE\n";
    let left = |file: &str| {
        let mut config = ConfigFilter::default();
        file.lines()
            .map(|line| {
                String::from_utf8(config.line(line.as_bytes()).into_owned()).unwrap() + "\n"
            })
            .collect::<String>()
    };
    let first_pass = left(file);
    assert_eq!(first_pass, says.replace("HERE", "[value removed]"));
    assert_eq!(left(&first_pass), first_pass);
    assert_eq!(
        left(r#"{"name":"db-1","pin":"hush"}"#),
        "{\"name\":\"db-1\",\"pin\":\"[value removed]\"}\n"
    );
    assert_eq!(
        left("{\n  \"name\":\"db-1\",\n  \"pin\":\"hush\",\n}"),
        "{\n  \"name\":\"db-1\",\n  \"pin\": \"[value removed]\",\n}\n"
    );
}
