//! The record by which `finish.sh` recognises the restore of its own kit.
//!
//! Elections raise every epoch, so none identifies a restore for long. A quota for an unused client
//! id limits nobody, and the next restore replaces it. An unknown broker setting would not do:
//! `kafka-configs` of 3.9 takes it for a password, and then refuses other changes.

use alloc::vec::Vec;

use krabka_format_formatter::internal::records::kafka::{EncodeError, metadata};
use krabka_format_formatter::records::{ClientQuota, MetadataRecord, QuotaEntity};

/// `Identity.java` has the same two names.
const CLIENT_ID: &str = "krabka-format-restore";
const QUOTA: &str = "controller_mutation_rate";

pub(super) fn record(quorum_epoch: i32) -> Result<Vec<u8>, EncodeError> {
    let entity = QuotaEntity::new("client-id", Some(CLIENT_ID));
    let quota = ClientQuota::new([entity].into(), QUOTA, Some(quorum_epoch.into()));
    metadata::encode(&MetadataRecord::ClientQuota(quota), 0)
}
