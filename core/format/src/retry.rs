//! Advice on whether a failed command is worth retrying, which the exit code alone does not show.

use derive_more::Display;

/// Advice on whether the same command can succeed when it is run again.
///
/// If formatting fails with [`ExitCode::Write`](crate::ExitCode::Write), this advice is the last
/// line on standard error. A dump that cannot read a file prints no such line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Display)]
pub enum Retry {
    /// The same command can succeed on this condition: "A retry can help …".
    #[display("A retry can help {_0}.")]
    Helps(&'static str),
    /// The same command fails again until somebody removes the cause: "A retry cannot help …".
    #[display("A retry cannot help {_0}.")]
    Never(&'static str),
}
