//! Checks that krabka's three copies of the bootstrap records agree: `bootstrap.json` (the
//! manifest), `bootstrap.records.bin` and the zero checkpoint.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{
    Diagnostic, DirectoryFacts, UnreadReason, declare_rules, is_same_cluster,
};
use krabka_format_formatter::internal::layout::{
    BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, Layout, ZERO_CHECKPOINT,
};
use krabka_format_formatter::internal::records::keep_last_configs;
use krabka_format_formatter::internal::records::krabka::{ManifestFile, read_payloads, record};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::records::{LeaderRecoveryState, MetadataRecord};

declare_rules! {
    fn not_compared() {
        code: NotCompared,
        doctor: Note,
        message: "the bootstrap records are too long to be compared",
        meaning: "The bootstrap records are too large to be compared with each other.",
        advice: "No action is needed: `dump --verify` verifies each file by itself.",
    }

    fn manifest_of_other_cluster(stored: Shown<'_>, manifest: &str, named: Shown<'_>) {
        code: FilesDisagree,
        doctor: Degraded,
        message: "meta.properties has cluster id {stored}, but {manifest} has {named}",
        meaning: "The files in a directory are inconsistent, or a file or some records are \
                  missing.",
        advice: "The message names the first difference. If the node cannot vote, set \
                 `directory.id` in `meta.properties` to the directory id that the message has for \
                 the voter.",
    }

    fn record_differs(manifest: &str, records: &str, index: usize, record: &str) {
        code: FilesDisagree,
        doctor: Degraded,
        message: "{manifest} and {records} differ in record {index}: {records} has {record}",
    }

    fn more_records(manifest: &str, more: usize, records: &str) {
        code: FilesDisagree,
        doctor: Degraded,
        message: "{manifest} has {more} more records than {records}",
    }

    fn record_only_in(file: &str, record: &str, other: &str) {
        code: FilesDisagree,
        doctor: Degraded,
        message: "{file} has {record}, but {other} does not",
    }
}

/// Reports the first difference between the copies, or notes that they are too large to compare.
pub(crate) fn check(directory: &DirectoryFacts) -> Option<Diagnostic> {
    let files = &directory.bootstrap;
    let is_large = [&files.krabka_records, &files.zero_checkpoint].map(|file| match file {
        Ok(file) => file.bytes.is_none() && files.krabka_records.is_ok(),
        Err(why) => *why == UnreadReason::TooLarge && directory.layout == Some(Layout::Krabka),
    });
    if is_large.contains(&true) || matches!(files.manifest, Err(UnreadReason::TooLarge)) {
        return Some(not_compared().in_directory(&directory.path));
    }
    Some(first_difference(directory)?.in_directory(&directory.path))
}

fn first_difference(directory: &DirectoryFacts) -> Option<Diagnostic> {
    let files = &directory.bootstrap;
    let manifest = files.manifest.as_ref().ok();
    let stored = directory.properties()?.cluster_id_text();
    if let Some(ManifestFile { cluster_id, .. }) = manifest
        && !is_same_cluster(Layout::Krabka, stored, cluster_id)
    {
        let stored = Shown(stored);
        let named = Shown(cluster_id);
        return Some(manifest_of_other_cluster(stored, BOOTSTRAP_MANIFEST, named));
    }
    let records_file = files.krabka_records.as_ref().ok()?;
    let payloads = read_payloads(records_file.bytes.as_ref()?, Ok).ok()?;
    let in_manifest = manifest.and_then(|manifest| compare_manifest(manifest, &payloads));
    in_manifest.or_else(|| {
        let checkpoint = files.zero_checkpoint.as_ref().ok()?;
        compare_checkpoint(&checkpoint.records, records_file.records.clone())
    })
}

/// Compares the records of `bootstrap.json` and `bootstrap.records.bin`, in their order.
/// `records` are the payloads in `bootstrap.records.bin`.
fn compare_manifest(manifest: &ManifestFile, records: &[&[u8]]) -> Option<Diagnostic> {
    let mut payloads = manifest.payloads();
    for (index, expected) in records.iter().enumerate() {
        let payload = payloads.next().flatten().unwrap_or_default();
        if payload != *expected {
            let name = record::decode(expected).map(|record| record.description());
            let name = name.unwrap_or_else(|_| "a record that formatting does not write".into());
            return Some(record_differs(
                BOOTSTRAP_MANIFEST,
                BOOTSTRAP_RECORDS,
                index,
                &name,
            ));
        }
    }
    match payloads.count() {
        0 => None,
        more => Some(more_records(BOOTSTRAP_MANIFEST, more, BOOTSTRAP_RECORDS)),
    }
}

/// Compares the records of the zero checkpoint and `bootstrap.records.bin`, in any order.
/// Records that a formatter does not seed are not compared.
fn compare_checkpoint(
    checkpoint: &[MetadataRecord],
    mut records: Vec<MetadataRecord>,
) -> Option<Diagnostic> {
    let mut only_in_checkpoint = BTreeMap::new();
    for record in checkpoint.iter().cloned() {
        let normalized = NormalizedRecord::new(record, &BTreeMap::new());
        only_in_checkpoint.insert(normalized.key, normalized.name);
    }
    keep_last_configs(&mut records);
    let topics = topic_ids(&records);
    let mut seen = BTreeSet::new();
    for record in records {
        let normalized = NormalizedRecord::new(record, &topics);
        if only_in_checkpoint.remove(&normalized.key).is_none() && !seen.contains(&normalized.key) {
            return Some(record_only_in(
                BOOTSTRAP_RECORDS,
                &normalized.name,
                ZERO_CHECKPOINT,
            ));
        }
        seen.insert(normalized.key);
    }
    let name = only_in_checkpoint.into_values().next()?;
    Some(record_only_in(ZERO_CHECKPOINT, &name, BOOTSTRAP_RECORDS))
}

/// Returns the id of each topic by its name. In krabka's encoding, the record of a partition has
/// the name of the topic. In Kafka's encoding, it has the id of the topic.
fn topic_ids(records: &[MetadataRecord]) -> BTreeMap<String, Uuid> {
    let topics = records.iter().filter_map(|record| match record {
        MetadataRecord::Topic(topic) => Some((topic.name.clone(), topic.topic_id)),
        _ => None,
    });
    topics.collect()
}

/// A record reduced to the fields that both Kafka's and krabka's encodings have.
struct NormalizedRecord {
    /// The bytes of the record, in krabka's encoding.
    key: Vec<u8>,
    name: String,
}

impl NormalizedRecord {
    fn new(mut record: MetadataRecord, topics: &BTreeMap<String, Uuid>) -> Self {
        let name = record.description();
        match &mut record {
            MetadataRecord::Topic(topic) => {
                topic.partitions = 0;
                topic.replication_factor = 0;
            }
            MetadataRecord::Partition(partition) => {
                let id = topics.get(&partition.topic).copied();
                let id = id.unwrap_or(partition.topic_id);
                partition.topic = id.to_string();
                partition.leader_recovery_state = LeaderRecoveryState::Recovered;
                // Kafka writes the directories only from metadata.version 3.7-IV2 on.
                partition.directories.clear();
            }
            _ => {} // krabka's encoding has no id of an access control entry
        }
        Self {
            key: record::encode(&record).unwrap_or_default(),
            name,
        }
    }
}
