//! The grant of the guest: a list of the allowed operations, by file name.
//! Every other operation is refused, whatever the guest asks.

mod tables;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use krabka_format_formatter::filesystem::NodeUser;
use krabka_format_formatter::layout::{SEEDED_FILES, is_snapshot_or_segment};

pub(crate) use tables::{
    ToDump, answers, formatted_log_directory, log_directory, source, to_compare, to_restore,
};

/// The name that a grant uses for the directory itself. Entering and inspecting the directory
/// itself need no grant, because every handle on it allows both.
pub(crate) const ITSELF: &str = ".";

/// The name that a grant uses for the directory above. The guest may sync the directory above, and
/// read a `meta.properties` there and further up.
pub(crate) const ABOVE_ITSELF: &str = "..";

/// An operation on one name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Operation {
    /// To get the kind, the size and the identity of the entry.
    Inspect,
    /// To list the directory.
    List,
    /// To open the directory, which has a grant of its own.
    Enter,
    /// To have the host lock the directory for this run when the guest enters it.
    Take,
    /// To open the regular file for reading.
    Read,
    /// To open the regular file and read only its first bytes. They show whether an unfinished run
    /// left the file.
    ReadBeginning,
    /// To sync the regular file or the directory.
    Sync,
    /// To learn whether entries of the directory could be changed, and how much
    /// space is free. A dry run and `doctor` need this.
    Foresee,
    /// To learn whether this user may read and write the entry, and whether a node has locked it.
    Probe,
    /// To create, write and sync the file. The file must not exist before.
    Create,
    /// To create the file so that only its owner can read it. The guest does not ask for this,
    /// since preview 1 has no permissions.
    Conceal,
    /// To create the directory.
    CreateDirectory,
    /// To rename the regular file, within the directory.
    RenameFrom,
    /// To rename a file to this name, which must not exist.
    RenameTo,
    /// To remove the regular file, if an unfinished run can have left it.
    Remove,
    /// To remove the regular file whatever its first bytes are, if `Remove` is granted too. The host
    /// has seen that an unfinished restore left it.
    Discard,
    /// To remove the empty directory.
    RemoveDirectory,
    /// To end all changes in the directory and below it once an entry has this
    /// name. The host does this without a request from the guest.
    Seal,
}

impl Operation {
    /// Returns whether the operation only lists, inspects, enters or reads.
    const fn only_looks(self) -> bool {
        matches!(
            self,
            Self::Inspect
                | Self::List
                | Self::Enter
                | Self::Read
                | Self::ReadBeginning
                | Self::Probe
        )
    }

    /// Returns whether the operation only looks or syncs. A sync does not harm another run.
    const fn looks_or_syncs(self) -> bool {
        self.only_looks() || matches!(self, Self::Sync)
    }
}

/// The operations allowed in one directory.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Grant {
    names: BTreeMap<String, Allowed>,
    /// The operations on each name of a snapshot or a segment, if the metadata log is restored.
    restored: BTreeSet<Operation>,
    /// The rule for all other names, if the directory is dumped.
    to_dump: Option<ToDump>,
    /// True if another run has locked the directory. The guest then gets EBUSY when it opens the
    /// directory itself for writing.
    taken_by_another: bool,
}

/// The operations allowed on one name.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Allowed {
    operations: BTreeSet<Operation>,
    /// The operations allowed inside, if the name is that of a directory.
    below: Arc<Grant>,
}

