//! Refuses a new directory on a node that has run, unless no disk is missing (INV-18).
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::Code;
use crate::diagnostics::{
    Diagnostic, DirectoryFacts, FormatEffect, MetadataLogState, NodeFacts, declare_rules,
};
use crate::format::disk_proof::{NoDiskMissing, Unproven};
use crate::format::request::CheckedRequest;
use crate::ids::{DirectoryId, NodeId};
use crate::layout::Layout;
use crate::log_directories::{
    DirectoryHistory, FormerId, KeptContent, State, Survey, SurveyedDirectory,
};
use crate::shown::Shown;

const MOUNT_THE_METADATA_DISK: &str =
    "Mount the disk that has the metadata log, or correct the paths.";

declare_rules! {
    /// A node that has run gets a new directory, and nothing proves that no disk is missing. Or a
    /// controller has a data directory, but its metadata log directory is empty. `--replaced-nodes`
    /// accepts it.
    fn new_directory(path: Shown<'_>, past: &str, reason: &str, for_krabka: &str) {
        code: NewDirectory,
        format: Refuse,
        message: "{path} is not formatted, but {past}. Its disk may not be mounted, and \
                  {reason}.{for_krabka}",
        meaning: "A node that has already run gets a new log directory, and nothing proves that no \
                  disk is missing. Or a controller has a data directory, but an empty metadata log \
                  directory. Either may be the mount point of a disk that is not mounted.",
        advice: "Mount the disk. If it is [new](../guide/format.md#add-a-disk), or [replaces a \
                 lost one](../guide/format.md#replace-a-lost-disk), list the node in \
                 `--replaced-nodes` for one run.",
    }

    /// A node gets a new directory, and lacks one that it has registered. `--replaced-nodes` accepts it.
    fn directory_missing(path: Shown<'_>, id: DirectoryId) {
        code: DiskMissing,
        format: Refuse,
        message: "{path} is not formatted, and the node lacks its disk with directory id {id}. \
                  That disk may not be mounted.",
    }

    /// A node gets a new directory, and lacks one of its replicas. `--replaced-nodes` accepts it.
    fn replica_missing(path: Shown<'_>, partition: Shown<'_>) {
        code: PartitionMissing,
        format: Refuse,
        message: "{path} is not formatted, and the node lacks its replica of {partition}. The disk \
                  with that replica may not be mounted.",
    }

    /// A directory has lost its `meta.properties`, and the metadata log does not show its id.
    fn former_id_unknown(path: Shown<'_>) {
        code: DirectoryIdChanged,
        format: Warn,
        message: "{path} has lost its meta.properties, and gets a new directory id since the old \
                  one is not known. If you have the old file, put it back. Otherwise, run \
                  krabka-format doctor afterwards.",
    }

    /// A sole voter gets a new metadata log directory, although its other directories hold partitions.
    fn new_cluster_beside_partitions(problem: &str, if_lost: &str) {
        code: NewClusterBesidePartitions,
        format: Refuse,
        message: "{problem}. {MOUNT_THE_METADATA_DISK}{if_lost}",
        meaning: "The node is the only voter of a new, empty cluster, and has partitions of an old \
                  one. Kafka renames them to `-stray`.",
        advice: "Do not start the node. Bring back the metadata disk. If the cluster has other \
                 controllers, move the new directory away, and run `doctor`.",
    }

    /// A sole voter that has already run has no metadata log. On any other node, this is a warning.
    fn sole_voter_without_log(problem: &str, if_lost: &str) {
        code: MetadataLogMissing,
        format: Refuse,
        message: "{problem}. This node is the only voter, so it starts an empty cluster that \
                  serves none of the old partitions. {MOUNT_THE_METADATA_DISK}{if_lost}",
        meaning: "The node has partitions, but no metadata log that describes them.",
        advice: "Restore `__cluster_metadata-0`, or follow the steps in the message.",
    }

    /// An initial controller that has already run gets a new metadata log directory, and so votes with
    /// an empty log.
    fn voter_without_log(past: &str, node_id: NodeId, path: Shown<'_>) {
        code: ReplacedVoter,
        format: Refuse,
        message: "{past}, but --initial-controllers gives its empty metadata log directory {path} \
                  a vote, so node {node_id} can elect a leader that lacks the cluster's metadata. \
                  Mount its disk. If that is lost, it needs --replaced-nodes, and either \
                  --no-initial-controllers in place of that list, or a --found-until in the past.",
    }

    /// One of several controllers gets a new metadata log, although its old one is in a data directory.
    /// With `--replaced-nodes`, this is a warning.
    fn voter_log_left_behind(path: Shown<'_>, old: Shown<'_>) {
        code: MetadataLogElsewhere,
        format: Refuse,
        message: "this controller would start with an empty metadata log in {path}, although its \
                  log is in {old}. Mount the disks as before, or set metadata.log.dir={old}.",
        meaning: "A data directory holds a metadata log, so a broker refuses to start.",
        advice: "Pass that directory as `--metadata-log-dir`. If there are two metadata logs, keep \
                 both: move one out of the log directories, as the message says.",
    }

    /// The only voter's metadata log is in a data directory, and its metadata log directory has none.
    /// This also refuses a rerun.
    fn only_log_left_behind(old: Shown<'_>, path: Shown<'_>, advice: &str) {
        code: SoleVoterLogElsewhere,
        format: Refuse,
        message: "the only voter has its metadata log in {old}, but its metadata log directory is \
                  {path}. No node starts that way, and no other voter has a copy. Keep that log: \
                  {advice}, or mount the disks as before.",
        meaning: "The only voter has its metadata log in a data directory. No node starts that \
                  way, and a start script such as Strimzi's would delete the only copy.",
        advice: "Make that directory the metadata log directory again.",
    }
}

