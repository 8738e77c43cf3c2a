//! The entries of a directory. The guest asks for a few entries at a time, and passes
//! the number of entries that it has read.

use std::os::unix::fs::DirEntryExt as _;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use cap_std::fs::{Dir, DirEntry, ReadDir};
use wasi_common::dir::{ReaddirCursor, ReaddirEntity};
use wasi_common::file::FileType;
use wasi_common::sync::file::filetype_from;
use wasi_common::{Error, ErrorExt};

use crate::files::errno::error;
use krabka_format_native::internal::directory::file_type;

/// Entries, each read when it is needed.
pub(super) type Entities = dyn Iterator<Item = Result<ReaddirEntity, Error>> + Send;

/// The position in the list of a directory. The operating system's list stays open, so
/// the next call can continue where the last call ended. Restarting the list with each
/// call would take quadratic time.
#[derive(Default)]
pub(super) struct Listing(Arc<Mutex<Option<Position>>>);

/// The state of an unfinished listing.
struct Position {
    entries: ReadDir,
    /// The number of entries that were read.
    read: u64,
    /// The last entry that was returned, and the position before it. The guest asks again for an
    /// entry that did not fit into its buffer.
    last: Option<(u64, ReaddirEntity)>,
    /// True if the last entry has to be returned once more.
    repeats_last: bool,
}

impl Listing {
    /// Returns the entries from `cursor` on.
    ///
    /// # Errors
    /// The platform's error.
    pub(super) fn entities(
        &self,
        directory: &Dir,
        cursor: ReaddirCursor,
    ) -> Result<Box<Entities>, Error> {
        let from = u64::from(cursor);
        let mut state = lock(&self.0);
        let mut position = match state.take() {
            Some(position) if position.can_resume_at(from) => position,
            _ => Position::open(directory, from)?,
        };
        position.repeats_last = from < position.read;
        *state = Some(position);
        Ok(Box::new(RemainingEntries(Arc::clone(&self.0))))
    }
}

impl Position {
    fn open(directory: &Dir, from: u64) -> Result<Self, Error> {
        let mut entries = directory.entries().map_err(error)?;
        let skipped = usize::try_from(from).map_err(|_| Error::range())?;
        if let Some(last) = skipped.checked_sub(1) {
            entries.nth(last).transpose().map_err(error)?;
        }
        Ok(Self {
            entries,
            read: from,
            last: None,
            repeats_last: false,
        })
    }

    fn can_resume_at(&self, from: u64) -> bool {
        let is_last = self
            .last
            .as_ref()
            .is_some_and(|(before, _)| *before == from);
        from == self.read || is_last
    }

    fn next(&mut self) -> Option<Result<ReaddirEntity, Error>> {
        if std::mem::take(&mut self.repeats_last) {
            return self.last.clone().map(|(_, entity)| Ok(entity));
        }
        let before = self.read;
        let entity = loop {
            let entry = self.entries.next()?;
            self.read = self.read.saturating_add(1);
            let entity = entry
                .map_err(error)
                .and_then(|entry| entity(&entry, self.read));
            // An entry that was removed meanwhile is left out.
            if let Some(entity) = entity.transpose() {
                break entity;
            }
        };
        self.last = entity.as_ref().ok().map(|entity| (before, entity.clone()));
        Some(entity)
    }
}

/// Describes an entry. A pipe or a socket is shown as a device. If its type were shown as
/// unknown, the guest would ask for the status of the entry, which may not be granted. Returns
/// `None` if [`file_type`] does.
fn entity(entry: &DirEntry, next: u64) -> Result<Option<ReaddirEntity>, Error> {
    let Some(found) = file_type(entry).map_err(error)? else {
        return Ok(None);
    };
    let filetype = match filetype_from(&found) {
        known @ (FileType::RegularFile | FileType::Directory | FileType::SymbolicLink) => known,
        _ => FileType::CharacterDevice,
    };
    Ok(Some(ReaddirEntity {
        next: ReaddirCursor::from(next),
        inode: entry.ino(),
        name: entry.file_name().to_string_lossy().into_owned(),
        filetype,
    }))
}

/// The entries after the position. Reading an entry moves the position. After the last
/// entry, the list is closed.
struct RemainingEntries(Arc<Mutex<Option<Position>>>);

impl Iterator for RemainingEntries {
    type Item = Result<ReaddirEntity, Error>;

    fn next(&mut self) -> Option<Self::Item> {
        let mut state = lock(&self.0);
        let next = state.as_mut()?.next();
        if next.is_none() {
            *state = None;
        }
        next
    }
}

fn lock(state: &Mutex<Option<Position>>) -> MutexGuard<'_, Option<Position>> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}
