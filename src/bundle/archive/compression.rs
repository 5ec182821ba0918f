//! Decompresses one layer of gzip, xz, zstd, bzip2 or zlib. Supports several members in one stream
//! and limits the memory that a stream may request.

use std::io::{self, BufRead, BufReader, Read};

use bzip2::bufread::MultiBzDecoder;
use flate2::bufread::ZlibDecoder;
use lzma_rust2::XzReader;
use ruzstd::decoding::{
    BlockDecodingStrategy, FrameDecoder,
    errors::{FrameDecoderError, ReadFrameHeaderError},
};

use super::gzip::Members;
use crate::bundle::reason::UnreadKind;

/// Maximum memory that an xz stream may request, in KiB: `xz -9` needs 65 MiB to decompress (xz(1),
/// the table of presets).
const MAX_XZ_MEMORY_KIB: u32 = 80 << 10;
/// Maximum window of a zstd stream, in bytes: the limit of zstd itself without `--long=31`
/// (zstd(1): 128 MiB).
const MAX_ZSTD_WINDOW_BYTES: u64 = 128 << 20;
/// The size of the read buffer for a compressed stream, in bytes.
const BUFFER_BYTES: usize = 128 << 10;

/// A compression format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::bundle) enum Compression {
    Gzip,
    Xz,
    Zstd,
    Bzip2,
    /// Never detected by its header alone, which a text can have too.
    Zlib,
}

impl Compression {
    /// Detects the format from the first bytes.
    pub(in crate::bundle) fn detect(head: &[u8]) -> Option<Self> {
        match head {
            [0x1f, 0x8b, ..] => Some(Self::Gzip),
            [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => Some(Self::Xz),
            // The second pattern is a skippable frame, which some writers put first.
            [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => Some(Self::Zstd),
            // The level is followed by a block, or by the end marker of an empty stream.
            [b'B', b'Z', b'h', b'1'..=b'9', 0x31, 0x41, 0x59, 0x26, ..]
            | [b'B', b'Z', b'h', b'1'..=b'9', 0x17, 0x72, 0x45, ..] => Some(Self::Bzip2),
            _ => None,
        }
    }

    /// Returns the format's name, for messages.
    pub(in crate::bundle) fn name(self) -> &'static str {
        match self {
            Self::Gzip => "gzip",
            Self::Xz => "xz",
            Self::Zstd => "zstd",
            Self::Bzip2 => "bzip2",
            Self::Zlib => "zlib",
        }
    }

    /// Returns a reader that decompresses the stream.
    pub(in crate::bundle) fn decompress<R: Read>(self, from: R) -> Decompressor<R> {
        let from = BufReader::with_capacity(BUFFER_BYTES, from);
        match self {
            Self::Gzip => Decompressor::Gzip(Box::new(Members::new(from))),
            Self::Xz => {
                Decompressor::Xz(Box::new(XzReader::new_mem_limit(from, true, MAX_XZ_MEMORY_KIB)))
            }
            Self::Zstd => Decompressor::Zstd(Box::new(Frames::new(from))),
            Self::Bzip2 => Decompressor::Bzip2(MultiBzDecoder::new(from)),
            Self::Zlib => Decompressor::Zlib(Box::new(ZlibDecoder::new(from))),
        }
    }
}

/// A reader that decompresses a stream.
pub(in crate::bundle) enum Decompressor<R: Read> {
    Gzip(Box<Members<BufReader<R>>>),
    Xz(Box<XzReader<BufReader<R>>>),
    Zstd(Box<Frames<BufReader<R>>>),
    Bzip2(MultiBzDecoder<BufReader<R>>),
    Zlib(Box<ZlibDecoder<BufReader<R>>>),
}

impl<R: Read> Read for Decompressor<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        match self {
            Self::Gzip(stream) => stream.read(into),
            Self::Xz(stream) => stream.read(into).map_err(|error| match error.kind() {
                io::ErrorKind::OutOfMemory => over_limit("xz", u64::from(MAX_XZ_MEMORY_KIB) << 10),
                _ => error,
            }),
            Self::Zstd(stream) => stream.read(into),
            Self::Bzip2(stream) => stream.read(into),
            Self::Zlib(stream) => stream.read(into),
        }
    }
}

/// Returns the error for a stream that requests more memory than is allowed.
fn over_limit(format: &str, max_bytes: u64) -> io::Error {
    let max_mib = max_bytes >> 20;
    let why = format!(
        "its {format} compression needs more than {max_mib} MiB of memory: unpack it first"
    );
    io::Error::new(io::ErrorKind::OutOfMemory, UnreadKind::NeedsUnpacking.reason(why))
}

/// Decodes a sequence of zstd frames, ignoring skippable frames.
pub(in crate::bundle) struct Frames<R> {
    from: R,
    decoder: FrameDecoder,
    in_frame: bool,
}

