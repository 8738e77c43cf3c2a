//! Runs that are refused, or that find nothing to do. They change no byte, no entry and no time
//! stamp (INV-4, INV-5). A run that leaves out an unreadable data directory changes only the other
//! directories.

use krabka_format_formatter::filesystem::{ErrorKind, Filesystem as _, Operation, Readers};
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;

use crate::runs::marker;

/// A refused run: its name, the disk, the arguments, the exit code, and a part of the message. The
/// advice about a retry may follow the message.
type Refusal = (
    &'static str,
    fn() -> SimulatedFilesystem,
    &'static [&'static str],
    u8,
    &'static str,
);

fn disk() -> SimulatedFilesystem {
    SimulatedFilesystem::new().directory("/d1")
}

fn formatted_disk() -> SimulatedFilesystem {
    disk().file("/d2/meta.properties", marker(2))
}

const REFUSALS: &[Refusal] = &[
    ("no log directory", disk, &[], 2, "--log-dir"),
    (
        "a release that does not exist",
        disk,
        &["--log-dir=/d1,/new", "-r", "9.9"],
        5,
        "Unknown metadata.version '9.9'",
    ),
    (
        "a voter set that does not parse",
        disk,
        &["--log-dir=/d1,/new", "-I", "1@c:9093"],
        4,
        "No colon following port could be found.",
    ),
    (
        "one log directory inside another",
        disk,
        &["--log-dir=/d1,/d1/new"],
        3,
        "is inside log directory /d1",
    ),
    (
        "a foreign directory",
        || disk().file("/d2/topic-0/log", ""),
        &["--log-dir=/d1,/new,/d2"],
        3,
        "it holds topic-0, which krabka-format did not write",
    ),
    (
        "the root of a volume",
        || disk().directory("/d2/lost+found"),
        &["--log-dir=/d2"],
        3,
        "use a sub-directory of it",
    ),
    (
        "an unreadable metadata log directory",
        || disk().file("/d2/meta.properties", ""),
        &["--log-dir=/d2,/d1"],
        3,
        "Encountered I/O error in metadata log directory /d2. Cannot continue.",
    ),
    (
        "another cluster",
        formatted_disk,
        &["--log-dir=/d1,/d2", "-g", "-t", "AQIDBAUGBwgJCgsMDQ4PEA"],
        3,
        "Invalid cluster.id in: /d2/meta.properties. Expected AQIDBAUGBwgJCgsMDQ4PEA",
    ),
    (
        "one directory id twice",
        || formatted_disk().file("/d3/meta.properties", marker(2)),
        &["--log-dir=/d1,/d2,/d3", "-g"],
        3,
        "Duplicate directory ID",
    ),
    (
        "a formatted data directory, and an empty metadata log directory",
        formatted_disk,
        &["--log-dir=/d1,/d2"],
        3,
        "Log directory /d2 is already formatted.",
    ),
    (
        "a formatted data directory, and an absent metadata log directory",
        formatted_disk,
        &["--log-dir=/new,/d2"],
        3,
        "Log directory /d2 is already formatted.",
    ),
    (
        "a metadata log in a data directory, and an absent metadata log directory",
        || formatted_disk().file("/d2/__cluster_metadata-0/quorum-state", "{}"),
        &[
            "--log-dir=/new,/d2",
            "-s",
            "--controller-listener=c:9093",
            "-g",
        ],
        3,
        "No node starts with these directories: pass --metadata-log-dir /d2.",
    ),
    (
        // The metadata log directory is published last, so no interrupted run leaves this state.
        "a formatted metadata log directory, and a data directory with unfinished files",
        || formatted_disk().file("/d3/meta.properties.tmp", marker(3)),
        &["--log-dir=/d2,/d3"],
        3,
        "Log directory /d2 is already formatted.",
    ),
    (
        "the roles were swapped after an interrupted run",
        || {
            formatted_disk()
                .file("/d1/meta.properties.tmp", marker(1))
                .file("/d1/bootstrap.records.bin", "")
        },
        &["--log-dir=/d2,/d1"],
        3,
        "Log directory /d2 is already formatted.",
    ),
    (
        "interrupted while publishing, and resumed with another cluster id",
        || formatted_disk().file("/d1/meta.properties.tmp", marker(1)),
        &["--log-dir=/d1,/d2", "-t", "AQIDBAUGBwgJCgsMDQ4PEA"],
        3,
        "Invalid cluster.id in: /d2/meta.properties.",
    ),
    (
        "interrupted while publishing, and resumed as another node",
        || formatted_disk().file("/d1/meta.properties.tmp", marker(1)),
        &["--log-dir=/d1,/d2", "--node-id=7"],
        3,
        "Stored node id 1 doesn't match previous node id 7 in /d2/meta.properties.",
    ),
];

