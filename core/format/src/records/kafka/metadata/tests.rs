//! Tests with the bytes and the answers of Kafka 4.3.1's `MetadataRecordSerde`.

use alloc::string::ToString as _;
use alloc::vec;

use super::*;
use crate::ids::Uuid;
use crate::records::kafka::schema::decode_metadata;
use crate::records::testing::unhex;

const ID: Uuid = Uuid::from_bytes([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]);

fn feature(name: &str, level: i16) -> MetadataRecord {
    MetadataRecord::FeatureLevel(FeatureLevel {
        name: name.into(),
        level,
    })
}

fn partition() -> Partition {
    Partition {
        topic: String::new(),
        topic_id: ID,
        partition: 1,
        leader: Some(2),
        leader_recovery_state: LeaderRecoveryState::Recovered,
        leader_epoch: 7,
        partition_epoch: 9,
        replicas: vec![1, 2, 3],
        isr: vec![2, 1],
        adding_replicas: vec![4, 5],
        removing_replicas: vec![3],
        directories: vec![],
        eligible_leader_replicas: None,
        last_known_elr: None,
    }
}

fn decode(value: &[u8]) -> (MetadataRecord, i16) {
    let message = decode_metadata(Some(value)).unwrap();
    let version = message.version();
    (from_message(message).unwrap().unwrap(), version)
}

fn assert_round_trip(record: &MetadataRecord, version: i16, hex: &str) {
    assert_eq!(encode(record, version), Ok(unhex(hex)), "{record:?}");
    assert_eq!(decode(&unhex(hex)), (record.clone(), version), "{hex}");
}

#[test]
fn records_are_encoded_as_in_kafka() {
    let scram = ScramCredential {
        user: "alice".into(),
        mechanism: ScramMechanism::Sha512,
        salt: vec![1, 2, 3],
        stored_key: vec![4, 5],
        server_key: vec![6],
        iterations: 8192,
    };
    let acl = AccessControlEntry {
        id: ID,
        resource_type: ResourceType::Cluster,
        resource_name: "kafka-cluster".into(),
        pattern_type: PatternType::Prefixed,
        principal: "User:admin".into(),
        host: "*".into(),
        operation: AclOperation::TwoPhaseCommit,
        permission: AclPermission::Allow,
    };
    let topic = Topic {
        name: "orders".into(),
        topic_id: ID,
        partitions: 0,
        replication_factor: 0,
    };
    for (record, hex) in [
        (
            feature("metadata.version", 30),
            "010c00116d657461646174612e76657273696f6e001e00",
        ),
        (feature("é", -2), "010c0003c3a9fffe00"),
        (
            MetadataRecord::ScramCredential(scram),
            "010b0006616c696365020401020303040502060000200000",
        ),
        (
            MetadataRecord::AccessControlEntry(acl),
            "0112000102030405060708090a0b0c0d0e0f10040e6b61666b612d636c7573746572040b\
             557365723a61646d696e022a0f0300",
        ),
        (
            MetadataRecord::Topic(topic),
            "010200076f72646572730102030405060708090a0b0c0d0e0f1000",
        ),
    ] {
        assert_round_trip(&record, 0, hex);
    }
}

const PARTITION_FIELDS: &str = "000000010102030405060708090a0b0c0d0e0f10\
     0400000001000000020000000303000000020000000102000000030300000004000000050000000200000007\
     00000009";
const THREE_DIRECTORIES: &str = "040102030405060708090a0b0c0d0e0f10\
     000000000000000000000000000000000102030405060708090a0b0c0d0e0f10";

#[test]
fn encodes_partitions_like_kafka_in_every_version() {
    let plain = partition();
    let recovering = Partition {
        leader_recovery_state: LeaderRecoveryState::Recovering,
        ..plain.clone()
    };
    let with_directories = Partition {
        directories: vec![ID, Uuid::ZERO, ID],
        ..recovering.clone()
    };
    let with_elr = Partition {
        eligible_leader_replicas: Some(vec![3]),
        last_known_elr: Some(vec![]),
        ..with_directories.clone()
    };
    let directories = THREE_DIRECTORIES.to_string();
    for (record, version, rest) in [
        (&plain, 0, "00".to_string()),
        (&plain, 1, "0100".to_string()),
        (&plain, 2, "0100".to_string()),
        (&recovering, 0, "01000101".to_string()),
        (&recovering, 1, "0101000101".to_string()),
        (&recovering, 2, "0101000101".to_string()),
        (&with_directories, 1, directories.clone() + "01000101"),
        (&with_directories, 2, directories.clone() + "01000101"),
        (&with_elr, 2, directories + "0300010101050200000003020101"),
    ] {
        let hex = "01030".to_string() + &version.to_string() + PARTITION_FIELDS + &rest;
        assert_round_trip(&MetadataRecord::Partition(record.clone()), version, &hex);
    }
    for (record, version, field) in [
        (&with_directories, 0, "directories"),
        (&with_elr, 1, "eligibleLeaderReplicas"),
    ] {
        let error = encode(&MetadataRecord::Partition(record.clone()), version).unwrap_err();
        assert_eq!(error, EncodeError::FieldNotInVersion { field, version });
        assert_eq!(
            error.to_string(),
            std::format!("Attempted to write a non-default {field} at version {version}")
        );
    }
}

