//! The path of a file or a directory, split into its log directory and the part below that.

use alloc::string::String;

use crate::filesystem::join;

/// The entry that a finding or a remedy refers to.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Target {
    /// The log directory, as it was given.
    pub directory: String,
    /// The path below it. It is empty for the log directory itself.
    pub entry: String,
}

impl Target {
    pub fn new(directory: &str, entry: &str) -> Self {
        Self {
            directory: directory.into(),
            entry: entry.into(),
        }
    }

    /// Returns the child `name` of this entry, which may be a file or a directory.
    #[must_use]
    pub fn child(&self, name: &str) -> Self {
        Self::new(&self.directory, &join(&self.entry, name))
    }

    pub fn path(&self) -> String {
        join(&self.directory, &self.entry)
    }

    /// Returns the last component of `entry`.
    pub fn name(&self) -> &str {
        self.entry.rsplit('/').next().unwrap_or_default()
    }

    /// Returns the first component of `entry`.
    pub fn first_component(&self) -> &str {
        self.entry.split('/').next().unwrap_or_default()
    }

    #[must_use]
    pub fn parent(&self) -> Self {
        let (parent, _) = self.entry.rsplit_once('/').unwrap_or_default();
        Self::new(&self.directory, parent)
    }

    /// Lists this entry and its ancestors, up to but excluding the log directory.
    pub fn ancestors(&self) -> impl Iterator<Item = Self> + use<> {
        let all = core::iter::successors(Some(self.clone()), |inner| Some(inner.parent()));
        all.take_while(|target| !target.entry.is_empty())
    }

    /// Returns whether this entry is `outer`, or lies below it.
    pub fn is_within(&self, outer: &Self) -> bool {
        let rest = self.entry.strip_prefix(&outer.entry);
        self.directory == outer.directory
            && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }
}
