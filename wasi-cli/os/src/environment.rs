//! Access to the environment variables.

use std::ffi::OsString;

/// The environment of a command.
pub trait Environment {
    /// Lists the environment variables, for the commands that read a configuration. By default,
    /// there are none.
    fn variables(&self) -> Vec<(OsString, OsString)> {
        Vec::new()
    }
}
