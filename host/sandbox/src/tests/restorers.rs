//! Guests with the handles of a restore. The handles are numbered in the order of their names.

use std::os::unix::fs::MetadataExt as _;

use super::puppet::{AS_DIRECTORY, NEW, Puppet, READ, WRITE};
use super::scene::Scene;
use super::*;

const PERM: i32 = 63;
const LOG: &str = "__cluster_metadata-0";
const SEGMENT: &str = "00000000000000000000.log";
const NEXT_SEGMENT: &str = "00000000000000000007.log";
const MARKER: &str = "meta.properties.tmp";
const COMMENT: &str = "#restored from a metadata log\n";

/// The handles on a log directory whose name comes before `node`, and on that source.
const TARGET: u64 = 3;
const SOURCE: u64 = 4;

fn open(scene: &Scene, directories: &[&str], is_dry: bool) -> handles::Opened {
    let paths: Vec<String> = directories.iter().map(|name| scene.path(name)).collect();
    handles::restore::open(&paths, &scene.path("node"), None, is_dry)
}

fn restorer(scene: &Scene, directories: &[&str], is_dry: bool) -> Puppet {
    let guest = guest::load_hostile("puppet").expect("it was compiled");
    Puppet::new(&guest, open(scene, directories, is_dry))
}

fn log_of(puppet: &mut Puppet, directory: u64) -> u64 {
    let log = puppet.open(directory, LOG, AS_DIRECTORY, READ);
    log.expect("it opens")
}

/// Creates a scene in which `half` has an unfinished restore.
fn with_half_a_log() -> Scene {
    let scene = Scene::new();
    scene.write(&format!("half/{MARKER}"), COMMENT);
    scene.write(&format!("half/{LOG}/{SEGMENT}"), "half");
    scene
}

#[track_caller]
fn assert_log_is_closed(puppet: &mut Puppet, log: u64) {
    assert_eq!(puppet.on("path_unlink_file", log, SEGMENT), PERM);
    assert_eq!(puppet.open(log, NEXT_SEGMENT, NEW, WRITE), Err(PERM));
    assert_eq!(puppet.open(log, SEGMENT, 0, WRITE), Err(PERM));
    assert_eq!(puppet.rename(log, SEGMENT, NEXT_SEGMENT), PERM);
}

#[test]
fn a_guest_only_reads_the_metadata_of_the_source() {
    let scene = with_half_a_log();
    scene.write(&format!("node/{MARKER}"), COMMENT);
    let before = scene.seen();
    let mut puppet = restorer(&scene, &["half"], false);
    let log = log_of(&mut puppet, SOURCE);
    let segment = puppet.open(log, SEGMENT, 0, READ).expect("it is read");
    assert_ne!(puppet.write(segment, b"more"), 0);
    assert_log_is_closed(&mut puppet, log);
    for name in ["meta.properties", MARKER, "bootstrap.json", "notes"] {
        assert_eq!(puppet.on("path_unlink_file", SOURCE, name), PERM, "{name}");
    }
    assert_eq!(puppet.open(SOURCE, ".lock", NEW, WRITE), Err(PERM));
    assert_eq!(puppet.on("path_create_directory", SOURCE, "new"), PERM);
    for name in ["orders-0", "link-to-directory", ".."] {
        assert!(puppet.open(SOURCE, name, AS_DIRECTORY, READ).is_err());
    }
    for name in ["notes", "link", &format!("orders-0/{SEGMENT}")] {
        assert!(puppet.open(SOURCE, name, 0, READ).is_err(), "{name}");
    }
    assert_eq!(scene.seen(), before);
}

#[test]
fn a_guest_replaces_an_unfinished_restore_by_files_for_their_owner() {
    let scene = with_half_a_log();
    let mut puppet = restorer(&scene, &["half"], false);
    let log = log_of(&mut puppet, TARGET);
    assert_eq!(puppet.on("path_unlink_file", log, SEGMENT), 0);
    assert_eq!(puppet.on("path_unlink_file", TARGET, MARKER), 0);
    for name in [SEGMENT, "00000000000000000007-0000000002.checkpoint"] {
        puppet.open(log, name, NEW, WRITE).expect(name);
        let created = std::fs::metadata(scene.path(&format!("half/{LOG}/{name}")));
        assert_eq!(created.expect(name).mode() & 0o777, 0o600);
    }
    for name in ["quorum-state", "7.log", &format!("../{SEGMENT}")] {
        assert_eq!(puppet.open(log, name, NEW, WRITE), Err(PERM), "{name}");
    }
    assert_eq!(puppet.open(TARGET, SEGMENT, NEW, WRITE), Err(PERM));
    puppet.open(TARGET, MARKER, NEW, WRITE).expect("a marker");
    assert_eq!(puppet.rename(TARGET, MARKER, "meta.properties"), 0);
    let published = scene.seen();
    assert_ne!(puppet.on("path_unlink_file", log, SEGMENT), 0);
    assert!(puppet.open(log, NEXT_SEGMENT, NEW, WRITE).is_err());
    assert_eq!(scene.seen(), published);
}

#[test]
fn a_marker_that_the_guest_writes_opens_no_other_log() {
    let scene = with_half_a_log();
    scene.remove(&format!("half/{MARKER}"));
    let mut puppet = restorer(&scene, &["half"], false);
    let marker = puppet.open(TARGET, MARKER, NEW, WRITE).expect("a marker");
    assert_eq!(puppet.write(marker, COMMENT.as_bytes()), 0);
    let log = log_of(&mut puppet, TARGET);
    assert_log_is_closed(&mut puppet, log);
    assert_eq!(puppet.open(log, SEGMENT, 0, READ), Err(PERM));
}

#[test]
fn a_log_stays_unless_the_run_restores_it() {
    let used = with_half_a_log();
    used.write(&format!("half/{LOG}/quorum-state"), "{}");
    let scene = with_half_a_log();
    scene.write(&format!("more/{MARKER}"), COMMENT);
    let before = [used.seen(), scene.seen()];
    for mut puppet in [
        restorer(&used, &["half"], false),
        restorer(&scene, &["half"], true),
    ]
    .into_iter()
    .chain(std::iter::once_with(|| {
        restorer(&scene, &["more", "half"], false)
    }))
    .chain(std::iter::once_with(|| Puppet::over(&[scene.path("half")])))
    {
        let log = log_of(&mut puppet, TARGET);
        assert_log_is_closed(&mut puppet, log);
        assert_eq!(puppet.on("path_unlink_file", TARGET, MARKER), PERM);
    }
    assert_eq!([used.seen(), scene.seen()], before);
}

/// The source has 4 MiB and a few bytes.
#[test]
fn the_limits_grow_with_the_source() {
    let scene = Scene::new();
    scene.write(&format!("node/{LOG}/{SEGMENT}"), &"x".repeat(4 << 20));
    let opened = open(&scene, &["new"], false);
    let allowances = Allowances::new(0, 0, opened.bytes_to_restore());
    assert!(allowances.written.take((256 + 8) << 20).is_ok());
    assert!(allowances.written.take(1 << 20).is_err());
    let (ended, _) = run_hostile_over(&["greedy"], opened, RunningTime::default());
    let error = ended.expect_err("it is stopped").to_string();
    assert!(error.ends_with("more than 288 MiB of memory"), "{error}");
}
