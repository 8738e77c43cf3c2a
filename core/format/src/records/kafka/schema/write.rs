//! Encodes a message according to its schema.

use alloc::vec::Vec;

use super::table::{Field, Kind};
use super::value::{Struct, Value};
use crate::records::kafka::error::EncodeError;
use crate::records::kafka::message::MAX_STRING_BYTES;
use crate::records::kafka::varint::write_unsigned;

/// Writes the untagged fields of a struct, followed by the tagged fields.
pub(super) fn write(out: &mut Vec<u8>, fields: &Struct, version: i16) -> Result<(), EncodeError> {
    // The tagged fields, in the order of their tags.
    let mut tagged: Vec<(u32, Vec<u8>)> = Vec::new();
    for (field, value) in fields.fields() {
        if !field.versions.contains(version) {
            if !field.is_default(value) {
                let field = field.name;
                return Err(EncodeError::FieldNotInVersion { field, version });
            }
        } else if !field.tagged.contains(version) {
            write_value(out, field, field.kind, value, version)?;
        } else if let Some(tag) = field.tag
            && !field.is_default(value)
        {
            let mut bytes = Vec::new();
            write_value(&mut bytes, field, field.kind, value, version)?;
            let at = tagged.partition_point(|(other, _)| *other < tag);
            tagged.insert(at, (tag, bytes));
        }
    }
    write_length(out, "taggedFields", tagged.len())?;
    for (tag, bytes) in tagged {
        write_unsigned(out, tag);
        write_length(out, "taggedFields", bytes.len())?;
        out.extend(bytes);
    }
    Ok(())
}

fn write_value(
    out: &mut Vec<u8>,
    field: &Field,
    kind: Kind,
    value: &Value,
    version: i16,
) -> Result<(), EncodeError> {
    match (kind, value) {
        (Kind::Bool, Value::Bool(value)) => out.push(u8::from(*value)),
        (Kind::Int8, Value::Int(value)) => out.extend(narrow::<i8>(field, *value)?.to_be_bytes()),
        (Kind::Int16, Value::Int(value)) => out.extend(narrow::<i16>(field, *value)?.to_be_bytes()),
        (Kind::Uint16, Value::Int(value)) => {
            out.extend(narrow::<u16>(field, *value)?.to_be_bytes());
        }
        (Kind::Int32, Value::Int(value)) => out.extend(narrow::<i32>(field, *value)?.to_be_bytes()),
        (Kind::Int64, Value::Int(value)) => out.extend(value.to_be_bytes()),
        (Kind::Float64, Value::Float(value)) => out.extend(value.to_be_bytes()),
        (Kind::Uuid, Value::Uuid(value)) => out.extend(value.as_bytes()),
        (Kind::String, Value::String(value)) if value.len() > MAX_STRING_BYTES => {
            return Err(EncodeError::FieldTooLong(field.name));
        }
        (Kind::String, Value::String(value)) => write_bytes(out, field, value.as_bytes())?,
        (Kind::Bytes, Value::Bytes(value)) => write_bytes(out, field, value)?,
        (Kind::Array(element), Value::Array(values)) => {
            write_length(out, field.name, values.len().saturating_add(1))?;
            for value in values {
                write_value(out, field, *element, value, version)?;
            }
        }
        (Kind::Struct(_), Value::Struct(fields)) => write(out, fields, version)?,
        (Kind::String | Kind::Bytes | Kind::Array(_), Value::Null)
            if field.nullable.contains(version) =>
        {
            out.push(0);
        }
        _ => return Err(EncodeError::ValueType(field.name)),
    }
    Ok(())
}

fn narrow<T: TryFrom<i64>>(field: &Field, value: i64) -> Result<T, EncodeError> {
    T::try_from(value).map_err(|_| EncodeError::ValueType(field.name))
}

/// Writes a compact string or byte array.
fn write_bytes(out: &mut Vec<u8>, field: &Field, bytes: &[u8]) -> Result<(), EncodeError> {
    write_length(out, field.name, bytes.len().saturating_add(1))?;
    out.extend_from_slice(bytes);
    Ok(())
}

/// Writes a length, which must fit Java's `int`.
fn write_length(out: &mut Vec<u8>, field: &'static str, length: usize) -> Result<(), EncodeError> {
    let length = i32::try_from(length).map_err(|_| EncodeError::FieldTooLong(field))?;
    write_unsigned(out, length.cast_unsigned());
    Ok(())
}
