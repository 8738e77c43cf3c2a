//! A problem of a configuration: its code, its rule, and a text whose quoted input can be masked.

use alloc::boxed::Box;
use alloc::string::{String, ToString as _};
use core::fmt::Arguments;

use krabka_format_formatter::internal::diagnostics::Detail;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, Note};

use super::rule::{Rule, Severity};
use crate::mask::{MarkedMessage, Quoted};

/// A problem that a rule of `check` or an error describes, with its values filled in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConfigProblem {
    code: Code,
    text: String,
    /// For a rule of `check`: the text with markers around quoted input, so that secrets can be
    /// masked.
    quoting: Option<MarkedMessage>,
    /// Only the rules of `check` have a name and a severity.
    rule: Option<&'static Rule>,
    /// True for a warning of a format, which has no rule.
    is_warning: bool,
    /// The problem that this one restates with another severity.
    cause: Option<Box<Self>>,
}

impl ConfigProblem {
    /// Creates a problem from the message of an error.
    pub fn from_error(code: Code, error: Detail<'_>) -> Self {
        Self {
            code,
            text: error.to_string(),
            quoting: None,
            rule: None,
            is_warning: false,
            cause: None,
        }
    }

    /// Creates a problem from a note of a format. A warning may have the code of an error, which a
    /// note of `check` cannot have.
    pub fn from_note(note: &Note, is_warning: bool) -> Self {
        let code = if note.code.is_note() {
            note.code
        } else {
            Code::FormatDiffers
        };
        Self {
            is_warning,
            ..Self::from_error(code, note)
        }
    }

    /// Creates the problem of a rule of `check`, from a text whose quoted parts are marked.
    pub fn from_rule(rule: &'static Rule, marked: Arguments<'_>) -> Self {
        let quoting = MarkedMessage::new(alloc::fmt::format(marked));
        Self {
            code: rule.code,
            text: quoting.text(),
            quoting: Some(quoting),
            rule: Some(rule),
            is_warning: false,
            cause: None,
        }
    }

    /// Restates the problem under another rule, and keeps the original as the cause.
    #[must_use]
    pub fn restated(&self, rule: fn(&Self) -> Self) -> Self {
        Self {
            cause: Some(Box::new(self.clone())),
            ..rule(self)
        }
    }

    /// Returns the problem as it was before it was [restated](Self::restated).
    pub fn original(&self) -> &Self {
        self.cause.as_deref().unwrap_or(self)
    }

    /// Replaces each quoted value, also in the cause.
    #[must_use]
    pub fn map_values(&self, replace: &dyn Fn(&str) -> String) -> Self {
        let message = self.quoting().map_values(replace);
        let mut mapped = match self.rule {
            Some(rule) => Self::from_rule(rule, format_args!("{message}")),
            None => Self::from_error(self.code, &message.text()),
        };
        mapped.cause = self
            .cause
            .as_ref()
            .map(|cause| Box::new(cause.map_values(replace)));
        mapped
    }

    /// Returns the text with markers around quoted input. Without a rule, the whole text counts as
    /// quoted, since an error message may contain any input.
    pub fn quoting(&self) -> MarkedMessage {
        let whole = || MarkedMessage::new(Quoted(Shown(&self.text)).to_string());
        self.quoting.clone().unwrap_or_else(whole)
    }

    pub const fn rule(&self) -> Option<&'static Rule> {
        self.rule
    }

    /// Returns the severity that the rule declares. Without a rule, the code decides.
    pub const fn severity(&self) -> Severity {
        match self.rule {
            Some(rule) => rule.severity,
            None if self.is_warning => Severity::Warning,
            None if self.code.is_note() => Severity::Note,
            None => Severity::Error,
        }
    }

    pub const fn code(&self) -> Code {
        self.code
    }

    pub fn text(&self) -> &str {
        &self.text
    }
}
