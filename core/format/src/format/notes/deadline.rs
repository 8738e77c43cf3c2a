//! The notes about `--found-until` and `--replaced-nodes`: a guard that is off, and consent that
//! would give a node the wrong part in the quorum.

use alloc::vec::Vec;

use crate::Code;
use crate::diagnostics::{Diagnostic, declare_rules};
use crate::format::consent::guards_disks;
use crate::format::options::RunOptions;
use crate::format::plan::Plan;
use crate::format::quorum::Quorum;
use crate::format::request::{BootstrapServers, CheckedRequest, Phase, TypedVoters};
use crate::ids::NodeId;
use crate::log_directories::{FormerId, KeptContent, Survey};

declare_rules! {
    /// A node in `--replaced-nodes` becomes an initial controller again, so it votes with an empty
    /// log.
    fn replaced_voter(node_id: NodeId, flag: &str) {
        code: ReplacedVoter,
        format: Refuse,
        message: "node {node_id} is in --replaced-nodes, but {flag} gives its empty disk a vote, \
                  so it can elect a leader that lacks the cluster's metadata. Format a replacement \
                  with --no-initial-controllers, or with a --found-until in the past.",
        meaning: "A node that has lost its metadata log is formatted as an initial controller, so \
                  it votes with an empty log.",
        advice: "Mount its disk. If that is lost, list the node in `--replaced-nodes`, and format \
                 it with `--no-initial-controllers`, or with a `--found-until` in the past.",
    }

    /// A controller in `--replaced-nodes` gets no vote, and its configuration names no other controller.
    fn nothing_to_join(node_id: NodeId) {
        code: SoleVoterReplaced,
        format: Refuse,
        message: "node {node_id} would wait to join a quorum, but \
                  controller.quorum.bootstrap.servers names no other controller. If it is the \
                  cluster's only node, start an empty cluster: format it with --standalone, a \
                  later --found-until, and no replaced node. Otherwise, list the other controllers \
                  in that key.",
        meaning: "A replaced controller would wait to join a quorum, but its configuration names \
                  no other controller.",
        advice: "On a single node, [start an empty \
                 cluster](../guide/format.md#replace-the-disk-of-a-single-node). Otherwise, list \
                 the other controllers in `controller.quorum.bootstrap.servers`.",
    }

    /// `--standalone` runs at every start without a deadline, although the configuration names other
    /// controllers.
    fn founds_on_every_empty_volume() {
        code: FoundingUnguarded,
        format: Warn,
        message: "the configuration names other controllers, but on an empty volume this command \
                  founds a new cluster with this node as its only voter. Set --found-until or \
                  KRABKA_FORMAT_FOUND_UNTIL, so that it does that only at the cluster's first \
                  start.",
    }

    /// `--replaced-nodes` cannot protect a node whose disks are all empty.
    fn replaced_nodes_without_deadline() {
        code: ReplacedNodesUnguarded,
        format: Note,
        message: "without --found-until, --replaced-nodes guards only a node that still has a used \
                  disk. A node whose disks are all empty, like this one, is formatted as a new \
                  node.",
        meaning: "A note: without `--found-until`, `--replaced-nodes` cannot tell a node that has \
                  lost all its disks from a new one. A node in that list is not guarded at all.",
        advice: "Add `--found-until`. Remove a node from the list once it is in sync.",
    }

    /// `--replaced-nodes` still lists a node that has nothing to format.
    fn still_replaced(node_id: NodeId) {
        code: ReplacedNodesUnguarded,
        format: Note,
        message: "node {node_id} is in --replaced-nodes, so a disk that fails to mount would be \
                  formatted as a new one. Remove it from that list once it is in sync.",
    }

    /// A run that has nothing to format still accepts a refusal about a disk.
    fn still_ignored(code: Code) {
        code: DiskGuardOff,
        format: Note,
        message: "KRABKA_FORMAT_IGNORE or --ignore still accepts {code}, so a missing disk would \
                  not stop this node, or any other with that setting. Remove the code.",
        meaning: "A note: `KRABKA_FORMAT_IGNORE` or `--ignore` accepts a refusal about a disk, on \
                  every node that has this setting, and at every start.",
        advice: "Remove the code. To replace a disk, pass `--replaced-nodes ID@TIME`, or set \
                 `KRABKA_FORMAT_REPLACED_NODES`.",
    }

    /// `--found-until` has passed, so the node is formatted to join an existing quorum.
    fn joins_after_deadline(identity: &str, if_alone: &str) {
        code: FoundingOver,
        format: Note,
        message: "--found-until has passed, so this node joins the quorum with {identity}. If it \
                  replaces a lost disk and the other nodes are down, run krabka-format quorum on \
                  their disks before it starts. If the cluster has never started{if_alone}, see \
                  krabka-format explain founding-over.",
        meaning: "The `--found-until` deadline has passed, so an empty directory was formatted to \
                  join the existing quorum.",
        advice: "Take the node off `--replaced-nodes` once it is in sync. Without \
                 `controller.quorum.auto.join.enable`, [replace a controller's old \
                 voter](../guide/format.md#replace-a-lost-disk) with `kafka-metadata-quorum \
                 --bootstrap-controller`: `remove-controller`, then `add-controller`. If the \
                 cluster has never started, or this is its only node, stop all nodes, empty the \
                 directories of those that printed this note, and [start \
                 over](../guide/format.md#if-the-first-start-misses-the-deadline) with a later \
                 deadline.",
    }
}

