//! Lets a `#[test]` report that it cannot run because it lacks a program or a privilege.
//!
//! libtest cannot ignore a test at run time. Under `scripts/summarize-tests`, the test prints a
//! marker and returns, and the script counts it as not run. In CI and under plain `cargo test`, the
//! test fails, so it never counts as passed. A [`Suite`](crate::suite::Suite) has `case_requiring`
//! instead.

use std::io::{self, Write as _};
use std::process::Command;
use std::sync::LazyLock;
use std::{env, thread};

use crate::forms::{Unavailable, in_ci};

/// `scripts/summarize-tests` sets this variable to say that it reads the markers.
const SUMMARIZE_VARIABLE: &str = "KRABKA_FORMAT_SUMMARIZE";

/// Checks that `program` is in `PATH`.
///
/// # Errors
/// If it is not.
pub fn require_program(program: &str) -> Result<(), Unavailable> {
    let path = env::var_os("PATH").unwrap_or_default();
    if env::split_paths(&path).any(|directory| directory.join(program).is_file()) {
        return Ok(());
    }
    Err(missing_program(program))
}

/// Checks that `unshare -rm` gives this user private mounts.
///
/// # Errors
/// If the system allows that only to root.
pub fn require_mount_namespace() -> Result<(), Unavailable> {
    static IS_ALLOWED: LazyLock<bool> = LazyLock::new(|| {
        let probe = ["-rm", "mount", "-t", "tmpfs", "tmpfs", "/etc"];
        let output = Command::new("unshare").args(probe).output();
        output.is_ok_and(|output| output.status.success())
    });
    IS_ALLOWED.then_some(()).ok_or_else(|| Unavailable {
        missing: "no mounts",
        remedy: "this user may not mount a file system: run the test as root".to_owned(),
    })
}

/// Checks that the program has a sandbox, for a test that passes `--sandbox` itself.
///
/// # Errors
/// If it was built without the guest, as by `make suite`.
pub fn require_sandbox() -> Result<(), Unavailable> {
    if env::var_os("KRABKA_FORMAT_SKIP_GUEST").is_none_or(|skip| skip != "1") {
        return Ok(());
    }
    Err(Unavailable {
        missing: "no sandbox",
        remedy: "run the test with `make test`".to_owned(),
    })
}

fn missing_program(program: &str) -> Unavailable {
    Unavailable {
        missing: format!("no {program}").leak(),
        remedy: "run scripts/test-tools, and add target/runtimes/bin to PATH".to_owned(),
    }
}

/// Returns whether one of `programs` is missing from `PATH`, as [`skip_unless`] does.
#[must_use]
pub fn skip_without(programs: &[&str]) -> bool {
    skip_unless(programs.iter().copied().try_for_each(require_program))
}

/// Returns whether a requirement is not met. If so, the current test is reported as not run, and
/// must return. Call it on the test's own thread.
///
/// # Panics
/// If the requirement is not met in CI, or outside `scripts/summarize-tests`.
#[must_use]
pub fn skip_unless(requirement: Result<(), Unavailable>) -> bool {
    requirement.inspect_err(report_not_run).is_err()
}

/// Reports that the current test does not run without `program`, as [`skip_unless`] does.
pub fn report_missing(program: &str) {
    report_not_run(&missing_program(program));
}

fn report_not_run(unavailable: &Unavailable) {
    assert!(
        !in_ci() && env::var_os(SUMMARIZE_VARIABLE).is_some(),
        "{unavailable}"
    );
    let thread = thread::current();
    let test = thread.name().expect("libtest names a test's thread");
    // libtest would capture `eprintln!`. A single write keeps other output out of the marker.
    let marker = format!("NOT RUN: [{}] {test}\n", unavailable.missing);
    io::stderr()
        .write_all(marker.as_bytes())
        .expect("stderr is open");
}
