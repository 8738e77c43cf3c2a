//! The progress of a run while it changes the log directories.

use alloc::string::String;

use derive_more::Display;

use crate::features::MetadataVersion;
use crate::layout::DirectoryKind;
use crate::shown::Shown;

/// The start of a change of a log directory. If Kafka has a text for the change, that text is used.
#[derive(Debug, Clone, PartialEq, Eq, Display)]
#[non_exhaustive]
pub enum Progress {
    /// The directory is about to be formatted.
    #[display(
        "Formatting {} {} with metadata.version {metadata_version}.",
        kind.description(),
        Shown(path)
    )]
    Formatting {
        /// The kind of the directory.
        kind: DirectoryKind,
        /// The path, as it was given.
        path: String,
        /// The `metadata.version` of the cluster.
        metadata_version: MetadataVersion,
    },
    /// The directory gets its missing `meta.properties`.
    #[display("Writing {}", Shown(path))]
    WritingMetaProperties {
        /// The path of the file.
        path: String,
    },
    /// The `meta.properties` of the directory gets a `directory.id`.
    #[display("Rewriting {}", Shown(path))]
    RewritingMetaProperties {
        /// The path of the file.
        path: String,
    },
}

/// A listener for the progress of a run. Closures implement it.
pub trait ProgressListener {
    /// Reports a change that is about to begin.
    fn begins(&mut self, progress: &Progress);

    /// Returns whether the run must fail after it has written a file with this name. Only tests
    /// need this, so the default is false.
    fn fails_after(&self, _name: &str) -> bool {
        false
    }
}

impl<F: FnMut(&Progress)> ProgressListener for F {
    fn begins(&mut self, progress: &Progress) {
        self(progress);
    }
}
