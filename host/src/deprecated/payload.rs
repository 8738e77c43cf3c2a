//! The decoders for single records, with their signatures of 0.1.0.

use krabka_format_core::records::kafka::schema::{self, ControlType, Message};
use krabka_format_core::records::kafka::{ControlError, FieldError, control, metadata};
use krabka_format_core::records::{ControlRecord, MetadataRecord};

pub use schema::PayloadError as RecordError;

/// An error in decoding a payload. The messages are those of `kafka-dump-log`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
#[deprecated(since = "0.1.0", note = "use `records::kafka::schema::PayloadError`")]
pub enum PayloadError {
    /// The value of a metadata record cannot be decoded.
    #[error(transparent)]
    Metadata(#[from] RecordError),
    /// The value of a control record cannot be decoded.
    #[error(transparent)]
    Control(#[from] FieldError),
}

/// Decodes the value of any metadata record.
///
/// # Errors
/// [`PayloadError::Metadata`].
#[deprecated(
    since = "0.1.0",
    note = "use `records::kafka::schema::decode_metadata`"
)]
pub fn decode_metadata(payload: Option<&[u8]>) -> Result<Message, PayloadError> {
    Ok(schema::decode_metadata(payload)?)
}

/// Decodes the value of a control record.
///
/// # Errors
/// [`PayloadError::Control`].
#[deprecated(since = "0.1.0", note = "use `records::kafka::schema::decode_control`")]
pub fn decode_control(kind: ControlType, value: &[u8]) -> Result<Message, PayloadError> {
    Ok(schema::decode_control(kind, value)?)
}

/// Decodes a control record.
///
/// # Errors
/// [`ControlError`].
#[deprecated(since = "0.1.0", note = "use `records::kafka::control::decode`")]
pub fn control_record(key: &[u8], value: &[u8]) -> Result<ControlRecord, ControlError> {
    control::decode(Some(key), Some(value))
}

/// Decodes a bootstrap record, and returns it with the version of its schema.
///
/// # Errors
/// [`RecordError`].
#[deprecated(
    since = "0.1.0",
    note = "use `Snapshot::decode` or `records::kafka::schema::decode_metadata`"
)]
pub fn metadata_record(value: &[u8]) -> Result<(MetadataRecord, i16), RecordError> {
    let message = schema::decode_metadata(Some(value))?;
    let api_key = message.api_key();
    let version = message.version();
    if !message.has_known_version() {
        return Err(RecordError::UnsupportedVersion { api_key, version });
    }
    let record =
        metadata::from_message(message).map_err(|source| RecordError::Field { api_key, source })?;
    Ok((
        record.ok_or(RecordError::UnsupportedType(api_key))?,
        version,
    ))
}
