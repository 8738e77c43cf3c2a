//! Predicts which batches a single Kafka 4.3.1 node would serve if it started on a disk.
//!
//! The model covers directory names, ids, checkpoints and batches. It ignores file owners, free
//! space, and the contents of indexes and `quorum-state`. `tests/kafka` compares it with real
//! nodes.

use std::collections::{BTreeMap, BTreeSet};

use super::batches::{self, Batch, Tail};
use super::files::DirectoryTree;
use super::{Ledger, METADATA};

/// The model's prediction for the original batches at the next start.
#[derive(Debug, Default)]
pub struct StartupPrediction {
    /// The batches that a consumer gets if it reads each partition from its start.
    pub served: BTreeSet<Batch>,
    /// The path of a file or directory that prevents the start.
    pub fatal_entry: Option<String>,
    /// The batches in a segment of their own partition, whether or not a consumer gets that far.
    pub(super) placed: BTreeSet<Batch>,
    /// The batches in a segment of another partition.
    pub(super) foreign: BTreeSet<Batch>,
    /// For each log, the path that keeps its `placed` batches from being served.
    pub(super) obstacles: BTreeMap<String, String>,
}

impl StartupPrediction {
    pub(super) fn predict(ledger: &Ledger, directories: &[DirectoryTree]) -> Self {
        let mut prediction = Self {
            fatal_entry: find_fatal_entry(directories),
            ..Self::default()
        };
        let metadata = directories[0].subdirs.get(METADATA);
        let metadata_end_offset =
            metadata.map_or(0, |partition| prediction.replay_metadata(ledger, partition));
        let mut loaded = BTreeSet::new();
        for directory in directories {
            for (name, partition) in &directory.subdirs {
                let Some(log) = ledger.logs.get(name) else {
                    continue;
                };
                prediction.locate_batches(ledger, name, partition);
                let obstacle = if name == METADATA || log.created_at_offset >= metadata_end_offset {
                    Some(directories[0].join(METADATA))
                } else if partition.topic_id() != log.topic_id {
                    // A copy with another topic id does not block a partition that is already
                    // loaded.
                    (!loaded.contains(name)).then(|| partition.join("partition.metadata"))
                } else {
                    if !loaded.insert(name) {
                        prediction.fatal_entry = Some(partition.path.clone());
                    }
                    malformed_checkpoint(directory).or_else(|| prediction.consume(directory, name))
                };
                prediction
                    .obstacles
                    .extend(obstacle.map(|path| (name.clone(), path)));
            }
        }
        let starts = prediction.fatal_entry.is_none();
        prediction
            .served
            .retain(|batch| starts && prediction.placed.contains(batch));
        prediction
    }

    /// Sorts the batches in the directory of the log `name` into `placed` and `foreign`.
    fn locate_batches(&mut self, ledger: &Ledger, name: &str, partition: &DirectoryTree) {
        for (base, bytes) in partition.segments() {
            for batch in batches::find_intact(bytes) {
                match ledger.log_by_batch.get(&batch) {
                    Some(owner) if owner != name => self.foreign.insert(batch),
                    Some(_) if batch.first >= base => self.placed.insert(batch),
                    _ => false,
                };
            }
        }
    }

    /// Loads the latest snapshot and the log after it. Returns the end offset.
    fn replay_metadata(&mut self, ledger: &Ledger, partition: &DirectoryTree) -> u64 {
        let snapshot = partition.files.iter().rev().find_map(|(name, file)| {
            let (end, _epoch) = name.strip_suffix(".checkpoint")?.split_once('-')?;
            Some((
                end.parse::<u64>().ok()?,
                batches::read_until_damage(&file.bytes).1,
            ))
        });
        let (mut end, tail) = snapshot.unwrap_or((0, Tail::Empty));
        if tail != Tail::Empty {
            self.fatal_entry = Some(partition.path.clone());
            return 0;
        }
        // A snapshot stands for the batches before it.
        for batch in ledger.logs[METADATA]
            .batches
            .iter()
            .filter(|batch| batch.last < end)
        {
            self.placed.insert(*batch);
            self.served.insert(*batch);
        }
        for (base, bytes) in partition.segments() {
            let (batches, tail) = batches::read_until_damage(bytes);
            if base > end && (end == 0 || batches.is_empty()) {
                self.fatal_entry = Some(partition.path.clone());
            }
            for (batch, _) in batches {
                self.served.insert(batch);
                end = end.max(batch.last + 1);
            }
            // Each start recovers the whole metadata log, and cuts it at the first damage.
            if tail != Tail::Empty {
                break;
            }
        }
        end
    }

