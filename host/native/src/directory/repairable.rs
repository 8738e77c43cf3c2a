//! Implements [`Repairable`]: the locks, moves and permission changes that only `repair` uses.

use std::collections::btree_map::Entry;
use std::io;
use std::sync::Arc;

use cap_fs_ext::{DirExt as _, FollowSymlinks, OpenOptionsFollowExt as _, OpenOptionsSyncExt as _};
use cap_std::fs::{
    Dir, File, Metadata, MetadataExt as _, OpenOptions, Permissions, PermissionsExt as _,
};
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation, Owner, Readers};
use krabka_format_formatter::internal::filesystem::{FinishProgram, RenameLimits, Repairable};
use krabka_format_os::fault;
use rustix::fs::{AtFlags, Gid, Mode, Uid, chownat, fchmod, fchown};
use rustix::process::geteuid;

use super::{
    NativeDirectory, move_exclusively, open_for_reading, open_regular, sync_directory, to_fault,
};
use crate::lock::RecordLock;

const GROUP_CLASS: u32 = 0o070;
const OTHERS_CLASS: u32 = 0o007;
const OTHERS_READ: u32 = 0o004;
const OTHERS_ENTER: u32 = 0o001;

impl Repairable for NativeDirectory {
    fn finish_program(&self) -> Option<FinishProgram> {
        Some(FinishProgram {
            launcher: include_bytes!("../../finish/finish.sh"),
            // Built by `scripts/finish-jar`.
            jar: include_bytes!("../../finish/finish.jar"),
        })
    }

    fn lock_file(&self, name: &str) -> Result<(), Fault> {
        let mut locks = self.file_locks.borrow_mut();
        let lock = match locks.entry(name.to_owned()) {
            Entry::Occupied(held) => held.into_mut(),
            Entry::Vacant(free) => free.insert(lock_once(&self.directory, name)?),
        };
        lock.require_named(&self.directory, name)
            .map_err(to_fault(Operation::Lock))
    }

    fn move_exclusively(&self, from: &[&str], to: &[&str]) -> Result<(), Fault> {
        let (Some((from, source_parents)), Some((to, target_parents))) =
            (from.split_last(), to.split_last())
        else {
            return Err(Fault::new(Operation::Rename, ErrorKind::InvalidName));
        };
        let source =
            open_descendant(&self.directory, source_parents).map_err(to_fault(Operation::Open))?;
        let target =
            open_descendant(&self.directory, target_parents).map_err(to_fault(Operation::Open))?;
        move_exclusively(&source, from, &target, to).map_err(to_fault(Operation::Rename))
    }

    fn rename_limits(&self, name: Option<&str>) -> Option<RenameLimits> {
        super::rename_limits::read(&self.directory, name.unwrap_or("."))
    }

    fn owner(&self, name: Option<&str>) -> Result<Option<Owner>, Fault> {
        if !geteuid().is_root() {
            return Ok(None);
        }
        match self.directory.symlink_metadata(name.unwrap_or(".")) {
            Ok(metadata) => Ok(Some(Owner::new(metadata.uid(), metadata.gid()))),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(fault(Operation::Inspect, &error)),
        }
    }

    fn set_owner(&self, name: Option<&str>, owner: Owner) -> Result<(), Fault> {
        let user = Uid::from_raw(owner.user);
        let group = Gid::from_raw(owner.group);
        let name = name.unwrap_or(".");
        let flags = AtFlags::SYMLINK_NOFOLLOW;
        let changed = chownat(&self.directory, name, Some(user), Some(group), flags);
        match self.creator.borrow().record_refusal(changed) {
            Ok(true) => Ok(()),
            Ok(false) => Err(Fault::new(Operation::Write, ErrorKind::PermissionDenied)),
            Err(error) => Err(fault(Operation::Write, &error)),
        }
    }

    fn set_readers(&self, name: &str, readers: Readers) -> Result<(), Fault> {
        let file = open_regular(&self.directory, name, Operation::Write)?;
        let mode = match readers {
            Readers::Everybody => Mode::RUSR | Mode::WUSR | Mode::RGRP | Mode::ROTH,
            Readers::Owner => Mode::RUSR | Mode::WUSR,
        };
        fchmod(&file, mode).map_err(|errno| fault(Operation::Write, &errno.into()))
    }

    fn make_private(&self) -> Result<(), Fault> {
        self.restrict_to(self.writer_classes())
    }

    fn writer_classes(&self) -> u32 {
        let status = self.directory.dir_metadata();
        status.map_or(0, |status| writer_classes(status.mode()))
    }

    fn restrict_to(&self, classes: u32) -> Result<(), Fault> {
        match clear_mode_bits(&self.directory, (GROUP_CLASS | OTHERS_CLASS) & !classes) {
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Ok(()),
            changed => changed.map_err(to_fault(Operation::Write)),
        }
    }

    fn keep_stricter_mode(&self, new: &[&str], former: &[&str]) -> Result<(), Fault> {
        match keep_stricter_mode(&self.directory, new, former) {
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Ok(()),
            changed => changed.map_err(to_fault(Operation::Write)),
        }
    }

