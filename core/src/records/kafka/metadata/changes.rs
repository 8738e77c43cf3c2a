//! The values of records that change the metadata of a cluster that has run.

use alloc::vec::Vec;

use super::partition_version;
use crate::ids::Uuid;
use crate::records::kafka::error::EncodeError;
use crate::records::kafka::schema::metadata_records::{
    ABORT_TRANSACTION, BROKER_REGISTRATION_CHANGE, CONFIG, NO_OP, PARTITION_CHANGE,
};
use crate::records::kafka::schema::{Message, node_ids};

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

pub(crate) fn abort_transaction(reason: &str) -> Result<Vec<u8>, EncodeError> {
    let mut message = Message::new(&ABORT_TRANSACTION, 0)?;
    message.body_mut().set("reason", reason);
    message.encode()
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
    pub(crate) fn encode(&self, metadata_version: i16) -> Result<Vec<u8>, EncodeError> {
        let mut message = Message::new(&PARTITION_CHANGE, partition_version(metadata_version))?;
        let fields = message.body_mut();
        fields.set("partitionId", self.index);
        fields.set("topicId", self.topic_id);
        fields.set("isr", node_ids("isr", self.isr)?);
        fields.set("leader", self.leader);
        let lists = [
            ("eligibleLeaderReplicas", self.eligible),
            ("lastKnownElr", self.last_known),
        ];
        for (name, list) in lists {
            if let Some(list) = list {
                fields.set(name, node_ids(name, list)?);
            }
        }
        message.encode()
    }
}
