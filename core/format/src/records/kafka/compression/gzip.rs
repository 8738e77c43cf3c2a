//! gzip (RFC 1952), as `java.util.zip.GZIPInputStream` reads it. The reader decompresses
//! consecutive members, and stops at the first bytes that are not the header of a member.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crc::Digest;
use miniz_oxide::inflate::stream::{InflateState, inflate};
use miniz_oxide::{DataFormat, MZError, MZFlush, MZStatus};

use super::Decode;
use super::error::DecompressError;
use crate::records::crc::CRC_32;
use crate::records::kafka::message::{FieldError, Reader};

pub(super) const MAGIC: [u8; 2] = [0x1f, 0x8b];
const DEFLATE: u8 = 8;

/// The bits of the flags.
const HAS_HEADER_CHECKSUM: u8 = 0x02;
const HAS_EXTRA: u8 = 0x04;
const HAS_NAME: u8 = 0x08;
const HAS_COMMENT: u8 = 0x10;

/// The output size of one decompression step, which is the size of DEFLATE's window.
const PART_BYTES: usize = 32 << 10;

/// The members of a batch.
pub(super) struct Members<'a> {
    rest: Reader<'a>,
    /// The member that is being read. `None` at the end.
    member: Option<Member>,
}

pub(super) struct Member {
    state: Box<InflateState>,
    checksum: Digest<'static, u32>,
    length: u32,
}

impl<'a> Members<'a> {
    pub(super) fn new(bytes: &'a [u8]) -> Result<Self, DecompressError> {
        let mut rest = Reader::new(bytes);
        let member = Some(Member::read_header(&mut rest)?);
        Ok(Self { rest, member })
    }
}

impl Decode for Members<'_> {
    fn next_part(&mut self, out: &mut Vec<u8>) -> Result<bool, DecompressError> {
        let Some(member) = &mut self.member else {
            return Ok(false);
        };
        if member.next_part(&mut self.rest, out)? {
            member.check_trailer(&mut self.rest)?;
            // Bytes after the last member are ignored.
            self.member = Member::read_header(&mut self.rest).ok();
        }
        Ok(true)
    }
}

impl Member {
    /// Reads the header of a member.
    pub(super) fn read_header(rest: &mut Reader<'_>) -> Result<Self, DecompressError> {
        let header = rest.rest();
        if rest.chunk().map_err(truncated)? != MAGIC {
            return Err(DecompressError::GzipMagic);
        }
        let [method, flags] = rest.chunk().map_err(truncated)?;
        if method != DEFLATE {
            return Err(DecompressError::GzipMethod);
        }
        rest.raw(6).map_err(truncated)?; // MTIME, XFL and OS
        if flags & HAS_EXTRA != 0 {
            let length = rest.chunk().map(u16::from_le_bytes).map_err(truncated)?;
            rest.raw(length.into()).map_err(truncated)?;
        }
        // Skip the NUL-terminated file name and comment.
        for text in [HAS_NAME, HAS_COMMENT] {
            while flags & text != 0 && rest.chunk().map_err(truncated)? != [0] {}
        }
        if flags & HAS_HEADER_CHECKSUM != 0 {
            let length = header.len().saturating_sub(rest.rest().len());
            let header = header.get(..length).unwrap_or_default();
            let [low, high, ..] = CRC_32.checksum(header).to_le_bytes();
            if rest.chunk().map_err(truncated)? != [low, high] {
                return Err(DecompressError::GzipHeader);
            }
        }
        Ok(Self {
            state: InflateState::new_boxed(DataFormat::Raw),
            checksum: CRC_32.digest(),
            length: 0,
        })
    }

    /// Appends the next part to `out`. Returns whether it was the last part of the member.
    pub(super) fn next_part(
        &mut self,
        rest: &mut Reader<'_>,
        out: &mut Vec<u8>,
    ) -> Result<bool, DecompressError> {
        let begin = out.len();
        out.resize(begin.saturating_add(PART_BYTES), 0);
        let part = out.get_mut(begin..).unwrap_or_default();
        let result = inflate(&mut self.state, rest.rest(), part, MZFlush::None);
        out.truncate(begin.saturating_add(result.bytes_written));
        rest.raw(result.bytes_consumed).map_err(truncated)?;
        let part = out.get(begin..).unwrap_or_default();
        self.checksum.update(part);
        // The trailer has the lowest 32 bits of the length.
        let length = u32::try_from(part.len()).unwrap_or(0);
        self.length = self.length.wrapping_add(length);
        match result.status {
            Ok(status) => Ok(status == MZStatus::StreamEnd),
            Err(MZError::Buf) => Err(DecompressError::GzipTruncated),
            Err(_) => Err(DecompressError::Deflate),
        }
    }

    /// Reads the trailer of a member.
    pub(super) fn check_trailer(&self, rest: &mut Reader<'_>) -> Result<(), DecompressError> {
        let checksum = self.checksum.clone().finalize();
        for expected in [checksum, self.length] {
            if rest.chunk().map(u32::from_le_bytes).map_err(truncated)? != expected {
                return Err(DecompressError::GzipTrailer);
            }
        }
        Ok(())
    }
}

fn truncated(_: FieldError) -> DecompressError {
    DecompressError::GzipTruncated
}