impl Grant {
    /// Creates a grant from a table of names and their operations.
    pub(crate) fn of<'a>(table: impl IntoIterator<Item = (&'a str, &'a [Operation])>) -> Self {
        let mut grant = Self::default();
        for (name, operations) in table {
            grant.name(name).operations.extend(operations);
        }
        grant
    }

    /// Creates the grant of a directory that is dumped.
    pub(crate) fn to_dump(to_dump: ToDump) -> Self {
        Self {
            to_dump: Some(to_dump),
            ..Self::default()
        }
    }

    /// Adds the grant `below` for the directory `name`.
    pub(crate) fn with_below(mut self, name: &str, below: &Self) -> Self {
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
        self.restored.extend(&other.restored);
        self.to_dump = self.to_dump.or(other.to_dump);
        self.taken_by_another |= other.taken_by_another;
    }

    /// Protects the files that will hold credentials, in this directory and below. The host
    /// creates these files so that only their owner can read them.
    pub(crate) fn conceal_credentials(&mut self) {
        for (name, allowed) in &mut self.names {
            if SEEDED_FILES.contains(&name.as_str()) {
                allowed.operations.insert(Operation::Conceal);
            }
            Arc::make_mut(&mut allowed.below).conceal_credentials();
        }
    }

    /// Returns the part of this grant that changes nothing. If the grant allows
    /// creating or removing entries, the guest can ask instead whether such a change
    /// would succeed.
    pub(crate) fn without_changes(&self) -> Self {
        let mut grant = self.only(Operation::only_looks, Self::without_changes);
        if self.lets_change_entries() {
            grant.name(ITSELF).operations.insert(Operation::Foresee);
        }
        grant
    }

    fn lets_change_entries(&self) -> bool {
        let mut operations = self.names.values().flat_map(|name| &name.operations);
        operations.any(|one| {
            matches!(
                one,
                Operation::Create | Operation::CreateDirectory | Operation::Remove
            )
        })
    }

    /// Returns the part of this grant that remains if another run has locked the
    /// directory. The guest looks at the directory as a native run does, and
    /// changes nothing.
    pub(crate) fn of_another_run(&self) -> Self {
        Self {
            taken_by_another: true,
            ..self.only(Operation::looks_or_syncs, Self::of_another_run)
        }
    }

    /// Returns whether another run has locked the directory.
    pub(crate) const fn is_taken_by_another(&self) -> bool {
        self.taken_by_another
    }

    fn only(&self, kept: fn(Operation) -> bool, below: fn(&Self) -> Self) -> Self {
        let names = self.names.iter().map(|(name, allowed)| {
            let operations = allowed.operations.iter().copied();
            let allowed = Allowed {
                operations: operations.filter(|one| kept(*one)).collect(),
                below: Arc::new(below(&allowed.below)),
            };
            (name.clone(), allowed)
        });
        let restored = self.restored.iter().copied();
        Self {
            names: names.collect(),
            restored: restored.filter(|operation| kept(*operation)).collect(),
            to_dump: self.to_dump,
            taken_by_another: self.taken_by_another,
        }
    }

    /// Returns whether an operation on a name is allowed.
    pub(crate) fn allows(&self, name: &str, operation: Operation) -> bool {
        let allowed = self.names.get(name);
        allowed.is_some_and(|allowed| allowed.operations.contains(&operation))
            || self.by_rule(name).contains(&operation)
            || self.restored.contains(&operation) && is_snapshot_or_segment(name)
    }

    /// Returns the user whose permissions a probe shows, in place of root's.
    pub(crate) const fn node_user(&self) -> Option<NodeUser> {
        match self.to_dump {
            Some(ToDump::Searched(user)) => user,
            _ => None,
        }
    }

    fn by_rule(&self, name: &str) -> &'static [Operation] {
        self.to_dump.map_or(&[], |to_dump| to_dump.operations(name))
    }

    /// Returns whether the grant allows any operation on a name.
    pub(crate) fn knows(&self, name: &str) -> bool {
        self.names.contains_key(name)
            || !self.by_rule(name).is_empty()
            || !self.restored.is_empty() && is_snapshot_or_segment(name)
    }

    /// Returns the grant for the directory `name`.
    pub(crate) fn below(&self, name: &str) -> Arc<Self> {
        match self.names.get(name) {
            Some(allowed) => Arc::clone(&allowed.below),
            None if self.by_rule(name).contains(&Operation::Enter) => Arc::new(Self::to_dump(
                self.to_dump.map_or(ToDump::Partition, ToDump::below),
            )),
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
            .filter(|(name, _)| name.as_str() != ABOVE_ITSELF)
            .filter(|(_, allowed)| allowed.operations.contains(&Operation::Enter));
        below.fold(1, |count, (_, allowed)| {
            count.saturating_add(allowed.below.directories())
        })
    }

    fn name(&mut self, name: &str) -> &mut Allowed {
        self.names.entry(name.to_owned()).or_default()
    }
}

#[cfg(test)]
mod tests;
