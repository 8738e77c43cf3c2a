//! The inputs of a start script: the container's variables, mounts and files.

use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::Place;
use zeroize::Zeroizing;

use crate::properties::entry::Entry;
use crate::properties::providers::Sources;

/// An environment variable.
#[derive(derive_more::Debug, Clone)]
pub struct Variable {
    /// Where the variable was set.
    pub place: Place,
    /// The name.
    pub name: String,
    /// The value, if it can be resolved before the node runs.
    #[debug(skip)]
    pub value: Option<Zeroizing<String>>,
}

impl Variable {
    /// Creates a variable.
    pub const fn at(place: Place, name: String, value: Option<Zeroizing<String>>) -> Self {
        Self { place, name, value }
    }
}

/// The container of a node.
#[derive(derive_more::Debug, Clone, Copy)]
pub struct Container<'a> {
    /// The place for findings that concern no variable, such as those about an image default.
    pub place: &'a Place,
    /// The variables. The last one with a given name wins.
    pub variables: &'a [Variable],
    /// False if more variables may come from a source that was not read.
    pub has_all_variables: bool,
    /// The mount points. A mount may replace the configuration file or the start script.
    pub mounts: &'a [String],
    /// The entries of the `server.properties` that is mounted for the script, if the caller has
    /// read it outside the container.
    pub mounted_entries: Option<&'a [Entry]>,
    /// The files, if this program runs in the container. Otherwise, a value that the script reads
    /// from a file is not resolved.
    #[debug(skip)]
    pub files: Option<&'a dyn Sources>,
    /// True if the result is written for a node, which must not get the image's public passwords.
    pub omits_default_passwords: bool,
}

impl<'a> Container<'a> {
    /// Creates a container that has only these variables, and whose files cannot be read.
    pub const fn at(place: &'a Place, variables: &'a [Variable]) -> Self {
        Self {
            place,
            variables,
            has_all_variables: true,
            mounts: &[],
            mounted_entries: None,
            files: None,
            omits_default_passwords: false,
        }
    }

    /// Returns whether `path` or its parent directory is a mount point. A mount further up is
    /// assumed to be a data volume.
    pub(super) fn may_mount(&self, path: &str) -> bool {
        let directory = path.rsplit_once('/').map_or(path, |(above, _)| above);
        let mut mounts = self.mounts.iter();
        mounts.any(|mount| [path, directory].contains(&mount.trim_end_matches('/')))
    }

    /// Returns whether something is mounted on a directory, or below it.
    pub(super) fn has_mount_under(&self, directory: &str) -> bool {
        let mounts = self.mounts.iter();
        mounts
            .filter_map(|mount| mount.strip_prefix(directory))
            .any(|below| below.is_empty() || below.starts_with('/'))
    }
}
