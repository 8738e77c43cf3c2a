//! The mounts of a container, with look-ups by a path inside the container.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::filesystem::{clean, join};
use zeroize::Zeroizing;

use super::files::resolve;
use super::volume::Location;

/// A mounted file whose text is known, such as a key of a `ConfigMap`.
#[derive(Clone)]
pub(crate) struct MountedText {
    pub(crate) text: Rc<Zeroizing<String>>,
    /// The line that defines the file.
    pub(crate) place: Place,
    /// The line at which the text begins, if its lines map one to one to those of the input file.
    pub(crate) first_line: Option<usize>,
    /// False if the file mode is known to forbid execution.
    pub(crate) is_executable: bool,
}

/// The source from which `check` can read the files of a mount.
#[derive(Clone, Default)]
pub(crate) enum MountSource {
    #[default]
    Unknown,
    /// A bind mount of this path, resolved against the directory of the compose file.
    Path(String),
    /// Embedded files, by their paths relative to the mount. The empty path is the mount itself.
    Embedded(BTreeMap<String, MountedText>),
}

/// The kind of storage behind a mount, which determines who owns its files.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum VolumeKind {
    /// A Docker volume, which takes its initial files and its owner from the image.
    DockerVolume,
    /// A directory or a file of the host.
    HostDirectory,
    /// A Kubernetes persistent volume claim, which is usually a separate file system.
    Pvc,
    /// An initially empty, world-writable directory: an `emptyDir` or a tmpfs.
    EmptyDir,
    /// Read-only files that the platform provides, such as the keys of a `ConfigMap` or a Secret.
    ConfigFiles,
    Unknown,
}

#[derive(Clone)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the properties are independent"
)]
pub(crate) struct Mount {
    pub(crate) place: Place,
    pub(crate) kind: VolumeKind,
    pub(crate) source: MountSource,
    /// Identifies the underlying storage across all containers that mount it.
    pub(crate) storage_id: Option<String>,
    /// Identifies the storage across versions of the files. `None` for an anonymous Docker volume,
    /// and unless the mount is persistent.
    pub(crate) location: Option<Location>,
    /// True if its content outlasts the container, or the pod.
    pub(crate) is_persistent: bool,
    pub(crate) is_read_only: bool,
    /// True if only a path below the root of the volume is mounted.
    pub(crate) is_sub_path: bool,
    /// True if the volume brings no files, and no other container can write to the volume.
    pub(crate) starts_empty: bool,
    /// True for a Docker volume that the project creates, and that no other container or hook touches.
    pub(crate) is_untouched: bool,
}

impl Mount {
    /// Creates an ephemeral mount with unknown content.
    pub(crate) fn new(place: &Place, kind: VolumeKind) -> Self {
        Self {
            place: place.clone(),
            kind,
            source: MountSource::Unknown,
            storage_id: None,
            location: None,
            is_persistent: false,
            is_read_only: kind == VolumeKind::ConfigFiles,
            is_sub_path: false,
            starts_empty: kind == VolumeKind::EmptyDir,
            is_untouched: false,
        }
    }
}

/// The mount that contains a given path.
pub(crate) struct MountedPath<'a> {
    /// The mount point.
    pub(crate) target: &'a str,
    pub(crate) mount: &'a Mount,
    /// The path relative to the mount point, which may be empty.
    pub(crate) relative_path: String,
}

/// The mounts of a container.
#[derive(Clone, Default)]
pub(crate) struct Mounts {
    /// The mounts by their paths in the container.
    by_target: BTreeMap<String, Mount>,
    /// True if the container may have more mounts than these.
    pub(crate) may_be_incomplete: bool,
}

impl MountedPath<'_> {
    /// Returns whether this is the root of a PVC's file system, where ext4 has `lost+found`.
    pub(crate) fn is_root_of_pvc(&self) -> bool {
        self.mount.kind == VolumeKind::Pvc
            && !self.mount.is_sub_path
            && self.relative_path.is_empty()
    }
}

impl Mounts {
    /// Returns the text of a file that a `ConfigMap`, a Secret or a Compose config supplies.
    pub(crate) fn text_at(&self, path: &str) -> Option<&str> {
        let mounted = self.find(path)?;
        let MountSource::Embedded(texts) = &mounted.mount.source else {
            return None;
        };
        Some(&texts.get(&mounted.relative_path)?.text)
    }

