//! The advice on whether a retry can help. The exit code alone does not show this.

use derive_more::Display;

/// The advice on whether the same command can succeed when it is run again. If formatting fails
/// with [`ExitCode::Write`](crate::ExitCode::Write), the text of this advice is the last line on
/// standard error. A dump that cannot read a file prints no such line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Display)]
pub enum Retry {
    /// The same command can succeed on this condition: "A retry can help …".
    #[display("A retry can help {_0}.")]
    Helps(&'static str),
    /// The same command fails again until somebody removes the cause: "A retry cannot help …".
    #[display("A retry cannot help {_0}.")]
    Never(&'static str),
}
