//! Finds the copies that earlier repairs have made, so that `doctor` does not advise them again.
//!
//! A repair that only copies leaves its finding in place. A copy is current as long as the node has
//! not run, which the end of the metadata log shows.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Directory, Filesystem};
use krabka_format_formatter::internal::filesystem::{fill, join_all};
use krabka_format_formatter::internal::layout::ASIDE;
use serde::Deserialize;

use crate::remedy::{EntryPath, LastSegment, REPAIR_COPIES, REPAIR_DONE, Work};

const MAX_REPAIRS: usize = 10_000;
const MAX_RECORD_BYTES: u64 = 16 << 20;

/// The part of a finished repair's record that matters here.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct FinishedRepair {
    last_segment: Option<LastSegment>,
    work: Work,
}

/// The current copies, as the name of the repair's folder for each copied entry. Whatever cannot be
/// read counts as not copied, since another copy does no harm.
pub(super) struct SavedCopies<'a> {
    filesystem: &'a dyn Filesystem,
    paths: &'a [String],
    repair_by_entry: BTreeMap<EntryPath, String>,
}

impl<'a> SavedCopies<'a> {
    pub(super) fn find(
        filesystem: &'a dyn Filesystem,
        paths: &'a [String],
        last_segment: Option<&LastSegment>,
    ) -> Self {
        let mut repair_by_entry = BTreeMap::new();
        for aside in paths.iter().filter_map(|path| open_aside(filesystem, path)) {
            for folder in aside.list(MAX_REPAIRS).unwrap_or_default() {
                let current = read_finished(aside.as_ref(), &folder.name)
                    .filter(|repair| repair.last_segment.as_ref() == last_segment);
                for entry_path in current.into_iter().flat_map(|repair| repair.work.copies) {
                    repair_by_entry.insert(entry_path, folder.name.clone());
                }
            }
        }
        Self {
            filesystem,
            paths,
            repair_by_entry,
        }
    }

    /// Returns the folders with the copies that `work` would make, if all of them still exist.
    pub(super) fn folders_of(&self, work: &Work) -> Option<Vec<String>> {
        let folders = work.copies.iter().map(|copy| self.folder_of(copy));
        let mut folders = folders.collect::<Option<Vec<String>>>()?;
        folders.sort_unstable();
        folders.dedup();
        Some(folders)
    }

    fn folder_of(&self, entry_path: &EntryPath) -> Option<String> {
        let repair = self.repair_by_entry.get(entry_path)?;
        let log_directory = self.paths.get(entry_path.disk)?;
        let aside = open_aside(self.filesystem, log_directory)?;
        let mut parent = aside.open_directory(repair).ok()?;
        parent = parent.open_directory(REPAIR_COPIES).ok()?;
        if let Some(top) = entry_path.top_directory() {
            parent = parent.open_directory(&top.entry).ok()?;
        }
        let name = entry_path.name();
        let exists = parent.open_directory(name).is_ok() || parent.open_file(name).is_ok();
        exists.then(|| join_all(log_directory, &[ASIDE, repair, REPAIR_COPIES]))
    }
}

fn open_aside(filesystem: &dyn Filesystem, log_directory: &str) -> Option<Box<dyn Directory>> {
    let opened = filesystem.open(log_directory).ok()?;
    let directory = opened.missing.is_empty().then_some(opened.directory)?;
    directory.open_directory(ASIDE).ok()
}

fn read_finished(aside: &dyn Directory, repair: &str) -> Option<FinishedRepair> {
    let folder = aside.open_directory(repair).ok()?;
    let mut file = folder.open_file(REPAIR_DONE).ok()?;
    let size = Some(file.size()).filter(|size| *size <= MAX_RECORD_BYTES)?;
    let mut bytes = vec![0; usize::try_from(size).ok()?];
    fill(file.as_mut(), &mut bytes).ok()?;
    serde_json::from_slice(&bytes).ok()
}
