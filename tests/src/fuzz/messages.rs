//! Fuzzes the decoder, encoder and JSON output of metadata records and control records.

use krabka_format_disks::dump::OutputFormat;
use krabka_format_formatter::internal::records::kafka::EncodeError;
use krabka_format_formatter::internal::records::kafka::batch::{Attributes, Batch, Record};
use krabka_format_formatter::internal::records::kafka::schema::{
    ControlType, Message, decode_control, decode_metadata,
};

use super::assert_printable;
use super::script::FuzzInput;
use crate::dumped::CapturedDump;

const CONTROL_RECORDS: [ControlType; 5] = [
    ControlType::LeaderChange,
    ControlType::SnapshotHeader,
    ControlType::SnapshotFooter,
    ControlType::KRaftVersion,
    ControlType::KRaftVoters,
];

/// Decodes a message. The first byte chooses its type: one of the control
/// records, or a metadata record.
pub(super) fn check(bytes: &[u8]) {
    let kind = FuzzInput::new(bytes).byte();
    let payload = bytes.get(1..).unwrap_or_default();
    let kind = CONTROL_RECORDS.get(usize::from(kind));
    let decode = |payload: &[u8]| match kind {
        Some(kind) => decode_control(*kind, payload).map_err(|error| error.to_string()),
        None => decode_metadata(Some(payload)).map_err(|error| error.to_string()),
    };
    if kind.is_none() {
        check_undecoded(payload);
    }
    match decode(payload) {
        Ok(message) => check_message(&message, decode),
        Err(error) => assert_printable(&error),
    }
}

/// A dump checks and prints a metadata record without decoding it. Checks that it finds the same
/// errors as the decoder, and prints the same JSON.
fn check_undecoded(payload: &[u8]) {
    let batch = Batch {
        base_offset: 0,
        partition_leader_epoch: 0,
        attributes: Attributes::DATA,
        last_offset_delta: 0,
        base_timestamp_ms: 0,
        max_timestamp_ms: 0,
        producer_id: -1,
        producer_epoch: -1,
        base_sequence: -1,
        records: vec![Record {
            value: Some(payload.to_vec()),
            ..Record::default()
        }],
    };
    let file = batch.encode().expect("it is a batch");
    let decoded = decode_metadata(Some(payload)).ok();
    let is_valid = decoded.as_ref().is_some_and(Message::has_known_version);
    for form in [
        OutputFormat::Text,
        OutputFormat::Json,
        OutputFormat::Verdict,
    ] {
        let dumped = CapturedDump::with_secrets(&file, "__cluster_metadata-0/0.log", form);
        assert_eq!(dumped.code == 0, is_valid, "{dumped:?}");
        if let Some(message) = decoded.as_ref().filter(|_| form != OutputFormat::Verdict) {
            let end = format!("\"data\":{}}}", json(message));
            assert!(dumped.lines.concat().ends_with(&end), "{dumped:?}");
        }
    }
}

/// Checks that a message prints as JSON and survives a round trip. The check accepts an error of
/// the encoder only if a string is too long.
fn check_message(message: &Message, decode: impl Fn(&[u8]) -> Result<Message, String>) {
    let json = json(message);
    assert_printable(&json);
    let object: serde_json::Value = serde_json::from_str(&json).expect(&json);
    assert!(object.is_object(), "{json}");
    match message.encode() {
        Ok(encoded) => {
            let decoded = decode(&encoded).expect("it was encoded");
            assert_eq!(decoded.type_name(), message.type_name());
            assert_eq!(decoded.version(), message.version(), "{json}");
            assert_eq!(self::json(&decoded), json);
            assert_eq!(decoded.encode().as_ref(), Ok(&encoded), "{json}");
        }
        Err(error) => {
            assert_printable(&error.to_string());
            // Each invalid byte was replaced by a character of three bytes, so the text may be
            // too long to encode.
            let is_long = json.contains('\u{fffd}') && json.len() > 32767;
            let is_length_error = matches!(error, EncodeError::FieldTooLong(_));
            assert!(is_long && is_length_error, "{error}: {json}");
        }
    }
}

fn json(message: &Message) -> String {
    let mut json = String::new();
    message.write_json(&mut json);
    json
}
