//! The volumes that are not mounted. WASI shows no mounts, so the host tells the guest about those of
//! its log directories, and about no others.

use std::fmt::Write as _;

use krabka_format_formatter::filesystem::Filesystem as _;
use krabka_format_native::NativeFilesystem;
use zeroize::Zeroizing;

/// Returns the variable that `wasi-cli/format/src/guest/owners.rs` reads, if it has any line.
pub(crate) fn variable(log_directories: &[String]) -> Option<(&'static str, Zeroizing<String>)> {
    let mut lines = String::new();
    for volume in NativeFilesystem.unmounted_volumes(log_directories) {
        writeln!(lines, "{}:{}", volume.encode(), volume.log_directory).ok();
    }
    (!lines.is_empty()).then(|| ("KRABKA_FORMAT_HOST_UNMOUNTED", lines.into()))
}
