//! The catch-all error, for callers that do not distinguish the errors of this crate.

use alloc::boxed::Box;

use crate::Code;
use crate::boot::BootError;
use crate::features::{FeatureError, InvalidKafkaVersion, InvalidKrabkaRelease, UnknownRelease};
use crate::filesystem::FsError;
use crate::format::{FailedRun, FormatError};
use crate::ids::{EntropyError, InvalidClusterId, InvalidDirectoryId, NegativeNodeId, UuidError};
use crate::log_directories::SurveyError;
use crate::meta_properties::{ReadError, StoreError};
use crate::seed::{AclError, ScramError};
use crate::voters::{ControllerListenerError, ListenerNameError, VoterError};

/// An error from formatting, booting, accessing a file or parsing a value.
///
/// Each variant has the message and the `source()` of the error that it wraps. In this crate, a
/// cause is either part of a message or its `source()`, never both. So print the whole chain.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// A format has failed or was refused. The value has the report.
    #[error(transparent)]
    Run(#[from] Box<FailedRun>),
    /// The settings or the seed are invalid, or planning has failed.
    #[error(transparent)]
    Format(Box<FormatError>),
    /// A node must not start on its log directories.
    #[error(transparent)]
    Boot(Box<BootError>),
    /// The log directories are nested, locked or out of reach.
    #[error(transparent)]
    Survey(#[from] SurveyError),
    /// An operation on a file or a directory has failed.
    #[error(transparent)]
    File(#[from] FsError),
    /// A `meta.properties` cannot be read.
    #[error(transparent)]
    MetaProperties(#[from] ReadError),
    /// A node id is negative.
    #[error(transparent)]
    NodeId(#[from] NegativeNodeId),
    /// A text is not a cluster id.
    #[error(transparent)]
    ClusterId(#[from] InvalidClusterId),
    /// A text is not a directory id, or is a reserved one.
    #[error(transparent)]
    DirectoryId(#[from] InvalidDirectoryId),
    /// A text is not an id in Kafka's form.
    #[error(transparent)]
    Uuid(#[from] UuidError),
    /// A text names no known `metadata.version`.
    #[error(transparent)]
    Release(#[from] UnknownRelease),
    /// A release or a feature level is invalid.
    #[error(transparent)]
    Feature(#[from] FeatureError),
    /// A list of voters is invalid.
    #[error(transparent)]
    Voters(#[from] VoterError),
    /// The address of a controller is invalid.
    #[error(transparent)]
    ControllerListener(#[from] ControllerListenerError),
    /// A text is not a listener name.
    #[error(transparent)]
    ListenerName(#[from] ListenerNameError),
    /// A SCRAM credential is invalid.
    #[error(transparent)]
    Scram(#[from] ScramError),
    /// The text of an ACL is invalid.
    #[error(transparent)]
    Acl(#[from] AclError),
    /// A `meta.properties` was not stored.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A text is not a supported version of Apache Kafka.
    #[error(transparent)]
    KafkaVersion(#[from] InvalidKafkaVersion),
    /// A text is not a version of krabka.
    #[error(transparent)]
    KrabkaVersion(#[from] InvalidKrabkaRelease),
    /// No id or salt could be generated.
    #[error(transparent)]
    Entropy(#[from] EntropyError),
}

impl From<FormatError> for Error {
    fn from(error: FormatError) -> Self {
        Self::Format(Box::new(error))
    }
}

impl From<BootError> for Error {
    fn from(error: BootError) -> Self {
        Self::Boot(Box::new(error))
    }
}

impl Error {
    /// Returns the stable code of the cause. `None` for most errors about a single value or a single
    /// `meta.properties`.
    pub fn code(&self) -> Option<Code> {
        match self {
            Self::Run(failed) => Some(failed.error.code()),
            Self::Format(error) => Some(error.code()),
            Self::Boot(error) => error.code(),
            Self::Survey(error) => Some(error.code()),
            Self::File(error) => Some(error.fault.code()),
            Self::Feature(error) => Some(error.code()),
            Self::Voters(error) => Some(error.code()),
            Self::Scram(_) => Some(Code::InvalidCredential),
            Self::Acl(_) => Some(Code::InvalidAccessControlEntry),
            Self::Entropy(_) => Some(Code::NoEntropy),
            _ => None,
        }
    }
}
