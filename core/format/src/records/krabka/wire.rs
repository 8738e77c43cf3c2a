//! The primitives of krabka's encoding: serde through wincode in its default
//! configuration.
//!
//! Integers have their fixed width. A sequence begins with its number of
//! elements, in 64 bits. An enumeration begins with the index of its variant,
//! in 32 bits. There is no alignment, and there are no tags or checksums.

use alloc::borrow::ToOwned;
use alloc::string::String;
use alloc::vec::Vec;

use super::error::DecodeError;
use super::error::EncodeError;
use crate::ids::Uuid;
use crate::records::USUAL_RECORD_BYTES;

/// The maximum size of a sequence in the reader's memory, in bytes (wincode's preallocation
/// limit).
const MAX_SEQUENCE_BYTES: usize = 4 * 1024 * 1024;

/// The sizes of a node id and of a UUID in the reader's memory, in bytes.
const NODE_ID_LENGTH: usize = 8;
const UUID_LENGTH: usize = 16;

/// The "no leader" value of earlier krabka-format releases. It is read, but no longer written.
const NO_NODE: u64 = u64::MAX;

/// A writer of the fields of a payload.
pub(crate) struct Writer {
    out: Vec<u8>,
}

impl Default for Writer {
    fn default() -> Self {
        let out = Vec::with_capacity(USUAL_RECORD_BYTES);
        Self { out }
    }
}

impl Writer {
    /// Returns the bytes that were written.
    pub(crate) fn into_bytes(self) -> Vec<u8> {
        self.out
    }

    /// Writes a number, or the index of a variant, from its little-endian bytes.
    pub(crate) fn number<const N: usize>(&mut self, bytes: [u8; N]) {
        self.out.extend_from_slice(&bytes);
    }

    /// Writes an optional value. `write` writes the value itself.
    pub(crate) fn option<T>(
        &mut self,
        value: Option<T>,
        write: impl FnOnce(&mut Self, T) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        self.out.push(value.is_some().into());
        value.map_or(Ok(()), |value| write(self, value))
    }

    /// Writes a sequence. `write` writes an element.
    pub(crate) fn sequence<T>(
        &mut self,
        mut elements: impl ExactSizeIterator<Item = T>,
        write: impl Fn(&mut Self, T) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        self.length(elements.len(), 1)?;
        elements.try_for_each(|element| write(self, element))
    }

    /// Writes a string.
    pub(crate) fn string(&mut self, value: &str) -> Result<(), EncodeError> {
        self.bytes(value.as_bytes())
    }

    /// Writes a sequence of bytes.
    pub(crate) fn bytes(&mut self, value: &[u8]) -> Result<(), EncodeError> {
        self.length(value.len(), 1)?;
        self.out.extend_from_slice(value);
        Ok(())
    }

    /// Writes an id, which is a sequence of 16 bytes.
    pub(crate) fn uuid(&mut self, value: Uuid) {
        self.out.extend_from_slice(&16_u64.to_le_bytes());
        self.out.extend_from_slice(value.as_bytes());
    }

    /// Writes a sequence of ids.
    pub(crate) fn uuids(&mut self, values: &[Uuid]) -> Result<(), EncodeError> {
        self.length(values.len(), UUID_LENGTH)?;
        for value in values {
            self.uuid(*value);
        }
        Ok(())
    }

    /// Writes a node id.
    pub(crate) fn node_id(&mut self, id: i32) -> Result<(), EncodeError> {
        let id = u64::try_from(id).map_err(|_| EncodeError::NegativeNodeId(id))?;
        self.out.extend_from_slice(&id.to_le_bytes());
        Ok(())
    }

    /// Writes a sequence of node ids.
    pub(crate) fn node_ids(&mut self, ids: &[i32]) -> Result<(), EncodeError> {
        self.length(ids.len(), NODE_ID_LENGTH)?;
        ids.iter().try_for_each(|id| self.node_id(*id))
    }

    fn length(&mut self, elements: usize, element_length: usize) -> Result<(), EncodeError> {
        let size = elements.saturating_mul(element_length);
        let elements = u64::try_from(elements)
            .ok()
            .filter(|_| size <= MAX_SEQUENCE_BYTES)
            .ok_or(EncodeError::SequenceTooLong(size))?;
        self.out.extend_from_slice(&elements.to_le_bytes());
        Ok(())
    }
}

/// A reader of the fields of a payload.
pub(crate) struct Reader<'a> {
    rest: &'a [u8],
}

impl<'a> Reader<'a> {
    /// Creates a reader at the beginning of `bytes`.
    pub(crate) const fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    /// Checks that all bytes were read.
    pub(crate) const fn end(&self) -> Result<(), DecodeError> {
        match self.rest.len() {
            0 => Ok(()),
            left => Err(DecodeError::Garbage(left)),
        }
    }

