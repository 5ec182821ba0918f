//! Generates the small inputs of `fixtures/hostile`.

use std::io::Write;

use flate2::{Compression, write::GzEncoder};

use super::{
    nested_archives,
    tarball::{Header, archive, blocks, end, file, link, long_name, pax},
    zipfile::{self, deflated, stored, with_data_descriptor},
};

/// A recognized log line for the valid entry, which must be read whatever else the archive
/// contains.
pub(crate) const GOOD_LINE: &str =
    "Aug 28 09:36:01 db-1 etcd: open wal error: wal: file not found\n";
/// A second recognized log line, about a different problem.
pub(crate) const OTHER_LINE: &str = "Aug 28 09:36:02 db-1 etcd: failed to send out heartbeat on time (exceeded the 100ms timeout for 1.2s)\n";

/// A zap JSON record. Text that has lost its line breaks contains many of these in one line.
const RECORD: &str = r#"{"level":"warn","ts":"2026-08-28T09:36:02.000Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"1.2s"}"#;

/// A small input's fixture folder, file name and contents.
pub(crate) type SmallInput = (&'static str, &'static str, Vec<u8>);

fn good() -> Vec<u8> {
    file("db-1/etcd.log", GOOD_LINE)
}

pub(crate) fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(bytes).expect("memory takes all");
    encoder.finish().expect("memory takes all")
}

/// Returns all inputs that are small enough to be stored in the repository.
pub(crate) fn small() -> Vec<SmallInput> {
    [names(), tars(), zips(), nested_archives::small(), mislabeled_and_damaged_files(), texts()]
        .concat()
}

fn names() -> Vec<SmallInput> {
    let tar = |parts: &[Vec<u8>]| archive(&[&[good()], parts].concat());
    vec![
        (
            "name-leads-out",
            "input.tar",
            tar(&[
                file("../../etc/cron.d/etcd", OTHER_LINE),
                file("db-1/a/../../../b", OTHER_LINE),
            ]),
        ),
        (
            "name-is-absolute",
            "input.tar",
            tar(&[file("/etc/passwd", OTHER_LINE), file("//etc/shadow", OTHER_LINE)]),
        ),
        ("name-is-empty", "input.tar", tar(&[file("./", OTHER_LINE), file("", OTHER_LINE)])),
        (
            "name-is-obeyed",
            "input.tar",
            tar(&[
                file("db-1/\u{1b}[2J\u{1b}]0;owned\u{7}.log", OTHER_LINE),
                file("db-1/gpj.\u{202e}gol", OTHER_LINE),
                file("db-1/a\nb: all is well", OTHER_LINE),
            ]),
        ),
        ("name-twice", "input.tar", tar(&[file("db-1/etcd.log", OTHER_LINE)])),
        ("name-twice-alike", "input.tar", tar(&[good(), good()])),
        ("name-differs-in-case", "input.tar", tar(&[file("db-1/ETCD.log", OTHER_LINE)])),
        (
            "name-is-file-and-folder",
            "input.tar",
            tar(&[file("db-1/etcd.log/inner.log", OTHER_LINE), {
                [file("db-1/x", OTHER_LINE), Header::new("db-1/x/", b'5', 0).finish()].concat()
            }]),
        ),
        (
            "name-is-too-long",
            "input.tar",
            tar(&[long_name(&"a/".repeat(2500)), file("short", OTHER_LINE)]),
        ),
        (
            "link",
            "input.tar",
            tar(&[
                link("db-1/shadow", b'2', "/etc/shadow"),
                link("db-1/twin", b'1', "db-1/etcd.log"),
                link("db-1/up", b'2', ".."),
                file("db-1/up/etc/passwd", OTHER_LINE),
            ]),
        ),
        (
            "device",
            "input.tar",
            tar(&[
                Header::new("db-1/zero", b'3', 0)
                    .with(329, b"0000001\0")
                    .with(337, b"0000005\0")
                    .finish(),
                Header::new("db-1/sda", b'4', 0).with(329, b"0000010\0").finish(),
                Header::new("db-1/pipe", b'6', 0).finish(),
                Header::new("db-1/volume", b'M', 0).finish(),
            ]),
        ),
    ]
}

