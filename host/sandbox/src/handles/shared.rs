//! The handles of a command that reads configurations: the named files and directories, and nothing
//! else.

use krabka_format_check::discovery::{MOST_DEPTH, MOST_FILE_BYTES};
use krabka_format_cli::Shared;
use krabka_format_formatter::filesystem::{ErrorKind, components};
use krabka_format_native::ambient;

use super::{Opened, Preopened, add, guest_name, open_to_examine, open_to_look};
use crate::files::refused::RefusedDirectory;

pub(crate) fn open(shared: &Shared) -> Opened {
    let mut opened = if shared.examines {
        open_to_examine(&shared.log_directories)
    } else {
        open_to_look(&shared.log_directories)
    };
    let mut give = |path: &str, handle| add(&mut opened.named, &guest_name(path), handle);
    let refused = |kind| Preopened::Refused(RefusedDirectory(kind));
    for (path, read) in &shared.files {
        give(path, read.clone().map_or_else(refused, Preopened::Content));
    }
    for path in &shared.directories {
        let tree = |found: ambient::Found| match &*found.missing {
            [] => Preopened::Tree(found.directory),
            _ => refused(ErrorKind::NotFound),
        };
        give(
            path,
            ambient::open(path).map_or_else(|fault| refused(fault.kind), tree),
        );
    }
    let is_outside = |path: &&String| !shared.directories.iter().any(|own| is_below(path, own));
    for path in shared.implied.iter().filter(is_outside) {
        give(path, refused(reason_to_withhold(path)));
    }
    // Without these, the guest would look for an absolute path below a relative name, or the reverse.
    if !shared.implied.is_empty() || !shared.directories.is_empty() {
        for root in ["/", "."] {
            if !shared.directories.iter().any(|own| is_below(root, own)) {
                give(root, refused(ErrorKind::PermissionDenied));
            }
        }
    }
    // The guest holds one handle for each level of a directory.
    let handles = shared.directories.len().saturating_add(MOST_DEPTH);
    opened.asked_for = opened.asked_for.saturating_add(handles);
    if opened.bytes_to_read == 0 {
        // A check holds several copies of its largest file, as a restore does of its log.
        opened.bytes_to_restore = u64::try_from(MOST_FILE_BYTES).unwrap_or(u64::MAX);
    }
    opened
}

fn is_below(path: &str, directory: &str) -> bool {
    let (names, above) = (components(path), components(directory));
    let below = names.strip_prefix(&*above);
    path.starts_with('/') == directory.starts_with('/')
        && below.is_some_and(|below| below.first() != Some(&".."))
}

/// Says that a file is missing, or else that the guest may not read it. No link is followed, so the
/// guest learns nothing about another place.
fn reason_to_withhold(path: &str) -> ErrorKind {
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
