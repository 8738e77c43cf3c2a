//! Fuzzes the decompressors of record batches, which must terminate and use bounded memory.

use krabka_format_formatter::internal::records::kafka::batch::Compression;
use krabka_format_formatter::internal::records::kafka::compression::{
    Decompressor, MAX_HELD_BYTES,
};

const CODECS: [Compression; 4] = [
    Compression::Gzip,
    Compression::Snappy,
    Compression::Lz4,
    Compression::Zstd,
];

/// The maximum number of decompressed bytes for each input: a few bytes can expand to gigabytes.
const MAX_OUTPUT_BYTES: usize = 16 << 20;

/// Decompresses all bytes after the first byte. The first byte chooses the codec.
pub(super) fn check(bytes: &[u8]) {
    let Some((codec, bytes)) = bytes.split_first() else {
        return;
    };
    let codec = CODECS[usize::from(codec % 4)];
    let Ok(mut decompressor) = Decompressor::new(codec, bytes) else {
        return;
    };
    let mut part = Vec::new();
    let mut output_bytes = 0;
    let mut parts = 0;
    while output_bytes < MAX_OUTPUT_BYTES && decompressor.next_part(&mut part) == Ok(true) {
        assert!(part.len() <= MAX_HELD_BYTES, "{}", part.len());
        output_bytes += part.len();
        parts += 1;
        part.clear();
        // Each part consumes or yields bytes, so the loop ends.
        assert!(
            parts <= output_bytes + bytes.len(),
            "{parts} {output_bytes}"
        );
    }
}