fn tars() -> Vec<SmallInput> {
    let length = GOOD_LINE.len() as u64;
    let tar = |parts: &[Vec<u8>]| archive(&[&[good()], parts].concat());
    let huge = |kind| Header::new("db-1/huge.log", b'0', 1).with(124, kind).finish();
    // A GNU sparse header lists the offset and length of each chunk from byte 386, and the total
    // size at byte 483.
    let holes = |place: &str, whole: &str| {
        let header =
            Header::gnu("db-1/holes.log", b'S', length).with(386, format!("{place}\0").as_bytes());
        header
            .with(398, format!("{length:011o}\0").as_bytes())
            .with(483, format!("{whole}\0").as_bytes())
    };
    vec![
        (
            "pax-leads-out",
            "input.tar",
            tar(&[
                pax(b'x', &[("path", "../../etc/cron.d/etcd")]),
                file("db-1/innocent.log", OTHER_LINE),
            ]),
        ),
        (
            "pax-length",
            "input.tar",
            tar(&[
                pax(b'x', &[("size", &OTHER_LINE.len().to_string())]),
                [Header::new("db-1/empty.log", b'0', 0).finish(), blocks(OTHER_LINE.as_bytes())]
                    .concat(),
            ]),
        ),
        (
            "pax-twice",
            "input.tar",
            tar(&[
                pax(b'x', &[("path", "db-1/a.log"), ("path", "db-1/b.log")]),
                file("db-1/c.log", OTHER_LINE),
            ]),
        ),
        (
            "pax-for-all",
            "input.tar",
            tar(&[
                pax(b'g', &[("path", "db-1/all.log"), ("size", "1")]),
                file("db-1/own.log", OTHER_LINE),
            ]),
        ),
        (
            "pax-damaged",
            "input.tar",
            tar(&[
                [Header::new("pax", b'x', 20).finish(), blocks(b"99 path=db-1/x.log\n\n")].concat(),
                file("db-1/plain.log", OTHER_LINE),
            ]),
        ),
        (
            "pax-holes",
            "input.tar",
            tar(&[
                pax(
                    b'x',
                    &[
                        ("GNU.sparse.major", "1"),
                        ("GNU.sparse.minor", "0"),
                        ("GNU.sparse.name", "db-1/holes.log"),
                        ("GNU.sparse.realsize", "999"),
                    ],
                ),
                file("db-1/GNUSparseFile.1/holes.log", OTHER_LINE),
            ]),
        ),
        (
            "pax-of-megabytes",
            "input.tar.gz",
            gzip(&tar(&[long_name(&"n".repeat(3 << 20)), file("short", OTHER_LINE)])),
        ),
        (
            "holes",
            "input.tar",
            tar(&[[holes("00000001000", "00000001077").finish(), blocks(GOOD_LINE.as_bytes())]
                .concat()]),
        ),
        (
            "holes-of-gigabytes",
            "input.tar",
            tar(&[[holes("77777777000", "77777777077").finish(), blocks(GOOD_LINE.as_bytes())]
                .concat()]),
        ),
        (
            "tar-length-lies",
            "input.tar",
            [good(), huge(b"77777777777\0"), blocks(GOOD_LINE.as_bytes())].concat(),
        ),
        (
            "tar-length-impossible",
            "input.tar",
            tar(&[huge(&[0xff; 12]), blocks(GOOD_LINE.as_bytes())]),
        ),
        (
            "tar-cut-in-entry",
            "input.tar",
            [good(), file("db-1/cut.log", &OTHER_LINE.repeat(20))[..512 + 700].to_vec()].concat(),
        ),
        (
            "tar-cut-in-header",
            "input.tar",
            [good(), file("db-1/cut.log", OTHER_LINE)[..300].to_vec()].concat(),
        ),
        ("tar-without-end", "input.tar", good()),
        ("tar-header-damaged", "input.tar", {
            let mut bytes = tar(&[file("db-1/other.log", OTHER_LINE)]);
            bytes[1024 + 3] ^= 1;
            bytes
        }),
        (
            "tar-then-tar",
            "input.tar",
            [tar(&[]), archive(&[file("db-1/second.log", OTHER_LINE)])].concat(),
        ),
        ("tar-then-bytes", "input.tar", [tar(&[]), b"and so on".repeat(300)].concat()),
    ]
}

