//! Values of records, compared with the results of Apache Kafka 4.4.0.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};
use alloc::{format, vec};
use core::error::Error;

use super::*;
use crate::records::kafka::message::FieldError;
use crate::records::kafka::varint::write_unsigned;
use crate::records::testing::unhex;

/// Values of records, each with the result of Kafka's reader. Kafka wrote some of the
/// values. The others are damaged or made up.
const KAFKA: &str = include_str!(concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../tests/data/kafka-messages/kafka-4.4.0.tsv"
));

fn rows() -> impl Iterator<Item = Vec<&'static str>> {
    let rows = KAFKA.lines().filter(|row| !row.starts_with('#'));
    rows.map(|row| row.split('\t').collect())
}

fn decode(kind: &str, value: &[u8]) -> Result<Message, Box<dyn Error>> {
    let control_type = match kind {
        "METADATA" => return Ok(decode_metadata(Some(value))?),
        "LEADER_CHANGE" => ControlType::LeaderChange,
        "SNAPSHOT_HEADER" => ControlType::SnapshotHeader,
        "SNAPSHOT_FOOTER" => ControlType::SnapshotFooter,
        "KRAFT_VERSION" => ControlType::KRaftVersion,
        "KRAFT_VOTERS" => ControlType::KRaftVoters,
        _ => panic!("{kind}"),
    };
    Ok(decode_control(control_type, value)?)
}

fn json(message: &Message) -> String {
    let mut out = String::new();
    message.write_json(&mut out);
    out
}

/// Returns the result of decoding a value, in the form of the last columns of its row.
fn result_columns(kind: &str, result: &Result<Message, Box<dyn Error>>) -> Vec<String> {
    match result {
        Ok(message) => vec![
            "OK".into(),
            message.type_name().into(),
            message.version().to_string(),
            json(message),
        ],
        Err(error) if kind == "METADATA" => {
            let cause = error.source().map(ToString::to_string);
            vec!["ERR".into(), error.to_string(), cause.unwrap_or("-".into())]
        }
        Err(error) => vec!["ERR".into(), error.to_string()],
    }
}

#[test]
fn values_are_read_as_kafka_reads_them() {
    let mut counts = [0; 2];
    for row in rows() {
        let [kind, _, hex, expected @ ..] = row.as_slice() else {
            panic!("{row:?}");
        };
        let mut actual = result_columns(kind, &decode(kind, &unhex(hex)));
        // Java's error has no text if the bytes end inside a number.
        let text = actual.last_mut().unwrap();
        if expected.last() == Some(&"-") && text.starts_with("Error reading byte array") {
            *text = "-".into();
        }
        // Kafka escapes only the control characters below U+0020.
        let mut expected: Vec<String> = expected.iter().map(ToString::to_string).collect();
        let others = ['\u{61c}', '\u{200e}', '\u{200f}'].into_iter();
        let others = others.chain('\u{2028}'..='\u{202e}');
        let others = others.chain('\u{2066}'..='\u{2069}');
        for harmful in ('\u{7f}'..='\u{9f}').chain(others) {
            let escaped = alloc::format!("\\u{:04X}", u32::from(harmful));
            for text in &mut expected {
                *text = text.replace(harmful, &escaped);
            }
        }
        assert_eq!(actual, expected, "{hex}");
        counts[usize::from(expected[0] == "ERR")] += 1;
    }
    assert_eq!(counts, [373, 240]);
}

/// Returns the JSON of a metadata record that is printed without being decoded.
fn direct_json(value: &[u8]) -> Option<(&'static str, i16, String)> {
    let message = EncodedMessage::read(value)?;
    let mut out = String::new();
    message.write_json(&mut out)?;
    Some((message.type_name(), message.version(), out))
}

