//! A damaged segment, read without its damage.

use alloc::boxed::Box;

use crate::filesystem::{Fault, ReadFile};
use crate::records::kafka::log::to_u64;
use crate::remedy::ByteRange;

#[derive(Debug)]
pub(super) struct Salvaged<'a> {
    file: Box<dyn ReadFile>,
    ranges: &'a [ByteRange],
    position: u64,
    size: u64,
}

impl<'a> Salvaged<'a> {
    pub(super) fn new(file: Box<dyn ReadFile>, ranges: &'a [ByteRange]) -> Self {
        Self {
            file,
            ranges,
            position: 0,
            size: ByteRange::total(ranges),
        }
    }
}

impl ReadFile for Salvaged<'_> {
    fn size(&self) -> u64 {
        self.size
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        while let [range, later @ ..] = self.ranges {
            if self.position < range.start {
                self.file.skip(range.start.saturating_sub(self.position))?;
                self.position = range.start;
            }
            if self.position >= range.end {
                self.ranges = later;
                continue;
            }
            let left = usize::try_from(range.end.saturating_sub(self.position));
            let most = left.unwrap_or(usize::MAX).min(buffer.len());
            let length = self.file.read(buffer.get_mut(..most).unwrap_or_default())?;
            self.position = self.position.saturating_add(to_u64(length));
            return Ok(length);
        }
        Ok(0)
    }
}
