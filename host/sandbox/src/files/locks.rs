//! The host's locks on directories. The host locks them for the guest, because preview 1 has no
//! locks.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Mutex, PoisonError};

use cap_std::fs::Dir;
use krabka_format_formatter::filesystem::Identity;

use krabka_format_native::internal::ambient;
use krabka_format_native::internal::lock::DirectoryLock;

/// The directories that are locked for one run of the guest.
#[derive(Debug, Default)]
pub(crate) struct DirectoryLocks {
    /// The lock of each directory, or `None` if the directory cannot be locked.
    held: Mutex<BTreeMap<Identity, Option<DirectoryLock>>>,
}

impl DirectoryLocks {
    /// Locks a directory until this value is dropped. Does nothing if this run has locked the
    /// directory already, even by another path. Returns false if another run has locked the
    /// directory.
    ///
    /// A directory that the user may not read is not locked. The guest cannot list this
    /// directory, so it does not write there.
    ///
    /// # Errors
    /// The platform's error.
    pub(crate) fn try_lock(&self, directory: &Dir) -> io::Result<bool> {
        let identity = ambient::identity(directory)?;
        let mut held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        if held.contains_key(&identity) {
            return Ok(true);
        }
        let lock = match DirectoryLock::take(directory) {
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => None,
            Err(error) if error.kind() == io::ErrorKind::ResourceBusy => return Ok(false),
            taken => taken?,
        };
        held.insert(identity, lock);
        Ok(true)
    }
}
