//! `restore apply`: does the part of one node, or takes it back, and adds a receipt.

use alloc::format;

use super::answer::{Answer, command};
use super::checksums::id_of;
use super::directories::Directories;
use super::error::KitError;
use super::schema::{Mend, Part, Plan, Receipt, State};
use super::store::{Kit, PLAN, SEGMENT, require};
use super::{Node, disk_changes, files, nodes};
use crate::Code;
use crate::filesystem::join;
use crate::layout::{ASIDE, METADATA_PARTITION, is_snapshot_or_segment};
use crate::remedy::Identified;
use crate::repair::{Folder, Machine, Pending, Stopped};
use crate::shown::counted;

struct Site<'a> {
    kit: Kit,
    node_id: i32,
    directories: Directories<'a>,
}

pub(super) fn run(
    path: &str,
    node: &Node,
    undoes: bool,
    machine: &mut Machine<'_>,
    answer: &mut Answer,
) -> Result<(), KitError> {
    answer.node_id = node.id;
    let site = Site {
        node_id: node.id.ok_or(KitError::NoNodeId)?,
        kit: Kit::open(path, machine)?,
        directories: Directories::open(files(machine), &node.paths, path)?,
    };
    site.directories.require_node(site.node_id)?;
    let receipts = site.kit.receipts()?;
    let result = if undoes {
        site.undo(machine, answer)
    } else {
        site.apply(&receipts, machine, answer)
    };
    // Otherwise, the receipts of an old kit would pass after the cluster has run.
    if let Err(error) = &result
        && [
            Code::NodeChanged,
            Code::NodeUnfit,
            Code::RestorePending,
            Code::Locked,
        ]
        .contains(&error.code())
        && let Some(latest) = receipts.into_iter().rfind(|it| it.node_id == site.node_id)
        && latest.state == State::Applied
    {
        site.kit.add_receipt(&Receipt {
            state: State::Doubted,
            ..latest
        })?;
        answer.say(format!(
            "The receipt of node {} no longer counts.",
            site.node_id
        ));
    }
    result
}

