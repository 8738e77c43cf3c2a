//! A line that tells the user something to check or to do, with its code and severity.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use crate::Code;

/// The effect of a note on a run that formats a directory. A run that has nothing to format is
/// refused only if its node could not start anyway (INV-14).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// The run continues.
    Note,
    /// The node fails loudly, and needs no new format to recover. Only a strict run is refused.
    Warning,
    /// The result would be silently wrong, or only a new format could correct it. The run is refused
    /// unless the user accepts the cause (INV-17).
    Refusal,
}

/// A note or a warning. Its text is one line, without a label such as "Note: ".
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, derive_more::Display)]
#[display("{message}")]
#[non_exhaustive]
pub struct Note {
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

impl Note {
    /// Creates a note.
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
            warning: false,
            refusal: false,
        }
    }

    /// Makes the note a warning of a format.
    #[must_use]
    pub const fn into_warning(self) -> Self {
        self.with_severity(Severity::Warning)
    }

    /// Sets the severity.
    #[must_use]
    pub const fn with_severity(mut self, severity: Severity) -> Self {
        self.warning = !matches!(severity, Severity::Note);
        self.refusal = matches!(severity, Severity::Refusal);
        self
    }

    /// Returns the note with at most this severity.
    #[must_use]
    pub fn at_most(self, limit: Severity) -> Self {
        let severity = self.severity().min(limit);
        self.with_severity(severity)
    }

    /// Lowers a refusal to a warning, unless `condition` holds.
    pub(crate) fn refusing_only_if(self, condition: bool) -> Self {
        if condition {
            self
        } else {
            self.at_most(Severity::Warning)
        }
    }

    /// Returns the severity.
    pub const fn severity(&self) -> Severity {
        match (self.refusal, self.warning) {
            (true, _) => Severity::Refusal,
            (false, true) => Severity::Warning,
            (false, false) => Severity::Note,
        }
    }
}
