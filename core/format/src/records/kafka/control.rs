//! Encodes and decodes control records (`ControlRecordType`, `ControlRecordUtils`).
//!
//! The key holds a version and a type. Unlike a metadata record, the value has no frame: it is a
//! bare message whose first field is its version.

use alloc::vec::Vec;

use super::error::EncodeError;
use super::message::{FieldError, Reader};
use super::schema::control_records::{ELECTING_VOTER, ENDPOINT, KRAFT_VERSION_FEATURE, VOTER};
use super::schema::{ControlType, Message, Struct, Value, decode_control, node_id};
use crate::records::control_record::{ControlRecord, LeaderChange, VoterEndpoint, VoterRecord};

/// The version of the key, and of every value.
const VERSION: i16 = 0;

/// The length of a key: two bytes of version and two bytes of type.
const KEY_BYTES: usize = 4;

/// Returns the type of a record.
const fn type_of(record: &ControlRecord) -> ControlType {
    match record {
        ControlRecord::LeaderChange(_) => ControlType::LeaderChange,
        ControlRecord::SnapshotHeader { .. } => ControlType::SnapshotHeader,
        ControlRecord::SnapshotFooter => ControlType::SnapshotFooter,
        ControlRecord::KRaftVersion { .. } => ControlType::KRaftVersion,
        ControlRecord::KRaftVoters { .. } => ControlType::KRaftVoters,
    }
}

/// The reason why a control record cannot be decoded. If Kafka has a text for the reason,
/// the error has the same text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ControlError {
    /// The record has no key.
    #[error("the control record has no key")]
    NoKey,
    /// The record has no value.
    #[error("the control record has no value")]
    NoValue,
    /// The key is shorter than a version and a type.
    #[error(
        "Invalid value size found for control record key. Must have at least {KEY_BYTES} bytes, but found only {0}"
    )]
    KeyLength(usize),
    /// The version of the key is negative.
    #[error("Invalid version found for control record: {0}. May indicate data corruption")]
    KeyVersion(i16),
    /// The version of the marker at the end of a transaction is negative.
    #[error("Invalid version found for end transaction marker: {0}. May indicate data corruption")]
    MarkerVersion(i16),
    /// KRaft has no control records of this type.
    #[error("Unsupported control record type {0}")]
    UnsupportedType(i16),
    /// A field is malformed.
    #[error(transparent)]
    Field(#[from] FieldError),
}

/// Encodes the key and the value of a record.
///
/// # Errors
///
/// [`EncodeError::FieldTooLong`], [`EncodeError::NegativeNodeId`].
pub fn encode(record: &ControlRecord) -> Result<(Vec<u8>, Vec<u8>), EncodeError> {
    let control_type = type_of(record);
    let mut message = Message::new(control_type.schema(), VERSION)?;
    let fields = message.body_mut();
    fields.set("version", VERSION);
    match record {
        ControlRecord::SnapshotHeader {
            last_contained_log_timestamp_ms,
        } => fields.set(
            "lastContainedLogTimestamp",
            *last_contained_log_timestamp_ms,
        ),
        ControlRecord::SnapshotFooter => {}
        ControlRecord::KRaftVersion { level } => fields.set("kRaftVersion", *level),
        ControlRecord::KRaftVoters { voters } => {
            let voters: Result<_, _> = voters.iter().map(voter_value).collect();
            fields.set("voters", Value::Array(voters?));
        }
        ControlRecord::LeaderChange(change) => {
            fields.set("leaderId", node_id("leaderId", change.leader_id)?);
            fields.set("voters", voter_ids_value(&change.voters)?);
            fields.set("grantingVoters", voter_ids_value(&change.granting_voters)?);
        }
    }
    let key = [VERSION, control_type.code()].map(i16::to_be_bytes);
    Ok((key.concat(), message.encode()?))
}

/// Decodes a record from its key and its value.
///
/// # Errors
///
/// Any [`ControlError`], except `MarkerVersion`.
pub fn decode(key: Option<&[u8]>, value: Option<&[u8]>) -> Result<ControlRecord, ControlError> {
    let code = type_code(key)?;
    let control_type = ControlType::from_code(code).ok_or(ControlError::UnsupportedType(code))?;
    let message = decode_control(control_type, value.ok_or(ControlError::NoValue)?)?;
    Ok(read_record(control_type, message.into_body())?)
}

/// The types of the markers at the end of a transaction.
pub const ABORT: i16 = 0;
pub const COMMIT: i16 = 1;

/// Returns the code of the type in a key (`ControlRecordType.parseTypeId`).
pub fn type_code(key: Option<&[u8]>) -> Result<i16, ControlError> {
    let key = key.ok_or(ControlError::NoKey)?;
    if key.len() < KEY_BYTES {
        return Err(ControlError::KeyLength(key.len()));
    }
    let mut reader = Reader::new(key);
    match reader.i16()? {
        version @ ..0 => Err(ControlError::KeyVersion(version)),
        _ => Ok(reader.i16()?),
    }
}

