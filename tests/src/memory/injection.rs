//! The faults that a test can inject into one step of the in-memory file system.

use krabka_format_formatter::filesystem::ErrorKind;

/// The text of the error that every call returns after a crash.
pub const CRASHED: &str = "crashed";

/// The effect of an injected fault on its step.
#[derive(Debug, Clone)]
pub(super) enum Injection {
    /// The step does nothing, and reports success.
    Skip,
    /// The step does nothing, and fails.
    Fail(ErrorKind),
    /// The step fails. If the step is a write, half of the bytes are written first.
    FailHalfway(ErrorKind),
    /// The step fails, like every later call.
    Crash,
}

/// Returns the kind of the error after a crash.
pub(super) fn crashed() -> ErrorKind {
    ErrorKind::Other(CRASHED.to_owned())
}
