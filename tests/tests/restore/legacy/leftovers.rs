//! Tests which files `--restore-from` treats as leftovers of an interrupted run, and which it must
//! keep (INV-3).

use krabka_format_core::filesystem::Filesystem as _;
use krabka_format_core::restore::files_to_replace;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::SimulatedPlatform;

use super::runs::{ONE_DIRECTORY, log_of};

/// The first line of the `meta.properties` that a restore stages.
const COMMENT: &str = "#restored from a metadata log\n";
const STAGED_PROPERTIES: &str = "/d1/meta.properties.tmp";
const SEGMENT: &str = "/d1/__cluster_metadata-0/00000000000000000000.log";

fn restore(disk: &SimulatedFilesystem) -> u8 {
    SimulatedPlatform::new(disk).run(&ONE_DIRECTORY.arguments())
}

#[test]
fn keeps_a_log_that_has_lost_its_meta_properties() {
    let log = || (ONE_DIRECTORY.build)().file(SEGMENT, "the only copy");
    let marked = || log().file(STAGED_PROPERTIES, COMMENT);
    let in_log = |name: &str| format!("/d1/__cluster_metadata-0/{name}");
    for (number, disk) in [
        log(),
        // The staged file of a plain format, and staged files that a crash has torn.
        log().file(STAGED_PROPERTIES, "#\n#Mon Nov 30 06:10:30 UTC 2026\n"),
        log().file(STAGED_PROPERTIES, ""),
        log().file(STAGED_PROPERTIES, [0; 150]),
        log().file(STAGED_PROPERTIES, COMMENT.trim_end()),
        log()
            .file("/marker", COMMENT)
            .link(STAGED_PROPERTIES, "/marker"),
        // A restored node has run, and somebody has renamed its meta.properties.
        marked().file(&in_log("quorum-state"), "{}"),
        marked().file(&in_log("00000000000000000000.index"), ""),
        marked().file("/d1/.lock", ""),
        marked().directory("/d1/orders-0"),
        marked().link(&in_log("00000000000000000009.log"), "/old"),
    ]
    .into_iter()
    .enumerate()
    {
        assert_eq!(restore(&disk), 3, "{number}");
        assert_eq!(disk.steps(), [""; 0], "{number}");
    }
    assert_eq!(restore(&marked()), 0);
}

/// Without its marker, an old segment that a power cut brings back would look like a user's log.
#[test]
fn syncs_the_emptied_log_before_it_removes_the_marker() {
    let disk = (ONE_DIRECTORY.build)()
        .file(SEGMENT, "a torn copy")
        .file(STAGED_PROPERTIES, COMMENT);
    assert_eq!(restore(&disk), 0);
    let steps = disk.steps();
    let removal_of = |path| {
        let removal = format!("remove_file {path}");
        steps.iter().position(|step| *step == removal).unwrap()
    };
    let between = &steps[removal_of(SEGMENT)..removal_of(STAGED_PROPERTIES)];
    let sync = "sync /d1/__cluster_metadata-0".to_owned();
    assert!(between.contains(&sync), "{steps:#?}");
}

#[test]
fn finishes_after_a_marker_that_is_torn_anywhere() {
    let undisturbed = (ONE_DIRECTORY.build)();
    assert_eq!(restore(&undisturbed), 0);
    for length in 0..=COMMENT.len() {
        for zeros in [0, 100] {
            let torn = [&COMMENT.as_bytes()[..length], &vec![0; zeros]].concat();
            let disk = (ONE_DIRECTORY.build)().directory("/d1/__cluster_metadata-0");
            let disk = disk.file(STAGED_PROPERTIES, torn);
            assert_eq!(restore(&disk), 0, "{length}");
            assert_eq!(log_of(&disk), log_of(&undisturbed));
        }
    }
}

/// The host of the sandbox lets its guest remove exactly these files.
#[test]
fn grants_only_the_files_of_an_unfinished_restore() {
    let to_replace = |disk: SimulatedFilesystem| {
        let unfinished = files_to_replace(disk.open("/d1").unwrap().directory.as_ref())?;
        Some((unfinished.has_marker, unfinished.files.len()))
    };
    let empty = || SimulatedFilesystem::new().directory("/d1");
    let log = || empty().file(SEGMENT, "the only copy");
    let marked = || log().file(STAGED_PROPERTIES, COMMENT);
    assert_eq!(to_replace(marked()), Some((true, 1)));
    assert_eq!(to_replace(empty()), Some((false, 0)));
    let plain_format = empty().file(STAGED_PROPERTIES, "#\n#Mon Nov 30 06:10:30 UTC 2026\n");
    assert_eq!(to_replace(plain_format), Some((false, 0)));
    assert_eq!(to_replace(log()), None);
    assert_eq!(to_replace(marked().file("/d1/meta.properties", "")), None);
}
