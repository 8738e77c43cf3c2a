//! Checks a metadata record, or prints it as JSON, without decoding it first. This saves time,
//! because a long log has millions of records.

use alloc::string::String;

use super::json::{write_bytes, write_float, write_string, write_uuid};
use super::metadata_records::{PARTITION, PARTITION_FIELDS};
use super::payload::{Frame, schema};
use super::read::{FieldReader, Fields, Item};
use super::table::{Default, Field, Kind, Schema, StructSchema};
use crate::append;
use crate::ids::Uuid;
use crate::records::kafka::message::Reader;

/// A metadata record of a known type and version, whose fields are still encoded.
#[derive(Debug, Clone, Copy)]
#[doc(hidden)]
pub struct EncodedMessage<'a> {
    schema: &'static Schema,
    version: i16,
    fields: &'a [u8],
}

impl<'a> EncodedMessage<'a> {
    /// Reads the frame of a record's value. Returns `None` if the frame is malformed, or if the
    /// type or the version is unknown. The caller then uses
    /// [`decode_metadata`](super::decode_metadata). That function reports the fault, or reads a
    /// version above the known ones.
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
    pub fn is_sound(&self) -> bool {
        let mut walk = FieldReader::new(self.fields, self.schema, self.version);
        walk.skip(&self.schema.body).is_some() && walk.reader.rest().is_empty()
    }

    /// Appends the JSON that [`Message::write_json`](super::Message::write_json) writes. Returns
    /// `None` if the record has to be decoded: it is malformed, or a string is not UTF-8. The same
    /// applies if tagged fields are repeated or not in the order of the schema. A part of
    /// the JSON may be appended by then.
    pub fn write_json(&self, out: &mut String) -> Option<()> {
        let mut walk = FieldReader::new(self.fields, self.schema, self.version);
        if self.schema.api_key == PARTITION.api_key {
            partition(&mut walk, out)?;
        } else {
            object(&mut walk, &self.schema.body, out)?;
        }
        walk.reader.rest().is_empty().then_some(())
    }
}

fn object(walk: &mut FieldReader<'_>, part: &'static StructSchema, out: &mut String) -> Option<()> {
    out.push('{');
    members(walk, Fields::of(part), &mut Object::begun(out), out)
}

/// Does what [`object`] does, for the record that fills most of a long log. The loop over its first
/// fields is written out, so that the compiler knows the name and the kind of each.
fn partition(walk: &mut FieldReader<'_>, out: &mut String) -> Option<()> {
    out.push('{');
    let (object, mut count) = (&mut Object::begun(out), 0);
    macro_rules! fields {
        ($($index:literal)*) => {$(
            if let Some(field) = PARTITION_FIELDS.get($index)
                && field.is_untagged_in(walk.version)
            {
                object.member(walk, $index, field, out)?;
                count = $index + 1;
            }
        )*};
    }
    fields!(0 1 2 3 4 5 6 7 8 9 10);
    members(walk, Fields::of(&PARTITION.body).after(count), object, out)
}

/// Appends the fields that are left, and ends the object.
fn members(
    walk: &mut FieldReader<'_>,
    mut left: Fields,
    object: &mut Object,
    out: &mut String,
) -> Option<()> {
    while let Some((index, field)) = walk.field(&mut left).ok()? {
        object.member(walk, index, field, out)?;
    }
    out.push('}');
    Some(())
}

/// An object that is being printed.
struct Object {
    /// The length of the text before its first member.
    begin: usize,
    /// The index of the last field.
    last: Option<usize>,
}

#[expect(
    clippy::inline_always,
    reason = "as for `FieldReader::item` and `partition`"
)]
impl Object {
    const fn begun(out: &str) -> Self {
        Self {
            begin: out.len(),
            last: None,
        }
    }

    #[inline(always)]
    fn member(
        &mut self,
        walk: &mut FieldReader<'_>,
        index: usize,
        field: &Field,
        out: &mut String,
    ) -> Option<()> {
        if self.last.replace(index) >= Some(index) {
            return None;
        }
        let item = walk.item(field, None).ok()?;
        if field.tagged.contains(walk.version) && is_default(field, &item)? {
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
            return value(walk, &item, out);
        };
        out.push_str("\":[");
        // Nearly all elements of a long log are ids of nodes and of directories.
        match element {
            Kind::Int32 => list(out, walk.elements(length)?, |out, bytes| {
                append::number(out, i32::from_be_bytes(*bytes));
                Some(())
            }),
            Kind::Uuid => list(out, walk.elements(length)?, |out, bytes| {
                write_uuid(out, Uuid::from_bytes(*bytes));
                Some(())
            }),
            _ => list(out, 0..length, |out, _| {
                let item = walk.item(field, Some(element)).ok()?;
                value(walk, &item, out)
            }),
        }?;
        out.push(']');
        Some(())
    }
}

/// Appends elements, with commas between them.
#[inline]
fn list<T>(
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

/// Returns whether a field has its default, or `None` if only its decoded value shows this.
#[inline]
fn is_default(field: &Field, item: &Item<'_>) -> Option<bool> {
    match (field.default, item) {
        (Default::Null, item) => Some(matches!(item, Item::Null)),
        (Default::Int(default), Item::Int(value)) => Some(*value == default),
        (Default::Empty, Item::Int(value)) => Some(*value == 0),
        (Default::Empty, Item::Array(_, length)) => Some(*length == 0),
        _ => None,
    }
}

#[expect(clippy::inline_always, reason = "as for `FieldReader::item`")]
#[inline(always)]
fn value(walk: &mut FieldReader<'_>, item: &Item<'_>, out: &mut String) -> Option<()> {
    match *item {
        Item::Null => out.push_str("null"),
        Item::Bool(value) => append::flag(out, "", value),
        Item::Int(value) => append::number(out, value),
        Item::Float(value) => write_float(out, value),
        Item::Uuid(bytes) => write_uuid(out, Uuid::from_bytes(*bytes)),
        Item::String(bytes) => write_string(out, str::from_utf8(bytes).ok()?),
        Item::Bytes(bytes) => write_bytes(out, bytes),
        Item::Struct(part) => object(walk, part, out)?,
        Item::Array(..) => return None, // Kafka has no arrays of arrays
    }
    Some(())
}
