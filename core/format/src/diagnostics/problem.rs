//! A [`Problem`] is a code, a text, and the line that Kafka logs. Each rule about a disk declares
//! its problems beside its logic, with [`problems!`].

use alloc::string::String;
use core::fmt::{Arguments, Display};

use crate::Code;

/// Declares the problems that a module can report. Most texts are printed after a path.
///
/// Each row becomes a function. `logs` gives a fragment of the line that Kafka logs. List the
/// module's `LOGGED` in `core/disks/src/explain/causes/logged.rs`.
// `macro_export` puts it at the root of the crate.
#[doc(hidden)]
#[macro_export]
macro_rules! problems {
    ($(
        $name:ident($($field:ident: $kind:ty),*) => $code:ident, $text:literal $(, logs $line:literal)?;
    )+) => {
        $(pub fn $name($($field: $kind),*) -> $crate::internal::diagnostics::Problem {
            let log_line = [$($line)?].first().copied();
            $crate::internal::diagnostics::Problem::new($crate::Code::$code, format_args!($text), log_line)
        })+

        pub const LOGGED: &[$crate::internal::diagnostics::Logged] = &[$($(
            $crate::internal::diagnostics::Logged { code: $crate::Code::$code, line: $line },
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
    pub text: String,
    pub log_line: Option<String>,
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
        }
    }

    /// Creates a problem from the message of an error.
    pub fn from_error(code: Code, error: Detail<'_>) -> Self {
        Self::new(code, format_args!("{error}"), None)
    }

    /// Clears the log line, for a node that is not Kafka or that never reaches this problem.
    #[must_use]
    pub fn not_logged(mut self) -> Self {
        self.log_line = None;
        self
    }

    pub const fn code(&self) -> Code {
        self.code
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns a fragment of the line that Kafka logs, if one was observed on real nodes.
    pub fn log_line(&self) -> Option<&str> {
        self.log_line.as_deref()
    }
}
