//! The number of bytes that a dump of a directory reads. The limits of the guest
//! depend on it.

use cap_fs_ext::DirExt as _;
use cap_std::fs::Dir;
use krabka_format_disks::dump::{OutputFormat, reads_directory, reads_file};

/// Returns the total size of the files that a dump in this form reads in a directory
/// and in its partitions. Entries that cannot be inspected do not count: the guest
/// cannot read them either.
pub(super) fn bytes_to_dump(directory: &Dir, form: OutputFormat) -> u64 {
    let mut bytes = bytes_of_files(directory);
    for name in names(directory).filter(|name| reads_directory(name, form)) {
        if let Ok(partition) = directory.open_dir_nofollow(name) {
            bytes = bytes.saturating_add(bytes_of_files(&partition));
        }
    }
    bytes
}

fn bytes_of_files(directory: &Dir) -> u64 {
    names(directory)
        .filter(|name| reads_file(name))
        .filter_map(|name| directory.symlink_metadata(name).ok())
        .fold(0, |bytes, file| bytes.saturating_add(file.len()))
}

pub(super) fn names(directory: &Dir) -> impl Iterator<Item = String> {
    let entries = directory.entries().into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().into_string().ok())
}
