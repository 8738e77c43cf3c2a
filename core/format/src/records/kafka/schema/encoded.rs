//! Validates a metadata record, or prints it as JSON, directly from its bytes. Building a `Message`
//! first would be slow, because a long log has millions of records.

use alloc::string::String;

use super::json::{write_bytes, write_float, write_string, write_uuid};
use super::metadata_records::{PARTITION, PARTITION_FIELDS};
use super::payload::{Frame, schema};
use super::read::{FieldCursor, FieldReader, Item};
use super::table::{DefaultValue, Field, Kind, Schema, StructSchema};
use crate::append;
use crate::ids::Uuid;
use crate::records::kafka::message::Reader;

/// A metadata record of a known type and version, whose fields are still encoded.
#[derive(Debug, Clone, Copy)]
pub struct EncodedMessage<'a> {
    schema: &'static Schema,
    version: i16,
    fields: &'a [u8],
}

impl<'a> EncodedMessage<'a> {
    /// Reads the frame of a record's value. Returns `None` if the frame is malformed, or if the
    /// type or version is unknown. The caller then falls back to
    /// [`decode_metadata`](super::decode_metadata), which reports the error or reads the newer
    /// version.
    #[inline]
    pub fn read(value: &'a [u8]) -> Option<Self> {
        let mut reader = Reader::new(value);
        let Frame { api_key, version } = Frame::read(&mut reader).ok()?;
        let schema = schema(api_key)?;
        schema.has_version(version).then_some(Self {
            schema,
            version,
            fields: reader.rest(),
        })
    }

    /// Returns the name of its type, as [`Message::type_name`](super::Message::type_name) does.
    pub const fn type_name(&self) -> &'static str {
        self.schema.body.name
    }

    /// Returns the version.
    pub const fn version(&self) -> i16 {
        self.version
    }

    /// Returns whether the record can be decoded.
    #[inline]
    pub fn is_well_formed(&self) -> bool {
        let mut decoder = FieldReader::new(self.fields, self.schema, self.version);
        decoder.skip(&self.schema.body).is_some() && decoder.reader.rest().is_empty()
    }

    /// Appends the same JSON as [`Message::write_json`](super::Message::write_json).
    ///
    /// Returns `None` if the caller must decode the record instead: it is malformed, a string is
    /// not UTF-8, or tagged fields are repeated or out of schema order. `out` may then hold partial
    /// JSON.
    pub fn write_json(&self, out: &mut String) -> Option<()> {
        let mut decoder = FieldReader::new(self.fields, self.schema, self.version);
        if self.schema.api_key == PARTITION.api_key {
            partition(&mut decoder, out)?;
        } else {
            write_object(&mut decoder, &self.schema.body, out)?;
        }
        decoder.reader.rest().is_empty().then_some(())
    }
}

fn write_object(
    decoder: &mut FieldReader<'_>,
    schema: &'static StructSchema,
    out: &mut String,
) -> Option<()> {
    out.push('{');
    write_remaining_members(
        decoder,
        FieldCursor::new(schema),
        &mut ObjectWriter::new(out),
        out,
    )
}

/// A version of [`write_object`] for `PartitionRecord`, which makes up most of a long log. The loop
/// over its leading fields is unrolled, so that each name and kind is a compile-time constant.
fn partition(decoder: &mut FieldReader<'_>, out: &mut String) -> Option<()> {
    out.push('{');
    let object = &mut ObjectWriter::new(out);
    let mut count = 0;
    macro_rules! fields {
        ($($index:literal)*) => {$(
            if let Some(field) = PARTITION_FIELDS.get($index)
                && field.is_untagged_in(decoder.version)
            {
                object.write_member(decoder, $index, field, out)?;
                count = $index + 1;
            }
        )*};
    }
    fields!(0 1 2 3 4 5 6 7 8 9 10);
    write_remaining_members(
        decoder,
        FieldCursor::new(&PARTITION.body).skip_first(count),
        object,
        out,
    )
}

