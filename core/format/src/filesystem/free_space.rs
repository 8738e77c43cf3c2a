//! Tracks the free space of a file system, so that a dry run can predict whether its files fit.

use super::fault::ErrorKind;

/// The size of a block on nearly every file system.
const BLOCK_BYTES: u64 = 4096;

/// The free blocks and inodes of a file system. The estimate may be too large, but never too small:
/// a run that would succeed is never refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Room {
    /// The number of blocks of 4 KiB that this user may still write.
    pub blocks: u64,
    /// The number of files and directories that this user may still create.
    pub entries: u64,
}

impl Room {
    /// Unlimited space, or a limit that is not known.
    pub const UNLIMITED: Self = Self {
        blocks: u64::MAX,
        entries: u64::MAX,
    };

    /// Returns the number of blocks that a file of this size needs.
    pub const fn blocks_of(bytes: u64) -> u64 {
        bytes.div_ceil(BLOCK_BYTES)
    }

    /// Subtracts the inode of a new entry.
    ///
    /// # Errors
    /// [`ErrorKind::NoSpace`].
    pub fn take_entry(&mut self) -> Result<(), ErrorKind> {
        self.entries = subtract(self.entries, 1)?;
        Ok(())
    }

    /// Subtracts the blocks of a file of this size.
    ///
    /// # Errors
    /// [`ErrorKind::NoSpace`].
    pub fn take_bytes(&mut self, bytes: u64) -> Result<(), ErrorKind> {
        self.blocks = subtract(self.blocks, Self::blocks_of(bytes))?;
        Ok(())
    }

    /// Adds the space that a removed entry frees.
    pub fn give_back(&mut self, bytes: u64) {
        self.entries = self.entries.saturating_add(1);
        self.blocks = self.blocks.saturating_add(Self::blocks_of(bytes));
    }
}

/// Subtracts `needed` from `free`, unless the space is unlimited.
fn subtract(free: u64, needed: u64) -> Result<u64, ErrorKind> {
    if free == u64::MAX {
        return Ok(free);
    }
    free.checked_sub(needed).ok_or(ErrorKind::NoSpace)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_takes_whole_blocks() {
        for (bytes, blocks) in [(0, 0), (1, 1), (4096, 1), (4097, 2)] {
            assert_eq!(Room::blocks_of(bytes), blocks, "{bytes}");
        }
    }

    #[test]
    fn refuses_more_than_the_free_space() {
        let mut room = Room {
            blocks: 2,
            entries: 1,
        };
        assert_eq!(room.take_bytes(8193), Err(ErrorKind::NoSpace));
        assert_eq!(room.take_bytes(8192), Ok(()));
        assert_eq!(room.take_bytes(0), Ok(()));
        assert_eq!(room.take_bytes(1), Err(ErrorKind::NoSpace));
        assert_eq!(room.take_entry(), Ok(()));
        assert_eq!(room.take_entry(), Err(ErrorKind::NoSpace));
        room.give_back(1);
        assert_eq!((room.blocks, room.entries), (1, 1));
    }

    #[test]
    fn unlimited_room_stays_unlimited() {
        let mut room = Room::UNLIMITED;
        assert_eq!(room.take_bytes(u64::MAX), Ok(()));
        assert_eq!(room.take_entry(), Ok(()));
        assert_eq!(room, Room::UNLIMITED);
    }
}
