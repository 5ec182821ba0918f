//! Writes a large snapshot of a made-up Kubernetes cluster, for `benches/database/measure`.
//!
//! `cargo bench --bench database -- FILE MEBIBYTES KEYS JSON_PERCENT`

#![expect(clippy::disallowed_methods, reason = "a generator has arguments and writes a file")]

#[path = "../../tests/support/bbolt.rs"]
#[expect(dead_code, reason = "the tests use the rest")]
mod bbolt;

use std::{
    error::Error,
    fs::File,
    io::{BufWriter, Read, Seek, Write},
};

use sha2::{Digest, Sha256};

const PAGE_BYTES: usize = 4096;

/// The room that a record takes on average, with the unused rest of its pages.
const RECORD_BYTES: u64 = 3870;

const RESOURCES: [&str; 5] = ["configmaps", "events", "leases", "pods", "secrets"];

/// Returns a custom resource of which `managedFields` is a third, in small tokens like real ones.
fn json_object(bytes: usize) -> Vec<u8> {
    let fields = r#""f:replicas":{},"#.repeat(bytes / 3 / 16);
    let spec = r#""replicas":"12","#.repeat(bytes * 2 / 3 / 16);
    let entry = format!(
        r#"{{"fieldsV1":{{{fields}".":{{}}}},"manager":"scanner","time":"2026-01-02T03:04:05Z"}}"#
    );
    let start = r#"{"apiVersion":"example.com/v1","kind":"Report""#;
    format!(r#"{start},"metadata":{{"managedFields":[{entry}]}},"spec":{{{spec}"a":1}}}}"#).into()
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).filter(|it| it != "--bench").collect();
    let [path, mebibytes, keys, json_percent] = arguments.as_slice() else {
        return Err("expected FILE MEBIBYTES KEYS JSON_PERCENT".into());
    };
    let (keys, json_percent): (u64, u64) = (keys.parse()?, json_percent.parse()?);
    let count = (mebibytes.parse::<u64>()? << 20) / RECORD_BYTES;
    let records = (0..count).map(|index| {
        let (key, bytes) = (index % keys, 1000 + (index * 7919 % 3001) as usize);
        let (resource, value) = if key % 100 < json_percent {
            ("example.com/reports", json_object(bytes))
        } else {
            let managers = [("helm", 1_767_000_000), ("kubelet", 1_767_000_000 + index)];
            let resource = RESOURCES.get(key as usize % RESOURCES.len()).unwrap_or(&"pods");
            (*resource, bbolt::kubernetes_object(&managers, &vec![index as u8; bytes]))
        };
        let name = format!("/registry/{resource}/namespace-{}/object-{key}", key % 50);
        bbolt::put(index as i64 + 2, name.as_bytes(), index / keys + 1, &value)
    });

    let file = File::options().read(true).write(true).create_new(true).open(path)?;
    let mut writer = bbolt::Writer::new(BufWriter::with_capacity(1 << 20, file), PAGE_BYTES);
    let root = writer.tree(records);
    writer.bucket("key", root);
    writer.compacted_at(1);
    let mut file = writer.finish().into_inner()?;

    file.rewind()?;
    let (mut hasher, mut buffer) = (Sha256::new(), vec![0; 1 << 20]);
    while let length @ 1.. = file.read(&mut buffer)? {
        hasher.update(buffer.split_at(length).0);
    }
    Ok(file.write_all(&hasher.finalize())?)
}
