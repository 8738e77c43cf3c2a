//! The directories and files below an entry.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Target;
use krabka_format_formatter::filesystem::{Directory, EntryKind, ErrorKind};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::layout::{BROKER_LOCK, LEADER_EPOCHS, PARTITION_METADATA};
use krabka_format_formatter::meta_properties::{FILE_NAME, MetaProperties};

use super::{MAX_LEVELS, NotRead, Search, Segments};
use crate::metadata_log::order::list_at_most;
use crate::node::folder::whole;
use crate::node::names::numbered;
use crate::node::small_files;

/// A directory, and the small files that say whose it is.
#[derive(Debug, Clone)]
pub(crate) struct FoundDirectory {
    pub(crate) target: Target,
    /// The regular files, and the links to such.
    pub(crate) files: BTreeSet<String>,
    pub(crate) directories: BTreeSet<String>,
    /// Those of the files that are links, or are reached through one.
    pub(crate) linked_files: BTreeSet<String>,
    /// The links that may lead to a directory.
    links: Vec<String>,
    pub(crate) topic_id: Option<Uuid>,
    pub(crate) marker: Option<MetaProperties>,
    /// The offset at which the first leader epoch begins.
    pub(crate) first_epoch_offset: Option<i64>,
    pub(crate) highest_epoch: Option<i32>,
}

#[derive(Debug, Clone)]
pub(crate) struct UnreadEntry {
    pub(crate) entry: Target,
    pub(crate) why: NotRead,
}

/// All that is below some entries. A directory comes before those in it.
#[derive(Debug, Default)]
pub(crate) struct Tree {
    pub(crate) directories: Vec<FoundDirectory>,
    pub(crate) unread: Vec<UnreadEntry>,
}

impl FoundDirectory {
    fn new(target: Target) -> Self {
        Self {
            target,
            files: BTreeSet::new(),
            directories: BTreeSet::new(),
            linked_files: BTreeSet::new(),
            links: Vec::new(),
            topic_id: None,
            marker: None,
            first_epoch_offset: None,
            highest_epoch: None,
        }
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.files.contains(name) || self.directories.contains(name)
    }

    /// Returns whether the directory has the files that Kafka keeps beside a log's segments.
    pub(crate) const fn is_whole_log(&self) -> bool {
        self.topic_id.is_some() || self.highest_epoch.is_some()
    }

    /// Lists the base offsets up to `offset` of the files with a suffix, in descending order.
    pub(crate) fn bases_up_to(
        &self,
        offset: i64,
        suffix: &'static str,
    ) -> impl Iterator<Item = i64> {
        let names = self
            .files
            .range(..=alloc::format!("{offset:020}{suffix}"))
            .rev();
        let files = names.filter_map(|name| numbered(name));
        files
            .filter(move |file| file.suffix == suffix)
            .map(|file| file.offset)
    }

    /// Returns the files that Kafka would load as segments. A swap sorts after the one it replaces.
    pub(crate) fn segments(&self) -> Segments {
        self.segments_without(&|_| false)
    }

    pub(crate) fn segments_without(&self, is_gone: &dyn Fn(&Target) -> bool) -> Segments {
        let mut segments = Segments::new();
        for name in &self.files {
            if let Some(file) = numbered(name)
                && [".log", ".log.swap"].contains(&file.suffix)
                && !is_gone(&self.target.file(name))
            {
                segments.insert(file.offset, self.target.file(name));
            }
        }
        segments
    }
}

