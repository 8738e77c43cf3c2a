//! The elements of a flexible-version message (KIP-482): numbers, ids, lengths and tagged fields.
//! Strings, byte arrays and arrays begin with a varint, which is their length + 1, or 0 for null.
//! The tables of [`schema`](super::schema) list the fields.
//!
//! Errors name a field as Kafka's schema does.

mod reader;

pub use reader::Reader;

/// The longest string of a message, in bytes of UTF-8.
pub(crate) const MAX_STRING_BYTES: usize = 0x7fff;

/// The reason why a field cannot be decoded. If Kafka's generated readers have a text for
/// the reason, the error has the same text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum FieldError {
    /// The bytes end inside the field.
    #[error("Error reading byte array of {needed} byte(s): only {left} byte(s) available")]
    Underflow {
        /// The size of the field in bytes.
        needed: usize,
        /// The number of bytes that are left.
        left: usize,
    },
    /// A 32-bit varint does not end with its fifth byte.
    #[error(
        "Varint is too long, the most significant bit in the 5th byte is set, converted value: {0:x}"
    )]
    VarintTooLong(u32),
    /// A 64-bit varint does not end with its tenth byte.
    #[error(
        "Varlong is too long, most significant bit in the 10th byte is set, converted value: {0:x}"
    )]
    VarlongTooLong(u64),
    /// The field is null, but this field must not be null.
    #[error("non-nullable field {0} was serialized as null")]
    Null(&'static str),
    /// A string is longer than 32767 bytes.
    #[error("string field {field} had invalid length {length}")]
    StringLength {
        /// The field.
        field: &'static str,
        /// The length in bytes.
        length: u32,
    },
    /// An array has more elements than there are bytes left.
    #[error(
        "Tried to allocate a collection of size {length}, but there are only {left} bytes remaining."
    )]
    ArrayLength {
        /// The number of elements.
        length: u32,
        /// The number of bytes.
        left: usize,
    },
    /// An array has more elements than Kafka allows.
    #[error(
        "Tried to read a collection of size {0}, which exceeds the maximum allowed size of 1000000."
    )]
    TooManyElements(u32),
    /// All arrays of a message together have more elements than this program decodes. Kafka limits
    /// each array, but not their total.
    #[error("the arrays of the message have more than 1000000 elements together")]
    TooManyInAll,
    /// The number of tagged fields is negative.
    #[error("Invalid negative number of tagged fields {0}")]
    NegativeTaggedFields(i32),
    /// There are more tagged fields than bytes left.
    #[error("Tried to read {count} tagged fields, but there are only {left} bytes remaining.")]
    TaggedFields {
        /// The number of tagged fields.
        count: u32,
        /// The number of bytes.
        left: usize,
    },
    /// There are more tagged fields than Kafka allows.
    #[error("Tried to read {0} tagged fields, which exceeds the maximum allowed count of 10000.")]
    TooManyTaggedFields(u32),
    /// The version of a message does not have the tagged field.
    #[error("Tag {tag} is not valid for version {version}")]
    TagNotInVersion {
        /// The field's tag.
        tag: u32,
        /// The version of the message.
        version: i16,
    },
    /// A struct cannot be read, because the version of its message is unknown.
    #[error("Can't read version {version} of {name}")]
    StructVersion {
        /// The struct, as Kafka names it.
        name: &'static str,
        /// The version of the message.
        version: i16,
    },
    /// A code is unknown.
    #[error("field {field} holds the unknown code {code}")]
    UnknownCode {
        /// The field.
        field: &'static str,
        /// The code.
        code: i8,
    },
    /// A number is negative, which its field does not allow.
    #[error("field {field} holds the negative number {value}")]
    Negative {
        /// The field.
        field: &'static str,
        /// The number.
        value: i32,
    },
}
