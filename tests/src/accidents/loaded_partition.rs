//! Computes the offset range that a node would load for each partition, and any batches in it that
//! the original disk did not serve. Problems that would prevent the start are ignored.

use std::collections::{BTreeMap, BTreeSet};

use super::batches::{self, Batch};
use super::files::DirectoryTree;
use super::{Ledger, METADATA};

/// A partition as a node would load it.
#[derive(Debug)]
pub(super) struct LoadedPartition {
    pub(super) start: u64,
    pub(super) end: u64,
    /// The batches that the unchanged disk does not serve: expired, compacted, deleted or foreign.
    pub(super) unexpected: BTreeSet<Batch>,
    /// The start of the first leader epoch, which proves that earlier records were deleted.
    pub(super) first_epoch_offset: u64,
}

impl LoadedPartition {
    /// Returns the partitions that have a directory with the right topic id, by name.
    pub(super) fn all(ledger: &Ledger, directories: &[DirectoryTree]) -> BTreeMap<String, Self> {
        let mut partitions = BTreeMap::new();
        for (name, log) in ledger.logs.iter().filter(|(name, _)| *name != METADATA) {
            let copies = directories.iter().filter_map(|directory| {
                let log_files = directory.subdirs.get(name)?;
                let checkpoint = directory.offset("log-start", name);
                (log_files.topic_id() == log.topic_id)
                    .then(|| Self::load(ledger, log_files, checkpoint))
            });
            if let Some(partition) = copies.reduce(Self::merge) {
                partitions.insert(name.clone(), partition);
            }
        }
        partitions
    }

    fn load(ledger: &Ledger, log_files: &DirectoryTree, checkpoint: u64) -> Self {
        let segments = log_files.segments();
        let start = checkpoint.max(segments.first().map_or(0, |segment| segment.0));
        let mut end = start;
        let mut unexpected = BTreeSet::new();
        for (base, bytes) in segments {
            end = end.max(base);
            for (batch, _) in batches::read_until_damage(bytes).0 {
                end = end.max(batch.last + 1);
                if batch.last >= start && !ledger.log_by_batch.contains_key(&batch) {
                    unexpected.insert(batch);
                }
            }
        }
        Self {
            start,
            end,
            unexpected,
            first_epoch_offset: log_files.first_epoch_offset().unwrap_or(0),
        }
    }

    /// Merges two copies of a partition. A node loads neither, so a remedy has to pick one, and is
    /// measured against the better values.
    fn merge(mut self, other: Self) -> Self {
        self.start = self.start.max(other.start);
        self.end = self.end.max(other.end);
        self.unexpected = other
            .unexpected
            .into_iter()
            .filter(|batch| self.unexpected.contains(batch))
            .collect();
        self
    }
}
