//! Encodes the metadata records that a restore appends to change an existing cluster. Each function
//! returns the value of one record.

use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::records::kafka::EncodeError;
use krabka_format_formatter::internal::records::kafka::batch::{int, write_unsigned};
use krabka_format_formatter::internal::records::kafka::metadata::partition_version;
use krabka_format_formatter::internal::records::kafka::schema::metadata_records::{
    BROKER_REGISTRATION_CHANGE, CONFIG, PARTITION, PRODUCER_IDS, REMOVE_TOPIC, TOPIC,
};
use krabka_format_formatter::internal::records::kafka::schema::{Frame, Message, Value};

/// The tags of `PartitionRecord`.
const ELIGIBLE_TAG: u8 = 1;
const LAST_KNOWN_TAG: u8 = 2;

/// The borrowed fields of a `PartitionRecord`. Its leader recovery state is always `RECOVERED`.
#[derive(Debug)]
pub(super) struct PartitionState<'a> {
    pub(super) topic_id: Uuid,
    pub(super) index: i32,
    pub(super) replicas: &'a [i32],
    pub(super) isr: &'a [i32],
    pub(super) removing: &'a [i32],
    pub(super) adding: &'a [i32],
    pub(super) leader: i32,
    pub(super) leader_epoch: i32,
    pub(super) partition_epoch: i32,
    /// Not written if the `metadata.version` predates directory ids.
    pub(super) directories: &'a [Uuid],
    /// The eligible leader replicas (ELR, KIP-966).
    pub(super) eligible: &'a [i32],
    /// The last known ELR.
    pub(super) last_known: &'a [i32],
}

/// The resource type of a config (`ConfigResource.Type`).
#[derive(Clone, Copy, Debug)]
pub(super) enum Resource {
    Topic,
    Broker,
}

/// Encodes a `ProducerIdsRecord`.
pub(super) fn producer_ids(broker: i32, epoch: i64, next: i64) -> Result<Vec<u8>, EncodeError> {
    let mut message = Message::new(&PRODUCER_IDS, 0)?;
    let fields = message.body_mut();
    fields.set("brokerId", broker);
    fields.set("brokerEpoch", epoch);
    fields.set("nextProducerId", next);
    message.encode()
}

/// Encodes a `TopicRecord`.
pub(super) fn topic(name: &str, id: Uuid) -> Result<Vec<u8>, EncodeError> {
    let mut message = Message::new(&TOPIC, 0)?;
    message.body_mut().set("name", name);
    message.body_mut().set("topicId", id);
    message.encode()
}

/// Encodes a `RemoveTopicRecord`.
pub(super) fn remove_topic(id: Uuid) -> Result<Vec<u8>, EncodeError> {
    let mut message = Message::new(&REMOVE_TOPIC, 0)?;
    message.body_mut().set("topicId", id);
    message.encode()
}

/// Encodes the `BrokerRegistrationChangeRecord` that fences a broker.
pub(super) fn fence_broker(id: i32, epoch: i64) -> Result<Vec<u8>, EncodeError> {
    let mut message = Message::new(&BROKER_REGISTRATION_CHANGE, 0)?;
    let fields = message.body_mut();
    fields.set("brokerId", id);
    fields.set("brokerEpoch", epoch);
    fields.set("fenced", 1_i8);
    message.encode()
}

/// Encodes the `ConfigRecord` that sets a value.
pub(super) fn setting(
    resource: Resource,
    resource_name: &str,
    key: &str,
    value: &str,
) -> Result<Vec<u8>, EncodeError> {
    config(resource, resource_name, key, value.into())
}

/// Encodes the `ConfigRecord` that removes a setting.
pub(super) fn remove_setting(
    resource: Resource,
    resource_name: &str,
    key: &str,
) -> Result<Vec<u8>, EncodeError> {
    config(resource, resource_name, key, Value::Null)
}

fn config(
    resource: Resource,
    resource_name: &str,
    key: &str,
    value: Value,
) -> Result<Vec<u8>, EncodeError> {
    let mut message = Message::new(&CONFIG, 0)?;
    let fields = message.body_mut();
    let code: i8 = match resource {
        Resource::Topic => 2,
        Resource::Broker => 4,
    };
    fields.set("resourceType", code);
    fields.set("resourceName", resource_name);
    fields.set("name", key);
    fields.set("value", value);
    message.encode()
}