impl Search<'_> {
    /// Lists one directory.
    pub(crate) fn directory(&self, target: &Target) -> Result<FoundDirectory, NotRead> {
        let left = self.budget.entries.get();
        if left == 0 || target.entry.split('/').count() > MAX_LEVELS {
            return Err(NotRead::TooManyEntries);
        }
        let list = |handle: &dyn Directory| list_at_most(handle, super::MAX_ENTRIES);
        let entries = self.within(target, list)?;
        self.budget.entries.set(left.saturating_sub(entries.len()));
        let mut found = FoundDirectory::new(target.clone());
        for entry in entries {
            self.add_entry(&mut found, entry.name, entry.kind);
        }
        let top = self.node.folder_at(&target.directory);
        if top.is_some_and(|top| top.is_linked(target.top())) {
            found.linked_files.clone_from(&found.files);
        }
        // A file that does not read says nothing about the owner.
        let read = |name: &str| {
            let mut file = self.open(&target.file(found.files.get(name)?)).ok()?;
            whole(file.as_mut()).ok()
        };
        let [id, marker, epochs] = [PARTITION_METADATA, FILE_NAME, LEADER_EPOCHS].map(read);
        found.topic_id = id.and_then(|bytes| small_files::topic_id(&bytes).ok());
        found.marker = marker.and_then(|bytes| MetaProperties::parse_for_kafka(&bytes).ok());
        if let Some(epochs) = epochs.and_then(|bytes| small_files::epochs(&bytes).ok()) {
            found.first_epoch_offset = epochs.first().map(|it| it.offset);
            found.highest_epoch = epochs.iter().map(|it| it.epoch).max();
        }
        Ok(found)
    }

    fn add_entry(&self, found: &mut FoundDirectory, name: String, kind: EntryKind) {
        use ErrorKind::{DanglingLink, NotADirectory, NotFound, TooManyLinks};
        match kind {
            EntryKind::Directory => _ = found.directories.insert(name),
            // It may be a link to the node's, and a process loses its lock by closing the file.
            _ if name == BROKER_LOCK => {}
            EntryKind::File => _ = found.files.insert(name),
            EntryKind::SymbolicLink => {
                let opened = (self.files.open_linked)(&found.target.file(&name).path());
                match opened.map_err(|fault| fault.kind) {
                    Ok(_) => {
                        found.linked_files.insert(name.clone());
                        found.files.insert(name);
                    }
                    Err(NotFound | DanglingLink | TooManyLinks | NotADirectory) => {}
                    Err(_) => found.links.push(name),
                }
            }
            // A pipe, a socket or a device stores nothing here.
            EntryKind::Other => {}
        }
    }

    /// Adds an entry, and all below it. A file is added as the only one of its directory.
    pub(crate) fn add_to(&self, tree: &mut Tree, entry: &Target) {
        let mut parent = FoundDirectory::new(entry.parent());
        let top = self.node.folder_at(&entry.directory);
        // Kafka follows the links in a log directory.
        let kind = match top.and_then(|top| top.kind(&entry.entry)) {
            Some(kind) => Ok(Some(kind)),
            None => self.within(&parent.target, |handle| handle.lookup(entry.name())),
        };
        match kind {
            Ok(Some(kind)) => self.add_entry(&mut parent, entry.name().into(), kind),
            Ok(None) => tree.note(entry.clone(), NotRead::File(ErrorKind::NotFound)),
            Err(fault) => tree.note(entry.clone(), fault.into()),
        }
        self.descend(tree, parent);
    }

    fn descend(&self, tree: &mut Tree, found: FoundDirectory) {
        let inner = found.directories.iter().map(|name| found.target.file(name));
        let inner: Vec<Target> = inner.collect();
        for name in &found.links {
            tree.note(found.target.file(name), NotRead::Link);
        }
        if !found.files.is_empty() {
            tree.directories.push(found);
        }
        for target in inner {
            match self.directory(&target) {
                Ok(found) => self.descend(tree, found),
                Err(why) => tree.note(target, why),
            }
        }
    }
}

impl Tree {
    /// Notes an entry that was not read, unless it is gone. A name that is not UTF-8 only seems so.
    pub(crate) fn note(&mut self, entry: Target, why: NotRead) {
        let is_gone = why == NotRead::File(ErrorKind::NotFound)
            && !entry.entry.contains(char::REPLACEMENT_CHARACTER);
        if !is_gone {
            self.unread.push(UnreadEntry { entry, why });
        }
    }
}
