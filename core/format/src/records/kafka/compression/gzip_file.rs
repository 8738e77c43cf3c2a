//! Decompresses a gzip file as it is read, with bounded memory.

use alloc::boxed::Box;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use super::DecompressError;
use super::gzip::{MAGIC, Member};
use crate::filesystem::{ErrorKind, Fault, Operation, ReadFile, fill};
use crate::records::kafka::message::Reader;

/// The buffer size for compressed input. A member's header must fit into half of it.
const INPUT_BUFFER_BYTES: usize = 256 << 10;

/// A reader of a gzip file's decompressed content. A truncated file ends early without an error:
/// see [`Self::is_truncated`].
#[derive(derive_more::Debug)]
#[debug("GzipFile {{ .. }}")]
pub struct GzipFile<'a> {
    file: Box<dyn ReadFile + 'a>,
    compressed: Vec<u8>,
    /// The number of bytes of `compressed` that have been decoded.
    consumed: usize,
    member: Option<Member>,
    is_at_trailer: bool,
    /// Decompressed bytes that have not been returned yet.
    output: Vec<u8>,
    has_ended: bool,
}

impl<'a> GzipFile<'a> {
    /// Returns whether the first bytes of a file are the gzip magic number.
    pub fn has_magic(front: &[u8]) -> bool {
        front.starts_with(&MAGIC)
    }

    /// Wraps a compressed file.
    pub fn new(file: Box<dyn ReadFile + 'a>) -> Self {
        Self {
            file,
            compressed: Vec::new(),
            consumed: 0,
            member: None,
            is_at_trailer: false,
            output: Vec::new(),
            has_ended: false,
        }
    }

    /// Returns whether the file has ended inside a member.
    pub const fn is_truncated(&self) -> bool {
        self.has_ended && (self.member.is_some() || self.consumed < self.compressed.len())
    }

    /// Tops up the input buffer once less than half of it is left.
    fn refill(&mut self) -> Result<(), Fault> {
        let is_last_chunk = (1..INPUT_BUFFER_BYTES).contains(&self.compressed.len());
        let kept = self.compressed.len().saturating_sub(self.consumed);
        if is_last_chunk || kept >= INPUT_BUFFER_BYTES / 2 {
            return Ok(());
        }
        self.compressed.drain(..core::mem::take(&mut self.consumed));
        self.compressed.resize(INPUT_BUFFER_BYTES, 0);
        let free = self.compressed.get_mut(kept..).unwrap_or_default();
        let read = fill(self.file.as_mut(), free)?;
        self.compressed.truncate(kept.saturating_add(read));
        Ok(())
    }

    /// Decodes the next member header, piece of data or trailer.
    fn advance(&mut self) -> Result<(), DecompressError> {
        let rest = &mut Reader::new(self.compressed.get(self.consumed..).unwrap_or_default());
        match &mut self.member {
            None => self.member = Some(Member::read_header(rest)?),
            Some(member) if self.is_at_trailer => {
                member.check_trailer(rest)?;
                self.member = None;
                self.is_at_trailer = false;
            }
            Some(member) => self.is_at_trailer = member.next_part(rest, &mut self.output)?,
        }
        self.consumed = self.compressed.len().saturating_sub(rest.rest().len());
        Ok(())
    }
}

impl ReadFile for GzipFile<'_> {
    fn size(&self) -> u64 {
        // The decompressed size is unknown.
        u64::MAX
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        while self.output.is_empty() && !self.has_ended {
            self.refill()?;
            match self.advance() {
                Ok(()) => {}
                Err(DecompressError::GzipTruncated)
                    if self.compressed.len() < INPUT_BUFFER_BYTES =>
                {
                    self.has_ended = true;
                }
                Err(error) => {
                    let kind = ErrorKind::Other(error.to_string());
                    return Err(Fault::new(Operation::Read, kind));
                }
            }
        }
        let length = self.output.as_slice().read(buffer)?;
        self.output.drain(..length);
        Ok(length)
    }
}
