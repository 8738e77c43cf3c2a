//! The records of a metadata log, and their encodings.
//!
//! The same record types have two encodings:
//!
//! - `kafka`: flexible-version messages in record batches v2, big-endian, in
//!   a `KRaft` snapshot (`…-0000000000.checkpoint`);
//! - `krabka`: positional fields, little-endian, in `bootstrap.records.bin`
//!   and, for operators, in `bootstrap.json`.
//!
//! [`MetadataRecord`] covers the bootstrap records, which a new cluster starts with.
//! [`ControlRecord`] covers the records that KRaft writes around them. Both enums may gain
//! variants. A struct without a `new` function will not gain fields, so it can be built with a
//! struct literal.

mod access_control;
mod client_quota;
pub(crate) mod control_record;
pub(crate) mod crc;
#[expect(
    missing_docs,
    clippy::missing_errors_doc,
    reason = "the module is internal"
)]
pub(crate) mod kafka;
pub(crate) mod krabka;
mod metadata_record;
#[cfg(test)]
mod testing;
pub(crate) mod topic_config;

pub use crate::layout::BOOTSTRAP_RECORDS;
pub use access_control::{
    AccessControlEntry, AclOperation, AclPermission, PatternType, ResourceType,
};
pub use client_quota::{ClientQuota, QuotaEntity};
pub(crate) use control_record::{ControlRecord, VoterEndpoint, VoterRecord};
pub use kafka::snapshot::read_checkpoint;
pub use krabka::read_records_file;
pub use metadata_record::{
    FeatureLevel, LeaderRecoveryState, MetadataRecord, Partition, ScramCredential, ScramMechanism,
    Topic, TopicConfig,
};
pub(crate) use topic_config::keep_last_configs;

/// The capacity with which the encoding of a record begins. Most records fit, and growing a vector
/// takes longer than encoding one.
const USUAL_RECORD_BYTES: usize = 128;
