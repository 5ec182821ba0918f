//! Reads the fields of a protobuf message without copying them.

/// The most bytes of a variable-length integer: 64 bits in groups of seven.
const MOST_VARINT_BYTES: usize = 10;

/// The value of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Value<'m> {
    /// An integer of any width, or a boolean. A negative `int64` is in two's complement.
    Number(u64),
    /// A string, bytes, an embedded message or packed integers.
    Bytes(&'m [u8]),
}

/// The bytes are no protobuf message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Malformed;

/// The fields of a message with their numbers, in the stored order. It ends after an error.
#[derive(Clone, Debug)]
pub(super) struct Fields<'m> {
    rest: &'m [u8],
}

/// Returns the fields of a message.
pub(super) fn fields(message: &[u8]) -> Fields<'_> {
    Fields { rest: message }
}

/// Returns the integer in the first field with this number, if the message is sound up to there.
pub(super) fn number(message: &[u8], field: u64) -> Option<u64> {
    fields(message).map_while(Result::ok).find_map(|found| match found {
        (number, Value::Number(value)) if number == field => Some(value),
        _ => None,
    })
}

/// Returns the bytes of the first field with this number, if the message is sound up to there.
pub(super) fn bytes(message: &[u8], field: u64) -> Option<&[u8]> {
    repeated(message, field).next()
}

/// Returns the bytes of each field with this number, as far as the message is sound.
pub(super) fn repeated(message: &[u8], field: u64) -> impl Iterator<Item = &[u8]> {
    fields(message).map_while(Result::ok).filter_map(move |found| match found {
        (number, Value::Bytes(value)) if number == field => Some(value),
        _ => None,
    })
}

/// Removes a variable-length integer from the front of `rest` and returns it.
pub(super) fn take_varint(rest: &mut &[u8]) -> Option<u64> {
    let mut value = 0;
    for position in 0..MOST_VARINT_BYTES {
        let (byte, behind) = rest.split_first()?;
        *rest = behind;
        value |= u64::from(byte & 0x7f) << (7 * position);
        if byte & 0x80 == 0 {
            return Some(value);
        }
    }
    None
}

impl<'m> Fields<'m> {
    fn take(&mut self, length: u64) -> Option<&'m [u8]> {
        let (taken, rest) = self.rest.split_at_checked(usize::try_from(length).ok()?)?;
        self.rest = rest;
        Some(taken)
    }

    fn take_field(&mut self) -> Option<(u64, Value<'m>)> {
        let tag = take_varint(&mut self.rest)?;
        let value = match tag & 7 {
            0 => Value::Number(take_varint(&mut self.rest)?),
            1 => Value::Number(u64::from_le_bytes(self.take(8)?.try_into().ok()?)),
            2 => {
                let length = take_varint(&mut self.rest)?;
                Value::Bytes(self.take(length)?)
            }
            5 => Value::Number(u32::from_le_bytes(self.take(4)?.try_into().ok()?).into()),
            // Neither etcd nor Kubernetes writes groups, the wire types 3 and 4.
            _ => return None,
        };
        (tag >> 3 != 0).then_some((tag >> 3, value))
    }
}

impl<'m> Iterator for Fields<'m> {
    type Item = Result<(u64, Value<'m>), Malformed>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.rest.is_empty() {
            return None;
        }
        let field = self.take_field();
        if field.is_none() {
            self.rest = &[];
        }
        Some(field.ok_or(Malformed))
    }
}