impl PartitionState<'_> {
    /// Encodes the record directly, because a [`Message`] is too slow for a million partitions.
    /// `out` is cleared and reused as the buffer.
    pub(super) fn encode(
        &self,
        metadata_version: i16,
        mut out: Vec<u8>,
    ) -> Result<Vec<u8>, EncodeError> {
        let api_key = PARTITION.api_key;
        let version = partition_version(metadata_version);
        out.clear();
        Frame { api_key, version }.write(&mut out);
        out.extend(self.index.to_be_bytes());
        out.extend(self.topic_id.as_bytes());
        for list in [self.replicas, self.isr, self.removing, self.adding] {
            write_list(&mut out, list)?;
        }
        for number in [self.leader, self.leader_epoch, self.partition_epoch] {
            out.extend(number.to_be_bytes());
        }
        if version >= 1 {
            write_unsigned(&mut out, length(self.directories.len().saturating_add(1))?);
            for id in self.directories {
                out.extend(id.as_bytes());
            }
        }
        let tagged = [
            (ELIGIBLE_TAG, self.eligible),
            (LAST_KNOWN_TAG, self.last_known),
        ];
        let tagged = tagged.iter().filter(|(_, list)| !list.is_empty());
        let count = tagged.clone().count();
        if count > 0 && version < 2 {
            let field = "eligibleLeaderReplicas";
            return Err(EncodeError::FieldNotInVersion { field, version });
        }
        write_unsigned(&mut out, length(count)?);
        for (tag, list) in tagged {
            let mut field = Vec::new();
            write_list(&mut field, list)?;
            out.push(*tag);
            write_unsigned(&mut out, length(field.len())?);
            out.extend(field);
        }
        Ok(out)
    }
}

fn length(length: usize) -> Result<u32, EncodeError> {
    Ok(int("replicas", length)?.cast_unsigned())
}

/// Writes a compact array.
fn write_list(out: &mut Vec<u8>, ids: &[i32]) -> Result<(), EncodeError> {
    write_unsigned(out, length(ids.len().saturating_add(1))?);
    for id in ids {
        out.extend(id.to_be_bytes());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use core::assert_matches;

    use krabka_format_formatter::internal::records::kafka::metadata::encode;
    use krabka_format_formatter::records::{LeaderRecoveryState, MetadataRecord, Partition};

    use super::*;

    /// The schema-based encoder is the reference, because other tests compare it with Kafka.
    #[test]
    fn encodes_a_partition_as_its_schema_does() {
        for count in [0_u8, 1, 3, 31, 32, 126, 127, 200] {
            let ids: Vec<i32> = (0..count.into()).collect();
            let half = &ids[..ids.len() / 2];
            let none = &[][..];
            let directories: Vec<Uuid> = (0..count).map(|n| Uuid::from_bytes([n; 16])).collect();
            for (level, eligible, last_known) in [
                (7, none, none),
                (21, none, none),
                (30, &ids[..], none),
                (30, half, &ids[..]),
            ] {
                let state = PartitionState {
                    topic_id: Uuid::from_bytes([7; 16]),
                    index: 5,
                    replicas: &ids,
                    isr: half,
                    removing: &ids[half.len()..],
                    adding: none,
                    leader: count.into(),
                    leader_epoch: 1_000_002,
                    partition_epoch: 1_000_009,
                    directories: &directories,
                    eligible,
                    last_known,
                };
                let version = partition_version(level);
                let unless_empty = |list: &[i32]| (!list.is_empty()).then(|| list.into());
                let record = MetadataRecord::Partition(Partition {
                    topic: alloc::string::String::new(),
                    topic_id: state.topic_id,
                    partition: 5,
                    leader: Some(state.leader),
                    leader_recovery_state: LeaderRecoveryState::Recovered,
                    leader_epoch: 1_000_002,
                    partition_epoch: 1_000_009,
                    replicas: ids.clone(),
                    isr: half.into(),
                    adding_replicas: Vec::new(),
                    removing_replicas: state.removing.into(),
                    directories: if version == 0 {
                        Vec::new()
                    } else {
                        directories.clone()
                    },
                    eligible_leader_replicas: unless_empty(eligible),
                    last_known_elr: unless_empty(last_known),
                });
                let expected = encode(&record, version).unwrap();
                assert_eq!(
                    state.encode(level, [9].into()),
                    Ok(expected),
                    "{count} {level}"
                );
            }
        }
    }

    /// `PartitionRecord.json` has these fields from version 2, which needs level 23 (4.0-IV1).
    #[test]
    fn refuses_eligible_leaders_before_their_metadata_version() {
        let state = PartitionState {
            topic_id: Uuid::from_bytes([7; 16]),
            index: 0,
            replicas: &[1],
            isr: &[],
            removing: &[],
            adding: &[],
            leader: -1,
            leader_epoch: 0,
            partition_epoch: 0,
            directories: &[Uuid::from_bytes([1; 16])],
            eligible: &[1],
            last_known: &[],
        };
        assert_matches!(
            state.encode(22, Vec::new()),
            Err(EncodeError::FieldNotInVersion { version: 1, .. })
        );
        assert!(state.encode(23, Vec::new()).is_ok());
    }
}
