//! Finds log directories that are copies of each other, and so have the same directory id.
//!
//! Kafka refuses the shared id, so moving the duplicate partitions aside would cure nothing. One
//! directory has to leave `log.dirs`, and that must not be the one with the better partitions.

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::layout::METADATA_PARTITION;

use super::Startup;
use super::replica_inventory::ReplicaInventory;

/// Two log directories, of which one is a copy of the other.
#[derive(Clone, Copy)]
pub(super) struct ClonedDisk {
    pub(super) disk: usize,
    /// The disk that should stay, as far as the partitions show.
    pub(super) twin: usize,
    /// True if the twin has an equal or better copy of each log on `disk`.
    pub(super) is_redundant: bool,
}

impl ClonedDisk {
    /// Returns whether the advice to take one disk out of `log.dirs` replaces a finding.
    pub(super) fn explains(self, startup: &Startup<'_>, finding: &Diagnostic) -> bool {
        let entry = finding.path().and_then(|path| startup.target_at(path));
        let directory = entry.map(|entry| entry.directory);
        let is_on = |disk| directory.as_deref() == Some(startup.path(disk));
        if finding.code() == Code::DuplicatePartition {
            return is_on(self.disk) || is_on(self.twin);
        }
        self.is_redundant && is_on(self.disk)
    }
}

/// Lists the cloned disks. `is_all_read` is false if a partition was not read, which may be the
/// better copy.
pub(super) fn find(
    startup: &Startup<'_>,
    inventory: &ReplicaInventory<'_>,
    is_all_read: bool,
) -> Vec<ClonedDisk> {
    // Partitions are compared only on a stopped node, and only if the metadata identifies them.
    let is_compared = is_all_read && !startup.is_running && startup.known_topics().is_some();
    let mut needed = inventory.needed_disks();
    // Two metadata logs are not compared, so either may be the better one.
    let log_dirs = startup.log_dirs();
    let with_metadata = log_dirs.filter(|log_dir| log_dir.disk.listing.has(METADATA_PARTITION));
    needed.extend(with_metadata.map(|log_dir| log_dir.number));
    let clone_of = |disk: usize| {
        let id = startup.directory_id(disk)?;
        let has_same_id = |other: usize| startup.directory_id(other) == Some(id);
        // A twin with partitions of another directory id is a different disk. Its remedy restores
        // that id.
        let mut assigned = inventory.assigned.keys();
        if assigned.any(|key| has_same_id(key.disk) && key.directory_id != id) {
            return None;
        }
        let twins = (0..startup.disks.len()).filter(|twin| has_same_id(*twin));
        let twin = twins.min_by_key(|twin| !needed.contains(twin))?;
        (disk != twin).then_some(ClonedDisk {
            disk,
            twin,
            is_redundant: is_compared && !needed.contains(&disk),
        })
    };
    // The metadata log directory cannot leave the node.
    (1..startup.disks.len()).filter_map(clone_of).collect()
}
