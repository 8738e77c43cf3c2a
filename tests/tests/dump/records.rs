//! Encodes metadata records and batches for the tests.

use krabka_format_formatter::internal::records::kafka::batch::{Attributes, Batch, Record};

// The `apiKey` of each record type in Kafka's message definitions.
pub(crate) const REGISTER_BROKER: u8 = 0;
pub(crate) const UNREGISTER_BROKER: u8 = 1;
pub(crate) const TOPIC: u8 = 2;
pub(crate) const PARTITION: u8 = 3;
pub(crate) const CONFIG: u8 = 4;
pub(crate) const PARTITION_CHANGE: u8 = 5;
pub(crate) const REMOVE_TOPIC: u8 = 9;
pub(crate) const USER_SCRAM_CREDENTIAL: u8 = 11;
pub(crate) const FEATURE_LEVEL: u8 = 12;
pub(crate) const CLIENT_QUOTA: u8 = 14;
pub(crate) const BROKER_REGISTRATION_CHANGE: u8 = 17;
pub(crate) const ACCESS_CONTROL_ENTRY: u8 = 18;
pub(crate) const REMOVE_ACCESS_CONTROL_ENTRY: u8 = 19;
pub(crate) const NO_OP: u8 = 20;
pub(crate) const REMOVE_USER_SCRAM_CREDENTIAL: u8 = 22;
pub(crate) const CLEAR_ELR: u8 = 28;
pub(crate) const UNREGISTER_CONTROLLER: u8 = 29;

/// Encodes a metadata record: frame version 1, its type, version 0, `fields`, and no tagged field.
pub(crate) fn payload(api_key: u8, fields: &[&[u8]]) -> Vec<u8> {
    [&[1, api_key, 0][..], &fields.concat(), &[0]].concat()
}

/// Encodes a compact string.
pub(crate) fn string(text: &str) -> Vec<u8> {
    let length = u8::try_from(text.len() + 1).expect("it is short");
    [&[length], text.as_bytes()].concat()
}

/// Encodes a batch at offset 0, with records of these values.
pub(crate) fn batch_of(values: &[Vec<u8>]) -> Vec<u8> {
    data_batch(values).encode().expect("it is a batch")
}

/// Returns a batch at offset 0, with records of these values.
pub(crate) fn data_batch(values: &[Vec<u8>]) -> Batch {
    let record = |(index, value): (usize, &Vec<u8>)| Record {
        offset_delta: i32::try_from(index).expect("it is small"),
        value: Some(value.clone()),
        ..Record::default()
    };
    Batch {
        base_offset: 0,
        partition_leader_epoch: 1,
        attributes: Attributes::DATA,
        last_offset_delta: i32::try_from(values.len()).expect("they are few") - 1,
        base_timestamp_ms: 0,
        max_timestamp_ms: 0,
        producer_id: -1,
        producer_epoch: -1,
        base_sequence: -1,
        records: values.iter().enumerate().map(record).collect(),
    }
}
