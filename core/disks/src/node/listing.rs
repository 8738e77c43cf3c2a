//! A directory listing in which each symbolic link has the kind of its target, as it does for
//! Kafka.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Entry, EntryKind};

/// The entries of a directory, sorted by name.
#[derive(Debug, Default)]
pub(crate) struct Listing {
    /// Dangling links are left out.
    pub(super) entries: Vec<Entry>,
    /// The names of all symbolic links, including dangling ones.
    pub(super) linked: Vec<String>,
}

impl Listing {
    pub(crate) fn is_linked(&self, name: &str) -> bool {
        self.linked
            .binary_search_by(|link| (**link).cmp(name))
            .is_ok()
    }

    /// Returns whether the entry is a dangling symbolic link.
    pub(crate) fn dangles(&self, name: &str) -> bool {
        self.is_linked(name) && self.kind(name).is_none()
    }

    /// Returns whether an entry has this name. A dangling link counts.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.kind(name).is_some() || self.is_linked(name)
    }

    pub(crate) const fn len(&self) -> usize {
        self.entries.len()
    }

    fn entry(&self, name: &str) -> Option<&Entry> {
        let found = self
            .entries
            .binary_search_by(|entry| (*entry.name).cmp(name));
        self.entries.get(found.ok()?)
    }

    pub(crate) fn kind(&self, name: &str) -> Option<EntryKind> {
        Some(self.entry(name)?.kind)
    }

    /// Returns the listing's own copy of a name.
    pub(crate) fn name(&self, name: &str) -> Option<&str> {
        Some(&self.entry(name)?.name)
    }

    /// Lists the names of the entries of one kind.
    pub(crate) fn names(&self, kind: EntryKind) -> impl Iterator<Item = &str> {
        let entries = self.entries.iter().filter(move |entry| entry.kind == kind);
        entries.map(|entry| entry.name.as_str())
    }
}
