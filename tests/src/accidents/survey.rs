//! Scans a node's log directories for the batches that it served before an accident (its
//! [`Ledger`]). Batches are found in any file, including renamed and compressed ones.

use std::collections::BTreeMap;
use std::path::Path;

use super::batches::{self, Batch};
use super::files::{Content, DirectoryTree, decompressed};
use super::loaded_partition::LoadedPartition;
use super::{DIRECTORIES, Ledger, StartupPrediction};

/// The result of one scan.
#[derive(Debug)]
pub struct Survey {
    /// The batches that a node would serve from this disk.
    pub prediction: StartupPrediction,
    /// The files that hold an intact copy of each original batch.
    pub(super) files_by_batch: BTreeMap<Batch, Vec<String>>,
    pub(super) ledger: &'static Ledger,
    pub(super) partitions: BTreeMap<String, LoadedPartition>,
    pub(super) directories: Vec<DirectoryTree>,
}

impl Survey {
    /// Reads `d1` and `d2` below `root`.
    pub fn scan(ledger: &'static Ledger, root: &Path) -> Self {
        Self::scan_directories(ledger, root, &DIRECTORIES)
    }

    pub(super) fn scan_directories(ledger: &'static Ledger, root: &Path, names: &[&str]) -> Self {
        let directories: Vec<DirectoryTree> = names
            .iter()
            .map(|name| DirectoryTree::read(root, name))
            .collect();
        let mut files_by_batch = BTreeMap::<Batch, Vec<String>>::new();
        for (path, file) in directories.iter().flat_map(DirectoryTree::all_files) {
            let decompressed = decompressed(&root.join(&path), file);
            for batch in batches::find_intact(decompressed.as_ref().unwrap_or(&file.bytes)) {
                if ledger.log_by_batch.contains_key(&batch) {
                    files_by_batch.entry(batch).or_default().push(path.clone());
                }
            }
        }
        Self {
            prediction: StartupPrediction::predict(ledger, &directories),
            partitions: LoadedPartition::all(ledger, &directories),
            files_by_batch,
            ledger,
            directories,
        }
    }

    /// Returns whether every original batch is intact in some file.
    pub fn has_all_batches(&self) -> bool {
        self.files_by_batch.len() == self.ledger.log_by_batch.len()
    }

    /// Returns whether a node would serve each batch.
    pub fn serves_all(&self) -> bool {
        self.prediction.served.len() == self.ledger.log_by_batch.len()
    }

    /// Returns whether each batch is in its partition, even if something stops the node.
    pub(super) fn has_all_in_place(&self) -> bool {
        self.prediction.placed.len() == self.ledger.log_by_batch.len()
    }

    /// Returns whether a partition has records that the unchanged disk does not serve.
    pub(super) fn exposes_old_records(&self) -> bool {
        self.partitions
            .values()
            .any(|partition| !partition.unexpected.is_empty())
    }

    pub(super) fn files(&self) -> impl Iterator<Item = (String, &Content)> {
        self.directories.iter().flat_map(DirectoryTree::all_files)
    }

    /// Returns whether `path` is in one of the log directories, and is not that directory itself.
    pub(super) fn encloses(&self, path: &Path) -> bool {
        let parent = path.parent().unwrap_or(path);
        self.directories
            .iter()
            .any(|directory| parent.starts_with(&directory.path))
    }
}
