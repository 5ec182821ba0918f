//! Finds the resource in a key of Kubernetes, and the writer in a stored object.

use std::{borrow::Cow, fmt};

use jiff::Timestamp;
use serde::{
    Deserialize, Deserializer,
    de::{Error, IgnoredAny, MapAccess, Visitor},
};

use super::protobuf;

/// The values of the API server's `--etcd-prefix`: its default, and the two of OpenShift.
const ROOTS: [&[u8]; 3] = [b"/registry/", b"/kubernetes.io/", b"/openshift.io/"];

/// The longest name of a resource or a group: that of a DNS subdomain.
const MOST_PART_BYTES: usize = 253;

/// The longest name of a manager that the API server accepts.
const MOST_MANAGER_BYTES: usize = 128;

/// The details of the last write that a stored object records.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Object<'v> {
    pub(super) is_encrypted: bool,
    /// The manager with the newest time in `managedFields`, which is likely the last writer.
    pub(super) writer: Option<Cow<'v, str>>,
    /// That time, in Unix seconds.
    pub(super) written_unix: Option<i64>,
}

/// Returns `/registry/RESOURCE` or `/registry/GROUP/RESOURCE`, if a name follows it in the key.
pub(super) fn resource(key: &[u8]) -> Option<&str> {
    let rest = ROOTS.iter().find_map(|root| key.strip_prefix(*root))?;
    let (part, mut rest) = split_part(rest)?;
    if part.contains(&b'.') {
        (_, rest) = split_part(rest)?;
    }
    str::from_utf8(key.get(..key.len() - rest.len() - 1)?).ok()
}

/// Splits off a name of a resource or group and its slash, if more than slashes follow.
fn split_part(path: &[u8]) -> Option<(&[u8], &[u8])> {
    let is_allowed = |byte: &&u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'.' | b'-');
    let length = path.iter().take(MOST_PART_BYTES).take_while(is_allowed).count();
    let (part, rest) = path.split_at_checked(length)?;
    let rest = rest.strip_prefix(b"/")?;
    (length > 0 && rest.iter().any(|&byte| byte != b'/')).then_some((part, rest))
}

/// Reads a value that an API server has stored. Returns `None` for any other value.
pub(super) fn object<'v>(key: &[u8], value: &'v [u8]) -> Option<Object<'v>> {
    if let Some(envelope) = value.strip_prefix(b"k8s\0") {
        return Some(from_protobuf(envelope));
    }
    if value.starts_with(b"k8s:enc:") {
        return Some(Object { is_encrypted: true, ..Object::default() });
    }
    // These tests spare the parsing of the JSON that other programs store.
    let may_be_object = value.starts_with(b"{\"apiVersion\"")
        || value.starts_with(b"{\"kind\"")
        || value.starts_with(b"{") && ROOTS.iter().any(|root| key.starts_with(root));
    may_be_object.then(|| from_json(value)).flatten()
}

fn from_protobuf(envelope: &[u8]) -> Object<'_> {
    let metadata = protobuf::bytes(envelope, 2).and_then(|object| protobuf::bytes(object, 1));
    newest(protobuf::repeated(metadata.unwrap_or_default(), 17).map(|entry| {
        let manager = protobuf::bytes(entry, 1).and_then(|name| str::from_utf8(name).ok());
        let seconds = protobuf::bytes(entry, 4).and_then(|time| protobuf::number(time, 1));
        let time = seconds.and_then(|seconds| Timestamp::from_second(seconds.cast_signed()).ok());
        (manager.map(Cow::Borrowed), time)
    }))
}

fn from_json(value: &[u8]) -> Option<Object<'_>> {
    let mut metadata = None;
    // The visitor stops at the metadata, which the parser takes for an error.
    let _ =
        serde_json::Deserializer::from_slice(value).deserialize_map(UpToMetadata(&mut metadata));
    let entries = metadata?.managed_fields.unwrap_or_default().into_iter();
    Some(newest(entries.map(|it| (Some(it.manager), it.time.and_then(|time| time.parse().ok())))))
}

/// Chooses among the entries of `managedFields`. Times have whole seconds; of equals the last wins.
fn newest<'v>(
    entries: impl Iterator<Item = (Option<Cow<'v, str>>, Option<Timestamp>)>,
) -> Object<'v> {
    let (manager, time) = entries.max_by_key(|(_, time)| *time).unwrap_or_default();
    let writer = manager.filter(|name| {
        (1..=MOST_MANAGER_BYTES).contains(&name.len()) && !name.contains(char::is_control)
    });
    Object { is_encrypted: false, writer, written_unix: time.map(Timestamp::as_second) }
}

#[derive(Deserialize)]
struct Metadata<'v> {
    #[serde(rename = "managedFields", borrow)]
    managed_fields: Option<Vec<ManagedFields<'v>>>,
}

#[derive(Deserialize)]
struct ManagedFields<'v> {
    #[serde(default, borrow)]
    manager: Cow<'v, str>,
    time: Option<&'v str>,
}

#[derive(Deserialize)]
#[serde(field_identifier, rename_all = "camelCase")]
enum Field {
    ApiVersion,
    Metadata,
    #[serde(other)]
    Other,
}

/// Reads an object up to its `metadata`, and so skips `spec` and `status`, which are most of it.
struct UpToMetadata<'m, 'v>(&'m mut Option<Metadata<'v>>);

impl<'v> Visitor<'v> for UpToMetadata<'_, 'v> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object of Kubernetes")
    }

    fn visit_map<A: MapAccess<'v>>(self, mut map: A) -> Result<(), A::Error> {
        let (mut has_api_version, mut metadata) = (false, None);
        while !has_api_version || metadata.is_none() {
            match map.next_key()?.ok_or_else(|| A::Error::missing_field("metadata"))? {
                Field::Metadata => metadata = Some(map.next_value()?),
                field => {
                    has_api_version |= matches!(field, Field::ApiVersion);
                    map.next_value::<IgnoredAny>()?;
                }
            }
        }
        *self.0 = metadata;
        Ok(())
    }
}
