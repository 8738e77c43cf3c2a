//! Decompresses the records of a batch, in the framing of Kafka's codecs: gzip members, snappy-java
//! blocks, LZ4 frames and Zstandard frames.
//!
//! A [`Decompressor`] yields its output one part at a time, so its memory is bounded, however large
//! the records are. Libraries decode the blocks. Only Snappy is implemented here, because its crate
//! needs `std`.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::batch::Compression;

mod error;
mod gzip;
mod gzip_file;
mod lz4;
mod snappy;
#[cfg(test)]
mod tests;
mod zstd;

pub use error::DecompressError;
pub use gzip_file::GzipFile;

/// The maximum number of bytes that a decompressor holds or yields at once: a
/// window of Zstandard, or a block of Snappy. Kafka's producers use windows of
/// 2 MiB and blocks of 32 KiB.
pub const MAX_HELD_BYTES: usize = 32 << 20;

/// A decompressor of the records of one batch.
#[derive(derive_more::Debug)]
#[debug("Decompressor {{ .. }}")]
pub struct Decompressor<'a>(Box<dyn Decode + 'a>);

/// The interface that every codec implements.
trait Decode {
    /// Appends the next part to `out`. Returns false at the end.
    fn next_part(&mut self, out: &mut Vec<u8>) -> Result<bool, DecompressError>;
}

impl<'a> Decompressor<'a> {
    /// Creates a decompressor of `bytes`, which follow the header of a batch.
    ///
    /// # Errors
    ///
    /// [`DecompressError`] if the bytes do not begin as the codec requires.
    pub fn new(compression: Compression, bytes: &'a [u8]) -> Result<Self, DecompressError> {
        Ok(Self(match compression {
            Compression::Gzip => Box::new(gzip::Members::new(bytes)?),
            Compression::Snappy => Box::new(snappy::Blocks::new(bytes)),
            Compression::Lz4 => Box::new(lz4::Frame::new(bytes)?),
            Compression::Zstd => Box::new(zstd::Frames::new(bytes)),
            Compression::Unknown(id) => return Err(DecompressError::UnknownCodec(id)),
        }))
    }

    /// Appends the next part to `out`. Returns false at the end.
    ///
    /// # Errors
    ///
    /// [`DecompressError`] if the bytes cannot be decompressed. The parts that
    /// were appended before are still valid.
    pub fn next_part(&mut self, out: &mut Vec<u8>) -> Result<bool, DecompressError> {
        self.0.next_part(out)
    }
}
