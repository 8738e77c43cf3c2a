//! The records with which a formatter seeds a metadata log.
//!
//! One model has two encodings:
//!
//! - [`kafka`]: flexible-version messages in record batches v2, big-endian, in
//!   a `KRaft` snapshot (`…-0000000000.checkpoint`);
//! - [`krabka`]: positional fields, little-endian, in `bootstrap.records.bin`
//!   and, for operators, in `bootstrap.json`.
//!
//! The model consists of two enumerations. [`MetadataRecord`] has the contents of the log.
//! [`ControlRecord`] has the records that KRaft itself writes around these contents. Both
//! enumerations may get further variants. A struct without a function `new` gets no further
//! fields, so users of this crate can create it with a struct expression.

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
pub use crc::{crc32c, crc32c_append};
pub use metadata_record::{
    FeatureLevel, LeaderRecoveryState, MetadataRecord, Partition, ScramCredential, ScramMechanism,
    Topic, TopicConfig,
};
#[doc(hidden)]
pub use topic_config::keep_last_configs;
