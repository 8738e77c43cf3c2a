//! Refuses to format a directory whose declared volume is not mounted (INV-18).

use alloc::string::String;
use alloc::vec::Vec;

use crate::diagnostics::{Diagnostic, declare_rules, mounts};
use crate::filesystem::{Filesystem, UnmountedVolume};
use crate::log_directories::Survey;

declare_rules! {
    /// `/etc/fstab` or a systemd mount unit declares a volume for a new log directory, and it is not
    /// mounted. For a formatted directory, and for a `noauto` entry, this is a warning.
    fn volume_not_mounted(finding: &Diagnostic) {
        code: VolumeNotMounted,
        format: Refuse,
        message: "{finding}",
        meaning: "`/etc/fstab` or a systemd mount unit declares a volume at or above a log \
                  directory, and nothing is mounted there. A node would serve none of that \
                  volume's records, and the next mount would hide what it writes.",
        advice: "Mount the volume. If a node has run without it, keep a copy of the directory \
                 first. If the volume is no longer used, remove its entry.",
    }
}

/// Checks every directory, since one that was formatted below a mount point hides the node's data.
pub(super) fn check(survey: &Survey, filesystem: &dyn Filesystem) -> Vec<Diagnostic> {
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
