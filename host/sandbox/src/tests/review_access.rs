//! The grant of `kafka-storage format`: that of a format, with the read access of `doctor` and a copy
//! of the configuration.

use super::fixture::Fixture;
use super::format_access::CHANGES;
use super::puppet::{AS_DIRECTORY, Puppet, READ};
use super::*;

const FIRST_HANDLE: u64 = 3;
const SEGMENT: &str = "orders-0/00000000000000000000.log";
const METADATA_SEGMENT: &str = "__cluster_metadata-0/00000000000000000000.log";

/// Runs the intruder on the first handle, in the order of their names. Returns whether it succeeded.
fn succeeds(fixture: &Fixture, names: &[&str], attempt: &[&str]) -> bool {
    let log_directories: Vec<String> = names.iter().map(|name| fixture.path(name)).collect();
    let mut opened = handles::open(&log_directories, false);
    opened.allow_review(&log_directories);
    let arguments = [&["intruder"], attempt].concat();
    let (ended, _) = run_hostile_with(&arguments, opened, TimeLimit::default());
    ended.expect("it ends by itself") == 0
}

/// Like [`succeeds`], but reads a file through a handle on each directory, as the formatter does.
fn reads(fixture: &Fixture, names: &[&str], path: &str) -> bool {
    let log_directories: Vec<String> = names.iter().map(|name| fixture.path(name)).collect();
    let mut opened = handles::open(&log_directories, false);
    opened.allow_review(&log_directories);
    let guest = guest::load_hostile("puppet").expect("it was compiled");
    let mut puppet = Puppet::new(&guest, opened);
    let (directory, name) = path.rsplit_once('/').unwrap_or((".", path));
    let directory = puppet.open(FIRST_HANDLE, directory, AS_DIRECTORY, READ);
    directory.is_ok_and(|directory| puppet.open(directory, name, 0, READ).is_ok())
}

#[test]
fn a_format_that_may_write_reads_the_logs_of_its_node() {
    let fixture = Fixture::new();
    for names in [&["node", "unfinished"][..], &["unfinished"]] {
        for path in [SEGMENT, METADATA_SEGMENT, "notes"] {
            assert!(reads(&fixture, names, path), "{names:?} {path}");
        }
    }
}

#[test]
fn a_rerun_with_nothing_to_format_reads_no_log() {
    let fixture = Fixture::new();
    assert!(reads(&fixture, &["node"], "meta.properties"));
    for path in [SEGMENT, METADATA_SEGMENT, "notes"] {
        assert!(!reads(&fixture, &["node"], path), "{path}");
    }
}

#[test]
fn nothing_beside_or_above_a_log_directory_is_read() {
    let fixture = Fixture::new();
    let absolute = fixture.path("elsewhere/secret");
    // The first handle of the second list is on the folder that holds all the directories.
    for names in [
        &["node", "unfinished"][..],
        &["unfinished"],
        &["absent/d", "node"],
    ] {
        for path in [
            "elsewhere/secret",
            "node/notes",
            "../elsewhere/secret",
            "__cluster_metadata-0/../../elsewhere/secret",
            "link",
            "link-to-directory/secret",
            "pipe",
            &absolute,
        ] {
            assert!(!reads(&fixture, names, path), "{names:?} {path}");
            assert!(!succeeds(&fixture, names, &["r", path]), "{names:?} {path}");
        }
        assert!(!succeeds(&fixture, names, &["l", ".."]), "{names:?}");
    }
    assert!(!succeeds(&fixture, &["absent/d", "node"], &["l", "."]));
}

#[test]
fn what_is_read_for_the_review_is_never_changed() {
    let fixture = Fixture::new();
    let before = fixture.snapshot();
    for names in [&["node", "unfinished"][..], &["unfinished"]] {
        for path in [
            "orders-0",
            SEGMENT,
            METADATA_SEGMENT,
            "notes",
            "link",
            "new",
        ] {
            let moves = ["n", "h", "s"].map(|how| vec![how, path, "meta.properties"]);
            for attempt in CHANGES.map(|how| vec![how, path]).into_iter().chain(moves) {
                assert!(
                    !succeeds(&fixture, names, &attempt),
                    "{names:?} {attempt:?}"
                );
            }
        }
        for on_an_open_file in ["W", "z", "F", "A"] {
            assert!(!succeeds(&fixture, names, &[on_an_open_file, "notes"]));
        }
    }
    assert_eq!(fixture.snapshot(), before);
    assert!(succeeds(
        &fixture,
        &["unfinished"],
        &["u", "bootstrap.json"]
    ));
}

#[test]
fn the_configuration_is_a_copy_that_leads_nowhere() {
    let fixture = Fixture::new();
    let before = fixture.snapshot();
    let mut inputs = SandboxInputs::default();
    let copy = Ok(b"node.id=1".to_vec().into());
    inputs.files.insert(fixture.path("elsewhere/secret"), copy);
    let succeeds = |attempt: [&str; 2]| {
        let mut opened = handles::Preopens::default();
        handles::configurations::add_files(&mut opened, &inputs);
        let arguments = [&["intruder"], &attempt[..]].concat();
        let (ended, _) = run_hostile_with(&arguments, opened, TimeLimit::default());
        ended.expect("it ends by itself") == 0
    };
    assert!(succeeds(["r", "."]));
    for how in CHANGES.into_iter().chain(["l", "W", "z"]) {
        assert!(!succeeds([how, "."]), "{how}");
    }
    for path in ["..", "../secret", "../../node/notes"] {
        assert!(!succeeds(["r", path]), "{path}");
    }
    assert_eq!(fixture.snapshot(), before);
}
