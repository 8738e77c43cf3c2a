//! The values of metadata records (`AbstractApiMessageSerde`). A value begins with three
//! unsigned varints: a frame version, the type of the record (its `apiKey`) and the version
//! of its schema. The message comes after them. The schemas are Kafka's
//! `metadata/src/main/resources/common/metadata/*.json`.

use alloc::string::String;
use alloc::vec::Vec;

use super::error::EncodeError;
use super::message::FieldError;
use super::schema::metadata_records::{
    ACCESS_CONTROL_ENTRY, CLIENT_QUOTA, CONFIG, ENTITY_DATA, FEATURE_LEVEL, NO_OP, PARTITION,
    TOPIC, USER_SCRAM_CREDENTIAL,
};
use super::schema::{Message, Schema, Struct, Value, node_id, node_ids};
use crate::records::access_control::AccessControlEntry;
use crate::records::metadata_record::{
    FeatureLevel, LeaderRecoveryState, MetadataRecord, Partition, ScramCredential, ScramMechanism,
    Topic,
};
use crate::records::{
    AclOperation, AclPermission, ClientQuota, PatternType, QuotaEntity, ResourceType,
};

mod config;
pub(super) mod epoch;
#[cfg(test)]
mod tests;

pub use config::split_for_kafka;

/// The `metadata.version` from which a partition has directories, 3.7-IV2.
const DIRECTORIES_SINCE: i16 = 17;
/// The `metadata.version` from which a partition has eligible leader replicas, 4.0-IV1.
const ELR_SINCE: i16 = 23;

/// Returns the version of a record's schema for a `metadata.version`
/// (`MetadataVersion.partitionRecordVersion`). All records other than partitions have
/// version 0.
pub const fn version_for(record: &MetadataRecord, metadata_version: i16) -> i16 {
    match record {
        MetadataRecord::Partition(_) => partition_version(metadata_version),
        _ => 0,
    }
}

/// Returns the version of `PartitionRecord` and `PartitionChangeRecord`.
pub const fn partition_version(metadata_version: i16) -> i16 {
    match metadata_version {
        ELR_SINCE.. => 2,
        DIRECTORIES_SINCE.. => 1,
        _ => 0,
    }
}

/// Encodes a record in the given version of its schema. The configuration of a topic must have
/// exactly one setting.
///
/// # Errors
///
/// Any [`EncodeError`], except `BatchTooLarge`.
pub fn encode(record: &MetadataRecord, version: i16) -> Result<Vec<u8>, EncodeError> {
    let message = to_message(record, version)?;
    match record {
        MetadataRecord::FeaturesEpoch(value) => Ok(epoch::encode(*value)),
        _ => message.encode(),
    }
}

/// Returns the schema that Kafka has for a record.
pub const fn schema(record: &MetadataRecord) -> &'static Schema {
    match record {
        MetadataRecord::Topic(_) => &TOPIC,
        MetadataRecord::Partition(_) => &PARTITION,
        MetadataRecord::ScramCredential(_) => &USER_SCRAM_CREDENTIAL,
        MetadataRecord::FeatureLevel(_) => &FEATURE_LEVEL,
        MetadataRecord::AccessControlEntry(_) => &ACCESS_CONTROL_ENTRY,
        MetadataRecord::TopicConfig(_) => &CONFIG,
        MetadataRecord::ClientQuota(_) => &CLIENT_QUOTA,
        MetadataRecord::FeaturesEpoch(_) => &NO_OP,
    }
}

/// Converts a record to a message in the given version of its schema.
///
/// # Errors
///
/// See [`encode`].
pub fn to_message(record: &MetadataRecord, version: i16) -> Result<Message, EncodeError> {
    let mut message = Message::new(schema(record), version)?;
    let fields = message.body_mut();
    match record {
        MetadataRecord::Topic(topic) => set_topic(fields, topic),
        MetadataRecord::Partition(partition) => set_partition(fields, partition)?,
        MetadataRecord::ScramCredential(credential) => set_scram(fields, credential)?,
        MetadataRecord::FeatureLevel(feature) => set_feature(fields, feature),
        MetadataRecord::AccessControlEntry(entry) => set_acl(fields, entry),
        MetadataRecord::TopicConfig(setting) => config::set(fields, setting)?,
        MetadataRecord::ClientQuota(quota) => set_quota(fields, quota),
        // The epoch is in a tagged field that Kafka's schema lacks, so `encode` adds it.
        MetadataRecord::FeaturesEpoch(_) => {}
    }
    Ok(message)
}

