//! Checks that the bootstrap files of a directory exist, are valid, and let the node vote.
//!
//! In the names of problems, *first* means what Kafka calls initial voters and bootstrap records.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::DoctorEffect::{Degraded, MayNotStart, Note};
use super::diagnostic::Diagnostic;
use super::effect::DoctorEffect;
use super::other_product;
use super::rule::{Detail, declare_rules};
use crate::diagnostics::bootstrap_files::{BootstrapFiles, MetadataLogState, UnreadReason};
use crate::diagnostics::facts::DirectoryFacts;
use crate::diagnostics::remedy::Remedy;
use crate::filesystem::join;
use crate::ids::Uuid;
use crate::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, Layout, METADATA_PARTITION,
    ZERO_CHECKPOINT,
};

declare_rules! {
    fn not_a_first_voter(found: Detail<'_>, checkpoint: &str, expected: Uuid, node_id: i32) {
        code: NotAVoter,
        doctor: Degraded,
        message: "meta.properties has {found}, but {checkpoint} has {expected} for voter \
                  {node_id}: this node cannot vote",
    }

    fn bootstrap_too_large() {
        code: TooLarge,
        doctor: Note,
        message: "is too large to check: krabka-format dump shows its records",
        meaning: "The file is too large to be held in memory, or `--state` needs a snapshot that \
                  is longer than `--max-bytes`.",
        advice: "Check the path, or raise `--max-bytes`. If `info` names a file with bootstrap \
                 records, no action is needed: `dump` shows the records.",
    }

    fn bootstrap_unusual() {
        code: BootstrapRecords,
        doctor: MayNotStart,
        message: "was not written by a formatter: krabka-format dump shows its records.",
    }

    pub fn bootstrap_damaged() {
        code: BootstrapRecords,
        doctor: ByState,
        message: "is corrupt: krabka-format dump shows where",
    }

    fn voters_record_missing() {
        code: VotersRecordMissing,
        doctor: ByState,
        message: "has no VotersRecord, so a krabka controller cannot start from it. A broker-only \
                  node is fine",
        meaning: "An older krabka-format release wrote the zero checkpoint for \
                  `--no-initial-controllers`. A krabka controller does not start from it; a \
                  broker-only node does.",
        advice: "Replace the bootstrap files as the message says.",
    }

    fn zero_checkpoint_missing(log: &str, checkpoint: &str) {
        code: FilesDisagree,
        doctor: ByState,
        message: "{log} has neither a log nor {checkpoint}, so the node does not know its voters",
    }

    fn log_emptied(log: &str) {
        code: MetadataLogMissing,
        doctor: Degraded,
        message: "{log} is empty, although a node has used the directory",
    }

    fn only_the_manifest(records: &str, manifest: &str) {
        code: FilesDisagree,
        doctor: ByState,
        message: "{records} is missing, and no node reads the copy in {manifest}",
    }

    fn first_records_missing(file: &str) {
        code: FilesDisagree,
        doctor: ByState,
        message: "{file} is missing, so the cluster would start with no users and default features",
    }
}

/// Checks the bootstrap files that were read, for a node whose `process.roles` are unknown.
pub fn check(directory: &DirectoryFacts) -> Vec<Diagnostic> {
    let records = directory.bootstrap.records().unwrap_or_default();
    if records.iter().any(other_product::sets_its_feature) {
        return Vec::from([other_product::finding(Note, &directory.path)]);
    }
    let mut findings = check_files(directory);
    findings.extend(check_voters_record(directory, Note));
    findings
}

/// Runs the checks that do not depend on the node's roles.
pub fn check_files(directory: &DirectoryFacts) -> Vec<Diagnostic> {
    let path = &directory.path;
    let files = &directory.bootstrap;
    let checkpoint = join(METADATA_PARTITION, ZERO_CHECKPOINT);
    // No node needs the manifest. If it is too large, the comparison of the files reports that.
    let manifest = files.manifest.as_ref().err();
    let mut findings = Vec::new();
    for (name, reason) in [
        (METADATA_PARTITION, files.log.as_ref().err()),
        (&checkpoint, files.zero_checkpoint.as_ref().err()),
        (BOOTSTRAP_RECORDS, files.krabka_records.as_ref().err()),
        (BOOTSTRAP_CHECKPOINT, files.kafka_checkpoint.as_ref().err()),
        (
            BOOTSTRAP_MANIFEST,
            manifest.filter(|reason| **reason != UnreadReason::TooLarge),
        ),
    ] {
        findings.extend(reason.and_then(|reason| unread_file_finding(&join(path, name), reason)));
    }
    let missing_file_finding = |problem: Diagnostic| {
        problem
            .in_directory(path)
            .with_effect(Degraded)
            .with(replace_bootstrap_files())
    };
    if files.log == Ok(MetadataLogState::Empty) && directory.broker_data.is_some() {
        // Do not advise new bootstrap files: they would start an empty cluster beside the
        // partitions.
        findings.push(
            log_emptied(METADATA_PARTITION)
                .in_directory(path)
                .with(run_doctor_remedy()),
        );
    } else {
        findings.extend(missing_file_problem(files).map(missing_file_finding));
    }
    findings.extend(check_voter_directory_id(directory).map(|problem| problem.in_directory(path)));
    findings
}

