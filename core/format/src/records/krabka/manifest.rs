//! `bootstrap.json`: the records of `bootstrap.records.bin`, for operators to
//! inspect.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Serialize};

use super::error::EncodeError;
use super::record;
use crate::records::metadata_record::MetadataRecord;

/// The version of the file.
const VERSION: u32 = 1;

/// The file's fields, in their order.
#[derive(Serialize)]
struct Manifest<'a> {
    version: u32,
    cluster_id: &'a str,
    record_count: usize,
    records_b64: Vec<String>,
}

/// Encodes the file: pretty-printed, without a newline at its end. Each string of `records_b64` is
/// the payload of a record in base64. The length that precedes the payload in
/// `bootstrap.records.bin` is left out.
///
/// # Errors
///
/// See [`EncodeError`].
pub fn manifest(cluster_id: &str, records: &[MetadataRecord]) -> Result<Vec<u8>, EncodeError> {
    let payloads = records
        .iter()
        .map(|record| Ok(STANDARD.encode(record::encode(record)?)));
    let manifest = Manifest {
        version: VERSION,
        cluster_id,
        record_count: records.len(),
        records_b64: payloads.collect::<Result<_, EncodeError>>()?,
    };
    serde_json::to_vec_pretty(&manifest).map_err(|error| EncodeError::Manifest(error.to_string()))
}

/// A parsed file. Its records are still encoded: [`record::decode`] decodes a
/// payload.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct ManifestFile {
    version: u32,
    /// The cluster id, as it is in the file.
    pub cluster_id: String,
    record_count: usize,
    records_b64: Vec<String>,
}

/// The reason why bytes are not a `bootstrap.json`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ManifestError {
    /// The file is not JSON, lacks a field, or has a value of the wrong type.
    #[error("{0}")]
    Json(String),
    /// The version is not known.
    #[error("unrecognized version {0} of bootstrap.json")]
    UnknownVersion(u32),
    /// The file does not have the number of records that `record_count` states.
    #[error("record_count is {stated}, but the number of records is {found}")]
    Count {
        /// The number in `record_count`.
        stated: usize,
        /// The number of records.
        found: usize,
    },
}

impl ManifestFile {
    /// Reads a file.
    ///
    /// # Errors
    ///
    /// See [`ManifestError`].
    pub fn parse(bytes: &[u8]) -> Result<Self, ManifestError> {
        let file: Self = serde_json::from_slice(bytes)
            .map_err(|error| ManifestError::Json(without_value(&error.to_string())))?;
        if file.version != VERSION {
            return Err(ManifestError::UnknownVersion(file.version));
        }
        let stated = file.record_count;
        let found = file.records_b64.len();
        if stated != found {
            return Err(ManifestError::Count { stated, found });
        }
        Ok(file)
    }

    /// Returns the payload of each record. If the text of a record is not base64, its
    /// payload is `None`.
    pub fn payloads(&self) -> impl Iterator<Item = Option<Vec<u8>>> {
        self.records_b64
            .iter()
            .map(|text| STANDARD.decode(text).ok())
    }
}

/// Removes the quoted value from a serde error, because it may contain SCRAM keys.
fn without_value(text: &str) -> String {
    let expected = text.rfind(", expected ").and_then(|at| text.get(at..));
    match expected.filter(|_| text.starts_with("invalid ")) {
        Some(expected) => format!("invalid value{expected}"),
        None => text.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::records::krabka::testing::{for_each_golden_stream, read};

    #[test]
    fn reads_every_golden_manifest() {
        for_each_golden_stream(|name, records| {
            let file = ManifestFile::parse(&read(&(name.to_string() + ".json"))).unwrap();
            assert_eq!(file.cluster_id, "AQIDBAUGBwgJCgsMDQ4PEA");
            let decoded: Vec<MetadataRecord> = file
                .payloads()
                .map(|payload| record::decode(&payload.unwrap()).unwrap())
                .collect();
            assert_eq!(decoded, records, "{name}");
        });
    }

    #[test]
    fn refuses_malformed_manifests() {
        for (text, expected) in [
            ("", "EOF while parsing a value at line 1 column 0"),
            ("{}", "missing field `version` at line 1 column 2"),
            (
                r#"{"version":2,"cluster_id":"","record_count":0,"records_b64":[]}"#,
                "unrecognized version 2 of bootstrap.json",
            ),
            (
                r#"{"version":1,"cluster_id":"","record_count":2,"records_b64":[""]}"#,
                "record_count is 2, but the number of records is 1",
            ),
            // The message does not repeat the value, which may contain SCRAM keys.
            (
                r#"{"version":1,"records_b64":"c2VjcmV0"}"#,
                "invalid value, expected a sequence at line 1 column 37",
            ),
        ] {
            let error = ManifestFile::parse(text.as_bytes()).unwrap_err();
            assert_eq!(error.to_string(), expected, "{text}");
        }
    }

    #[test]
    fn writes_every_manifest_like_krabka() {
        for_each_golden_stream(|name, records| {
            let written = manifest("AQIDBAUGBwgJCgsMDQ4PEA", records).unwrap();
            assert_eq!(written, read(&(name.to_string() + ".json")), "{name}");
        });
    }
}
