//! Lists directory trees for a search, and notes the entries that cannot be read.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Directory, EntryKind, ErrorKind};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::layout::{BROKER_LOCK, LEADER_EPOCHS, PARTITION_METADATA};
use krabka_format_formatter::meta_properties::{FILE_NAME, MetaProperties};

use super::{MAX_LEVELS, NotRead, Search, Segments};
use crate::metadata_log::order::list_at_most;
use crate::node::folder::read_all;
use crate::node::names::parse_offset_name;
use crate::node::small_files;

/// A directory's listing, and the ids that show which topic or node it belongs to.
#[derive(Debug, Clone)]
pub(crate) struct FoundDirectory {
    pub(crate) target: Target,
    /// The regular files, including symbolic links to regular files.
    pub(crate) files: BTreeSet<String>,
    pub(crate) directories: BTreeSet<String>,
    /// The subset of `files` that are symbolic links, or are reached through one.
    pub(crate) linked_files: BTreeSet<String>,
    /// The symbolic links that may point to a directory. They are not followed.
    links: Vec<String>,
    pub(crate) topic_id: Option<Uuid>,
    pub(crate) meta_properties: Option<MetaProperties>,
    /// The offset at which the first leader epoch begins.
    pub(crate) first_epoch_offset: Option<i64>,
    pub(crate) highest_epoch: Option<i32>,
}

#[derive(Debug, Clone)]
pub(crate) struct UnreadEntry {
    pub(crate) entry: Target,
    pub(crate) why: NotRead,
}

/// The directories with files below some entries. A parent comes before its subdirectories.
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
            meta_properties: None,
            first_epoch_offset: None,
            highest_epoch: None,
        }
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.files.contains(name) || self.directories.contains(name)
    }

    /// Returns whether the directory has a topic id or leader epochs, as a partition's directory
    /// does.
    pub(crate) const fn has_log_metadata(&self) -> bool {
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
        let files = names.filter_map(|name| parse_offset_name(name));
        files
            .filter(move |file| file.suffix == suffix)
            .map(|file| file.offset)
    }

    /// Returns the files that Kafka would load as segments. A `.log.swap` sorts after the `.log`
    /// with the same base offset, and so replaces it.
    pub(crate) fn segments(&self) -> Segments {
        self.segments_without(&|_| false)
    }

    pub(crate) fn segments_without(&self, is_gone: &dyn Fn(&Target) -> bool) -> Segments {
        let mut segments = Segments::new();
        for name in &self.files {
            if let Some(file) = parse_offset_name(name)
                && [".log", ".log.swap"].contains(&file.suffix)
                && !is_gone(&self.target.child(name))
            {
                segments.insert(file.offset, self.target.child(name));
            }
        }
        segments
    }
}

impl Search<'_> {
    /// Lists one directory.
    pub(crate) fn directory(&self, target: &Target) -> Result<FoundDirectory, NotRead> {
        let remaining = self.budget.entries.get();
        if remaining == 0 || target.entry.split('/').count() > MAX_LEVELS {
            return Err(NotRead::TooManyEntries);
        }
        let list = |handle: &dyn Directory| list_at_most(handle, super::MAX_ENTRIES);
        let entries = self.with_directory(target, list)?;
        self.budget
            .entries
            .set(remaining.saturating_sub(entries.len()));
        let mut found = FoundDirectory::new(target.clone());
        for entry in entries {
            self.add_entry(&mut found, entry.name, entry.kind);
        }
        let log_directory = self.node.folder_at(&target.directory);
        if log_directory
            .is_some_and(|log_directory| log_directory.is_linked(target.first_component()))
        {
            found.linked_files.clone_from(&found.files);
        }
        // An unreadable file identifies no topic or node, so errors are ignored.
        let read = |name: &str| {
            let mut file = self.open(&target.child(found.files.get(name)?)).ok()?;
            read_all(file.as_mut()).ok()
        };
        let [id, properties, epochs] = [PARTITION_METADATA, FILE_NAME, LEADER_EPOCHS].map(read);
        found.topic_id = id.and_then(|bytes| small_files::parse_topic_id(&bytes).ok());
        found.meta_properties =
            properties.and_then(|bytes| MetaProperties::parse_for_kafka(&bytes).ok());
        if let Some(epochs) = epochs.and_then(|bytes| small_files::parse_leader_epochs(&bytes).ok())
        {
            found.first_epoch_offset = epochs.first().map(|start| start.offset);
            found.highest_epoch = epochs.iter().map(|start| start.epoch).max();
        }
        Ok(found)
    }

    fn add_entry(&self, found: &mut FoundDirectory, name: String, kind: EntryKind) {
        use ErrorKind::{DanglingLink, NotADirectory, NotFound, TooManyLinks};
        match kind {
            EntryKind::Directory => _ = found.directories.insert(name),
            // Never open a lock file. It may be a link to the one that this process has locked, and
            // closing any descriptor of a file releases the lock.
            _ if name == BROKER_LOCK => {}
            EntryKind::File => _ = found.files.insert(name),
            EntryKind::SymbolicLink => {
                let opened = (self.files.open_linked)(&found.target.child(&name).path());
                match opened.map_err(|fault| fault.kind) {
                    Ok(_) => {
                        found.linked_files.insert(name.clone());
                        found.files.insert(name);
                    }
                    Err(NotFound | DanglingLink | TooManyLinks | NotADirectory) => {}
                    Err(_) => found.links.push(name),
                }
            }
            // A pipe, a socket or a device holds no records.
            EntryKind::Other => {}
        }
    }

    /// Adds an entry and everything below it to `tree`. A file is added as a directory that
    /// contains only that file.
    pub(crate) fn add_subtree(&self, tree: &mut Tree, entry: &Target) {
        let mut parent = FoundDirectory::new(entry.parent());
        let log_directory = self.node.folder_at(&entry.directory);
        // Kafka follows the links in a log directory.
        let kind = match log_directory.and_then(|log_directory| log_directory.kind(&entry.entry)) {
            Some(kind) => Ok(Some(kind)),
            None => self.with_directory(&parent.target, |handle| handle.lookup(entry.name())),
        };
        match kind {
            Ok(Some(kind)) => self.add_entry(&mut parent, entry.name().into(), kind),
            Ok(None) => tree.add_unread(entry.clone(), NotRead::File(ErrorKind::NotFound)),
            Err(fault) => tree.add_unread(entry.clone(), fault.into()),
        }
        self.descend(tree, parent);
    }

    fn descend(&self, tree: &mut Tree, found: FoundDirectory) {
        let children = found
            .directories
            .iter()
            .map(|name| found.target.child(name));
        let children: Vec<Target> = children.collect();
        for name in &found.links {
            tree.add_unread(found.target.child(name), NotRead::Link);
        }
        if !found.files.is_empty() {
            tree.directories.push(found);
        }
        for target in children {
            match self.directory(&target) {
                Ok(found) => self.descend(tree, found),
                Err(why) => tree.add_unread(target, why),
            }
        }
    }
}

impl Tree {
    /// Records an entry that was not read, unless it no longer exists. A name that is not UTF-8
    /// also fails with `NotFound`, but that entry does exist.
    pub(crate) fn add_unread(&mut self, entry: Target, why: NotRead) {
        let is_gone = why == NotRead::File(ErrorKind::NotFound)
            && !entry.entry.contains(char::REPLACEMENT_CHARACTER);
        if !is_gone {
            self.unread.push(UnreadEntry { entry, why });
        }
    }
}
