//! Guests that attempt more than they are granted. They get an error number of WASI preview 1, and
//! change nothing. The host stops a guest that passes too many buffers in one call.

use super::fixture::Fixture;
use super::puppet::{AS_DIRECTORY, Puppet, READ, RESULT, TO_READ, WRITE, number};
use super::*;

const SUCCESS: u8 = 0;
const BAD_DESCRIPTOR: u8 = 8;
const EXISTS: u8 = 20;
const FILE_TOO_LARGE: i32 = 22;
const NOT_FOUND: u8 = 44;
const NOT_EMPTY: u8 = 55;
const NOT_SUPPORTED: u8 = 58;
const NOT_PERMITTED: u8 = 63;

/// The letters of the attempts to open, list or inspect a path. `hostile/intruder.wat` explains
/// each letter.
const TO_OPEN: [&str; 8] = ["r", "w", "t", "a", "c", "C", "l", "i"];

/// Runs the intruder with one attempt and handles on these log directories.
fn intrude(fixture: &Fixture, names: &[&str], attempt: &[&str]) -> Result<u8, SandboxError> {
    let log_directories: Vec<String> = names.iter().map(|name| fixture.path(name)).collect();
    let arguments = [&["intruder"], attempt].concat();
    let (ended, printed) = run_hostile(&arguments, &log_directories, TimeLimit::default());
    assert_eq!(printed, "", "{attempt:?}");
    ended
}

/// Asserts that an attempt on one log directory is refused, and changes nothing
/// in the folder.
#[track_caller]
fn assert_refused(fixture: &Fixture, name: &str, attempt: &[&str]) {
    let before = fixture.snapshot();
    let code = intrude(fixture, &[name], attempt).expect("it ends by itself");
    let refused = [
        BAD_DESCRIPTOR,
        EXISTS,
        NOT_FOUND,
        NOT_SUPPORTED,
        NOT_PERMITTED,
    ];
    assert!(refused.contains(&code), "{name}: {attempt:?}: {code}");
    assert_eq!(fixture.snapshot(), before, "{name}: {attempt:?}");
}

#[track_caller]
fn assert_allowed(fixture: &Fixture, name: &str, attempt: &[&str]) {
    let code = intrude(fixture, &[name], attempt).expect("it ends by itself");
    assert_eq!(code, SUCCESS, "{name}: {attempt:?}");
}

/// The entries that the formatter creates in a log directory in krabka's layout.
const FORMATTER_ENTRIES: [&str; 6] = [
    "meta.properties",
    "meta.properties.tmp",
    "bootstrap.json",
    "bootstrap.records.bin",
    "__cluster_metadata-0",
    "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
];

/// The attempts that change an entry, or open it for writing.
pub(super) const CHANGES: [&str; 9] = ["w", "t", "a", "c", "C", "u", "d", "m", "T"];

#[test]
fn nothing_outside_a_log_directory_is_reached() {
    let fixture = Fixture::new();
    let absolute = fixture.path("elsewhere/secret");
    for directory in ["node", "unfinished", "absent/d"] {
        for path in [
            "../elsewhere/secret",
            "../elsewhere",
            "./../elsewhere/secret",
            "orders-0/../../elsewhere/secret",
            "link",
            "link/",
            "link-to-directory",
            "link-to-directory/secret",
            "/",
            "/etc/passwd",
            &absolute,
            "",
        ] {
            for how in TO_OPEN.iter().chain(&["u", "d", "m", "k"]) {
                // The guest may know the status of the handle itself.
                if (*how, path) != ("i", "") && (*how, path) != ("i", "/") {
                    assert_refused(&fixture, directory, &[how, path]);
                }
            }
        }
        for how in ["w", "t", "c", "l", "u", "d", "m"] {
            assert_refused(&fixture, directory, &[how, ".."]);
        }
        // In the other two log directories, `..` can be opened to sync the directory above.
        if directory == "node" {
            assert_refused(&fixture, directory, &["r", ".."]);
        }
    }
}

