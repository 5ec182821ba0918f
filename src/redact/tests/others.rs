//! Tests lines of shells and syslog, settings of other programs, and passwords typed in the wrong
//! place.

use super::{file, nameless, redacted};

#[test]
fn a_password_before_a_host_is_removed_outside_urls() {
    for (line, expected) in [
        (
            r#"{"msg":"retrying of unary invoker failed","target":"etcd-endpoints://0xc000/root:hush@10.0.0.1:2379","attempt":0}"#,
            r#"{"msg":"retrying of unary invoker failed","target":"etcd-endpoints://0xc000/root:HERE@10.0.0.1:2379","attempt":0}"#,
        ),
        (
            r#"{"ServerName": "root:hush@10.0.0.1:2379"}"#,
            r#"{"ServerName": "root:HERE@10.0.0.1:2379"}"#,
        ),
        (
            "--endpoints=a:hush@db-1:2379,a:hush@db-2:2379",
            "--endpoints=a:HERE@db-1:2379,a:HERE@db-2:2379",
        ),
        ("dsn app:hush@tcp(10.0.0.9:3306)/etcd", "dsn app:HERE@tcp(10.0.0.9:3306)/etcd"),
        (
            r#"parse "http://root:hu/sh@10.0.0.1:2379": invalid port"#,
            r#"parse "http://root:HERE@10.0.0.1:2379": invalid port"#,
        ),
    ] {
        assert_eq!(redacted(line), expected.replace("HERE", "[password removed]"));
    }
    for line in [
        "image quay.io/coreos/etcd:v3.5.9@sha256:0123456789abcdef",
        "google.golang.org/grpc@v1.38.0/server.go:1000",
        "git@example.com:etcd/etcd.git",
        "getty@tty1.service: Succeeded.",
    ] {
        assert_eq!(redacted(line), line);
    }
}

#[test]
fn only_the_name_of_a_refused_user_is_removed() {
    for (line, expected) in [
        (
            r#"{"msg":"invalid authentication was requested","user":"hush","error":"auth: authentication failed, invalid user ID or password"}"#,
            r#"{"msg":"invalid authentication was requested","user":"HERE","error":"auth: authentication failed, invalid user ID or password"}"#,
        ),
        (
            r#"{"log":"{\"msg\":\"invalid password\",\"user-name\":\"hush\"}"}"#,
            r#"{"log":"{\"msg\":\"invalid password\",\"user-name\":\"HERE\"}"}"#,
        ),
        (
            "authentication failed, invalid password for user hu sh",
            "authentication failed, invalid password for user HERE",
        ),
        (
            "invalid authentication request to user hush was issued",
            "invalid authentication request to user HERE was issued",
        ),
        (
            "invalid user name hush for permission checking",
            "invalid user name HERE for permission checking",
        ),
    ] {
        assert_eq!(redacted(line), expected.replace("HERE", "[user removed]"));
    }
    for line in [
        r#"{"msg":"invalid password","user-name":"root"}"#,
        "invalid authentication request to user root was issued",
    ] {
        assert_eq!(redacted(line), line);
    }
}