/// Reports a zero checkpoint without a `VotersRecord`, as earlier releases wrote for
/// `--no-initial-controllers`. The caller passes the consequence, since only a controller fails.
pub fn check_voters_record(
    directory: &DirectoryFacts,
    consequence: DoctorEffect,
) -> Option<Diagnostic> {
    let file = directory.bootstrap.zero_checkpoint.as_ref().ok()?;
    let is_incomplete = file.kraft_version.is_some() && file.voters.is_none();
    (is_incomplete && directory.layout == Some(Layout::Krabka)).then(|| {
        let path = join(&directory.path, &join(METADATA_PARTITION, ZERO_CHECKPOINT));
        voters_record_missing()
            .at_path(&path)
            .with_effect(consequence)
            .with(replace_bootstrap_files())
    })
}

fn unread_file_finding(path: &str, reason: &UnreadReason) -> Option<Diagnostic> {
    Some(match reason {
        UnreadReason::NotRead | UnreadReason::Missing => return None,
        UnreadReason::TooLarge => bootstrap_too_large().at_path(path),
        UnreadReason::Unreadable(fault) => Diagnostic::unread(&fault.clone().at(path)),
        UnreadReason::NotFromFormatter => bootstrap_unusual().at_path(path),
        UnreadReason::Damaged => bootstrap_damaged()
            .at_path(path)
            .with_effect(MayNotStart)
            .with(replace_bootstrap_files()),
    })
}

/// Reports a missing file that the first start needs, if the other files show that it was written.
pub fn missing_file_problem(files: &BootstrapFiles) -> Option<Diagnostic> {
    let has_manifest = files.has_unread_manifest || files.manifest.is_ok();
    Some(match (&files.log, &files.krabka_records) {
        (Ok(MetadataLogState::Written), _) => return None,
        (Ok(MetadataLogState::Empty), _) if !files.may_have_private_log() => {
            zero_checkpoint_missing(METADATA_PARTITION, ZERO_CHECKPOINT)
        }
        (_, Err(UnreadReason::Missing)) if has_manifest => {
            only_the_manifest(BOOTSTRAP_RECORDS, BOOTSTRAP_MANIFEST)
        }
        (Ok(MetadataLogState::OnlyZeroCheckpoint), _)
            if files.records() == Err(&UnreadReason::Missing) =>
        {
            first_records_missing(BOOTSTRAP_CHECKPOINT)
        }
        _ => return None,
    })
}

/// Compares the directory id with this node's entry in the initial voters. The check applies only
/// before the first start, since the voters may change afterwards.
fn check_voter_directory_id(directory: &DirectoryFacts) -> Option<Diagnostic> {
    let properties = directory.properties()?;
    let node_id = properties.node_id();
    let stored = directory.directory_id();
    let mut voters = directory.bootstrap.first_voters()?.iter();
    let expected = voters.find(|voter| voter.node_id == node_id)?.directory_id;
    (stored != Some(expected)).then(|| {
        not_a_first_voter(
            &describe_directory_id(stored),
            ZERO_CHECKPOINT,
            expected,
            node_id,
        )
    })
}

/// Describes the directory id of a `meta.properties` for a message.
pub fn describe_directory_id(id: Option<Uuid>) -> String {
    id.map_or("no directory id".into(), |id| format!("directory id {id}"))
}

/// Returns the advice to replace the bootstrap files, which is safe even if the node has run.
pub fn replace_bootstrap_files() -> Remedy {
    Remedy::new(
        "To replace the bootstrap files, format a new directory with krabka-format, with the same \
         settings, --cluster-id and --directory-id. Stop the node, back up the old files, and copy in all \
         new files except meta.properties.",
    )
}

pub fn run_doctor_remedy() -> Remedy {
    Remedy::new("Run krabka-format doctor for details.")
}
