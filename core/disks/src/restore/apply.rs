//! `restore apply`: applies or reverts the plan on one node, and adds a receipt to the kit.
//!
//! The plan is only valid for the disks that `collect` saw. Before the first change, this module
//! verifies the kit's checksums, locks the node, and checks that a survivor is unchanged and that a
//! replacement disk is empty.
//!
//! `verify` trusts receipts. A receipt is therefore written after the last change, and revoked
//! before the first step of an undo.

use alloc::format;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{
    ASIDE, METADATA_PARTITION, is_snapshot_or_segment,
};
use krabka_format_formatter::internal::shown::{Shown, counted};

use super::answer::{Answer, restore_command};
use super::checksums::content_id;
use super::directories::LogDirectories;
use super::error::KitError;
use super::schema::{NodePlan, Plan, Receipt, ReceiptState, ReplicaAction};
use super::store::{Kit, PLAN, SEGMENT, verify_file};
use super::{Node, absent_nodes, disk_changes, files, format_nodes};
use crate::remedy::FindingIdInputs;
use crate::repair::{Folder, LockedNode, Machine, PendingRestore};

/// Refusals which show that the node may no longer be as its receipt says.
const INVALIDATES_RECEIPT: [Code; 4] = [
    Code::NodeChanged,
    Code::NodeUnfit,
    Code::RestorePending,
    Code::Locked,
];

/// The node that the command runs on.
struct TargetNode<'a> {
    kit: Kit,
    node_id: i32,
    directories: LogDirectories<'a>,
}

pub(super) fn run(
    path: &str,
    node: &Node,
    undo: bool,
    machine: &mut Machine<'_>,
    answer: &mut Answer,
) -> Result<(), KitError> {
    answer.node_id = node.id;
    let target = TargetNode {
        node_id: node.id.ok_or(KitError::NoNodeId)?,
        kit: Kit::open(path, machine)?,
        directories: LogDirectories::open(files(machine), &node.paths, path)?,
    };
    target.directories.require_node(target.node_id)?;
    let receipts = target.kit.receipts()?;
    let result = if undo {
        target.undo(machine, answer)
    } else {
        target.apply(&receipts, machine, answer)
    };
    // Invalidate the receipt, or `verify` would accept an old kit after the cluster has run.
    if let Err(error) = &result
        && INVALIDATES_RECEIPT.contains(&error.code())
        && let Some(latest) = receipts
            .into_iter()
            .rfind(|stored| stored.node_id == target.node_id)
        && latest.state == ReceiptState::Applied
    {
        target.kit.add_receipt(&Receipt {
            state: ReceiptState::Invalidated,
            ..latest
        })?;
        answer.add_summary(format!(
            "The receipt of node {} is no longer valid.",
            target.node_id
        ));
    }
    result
}

