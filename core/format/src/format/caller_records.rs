//! Validates and completes the bootstrap records that a library caller supplies, as from a backup.
//!
//! Kafka's and krabka's encodings each omit some fields. These are derived from the other records,
//! so that records read in one encoding can be written in both.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::error::FormatError;
use crate::ids::Uuid;
use crate::records::kafka::metadata;
use crate::records::{MetadataRecord, Partition, keep_last_configs};

/// Drops superseded topic configurations, and checks that a controller can write the others and the
/// quotas to its log. That log has Kafka's encoding, even if the run writes only krabka's.
///
/// # Errors
/// [`FormatError::ConfigWithoutTopic`], [`FormatError::ZeroCheckpoint`].
pub(super) fn check_configs_and_quotas(
    records: &mut Vec<MetadataRecord>,
) -> Result<(), FormatError> {
    keep_last_configs(records);
    let mut topics = BTreeSet::new();
    for record in records.iter() {
        match record {
            MetadataRecord::Topic(topic) => {
                topics.insert(&topic.name);
            }
            MetadataRecord::TopicConfig(config) if !topics.contains(&config.topic) => {
                let topic = config.topic.clone();
                return Err(FormatError::ConfigWithoutTopic { topic });
            }
            MetadataRecord::TopicConfig(_) | MetadataRecord::ClientQuota(_) => {
                for part in metadata::split_for_kafka(record) {
                    metadata::encode(&part, 0)?;
                }
            }
            _ => {}
        }
    }
    Ok(())
}

#[derive(Default)]
struct TopicSize {
    partitions: i32,
    replication_factor: i16,
}

/// Derives the fields that one of the encodings omits. A partition gets the name or the id of its
/// topic. A topic gets its partition count and its replication factor.
///
/// # Errors
/// [`FormatError::PartitionWithoutTopic`].
pub(super) fn fill_missing_fields(records: &mut [MetadataRecord]) -> Result<(), FormatError> {
    let mut ids = BTreeMap::new();
    let mut names = BTreeMap::new();
    let mut sizes: BTreeMap<String, TopicSize> = BTreeMap::new();
    for record in records.iter_mut() {
        match record {
            MetadataRecord::Topic(topic) => {
                ids.insert(topic.name.clone(), topic.topic_id);
                names.insert(topic.topic_id, topic.name.clone());
            }
            MetadataRecord::Partition(partition) => {
                resolve_topic(partition, &ids, &names)
                    .ok_or_else(|| missing_topic_error(partition))?;
                let size = sizes.entry(partition.topic.clone()).or_default();
                size.partitions = size.partitions.saturating_add(1);
                size.replication_factor =
                    i16::try_from(partition.replicas.len()).unwrap_or(i16::MAX);
            }
            _ => {}
        }
    }
    for record in records {
        if let MetadataRecord::Topic(topic) = record
            && topic.partitions == 0
            && let Some(size) = sizes.get(&topic.name)
        {
            topic.partitions = size.partitions;
            topic.replication_factor = size.replication_factor;
        }
    }
    Ok(())
}

/// Adds the name or the id of its topic to a partition that has only one of them. Returns `None` if
/// the missing one is not known. Does not check a partition that has both.
fn resolve_topic(
    partition: &mut Partition,
    ids: &BTreeMap<String, Uuid>,
    names: &BTreeMap<Uuid, String>,
) -> Option<()> {
    if partition.topic.is_empty() {
        partition.topic.clone_from(names.get(&partition.topic_id)?);
    }
    if partition.topic_id == Uuid::ZERO {
        partition.topic_id = *ids.get(&partition.topic)?;
    }
    Some(())
}

