//! The files of a directory that are read, in the order in which a node reads them.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{
    Directory, Entry, EntryKind, ErrorKind, Fault, Operation,
};
use krabka_format_formatter::layout::METADATA_PARTITION;

use super::file_name::{FileKind, file_name, java_path};

/// The maximum number of entries in a directory. A metadata log has far fewer. Each segment
/// covers up to a GiB or a week, and only a few are kept.
const MOST_ENTRIES: usize = 100_000;

/// Returns whether the dump of a directory reads the files with this name. Only a verdict
/// reads files with the suffix `.log.swap`. A `.log` file without an offset in its name, such as
/// `server.log`, is left out: it is not a segment.
pub fn reads_file(name: &str) -> bool {
    !matches!(
        FileKind::of(name),
        FileKind::Segment(None)
            | FileKind::Checkpoint(None)
            | FileKind::NotRead
            | FileKind::Unknown
    )
}

/// Sorts the paths of files in the order in which a dump of their directory reads them. The state
/// of a cluster and the summary need this order. Directories and unknown files come last, in the
/// given order.
pub fn sort_paths(paths: &mut [String]) {
    paths.sort_by_cached_key(|path| rank(file_name(&java_path(path))));
}

/// The directory of the metadata log, and the names of the files to read in it.
type Partition = (Box<dyn Directory>, Vec<String>);

/// Opens the directory of the metadata log, if there is one, and lists the files to read.
pub(crate) fn metadata_log(directory: &dyn Directory) -> Result<Option<Partition>, Fault> {
    match directory.lookup(METADATA_PARTITION)? {
        Some(EntryKind::Directory) => {
            let partition = directory.open_directory(METADATA_PARTITION)?;
            let names = files(partition.as_ref())?;
            Ok(Some((partition, names)))
        }
        Some(kind) => Err(no_directory(kind)),
        None => Ok(None),
    }
}

/// Returns the fault for an entry that is not a directory. A symbolic link is never followed.
pub(crate) fn no_directory(kind: EntryKind) -> Fault {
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
    list(directory).map(to_read)
}

pub(super) fn to_read(entries: Vec<Entry>) -> Vec<String> {
    // Only a verdict reads a segment that replaces others.
    let is_swap = |name: &str| matches!(FileKind::of(name), FileKind::Swap(_));
    let names = entries.into_iter().map(|entry| entry.name);
    let mut names: Vec<String> = names
        .filter(|name| reads_file(name) && !is_swap(name))
        .collect();
    names.sort_by_key(|name| rank(name));
    names
}

/// Returns the entries of a directory, in the order of their names.
///
/// # Errors
/// The file system's error, or a fault if the directory has too many entries, or if the runtime
/// cannot list it.
pub(crate) fn list(directory: &dyn Directory) -> Result<Vec<Entry>, Fault> {
    list_at_most(directory, MOST_ENTRIES)
}

/// Does what [`list`] does, with another limit.
pub(crate) fn list_at_most(directory: &dyn Directory, most: usize) -> Result<Vec<Entry>, Fault> {
    let mut entries = directory.list(most.saturating_add(1))?;
    if entries.len() > most {
        let text = format!("it has more than {most} entries");
        return Err(Fault::new(Operation::List, ErrorKind::Other(text)));
    }
    // This entry stands for a whole directory, as `Directory::list` documents.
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
pub(crate) fn rank(name: &str) -> (u8, String) {
    let rank = match FileKind::of(name) {
        FileKind::MetaProperties => 0,
        FileKind::BootstrapRecords => 1,
        FileKind::BootstrapManifest => 2,
        FileKind::BootstrapCheckpoint => 3,
        FileKind::Checkpoint(_) => 4,
        FileKind::Segment(_) | FileKind::Swap(_) => 5,
        FileKind::NotRead | FileKind::Unknown => return (6, String::new()),
    };
    (rank, name.to_string())
}
