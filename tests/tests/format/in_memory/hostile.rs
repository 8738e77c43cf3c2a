//! Hostile directory trees, entropy and clocks. A run never panics. If it is
//! refused, it changes nothing.

use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;

use crate::runs::marker;

const ARGUMENTS: [&str; 4] = [
    "--node-id=1",
    "--log-dir=/d1",
    "-s",
    "--controller-listener=c:1",
];

/// The names that a run writes in a log directory.
const NAMES: [&str; 5] = [
    "meta.properties",
    "meta.properties.tmp",
    "bootstrap.json",
    "bootstrap.records.bin",
    "__cluster_metadata-0",
];

/// Runs the formatter on `disk`. Checks the exit code, and that nothing was
/// changed. Returns standard error.
fn assert_refused(disk: &SimulatedFilesystem, code: u8) -> Vec<String> {
    let before = disk.snapshot();
    let mut platform = SimulatedPlatform::new(disk);
    assert_eq!(platform.run(&ARGUMENTS), code, "{:?}", platform.stderr);
    assert_eq!(disk.snapshot(), before);
    assert_eq!(disk.operations(), [""; 0]);
    for line in platform.stdout.iter().chain(&platform.stderr) {
        assert!(!line.chars().any(char::is_control), "{line:?}");
    }
    platform.stderr
}

/// Asserts a refusal with exit code 3 and a single line, and returns the line.
fn refusal_line(disk: &SimulatedFilesystem) -> String {
    let [line] = assert_refused(disk, 3).try_into().expect("one line");
    line
}

fn crowded_disk() -> SimulatedFilesystem {
    SimulatedFilesystem::new().empty_files((0..5000).map(|number| format!("/d1/{number:04}")))
}

#[test]
fn names_five_entries_of_a_crowded_directory() {
    let line = refusal_line(&crowded_disk());
    let (_, names) = line.split_once("it holds ").unwrap();
    let (names, _) = names.split_once(" and more, which").unwrap();
    assert_eq!(names.split(", ").count(), 5, "{line}");
}

#[test]
fn keeps_the_leftovers_in_a_crowded_directory() {
    let disk = crowded_disk()
        .file("/d1/meta.properties.tmp", "")
        .file("/d1/bootstrap.json", "");
    assert_refused(&disk, 3);
}

#[test]
fn escapes_names() {
    let disk = SimulatedFilesystem::new()
        .file("/d1/a\nb", "")
        .file("/d1/\u{1b}[2J", "")
        .file("/d1/\u{9b}\u{7f}", "");
    let line = refusal_line(&disk);
    for shown in ["a\\nb", "\\u{1b}[2J", "\\u{9b}\\u{7f}"] {
        assert!(line.contains(shown), "{line}");
    }
    let mut platform = SimulatedPlatform::new(&disk);
    platform.run(&[
        "--node-id=1",
        "--log-dir=/new\n\u{1b}c",
        "--ignore=pasted-text,list-as-one-value",
    ]);
    assert_eq!(
        platform.stdout[0],
        "Formatting metadata directory /new\\n\\u{1b}c with metadata.version 4.3-IV0."
    );
}

#[test]
fn refuses_a_symbolic_link_with_a_name_of_the_formatter() {
    for name in NAMES {
        for target in ["/elsewhere", "/elsewhere/file", "nowhere", name] {
            let disk = SimulatedFilesystem::new()
                .file("/elsewhere/file", "precious")
                .link(&format!("/d1/{name}"), target);
            let line = refusal_line(&disk);
            let cause = match name {
                "meta.properties" => "a meta.properties that is a symlink".to_owned(),
                _ => format!("it holds {name}, which krabka-format did not write"),
            };
            assert!(line.contains(&cause), "{line}");
        }
    }
}

#[test]
fn refuses_a_link_in_place_of_the_zero_checkpoint() {
    let checkpoint = "/d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
    let disk = SimulatedFilesystem::new()
        .file("/elsewhere/file", "precious")
        .link(checkpoint, "/elsewhere/file");
    let line = refusal_line(&disk);
    assert!(line.contains(&checkpoint["/d1/".len()..]), "{line}");
}

#[test]
fn refuses_entries_of_the_wrong_type() {
    for name in NAMES {
        let path = format!("/d1/{name}");
        let mut disks = vec![SimulatedFilesystem::new().fifo(&path)];
        if name == "__cluster_metadata-0" {
            disks.push(SimulatedFilesystem::new().file(&path, ""));
        } else {
            disks.push(SimulatedFilesystem::new().directory(&path));
        }
        for disk in disks {
            let lines = assert_refused(&disk, 3);
            assert!(lines.iter().any(|line| line.contains(name)), "{lines:?}");
        }
    }
}