/// A conversion from the fields of a message to a [`MetadataRecord`].
type FromFields = fn(Struct) -> Result<MetadataRecord, FieldError>;

static READERS: [(&Schema, FromFields); 7] = [
    (&TOPIC, read_topic),
    (&PARTITION, read_partition),
    (&USER_SCRAM_CREDENTIAL, read_scram),
    (&FEATURE_LEVEL, read_feature),
    (&ACCESS_CONTROL_ENTRY, read_acl),
    (&CONFIG, config::read),
    (&CLIENT_QUOTA, read_quota),
];

/// Converts a message to a [`MetadataRecord`]. Returns `None` if its type has no variant there.
///
/// # Errors
///
/// [`FieldError`] for a value that the record cannot represent.
pub fn from_message(message: Message) -> Result<Option<MetadataRecord>, FieldError> {
    let from_fields = READERS
        .into_iter()
        .find_map(|(schema, from_fields)| message.has_schema(schema).then_some(from_fields));
    from_fields
        .map(|from_fields| from_fields(message.into_body()))
        .transpose()
}

fn set_topic(fields: &mut Struct, topic: &Topic) {
    fields.set("name", topic.name.as_str());
    fields.set("topicId", topic.topic_id);
}

fn read_topic(mut fields: Struct) -> Result<MetadataRecord, FieldError> {
    Ok(MetadataRecord::Topic(Topic {
        name: fields.take("name")?,
        topic_id: fields.take("topicId")?,
        partitions: 0,
        replication_factor: 0,
    }))
}

fn set_scram(fields: &mut Struct, credential: &ScramCredential) -> Result<(), EncodeError> {
    let iterations = i32::try_from(credential.iterations)
        .map_err(|_| EncodeError::IterationsOutOfRange(credential.iterations))?;
    fields.set("name", credential.user.as_str());
    fields.set("mechanism", credential.mechanism.code());
    fields.set("salt", credential.salt.as_slice());
    fields.set("storedKey", credential.stored_key.as_slice());
    fields.set("serverKey", credential.server_key.as_slice());
    fields.set("iterations", iterations);
    Ok(())
}

fn read_scram(mut fields: Struct) -> Result<MetadataRecord, FieldError> {
    Ok(MetadataRecord::ScramCredential(ScramCredential {
        user: fields.take("name")?,
        mechanism: fields.code("mechanism", ScramMechanism::from_code)?,
        salt: fields.take("salt")?,
        stored_key: fields.take("storedKey")?,
        server_key: fields.take("serverKey")?,
        iterations: fields.count("iterations")?,
    }))
}

fn set_feature(fields: &mut Struct, feature: &FeatureLevel) {
    fields.set("name", feature.name.as_str());
    fields.set("featureLevel", feature.level);
}

fn read_feature(mut fields: Struct) -> Result<MetadataRecord, FieldError> {
    Ok(MetadataRecord::FeatureLevel(FeatureLevel {
        name: fields.take("name")?,
        level: fields.int("featureLevel")?,
    }))
}

fn set_acl(fields: &mut Struct, entry: &AccessControlEntry) {
    fields.set("id", entry.id);
    fields.set("resourceType", entry.resource_type.code());
    fields.set("resourceName", entry.resource_name.as_str());
    fields.set("patternType", entry.pattern_type.code());
    fields.set("principal", entry.principal.as_str());
    fields.set("host", entry.host.as_str());
    fields.set("operation", entry.operation.code());
    fields.set("permissionType", entry.permission.code());
}

fn read_acl(mut fields: Struct) -> Result<MetadataRecord, FieldError> {
    Ok(MetadataRecord::AccessControlEntry(AccessControlEntry {
        id: fields.take("id")?,
        resource_type: fields.code("resourceType", ResourceType::from_code)?,
        resource_name: fields.take("resourceName")?,
        pattern_type: fields.code("patternType", PatternType::from_code)?,
        principal: fields.take("principal")?,
        host: fields.take("host")?,
        operation: fields.code("operation", AclOperation::from_code)?,
        permission: fields.code("permissionType", AclPermission::from_code)?,
    }))
}

