//! The report's description of a file that a run writes.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use crate::filesystem::Readers;

/// One file that the run writes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PlannedFile {
    /// The final path, relative to the log directory.
    pub name: String,
    /// The size in bytes.
    #[serde(rename = "size")]
    pub size_bytes: usize,
    /// The most users who can read the file. In a report, a file with credentials has
    /// [`Readers::Owner`] only if nobody else can read it.
    #[serde(rename = "mode")]
    pub readers: Readers,
    /// The SHA-256 of the bytes, in hexadecimal.
    pub sha256: String,
}

impl PlannedFile {
    /// Describes a file with this SHA-256 digest.
    pub fn new(name: String, size_bytes: usize, readers: Readers, digest: &[u8]) -> Self {
        let sha256 = hex::encode(digest);
        Self {
            name,
            size_bytes,
            readers,
            sha256,
        }
    }
}
