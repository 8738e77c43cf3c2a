//! Reads the line with which krabka exits. It is no log entry: Rust prints it when `main` fails.

use alloc::string::String;

use super::line::Line;

/// The beginnings of the errors that keep the node from starting.
const STARTUP_ERRORS: [&str; 3] = ["startup failed: ", "bootstrap file ", "log: "];

/// Returns the error of a line such as `Error: "startup failed: …"`, without its quotation marks.
/// `is_krabka` is true if an earlier line has shown that the log is krabka's.
pub(super) fn exit_message(line: &Line<'_>, is_krabka: bool) -> Option<String> {
    let text = line.message.strip_prefix(b"Error: ")?;
    // Rust escapes a text almost as JSON does. No JVM and no shell quotes a whole error.
    serde_json::from_slice::<String>(text).ok().or_else(|| {
        let error = String::from_utf8_lossy(text).into_owned();
        (is_krabka || is_startup_error(&error)).then_some(error)
    })
}

pub(super) fn is_startup_error(error: &str) -> bool {
    STARTUP_ERRORS.iter().any(|start| error.starts_with(start))
}

/// Returns whether an error may end a node that is running. Any other belongs to a new start.
pub(super) fn may_end_a_run(error: &str) -> bool {
    let is_of_settings = [
        "invalid ",
        "unknown ",
        "failed to read ",
        "failed to parse ",
    ]
    .iter()
    .any(|start| error.starts_with(start));
    !is_of_settings && !is_startup_error(error)
}
