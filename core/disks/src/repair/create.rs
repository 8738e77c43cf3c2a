//! Creates the files and folders of a repair.
//!
//! Each new entry is synced and belongs to the node's user. Otherwise a repair run by root would
//! leave files that Kafka cannot open. No copy is readable to more users than its source (INV-17),
//! except for a group that may write the log directory, through which the node may have its access.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::filesystem::{
    EntryKind, ErrorKind, Fault, FsError, Operation, Owner, ReadFile, Readers,
};

use super::folder::Folder;

/// Limits the recursion of a copy. Real logs have at most one level of subdirectories.
pub(super) const MAX_DEPTH: u8 = 16;
const MAX_ENTRIES: usize = 1_000_000;

/// Creates or opens a folder. Ownership and syncs are always repeated, because an interrupted run
/// may have stopped right after creating the folder.
pub(super) fn folder(
    parent: &Folder,
    name: &str,
    owner: Option<Owner>,
    readers: Readers,
) -> Result<Folder, FsError> {
    if parent.kind(name)?.is_none() {
        let created = parent.handle.create_directory(name);
        created.map_err(parent.at(name))?;
    }
    let folder = parent.enter(name)?;
    folder.set_owner(None, owner)?;
    parent.share(name, readers)?;
    if owner.is_some() {
        folder.sync()?;
    }
    parent.sync()?;
    Ok(folder)
}

/// Returns an unused name for staging an entry. Leftovers of an interrupted run are neither
/// replaced nor removed (INV-10).
pub(super) fn partial_name(folder: &Folder) -> Result<String, FsError> {
    let mut number = 1_u64;
    loop {
        let name = format!("partial-{number}");
        if folder.kind(&name)?.is_none() {
            return Ok(name);
        }
        number = number.saturating_add(1);
    }
}

/// Creates a file that everybody may read, like the node's own files, however strict the umask is.
pub(super) fn file(
    folder: &Folder,
    name: &str,
    bytes: &[u8],
    owner: Option<Owner>,
) -> Result<(), FsError> {
    let readers = Readers::Everybody;
    folder
        .handle
        .create_file(name, bytes, readers)
        .map_err(folder.at(name))?;
    match folder.repairable()?.set_readers(name, readers) {
        // The mount decides the owner and the mode, as on SMB.
        Err(fault) if fault.kind == ErrorKind::PermissionDenied => {}
        changed => changed.map_err(folder.at(name))?,
    }
    set_access_and_sync(FolderEntry { folder, name }, owner, readers)
}

/// Creates a segment or a snapshot from the first bytes of a file.
pub(super) fn records(
    to: FolderEntry<'_>,
    source: &mut dyn ReadFile,
    size: u64,
    owner: Option<Owner>,
    readers: Readers,
) -> Result<(), FsError> {
    let copied = to
        .folder
        .handle
        .copy_file(to.name, source, size, Readers::Owner);
    copied.map_err(to.folder.at(to.name))?;
    set_access_and_sync(to, owner, readers)
}

/// Creates a partition from the files of `source`. Kafka reads no subdirectory, so none is copied.
/// `readers` are those who can reach `source`.
pub(super) fn partition(
    to: FolderEntry<'_>,
    source: &Folder,
    except: &[String],
    owner: Option<Owner>,
    readers: Readers,
) -> Result<(), FsError> {
    let copy = &folder(to.folder, to.name, owner, readers)?;
    for entry in source.list()? {
        if entry.kind != EntryKind::Directory && !except.contains(&entry.name) {
            let mut file = source.open_below(&[&entry.name])?;
            let size = file.size();
            records(
                FolderEntry {
                    folder: copy,
                    name: &entry.name,
                },
                file.as_mut(),
                size,
                owner,
                source.readers_below(&[&entry.name])?,
            )?;
        }
    }
    copy.sync()
}

fn set_access_and_sync(
    FolderEntry { folder, name }: FolderEntry<'_>,
    owner: Option<Owner>,
    readers: Readers,
) -> Result<(), FsError> {
    folder.set_owner(Some(name), owner)?;
    folder.share(name, readers)?;
    folder.handle.sync_file(name).map_err(folder.at(name))
}

/// An entry of an open directory.
#[derive(Clone, Copy)]
pub(super) struct FolderEntry<'a> {
    pub(super) folder: &'a Folder,
    pub(super) name: &'a str,
}

/// Copies a file or a directory tree. Only the owner may read the copy, because a metadata log
/// contains credentials.
pub(super) fn copy(
    from: FolderEntry<'_>,
    to: FolderEntry<'_>,
    owner: Option<Owner>,
) -> Result<(), FsError> {
    copy_recursively(MAX_DEPTH, from, to, owner)
}

fn copy_recursively(
    remaining_depth: u8,
    from: FolderEntry<'_>,
    to: FolderEntry<'_>,
    owner: Option<Owner>,
) -> Result<(), FsError> {
    if from.folder.kind(from.name)? != Some(EntryKind::Directory) {
        return copy_file(from, to, owner);
    }
    let source = &from.folder.enter(from.name)?;
    let listed = source.handle.list(MAX_ENTRIES);
    let entries = listed.map_err(|fault| fault.at(&source.path))?;
    let Some(remaining_depth) = remaining_depth.checked_sub(1) else {
        return Err(too_large(source));
    };
    if entries.len() >= MAX_ENTRIES {
        return Err(too_large(source));
    }
    let copy = &folder(to.folder, to.name, owner, Readers::Owner)?;
    for entry in &entries {
        let named = |folder| FolderEntry {
            folder,
            name: &entry.name,
        };
        copy_recursively(remaining_depth, named(source), named(copy), owner)?;
    }
    copy.sync()
}

fn copy_file(
    from: FolderEntry<'_>,
    to: FolderEntry<'_>,
    owner: Option<Owner>,
) -> Result<(), FsError> {
    let opened = from.folder.handle.open_file(from.name);
    let mut source = opened.map_err(from.folder.at(from.name))?;
    let size = source.size();
    let handle = &to.folder.handle;
    match handle.copy_file(to.name, source.as_mut(), size, Readers::Owner) {
        Err(fault) if fault.operation == Operation::Read => {
            return Err(from.folder.at(from.name)(fault));
        }
        copied => copied.map_err(to.folder.at(to.name))?,
    }
    if owner.is_some() {
        to.folder.set_owner(Some(to.name), owner)?;
        handle.sync_file(to.name).map_err(to.folder.at(to.name))?;
    }
    Ok(())
}

pub(super) fn too_large(directory: &Folder) -> FsError {
    Fault::new(Operation::Read, ErrorKind::FileTooLarge).at(&directory.path)
}
