//! Fuzzes the command line, on an empty in-memory file system.

use std::ffi::OsString;
use std::os::unix::ffi::OsStringExt as _;

use krabka_format_command::system::Inputs;

use crate::memory::SimulatedFilesystem;
use crate::platform::SimulatedPlatform;

/// Runs a command line. The first two lines of `bytes` are environment variables,
/// and the other lines are the arguments. Every run must end with one of the exit
/// codes, and with a message if the code is not 0. A refusal must change nothing.
pub(super) fn check(bytes: &[u8]) {
    let mut lines = bytes
        .split(|byte| *byte == b'\n')
        .map(|line| OsString::from_vec(line.to_vec()));
    let mut variable = || lines.next().filter(|value| !value.is_empty());
    let source_date_epoch = variable();
    let fail_after = variable();
    let arguments: Vec<OsString> = [OsString::from("krabka-format")]
        .into_iter()
        .chain(lines)
        .collect();
    let inputs = Inputs {
        arguments,
        source_date_epoch,
        fail_after,
        ..Inputs::default()
    };
    let disk = SimulatedFilesystem::new();
    let before = disk.snapshot();
    let mut platform = SimulatedPlatform::new(&disk);
    let code = platform.run_inputs(&inputs);
    let is_info = inputs.has_switch("info");
    assert!(
        [0, 2, 3, 4, 5].contains(&code) || is_info && code == 1,
        "{code}"
    );
    // `info` prints the state of the directories on standard output.
    let has_message = !platform.stderr.is_empty() || is_info && !platform.stdout.is_empty();
    assert!(code == 0 || has_message, "{code} without a message");
    if [1, 2, 3, 5].contains(&code) {
        assert_eq!(disk.snapshot(), before, "INV-4: {:?}", platform.stderr);
    }
    // A usage message has several lines, so line ends are allowed. All other control characters are
    // not.
    for text in platform.stdout.iter().chain(&platform.stderr) {
        let is_printable = |character: char| !character.is_control() || character == '\n';
        assert!(text.chars().all(is_printable), "{text:?}");
    }
}
