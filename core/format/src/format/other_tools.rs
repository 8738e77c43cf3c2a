//! The errors that Kafka's and krabka's own formatters have too. This program is stricter than both,
//! so `check` can predict only these for a command that one of them runs.

use super::error::FormatError;
use crate::seed::ScramError;
use crate::voters::VoterError;
use crate::voters::voter_set::VoterSetError;

impl FormatError {
    /// Returns whether Kafka's `kafka-storage` refuses the same value.
    pub const fn is_also_refused_by_kafka(&self) -> bool {
        match self {
            Self::Scram { cause, .. } => is_syntax_error(*cause),
            Self::Voters(VoterError::Set(VoterSetError::ReservedDirectoryId { .. })) => false,
            Self::Feature(_) | Self::KafkaVersion(_) | Self::ScramUnsupported | Self::Voters(_) => {
                true
            }
            _ => false,
        }
    }

    /// Returns whether krabka's formatter refuses the same value.
    pub const fn is_also_refused_by_krabka(&self) -> bool {
        self.is_also_refused_by_kafka()
            || matches!(
                self,
                Self::Acl { .. }
                    | Self::Argument { .. }
                    | Self::InvalidClusterId(_)
                    | Self::VoterDirectoryId { .. }
                    | Self::Scram {
                        cause: ScramError::TooFewIterations { .. },
                        ..
                    }
            )
    }
}

/// Returns whether every parser of credentials has this error.
const fn is_syntax_error(error: ScramError) -> bool {
    match error {
        ScramError::NoEqualsSign
        | ScramError::UnsupportedMechanism
        | ScramError::NoOpeningBracket
        | ScramError::NoClosingBracket
        | ScramError::NoEqualsSignInComponent
        | ScramError::NoName
        | ScramError::MalformedSalt
        | ScramError::MalformedIterations
        | ScramError::NoPassword
        | ScramError::NoSalt
        | ScramError::MalformedSaltedPassword
        | ScramError::UnknownKeys
        | ScramError::TextBesideMechanism => true,
        ScramError::TooFewIterations { .. }
        | ScramError::TooManyIterations { .. }
        | ScramError::EmptyPassword
        | ScramError::EmptySaltedPassword
        | ScramError::ControlCharacterInName
        | ScramError::SecondCredential
        | ScramError::Comment
        | ScramError::NoComma => false,
    }
}