fn zips() -> Vec<SmallInput> {
    let good = || deflated("db-1/etcd.log", GOOD_LINE.as_bytes());
    let zip = |others: &[zipfile::Entry]| zipfile::archive(&[&[good()], others].concat(), 0);
    let other = || deflated("db-1/other.log", OTHER_LINE.as_bytes());
    let whole = zip(&[other()]);
    let position = |bytes: &[u8], what: &[u8]| {
        bytes.windows(what.len()).position(|some| some == what).expect("it is there")
    };
    let lines: String =
        (0..40).map(|n| OTHER_LINE.replace(":02 db-1", &format!(":{n:02} db-1"))).collect();
    let long = || deflated("db-1/long.log", lines.as_bytes());
    let cut_in_long = |bytes: Vec<u8>| {
        let end = position(&bytes, b"db-1/long.log")
            + b"db-1/long.log".len()
            + long().content.len() * 3 / 4;
        bytes[..end].to_vec()
    };
    let other_at = position(&whole, b"db-1/other.log") - 30;
    let directory =
        whole.windows(4).rposition(|four| four == b"PK\x01\x02").expect("there is a directory");
    vec![
        (
            "zip-name-leads-out",
            "input.zip",
            zip(&[
                stored("../../etc/cron.d/etcd", OTHER_LINE),
                stored("..\\..\\boot.ini", OTHER_LINE).with(|it| it.system = 0),
            ]),
        ),
        ("zip-name-is-absolute", "input.zip", zip(&[stored("/etc/passwd", OTHER_LINE)])),
        ("zip-name-has-nul", "input.zip", zip(&[stored("db-1/a.log\0.png", OTHER_LINE)])),
        (
            "zip-backslashes",
            "input.zip",
            zip(&[stored("db-1\\other.log", OTHER_LINE).with(|it| it.system = 0)]),
        ),
        ("zip-name-twice", "input.zip", zip(&[deflated("db-1/etcd.log", OTHER_LINE.as_bytes())])),
        (
            "zip-link",
            "input.zip",
            zip(&[stored("db-1/shadow", "/etc/shadow").with(|it| it.mode = 0o120_777)]),
        ),
        ("zip-device", "input.zip", zip(&[stored("db-1/zero", "").with(|it| it.mode = 0o020_666)])),
        (
            "zip-two-names",
            "input.zip",
            zip(&[other().with_central(|it| it.name = b"db-1/what.log".to_vec())]),
        ),
        (
            "zip-two-lengths",
            "input.zip",
            zip(&[stored("db-1/other.log", OTHER_LINE)
                .with_central(|it| (it.length, it.compressed_size) = (10, 10))]),
        ),
        (
            "zip-two-methods",
            "input.zip",
            zip(&[stored("db-1/other.log", OTHER_LINE).with_central(|it| it.method = 8)]),
        ),
        ("zip-two-sums", "input.zip", zip(&[other().with_central(|it| it.crc32 ^= 1)])),
        ("zip-sum-wrong", "input.zip", zip(&[other().with(|it| it.crc32 ^= 1)])),
        (
            "zip-length-lies",
            "input.zip",
            zip(&[
                other().with(|it| it.length = 1),
                deflated("db-1/more.log", OTHER_LINE.as_bytes())
                    .with(|it| it.length = u32::MAX - 1),
            ]),
        ),
        (
            "zip-shared-bytes",
            "input.zip",
            zip(&[zipfile::Entry { false_offset: Some(0), ..other() }]),
        ),
        (
            "zip-place-lies",
            "input.zip",
            zip(&[
                zipfile::Entry { false_offset: Some(7), ..other() },
                zipfile::Entry {
                    false_offset: Some(u32::MAX - 1),
                    ..deflated("db-1/far.log", b"")
                },
            ]),
        ),
        (
            "zip-into-directory",
            "input.zip",
            zip(&[stored("db-1/long.log", OTHER_LINE).with(|it| it.compressed_size = 100_000)]),
        ),
        (
            "zip-encrypted",
            "input.zip",
            zip(&[
                other().with(|it| it.flags = 1),
                deflated("db-1/aes.log", b"x").with(|it| it.method = 99),
            ]),
        ),
        (
            "zip-other-methods",
            "input.zip",
            zip(&[
                other().with(|it| it.method = 14),
                deflated("db-1/64.log", b"x").with(|it| it.method = 9),
                deflated("db-1/new.log", b"x").with(|it| it.method = 200),
            ]),
        ),
        (
            "zip-unlisted",
            "input.zip",
            zip(&[
                zipfile::Entry { central: None, ..stored("db-1/hidden.log", OTHER_LINE) },
                other(),
            ]),
        ),
        ("zip-count-lies", "input.zip", zipfile::archive(&[good(), other()], 3)),
        ("zip-directory-damaged", "input.zip", {
            let mut bytes = whole.clone();
            bytes[directory] = b'Q';
            bytes
        }),
        (
            "zip-bytes-before",
            "input.zip",
            [b"#!/bin/sh\nunzip \"$0\"; exit\n".as_slice(), &whole].concat(),
        ),
        ("zip-bytes-behind", "input.zip", [whole.as_slice(), b"<html>and more</html>"].concat()),
        ("zip-cut-before-an-entry", "input.zip", whole[..20].to_vec()),
        ("zip-cut-before-end", "input.zip", whole[..whole.len() - 10].to_vec()),
        ("zip-cut-in-directory", "input.zip", whole[..directory + 8].to_vec()),
        ("zip-cut-in-entry", "input.zip", cut_in_long(zip(&[long()]))),
        (
            "zip-cut-in-stored-entry",
            "input.zip",
            zip(&[stored("db-1/long.log", &OTHER_LINE.repeat(9))])[..500].to_vec(),
        ),
        ("zip-cut-between-entries", "input.zip", whole[..other_at].to_vec()),
        ("zip-cut-sums-follow", "input.zip", {
            let entries = [
                with_data_descriptor(good()),
                with_data_descriptor(other()),
                with_data_descriptor(long()),
            ];
            cut_in_long(zipfile::archive(&entries, 0))
        }),
        ("zip-cut-sums-wrong", "input.zip", {
            let mut bytes =
                zipfile::archive(&[with_data_descriptor(other()), with_data_descriptor(good())], 0);
            let sums = position(&bytes, b"PK\x07\x08");
            bytes[sums + 4] ^= 1;
            bytes.truncate(bytes.len() - 10);
            bytes
        }),
        ("zip-cut-length-unknown", "input.zip", {
            let entry = with_data_descriptor(stored("db-1/other.log", OTHER_LINE));
            let bytes = zipfile::archive(&[good(), entry, good()], 0);
            bytes[..bytes.len() - 10].to_vec()
        }),
        (
            "zip-deflate-damaged",
            "input.zip",
            zip(&[{
                let mut entry = deflated("db-1/long.log", OTHER_LINE.repeat(9).as_bytes());
                entry.content[40] ^= 0xff;
                entry
            }]),
        ),
    ]
}