fn read_record(control_type: ControlType, mut fields: Struct) -> Result<ControlRecord, FieldError> {
    Ok(match control_type {
        ControlType::SnapshotHeader => ControlRecord::SnapshotHeader {
            last_contained_log_timestamp_ms: fields.int("lastContainedLogTimestamp")?,
        },
        ControlType::SnapshotFooter => ControlRecord::SnapshotFooter,
        ControlType::KRaftVersion => ControlRecord::KRaftVersion {
            level: fields.int("kRaftVersion")?,
        },
        ControlType::KRaftVoters => ControlRecord::KRaftVoters {
            voters: fields.each("voters", read_voter)?,
        },
        ControlType::LeaderChange => ControlRecord::LeaderChange(LeaderChange {
            leader_id: fields.node_id("leaderId")?,
            voters: fields.each("voters", read_voter_id)?,
            granting_voters: fields.each("grantingVoters", read_voter_id)?,
        }),
    })
}

fn voter_value(voter: &VoterRecord) -> Result<Value, EncodeError> {
    let mut feature = Struct::new(&KRAFT_VERSION_FEATURE);
    feature.set("minSupportedVersion", voter.kraft_version_min);
    feature.set("maxSupportedVersion", voter.kraft_version_max);
    let endpoints: Value = voter.endpoints.iter().map(endpoint_value).collect();
    let mut fields = Struct::new(&VOTER);
    fields.set("voterId", node_id("voterId", voter.voter_id)?);
    fields.set("voterDirectoryId", voter.directory_id);
    fields.set("endpoints", endpoints);
    fields.set("kRaftVersionFeature", feature);
    Ok(fields.into())
}

fn read_voter(mut fields: Struct) -> Result<VoterRecord, FieldError> {
    let mut feature: Struct = fields.take("kRaftVersionFeature")?;
    Ok(VoterRecord {
        voter_id: fields.node_id("voterId")?,
        directory_id: fields.take("voterDirectoryId")?,
        endpoints: fields.each("endpoints", read_endpoint)?,
        kraft_version_min: feature.int("minSupportedVersion")?,
        kraft_version_max: feature.int("maxSupportedVersion")?,
    })
}

fn endpoint_value(endpoint: &VoterEndpoint) -> Value {
    let mut fields = Struct::new(&ENDPOINT);
    fields.set("name", endpoint.name.as_str());
    fields.set("host", endpoint.host.as_str());
    fields.set("port", endpoint.port);
    fields.into()
}

/// Reads the `name`, `host` and `port` fields of a struct.
pub fn read_endpoint(mut fields: Struct) -> Result<VoterEndpoint, FieldError> {
    Ok(VoterEndpoint {
        name: fields.take("name")?,
        host: fields.take("host")?,
        port: fields.int("port")?,
    })
}

fn voter_ids_value(ids: &[i32]) -> Result<Value, EncodeError> {
    let voters: Result<_, _> = ids
        .iter()
        .map(|id| {
            let mut voter = Struct::new(&ELECTING_VOTER);
            voter.set("voterId", node_id("voterId", *id)?);
            Ok(voter.into())
        })
        .collect();
    voters.map(Value::Array)
}

fn read_voter_id(mut fields: Struct) -> Result<i32, FieldError> {
    fields.node_id("voterId")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::records::testing::unhex;
    use alloc::vec;

    /// Version 0 of `LeaderChangeMessage` as Kafka 4.3.1 writes it.
    #[test]
    fn a_leader_change_is_encoded_as_in_kafka() {
        let change = ControlRecord::LeaderChange(LeaderChange {
            leader_id: 3,
            voters: vec![3, 4],
            granting_voters: vec![3],
        });
        let key = unhex("00000002");
        let value = unhex("000000000003030000000300000000040002000000030000");
        assert_eq!(encode(&change), Ok((key.clone(), value.clone())));
        assert_eq!(decode(Some(&key), Some(&value)), Ok(change));
    }

    #[test]
    fn refuses_malformed_control_records() {
        let underflow = ControlError::Field(FieldError::Underflow { needed: 2, left: 0 });
        let array = ControlError::Field(FieldError::ArrayLength {
            length: i32::MAX.cast_unsigned() - 1,
            left: 0,
        });
        for (key, value, error) in [
            (None, None, ControlError::NoKey),
            (Some("000000"), None, ControlError::KeyLength(3)),
            (Some("ffff0003"), None, ControlError::KeyVersion(-1)),
            (Some("00000000"), None, ControlError::UnsupportedType(0)),
            (Some("00000007"), None, ControlError::UnsupportedType(7)),
            (Some("00000004"), None, ControlError::NoValue),
            (Some("00000005"), Some("0000"), underflow),
            (Some("00000006"), Some("0000ffffffff07"), array),
        ] {
            let key = key.map(unhex);
            let value = value.map(unhex);
            let result = decode(key.as_deref(), value.as_deref());
            assert_eq!(result, Err(error), "{key:?} {value:?}");
        }
    }
}
