//! Guests that continue after a `meta.properties` has appeared in a log
//! directory. The guest itself or somebody else has created this file.

use super::fixture::Fixture;
use super::puppet::{AS_DIRECTORY, CREATE_NEW, Puppet, READ, WRITE};

const NODE: u64 = 3;
const EXISTS: i32 = 20;
const CHECKPOINT: &str = "00000000000000000000-0000000000.checkpoint";

/// Asserts that the changes that an unfinished log directory allows are refused now.
#[track_caller]
fn assert_nothing_is_changed(puppet: &mut Puppet, node: u64, partition: u64) {
    for name in [
        "meta.properties.tmp",
        "bootstrap.json",
        "bootstrap.records.bin",
    ] {
        assert_eq!(
            puppet.call_with_path("path_unlink_file", node, name),
            EXISTS,
            "{name}"
        );
        assert_eq!(
            puppet.open(node, name, CREATE_NEW, WRITE),
            Err(EXISTS),
            "{name}"
        );
    }
    let marker = "meta.properties";
    let log = "__cluster_metadata-0";
    let temporary = "meta.properties.tmp";
    assert_eq!(puppet.rename(node, temporary, marker), EXISTS);
    assert_eq!(
        puppet.call_with_path("path_create_directory", node, log),
        EXISTS
    );
    assert_eq!(
        puppet.call_with_path("path_remove_directory", node, log),
        EXISTS
    );
    assert_eq!(
        puppet.call_with_path("path_unlink_file", partition, CHECKPOINT),
        EXISTS
    );
    assert_eq!(
        puppet.open(partition, CHECKPOINT, CREATE_NEW, WRITE),
        Err(EXISTS)
    );
}

#[test]
fn a_guest_stops_writing_once_somebody_formats_the_directory() {
    let fixture = Fixture::new();
    let mut puppet = Puppet::for_format(&[fixture.path("unfinished")]);
    let node = puppet
        .open(NODE, ".", AS_DIRECTORY, READ)
        .expect("it opens");
    let log = puppet.open(NODE, "__cluster_metadata-0", AS_DIRECTORY, READ);
    let log = log.expect("it opens");
    let name = "bootstrap.json";
    assert_eq!(puppet.call_with_path("path_unlink_file", NODE, name), 0);
    let created = puppet
        .open(NODE, name, CREATE_NEW, WRITE)
        .expect("it is created");
    assert_eq!(puppet.write(created, b"{}"), 0);
    fixture.write("unfinished/meta.properties", "version=1\n");
    let before = fixture.snapshot();
    for handle in [NODE, node] {
        assert_nothing_is_changed(&mut puppet, handle, log);
    }
    assert_eq!(puppet.write(created, b"more"), EXISTS);
    assert_eq!(fixture.snapshot(), before);
}

#[test]
fn a_guest_that_published_a_directory_changes_nothing_there() {
    let fixture = Fixture::new();
    fixture.write("empty/notes", "");
    fixture.remove("empty/notes");
    let mut puppet = Puppet::for_format(&[fixture.path("empty")]);
    assert_eq!(
        puppet.call_with_path("path_create_directory", NODE, "__cluster_metadata-0"),
        0
    );
    let log = puppet.open(NODE, "__cluster_metadata-0", AS_DIRECTORY, READ);
    let log = log.expect("it opens");
    let mut created = Vec::new();
    for (at, name) in [
        (log, CHECKPOINT),
        (NODE, "bootstrap.records.bin"),
        (NODE, "meta.properties.tmp"),
    ] {
        let file = puppet.open(at, name, CREATE_NEW, WRITE).expect(name);
        assert_eq!(puppet.write(file, b"version=1\n"), 0, "{name}");
        created.push(file);
    }
    let published = puppet.rename(NODE, "meta.properties.tmp", "meta.properties");
    assert_eq!(published, 0);
    let before = fixture.snapshot();
    for file in created {
        assert_eq!(puppet.write(file, b"more"), EXISTS);
    }
    assert_nothing_is_changed(&mut puppet, NODE, log);
    assert_eq!(fixture.snapshot(), before);
    let read = puppet.open(NODE, "meta.properties", 0, READ);
    assert_eq!(puppet.call_errno("fd_sync", &[read.expect("it opens")]), 0);
}

/// Another run may create and format the missing directory.
#[test]
fn a_formatted_directory_that_appears_is_not_changed() {
    let fixture = Fixture::new();
    let mut puppet = Puppet::for_format(&[fixture.path("a/b")]);
    for name in [
        "meta.properties",
        "meta.properties.tmp",
        "bootstrap.json",
        "bootstrap.records.bin",
    ] {
        fixture.write(&format!("a/b/{name}"), "theirs");
    }
    fixture.write(&format!("a/b/__cluster_metadata-0/{CHECKPOINT}"), "theirs");
    let before = fixture.snapshot();
    let node = puppet.open(NODE, "a/b", AS_DIRECTORY, READ).expect("a/b");
    let log = puppet.open(NODE, "a/b/__cluster_metadata-0", AS_DIRECTORY, READ);
    assert_nothing_is_changed(&mut puppet, node, log.expect("it opens"));
    assert_eq!(fixture.snapshot(), before);
}
