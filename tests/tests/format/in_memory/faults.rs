//! Injects each I/O error at each step, and tests that a rerun finishes the format.

use krabka_format_formatter::filesystem::{ErrorKind, Operation};
use krabka_format_tests::interruptions::{Baseline, check_each_fault};
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;
use serde_json::Value;

use crate::runs::{self, marker};

#[test]
fn slow_finishes_the_job_after_a_fault_at_any_step() {
    let runs = runs::all_with_kafka_storage().into_iter();
    let checked: usize = runs
        .map(|run| check_each_fault(&Baseline::record(run)))
        .sum();
    println!("{checked} faults");
    assert!(checked > 1500, "only {checked} faults");
}

#[test]
fn fails_if_a_formatted_directory_cannot_be_synced() {
    let build = || SimulatedFilesystem::new().file("/d1/meta.properties", marker(1));
    let arguments = ["--node-id=1", "--log-dir=/d1"];
    for (step, operation, path) in [
        (0, "sync_file /d1/meta.properties", "/d1/meta.properties"),
        (1, "sync /d1", "/d1"),
    ] {
        for (flag, read_only_code) in [(None, 3), (Some("--ignore-formatted"), 0)] {
            let arguments: Vec<&str> = arguments.into_iter().chain(flag).collect();
            let disk = build();
            disk.fail_at(step, ErrorKind::InputOutput);
            let mut platform = SimulatedPlatform::new(&disk);
            assert_eq!(platform.run(&arguments), 4, "{operation}");
            let message = format!("cannot sync {path}: input/output error");
            let retry = "A retry can help if the device recovers: check the system log.";
            assert_eq!(platform.stderr, [message.as_str(), retry]);
            assert_eq!(platform.stdout, [""; 0]);
            assert_eq!(disk.steps().last().unwrap(), operation);

            let disk = build();
            disk.fail_at(step, ErrorKind::ReadOnly);
            let mut platform = SimulatedPlatform::new(&disk);
            assert_eq!(platform.run(&arguments), read_only_code, "{operation}");
        }
    }
}

/// Checks INV-5 for a user who may not open the directory. The run succeeds,
/// and a note says that directories cannot be synced.
#[test]
fn accepts_a_formatted_directory_that_may_not_be_opened() {
    let disk = SimulatedFilesystem::new().file("/d1/meta.properties", marker(1));
    let before = disk.snapshot();
    disk.fail_at(1, ErrorKind::PermissionDenied);
    let mut platform = SimulatedPlatform::new(&disk);
    let arguments = ["--node-id=1", "--log-dir=/d1", "--ignore-formatted"];
    assert_eq!(platform.run(&arguments), 0);
    assert_eq!(disk.steps().last().unwrap(), "sync /d1");
    let [note] = platform.stderr.as_slice() else {
        panic!("{:?}", platform.stderr);
    };
    assert!(
        note.starts_with("Note: directories cannot be synced"),
        "{note}"
    );
    assert_eq!(disk.snapshot(), before);

    // If the marker itself may not be opened, the run fails.
    let disk = SimulatedFilesystem::new().file("/d1/meta.properties", marker(1));
    disk.fail_at(0, ErrorKind::PermissionDenied);
    assert_eq!(SimulatedPlatform::new(&disk).run(&arguments), 4);
}

#[test]
fn prints_one_note_if_directories_cannot_be_synced() {
    let disk = SimulatedFilesystem::new()
        .directory("/d1")
        .directory("/d2")
        .without_directory_sync();
    let mut platform = SimulatedPlatform::new(&disk);
    assert_eq!(
        platform.run(&["--node-id=1", "--log-dir=/d1,/d2", "--krabka-version=1.0"]),
        0
    );
    let [note] = platform.stderr.as_slice() else {
        panic!("{:?}", platform.stderr);
    };
    assert!(
        note.starts_with("Note: directories cannot be synced here."),
        "{note}"
    );
    let published: Vec<String> = disk
        .operations()
        .into_iter()
        .skip_while(|operation| !operation.starts_with("rename"))
        .collect();
    assert_eq!(
        published,
        [
            "rename /d2/meta.properties.tmp /d2/meta.properties",
            "sync /d2",
            "sync_file /d2/meta.properties",
            "rename /d1/meta.properties.tmp /d1/meta.properties",
            "sync /d1",
            "sync_file /d1/meta.properties",
        ]
    );
}

/// The report must not repeat the state from before the run.
#[test]
fn reports_no_state_of_a_changed_directory_that_cannot_be_read_again() {
    let disk = SimulatedFilesystem::new().file("/d1/meta.properties", marker(1));
    disk.before_next(Operation::Create, |disk| {
        drop(
            disk.clone()
                .inaccessible("/d1", ErrorKind::TooManyOpenFiles),
        );
    });
    // The first two steps sync /d1, and the next one creates /d2.
    disk.fail_at(4, ErrorKind::InputOutput);
    let mut platform = SimulatedPlatform::new(&disk);
    let code = platform.run(&["--node-id=1", "--log-dir=/d1,/d2", "-g", "--json"]);
    assert_eq!(code, 4, "{:?}", platform.stderr);
    let report: Value = serde_json::from_str(&platform.stdout.concat()).unwrap();
    assert_eq!(report["directories"][0]["after"], "formatted");
    assert_eq!(report["directories"][1]["after"], "unreadable");
}
