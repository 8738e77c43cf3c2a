//! Checksums and ids for the files of a kit.
//!
//! Kits are copied by hand, and one corrupt digit could make a stale replica the leader. Every JSON
//! file is therefore wrapped in an envelope with a version and a SHA-256 checksum, which are
//! verified before the content is parsed. This detects accidents, not tampering.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::filesystem::{Fault, ReadFile};
use krabka_format_formatter::internal::filesystem::{fill, in_blocks};
use krabka_format_formatter::internal::json::encoded;
use serde::Serialize;
use serde::de::DeserializeOwned;
use sha2::{Digest as _, Sha256};

use super::error::KitError;
use crate::remedy::LogFile;

/// The version of a file. A release ignores unknown fields, but refuses an unknown version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Version {
    Base,
    /// The file says which log directory has a replica, or that deleted records may return.
    ReplicaDetails,
}

impl Version {
    const ALL: [Self; 2] = [Self::Base, Self::ReplicaDetails];

    const fn number(self) -> u32 {
        match self {
            Self::Base => 1,
            Self::ReplicaDetails => 2,
        }
    }
}

/// The number of hexadecimal digits in the id of a report or a plan.
const ID_DIGITS: usize = 16;

/// The length of `{"version":1,"sha256":"…","content":`.
const HEADER_BYTES: usize = 99;

/// Covers the closing brace and any line ending.
const TAIL_BYTES: usize = 16;

pub(super) fn is_content_id(text: &str) -> bool {
    text.len() == ID_DIGITS && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

pub(super) fn to_hex(digest: Sha256) -> String {
    let digits = digest
        .finalize()
        .into_iter()
        .flat_map(|byte| [byte >> 4, byte & 0xf]);
    digits
        .filter_map(|digit| char::from_digit(digit.into(), 16))
        .collect()
}

/// Returns the id of a value: the first digits of the digest of its JSON.
pub(super) fn content_id(value: &impl Serialize) -> String {
    let mut id = to_hex(Sha256::new_with_prefix(encoded(value)));
    id.truncate(ID_DIGITS);
    id
}

/// Returns the size and checksum of a file's first `max_bytes` bytes.
pub(super) fn checksum_file(
    name: &str,
    file: &mut dyn ReadFile,
    max_bytes: u64,
) -> Result<LogFile, Fault> {
    let size = file.size().min(max_bytes);
    let mut digest = Sha256::new();
    in_blocks(file, size, &mut |block| {
        digest.update(block);
        Ok(())
    })?;
    Ok(LogFile {
        name: name.into(),
        size,
        sha256: to_hex(digest),
    })
}

pub(super) fn to_envelope(value: &impl Serialize, version: Version) -> String {
    let version = version.number();
    let content = encoded(value);
    let sha256 = to_hex(Sha256::new_with_prefix(&content));
    format!("{{\"version\":{version},\"sha256\":\"{sha256}\",\"content\":{content}}}\n")
}

pub(super) fn from_envelope<T: DeserializeOwned>(bytes: &[u8], path: &str) -> Result<T, KitError> {
    let expected = stated_checksum(bytes, path)?;
    bytes
        .get(HEADER_BYTES..)
        .and_then(without_closing_brace)
        .filter(|content| to_hex(Sha256::new_with_prefix(content)) == expected)
        .and_then(|content| serde_json::from_slice(content).ok())
        .ok_or_else(|| KitError::Damaged(path.into()))
}

/// Verifies the version and checksum of a large file in constant memory.
pub(super) fn verify_envelope(file: &mut dyn ReadFile, path: &str) -> Result<(), KitError> {
    let at_path = |fault: Fault| fault.at(path);
    let frame_bytes = u64::try_from(HEADER_BYTES + TAIL_BYTES).unwrap_or(u64::MAX);
    let middle_bytes = file.size().saturating_sub(frame_bytes);
    let mut header = [0; HEADER_BYTES];
    fill(file, &mut header).map_err(at_path)?;
    let expected = stated_checksum(&header, path)?;
    let mut digest = Sha256::new();
    in_blocks(file, middle_bytes, &mut |block| {
        digest.update(block);
        Ok(())
    })
    .map_err(at_path)?;
    let mut tail = [0; TAIL_BYTES];
    fill(file, &mut tail).map_err(at_path)?;
    if without_closing_brace(&tail)
        .is_some_and(|rest| to_hex(digest.chain_update(rest)) == expected)
    {
        return Ok(());
    }
    Err(KitError::Damaged(path.into()))
}

/// Checks the version in an envelope's header, and returns the checksum.
fn stated_checksum<'a>(bytes: &'a [u8], path: &str) -> Result<&'a str, KitError> {
    let damaged = || KitError::Damaged(path.into());
    let header = str::from_utf8(bytes.get(..HEADER_BYTES).unwrap_or(bytes)).ok();
    let fields = header.and_then(|text| text.strip_prefix("{\"version\":")?.split_once(','));
    let (version, rest) = fields.ok_or_else(damaged)?;
    match version.parse().map_err(|_| damaged())? {
        version if Version::ALL.map(Version::number).contains(&version) => rest
            .strip_circumfix("\"sha256\":\"", "\",\"content\":")
            .ok_or_else(damaged),
        version => Err(KitError::Version {
            path: path.into(),
            version,
        }),
    }
}

fn without_closing_brace(bytes: &[u8]) -> Option<&[u8]> {
    bytes.trim_ascii_end().strip_suffix(b"}")
}
