//! Tests with bytes that krabka's own crates wrote.

use alloc::string::{String, ToString as _};
use alloc::{format, vec};

use super::*;
use crate::records::krabka::testing::{
    admin, alice, bare_partition, cluster_all, entry, feature, partition, prefixed_read, read,
    topic,
};
use crate::records::testing::{golden_files, unhex};

fn acl(entry: AccessControlEntry) -> MetadataRecord {
    MetadataRecord::AccessControlEntry(entry)
}

/// Returns the entry of the golden files `acl-op-*.bin`, with this operation.
fn with_operation(operation: AclOperation) -> MetadataRecord {
    acl(AccessControlEntry {
        operation,
        ..entry("t")
    })
}

/// Returns the entry of the golden file `acl-resource-Group.bin`, with this resource type.
fn with_resource(resource_type: ResourceType) -> MetadataRecord {
    acl(AccessControlEntry {
        resource_type,
        permission: AclPermission::Deny,
        ..entry("n")
    })
}

fn assert_round_trip(name: &str, record: &MetadataRecord, payload: &[u8]) {
    assert_eq!(encode(record).as_deref(), Ok(payload), "{name}");
    assert_eq!(decode(payload).as_ref(), Ok(record), "{name}");
}

#[test]
fn every_golden_record_is_written_and_read() {
    /// Files that hold no bootstrap record. The zero checkpoint has Kafka's control records
    /// instead.
    const LEFT_OUT: [&str; 2] = ["kraftversion-1.bin", "voters-one.bin"];
    let records = [
        ("acl-cluster-all.bin", cluster_all()),
        ("acl-op-All.bin", with_operation(AclOperation::All)),
        (
            "acl-op-IdempotentWrite.bin",
            with_operation(AclOperation::IdempotentWrite),
        ),
        ("acl-op-Read.bin", with_operation(AclOperation::Read)),
        ("acl-prefixed-read.bin", prefixed_read()),
        ("acl-resource-Group.bin", with_resource(ResourceType::Group)),
        (
            "feature-eligible.leader.replicas.version-1.bin",
            feature("eligible.leader.replicas.version", 1),
        ),
        (
            "feature-metadata.version-30.bin",
            feature("metadata.version", 30),
        ),
        (
            "partition-no-leader.bin",
            MetadataRecord::Partition(bare_partition()),
        ),
        ("partition.bin", partition()),
        ("scram-sha256.bin", alice()),
        ("scram-sha512.bin", admin()),
        ("topic.bin", topic()),
    ];
    for (name, record) in &records {
        let mut payload = read(&format!("records/{name}"));
        if *name == "partition-no-leader.bin" {
            // This file has 2⁶⁴ − 1 for "no leader". That is still decoded, but krabka's log needs
            // 0.
            assert_eq!(decode(&payload).as_ref(), Ok(record));
            payload[17..25].fill(0);
        }
        assert_round_trip(name, record, &payload);
    }
    let names: Vec<String> = golden_files("krabka-1.x/records")
        .iter()
        .map(|path| path.replace("krabka-1.x/records/", ""))
        .collect();
    for name in &names {
        let written = records.iter().filter(|(known, _)| known == name).count();
        let left_out = LEFT_OUT.iter().filter(|known| *known == name).count();
        assert_eq!(written + left_out, 1, "{name}");
    }
    assert_eq!(names.len(), records.len() + LEFT_OUT.len());
    for (name, variant) in LEFT_OUT.into_iter().zip([15, 16]) {
        let error = DecodeError::UnsupportedRecord(variant);
        assert_eq!(decode(&read(&format!("records/{name}"))), Err(error));
    }
}

#[test]
fn every_operation_and_resource_has_krabkas_index() {
    for (operation, index) in [
        (AclOperation::All, "00"),
        (AclOperation::Read, "01"),
        (AclOperation::Write, "02"),
        (AclOperation::Create, "03"),
        (AclOperation::Delete, "04"),
        (AclOperation::Alter, "05"),
        (AclOperation::Describe, "06"),
        (AclOperation::ClusterAction, "07"),
        (AclOperation::DescribeConfigs, "08"),
        (AclOperation::AlterConfigs, "09"),
        (AclOperation::IdempotentWrite, "0a"),
        (AclOperation::TwoPhaseCommit, "0b"),
        (AclOperation::CreateTokens, "0c"),
        (AclOperation::DescribeTokens, "0d"),
    ] {
        let hex = "0700000000000000010000000000000074000000000600000000000000557365723a75\
                   01000000000000002a"
            .to_string()
            + index
            + "00000000000000";
        assert_round_trip(index, &with_operation(operation), &unhex(&hex));
    }
    for (resource, index) in [
        (ResourceType::Topic, "00"),
        (ResourceType::Group, "01"),
        (ResourceType::Cluster, "02"),
        (ResourceType::TransactionalId, "03"),
        (ResourceType::DelegationToken, "04"),
        (ResourceType::User, "05"),
    ] {
        let hex = "07000000".to_string()
            + index
            + "00000001000000000000006e000000000600000000000000557365723a75\
               01000000000000002a0000000001000000";
        assert_round_trip(index, &with_resource(resource), &unhex(&hex));
    }
}

