//! The dynamically typed field values of a decoded message.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use derive_more::{From, TryInto};

use super::table::{DefaultValue, Field, Kind, StructSchema};
use crate::ids::Uuid;

/// The value of a field. The `Debug` form of bytes shows only their number,
/// because they may be key material.
#[derive(Clone, PartialEq, From, TryInto, derive_more::Debug)]
#[try_into(owned, ref)]
pub enum Value {
    /// Null. Only some fields may be null.
    #[try_into(ignore)]
    Null,
    /// Kafka's `bool`.
    Bool(bool),
    /// Kafka's `int8` to `int64`, and `uint16`.
    #[from(i8, i16, u16, i32, i64)]
    Int(i64),
    /// Kafka's `float64`.
    Float(f64),
    /// Kafka's `uuid`.
    #[from]
    Uuid(Uuid),
    /// Kafka's `string`.
    #[from(&str)]
    String(String),
    /// Kafka's `bytes`.
    #[from(&[u8])]
    #[debug("<{} bytes>", _0.len())]
    Bytes(Vec<u8>),
    /// An array.
    Array(Vec<Value>),
    /// A struct.
    #[from]
    Struct(Struct),
}

/// The fields of a message, or of a struct inside a message. Every field of the schema has
/// a value. If the version does not have the field, or if the field was left out, the value
/// is the default.
#[derive(Clone)]
pub struct Struct {
    schema: &'static StructSchema,
    values: Vec<Value>,
}

impl Struct {
    /// Creates a struct whose fields have their default values.
    pub(crate) fn new(schema: &'static StructSchema) -> Self {
        let values = schema.fields.iter().map(Field::default_value).collect();
        Self { schema, values }
    }

    /// Returns the value of a field, by its name in JSON, e.g. `topicId`.
    pub fn field(&self, name: &str) -> Option<&Value> {
        self.fields()
            .find_map(|(field, value)| (field.name == name).then_some(value))
    }

    /// Returns the fields, in the order of the schema.
    pub(super) fn fields(&self) -> impl Iterator<Item = (&'static Field, &Value)> {
        self.schema.fields.iter().zip(&self.values)
    }

    /// Returns the fields mutably, in the order of the schema.
    pub(super) fn fields_mut(&mut self) -> impl Iterator<Item = (&'static Field, &mut Value)> {
        self.schema.fields.iter().zip(&mut self.values)
    }
}

/// Two structs are equal if they have the same schema and equal values.
impl PartialEq for Struct {
    fn eq(&self, other: &Self) -> bool {
        core::ptr::eq(self.schema, other.schema) && self.values == other.values
    }
}

impl fmt::Debug for Struct {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut shown = f.debug_struct(self.schema.name);
        for (field, value) in self.schema.fields.iter().zip(&self.values) {
            shown.field(field.name, value);
        }
        shown.finish()
    }
}

impl Field {
    /// Returns the value that the field has if it is left out.
    pub(super) fn default_value(&self) -> Value {
        match self.default {
            DefaultValue::Empty => self.kind.empty(),
            DefaultValue::Null => Value::Null,
            DefaultValue::True => Value::Bool(true),
            DefaultValue::Int(value) => Value::Int(value),
        }
    }

    /// Returns whether `value` is the default of the field.
    pub(super) fn is_default(&self, value: &Value) -> bool {
        match (self.default, value) {
            (DefaultValue::Empty, Value::Array(elements)) => elements.is_empty(),
            _ => *value == self.default_value(),
        }
    }
}

impl Kind {
    fn empty(self) -> Value {
        match self {
            Self::Bool => Value::Bool(false),
            Self::Int8 | Self::Int16 | Self::Uint16 | Self::Int32 | Self::Int64 => Value::Int(0),
            Self::Float64 => Value::Float(0.0),
            Self::Uuid => Value::Uuid(Uuid::ZERO),
            Self::String => Value::String(String::new()),
            Self::Bytes => Value::Bytes(Vec::new()),
            Self::Array(_) => Value::Array(Vec::new()),
            Self::Struct(schema) => Value::Struct(Struct::new(schema)),
        }
    }
}
