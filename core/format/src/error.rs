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
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
#[allow(missing_docs, reason = "each variant is named after its error")]
pub enum Error {
    #[error(transparent)]
    Run(#[from] Box<FailedRun>),
    #[error(transparent)]
    Format(Box<FormatError>),
    #[error(transparent)]
    Boot(Box<BootError>),
    #[error(transparent)]
    Survey(#[from] SurveyError),
    #[error(transparent)]
    File(#[from] FsError),
    #[error(transparent)]
    MetaProperties(#[from] ReadError),
    #[error(transparent)]
    NodeId(#[from] NegativeNodeId),
    #[error(transparent)]
    ClusterId(#[from] InvalidClusterId),
    #[error(transparent)]
    DirectoryId(#[from] InvalidDirectoryId),
    #[error(transparent)]
    Uuid(#[from] UuidError),
    #[error(transparent)]
    Release(#[from] UnknownRelease),
    #[error(transparent)]
    Feature(#[from] FeatureError),
    #[error(transparent)]
    Voters(#[from] VoterError),
    #[error(transparent)]
    ControllerListener(#[from] ControllerListenerError),
    #[error(transparent)]
    ListenerName(#[from] ListenerNameError),
    #[error(transparent)]
    Scram(#[from] ScramError),
    #[error(transparent)]
    Acl(#[from] AclError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    KafkaVersion(#[from] InvalidKafkaVersion),
    #[error(transparent)]
    KrabkaVersion(#[from] InvalidKrabkaRelease),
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
    /// Returns the stable code of the cause. `None` for some [`BootError`]s, an unreadable
    /// `meta.properties`, and most errors about a single value.
    pub fn code(&self) -> Option<Code> {
        match self {
            Self::Run(failed) => Some(failed.error.code()),
            Self::Format(error) => Some(error.code()),
            Self::Boot(error) => error.code(),
            Self::Survey(error) => Some(error.code()),
            Self::File(error) => Some(error.fault.code()),
            Self::Feature(error) => Some(error.code()),
            Self::Voters(error) => Some(error.code()),
            _ => None,
        }
    }
}
