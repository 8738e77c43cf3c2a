//! Creates the files and folders of a repair. Each is synced, and has the node's owner.

use alloc::format;
use alloc::string::String;

use super::folder::Folder;
use crate::filesystem::{
    EntryKind, ErrorKind, Fault, FsError, Operation, Owner, ReadFile, Readers,
};

/// A partition has no directories, and a metadata log has one.
const MOST_LEVELS: u8 = 16;
const MOST_ENTRIES: usize = 1_000_000;

/// Opens a folder, which an interrupted run may have created, but neither handed over nor synced.
pub(super) fn folder(parent: &Folder, name: &str, owner: Option<Owner>) -> Result<Folder, FsError> {
    if parent.kind(name)?.is_none() {
        let created = parent.handle.create_directory(name);
        created.map_err(parent.at(name))?;
    }
    let folder = parent.enter(name)?;
    folder.give(None, owner)?;
    parent.share(name)?;
    if owner.is_some() {
        folder.sync()?;
    }
    parent.sync()?;
    Ok(folder)
}

/// Returns a free name for something that is not whole yet. What an interrupted run has left under
/// such a name is neither replaced nor removed (INV-10).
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

/// Creates a file with the mode that the node's own files have, whatever the umask is.
pub(super) fn file(
    folder: &Folder,
    name: &str,
    bytes: &[u8],
    owner: Option<Owner>,
) -> Result<(), FsError> {
    let readers = Readers::Everybody;
    (folder.handle.create_file(name, bytes, readers)).map_err(folder.at(name))?;
    (folder.repairable()?.set_readers(name, readers)).map_err(folder.at(name))?;
    hand_over(Named { folder, name }, owner)
}

/// Creates a segment or a snapshot from the first bytes of a file.
pub(super) fn records(
    to: Named<'_>,
    source: &mut dyn ReadFile,
    size: u64,
    owner: Option<Owner>,
) -> Result<(), FsError> {
    let copied = to
        .folder
        .handle
        .copy_file(to.name, source, size, Readers::Owner);
    copied.map_err(to.folder.at(to.name))?;
    hand_over(to, owner)
}

fn hand_over(Named { folder, name }: Named<'_>, owner: Option<Owner>) -> Result<(), FsError> {
    folder.give(Some(name), owner)?;
    folder.share(name)?;
    folder.handle.sync_file(name).map_err(folder.at(name))
}

/// An entry of an open directory.
#[derive(Clone, Copy)]
pub(super) struct Named<'a> {
    pub(super) folder: &'a Folder,
    pub(super) name: &'a str,
}

/// Copies a file, or a directory with all in it. Only its owner may read the copy: a metadata log
/// holds keys.
pub(super) fn copy(from: Named<'_>, to: Named<'_>, owner: Option<Owner>) -> Result<(), FsError> {
    copy_within(MOST_LEVELS, from, to, owner)
}

fn copy_within(
    levels: u8,
    from: Named<'_>,
    to: Named<'_>,
    owner: Option<Owner>,
) -> Result<(), FsError> {
    if from.folder.kind(from.name)? != Some(EntryKind::Directory) {
        return copy_file(from, to, owner);
    }
    let source = &from.folder.enter(from.name)?;
    let listed = source.handle.list(MOST_ENTRIES);
    let entries = listed.map_err(|fault| fault.at(&source.path))?;
    let Some(levels) = levels.checked_sub(1) else {
        return Err(too_large(source));
    };
    if entries.len() >= MOST_ENTRIES {
        return Err(too_large(source));
    }
    let copy = &folder(to.folder, to.name, owner)?;
    for entry in &entries {
        let named = |folder| Named {
            folder,
            name: &entry.name,
        };
        copy_within(levels, named(source), named(copy), owner)?;
    }
    copy.sync()
}

fn copy_file(from: Named<'_>, to: Named<'_>, owner: Option<Owner>) -> Result<(), FsError> {
    let opened = from.folder.handle.open_file(from.name);
    let mut source = opened.map_err(from.folder.at(from.name))?;
    let (size, handle) = (source.size(), &to.folder.handle);
    match handle.copy_file(to.name, source.as_mut(), size, Readers::Owner) {
        Err(fault) if fault.operation == Operation::Read => {
            return Err(from.folder.at(from.name)(fault));
        }
        copied => copied.map_err(to.folder.at(to.name))?,
    }
    if owner.is_some() {
        to.folder.give(Some(to.name), owner)?;
        handle.sync_file(to.name).map_err(to.folder.at(to.name))?;
    }
    Ok(())
}

fn too_large(directory: &Folder) -> FsError {
    Fault::new(Operation::Read, ErrorKind::FileTooLarge).at(&directory.path)
}
