//! The id with which `repair` recognises a finding that `doctor` has printed.
//!
//! The command may be pasted hours later, in another directory or on another machine, where the
//! same paths lead to other files. The id then no longer matches.

use alloc::string::String;
use core::fmt;
use core::str::FromStr;

use krabka_format_formatter::internal::json::encoded;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::Work;

/// The number of hexadecimal digits in an id.
const DIGITS: usize = 8;

/// A digest of a remedy's changes and of the node's state. Displays as 8 hexadecimal digits, such
/// as `99a00af3`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FindingId(u32);

/// The error from parsing a [`FindingId`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("it must be 8 hexadecimal digits. doctor prints the whole command")]
pub struct InvalidFindingId;

/// The last segment of the metadata log. Every start appends to that log, so this shows whether the
/// node has run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LastSegment {
    pub(crate) name: String,
    pub(crate) size: u64,
}

/// The inputs of a [`FindingId`]. Their JSON is hashed, so the names and order of the fields must
/// not change.
///
/// The finding's code is left out, because an earlier repair can make the same damage appear under
/// another code.
#[derive(Serialize)]
pub(crate) struct FindingIdInputs<'a> {
    /// True for a step of a restore.
    pub(crate) is_of_restore: bool,
    pub(crate) work: &'a Work,
    pub(crate) node_id: i32,
    pub(crate) cluster_id: Option<&'a str>,
    pub(crate) last_segment: Option<&'a LastSegment>,
    /// The losses that the user accepts, so that the id covers no other loss (INV-11).
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    pub(crate) losses: &'a [String],
}

impl FindingIdInputs<'_> {
    pub(crate) fn id(&self) -> FindingId {
        let digest = Sha256::digest(encoded(self));
        FindingId(u32::from_be_bytes(
            digest.first_chunk().copied().unwrap_or_default(),
        ))
    }
}

impl fmt::Display for FindingId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:0DIGITS$x}", self.0)
    }
}

impl FromStr for FindingId {
    type Err = InvalidFindingId;

    fn from_str(text: &str) -> Result<Self, InvalidFindingId> {
        if text.len() != DIGITS || !text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Err(InvalidFindingId);
        }
        let number = u32::from_str_radix(text, 16);
        number.map(Self).map_err(|_| InvalidFindingId)
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString as _;

    use super::*;

    #[test]
    fn reads_only_eight_digits() {
        let text = "00a00af3";
        assert_eq!(text.parse::<FindingId>().unwrap().to_string(), text);
        for wrong in ["", "a00af3", "+0a00af3", "99a00af30", "99a00afg"] {
            assert_eq!(wrong.parse::<FindingId>(), Err(InvalidFindingId), "{wrong}");
        }
    }
}
