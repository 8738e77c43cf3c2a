//! The inode table of the in-memory file system.

use std::collections::BTreeMap;

use krabka_format_formatter::filesystem::{EntryKind, ErrorKind, Room};

pub(super) type Inode = u64;

/// The root directory's inode, as on ext4.
pub(super) const ROOT: Inode = 2;

/// The inodes of one file system by their numbers, reachable or not.
#[derive(Debug, Clone)]
pub(super) struct Image {
    nodes: BTreeMap<Inode, InodeData>,
}

/// One inode.
#[derive(Debug, Clone)]
pub(super) struct InodeData {
    pub(super) body: Body,
    pub(super) device: u64,
    /// The sequence number of the last change to the body, or 0 for initial content.
    pub(super) changed: u64,
    /// True if another process holds a record lock on the file.
    pub(super) is_locked: bool,
    /// The error with which every access fails.
    pub(super) inaccessible: Option<ErrorKind>,
    /// For a directory, the error with which every change of its entries fails.
    pub(super) unchangeable: Option<ErrorKind>,
    /// For a directory, the free space that it reports.
    pub(super) room: Room,
}

#[derive(Debug, Clone)]
pub(super) enum Body {
    File(Vec<u8>),
    Directory {
        parent: Inode,
        entries: BTreeMap<String, Inode>,
    },
    Link(String),
    Other,
}

impl Body {
    pub(super) fn empty_directory(parent: Inode) -> Self {
        let entries = BTreeMap::new();
        Self::Directory { parent, entries }
    }

    pub(super) fn kind(&self) -> EntryKind {
        match self {
            Self::File(_) => EntryKind::File,
            Self::Directory { .. } => EntryKind::Directory,
            Self::Link(_) => EntryKind::SymbolicLink,
            Self::Other => EntryKind::Other,
        }
    }
}

impl Default for Image {
    fn default() -> Self {
        let mut image = Self {
            nodes: BTreeMap::new(),
        };
        image.put(ROOT, Body::empty_directory(ROOT), 1, 0);
        image
    }
}

impl Image {
    pub(super) fn get(&self, inode: Inode) -> &InodeData {
        self.nodes.get(&inode).expect("an inode is never freed")
    }

    pub(super) fn get_mut(&mut self, inode: Inode) -> &mut InodeData {
        self.nodes.get_mut(&inode).expect("an inode is never freed")
    }

    pub(super) fn put(&mut self, inode: Inode, body: Body, device: u64, changed: u64) {
        let data = InodeData {
            body,
            device,
            changed,
            is_locked: false,
            inaccessible: None,
            unchangeable: None,
            room: Room::UNLIMITED,
        };
        self.nodes.insert(inode, data);
    }

    /// Returns the next free inode number.
    pub(super) fn next(&self) -> Inode {
        self.nodes.keys().next_back().map_or(ROOT, |last| last + 1)
    }

    pub(super) fn kind(&self, inode: Inode) -> EntryKind {
        self.get(inode).body.kind()
    }

    /// Returns the entries of the directory `inode`.
    pub(super) fn entries(&self, inode: Inode) -> &BTreeMap<String, Inode> {
        match &self.get(inode).body {
            Body::Directory { entries, .. } => entries,
            other => panic!("not a directory: {other:?}"),
        }
    }

    pub(super) fn entries_mut(&mut self, inode: Inode) -> &mut BTreeMap<String, Inode> {
        match &mut self.get_mut(inode).body {
            Body::Directory { entries, .. } => entries,
            other => panic!("not a directory: {other:?}"),
        }
    }

    /// Returns the parent of the directory `inode`. The root is its own parent.
    pub(super) fn parent(&self, inode: Inode) -> Inode {
        match &self.get(inode).body {
            Body::Directory { parent, .. } => *parent,
            other => panic!("not a directory: {other:?}"),
        }
    }

    /// Returns the absolute path of the directory `inode`.
    pub(super) fn path(&self, inode: Inode) -> String {
        if inode == ROOT {
            return "/".to_owned();
        }
        let parent = self.parent(inode);
        let name = self
            .entries(parent)
            .iter()
            .find(|(_, entry)| **entry == inode)
            .map_or("(removed)", |(name, _)| name.as_str());
        krabka_format_formatter::internal::filesystem::join(&self.path(parent), name)
    }

    /// Forgets when each inode was changed.
    pub(super) fn forget_changes(&mut self) {
        for data in self.nodes.values_mut() {
            data.changed = 0;
        }
    }
}
