//! The records that `krabka-restore` passes to the formatter.

use krabka_format_formatter::internal::records::krabka::record;
use krabka_metadata::metadata_version::{
    DIRECTORY_ASSIGNMENT_MIN_LEVEL, METADATA_VERSION_MAX, SCRAM_MIN_LEVEL,
};
use krabka_metadata::{
    ClientQuotaRecord, FeatureLevelRecord, FeaturesEpochRecord, LeaderEpoch, MetadataRecord,
    NodeId, PartitionRecord, QuotaEntity, TopicConfigRecord, TopicRecord,
    bootstrap_feature_records, feature_registry,
};
use uuid::Uuid;

use crate::flags::{credentials, entries};
use crate::node::{LEVELS, Node, payload};

/// Converts krabka's records to those of krabka-format, through their common encoding.
fn converted(records: &[MetadataRecord]) -> Vec<krabka_format::MetadataRecord> {
    records
        .iter()
        .map(|one| record::decode(&payload(one)).unwrap())
        .collect()
}

fn topic(partitions: i32) -> MetadataRecord {
    MetadataRecord::V1Topic(TopicRecord {
        name: "orders".into(),
        topic_id: Uuid::from_u128(0x0102_0304),
        partitions,
        replication_factor: 3,
    })
}

fn partition(partition: i32, leader: u64, directories: Vec<Uuid>) -> MetadataRecord {
    MetadataRecord::V1Partition(PartitionRecord {
        topic: "orders".into(),
        partition,
        leader: NodeId(leader),
        replicas: vec![NodeId(1), NodeId(2), NodeId(3)],
        isr: vec![NodeId(1), NodeId(2)],
        leader_epoch: LeaderEpoch(4),
        adding_replicas: vec![NodeId(3)],
        removing_replicas: vec![NodeId(2)],
        directories,
        partition_epoch: 5,
    })
}

fn config() -> MetadataRecord {
    let settings = [("cleanup.policy", "compact"), ("retention.ms", "-1")];
    MetadataRecord::V1TopicConfig(TopicConfigRecord {
        topic: "orders".into(),
        overrides: settings
            .map(|(name, value)| (name.into(), value.into()))
            .into(),
    })
}

fn quota(key: &str, config_value: Option<f64>) -> MetadataRecord {
    let entity = [("user", Some("alice")), ("client-id", None)].map(|(kind, name)| QuotaEntity {
        entity_type: kind.into(),
        entity_name: name.map(String::from),
    });
    MetadataRecord::V1ClientQuota(ClientQuotaRecord {
        entity: entity.into(),
        config_key: key.into(),
        config_value,
    })
}

/// Returns the levels of a cluster, with 0 for each feature that it does not have.
fn levels(metadata_version: i16) -> Vec<MetadataRecord> {
    let levels = feature_registry().iter().filter_map(|feature| {
        let level = match feature.name() {
            "kraft.version" => return None,
            "metadata.version" => metadata_version,
            "transaction.version" => 1,
            _ => 0,
        };
        let name = feature.name().into();
        Some(FeatureLevelRecord { name, level })
    });
    levels.map(MetadataRecord::V1FeatureLevel).collect()
}

#[test]
fn krabka_reads_a_restore_at_every_level() {
    let (credentials, entries) = (credentials(), entries());
    for level in LEVELS {
        let directories = (101..=103).filter(|_| level >= DIRECTORY_ASSIGNMENT_MIN_LEVEL);
        let mut records = levels(level);
        records.extend([
            MetadataRecord::V1FeaturesEpoch(FeaturesEpochRecord { epoch: 1 << 40 }),
            topic(2),
            partition(0, 1, Vec::new()),
            partition(1, 2, directories.map(Uuid::from_u128).collect()),
            config(),
        ]);
        let credentials = credentials.iter().filter(|_| level >= SCRAM_MIN_LEVEL);
        records.extend(credentials.chain(&entries).map(|(_, one)| one.clone()));
        records.push(quota("request_percentage", Some(12.5)));
        records.push(quota("producer_byte_rate", None));
        let node = Node::format(&["-N"], converted(&records));
        records.retain(|one| !matches!(one, MetadataRecord::V1FeatureLevel(off) if off.level == 0));
        node.assert_holds(&records);
    }
}

#[test]
fn krabka_reads_a_partition_without_a_leader() {
    let mut records = bootstrap_feature_records(METADATA_VERSION_MAX);
    records.extend([topic(1), partition(0, 0, Vec::new())]);
    let given = converted(&records);
    let Some(krabka_format::MetadataRecord::Partition(last)) = given.last() else {
        panic!("{given:?}");
    };
    assert_eq!(last.leader, None);
    Node::format(&["-N"], given).assert_holds(&records);
}
