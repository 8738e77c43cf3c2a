//! The comparison of the requested seed with the records of a formatted metadata log
//! directory.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Difference;
use crate::format::request::Seed;
use crate::format::restored;
use crate::ids::Uuid;
use crate::records::{MetadataRecord, ScramCredential, krabka};
use crate::seed::ScramSpecification;

/// Whether a run compares the requested passwords with the stored keys. Each comparison derives a key,
/// which takes seconds in a WASI interpreter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::format::notes) enum Passwords {
    Compare,
    Skip,
}

/// Finds the requested records that the directory does not have.
pub(super) fn other_seed(
    asked: &Seed,
    found: &[MetadataRecord],
    passwords: Passwords,
) -> Vec<Difference> {
    let mut differences = other_credentials(asked, found, passwords);
    if asked.acls.is_empty() && asked.records.is_empty() {
        return differences;
    }
    // Records are compared in krabka's encoding, which leaves out the generated ids of access
    // control entries. Kafka's encoding leaves out some fields of krabka's encoding. So these
    // fields are added first.
    let mut found = found.to_vec();
    restored::complete(&mut found).ok();
    let found: BTreeSet<Vec<u8>> = found.iter().filter_map(encoded).collect();
    let is_missing = |record: &MetadataRecord| match encoded(record) {
        Some(bytes) => !found.contains(&bytes),
        None => true,
    };
    let principals: Vec<String> = asked
        .acls
        .iter()
        .map(|specification| specification.with_id(Uuid::ZERO))
        .filter(|entry| is_missing(&MetadataRecord::AccessControlEntry(entry.clone())))
        .map(|entry| entry.principal)
        .collect();
    if !principals.is_empty() {
        differences.push(Difference::NoAccessControlEntries { principals });
    }
    let records = asked.records.iter();
    let count = records.filter(|record| is_missing(record)).count();
    if count > 0 {
        differences.push(Difference::NoRecords { count });
    }
    differences
}

fn encoded(record: &MetadataRecord) -> Option<Vec<u8>> {
    krabka::record::encode(record).ok()
}

/// Compares the credentials. If a user has several credentials for one mechanism, only the last one
/// counts. This applies to the request and to the directory.
fn other_credentials(
    asked: &Seed,
    found: &[MetadataRecord],
    passwords: Passwords,
) -> Vec<Difference> {
    let credential = |specification: &ScramSpecification| -> Option<&ScramCredential> {
        let credentials = found.iter().rev().filter_map(|record| match record {
            MetadataRecord::ScramCredential(credential) => Some(credential),
            _ => None,
        });
        let whose = specification.whose();
        let mut matching = credentials
            .filter(|credential| whose == (credential.user.as_str(), credential.mechanism));
        matching.next()
    };
    let (mut missing, mut other) = (Vec::new(), Vec::new());
    for ((user, mechanism), specification) in asked.counting_credentials() {
        let user = format!("{user} ({})", mechanism.name());
        match credential(specification) {
            None => missing.push(user),
            Some(_) if passwords == Passwords::Skip => {}
            Some(credential) if !specification.made(credential) => other.push(user),
            Some(_) => {}
        }
    }
    let missing = (!missing.is_empty()).then_some(Difference::NoCredentials { users: missing });
    let other = (!other.is_empty()).then_some(Difference::OtherCredentials { users: other });
    missing.into_iter().chain(other).collect()
}
