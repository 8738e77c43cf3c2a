//! Explains the codes of errors. A rule has the explanation of its own code.

pub(crate) mod command_line;
pub(crate) mod log_directories;
pub(crate) mod machine;
