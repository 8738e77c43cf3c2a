//! Reconciles two forms of a topic's configuration: krabka has one record with all settings, and
//! Kafka has one record per setting.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::metadata_record::MetadataRecord;

/// Keeps only the last configuration of each topic, and drops that too if it is empty.
///
/// In krabka, a later record replaces an earlier one, while Kafka's records accumulate. What
/// remains means the same in both encodings.
pub fn keep_last_configs(records: &mut Vec<MetadataRecord>) {
    let mut seen = BTreeSet::new();
    records.reverse();
    records.retain(|record| match record {
        MetadataRecord::TopicConfig(config) => {
            seen.insert(config.topic.clone()) && !config.overrides.is_empty()
        }
        _ => true,
    });
    records.reverse();
}

/// Merges Kafka's per-setting records into one record per topic, at the position of its first
/// setting.
pub(super) fn join_settings(records: impl Iterator<Item = MetadataRecord>) -> Vec<MetadataRecord> {
    let mut joined = Vec::new();
    let mut index_by_topic = BTreeMap::new();
    for record in records {
        let MetadataRecord::TopicConfig(config) = record else {
            joined.push(record);
            continue;
        };
        let index = *index_by_topic
            .entry(config.topic.clone())
            .or_insert(joined.len());
        match joined.get_mut(index) {
            Some(MetadataRecord::TopicConfig(first)) => first.overrides.extend(config.overrides),
            _ => joined.push(MetadataRecord::TopicConfig(config)),
        }
    }
    joined
}