    /// Reads a 16-bit integer.
    pub(crate) fn i16(&mut self) -> Result<i16, DecodeError> {
        self.chunk().map(i16::from_le_bytes)
    }

    /// Reads a 32-bit integer.
    pub(crate) fn i32(&mut self) -> Result<i32, DecodeError> {
        self.chunk().map(i32::from_le_bytes)
    }

    /// Reads a 64-bit integer.
    pub(crate) fn i64(&mut self) -> Result<i64, DecodeError> {
        self.chunk().map(i64::from_le_bytes)
    }

    /// Reads a 64-bit floating-point number.
    pub(crate) fn f64(&mut self) -> Result<f64, DecodeError> {
        self.chunk().map(f64::from_le_bytes)
    }

    /// Reads an unsigned 32-bit integer.
    pub(crate) fn u32(&mut self) -> Result<u32, DecodeError> {
        self.chunk().map(u32::from_le_bytes)
    }

    /// Reads a variant index of `enumeration`, and converts it with `from_index`.
    pub(crate) fn variant<T>(
        &mut self,
        enumeration: &'static str,
        from_index: impl FnOnce(u32) -> Option<T>,
    ) -> Result<T, DecodeError> {
        let index = self.u32()?;
        from_index(index).ok_or(DecodeError::UnknownVariant { enumeration, index })
    }

    /// Reads an optional value. `read` reads the value itself.
    pub(crate) fn option<T>(
        &mut self,
        read: impl FnOnce(&mut Self) -> Result<T, DecodeError>,
    ) -> Result<Option<T>, DecodeError> {
        match self.chunk()? {
            [0] => Ok(None),
            [1] => read(self).map(Some),
            [tag] => Err(DecodeError::InvalidTag(tag)),
        }
    }

    /// Reads a sequence. `read` reads an element, which has at least one byte.
    pub(crate) fn sequence<T>(
        &mut self,
        read: impl Fn(&mut Self) -> Result<T, DecodeError>,
    ) -> Result<Vec<T>, DecodeError> {
        let elements = self.length(1)?;
        (0..elements).map(|_| read(self)).collect()
    }

    /// Reads a string.
    pub(crate) fn string(&mut self) -> Result<String, DecodeError> {
        let bytes = self.byte_sequence()?;
        Ok(core::str::from_utf8(bytes)?.to_owned())
    }

    /// Reads a sequence of bytes.
    pub(crate) fn bytes(&mut self) -> Result<Vec<u8>, DecodeError> {
        self.byte_sequence().map(<[u8]>::to_vec)
    }

    /// Reads an id.
    pub(crate) fn uuid(&mut self) -> Result<Uuid, DecodeError> {
        let bytes = self.byte_sequence()?;
        <[u8; 16]>::try_from(bytes)
            .map(Uuid::from_bytes)
            .map_err(|_| DecodeError::UuidLength(bytes.len()))
    }

    /// Reads a sequence of ids.
    pub(crate) fn uuids(&mut self) -> Result<Vec<Uuid>, DecodeError> {
        let elements = self.length(UUID_LENGTH)?;
        (0..elements).map(|_| self.uuid()).collect()
    }

    /// Reads a node id. Returns `None` for [`NO_NODE`].
    pub(crate) fn node_id(&mut self) -> Result<Option<i32>, DecodeError> {
        match self.chunk().map(u64::from_le_bytes)? {
            NO_NODE => Ok(None),
            id => i32::try_from(id)
                .map(Some)
                .map_err(|_| DecodeError::NodeId(id)),
        }
    }

    /// Reads a sequence of node ids.
    pub(crate) fn node_ids(&mut self) -> Result<Vec<i32>, DecodeError> {
        let elements = self.length(NODE_ID_LENGTH)?;
        (0..elements)
            .map(|_| self.node_id()?.ok_or(DecodeError::NodeId(NO_NODE)))
            .collect()
    }

    fn byte_sequence(&mut self) -> Result<&'a [u8], DecodeError> {
        let length = self.length(1)?;
        let (bytes, rest) = self
            .rest
            .split_at_checked(length)
            .ok_or(DecodeError::Underflow(length))?;
        self.rest = rest;
        Ok(bytes)
    }

    fn length(&mut self, element_length: usize) -> Result<usize, DecodeError> {
        let elements = self.chunk().map(u64::from_le_bytes)?;
        // A length that exceeds the address space exceeds the limit, too.
        let length = usize::try_from(elements).unwrap_or(usize::MAX);
        let size = length.saturating_mul(element_length);
        if size > MAX_SEQUENCE_BYTES {
            return Err(DecodeError::SequenceTooLong(size));
        }
        Ok(length)
    }

    fn chunk<const N: usize>(&mut self) -> Result<[u8; N], DecodeError> {
        let (bytes, rest) = self
            .rest
            .split_first_chunk()
            .ok_or(DecodeError::Underflow(N))?;
        self.rest = rest;
        Ok(*bytes)
    }
}
