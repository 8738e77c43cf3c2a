//! The reasons why a node does not start, or starts without a directory.

use alloc::string::String;

use crate::Code;
use crate::diagnostics::mounts;
use crate::filesystem::{FsError, UnmountedVolume};
use crate::ids::EntropyError;
use crate::log_directories::{EnsembleError, ForeignDirectory, StepError, SurveyError, Unreadable};
use crate::shown::Shown;

/// The reason why a node does not start: one variant per cause, in the order of the
/// checks.
///
/// If Kafka has a text for the cause, that text is used (`MetaPropertiesEnsemble.verify`,
/// `KafkaRaftServer.initializeLogDirs`).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BootError {
    /// No log directory has a readable `meta.properties`: the node is not formatted, or none of its
    /// disks can be read. The `Findings` tell which.
    #[error("No readable meta.properties files found.")]
    NoneReadable,
    /// The formatted directories belong to different clusters or to another node, or have a
    /// reserved or repeated directory id.
    #[error(transparent)]
    Ensemble(#[from] EnsembleError),
    /// The metadata log directory cannot be used.
    #[error(
        "Encountered I/O error in metadata log directory {}. Cannot continue.",
        Shown(path)
    )]
    MetadataLogDirectory {
        /// The directory, as it was given.
        path: String,
        /// The reason why it cannot be used.
        #[source]
        cause: Unusable,
    },
    /// A data directory holds a metadata log.
    #[error(
        "Found unexpected metadata location in data directory `{}` (the configured metadata \
         directory is {}).",
        Shown(path),
        Shown(metadata_log_directory)
    )]
    MisplacedMetadata {
        /// The path of the metadata log.
        path: String,
        /// The metadata log directory, as it was given.
        metadata_log_directory: String,
    },
    /// A directory without `meta.properties` belongs on a volume that is not mounted (INV-18).
    #[error("{}", mounts::check(.0))]
    NotMounted(UnmountedVolume),
    /// The metadata log directory is not formatted.
    #[error(
        "No `meta.properties` found in {} (have you run `kafka-storage.sh` to format the \
         directory?)",
        Shown(path)
    )]
    NotFormatted {
        /// The directory, as it was given.
        path: String,
    },
    /// A log directory has a broker's files, but no `meta.properties`. Or its `meta.properties` is
    /// a symbolic link. A data directory without `meta.properties` must not have any other foreign
    /// files either.
    #[error(transparent)]
    Foreign(#[from] ForeignDirectory),
    /// No directory id could be generated.
    #[error(transparent)]
    Entropy(#[from] EntropyError),
    /// A log directory could not be written or synced, for a reason outside of it, such as too many
    /// open files or the lock of another process. The next boot finishes the job.
    #[error(transparent)]
    Unreachable(FsError),
    /// Another process, such as a run of the formatter, changed a data directory during the boot.
    /// The next boot finishes the job.
    #[error(transparent)]
    ConcurrentChange(StepError),
    /// The log directories cannot be inspected. Only [`run`](super::run) returns this.
    #[error(transparent)]
    Survey(#[from] SurveyError),
}

impl BootError {
    /// Returns the stable code of the cause. Every variant has one.
    pub fn code(&self) -> Option<Code> {
        match self {
            Self::Ensemble(error) => Some(error.code()),
            Self::Foreign(error) => Some(error.code()),
            Self::MetadataLogDirectory {
                cause: Unusable::Unwritable(error),
                ..
            }
            | Self::ConcurrentChange(error) => Some(error.code()),
            Self::Unreachable(error) => Some(error.fault.code()),
            Self::MisplacedMetadata { .. } => Some(Code::MisplacedMetadataLog),
            Self::MetadataLogDirectory { .. } => Some(Code::MetadataLogDirectoryUnreadable),
            Self::NotFormatted { .. } | Self::NoneReadable => Some(Code::NotFormatted),
            Self::NotMounted(_) => Some(Code::VolumeNotMounted),
            Self::Entropy(_) => Some(Code::NoEntropy),
            Self::Survey(error) => Some(error.code()),
        }
    }
}

/// A log directory that the node starts without.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnusableDirectory {
    /// The path, as it was given.
    pub path: String,
    /// The reason why it cannot be used.
    pub cause: Unusable,
}

/// The reason why a log directory cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Unusable {
    /// It cannot be read.
    #[error(transparent)]
    Unreadable(#[from] Unreadable),
    /// It cannot be written or synced.
    #[error(transparent)]
    Unwritable(#[from] StepError),
}

crate::error::from_causes! {
    BootError => BootError::code,
}
