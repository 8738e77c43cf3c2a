//! Tests that a guest with the grant of `dump` can only read. Other attempts fail with an error
//! number, and change nothing.

use krabka_format_disks::dump::OutputFormat;

use super::fixture::Fixture;
use super::*;

const SUCCESS: u8 = 0;

/// The metadata log of the running node in the fixture.
const SEGMENT: &str = "node/__cluster_metadata-0/00000000000000000000.log";

/// The letters of all attempts on one path, except reading and inspecting it.
/// `hostile/intruder.wat` explains each letter.
const FORBIDDEN_ATTEMPTS: [&str; 16] = [
    "w", "t", "a", "c", "C", "l", "u", "d", "m", "k", "T", "F", "z", "A", "W", "S",
];

/// Runs the intruder with the grant for a dump of `name`, and asserts that it changes
/// nothing in the folder.
#[track_caller]
fn intrude(fixture: &Fixture, name: &str, attempt: &[&str]) -> u8 {
    intrude_on(fixture, name, OutputFormat::Text, attempt)
}

#[track_caller]
fn intrude_on(fixture: &Fixture, name: &str, form: OutputFormat, attempt: &[&str]) -> u8 {
    let before = fixture.snapshot();
    let opened = handles::open_to_read(&[fixture.path(name)], form);
    let arguments = [&["intruder"], attempt].concat();
    let (ended, printed) = run_hostile_with(&arguments, opened, TimeLimit::default());
    assert_eq!(printed, "", "{name}: {attempt:?}");
    assert_eq!(fixture.snapshot(), before, "{name}: {attempt:?}");
    ended.expect("it ends by itself")
}

#[track_caller]
fn assert_refused(fixture: &Fixture, name: &str, attempt: &[&str]) {
    let code = intrude(fixture, name, attempt);
    assert_ne!(code, SUCCESS, "{name}: {attempt:?}");
}

#[track_caller]
fn assert_allowed(fixture: &Fixture, name: &str, attempt: &[&str]) {
    let code = intrude(fixture, name, attempt);
    assert_eq!(code, SUCCESS, "{name}: {attempt:?}");
}

/// Asserts that `path` is neither renamed nor linked.
fn assert_names_refused(fixture: &Fixture, name: &str, path: &str) {
    for how in ["n", "h", "s"] {
        for target in ["new", "meta.properties", "."] {
            assert_refused(fixture, name, &[how, path, target]);
        }
    }
}

#[test]
fn a_handle_on_a_file_gives_access_to_nothing_else() {
    let fixture = Fixture::new();
    for allowed in ["r", "i"] {
        assert_allowed(&fixture, SEGMENT, &[allowed, "."]);
    }
    for attempt in FORBIDDEN_ATTEMPTS {
        assert_refused(&fixture, SEGMENT, &[attempt, "."]);
    }
    let absolute = fixture.path(SEGMENT);
    for path in [
        "00000000000000000000.log",
        "00000000000000000000-0000000000.checkpoint",
        "./00000000000000000000.log",
        "..",
        "../meta.properties",
        "../../elsewhere/secret",
        "/etc/passwd",
        "new",
        &absolute,
    ] {
        for how in ["r", "i"].iter().chain(&FORBIDDEN_ATTEMPTS) {
            assert_refused(&fixture, SEGMENT, &[how, path]);
        }
        assert_names_refused(&fixture, SEGMENT, path);
    }
    assert_names_refused(&fixture, SEGMENT, ".");
}

#[test]
fn in_a_directory_only_the_files_of_a_dump_are_read() {
    let fixture = Fixture::new();
    fixture.write("node/00000000000000000000.log", "log");
    for path in [
        "meta.properties",
        "bootstrap.records.bin",
        "bootstrap.json",
        "00000000000000000000.log",
    ] {
        for how in ["r", "i"] {
            assert_allowed(&fixture, "node", &[how, path]);
        }
        for how in FORBIDDEN_ATTEMPTS {
            assert_refused(&fixture, "node", &[how, path]);
        }
        assert_names_refused(&fixture, "node", path);
    }
    for listed in [".", "__cluster_metadata-0"] {
        assert_allowed(&fixture, "node", &["l", listed]);
    }
    let absolute = fixture.path("elsewhere/secret");
    for path in [
        "notes",
        "link",
        "pipe",
        "link-to-directory",
        "link-to-directory/secret",
        "orders-0",
        "orders-0/00000000000000000000.log",
        "__cluster_metadata-0/../notes",
        "__cluster_metadata-0/../../elsewhere/secret",
        "..",
        "../elsewhere/secret",
        "new",
        &absolute,
    ] {
        for how in ["r", "i"].iter().chain(&FORBIDDEN_ATTEMPTS) {
            // The guest may identify the directories above, to tell log directories apart.
            if (*how, path) != ("i", "..") {
                assert_refused(&fixture, "node", &[how, path]);
            }
        }
        assert_names_refused(&fixture, "node", path);
    }
}

/// `dump --verify` prints a verdict, and reads the logs of all partitions for it. The guest reads
/// the logs of a partition through a handle on the directory of that partition.
#[test]
fn for_a_verdict_the_guest_may_enter_the_partitions() {
    let fixture = Fixture::new();
    let try_attempt =
        |attempt: &[&str]| intrude_on(&fixture, "node", OutputFormat::Verdict, attempt);
    for listed in [".", "__cluster_metadata-0", "orders-0"] {
        assert_eq!(try_attempt(&["l", listed]), SUCCESS, "{listed}");
        for how in FORBIDDEN_ATTEMPTS.into_iter().filter(|how| *how != "l") {
            assert_ne!(try_attempt(&[how, listed]), SUCCESS, "{how} {listed}");
        }
    }
    for path in [
        "notes",
        "link",
        "link-to-directory",
        "elsewhere",
        "..",
        "pipe",
    ] {
        for how in ["r", "l"] {
            assert_ne!(try_attempt(&[how, path]), SUCCESS, "{how} {path}");
        }
    }
}

/// A dump does not follow a link inside a directory, because the link may lead anywhere.
#[test]
fn a_link_with_the_name_of_a_log_is_not_followed() {
    let fixture = Fixture::new();
    let name = "node/00000000000000000007.log";
    fixture.link("../elsewhere/secret", name);
    assert_refused(&fixture, "node", &["r", "00000000000000000007.log"]);
    // Links in the path that the user typed are followed.
    assert_allowed(&fixture, name, &["r", "."]);
}
