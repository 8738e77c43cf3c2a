//! Tests of the guest's access during `--restore-from`. Handles are numbered in the order of their
//! paths.

use std::os::unix::fs::MetadataExt as _;

use super::fixture::Fixture;
use super::puppet::{AS_DIRECTORY, CREATE_NEW, Puppet, READ, WRITE};
use super::*;

const PERM: i32 = 63;
const LOG: &str = "__cluster_metadata-0";
const SEGMENT: &str = "00000000000000000000.log";
const NEXT_SEGMENT: &str = "00000000000000000007.log";
const MARKER: &str = "meta.properties.tmp";
const COMMENT: &str = "#restored from a metadata log\n";

/// The descriptors of the target log directory, whose name sorts before `node`, and of the source,
/// `node`.
const TARGET: u64 = 3;
const SOURCE: u64 = 4;

fn open(fixture: &Fixture, directories: &[&str], is_dry: bool) -> handles::Preopens {
    let paths: Vec<String> = directories.iter().map(|name| fixture.path(name)).collect();
    handles::restore::open(&paths, &fixture.path("node"), None, is_dry)
}

fn restore_guest(fixture: &Fixture, directories: &[&str], is_dry: bool) -> Puppet {
    let guest = guest::load_hostile("puppet").expect("it was compiled");
    Puppet::new(&guest, open(fixture, directories, is_dry))
}

fn open_metadata_log(puppet: &mut Puppet, directory: u64) -> u64 {
    let log = puppet.open(directory, LOG, AS_DIRECTORY, READ);
    log.expect("it opens")
}

/// Creates a fixture in which `half` has an unfinished restore.
fn with_unfinished_restore() -> Fixture {
    let fixture = Fixture::new();
    fixture.write(&format!("half/{MARKER}"), COMMENT);
    fixture.write(&format!("half/{LOG}/{SEGMENT}"), "half");
    fixture
}

#[track_caller]
fn assert_log_is_immutable(puppet: &mut Puppet, log: u64) {
    assert_eq!(
        puppet.call_with_path("path_unlink_file", log, SEGMENT),
        PERM
    );
    assert_eq!(puppet.open(log, NEXT_SEGMENT, CREATE_NEW, WRITE), Err(PERM));
    assert_eq!(puppet.open(log, SEGMENT, 0, WRITE), Err(PERM));
    assert_eq!(puppet.rename(log, SEGMENT, NEXT_SEGMENT), PERM);
}

#[test]
fn a_guest_only_reads_the_metadata_of_the_source() {
    let fixture = with_unfinished_restore();
    fixture.write(&format!("node/{MARKER}"), COMMENT);
    let before = fixture.snapshot();
    let mut puppet = restore_guest(&fixture, &["half"], false);
    let log = open_metadata_log(&mut puppet, SOURCE);
    let segment = puppet.open(log, SEGMENT, 0, READ).expect("it is read");
    assert_ne!(puppet.write(segment, b"more"), 0);
    assert_log_is_immutable(&mut puppet, log);
    for name in ["meta.properties", MARKER, "bootstrap.json", "notes"] {
        assert_eq!(
            puppet.call_with_path("path_unlink_file", SOURCE, name),
            PERM,
            "{name}"
        );
    }
    assert_eq!(puppet.open(SOURCE, ".lock", CREATE_NEW, WRITE), Err(PERM));
    assert_eq!(
        puppet.call_with_path("path_create_directory", SOURCE, "new"),
        PERM
    );
    for name in ["orders-0", "link-to-directory", ".."] {
        assert!(puppet.open(SOURCE, name, AS_DIRECTORY, READ).is_err());
    }
    for name in ["notes", "link", &format!("orders-0/{SEGMENT}")] {
        assert!(puppet.open(SOURCE, name, 0, READ).is_err(), "{name}");
    }
    assert_eq!(fixture.snapshot(), before);
}

