//! The batches that an unchanged disk serves.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use super::batches::{self, Batch};
use super::files::Folder;
use super::{DIRECTORIES, METADATA};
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
    /// The batches from there on.
    pub batches: Vec<Batch>,
    pub(super) topic_id: Option<String>,
    /// The offset at which the metadata log first has the topic.
    pub(super) created: u64,
}

impl Log {
    /// Returns the log end offset.
    pub(super) fn end(&self) -> u64 {
        self.batches
            .last()
            .map_or(self.start, |batch| batch.last + 1)
    }
}

/// What a node has to serve.
#[derive(Debug)]
pub struct Ledger {
    /// The archive of the disk, below `tests/data`.
    pub archive: &'static str,
    /// The logs, by the names of their directories.
    pub logs: BTreeMap<String, Log>,
    /// The name of each batch's log.
    pub(super) owners: BTreeMap<Batch, String>,
    /// The ids of the cluster and the node.
    pub(super) node: String,
}

impl Ledger {
    /// Returns the ledger of an archive, which is read once.
    pub fn of(archive: &str) -> &'static Self {
        static LEDGERS: [OnceLock<Ledger>; 5] = [const { OnceLock::new() }; 5];
        let index = ARCHIVES.iter().position(|known| *known == archive);
        let index = index.unwrap_or_else(|| panic!("{archive} has no ledger"));
        LEDGERS[index].get_or_init(|| Self::read(ARCHIVES[index]))
    }

    fn read(archive: &'static str) -> Self {
        let root = tempfile::tempdir().expect("a directory is made");
        golden::unpack(archive, root.path());
        let directories = DIRECTORIES.map(|name| Folder::read(root.path(), name));
        let metadata = batches_of(&directories[0].folders[METADATA]);
        let (mut logs, mut owners) = (BTreeMap::new(), BTreeMap::new());
        for directory in &directories {
            let folders = directory.folders.iter();
            for (name, folder) in folders.filter(|(name, _)| !name.ends_with("-delete")) {
                let start = directory
                    .offset("log-start", name)
                    .max(folder.segments()[0].0);
                let all = batches_of(folder).into_iter().map(|(batch, _)| batch);
                let batches: Vec<Batch> = all.filter(|batch| batch.last >= start).collect();
                for batch in &batches {
                    assert_eq!(
                        owners.insert(*batch, name.clone()),
                        None,
                        "{name} {batch:?}"
                    );
                }
                let topic_id = folder.topic_id().filter(|_| name != METADATA);
                let created = topic_id.as_ref().map_or(0, |id| creation(&metadata, id));
                logs.insert(
                    name.clone(),
                    Log {
                        start,
                        batches,
                        topic_id,
                        created,
                    },
                );
            }
        }
        Self {
            archive,
            logs,
            owners,
            node: directories[0].node().expect("the disk is formatted"),
        }
    }
}

fn batches_of(log: &Folder) -> Vec<(Batch, &[u8])> {
    log.segments()
        .into_iter()
        .flat_map(|(_, bytes)| batches::in_order(bytes).0)
        .collect()
}

/// Finds a topic by the bytes of its id, so that no record has to be decoded.
fn creation(metadata: &[(Batch, &[u8])], topic_id: &str) -> u64 {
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
