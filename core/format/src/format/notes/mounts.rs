//! Refuses to format a directory whose declared volume is not mounted (INV-18).

use alloc::string::String;
use alloc::vec::Vec;

use super::Note;
use super::declare::declare_notes;
use crate::diagnostics::{Finding, mounts};
use crate::filesystem::{Filesystem, UnmountedVolume};
use crate::log_directories::Survey;

declare_notes! {
    /// `/etc/fstab` or a systemd mount unit declares a volume for a new log directory, and it is not
    /// mounted. For a formatted directory, and for a `noauto` entry, this is a warning.
    #[note(Refusal, VolumeNotMounted)]
    fn volume_not_mounted(finding: &Finding) = "{finding}";
}

/// Checks every directory, since one that was formatted below a mount point hides the node's data.
pub(super) fn check(survey: &Survey, filesystem: &dyn Filesystem) -> Vec<Note> {
    let paths: Vec<String> = survey
        .directories
        .iter()
        .map(|it| it.path.clone())
        .collect();
    let note = |volume: &UnmountedVolume| {
        volume_not_mounted(&mounts::check(volume))
            .refusing_only_if(mounts::forbids_format(volume, survey))
    };
    filesystem
        .unmounted_volumes(&paths)
        .iter()
        .map(note)
        .collect()
}
