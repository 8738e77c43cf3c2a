//! Reads and writes `meta.properties`, which records the cluster and node that a log directory
//! belongs to.
//!
//! The file is read in two layers. [`KafkaMetaProperties`] accepts the same files as Kafka's
//! `MetaProperties`, with Kafka's messages. [`MetaProperties::parse`] adds krabka's rules: it
//! refuses version 0, and a cluster id that is not 16 bytes long. These extra rules are skipped
//! when directories are read for Kafka's layout.

pub(crate) mod error;
pub(crate) mod file;
pub(crate) mod kafka;
mod start;
mod stored;
#[cfg(test)]
mod tests;

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

pub(crate) use error::MetaPropertiesError;
pub use error::ReadError;
pub use file::FILE_NAME;
pub(crate) use file::{MOST_BYTES, TEMPORARY_FILE_NAME};
pub(crate) use kafka::NewerMetaProperties;
pub(crate) use kafka::{KafkaMetaProperties, KafkaMetaPropertiesError};
pub use stored::{Comparison, StoreError};

use crate::filesystem::Directory;
use crate::ids::{ClusterId, DirectoryId, NodeId, Uuid};
use crate::java::properties::{java_date, store};
use crate::layout::Layout;

/// The fields of a `meta.properties`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MetaProperties {
    cluster_id: ClusterId,
    cluster_id_text: String,
    node_id: i32,
    directory_id: Option<DirectoryId>,
    version: u8,
}

impl MetaProperties {
    /// Creates the properties of a new log directory.
    pub fn new(cluster_id: ClusterId, node_id: NodeId, directory_id: DirectoryId) -> Self {
        Self::spelled(&cluster_id.to_string(), node_id, directory_id)
    }

    /// Like [`new`](Self::new), but takes the cluster id as text, which may be free-form.
    pub fn spelled(text: &str, node_id: NodeId, directory_id: DirectoryId) -> Self {
        Self {
            cluster_id: ClusterId::from_any_text(text),
            cluster_id_text: text.into(),
            node_id: node_id.get(),
            directory_id: Some(directory_id),
            version: 1,
        }
    }

    /// Reads the file of a log directory. Refuses a file of more than [`MOST_BYTES`], and
    /// does not follow a symbolic link.
    ///
    /// # Errors
    ///
    /// [`ReadError::File`], with
    /// [`ErrorKind::NotFound`](crate::filesystem::ErrorKind::NotFound) if the directory is
    /// not formatted; [`ReadError::Content`].
    pub fn read(directory: &dyn Directory) -> Result<Self, ReadError> {
        Self::read_for(Layout::Krabka, directory)
    }

    /// Reads the file as the broker of this layout does.
    pub(crate) fn read_for(layout: Layout, directory: &dyn Directory) -> Result<Self, ReadError> {
        let bytes = directory
            .read(FILE_NAME, MOST_BYTES)
            .map_err(ReadError::File)?;
        Ok(match layout {
            Layout::Krabka => Self::parse(&bytes)?,
            Layout::Kafka => Self::parse_for_kafka(&bytes)?,
        })
    }

    /// Parses a file. The cluster id and the directory id must be in Kafka's form: 22 characters of
    /// base64url. Padding is allowed, and the unused low bits of the last character are ignored.
    /// The hyphenated form is accepted only on the command line.
    ///
    /// # Errors
    ///
    /// [`MetaPropertiesError`], with Kafka's text if Kafka refuses the file too.
    ///
    /// ```
    /// use krabka_format_formatter::internal::meta_properties::MetaPropertiesError;
    /// use krabka_format_formatter::meta_properties::MetaProperties;
    ///
    /// let file = b"version=1\nnode.id=7\ncluster.id=AQIDBAUGBwgJCgsMDQ4PEA\n";
    /// let properties = MetaProperties::parse(file)?;
    /// assert_eq!(properties.node_id(), 7);
    /// assert_eq!(properties.cluster_id().to_string(), "AQIDBAUGBwgJCgsMDQ4PEA");
    /// assert_eq!(properties.directory_id(), None);
    /// assert_eq!(MetaProperties::parse(b""), Err(MetaPropertiesError::Version0));
    /// # Ok::<(), MetaPropertiesError>(())
    /// ```
    pub fn parse(bytes: &[u8]) -> Result<Self, MetaPropertiesError> {
        let properties = Self::parse_for_kafka(bytes).map_err(|error| match error {
            MetaPropertiesError::Start(_) => MetaPropertiesError::Version0,
            other => other,
        })?;
        properties.check_for_krabka()?;
        Ok(properties)
    }

    /// Like [`parse`](Self::parse), but also accepts version 0 and a free-form cluster id.
    ///
    /// # Errors
    /// Kafka would not start with the file.
    pub fn parse_for_kafka(bytes: &[u8]) -> Result<Self, MetaPropertiesError> {
        Self::from_kafka(&KafkaMetaProperties::parse(bytes)?)
    }

    /// Reads the ids from a file whose version is newer than the known ones.
    pub(crate) fn parse_newer(bytes: &[u8]) -> Option<Self> {
        let NewerMetaProperties { version, ids } = KafkaMetaProperties::parse_newer(bytes)?;
        Some(Self {
            version,
            ..Self::from_kafka(&ids).ok()?
        })
    }