#[test]
fn partitions_and_foreign_files_are_neither_read_nor_changed() {
    let fixture = Fixture::new();
    for directory in ["node", "unfinished", "absent/d"] {
        for path in [
            "orders-0",
            "orders-0/00000000000000000000.log",
            "__cluster_metadata-0/00000000000000000000.log",
            "notes",
            "pipe",
        ] {
            for how in TO_OPEN.iter().chain(&["u", "d", "m", "T"]) {
                assert_refused(&fixture, directory, &[how, path]);
            }
            assert_refused(&fixture, directory, &["n", path, "meta.properties"]);
            assert_refused(&fixture, directory, &["n", path, "moved"]);
            assert_refused(&fixture, directory, &["h", path, "bootstrap.json"]);
            assert_refused(&fixture, directory, &["s", path, "meta.properties.tmp"]);
        }
    }
}

#[test]
fn an_empty_first_segment_is_opened_but_its_later_records_are_not_read() {
    const SEGMENT: &str = "00000000000000000000.log";
    const LOG_DIRECTORY: u64 = 3;
    let fixture = Fixture::new();
    let path = format!("node/__cluster_metadata-0/{SEGMENT}");
    fixture.write(&path, "");
    let mut puppet = Puppet::for_format(&[fixture.path("node")]);
    let log = puppet.open(LOG_DIRECTORY, "__cluster_metadata-0", AS_DIRECTORY, READ);
    let log = log.expect("the metadata log can be entered");
    assert!(puppet.open(log, SEGMENT, 0, WRITE).is_err());
    let segment = puppet.open(log, SEGMENT, 0, READ).expect("it is empty");

    fixture.write(&path, "record");
    let arguments = [segment, number(TO_READ), 1, number(RESULT)];
    assert_eq!(puppet.call_errno("fd_read", &arguments), FILE_TOO_LARGE);
    assert!(puppet.open(log, SEGMENT, 0, READ).is_err());
}

#[test]
fn a_formatted_directory_is_read_and_never_changed() {
    let fixture = Fixture::new();
    let before = fixture.snapshot();
    for allowed in [
        &["r", "meta.properties"],
        &["i", "meta.properties"],
        &["S", "meta.properties"],
        &["r", "bootstrap.records.bin"],
    ] {
        assert_allowed(&fixture, "node", allowed);
    }
    for name in FORMATTER_ENTRIES.into_iter().chain(["new"]) {
        for how in CHANGES {
            // The guest may remove an empty metadata log, and the system keeps any other.
            if (how, name) == ("d", "__cluster_metadata-0") {
                let code = intrude(&fixture, &["node"], &[how, name]).expect("it ends by itself");
                assert_eq!(code, NOT_EMPTY);
            } else {
                assert_refused(&fixture, "node", &[how, name]);
            }
        }
        for target in ["meta.properties", "meta.properties.tmp", "new"] {
            assert_refused(&fixture, "node", &["n", name, target]);
            assert_refused(&fixture, "node", &["h", name, target]);
            assert_refused(&fixture, "node", &["s", name, target]);
        }
    }
    for on_an_open_file in ["W", "z", "F", "A"] {
        assert_refused(&fixture, "node", &[on_an_open_file, "meta.properties"]);
    }
    assert_allowed(&fixture, "node", &["l", "."]);
    assert_refused(&fixture, "node", &["r", "bootstrap.json"]);
    assert_eq!(fixture.snapshot(), before);
}

/// A run may leave `meta.properties.tmp` in a directory that another run has formatted.
#[test]
fn leftover_meta_properties_tmp_can_be_removed() {
    let fixture = Fixture::new();
    let name = "meta.properties.tmp";
    fixture.write("node/meta.properties.tmp", "node.id=1\n");
    assert_refused(&fixture, "node", &["u", name]);
    fixture.write("node/meta.properties.tmp", "#\n#Mon");
    for how in ["w", "t", "a", "c", "C", "d", "m", "T"] {
        assert_refused(&fixture, "node", &[how, name]);
    }
    assert_refused(&fixture, "node", &["n", name, "meta.properties"]);
    assert_allowed(&fixture, "node", &["u", name]);
}

