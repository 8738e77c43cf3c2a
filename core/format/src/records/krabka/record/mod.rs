//! Encodes and decodes the payload of one krabka record.
//!
//! A payload is the index of a variant of krabka's `MetadataRecord`, followed by its fields in
//! order. Indexes and fields are the same in all krabka 1.x releases.

use alloc::vec::Vec;

use super::error::{DecodeError, EncodeError};
use super::wire::{Reader, Writer};
use crate::ids::Uuid;
use crate::records::access_control::AccessControlEntry;
use crate::records::metadata_record::{
    FeatureLevel, LeaderRecoveryState, MetadataRecord, Partition, ScramCredential, ScramMechanism,
    Topic,
};
use crate::records::{
    AclOperation, AclPermission, ClientQuota, PatternType, QuotaEntity, ResourceType, TopicConfig,
};

const TOPIC: u32 = 0;
const PARTITION: u32 = 1;
const TOPIC_CONFIG: u32 = 4;
const SCRAM_CREDENTIAL: u32 = 5;
const ACCESS_CONTROL_ENTRY: u32 = 7;
const CLIENT_QUOTA: u32 = 10;
const FEATURE_LEVEL: u32 = 17;
const FEATURES_EPOCH: u32 = 19;
/// The last record variant of krabka 1.x, `V1UnregisterController`.
const LAST_VARIANT: u32 = 31;

/// Encodes the payload of a record.
///
/// # Errors
///
/// [`EncodeError::SequenceTooLong`], [`EncodeError::NegativeNodeId`].
pub fn encode(record: &MetadataRecord) -> Result<Vec<u8>, EncodeError> {
    let mut writer = Writer::default();
    match record {
        MetadataRecord::Topic(topic) => write_topic(&mut writer, topic)?,
        MetadataRecord::Partition(partition) => write_partition(&mut writer, partition)?,
        MetadataRecord::ScramCredential(credential) => write_scram(&mut writer, credential)?,
        MetadataRecord::AccessControlEntry(entry) => write_acl(&mut writer, entry)?,
        MetadataRecord::FeatureLevel(feature) => write_feature(&mut writer, feature)?,
        MetadataRecord::TopicConfig(config) => write_config(&mut writer, config)?,
        MetadataRecord::ClientQuota(quota) => write_quota(&mut writer, quota)?,
        MetadataRecord::FeaturesEpoch(epoch) => return Ok(encode_epoch(*epoch)),
    }
    Ok(writer.into_bytes())
}

/// Encodes the payload of [`MetadataRecord::FeaturesEpoch`].
pub(in crate::records) fn encode_epoch(epoch: i64) -> Vec<u8> {
    let mut writer = Writer::default();
    writer.number(u32::to_le_bytes(FEATURES_EPOCH));
    writer.number(i64::to_le_bytes(epoch));
    writer.into_bytes()
}

/// Decodes the payload of a record.
///
/// # Errors
///
/// See [`DecodeError`].
pub fn decode(payload: &[u8]) -> Result<MetadataRecord, DecodeError> {
    let mut reader = Reader::new(payload);
    let record = match reader.u32()? {
        TOPIC => MetadataRecord::Topic(read_topic(&mut reader)?),
        PARTITION => MetadataRecord::Partition(read_partition(&mut reader)?),
        SCRAM_CREDENTIAL => MetadataRecord::ScramCredential(read_scram(&mut reader)?),
        ACCESS_CONTROL_ENTRY => MetadataRecord::AccessControlEntry(read_acl(&mut reader)?),
        FEATURE_LEVEL => MetadataRecord::FeatureLevel(read_feature(&mut reader)?),
        TOPIC_CONFIG => MetadataRecord::TopicConfig(read_config(&mut reader)?),
        CLIENT_QUOTA => MetadataRecord::ClientQuota(read_quota(&mut reader)?),
        FEATURES_EPOCH => MetadataRecord::FeaturesEpoch(reader.i64()?),
        other => return Err(DecodeError::UnsupportedRecord(other)),
    };
    reader.end()?;
    Ok(record)
}

/// Like [`decode`], but returns `None` for a valid krabka record type that is not a bootstrap
/// record.
///
/// # Errors
/// The payload is malformed.
pub fn decode_if_bootstrap(payload: &[u8]) -> Result<Option<MetadataRecord>, DecodeError> {
    match decode(payload) {
        Err(DecodeError::UnsupportedRecord(..=LAST_VARIANT)) => Ok(None),
        result => result.map(Some),
    }
}

fn write_topic(writer: &mut Writer, topic: &Topic) -> Result<(), EncodeError> {
    writer.number(u32::to_le_bytes(TOPIC));
    writer.string(&topic.name)?;
    writer.uuid(topic.topic_id);
    writer.number(i32::to_le_bytes(topic.partitions));
    writer.number(i16::to_le_bytes(topic.replication_factor));
    Ok(())
}

fn read_topic(reader: &mut Reader<'_>) -> Result<Topic, DecodeError> {
    Ok(Topic {
        name: reader.string()?,
        topic_id: reader.uuid()?,
        partitions: reader.i32()?,
        replication_factor: reader.i16()?,
    })
}

/// krabka's value for "no leader". krabka converts it to and from Kafka's -1.
const NO_LEADER: i32 = 0;

