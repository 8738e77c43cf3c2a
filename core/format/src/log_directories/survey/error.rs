//! The errors from inspecting log directories, and the refusal to format a *foreign* directory: one
//! with entries that no interrupted run left.

use alloc::borrow::ToOwned;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::broker_data::BrokerData;
use crate::Code;
use crate::filesystem::{Entry, FsError, Holder, join};
use crate::layout::{BROKER_LOCK, LOST_AND_FOUND, METADATA_PARTITION};
use crate::meta_properties::{FILE_NAME, TEMPORARY_FILE_NAME};
use crate::shown::{Shown, joined};

/// The maximum number of foreign entries that a refusal names.
const MAX_LISTED_ENTRIES: usize = 5;

/// The advice for the directory of a broker. Such a directory must not be emptied, since its data
/// would be lost.
const BROKER_ADVICE: &str = "Check the path. If only meta.properties was lost, restore it and \
    keep the rest: copy it from another log directory of the same node, and set \
    directory.id to this directory's old id. krabka-format dump of the \
    metadata log directory shows that id in the broker's registration or the \
    voter set.";

/// The reason why a set of log directories cannot be surveyed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SurveyError {
    /// A log directory could not be locked, or it could not be read for a reason outside of it.
    /// Examples: the WASI runtime gave no handle above it, this process has too many open files, or
    /// there is no memory left.
    #[error(transparent)]
    Unreachable(FsError),
    /// Another process has locked one of the log directories. It may be another run, or any
    /// other program that locks directories.
    #[error("Log directory {} is locked by {holder}.", Shown(path))]
    InUse {
        /// The directory, as it was given.
        path: String,
        /// The process.
        holder: Holder,
    },
    /// One log directory is inside another.
    #[error(
        "Log directory {} is inside log directory {}. Kafka does not start with both: do not nest \
         log directories.",
        Shown(inner),
        Shown(outer)
    )]
    Nested {
        /// The inner directory, as it was given.
        inner: String,
        /// The outer directory, as it was given.
        outer: String,
    },
}

impl SurveyError {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::Unreachable(error) => error.fault.code(),
            Self::InUse { .. } => Code::Locked,
            Self::Nested { .. } => Code::NestedLogDirectories,
        }
    }

    /// Returns the path that the error is about: a log directory, or an entry in it.
    pub fn path(&self) -> &str {
        match self {
            Self::Unreachable(error) => &error.path,
            Self::InUse { path, .. } | Self::Nested { inner: path, .. } => path,
        }
    }
}

/// A directory with entries that the run does not accept.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each is a separate fact")]
pub struct ForeignDirectory {
    /// The directory, as it was given.
    pub path: String,
    /// The names of the first foreign entries, sorted.
    pub entries: Vec<String>,
    /// True if there are more foreign entries.
    pub more: bool,
    /// True if `bootstrap.checkpoint` is the only foreign entry, and the run does not write
    /// that file. An interrupted run with other flags may have left it.
    pub may_be_unfinished: bool,
    /// True if `lost+found` is among the foreign entries.
    pub mounted_volume: bool,
    /// The process that has locked the file `.lock` in the directory, as a running broker does.
    pub in_use: Option<Holder>,
    /// The files of a broker among the foreign entries, if there are any.
    pub broker_data: Option<BrokerData>,
    /// True if the entries look like an interrupted restore. The metadata log may then be
    /// incomplete, so the message must not advise adding a `meta.properties`.
    may_be_restore: bool,
    /// The index in `entries` of a subdirectory that is itself a log directory. A path here would
    /// enlarge every `Result` of a format.
    log_directory_below: Option<u8>,
}

