//! Checksums and ids for the files of a kit.
//!
//! Kits are copied by hand, and one corrupt digit could make a stale replica the leader. Every JSON
//! file is therefore wrapped in an envelope with a version and a SHA-256 checksum, which are
//! verified before the content is parsed. This detects accidents, not tampering.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::filesystem::{Fault, ReadFile, in_blocks};
use krabka_format_formatter::json::encoded;
use serde::Serialize;
use serde::de::DeserializeOwned;
use sha2::{Digest as _, Sha256};

use super::error::KitError;
use crate::remedy::LogFile;

const VERSION: u32 = 1;

/// The number of hexadecimal digits in the id of a report or a plan.
const ID_DIGITS: usize = 16;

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

pub(super) fn to_envelope(value: &impl Serialize) -> String {
    let content = encoded(value);
    let sha256 = to_hex(Sha256::new_with_prefix(&content));
    format!("{{\"version\":{VERSION},\"sha256\":\"{sha256}\",\"content\":{content}}}\n")
}

pub(super) fn from_envelope<T: DeserializeOwned>(bytes: &[u8], path: &str) -> Result<T, KitError> {
    let damaged = || KitError::Damaged(path.into());
    let text = str::from_utf8(bytes).ok();
    let fields = text.and_then(|text| text.strip_prefix("{\"version\":")?.split_once(','));
    let (version, rest) = fields.ok_or_else(damaged)?;
    match version.parse().map_err(|_| damaged())? {
        VERSION => verified_content(rest)
            .and_then(|json| serde_json::from_str(json).ok())
            .ok_or_else(damaged),
        version => Err(KitError::Version {
            path: path.into(),
            version,
        }),
    }
}

fn verified_content(rest: &str) -> Option<&str> {
    let (expected, content) = rest
        .strip_prefix("\"sha256\":\"")?
        .split_once("\",\"content\":")?;
    let content = content.trim_end().strip_suffix('}')?;
    (to_hex(Sha256::new_with_prefix(content)) == expected).then_some(content)
}
