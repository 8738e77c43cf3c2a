//! A [`Problem`] is a code, a text, and the line that Kafka logs. Each rule about a disk declares its
//! problems beside its logic, with [`problems!`].
//!
//! | file | content |
//! |---|---|
//! | `elsewhere` | records that are not where Kafka looks for them |
//! | `causes` | what Kafka's log shows of a failed start |
//! | `rule` | the identity of a rule of `check` |
//! | `effects` | endings that several problems share |
//! | `parser_exception` | the lines with which Kafka refuses a small file |
//! | `explained` | the explanation of every code, of which `document` makes `docs/TROUBLESHOOTING.md` |

use alloc::string::{String, ToString as _};
use core::fmt::{Arguments, Display};

use crate::Code;
use crate::mask::{Quoted, Quoting};
use crate::shown::Shown;

pub(crate) mod causes;
mod document;
pub(crate) mod effects;
pub(crate) mod elsewhere;
mod explained;
mod parser_exception;
mod rule;

pub use document::troubleshooting;
pub use explained::{Explanation, explanation};
pub(crate) use parser_exception::ParserException;
pub(crate) use rule::{Rule, Severity};

/// Declares the problems that a file finds on a disk. Most texts are printed after a path.
///
/// Each row becomes a function, so that a program contains only the texts that it can print. `logs`
/// gives a part of the line that Kafka logs. List the file's `LOGGED` in `causes/logged.rs`.
macro_rules! problems {
    ($(
        $name:ident($($field:ident: $kind:ty),*) => $code:ident, $text:literal $(, logs $line:literal)?;
    )+) => {
        $(pub(crate) fn $name($($field: $kind),*) -> $crate::problems::Problem {
            let log_line = [$($line)?].first().copied();
            $crate::problems::Problem::new($crate::Code::$code, format_args!($text), log_line)
        })+

        pub(crate) const LOGGED: &[$crate::problems::Logged] = &[$($(
            $crate::problems::Logged { code: $crate::Code::$code, line: $line },
        )?)+];
    };
}

pub(crate) use problems;

/// A part of a text that a row does not word itself, such as the fault of a batch.
pub(crate) type Detail<'a> = &'a dyn Display;

/// A declared problem, with its values filled in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Problem {
    code: Code,
    text: String,
    log_line: Option<String>,
    /// The text with its quoted parts marked, for a rule of `check`.
    quoting: Option<Quoting>,
    /// Only the rules of `check` have a name and a severity.
    rule: Option<&'static Rule>,
}

/// A part of a line that Kafka logs, and the code of its cause.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Logged {
    pub(crate) code: Code,
    pub(crate) line: &'static str,
}

impl Problem {
    /// Creates a problem that [`problems!`] declares.
    pub(crate) fn new(code: Code, text: Arguments<'_>, log_line: Option<&str>) -> Self {
        Self {
            code,
            text: alloc::fmt::format(text),
            log_line: log_line.map(String::from),
            quoting: None,
            rule: None,
        }
    }

    /// Takes an error of the file system or of the write path, which has its own text.
    pub(crate) fn of_error(code: Code, error: Detail<'_>) -> Self {
        Self::new(code, format_args!("{error}"), None)
    }

    /// Creates the problem of a rule of `check`, from a text whose quoted parts are marked.
    pub(crate) fn of_rule(rule: &'static Rule, marked: Arguments<'_>) -> Self {
        let quoting = Quoting::new(alloc::fmt::format(marked));
        Self {
            code: rule.code,
            text: quoting.text(),
            log_line: None,
            quoting: Some(quoting),
            rule: Some(rule),
        }
    }

    /// Returns the text with its quoted parts marked. An error's own text may quote anything.
    pub(crate) fn quoting(&self) -> Quoting {
        let whole = || Quoting::new(Quoted(Shown(&self.text)).to_string());
        self.quoting.clone().unwrap_or_else(whole)
    }

    pub(crate) const fn code(&self) -> Code {
        self.code
    }

    pub(crate) const fn rule(&self) -> Option<&'static Rule> {
        self.rule
    }

    /// Returns the severity that the rule declares. Without a rule, the code decides.
    pub(crate) const fn severity(&self) -> Severity {
        match self.rule {
            Some(rule) => rule.severity,
            None if self.code.is_note() => Severity::Note,
            None => Severity::Error,
        }
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    /// Returns a part of the line that Kafka logs, if real nodes have logged one.
    pub(crate) fn log_line(&self) -> Option<&str> {
        self.log_line.as_deref()
    }
}
