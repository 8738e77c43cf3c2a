//! An entry below a log directory.

use alloc::string::String;

use crate::filesystem::join;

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

    /// Returns an entry of this directory.
    #[must_use]
    pub fn file(&self, name: &str) -> Self {
        if self.entry.is_empty() {
            return Self::new(&self.directory, name);
        }
        Self::new(&self.directory, &join(&self.entry, name))
    }

    pub fn path(&self) -> String {
        join(&self.directory, &self.entry)
    }

    pub fn name(&self) -> &str {
        self.entry.rsplit('/').next().unwrap_or_default()
    }

    /// Returns the name of the entry of the log directory that it is, or is in.
    pub fn top(&self) -> &str {
        self.entry.split('/').next().unwrap_or_default()
    }

    #[must_use]
    pub fn parent(&self) -> Self {
        let (parent, _) = self.entry.rsplit_once('/').unwrap_or_default();
        Self::new(&self.directory, parent)
    }

    /// Lists the entry, and the directories around it below the log directory.
    pub fn ancestors(&self) -> impl Iterator<Item = Self> + use<> {
        let all = core::iter::successors(Some(self.clone()), |inner| Some(inner.parent()));
        all.take_while(|target| !target.entry.is_empty())
    }

    /// Returns whether it is that entry, or lies below it.
    pub fn is_within(&self, outer: &Self) -> bool {
        let rest = self.entry.strip_prefix(&outer.entry);
        self.directory == outer.directory
            && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }
}
