//! Selects the files of a directory that a dump reads, and sorts them as a node would read them.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{
    Directory, Entry, EntryKind, ErrorKind, Fault, Operation,
};
use krabka_format_formatter::internal::layout::METADATA_PARTITION;

use super::file_name::{FileKind, file_name, java_path};

/// The maximum number of entries in a directory. A metadata log has far fewer. Each segment
/// covers up to a GiB or a week, and only a few are kept.
const MAX_ENTRIES: usize = 100_000;

/// Returns whether the dump of a directory reads a file with this name.
///
/// Only `--verify` reads `.log.swap` files. A `.log` file without an offset in its name, such as
/// `server.log`, is not a segment and is skipped.
pub fn reads_file(name: &str) -> bool {
    !matches!(
        FileKind::from_name(name),
        FileKind::Segment(None)
            | FileKind::Checkpoint(None)
            | FileKind::NoRecords
            | FileKind::Unknown
    )
}

/// Sorts the paths of files in the order in which a dump of their directory reads them. The state
/// of a cluster and the summary need this order. Directories and unknown files come last, in the
/// given order.
pub fn sort_paths(paths: &mut [String]) {
    paths.sort_by_cached_key(|path| sort_key(file_name(&java_path(path))));
}

/// The directory of the metadata log, and the names of the files to read in it.
pub(crate) struct MetadataPartition {
    pub(super) directory: Box<dyn Directory>,
    pub(super) names: Vec<String>,
}

/// Opens the directory of the metadata log, if there is one, and lists the files to read.
pub(crate) fn open_metadata_partition(
    directory: &dyn Directory,
) -> Result<Option<MetadataPartition>, Fault> {
    match directory.lookup(METADATA_PARTITION)? {
        Some(EntryKind::Directory) => {
            let partition = directory.open_directory(METADATA_PARTITION)?;
            let names = files(partition.as_ref())?;
            Ok(Some(MetadataPartition {
                directory: partition,
                names,
            }))
        }
        Some(kind) => Err(not_a_directory(kind)),
        None => Ok(None),
    }
}

/// Returns the error for an entry that should be a directory. A symbolic link is never followed.
pub(crate) fn not_a_directory(kind: EntryKind) -> Fault {
    let kind = match kind {
        EntryKind::SymbolicLink => {
            ErrorKind::Other("it is a symlink, which is not followed".into())
        }
        _ => ErrorKind::NotADirectory,
    };
    Fault::new(Operation::Open, kind)
}

/// Returns the names of the files in a directory that a dump reads, in the order of reading.
pub(crate) fn files(directory: &dyn Directory) -> Result<Vec<String>, Fault> {
    list(directory).map(files_to_read)
}

pub(super) fn files_to_read(entries: Vec<Entry>) -> Vec<String> {
    // Only `--verify` reads `.log.swap` files, and it lists them separately.
    let is_swap = |name: &str| matches!(FileKind::from_name(name), FileKind::Swap(_));
    let names = entries.into_iter().map(|entry| entry.name);
    let mut names: Vec<String> = names
        .filter(|name| reads_file(name) && !is_swap(name))
        .collect();
    names.sort_by_key(|name| sort_key(name));
    names
}

/// Returns the entries of a directory, in the order of their names.
///
/// # Errors
/// The file system's error, or an error if the directory has too many entries, or if the runtime
/// cannot list it.
pub(crate) fn list(directory: &dyn Directory) -> Result<Vec<Entry>, Fault> {
    list_at_most(directory, MAX_ENTRIES)
}

/// Like [`list`], with a custom limit.
pub(crate) fn list_at_most(
    directory: &dyn Directory,
    max_entries: usize,
) -> Result<Vec<Entry>, Fault> {
    let mut entries = directory.list(max_entries.saturating_add(1))?;
    if entries.len() > max_entries {
        let text = format!("it has more than {max_entries} entries");
        return Err(Fault::new(Operation::List, ErrorKind::Other(text)));
    }
    // `Directory::list` returns this single placeholder if the runtime cannot list the directory.
    if let [entry] = entries.as_slice()
        && entry.kind == EntryKind::Other
        && entry.name.chars().eq([char::REPLACEMENT_CHARACTER])
    {
        let text = "the WASI runtime cannot list names that are not UTF-8";
        return Err(Fault::new(Operation::List, ErrorKind::Other(text.into())));
    }
    entries.sort();
    Ok(entries)
}

/// Returns the sort key of a file in the order of reading: snapshots come before segments,
/// as in a node. The key of all files that are not read is the same.
pub(crate) fn sort_key(name: &str) -> (u8, String) {
    let rank = match FileKind::from_name(name) {
        FileKind::MetaProperties => 0,
        FileKind::BootstrapRecords => 1,
        FileKind::BootstrapManifest => 2,
        FileKind::BootstrapCheckpoint => 3,
        FileKind::Checkpoint(_) => 4,
        FileKind::Segment(_) | FileKind::Swap(_) => 5,
        FileKind::NoRecords | FileKind::Unknown => return (6, String::new()),
    };
    (rank, name.to_string())
}
