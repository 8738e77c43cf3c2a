//! A file that `gzip` has packed, read as the file that it was.

use alloc::boxed::Box;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use super::DecompressError;
use super::gzip::{MAGIC, Member};
use crate::filesystem::{ErrorKind, Fault, Operation, ReadFile, fill};
use crate::records::kafka::message::Reader;

/// The packed bytes that are held. The header of a member has to fit into half of them.
const HELD_BYTES: usize = 256 << 10;

/// The unpacked bytes of a file. If `gzip` was interrupted, they end early.
#[derive(derive_more::Debug)]
#[debug("GzipFile {{ .. }}")]
#[doc(hidden)]
pub struct GzipFile<'a> {
    file: Box<dyn ReadFile + 'a>,
    packed: Vec<u8>,
    /// The number of packed bytes that are used up.
    used: usize,
    member: Option<Member>,
    is_at_trailer: bool,
    part: Vec<u8>,
    has_ended: bool,
}

impl<'a> GzipFile<'a> {
    /// Returns whether a file with this beginning is one.
    pub fn begins(front: &[u8]) -> bool {
        front.starts_with(&MAGIC)
    }

    pub fn new(file: Box<dyn ReadFile + 'a>) -> Self {
        Self {
            file,
            packed: Vec::new(),
            used: 0,
            member: None,
            is_at_trailer: false,
            part: Vec::new(),
            has_ended: false,
        }
    }

    /// Returns whether the file has ended inside a member.
    pub const fn is_truncated(&self) -> bool {
        self.has_ended && (self.member.is_some() || self.used < self.packed.len())
    }

    fn refill(&mut self) -> Result<(), Fault> {
        let is_whole_file = (1..HELD_BYTES).contains(&self.packed.len());
        let kept = self.packed.len().saturating_sub(self.used);
        if is_whole_file || kept >= HELD_BYTES / 2 {
            return Ok(());
        }
        self.packed.drain(..core::mem::take(&mut self.used));
        self.packed.resize(HELD_BYTES, 0);
        let room = self.packed.get_mut(kept..).unwrap_or_default();
        let read = fill(self.file.as_mut(), room)?;
        self.packed.truncate(kept.saturating_add(read));
        Ok(())
    }

    /// Reads a header, a part or a trailer.
    fn advance(&mut self) -> Result<(), DecompressError> {
        let rest = &mut Reader::new(self.packed.get(self.used..).unwrap_or_default());
        match &mut self.member {
            None => self.member = Some(Member::begin(rest)?),
            Some(member) if self.is_at_trailer => {
                member.end(rest)?;
                (self.member, self.is_at_trailer) = (None, false);
            }
            Some(member) => self.is_at_trailer = member.next_part(rest, &mut self.part)?,
        }
        self.used = self.packed.len().saturating_sub(rest.rest().len());
        Ok(())
    }
}

impl ReadFile for GzipFile<'_> {
    fn size(&self) -> u64 {
        u64::MAX
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        while self.part.is_empty() && !self.has_ended {
            self.refill()?;
            match self.advance() {
                Ok(()) => {}
                Err(DecompressError::GzipTruncated) if self.packed.len() < HELD_BYTES => {
                    self.has_ended = true;
                }
                Err(error) => {
                    let kind = ErrorKind::Other(error.to_string());
                    return Err(Fault::new(Operation::Read, kind));
                }
            }
        }
        let length = self.part.as_slice().read(buffer)?;
        self.part.drain(..length);
        Ok(length)
    }
}
