//! Decodes the content of a record: metadata, a control record, or the data of a topic.

use krabka_format_formatter::internal::records::kafka::control::{
    self, ABORT, COMMIT, ControlError,
};
use krabka_format_formatter::internal::records::kafka::log::{Batch, Log, Record};
use krabka_format_formatter::internal::records::kafka::message::Reader;
use krabka_format_formatter::internal::records::kafka::schema::{
    ControlType, EncodedMessage, Message, PayloadError, decode_control, decode_metadata,
    later_version,
};

use super::redaction::redact;

use super::damage::Damage;

/// The content of a record, or the reason why it cannot be decoded.
#[derive(Debug)]
pub(crate) enum Content {
    Metadata(Message),
    /// A control record of `KRaft`.
    Control(ControlType, Message),
    /// The end of a transaction, in the log of a topic's partition.
    EndOfTransaction {
        committed: bool,
        coordinator_epoch: i32,
    },
    /// A record of a topic's partition. The users of the topic define its content.
    Data,
    /// A control record of a type that Kafka 4.4 doesn't have.
    UnknownControl(i16),
    /// A metadata record that cannot be decoded. The error has Kafka's wording.
    UnreadableMetadata(PayloadError),
    /// A control record that cannot be decoded. Kafka's tool stops at such a record.
    UnreadableControl(ControlError),
}

/// The names of control record types that `--type` accepts.
pub const CONTROL_TYPES: [&str; 8] = [
    "LEADER_CHANGE",
    "SNAPSHOT_HEADER",
    "SNAPSHOT_FOOTER",
    "KRAFT_VERSION",
    "KRAFT_VOTERS",
    "COMMIT",
    "ABORT",
    "UNKNOWN",
];

impl Content {
    pub(crate) fn read(batch: &Batch, record: &Record<'_>, log: Log) -> Self {
        let is_control = batch.header.attributes.is_control();
        match log {
            _ if is_control => Self::control(record).unwrap_or_else(Self::UnreadableControl),
            Log::Partition => Self::Data,
            Log::Metadata => {
                decode_metadata(record.value).map_or_else(Self::UnreadableMetadata, Self::Metadata)
            }
        }
    }

    fn control(record: &Record<'_>) -> Result<Self, ControlError> {
        let type_id = control::type_code(record.key)?;
        if let ABORT | COMMIT = type_id {
            return Ok(Self::EndOfTransaction {
                committed: type_id == COMMIT,
                coordinator_epoch: coordinator_epoch(record.value)?,
            });
        }
        let Some(kind) = ControlType::from_code(type_id) else {
            return Ok(Self::UnknownControl(type_id));
        };
        let value = record.value.ok_or(ControlError::NoValue)?;
        let message = decode_control(kind, value)?;
        Ok(Self::Control(kind, message))
    }

    /// Redacts the keys of a credential, and a configured secret.
    pub(crate) fn redact(&mut self) {
        if let Self::Metadata(message) = self {
            redact(message);
        }
    }

    /// Returns Kafka's name of the record's type, or `DATA` for a topic's record. `None` if
    /// the record cannot be decoded.
    pub(crate) fn type_name(&self) -> Option<&'static str> {
        match self {
            Self::Metadata(message) | Self::Control(_, message) => Some(message.type_name()),
            Self::EndOfTransaction { committed, .. } => {
                Some(if *committed { "COMMIT" } else { "ABORT" })
            }
            Self::UnknownControl(_) => Some("UNKNOWN"),
            Self::Data => Some("DATA"),
            Self::UnreadableMetadata(_) | Self::UnreadableControl(_) => None,
        }
    }

    /// Returns the metadata or control record, if it has a schema and can be decoded.
    pub(crate) const fn message(&self) -> Option<&Message> {
        match self {
            Self::Metadata(message) | Self::Control(_, message) => Some(message),
            Self::EndOfTransaction { .. }
            | Self::Data
            | Self::UnknownControl(_)
            | Self::UnreadableMetadata(_)
            | Self::UnreadableControl(_) => None,
        }
    }

    /// Returns the error in the record, if there is one.
    pub(crate) fn damage(&self) -> Option<Damage> {
        match self {
            Self::Metadata(message) | Self::Control(_, message) => (!message.has_known_version())
                .then(|| Damage::Version(message.type_name(), message.version())),
            Self::UnknownControl(id) => Some(Damage::ControlType(*id)),
            Self::UnreadableMetadata(error) => Some(Damage::Payload(*error)),
            Self::UnreadableControl(error) => Some(Damage::Control(*error)),
            Self::EndOfTransaction { .. } | Self::Data => None,
        }
    }
}

/// Returns an error if a record's version is above all known ones, whether or not the record
/// decodes.
pub(super) fn newer_version_damage(batch: &Batch, record: &Record<'_>) -> Option<Damage> {
    let (schema, version) = if batch.header.attributes.is_control() {
        let schema = ControlType::from_code(control::type_code(record.key).ok()?)?.schema();
        let version = Reader::new(record.value?).i16().ok()?;
        (version > 0 && !schema.has_version(version)).then_some((schema, version))?
    } else {
        later_version(record.value?)?
    };
    Some(Damage::Version(schema.type_name(), version))
}

/// Reads the coordinator's epoch from a marker (`EndTransactionMarker.deserializeValue`).
fn coordinator_epoch(value: Option<&[u8]>) -> Result<i32, ControlError> {
    let mut reader = Reader::new(value.ok_or(ControlError::NoValue)?);
    match reader.i16()? {
        version @ ..0 => Err(ControlError::MarkerVersion(version)),
        _ => Ok(reader.i32()?),
    }
}

/// Returns a metadata record of a known type and version, without decoding or checking its fields.
#[inline]
pub(crate) fn encoded_metadata<'a>(
    batch: &Batch,
    record: &Record<'a>,
    log: Log,
) -> Option<EncodedMessage<'a>> {
    let is_metadata = log == Log::Metadata && !batch.header.attributes.is_control();
    EncodedMessage::read(record.value.filter(|_| is_metadata)?)
}
