//! Sequential reading of files that may be too large for memory.

use super::fault::{ErrorKind, Fault, Operation};

/// The size of one read of [`in_blocks`].
const BLOCK_BYTES: usize = 256 << 10;

/// A file that is open for sequential reading. If a dump follows a log, a read at the end of the
/// file waits until the node writes more.
pub trait ReadFile: core::fmt::Debug {
    /// Returns the size that the file had when it was opened, in bytes. Returns [`u64::MAX`] if the
    /// size is not known before the file ends.
    fn size(&self) -> u64;

    /// Returns the identity of the file, if it is known to have several hard links.
    fn linked_identity(&self) -> Option<super::Identity> {
        None
    }

    /// Reads the next bytes into the front of `buffer`, and returns their number. The number 0
    /// means that the file has ended, or that `buffer` is empty.
    ///
    /// # Errors
    /// [`ErrorKind::InputOutput`](super::ErrorKind::InputOutput), or another error of the
    /// platform.
    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault>;

    /// Skips the next `bytes` bytes, or the rest of the file if it is shorter. An implementation
    /// should seek if it can.
    ///
    /// # Errors
    /// Those of [`read`](Self::read).
    fn skip(&mut self, bytes: u64) -> Result<(), Fault> {
        let mut remaining = bytes;
        let mut scratch = [0; 1024];
        while remaining > 0 {
            let limit = usize::try_from(remaining)
                .unwrap_or(usize::MAX)
                .min(scratch.len());
            match self.read(scratch.get_mut(..limit).unwrap_or_default())? {
                0 => break,
                length => {
                    remaining = remaining.saturating_sub(u64::try_from(length).unwrap_or(u64::MAX));
                }
            }
        }
        Ok(())
    }
}

/// Reads until `buffer` is full or the file ends, and returns the number of bytes read.
///
/// # Errors
/// Those of [`ReadFile::read`].
pub fn fill(file: &mut dyn ReadFile, buffer: &mut [u8]) -> Result<usize, Fault> {
    let mut filled = 0;
    while let Some(unfilled @ [_, ..]) = buffer.get_mut(filled..) {
        match file.read(unfilled)? {
            0 => break,
            length => filled = filled.saturating_add(length),
        }
    }
    Ok(filled)
}

/// Passes the next `size` bytes of a file to `consume`, one block at a time.
///
/// # Errors
/// Those of reading and of `consume`. [`ErrorKind::InputOutput`] if the file ends early.
pub fn in_blocks(
    file: &mut dyn ReadFile,
    size: u64,
    consume: &mut dyn FnMut(&[u8]) -> Result<(), Fault>,
) -> Result<(), Fault> {
    let length = usize::try_from(size).map_or(BLOCK_BYTES, |size| size.min(BLOCK_BYTES));
    let mut block = alloc::vec![0; length];
    let mut remaining = size;
    while remaining > 0 {
        block.truncate(usize::try_from(remaining).unwrap_or(usize::MAX));
        if fill(file, &mut block)? < block.len() {
            return Err(Fault::new(Operation::Read, ErrorKind::InputOutput));
        }
        consume(&block)?;
        remaining = remaining.saturating_sub(u64::try_from(block.len()).unwrap_or(u64::MAX));
    }
    Ok(())
}

/// Reads bytes in memory. Each read removes its bytes from the front of the slice.
impl ReadFile for &[u8] {
    fn size(&self) -> u64 {
        u64::try_from(self.len()).unwrap_or(u64::MAX)
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        let length = self.len().min(buffer.len());
        for (to, from) in buffer.iter_mut().zip(*self) {
            *to = *from;
        }
        *self = self.get(length..).unwrap_or_default();
        Ok(length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skips_bytes_up_to_the_end() {
        let mut file: &[u8] = &[7; 3000];
        file.skip(2999).unwrap();
        assert_eq!(file, [7]);
        file.skip(2).unwrap();
        assert!(file.is_empty(), "{file:?} is unread");
    }
}
