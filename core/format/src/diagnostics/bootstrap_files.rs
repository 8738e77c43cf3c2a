//! Reads the bootstrap files of a log directory. They show what the formatter wrote, but none of
//! the cluster's later changes.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::features::Feature;
use crate::filesystem::{Directory, Entry, ErrorKind, Fault};
use crate::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, FIRST_SEGMENT, METADATA_PARTITION,
    ZERO_CHECKPOINT, is_snapshot_or_segment, is_unfinished_zero_checkpoint,
};
use crate::records::kafka::snapshot::{Snapshot, SnapshotError, SnapshotRecords};
use crate::records::krabka::{ManifestFile, read_payloads, record};
use crate::records::{ControlRecord, MetadataRecord, VoterRecord};
use crate::voters::{Endpoint, Voter};

/// The maximum size of a file that is read. Restored topics can make a file large.
const MAX_BYTES: usize = 32 << 20;

/// The maximum number of entries that are read from the directory of the metadata log. Each killed
/// run of Kafka's formatter can have left one.
const MAX_ENTRIES: usize = 32;

/// The maximum size of files that are compared. All of them are in memory at once.
const MAX_COMPARED_BYTES: usize = 16 << 20;

/// The amount of a directory to read. Each level includes the previous ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Depth {
    /// The names of the entries, `meta.properties`, and the zero checkpoint.
    Names,
    /// Also the bootstrap records that a node reads.
    Seed,
    /// Also the manifest and the raw bytes, so that the files can be compared with each other.
    Copies,
}

/// The reason why the content of a file is not known.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UnreadReason {
    /// No read was attempted, for example because the [`Depth`] excludes the file.
    NotRead,
    Missing,
    TooLarge,
    Unreadable(Fault),
    Damaged,
    /// The content may be valid, but no formatter wrote it.
    NotFromFormatter,
}

impl From<Fault> for UnreadReason {
    fn from(fault: Fault) -> Self {
        match fault.kind {
            ErrorKind::NotFound => Self::Missing,
            ErrorKind::FileTooLarge => Self::TooLarge,
            _ => Self::Unreadable(fault),
        }
    }
}

impl From<SnapshotError> for UnreadReason {
    fn from(error: SnapshotError) -> Self {
        if error.may_be_valid() {
            Self::NotFromFormatter
        } else {
            Self::Damaged
        }
    }
}

/// The state of `__cluster_metadata-0`, as its file names show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MetadataLogState {
    /// A format for SCRAM leaves it so if it records no voters. Or its files are lost.
    Empty,
    /// It has only the zero checkpoint: no node has run yet.
    OnlyZeroCheckpoint,
    /// A node has written to the directory.
    Written,
}

/// The content of one bootstrap file. Record types that a formatter never writes are omitted.
#[derive(Debug, Default)]
pub struct BootstrapFile {
    pub records: Vec<MetadataRecord>,
    pub kraft_version: Option<i16>,
    /// The voters in ascending order of their node ids, if they have a record.
    pub voters: Option<Vec<Voter>>,
    /// The raw bytes, if the files are to be compared and this one is small enough.
    pub bytes: Option<Vec<u8>>,
}

/// The bootstrap files of a log directory.
#[derive(Debug)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a separate observation"
)]
pub struct BootstrapFiles {
    pub log: Result<MetadataLogState, UnreadReason>,
    pub zero_checkpoint: Result<BootstrapFile, UnreadReason>,
    /// `bootstrap.records.bin`.
    pub krabka_records: Result<BootstrapFile, UnreadReason>,
    /// `bootstrap.checkpoint`.
    pub kafka_checkpoint: Result<BootstrapFile, UnreadReason>,
    pub manifest: Result<ManifestFile, UnreadReason>,
    /// True if the manifest exists, but was not read.
    pub(crate) has_unread_manifest: bool,
    /// True if the complete listing of `__cluster_metadata-0` has no snapshot.
    has_no_snapshot: bool,
    /// True if a node has started on the metadata log, but has never received a record.
    pub(crate) has_empty_log: bool,
    /// True if `__cluster_metadata-0` is empty, and has the mode that a format for SCRAM gives it.
    is_empty_and_private: bool,
}

