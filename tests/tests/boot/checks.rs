//! Checks that stop a boot, with their order and messages.

use std::error::Error as _;

use krabka_format_formatter::ids::{Entropy, EntropyError};
use krabka_format_formatter::internal::boot;
use krabka_format_tests::memory::SimulatedFilesystem;

use crate::broker::{
    self, CLUSTER, ID_A, ID_B, ID_M, NOW_MS, OTHER_CLUSTER, formatted_disk, only_metadata,
    properties,
};

/// `DirectoryId.MIGRATING`.
const RESERVED_ID: &str = "AAAAAAAAAAAAAAAAAAAAAg";

const FOREIGN_FILE: &str = "Log directory /a is not empty, and has no meta.properties: it holds \
    x, which krabka-format did not write. Check the path. A new node needs an empty directory.";
const DATA_MARKER_LOST: &str = "Log directory /a is not empty, and has no meta.properties: \
    it holds topic-0, which krabka-format did not write. It looks like a broker's log \
    directory with 1 partition of topic. Check the path. If only \
    meta.properties was lost, restore it and keep the rest: copy it from \
    another log directory of the same node, and set directory.id to this \
    directory's old id. krabka-format dump of the metadata log directory shows \
    that id in the broker's registration or the voter set.";
const METADATA_MARKER_LOST: &str = "Log directory /m is not empty, and has no meta.properties: \
    it holds __cluster_metadata-0/00000000000000000000.log, which krabka-format did not \
    write. It looks like a broker's log directory with the metadata log. Check \
    the path. If only meta.properties was lost, restore it and keep the rest: \
    copy it from another log directory of the same node, and set directory.id \
    to this directory's old id. krabka-format dump of the metadata log \
    directory shows that id in the broker's registration or the voter set.";
const NOT_FORMATTED: &str = "No `meta.properties` found in /m (have you run `kafka-storage.sh` to \
    format the directory?)";
const MISPLACED_LOG: &str = "Found unexpected metadata location in data directory \
    `/b/__cluster_metadata-0` (the configured metadata directory is /m).";
const METADATA_ERROR: &str = "Encountered I/O error in metadata log directory /m. Cannot continue.";

/// Checks that a boot is refused with this message, and touches nothing.
#[track_caller]
fn assert_refused(name: &str, disk: &SimulatedFilesystem, message: &str) {
    let before = disk.snapshot();
    let error = broker::boot(disk).expect_err(name);
    assert_eq!(error.to_string(), message, "{name}");
    assert_eq!(disk.snapshot(), before, "{name}");
}

#[test]
fn refuses_directories_that_are_unreadable_or_disagree() {
    let disk = SimulatedFilesystem::new;
    let data_b = |text: String| formatted_disk().file("/b/meta.properties", text);
    for (name, disk, message) in [
        (
            "nothing there",
            disk(),
            "No readable meta.properties files found.",
        ),
        (
            "nothing readable",
            disk().file("/m/meta.properties", "").directory("/a"),
            "No readable meta.properties files found.",
        ),
        (
            "another cluster",
            data_b(properties(OTHER_CLUSTER, ID_B, 1)),
            "Invalid cluster.id in: /b/meta.properties. Expected ksBi16-qQhy--YyweLVRbg, but read \
             AQIDBAUGBwgJCgsMDQ4PEA",
        ),
        (
            "another node",
            data_b(properties(CLUSTER, ID_B, 2)),
            "Stored node id 2 doesn't match previous node id 1 in /b/meta.properties. If you moved \
             your data, make sure your configured node id matches. If you intend to create a new \
             node, you should remove all data in your data directories.",
        ),
        (
            "a reserved directory id",
            data_b(properties(CLUSTER, RESERVED_ID, 1)),
            "Invalid reserved directory ID AAAAAAAAAAAAAAAAAAAAAg found in /b",
        ),
        (
            "one directory id twice",
            data_b(properties(CLUSTER, ID_A, 1)),
            "Duplicate directory ID Optional[aaaaaaaaTaaaaaaaaaaaag] found. It was the ID of /a, \
             but also of /b",
        ),
        (
            "an unreadable metadata log directory",
            formatted_disk().file("/m/meta.properties", ""),
            METADATA_ERROR,
        ),
        (
            "a metadata log directory without permission",
            formatted_disk().denied("/m"),
            METADATA_ERROR,
        ),
    ] {
        assert_refused(name, &disk, message);
    }
}

#[test]
fn refuses_directories_with_unexpected_content() {
    for (name, disk, message) in [
        (
            "a metadata log in a data directory",
            formatted_disk().directory("/b/__cluster_metadata-0"),
            MISPLACED_LOG,
        ),
        (
            "an absent metadata log directory",
            disk_without_metadata(),
            NOT_FORMATTED,
        ),
        (
            "an empty metadata log directory",
            disk_without_metadata().directory("/m"),
            NOT_FORMATTED,
        ),
        (
            "an unfinished metadata log directory",
            disk_without_metadata().file("/m/bootstrap.json", "{}"),
            NOT_FORMATTED,
        ),
        (
            "a foreign metadata log directory",
            disk_without_metadata().file("/m/file", ""),
            NOT_FORMATTED,
        ),
        (
            "a metadata log directory whose marker is a link",
            disk_without_metadata()
                .file("/m.properties", properties(CLUSTER, ID_M, 1))
                .link("/m/meta.properties", "/m.properties"),
            "Log directory /m has a meta.properties that is a symlink, which is not followed. \
             Replace it with the file itself.",
        ),
        (
            "a metadata log directory that lost its marker",
            disk_without_metadata().file("/m/__cluster_metadata-0/00000000000000000000.log", ""),
            METADATA_MARKER_LOST,
        ),
        (
            "a foreign data directory",
            only_metadata().file("/a/x", ""),
            FOREIGN_FILE,
        ),
        (
            "a data directory that lost its marker",
            only_metadata().file("/a/topic-0/0.log", ""),
            DATA_MARKER_LOST,
        ),
    ] {
        assert_refused(name, &disk, message);
    }
}

