//! Where the batches of a ledger are on a disk.

use std::collections::BTreeMap;
use std::path::Path;

use super::batches::{self, Batch};
use super::exposure::Exposure;
use super::files::{Content, Folder, unpacked};
use super::{DIRECTORIES, Ledger, Service};

/// A disk at one moment.
#[derive(Debug)]
pub struct Survey {
    /// What a node would do with the batches.
    pub service: Service,
    /// For each batch that is whole somewhere, the files that have it.
    pub(super) places: BTreeMap<Batch, Vec<String>>,
    pub(super) ledger: &'static Ledger,
    pub(super) exposures: BTreeMap<String, Exposure>,
    pub(super) directories: Vec<Folder>,
}

impl Survey {
    /// Reads `d1` and `d2` below `root`.
    pub fn of(ledger: &'static Ledger, root: &Path) -> Self {
        Self::of_directories(ledger, root, &DIRECTORIES)
    }

    pub(super) fn of_directories(ledger: &'static Ledger, root: &Path, names: &[&str]) -> Self {
        let directories: Vec<Folder> = names.iter().map(|name| Folder::read(root, name)).collect();
        let mut places = BTreeMap::<Batch, Vec<String>>::new();
        for (path, file) in directories.iter().flat_map(Folder::all) {
            let unpacked = unpacked(&root.join(&path), file);
            for batch in batches::anywhere(unpacked.as_ref().unwrap_or(&file.bytes)) {
                if ledger.owners.contains_key(&batch) {
                    places.entry(batch).or_default().push(path.clone());
                }
            }
        }
        Self {
            service: Service::of(ledger, &directories),
            exposures: Exposure::all(ledger, &directories),
            places,
            ledger,
            directories,
        }
    }

    /// Returns whether each batch is whole somewhere.
    pub fn has_all(&self) -> bool {
        self.places.len() == self.ledger.owners.len()
    }

    /// Returns whether a node would serve each batch.
    pub fn serves_all(&self) -> bool {
        self.service.served.len() == self.ledger.owners.len()
    }

    /// Returns whether each batch is in its partition, even if something stops the node.
    pub(super) fn has_all_in_place(&self) -> bool {
        self.service.placed.len() == self.ledger.owners.len()
    }

    /// Returns whether a partition has records that the unchanged disk does not serve.
    pub(super) fn exposes_old_records(&self) -> bool {
        self.exposures
            .values()
            .any(|exposure| !exposure.extra.is_empty())
    }

    pub(super) fn files(&self) -> impl Iterator<Item = (String, &Content)> {
        self.directories.iter().flat_map(Folder::all)
    }

    /// Returns whether `path` is in one of the log directories, and is not that directory itself.
    pub(super) fn encloses(&self, path: &Path) -> bool {
        let parent = path.parent().unwrap_or(path);
        self.directories
            .iter()
            .any(|directory| parent.starts_with(&directory.path))
    }
}
