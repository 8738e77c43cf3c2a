//! Presents the valid byte ranges of a damaged segment as one file. The bytes are passed through
//! unchanged, so each batch keeps its offsets and checksum.

use alloc::boxed::Box;

use krabka_format_formatter::filesystem::{Fault, ReadFile};
use krabka_format_formatter::internal::records::kafka::log::to_u64;

use crate::remedy::ByteRange;

#[derive(Debug)]
pub(super) struct SalvageReader<'a> {
    file: Box<dyn ReadFile>,
    /// The ranges still to be read, in ascending order.
    ranges: &'a [ByteRange],
    /// The read position in the damaged file.
    position: u64,
    size: u64,
}

impl<'a> SalvageReader<'a> {
    pub(super) fn new(file: Box<dyn ReadFile>, ranges: &'a [ByteRange]) -> Self {
        Self {
            file,
            ranges,
            position: 0,
            size: ByteRange::total(ranges),
        }
    }
}

impl ReadFile for SalvageReader<'_> {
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
            let remaining = usize::try_from(range.end.saturating_sub(self.position));
            let max_length = remaining.unwrap_or(usize::MAX).min(buffer.len());
            let length = self
                .file
                .read(buffer.get_mut(..max_length).unwrap_or_default())?;
            self.position = self.position.saturating_add(to_u64(length));
            return Ok(length);
        }
        Ok(0)
    }
}
