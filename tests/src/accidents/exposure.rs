//! What each partition would expose once nothing stops the node: its offsets, and old records.

use std::collections::{BTreeMap, BTreeSet};

use super::batches::{self, Batch};
use super::files::Folder;
use super::{Ledger, METADATA};

/// A partition as a node would load it.
#[derive(Debug)]
pub(super) struct Exposure {
    pub(super) start: u64,
    pub(super) end: u64,
    /// The batches that the unchanged disk does not serve: expired, compacted, deleted or foreign.
    pub(super) extra: BTreeSet<Batch>,
    /// The directory itself shows that the records before this offset were deleted.
    pub(super) first_epoch_offset: u64,
}

impl Exposure {
    /// Returns the partitions that have a directory with the right topic id, by name.
    pub(super) fn all(ledger: &Ledger, directories: &[Folder]) -> BTreeMap<String, Self> {
        let mut all = BTreeMap::new();
        for (name, log) in ledger.logs.iter().filter(|(name, _)| *name != METADATA) {
            let copies = directories.iter().filter_map(|directory| {
                let folder = directory.folders.get(name)?;
                let checkpoint = directory.offset("log-start", name);
                (folder.topic_id() == log.topic_id).then(|| Self::of(ledger, folder, checkpoint))
            });
            if let Some(exposure) = copies.reduce(Self::best) {
                all.insert(name.clone(), exposure);
            }
        }
        all
    }

    fn of(ledger: &Ledger, folder: &Folder, checkpoint: u64) -> Self {
        let segments = folder.segments();
        let start = checkpoint.max(segments.first().map_or(0, |segment| segment.0));
        let mut end = start;
        let mut extra = BTreeSet::new();
        for (base, bytes) in segments {
            end = end.max(base);
            for (batch, _) in batches::in_order(bytes).0 {
                end = end.max(batch.last + 1);
                if batch.last >= start && !ledger.owners.contains_key(&batch) {
                    extra.insert(batch);
                }
            }
        }
        Self {
            start,
            end,
            extra,
            first_epoch_offset: folder.first_epoch_offset().unwrap_or(0),
        }
    }

    /// A node loads neither of two copies, so the remedy that picks the worse one is to blame.
    fn best(mut self, other: Self) -> Self {
        self.start = self.start.max(other.start);
        self.end = self.end.max(other.end);
        self.extra = other
            .extra
            .into_iter()
            .filter(|batch| self.extra.contains(batch))
            .collect();
        self
    }
}