#[test]
fn encoded_records_print_as_decoded_ones() {
    let mut printed = 0;
    for row in rows().filter(|row| row[0] == "METADATA") {
        let value = unhex(row[2]);
        let values = (0..value.len()).flat_map(|at| {
            let cut = value[..at].to_vec();
            let changed = [0, 1, 2, 0x7f, 0x80, 0xff].map(|byte| {
                let mut value = value.clone();
                value[at] = byte;
                value
            });
            [cut].into_iter().chain(changed)
        });
        for value in values.chain([value.clone()]) {
            let decoded = decode_metadata(Some(&value));
            assert_eq!(
                EncodedMessage::read(&value).is_some_and(|message| message.is_well_formed()),
                decoded.is_ok_and(|message| message.has_known_version()),
                "{value:02x?}"
            );
            if let Some(direct) = direct_json(&value) {
                let message = decode_metadata(Some(&value)).unwrap();
                assert!(message.has_known_version());
                let expected = (message.type_name(), message.version(), json(&message));
                assert_eq!(direct, expected, "{value:02x?}");
            }
        }
        printed += u32::from(row[1] == "WRITTEN" && direct_json(&value).is_some());
    }
    // Kafka wrote 218 records. In 8 of them, the tagged fields have another order than the schema.
    assert_eq!(printed, 210);
}

#[test]
fn encodes_kafkas_values_to_the_same_bytes() {
    let mut written = BTreeSet::new();
    for row in rows().filter(|row| row[1] == "WRITTEN") {
        let value = unhex(row[2]);
        let message = decode(row[0], &value).unwrap();
        assert_eq!(message.encode(), Ok(value), "{}", row[2]);
        written.insert((message.type_name(), message.version()));
    }
    for schema in metadata_records::ALL {
        for version in 0..=schema.max_version {
            assert!(written.contains(&(schema.body.name, version)), "{schema:?}");
        }
    }
    assert_eq!(written.len(), 38 + 5);
}

#[test]
fn a_record_without_a_value_has_no_frame() {
    assert_eq!(
        decode_metadata(None).unwrap_err().to_string(),
        "Error while reading frame version"
    );
}

#[test]
fn the_types_have_kafkas_names_in_the_order_of_their_keys() {
    assert_eq!(METADATA_TYPE_NAMES.len(), 27);
    assert_eq!(METADATA_TYPE_NAMES[0], "REGISTER_BROKER_RECORD");
    assert_eq!(METADATA_TYPE_NAMES[26], "UNREGISTER_CONTROLLER_RECORD");
    let keys = metadata_records::ALL.map(|schema| schema.api_key);
    assert!(keys.is_sorted_by(|a, b| a < b), "{keys:?}");
}

#[test]
fn fields_are_found_by_name() {
    let value = unhex("010200076f72646572730102030405060708090a0b0c0d0e0f1000");
    let message = decode_metadata(Some(&value)).unwrap();
    assert_eq!(message.field("name"), Some(&Value::String("orders".into())));
    assert_eq!(message.field("Name"), None);

    // The tagged fields are left out, and have their defaults.
    let value = unhex(
        "010500000000000000000000000000000000000000000000"
            .replace(' ', "")
            .as_str(),
    );
    let message = decode_metadata(Some(&value)).unwrap();
    assert_eq!(message.field("isr"), Some(&Value::Null));
    assert_eq!(message.field("leader"), Some(&Value::Int(-2)));
}

/// Returns a `ClearElrRecord` with this many empty, unknown tagged fields.
fn tagged(count: u32) -> Vec<u8> {
    let mut bytes = vec![1, 28, 0, 1];
    write_unsigned(&mut bytes, count);
    for tag in 0..count {
        write_unsigned(&mut bytes, tag);
        write_unsigned(&mut bytes, 0);
    }
    bytes
}

/// Returns a `DelegationTokenRecord` with this many empty renewers.
fn renewers(count: u32) -> Vec<u8> {
    let mut bytes = vec![1, 10, 0, 1, 1];
    write_unsigned(&mut bytes, count + 1);
    bytes.extend(vec![1; count.try_into().unwrap()]);
    bytes.extend([0; 24]);
    bytes.extend([1, 0]);
    bytes
}

