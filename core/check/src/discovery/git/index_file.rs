//! Reads the paths in Git's index, as gitformat-index(5) defines versions 2 to 4.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

/// The maximum size of an index, and of its paths once the prefixes of version 4 are expanded.
pub(super) const MAX_INDEX_BYTES: usize = 128 << 20;

/// The lengths of SHA-1 and SHA-256. The file does not name its hash, but parses with only one.
const HASH_LENGTHS: [usize; 2] = [20, 32];

/// The size of the times, mode, owner and length with which an entry begins.
const STAT_BYTES: usize = 40;
const HAS_EXTENDED_FLAGS: u16 = 0x4000;
const PATH_LENGTH_MASK: u16 = 0x0fff;
/// The extended flag of `git add --intent-to-add`. A commit leaves such an entry out.
const INTENT_TO_ADD: u16 = 0x2000;

/// The sorted paths that a commit would contain.
#[derive(Default)]
pub(super) struct TrackedPaths(Vec<Box<str>>);

impl TrackedPaths {
    pub(super) fn new(mut paths: Vec<Box<str>>) -> Self {
        // Replacing bytes that are not UTF-8 can change Git's order.
        paths.sort_unstable();
        Self(paths)
    }

    /// Returns `None` for a damaged file, an unknown version and a split index.
    pub(super) fn parse(bytes: &[u8]) -> Option<Self> {
        let paths = HASH_LENGTHS.into_iter().find_map(|hash_length| {
            Reader {
                rest: bytes,
                hash_length,
            }
            .paths()
        })?;
        Some(Self::new(paths))
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|path| &**path)
    }

    pub(super) fn has_file(&self, path: &str) -> bool {
        self.first_from(path) == Some(path)
    }

    pub(super) fn has_directory(&self, path: &str) -> bool {
        let prefix = [path, "/"].concat();
        self.first_from(&prefix)
            .is_some_and(|first| first.starts_with(&prefix))
    }

    fn first_from(&self, path: &str) -> Option<&str> {
        let position = self.0.partition_point(|other| **other < *path);
        self.0.get(position).map(|first| &**first)
    }
}

struct Reader<'a> {
    rest: &'a [u8],
    hash_length: usize,
}

impl<'a> Reader<'a> {
    fn paths(mut self) -> Option<Vec<Box<str>>> {
        self.rest = self.rest.strip_prefix(b"DIRC")?;
        let version = self.number().filter(|version| (2..=4).contains(version))?;
        let mut paths = Vec::new();
        let mut path = Vec::new();
        let mut room = MAX_INDEX_BYTES;
        for _ in 0..self.number()? {
            let extended_flags = self.entry(version, &mut path)?;
            // The replacement of a malformed byte takes three bytes.
            let growth = if str::from_utf8(&path).is_ok() { 1 } else { 3 };
            room = room.checked_sub(path.len().saturating_mul(growth))?;
            if extended_flags & INTENT_TO_ADD == 0 {
                paths.push(String::from_utf8_lossy(&path).into());
            }
        }
        while self.rest.len() != self.hash_length {
            self.skip_extension()?;
        }
        Some(paths)
    }

    /// Replaces the previous entry's `path` with the next one, and returns the extended flags.
    fn entry(&mut self, version: usize, path: &mut Vec<u8>) -> Option<u16> {
        let length_before = self.rest.len();
        self.take(STAT_BYTES)?;
        self.take(self.hash_length)?;
        let flags = self.flags()?;
        let extended_flags = if flags & HAS_EXTENDED_FLAGS == 0 {
            0
        } else {
            self.flags()?
        };
        if version == 4 {
            path.truncate(path.len().checked_sub(self.varint()?)?);
            path.extend(self.text()?);
        } else {
            path.clear();
            path.extend(self.text()?);
            let length = length_before.checked_sub(self.rest.len())?;
            self.take(length.checked_next_multiple_of(8)?.checked_sub(length)?)?;
        }
        let stated_length = usize::from(flags & PATH_LENGTH_MASK);
        (stated_length == path.len().min(PATH_LENGTH_MASK.into())).then_some(extended_flags)
    }

    /// Fails for an extension that a reader must understand, whose name is in lower case. `sdir`
    /// only abbreviates directories that are not checked out.
    fn skip_extension(&mut self) -> Option<()> {
        let name = self.take(4)?;
        let length = self.number()?;
        self.take(length)?;
        (name.first()?.is_ascii_uppercase() || name == b"sdir").then_some(())
    }

    fn take(&mut self, length: usize) -> Option<&'a [u8]> {
        self.rest.split_off(..length)
    }

    fn flags(&mut self) -> Option<u16> {
        Some(u16::from_be_bytes(*self.take(2)?.first_chunk()?))
    }

    fn number(&mut self) -> Option<usize> {
        u32::from_be_bytes(*self.take(4)?.first_chunk()?)
            .try_into()
            .ok()
    }

    fn text(&mut self) -> Option<&'a [u8]> {
        let text = self.take(self.rest.iter().position(|byte| *byte == 0)?)?;
        self.take(1)?;
        Some(text)
    }

    /// Reads the offset encoding of gitformat-pack(5), in which each continuation adds one.
    fn varint(&mut self) -> Option<usize> {
        let mut value = 0_usize;
        loop {
            let byte = *self.take(1)?.first()?;
            value |= usize::from(byte & 0x7f);
            if byte < 0x80 {
                return Some(value);
            }
            value = value.checked_add(1)?.checked_mul(0x80)?;
        }
    }
}