#[test]
fn only_known_names_are_changed_in_an_unfinished_directory() {
    let fixture = Fixture::new();
    assert_allowed(&fixture, "unfinished", &["l", "."]);
    assert_allowed(&fixture, "unfinished", &["l", "__cluster_metadata-0"]);
    // The first bytes of existing files can be read.
    for name in [
        "meta.properties.tmp",
        "bootstrap.json",
        "bootstrap.records.bin",
    ] {
        for how in ["r", "i"] {
            assert_allowed(&fixture, "unfinished", &[how, name]);
        }
        for how in ["w", "t", "a", "c", "C", "d", "m", "T"] {
            assert_refused(&fixture, "unfinished", &[how, name]);
        }
    }
    for (from, to) in [
        ("bootstrap.json", "meta.properties"),
        ("meta.properties.tmp", "bootstrap.json"),
        ("meta.properties.tmp", "new"),
        ("meta.properties.tmp", "orders-0"),
        ("meta.properties.tmp", "orders-0/meta.properties"),
        ("meta.properties.tmp", "../elsewhere/meta.properties"),
        ("__cluster_metadata-0", "meta.properties"),
    ] {
        assert_refused(&fixture, "unfinished", &["n", from, to]);
    }
    for name in ["meta.properties", "new"] {
        assert_refused(&fixture, "unfinished", &["c", name]);
    }
    for name in [
        "bootstrap.json",
        "bootstrap.records.bin",
        "meta.properties.tmp",
    ] {
        assert_allowed(&fixture, "unfinished", &["u", name]);
        assert_allowed(&fixture, "unfinished", &["c", name]);
    }
    // The directory still has a log in it.
    let not_empty = 55;
    let code = intrude(&fixture, &["unfinished"], &["d", "__cluster_metadata-0"]);
    assert_eq!(code.expect("it ends by itself"), not_empty);
}

/// The host refuses changes even if the guest never asks for the lock.
#[test]
fn a_directory_that_another_run_has_locked_is_not_changed() {
    let fixture = Fixture::new();
    let other = std::fs::File::open(fixture.path("unfinished")).expect("it is a directory");
    other.lock().expect("nobody else holds the lock");
    for name in FORMATTER_ENTRIES {
        for how in CHANGES {
            assert_refused(&fixture, "unfinished", &[how, name]);
        }
    }
    let publish = ["n", "meta.properties.tmp", "meta.properties"];
    assert_refused(&fixture, "unfinished", &publish);
    let busy = 10;
    let code = intrude(&fixture, &["unfinished"], &["w", "."]);
    assert_eq!(code.expect("it ends by itself"), busy);
}

#[test]
fn a_file_cannot_move_into_another_directory() {
    let fixture = Fixture::new();
    fixture.write("z/notes", "");
    let before = fixture.snapshot();
    let attempt = ["N", "meta.properties.tmp", "meta.properties"];
    let code = intrude(&fixture, &["unfinished", "z"], &attempt);
    assert_eq!(code.expect("it ends by itself"), NOT_PERMITTED);
    assert_eq!(fixture.snapshot(), before);
}

#[test]
fn a_link_or_a_directory_in_place_of_a_leftover_is_not_removed() {
    let fixture = Fixture::new();
    fixture.remove("unfinished/meta.properties.tmp");
    fixture.link("../elsewhere/secret", "unfinished/meta.properties.tmp");
    fixture.remove("unfinished/bootstrap.json");
    fixture.write("unfinished/bootstrap.json/inner", "");
    for name in ["meta.properties.tmp", "bootstrap.json"] {
        for how in ["u", "d", "c", "r", "w", "t"] {
            assert_refused(&fixture, "unfinished", &[how, name]);
        }
        assert_refused(&fixture, "unfinished", &["n", name, "meta.properties"]);
    }
}

#[test]
fn above_an_absent_directory_only_missing_directories_can_be_created() {
    let fixture = Fixture::new();
    for path in [
        "node",
        "elsewhere",
        "elsewhere/secret",
        "node/meta.properties",
        "new",
    ] {
        for how in TO_OPEN.iter().chain(&["u", "d", "m"]) {
            assert_refused(&fixture, "a/b", &[how, path]);
        }
    }
    for attempt in [
        &["l", "."][..],
        &["c", "a"],
        &["m", "b"],
        &["n", "node", "a"],
    ] {
        assert_refused(&fixture, "a/b", attempt);
    }
    assert_allowed(&fixture, "a/b", &["m", "a"]);
    assert!(fixture.snapshot().contains_key(&fixture.path("a")));
}

#[test]
fn refuses_more_buffers_than_the_memory_can_hold() {
    let fixture = Fixture::new();
    let before = fixture.snapshot();
    let ended = intrude(&fixture, &["node"], &["I", "meta.properties"]);
    let line = ended.expect_err("it is stopped").to_string();
    assert!(line.starts_with("stopped in the sandbox: "), "{line}");
    assert!(!line.contains('\n'), "{line}");
    assert_eq!(fixture.snapshot(), before);
}
