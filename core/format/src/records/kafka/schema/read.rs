//! Decodes a message according to its schema, as Kafka's generated classes do. Every length
//! is checked against the remaining bytes, and every element of an array needs at least one
//! byte. So the memory is in proportion to the input. A compressed record can be much longer than
//! its bytes in the file, so the number of elements is limited too.

use alloc::vec::Vec;

use super::table::{Field, Kind, Schema, StructSchema};
use super::value::{Struct, Value};
use crate::ids::Uuid;
use crate::java::text as java_text;
use crate::records::kafka::message::{FieldError, MAX_STRING_BYTES, Reader};

/// The maximum number of elements in an array, and in all arrays of a message together.
const MAX_ELEMENTS: u32 = 1_000_000;
/// The maximum number of tagged fields in a struct.
const MAX_TAGGED_FIELDS: u32 = 10_000;

/// A scalar value, or the start of an array or struct whose contents are still unread.
pub(super) enum Item<'a> {
    Null,
    Bool(bool),
    Int(i64),
    Float(f64),
    Uuid(&'a [u8; 16]),
    String(&'a [u8]),
    Bytes(&'a [u8]),
    Array(Kind, usize),
    Struct(&'static StructSchema),
}

/// The parser of an encoded message. Decoding, validation and printing all share it, so they detect
/// the same errors.
pub(super) struct FieldReader<'a> {
    pub(super) reader: Reader<'a>,
    pub(super) version: i16,
    max_version: i16,
    /// The number of elements in all arrays so far.
    elements: u32,
}

#[expect(
    clippy::inline_always,
    reason = "an item is cheap only if it never is in memory"
)]
impl<'a> FieldReader<'a> {
    pub(super) const fn new(bytes: &'a [u8], schema: &Schema, version: i16) -> Self {
        Self {
            reader: Reader::new(bytes),
            version,
            max_version: schema.max_version,
            elements: 0,
        }
    }

    /// Returns the next field of a struct with its index. The caller then has to read its value.
    /// Skips tagged fields that the schema does not have. As in Kafka, a tag may be repeated, and
    /// the stated size of a known field is ignored.
    #[inline(always)]
    pub(super) fn field(
        &mut self,
        cursor: &mut FieldCursor,
    ) -> Result<Option<(usize, &'static Field)>, FieldError> {
        let version = self.version;
        for (index, field) in &mut cursor.untagged {
            if field.is_untagged_in(version) {
                return Ok(Some((index, field)));
            }
        }
        let count = match cursor.tagged {
            Some(count) => count,
            None => tagged_count(&mut self.reader)?,
        };
        for remaining in (0..count).rev() {
            cursor.tagged = Some(remaining);
            let tag = self.reader.unsigned_varint()?;
            let size = self.reader.unsigned_varint()?;
            let mut fields = cursor.all.iter().enumerate();
            match fields.find(|(_, field)| field.tag == Some(tag)) {
                found @ Some((_, field)) if field.tagged.contains(version) => return Ok(found),
                Some(_) => return Err(FieldError::TagNotInVersion { tag, version }),
                None => self.reader.raw(to_usize(size))?,
            };
        }
        Ok(None)
    }

