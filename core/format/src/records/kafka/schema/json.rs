//! The JSON form of a message, as Kafka's generated `JsonConverter`s and Jackson print it.
//! The output is compact. It has the fields that exist in the message's version, in the
//! order of the schema. Tagged fields with their default value are left out.

use alloc::string::String;
use core::fmt::Write as _;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use super::value::{Struct, Value};
use crate::append;
use crate::ids::Uuid;
use crate::java::double as java_double;
use crate::shown::needs_terminal_escape;

/// Appends the fields of a struct as a JSON object.
pub(super) fn write_object(out: &mut String, fields: &Struct, version: i16) {
    let mut separator = '{';
    for (field, value) in fields.fields() {
        let left_out = field.tagged.contains(version) && field.is_default(value);
        if left_out || !field.versions.contains(version) {
            continue;
        }
        out.push(separator);
        separator = ',';
        // A name in a schema needs no escapes.
        out.push('"');
        append::short(out, field.name);
        out.push_str("\":");
        write_value(out, value, version);
    }
    if separator == '{' {
        out.push('{');
    }
    out.push('}');
}

pub(super) fn write_value(out: &mut String, value: &Value, version: i16) {
    match value {
        Value::Null => out.push_str("null"),
        Value::Bool(value) => append::flag(out, "", *value),
        Value::Int(value) => append::number(out, *value),
        Value::Float(value) => write_float(out, *value),
        Value::Uuid(value) => write_uuid(out, *value),
        Value::String(value) => write_string(out, value),
        Value::Bytes(value) => write_bytes(out, value),
        Value::Array(values) => {
            out.push('[');
            for (at, value) in values.iter().enumerate() {
                if at > 0 {
                    out.push(',');
                }
                write_value(out, value, version);
            }
            out.push(']');
        }
        Value::Struct(fields) => write_object(out, fields, version),
    }
}

/// Appends a number. Jackson puts infinite values and NaN in quotes.
pub(super) fn write_float(out: &mut String, value: f64) {
    let quote = if value.is_finite() { "" } else { "\"" };
    out.push_str(quote);
    java_double::write(out, value);
    out.push_str(quote);
}

#[inline]
pub(super) fn write_uuid(out: &mut String, value: Uuid) {
    out.push('"');
    value.append_to(out);
    out.push('"');
}

pub(super) fn write_bytes(out: &mut String, value: &[u8]) {
    out.push('"');
    STANDARD.encode_string(value, out);
    out.push('"');
}

/// Appends a string, and escapes `"`, `\` and the characters that can do harm on a terminal.
/// Jackson escapes only the control characters below U+0020. A JSON parser returns the same string
/// in both cases.
pub fn write_string(out: &mut String, text: &str) {
    out.push('"');
    let mut rest = text;
    while let Some(plain) = rest.bytes().position(may_need_escape) {
        let (before, from) = rest.split_at_checked(plain).unwrap_or((rest, ""));
        append::short(out, before);
        let mut characters = from.chars();
        if let Some(character) = characters.next() {
            write_character(out, character);
        }
        rest = characters.as_str();
    }
    append::short(out, rest);
    out.push('"');
}

/// Returns whether a character that begins with this byte may need an escape.
const fn may_need_escape(byte: u8) -> bool {
    matches!(byte, ..b' ' | b'"' | b'\\' | 0x7f..)
}

fn write_character(out: &mut String, character: char) {
    match character {
        '"' => out.push_str("\\\""),
        '\\' => out.push_str("\\\\"),
        '\n' => out.push_str("\\n"),
        '\r' => out.push_str("\\r"),
        '\t' => out.push_str("\\t"),
        '\u{8}' => out.push_str("\\b"),
        '\u{c}' => out.push_str("\\f"),
        _ if needs_terminal_escape(character) => {
            write!(out, "\\u{:04X}", u32::from(character)).unwrap_or_default();
        }
        _ => out.push(character),
    }
}
