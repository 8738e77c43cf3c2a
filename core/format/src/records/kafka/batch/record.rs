//! The records of a batch. The record, its key and its value each begin with their length,
//! which is a zigzag varint.

use alloc::format;
use alloc::vec::Vec;

use crate::records::kafka::error::EncodeError;
use crate::records::kafka::varint;

/// The typical size of a keyless record without its value, rounded up. Only a capacity hint.
const USUAL_OVERHEAD_BYTES: usize = 16;

/// A record of a batch. It has no headers, and its timestamp is that of the batch. Its
/// `Debug` form shows only the lengths of key and value, because they may
/// contain a credential.
#[derive(Clone, PartialEq, Eq, Default, derive_more::Debug)]
pub struct Record {
    /// The offset, minus the batch's base offset.
    pub offset_delta: i32,
    /// The key.
    #[debug("{}", key.as_ref().map_or("None".into(), |v| format!("Some(<{} bytes>)", v.len())))]
    pub key: Option<Vec<u8>>,
    /// The value.
    #[debug("{}", value.as_ref().map_or("None".into(), |v| format!("Some(<{} bytes>)", v.len())))]
    pub value: Option<Vec<u8>>,
}

impl Record {
    /// Appends the record, with its length in front.
    ///
    /// # Errors
    ///
    /// [`EncodeError::FieldTooLong`] if a length exceeds Java's `int`.
    pub(crate) fn encode_to(&self, out: &mut Vec<u8>) -> Result<(), EncodeError> {
        let value_bytes = self.value.as_ref().map_or(0, Vec::len);
        let mut body = Vec::with_capacity(value_bytes.saturating_add(USUAL_OVERHEAD_BYTES));
        // The attributes and the timestamp delta are 0.
        body.extend_from_slice(&[0, 0]);
        varint::write_signed(&mut body, self.offset_delta);
        write_part(&mut body, "key", self.key.as_deref())?;
        write_part(&mut body, "value", self.value.as_deref())?;
        varint::write_signed(&mut body, 0); // headers
        write_part(out, "record", Some(&body))
    }
}

/// Writes a part of a record: its length as a zigzag varint, then its bytes. The length of
/// `None` is −1.
pub fn write_part(
    out: &mut Vec<u8>,
    field: &'static str,
    part: Option<&[u8]>,
) -> Result<(), EncodeError> {
    let Some(part) = part else {
        varint::write_signed(out, -1);
        return Ok(());
    };
    varint::write_signed(out, int(field, part.len())?);
    out.extend_from_slice(part);
    Ok(())
}

/// Converts a length to Java's `int`.
pub fn int(field: &'static str, length: usize) -> Result<i32, EncodeError> {
    i32::try_from(length).map_err(|_| EncodeError::FieldTooLong(field))
}
