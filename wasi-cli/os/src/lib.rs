//! Adapters from the standard library to the formatter's traits: errors, open files, the clock and
//! entropy. They work natively and under WASI, and open no path.
//!
//! The command line and the native file system both depend on this crate, so that neither depends
//! on the other. It is internal.

mod clock;
mod entropy;
mod environment;
mod errno;
#[cfg(not(target_os = "wasi"))]
mod jobs;
mod process;
mod read_file;
mod streams;

pub use entropy::SystemEntropy;
pub use environment::Environment;
pub use errno::fault;
pub use process::ThisProcess;
pub use read_file::OpenFile;
pub use read_file::OpenStream;
pub use streams::read_bounded;

/// The variable by which the npm package says that it runs on Windows.
pub const HOST_WINDOWS_PATHS: &str = "KRABKA_FORMAT_HOST_WINDOWS_PATHS";

/// The variable in which the sandbox's host names a credentials file that every user can read.
pub const HOST_EXPOSED_FILE: &str = "KRABKA_FORMAT_HOST_EXPOSED_FILE";
