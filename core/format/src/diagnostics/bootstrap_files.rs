//! The files with which a metadata log begins. They have only the records that the formatter wrote,
//! not the later changes.

use alloc::vec::Vec;

use crate::features::Feature;
use crate::filesystem::{Directory, Entry, ErrorKind, Fault};
use crate::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, METADATA_PARTITION,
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

/// How much of a directory is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Depth {
    /// The names of the entries, `meta.properties`, and the zero checkpoint.
    Names,
    /// Also the first records that a node reads.
    Seed,
    /// Also their copies, for a comparison.
    Copies,
}

/// The reason why the content of a file is not known.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unread {
    NotLookedAt,
    Missing,
    TooLarge,
    Unreadable(Fault),
    Damaged,
    /// The content may be sound, but no formatter wrote it.
    Unusual,
}

impl From<Fault> for Unread {
    fn from(fault: Fault) -> Self {
        match fault.kind {
            ErrorKind::NotFound => Self::Missing,
            ErrorKind::FileTooLarge => Self::TooLarge,
            _ => Self::Unreadable(fault),
        }
    }
}

impl From<SnapshotError> for Unread {
    fn from(error: SnapshotError) -> Self {
        if error.may_be_sound() {
            Self::Unusual
        } else {
            Self::Damaged
        }
    }
}

/// The entries in the directory of the metadata log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MetadataLog {
    Empty,
    /// It has only the zero checkpoint: no node has run yet.
    Untouched,
    /// A node has written to the directory.
    Written,
}

/// A file of first records. Records that a formatter never seeds are left out.
#[derive(Debug, Default)]
pub struct FirstRecords {
    pub records: Vec<MetadataRecord>,
    pub kraft_version: Option<i16>,
    /// The voters in ascending order of their node ids, if they have a record.
    pub voters: Option<Vec<Voter>>,
    /// The file itself, if it is to be compared, and small enough for that.
    pub bytes: Option<Vec<u8>>,
}

/// The bootstrap files of a log directory.
#[derive(Debug)]
pub struct Bootstrap {
    pub log: Result<MetadataLog, Unread>,
    pub zero_checkpoint: Result<FirstRecords, Unread>,
    /// `bootstrap.records.bin`.
    pub krabkas: Result<FirstRecords, Unread>,
    /// `bootstrap.checkpoint`.
    pub kafkas: Result<FirstRecords, Unread>,
    pub manifest: Result<ManifestFile, Unread>,
    /// True if the directory lists the manifest, which was not looked at.
    pub(crate) lists_manifest: bool,
    /// True if the directory of the metadata log was listed whole, and has no snapshot.
    has_no_snapshot: bool,
    /// True if a node has started on the metadata log, but has never received a record.
    pub(crate) has_empty_log: bool,
}

impl Bootstrap {
    pub(super) const NOT_LOOKED_AT: Self = Self {
        log: Err(Unread::NotLookedAt),
        zero_checkpoint: Err(Unread::NotLookedAt),
        krabkas: Err(Unread::NotLookedAt),
        kafkas: Err(Unread::NotLookedAt),
        manifest: Err(Unread::NotLookedAt),
        lists_manifest: false,
        has_no_snapshot: false,
        has_empty_log: false,
    };

    pub(super) fn read(directory: &dyn Directory, depth: Depth) -> Self {
        let read = |directory: &dyn Directory, name| {
            let bytes = directory.read(name, MAX_BYTES)?;
            let mut file = FirstRecords::default();
            match name {
                BOOTSTRAP_RECORDS => file.records = seeded_records(&bytes)?,
                _ if depth == Depth::Names => file.add(Snapshot::decode_control(&bytes)?),
                _ => file.add(Snapshot::decode_seeded(&bytes)?),
            }
            file.bytes =
                (depth == Depth::Copies && bytes.len() <= MAX_COMPARED_BYTES).then_some(bytes);
            Ok(file)
        };
        let mut found = Self::NOT_LOOKED_AT;
        let partition = directory.open_directory(METADATA_PARTITION);
        let entries = partition.and_then(|partition| {
            found.zero_checkpoint = read(partition.as_ref(), ZERO_CHECKPOINT);
            let entries = partition.list(MAX_ENTRIES)?;
            found.has_empty_log = is_empty_log(partition.as_ref(), &entries);
            Ok(entries)
        });
        found.has_no_snapshot = entries.as_ref().is_ok_and(|entries| {
            let is_snapshot = |entry: &Entry| entry.name.ends_with(".checkpoint");
            entries.len() < MAX_ENTRIES && !entries.iter().any(is_snapshot)
        });
        found.log = entries.map(metadata_log).map_err(Unread::from);
        if depth >= Depth::Seed {
            found.krabkas = read(directory, BOOTSTRAP_RECORDS);
            found.kafkas = read(directory, BOOTSTRAP_CHECKPOINT);
        }
        if depth >= Depth::Copies {
            let bytes = directory.read(BOOTSTRAP_MANIFEST, MAX_COMPARED_BYTES);
            found.manifest = bytes
                .map_err(Unread::from)
                .and_then(|bytes| ManifestFile::parse(&bytes).map_err(|_| Unread::Damaged));
        }
        found
    }

    /// Frees the memory of the records, and keeps what [`Depth::Names`] has.
    pub fn forget_records(&mut self) {
        let read = core::mem::replace(self, Self::NOT_LOOKED_AT);
        self.log = read.log;
        self.has_no_snapshot = read.has_no_snapshot;
        self.has_empty_log = read.has_empty_log;
        self.zero_checkpoint = read.zero_checkpoint.map(|file| FirstRecords {
            records: Vec::new(),
            bytes: None,
            ..file
        });
    }

