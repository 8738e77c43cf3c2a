//! An error's chain ends with the real cause, and repeats no message.

use std::error::Error as _;
use std::iter;

use krabka_format::boot::{self, BootSettings};
use krabka_format::filesystem::Filesystem as _;
use krabka_format::memory::MemoryFilesystem;
use krabka_format::meta_properties::MetaProperties;
use krabka_format::{
    AclSpecification, ClusterId, Code, DirectoryId, Error, NodeId, QuorumSettings, RunOptions,
    ScramSpecification,
};
use krabka_format_formatter::format::run;
use krabka_format_formatter::internal::format::FormatError;
use krabka_format_formatter::internal::records::kafka::SnapshotError;
use krabka_format_formatter::internal::records::kafka::schema::decode_metadata;

use crate::IDS;
use crate::memory::{kafka_node, platform};

#[track_caller]
fn assert_chain(error: &dyn std::error::Error, cause: &str) {
    let links = iter::successors(Some(error), |link| (*link).source());
    let chain: Vec<String> = links.map(ToString::to_string).collect();
    for pair in chain.windows(2) {
        assert!(!pair[0].contains(&pair[1]), "{chain:#?}");
    }
    assert!(chain.last().unwrap().contains(cause), "{chain:#?}");
}

fn disk_with(path: &str, text: &str) -> MemoryFilesystem {
    let disk = MemoryFilesystem::new();
    disk.add_file(path, text, 0o644).unwrap();
    disk
}

#[test]
fn a_failed_run_ends_with_its_cause() {
    let formatted = format!("version=1\nnode.id=1\ncluster.id={}\n", IDS[0]);
    let bad_directory_id = format!("{formatted}directory.id=a*b\n");
    for (path, text, cause) in [
        ("/d", "", "not a directory"),
        ("/d/data/meta.properties/x", "", "not a regular file"),
        (
            "/d/data/meta.properties",
            "version=1\n",
            "Failed to find node.id",
        ),
        (
            "/d/data/meta.properties",
            &bad_directory_id,
            "Illegal base64 character",
        ),
        (
            "/d/data/meta.properties",
            &formatted,
            "is already formatted",
        ),
        ("/d/data/notes.txt", "", "is not empty"),
    ] {
        let request = kafka_node("/d/data").check().unwrap();
        let mut platform = platform(&disk_with(path, text));
        let failure =
            run(&request, &RunOptions::default(), &mut platform, &mut |_| {}).unwrap_err();
        assert_chain(&failure, cause);
        assert_chain(&Error::from(failure), cause);
    }
}

#[test]
fn an_invalid_value_ends_with_its_cause() {
    let illegal = "Illegal base64 character";
    assert_chain(&"a*b".parse::<ClusterId>().unwrap_err(), illegal);
    assert_chain(&"a*b".parse::<DirectoryId>().unwrap_err(), illegal);
    let voters = QuorumSettings::InitialControllers("1@h:1:a*b".into());
    assert_chain(
        &kafka_node("/d").with_quorum(voters).check().unwrap_err(),
        illegal,
    );
    let credential = ScramSpecification::parse("x").unwrap_err();
    assert_chain(&FormatError::from(credential), "equals sign");
    let acl = AclSpecification::parse("x").unwrap_err();
    assert_chain(&FormatError::from(acl), "malformed pair");

    let disk = disk_with("/meta.properties", "version=1\nnode.id=1\ncluster.id=a*b\n");
    let root = disk.open("/").unwrap().directory;
    assert_chain(&MetaProperties::read(&*root).unwrap_err(), illegal);
}

#[test]
fn a_snapshot_error_keeps_the_source_of_its_cause() {
    // The frame of a TopicRecord, without its fields.
    let source = decode_metadata(Some(&[1, 2, 0])).unwrap_err();
    let cause = source.source().unwrap().to_string();
    assert_chain(&SnapshotError::Metadata { offset: 0, source }, &cause);
}

#[test]
fn a_refused_boot_has_a_code_and_ends_with_its_cause() {
    let settings = BootSettings::new("/d/metadata", ["/data"], NodeId::new(1).unwrap());
    let boot = |disk| boot::run(&settings, &mut platform(&disk), &mut |_| {}).unwrap_err();
    assert_eq!(
        boot(MemoryFilesystem::new()).code(),
        Some(Code::NotFormatted)
    );

    let disk = disk_with("/d", "");
    let formatted = format!("version=1\nnode.id=1\ncluster.id={}\n", IDS[0]);
    disk.add_file("/data/meta.properties", formatted, 0o644)
        .unwrap();
    let refusal = boot(disk);
    assert_eq!(refusal.code(), Some(Code::MetadataLogDirectoryUnreadable));
    assert_chain(&refusal, "not a directory");
}
