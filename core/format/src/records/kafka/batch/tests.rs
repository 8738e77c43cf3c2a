//! Compares the batch encoder with bytes that Kafka wrote.

use alloc::vec;

use super::*;
use crate::records::testing::unhex;

/// The second batch of a `bootstrap.checkpoint` that Kafka 4.3.1 wrote for release 3.3-IV3.
/// Its only record is a feature level.
const REAL: &str = "00000000000000010000004f00000000028836b02f000000000000\
     000001a22b39fe57000001a22b39fe57ffffffffffffffffffffffffffff00000001\
     3a000000012e010c00116d657461646174612e76657273696f6e00070000";

fn real() -> Batch {
    Batch {
        base_offset: 1,
        partition_leader_epoch: 0,
        attributes: Attributes::DATA,
        last_offset_delta: 0,
        base_timestamp_ms: 1_796_021_550_679,
        max_timestamp_ms: 1_796_021_550_679,
        producer_id: -1,
        producer_epoch: -1,
        base_sequence: -1,
        records: vec![Record {
            value: Some(unhex("010c00116d657461646174612e76657273696f6e000700")),
            ..Record::default()
        }],
    }
}

#[test]
fn a_batch_is_written_as_kafka_writes_it() {
    assert_eq!(real().encode(), Ok(unhex(REAL)));
}

#[test]
fn the_debug_form_of_a_record_shows_no_bytes() {
    let shown = alloc::format!("{:?}", real().records);
    assert!(shown.contains("value: Some(<23 bytes>)"), "{shown}");
}
