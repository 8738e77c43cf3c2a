//! Compares the requested credentials, ACLs and records with the bootstrap records on disk.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{no_access_control_entries, no_credentials, no_records, other_credentials};
use crate::diagnostics::Diagnostic;
use crate::format::caller_records;
use crate::format::seed::Seed;
use crate::ids::Uuid;
use crate::records::{MetadataRecord, ScramCredential, krabka};

/// The choice whether to compare the requested passwords with the stored keys. Each comparison
/// derives a key, which takes seconds in a WASI interpreter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::format::notes) enum Passwords {
    Compare,
    Skip,
}

/// Finds the requested records that the directory does not have.
pub(super) fn compare_seed(
    requested: &Seed,
    stored: &[MetadataRecord],
    passwords: Passwords,
) -> Vec<Diagnostic> {
    let mut differences = compare_credentials(requested, stored, passwords);
    if requested.acls.is_empty() && requested.records.is_empty() {
        return differences;
    }
    // Compare in krabka's encoding, which omits the generated ids of ACLs. Records read from
    // Kafka's encoding lack some of krabka's fields, so derive those first.
    let mut stored = stored.to_vec();
    caller_records::fill_missing_fields(&mut stored).ok();
    let stored: BTreeSet<Vec<u8>> = stored.iter().filter_map(encode).collect();
    let is_missing = |record: &MetadataRecord| match encode(record) {
        Some(bytes) => !stored.contains(&bytes),
        None => true,
    };
    let principals: Vec<String> = requested
        .acls
        .iter()
        .map(|specification| specification.with_id(Uuid::ZERO))
        .filter(|entry| is_missing(&MetadataRecord::AccessControlEntry(entry.clone())))
        .map(|entry| entry.principal)
        .collect();
    if !principals.is_empty() {
        differences.push(no_access_control_entries(&principals));
    }
    let records = requested.records.iter();
    let count = records.filter(|record| is_missing(record)).count();
    if count > 0 {
        differences.push(no_records(count));
    }
    differences
}

fn encode(record: &MetadataRecord) -> Option<Vec<u8>> {
    krabka::record::encode(record).ok()
}

/// Compares the credentials. If a user has several credentials for one mechanism, only the last one
/// counts. This applies to the request and to the directory.
fn compare_credentials(
    requested: &Seed,
    stored: &[MetadataRecord],
    passwords: Passwords,
) -> Vec<Diagnostic> {
    let credentials = stored.iter().filter_map(|record| match record {
        MetadataRecord::ScramCredential(it) => Some(((it.user.as_str(), it.mechanism), it)),
        _ => None,
    });
    let stored: BTreeMap<_, &ScramCredential> = credentials.collect();
    let mut missing = Vec::new();
    let mut differing = Vec::new();
    for ((user, mechanism), specification) in requested.counting_credentials() {
        let found = stored.get(&(user, mechanism));
        let user = format!("{user} ({})", mechanism.name());
        match found {
            None => missing.push(user),
            Some(_) if passwords == Passwords::Skip => {}
            Some(credential) if !specification.matches_credential(credential) => {
                differing.push(user);
            }
            Some(_) => {}
        }
    }
    let missing = (!missing.is_empty()).then(|| no_credentials(&missing));
    let differing = (!differing.is_empty()).then(|| other_credentials(&differing));
    missing.into_iter().chain(differing).collect()
}