    pub(crate) fn add(&mut self, target: &str, mount: Mount) {
        self.by_target.insert(clean(target), mount);
    }

    /// Returns the mount points. For a mount of embedded files, returns the path of each file.
    pub(crate) fn targets(&self) -> Vec<String> {
        let mut targets = Vec::new();
        for (target, mount) in &self.by_target {
            match &mount.source {
                MountSource::Embedded(texts) => {
                    targets.extend(
                        texts
                            .keys()
                            .map(|relative_path| clean(&join(target, relative_path))),
                    );
                }
                MountSource::Unknown | MountSource::Path(_) => targets.push(target.clone()),
            }
        }
        targets
    }

    /// Returns whether a mounted file has the name of a node's configuration.
    pub(crate) fn has_server_properties(&self) -> bool {
        let mut targets = self.targets().into_iter();
        targets.any(|path| path.ends_with("/server.properties") && path.contains("kafka"))
    }

    /// Returns the mount points of the mounts that match `predicate`.
    pub(crate) fn targets_where(&self, predicate: fn(&Mount) -> bool) -> Vec<String> {
        let matching = self.by_target.iter().filter(|(_, mount)| predicate(mount));
        matching.map(|(target, _)| target.clone()).collect()
    }

    /// Records that the mount at a path has no files.
    pub(crate) fn mark_empty(&mut self, target: &str) {
        if let Some(mount) = self.by_target.get_mut(target) {
            mount.starts_empty = true;
        }
    }

    /// Records that nothing else prepares the volume at a path.
    pub(crate) fn mark_untouched(&mut self, target: &str) {
        if let Some(mount) = self.by_target.get_mut(target) {
            mount.is_untouched = true;
        }
    }

    /// Returns each mount with its path in the container.
    pub(crate) fn all(&self) -> impl Iterator<Item = (&str, &Mount)> {
        self.by_target
            .iter()
            .map(|(target, mount)| (target.as_str(), mount))
    }

    /// Returns the innermost mount that contains `path`.
    pub(crate) fn find(&self, path: &str) -> Option<MountedPath<'_>> {
        let path = clean(path);
        self.by_target.iter().rev().find_map(|(target, mount)| {
            let relative_path = path.strip_prefix(target.as_str())?;
            let is_below = relative_path.is_empty() || relative_path.starts_with('/');
            is_below.then(|| MountedPath {
                target,
                mount,
                relative_path: relative_path.trim_start_matches('/').into(),
            })
        })
    }

    /// Returns whether `path` is absolute and lies on a mount.
    pub(crate) fn covers(&self, path: &str) -> bool {
        path.starts_with('/') && self.find(path).is_some()
    }

    /// Returns whether a path is on a volume that outlasts the container.
    pub(crate) fn is_persistent(&self, path: &str) -> bool {
        path.starts_with('/')
            && self
                .find(path)
                .is_some_and(|found| found.mount.is_persistent)
    }

    /// Translates a path in the container to its source, if it is on a readable bind mount.
    pub(super) fn bind_source(&self, path: &str) -> Option<String> {
        let MountedPath {
            mount,
            relative_path,
            ..
        } = self.find(path)?;
        match &mount.source {
            MountSource::Path(source) => Some(resolve(source, &relative_path)),
            MountSource::Unknown | MountSource::Embedded(_) => None,
        }
    }

    /// Returns the embedded file that is mounted at `path`.
    pub(crate) fn embedded_file(&self, path: &str) -> Option<MountedText> {
        let MountedPath {
            mount,
            relative_path,
            ..
        } = self.find(path)?;
        match &mount.source {
            MountSource::Embedded(texts) => texts.get(&relative_path).cloned(),
            MountSource::Unknown | MountSource::Path(_) => None,
        }
    }

    /// Identifies the directory at `path` across all containers that mount it.
    pub(crate) fn storage_id(&self, path: &str) -> Option<String> {
        let MountedPath {
            mount,
            relative_path,
            ..
        } = self.find(path)?;
        Some(clean(&join(mount.storage_id.as_ref()?, &relative_path)))
    }
}