/// Returns the warnings about the new directories of a node that has run. `orphans` is the finding
/// about partitions that its new metadata log would not list.
pub(super) fn check(
    request: &CheckedRequest,
    survey: &Survey,
    node: &NodeFacts,
    proof: Result<&NoDiskMissing, &Unproven>,
    orphans: Option<Diagnostic>,
) -> Vec<Diagnostic> {
    let past = describe_past(request, survey, node);
    let of_vote = check_only_log(request, survey, node)
        .or_else(|| check_vote(request, survey, past.as_deref(), orphans));
    // `--replaced-nodes` alone is no cure for a voter's metadata log.
    let has_own_refusal = of_vote
        .as_ref()
        .is_some_and(|note| note.format_effect() == FormatEffect::Refuse);
    let mut notes = Vec::new();
    if let Some(past) = &past {
        let directories = survey.directories.iter().enumerate();
        for (index, directory) in directories.skip(has_own_refusal.into()) {
            if directory.is_new() {
                let for_krabka = krabka_advice(request, node, index);
                let unproven =
                    |reason: &str| new_directory(Shown(&directory.path), past, reason, for_krabka);
                notes.extend(check_directory(request, index, directory, proof, &unproven));
            }
        }
    }
    notes.extend(of_vote);
    notes
}

/// Words the evidence that the node's empty directories may once have held data.
fn describe_past(request: &CheckedRequest, survey: &Survey, node: &NodeFacts) -> Option<String> {
    if let Some(used) = survey.used_directory() {
        return Some(format!("the node has already run on {}", Shown(&used.path)));
    }
    // A node that is only a controller leaves no trace in its data directories. A broker does, and
    // Kafka 4.4 gives it no bootstrap files.
    let witness = beside_lost_metadata_directory(node).filter(|_| !request.is_known_broker())?;
    Some(format!(
        "{} was formatted beside a metadata log directory",
        Shown(&witness.path)
    ))
}

/// Returns a data directory whose metadata log directory is gone: the present one is empty, and no
/// other directory has bootstrap files.
///
/// An interrupted run has staged files there before it publishes any data directory (INV-2). A
/// `ZooKeeper` broker never had such a directory.
fn beside_lost_metadata_directory(node: &NodeFacts) -> Option<&DirectoryFacts> {
    let (metadata, data) = node.directories.split_first()?;
    let is_kraft = |it: &&DirectoryFacts| it.properties().is_some_and(|file| file.version() > 0);
    let mut formatted = data.iter().filter(is_kraft);
    let is_lost = matches!(metadata.state, State::Absent | State::Empty)
        && formatted
            .clone()
            .all(DirectoryFacts::looks_like_data_directory);
    formatted.next().filter(|_| is_lost)
}