impl BootstrapFiles {
    pub(super) const NOT_READ: Self = Self {
        log: Err(UnreadReason::NotRead),
        zero_checkpoint: Err(UnreadReason::NotRead),
        krabka_records: Err(UnreadReason::NotRead),
        kafka_checkpoint: Err(UnreadReason::NotRead),
        manifest: Err(UnreadReason::NotRead),
        has_unread_manifest: false,
        has_no_snapshot: false,
        has_empty_log: false,
        is_empty_and_private: false,
    };

    pub(super) fn read(directory: &dyn Directory, depth: Depth) -> Self {
        let mut bootstrap = Self::NOT_READ;
        let partition = directory.open_directory(METADATA_PARTITION);
        let entries = partition.and_then(|partition| {
            bootstrap.zero_checkpoint =
                BootstrapFile::read(partition.as_ref(), ZERO_CHECKPOINT, depth);
            let entries = partition.list(MAX_ENTRIES)?;
            bootstrap.has_empty_log = is_empty_log(partition.as_ref(), &entries);
            Ok(entries)
        });
        bootstrap.has_no_snapshot = entries.as_ref().is_ok_and(|entries| {
            let is_snapshot = |entry: &Entry| entry.name.ends_with(".checkpoint");
            entries.len() < MAX_ENTRIES && !entries.iter().any(is_snapshot)
        });
        bootstrap.log = entries
            .map(classify_metadata_log)
            .map_err(UnreadReason::from);
        bootstrap.is_empty_and_private = bootstrap.log == Ok(MetadataLogState::Empty)
            && directory.is_restricted(METADATA_PARTITION);
        if depth >= Depth::Seed {
            bootstrap.krabka_records = BootstrapFile::read(directory, BOOTSTRAP_RECORDS, depth);
            bootstrap.kafka_checkpoint =
                BootstrapFile::read(directory, BOOTSTRAP_CHECKPOINT, depth);
        }
        if depth >= Depth::Copies {
            let bytes = directory.read(BOOTSTRAP_MANIFEST, MAX_COMPARED_BYTES);
            bootstrap.manifest = bytes
                .map_err(UnreadReason::from)
                .and_then(|bytes| ManifestFile::parse(&bytes).map_err(|_| UnreadReason::Damaged));
        }
        bootstrap
    }

    /// Frees the memory of the records, and keeps what [`Depth::Names`] has.
    pub fn forget_records(&mut self) {
        let read = core::mem::replace(self, Self::NOT_READ);
        self.log = read.log;
        self.has_no_snapshot = read.has_no_snapshot;
        self.has_empty_log = read.has_empty_log;
        self.zero_checkpoint = read.zero_checkpoint.map(|file| BootstrapFile {
            records: Vec::new(),
            bytes: None,
            ..file
        });
    }

    /// Returns the bootstrap records from the layout's own file or, failing that, from the zero
    /// checkpoint, where Kafka 4.4 writes them.
    pub fn records(&self) -> Result<&[MetadataRecord], &UnreadReason> {
        for file in [
            &self.krabka_records,
            &self.kafka_checkpoint,
            &self.zero_checkpoint,
        ] {
            match file {
                Ok(file) if !file.records.is_empty() => return Ok(&file.records),
                Ok(_) | Err(UnreadReason::Missing | UnreadReason::NotRead) => {}
                Err(reason) => return Err(reason),
            }
        }
        Err(&UnreadReason::Missing)
    }

    /// Returns whether the format is known to have recorded no voters, even if a node has run
    /// since. Kafka deletes the zero checkpoint only once it has a later snapshot.
    pub fn lacks_voters(&self) -> bool {
        match (&self.log, &self.zero_checkpoint) {
            (_, Ok(file)) => file.voters.as_ref().is_none_or(Vec::is_empty),
            (Ok(MetadataLogState::Written), Err(_)) => self.has_no_snapshot,
            (_, Err(_)) => self.has_no_log_file(),
        }
    }

