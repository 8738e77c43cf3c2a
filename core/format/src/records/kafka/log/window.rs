//! A sliding window over a file: a buffered reader that can peek ahead by any number of bytes.

use alloc::vec::Vec;

use crate::filesystem::{Fault, ReadFile};

/// The size of one read, in bytes.
const CHUNK_BYTES: usize = 64 * 1024;

/// The memory that has to remain for other work after [`Window::reserve`].
const SPARE_BYTES: usize = 16 << 20;

/// A forward-only view of a file. It buffers only the requested bytes and at most one more chunk,
/// whatever sizes the file has or claims.
#[derive(Debug)]
pub struct Window<'a> {
    file: &'a mut dyn ReadFile,
    /// Never truncated, so that it need not be zeroed again before each read.
    buffer: Vec<u8>,
    /// The index of `position` in the buffer.
    start: usize,
    /// The index after the last byte that was read.
    filled: usize,
    position: u64,
    /// The position at which reading ends: the file's size, or less.
    end: u64,
    /// The size that the file had when it was opened.
    size: u64,
    is_limited: bool,
    /// True if the file ended before `size`. Always false if the size was not known
    /// (`u64::MAX`).
    has_shrunk: bool,
}

/// The way in which reading a file ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReadEnd {
    /// The file ended at the size that it had when it was opened.
    Whole,
    /// The limit `end` stopped the reading. `position` is the end of the last complete batch, or
    /// lies in damaged bytes after it.
    AtLimit { position: u64, end: u64, size: u64 },
    /// The file has grown since it was opened.
    Grown { size: u64 },
    /// The file has shrunk since it was opened.
    Shrunk,
}

impl<'a> Window<'a> {
    /// Creates a window at the beginning of `file`, which is read up to `max_bytes`.
    pub fn new(file: &'a mut dyn ReadFile, max_bytes: Option<u64>) -> Self {
        let size = file.size();
        let end = size.min(max_bytes.unwrap_or(u64::MAX));
        Self {
            file,
            is_limited: end < size,
            size,
            has_shrunk: false,
            buffer: Vec::new(),
            start: 0,
            filled: 0,
            position: 0,
            end,
        }
    }

    /// Returns the position in the file, which is the number of skipped bytes.
    pub const fn position(&self) -> u64 {
        self.position
    }

    /// Returns the position at which reading ends.
    pub const fn end(&self) -> u64 {
        self.end
    }

    /// Returns false for a file that is read as it grows.
    pub const fn has_known_size(&self) -> bool {
        self.size != u64::MAX
    }

    /// Returns whether a limit stops the reading before the end of the file.
    pub fn is_limited(&self) -> bool {
        self.is_limited
    }

    /// Finds out how the file ended. Must be called after the file was read.
    ///
    /// # Errors
    /// The file system's error.
    pub fn finish(&mut self) -> Result<ReadEnd, Fault> {
        Ok(if self.has_shrunk {
            ReadEnd::Shrunk
        } else if self.is_limited {
            ReadEnd::AtLimit {
                position: self.position,
                end: self.end,
                size: self.size,
            }
        } else if self.file.read(&mut [0])? > 0 {
            ReadEnd::Grown { size: self.size }
        } else {
            ReadEnd::Whole
        })
    }

    /// Returns whether the file has shrunk since it was opened. Then missing bytes are not
    /// damage.
    pub const fn has_shrunk(&self) -> bool {
        self.has_shrunk
    }

    /// Returns the number of bytes between the position and [`end`](Self::end).
    pub const fn left(&self) -> u64 {
        self.end.saturating_sub(self.position)
    }

    /// Reserves memory for the next `length` bytes. Returns false if the file is shorter, or if
    /// there is not enough memory.
    pub(super) fn reserve(&mut self, length: usize) -> bool {
        // The reader also peeks at the next header, and reads whole chunks.
        let needed = length.saturating_add(2 * CHUNK_BYTES);
        if to_u64(length) > self.left() {
            return false;
        }
        let additional = needed
            .saturating_add(SPARE_BYTES)
            .saturating_sub(self.buffer.len());
        // Over-allocate and shrink again, to prove that `SPARE_BYTES` remain available.
        if self.buffer.capacity() < needed && self.buffer.try_reserve_exact(additional).is_ok() {
            self.buffer.shrink_to(needed);
        }
        self.buffer.capacity() >= needed
    }

    /// Returns the next `length` bytes, or fewer if the file ends before them.
    #[inline]
    pub fn peek(&mut self, length: usize) -> Result<&[u8], Fault> {
        if self.buffered().len() < length {
            self.fill(length)?;
        }
        let buffered = self.buffered();
        Ok(buffered.get(..length).unwrap_or(buffered))
    }

    #[cold]
    fn fill(&mut self, length: usize) -> Result<(), Fault> {
        if to_u64(self.buffered().len()) < self.left() {
            self.buffer.copy_within(self.start..self.filled, 0);
            self.filled = self.buffered().len();
            self.start = 0;
            while self.filled < length && self.read_chunk()? {}
        }
        Ok(())
    }

    /// Returns all buffered bytes: at least `length`, unless the file ends first.
    pub(crate) fn peek_at_least(&mut self, length: usize) -> Result<&[u8], Fault> {
        self.peek(length)?;
        Ok(self.buffered())
    }

    /// Steps over `length` bytes.
    #[inline]
    pub fn skip(&mut self, length: u64) -> Result<(), Fault> {
        let mut left = length.min(self.left());
        while left > 0 {
            let chunk = self.peek_at_least(1)?.len();
            let length = chunk.min(usize::try_from(left).unwrap_or(usize::MAX));
            if length == 0 {
                break; // the file became shorter
            }
            self.start = self.start.saturating_add(length);
            self.position = self.position.saturating_add(to_u64(length));
            left = left.saturating_sub(to_u64(length));
        }
        Ok(())
    }

    fn buffered(&self) -> &[u8] {
        self.buffer.get(self.start..self.filled).unwrap_or_default()
    }

    /// Reads one more chunk, and returns false at the end. If the file ends early, so does the
    /// window.
    fn read_chunk(&mut self) -> Result<bool, Fault> {
        let buffered = self.filled;
        let read_to = self.position.saturating_add(to_u64(buffered));
        let max_length = usize::try_from(self.end.saturating_sub(read_to)).unwrap_or(usize::MAX);
        let max_length = max_length.min(CHUNK_BYTES);
        if max_length == 0 {
            return Ok(false);
        }
        let chunk_end = buffered.saturating_add(max_length);
        self.buffer.resize(self.buffer.len().max(chunk_end), 0);
        let chunk = self.buffer.get_mut(buffered..chunk_end).unwrap_or_default();
        let length = self.file.read(chunk)?.min(max_length);
        self.filled = buffered.saturating_add(length);
        if length == 0 {
            self.end = read_to;
            self.has_shrunk = self.has_known_size();
        }
        Ok(length > 0)
    }
}

/// Converts a length to a position in a file.
pub fn to_u64(length: usize) -> u64 {
    u64::try_from(length).unwrap_or(u64::MAX)
}
