//! The catch-all error, for callers that do not distinguish the errors of this crate.

use alloc::boxed::Box;
use core::{error, fmt};

use crate::Code;
use crate::features::{FeatureError, InvalidKafkaVersion, InvalidKrabkaRelease, UnknownRelease};
use crate::filesystem::FsError;
use crate::ids::{EntropyError, InvalidClusterId, InvalidDirectoryId, NegativeNodeId, UuidError};
use crate::log_directories::SurveyError;
use crate::meta_properties::{ReadError, StoreError};
use crate::seed::{AclError, ScramError};
use crate::voters::{ControllerListenerError, ListenerNameError, VoterError};

/// An error from formatting, booting, accessing a file or parsing a value.
///
/// It has the message and the `source()` of the error that it wraps. In this crate, a cause is
/// either part of a message or its `source()`, never both. So print the whole chain.
#[derive(Debug)]
pub struct Error {
    code: Option<Code>,
    cause: Box<dyn error::Error + Send + Sync>,
}

impl Error {
    pub(crate) fn new(
        code: Option<Code>,
        cause: impl error::Error + Send + Sync + 'static,
    ) -> Self {
        let cause = Box::new(cause);
        Self { code, cause }
    }

    /// Returns the stable code of the cause. `None` for most errors about a single value or a single
    /// `meta.properties`.
    pub const fn code(&self) -> Option<Code> {
        self.code
    }
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.cause, formatter)
    }
}

impl error::Error for Error {
    fn source(&self) -> Option<&(dyn error::Error + 'static)> {
        self.cause.source()
    }
}

/// Implements `From` for each type of cause, with a function that returns its code.
macro_rules! from_causes {
    ($($cause:ty => $code:expr,)+) => {$(
        impl From<$cause> for $crate::Error {
            fn from(cause: $cause) -> Self {
                let code: fn(&$cause) -> Option<$crate::Code> = $code;
                Self::new(code(&cause), cause)
            }
        }
    )+};
}
pub(crate) use from_causes;

from_causes! {
    SurveyError => |error| Some(error.code()),
    FsError => |error| Some(error.fault.code()),
    FeatureError => |error| Some(error.code()),
    VoterError => |error| Some(error.code()),
    ScramError => |_| Some(Code::InvalidCredential),
    AclError => |_| Some(Code::InvalidAccessControlEntry),
    EntropyError => |_| Some(Code::NoEntropy),
    ReadError => |_| None,
    StoreError => |_| None,
    NegativeNodeId => |_| None,
    InvalidClusterId => |_| None,
    InvalidDirectoryId => |_| None,
    UuidError => |_| None,
    UnknownRelease => |_| None,
    ControllerListenerError => |_| None,
    ListenerNameError => |_| None,
    InvalidKafkaVersion => |_| None,
    InvalidKrabkaRelease => |_| None,
}
