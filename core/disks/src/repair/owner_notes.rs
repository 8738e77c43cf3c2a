//! Says to whom root has given the files of a repair or a restore (INV-16).

use alloc::format;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Filesystem, Owner};
use krabka_format_formatter::internal::format::foreign_link;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, Note};

use super::disks::Disks;

/// Warns about each log directory that root reaches through a symbolic link of another user.
pub(super) fn on_links(disks: &Disks, filesystem: &dyn Filesystem) -> Vec<Note> {
    let warning = |path: &str| {
        let user = filesystem.volume(path, path)?.foreign_link_owner?;
        Some(Note::from(&foreign_link(Shown(path), user)))
    };
    let folders = disks.folders();
    folders.filter_map(|folder| warning(&folder.path)).collect()
}

/// Describes the owner of the files that a run has created, unless root has kept them on purpose.
pub(super) fn on_new_files(disks: &Disks) -> Option<Note> {
    let Owner { user, group, .. } = disks.owner?;
    let mut folders = disks.folders();
    let Some(refusing) = folders.find(|folder| folder.handle.was_owner_refused()) else {
        let text = format!("root gives the new files to user {user} and group {group}.");
        return Some(Note::new(Code::NewOwner, text));
    };
    let text = format!(
        "root may not give the new files in {} to user {user} and group {group}. Before the node \
         starts, chown -R that directory from a machine or container that may.",
        Shown(&refusing.path)
    );
    Some(Note::new(Code::OwnerMismatch, text).into_warning())
}
