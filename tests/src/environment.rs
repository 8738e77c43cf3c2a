//! Makes the tests independent of whoever runs them, and names the privileges that some need.

use std::process::{Command, Stdio};

use rustix::fs::Mode;
use rustix::process::umask;
use tempfile::TempDir;

use crate::forms::{Unavailable, require_root};

/// The start of the one note that a format of a private directory prints only for root.
const NOTE_FOR_ROOT: &str = "Note: only root can read the credentials in ";

/// Creates the directory of a test, and sets the umask of this process to 022.
///
/// A test creates this directory before any other entry, so the caller's umask affects no test. A
/// test that needs another umask sets it in a shell.
pub fn temporary_directory() -> TempDir {
    umask(Mode::WGRP | Mode::WOTH);
    tempfile::tempdir().expect("there is room for a temporary directory")
}

/// Removes the note `credentials-root-only`, so that a case expects the same output from every
/// user. The tests in `format/shared_volumes.rs` choose their user, and check that note.
pub(crate) fn without_note_for_root(output: &str) -> String {
    let lines = output.split_inclusive('\n');
    lines
        .filter(|line| !line.starts_with(NOTE_FOR_ROOT))
        .collect()
}

/// Returns whether the program reports a panic. Its exit code is then 4, as after an I/O error or
/// a failure of `check --strict`.
pub(crate) fn has_panicked(stderr: &str) -> bool {
    stderr.lines().any(|line| line.starts_with("stopped: "))
}

/// Checks that root may mount in a private namespace. A container's root usually may not.
///
/// # Errors
/// If the tests run as another user, or without `CAP_SYS_ADMIN`.
pub fn require_mounts() -> Result<(), Unavailable> {
    require_root("the case mounts file systems")?;
    require_command(&["unshare", "--mount", "true"], "no mounts")
}

/// Checks that this user may create a user namespace, and be root in it.
///
/// # Errors
/// If the system forbids that.
pub fn require_user_namespaces() -> Result<(), Unavailable> {
    let command = ["unshare", "--user", "--map-root-user", "true"];
    require_command(&command, "no namespaces")
}

/// Checks that this process has a capability, such as `SYS_ADMIN`.
///
/// # Errors
/// If it lacks the capability.
pub fn require_capability(name: &str) -> Result<(), Unavailable> {
    // A process can pass on only a capability that it has.
    let inherit = format!("--inh-caps=+{}", name.to_lowercase());
    let missing = format!("no CAP_{name}").leak();
    require_command(&["setpriv", &inherit, "true"], missing)
}

/// Checks that a command succeeds. `missing` says in a few words what its failure shows.
///
/// # Errors
/// If the command fails, or does not start.
pub fn require_command(words: &[&str], missing: &'static str) -> Result<(), Unavailable> {
    let (program, arguments) = words.split_first().expect("a program");
    let status = Command::new(program)
        .args(arguments)
        .stderr(Stdio::null())
        .status();
    if status.is_ok_and(|status| status.success()) {
        return Ok(());
    }
    let remedy = format!("`{}` fails for this user", words.join(" "));
    Err(Unavailable { missing, remedy })
}
