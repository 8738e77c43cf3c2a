//! The part of a broker that checks its log directories at startup.

use krabka_format::boot::{self, BootSettings, Node};
use krabka_format::{Error, NativeFilesystem, ThisProcess};

#[cfg(test)]
mod tests;

/// Checks the log directories of a broker. Writes each missing `meta.properties`, and adds each
/// missing `directory.id`. `log` gets a line for each file that is written.
///
/// # Errors
/// Fails if the broker can't start.
pub fn start(settings: &BootSettings, log: &mut Vec<String>) -> Result<Node, Error> {
    let platform = &mut ThisProcess::new(NativeFilesystem);
    boot::run(settings, platform, &mut |step| log.push(step.to_string()))
}
