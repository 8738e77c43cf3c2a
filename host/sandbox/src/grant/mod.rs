//! A *grant* lists the operations that the guest may perform in one directory, by entry name. Every
//! other operation is refused.

mod tables;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use krabka_format_formatter::internal::filesystem::NodeUser;
use krabka_format_formatter::internal::layout::SEEDED_FILES;

pub(crate) use tables::{ReadRule, for_info, formatted_log_directory, log_directory};

/// The name that a grant uses for the directory itself. Entering and inspecting the directory
/// itself need no grant, because every handle on it allows both.
pub(crate) const ITSELF: &str = ".";

/// The name that a grant uses for the directory above. The guest may sync the directory above, and
/// read a `meta.properties` there and further up.
pub(crate) const PARENT: &str = "..";

/// An operation on one name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Operation {
    /// Get the type, size and identity of the entry.
    Inspect,
    /// List the directory.
    List,
    /// Open the directory, which has its own grant.
    Enter,
    /// The host locks the directory for this run when the guest enters it.
    Lock,
    /// Open the regular file for reading.
    Read,
    /// Read only the first bytes of the regular file. They show whether an unfinished run left it.
    ReadPrefix,
    /// Inspect and open the regular file while it is empty. Bytes that it gets later cannot be read.
    OpenIfEmpty,
    /// Sync the regular file or the directory.
    Sync,
    /// Ask whether the directory is writable, and how much space is free. A dry run and `doctor`
    /// need this.
    QuerySpace,
    /// Ask whether this user may read and write the entry, and whether a node has locked it. Also
    /// allows seeking forward in a readable file.
    Probe,
    /// Create, write and sync the file, which must not exist yet.
    Create,
    /// The host creates the file with mode 0600. The guest cannot request that, because WASI has no
    /// permissions.
    OwnerOnly,
    /// Create the directory.
    CreateDirectory,
    /// Rename the regular file within the directory.
    RenameFrom,
    /// Rename a file to this name, which must not exist.
    RenameTo,
    /// Remove the regular file, if its first bytes show that an unfinished run may have left it.
    Remove,
    /// Remove the empty directory.
    RemoveDirectory,
    /// The host refuses all changes in and below the directory once an entry has this name.
    Seal,
}

impl Operation {
    /// Returns whether the operation only lists, inspects, enters or reads.
    const fn is_read_only(self) -> bool {
        matches!(
            self,
            Self::Inspect
                | Self::List
                | Self::Enter
                | Self::Read
                | Self::ReadPrefix
                | Self::OpenIfEmpty
                | Self::Probe
        )
    }

    /// Returns whether the operation cannot disturb another run.
    const fn is_read_or_sync(self) -> bool {
        self.is_read_only() || matches!(self, Self::Sync)
    }
}

/// The operations allowed in one directory.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Grant {
    names: BTreeMap<String, EntryGrant>,
    /// The rule that grants read access by name pattern, in addition to `names`.
    read_rule: Option<ReadRule>,
    /// True if another run has locked the directory. The guest then gets EBUSY when it opens the
    /// directory itself for writing.
    locked_by_another_run: bool,
}

/// The operations allowed on one name.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct EntryGrant {
    operations: BTreeSet<Operation>,
    /// The operations allowed inside, if the name is that of a directory.
    below: Arc<Grant>,
}

