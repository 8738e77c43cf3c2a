//! Reads shared bytes as a file.

use alloc::rc::Rc;

use crate::filesystem::{Fault, ReadFile};

/// An open file whose bytes are in memory.
#[derive(derive_more::Debug)]
pub struct MemoryFile {
    #[debug(skip)]
    bytes: Rc<[u8]>,
    position: usize,
}

impl MemoryFile {
    /// Opens the bytes at their start.
    pub const fn new(bytes: Rc<[u8]>) -> Self {
        Self { bytes, position: 0 }
    }
}

impl ReadFile for MemoryFile {
    fn size(&self) -> u64 {
        (&*self.bytes).size()
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        let mut unread = self.bytes.get(self.position..).unwrap_or_default();
        let length = unread.read(buffer)?;
        self.position = self.position.saturating_add(length);
        Ok(length)
    }
}
