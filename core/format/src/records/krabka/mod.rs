//! krabka's encoding, as krabka 1.x reads it: little-endian.
//!
//! The payload of one record ([`record`]) is the index of its variant, followed by its
//! fields in order, as serde and wincode write them. Two files of the metadata log
//! directory contain the payloads. A controller loads `bootstrap.records.bin`
//! ([`records_file()`]); `bootstrap.json` ([`manifest()`]) is for operators.

mod error;
mod manifest;
pub mod record;
mod records_file;
#[cfg(test)]
mod testing;
mod wire;

pub use error::{DecodeError, EncodeError};
pub use manifest::{ManifestError, ManifestFile, manifest};
pub use records_file::read_payloads;
pub use records_file::{FileError, read_records_file, records_file};