impl TargetNode<'_> {
    fn lock<'a>(&self, machine: &Machine<'a>) -> Result<LockedNode<'a>, KitError> {
        self.directories.require_stopped()?;
        Ok(LockedNode::lock(
            machine.filesystem,
            &self.directories.paths(),
        )?)
    }

    fn apply(
        &self,
        receipts: &[Receipt],
        machine: &mut Machine<'_>,
        answer: &mut Answer,
    ) -> Result<(), KitError> {
        let plan = self.kit.plan()?;
        let node_id = self.node_id;
        let receipt = Receipt {
            node_id,
            plan: content_id(&plan),
            state: ReceiptState::Applied,
        };
        answer.plan_id = Some(receipt.plan.clone());
        let Some(node_plan) = plan.node_plans.get(&node_id) else {
            return Err(KitError::NodeNotInPlan {
                given: node_id,
                planned: format_nodes(plan.node_plans.into_keys()),
            });
        };
        self.directories.require_mounted()?;
        let log = self.open_verified_source_log(&plan)?;
        let mut node = self.lock(machine)?;
        let source = &|name: &str| {
            if name == plan.segment.name {
                self.kit.folder.open_below(&[SEGMENT])
            } else {
                log.open_below(&[name])
            }
        };
        if let Some(pending) = self.matching_pending_restore(Some(&receipt.plan))? {
            node.resume(pending, source, machine)?;
        } else {
            self.require_unchanged_since_collect(node_plan)?;
            let last_receipt = receipts.iter().rfind(|stored| {
                stored.node_id == node_id && stored.state != ReceiptState::Invalidated
            });
            // The receipt was issued for other directories, or the node has run and lost its disks
            // again.
            if last_receipt == Some(&receipt) {
                return Err(KitError::AppliedBefore(node_id));
            }
            self.directories
                .require_usable_by_kafka(plan.is_unprivileged)?;
            let work = disk_changes::for_node(&plan, node_id, node_plan, &self.directories)?;
            let id = FindingIdInputs {
                is_of_restore: true,
                work: &work,
                node_id,
                cluster_id: None,
                last_segment: None,
                losses: &[],
            }
            .id();
            node.begin(id, work, source, machine)?;
        }
        self.kit.add_receipt(&receipt)?;
        answer.awaited_nodes = self.kit.nodes_without_receipt(&plan)?;
        if node_plan.fingerprint.is_none() && node.is_owned_by_root() {
            answer.add_note(
                Code::OwnedByRoot,
                "the new files belong to root. If Kafka runs as \
                                                another user, chown -R the log directories to \
                                                that user.",
            );
        }
        answer.notes.extend(node.owner_notes(machine.filesystem));
        self.report_success(&receipt, node_plan, answer);
        // The kit does not show whether the other nodes have started.
        if absent_nodes::check(&plan, &[node_id].into()).is_ok() {
            answer.add_next_step(
                format!(
                    "Exception: if the cluster already runs on this plan, with node {node_id} in \
                     --absent-nodes, start this node now and run finish.sh again."
                ),
                None,
            );
        }
        Ok(())
    }

    fn report_success(&self, receipt: &Receipt, node_plan: &NodePlan, answer: &mut Answer) {
        answer.add_summary(format!(
            "Node {} has applied plan {}.",
            self.node_id, receipt.plan
        ));
        if node_plan.fingerprint.is_some() {
            let count = node_plan
                .replica_actions
                .values()
                .filter(|action| matches!(action, ReplicaAction::SetAside))
                .count();
            let subject = match count {
                0 => "Its old metadata log is".into(),
                _ => format!(
                    "Its old metadata log and {} are",
                    counted(count, "replica", "replicas")
                ),
            };
            answer.add_summary(format!(
                "{subject} in {ASIDE}. Until the node starts, --undo reverts every change."
            ));
        }
        // Empty disks do not show which directory the configuration names.
        if node_plan.fingerprint.is_none()
            && let Some(first) = self.directories.all.first()
        {
            answer.add_summary(format!(
                "The metadata log is in {}. That must be the node's metadata.log.dir or, if that \
                 is not set, the first of log.dirs.",
                Shown(&first.path)
            ));
        }
        let kit = &self.kit.folder.path;
        if !answer.awaited_nodes.is_empty() {
            let awaited = format_nodes(answer.awaited_nodes.iter().copied());
            answer.add_next_step(
                format!("This kit has no receipt from {awaited}. Apply the plan there:"),
                restore_command("apply", kit),
            );
        }
        answer.add_next_step(
            "Do not start any node yet. Merge all copies of the kit, then verify:",
            restore_command("verify", kit),
        );
    }

    fn undo(&self, machine: &Machine<'_>, answer: &mut Answer) -> Result<(), KitError> {
        let mut node = self.lock(machine)?;
        let node_id = self.node_id;
        let Some(pending) = self.matching_pending_restore(None)? else {
            node.sync_undone()?;
            return Err(KitError::NothingToUndo);
        };
        let plan = pending.log.plan.clone();
        answer.plan_id = Some(plan.clone());
        // Revoke the receipt first, so that `verify` fails if the undo is interrupted.
        self.kit.add_receipt(&Receipt {
            node_id,
            plan,
            state: ReceiptState::Undone,
        })?;
        node.undo(&pending)?;
        answer.add_summary(format!(
            "Node {node_id} is back in its state from before the plan."
        ));
        answer.add_next_step(
            "Do not start any node while that plan is still applied on another. \
                              Undo it on all nodes, or apply a plan here:",
            restore_command("apply", &self.kit.folder.path),
        );
        Ok(())
    }

    /// Opens the kit's copy of the source log, after verifying every file that the node will
    /// receive.
    fn open_verified_source_log(&self, plan: &Plan) -> Result<Folder, KitError> {
        let kit = &self.kit.folder;
        let has_valid_names = plan
            .copies
            .iter()
            .chain([&plan.segment])
            .all(|file| is_snapshot_or_segment(&file.name));
        let source_entry = match self.kit.survivors()?.remove(&plan.source) {
            Some(entry) if has_valid_names => entry,
            _ => return Err(KitError::Damaged(join(&kit.path, PLAN))),
        };
        let source = kit.enter(&source_entry.name)?;
        verify_file(kit, SEGMENT, &plan.segment, u64::MAX)?;
        for file in &plan.copies {
            verify_file(
                &source,
                &join(METADATA_PARTITION, &file.name),
                file,
                file.size,
            )?;
        }
        Ok(source.enter(METADATA_PARTITION)?)
    }

    /// Returns the restore that an earlier run left on these directories. Fails if that restore was
    /// for another node, plan or set of directories.
    fn matching_pending_restore(
        &self,
        plan: Option<&str>,
    ) -> Result<Option<PendingRestore>, KitError> {
        let Some(pending) = self.directories.pending()? else {
            return Ok(None);
        };
        let log = &pending.log;
        if log.node_id != self.node_id || plan.is_some_and(|id| id != log.plan) {
            return Err(KitError::Pending {
                plan: log.plan.clone(),
                node_id: log.node_id,
            });
        }
        if !self.has_directories_of(&pending)? {
            return Err(KitError::OtherDirectories(self.node_id));
        }
        Ok(Some(pending))
    }

    /// Returns whether the data directories are those on which `pending` was started.
    fn has_directories_of(&self, pending: &PendingRestore) -> Result<bool, KitError> {
        let expected_ids = &pending.log.directories;
        let found_ids = self.directories.ids();
        let mut all_match = found_ids.len() == expected_ids.len();
        for (disk, directory) in self.directories.all.iter().enumerate().skip(1) {
            let id = found_ids.get(disk).and_then(Option::as_ref);
            if id == expected_ids.get(disk) {
                continue;
            }
            // An interrupted run may not have formatted this replacement disk yet.
            let is_out_of_order = id.is_some_and(|id| expected_ids.contains(id));
            let awaits_format = pending.has_yet_to_format(disk) && !is_out_of_order;
            all_match &= awaits_format && directory.first_data_entry()?.is_none();
        }
        Ok(all_match)
    }

    /// Checks that surviving disks are unchanged since `collect`, and that the others are empty.
    fn require_unchanged_since_collect(&self, node_plan: &NodePlan) -> Result<(), KitError> {
        if let Some(fingerprint) = &node_plan.fingerprint {
            if fingerprint.directories != self.directories.ids() {
                return Err(KitError::OtherDirectories(self.node_id));
            }
            if *fingerprint != self.directories.fingerprint()? {
                return Err(KitError::Changed(self.node_id));
            }
        }
        for directory in &self.directories.all {
            let is_replacement =
                node_plan.fingerprint.is_none() || directory.meta_properties.is_none();
            if is_replacement && let Some(entry) = directory.first_data_entry()? {
                return Err(KitError::NotEmpty(entry));
            }
        }
        Ok(())
    }
}