impl Grant {
    /// Creates a grant from a table of names and their operations.
    pub(crate) fn from_table<'a>(
        table: impl IntoIterator<Item = (&'a str, &'a [Operation])>,
    ) -> Self {
        let mut grant = Self::default();
        for (name, operations) in table {
            grant.name(name).operations.extend(operations);
        }
        grant
    }

    /// Creates a read-only grant from a rule.
    pub(crate) fn from_rule(read_rule: ReadRule) -> Self {
        Self {
            read_rule: Some(read_rule),
            ..Self::default()
        }
    }

    /// Adds the read access of a rule, also below the entries that this grant lists by name. The
    /// directories above get none.
    pub(crate) fn add_rule(&mut self, read_rule: ReadRule) {
        self.read_rule = Some(read_rule);
        for (name, allowed) in &mut self.names {
            if name != PARENT {
                Arc::make_mut(&mut allowed.below).add_rule(read_rule.below());
            }
        }
    }

    /// Adds the grant `below` for the directory `name`.
    pub(crate) fn with_subdirectory(mut self, name: &str, below: &Self) -> Self {
        Arc::make_mut(&mut self.name(name).below).merge(below);
        self
    }

    /// Adds the operations that another grant allows.
    pub(crate) fn merge(&mut self, other: &Self) {
        for (name, theirs) in &other.names {
            let ours = self.name(name);
            ours.operations.extend(&theirs.operations);
            Arc::make_mut(&mut ours.below).merge(&theirs.below);
        }
        self.read_rule = self.read_rule.or(other.read_rule);
        self.locked_by_another_run |= other.locked_by_another_run;
    }

    /// Protects the files that will hold credentials, in this directory and below. The host
    /// creates these files so that only their owner can read them.
    pub(crate) fn restrict_credential_files(&mut self) {
        for (name, allowed) in &mut self.names {
            if SEEDED_FILES.contains(&name.as_str()) {
                allowed.operations.insert(Operation::OwnerOnly);
            }
            Arc::make_mut(&mut allowed.below).restrict_credential_files();
        }
    }

    /// Returns the part of this grant that changes nothing. If the grant allows
    /// creating or removing entries, the guest can ask instead whether such a change
    /// would succeed.
    pub(crate) fn read_only(&self) -> Self {
        let mut grant = self.filter_operations(Operation::is_read_only, Self::read_only);
        if self.allows_changes() {
            grant.name(ITSELF).operations.insert(Operation::QuerySpace);
        }
        grant
    }

    fn allows_changes(&self) -> bool {
        let mut operations = self.names.values().flat_map(|name| &name.operations);
        operations.any(|operation| {
            matches!(
                operation,
                Operation::Create | Operation::CreateDirectory | Operation::Remove
            )
        })
    }

    /// Returns the part of this grant that remains if another run has locked the
    /// directory. The guest looks at the directory as a native run does, and
    /// changes nothing.
    pub(crate) fn when_locked_by_another_run(&self) -> Self {
        Self {
            locked_by_another_run: true,
            ..self.filter_operations(Operation::is_read_or_sync, Self::when_locked_by_another_run)
        }
    }

    /// Returns whether another run has locked the directory.
    pub(crate) const fn is_locked_by_another_run(&self) -> bool {
        self.locked_by_another_run
    }

    fn filter_operations(&self, keep: fn(Operation) -> bool, below: fn(&Self) -> Self) -> Self {
        let names = self.names.iter().map(|(name, allowed)| {
            let operations = allowed.operations.iter().copied();
            let allowed = EntryGrant {
                operations: operations.filter(|operation| keep(*operation)).collect(),
                below: Arc::new(below(&allowed.below)),
            };
            (name.clone(), allowed)
        });
        Self {
            names: names.collect(),
            read_rule: self.read_rule,
            locked_by_another_run: self.locked_by_another_run,
        }
    }

    /// Returns whether an operation on a name is allowed.
    pub(crate) fn allows(&self, name: &str, operation: Operation) -> bool {
        let allowed = self.names.get(name);
        allowed.is_some_and(|allowed| allowed.operations.contains(&operation))
            || self.rule_operations(name).contains(&operation)
    }

    /// Returns the user whose permissions `Probe` reports when the host runs as root.
    pub(crate) const fn node_user(&self) -> Option<NodeUser> {
        match self.read_rule {
            Some(ReadRule::Doctor(user)) => user,
            _ => None,
        }
    }

    fn rule_operations(&self, name: &str) -> &'static [Operation] {
        self.read_rule
            .map_or(&[], |read_rule| read_rule.operations(name))
    }

    /// Returns whether the grant allows any operation on a name.
    pub(crate) fn covers(&self, name: &str) -> bool {
        self.names.contains_key(name) || !self.rule_operations(name).is_empty()
    }

    /// Returns the grant for the directory `name`.
    pub(crate) fn below(&self, name: &str) -> Arc<Self> {
        match self.names.get(name) {
            Some(allowed) => Arc::clone(&allowed.below),
            None if self.rule_operations(name).contains(&Operation::Enter) => Arc::new(
                Self::from_rule(self.read_rule.map_or(ReadRule::Partition, ReadRule::below)),
            ),
            None => Arc::default(),
        }
    }

    /// Returns the name with the operation `Seal`, if there is one. Once an entry has this name,
    /// the guest can change nothing in the directory.
    pub(crate) fn seal(&self) -> Option<&str> {
        let mut names = self.names.iter();
        names
            .find(|(_, allowed)| allowed.operations.contains(&Operation::Seal))
            .map(|(name, _)| name.as_str())
    }

    /// Returns the number of directories that the grant lists by name and lets the guest enter. The
    /// directory of this grant counts, and the directories above it do not.
    pub(crate) fn directories(&self) -> usize {
        let below = self
            .names
            .iter()
            .filter(|(name, _)| name.as_str() != PARENT)
            .filter(|(_, allowed)| allowed.operations.contains(&Operation::Enter));
        below.fold(1, |count, (_, allowed)| {
            count.saturating_add(allowed.below.directories())
        })
    }

    fn name(&mut self, name: &str) -> &mut EntryGrant {
        self.names.entry(name.to_owned()).or_default()
    }
}

#[cfg(test)]
mod tests;