#[test]
fn replaces_an_unfinished_restore_with_owner_only_files() {
    let fixture = with_unfinished_restore();
    let mut puppet = restore_guest(&fixture, &["half"], false);
    let log = open_metadata_log(&mut puppet, TARGET);
    assert_eq!(puppet.call_with_path("path_unlink_file", log, SEGMENT), 0);
    assert_eq!(puppet.call_with_path("path_unlink_file", TARGET, MARKER), 0);
    for name in [SEGMENT, "00000000000000000007-0000000002.checkpoint"] {
        puppet.open(log, name, CREATE_NEW, WRITE).expect(name);
        let created = std::fs::metadata(fixture.path(&format!("half/{LOG}/{name}")));
        assert_eq!(created.expect(name).mode() & 0o777, 0o600);
    }
    for name in ["quorum-state", "7.log", &format!("../{SEGMENT}")] {
        assert_eq!(
            puppet.open(log, name, CREATE_NEW, WRITE),
            Err(PERM),
            "{name}"
        );
    }
    assert_eq!(puppet.open(TARGET, SEGMENT, CREATE_NEW, WRITE), Err(PERM));
    puppet
        .open(TARGET, MARKER, CREATE_NEW, WRITE)
        .expect("a marker");
    assert_eq!(puppet.rename(TARGET, MARKER, "meta.properties"), 0);
    let published = fixture.snapshot();
    assert_ne!(puppet.call_with_path("path_unlink_file", log, SEGMENT), 0);
    assert!(puppet.open(log, NEXT_SEGMENT, CREATE_NEW, WRITE).is_err());
    assert_eq!(fixture.snapshot(), published);
}

#[test]
fn a_forged_restore_marker_grants_no_access() {
    let fixture = with_unfinished_restore();
    fixture.remove(&format!("half/{MARKER}"));
    let mut puppet = restore_guest(&fixture, &["half"], false);
    let marker = puppet
        .open(TARGET, MARKER, CREATE_NEW, WRITE)
        .expect("a marker");
    assert_eq!(puppet.write(marker, COMMENT.as_bytes()), 0);
    let log = open_metadata_log(&mut puppet, TARGET);
    assert_log_is_immutable(&mut puppet, log);
    assert_eq!(puppet.open(log, SEGMENT, 0, READ), Err(PERM));
}

#[test]
fn a_log_stays_unless_the_run_restores_it() {
    let used = with_unfinished_restore();
    used.write(&format!("half/{LOG}/quorum-state"), "{}");
    let fixture = with_unfinished_restore();
    fixture.write(&format!("more/{MARKER}"), COMMENT);
    let before = [used.snapshot(), fixture.snapshot()];
    for mut puppet in [
        restore_guest(&used, &["half"], false),
        restore_guest(&fixture, &["half"], true),
    ]
    .into_iter()
    .chain(std::iter::once_with(|| {
        restore_guest(&fixture, &["more", "half"], false)
    }))
    .chain(std::iter::once_with(|| {
        Puppet::for_format(&[fixture.path("half")])
    })) {
        let log = open_metadata_log(&mut puppet, TARGET);
        assert_log_is_immutable(&mut puppet, log);
        assert_eq!(
            puppet.call_with_path("path_unlink_file", TARGET, MARKER),
            PERM
        );
    }
    assert_eq!([used.snapshot(), fixture.snapshot()], before);
}

/// The source has 4 MiB and a few bytes.
#[test]
fn the_limits_grow_with_the_source() {
    let fixture = Fixture::new();
    fixture.write(&format!("node/{LOG}/{SEGMENT}"), &"x".repeat(4 << 20));
    let opened = open(&fixture, &["new"], false);
    let allowances = Allowances::new(0, 0, opened.bytes_to_restore());
    assert!(allowances.written.take((256 + 8) << 20).is_ok());
    assert!(allowances.written.take(1 << 20).is_err());
    let (ended, _) = run_hostile_with(&["greedy"], opened, TimeLimit::default());
    let error = ended.expect_err("it is stopped").to_string();
    assert!(error.ends_with("more than 288 MiB of memory"), "{error}");
}
