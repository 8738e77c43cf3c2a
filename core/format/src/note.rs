//! A diagnostic as the library and the JSON of a report show it.

use alloc::string::{String, ToString as _};

use serde::{Deserialize, Serialize};

use crate::Code;
use crate::diagnostics::{Diagnostic, FormatEffect};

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
        self.with_severity(FormatEffect::Warn)
    }

    /// Sets the severity.
    #[must_use]
    pub const fn with_severity(mut self, severity: FormatEffect) -> Self {
        self.warning = matches!(severity, FormatEffect::Warn | FormatEffect::Refuse);
        self.refusal = matches!(severity, FormatEffect::Refuse);
        self
    }

    /// Returns the note with at most this severity.
    #[must_use]
    pub fn at_most(self, limit: FormatEffect) -> Self {
        let severity = self.severity().min(limit);
        self.with_severity(severity)
    }

    /// Returns the severity.
    pub const fn severity(&self) -> FormatEffect {
        match (self.refusal, self.warning) {
            (true, _) => FormatEffect::Refuse,
            (false, true) => FormatEffect::Warn,
            (false, false) => FormatEffect::Note,
        }
    }
}

impl From<&Diagnostic> for Note {
    fn from(diagnostic: &Diagnostic) -> Self {
        Self::new(diagnostic.code(), diagnostic.to_string())
            .with_severity(diagnostic.format_effect())
    }
}