fn set_quota(fields: &mut Struct, quota: &ClientQuota) {
    let entity = quota.entity.iter().map(|part| {
        let name = part.name.as_deref().map_or(Value::Null, Value::from);
        let mut fields = Struct::new(&ENTITY_DATA);
        fields.set("entityType", part.entity_type.as_str());
        fields.set("entityName", name);
        fields
    });
    fields.set("entity", entity.collect::<Value>());
    fields.set("key", quota.key.as_str());
    fields.set("value", Value::Float(quota.value.unwrap_or_default()));
    fields.set("remove", Value::Bool(quota.value.is_none()));
}

fn read_quota(mut fields: Struct) -> Result<MetadataRecord, FieldError> {
    Ok(MetadataRecord::ClientQuota(ClientQuota {
        entity: fields.each("entity", |mut part: Struct| {
            Ok(QuotaEntity {
                entity_type: part.take("entityType")?,
                name: part.take("entityName").ok(),
            })
        })?,
        key: fields.take("key")?,
        value: match (fields.field("remove"), fields.field("value")) {
            (Some(Value::Bool(false)), Some(Value::Float(value))) => Some(*value),
            _ => None,
        },
    }))
}

/// Kafka's `LeaderConstants.NO_LEADER`.
const NO_LEADER: i32 = -1;

fn set_partition(fields: &mut Struct, partition: &Partition) -> Result<(), EncodeError> {
    fields.set("partitionId", partition.partition);
    fields.set("topicId", partition.topic_id);
    for (field, ids) in [
        ("replicas", Some(&partition.replicas)),
        ("isr", Some(&partition.isr)),
        ("removingReplicas", Some(&partition.removing_replicas)),
        ("addingReplicas", Some(&partition.adding_replicas)),
        (
            "eligibleLeaderReplicas",
            partition.eligible_leader_replicas.as_ref(),
        ),
        ("lastKnownElr", partition.last_known_elr.as_ref()),
    ] {
        if let Some(ids) = ids {
            fields.set(field, node_ids(field, ids)?);
        }
    }
    let leader = match partition.leader {
        Some(leader) => node_id("leader", leader)?,
        None => NO_LEADER.into(),
    };
    fields.set("leader", leader);
    fields.set(
        "leaderRecoveryState",
        partition.leader_recovery_state.code(),
    );
    fields.set("leaderEpoch", partition.leader_epoch);
    fields.set("partitionEpoch", partition.partition_epoch);
    let directories: Value = partition.directories.iter().copied().collect();
    fields.set("directories", directories);
    Ok(())
}

fn read_partition(mut fields: Struct) -> Result<MetadataRecord, FieldError> {
    let field = "leader";
    let leader = match fields.int(field)? {
        NO_LEADER => None,
        leader @ 0.. => Some(leader),
        value => return Err(FieldError::Negative { field, value }),
    };
    let mut nullable = |field| {
        let is_null = fields.field(field) == Some(&Value::Null);
        (!is_null).then(|| fields.node_ids(field)).transpose()
    };
    Ok(MetadataRecord::Partition(Partition {
        eligible_leader_replicas: nullable("eligibleLeaderReplicas")?,
        last_known_elr: nullable("lastKnownElr")?,
        topic: String::new(),
        topic_id: fields.take("topicId")?,
        partition: fields.int("partitionId")?,
        leader,
        leader_recovery_state: fields
            .code("leaderRecoveryState", LeaderRecoveryState::from_code)?,
        leader_epoch: fields.int("leaderEpoch")?,
        partition_epoch: fields.int("partitionEpoch")?,
        replicas: fields.node_ids("replicas")?,
        isr: fields.node_ids("isr")?,
        adding_replicas: fields.node_ids("addingReplicas")?,
        removing_replicas: fields.node_ids("removingReplicas")?,
        directories: fields.each("directories", Ok)?,
    }))
}
