//! The identity of a rule of `check`. A code stands for a group of rules.

use crate::Code;

/// What a rule's finding means for the result.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Severity {
    /// The check fails.
    Error,
    /// An error for `check`, which assumes a new cluster. For `doctor`, the node's disks decide.
    ErrorAtFirstStart,
    /// A note that fails `check --strict`, and a warning of a format: it predicts a failed start, lost
    /// records or a failed login.
    Warning,
    /// A note that passes `check --strict`, but a warning of a format: a new node would get a value
    /// that is plainly not the intended one. A node that has run with the value may have to keep it.
    FormatWarning,
    /// A note that fails `check --strict`. The nodes may start, but something certainly does not work, or
    /// data misses its volume.
    StrictNote,
    /// The check passes. With the code `NotChecked`, the note marks its node as not fully checked,
    /// and `--strict` fails on such a node.
    Note,
}

impl Severity {
    pub const fn is_note(self) -> bool {
        !matches!(self, Self::Error | Self::ErrorAtFirstStart)
    }

    /// Returns whether this is a note that fails `check --strict`.
    pub const fn is_strict_note(self) -> bool {
        matches!(self, Self::Warning | Self::StrictNote)
    }
}

/// A declared rule, without its texts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rule {
    /// The public name, such as `compose/key-repeated`.
    pub name: &'static str,
    pub code: Code,
    pub severity: Severity,
}

impl Rule {
    /// Creates a rule.
    ///
    /// # Panics
    /// If only one of the code and the severity is a note's. They must agree, because the exit code
    /// and readers of the JSON go by the code. Rules are constants, so the build fails.
    pub const fn new(name: &'static str, code: Code, severity: Severity) -> Self {
        assert!(
            severity.is_note() == code.is_note(),
            "a note needs the code of a note, and an error the code of an error"
        );
        Self {
            name,
            code,
            severity,
        }
    }
}