/// Creates a disk on which the data directories are formatted.
fn disk_without_metadata() -> SimulatedFilesystem {
    SimulatedFilesystem::new()
        .file("/a/meta.properties", properties(CLUSTER, ID_A, 1))
        .file("/b/meta.properties", properties(CLUSTER, ID_B, 1))
}

#[test]
fn checks_in_kafkas_order() {
    let foreign = || SimulatedFilesystem::new().file("/a/topic-0/0.log", "");
    // Each disk fails one check, and as many later checks as possible. The
    // message must be that of the first failed check.
    for (name, disk, message) in [
        (
            "none readable",
            foreign(),
            "No readable meta.properties files found.",
        ),
        (
            "a reserved directory id before an unreadable metadata log directory",
            foreign()
                .file("/b/meta.properties", properties(CLUSTER, RESERVED_ID, 1))
                .directory("/b/__cluster_metadata-0")
                .file("/m/meta.properties", ""),
            "Invalid reserved directory ID AAAAAAAAAAAAAAAAAAAAAg found in /b",
        ),
        (
            "an unreadable metadata log directory before a misplaced metadata log",
            foreign()
                .file("/b/meta.properties", properties(CLUSTER, ID_B, 1))
                .directory("/b/__cluster_metadata-0")
                .file("/m/meta.properties", ""),
            METADATA_ERROR,
        ),
        (
            "a misplaced metadata log before an unformatted metadata log directory",
            foreign()
                .file("/b/meta.properties", properties(CLUSTER, ID_B, 1))
                .directory("/b/__cluster_metadata-0"),
            MISPLACED_LOG,
        ),
        (
            "an unformatted metadata log directory before a foreign data directory",
            foreign().file("/b/meta.properties", properties(CLUSTER, ID_B, 1)),
            NOT_FORMATTED,
        ),
    ] {
        assert_refused(name, &disk, message);
    }
}

#[test]
fn returns_the_cause_of_an_unusable_metadata_log_directory_as_source() {
    let disk = formatted_disk().file("/m/meta.properties", "version=2\n");
    let error = broker::check(&disk).unwrap_err();
    assert_eq!(
        error.source().unwrap().to_string(),
        "cannot read /m/meta.properties: Unknown meta.properties version number 2"
    );
}

#[test]
fn ignores_a_misplaced_log_in_an_unreadable_directory() {
    // Kafka looks for a misplaced log only in readable data directories.
    let disk = formatted_disk()
        .directory("/m/__cluster_metadata-0")
        .directory("/b/__cluster_metadata-0")
        .file("/b/meta.properties", "");
    let (node, _) = broker::boot(&disk).unwrap();
    assert_eq!(broker::ids(&node).len(), 2);
}

#[test]
fn merges_two_spellings_of_a_directory_and_refuses_a_nested_directory() {
    let mut settings = broker::settings();
    settings.log_directories = vec!["/x/../m/".to_owned(), "/a".to_owned(), "/link".to_owned()];
    let disk = formatted_disk().link("/link", "/a").directory("/x");
    let findings = boot::observe(&disk, &settings).unwrap();
    let paths: Vec<&str> = findings
        .survey
        .directories
        .iter()
        .map(|directory| directory.path.as_str())
        .collect();
    assert_eq!(paths, ["/m", "/a"]);

    settings.log_directories = vec!["/m/data".to_owned()];
    assert_eq!(
        boot::observe(&disk, &settings).unwrap_err().to_string(),
        "Log directory /m/data is inside log directory /m. Kafka does not start with both: do not \
         nest log directories."
    );
}

/// An empty path would be the current directory of the broker.
#[test]
fn leaves_out_empty_paths() {
    let mut settings = broker::settings();
    settings.log_directories = vec![String::new(), "/a".to_owned()];
    let findings = boot::observe(&formatted_disk(), &settings).unwrap();
    let directories = findings.survey.directories.iter();
    let paths: Vec<&str> = directories.map(|entry| entry.path.as_str()).collect();
    assert_eq!(paths, ["/m", "/a"]);
}

#[test]
fn boots_a_formatted_node_without_entropy_or_changes() {
    struct NoEntropy;
    impl Entropy for NoEntropy {
        fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
            Err(EntropyError::Unavailable("none".to_owned()))
        }
    }
    let disk = formatted_disk();
    let before = disk.snapshot();
    let findings = broker::observe(&disk);
    let boot = boot::check(&broker::settings(), &findings, &mut NoEntropy, NOW_MS).unwrap();
    assert_eq!(boot.steps().count(), 0);
    let (node, lines) = broker::boot(&disk).unwrap();
    assert_eq!(node.cluster_id.to_string(), CLUSTER);
    assert_eq!(node.node_id.get(), 1);
    assert_eq!(
        broker::ids(&node),
        [("/m", ID_M), ("/a", ID_A), ("/b", ID_B)].map(|(path, id)| (path, id.to_owned()))
    );
    assert!(lines.is_empty() && node.unusable.is_empty());
    assert_eq!(disk.snapshot(), before);

    // If an id must be drawn, missing entropy stops the boot.
    let findings = broker::observe(&only_metadata());
    let error = boot::check(&broker::settings(), &findings, &mut NoEntropy, NOW_MS).unwrap_err();
    assert_eq!(error.to_string(), "no random bytes: none");
}
