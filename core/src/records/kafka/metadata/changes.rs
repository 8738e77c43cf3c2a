//! The values of records that change the metadata of a cluster that has run.

use alloc::vec::Vec;

use super::partition_version;
use crate::ids::Uuid;
use crate::records::kafka::batch::int;
use crate::records::kafka::error::EncodeError;
use crate::records::kafka::schema::metadata_records::{
    BROKER_REGISTRATION_CHANGE, CONFIG, NO_OP, PARTITION_CHANGE,
};
use crate::records::kafka::schema::{Frame, Message};
use crate::records::kafka::varint::write_unsigned;

/// The tags of `PartitionChangeRecord`.
const ISR_TAG: u8 = 0;
const LEADER_TAG: u8 = 1;
const ELIGIBLE_TAG: u8 = 6;
const LAST_KNOWN_TAG: u8 = 7;

/// The new leader and lists of a partition. `None` keeps a list.
pub(crate) struct PartitionChange<'a> {
    pub(crate) topic_id: Uuid,
    pub(crate) index: i32,
    pub(crate) leader: i32,
    pub(crate) isr: &'a [i32],
    pub(crate) eligible: Option<&'a [i32]>,
    pub(crate) last_known: Option<&'a [i32]>,
}

/// The kind of thing that a setting belongs to (`ConfigResource.Type`).
#[derive(Clone, Copy)]
pub(crate) enum Resource {
    Topic,
    Broker,
}

pub(crate) fn no_op() -> Result<Vec<u8>, EncodeError> {
    Message::new(&NO_OP, 0)?.encode()
}

pub(crate) fn fence_broker(id: i32, epoch: i64) -> Result<Vec<u8>, EncodeError> {
    let mut message = Message::new(&BROKER_REGISTRATION_CHANGE, 0)?;
    let fields = message.body_mut();
    fields.set("brokerId", id);
    fields.set("brokerEpoch", epoch);
    fields.set("fenced", 1_i8);
    message.encode()
}

pub(crate) fn setting(
    resource: Resource,
    owner: &str,
    key: &str,
    value: &str,
) -> Result<Vec<u8>, EncodeError> {
    let mut message = Message::new(&CONFIG, 0)?;
    let fields = message.body_mut();
    let code: i8 = match resource {
        Resource::Topic => 2,
        Resource::Broker => 4,
    };
    fields.set("resourceType", code);
    fields.set("resourceName", owner);
    fields.set("name", key);
    fields.set("value", value);
    message.encode()
}

impl PartitionChange<'_> {
    /// Encodes the record without a [`Message`], which is too slow for a million of them. The record
    /// replaces the bytes of `out`.
    pub(crate) fn encode(
        &self,
        metadata_version: i16,
        mut out: Vec<u8>,
    ) -> Result<Vec<u8>, EncodeError> {
        let (api_key, version) = (
            PARTITION_CHANGE.api_key,
            partition_version(metadata_version),
        );
        out.clear();
        Frame { api_key, version }.write(&mut out);
        out.extend(self.index.to_be_bytes());
        out.extend(self.topic_id.as_bytes());
        let lists = [
            (ELIGIBLE_TAG, self.eligible),
            (LAST_KNOWN_TAG, self.last_known),
        ];
        let later = lists.iter().filter(|(_, list)| list.is_some()).count();
        if later > 0 && version < 2 {
            let field = "eligibleLeaderReplicas";
            return Err(EncodeError::FieldNotInVersion { field, version });
        }
        write_unsigned(&mut out, length(later.saturating_add(2))?);
        write_list(&mut out, ISR_TAG, self.isr)?;
        out.extend([LEADER_TAG, 4]);
        out.extend(self.leader.to_be_bytes());
        for (tag, list) in lists {
            list.map_or(Ok(()), |list| write_list(&mut out, tag, list))?;
        }
        Ok(out)
    }
}

fn length(length: usize) -> Result<u32, EncodeError> {
    Ok(int("replicas", length)?.cast_unsigned())
}

/// Writes a tagged field with a compact array.
fn write_list(out: &mut Vec<u8>, tag: u8, ids: &[i32]) -> Result<(), EncodeError> {
    let count = length(ids.len().saturating_add(1))?;
    let count_bytes = (count.ilog2() / 7).saturating_add(1);
    let id_bytes = length(size_of_val(ids))?;
    out.push(tag);
    write_unsigned(out, id_bytes.saturating_add(count_bytes));
    write_unsigned(out, count);
    out.extend(ids.iter().flat_map(|id| id.to_be_bytes()));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::records::kafka::schema::node_ids;

    /// The encoder of the schemas is compared with Kafka's.
    #[test]
    fn encodes_a_partition_change_as_its_schema_does() {
        for count in [0, 1, 3, 31, 32, 126, 127, 200] {
            let ids: Vec<i32> = (0..count).collect();
            for (level, eligible, last_known) in [
                (7, None, None),
                (21, None, None),
                (30, Some(&ids[..]), None),
                (30, Some(&[][..]), Some(&ids[..])),
            ] {
                let change = PartitionChange {
                    topic_id: Uuid::from_bytes([7; 16]),
                    index: 5,
                    leader: count - 1,
                    isr: &ids,
                    eligible,
                    last_known,
                };
                let version = partition_version(level);
                let mut message = Message::new(&PARTITION_CHANGE, version).unwrap();
                let fields = message.body_mut();
                fields.set("partitionId", 5);
                fields.set("topicId", change.topic_id);
                fields.set("leader", change.leader);
                for (name, list) in [
                    ("isr", Some(change.isr)),
                    ("eligibleLeaderReplicas", eligible),
                    ("lastKnownElr", last_known),
                ] {
                    if let Some(list) = list {
                        fields.set(name, node_ids(name, list).unwrap());
                    }
                }
                assert_eq!(
                    change.encode(level, [9].into()),
                    message.encode(),
                    "{count} {level}"
                );
            }
        }
    }
}
