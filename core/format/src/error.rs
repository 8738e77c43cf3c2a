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
#[error(transparent)]
pub struct Error(Box<Cause>);

#[derive(Debug, thiserror::Error)]
enum Cause {
    #[error(transparent)]
    Run(#[from] Box<FailedRun>),
    #[error(transparent)]
    Format(#[from] FormatError),
    #[error(transparent)]
    Boot(#[from] BootError),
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

macro_rules! from_causes {
    ($($cause:ty),+) => {$(
        impl From<$cause> for Error {
            fn from(cause: $cause) -> Self {
                Self(Box::new(cause.into()))
            }
        }
    )+};
}

from_causes!(
    Box<FailedRun>,
    FormatError,
    BootError,
    SurveyError,
    FsError,
    ReadError,
    NegativeNodeId,
    InvalidClusterId,
    InvalidDirectoryId,
    UuidError,
    UnknownRelease,
    FeatureError,
    VoterError,
    ControllerListenerError,
    ListenerNameError,
    ScramError,
    AclError,
    StoreError,
    InvalidKafkaVersion,
    InvalidKrabkaRelease,
    EntropyError
);

impl Error {
    /// Returns the stable code of the cause. `None` for most errors about a single value or a single
    /// `meta.properties`.
    pub fn code(&self) -> Option<Code> {
        match &*self.0 {
            Cause::Run(failed) => Some(failed.error.code()),
            Cause::Format(error) => Some(error.code()),
            Cause::Boot(error) => error.code(),
            Cause::Survey(error) => Some(error.code()),
            Cause::File(error) => Some(error.fault.code()),
            Cause::Feature(error) => Some(error.code()),
            Cause::Voters(error) => Some(error.code()),
            Cause::Scram(_) => Some(Code::InvalidCredential),
            Cause::Acl(_) => Some(Code::InvalidAccessControlEntry),
            Cause::Entropy(_) => Some(Code::NoEntropy),
            _ => None,
        }
    }
}
