//! How the platform runs a container, beside its variables, its command and its mounts.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::Place;

use crate::image_table::traits::{ImageUser, Writers};
use crate::properties::surroundings::Runner;

/// A value, and the line that gives it.
#[derive(Clone)]
pub(crate) struct Stated<T> {
    pub(crate) value: T,
    pub(crate) place: Place,
}

/// The user that the files ask for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum User {
    Id(u32),
    /// The image's own user, by its name.
    OfImage,
    /// Another name, or a variable without a value.
    NotKnown,
}

/// Who a container is, and what it may change.
#[derive(Clone, Default)]
pub(crate) struct Security {
    /// Without one, the image's user runs the container.
    pub(crate) user: Option<Stated<User>>,
    pub(crate) group: Option<u32>,
    pub(crate) further_groups: Vec<u32>,
    /// The group to which Kubernetes gives the pod's volumes.
    pub(crate) volume_group: Option<u32>,
    /// The line that makes the image's own files read-only.
    pub(crate) read_only_root: Option<Place>,
    /// The line that refuses root.
    pub(crate) refuses_root: Option<Place>,
    /// True if root lacks the capability to write to the files of others.
    pub(crate) drops_override: bool,
}

/// A command with which the platform asks whether the node is up.
pub(crate) struct Probe {
    pub(crate) command: Stated<String>,
    /// True if the platform restarts or hides the node while the probe fails.
    pub(crate) is_vital: bool,
}

/// What the readers of both platforms say about a container.
#[derive(Default)]
pub(crate) struct Runtime {
    pub(crate) runner: Runner,
    pub(crate) security: Security,
    /// The limit of its memory, in bytes.
    pub(crate) memory_limit: Option<Stated<u64>>,
    pub(crate) probes: Vec<Probe>,
    /// True if an init container may change the owners and the entries of its volumes.
    pub(crate) has_prepared_volumes: bool,
    /// True if an init container removes `lost+found`.
    pub(crate) removes_lost_and_found: bool,
    /// True if a build may have added files to the known image, or changed their owners.
    pub(crate) has_changed_image: bool,
}

impl Security {
    /// Returns the user's id, if it is known.
    pub(crate) fn uid(&self, of_image: ImageUser) -> Option<u32> {
        match self.user.as_ref().map(|user| user.value) {
            None | Some(User::OfImage) => Some(of_image.uid),
            Some(User::Id(uid)) => Some(uid),
            Some(User::NotKnown) => None,
        }
    }

    pub(crate) fn may_be_root(&self) -> bool {
        let user = self.user.as_ref().map(|user| user.value);
        matches!(user, Some(User::Id(0) | User::NotKnown))
    }

    /// Returns whether the container may write to a directory of its image, if the user is known.
    pub(crate) fn may_write(&self, of_image: ImageUser, writers: Writers) -> Option<bool> {
        let uid = self.uid(of_image)?;
        let is_owner = uid == of_image.uid;
        // A user that the image does not list gets the group 0.
        let default_group = if is_owner { of_image.gid } else { 0 };
        let is_in_root_group = self.group.unwrap_or(default_group) == 0
            || self.volume_group == Some(0)
            || self.further_groups.contains(&0);
        let is_root = uid == 0 && !self.drops_override;
        Some(match writers {
            Writers::Root => uid == 0,
            Writers::Owner => is_root || is_owner,
            Writers::OwnerAndRootGroup => is_root || is_owner || is_in_root_group,
            Writers::RootGroup => uid == 0 || is_in_root_group,
            Writers::Everybody => true,
        })
    }
}
