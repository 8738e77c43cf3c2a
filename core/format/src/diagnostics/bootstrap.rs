//! Whether the bootstrap files of a directory are there, sound, and let the node vote.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Consequence::{self, Degraded, MayNotStart, Note};
use super::Finding;
use crate::diagnostics::bootstrap_files::{Bootstrap, MetadataLog, Unread};
use crate::diagnostics::facts::DirectoryFacts;
use crate::diagnostics::problem::{Detail, Problem, problems};
use crate::diagnostics::remedy::Remedy;
use crate::filesystem::join;
use crate::ids::Uuid;
use crate::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, Layout, METADATA_PARTITION,
    ZERO_CHECKPOINT,
};

problems! {
    not_a_first_voter(found: Detail<'_>, checkpoint: &str, expected: Uuid, node_id: i32) => NotAVoter,
        "meta.properties has {found}, but {checkpoint} has {expected} for voter {node_id}: this node \
         cannot vote";
    bootstrap_too_large() => TooLarge,
        "is too large to check: krabka-format dump shows its records";
    bootstrap_unusual() => BootstrapRecords,
        "was not written by a formatter: krabka-format dump shows its records.";
    bootstrap_damaged() => BootstrapRecords, "is corrupt: krabka-format dump shows where";
    voters_record_missing() => VotersRecordMissing,
        "has no VotersRecord, so a krabka controller cannot start from it. A broker-only node is \
         fine";
    zero_checkpoint_missing(log: &str, checkpoint: &str) => FilesDisagree,
        "{log} has neither a log nor {checkpoint}, so the node does not know its voters";
    log_emptied(log: &str) => MetadataLogMissing,
        "{log} is empty, although a node has used the directory";
    only_the_manifest(records: &str, manifest: &str) => FilesDisagree,
        "{records} is missing, and no node reads the copy in {manifest}";
    first_records_missing(file: &str) => FilesDisagree,
        "{file} is missing, so the cluster would start with no users and default features";
}

/// Judges the files that were looked at, for a node whose roles are not known.
pub fn judge(directory: &DirectoryFacts) -> Vec<Finding> {
    let mut findings = files(directory);
    findings.extend(voters_record(directory, Note));
    findings
}

/// Judges what does not depend on the roles.
pub fn files(directory: &DirectoryFacts) -> Vec<Finding> {
    let (path, files) = (&directory.path, &directory.bootstrap);
    let checkpoint = join(METADATA_PARTITION, ZERO_CHECKPOINT);
    // No node needs the manifest, and the comparison has a note for one that is too large.
    let manifest = files.manifest.as_ref().err();
    let mut findings = Vec::new();
    for (name, why) in [
        (METADATA_PARTITION, files.log.as_ref().err()),
        (&checkpoint, files.zero_checkpoint.as_ref().err()),
        (BOOTSTRAP_RECORDS, files.krabkas.as_ref().err()),
        (BOOTSTRAP_CHECKPOINT, files.kafkas.as_ref().err()),
        (
            BOOTSTRAP_MANIFEST,
            manifest.filter(|why| **why != Unread::TooLarge),
        ),
    ] {
        findings.extend(why.and_then(|why| unread(&join(path, name), why)));
    }
    let lacking = |problem| {
        Degraded
            .within(path, problem)
            .with(replace_bootstrap_files())
    };
    if files.log == Ok(MetadataLog::Empty) && directory.broker_data.is_some() {
        // New bootstrap files would found an empty cluster beside the partitions.
        findings.push(
            Degraded
                .within(path, log_emptied(METADATA_PARTITION))
                .with(ask_doctor()),
        );
    } else {
        findings.extend(missing(files).map(lacking));
    }
    findings.extend(other_voter(directory).map(|problem| Degraded.within(path, problem)));
    findings
}

/// Judges the checkpoint that earlier releases wrote for `--no-initial-controllers`. What it means
/// depends on whether the node is a controller.
pub fn voters_record(directory: &DirectoryFacts, consequence: Consequence) -> Option<Finding> {
    let file = directory.bootstrap.zero_checkpoint.as_ref().ok()?;
    let is_incomplete = file.kraft_version.is_some() && file.voters.is_none();
    (is_incomplete && directory.layout == Some(Layout::Krabka)).then(|| {
        let path = join(&directory.path, &join(METADATA_PARTITION, ZERO_CHECKPOINT));
        consequence
            .at(&path, voters_record_missing())
            .with(replace_bootstrap_files())
    })
}

fn unread(path: &str, why: &Unread) -> Option<Finding> {
    Some(match why {
        Unread::NotLookedAt | Unread::Missing => return None,
        Unread::TooLarge => Note.at(path, bootstrap_too_large()),
        Unread::Unreadable(fault) => Finding::unread(&fault.clone().at(path)),
        Unread::Unusual => MayNotStart.at(path, bootstrap_unusual()),
        Unread::Damaged => MayNotStart
            .at(path, bootstrap_damaged())
            .with(replace_bootstrap_files()),
    })
}

/// Names a file that the first start needs, if another file shows that it was written.
pub fn missing(files: &Bootstrap) -> Option<Problem> {
    let has_manifest = files.lists_manifest || files.manifest.is_ok();
    Some(match (&files.log, &files.krabkas) {
        (Ok(MetadataLog::Written), _) => return None,
        (Ok(MetadataLog::Empty), _) => zero_checkpoint_missing(METADATA_PARTITION, ZERO_CHECKPOINT),
        (_, Err(Unread::Missing)) if has_manifest => {
            only_the_manifest(BOOTSTRAP_RECORDS, BOOTSTRAP_MANIFEST)
        }
        (Ok(MetadataLog::Untouched), _) if files.records() == Err(&Unread::Missing) => {
            first_records_missing(BOOTSTRAP_CHECKPOINT)
        }
        _ => return None,
    })
}

/// Compares the directory id with that of this node among the first voters. After the first start
/// of a node, the voters may have changed.
fn other_voter(directory: &DirectoryFacts) -> Option<Problem> {
    let properties = directory.properties()?;
    let (node_id, own) = (properties.node_id(), directory.directory_id());
    let mut voters = directory.bootstrap.first_voters()?.iter();
    let expected = voters.find(|voter| voter.node_id == node_id)?.directory_id;
    (own != Some(expected))
        .then(|| not_a_first_voter(&found(own), ZERO_CHECKPOINT, expected, node_id))
}

/// Names the directory id that a `meta.properties` has.
pub fn found(id: Option<Uuid>) -> String {
    id.map_or("no directory id".into(), |id| format!("directory id {id}"))
}

/// This is safe whether or not a node has run.
pub fn replace_bootstrap_files() -> Remedy {
    Remedy::say(
        "To replace the bootstrap files, format a new directory with krabka-format, with the same \
         settings, --cluster-id and --directory-id. Stop the node, back up the old files, and copy in all \
         new files except meta.properties.",
    )
}

pub fn ask_doctor() -> Remedy {
    Remedy::say("Run krabka-format doctor for details.")
}