impl ForeignDirectory {
    /// Creates the refusal of a directory with these foreign entries.
    pub(crate) fn new(path: &str, entries: &[Entry], more: bool, in_use: Option<Holder>) -> Self {
        let names = entries.iter().map(|entry| &entry.name);
        let is_log_file = |name: &String| {
            name.starts_with(METADATA_PARTITION)
                && (name.ends_with("log") || name.ends_with(".checkpoint"))
        };
        let may_be_restore = matches!(entries, [log_files @ .., last]
            if last.name == TEMPORARY_FILE_NAME
                && !log_files.is_empty()
                && log_files.iter().all(|entry| is_log_file(&entry.name)));
        Self {
            path: path.to_owned(),
            entries: names.clone().take(MAX_LISTED_ENTRIES).cloned().collect(),
            more: more || entries.len() > MAX_LISTED_ENTRIES,
            may_be_unfinished: false,
            mounted_volume: names.into_iter().any(|name| name == LOST_AND_FOUND),
            in_use,
            broker_data: BrokerData::from_entries(entries, more).filter(|_| !may_be_restore),
            may_be_restore,
            log_directory_below: None,
        }
    }

    /// Records that the subdirectory `name` is itself a log directory.
    pub(super) fn set_log_directory_below(&mut self, name: &String) {
        if !self.entries.contains(name) {
            self.entries.push(name.clone());
        }
        let index = self.entries.iter().position(|entry| entry == name);
        self.log_directory_below = index.and_then(|index| u8::try_from(index).ok());
    }

    /// Returns the path of a subdirectory that is itself a log directory.
    pub(crate) fn log_directory_below(&self) -> Option<String> {
        let name = self.entries.get(usize::from(self.log_directory_below?))?;
        Some(join(&self.path, name))
    }

    /// Returns the stable code of the cause.
    pub fn code(&self) -> Code {
        if self.has_symlinked_meta_properties() {
            Code::MetaPropertiesLinked
        } else if self.broker_data.is_some() {
            Code::BrokerDirectory
        } else {
            Code::ForeignDirectory
        }
    }

    /// Returns whether its `meta.properties` is a symbolic link. No other kind of entry
    /// with this name is foreign.
    fn has_symlinked_meta_properties(&self) -> bool {
        self.entries.iter().any(|name| name == FILE_NAME)
    }
}

impl core::error::Error for ForeignDirectory {}

impl fmt::Display for ForeignDirectory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.has_symlinked_meta_properties() {
            return write!(
                f,
                "Log directory {} has a meta.properties that is a symlink, which is not \
                 followed. Replace it with the file itself.",
                Shown(&self.path)
            );
        }
        let path = Shown(&self.path);
        let names = joined(&self.entries);
        write!(
            f,
            "Log directory {path} is not empty, and has no meta.properties: it holds {names}"
        )?;
        if self.more {
            f.write_str(" and more")?;
        }
        // A directory with a metadata log of its own has only lost its `meta.properties`.
        let has_metadata_log = self
            .broker_data
            .as_ref()
            .is_some_and(|data| data.metadata_log);
        if let Some(below) = &self.log_directory_below()
            && !has_metadata_log
        {
            return write!(
                f,
                ". A node's data is one level below, in {}. If that is this node, use that path.",
                Shown(below)
            );
        }
        if self.may_be_unfinished {
            return f.write_str(
                ". If an interrupted format left this file, run that command again, or pass \
                 --kafka-version. Otherwise, check the path, or move the file aside.",
            );
        }
        if self.may_be_restore {
            return f.write_str(". A restore may have been interrupted: run krabka-format doctor.");
        }
        f.write_str(", which krabka-format did not write. ")?;
        match &self.broker_data {
            // A node's data may be anywhere below these entries, so never advise moving them.
            None => f.write_str("Check the path. A new node needs an empty directory.")?,
            Some(broker_data) => write!(f, "It looks like {broker_data}. {BROKER_ADVICE}")?,
        }
        if let Some(holder) = &self.in_use {
            let lock = join(&self.path, BROKER_LOCK);
            write!(
                f,
                " {} is locked by {holder}: a broker uses the directory.",
                Shown(&lock)
            )?;
        }
        if self.mounted_volume {
            f.write_str(
                " lost+found marks it as the root of a mounted volume: use a sub-directory \
                 of it.",
            )?;
        }
        Ok(())
    }
}