/// Checks that the guard against lost disks is on, and that consent fits the node's vote.
pub(super) fn check_guard(
    request: &CheckedRequest,
    options: &RunOptions,
    survey: &Survey,
    plan: &Plan,
) -> Vec<Diagnostic> {
    let mut notes = Vec::new();
    if plan.directories.is_empty() {
        notes.extend(request.is_replaced.then(|| still_replaced(request.node_id)));
        let ignored = options.ignored.iter().find(|code| guards_disks(**code));
        notes.extend(ignored.copied().map(still_ignored));
    } else if !plan.formats_metadata() {
        return notes;
    } else if request.is_replaced {
        notes.extend(check_replaced_node(request, survey));
    } else if survey.formatted().next().is_none() {
        let is_unguarded = options.replaced_nodes.is_some() && options.found_until_ms.is_none();
        notes.extend(is_unguarded.then(replaced_nodes_without_deadline));
    }
    // Koperator founds a quorum with this command, so it is no refusal. A restart warns too, since the
    // other controllers are often added later.
    let founds_alone = request.has_initial_voters() && request.is_sole_voter();
    if founds_alone
        && request.ignore_formatted
        && options.found_until_ms.is_none()
        && request.bootstrap_servers == BootstrapServers::OtherControllers
    {
        notes.push(founds_on_every_empty_volume());
    }
    notes
}

/// Checks a node in `--replaced-nodes` whose metadata log directory is formatted.
fn check_replaced_node(request: &CheckedRequest, survey: &Survey) -> Option<Diagnostic> {
    let node_id = request.node_id;
    match request.quorum {
        Quorum::Standalone(_) => Some(replaced_voter(node_id, "--standalone")),
        Quorum::InitialControllers(_) => {
            let is_unintended =
                request.listed_voter().is_some() && request.phase != Phase::KeepsVote;
            is_unintended.then(|| replaced_voter(node_id, "--initial-controllers"))
        }
        Quorum::NoInitialControllers => {
            // A log that is kept has its voters.
            let lacks_voters = survey.directories.first()?.kept != Some(KeptContent::MetadataLog);
            let is_alone = request.bootstrap_servers == BootstrapServers::OnlyItself;
            (lacks_voters && is_alone).then(|| nothing_to_join(node_id))
        }
        Quorum::Static => None,
    }
}

/// Explains a new metadata log directory that lacks the voters of the command.
pub(super) fn check_joining_node(request: &CheckedRequest, survey: &Survey) -> Option<Diagnostic> {
    let if_alone = match request.phase {
        Phase::Joins(TypedVoters::OnlyItself) => ", or has no other controller",
        Phase::Joins(TypedVoters::Others) => "",
        Phase::Founding | Phase::KeepsVote | Phase::Joins(TypedVoters::None) => return None,
    };
    let identity = match (survey.directories.first()?.former_id, request.directory_id) {
        (FormerId::Recorded(_), _) => return None,
        (FormerId::Unknown | FormerId::Unrecorded, Some(_)) => "an empty log",
        (FormerId::Unknown | FormerId::Unrecorded, None) => {
            "a new directory id and cannot vote yet"
        }
    };
    Some(joins_after_deadline(identity, if_alone))
}
