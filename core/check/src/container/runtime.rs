//! The runtime settings of a container: its user, privileges, memory limit and probes.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::image_table::traits::{ImageUser, Writers};
use krabka_format_config::properties::node_environment::Runner;
use krabka_format_formatter::internal::diagnostics::Place;

/// A value, and the line that sets it.
#[derive(Clone)]
pub(crate) struct Located<T> {
    pub(crate) value: T,
    pub(crate) place: Place,
}

/// The user that a container is configured to run as.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum User {
    Id(u32),
    /// The image's own user, by its name.
    ImageDefault,
    /// Another name, or a variable without a value.
    Unknown,
}

/// The identity and the privileges of a container.
#[derive(Clone, Default)]
pub(crate) struct Security {
    /// `None` if the container runs as the image's default user.
    pub(crate) user: Option<Located<User>>,
    pub(crate) group: Option<u32>,
    pub(crate) supplemental_groups: Vec<u32>,
    /// Kubernetes' `fsGroup`, which owns the pod's volumes.
    pub(crate) fs_group: Option<u32>,
    /// True if the kubelet gives that group the files of a volume only if its root has another group.
    pub(crate) skips_owned_volumes: bool,
    /// The line that makes the image's own files read-only.
    pub(crate) read_only_root: Option<Place>,
    /// The line that sets `runAsNonRoot`.
    pub(crate) run_as_non_root: Option<Place>,
    /// True if `CAP_DAC_OVERRIDE` is dropped, so that root cannot write to other users' files.
    pub(crate) drops_dac_override: bool,
}

/// The command of a Compose health check, or of a Kubernetes `exec` probe.
pub(crate) struct Probe {
    pub(crate) command: Located<String>,
    /// True if a failure restarts the node, keeps it unready, or blocks a dependent service.
    pub(crate) is_required: bool,
}

/// The runtime settings of a container, from a compose file or a manifest.
#[derive(Default)]
pub(crate) struct Runtime {
    pub(crate) runner: Runner,
    pub(crate) security: Security,
    /// In bytes.
    pub(crate) memory_limit: Option<Located<u64>>,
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
    pub(crate) fn uid(&self, image_user: ImageUser) -> Option<u32> {
        match self.user.as_ref().map(|user| user.value) {
            None | Some(User::ImageDefault) => Some(image_user.uid),
            Some(User::Id(uid)) => Some(uid),
            Some(User::Unknown) => None,
        }
    }

    pub(crate) fn may_be_root(&self) -> bool {
        let user = self.user.as_ref().map(|user| user.value);
        matches!(user, Some(User::Id(0) | User::Unknown))
    }

    /// Returns whether the container may write to a directory of its image, if the user is known.
    pub(crate) fn may_write(&self, image_user: ImageUser, writers: Writers) -> Option<bool> {
        let uid = self.uid(image_user)?;
        let is_owner = uid == image_user.uid;
        // A user that the image does not list gets the group 0.
        let default_group = if is_owner { image_user.gid } else { 0 };
        let is_in_root_group = self.group.unwrap_or(default_group) == 0
            || self.fs_group == Some(0)
            || self.supplemental_groups.contains(&0);
        let is_root = uid == 0 && !self.drops_dac_override;
        Some(match writers {
            Writers::Root => uid == 0,
            Writers::Owner => is_root || is_owner,
            Writers::OwnerAndRootGroup => is_root || is_owner || is_in_root_group,
            Writers::RootGroup => uid == 0 || is_in_root_group,
            Writers::Everybody => true,
        })
    }
}