    /// Returns the first records: those of the layout's own file, or else those of the zero
    /// checkpoint, as Kafka 4.4 writes it.
    pub fn records(&self) -> Result<&[MetadataRecord], &Unread> {
        for file in [&self.krabkas, &self.kafkas, &self.zero_checkpoint] {
            match file {
                Ok(file) if !file.records.is_empty() => return Ok(&file.records),
                Ok(_) | Err(Unread::Missing | Unread::NotLookedAt) => {}
                Err(why) => return Err(why),
            }
        }
        Err(&Unread::Missing)
    }

    /// Returns whether the format is known to have recorded no voters, even if a node has run since.
    /// Kafka deletes the zero checkpoint only once it has a later snapshot.
    pub fn lacks_voters(&self) -> bool {
        match (&self.log, &self.zero_checkpoint) {
            (_, Ok(file)) => file.voters.as_ref().is_none_or(Vec::is_empty),
            (Ok(MetadataLog::Written), Err(_)) => self.has_no_snapshot,
            (log, Err(_)) => *log == Err(Unread::Missing),
        }
    }

    /// Returns the first voters, if no node has written to the metadata log yet.
    pub(crate) fn first_voters(&self) -> Option<&[Voter]> {
        match (&self.log, &self.zero_checkpoint) {
            (Err(Unread::Missing), _) => Some(&[]),
            (Ok(MetadataLog::Untouched), Ok(file)) => Some(file.voters.as_deref().unwrap_or(&[])),
            _ => None,
        }
    }

    /// Returns the first voters, also if a node has started but never had a leader.
    pub fn voters_before_first_record(&self) -> Option<&[Voter]> {
        match &self.zero_checkpoint {
            Ok(file) if self.has_empty_log => Some(file.voters.as_deref().unwrap_or(&[])),
            _ => self.first_voters(),
        }
    }
}

/// Returns whether a metadata log has only an empty first segment, and no later snapshot.
fn is_empty_log(partition: &dyn Directory, entries: &[Entry]) -> bool {
    const FIRST_SEGMENT: &str = "00000000000000000000.log";
    let mut with_records = entries
        .iter()
        .map(|entry| entry.name.as_str())
        .filter(|name| is_snapshot_or_segment(name) && *name != ZERO_CHECKPOINT);
    entries.len() < MAX_ENTRIES
        && with_records.next() == Some(FIRST_SEGMENT)
        && with_records.next().is_none()
        && partition
            .open_file(FIRST_SEGMENT)
            .is_ok_and(|file| file.size() == 0)
}

fn metadata_log(mut entries: Vec<Entry>) -> MetadataLog {
    entries.retain(|entry| !is_unfinished_zero_checkpoint(&entry.name));
    match entries.as_slice() {
        [] => MetadataLog::Empty,
        [only] if only.name == ZERO_CHECKPOINT => MetadataLog::Untouched,
        _ => MetadataLog::Written,
    }
}

/// Decodes `bootstrap.records.bin`, but leaves out the records that a formatter never seeds. A
/// formatter always writes the level of `metadata.version`.
fn seeded_records(bytes: &[u8]) -> Result<Vec<MetadataRecord>, Unread> {
    let mut seeded = Vec::new();
    let payloads = read_payloads(bytes, |payload| {
        seeded.extend(record::decode_if_seeded(payload)?);
        Ok(())
    });
    let payloads = payloads.map_err(|_| Unread::Damaged)?;
    let is_version = |record: &MetadataRecord| match record {
        MetadataRecord::FeatureLevel(level) => level.name == Feature::MetadataVersion.name(),
        _ => false,
    };
    if seeded.iter().any(is_version) {
        Ok(seeded)
    } else if payloads.is_empty() {
        Err(Unread::Damaged)
    } else {
        Err(Unread::Unusual)
    }
}

impl FirstRecords {
    fn add(&mut self, snapshot: Snapshot) {
        for batch in &snapshot.batches {
            if let SnapshotRecords::Control(all) = &batch.records {
                all.iter().cloned().for_each(|one| self.control(one));
            }
        }
        self.records = snapshot.into_metadata_records().collect();
    }

    fn control(&mut self, record: ControlRecord) {
        match record {
            ControlRecord::KRaftVersion { level } => self.kraft_version = Some(level),
            ControlRecord::KRaftVoters { voters } => {
                let mut voters: Vec<Voter> = voters.into_iter().filter_map(voter).collect();
                voters.sort_by_key(|voter| voter.node_id);
                self.voters = Some(voters);
            }
            _ => {}
        }
    }
}

/// Converts the record of a voter. A formatter records one endpoint for each voter.
fn voter(record: VoterRecord) -> Option<Voter> {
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
            seeded_records(&[&records_file(records).unwrap(), more].concat())
        };
        let version = [level("metadata.version")];
        // krabka has the variant 15, but a formatter does not seed it.
        let other = [4, 0, 0, 0, 15, 0, 0, 0];
        assert_eq!(read(&version, &other), Ok(version.to_vec()));
        assert_eq!(read(&[], &other.repeat(1000)), Err(Unread::Unusual));
        let group = [level("group.version")];
        assert_eq!(read(&group, &[]), Err(Unread::Unusual));
        assert_eq!(read(&[], &[]), Err(Unread::Damaged));
        // The configuration of a topic ends after its variant.
        let cut = [4, 0, 0, 0, 4, 0, 0, 0];
        assert_eq!(read(&version, &cut), Err(Unread::Damaged));
    }
}
