//! Refuses a new directory on a node that has run, unless no disk is missing (INV-18).
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::format;
use alloc::vec::Vec;

use super::Note;
use super::declare::declare_notes;
use crate::Code;
use crate::diagnostics::{Finding, NodeFacts};
use crate::format::disk_proof::{NoDiskMissing, Unproven};
use crate::format::request::CheckedRequest;
use crate::ids::{DirectoryId, NodeId};
use crate::layout::Layout;
use crate::log_directories::{FormerId, KeptContent, Survey, SurveyedDirectory, Usage};
use crate::shown::Shown;

const MOUNT_THE_METADATA_DISK: &str =
    "Mount the disk that has the metadata log, or correct the paths.";

declare_notes! {
    /// A node that has run gets a new directory, and nothing proves that no disk is missing.
    /// `--replaced-nodes` accepts it.
    #[note(Refusal, NewDirectory)]
    fn new_directory(path: Shown<'_>, used: Shown<'_>, reason: &str, for_krabka: &str) =
        "{path} is not formatted, but the node has already run on {used}. Its disk may not be mounted, \
         and {reason}.{for_krabka}";

    /// A node gets a new directory, and lacks one that it has registered. `--replaced-nodes` accepts it.
    #[note(Refusal, DiskMissing)]
    fn directory_missing(path: Shown<'_>, id: DirectoryId) =
        "{path} is not formatted, and the node lacks its disk with directory id {id}. That disk may not \
         be mounted.";

    /// A node gets a new directory, and lacks one of its replicas. `--replaced-nodes` accepts it.
    #[note(Refusal, PartitionMissing)]
    fn replica_missing(path: Shown<'_>, partition: Shown<'_>) =
        "{path} is not formatted, and the node lacks its replica of {partition}. The disk with that \
         replica may not be mounted.";

    /// A directory has lost its `meta.properties`, and the metadata log does not show its id.
    #[note(Warning, DirectoryIdChanged)]
    fn former_id_unknown(path: Shown<'_>) =
        "{path} has lost its meta.properties, and gets a new directory id since the old one is not \
         known. If you have the old file, put it back. Otherwise, run krabka-format doctor afterwards.";

    /// A sole voter gets a new metadata log directory, although its other directories hold partitions.
    #[note(Refusal, NewClusterBesidePartitions)]
    fn new_cluster_beside_partitions(problem: &str, if_lost: &str) =
        "{problem}. {MOUNT_THE_METADATA_DISK}{if_lost}";

    /// A sole voter that has already run has no metadata log. On any other node, this is a warning.
    #[note(Refusal, MetadataLogMissing)]
    fn sole_voter_without_log(problem: &str, if_lost: &str) =
        "{problem}. This node is the only voter, so it starts an empty cluster that serves none of the \
         old partitions. {MOUNT_THE_METADATA_DISK}{if_lost}";

    /// An initial controller that has already run gets a new metadata log directory, and so votes with
    /// an empty log.
    #[note(Refusal, ReplacedVoter)]
    fn voter_without_log(node_id: NodeId, path: Shown<'_>) =
        "node {node_id} has already run, but --initial-controllers gives its empty metadata log \
         directory {path} a vote, so it can elect a leader that lacks the cluster's metadata. Mount its \
         disk. If that is lost, pass --replaced-nodes {node_id}, and either --no-initial-controllers \
         in place of that list, or a --found-until in the past.";

    /// A controller gets a new metadata log, although its old one is in a data directory.
    #[note(Refusal, MetadataLogElsewhere)]
    fn voter_log_left_behind(path: Shown<'_>, old: Shown<'_>) =
        "this controller would start with an empty metadata log in {path}, although its log is in \
         {old}. Mount the disks as before, or set metadata.log.dir={old}.";
}

/// Returns the warnings about the new directories of a node that has run. `orphans` is the finding
/// about partitions that its new metadata log would not list.
pub(super) fn check(
    request: &CheckedRequest,
    survey: &Survey,
    node: &NodeFacts,
    proof: Result<&NoDiskMissing, &Unproven>,
    orphans: Option<Finding>,
) -> Vec<Note> {
    let of_vote = check_vote(request, survey, orphans);
    // `--replaced-nodes` is no cure for a voter's metadata log, so it must not be offered for it.
    let has_own_refusal = of_vote.as_ref().is_some_and(|note| note.refusal);
    let mut notes = Vec::new();
    if let Some(used) = survey.used_directory() {
        let directories = survey.directories.iter().enumerate();
        for (index, directory) in directories.skip(has_own_refusal.into()) {
            if directory.is_new() {
                let for_krabka = krabka_advice(request, node, index);
                let unproven = |reason: &str| {
                    new_directory(
                        Shown(&directory.path),
                        Shown(&used.path),
                        reason,
                        for_krabka,
                    )
                };
                notes.extend(check_directory(request, index, directory, proof, &unproven));
            }
        }
    }
    notes.extend(of_vote);
    notes
}

/// Checks one directory that the run formats. `unproven` creates the refusal for lack of evidence.
fn check_directory(
    request: &CheckedRequest,
    index: usize,
    directory: &SurveyedDirectory,
    proof: Result<&NoDiskMissing, &Unproven>,
    unproven: &dyn Fn(&str) -> Note,
) -> Option<Note> {
    let path = Shown(&directory.path);
    let reason = match proof {
        Ok(_) => None,
        Err(Unproven::DirectoryMissing(id)) => return Some(directory_missing(path, *id)),
        Err(Unproven::ReplicaMissing(name)) => return Some(replica_missing(path, Shown(name))),
        Err(Unproven::LogNotRead) => Some("this command reads no metadata log to rule that out"),
        Err(Unproven::NotCompared(reason)) => Some(reason.as_str()),
    };
    // A directory with logs is no empty mount point: it has lost only its `meta.properties`.
    if directory.usage == Usage::HoldsLogs {
        let is_given = index == 0 && request.requested_directory_id().is_some();
        let is_unknown = directory.former_id == FormerId::Unknown && !is_given;
        return is_unknown.then(|| former_id_unknown(path));
    }
    reason.filter(|_| !request.is_replaced).map(unproven)
}

fn krabka_advice(request: &CheckedRequest, node: &NodeFacts, index: usize) -> &'static str {
    let metadata = node.directories.first();
    let is_for_kafka = metadata.is_some_and(|first| first.layout == Some(Layout::Kafka));
    if request.layout == Layout::Kafka || is_for_kafka || index == 0 {
        return "";
    }
    " krabka's broker adopts an added disk without a format: list that disk here only after the broker \
     has started on it."
}

/// Checks a node that gets a new metadata log directory, and may have a vote.
fn check_vote(request: &CheckedRequest, survey: &Survey, orphans: Option<Finding>) -> Option<Note> {
    let (metadata, data) = survey.directories.split_first()?;
    if !metadata.is_new() || metadata.kept == Some(KeptContent::MetadataLog) {
        return orphans.map(Note::from);
    }
    let path = Shown(&metadata.path);
    if let Some(old) = data.iter().find(|it| it.may_hold_written_log()) {
        return (!request.is_known_broker()).then(|| voter_log_left_behind(path, Shown(&old.path)));
    }
    let if_lost = match request.layout {
        Layout::Kafka => " If that disk is lost, see krabka-format restore --help.",
        Layout::Krabka => "",
    };
    // A replaced node that keeps its vote has a refusal of its own.
    let used = survey.used_directory().filter(|_| !request.is_replaced);
    let has_vote = request.listed_voter().is_some() && !request.is_known_broker();
    match (orphans, used) {
        (Some(finding), _) if finding.code() == Code::NewClusterBesidePartitions => {
            Some(new_cluster_beside_partitions(&finding.message(), if_lost))
        }
        (Some(finding), _) if request.is_sole_voter() => {
            Some(sole_voter_without_log(&finding.message(), if_lost))
        }
        (None, Some(SurveyedDirectory { path: used, .. })) if request.is_sole_voter() => {
            let used = Shown(used);
            let problem =
                format!("the node has already run on {used}, but {path} has no metadata log");
            Some(sole_voter_without_log(&problem, if_lost))
        }
        (_, Some(_)) if has_vote => Some(voter_without_log(request.node_id, path)),
        (orphans, _) => orphans.map(Note::from),
    }
}