impl Site<'_> {
    fn lock<'a>(&self, machine: &Machine<'a>) -> Result<Stopped<'a>, KitError> {
        self.directories.require_stopped()?;
        Ok(Stopped::lock(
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
        let (plan, node_id) = (self.kit.plan()?, self.node_id);
        let receipt = Receipt {
            node_id,
            plan: id_of(&plan),
            state: State::Applied,
        };
        answer.plan_id = Some(receipt.plan.clone());
        let Some(part) = plan.parts.get(&node_id) else {
            return Err(KitError::NoPart {
                given: node_id,
                planned: nodes(plan.parts.into_keys()),
            });
        };
        let (log, mut node) = (self.source_log(&plan)?, self.lock(machine)?);
        let source = &|name: &str| {
            if name == plan.segment.name {
                self.kit.folder.open_below(&[SEGMENT])
            } else {
                log.open_below(&[name])
            }
        };
        if let Some(pending) = self.pending(Some(&receipt.plan))? {
            node.finish(pending, source, machine)?;
        } else {
            self.require_as_collected(part)?;
            let last = receipts
                .iter()
                .rfind(|it| it.node_id == node_id && it.state != State::Doubted);
            if last == Some(&receipt) {
                return Err(KitError::AppliedBefore(node_id));
            }
            let work = disk_changes::of(&plan, node_id, part, &self.directories)?;
            let id = Identified {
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
        answer.awaited_nodes = self.kit.awaited(&plan)?;
        if part.stamp.is_none() && node.is_roots() {
            answer.note(Code::OwnedByRoot, "the new files belong to root. If Kafka runs as another user, give it the log directories with chown -R.");
        }
        self.tell(&receipt, part, answer);
        Ok(())
    }

    fn tell(&self, receipt: &Receipt, part: &Part, answer: &mut Answer) {
        answer.say(format!(
            "Node {} has applied plan {}.",
            self.node_id, receipt.plan
        ));
        if part.stamp.is_some() {
            let count = part
                .mends
                .values()
                .filter(|it| matches!(it, Mend::SetAside))
                .count();
            let what = match count {
                0 => "Its old metadata log is".into(),
                _ => format!(
                    "Its old metadata log and {} are",
                    counted(count, "replica", "replicas")
                ),
            };
            answer.say(format!(
                "{what} in {ASIDE}. Until the node starts, --undo puts all back."
            ));
        }
        let kit = &self.kit.folder.path;
        if !answer.awaited_nodes.is_empty() {
            let awaited = nodes(answer.awaited_nodes.iter().copied());
            answer.then(
                format!("This kit has no receipt of {awaited}. Apply it there:"),
                command("apply", kit),
            );
        }
        answer.then(
            "Start no node yet. Merge all copies of the kit, and verify:",
            command("verify", kit),
        );
    }

    fn undo(&self, machine: &Machine<'_>, answer: &mut Answer) -> Result<(), KitError> {
        let (mut node, node_id) = (self.lock(machine)?, self.node_id);
        let pending = self.pending(None)?.ok_or(KitError::NothingToUndo)?;
        let plan = pending.log.plan.clone();
        answer.plan_id = Some(plan.clone());
        // After a crash in between, no receipt may vouch for the node.
        self.kit.add_receipt(&Receipt {
            node_id,
            plan,
            state: State::Undone,
        })?;
        node.undo(&pending)?;
        answer.say(format!("Node {node_id} is as it was before the plan."));
        answer.then("Start no node while another has applied that plan. Undo it on all, or apply a plan here:", command("apply", &self.kit.folder.path));
        Ok(())
    }

    /// Returns the log of the source, once all that a node gets has its checksum.
    fn source_log(&self, plan: &Plan) -> Result<Folder, KitError> {
        let kit = &self.kit.folder;
        let is_named = plan
            .copies
            .iter()
            .chain([&plan.segment])
            .all(|it| is_snapshot_or_segment(&it.name));
        let source = self
            .kit
            .survivors()?
            .remove(&plan.source)
            .filter(|_| is_named);
        let source = kit.enter(
            &source
                .ok_or_else(|| KitError::Damaged(join(&kit.path, PLAN)))?
                .name,
        )?;
        require(kit, SEGMENT, &plan.segment, u64::MAX)?;
        for file in &plan.copies {
            require(
                &source,
                &join(METADATA_PARTITION, &file.name),
                file,
                file.size,
            )?;
        }
        Ok(source.enter(METADATA_PARTITION)?)
    }

    /// Returns what an earlier run has begun or done, if it was for this node and these directories.
    fn pending(&self, plan: Option<&str>) -> Result<Option<Pending>, KitError> {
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
        let found = self.directories.ids();
        let mut fits = found.len() == log.directories.len();
        for (disk, (directory, id)) in self.directories.all.iter().zip(found).enumerate().skip(1) {
            let is_due =
                pending.formats(disk) && !id.is_some_and(|id| log.directories.contains(&id));
            fits &= id.as_ref() == log.directories.get(disk)
                || is_due && directory.content()?.is_none();
        }
        fits.then_some(Some(pending))
            .ok_or(KitError::OtherDirectories(self.node_id))
    }

    fn require_as_collected(&self, part: &Part) -> Result<(), KitError> {
        if let Some(stamp) = &part.stamp {
            if stamp.directories != self.directories.ids() {
                return Err(KitError::OtherDirectories(self.node_id));
            }
            if *stamp != self.directories.stamp()? {
                return Err(KitError::Changed(self.node_id));
            }
        }
        let all = self.directories.all.iter();
        for lost in all.filter(|it| part.stamp.is_none() || it.marker.is_none()) {
            if let Some(entry) = lost.content()? {
                return Err(KitError::NotEmpty(entry));
            }
        }
        Ok(())
    }
}