    /// Returns whether the file's version is newer than 1. Such a file must never be rewritten,
    /// because its unknown fields would be lost.
    pub(crate) const fn is_newer(&self) -> bool {
        self.version > 1
    }

    fn from_kafka(parsed: &KafkaMetaProperties) -> Result<Self, MetaPropertiesError> {
        let (node_id, text) = parsed.required_ids().map_err(MetaPropertiesError::Start)?;
        Ok(Self {
            cluster_id: ClusterId::from_any_text(text),
            cluster_id_text: text.into(),
            node_id,
            directory_id: parsed.directory_id().map(DirectoryId),
            version: matches!(parsed, KafkaMetaProperties::V1 { .. }).into(),
        })
    }

    /// Checks krabka's extra rules: version 1, and a 16-byte cluster id.
    pub(crate) fn check_for_krabka(&self) -> Result<(), MetaPropertiesError> {
        if self.version == 0 {
            return Err(MetaPropertiesError::Version0);
        }
        if self.is_newer() {
            return Err(KafkaMetaPropertiesError::UnknownVersion(self.version.into()).into());
        }
        let text = &self.cluster_id_text;
        Uuid::parse(text)
            .map(drop)
            .map_err(|cause| MetaPropertiesError::ClusterId {
                text: text.clone(),
                cause,
            })
    }

    /// Returns the version of the file. A broker that was migrated from `ZooKeeper` keeps 0.
    pub fn version(&self) -> u8 {
        self.version
    }

    /// Returns the cluster id, regardless of its spelling in the file.
    ///
    /// Two directories belong to the same cluster if their ids are equal. For a free-form id, which
    /// Kafka's layout allows, the result is a digest of the text.
    pub fn cluster_id(&self) -> ClusterId {
        self.cluster_id
    }

    /// Returns the cluster id as the file spells it. Messages quote this text.
    pub fn cluster_id_text(&self) -> &str {
        &self.cluster_id_text
    }

    /// Returns the node id as it is stored. Kafka also reads a negative id, but no node has
    /// a negative id.
    pub fn node_id(&self) -> i32 {
        self.node_id
    }

    /// Returns the directory id, which may be a reserved id. Files from Kafka before 3.7
    /// have no directory id.
    pub fn directory_id(&self) -> Option<DirectoryId> {
        self.directory_id
    }

    /// Returns the bytes that Kafka writes on Java 18 and later, with the ids in canonical form and
    /// the date in UTC. See [`java_date`] for the range of `unix_seconds`.
    ///
    /// ```
    /// use krabka_format_formatter::ids::{ClusterId, DirectoryId, NodeId};
    /// use krabka_format_formatter::meta_properties::MetaProperties;
    ///
    /// let cluster_id = ClusterId::parse_given("AQIDBAUGBwgJCgsMDQ4PEA")?;
    /// let directory_id = DirectoryId::parse_given("ERITFBUWFxgZGhscHR4fIA")?;
    /// let properties = MetaProperties::new(cluster_id, NodeId::new(7)?, directory_id);
    /// let file = String::from_utf8(properties.write(0))?;
    /// assert!(file.starts_with("#\n#Thu Jan 01 00:00:00 UTC 1970\ncluster.id=AQID"));
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn write(&self, unix_seconds: i64) -> Vec<u8> {
        self.write_spelled(unix_seconds, "")
    }

    /// Writes the file as [`write`](Self::write) does, but spells the cluster id as in
    /// `text`, if `text` is a valid spelling of this id. Nodes of Apache Kafka compare
    /// cluster ids as text.
    pub fn write_spelled(&self, unix_seconds: i64, text: &str) -> Vec<u8> {
        let canonical = self.cluster_id.to_string();
        let is_spelling = Uuid::parse(text).is_ok_and(|id| id == self.cluster_id.0);
        let cluster_id = match Uuid::parse(&self.cluster_id_text) {
            Err(_) => &self.cluster_id_text,
            Ok(_) if is_spelling => text,
            Ok(_) => &canonical,
        };
        let directory_id = self.directory_id.map(|id| id.to_string());
        let node_id = self.node_id.to_string();
        // Sorted by key, as Java writes them.
        let pairs: Vec<(&str, &str)> = [
            Some((kafka::CLUSTER_ID, cluster_id)),
            directory_id.as_deref().map(|id| (kafka::DIRECTORY_ID, id)),
            Some((kafka::NODE_ID, node_id.as_str())),
            Some((kafka::VERSION, "1")),
        ]
        .into_iter()
        .flatten()
        .collect();
        escape_non_ascii(&store(&pairs, &java_date(unix_seconds)))
    }
}

/// Escapes non-ASCII characters as `\uXXXX`. Kafka reads the file as ISO-8859-1, so a cluster id in
/// UTF-8 would no longer match the node's other directories.
fn escape_non_ascii(file: &str) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(file.len());
    for unit in file.encode_utf16() {
        match u8::try_from(unit) {
            Ok(byte) if byte.is_ascii() => bytes.push(byte),
            _ => bytes.extend(format!("\\u{unit:04X}").bytes()),
        }
    }
    bytes
}
