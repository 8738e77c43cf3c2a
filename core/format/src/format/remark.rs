//! The serialisable form of a note or a warning, as it appears in a report.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use crate::Code;

/// A note, as plain text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Remark {
    /// The code.
    pub code: Code,
    /// The text.
    pub message: String,
    /// True for a likely mistake in a format, which a strict run refuses.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub warning: bool,
}

impl Remark {
    /// Creates a remark.
    #[doc(hidden)]
    pub const fn new(code: Code, message: String) -> Self {
        Self {
            code,
            message,
            warning: false,
        }
    }

    /// Makes the remark a warning of a format.
    #[doc(hidden)]
    #[must_use]
    pub const fn into_warning(mut self) -> Self {
        self.warning = true;
        self
    }
}
