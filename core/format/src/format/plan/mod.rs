//! The plan: a pure function of the request, the survey, entropy and the time. A [`Plan`]
//! is a value: it can be printed, compared and carried out.
//!
//! A plan has four parts, in this order (`docs/internals/durability.md` has the
//! reasons):
//!
//! 1. missing directories on the paths to the log directories are created, level
//!    by level, and their parents are synced;
//! 2. every directory is staged: its files are written, with
//!    `meta.properties` under its temporary name;
//! 3. every file and every directory with new entries is synced;
//! 4. every directory is published, the metadata log directory last:
//!    `meta.properties` gets its final name, and the directory is synced again.
//!
//! If a run that formats the metadata log directory is interrupted after it has published only some
//! directories, the metadata log directory therefore has staged files on stable storage. They show
//! the next run that it has to finish the job (INV-1, INV-2).

mod contents;
mod ids;
mod planned;
mod private_log;

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::error::FormatError;
use super::platform::{Job, JobRunner};
use super::request::CheckedRequest;
use super::seed::Seed;
use crate::diagnostics;
use crate::ids::{ClusterId, Entropy, EntropyError, Uuid};
use crate::layout::Layout;
use crate::log_directories::{State, Survey, SurveyedDirectory};
use crate::records::{AccessControlEntry, MetadataRecord, ScramCredential};
use crate::seed::ScramSpecification;

pub use super::planned_file::PlannedFile;
pub use contents::voter_record;
pub(crate) use planned::PlannedDirectory;
pub use planned::{IdSource, Plan};

/// Creates the plan of a run.
///
/// The checks are in the order of docs/reference/format.md: foreign directories, an unreadable
/// metadata log directory, formatted directories that disagree, already formatted directories, a
/// metadata log in a data directory. The last check refuses a requested directory id that another
/// log directory has.
///
/// # Errors
/// If a check fails, a [`FormatError`] with the exit code
/// [`ExitCode::Directory`](crate::exit_code::ExitCode::Directory). If no ids or salts can be
/// generated, [`FormatError::Entropy`]. If a record cannot be encoded:
/// [`FormatError::ZeroCheckpoint`] or [`FormatError::BootstrapRecords`].
pub fn plan(
    request: &CheckedRequest,
    survey: &Survey,
    entropy: &mut dyn Entropy,
    now_ms: i64,
    run_jobs: JobRunner,
) -> Result<Plan, FormatError> {
    let stored_cluster_id = check_directories(request, survey)?;
    let ids = ids::choose(request, survey, stored_cluster_id, entropy)?;
    let seed = if ids.directories.iter().any(|assigned| assigned.index == 0) {
        seed_records(request.seed(), request.derives_keys, entropy, run_jobs)?
    } else {
        Vec::new()
    };
    contents::build_plan(request, survey, &ids, seed, now_ms)
}

/// Refuses directories that the run must not format. Returns the cluster id of the formatted ones.
fn check_directories(
    request: &CheckedRequest,
    survey: &Survey,
) -> Result<Option<ClusterId>, FormatError> {
    refuse_foreign(request, survey)?;
    if let Some((path, _)) = survey.unreadable_metadata() {
        return Err(FormatError::MetadataLogDirectory { path });
    }
    let requested = ids::requested_cluster_id(request, survey);
    let stored_cluster_id = diagnostics::verify(survey, requested.as_deref(), request.node_id)?;
    ids::check_metadata_directory_id(request, survey)?;
    refuse_formatted(request, survey)?;
    // Strimzi moves a metadata log with `kafka-storage`: it formats the new directory first, and
    // then deletes the old log.
    if !request.like_kafka_storage {
        refuse_second_metadata_log(survey)?;
    }
    refuse_deferred_errors(request, survey)?;
    Ok(stored_cluster_id)
}

/// Returns the bootstrap records other than feature levels: the caller's records, the credentials,
/// and then the ACLs without duplicates.
fn seed_records(
    seed: &Seed,
    derives_keys: bool,
    entropy: &mut dyn Entropy,
    run_jobs: JobRunner,
) -> Result<Vec<MetadataRecord>, EntropyError> {
    let mut records = seed.records.clone();
    if derives_keys {
        let credentials = derive_credentials(&seed.credentials, entropy, run_jobs)?;
        records.extend(credentials.into_iter().map(MetadataRecord::ScramCredential));
    }
    for specification in &seed.acls {
        let entry = specification.entry(entropy)?;
        records.push(MetadataRecord::AccessControlEntry(entry));
    }
    deduplicate_acls(&mut records);
    for record in &mut records {
        // krabka's encoding leaves out the id.
        if let MetadataRecord::AccessControlEntry(entry) = record
            && entry.id == Uuid::ZERO
        {
            entry.id = Uuid::generate(entropy, &|_| false)?;
        }
    }
    Ok(records)
}

