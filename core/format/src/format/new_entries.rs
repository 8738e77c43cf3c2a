//! The permissions of the entries that a run creates for one log directory (INV-16).
//!
//! Before the first write, they are predicted from the volume. Before any file is staged or
//! removed, they are tried on a throwaway file, since a file system may refuse an owner or an ACL, or have
//! fixed modes.

use super::plan::PlannedDirectory;
use crate::filesystem::{
    Directory, EntryPermissions, ErrorKind, FsError, Owner, Readers, Users, Volume, join,
};
use crate::layout::{DirectoryKind, Layout, TRIAL_FILE};

/// The name by which a directory refers to itself.
const ITSELF: &str = ".";

/// The new entries of one log directory.
#[derive(Debug, Clone)]
pub(super) struct NewEntries {
    /// The owner of `meta.properties`.
    pub(super) owner: Owner,
    /// False for a prediction that the file system may overrule.
    pub(super) is_owner_certain: bool,
    /// `None` if the log directory existed before the run.
    pub(super) log_directory: Option<EntryPermissions>,
    /// The files without credentials.
    file: EntryPermissions,
    /// The files with credentials, if there are any.
    with_credentials: Option<EntryPermissions>,
    /// `__cluster_metadata-0`, if it is created for only the writers of the log directory.
    pub(super) private_log: Option<EntryPermissions>,
    /// Any other new `__cluster_metadata-0`.
    plain_log: Option<EntryPermissions>,
    /// True if Kafka will write snapshots here, and this process may not change a new file's mode.
    pub(super) refuses_mode_change: bool,
}

impl NewEntries {
    /// Predicts the entries. `new_owner` is the owner that root gives to them.
    pub(super) fn predict(
        planned: &PlannedDirectory,
        volume: &Volume,
        new_owner: Option<Owner>,
        is_missing: bool,
    ) -> Self {
        // The group matters only if it is set for a new owner.
        let owner = new_owner.unwrap_or(Owner::new(volume.process_user, volume.process_user));
        let directory = EntryPermissions {
            owner,
            owner_may_use: volume.owner_writes_new_directories,
            other_users: volume.new_directory_writers,
        };
        let file = EntryPermissions {
            owner,
            owner_may_use: true,
            other_users: volume.new_file_readers,
        };
        let writers = if is_missing {
            volume.new_directory_writers
        } else {
            volume.writers
        };
        let with_credentials = EntryPermissions {
            other_users: credential_readers(writers, owner, volume),
            ..file
        };
        let mut readers = planned.files.iter().map(|file| file.readers);
        let has_credentials = readers.any(|readers| readers == Readers::Owner);
        let has_log_for = |readers| planned.metadata_log == Some(readers);
        let private_log = EntryPermissions {
            owner,
            owner_may_use: true,
            other_users: besides_owner(writers, owner),
        };
        Self {
            owner,
            is_owner_certain: !volume.may_squash_root,
            log_directory: is_missing.then_some(directory),
            file,
            with_credentials: has_credentials.then_some(with_credentials),
            private_log: has_log_for(Readers::Owner).then_some(private_log),
            plain_log: has_log_for(Readers::Everybody).then_some(directory),
            refuses_mode_change: false,
        }
    }

    /// Corrects the prediction for a missing log directory with its first new ancestor.
    pub(super) fn take_owner_of(&mut self, ancestor: EntryPermissions) {
        self.owner = ancestor.owner;
        self.is_owner_certain = true;
        self.log_directory = Some(ancestor);
        let files = [
            &mut self.with_credentials,
            &mut self.private_log,
            &mut self.plain_log,
        ];
        for entry in files.into_iter().flatten().chain([&mut self.file]) {
            entry.owner = ancestor.owner;
        }
    }

    /// Corrects a prediction with the result of a trial in the log directory. Keeps the prediction if
    /// the platform hides permissions.
    pub(super) fn try_in(
        &mut self,
        planned: &PlannedDirectory,
        directory: &dyn Directory,
        layout: Layout,
    ) -> Result<(), FsError> {
        let try_file = |readers| match directory.try_file(readers) {
            Err(fault) if is_left_to_staging(&fault.kind) => Ok(None),
            tried => tried.map_err(|fault| fault.at(join(&planned.path, TRIAL_FILE))),
        };
        if self.log_directory.is_some() {
            let real = directory.permissions(ITSELF);
            let real = real.map_err(|fault| fault.at(planned.path.as_str()))?;
            self.log_directory = real.or(self.log_directory);
        }
        let Some(file) = try_file(Readers::Everybody)? else {
            return Ok(());
        };
        self.owner = file.permissions.owner;
        self.is_owner_certain = true;
        self.file = file.permissions;
        // Kafka makes each snapshot of the metadata log read-only, and drops it if that fails.
        let has_snapshots = layout == Layout::Kafka && planned.kind != DirectoryKind::Data;
        self.refuses_mode_change = has_snapshots && file.refuses_mode_change;
        if self.with_credentials.is_some()
            && let Some(file) = try_file(Readers::Owner)?
        {
            self.with_credentials = Some(file.permissions);
        }
        // No directory is tried: after a power cut, ext4 with `fast_commit` can lose one that follows a
        // removed one. A new log directory shows what its subdirectory gets.
        for log in self.private_log.iter_mut().chain(&mut self.plain_log) {
            log.owner = self.owner;
        }
        if self.plain_log.is_some() {
            self.plain_log = self.log_directory.or(self.plain_log);
        }
        Ok(())
    }

    /// Lists the entries inside the log directory.
    pub(super) fn contents(&self) -> impl Iterator<Item = &EntryPermissions> {
        let files = [&self.file].into_iter().chain(&self.with_credentials);
        files.chain(&self.private_log).chain(&self.plain_log)
    }

    /// Returns who can read the files with credentials besides their owner, or `None` if there are none.
    pub(super) fn credential_readers(&self) -> Option<Users> {
        self.with_credentials.map(|file| file.other_users)
    }
}

/// Leaves the owner of an entry out of the users who may use it.
fn besides_owner(users: Users, owner: Owner) -> Users {
    let owner = Users::of(owner.user);
    if users.union(owner) == owner {
        Users::Root
    } else {
        users
    }
}

/// Predicts the most users who can read credentials besides their owner: the writers of the log
/// directory, as far as the umask or the default ACL allows.
fn credential_readers(writers: Users, owner: Owner, volume: &Volume) -> Users {
    if besides_owner(writers, owner) == Users::Root || volume.new_file_readers == Users::Root {
        return Users::Root;
    }
    match writers {
        Users::Everybody => volume.new_file_readers,
        Users::Root | Users::One(_) | Users::Several => writers,
    }
}

/// Returns whether a run goes on after this failure of a trial. The first real entry then fails in the
/// same way, as a dry run predicts, unless the removal of leftovers has made room for it (INV-2).
const fn is_left_to_staging(kind: &ErrorKind) -> bool {
    matches!(
        kind,
        ErrorKind::NoSpace
            | ErrorKind::QuotaExceeded
            | ErrorKind::ReadOnly
            | ErrorKind::PermissionDenied
    )
}
