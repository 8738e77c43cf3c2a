//! The payloads of records. A metadata record has a frame in front of its message
//! (`AbstractApiMessageSerde`, `MetadataRecordSerde`). A control record has only the
//! message (`ControlRecordUtils`).

use alloc::vec::Vec;

use super::control_type::ControlType;
use super::read::FieldReader;
use super::table::Schema;
use super::{Message, metadata_records};
use crate::records::kafka::message::{FieldError, Reader};
use crate::records::kafka::varint::write_unsigned;

const FRAME_VERSION: i16 = 1;

/// The reason why the value of a metadata record cannot be decoded. If Kafka has a text for
/// the reason (`MetadataParseException`), the error has the same text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PayloadError {
    /// The frame version, the type or the version is malformed.
    #[error("Error while reading {entity}")]
    Unreadable {
        /// The malformed part.
        entity: &'static str,
        /// The cause.
        source: FieldError,
    },
    /// The frame version, the type or the version exceeds 32767.
    #[error("Value for {0} was too large.")]
    TooLarge(&'static str),
    /// The frame is from the preview release of KRaft.
    #[error(
        "Could not deserialize metadata record with frame version 0. Note that upgrades from the preview release of KRaft in 2.8 to newer versions are not supported."
    )]
    PreviewFrame,
    /// The version of the frame is unknown.
    #[error(
        "Could not deserialize metadata record due to unknown frame version {0}(only frame version 1 is supported)"
    )]
    UnknownFrame(i16),
    /// Kafka has no metadata record of this type.
    #[error("org.apache.kafka.common.errors.UnsupportedVersionException: Unknown metadata id {0}")]
    UnknownType(i16),
    /// A field is malformed.
    #[error("Failed to deserialize record with type {api_key}")]
    Field {
        /// The type of the record.
        api_key: i16,
        /// The malformed part, and the reason.
        source: FieldError,
    },
    /// There are bytes after the message.
    #[error("Found {left} byte(s) of garbage after {api_key}")]
    Garbage {
        /// The number of bytes.
        left: usize,
        /// The type of the record.
        api_key: i16,
    },
}

/// The names of the types of metadata records, in the order of their `apiKey`. A later release may
/// have more.
pub const METADATA_TYPE_NAMES: &[&str] = &type_names();

#[expect(
    clippy::indexing_slicing,
    reason = "an index out of range does not compile"
)]
const fn type_names() -> [&'static str; metadata_records::ALL.len()] {
    let mut names = [""; metadata_records::ALL.len()];
    let mut at = 0;
    while at < names.len() {
        names[at] = metadata_records::ALL[at].body.name;
        at = at.saturating_add(1);
    }
    names
}

/// Decodes the value of a metadata record as `MetadataRecordSerde` of Kafka 4.4.0 does. A
/// message with a higher version than the known versions is read with the fields of the
/// highest known version. But the message is refused if it contains a struct. Unknown
/// tagged fields are dropped.
///
/// # Errors
///
/// See [`PayloadError`].
pub fn decode_metadata(payload: Option<&[u8]>) -> Result<Message, PayloadError> {
    // A record without a value is read like a record with an empty value: the frame is
    // missing.
    let mut reader = Reader::new(payload.unwrap_or_default());
    let frame = Frame::read(&mut reader)?;
    let schema = schema(frame.api_key).ok_or(PayloadError::UnknownType(frame.api_key))?;
    frame.read_message(&mut reader, schema)
}

/// Returns the schema of a type of metadata records.
pub(super) fn schema(api_key: i16) -> Option<&'static Schema> {
    let mut schemas = metadata_records::ALL.iter().copied();
    schemas.find(|schema| schema.api_key == api_key)
}

/// Returns the schema and version of a metadata record, if the version is newer than all known
/// ones. Such a record may have unknown fields, so a failure to decode it is not damage.
pub fn later_version(payload: &[u8]) -> Option<(&'static Schema, i16)> {
    let Frame { api_key, version } = Frame::read(&mut Reader::new(payload)).ok()?;
    let schema = schema(api_key).filter(|schema| version > schema.max_version)?;
    Some((schema, version))
}

/// Decodes the value of a control record as `kafka-dump-log` of Kafka 4.4.0 does: always as
/// version 0, and without checking for bytes after the message. [`Message::version`]
/// returns the version that the value states.
///
/// # Errors
///
/// See [`FieldError`].
pub fn decode_control(kind: ControlType, value: &[u8]) -> Result<Message, FieldError> {
    let schema = kind.schema();
    // The first field of every control record's value is its version.
    let version = Reader::new(value).i16()?;
    let body = FieldReader::new(value, schema, 0).decode(&schema.body)?;
    Ok(Message {
        schema,
        version,
        body,
    })
}

/// The frame in front of a metadata record's message, without the version of the frame
/// itself.
#[derive(Debug, Clone, Copy)]
pub struct Frame {
    /// The type of the record.
    pub api_key: i16,
    /// The version of its schema.
    pub version: i16,
}

impl Frame {
    /// Writes the frame.
    pub fn write(self, out: &mut Vec<u8>) {
        for entity in [FRAME_VERSION, self.api_key, self.version] {
            write_unsigned(out, i32::from(entity).cast_unsigned());
        }
    }

    /// Reads the frame.
    #[inline]
    pub fn read(reader: &mut Reader<'_>) -> Result<Self, PayloadError> {
        // In every frame that Kafka writes, each varint has one byte.
        let [1, api_key @ ..0x80, version @ ..0x80, message @ ..] = reader.rest() else {
            return Self::read_slow(reader);
        };
        *reader = Reader::new(message);
        Ok(Self {
            api_key: (*api_key).into(),
            version: (*version).into(),
        })
    }

    #[cold]
    fn read_slow(reader: &mut Reader<'_>) -> Result<Self, PayloadError> {
        match read_frame_field(reader, "frame version")? {
            FRAME_VERSION => {}
            0 => return Err(PayloadError::PreviewFrame),
            frame => return Err(PayloadError::UnknownFrame(frame)),
        }
        Ok(Self {
            api_key: read_frame_field(reader, "type")?,
            version: read_frame_field(reader, "version")?,
        })
    }

    /// Reads the message after the frame, and refuses bytes after the message.
    fn read_message(
        self,
        reader: &mut Reader<'_>,
        schema: &'static Schema,
    ) -> Result<Message, PayloadError> {
        let Self { api_key, version } = self;
        let mut decoder = FieldReader::new(reader.rest(), schema, version);
        let body = decoder
            .decode(&schema.body)
            .map_err(|source| PayloadError::Field { api_key, source })?;
        match decoder.reader.rest().len() {
            0 => Ok(Message {
                schema,
                version,
                body,
            }),
            left => Err(PayloadError::Garbage { left, api_key }),
        }
    }
}

/// Reads a varint as Kafka's `unsignedIntToShort` does: a negative `int` is truncated to 16
/// bits.
#[inline]
fn read_frame_field(reader: &mut Reader<'_>, entity: &'static str) -> Result<i16, PayloadError> {
    let value = reader
        .unsigned_varint()
        .map_err(|source| PayloadError::Unreadable { entity, source })?
        .cast_signed();
    if value > i32::from(i16::MAX) {
        return Err(PayloadError::TooLarge(entity));
    }
    let [_, _, high, low] = value.to_be_bytes();
    Ok(i16::from_be_bytes([high, low]))
}