fn mislabeled_and_damaged_files() -> Vec<SmallInput> {
    let html = "<!DOCTYPE html>\n<html><head><title>Sign in</title></head><body><form action=/login>\
                <input name=password></form></body></html>\n";
    let packed = gzip(GOOD_LINE.repeat(3).as_bytes());
    vec![
        ("gzip-called-log", "input.log", packed.clone()),
        (
            "zip-called-tar-gz",
            "input.tar.gz",
            zipfile::archive(&[deflated("db-1/etcd.log", GOOD_LINE.as_bytes())], 0),
        ),
        ("html-called-tar-gz", "input.tar.gz", html.as_bytes().to_vec()),
        ("text-called-zip", "input.zip", GOOD_LINE.as_bytes().to_vec()),
        ("empty", "input.tar.gz", Vec::new()),
        ("empty-archive", "input.tar.gz", gzip(&end())),
        ("gzip-cut", "input.log.gz", packed[..packed.len() - 12].to_vec()),
        ("gzip-sum-wrong", "input.tar.gz", {
            let mut bytes = gzip(&archive(&[good()]));
            let at = bytes.len() - 8;
            bytes[at] ^= 1;
            bytes
        }),
        (
            "gzip-then-bytes",
            "input.tar.gz",
            [gzip(&archive(&[good()])), b"trailing words".to_vec()].concat(),
        ),
        ("gzip-three-times", "input.log.gz", gzip(&gzip(&packed))),
        ("gzip-that-is-none", "input.tar.gz", [b"\x1f\x8b\x08\0".as_slice(), &[0xff; 60]].concat()),
        ("seven-zip", "input.7z", b"7z\xbc\xaf\x27\x1c\0\x04and so on".to_vec()),
    ]
}

fn texts() -> Vec<SmallInput> {
    let tar = |name: &str, content: &str| archive(&[good(), file(name, content)]);
    let unclosed = r#"[{"Endpoint":"http://10.0.0.1:2379","Status":{"header":{"#;
    let deep = format!("{}{}", r#"[{"Endpoint":"#.repeat(20_000), "[".repeat(20_000));
    vec![
        ("json-deep", "input.tar.gz", gzip(&tar("db-1/endpoint-status.json", &deep))),
        (
            "json-without-end",
            "input.tar.gz",
            gzip(&tar("db-1/endpoint-status.json", &unclosed.repeat(2000))),
        ),
        (
            "json-of-many-lines",
            "input.tar.gz",
            gzip(&tar(
                "db-1/member-list.json",
                &format!("{{\"members\":[{}", "{\"ID\":1,\"name\":\"\n\"},".repeat(30_000)),
            )),
        ),
        (
            "manifest-deep",
            "input.tar.gz",
            gzip(&tar(
                "manifest.json",
                &format!(
                    "{{\"format\":\"etcd-triage/bundle/1.0\",\"rows\":{}",
                    "[".repeat(100_000)
                ),
            )),
        ),
        (
            "line-of-megabytes",
            "input.log.gz",
            gzip(format!("{}\n{GOOD_LINE}", "x".repeat(9 << 20)).as_bytes()),
        ),
        (
            "line-of-records",
            "input.log.gz",
            gzip(format!("{GOOD_LINE}{}\n", RECORD.repeat(3000)).as_bytes()),
        ),
        (
            "nul-bytes",
            "input.log",
            [GOOD_LINE.as_bytes(), &[0; 5000], b"\n", GOOD_LINE.as_bytes()].concat(),
        ),
        (
            "number-of-megabytes",
            "input.log.gz",
            gzip(
                format!("{}{}\n{GOOD_LINE}", GOOD_LINE.trim_end(), "9".repeat(200_000)).as_bytes(),
            ),
        ),
    ]
}