    /// Returns whether `__cluster_metadata-0` is absent or empty.
    pub(crate) fn has_no_log_file(&self) -> bool {
        matches!(
            self.log,
            Err(UnreadReason::Missing) | Ok(MetadataLogState::Empty)
        )
    }

    /// Returns whether an empty `__cluster_metadata-0` may be what a format for SCRAM has left. If only
    /// the configuration has asked for it, only its mode shows that.
    pub(crate) fn may_have_private_log(&self) -> bool {
        let is_credential = |record| matches!(record, &MetadataRecord::ScramCredential(_));
        let is_unread = matches!(self.krabka_records, Err(UnreadReason::NotRead));
        let is_explained = match self.records() {
            // A format for krabka reads no configuration.
            Ok(records) if self.krabka_records.is_ok() => records.iter().any(is_credential),
            Ok(records) => self.is_empty_and_private || records.iter().any(is_credential),
            Err(UnreadReason::Missing) => {
                is_unread || self.has_unread_manifest || self.manifest.is_ok()
            }
            Err(_) => true,
        };
        self.log == Ok(MetadataLogState::Empty) && is_explained
    }

    /// Lists the entries of the log directory that may hold SCRAM keys, each with whether the bootstrap
    /// files show that it does. A node copies the seeded keys into its metadata log.
    pub fn key_holders(&self) -> [(&'static str, bool); 4] {
        let in_krabka = has_keys(&self.krabka_records);
        let in_kafka = has_keys(&self.kafka_checkpoint);
        let has_records = self.log == Ok(MetadataLogState::Written) && !self.has_empty_log;
        let in_log = has_keys(&self.zero_checkpoint) || has_records && (in_krabka || in_kafka);
        [
            (METADATA_PARTITION, in_log),
            (BOOTSTRAP_CHECKPOINT, in_kafka),
            (BOOTSTRAP_RECORDS, in_krabka),
            (BOOTSTRAP_MANIFEST, in_krabka),
        ]
    }

    /// Returns the initial voters, or `None` if a node may have written to the metadata log.
    pub(crate) fn first_voters(&self) -> Option<&[Voter]> {
        match (&self.log, &self.zero_checkpoint) {
            _ if self.has_no_log_file() => Some(&[]),
            (Ok(MetadataLogState::OnlyZeroCheckpoint), Ok(file)) => {
                Some(file.voters.as_deref().unwrap_or(&[]))
            }
            _ => None,
        }
    }

    /// Returns the initial voters as long as the log has no record, even if the node has started.
    pub fn voters_before_first_record(&self) -> Option<&[Voter]> {
        match &self.zero_checkpoint {
            Ok(file) if self.has_empty_log => Some(file.voters.as_deref().unwrap_or(&[])),
            _ => self.first_voters(),
        }
    }
}

fn has_keys(file: &Result<BootstrapFile, UnreadReason>) -> bool {
    let is_credential = |record| matches!(record, &MetadataRecord::ScramCredential(_));
    file.as_ref()
        .is_ok_and(|file| file.records.iter().any(is_credential))
}

/// Returns whether a metadata log has only an empty first segment, and no later snapshot.
fn is_empty_log(partition: &dyn Directory, entries: &[Entry]) -> bool {
    let mut log_files = entries
        .iter()
        .map(|entry| entry.name.as_str())
        .filter(|name| is_snapshot_or_segment(name) && *name != ZERO_CHECKPOINT);
    entries.len() < MAX_ENTRIES
        && log_files.next() == Some(FIRST_SEGMENT)
        && log_files.next().is_none()
        && partition
            .open_file(FIRST_SEGMENT)
            .is_ok_and(|file| file.size() == 0)
}

fn classify_metadata_log(mut entries: Vec<Entry>) -> MetadataLogState {
    entries.retain(|entry| !is_unfinished_zero_checkpoint(&entry.name));
    match entries.as_slice() {
        [] => MetadataLogState::Empty,
        [only] if only.name == ZERO_CHECKPOINT => MetadataLogState::OnlyZeroCheckpoint,
        _ => MetadataLogState::Written,
    }
}

/// Decodes `bootstrap.records.bin`, but leaves out the records that a formatter never seeds. A
/// formatter always writes the level of `metadata.version`.
fn decode_krabka_records(bytes: &[u8]) -> Result<Vec<MetadataRecord>, UnreadReason> {
    let mut seeded = Vec::new();
    let payloads = read_payloads(bytes, |payload| {
        seeded.extend(record::decode_if_bootstrap(payload)?);
        Ok(())
    });
    let payloads = payloads.map_err(|_| UnreadReason::Damaged)?;
    let is_version = |record: &MetadataRecord| match record {
        MetadataRecord::FeatureLevel(level) => level.name == Feature::MetadataVersion.name(),
        _ => false,
    };
    if seeded.iter().any(is_version) {
        Ok(seeded)
    } else if payloads.is_empty() {
        Err(UnreadReason::Damaged)
    } else {
        Err(UnreadReason::NotFromFormatter)
    }
}

impl BootstrapFile {
    fn read(directory: &dyn Directory, name: &str, depth: Depth) -> Result<Self, UnreadReason> {
        let bytes = directory.read(name, MAX_BYTES)?;
        let mut file = Self::default();
        match name {
            BOOTSTRAP_RECORDS => file.records = decode_krabka_records(&bytes)?,
            _ if depth == Depth::Names => file.add_snapshot(Snapshot::decode_control(&bytes)?),
            _ => file.add_snapshot(Snapshot::decode_bootstrap(&bytes)?),
        }
        file.bytes = (depth == Depth::Copies && bytes.len() <= MAX_COMPARED_BYTES).then_some(bytes);
        Ok(file)
    }

