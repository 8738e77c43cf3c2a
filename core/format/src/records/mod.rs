//! The records of a metadata log, and their encodings.
//!
//! The same record types have two encodings:
//!
//! - [`kafka`]: flexible-version messages in record batches v2, big-endian, in
//!   a `KRaft` snapshot (`…-0000000000.checkpoint`);
//! - [`krabka`]: positional fields, little-endian, in `bootstrap.records.bin`
//!   and, for operators, in `bootstrap.json`.
//!
//! [`MetadataRecord`] covers the bootstrap records, which a new cluster starts with.
//! [`ControlRecord`] covers the records that KRaft writes around them. Both enums may gain
//! variants. A struct without a `new` function will not gain fields, so it can be built with a
//! struct literal.

mod access_control;
mod client_quota;
mod control_record;
mod crc;
pub mod kafka;
pub mod krabka;
mod metadata_record;
#[cfg(test)]
mod testing;
mod topic_config;

pub use access_control::{
    AccessControlEntry, AclOperation, AclPermission, PatternType, ResourceType,
};
pub use client_quota::{ClientQuota, QuotaEntity};
pub use control_record::{ControlRecord, LeaderChange, VoterEndpoint, VoterRecord};
#[doc(hidden)]
pub use crc::CRC_32;
pub use crc::{crc32c, crc32c_append};
pub use metadata_record::{
    FeatureLevel, LeaderRecoveryState, MetadataRecord, Partition, ScramCredential, ScramMechanism,
    Topic, TopicConfig,
};
#[doc(hidden)]
pub use topic_config::keep_last_configs;
