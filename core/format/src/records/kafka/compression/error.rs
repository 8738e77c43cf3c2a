//! The errors of decompression.

use super::MAX_HELD_BYTES;

/// The reason why the records of a batch cannot be decompressed. If Kafka or the codec's
/// Java library has a text for the reason, the error has the same text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum DecompressError {
    /// Kafka has no codec with this id.
    #[error("Unknown compression type id: {0}")]
    UnknownCodec(i16),
    /// The bytes do not begin with the magic of gzip.
    #[error("Not in GZIP format")]
    GzipMagic,
    /// A gzip member is not compressed with DEFLATE.
    #[error("Unsupported compression method")]
    GzipMethod,
    /// The checksum of a gzip member's header is wrong.
    #[error("Corrupt GZIP header")]
    GzipHeader,
    /// The bytes end inside a gzip member.
    #[error("Unexpected end of ZLIB input stream")]
    GzipTruncated,
    /// The DEFLATE stream of a gzip member is corrupt.
    #[error("the DEFLATE stream is corrupt")]
    Deflate,
    /// The checksum or the length of a gzip member is wrong.
    #[error("Corrupt GZIP trailer")]
    GzipTrailer,
    /// The bytes end inside a Snappy block.
    #[error("failed to read chunk")]
    SnappyTruncated,
    /// A Snappy block is corrupt.
    #[error("a Snappy block is corrupt")]
    Snappy,
    /// The bytes end inside an LZ4 frame.
    #[error("Stream ended prematurely")]
    Lz4Truncated,
    /// The bytes do not begin with the magic of an LZ4 frame.
    #[error("Stream unsupported (invalid magic bytes)")]
    Lz4Magic,
    /// The blocks of an LZ4 frame depend on each other, which Kafka refuses.
    #[error("Dependent block stream is unsupported")]
    Lz4Dependent,
    /// An LZ4 frame has a version that Kafka refuses.
    #[error("Version {0} is unsupported")]
    Lz4Version(u8),
    /// An LZ4 frame has an undefined block size.
    #[error("Block size value must be between 4 and 7")]
    Lz4BlockSize,
    /// The checksum of an LZ4 frame's header is wrong, or a reserved bit is set.
    #[error("Stream frame descriptor corrupted")]
    Lz4Descriptor,
    /// An LZ4 block is longer than its frame allows.
    #[error("Block size {size} exceeded max: {max}")]
    Lz4LongBlock {
        /// The size of the block.
        size: usize,
        /// The size that the frame allows.
        max: usize,
    },
    /// The checksum of an LZ4 block is wrong.
    #[error("Block checksum mismatch")]
    Lz4Checksum,
    /// An LZ4 block is corrupt.
    #[error("an LZ4 block is corrupt")]
    Lz4,
    /// The bytes do not begin with the magic of a Zstandard frame.
    #[error("Unknown frame descriptor")]
    ZstdMagic,
    /// The bytes end inside a Zstandard frame.
    #[error("Truncated source")]
    ZstdTruncated,
    /// A Zstandard frame is corrupt.
    #[error("Data corruption detected")]
    Zstd,
    /// The checksum of a Zstandard frame is wrong.
    #[error("Restored data doesn't match checksum")]
    ZstdChecksum,
    /// Decompression needs more memory than the limit allows.
    #[error("a block or window exceeds the limit of {} MiB", MAX_HELD_BYTES >> 20)]
    TooMuchMemory,
}