fn missing_topic_error(partition: &Partition) -> FormatError {
    let topic = if partition.topic.is_empty() {
        partition.topic_id.to_string()
    } else {
        partition.topic.clone()
    };
    FormatError::PartitionWithoutTopic {
        partition: partition.partition,
        topic,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::records::FeatureLevel;
    use alloc::vec;

    use crate::Code;
    use crate::exit_code::ExitCode;
    use crate::format::seed::Seed;
    use crate::format::settings::RawSettings;
    use crate::ids::NodeId;
    use crate::records::kafka::{Snapshot, Timestamps, zero_checkpoint};
    use crate::records::krabka::{read_records_file, records_file};
    use crate::records::{ClientQuota, LeaderRecoveryState, Topic, TopicConfig};

    fn topic(name: &str, id: u8, partitions: i32) -> MetadataRecord {
        MetadataRecord::Topic(Topic {
            name: name.into(),
            topic_id: Uuid::from_bytes([id; 16]),
            partitions,
            replication_factor: 2,
        })
    }

    fn partition(topic: &str, id: u8, number: i32) -> MetadataRecord {
        MetadataRecord::Partition(Partition {
            topic: topic.into(),
            topic_id: Uuid::from_bytes([id; 16]),
            partition: number,
            leader: Some(1),
            leader_recovery_state: LeaderRecoveryState::Recovered,
            leader_epoch: 0,
            partition_epoch: 0,
            replicas: vec![1, 2],
            isr: vec![1, 2],
            adding_replicas: Vec::new(),
            removing_replicas: Vec::new(),
            directories: vec![Uuid::ZERO; 2],
            eligible_leader_replicas: None,
            last_known_elr: None,
        })
    }

    fn level(name: &str, level: i16) -> MetadataRecord {
        let name = name.into();
        MetadataRecord::FeatureLevel(FeatureLevel { name, level })
    }

    /// Returns the caller's records after a request with the default release has checked and
    /// completed them.
    fn seeded(records: Vec<MetadataRecord>) -> Result<Vec<MetadataRecord>, FormatError> {
        let seed = Seed {
            records,
            ..Seed::default()
        };
        let settings = RawSettings::new(["/d"], NodeId::new(1).unwrap());
        let request = settings.check().unwrap().with_seed(seed)?;
        Ok(request.seed().records.clone())
    }

    #[test]
    fn completes_records_of_both_encodings() {
        let whole = vec![
            topic("orders", 1, 2),
            partition("orders", 1, 0),
            partition("orders", 1, 1),
            topic("invoices", 2, 1),
            partition("invoices", 2, 0),
        ];
        let from_krabka = read_records_file(&records_file(&whole).unwrap()).unwrap();
        let from_kafka = zero_checkpoint(Timestamps::all(0), &[], &whole, 30).unwrap();
        let from_kafka = Snapshot::decode(&from_kafka)
            .unwrap()
            .into_metadata_records();
        for read in [from_krabka, from_kafka.collect()] {
            assert_ne!(read, whole);
            assert_eq!(seeded(read).as_ref(), Ok(&whole));
        }
    }

    #[test]
    fn leaves_out_levels_that_the_request_has() {
        let topic = topic("orders", 1, 1);
        let levels = [level("metadata.version", 30), level("group.version", 1)];
        let records = levels.into_iter().chain([topic.clone()]).collect();
        assert_eq!(seeded(records), Ok(vec![topic]));
    }

    #[test]
    fn refuses_records_that_do_not_fit() {
        for (record, message) in [
            (
                level("kraft.version", 1),
                "The given records set kraft.version to 1, but this run sets it to 0. Format with \
                 their release version, or omit their feature levels.",
            ),
            (
                level("later.version", 1),
                "The given records set later.version to 1, but this run sets it to 0. Format with \
                 their release version, or omit their feature levels.",
            ),
            (
                partition("orders", 0, 3),
                "The given records have partition 3 of topic orders, but no earlier record of \
                 this topic.",
            ),
            (
                partition("", 1, 3),
                "The given records have partition 3 of topic AQEBAQEBAQEBAQEBAQEBAQ, but no earlier \
                 record of this topic.",
            ),
            (
                MetadataRecord::TopicConfig(TopicConfig::new("orders", [("retention.ms", "1")])),
                "The given records have a configuration of topic orders, but no earlier record of \
                 this topic. Put the topic first, or omit its configuration.",
            ),
            (
                MetadataRecord::ClientQuota(ClientQuota::new(Vec::new(), "k".repeat(32768), None)),
                "'key' field is too long to be serialized",
            ),
        ] {
            let error = seeded(vec![record, topic("orders", 1, 4)]).unwrap_err();
            assert_eq!(error.to_string(), message);
            assert_eq!(error.code(), Code::RecordTooLong);
            assert_eq!(error.code().exit_code(), ExitCode::Write);
        }
    }
}