#[test]
fn encodes_further_records_as_krabka_does() {
    let prefixed_deny = acl(AccessControlEntry {
        resource_type: ResourceType::Group,
        pattern_type: PatternType::Prefixed,
        principal: "User:mallory".into(),
        operation: AclOperation::Describe,
        permission: AclPermission::Deny,
        ..entry("g-")
    });
    let minimal = MetadataRecord::Partition(Partition {
        leader: Some(1),
        leader_epoch: 0,
        partition_epoch: 0,
        replicas: vec![1],
        isr: vec![1],
        directories: vec![Uuid::ZERO],
        ..bare_partition()
    });
    for (name, record, hex) in [
        (
            "feature-negative-level",
            feature("x", -2),
            "11000000010000000000000078feff",
        ),
        (
            "feature-utf8-name",
            feature("é€😀", 1),
            "110000000900000000000000c3a9e282acf09f98800100",
        ),
        (
            "acl-prefixed-deny",
            prefixed_deny,
            "07000000010000000200000000000000672d010000000c00000000000000557365723a6d616c6c6f7279\
             01000000000000002a0600000001000000",
        ),
        (
            "partition-minimal",
            minimal,
            "0100000001000000000000007400000000010000000000000001000000000000000100000000000000\
             0100000000000000010000000000000000000000000000000000000000000000000000000100000000000000\
             10000000000000000000000000000000000000000000000000000000",
        ),
    ] {
        assert_round_trip(name, &record, &unhex(hex));
    }
}

#[test]
fn a_truncated_payload_is_refused_at_every_length() {
    for record in [
        topic(),
        partition(),
        alice(),
        cluster_all(),
        feature("f", 1),
    ] {
        let payload = encode(&record).unwrap();
        for length in 0..payload.len() {
            let error = decode(&payload[..length]);
            assert!(
                matches!(error, Err(DecodeError::Underflow(_))),
                "{length}: {error:?}"
            );
        }
    }
}

/// The payload has no checksum, so the decoder accepts some flipped bits. It must keep
/// them: the decoded record must be encoded to the same bytes.
#[test]
fn a_flipped_bit_is_refused_or_kept() {
    for record in [
        topic(),
        partition(),
        alice(),
        cluster_all(),
        feature("f", 1),
    ] {
        let payload = encode(&record).unwrap();
        for at in 0..payload.len() {
            for bit in 0..8 {
                let mut flipped = payload.clone();
                flipped[at] ^= 1 << bit;
                if let Ok(other) = decode(&flipped) {
                    assert_ne!(other, record, "{at}");
                    assert_eq!(encode(&other), Ok(flipped), "{at}");
                }
            }
        }
    }
}

#[test]
fn refuses_malformed_payloads() {
    let feature_error = |length: u64, rest: &[u8]| {
        let mut payload = FEATURE_LEVEL.to_le_bytes().to_vec();
        payload.extend_from_slice(&length.to_le_bytes());
        payload.extend_from_slice(rest);
        decode(&payload).unwrap_err().to_string()
    };
    assert_eq!(feature_error(4, b"abc"), "Attempting to read 4 bytes");
    assert_eq!(
        feature_error(4_194_305, b"abc"),
        "Encoded sequence length exceeded preallocation limit of 4194304 bytes (needed 4194305 bytes)"
    );
    assert_eq!(
        feature_error(4_194_304, b""),
        "Attempting to read 4194304 bytes"
    );
    assert!(feature_error(u64::MAX, b"").starts_with("Encoded sequence length exceeded"));
    assert_eq!(
        feature_error(1, b"\xff\x00\x00"),
        "invalid utf-8 sequence of 1 bytes from index 0"
    );
    assert_eq!(
        decode(&[32, 0, 0, 0]),
        Err(DecodeError::UnsupportedRecord(32))
    );

    let mut payload = encode(&topic()).unwrap();
    payload.push(0);
    assert_eq!(decode(&payload), Err(DecodeError::Garbage(1)));
}