    fn add_snapshot(&mut self, snapshot: Snapshot) {
        for batch in &snapshot.batches {
            if let SnapshotRecords::Control(records) = &batch.records {
                records
                    .iter()
                    .cloned()
                    .for_each(|record| self.add_control_record(record));
            }
        }
        self.records = snapshot.into_metadata_records().collect();
    }

    fn add_control_record(&mut self, record: ControlRecord) {
        match record {
            ControlRecord::KRaftVersion { level } => self.kraft_version = Some(level),
            ControlRecord::KRaftVoters { voters } => {
                // Kafka too keeps the voters by their node ids.
                let voters = voters.into_iter().filter_map(voter_from_record);
                let by_id: BTreeMap<i32, Voter> =
                    voters.map(|voter| (voter.node_id, voter)).collect();
                self.voters = Some(by_id.into_values().collect());
            }
            _ => {}
        }
    }
}

/// Converts the record of a voter. A formatter records one endpoint for each voter.
fn voter_from_record(record: VoterRecord) -> Option<Voter> {
    let endpoint = record.endpoints.into_iter().next()?;
    Some(Voter {
        node_id: record.voter_id,
        directory_id: record.directory_id,
        endpoint: Endpoint {
            listener: endpoint.name,
            host: endpoint.host,
            port: endpoint.port,
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::records::FeatureLevel;
    use crate::records::krabka::records_file;

    #[test]
    fn a_formatter_always_seeds_the_metadata_version() {
        let level = |name: &str| {
            MetadataRecord::FeatureLevel(FeatureLevel {
                name: name.into(),
                level: 1,
            })
        };
        let read = |records: &[MetadataRecord], more: &[u8]| {
            decode_krabka_records(&[&records_file(records).unwrap(), more].concat())
        };
        let version = [level("metadata.version")];
        // krabka has the variant 15, but a formatter does not seed it.
        let other = [4, 0, 0, 0, 15, 0, 0, 0];
        assert_eq!(read(&version, &other), Ok(version.to_vec()));
        assert_eq!(
            read(&[], &other.repeat(1000)),
            Err(UnreadReason::NotFromFormatter)
        );
        let group = [level("group.version")];
        assert_eq!(read(&group, &[]), Err(UnreadReason::NotFromFormatter));
        assert_eq!(read(&[], &[]), Err(UnreadReason::Damaged));
        // The configuration of a topic ends after its variant.
        let cut = [4, 0, 0, 0, 4, 0, 0, 0];
        assert_eq!(read(&version, &cut), Err(UnreadReason::Damaged));
    }
}
