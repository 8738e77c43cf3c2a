//! The checksums of a kit. One changed digit could let a stale replica lead.

use alloc::format;
use alloc::string::String;

use serde::Serialize;
use serde::de::DeserializeOwned;
use sha2::{Digest as _, Sha256};

use super::error::KitError;
use crate::filesystem::{Fault, ReadFile, in_blocks};
use crate::json::encoded;
use crate::remedy::LogFile;

const VERSION: u32 = 1;

/// The number of hexadecimal digits in the id of a report or a plan.
const ID_DIGITS: usize = 16;

pub(super) fn hexadecimal(digest: Sha256) -> String {
    let digits = digest
        .finalize()
        .into_iter()
        .flat_map(|byte| [byte >> 4, byte & 0xf]);
    digits
        .filter_map(|digit| char::from_digit(digit.into(), 16))
        .collect()
}

pub(super) fn id_of(value: &impl Serialize) -> String {
    let mut id = hexadecimal(Sha256::new_with_prefix(encoded(value)));
    id.truncate(ID_DIGITS);
    id
}

/// Digests the first bytes of a file.
pub(super) fn describe(name: &str, file: &mut dyn ReadFile, most: u64) -> Result<LogFile, Fault> {
    let (size, mut digest) = (file.size().min(most), Sha256::new());
    in_blocks(file, size, &mut |block| {
        digest.update(block);
        Ok(())
    })?;
    Ok(LogFile {
        name: name.into(),
        size,
        sha256: hexadecimal(digest),
    })
}

pub(super) fn seal(value: &impl Serialize) -> String {
    let content = encoded(value);
    let sha256 = hexadecimal(Sha256::new_with_prefix(&content));
    format!("{{\"version\":{VERSION},\"sha256\":\"{sha256}\",\"content\":{content}}}\n")
}

pub(super) fn unseal<T: DeserializeOwned>(bytes: &[u8], path: &str) -> Result<T, KitError> {
    let damaged = || KitError::Damaged(path.into());
    let text = str::from_utf8(bytes).ok();
    let parts = text.and_then(|text| text.strip_prefix("{\"version\":")?.split_once(','));
    let (version, rest) = parts.ok_or_else(damaged)?;
    match version.parse().map_err(|_| damaged())? {
        VERSION => content(rest)
            .and_then(|json| serde_json::from_str(json).ok())
            .ok_or_else(damaged),
        version => Err(KitError::Version {
            path: path.into(),
            version,
        }),
    }
}

fn content(rest: &str) -> Option<&str> {
    let (stated, content) = rest
        .strip_prefix("\"sha256\":\"")?
        .split_once("\",\"content\":")?;
    let content = content.trim_end().strip_suffix('}')?;
    (hexadecimal(Sha256::new_with_prefix(content)) == stated).then_some(content)
}
