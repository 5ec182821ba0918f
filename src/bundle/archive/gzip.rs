//! Decodes multi-member gzip streams (RFC 1952). `flate2` parses headers and inflates. The checksum
//! is computed with `crc32fast`, which takes half the time of flate2's with `zlib-rs` and saves a
//! thirtieth of the time for a long log.

use std::io::{self, BufRead, Read};

use flate2::bufread::{DeflateDecoder, GzDecoder};

/// The decoder's position in the stream.
enum State<R> {
    /// Before a member, or at the end.
    Header(R),
    Body(DeflateDecoder<R>, crc32fast::Hasher),
    End,
}

/// A reader that decompresses all members of a gzip stream.
pub(in crate::bundle) struct Members<R>(State<R>);

impl<R: BufRead> Members<R> {
    pub(in crate::bundle) fn new(from: R) -> Self {
        Self(State::Header(from))
    }

    /// Verifies the checksum and length after a member's body, and returns the next state.
    fn read_trailer(mut body: DeflateDecoder<R>, crc: crc32fast::Hasher) -> io::Result<State<R>> {
        let (mut sum, mut length) = ([0; 4], [0; 4]);
        body.get_mut().read_exact(&mut sum)?;
        body.get_mut().read_exact(&mut length)?;
        // The length is kept modulo 2^32.
        let length_matches = body.total_out().to_le_bytes().starts_with(&length);
        if !length_matches || u32::from_le_bytes(sum) != crc.finalize() {
            return Err(io::Error::other("the checksum of a gzip stream is wrong"));
        }
        let mut from = body.into_inner();
        let is_end = from.fill_buf()?.is_empty();
        Ok(if is_end { State::End } else { State::Header(from) })
    }
}

/// Reads a member's header.
fn read_header<R: BufRead>(from: R) -> io::Result<State<R>> {
    let mut header = GzDecoder::new(from);
    if header.header().is_none() {
        // `GzDecoder` returns the header error on the next read.
        header.read_exact(&mut [0])?;
    }
    Ok(State::Body(DeflateDecoder::new(header.into_inner()), crc32fast::Hasher::new()))
}

impl<R: BufRead> Read for Members<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if into.is_empty() {
            return Ok(0);
        }
        loop {
            if let State::Body(body, crc) = &mut self.0 {
                let n = body.read(into)?;
                if n > 0 {
                    crc.update(into.get(..n).unwrap_or_default());
                    return Ok(n);
                }
            }
            // After an error, the state remains `End`.
            self.0 = match std::mem::replace(&mut self.0, State::End) {
                State::Header(from) => read_header(from)?,
                State::Body(body, crc) => Self::read_trailer(body, crc)?,
                State::End => return Ok(0),
            };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checksum_and_length_of_each_member_are_verified() {
        let whole = include_bytes!("compression/etcd.gz");
        let read = |bytes: &[u8]| {
            let mut out = Vec::new();
            Members::new(bytes)
                .read_to_end(&mut out)
                .map_err(|error| (error.to_string(), out.len()))
        };
        assert_eq!(read(&[whole.as_slice(), whole].concat()), Ok(10));
        for at in whole.len() - 8..whole.len() {
            let mut altered = whole.to_vec();
            altered[at] ^= 1;
            let wrong = "the checksum of a gzip stream is wrong".to_owned();
            assert_eq!(read(&[whole, altered.as_slice()].concat()), Err((wrong, 10)), "{at}");
        }
        assert_eq!(
            read(&[whole.as_slice(), b"behind the end"].concat()),
            Err(("invalid gzip header".to_owned(), 5))
        );
    }
}
