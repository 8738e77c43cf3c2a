//! An LZ4 frame, as Kafka reads it (`Lz4BlockInputStream`): its blocks must be
//! independent, and the checksum of its content is not verified.

use alloc::vec::Vec;

use twox_hash::XxHash32;

use super::Decode;
use super::error::DecompressError;
use crate::records::kafka::message::{FieldError, Reader};

const MAGIC: u32 = 0x184d_2204;

/// The bits of the flags. The two highest bits are the version.
const RESERVED: u8 = 0x03;
const HAS_CONTENT_SIZE: u8 = 0x08;
const HAS_BLOCK_CHECKSUMS: u8 = 0x10;
const IS_INDEPENDENT: u8 = 0x20;
const VERSION: u8 = 1;

/// The bit in a block's size that marks an uncompressed block.
const IS_UNCOMPRESSED: u32 = 1 << 31;

/// The maximum number of bytes that one byte of a block can decompress to.
const MAX_EXPANSION_RATIO: usize = 255;

/// The frame of a batch. As in Kafka, bytes after the frame are not read.
pub(super) struct Frame<'a> {
    rest: Reader<'a>,
    max_block_size: usize,
    has_block_checksums: bool,
    is_at_end: bool,
}

impl<'a> Frame<'a> {
    pub(super) fn new(bytes: &'a [u8]) -> Result<Self, DecompressError> {
        let mut rest = Reader::new(bytes);
        if read_u32_le(&mut rest)? != MAGIC {
            return Err(DecompressError::Lz4Magic);
        }
        let descriptor = rest.rest();
        let [flags, block_size] = rest.chunk().map_err(truncated)?;
        if flags & IS_INDEPENDENT == 0 {
            return Err(DecompressError::Lz4Dependent);
        }
        if flags >> 6 != VERSION {
            return Err(DecompressError::Lz4Version(flags >> 6));
        }
        let max_block_size = match block_size >> 4 {
            4 => 64 << 10,
            5 => 256 << 10,
            6 => 1 << 20,
            7 => 4 << 20,
            _ => return Err(DecompressError::Lz4BlockSize),
        };
        if flags & HAS_CONTENT_SIZE != 0 {
            rest.raw(8).map_err(truncated)?;
        }
        let length = descriptor.len().saturating_sub(rest.rest().len());
        let descriptor = descriptor.get(..length).unwrap_or_default();
        let [_, _, checksum, _] = XxHash32::oneshot(0, descriptor).to_be_bytes();
        let [stored] = rest.chunk().map_err(truncated)?;
        if stored != checksum || flags & RESERVED != 0 || block_size & 0x0f != 0 {
            return Err(DecompressError::Lz4Descriptor);
        }
        Ok(Self {
            rest,
            max_block_size,
            has_block_checksums: flags & HAS_BLOCK_CHECKSUMS != 0,
            is_at_end: false,
        })
    }
}

impl Decode for Frame<'_> {
    fn next_part(&mut self, out: &mut Vec<u8>) -> Result<bool, DecompressError> {
        if self.is_at_end {
            return Ok(false);
        }
        let block_header = read_u32_le(&mut self.rest)?;
        let size = usize::try_from(block_header & !IS_UNCOMPRESSED).unwrap_or(usize::MAX);
        if size == 0 {
            self.is_at_end = true;
            return Ok(false);
        }
        let max = self.max_block_size;
        if size > max {
            return Err(DecompressError::Lz4LongBlock { size, max });
        }
        let block = self.rest.raw(size).map_err(truncated)?;
        if self.has_block_checksums && read_u32_le(&mut self.rest)? != XxHash32::oneshot(0, block) {
            return Err(DecompressError::Lz4Checksum);
        }
        if block_header & IS_UNCOMPRESSED != 0 {
            out.extend_from_slice(block);
            return Ok(true);
        }
        let max_output = max.min(size.saturating_mul(MAX_EXPANSION_RATIO));
        out.extend(lz4_flex::block::decompress(block, max_output).or(Err(DecompressError::Lz4))?);
        Ok(true)
    }
}

fn read_u32_le(rest: &mut Reader<'_>) -> Result<u32, DecompressError> {
    rest.chunk().map(u32::from_le_bytes).map_err(truncated)
}

fn truncated(_: FieldError) -> DecompressError {
    DecompressError::Lz4Truncated
}