/// Kafka 4.4.0 has these limits. In Kafka 4.3.1, the number of remaining bytes is the only
/// limit.
#[test]
fn refuses_more_elements_or_tagged_fields_than_kafka_reads() {
    for (within, beyond, cause) in [
        (
            tagged(10_000),
            tagged(10_001),
            FieldError::TooManyTaggedFields(10_001),
        ),
        (
            renewers(1_000_000),
            renewers(1_000_001),
            FieldError::TooManyElements(1_000_001),
        ),
    ] {
        assert!(decode_metadata(Some(&within)).is_ok(), "{cause}");
        let error = decode_metadata(Some(&beyond)).unwrap_err();
        assert_eq!(error.source().unwrap().to_string(), cause.to_string());
    }
}

/// Returns a `PartitionRecord` with these numbers of replicas and of in-sync replicas.
fn partition(replicas: u32, isr: u32) -> Vec<u8> {
    let mut bytes = vec![1, 3, 0];
    bytes.extend([0; 20]);
    for count in [replicas, isr, 0, 0] {
        write_unsigned(&mut bytes, count + 1);
        bytes.extend(vec![0; 4 * usize::try_from(count).unwrap()]);
    }
    bytes.extend([0; 13]);
    bytes
}

/// Kafka limits each array, but not their total. A compressed record of a few KB can have many
/// arrays of a million elements.
#[test]
fn refuses_arrays_that_have_too_many_elements_together() {
    let within = partition(500_000, 500_000);
    assert!(decode_metadata(Some(&within)).is_ok());
    assert!(direct_json(&within).is_some());
    let beyond = partition(500_000, 500_001);
    let error = decode_metadata(Some(&beyond)).unwrap_err();
    assert_eq!(
        error.source().unwrap().to_string(),
        FieldError::TooManyInAll.to_string()
    );
    assert_eq!(direct_json(&beyond), None);
}

#[test]
fn refuses_a_false_length_before_it_allocates() {
    // The value states 16777214 renewers, but only two bytes are left.
    let value = unhex("010a000101ffffff070101");
    assert_eq!(
        decode_metadata(Some(&value))
            .unwrap_err()
            .source()
            .unwrap()
            .to_string(),
        "Tried to allocate a collection of size 16777214, but there are only 2 bytes remaining."
    );
}

/// A string of 32767 invalid UTF-8 bytes is read as 32767 replacement characters. Together,
/// they are too long to be written.
#[test]
fn a_string_of_replacements_can_be_too_long_to_be_written() {
    let mut bytes = vec![1, 28, 0];
    write_unsigned(&mut bytes, 32_768);
    bytes.extend(vec![0xff; 32_767]);
    bytes.extend([0]);
    let message = decode_metadata(Some(&bytes)).unwrap();
    assert_eq!(
        message.encode(),
        Err(EncodeError::FieldTooLong("topicName"))
    );
}

#[test]
fn the_debug_form_shows_no_key_material() {
    let value = unhex(
        "010b0006616c696365020401020303050642070000200000"
            .replace(' ', "")
            .as_str(),
    );
    let message = decode_metadata(Some(&value));
    let shown = format!("{message:?}");
    assert!(!shown.contains("66"), "{shown}");
}

#[test]
fn the_schemas_are_those_of_the_newest_release() {
    for api_key in 0..100 {
        let mut schemas = metadata_records::ALL.iter();
        let schema = schemas.find(|schema| schema.api_key == api_key);
        let max_version = schema.map_or(-1, |schema| schema.max_version);
        let reads = |version| crate::features::KafkaRelease::LATEST.reads_record(api_key, version);
        assert!(max_version < 0 || reads(max_version), "type {api_key}");
        assert!(
            !reads(max_version + 1),
            "metadata_records.rs lacks a version of type {api_key}"
        );
    }
}