    /// Reads the next [`Item`]: the value of `field`, or one array element if `element` is given.
    #[inline(always)]
    pub(super) fn item(
        &mut self,
        field: &Field,
        element: Option<Kind>,
    ) -> Result<Item<'a>, FieldError> {
        let reader = &mut self.reader;
        let version = self.version;
        let is_nullable = || element.is_none() && field.nullable.contains(version);
        Ok(match element.unwrap_or(field.kind) {
            Kind::Bool => Item::Bool(reader.i8()? != 0),
            Kind::Int8 => Item::Int(reader.i8()?.into()),
            Kind::Int16 => Item::Int(reader.i16()?.into()),
            Kind::Uint16 => Item::Int(reader.u16()?.into()),
            Kind::Int32 => Item::Int(reader.i32()?.into()),
            Kind::Int64 => Item::Int(reader.i64()?),
            Kind::Float64 => Item::Float(reader.f64()?),
            Kind::Uuid => Item::Uuid(reader.chunk_ref()?),
            Kind::Struct(StructSchema { name, .. }) if version > self.max_version => {
                return Err(FieldError::StructVersion { name, version });
            }
            Kind::Struct(schema) => Item::Struct(schema),
            kind @ (Kind::String | Kind::Bytes | Kind::Array(_)) => match (kind, length(reader)?) {
                (_, None) if is_nullable() => Item::Null,
                (_, None) => return Err(FieldError::Null(field.name)),
                (Kind::Array(element), Some(length)) => {
                    Item::Array(*element, self.check_array_length(length)?)
                }
                (Kind::String, Some(length)) if to_usize(length) > MAX_STRING_BYTES => {
                    let field = field.name;
                    return Err(FieldError::StringLength { field, length });
                }
                (Kind::String, Some(length)) => Item::String(reader.raw(to_usize(length))?),
                (_, Some(length)) => Item::Bytes(reader.raw(to_usize(length))?),
            },
        })
    }

    /// Checks the length of an array. Each element is at least one byte long.
    #[inline]
    fn check_array_length(&mut self, length: u32) -> Result<usize, FieldError> {
        let left = self.reader.rest().len();
        if to_usize(length) > left {
            return Err(FieldError::ArrayLength { length, left });
        }
        if length > MAX_ELEMENTS {
            return Err(FieldError::TooManyElements(length));
        }
        self.elements = self.elements.saturating_add(length);
        if self.elements > MAX_ELEMENTS {
            return Err(FieldError::TooManyInAll);
        }
        Ok(to_usize(length))
    }

    /// Steps over a struct. Returns `None` if it cannot be decoded.
    pub(super) fn skip(&mut self, schema: &'static StructSchema) -> Option<()> {
        let mut cursor = FieldCursor::new(schema);
        while let Some((_, field)) = self.field(&mut cursor).ok()? {
            if let Some(fixed_width) = field.kind.fixed_width() {
                self.reader.raw(fixed_width).ok()?;
                continue;
            }
            match self.item(field, None).ok()? {
                Item::Struct(schema) => self.skip(schema)?,
                Item::Array(element, length) if let Some(fixed_width) = element.fixed_width() => {
                    self.reader.raw(length.checked_mul(fixed_width)?).ok()?;
                }
                // Kafka has no arrays of arrays.
                Item::Array(element, length) => {
                    for _ in 0..length {
                        if let Item::Struct(schema) = self.item(field, Some(element)).ok()? {
                            self.skip(schema)?;
                        }
                    }
                }
                _ => {}
            }
        }
        Some(())
    }

    /// Reads all elements of an array, each of which has `N` bytes.
    #[inline]
    pub(super) fn elements<const N: usize>(&mut self, length: usize) -> Option<&'a [[u8; N]]> {
        Some(self.reader.raw(length.checked_mul(N)?).ok()?.as_chunks().0)
    }

    /// Decodes a struct. If a tag is repeated, the last field counts.
    pub(super) fn decode(&mut self, schema: &'static StructSchema) -> Result<Struct, FieldError> {
        let mut fields = Struct::new(schema);
        let mut cursor = FieldCursor::new(schema);
        while let Some((index, field)) = self.field(&mut cursor)? {
            if let Some((_, value)) = fields.fields_mut().nth(index) {
                *value = self.value(field, None)?;
            }
        }
        Ok(fields)
    }

    fn value(&mut self, field: &Field, element: Option<Kind>) -> Result<Value, FieldError> {
        Ok(match self.item(field, element)? {
            Item::Null => Value::Null,
            Item::Bool(value) => Value::Bool(value),
            Item::Int(value) => Value::Int(value),
            Item::Float(value) => Value::Float(value),
            Item::Uuid(bytes) => Value::Uuid(Uuid::from_bytes(*bytes)),
            Item::String(bytes) => Value::String(java_text::decode_utf8(bytes)),
            Item::Bytes(bytes) => Value::Bytes(bytes.to_vec()),
            Item::Struct(schema) => Value::Struct(self.decode(schema)?),
            Item::Array(element, length) => {
                let mut elements = Vec::with_capacity(length);
                for _ in 0..length {
                    elements.push(self.value(field, Some(element))?);
                }
                Value::Array(elements)
            }
        })
    }
}

/// The fields of a struct that are still to be read.
pub(super) struct FieldCursor {
    all: &'static [Field],
    untagged: core::iter::Enumerate<core::slice::Iter<'static, Field>>,
    /// The number of remaining tagged fields. `None` until their count has been read.
    tagged: Option<u32>,
}

impl FieldCursor {
    #[inline]
    pub(super) fn new(schema: &'static StructSchema) -> Self {
        let front = schema.fields.get(..schema.untagged_end);
        Self {
            all: schema.fields,
            untagged: front.unwrap_or(schema.fields).iter().enumerate(),
            tagged: None,
        }
    }

    /// Skips the first `count` fields, which the caller has already read.
    #[inline]
    pub(super) fn skip_first(mut self, count: usize) -> Self {
        if let Some(last) = count.checked_sub(1) {
            self.untagged.nth(last);
        }
        self
    }
}

/// Reads a length, which is stored as length + 1. Returns `None` for null,
/// which is stored as 0, and for a negative length.
#[inline]
fn length(reader: &mut Reader<'_>) -> Result<Option<u32>, FieldError> {
    let length = reader.unsigned_varint()?.wrapping_sub(1);
    Ok((length.cast_signed() >= 0).then_some(length))
}

#[inline]
fn tagged_count(reader: &mut Reader<'_>) -> Result<u32, FieldError> {
    let count = reader.unsigned_varint()?;
    let left = reader.rest().len();
    if count.cast_signed() < 0 {
        return Err(FieldError::NegativeTaggedFields(count.cast_signed()));
    }
    if to_usize(count) > left {
        return Err(FieldError::TaggedFields { count, left });
    }
    if count > MAX_TAGGED_FIELDS {
        return Err(FieldError::TooManyTaggedFields(count));
    }
    Ok(count)
}

/// Converts a length. If it exceeds the address space, the result is `usize::MAX`, which
/// exceeds the remaining bytes, too.
#[inline]
fn to_usize(length: u32) -> usize {
    usize::try_from(length).unwrap_or(usize::MAX)
}