fn write_partition(writer: &mut Writer, partition: &Partition) -> Result<(), EncodeError> {
    writer.number(u32::to_le_bytes(PARTITION));
    writer.string(&partition.topic)?;
    writer.number(i32::to_le_bytes(partition.partition));
    writer.node_id(partition.leader.unwrap_or(NO_LEADER))?;
    writer.node_ids(&partition.replicas)?;
    writer.node_ids(&partition.isr)?;
    writer.number(i32::to_le_bytes(partition.leader_epoch));
    writer.node_ids(&partition.adding_replicas)?;
    writer.node_ids(&partition.removing_replicas)?;
    writer.uuids(&partition.directories)?;
    writer.number(i32::to_le_bytes(partition.partition_epoch));
    Ok(())
}

fn read_partition(reader: &mut Reader<'_>) -> Result<Partition, DecodeError> {
    let mut partition = Partition {
        topic: reader.string()?,
        topic_id: Uuid::ZERO,
        partition: reader.i32()?,
        leader: reader.node_id()?,
        replicas: reader.node_ids()?,
        isr: reader.node_ids()?,
        leader_epoch: reader.i32()?,
        adding_replicas: reader.node_ids()?,
        removing_replicas: reader.node_ids()?,
        directories: reader.uuids()?,
        partition_epoch: reader.i32()?,
        leader_recovery_state: LeaderRecoveryState::Recovered,
        eligible_leader_replicas: None,
        last_known_elr: None,
    };
    if partition.leader == Some(NO_LEADER) && !partition.replicas.contains(&NO_LEADER) {
        partition.leader = None;
    }
    Ok(partition)
}

fn write_scram(writer: &mut Writer, credential: &ScramCredential) -> Result<(), EncodeError> {
    writer.number(u32::to_le_bytes(SCRAM_CREDENTIAL));
    writer.string(&credential.user)?;
    // krabka's `SaslMechanism` has Kafka's numbers.
    writer.number(i32::to_le_bytes(credential.mechanism.code().into()));
    writer.bytes(&credential.salt)?;
    writer.bytes(&credential.stored_key)?;
    writer.bytes(&credential.server_key)?;
    writer.number(u32::to_le_bytes(credential.iterations));
    Ok(())
}

fn read_scram(reader: &mut Reader<'_>) -> Result<ScramCredential, DecodeError> {
    Ok(ScramCredential {
        user: reader.string()?,
        mechanism: reader.variant("the SCRAM mechanism", |index| {
            ScramMechanism::from_code(index.try_into().ok()?)
        })?,
        salt: reader.bytes()?,
        stored_key: reader.bytes()?,
        server_key: reader.bytes()?,
        iterations: reader.u32()?,
    })
}

fn write_acl(writer: &mut Writer, entry: &AccessControlEntry) -> Result<(), EncodeError> {
    writer.number(u32::to_le_bytes(ACCESS_CONTROL_ENTRY));
    writer.number(u32::to_le_bytes(entry.resource_type.index()));
    writer.string(&entry.resource_name)?;
    writer.number(u32::to_le_bytes(entry.pattern_type.index()));
    writer.string(&entry.principal)?;
    writer.string(&entry.host)?;
    writer.number(u32::to_le_bytes(entry.operation.index()));
    writer.number(u32::to_le_bytes(entry.permission.index()));
    Ok(())
}

fn read_acl(reader: &mut Reader<'_>) -> Result<AccessControlEntry, DecodeError> {
    Ok(AccessControlEntry {
        id: Uuid::ZERO,
        resource_type: reader.variant("the resource type", ResourceType::from_index)?,
        resource_name: reader.string()?,
        pattern_type: reader.variant("the pattern type", PatternType::from_index)?,
        principal: reader.string()?,
        host: reader.string()?,
        operation: reader.variant("the operation", AclOperation::from_index)?,
        permission: reader.variant("the permission", AclPermission::from_index)?,
    })
}

fn write_feature(writer: &mut Writer, feature: &FeatureLevel) -> Result<(), EncodeError> {
    writer.number(u32::to_le_bytes(FEATURE_LEVEL));
    writer.string(&feature.name)?;
    writer.number(i16::to_le_bytes(feature.level));
    Ok(())
}

fn read_feature(reader: &mut Reader<'_>) -> Result<FeatureLevel, DecodeError> {
    Ok(FeatureLevel {
        name: reader.string()?,
        level: reader.i16()?,
    })
}

fn write_config(writer: &mut Writer, config: &TopicConfig) -> Result<(), EncodeError> {
    writer.number(u32::to_le_bytes(TOPIC_CONFIG));
    writer.string(&config.topic)?;
    writer.sequence(config.overrides.iter(), |writer, (name, value)| {
        writer.string(name)?;
        writer.string(value)
    })
}

fn read_config(reader: &mut Reader<'_>) -> Result<TopicConfig, DecodeError> {
    let topic = reader.string()?;
    let overrides = reader.sequence(|reader| Ok((reader.string()?, reader.string()?)))?;
    Ok(TopicConfig::new(topic, overrides))
}

fn write_quota(writer: &mut Writer, quota: &ClientQuota) -> Result<(), EncodeError> {
    writer.number(u32::to_le_bytes(CLIENT_QUOTA));
    writer.sequence(quota.entity.iter(), |writer, part| {
        writer.string(&part.entity_type)?;
        writer.option(part.name.as_deref(), Writer::string)
    })?;
    writer.string(&quota.key)?;
    writer.option(quota.value, |writer, value| {
        writer.number(f64::to_le_bytes(value));
        Ok(())
    })
}

fn read_quota(reader: &mut Reader<'_>) -> Result<ClientQuota, DecodeError> {
    Ok(ClientQuota {
        entity: reader.sequence(|reader| {
            Ok(QuotaEntity {
                entity_type: reader.string()?,
                name: reader.option(Reader::string)?,
            })
        })?,
        key: reader.string()?,
        value: reader.option(Reader::f64)?,
    })
}

#[cfg(test)]
mod tests;