impl<R: BufRead> Frames<R> {
    fn new(from: R) -> Self {
        let mut decoder = FrameDecoder::new();
        decoder.set_max_window_size(MAX_ZSTD_WINDOW_BYTES);
        Self { from, decoder, in_frame: false }
    }

    /// Goes to the next frame; `false` at the end of the stream.
    fn begin(&mut self) -> io::Result<bool> {
        while !self.from.fill_buf()?.is_empty() {
            match self.decoder.init(&mut self.from) {
                Ok(()) => {
                    self.in_frame = true;
                    return Ok(true);
                }
                Err(FrameDecoderError::ReadFrameHeaderError(ReadFrameHeaderError::SkipFrame {
                    length,
                    ..
                })) => {
                    io::copy(&mut self.from.by_ref().take(u64::from(length)), &mut io::sink())?;
                }
                Err(FrameDecoderError::WindowSizeTooBig { .. }) => {
                    return Err(over_limit("zstd", MAX_ZSTD_WINDOW_BYTES));
                }
                Err(error) => return Err(io::Error::other(error)),
            }
        }
        Ok(false)
    }

    /// Finishes a frame and verifies its checksum.
    fn end(&mut self) -> io::Result<()> {
        self.in_frame = false;
        match (self.decoder.get_checksum_from_data(), self.decoder.get_calculated_checksum()) {
            (Some(stored), Some(found)) if stored != found => {
                Err(io::Error::other("the checksum of a zstd frame is wrong"))
            }
            _ => Ok(()),
        }
    }
}

impl<R: BufRead> Read for Frames<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        loop {
            if !self.in_frame && !self.begin()? {
                return Ok(0);
            }
            while self.decoder.can_collect() == 0 && !self.decoder.is_finished() {
                self.decoder
                    .decode_blocks(&mut self.from, BlockDecodingStrategy::UptoBlocks(1))
                    .map_err(io::Error::other)?;
            }
            let read = self.decoder.read(into)?;
            if read > 0 || into.is_empty() {
                return Ok(read);
            }
            self.end()?;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `printf 'etcd\n' | xz`, `zstd`, `bzip2`, `gzip -n`.
    const XZ: &[u8] = include_bytes!("compression/etcd.xz");
    const ZSTD: &[u8] = include_bytes!("compression/etcd.zst");
    const BZIP2: &[u8] = include_bytes!("compression/etcd.bz2");
    const GZIP: &[u8] = include_bytes!("compression/etcd.gz");

    fn unpacked(bytes: &[u8]) -> io::Result<String> {
        let mut out = String::new();
        Compression::detect(bytes).unwrap().decompress(bytes).read_to_string(&mut out)?;
        Ok(out)
    }

    #[test]
    fn each_form_is_known_by_its_beginning_and_unpacked_with_all_its_members() {
        for (bytes, form) in [
            (GZIP, Compression::Gzip),
            (XZ, Compression::Xz),
            (ZSTD, Compression::Zstd),
            (BZIP2, Compression::Bzip2),
        ] {
            assert_eq!(Compression::detect(bytes), Some(form));
            assert_eq!(unpacked(bytes).unwrap(), "etcd\n", "{form:?}");
            assert_eq!(unpacked(&[bytes, bytes].concat()).unwrap(), "etcd\netcd\n", "{form:?}");
        }
        // pzstd writes a skippable frame before each data frame.
        let skipped = [b"\x50\x2a\x4d\x18\x04\0\0\0abcd".as_slice(), ZSTD].concat();
        assert_eq!(unpacked(&skipped).unwrap(), "etcd\n");
        for text in ["BZh is a word", "BZh9", "(\u{b5}/", ""] {
            assert_eq!(Compression::detect(text.as_bytes()), None, "{text}");
        }
    }

    #[test]
    fn truncated_corrupt_and_memory_hungry_streams_are_errors() {
        for bytes in [GZIP, XZ, ZSTD, BZIP2] {
            for cut in 10..bytes.len() - 1 {
                assert!(
                    unpacked(&bytes[..cut]).is_err(),
                    "{cut} bytes of {:?}",
                    Compression::detect(bytes)
                );
            }
        }
        let mut altered = ZSTD.to_vec();
        *altered.last_mut().unwrap() ^= 1;
        assert!(unpacked(&altered).unwrap_err().to_string().contains("checksum"));
        // `xz --lzma2=dict=256MiB`, `zstd --long=30`: the headers alone.
        let hungry = include_bytes!("compression/hungry.xz").as_slice();
        assert!(
            unpacked(hungry).unwrap_err().to_string().contains("memory"),
            "{:?}",
            unpacked(hungry)
        );
        let wide = include_bytes!("compression/wide.zst").as_slice();
        assert!(unpacked(wide).unwrap_err().to_string().contains("memory"), "{:?}", unpacked(wide));
    }
}
