//! Classifies files by name, following Kafka (`LogFileUtils`, `Snapshots`) and krabka.

use krabka_format_formatter::internal::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, BROKER_FILES, PARTITION_FILES,
};
use krabka_format_formatter::meta_properties;

/// The width of an offset in the name of a segment or a snapshot.
const OFFSET_WIDTH: usize = 20;
/// The width of an epoch in the name of a snapshot.
const EPOCH_WIDTH: usize = 10;
/// The kind of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FileKind {
    /// A segment, with its base offset if the name has one.
    Segment(Option<i64>),
    /// A compacted segment (`.log.swap`), with its base offset. If a node stops before renaming the
    /// file, it does so at its next start. A dump reads such a file only with `--verify`.
    Swap(i64),
    /// `bootstrap.checkpoint`: the bootstrap records, in Kafka's encoding.
    BootstrapCheckpoint,
    /// A snapshot, and its end offset and epoch, if the name has them.
    Checkpoint(Option<(i64, i32)>),
    /// krabka's bootstrap records.
    BootstrapRecords,
    /// krabka's bootstrap records, in JSON.
    BootstrapManifest,
    MetaProperties,
    /// An index or a producer snapshot. Kafka's tool reads such files, but this dump does not.
    NoRecords,
    /// A file that Kafka's tool does not know either.
    Unknown,
}

impl FileKind {
    /// Returns the kind of a file with this name.
    pub(crate) fn from_name(name: &str) -> Self {
        match name {
            BOOTSTRAP_RECORDS => return Self::BootstrapRecords,
            BOOTSTRAP_MANIFEST => return Self::BootstrapManifest,
            meta_properties::FILE_NAME => return Self::MetaProperties,
            BOOTSTRAP_CHECKPOINT => return Self::BootstrapCheckpoint,
            _ => {}
        }
        match name.rsplit_once('.').map(|(_, suffix)| suffix) {
            Some("log") => Self::Segment(segment_offset(name)),
            Some("swap") if name.ends_with(".log.swap") => {
                segment_offset(name).map_or(Self::Unknown, Self::Swap)
            }
            Some("checkpoint") => Self::Checkpoint(snapshot_id(name)),
            Some("index" | "timeindex" | "txnindex" | "snapshot") => Self::NoRecords,
            _ => Self::Unknown,
        }
    }

    /// Returns whether it is a snapshot.
    pub(crate) const fn is_snapshot(self) -> bool {
        matches!(self, Self::BootstrapCheckpoint | Self::Checkpoint(_))
    }

    /// Returns whether it is made of batches.
    pub(crate) const fn is_log(self) -> bool {
        matches!(
            self,
            Self::Segment(_) | Self::Swap(_) | Self::BootstrapCheckpoint | Self::Checkpoint(_)
        )
    }
}

/// Returns whether this is the name of a file that Kafka writes, but that holds no records.
pub(crate) fn is_without_records(name: &str) -> bool {
    FileKind::from_name(name) == FileKind::NoRecords
        || BROKER_FILES.contains(&name)
        || PARTITION_FILES.contains(&name)
}

/// Parses the number before the first dot.
fn segment_offset(name: &str) -> Option<i64> {
    name.split('.').next()?.parse().ok()
}

/// Parses the end offset and the epoch (`Snapshots.parse`).
pub(crate) fn snapshot_id(name: &str) -> Option<(i64, i32)> {
    let offset = name.get(..OFFSET_WIDTH)?.parse().ok()?;
    let epoch = name.get(OFFSET_WIDTH..)?.get(1..=EPOCH_WIDTH)?;
    Some((offset, epoch.parse().ok()?))
}

/// Normalises a path as Java's `File` does: without repeated or trailing slashes.
pub(crate) fn java_path(path: &str) -> alloc::string::String {
    let names: alloc::vec::Vec<_> = path.split('/').filter(|name| !name.is_empty()).collect();
    let root = if path.starts_with('/') { "/" } else { "" };
    [root, &names.join("/")].concat()
}

/// Returns the last component of a path, or an empty string if the path does not show it, as in
/// `.`.
pub(crate) fn file_name(path: &str) -> &str {
    components_reversed(path).next().unwrap_or_default()
}

/// Returns the last but one component of a path, or an empty string.
pub(crate) fn parent_name(path: &str) -> &str {
    components_reversed(path).nth(1).unwrap_or_default()
}

/// Returns the components of a path, the last one first. `d/.` and `d/` have the same components as
/// `d`.
fn components_reversed(path: &str) -> impl Iterator<Item = &str> {
    path.rsplit('/').filter(|name| !matches!(*name, "" | "."))
}

/// Returns whether a file of this name is a segment, which may grow.
pub(crate) fn is_segment(name: &str) -> bool {
    matches!(FileKind::from_name(name), FileKind::Segment(_))
}
