//! An entry below a log directory.

use alloc::string::String;

use crate::filesystem::join;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Target {
    /// The log directory, as it was given.
    pub(crate) directory: String,
    /// The path below it. It is empty for the log directory itself.
    pub(crate) entry: String,
}

impl Target {
    pub(crate) fn new(directory: &str, entry: &str) -> Self {
        Self {
            directory: directory.into(),
            entry: entry.into(),
        }
    }

    /// Returns an entry of this directory.
    pub(crate) fn file(&self, name: &str) -> Self {
        if self.entry.is_empty() {
            return Self::new(&self.directory, name);
        }
        Self::new(&self.directory, &join(&self.entry, name))
    }

    pub(crate) fn path(&self) -> String {
        join(&self.directory, &self.entry)
    }

    pub(crate) fn name(&self) -> &str {
        self.entry.rsplit('/').next().unwrap_or_default()
    }

    /// Returns the name of the entry of the log directory that it is, or is in.
    pub(crate) fn top(&self) -> &str {
        self.entry.split('/').next().unwrap_or_default()
    }

    pub(crate) fn parent(&self) -> Self {
        let (parent, _) = self.entry.rsplit_once('/').unwrap_or_default();
        Self::new(&self.directory, parent)
    }

    /// Lists the entry, and the directories around it below the log directory.
    pub(crate) fn ancestors(&self) -> impl Iterator<Item = Self> + use<> {
        let all = core::iter::successors(Some(self.clone()), |inner| Some(inner.parent()));
        all.take_while(|target| !target.entry.is_empty())
    }

    /// Returns whether it is that entry, or lies below it.
    pub(crate) fn is_within(&self, outer: &Self) -> bool {
        let rest = self.entry.strip_prefix(&outer.entry);
        self.directory == outer.directory
            && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }
}