    fn is_open_to_others(&self, name: Option<&str>) -> bool {
        let status = self.directory.symlink_metadata(name.unwrap_or("."));
        status.is_ok_and(|status| {
            let needed = if status.is_dir() {
                OTHERS_ENTER
            } else {
                OTHERS_READ
            };
            !status.is_symlink() && status.mode() & needed != 0
        })
    }

    fn share(&self, name: &str, readers: Readers) -> Result<(), Fault> {
        let result = if let Some(lock) = self.file_locks.borrow().get(name) {
            // Closing another descriptor of the file would end the lock.
            inherit_permissions(&self.directory, &lock.file, readers)
        } else {
            open_for_reading(&self.directory, name)
                .and_then(|file| inherit_permissions(&self.directory, &file, readers))
        };
        match result {
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Ok(()),
            result => result.map_err(to_fault(Operation::Write)),
        }
    }
}

/// Returns the permission bits of the group and of others, each if `mode` lets it write.
fn writer_classes(mode: u32) -> u32 {
    const WRITE: u32 = 0o222;
    let classes = [GROUP_CLASS, OTHERS_CLASS].into_iter();
    classes.filter(|class| mode & class & WRITE != 0).sum()
}

/// Implements [`Repairable::keep_stricter_mode`].
fn keep_stricter_mode(disk: &Dir, new: &[&str], former: &[&str]) -> io::Result<()> {
    let Some(former) = directory_status(disk, former)? else {
        return Ok(());
    };
    let Some(status) = directory_status(disk, new)? else {
        return Ok(());
    };
    let mut excess = status.mode() & !former.mode() & (GROUP_CLASS | OTHERS_CLASS);
    if status.uid() != former.uid() {
        excess &= !writer_classes(status.mode());
    }
    if excess == 0 {
        return Ok(());
    }
    let directory = open_descendant(disk, new)?;
    clear_mode_bits(&directory, excess)?;
    sync_directory(&directory.open(".")?).map(drop)
}

/// Returns the status of the entry at a path below `disk`, if it is a directory.
fn directory_status(disk: &Dir, path: &[&str]) -> io::Result<Option<Metadata>> {
    let Some((name, parents)) = path.split_last() else {
        return Ok(None);
    };
    match open_descendant(disk, parents).and_then(|parent| parent.symlink_metadata(name)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        status => Ok(Some(status?).filter(Metadata::is_dir)),
    }
}

fn clear_mode_bits(directory: &Dir, bits: u32) -> io::Result<()> {
    let mode = directory.dir_metadata()?.mode() & !bits;
    directory
        .open(".")?
        .set_permissions(Permissions::from_mode(mode))
}

/// Implements [`Repairable::share`] for an open entry.
fn inherit_permissions(directory: &Dir, entry: &File, readers: Readers) -> io::Result<()> {
    const GROUP_WRITES: u32 = 0o020;
    const STICKY: u32 = 0o1000;
    let parent = directory.dir_metadata()?;
    let child = entry.metadata()?;
    // A sticky directory protects users' files from each other, so write permission is not
    // inherited.
    let inherited_mode = if parent.mode() & STICKY == 0 {
        parent.mode()
    } else {
        parent.mode() & !0o022
    };
    if inherited_mode & GROUP_WRITES != 0 && child.gid() != parent.gid() {
        fchown(entry, None, Some(Gid::from_raw(parent.gid())))?;
    }
    let mask = if child.is_dir() { 0o077 } else { 0o066 };
    let excluded = match readers {
        Readers::Everybody => 0,
        Readers::Owner if inherited_mode & GROUP_WRITES != 0 => OTHERS_CLASS,
        Readers::Owner => GROUP_CLASS | OTHERS_CLASS,
    };
    let mode = (child.mode() | (inherited_mode & mask)) & !excluded;
    if mode != child.mode() {
        entry.set_permissions(Permissions::from_mode(mode))?;
    }
    Ok(())
}

/// Locks a file, unless this process has locked it under another name.
fn lock_once(directory: &Dir, name: &str) -> Result<Arc<RecordLock>, Fault> {
    if let Some(lock) = RecordLock::held_on(directory, name) {
        return Ok(lock);
    }
    RecordLock::take(open_to_lock(directory, name)?).map_err(to_fault(Operation::Lock))
}

/// Opens a regular file as Kafka does. An exclusive record lock needs write access, but nothing is
/// written.
fn open_to_lock(directory: &Dir, name: &str) -> Result<File, Fault> {
    let metadata = directory.symlink_metadata(name);
    if !metadata.map_err(to_fault(Operation::Lock))?.is_file() {
        return Err(Fault::new(Operation::Lock, ErrorKind::NotARegularFile));
    }
    let mut options = OpenOptions::new();
    options.read(true).write(true).nonblock(true);
    options.follow(FollowSymlinks::No);
    let opened = directory.open_with(name, &options);
    opened.map_err(to_fault(Operation::Lock))
}

/// Opens the directory at a path below another, without following a link.
fn open_descendant(directory: &Dir, names: &[&str]) -> io::Result<Dir> {
    let mut reached = directory.try_clone()?;
    for name in names {
        reached = reached.open_dir_nofollow(name)?;
    }
    Ok(reached)
}
