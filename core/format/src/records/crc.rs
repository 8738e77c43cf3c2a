//! CRC-32C (Castagnoli), the checksum of a record batch.

/// The checksum of gzip, and of messages before Kafka 0.11.
pub static CRC_32: crc::Crc<u32> = crc::Crc::<u32>::new(&crc::CRC_32_ISO_HDLC);

/// Returns the checksum of `bytes`.
pub fn crc32c(bytes: &[u8]) -> u32 {
    crc32c_append(0, bytes)
}

/// Extends `checksum` with `bytes`. Pass 0 to start a new checksum.
///
/// Uses the processor's CRC-32C instructions if they are available.
#[cfg(feature = "hardware-crc")]
pub fn crc32c_append(checksum: u32, bytes: &[u8]) -> u32 {
    ::crc32c::crc32c_append(checksum, bytes)
}

/// Extends `checksum` with `bytes`. Pass 0 to start a new checksum.
///
/// Uses a lookup table.
#[cfg(not(feature = "hardware-crc"))]
pub fn crc32c_append(checksum: u32, bytes: &[u8]) -> u32 {
    table::crc32c_append(checksum, bytes)
}

#[cfg(any(test, not(feature = "hardware-crc")))]
mod table {
    use crc::{CRC_32_ISCSI, Crc, Table};

    static CRC_32C: Crc<u32, Table<16>> = Crc::<u32, Table<16>>::new(&CRC_32_ISCSI);

    /// Recovers the CRC register from a finished checksum, by inverting and reversing its bits, and
    /// continues from there.
    pub(super) fn crc32c_append(checksum: u32, bytes: &[u8]) -> u32 {
        let state = (checksum ^ CRC_32_ISCSI.xorout).reverse_bits();
        let mut digest = CRC_32C.digest_with_initial(state);
        digest.update(bytes);
        digest.finalize()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec::Vec;

    /// The checksums are from RFC 3720, appendix B.4, and from the CRC catalogue.
    #[test]
    fn matches_the_published_checksums() {
        let ascending: Vec<u8> = (0..32).collect();
        for (bytes, checksum) in [
            (b"".as_slice(), 0),
            (b"123456789", 0xe306_9283),
            (&[0; 32], 0x8a91_36aa),
            (&[0xff; 32], 0x62a8_ab43),
            (&ascending, 0x46dd_794e),
        ] {
            assert_eq!(crc32c(bytes), checksum, "{bytes:?}");
            assert_eq!(table::crc32c_append(0, bytes), checksum, "{bytes:?}");
        }
    }

    #[test]
    fn appending_parts_gives_the_checksum_of_the_whole() {
        let whole = b"123456789";
        for cut in 0..=whole.len() {
            let (front, back) = whole.split_at(cut);
            let both = crc32c_append(crc32c_append(0, front), back);
            assert_eq!(both, 0xe306_9283, "{cut}");
            let both = table::crc32c_append(table::crc32c_append(0, front), back);
            assert_eq!(both, 0xe306_9283, "{cut}");
        }
    }

    #[cfg(feature = "hardware-crc")]
    #[test]
    fn both_implementations_agree_at_every_length_and_alignment() {
        let bytes: Vec<u8> = (0..320u32)
            .map(|n| n.wrapping_mul(2_654_435_761).to_be_bytes()[0])
            .collect();
        for alignment in 0..16 {
            for length in 0..=300 {
                let part = &bytes[alignment..alignment + length];
                let expected = table::crc32c_append(0, part);
                assert_eq!(crc32c(part), expected, "{alignment}+{length}");
            }
        }
    }
}
