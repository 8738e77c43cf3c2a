//! The reasons why no restored log can be written.

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::log_directories::restoring::MAX_FILES;
use krabka_format_formatter::internal::records::kafka::EncodeError;

#[derive(Debug, Clone, thiserror::Error)]
pub(crate) enum RestoreRefusal {
    #[error(
        "The source has no metadata.version from 3.3-IV3 to the latest that this program knows."
    )]
    Version,
    #[error("The source has more than {MAX_FILES} segments after its snapshot.")]
    TooManyFiles,
    #[error(
        "The cluster's epochs or producer ids are too close to their maximum for a restore \
         to raise them."
    )]
    NoEpoch,
    #[error("The new segment would exceed 2 GiB, which Kafka cannot read.")]
    SegmentTooLarge,
    #[error(transparent)]
    Encode(#[from] EncodeError),
}

impl RestoreRefusal {
    pub(crate) const fn code(&self) -> Code {
        match self {
            Self::Version | Self::TooManyFiles | Self::NoEpoch | Self::SegmentTooLarge => {
                Code::SourceUnfit
            }
            Self::Encode(_) => Code::RecordTooLong,
        }
    }
}
