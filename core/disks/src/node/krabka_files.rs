//! Recognises the directories on which krabka has run, and parses the text files that it reads
//! differently from Kafka.

use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::internal::layout::{
    LEADER_EPOCHS, LOG_START_OFFSETS, OBSERVER, PARTITION_METADATA, QUORUM_STATE, RECOVERY_POINTS,
};
use krabka_format_formatter::internal::partition_name::PartitionName;

use super::folder::Folder;
use super::small_files::{EpochStart, QuorumState};

/// The folder of audit records that are not in their topic yet. Kafka does not start beside it.
const AUDIT_SPOOL: &str = "audit-spool";
const AUDIT_TOPIC: &str = "__krabka_audit";
/// The file in the metadata log with the offset up to which the log is known to be committed.
pub(crate) const HIGH_WATERMARK: &str = "high-watermark";

/// Returns whether krabka was the last broker to run on the log directories. `log` is the directory of
/// their metadata log.
pub(super) fn has_krabka_run(directories: &[&Folder<'_>], log: Option<&Folder<'_>>) -> bool {
    let any_has = |name| directories.iter().any(|folder| folder.has(name));
    let log_has = |name| log.is_some_and(|folder| folder.has(name));
    let has_audit_topic = directories.iter().any(|folder| {
        let mut names = folder.names(EntryKind::Directory);
        names.any(|name| PartitionName::parse(name).is_some_and(|it| it.topic == AUDIT_TOPIC))
    });
    // Kafka can take over the other files, so they count only as long as it has left none of its own.
    let has_kafka_run = any_has(RECOVERY_POINTS) || log_has(PARTITION_METADATA);
    any_has(AUDIT_SPOOL)
        || !has_kafka_run && (has_audit_topic || log_has(HIGH_WATERMARK) || log_has(OBSERVER))
}

/// Returns whether the last `zeros` bytes of a segment may be padding. With `preallocate=true`, krabka
/// writes whole blocks, and removes the rest of the last one at a clean shutdown.
pub(crate) const fn is_padding(segment_size: u64, zeros: u64) -> bool {
    const BLOCK_BYTES: u64 = 4096;
    segment_size.is_multiple_of(BLOCK_BYTES) && zeros < BLOCK_BYTES
}

/// What krabka makes of a text file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Parsed<T> {
    /// The file is absent, or krabka goes on without it.
    #[default]
    Ignored,
    Valid(T),
    /// The broker exits.
    Refused,
}

impl<T: Copy> Parsed<T> {
    fn read(folder: &Folder<'_>, name: &str, parse: fn(&str) -> Self) -> Self {
        let parsed = folder.parse(name, |bytes| Ok(str::from_utf8(bytes).map(parse)));
        match parsed {
            None => Self::Ignored,
            Some(Ok(Ok(parsed))) => parsed,
            Some(Ok(Err(_)) | Err(_)) if name == HIGH_WATERMARK => Self::Ignored,
            Some(Ok(Err(_)) | Err(_)) => Self::Refused,
        }
    }

    pub(crate) const fn value(self) -> Option<T> {
        match self {
            Self::Valid(value) => Some(value),
            Self::Ignored | Self::Refused => None,
        }
    }
}

/// The text files of a partition, or of the metadata log.
#[derive(Debug, Default)]
pub(crate) struct KrabkaFiles {
    /// The last entry of `leader-epoch-checkpoint`.
    pub(crate) last_epoch: Parsed<EpochStart>,
    /// Unlike Kafka, krabka keeps a `log-start-offset-checkpoint` in each partition.
    pub(crate) log_start: Parsed<i64>,
    pub(crate) high_watermark: Parsed<i64>,
    pub(crate) rejects_quorum_state: bool,
    /// True if the node keeps the snapshots of a node that is only a broker.
    pub(crate) has_observer: bool,
}

impl KrabkaFiles {
    pub(super) fn observe(folder: &Folder<'_>) -> Self {
        let quorum_state = folder.parse(QUORUM_STATE, |bytes| {
            Ok(QuorumState::is_valid_for_krabka(bytes))
        });
        Self {
            last_epoch: Parsed::read(folder, LEADER_EPOCHS, parse_last_epoch),
            log_start: Parsed::read(folder, LOG_START_OFFSETS, parse_log_start),
            high_watermark: Parsed::read(folder, HIGH_WATERMARK, parse_high_watermark),
            rejects_quorum_state: quorum_state.is_some_and(|is_valid| is_valid != Ok(true)),
            has_observer: folder.has(OBSERVER),
        }
    }
}

/// krabka reads at most the stated number of entries, and takes an invalid number for 0.
fn parse_last_epoch(text: &str) -> Parsed<EpochStart> {
    let mut lines = text.lines();
    if lines.next().is_some_and(|version| version.parse() != Ok(0)) {
        return Parsed::Refused;
    }
    let count = lines.next().and_then(|line| line.trim().parse().ok());
    let mut last: Option<EpochStart> = None;
    for line in lines.take(count.unwrap_or(0)) {
        let mut columns = line.split_whitespace();
        let epoch = columns.next().and_then(|text| text.parse().ok());
        let offset = columns.next().and_then(|text| text.parse().ok());
        match epoch.zip(offset) {
            Some((epoch, offset))
                if last.is_none_or(|it| it.epoch < epoch && it.offset < offset) =>
            {
                last = Some(EpochStart { epoch, offset });
            }
            _ => return Parsed::Refused,
        }
    }
    last.map_or(Parsed::Ignored, Parsed::Valid)
}

fn parse_log_start(text: &str) -> Parsed<i64> {
    let mut lines = text.lines().map(str::trim);
    match (lines.next(), lines.next().map(str::parse)) {
        (Some("0"), Some(Ok(offset @ 0..))) => Parsed::Valid(offset),
        _ => Parsed::Refused,
    }
}

/// The file is only a cache. So krabka refuses another version of it, but drops a damaged one.
fn parse_high_watermark(text: &str) -> Parsed<i64> {
    let Some((version, rest)) = text.split_once('\n') else {
        let lacks_version = text.trim().parse::<i64>();
        return lacks_version.map_or(Parsed::Ignored, |_| Parsed::Refused);
    };
    match (
        version.parse::<i64>(),
        rest.strip_suffix('\n').map(str::parse),
    ) {
        (Ok(0), Some(Ok(offset @ 0..))) => Parsed::Valid(offset),
        (Ok(0) | Err(_), _) => Parsed::Ignored,
        (Ok(_), _) => Parsed::Refused,
    }
}
