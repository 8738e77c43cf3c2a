//! What is mounted in a container.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::Place;
use krabka_format_formatter::filesystem::{clean, join};
use zeroize::Zeroizing;

use super::files::resolve;

/// A file whose text stands in a manifest.
#[derive(Clone)]
pub(crate) struct MountedText {
    pub(crate) text: Rc<Zeroizing<String>>,
    /// The line of its key.
    pub(crate) place: Place,
    /// The line in which it begins, if its lines are those of the manifest.
    pub(crate) first_line: Option<usize>,
    /// False if its mode certainly lets nobody run it.
    pub(crate) is_executable: bool,
}

/// Where the files of a mount can be read.
#[derive(Clone, Default)]
pub(crate) enum MountSource {
    #[default]
    NotKnown,
    /// The path beside the compose file.
    Path(String),
    /// The files by their paths below the mount. The empty path is the mount itself.
    Texts(BTreeMap<String, MountedText>),
}

/// What stands behind a mount. That decides whom it belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Backing {
    /// It gets its first files and its owner from the image.
    DockerVolume,
    /// A directory or a file of the container's machine.
    HostDirectory,
    /// A claim of Kubernetes, which usually is a file system of its own.
    Claim,
    /// A directory that is empty at first, and in which everybody may write.
    Empty,
    /// The keys of objects, such as a `ConfigMap`.
    Keys,
    NotKnown,
}

#[derive(Clone)]
pub(crate) struct Mount {
    pub(crate) place: Place,
    pub(crate) backing: Backing,
    pub(crate) source: MountSource,
    /// A name for the storage, which is the same in each container that has it.
    pub(crate) storage: Option<String>,
    /// True if its content outlasts the container, or the pod.
    pub(crate) lasts: bool,
    pub(crate) is_read_only: bool,
    /// True if only a path below the root of the volume is mounted.
    pub(crate) is_part: bool,
}

impl Mount {
    /// Creates a mount that does not last, and whose files are not known.
    pub(crate) fn at(place: &Place, backing: Backing) -> Self {
        Self {
            place: place.clone(),
            backing,
            source: MountSource::NotKnown,
            storage: None,
            lasts: false,
            is_read_only: backing == Backing::Keys,
            is_part: false,
        }
    }
}

/// The mount that has a path.
pub(crate) struct Mounted<'a> {
    pub(crate) target: &'a str,
    pub(crate) mount: &'a Mount,
    /// The rest of the path, which may be empty.
    pub(crate) below: String,
}

/// The mounts of a container.
#[derive(Clone, Default)]
pub(crate) struct Mounts {
    /// The mounts by their paths in the container.
    by_target: BTreeMap<String, Mount>,
    /// True if there may be more.
    pub(crate) has_others: bool,
}

impl Mounts {
    /// Returns the text of a file that a `ConfigMap`, a Secret or a Compose config supplies.
    pub(crate) fn text_at(&self, path: &str) -> Option<&str> {
        let mounted = self.find(path)?;
        let MountSource::Texts(texts) = &mounted.mount.source else {
            return None;
        };
        Some(&texts.get(&mounted.below)?.text)
    }

    pub(crate) fn add(&mut self, target: &str, mount: Mount) {
        self.by_target.insert(clean(target), mount);
    }

    /// Returns the paths on which something is mounted. Of known files, it has each by itself.
    pub(crate) fn targets(&self) -> Vec<String> {
        let mut targets = Vec::new();
        for (target, mount) in &self.by_target {
            match &mount.source {
                MountSource::Texts(texts) => {
                    targets.extend(texts.keys().map(|below| clean(&join(target, below))));
                }
                MountSource::NotKnown | MountSource::Path(_) => targets.push(target.clone()),
            }
        }
        targets
    }

    /// Returns whether a mounted file has the name of a node's configuration.
    pub(crate) fn has_server_properties(&self) -> bool {
        let mut targets = self.targets().into_iter();
        targets.any(|path| path.ends_with("/server.properties") && path.contains("kafka"))
    }

    /// Returns the paths of the mounts of a kind.
    pub(crate) fn targets_of(&self, is_meant: fn(&Mount) -> bool) -> Vec<String> {
        let meant = self.by_target.iter().filter(|(_, mount)| is_meant(mount));
        meant.map(|(target, _)| target.clone()).collect()
    }

    /// Records that the mount at a path has no files.
    pub(crate) fn mark_empty(&mut self, target: &str) {
        if let Some(mount) = self.by_target.get_mut(target) {
            mount.source = MountSource::Texts(BTreeMap::new());
        }
    }

    /// Returns each mount with its path in the container.
    pub(crate) fn all(&self) -> impl Iterator<Item = (&str, &Mount)> {
        (self.by_target.iter()).map(|(target, mount)| (target.as_str(), mount))
    }

    /// Returns the mount that has a path. The innermost one counts.
    pub(crate) fn find(&self, path: &str) -> Option<Mounted<'_>> {
        let path = clean(path);
        self.by_target.iter().rev().find_map(|(target, mount)| {
            let below = path.strip_prefix(target.as_str())?;
            let is_below = below.is_empty() || below.starts_with('/');
            is_below.then(|| Mounted {
                target,
                mount,
                below: below.trim_start_matches('/').into(),
            })
        })
    }

    /// Returns whether a mount gives the file at a path, or may do so.
    pub(crate) fn covers(&self, path: &str) -> bool {
        path.starts_with('/') && self.find(path).is_some()
    }

    /// Returns whether a path is on a volume that outlasts the container.
    pub(crate) fn lasts(&self, path: &str) -> bool {
        path.starts_with('/') && self.find(path).is_some_and(|found| found.mount.lasts)
    }

    /// Returns the path beside the compose file of a file in the container.
    pub(super) fn path_of(&self, path: &str) -> Option<String> {
        let Mounted { mount, below, .. } = self.find(path)?;
        match &mount.source {
            MountSource::Path(source) => Some(resolve(source, &below)),
            MountSource::NotKnown | MountSource::Texts(_) => None,
        }
    }

    pub(crate) fn text_of(&self, path: &str) -> Option<MountedText> {
        let Mounted { mount, below, .. } = self.find(path)?;
        match &mount.source {
            MountSource::Texts(texts) => texts.get(&below).cloned(),
            MountSource::NotKnown | MountSource::Path(_) => None,
        }
    }

    /// Returns a name for the directory at a path, which is the same in each container that has it.
    pub(crate) fn storage_of(&self, path: &str) -> Option<String> {
        let Mounted { mount, below, .. } = self.find(path)?;
        Some(clean(&join(mount.storage.as_ref()?, &below)))
    }
}
