//! Reports a log directory whose declared volume is not mounted (INV-18).
//!
//! Such a directory is on the file system below the mount point. A node on it serves none of the
//! volume's records, and the next mount hides whatever the node has written.

use alloc::format;

use super::diagnostic::Diagnostic;
use super::effect::DoctorEffect::{Note, Unknown};
use super::remedy::Remedy;
use super::rule::declare_rules;
use crate::filesystem::UnmountedVolume;
use crate::log_directories::Survey;
use crate::shown::Shown;

declare_rules! {
    fn not_mounted(mount_point: Shown<'_>, file: Shown<'_>) {
        code: VolumeNotMounted,
        doctor: ByState,
        message: "belongs on the volume that {file} declares at {mount_point}, but nothing is \
                  mounted there",
    }
}

/// Describes an unmounted volume. The node's data may be on it, so no verdict is possible.
pub fn check(volume: &UnmountedVolume) -> Diagnostic {
    let file = Shown(&volume.declared_in);
    let consequence = if volume.is_manual { Note } else { Unknown };
    let remedy = format!(
        "Mount the volume before the node starts. If it is no longer used, remove its entry from {file}."
    );
    not_mounted(Shown(&volume.mount_point), file)
        .at_path(&volume.log_directory)
        .with_effect(consequence)
        .with(Remedy::new(remedy))
}

/// Returns whether a volume keeps its log directory from being formatted.
pub(crate) fn forbids_format(volume: &UnmountedVolume, survey: &Survey) -> bool {
    let mut new = survey.directories.iter().filter(|it| it.is_new());
    !volume.is_manual && new.any(|it| it.path == volume.log_directory)
}