#[test]
fn never_clears_the_metadata_log_of_a_running_node() {
    let disk = SimulatedFilesystem::new()
        .file("/d1/bootstrap.json", "")
        .file(
            "/d1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
            "",
        )
        .file("/d1/__cluster_metadata-0/00000000000000000000.log", "data");
    let line = refusal_line(&disk);
    assert!(
        line.contains("__cluster_metadata-0/00000000000000000000.log"),
        "{line}"
    );
}

/// Only the first entries of a directory are listed, and `.lock` may not be among them.
#[test]
fn finds_a_running_broker_with_many_partitions() {
    let mut disk = SimulatedFilesystem::new().file("/d1/.lock", "");
    for number in 0..200 {
        disk = disk.directory(&format!("/d1/orders-{number}"));
    }
    let line = refusal_line(&disk.locked("/d1/.lock"));
    assert!(line.ends_with(": a broker uses the directory."), "{line}");
}

#[test]
fn refuses_an_invalid_marker() {
    let huge = vec![b'#'; (1 << 20) + 1];
    let nul = vec![0; 4096];
    let mut padded = marker(1);
    padded.resize(1 << 20, b'\n');
    for (bytes, cause) in [
        (
            huge,
            "cannot read /d1/meta.properties: the file is too large",
        ),
        (nul, "cannot read /d1/meta.properties: "),
        (Vec::new(), "cannot read /d1/meta.properties: "),
    ] {
        let disk = SimulatedFilesystem::new().file("/d1/meta.properties", bytes);
        let [line, refusal] = &assert_refused(&disk, 3)[..] else {
            panic!("there are not two lines")
        };
        assert!(line.starts_with(cause), "{line}");
        assert!(refusal.ends_with("/d1. Cannot continue."), "{refusal}");
    }
    // A marker of the maximum size is read.
    let disk = SimulatedFilesystem::new().file("/d1/meta.properties", padded);
    let mut platform = SimulatedPlatform::new(&disk);
    assert_eq!(platform.run(&ARGUMENTS), 3);
    assert!(platform.stderr[0].contains("is already formatted"));
}

#[test]
fn fails_if_entropy_fails_or_repeats_itself() {
    let two_directories = || SimulatedFilesystem::new().directory("/d1").directory("/d2");
    let arguments = ["--node-id=1", "--log-dir=/d1,/d2"];
    for (platform, disk, cause) in [
        {
            let disk = two_directories();
            let platform = SimulatedPlatform::new(&disk).without_entropy("no\nluck");
            (platform, disk, "no random bytes: no\\nluck")
        },
        {
            let disk = two_directories();
            let platform = SimulatedPlatform::new(&disk).repeating([7; 16]);
            (platform, disk, "the random source gave only unusable ids")
        },
    ] {
        let mut platform = platform;
        let before = disk.snapshot();
        assert_eq!(platform.run(&arguments), 4);
        assert!(
            platform.stderr[0].starts_with(cause),
            "{:?}",
            platform.stderr
        );
        assert_eq!(disk.snapshot(), before);
    }
}

#[test]
fn needs_no_entropy_if_all_ids_are_given() {
    let disk = SimulatedFilesystem::new().directory("/d1");
    let mut platform = SimulatedPlatform::new(&disk).without_entropy("none");
    let id = "AQIDBAUGBwgJCgsMDQ4PEA";
    let given = [
        "--node-id=1",
        "--log-dir=/d1",
        "-t",
        id,
        "--directory-id",
        id,
    ];
    assert_eq!(platform.run(&given), 0, "{:?}", platform.stderr);
}

/// A time outside of the years 1970 to 9999 is written as the nearest date in
/// this range (`properties::java_date`).
#[test]
fn accepts_any_time() {
    let first = "#Thu Jan 01 00:00:00 UTC 1970";
    let last = "#Fri Dec 31 23:59:59 UTC 9999";
    for (now_ms, date) in [
        (0, first),
        (999, first),
        (-1, first),
        (i64::MIN, first),
        (253_402_300_799_999, last),
        (253_402_300_800_000, last),
        (i64::MAX, last),
    ] {
        let disk = SimulatedFilesystem::new().directory("/d1");
        let mut platform = SimulatedPlatform::new(&disk).at(now_ms);
        assert_eq!(platform.run(&ARGUMENTS), 0, "{now_ms}");
        let text = String::from_utf8(disk.bytes("/d1/meta.properties").unwrap()).unwrap();
        assert_eq!(text.lines().nth(1), Some(date), "{now_ms}");
        assert_eq!(
            SimulatedPlatform::new(&disk).run(&ARGUMENTS),
            3,
            "the marker is invalid"
        );
    }
}
