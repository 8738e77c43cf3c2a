//! Identifies storage by the name that its platform gives it, which outlasts an edit of the files.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::internal::filesystem::{components, join};

/// Storage that survives the recreation of its container.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Volume {
    /// A Docker volume, by its full name.
    Docker(String),
    /// A Docker volume whose name begins with that of its Compose project, which is not known.
    OfProject(String),
    /// A PVC. The namespace is `None` if the manifest leaves it to the command line.
    Claim {
        namespace: Option<String>,
        name: String,
    },
    /// The file system of a machine that the files do not name.
    Machine,
    /// The working directory of a node on such a machine.
    WorkingDirectory,
    /// The file system of the machine with this name.
    Server(String),
    /// The folder that has the checked files.
    BesideFiles,
    /// Storage that is known only by its description. Another description may mean the same.
    Described(String),
}

/// A directory on a volume.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Location {
    pub(crate) volume: Volume,
    /// The path from the root of the volume, without a slash at either end.
    pub(crate) path: String,
}

impl Location {
    pub(crate) fn new(volume: Volume, path: &str) -> Self {
        let path = components(path).join("/");
        Self { volume, path }
    }

    pub(crate) fn join(&self, path: &str) -> Self {
        Self::new(self.volume.clone(), &join(&self.path, path))
    }

    /// Returns the path of this directory from `outer`, if it is inside that one.
    pub(crate) fn path_below(&self, outer: &Self) -> Option<&str> {
        let rest = self.path.strip_prefix(&outer.path)?;
        let rest = if outer.path.is_empty() {
            rest
        } else {
            rest.strip_prefix('/')?
        };
        (self.volume == outer.volume && !rest.is_empty()).then_some(rest)
    }

    /// Returns whether two unequal locations may be one, because the files do not show a name.
    pub(crate) fn may_be(&self, other: &Self) -> bool {
        self.may_extend(other) || other.may_extend(self)
    }

    /// Returns whether this location may be `partial`, with the part that the files omit.
    fn may_extend(&self, partial: &Self) -> bool {
        let has_path = self.path == partial.path;
        match (&self.volume, &partial.volume) {
            (_, Volume::Described(_)) => self.volume != partial.volume,
            (Volume::Docker(name), Volume::OfProject(key)) => {
                has_path && name.ends_with(&format!("_{key}"))
            }
            (
                Volume::Claim { name, .. },
                Volume::Claim {
                    namespace: None,
                    name: other,
                },
            ) => has_path && name == other,
            (Volume::Machine, Volume::BesideFiles | Volume::WorkingDirectory) => {
                self.path.ends_with(partial.path.trim_start_matches("../"))
            }
            _ => false,
        }
    }

    pub(crate) fn describe(&self) -> String {
        let path = &self.path;
        let volume = match &self.volume {
            Volume::Machine => return format!("/{path}"),
            Volume::WorkingDirectory => return path.clone(),
            Volume::Server(name) => return format!("/{path} on {name}"),
            Volume::BesideFiles => return format!("./{path}"),
            Volume::Docker(name) | Volume::OfProject(name) | Volume::Described(name) => {
                format!("the volume {name}")
            }
            Volume::Claim {
                namespace: Some(namespace),
                name,
            } => {
                format!("the claim {namespace}/{name}")
            }
            Volume::Claim {
                namespace: None,
                name,
            } => format!("the claim {name}"),
        };
        if path.is_empty() {
            volume
        } else {
            format!("{path}/ on {volume}")
        }
    }
}