/// Checks that the only voter keeps its metadata log. The directory need not be new: Strimzi moves the
/// log to any volume, and deletes the old one once the format has succeeded.
fn check_only_log(
    request: &CheckedRequest,
    survey: &Survey,
    node: &NodeFacts,
) -> Option<Diagnostic> {
    let (metadata, data) = survey.directories.split_first()?;
    let (metadata_facts, data_facts) = node.directories.split_first()?;
    let old = if metadata.is_new() {
        let old = data.iter().find(|it| it.may_hold_written_log())?;
        (metadata.kept != Some(KeptContent::MetadataLog)).then_some(&old.path)?
    } else {
        let is_written = |it: &&DirectoryFacts| it.bootstrap.log == Ok(MetadataLogState::Written);
        let old = data_facts.iter().find(is_written)?;
        // Only a log to which no node has written still shows its first voters.
        metadata_facts
            .bootstrap
            .first_voters()
            .and(Some(&old.path))?
    };
    let advice = node.path_source.metadata_log_dir_advice(old);
    (request.seems_only_voter(survey) && !request.is_known_broker())
        .then(|| only_log_left_behind(Shown(old), Shown(&metadata.path), &advice))
}

/// Checks one directory that the run formats. `unproven` creates the refusal for lack of evidence.
fn check_directory(
    request: &CheckedRequest,
    index: usize,
    directory: &SurveyedDirectory,
    proof: Result<&NoDiskMissing, &Unproven>,
    unproven: &dyn Fn(&str) -> Diagnostic,
) -> Option<Diagnostic> {
    let path = Shown(&directory.path);
    let reason = match proof {
        Ok(_) => None,
        Err(Unproven::DirectoryMissing(id)) => return Some(directory_missing(path, *id)),
        Err(Unproven::ReplicaMissing(name)) => return Some(replica_missing(path, Shown(name))),
        Err(Unproven::LogNotRead) => Some("this command reads no metadata log to rule that out"),
        Err(Unproven::NotCompared(reason)) => Some(reason.as_str()),
    };
    // A directory with logs is no empty mount point: it has lost only its `meta.properties`.
    if directory.history == DirectoryHistory::HoldsLogs {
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
fn check_vote(
    request: &CheckedRequest,
    survey: &Survey,
    past: Option<&str>,
    orphans: Option<Diagnostic>,
) -> Option<Diagnostic> {
    let (metadata, data) = survey.directories.split_first()?;
    if !metadata.is_new() || metadata.kept == Some(KeptContent::MetadataLog) {
        return orphans;
    }
    let path = Shown(&metadata.path);
    if let Some(old) = data.iter().find(|it| it.may_hold_written_log()) {
        let note = voter_log_left_behind(path, Shown(&old.path));
        return (!request.is_known_broker()).then(|| note.refusing_only_if(!request.is_replaced));
    }
    let if_lost = match request.layout {
        Layout::Kafka => " If that disk is lost, see krabka-format restore --help.",
        Layout::Krabka => "",
    };
    // A replaced node that keeps its vote has a refusal of its own.
    let past = past.filter(|_| !request.is_replaced);
    let has_vote = request.listed_voter().is_some() && !request.is_known_broker();
    match (orphans, past) {
        (Some(finding), _) if finding.code() == Code::NewClusterBesidePartitions => {
            Some(new_cluster_beside_partitions(&finding.message(), if_lost))
        }
        (Some(finding), _) if request.is_sole_voter() => {
            Some(sole_voter_without_log(&finding.message(), if_lost))
        }
        (None, Some(past)) if request.is_sole_voter() => {
            let problem = format!("{past}, but {path} has no metadata log");
            Some(sole_voter_without_log(&problem, if_lost))
        }
        (_, Some(past)) if has_vote => Some(voter_without_log(past, request.node_id, path)),
        (orphans, _) => orphans,
    }
}
