//! The program that `restore plan` copies into a kit.

/// The program that finishes a restore in the running cluster. `krabka-format-native` embeds it.
#[derive(Debug, Clone, Copy)]
pub struct FinishProgram {
    /// The content of `finish.sh`.
    pub launcher: &'static [u8],
    /// The content of `finish.jar`.
    pub jar: &'static [u8],
}
