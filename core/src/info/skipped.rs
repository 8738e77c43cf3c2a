//! The bootstrap files that the settings of a metadata log directory are not taken from.
//!
//! [`FormattedWith`] reads one of these files, and the comparison skips a file that it cannot read.
//! So neither reports the faults of the other files.

use alloc::vec::Vec;

use crate::dump::agreement::MOST_BYTES;
use crate::filesystem::{Directory, ErrorKind};
use crate::layout::{BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS};
use crate::log_directories::{FileFault, FormattedWith};
use crate::records::krabka::ManifestFile;

/// Returns the names of the skipped files that cannot be read or parsed, each with the reason.
pub(super) fn faults(directory: &dyn Directory) -> Vec<(&'static str, FileFault)> {
    let mut faults = Vec::new();
    // Only a regular file shows a layout. A symbolic link or a directory can have its name.
    if FormattedWith::layout(directory).is_none() {
        for name in [BOOTSTRAP_RECORDS, BOOTSTRAP_CHECKPOINT] {
            if let Err(fault) = directory.open_file(name)
                && fault.kind != ErrorKind::NotFound
            {
                faults.push((name, FileFault::File(fault)));
            }
        }
    }
    faults.extend(manifest_fault(directory).map(|fault| (BOOTSTRAP_MANIFEST, fault)));
    faults
}

fn manifest_fault(directory: &dyn Directory) -> Option<FileFault> {
    match directory.read(BOOTSTRAP_MANIFEST, MOST_BYTES) {
        Ok(bytes) => ManifestFile::parse(&bytes)
            .is_err()
            .then_some(FileFault::Damaged),
        // No node needs the file, and the comparison has a note for a file that is too large.
        Err(fault) if matches!(fault.kind, ErrorKind::NotFound | ErrorKind::FileTooLarge) => None,
        Err(fault) => Some(FileFault::File(fault)),
    }
}