#[test]
fn secrets_are_removed_from_shell_and_sudo_logs() {
    let gone = "[password removed]";
    for (line, says) in [
        ("+ DB_PASS='a b'", "+ DB_PASS='HERE'"),
        (r"+ export 'ETCD_PASSWORD=a'\''b'", "+ export 'ETCD_PASSWORD=HERE'"),
        ("+ BACKUP_KEY=hush", "+ BACKUP_KEY=HERE"),
        ("sshpass -p hush scp a b", "sshpass -p HERE scp a b"),
        ("mysql_args='-uroot -phush'", "mysql_args='-uroot -pHERE'"),
        ("openssl enc -k hush -in a", "openssl enc -k HERE -in a"),
        ("openssl enc -pass pass:hush -in a", "openssl enc -pass HERE -in a"),
        ("CMD (/usr/bin/backup.sh -p hush12word)", "CMD (/usr/bin/backup.sh -p HERE)"),
        ("backup --s3-secret-key hush --s3-bucket b", "backup --s3-secret-key HERE --s3-bucket b"),
        (
            "sh -c echo hush1234 | cryptsetup open /dev/a b",
            "sh -c echo HERE | cryptsetup open /dev/a b",
        ),
        ("curl -uroot:hush http://a", "curl -uroot:HERE http://a"),
        ("etcdctl --endpoints=a put /k 'b c'", "etcdctl --endpoints=a put [key] '[value removed]'"),
        ("etcdctl get --prefix /k --limit=5", "etcdctl get --prefix [key] --limit=5"),
        (
            "etcdctl --cert a.pem watch /registry/pods/a/b",
            "etcdctl --cert a.pem watch /registry/pods/[key]",
        ),
        (
            "env [{DB_PASSWORD a b nil} {DB c nil} {ETCD_NAME d nil}]",
            "env [{DB_PASSWORD HERE nil} {DB HERE nil} {ETCD_NAME d nil}]",
        ),
        (
            "EnvVar{Name:DB_PASSWORD,Value:a,ValueFrom:nil,},EnvVar{Name:ETCD_NAME,Value:b,ValueFrom:nil,}",
            "EnvVar{Name:DB_PASSWORD,Value:HERE,ValueFrom:nil,},EnvVar{Name:ETCD_NAME,Value:b,ValueFrom:nil,}",
        ),
        (
            "map from store: map[/app/password:hush /app/url:a]",
            "map from store: map[/app/password:HERE /app/url:a]",
        ),
        ("# the password is hush1234", "# the password is HERE"),
        ("密码：hush", "密码：HERE"),
        ("# пароль: hush", "# пароль: HERE"),
    ] {
        assert_eq!(nameless(line), says.replace("HERE", gone), "{line}");
    }
    for line in [
        "docker run -p 2379:2379 -p 2380 quay.io/coreos/etcd",
        "mkdir -p backup2026",
        "systemctl show -p MainPID etcd",
        "etcdctl --endpoints=a member update 8e9e05c52164694d --peer-urls=http://a:2380",
        "etcdctl endpoint status; kubectl get pods",
        "etcdctl ls /",
        "PASS: TestKey",
        "echo 3 | tee /proc/sys/vm/drop_caches",
        "the bypass: on",
        r#"  "license": "Apache-2.0","#,
        "ETCDCTL_KEY=/etc/etcd/client.key ETCD_KEY=client.key",
        "the password is incorrect",
        "transport: invalid credentials: x509: certificate has expired",
    ] {
        assert_eq!(redacted(line), line);
    }
}

#[test]
fn settings_of_other_programs_lose_their_secrets() {
    let yaml = "s3:\n  accessKey: a\n  sse-customer-key: b\n  passphrase: |\n    a b\n\n    c\n  user: d\n  password: >-\n    e\nenv:\n- {name: DB_PASSWORD, value: f}\n- {name: X, value: g}\nkey: 0123456789abcdefghijklmn\npw: h\npass: i j\ncredentials: hush1234\n";
    let says = "s3:\n  accessKey: HERE\n  sse-customer-key: HERE\n  passphrase: |\n    HERE\n\n    HERE\n  user: d\n  password: >-\n    HERE\nenv:\n- {name: DB_PASSWORD, value: HERE}\n- {name: X, value: g}\nkey: [token removed]\npw: HERE\npass: HERE\ncredentials: HERE";
    assert_eq!(file(yaml), says.replace("HERE", "[password removed]"));
}

#[test]
fn a_key_in_a_message_is_hidden() {
    for (line, expected) in [
        (
            r#"failed to list secrets: unable to transform key "/registry/secrets/a/b": invalid padding"#,
            r#"failed to list secrets: unable to transform key "/registry/secrets/[key]": invalid padding"#,
        ),
        (r#"compacted key="/registry/pods/a/b""#, r#"compacted key="/registry/pods/[key]""#),
        (
            "plugin/etcd: key /skydns/a/b : invalid character",
            "plugin/etcd: key [key] : invalid character",
        ),
        ("Cannot get key traefik/a/b: Key not found", "Cannot get key [key]: Key not found"),
        ("panic: key /a/b value hush", "panic: key [key] value [value removed]"),
        (
            r#""List etcd3" key:/secrets/a/b,resourceVersion:,limit:500"#,
            r#""List etcd3" key:[key],resourceVersion:,limit:500"#,
        ),
        (
            "GET /api/v1/namespaces/prod/secrets/db?timeout=5s",
            "GET /api/v1/namespaces/prod/secrets/[key]?timeout=5s",
        ),
        (
            "failed to read private key /data/tls/server: no such file",
            "failed to read private key /data/tls/server: no such file",
        ),
        (
            "cannot load key /etc/etcd/server: permission denied",
            "cannot load key /etc/etcd/server: permission denied",
        ),
        (
            "stat /var/lib/registry/docker/a: no such file",
            "stat /var/lib/registry/docker/a: no such file",
        ),
    ] {
        assert_eq!(nameless(line), expected);
    }
}
