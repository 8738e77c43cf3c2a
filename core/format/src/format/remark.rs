//! The serialisable form of a note or a warning, as it appears in a report.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use crate::Code;

/// The effect of a note on a run that formats a directory. Nothing refuses a run that has nothing to
/// format (INV-14).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[doc(hidden)]
pub enum Severity {
    /// The run continues.
    Note,
    /// The node fails loudly, and needs no new format to recover. Only a strict run is refused.
    Warning,
    /// The result would be silently wrong, or only a new format could correct it. The run is refused
    /// unless the user accepts the cause (INV-17).
    Refusal,
}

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
    /// True for a warning that also refuses a run that is not strict, unless it is accepted.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub refusal: bool,
}

impl Remark {
    /// Creates a remark.
    #[doc(hidden)]
    pub const fn new(code: Code, message: String) -> Self {
        Self {
            code,
            message,
            warning: false,
            refusal: false,
        }
    }

    /// Makes the remark a warning of a format.
    #[doc(hidden)]
    #[must_use]
    pub const fn into_warning(self) -> Self {
        self.with_severity(Severity::Warning)
    }

    /// Sets the severity.
    #[doc(hidden)]
    #[must_use]
    pub const fn with_severity(mut self, severity: Severity) -> Self {
        self.warning = !matches!(severity, Severity::Note);
        self.refusal = matches!(severity, Severity::Refusal);
        self
    }

    /// Returns the severity.
    #[doc(hidden)]
    pub const fn severity(&self) -> Severity {
        match (self.refusal, self.warning) {
            (true, _) => Severity::Refusal,
            (false, true) => Severity::Warning,
            (false, false) => Severity::Note,
        }
    }
}
