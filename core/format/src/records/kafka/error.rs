//! The errors of Kafka's encoding.

/// The reason why a value cannot be encoded for Kafka.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum EncodeError {
    /// A string is longer than 32767 bytes, or the length of another field exceeds 2³¹ − 2.
    #[error("'{0}' field is too long to be serialized")]
    FieldTooLong(&'static str),
    /// A field is not empty, but the version of the message does not have it.
    #[error("Attempted to write a non-default {field} at version {version}")]
    FieldNotInVersion {
        /// The field, as Kafka's schema names it.
        field: &'static str,
        /// The version of the message.
        version: i16,
    },
    /// The value of a field is not of the field's type, or not in its range.
    #[error("the value of field {0} does not fit the type of the field")]
    ValueType(&'static str),
    /// This type of record does not have the requested version.
    #[error("metadata record type {api_key} has no version {version}")]
    UnsupportedVersion {
        /// The type of the record.
        api_key: i16,
        /// The requested version.
        version: i16,
    },
    /// A node id is negative.
    #[error("'{field}' holds the negative node id {id}")]
    NegativeNodeId {
        /// The field, as Kafka's schema names it.
        field: &'static str,
        /// The id.
        id: i32,
    },
    /// The iterations of a credential exceed 2³¹ − 1.
    #[error("{0} iterations exceed 2147483647, the limit of a credential record")]
    IterationsOutOfRange(u32),
    /// A batch would be larger than Kafka allows.
    #[error(
        "The total record(s) size of {size} exceeds the maximum allowed batch size of {maximum}"
    )]
    BatchTooLarge {
        /// The size of the batch, its header included.
        size: usize,
        /// The maximum size.
        maximum: usize,
    },
    /// A topic configuration with this many settings was encoded as a single record.
    #[error(
        "a ConfigRecord holds one setting, but the configuration has {0}: encode each setting separately"
    )]
    NotOneSetting(usize),
}