/// Appends the remaining fields and the closing brace.
fn write_remaining_members(
    decoder: &mut FieldReader<'_>,
    mut cursor: FieldCursor,
    object: &mut ObjectWriter,
    out: &mut String,
) -> Option<()> {
    while let Some((index, field)) = decoder.field(&mut cursor).ok()? {
        object.write_member(decoder, index, field, out)?;
    }
    out.push('}');
    Some(())
}

/// The state of a JSON object that is being written.
struct ObjectWriter {
    /// The length of the output before the first member, to tell whether a comma is needed.
    begin: usize,
    /// The schema index of the previous field, to detect repeated or reordered fields.
    last: Option<usize>,
}

#[expect(
    clippy::inline_always,
    reason = "as for `FieldReader::item` and `partition`"
)]
impl ObjectWriter {
    const fn new(out: &str) -> Self {
        Self {
            begin: out.len(),
            last: None,
        }
    }

    #[inline(always)]
    fn write_member(
        &mut self,
        decoder: &mut FieldReader<'_>,
        index: usize,
        field: &Field,
        out: &mut String,
    ) -> Option<()> {
        if self.last.replace(index) >= Some(index) {
            return None;
        }
        let item = decoder.item(field, None).ok()?;
        if field.tagged.contains(decoder.version) && is_default(field, &item)? {
            return Some(());
        }
        if out.len() > self.begin {
            out.push_str(",\"");
        } else {
            out.push('"');
        }
        append::short(out, field.name);
        let Item::Array(element, length) = item else {
            out.push_str("\":");
            return write_value(decoder, &item, out);
        };
        out.push_str("\":[");
        // Fast paths: nearly all array elements in a long log are node ids or directory ids.
        match element {
            Kind::Int32 => write_list(out, decoder.elements(length)?, |out, bytes| {
                append::number(out, i32::from_be_bytes(*bytes));
                Some(())
            }),
            Kind::Uuid => write_list(out, decoder.elements(length)?, |out, bytes| {
                write_uuid(out, Uuid::from_bytes(*bytes));
                Some(())
            }),
            _ => write_list(out, 0..length, |out, _| {
                let item = decoder.item(field, Some(element)).ok()?;
                write_value(decoder, &item, out)
            }),
        }?;
        out.push(']');
        Some(())
    }
}

/// Appends elements, with commas between them.
#[inline]
fn write_list<T>(
    out: &mut String,
    elements: impl IntoIterator<Item = T>,
    mut write: impl FnMut(&mut String, T) -> Option<()>,
) -> Option<()> {
    for (at, element) in elements.into_iter().enumerate() {
        if at > 0 {
            out.push(',');
        }
        write(out, element)?;
    }
    Some(())
}

/// Returns whether a field has its default value, or `None` if that requires decoding it.
#[inline]
fn is_default(field: &Field, item: &Item<'_>) -> Option<bool> {
    match (field.default, item) {
        (DefaultValue::Null, item) => Some(matches!(item, Item::Null)),
        (DefaultValue::Int(default), Item::Int(value)) => Some(*value == default),
        (DefaultValue::Empty, Item::Int(value)) => Some(*value == 0),
        (DefaultValue::Empty, Item::Array(_, length)) => Some(*length == 0),
        _ => None,
    }
}

#[expect(clippy::inline_always, reason = "as for `FieldReader::item`")]
#[inline(always)]
fn write_value(decoder: &mut FieldReader<'_>, item: &Item<'_>, out: &mut String) -> Option<()> {
    match *item {
        Item::Null => out.push_str("null"),
        Item::Bool(value) => append::flag(out, "", value),
        Item::Int(value) => append::number(out, value),
        Item::Float(value) => write_float(out, value),
        Item::Uuid(bytes) => write_uuid(out, Uuid::from_bytes(*bytes)),
        Item::String(bytes) => write_string(out, str::from_utf8(bytes).ok()?),
        Item::Bytes(bytes) => write_bytes(out, bytes),
        Item::Struct(schema) => write_object(decoder, schema, out)?,
        Item::Array(..) => return None, // Kafka has no arrays of arrays
    }
    Some(())
}
