use std::assert_matches;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use krabka_format::filesystem::Durability;
use krabka_format::meta_properties::FILE_NAME;
use krabka_format::records::{BOOTSTRAP_RECORDS, read_records_file};
use krabka_format::{
    ClusterId, Code, DirectoryId, ExitCode, MetaProperties, MetadataRecord, MetadataVersion,
    NodeId, StoredFile as _, SystemEntropy, Uuid, java_properties, run_from_args,
};
use tempfile::TempDir;

use super::*;

const CLUSTER_ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

/// A node with a metadata log directory and a data directory.
struct Disks(TempDir);

impl Disks {
    fn formatted() -> Self {
        let disks = Self(TempDir::new().unwrap());
        let paths = disks.paths(["m", "a"]);
        let [metadata, data] = paths.each_ref().map(String::as_str);
        let outcome = run_from_args([
            "broker",
            "--log-dir",
            metadata,
            "--log-dir",
            data,
            "--node-id",
            "1",
            "--cluster-id",
            CLUSTER_ID,
        ]);
        assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");
        disks
    }

    fn paths<const N: usize>(&self, names: [&str; N]) -> [String; N] {
        names.map(|name| self.0.path().join(name).to_str().unwrap().to_owned())
    }

    fn start<const N: usize>(&self, names: [&str; N]) -> Result<(Node, Vec<String>), Error> {
        let [metadata] = self.paths(["m"]);
        let settings = BootSettings::new(metadata, self.paths(names), NodeId::new(1).unwrap());
        let mut log = Vec::new();
        let node = start(&settings, &mut log)?;
        Ok((node, log))
    }
}

fn properties(directory: &Path) -> MetaProperties {
    MetaProperties::load(directory).unwrap().unwrap()
}

#[test]
fn tells_missing_from_invalid_meta_properties() {
    let directory = TempDir::new().unwrap();
    assert_eq!(MetaProperties::load(directory.path()), Ok(None));
    fs::write(directory.path().join(FILE_NAME), "version=2\n").unwrap();
    assert_eq!(
        MetaProperties::load(directory.path())
            .unwrap_err()
            .to_string(),
        "cannot read meta.properties: Unknown meta.properties version number 2"
    );
}

#[test]
fn starts_a_formatted_node() {
    let disks = Disks::formatted();
    let (node, log) = disks.start(["a"]).unwrap();
    assert_eq!(node.cluster_id.to_string(), CLUSTER_ID);
    assert_eq!(node.node_id.get(), 1);
    assert!(node.unusable.is_empty(), "{:?}", node.unusable);
    assert_eq!(node.durability, Durability::Durable);
    let ids: Vec<_> = node
        .directories
        .iter()
        .map(|one| one.directory_id)
        .collect();
    let stored = ["m", "a"].map(|name| properties(&disks.0.path().join(name)).directory_id());
    assert_eq!(ids, stored.map(Option::unwrap));
    assert!(log.is_empty(), "{log:?}");
}

#[test]
fn gives_an_added_disk_its_own_id() {
    let disks = Disks::formatted();
    let (node, log) = disks.start(["a", "new"]).unwrap();
    assert_eq!(node.directories.len(), 3);
    assert_eq!(log.len(), 1, "{log:?}");
    let ids: BTreeSet<_> = node
        .directories
        .iter()
        .map(|one| one.directory_id)
        .collect();
    assert_eq!(ids.len(), 3);
    let added = properties(&disks.0.path().join("new"));
    assert_eq!(added.cluster_id(), node.cluster_id);
    assert_eq!(added.node_id(), 1);
    assert_eq!(
        added.directory_id(),
        node.directories.last().map(|one| one.directory_id)
    );
    let (again, log) = disks.start(["a", "new"]).unwrap();
    assert_eq!(again, node);
    assert!(log.is_empty(), "{log:?}");
}

#[test]
fn returns_a_code_when_a_node_cannot_start() {
    let disks = Disks::formatted();
    fs::create_dir(disks.0.path().join("foreign")).unwrap();
    fs::write(disks.0.path().join("foreign/letter.txt"), "").unwrap();
    let foreign = disks.start(["a", "foreign"]).unwrap_err();
    assert_eq!(foreign.code(), Some(Code::ForeignDirectory));
    assert!(foreign.to_string().contains("letter.txt"), "{foreign}");
    let nested = disks.start(["a", "a/inside"]).unwrap_err();
    assert_eq!(nested.code(), Some(Code::NestedLogDirectories));
    let empty = Disks(TempDir::new().unwrap()).start(["a"]).unwrap_err();
    assert_eq!(empty.code(), Some(Code::NotFormatted));
}

#[test]
fn leaves_out_an_unreadable_disk() {
    let disks = Disks::formatted();
    fs::write(disks.0.path().join("a").join(FILE_NAME), "version=9\n").unwrap();
    let (node, _) = disks.start(["a"]).unwrap();
    assert_eq!(node.directories.len(), 1);
    match node.unusable.as_slice() {
        [left_out] => {
            assert_eq!(left_out.path, disks.paths(["a"])[0]);
            let why = left_out.cause.to_string();
            assert!(
                why.ends_with("Unknown meta.properties version number 9"),
                "{why}"
            );
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn writes_and_reads_meta_properties() {
    let cluster_id = ClusterId::parse_given(CLUSTER_ID).unwrap();
    let directory_id = DirectoryId(Uuid::parse("ERITFBUWFxgZGhscHR4fIA").unwrap());
    let made = MetaProperties::new(cluster_id, NodeId::new(7).unwrap(), directory_id);
    let bytes = made.write(0);
    assert_eq!(
        String::from_utf8_lossy(&bytes),
        "#\n#Thu Jan 01 00:00:00 UTC 1970\ncluster.id=AQIDBAUGBwgJCgsMDQ4PEA\n\
         directory.id=ERITFBUWFxgZGhscHR4fIA\nnode.id=7\nversion=1\n"
    );
    assert_eq!(MetaProperties::parse(&bytes), Ok(made));
    assert!(MetaProperties::parse(b"").is_err());
    let short = MetaProperties::parse(b"version=1\nnode.id=7\ncluster.id=short\n");
    assert!(short.unwrap_err().to_string().contains("`short`"));
}

/// What krabka's broker and tools take from the library, besides formats and boots.
#[test]
fn reads_the_files_of_a_formatted_node() {
    let disks = Disks::formatted();
    let read = |name| fs::read(disks.0.path().join("m").join(name)).unwrap();
    let records = read_records_file(&read(BOOTSTRAP_RECORDS)).unwrap();
    assert_matches!(records[0], MetadataRecord::FeatureLevel(_));
    let keys = java_properties::load(&read(FILE_NAME)).unwrap();
    assert!(format!("{keys:?}").contains(CLUSTER_ID));
    assert_eq!(properties(&disks.0.path().join("m")).version(), 1);
    let new_id = Uuid::generate(&mut SystemEntropy, &|_| false).unwrap();
    assert!(!new_id.is_reserved());
    assert!(MetadataVersion::LATEST_PRODUCTION > MetadataVersion::MINIMUM);
}
