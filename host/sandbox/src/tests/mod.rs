//! Tests with the embedded guest, and with the hostile guests in `hostile/`.
#![expect(
    clippy::disallowed_methods,
    reason = "a test creates the files that the guest then finds"
)]

mod dump_access;
mod fixture;
mod format_access;
mod listings;
mod puppet;
mod random_calls;
mod resource_limits;
mod review_access;
mod sealed;

use std::collections::BTreeSet;

use super::*;

/// Runs a guest with these arguments and these handles. Returns how it ended and
/// what it printed.
fn run_guest(
    guest: &Module,
    arguments: &[&str],
    opened: handles::Preopens,
    time: TimeLimit,
) -> (Result<u8, SandboxError>, String) {
    let pipe = WritePipe::new_in_memory();
    let streams = Streams {
        stdout: Box::new(pipe.clone()),
        stderr: Box::new(pipe.clone()),
    };
    let services = services(arguments, &Inputs::default(), opened, streams);
    let ended = execute(services.expect("they are given"), guest, time);
    let printed = pipe.try_into_inner().unwrap_or_default().into_inner();
    (ended, String::from_utf8_lossy(&printed).into_owned())
}

/// Runs the embedded guest, as [`run_guest`] does.
fn run_embedded(
    arguments: &[&str],
    opened: handles::Preopens,
    time: TimeLimit,
) -> (Result<u8, SandboxError>, String) {
    let guest = guest::load().expect("this build has a guest");
    let guest = guest.expect("it was compiled for this engine");
    run_guest(&guest, arguments, opened, time)
}

/// Runs one of the hostile guests with handles on these log directories.
fn run_hostile(
    arguments: &[&str],
    log_directories: &[String],
    time: TimeLimit,
) -> (Result<u8, SandboxError>, String) {
    run_hostile_with(arguments, handles::open(log_directories, false), time)
}

/// Runs one of the hostile guests, as [`run_guest`] does.
fn run_hostile_with(
    arguments: &[&str],
    opened: handles::Preopens,
    time: TimeLimit,
) -> (Result<u8, SandboxError>, String) {
    let name = arguments.first().expect("the name of a guest");
    let guest = guest::load_hostile(name).expect("it was compiled for this engine");
    run_guest(&guest, arguments, opened, time)
}

#[test]
fn a_guest_that_ends_has_its_exit_code() {
    for (name, code) in [("returns", 0), ("exit", 7)] {
        let (ended, printed) = run_hostile(&[name], &[], TimeLimit::default());
        assert_eq!(ended.expect(name), code);
        assert_eq!(printed, "");
    }
}

/// A hostile guest can end with any number. The formatter ends only with its own exit codes.
#[test]
fn reports_an_unknown_exit_code() {
    let (ended, _) = run_hostile(&["exit"], &[], TimeLimit::default());
    let error = ended.and_then(known_exit_code).expect_err("it ends with 7");
    let expected = "stopped in the sandbox: unexpected exit code 7";
    assert_eq!(error.to_string(), expected);
    assert_eq!(error.code(), Code::SandboxDefect);
}

/// A call that is not bound cannot be imported. So no guest has a socket, a signal or a sleep.
#[test]
fn binds_exactly_the_allowed_calls() {
    let list = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../tests/wasm-imports.allow"
    );
    let list = std::fs::read_to_string(list).expect("the list is in the repository");
    let lines = list.lines();
    let allowed = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
    let allowed: BTreeSet<String> = allowed.map(str::to_owned).collect();

    assert_eq!(puppet::Puppet::for_format(&[]).bound_calls(), allowed);
}

#[test]
fn a_panic_becomes_an_error() {
    let panics: [fn() -> Result<u8, SandboxError>; 2] =
        [|| panic!("no memory\n"), || panic!("error {}", 12)];
    for (run, text) in panics.into_iter().zip(["no memory\\n", "error 12"]) {
        let error = without_panicking(run).expect_err("it panics");
        assert_eq!(error.to_string(), format!("stopped in the sandbox: {text}"));
        assert_eq!(error.code(), Code::OtherFault);
    }
}

#[test]
fn runs_the_embedded_guest_to_its_end() {
    let arguments = ["krabka-format", "--version"];
    let opened = handles::open(&[], false);
    let (ended, printed) = run_embedded(&arguments, opened, TimeLimit::default());
    assert_eq!(ended.expect("it ends"), 0);
    assert_eq!(
        printed,
        concat!("krabka-format ", env!("CARGO_PKG_VERSION"), "\n")
    );
}

/// A program that uses the library may run several guests, each in its own thread.
#[test]
fn several_guests_run_at_once() {
    std::thread::scope(|threads| {
        for _ in 0..4 {
            threads.spawn(runs_the_embedded_guest_to_its_end);
        }
    });
}

#[test]
fn a_guest_cannot_control_a_terminal() {
    let (ended, printed) = run_hostile(&["steerer"], &[], TimeLimit::default());
    assert_eq!(ended.expect("it ends"), 0);
    assert_eq!(printed, "a?[2Jb\u{fffd}?c?é\n");
}

/// One terminal may show both streams, or each stream may have its own terminal.
#[test]
fn a_guest_cannot_control_a_terminal_through_both_streams() {
    let mut puppet = puppet::Puppet::for_format(&[]);
    for (stream, written) in [
        (1, b"\xc2".as_slice()),
        (2, b"\x9b2J"),
        (1, b"\xc2"),
        (2, b"a"),
        (1, b"\x9b2J"),
    ] {
        assert_eq!(puppet.write(stream, written), 0);
    }
    assert_eq!(puppet.into_output(), b"\xc2?2J\xc2a?2J");
}
