//! Tests of the block formats, from their specifications. The golden logs of
//! the suite `dump` cover the output of Kafka's codecs.

use alloc::format;

use super::*;
use crate::records::testing::unhex;

/// Decompresses `bytes` into a buffer that already holds six bytes. No block may copy them.
fn decompressed(codec: Compression, bytes: &[u8]) -> Result<Vec<u8>, DecompressError> {
    let mut out = b"before".to_vec();
    let mut decompressor = Decompressor::new(codec, bytes)?;
    while decompressor.next_part(&mut out)? {}
    assert_eq!(decompressor.next_part(&mut out), Ok(false));
    Ok(out.split_off(6))
}

#[test]
fn decompresses_snappy_blocks() {
    for (bytes, expected) in [
        // An empty block; literals, one of them longer than the stated length; copies with a
        // distance of 11, 16 and 32 bits.
        ("00", Ok("")),
        ("0104 6162", Err(DecompressError::Snappy)),
        ("0204 6162", Ok("ab")),
        ("0604 6162 0102", Ok("ababab")),
        ("0a00 61 220100", Ok("aaaaaaaaaa")),
        ("0608 616263 0b03000000", Ok("abcabc")),
        // Lengths of one and of four bytes.
        ("03f0 02 616263", Ok("abc")),
        ("03fc 02000000 616263", Ok("abc")),
        ("03fc ffffffff 616263", Err(DecompressError::Snappy)),
        // A distance of 0, and a distance that reaches before the block.
        ("0604 6162 0100", Err(DecompressError::Snappy)),
        ("0604 6162 0103", Err(DecompressError::Snappy)),
        // The output is longer or shorter than stated, or the block is cut off.
        ("0504 6162 0102", Err(DecompressError::Snappy)),
        ("0704 6162 0102", Err(DecompressError::Snappy)),
        ("0604 6162 01", Err(DecompressError::Snappy)),
        ("ffffffff0f 0061", Err(DecompressError::Snappy)),
    ] {
        let found = decompressed(Compression::Snappy, &unhex(&bytes.replace(' ', "")));
        let expected = expected.map(|text| text.as_bytes().to_vec());
        assert_eq!(found, expected, "{bytes}");
    }
}

#[test]
fn decompresses_lz4_blocks() {
    for (block, expected) in [
        ("20 6162", Ok("ab")),
        ("22 6162 0200 10 63", Ok("ababababc")),
        ("1f 61 0100 00 00", Ok("aaaaaaaaaaaaaaaaaaaa")),
        // A distance of 0, and a distance that reaches before the block.
        ("22 6162 0000 10 63", Err(DecompressError::Lz4)),
        ("22 6162 0300 10 63", Err(DecompressError::Lz4)),
        // Cut off in literals, in a length, in a distance and before a token.
        ("30 6162", Err(DecompressError::Lz4)),
        ("f0 ff", Err(DecompressError::Lz4)),
        ("22 6162 02", Err(DecompressError::Lz4)),
        ("22 6162 0200", Err(DecompressError::Lz4)),
    ] {
        let block = unhex(&block.replace(' ', ""));
        let mut frame = unhex("04224d18604082");
        frame.extend(
            u32::try_from(block.len())
                .expect("it is short")
                .to_le_bytes(),
        );
        frame.extend(&block);
        frame.extend([0; 4]);
        let found = decompressed(Compression::Lz4, &frame);
        let expected = expected.map(|text| text.as_bytes().to_vec());
        assert_eq!(found, expected, "{}", block.escape_ascii());
    }
}

/// Each byte `ff` makes the match 255 bytes longer. The frame allows blocks of 64 KiB.
#[test]
fn refuses_an_lz4_block_that_exceeds_the_limit_of_its_frame() {
    for (more, is_valid) in [(256, true), (257, false)] {
        let mut block = unhex("1f610100");
        block.extend(alloc::vec![0xff; more]);
        block.extend([0, 0]);
        let mut frame = unhex("04224d18604082");
        frame.extend(
            u32::try_from(block.len())
                .expect("it is short")
                .to_le_bytes(),
        );
        frame.extend(&block);
        frame.extend([0; 4]);
        let found = decompressed(Compression::Lz4, &frame);
        assert_eq!(found.is_ok(), is_valid, "{more}");
    }
}

#[test]
fn refuses_an_uncompressed_lz4_block_that_exceeds_the_limit_of_its_frame() {
    let mut frame = unhex("04224d1860408201000180");
    frame.extend(alloc::vec![0; 65_537 + 4]);
    let too_long = DecompressError::Lz4LongBlock {
        size: 65_537,
        max: 65_536,
    };
    assert_eq!(decompressed(Compression::Lz4, &frame), Err(too_long));
}

/// The fields are those of RFC 1952. Python's `zlib` computed the checksums and the data.
#[test]
fn reads_the_optional_fields_of_a_gzip_header() {
    for (header, expected) in [
        // Extra fields of four bytes.
        ("1f8b08 04 0000000000ff 0400 41700000", Ok("ab")),
        // The right checksum of the header, and a wrong one.
        ("1f8b08 02 0000000000ff 90c9", Ok("ab")),
        (
            "1f8b08 02 0000000000ff 0000",
            Err(DecompressError::GzipHeader),
        ),
    ] {
        let member = header.replace(' ', "") + "4b4c02006d48839e02000000";
        let found = decompressed(Compression::Gzip, &unhex(&member));
        let expected = expected.map(|text| text.as_bytes().to_vec());
        assert_eq!(found, expected, "{header}");
    }
}

/// 3 bytes of Snappy decompress to at most 64 bytes, whatever length a block states.
#[test]
fn refuses_a_false_snappy_length() {
    let mut bytes = unhex("808080807f");
    bytes.extend([0; 100]);
    let found = decompressed(Compression::Snappy, &bytes);
    assert_eq!(found, Err(DecompressError::Snappy));
    // The stated length is a little above 32 MiB, and the block has enough
    // copies for it.
    let mut bytes = unhex("808084100061");
    bytes.extend([0xfe, 1, 0].repeat(1 << 20));
    let found = decompressed(Compression::Snappy, &bytes);
    assert_eq!(found, Err(DecompressError::TooMuchMemory));
}

#[test]
fn steps_over_skippable_zstd_frames() {
    let frame = "28b52ffd20021100006162";
    let skippable = "502a4d1803000000010203";
    let cut = "502a4d18030000000102";
    for (bytes, expected) in [
        (format!("{skippable}{frame}"), Ok("ab")),
        (format!("{frame}{skippable}{frame}"), Ok("abab")),
        (format!("{frame}{skippable}"), Ok("ab")),
        (format!("{frame}{cut}"), Err(DecompressError::ZstdTruncated)),
        // The header of a frame, without a block.
        (
            format!("{skippable}28b52ffd2002"),
            Err(DecompressError::ZstdTruncated),
        ),
    ] {
        let found = decompressed(Compression::Zstd, &unhex(&bytes));
        let expected = expected.map(|text| text.as_bytes().to_vec());
        assert_eq!(found, expected, "{bytes}");
    }
}