#[test]
fn writes_and_reads_the_records_of_a_restore() {
    let settings = [("segment.bytes", "1048576"), ("cleanup.policy", "compact")];
    let config = MetadataRecord::TopicConfig(TopicConfig::new("t", settings));
    let quota = |value| {
        let entity = vec![
            QuotaEntity::new("user", Some("a")),
            QuotaEntity::new("client-id", None),
        ];
        MetadataRecord::ClientQuota(ClientQuota::new(entity, "consumer_byte_rate", value))
    };
    let quota_hex = "0a0000000200000000000000040000000000000075736572010100000000000000610900000000\
                     000000636c69656e742d6964001200000000000000636f6e73756d65725f627974655f72617465";
    for (record, hex) in [
        (
            config,
            "0400000001000000000000007402000000000000000e00000000000000636c65616e75702e706f6c6963\
             790700000000000000636f6d706163740d000000000000007365676d656e742e62797465730700000000\
             00000031303438353736",
        ),
        (
            quota(Some(2048.0)),
            &format!("{quota_hex}01000000000000a040"),
        ),
        (quota(None), &format!("{quota_hex}00")),
        (MetadataRecord::FeaturesEpoch(7), "130000000700000000000000"),
    ] {
        let payload = unhex(hex);
        assert_round_trip(hex, &record, &payload);
        for length in 0..payload.len() {
            let error = decode(&payload[..length]);
            assert!(matches!(error, Err(DecodeError::Underflow(_))), "{length}");
            assert_eq!(decode_if_bootstrap(&payload[..length]).err(), error.err());
        }
        let longer = [&payload[..], &[0]].concat();
        assert_eq!(decode_if_bootstrap(&longer), Err(DecodeError::Garbage(1)));
    }
    let with_tag = unhex(&format!("{quota_hex}02"));
    let error = decode(&with_tag).unwrap_err();
    assert_eq!(error.to_string(), "Invalid tag encoding: 2");
}

/// krabka 1.x has the record variants 0 to 31.
#[test]
fn distinguishes_other_krabka_records_from_damage() {
    for variant in [15_u32, 31] {
        let payload = variant.to_le_bytes();
        assert_eq!(decode_if_bootstrap(&payload), Ok(None));
    }
    let error = DecodeError::UnsupportedRecord(32);
    assert_eq!(decode_if_bootstrap(&[32, 0, 0, 0]), Err(error));
}

#[test]
fn out_of_range_values_are_refused() {
    let damaged = |record: &MetadataRecord, at: usize, byte: u8| {
        let mut payload = encode(record).unwrap();
        payload[at] = byte;
        decode(&payload).unwrap_err()
    };
    let unknown = |enumeration, index| DecodeError::UnknownVariant { enumeration, index };
    // The mechanism comes after 4 bytes of variant and 13 bytes of "alice".
    for other in [0, 3, 4, 5] {
        let error = unknown("the SCRAM mechanism", other.into());
        assert_eq!(damaged(&alice(), 17, other), error);
    }
    assert_eq!(
        damaged(&cluster_all(), 4, 6),
        unknown("the resource type", 6)
    );
    // The id's length comes after 4 bytes of variant and 23 bytes of "restored-orders".
    assert_eq!(damaged(&topic(), 27, 15), DecodeError::UuidLength(15));
    // The leader comes after the variant, "restored-orders" and the number of the
    // partition, which have 4, 23 and 4 bytes.
    assert_eq!(
        damaged(&partition(), 34, 0x80),
        DecodeError::NodeId(0x8000_0001)
    );
}

#[test]
fn refuses_to_write_records_that_krabka_cannot_read() {
    const LIMIT: usize = 4_194_304;
    assert!(encode(&feature(&"x".repeat(LIMIT), 1)).is_ok());
    assert_eq!(
        encode(&feature(&"x".repeat(LIMIT + 1), 1)),
        Err(EncodeError::SequenceTooLong(LIMIT + 1))
    );
    let partition = |replicas: Vec<i32>, leader| {
        encode(&MetadataRecord::Partition(Partition {
            leader,
            replicas,
            ..bare_partition()
        }))
    };
    assert!(partition(vec![1; LIMIT / 8], None).is_ok());
    assert_eq!(
        partition(vec![1; LIMIT / 8 + 1], None),
        Err(EncodeError::SequenceTooLong(LIMIT + 8))
    );
    let with_directories = |number| {
        encode(&MetadataRecord::Partition(Partition {
            directories: vec![Uuid::ZERO; number],
            ..bare_partition()
        }))
    };
    assert!(with_directories(LIMIT / 16).is_ok());
    assert_eq!(
        with_directories(LIMIT / 16 + 1),
        Err(EncodeError::SequenceTooLong(LIMIT + 16))
    );
    assert_eq!(
        partition(vec![-1], None),
        Err(EncodeError::NegativeNodeId(-1))
    );
    assert_eq!(
        partition(vec![], Some(-2)),
        Err(EncodeError::NegativeNodeId(-2))
    );
}
