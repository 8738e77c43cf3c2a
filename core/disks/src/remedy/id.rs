//! The id by which `repair` knows a finding again. A command may be pasted hours later, in another
//! directory or on another machine, where the same paths lead to other files.

use alloc::string::String;
use core::fmt;
use core::str::FromStr;

use krabka_format_formatter::json::encoded;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::Work;

/// The number of hexadecimal digits in an id.
const DIGITS: usize = 8;

/// A digest of what the remedy of a finding does, and of the node. Its text is `99a00af3`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FindingId(u32);

/// A text that is not that of a [`FindingId`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("it must be 8 hexadecimal digits. doctor prints the whole command")]
#[non_exhaustive]
pub struct InvalidFindingId;

/// The last segment of the metadata log. Each start of a node makes that log longer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LastSegment {
    pub(crate) name: String,
    pub(crate) size: u64,
}

/// All that an id stands for.
#[derive(Serialize)]
pub(crate) struct Identified<'a> {
    /// True for a step of a restore. A finding is known by its work, and not by its code: an earlier
    /// repair can make the same fault show under another one.
    pub(crate) is_of_restore: bool,
    pub(crate) work: &'a Work,
    pub(crate) node_id: i32,
    pub(crate) cluster_id: Option<&'a str>,
    pub(crate) last_segment: Option<&'a LastSegment>,
    /// What the user accepts with it, so that the id covers no other loss (INV-11).
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    pub(crate) losses: &'a [String],
}

impl Identified<'_> {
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
