//! Changes of directory entries that are not on stable storage yet.

use super::image::{Body, Image, Inode};

/// One change of the entries of one directory, atomic by itself.
#[derive(Debug, Clone)]
pub(super) struct Change {
    pub(super) directory: Inode,
    pub(super) edit: Edit,
}

#[derive(Debug, Clone)]
pub(super) enum Edit {
    /// A file or a directory was created.
    Add { name: String, inode: Inode },
    /// An entry was removed.
    Remove { name: String },
    /// An entry was renamed. If another entry had the new name, it was replaced.
    Rename {
        from: String,
        to: String,
        inode: Inode,
    },
    /// An entry was moved into the directory `target`. That is durable once both are synced.
    Move {
        from: String,
        target: Inode,
        to: String,
        inode: Inode,
        /// Whichever of the two directories has been synced since the move.
        synced: Option<Inode>,
    },
}

impl Change {
    /// Applies the change to an image.
    pub(super) fn apply(&self, image: &mut Image) {
        let entries = image.entries_mut(self.directory);
        match &self.edit {
            Edit::Add { name, inode } => {
                entries.insert(name.clone(), *inode);
            }
            Edit::Remove { name } => {
                entries.remove(name);
            }
            Edit::Rename { from, to, inode } => {
                entries.remove(from);
                entries.insert(to.clone(), *inode);
            }
            Edit::Move {
                from,
                target,
                to,
                inode,
                ..
            } => {
                entries.remove(from);
                image.entries_mut(*target).insert(to.clone(), *inode);
                if let Body::Directory { parent, .. } = &mut image.get_mut(*inode).body {
                    *parent = *target;
                }
            }
        }
    }

    /// Returns whether both changes are about one name in one directory. If they are, the
    /// later change never survives a crash without the earlier change.
    pub(super) fn shares_name(&self, other: &Self) -> bool {
        self.names().iter().any(|name| other.names().contains(name))
    }

    fn names(&self) -> Vec<(Inode, &str)> {
        let directory = self.directory;
        match &self.edit {
            Edit::Add { name, .. } | Edit::Remove { name } => vec![(directory, name)],
            Edit::Rename { from, to, .. } => vec![(directory, from), (directory, to)],
            Edit::Move {
                from, target, to, ..
            } => vec![(directory, from), (*target, to)],
        }
    }

    /// Returns the inode that gets a name by this change.
    fn inode(&self) -> Option<Inode> {
        match &self.edit {
            Edit::Add { inode, .. } | Edit::Rename { inode, .. } => Some(*inode),
            Edit::Remove { .. } | Edit::Move { .. } => None,
        }
    }
}

/// The changes that are pending, in the order in which they were made.
#[derive(Debug, Clone, Default)]
pub(super) struct Pending {
    changes: Vec<Change>,
}

impl Pending {
    pub(super) fn push(&mut self, change: Change) {
        self.changes.push(change);
    }

    pub(super) fn changes(&self) -> &[Change] {
        &self.changes
    }

    /// Makes every change in `directory` durable.
    pub(super) fn persist_directory(&mut self, directory: Inode, durable: &mut Image) {
        let mut selected = vec![false; self.changes.len()];
        for (change, selected) in self.changes.iter_mut().zip(&mut selected) {
            *selected = match &mut change.edit {
                Edit::Move { target, synced, .. } => {
                    [change.directory, *target].contains(&directory)
                        && synced
                            .replace(directory)
                            .is_some_and(|earlier| earlier != directory)
                }
                _ => change.directory == directory,
            };
        }
        self.persist_with_earlier(selected, durable);
    }

    /// Makes the name of `inode` in `directory` durable, and the names of the directories above.
    /// This is what ext4, xfs and btrfs do when a file is synced.
    pub(super) fn persist_names(&mut self, directory: Inode, inode: Inode, durable: &mut Image) {
        let is_needed =
            |change: &Change| change.directory == directory && change.inode() == Some(inode);
        let selected = self.changes.iter().map(is_needed).collect();
        self.persist_with_earlier(selected, durable);
        let parent = durable.parent(directory);
        if parent != directory {
            self.persist_names(parent, directory, durable);
        }
    }

    /// Makes the chosen changes durable, and the earlier ones of the same names.
    fn persist_with_earlier(&mut self, mut selected: Vec<bool>, durable: &mut Image) {
        for (index, change) in self.changes.iter().enumerate().rev() {
            let mut later = self.changes.iter().zip(&selected).skip(index);
            let is_needed = later.any(|(later, selected)| *selected && later.shares_name(change));
            selected[index] |= is_needed;
        }
        let mut selected = selected.into_iter();
        self.make_durable(durable, |_| selected.next() == Some(true));
    }

    fn make_durable(&mut self, durable: &mut Image, mut is_selected: impl FnMut(&Change) -> bool) {
        self.changes.retain(|change| {
            let is_durable = is_selected(change);
            if is_durable {
                change.apply(durable);
            }
            !is_durable
        });
    }
}