    /// Reads a partition as a consumer does. Returns the first damaged segment.
    fn consume(&mut self, directory: &DirectoryTree, name: &str) -> Option<String> {
        let partition = &directory.subdirs[name];
        let is_clean = directory.files.contains_key(".kafka_cleanshutdown");
        let recovery_point = directory.offset("recovery-point", name);
        let mut position = directory.offset("log-start", name);
        let mut damaged = None;
        let segments = partition.segments();
        for (index, (base, bytes)) in segments.iter().enumerate() {
            let next = segments.get(index + 1).map_or(u64::MAX, |next| next.0);
            // A fetch begins in the last segment that starts at or before it, even an empty one.
            if next <= position {
                continue;
            }
            let (batches, tail) = batches::read_until_damage(bytes);
            for (batch, _) in batches {
                if batch.last >= position {
                    self.served.insert(batch);
                    position = batch.last + 1;
                }
            }
            if tail != Tail::Empty {
                damaged.get_or_insert(partition.join(&format!("{base:020}.log")));
                // Recovery drops all later segments. Rebuilding an index cuts only this one.
                let has_index = partition.files.contains_key(&format!("{base:020}.index"));
                if has_index && (tail == Tail::Damaged || !is_clean && next > recovery_point) {
                    break;
                }
            }
        }
        damaged
    }
}

/// Returns the checkpoint that takes a log directory offline.
fn malformed_checkpoint(directory: &DirectoryTree) -> Option<String> {
    let mut kinds = ["recovery-point", "log-start", "replication", "cleaner"].into_iter();
    let kind = kinds.find(|kind| directory.checkpoint(kind).is_none())?;
    Some(directory.join(&format!("{kind}-offset-checkpoint")))
}

/// Returns the path of an entry whose name, id or content prevents the start.
fn find_fatal_entry(directories: &[DirectoryTree]) -> Option<String> {
    let mut ids = BTreeSet::new();
    for (index, directory) in directories.iter().enumerate() {
        let value = |key| directory.value("meta.properties", key);
        let has_duplicate_id = value("directory.id=").is_some_and(|id| !ids.insert(id));
        if value("cluster.id=").is_none() || has_duplicate_id {
            return Some(directory.join("meta.properties"));
        }
        for (name, partition) in &directory.subdirs {
            let is_fatal = match parse_topic(name) {
                None => true,
                Some(_) if name == METADATA && index > 0 => true,
                Some("__cluster_metadata") if name != METADATA => false,
                Some(_) => partition.files.keys().any(|name| lacks_an_offset(name)),
            };
            if is_fatal {
                return Some(partition.path.clone());
            }
        }
    }
    malformed_checkpoint(&directories[0])
}

/// Parses the topic from the name of a partition directory, as Kafka does.
fn parse_topic(name: &str) -> Option<&str> {
    let is_marked = ["-delete", "-future", "-stray"]
        .iter()
        .any(|mark| name.ends_with(mark));
    let name = if is_marked {
        name.rsplit_once('.')?.0
    } else {
        name
    };
    let (topic, number) = name.rsplit_once('-')?;
    (!topic.is_empty() && number.parse::<i32>().is_ok()).then_some(topic)
}

/// Returns whether a file has a segment's extension, but no base offset in its name.
fn lacks_an_offset(name: &str) -> bool {
    let kinds = [".log", ".index", ".timeindex", ".txnindex", ".snapshot"];
    kinds.iter().any(|kind| name.ends_with(kind))
        && name
            .split_once('.')
            .is_some_and(|(offset, _)| offset.parse::<u64>().is_err())
}