#[test]
fn accepts_node_id_0() {
    let record = MetadataRecord::Partition(Partition {
        leader: Some(0),
        replicas: vec![0],
        ..partition()
    });
    let payload = encode(&record, 0).unwrap();
    assert_eq!(decode(&payload), (record, 0));
}

#[test]
fn encodes_a_partition_without_leader_like_kafka() {
    let record = Partition {
        topic_id: ID,
        partition: 0,
        leader: None,
        leader_epoch: -1,
        partition_epoch: -1,
        replicas: vec![],
        isr: vec![],
        adding_replicas: vec![],
        removing_replicas: vec![],
        ..partition()
    };
    assert_round_trip(
        &MetadataRecord::Partition(record),
        2,
        "010302000000000102030405060708090a0b0c0d0e0f1001010101ffffffffffffffffffffffff0100",
    );
}

/// Kafka's `MetadataVersion.partitionRecordVersion` returns the same versions.
#[test]
fn the_version_of_a_partition_follows_the_metadata_version() {
    let partition = MetadataRecord::Partition(partition());
    for level in 7..=34 {
        let version = match level {
            7..=16 => 0,
            17..=22 => 1,
            _ => 2,
        };
        assert_eq!(version_for(&partition, level), version, "{level}");
        assert_eq!(version_for(&feature("f", 1), level), 0, "{level}");
    }
}

#[test]
fn refuses_values_that_kafka_cannot_encode() {
    assert!(encode(&feature(&"x".repeat(32767), 1), 0).is_ok());
    let error = encode(&feature(&"x".repeat(32768), 1), 0).unwrap_err();
    assert_eq!(
        error.to_string(),
        "'name' field is too long to be serialized"
    );

    let api_key = 12;
    let version = 1;
    assert_eq!(
        encode(&feature("f", 1), 1),
        Err(EncodeError::UnsupportedVersion { api_key, version })
    );
    for version in [-1, 3] {
        assert_eq!(
            encode(&MetadataRecord::Partition(partition()), version),
            Err(EncodeError::UnsupportedVersion {
                api_key: 3,
                version
            })
        );
    }
    let negative = Partition {
        isr: vec![-1],
        ..partition()
    };
    assert_eq!(
        encode(&MetadataRecord::Partition(negative), 2),
        Err(EncodeError::NegativeNodeId {
            field: "isr",
            id: -1
        })
    );
    let scram = ScramCredential {
        user: "u".into(),
        mechanism: ScramMechanism::Sha256,
        salt: vec![],
        stored_key: vec![],
        server_key: vec![],
        iterations: 1 << 31,
    };
    assert_eq!(
        encode(&MetadataRecord::ScramCredential(scram), 0),
        Err(EncodeError::IterationsOutOfRange(1 << 31))
    );
}

/// Kafka reads these records, but `MetadataRecord` cannot represent them.
#[test]
fn refuses_unrepresentable_records() {
    let unknown = FieldError::UnknownCode {
        field: "mechanism",
        code: 11,
    };
    // Kafka's `ConfigResource.Type.BROKER`.
    let of_broker = FieldError::UnknownCode {
        field: "resourceType",
        code: 4,
    };
    let negative = FieldError::Negative {
        field: "iterations",
        value: i32::MIN,
    };
    for (hex, expected) in [
        ("011c00026100", Ok(None)),
        ("010b0002610b0101010000100000", Err(unknown)),
        ("010b000261010101018000000000", Err(negative)),
        ("0104000402310261026200", Err(of_broker)),
    ] {
        let message = decode_metadata(Some(&unhex(hex))).unwrap();
        assert_eq!(from_message(message), expected, "{hex}");
    }
}