/// Returns the arguments, with the node id 1 if they have no node id.
fn with_node_id(arguments: &[&'static str]) -> Vec<&'static str> {
    let mut all = arguments.to_vec();
    if !all.iter().any(|argument| argument.starts_with("--node-id")) {
        all.push("--node-id=1");
    }
    all
}

#[test]
fn changes_nothing_in_a_refused_run() {
    for (name, build, arguments, code, message) in REFUSALS {
        let disk = build();
        let before = disk.snapshot();
        let mut platform = SimulatedPlatform::new(&disk);
        let found = platform.run(&with_node_id(arguments));
        let mut lines = platform.stderr.iter().rev();
        let last = lines
            .find(|line| !line.starts_with("A retry "))
            .expect("a refusal says why");
        let has_retry_advice = platform.stderr.last() != Some(last);
        assert_eq!(
            has_retry_advice,
            *code == 4,
            "{name}: {:?}",
            platform.stderr
        );
        assert_eq!(found, *code, "{name}: {last}");
        assert!(last.contains(message), "{name}: {last}");
        assert_eq!(disk.snapshot(), before, "{name}");
        let only_syncs = disk
            .operations()
            .iter()
            .all(|operation| operation.starts_with("sync"));
        let is_formatted = message.contains("already formatted");
        assert!(
            only_syncs && is_formatted || disk.operations().is_empty(),
            "{name}"
        );
        assert_eq!(is_formatted, !disk.operations().is_empty(), "{name}");
    }
}

#[test]
fn changes_nothing_over_formatted_directories_and_exits_0() {
    let disk = formatted_disk().file("/d1/meta.properties", marker(1));
    let before = disk.snapshot();
    let mut platform = SimulatedPlatform::new(&disk);
    assert_eq!(platform.run(&["--node-id=1", "--log-dir=/d1,/d2", "-g"]), 0);
    assert_eq!(
        platform.stdout.last().unwrap(),
        "All of the log directories are already formatted."
    );
    assert_eq!(disk.snapshot(), before);
    assert_eq!(
        disk.operations(),
        [
            "sync_file /d1/meta.properties",
            "sync /d1",
            "sync_file /d2/meta.properties",
            "sync /d2",
        ]
    );
}

#[test]
fn does_not_even_sync_in_a_dry_run() {
    for build in [disk, formatted_disk] {
        let disk = build();
        // A lock would make a real run at the same time fail.
        disk.before_next(Operation::Lock, |_| panic!("a dry run takes a lock"));
        let before = disk.snapshot();
        SimulatedPlatform::new(&disk).run(&["--node-id=1", "--log-dir=/d1,/d2,/new", "--dry-run"]);
        assert_eq!(disk.snapshot(), before);
        assert_eq!(disk.operations(), [""; 0]);
    }
}

/// Checks errors that say nothing about the directory itself, such as too many open files. The run
/// must fail, and not leave the directory out.
#[test]
fn fails_if_a_data_directory_cannot_be_inspected() {
    for kind in [
        ErrorKind::TooManyOpenFiles,
        ErrorKind::OutOfMemory,
        ErrorKind::Interrupted,
    ] {
        for inaccessible in ["/d2/meta.properties", "/d2"] {
            let disk = disk()
                .file("/d2/meta.properties", marker(2))
                .directory("/d3")
                .inaccessible(inaccessible, kind.clone());
            let before = disk.snapshot();
            let mut platform = SimulatedPlatform::new(&disk);
            let code = platform.run(&["--node-id=1", "--log-dir=/d1,/d2,/d3"]);
            assert_eq!(code, 4, "{inaccessible}: {kind}: {:?}", platform.stderr);
            let [cause, retry] = platform.stderr.as_slice() else {
                panic!("{:?}", platform.stderr);
            };
            assert!(
                cause.contains("/d2") && cause.ends_with(&kind.to_string()),
                "{cause}"
            );
            assert!(retry.starts_with("A retry can help "), "{retry}");
            assert_eq!(disk.snapshot(), before);
        }
    }
}

#[test]
fn leaves_out_a_data_directory_that_cannot_be_read() {
    for kind in [ErrorKind::PermissionDenied, ErrorKind::InputOutput] {
        let build = || {
            disk()
                .file("/d2/meta.properties", marker(2))
                .directory("/d3")
        };
        for inaccessible in ["/d2/meta.properties", "/d2"] {
            let disk = build().inaccessible(inaccessible, kind.clone());
            let mut platform = SimulatedPlatform::new(&disk);
            let code = platform.run(&[
                "--node-id=1",
                "--log-dir=/d1,/d2,/d3",
                "--krabka-version=1.0",
            ]);
            assert_eq!(code, 0, "{inaccessible}: {kind}: {:?}", platform.stderr);
            let [cause] = platform.stderr.as_slice() else {
                panic!("{:?}", platform.stderr);
            };
            assert!(
                cause.contains("/d2") && cause.ends_with(&kind.to_string()),
                "{cause}"
            );
            let ignored = "I/O error trying to read log directory /d2. Ignoring...";
            assert!(platform.stdout.iter().any(|line| line == ignored));
            assert_eq!(disk.bytes("/d2/meta.properties"), Some(marker(2)));
            let is_untouched = disk.operations().iter().all(|line| !line.contains("/d2"));
            assert!(is_untouched, "{:?}", disk.operations());

            let disk = build().inaccessible(inaccessible, kind.clone());
            let mut platform = SimulatedPlatform::new(&disk);
            assert_eq!(platform.run(&["--node-id=1", "--log-dir=/d2,/d1"]), 3);
            assert_eq!(disk.operations(), [""; 0]);
        }
    }
}

/// Another run may publish the directory between two reads of the directory.
/// The run must not report a state that mixes the results of both reads.
#[test]
fn reports_a_directory_as_formatted_if_it_is_published_meanwhile() {
    let publish = |disk: &SimulatedFilesystem| {
        let d1 = disk.open("/d1").unwrap().directory;
        d1.create_file("meta.properties", &marker(1), Readers::Everybody)
            .unwrap();
    };
    for (flag, code) in [(None, 3), (Some("--ignore-formatted"), 0)] {
        let disk = SimulatedFilesystem::new().directory("/d1");
        disk.before_next(Operation::List, publish);
        let mut platform = SimulatedPlatform::new(&disk);
        let arguments: Vec<&str> = ["--node-id=1", "--log-dir=/d1"]
            .into_iter()
            .chain(flag)
            .collect();
        assert_eq!(platform.run(&arguments), code, "{:?}", platform.stderr);
        let output = [platform.stderr, platform.stdout].concat();
        assert!(
            output.iter().all(|line| line.contains("already formatted")),
            "{output:?}"
        );
    }
}

/// Another run formats a data directory as its metadata log directory, before this run locks the
/// directory. The answer must be the same as if the other run had ended before this run began.
#[test]
fn refuses_a_metadata_log_that_appears_after_the_survey() {
    let format = |disk: &SimulatedFilesystem| {
        let mut other = SimulatedPlatform::new(disk).seeded(7);
        let code = other.run(&["--node-id=1", "--log-dir=/d1", "-N"]);
        assert_eq!(code, 0, "{:?}", other.stderr);
    };
    for is_raced in [false, true] {
        let disk = SimulatedFilesystem::new().directory("/d1").directory("/d2");
        if is_raced {
            disk.before_next(Operation::Lock, format);
        } else {
            format(&disk);
        }
        let mut platform = SimulatedPlatform::new(&disk);
        let code = platform.run(&["--node-id=1", "--log-dir=/d2,/d1", "-g"]);
        assert_eq!(code, 3, "{is_raced}: {:?}", platform.stderr);
        assert_eq!(
            platform.stderr,
            [
                "/d1 holds a metadata log, but the metadata log directory is /d2. No node starts \
                 with these directories: pass --metadata-log-dir /d1."
            ],
            "{is_raced}"
        );
        assert!(disk.bytes("/d2/meta.properties").is_none(), "{is_raced}");
    }
}

/// Checks a directory in which another run clears the leftovers of an
/// unfinished run. The other run also locks the directory.
#[test]
fn reports_the_lock_if_the_metadata_log_is_removed_meanwhile() {
    let clear = |disk: &SimulatedFilesystem| {
        let d2 = disk.open("/d2").unwrap().directory;
        d2.remove_directory("__cluster_metadata-0").unwrap();
        let other = disk.for_process(7).open("/d2").unwrap().directory;
        other.lock().unwrap();
        // The other run keeps the lock until its process ends.
        std::mem::forget(other);
    };
    let disk = SimulatedFilesystem::new()
        .directory("/d1")
        .directory("/d2/__cluster_metadata-0");
    // The next directory that is opened by its name is the directory of the metadata log.
    disk.before_next(Operation::Open, clear);
    let mut platform = SimulatedPlatform::new(&disk);
    let code = platform.run(&["--node-id=1", "--log-dir=/d1,/d2"]);
    assert_eq!(code, 4, "{:?}", platform.stderr);
    assert_eq!(
        platform.stderr,
        [
            "Log directory /d2 is locked by process 7.",
            "A retry can help when the other process has exited."
        ]
    );
}

/// The user loses the permission after the survey.
#[test]
fn fails_if_a_directory_becomes_unreadable_before_it_is_locked() {
    let deny = |disk: &SimulatedFilesystem| {
        drop(disk.clone().denied("/d2"));
    };
    for directories in ["--log-dir=/d1,/d2", "--log-dir=/d2,/d1"] {
        let disk = SimulatedFilesystem::new().directory("/d1").directory("/d2");
        let before = disk.contents();
        disk.before_next(Operation::Lock, deny);
        let mut platform = SimulatedPlatform::new(&disk);
        assert_eq!(platform.run(&["--node-id=1", directories]), 4);
        assert_eq!(
            platform.stderr,
            [
                "cannot lock /d2: permission denied",
                "A retry cannot help until this user may read and write it."
            ]
        );
        assert_eq!(platform.stdout, [""; 0]);
        assert_eq!(disk.contents(), before);
        assert_eq!(disk.operations(), [""; 0]);
    }
}

/// The survey has read the directory, but the second read under the lock fails.
#[test]
fn fails_if_a_directory_cannot_be_inspected_under_its_lock() {
    let exhaust = |disk: &SimulatedFilesystem| {
        let marker = "/d2/meta.properties";
        drop(
            disk.clone()
                .file(marker, "")
                .inaccessible(marker, ErrorKind::TooManyOpenFiles),
        );
    };
    let disk = disk().directory("/d2");
    disk.before_next(Operation::Lock, exhaust);
    let mut platform = SimulatedPlatform::new(&disk);
    let code = platform.run(&["--node-id=1", "--log-dir=/d1,/d2"]);
    assert_eq!(code, 4, "{:?}", platform.stderr);
    assert_eq!(disk.operations(), [""; 0]);
}

/// The leftover does no harm, so the rerun after a crash finishes although it cannot remove it.
#[test]
fn keeps_a_leftover_that_cannot_be_removed() {
    for kind in [ErrorKind::PermissionDenied, ErrorKind::ReadOnly] {
        let disk = formatted_disk()
            .file("/d1/meta.properties.tmp", marker(1))
            .file("/d2/meta.properties.tmp", marker(2))
            .unchangeable("/d2", kind);
        let mut platform = SimulatedPlatform::new(&disk);
        let code = platform.run(&["--node-id=1", "--log-dir=/d1,/d2"]);
        assert_eq!(code, 0, "{:?}", platform.stderr);
    }
}
