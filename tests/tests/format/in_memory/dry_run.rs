//! Tests that a dry run ends with the same exit code and error as the real run.

use krabka_format_formatter::filesystem::{ErrorKind, Filesystem as _, Room};
use krabka_format_tests::memory::{Content, SimulatedFilesystem};
use krabka_format_tests::platform::SimulatedPlatform;

use crate::runs;

/// Runs the command as a dry run, which must change nothing, and then for real. Both runs must end
/// with the same exit code and for the same reason. Returns the exit code.
fn assert_dry_run_matches(disk: &SimulatedFilesystem, arguments: &[&str], label: &str) -> u8 {
    let before = disk.snapshot();
    let mut dry = SimulatedPlatform::new(disk);
    let code = dry.run(&[arguments, &["--dry-run"]].concat());
    assert_eq!(disk.snapshot(), before, "{label}");
    assert_eq!(disk.operations(), [""; 0], "{label}");
    let mut real = SimulatedPlatform::new(disk);
    assert_eq!(real.run(arguments), code, "{label}: {:?}", real.stderr);
    assert_eq!(reason(&dry, code), reason(&real, code), "{label}");
    code
}

/// Returns the lines that say why a run failed: the last line, and with exit code 4 also the line
/// before it.
fn reason(platform: &SimulatedPlatform, code: u8) -> Vec<&str> {
    let lines = match code {
        0 => 0,
        4 => 2,
        _ => 1,
    };
    let last = platform.stderr.iter().rev().take(lines);
    last.map(String::as_str).collect()
}

/// Returns the directories of a disk.
fn directories(disk: &SimulatedFilesystem) -> Vec<String> {
    let contents = disk.contents().into_iter();
    let directories = contents.filter(|(_, content)| *content == Content::Directory);
    directories.map(|(path, _)| path).collect()
}

#[test]
fn finds_each_unchangeable_directory_in_a_dry_run() {
    let mut failures = 0;
    let mut successes = 0;
    for run in runs::all() {
        for path in directories(&(run.build)()) {
            for kind in [ErrorKind::ReadOnly, ErrorKind::PermissionDenied] {
                let label = format!("{}, {path}: {kind}", run.name);
                let disk = (run.build)().unchangeable(&path, kind);
                match assert_dry_run_matches(&disk, &run.arguments(), &label) {
                    0 => successes += 1,
                    4 => failures += 1,
                    code => panic!("{label}: {code}"),
                }
            }
        }
    }
    assert!(
        failures > 20 && successes > 10,
        "{failures} fail, {successes} succeed"
    );
}

/// A leftover beside a `meta.properties` does no harm, so it must not keep a run from finishing the
/// job of an interrupted run (INV-2).
#[test]
fn leaves_a_leftover_in_a_formatted_directory_that_may_not_be_changed() {
    let run = runs::resumed_after_a_race();
    for kind in [ErrorKind::ReadOnly, ErrorKind::PermissionDenied] {
        let disk = (run.build)().unchangeable("/d2", kind.clone());
        let code = assert_dry_run_matches(&disk, &run.arguments(), run.name);
        assert_eq!(code, 0, "{kind}");
        assert!(disk.bytes("/d2/meta.properties.tmp").is_some(), "{kind}");
        assert!(disk.bytes("/d1/meta.properties").is_some(), "{kind}");
    }
}

/// With project quotas, directories on one device can report different limits. Directories that
/// report the same free space share it.
#[test]
fn counts_the_free_space_that_each_directory_reports() {
    let room = |entries| Room {
        blocks: 100,
        entries,
    };
    // The run creates three files in `/d1`, and one file in `/d2`.
    for (d1, d2, code) in [
        (3, 100, 0),
        (100, 1, 0),
        (2, 100, 4),
        (100, 0, 4),
        (4, 4, 0),
        (3, 3, 4),
    ] {
        let disk = runs::with_directories(&["/d1", "/d2"])
            .free_space("/d1", room(d1))
            .free_space("/d2", room(d2));
        let mut platform = SimulatedPlatform::new(&disk);
        let found = platform.run(&["--node-id=1", "--log-dir=/d1,/d2", "--dry-run"]);
        assert_eq!(found, code, "{d1} {d2}: {:?}", platform.stderr);
    }
}

#[test]
fn finds_each_locked_directory_in_a_dry_run() {
    for run in runs::all() {
        for path in directories(&(run.build)()) {
            let disk = (run.build)();
            let other = disk.for_process(7).open(&path);
            let lock = other.as_ref().map(|opened| opened.directory.lock());
            if !matches!(lock, Ok(Ok(_))) {
                continue; // it cannot be locked
            }
            assert_dry_run_matches(&disk, &run.arguments(), &format!("{}, {path}", run.name));
        }
    }
}
