//! The status of a file or a directory, as the guest sees it.

use cap_std::fs::{Metadata, MetadataExt};
use krabka_format_formatter::filesystem::Identity;
use wasi_common::file::{FileType, Filestat};
use wasi_common::sync::file::filetype_from;

/// Returns the identity of an entry.
pub(crate) fn identity(metadata: &Metadata) -> Identity {
    Identity {
        device: metadata.dev(),
        inode: metadata.ino(),
    }
}

/// Returns the type, size and identity of an entry, without time stamps.
pub(crate) fn filestat(metadata: &Metadata) -> Filestat {
    Filestat {
        filetype: filetype_from(&metadata.file_type()),
        size: metadata.len(),
        nlink: if metadata.is_file() {
            metadata.nlink()
        } else {
            1
        },
        ..filestat_of_directory(identity(metadata))
    }
}

/// Returns the status of a directory of which only the identity is known.
pub(crate) fn filestat_of_directory(identity: Identity) -> Filestat {
    Filestat {
        device_id: identity.device,
        inode: identity.inode,
        filetype: FileType::Directory,
        nlink: 1,
        size: 0,
        atim: None,
        mtim: None,
        ctim: None,
    }
}
