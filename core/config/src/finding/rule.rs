//! The name, code and severity of a rule of `krabka-format check`. Several rules can share a code.

use krabka_format_formatter::Code;

/// The effect of a rule's finding on the result of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Severity {
    /// The check fails.
    Error,
    /// An error for `check`, which assumes a new cluster. For `doctor`, the node's disks decide.
    ErrorAtFirstStart,
    /// The node may start, but something certainly does not work, or is left open. It is an error for
    /// `check`, and a warning in a format.
    Defect,
    /// Like [`Self::Defect`], for a fault in the container or between nodes. It does not concern a
    /// format.
    DeploymentDefect,
    /// Only some Kafka versions start, and none was given. `check` cannot judge the node.
    NeedsVersion,
    /// Predicts a failure that something outside the files may prevent. It fails `check --strict`, and
    /// is a warning in a format.
    Warning,
    /// Flags a value that is plainly unintended. It is a warning in a format, but passes
    /// `check --strict`, since a node that has already run may have to keep the value.
    FormatWarning,
    /// Like [`Self::Warning`], but it does not concern a format.
    StrictNote,
    /// The check passes. With the code `NotChecked`, the note marks its node as not fully checked:
    /// that fails `--strict`, and any check if no part of the node was checked.
    Note,
}

impl Severity {
    /// Returns whether the node may start, so that the other rules still apply.
    pub const fn is_note(self) -> bool {
        !matches!(self, Self::Error | Self::ErrorAtFirstStart)
    }

    /// Returns whether this is a note that fails `check --strict`.
    pub const fn is_strict_note(self) -> bool {
        matches!(self, Self::Warning | Self::StrictNote)
    }
}

/// The effect of a rule's finding on `kafka-storage format`. A refusal needs no `--strict` (INV-17).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InFormat {
    /// It is a warning if its [`Severity`] says so, and is not printed otherwise.
    BySeverity,
    /// It is a note: only the node's environment or the other nodes, which the format cannot see,
    /// decide whether this works.
    Printed,
    /// It refuses any run that writes.
    RefusesAnyFormat,
    /// It refuses a run that creates a log directory at a path which the finding has changed. A node
    /// that has run must keep its paths.
    RefusesNewPath,
    /// It refuses the first format of a node. A later one may be typed in a shell that lacks the
    /// node's variables.
    RefusesNewNode,
}

/// A declared rule, without its texts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rule {
    /// The public name, such as `compose/key-repeated`.
    pub name: &'static str,
    pub code: Code,
    pub severity: Severity,
    pub in_format: InFormat,
}

impl Rule {
    /// Creates a rule.
    ///
    /// # Panics
    /// If the code and the severity disagree on whether this is a note. The exit code relies on
    /// the code. Rules are constants, so the panic fails the build.
    pub const fn new(
        name: &'static str,
        code: Code,
        severity: Severity,
        in_format: InFormat,
    ) -> Self {
        assert!(
            severity.is_note() == code.is_note(),
            "a note needs the code of a note, and an error the code of an error"
        );
        Self {
            name,
            code,
            severity,
            in_format,
        }
    }
}
