//! The *ledger* of a recorded disk lists every batch that the node served before any accident. It
//! is the reference against which lost and resurrected records are counted.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use super::batches::{self, Batch};
use super::files::DirectoryTree;
use super::{DIRECTORIES, METADATA};
use crate::environment::temporary_directory;
use crate::golden;

/// The disks that have a ledger.
const ARCHIVES: [&str; 5] = [
    "used-disks/rich.tar.gz",
    "used-disks/rich-kill.tar.gz",
    "node-states/base.tar.gz",
    "backups/life.tar.gz",
    "backups/aged.tar.gz",
];

/// A live partition, or the metadata log.
#[derive(Debug)]
pub struct Log {
    /// The log start offset. The records before it are deleted.
    pub start: u64,
    /// The batches from the log start offset on.
    pub batches: Vec<Batch>,
    pub(super) topic_id: Option<String>,
    /// The metadata log offset at which the topic was created, or 0 if that log is trimmed.
    pub(super) created_at_offset: u64,
}

impl Log {
    /// Returns the log end offset.
    pub(super) fn end(&self) -> u64 {
        self.batches
            .last()
            .map_or(self.start, |batch| batch.last + 1)
    }
}

/// The batches that a node must serve.
#[derive(Debug)]
pub struct Ledger {
    /// The archive of the disk, below `tests/data`.
    pub archive: &'static str,
    /// The logs, by the names of their directories.
    pub logs: BTreeMap<String, Log>,
    /// The name of each batch's log.
    pub(super) log_by_batch: BTreeMap<Batch, String>,
    /// The ids of the cluster and the node.
    pub(super) node: String,
}

impl Ledger {
    /// Returns the ledger of an archive. The result is cached.
    pub fn for_archive(archive: &str) -> &'static Self {
        static LEDGERS: [OnceLock<Ledger>; 5] = [const { OnceLock::new() }; 5];
        let index = ARCHIVES.iter().position(|known| *known == archive);
        let index = index.unwrap_or_else(|| panic!("{archive} has no ledger"));
        LEDGERS[index].get_or_init(|| Self::read(ARCHIVES[index]))
    }

    fn read(archive: &'static str) -> Self {
        let root = temporary_directory();
        golden::unpack(archive, root.path());
        let directories = DIRECTORIES.map(|name| DirectoryTree::read(root.path(), name));
        let metadata = read_batches(&directories[0].subdirs[METADATA]);
        let mut logs = BTreeMap::new();
        let mut log_by_batch = BTreeMap::new();
        for directory in &directories {
            let subdirs = directory.subdirs.iter();
            for (name, partition) in subdirs.filter(|(name, _)| !name.ends_with("-delete")) {
                let start = directory
                    .offset("log-start", name)
                    .max(partition.segments()[0].0);
                let all = read_batches(partition).into_iter().map(|(batch, _)| batch);
                let batches: Vec<Batch> = all.filter(|batch| batch.last >= start).collect();
                for batch in &batches {
                    assert_eq!(
                        log_by_batch.insert(*batch, name.clone()),
                        None,
                        "{name} {batch:?}"
                    );
                }
                let topic_id = partition.topic_id().filter(|_| name != METADATA);
                let created_at_offset = topic_id
                    .as_ref()
                    .map_or(0, |id| topic_creation_offset(&metadata, id));
                logs.insert(
                    name.clone(),
                    Log {
                        start,
                        batches,
                        topic_id,
                        created_at_offset,
                    },
                );
            }
        }
        Self {
            archive,
            logs,
            log_by_batch,
            node: directories[0].node().expect("the disk is formatted"),
        }
    }
}

fn read_batches(log: &DirectoryTree) -> Vec<(Batch, &[u8])> {
    log.segments()
        .into_iter()
        .flat_map(|(_, bytes)| batches::read_until_damage(bytes).0)
        .collect()
}

/// Finds the metadata batch that created a topic by searching for the bytes of its id, so that no
/// record has to be decoded.
fn topic_creation_offset(metadata: &[(Batch, &[u8])], topic_id: &str) -> u64 {
    const BASE64: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    // Twenty digits are fifteen whole bytes, which are enough.
    let digits = topic_id
        .chars()
        .take(20)
        .map(|digit| BASE64.find(digit).expect("base64"));
    let id = &digits
        .fold(0, |sum, digit| sum << 6 | digit as u128)
        .to_be_bytes()[1..];
    let found = metadata
        .iter()
        .find(|(_, bytes)| bytes.windows(id.len()).any(|part| part == id));
    let is_trimmed = metadata[0].0.first > 0;
    assert!(found.is_some() || is_trimmed, "no record has {topic_id}");
    // A trimmed log has the topic in its snapshots.
    found
        .filter(|_| !is_trimmed)
        .map_or(0, |(batch, _)| batch.last)
}
