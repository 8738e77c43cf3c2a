//! A file system in memory, and a [`Platform`](crate::format::Platform) for it.
//!
//! With them, a program validates a format without a disk, or builds the files of a volume image.
//! The [front page](crate) has an example.

mod directory;
pub(crate) mod file;
mod filesystem;
mod platform;
mod tree;

pub use filesystem::{MemoryEntry, MemoryFilesystem};
pub use platform::MemoryPlatform;
