//! A [`Problem`] is a code, a text, and the line that Kafka logs. Each rule about a disk declares
//! its problems beside its logic, with [`problems!`].

use alloc::boxed::Box;
use alloc::string::{String, ToString as _};
use core::fmt::{Arguments, Display};

use crate::Code;
use crate::diagnostics::rule::{Rule, Severity};
use crate::mask::{MarkedMessage, Quoted};
use crate::shown::Shown;

/// Declares the problems that a module can report. Most texts are printed after a path.
///
/// Each row becomes a function. `logs` gives a fragment of the line that Kafka logs. List the
/// module's `LOGGED` in `core/disks/src/explain/causes/logged.rs`.
#[doc(hidden)]
#[macro_export]
macro_rules! problems {
    ($(
        $name:ident($($field:ident: $kind:ty),*) => $code:ident, $text:literal $(, logs $line:literal)?;
    )+) => {
        $(pub fn $name($($field: $kind),*) -> $crate::diagnostics::Problem {
            let log_line = [$($line)?].first().copied();
            $crate::diagnostics::Problem::new($crate::Code::$code, format_args!($text), log_line)
        })+

        pub const LOGGED: &[$crate::diagnostics::Logged] = &[$($(
            $crate::diagnostics::Logged { code: $crate::Code::$code, line: $line },
        )?)+];
    };
}

pub use problems;

/// A value to insert into a problem's text, such as the error of a batch.
pub type Detail<'a> = &'a dyn Display;

/// A declared problem, with its values filled in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Problem {
    code: Code,
    pub(crate) text: String,
    pub(crate) log_line: Option<String>,
    /// For a rule of `check`: the text with markers around quoted input, so that secrets can be
    /// masked.
    quoting: Option<MarkedMessage>,
    /// Only the rules of `check` have a name and a severity.
    rule: Option<&'static Rule>,
    /// The problem that this one restates with another severity.
    cause: Option<Box<Self>>,
}

/// A fragment of a line that Kafka logs, and the code of its cause.
#[derive(Debug, Clone, Copy)]
pub struct Logged {
    pub code: Code,
    pub line: &'static str,
}

impl Problem {
    /// Creates a problem that [`problems!`] declares.
    pub fn new(code: Code, text: Arguments<'_>, log_line: Option<&str>) -> Self {
        Self {
            code,
            text: alloc::fmt::format(text),
            log_line: log_line.map(String::from),
            quoting: None,
            rule: None,
            cause: None,
        }
    }

    /// Creates a problem from the message of an error.
    pub fn from_error(code: Code, error: Detail<'_>) -> Self {
        Self::new(code, format_args!("{error}"), None)
    }

    /// Creates the problem of a rule of `check`, from a text whose quoted parts are marked.
    pub fn from_rule(rule: &'static Rule, marked: Arguments<'_>) -> Self {
        let quoting = MarkedMessage::new(alloc::fmt::format(marked));
        Self {
            code: rule.code,
            text: quoting.text(),
            log_line: None,
            quoting: Some(quoting),
            rule: Some(rule),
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

    pub const fn code(&self) -> Code {
        self.code
    }

    pub const fn rule(&self) -> Option<&'static Rule> {
        self.rule
    }

    /// Returns the severity that the rule declares. Without a rule, the code decides.
    pub const fn severity(&self) -> Severity {
        match self.rule {
            Some(rule) => rule.severity,
            None if self.code.is_note() => Severity::Note,
            None => Severity::Error,
        }
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns a fragment of the line that Kafka logs, if one was observed on real nodes.
    pub fn log_line(&self) -> Option<&str> {
        self.log_line.as_deref()
    }
}