/// Draws the salts in order, so that the records do not depend on the order of the jobs.
fn derive_credentials(
    specifications: &[ScramSpecification],
    entropy: &mut dyn Entropy,
    run_jobs: JobRunner,
) -> Result<Vec<ScramCredential>, EntropyError> {
    let mut credentials = Vec::new();
    for specification in specifications {
        credentials.push(specification.salted(entropy)?);
    }
    let mut jobs: Vec<Job<'_>> = Vec::new();
    for (specification, credential) in specifications.iter().zip(&mut credentials) {
        jobs.push(Box::new(move || specification.add_keys(credential)));
    }
    run_jobs(&mut jobs);
    drop(jobs);
    Ok(credentials)
}

/// Removes ACLs that equal an earlier one, apart from the id. Kafka's authorizer fails on
/// duplicates, and then starts without any ACL.
fn deduplicate_acls(records: &mut Vec<MetadataRecord>) {
    let mut known = BTreeSet::new();
    records.retain(|record| match record {
        MetadataRecord::AccessControlEntry(entry) => known.insert(AccessControlEntry {
            id: Uuid::ZERO,
            ..entry.clone()
        }),
        _ => true,
    });
}

/// Raises the errors of invalid values that a rerun may ignore, if this run needs those values.
fn refuse_deferred_errors(request: &CheckedRequest, survey: &Survey) -> Result<(), FormatError> {
    let directories = &survey.directories;
    let formats_metadata = directories.first().is_some_and(SurveyedDirectory::is_new);
    let formats_any = directories.iter().any(SurveyedDirectory::is_new);
    request
        .deferred
        .refuse_if_needed(formats_metadata, formats_any)?;
    if formats_metadata {
        request.check_newer_kafka()?;
    }
    Ok(())
}

/// Refuses a directory with foreign entries, or with a symbolic link as its `meta.properties`.
///
/// Kafka follows such a link, so the node may be in service. A restart that has nothing to format
/// therefore accepts it.
fn refuse_foreign(request: &CheckedRequest, survey: &Survey) -> Result<(), FormatError> {
    let knows_cluster = request.cluster_id.is_some() || survey.formatted().next().is_some();
    let is_restart = request.layout == Layout::Kafka && request.ignore_formatted && knows_cluster;
    if is_restart && survey.directories.iter().all(SurveyedDirectory::is_marked) {
        return Ok(());
    }
    survey
        .foreign()
        .map_or(Ok(()), |foreign| Err(foreign.into()))
}

/// Refuses a formatted directory, unless the user gave `--ignore-formatted`, or an interrupted run
/// may have published the directory.
fn refuse_formatted(request: &CheckedRequest, survey: &Survey) -> Result<(), FormatError> {
    if request.ignore_formatted || survey.unfinished_publication().is_some() {
        return Ok(());
    }
    match survey.formatted().next() {
        Some((directory, _)) => Err(FormatError::AlreadyFormatted {
            path: directory.path.clone(),
        }),
        None => Ok(()),
    }
}

/// Refuses to format a metadata log directory if a data directory holds a metadata log. If the
/// metadata log directory is formatted already, a note is enough.
fn refuse_second_metadata_log(survey: &Survey) -> Result<(), FormatError> {
    match (survey.directories.first(), survey.misplaced_log()) {
        (Some(metadata), Some(misplaced)) if !matches!(metadata.state, State::Formatted(_)) => {
            Err(misplaced.into())
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec;

    use crate::ids::{DirectoryId, Entropy};
    use crate::seed::AclSpecification;

    struct CountingEntropy(u8);

    impl Entropy for CountingEntropy {
        fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
            self.0 += 1;
            Ok([self.0; 16])
        }
    }

    fn specification(resource: &str) -> AclSpecification {
        let text = "principal=User:a,host=*,operation=All,permission=Deny,resource=";
        AclSpecification::parse(&[text, resource].concat()).unwrap()
    }

    /// The records of a caller may come from krabka's encoding, which leaves out the ids of access
    /// control entries.
    #[test]
    fn each_entry_is_written_once_with_its_own_id() {
        let read = |resource| {
            let entry = specification(resource).with_id(Uuid::ZERO);
            MetadataRecord::AccessControlEntry(entry)
        };
        let given = ["Topic:v", "Topic:t:Literal", "Topic:t:Prefixed", "Topic:v"];
        let seed = Seed {
            records: vec![read("Topic:t"), read("Topic:u"), read("Topic:t")],
            acls: given.map(specification).into(),
            ..Seed::default()
        };
        let records = seed_records(
            &seed,
            true,
            &mut CountingEntropy(0),
            crate::format::run_in_turn,
        )
        .unwrap();
        let entries = records.iter().map(|record| match record {
            MetadataRecord::AccessControlEntry(entry) => entry,
            other => panic!("{other:?}"),
        });
        let names: Vec<&str> = entries.clone().map(|entry| &*entry.resource_name).collect();
        assert_eq!(names, ["t", "u", "v", "t"]);
        let ids: BTreeSet<Uuid> = entries.map(|entry| entry.id).collect();
        assert_eq!(ids.len(), 4);
        assert!(ids.into_iter().all(|id| !DirectoryId(id).is_reserved()));
    }
}
