//! Tests that entry points without support for `--restore-from` refuse it instead of formatting.
//! `ONE_DIRECTORY` is a valid restore. An empty `disk.steps()` means that nothing was written.

use std::ffi::OsString;

use krabka_format_cli::{Inputs, prepare, run_init};
use krabka_format_core::format::{self, RunOptions, Settings};
use krabka_format_core::ids::NodeId;
use krabka_format_core::{Code, ExitCode, restore};
use krabka_format_tests::platform::{SimulatedPlatform, invocation};

use super::runs::ONE_DIRECTORY;

#[test]
fn the_init_program_points_to_the_full_one() {
    let disk = (ONE_DIRECTORY.build)();
    let words = [&["init"], &ONE_DIRECTORY.arguments()[..]].concat();
    let inputs = Inputs {
        arguments: words.into_iter().map(OsString::from).collect(),
        ..Inputs::default()
    };
    let mut lines = Vec::new();
    let code = run_init(&inputs, &mut SimulatedPlatform::new(&disk), &mut lines);
    assert_eq!(code, ExitCode::Usage);
    assert!(lines[0].text().contains("without -init"), "{lines:?}");
    assert_eq!(disk.steps(), [""; 0]);
}

#[test]
fn a_plain_format_refuses_the_request_of_a_restore() {
    let disk = (ONE_DIRECTORY.build)();
    let platform = &mut SimulatedPlatform::new(&disk);
    let parsed = invocation(&ONE_DIRECTORY.arguments());
    let prepared = prepare(&parsed, Vec::new(), platform).unwrap();
    for request in [prepared.request, parsed.settings.check().unwrap()] {
        let failed = format::run(&request, &prepared.options, platform, &mut |_| {});
        assert_eq!(failed.unwrap_err().error.code(), Code::Usage);
    }
    assert_eq!(disk.steps(), [""; 0]);
}

#[test]
fn the_library_refuses_to_restore_into_the_krabka_layout() {
    let disk = (ONE_DIRECTORY.build)();
    let log = invocation(&ONE_DIRECTORY.arguments()).restore.unwrap();
    // The default layout is krabka's, not Apache Kafka's.
    let request = Settings::new(["/d1"], NodeId::new(1).unwrap());
    let request = request.check().unwrap();
    let options = RunOptions::default();
    let platform = &mut SimulatedPlatform::new(&disk);
    let failed = restore::run(&request, &log, &options, platform, &mut |_| {}, &|_| {});
    assert_eq!(failed.unwrap_err().error.code(), Code::Usage);
    assert_eq!(disk.steps(), [""; 0]);
}
