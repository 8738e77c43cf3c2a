//! Lets a `#[test]` report that it cannot run because an external program is missing.
//!
//! libtest cannot ignore a test at run time. Under `scripts/summarize-tests`, the test prints a
//! marker and returns, and the script counts it as not run. In CI and under plain `cargo test`, the
//! test fails, so it never counts as passed. A [`Suite`](crate::suite::Suite) has `case_requiring`
//! instead.

use std::io::{self, Write as _};
use std::{env, thread};

use crate::forms::in_ci;

/// `scripts/summarize-tests` sets this variable to say that it reads the markers.
const SUMMARIZE_VARIABLE: &str = "KRABKA_FORMAT_SUMMARIZE";

/// Returns whether one of `programs` is missing from `PATH`. If so, the current test is
/// [reported as not run](report_missing), and must return.
#[must_use]
pub fn skip_without(programs: &[&str]) -> bool {
    let path = env::var_os("PATH").unwrap_or_default();
    for program in programs {
        if !env::split_paths(&path).any(|directory| directory.join(program).is_file()) {
            report_missing(program);
            return true;
        }
    }
    false
}

/// Reports that the current test does not run without `program`. Call it once, on the test's own
/// thread, and then return from the test.
///
/// # Panics
/// In CI, and outside `scripts/summarize-tests`.
pub fn report_missing(program: &str) {
    assert!(
        !in_ci() && env::var_os(SUMMARIZE_VARIABLE).is_some(),
        "{program} is missing: run scripts/test-tools, and add target/runtimes/bin to PATH"
    );
    let thread = thread::current();
    let test = thread.name().expect("libtest names a test's thread");
    // libtest would capture `eprintln!`. A single write keeps other output out of the marker.
    let marker = format!("NOT RUN: [no {program}] {test}\n");
    io::stderr()
        .write_all(marker.as_bytes())
        .expect("stderr is open");
}
