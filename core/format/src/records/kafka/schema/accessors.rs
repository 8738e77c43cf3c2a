//! Typed access to a message's fields by name, for converting messages to and from `MetadataRecord`
//! and `ControlRecord`.
//!
//! A misspelled field name reads as null, and setting it does nothing. The tests catch such a name,
//! because they compare the encoded bytes.

use alloc::vec::Vec;
use core::mem;

use super::value::{Struct, Value};
use crate::records::kafka::error::EncodeError;
use crate::records::kafka::message::FieldError;

impl Struct {
    /// Sets the value of a field.
    pub fn set(&mut self, name: &str, value: impl Into<Value>) {
        self.replace(name, value.into());
    }

    fn replace(&mut self, name: &str, new: Value) -> Value {
        let found = self.fields_mut().find(|(field, _)| field.name == name);
        found.map_or(Value::Null, |(_, value)| mem::replace(value, new))
    }

    /// Removes and returns a value. Null is an error.
    pub fn take<T: TryFrom<Value>>(&mut self, field: &'static str) -> Result<T, FieldError> {
        convert(field, self.replace(field, Value::Null))
    }

    /// Removes and returns an integer, which must fit `T`.
    pub fn int<T: TryFrom<i64>>(&mut self, field: &'static str) -> Result<T, FieldError> {
        convert(field, self.take::<i64>(field)?)
    }

    /// Removes and returns a 32-bit integer that is not negative.
    pub(crate) fn count(&mut self, field: &'static str) -> Result<u32, FieldError> {
        let value = self.int(field)?;
        u32::try_from(value).map_err(|_| FieldError::Negative { field, value })
    }

    /// Removes an 8-bit code, and converts it with `from_code`.
    pub fn code<T>(
        &mut self,
        field: &'static str,
        from_code: impl FnOnce(i8) -> Option<T>,
    ) -> Result<T, FieldError> {
        let code = self.int(field)?;
        from_code(code).ok_or(FieldError::UnknownCode { field, code })
    }

    /// Removes and returns a node id.
    pub(crate) fn node_id(&mut self, field: &'static str) -> Result<i32, FieldError> {
        self.count(field).map(u32::cast_signed)
    }

    /// Removes and returns an array of node ids.
    pub(crate) fn node_ids(&mut self, field: &'static str) -> Result<Vec<i32>, FieldError> {
        self.each(field, |id: i64| match convert(field, id)? {
            id @ 0.. => Ok(id),
            value => Err(FieldError::Negative { field, value }),
        })
    }

    /// Removes an array, and returns the result of `read` for each element.
    pub fn each<E: TryFrom<Value>, T>(
        &mut self,
        field: &'static str,
        read: impl Fn(E) -> Result<T, FieldError>,
    ) -> Result<Vec<T>, FieldError> {
        let values = self.take::<Vec<Value>>(field)?.into_iter();
        values.map(|value| read(convert(field, value)?)).collect()
    }
}

fn convert<V, T: TryFrom<V>>(field: &'static str, value: V) -> Result<T, FieldError> {
    T::try_from(value).or(Err(FieldError::Null(field)))
}

/// Converts a node id to a value.
pub(crate) fn node_id(field: &'static str, id: i32) -> Result<Value, EncodeError> {
    if id < 0 {
        return Err(EncodeError::NegativeNodeId { field, id });
    }
    Ok(id.into())
}

/// Converts node ids to a value.
pub(crate) fn node_ids(field: &'static str, ids: &[i32]) -> Result<Value, EncodeError> {
    let ids: Result<_, _> = ids.iter().map(|id| node_id(field, *id)).collect();
    ids.map(Value::Array)
}

impl<T: Into<Self>> FromIterator<T> for Value {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Self {
        Self::Array(values.into_iter().map(Into::into).collect())
    }
}
