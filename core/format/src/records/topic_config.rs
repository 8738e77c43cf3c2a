//! The configuration of a topic. krabka has one record for all settings of a topic. Kafka has one
//! record for each setting.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::metadata_record::MetadataRecord;

/// Keeps only the last configuration of each topic, since it replaces the earlier ones. Removes
/// that one too if it has no setting. The rest means the same in both encodings.
#[doc(hidden)]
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

/// Joins the settings that were read from Kafka's records. Each topic gets one record, in the place
/// of its first setting.
pub(super) fn join_settings(records: impl Iterator<Item = MetadataRecord>) -> Vec<MetadataRecord> {
    let mut joined = Vec::new();
    let mut places = BTreeMap::new();
    for record in records {
        let MetadataRecord::TopicConfig(config) = record else {
            joined.push(record);
            continue;
        };
        let place = *places.entry(config.topic.clone()).or_insert(joined.len());
        match joined.get_mut(place) {
            Some(MetadataRecord::TopicConfig(first)) => first.overrides.extend(config.overrides),
            _ => joined.push(MetadataRecord::TopicConfig(config)),
        }
    }
    joined
}
