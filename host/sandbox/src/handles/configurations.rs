//! The handles of a command that reads configurations: the named files and directories, and nothing
//! else.

use krabka_format_check::discovery::{MAX_DEPTH, MAX_FILE_BYTES};
use krabka_format_cli::SandboxInputs;
use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::internal::filesystem::components;
use krabka_format_native::internal::ambient;

use super::{Preopen, Preopens, add, guest_name, open_for_doctor, open_for_info};
use crate::files::refused::RefusedDirectory;

pub(crate) fn open(shared: &SandboxInputs) -> Preopens {
    let mut opened = if shared.has_doctor_access {
        open_for_doctor(&shared.log_directories)
    } else {
        open_for_info(&shared.log_directories)
    };
    add_files(&mut opened, shared);
    let mut preopen = |path: &str, handle| add(&mut opened.named, &guest_name(path), handle);
    for path in &shared.directories {
        let tree = |found: ambient::Found| match &*found.missing {
            [] => Preopen::ReadOnlyTree(found.directory),
            _ => refused(ErrorKind::NotFound),
        };
        preopen(
            path,
            ambient::open(path).map_or_else(|fault| refused(fault.kind), tree),
        );
    }
    let is_outside = |path: &&String| {
        !shared
            .directories
            .iter()
            .any(|directory| is_below(path, directory))
    };
    for path in shared.implied_compose_files.iter().filter(is_outside) {
        preopen(path, refused(withheld_file_error(path)));
    }
    // Add both roots. Otherwise, the guest would resolve an absolute path below a relative preopen,
    // or the reverse.
    if !shared.implied_compose_files.is_empty() || !shared.directories.is_empty() {
        for root in ["/", "."] {
            if !shared
                .directories
                .iter()
                .any(|directory| is_below(root, directory))
            {
                preopen(root, refused(ErrorKind::PermissionDenied));
            }
        }
    }
    // The guest holds one handle for each level of a directory.
    let handles = shared.directories.len().saturating_add(MAX_DEPTH);
    opened.extra_handles = opened.extra_handles.saturating_add(handles);
    if opened.bytes_to_read == 0 {
        opened.bytes_to_hold = u64::try_from(MAX_FILE_BYTES).unwrap_or(u64::MAX);
    }
    opened
}

/// Adds the host's copies of the named files.
pub(crate) fn add_files(opened: &mut Preopens, shared: &SandboxInputs) {
    for (path, read) in &shared.files {
        let copy = read.clone().map_or_else(refused, Preopen::MemoryFile);
        add(&mut opened.named, &guest_name(path), copy);
    }
}

const fn refused(kind: ErrorKind) -> Preopen {
    Preopen::Refused(RefusedDirectory(kind))
}

fn is_below(path: &str, directory: &str) -> bool {
    let names = components(path);
    let above = components(directory);
    let below = names.strip_prefix(&*above);
    path.starts_with('/') == directory.starts_with('/')
        && below.is_some_and(|below| below.first() != Some(&".."))
}

/// Returns the error for a file that the guest may not read, which reveals only whether it exists.
/// A symbolic link is not followed, so nothing is revealed about its target.
fn withheld_file_error(path: &str) -> ErrorKind {
    let (folder, name) = match path.rsplit_once('/') {
        Some(("", name)) => ("/", name),
        parts => parts.unwrap_or((".", path)),
    };
    let found = ambient::open(folder).ok();
    let found = found.filter(|found| found.missing.is_empty());
    let entry = found.and_then(|found| found.directory.symlink_metadata(name).ok());
    if entry.is_some_and(|entry| !entry.is_dir()) {
        ErrorKind::PermissionDenied
    } else {
        ErrorKind::NotFound
    }
}
