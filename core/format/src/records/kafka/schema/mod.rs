//! All types and versions of the messages in Kafka's metadata log, as values. A [`Message`]
//! is decoded from the bytes of a record. It can be encoded again, or printed as the JSON
//! of `kafka-dump-log --cluster-metadata-decoder`.
//!
//! Two tables describe the messages, with a row for each field. One table is for metadata
//! records, the other for the values of control records. The reader, the writer and the
//! JSON printer work for every message in these tables.

use alloc::string::String;
use alloc::vec::Vec;

#[rustfmt::skip] // a line for each field
pub(crate) mod control_records;
mod control_type;
mod encoded;
mod json;
#[rustfmt::skip]
pub mod metadata_records;
mod accessors;
mod payload;
mod read;
mod table;
#[cfg(test)]
mod tests;
mod value;
mod write;

use super::error::EncodeError;

pub(crate) use accessors::{node_id, node_ids};
pub use encoded::EncodedMessage;
pub use json::write_string;
pub use payload::{Frame, later_version};
pub(crate) use table::Schema;

pub use control_type::ControlType;
pub use payload::{METADATA_TYPE_NAMES, PayloadError, decode_control, decode_metadata};
pub use value::{Struct, Value};

use crate::mask::is_harmless_stored_key;
use crate::records::USUAL_RECORD_BYTES;

/// The text in place of a secret.
pub const REDACTED: &str = "***";

/// The value of a configuration is a secret if its name contains one of these words.
const SECRET_WORDS: [&str; 6] = [
    "password",
    "passphrase",
    "secret",
    "jaas.config",
    "keystore.key",
    "credential",
];

const CONFIG_RECORD: &str = "CONFIG_RECORD";
const SCRAM_RECORD: &str = "USER_SCRAM_CREDENTIAL_RECORD";

/// Returns whether [`Message::redact`] may change a message of this type.
pub fn may_hold_secret(type_name: &str) -> bool {
    matches!(type_name, CONFIG_RECORD | SCRAM_RECORD)
}

/// A message: its schema, its version and the values of its fields.
#[derive(Debug, Clone)]
pub struct Message {
    schema: &'static Schema,
    version: i16,
    body: Struct,
}

impl Message {
    /// Creates a message whose fields have their default values.
    ///
    /// # Errors
    ///
    /// [`EncodeError::UnsupportedVersion`].
    pub fn new(schema: &'static Schema, version: i16) -> Result<Self, EncodeError> {
        if !schema.has_version(version) {
            let api_key = schema.api_key;
            return Err(EncodeError::UnsupportedVersion { api_key, version });
        }
        Ok(Self {
            schema,
            version,
            body: Struct::new(&schema.body),
        })
    }

    /// Returns whether the message has this schema.
    pub(crate) fn has_schema(&self, schema: &Schema) -> bool {
        self.schema.body.name == schema.body.name
    }

    /// Returns the fields.
    pub fn into_body(self) -> Struct {
        self.body
    }

    /// Returns the fields mutably.
    pub const fn body_mut(&mut self) -> &mut Struct {
        &mut self.body
    }

    /// Replaces these secrets with `***`:
    ///
    /// - the keys and salt of a SCRAM credential
    /// - a config value whose name suggests a secret
    /// - a config value whose key is not known to be safe: plugins and vendors add their own keys
    ///
    /// A null value is kept, because it means that the config is deleted.
    pub fn redact(&mut self) {
        let is_secret = |name: &str| {
            let lower = name.to_ascii_lowercase();
            SECRET_WORDS.iter().any(|word| lower.contains(word)) || !is_harmless_stored_key(name)
        };
        let secrets: &[&str] = match self.type_name() {
            SCRAM_RECORD => &["salt", "storedKey", "serverKey"],
            CONFIG_RECORD => match self.field("name") {
                Some(Value::String(name)) if is_secret(name) => &["value"],
                _ => &[],
            },
            _ => &[],
        };
        for name in secrets {
            if self.field(name) != Some(&Value::Null) {
                self.body.set(name, REDACTED);
            }
        }
    }

    /// Returns the name of the message's type in Kafka's `MetadataRecordType` or
    /// `ControlRecordType`, e.g. `FEATURE_LEVEL_RECORD`, `LEADER_CHANGE`.
    pub const fn type_name(&self) -> &'static str {
        self.schema.body.name
    }

    /// Returns the version, which may be unknown to this program.
    pub const fn version(&self) -> i16 {
        self.version
    }

    /// Returns the number of the message's type.
    pub const fn api_key(&self) -> i16 {
        self.schema.api_key
    }

    /// Returns whether the newest known Kafka has this version of the message.
    pub const fn has_known_version(&self) -> bool {
        0 <= self.version && self.version <= self.schema.max_version
    }

    /// Returns the value of a field, by its name in JSON, e.g. `topicId`. A field that the
    /// version does not have, or that was left out, has its default value.
    pub fn field(&self, name: &str) -> Option<&Value> {
        self.body.field(name)
    }

    /// Returns the value of a field, if it has this type.
    pub fn get<'a, T>(&'a self, name: &str) -> Option<&'a T>
    where
        &'a T: TryFrom<&'a Value>,
    {
        self.field(name)?.try_into().ok()
    }

    /// Appends the message as JSON: an object of its fields, without its type.
    pub fn write_json(&self, out: &mut String) {
        json::write_object(out, &self.body, self.version);
    }

    /// Encodes the message. The encoding of a metadata record begins with a frame, which has its
    /// type and version.
    ///
    /// # Errors
    ///
    /// [`EncodeError::FieldTooLong`] if a string exceeds 32767 bytes. A decoded string can
    /// exceed this length, because the decoder replaces invalid bytes with characters of
    /// three bytes, as in Kafka. [`EncodeError::ValueType`] if [`redact`](Self::redact) has
    /// replaced key material.
    pub fn encode(&self) -> Result<Vec<u8>, EncodeError> {
        let mut out = Vec::with_capacity(USUAL_RECORD_BYTES);
        let Self {
            schema, version, ..
        } = *self;
        if schema.api_key < 0 {
            // A control record's value has no frame. Its version is its first field.
            write::write(&mut out, &self.body, 0)?;
        } else {
            let api_key = schema.api_key;
            Frame { api_key, version }.write(&mut out);
            write::write(&mut out, &self.body, version)?;
        }
        Ok(out)
    }
}
