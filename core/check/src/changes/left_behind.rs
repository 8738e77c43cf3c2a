//! The rule about old directories that no new node uses. No startup rule sees them: a node on an empty
//! disk starts.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_config::properties::keys::{ROLES, VOTERS};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::edits::{Edit, describe};
use super::founded::FoundedCluster;
use super::pairing::{Directory, Pairing};
use super::version::Node;
use crate::deployed::Role;

declare_rules! {
    fn metadata_log_lost(old: &str) {
        name: "changes/metadata-log-lost",
        code: UnsafeChange,
        check: Error,
        message: "the metadata log was in {old}. A majority of the voters no longer has it, so the \
                  cluster starts without its topics, or not at all.",
        help: "Keep the volume and the path within it. To start an empty cluster, pass --ignore \
               changes/metadata-log-lost.",
    }

    fn empty_majority(old: &str) {
        name: "changes/empty-majority",
        code: UnsafeChange,
        check: Error,
        message: "the voters were {old}. A majority of the new ones has no metadata log, and can found \
                  a cluster without the topics.",
        help: "Keep the voters. To grow a dynamic quorum, format with --no-initial-controllers, and run \
               kafka-metadata-quorum add-controller.",
    }

    fn data_left_behind(old: &str) {
        name: "changes/data-left-behind",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "no broker uses {old} any more. The replicas in it go offline.",
        help: "First move them to other directories or brokers, with kafka-reassign-partitions.",
    }

    fn log_left_behind(old: &str) {
        name: "changes/log-left-behind",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "no node uses {old} any more, which has a copy of the metadata log.",
        help: "Keep the directory. To replace it, change one node at a time while the others run.",
    }

    fn voter_removed(id: i32) {
        name: "changes/voter-removed",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "node {id} was a controller, and the dynamic quorum still counts its vote. Without a \
                  majority, no leader is elected.",
        help: "First run kafka-metadata-quorum remove-controller.",
    }

    fn volume_unknown(old: &str, new: &str) {
        name: "changes/volume-unknown",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the directory was {old}, and the files do not show whether that is {new}. If it is \
                  not, the node starts empty.",
        help: "First compare the names, for example with docker volume ls or kubectl get pvc.",
    }
}

/// An old cluster, and the nodes that take its place.
pub(super) struct Succession<'a> {
    pub(super) old: &'a FoundedCluster<'a>,
    pub(super) new: BTreeMap<i32, &'a Node>,
    pub(super) pairing: &'a Pairing<'a>,
}

impl<'a> Succession<'a> {
    /// Returns the error if a majority of the voters lacks the metadata log, and the voters that do.
    pub(super) fn lost_metadata_log(&self) -> Option<(Diagnostic, Vec<&'a Node>)> {
        let mut old_voters = self.old.nodes.values().filter(|node| node.may_vote());
        let old_voter = *old_voters.find(|node| node.keeps_metadata_log())?;
        let controllers = || self.new.values().copied().filter(|node| node.may_vote());
        let quorums: BTreeSet<Vec<i32>> = controllers().map(|it| self.voters_of(it)).collect();
        let lacking = quorums.iter().find_map(|voters| {
            let lacking: Vec<i32> = voters
                .iter()
                .copied()
                .filter(|id| self.lacks_log(*id))
                .collect();
            (lacking.len() > voters.len() / 2).then_some(lacking)
        });
        let shows_all_voters = self
            .old
            .voters
            .keys()
            .all(|id| self.old.nodes.contains_key(id));
        let is_gone = shows_all_voters && controllers().all(|node| self.lacks_log(node.id));
        let lacking =
            lacking.or_else(|| is_gone.then(|| controllers().map(|it| it.id).collect()))?;
        let empty: Vec<&Node> = lacking
            .iter()
            .filter_map(|id| self.new.get(id).copied())
            .collect();
        let moved = empty
            .iter()
            .find_map(|new| Some((*self.old.nodes.get(&new.id)?, *new)));
        let moved = moved.or(empty
            .first()
            .filter(|_| is_gone)
            .map(|new| (old_voter, *new)));
        let error = if let Some((old, new)) = moved {
            let (before, after) = old.directories.first().zip(new.directories.first())?;
            self.edit(old, new)
                .at_directory(before, after, metadata_log_lost(&describe(before)))
        } else {
            let new = empty.first().copied().or_else(|| controllers().next())?;
            let edit = self.edit(old_voter, new);
            let problem = empty_majority(&edit.old_voters());
            if new.static_voters.is_empty() {
                edit.between(&old_voter.format_place(), &new.format_place(), problem)
            } else {
                edit.at_key(VOTERS, problem)
            }
        };
        Some((error, empty))
    }

    /// Returns the voters among which a controller looks for a leader, if they may have changed.
    fn voters_of(&self, node: &Node) -> Vec<i32> {
        let has_log = self.has_log(node);
        // After the deadline, a format gives an initial controller no vote.
        let deadlines = self.old.founder.found_until_ms().zip(node.found_until_ms());
        let only_joins = deadlines.is_some_and(|(old, new)| new <= old);
        if has_log && self.old.is_dynamic {
            Vec::new()
        } else if !has_log && !node.initial_voters.is_empty() && !only_joins {
            node.initial_voters.keys().copied().collect()
        } else if !node.static_voters.is_empty() {
            node.static_voters.clone()
        } else {
            self.old.stated_voters.iter().copied().collect()
        }
    }

    fn has_log(&self, node: &Node) -> bool {
        Directory::metadata_of(node).is_some_and(|new| {
            let old = self.pairing.old(new).or(self.pairing.possible_old(new));
            old.is_some_and(|old| old.number == 0)
        })
    }

    /// A voter that never had a volume loses nothing by an edit. One without a file may be in another.
    fn lacks_log(&self, id: i32) -> bool {
        let old = self.old.nodes.get(&id);
        match self.new.get(&id) {
            Some(new) => !self.has_log(new) && old.is_none_or(|old| old.keeps_metadata_log()),
            None => old.is_none() && !self.old.voters.contains_key(&id),
        }
    }

    /// Returns the warnings about the directories and votes of an old node. `fallback` is the place for
    /// a node of which nothing is left.
    pub(super) fn abandoned(&self, old: &'a Node, fallback: &Place) -> Vec<Diagnostic> {
        let new = Directory::all_of(old).find_map(|it| Some(self.pairing.new_of(it)?.node));
        let new = new.or(self.new.get(&old.id).copied());
        let is_unpaired = |directory: &Directory<'_>| self.pairing.is_unpaired(*directory);
        let is_unserved = |directory: &Directory<'_>| {
            let now = self.pairing.new_of(*directory);
            now.is_some_and(|now| !now.is_used || !now.may_hold_partitions)
        };
        let mut findings = Vec::new();
        for directory in Directory::all_of(old).filter(|it| it.is_used) {
            let problem = if directory.may_hold_partitions
                && (is_unpaired(&directory) || is_unserved(&directory))
            {
                data_left_behind(&describe(&directory))
            } else if is_unpaired(&directory)
                && (directory.number > 0 || new.is_some() || !self.old.is_dynamic)
            {
                log_left_behind(&describe(&directory))
            } else {
                continue;
            };
            let after = new.and_then(|new| {
                new.directories
                    .get(directory.number)
                    .or(new.directories.last())
            });
            findings.push(match new.zip(after) {
                Some((new, _)) if new.role != old.role => {
                    self.edit(old, new).at_key(ROLES, problem)
                }
                Some((new, after)) => self.edit(old, new).at_directory(&directory, after, problem),
                None => self.at_removal(old, fallback, problem),
            });
        }
        let has_vote = new.is_some_and(|new| new.role != Role::Broker);
        if self.old.is_dynamic && old.role.is_controller() && !has_vote {
            findings.push(match new {
                Some(new) => self.edit(old, new).at_key(ROLES, voter_removed(old.id)),
                None => self.at_removal(old, fallback, voter_removed(old.id)),
            });
        }
        findings
    }

    /// A removed node has no line. The nearest one is the number of replicas of its workload.
    fn at_removal(&self, old: &Node, fallback: &Place, problem: Diagnostic) -> Diagnostic {
        let mut siblings = self.old.nodes.values().filter(|it| it.place == old.place);
        let sibling = siblings.find_map(|it| self.new.get(&it.id));
        let replicas = sibling.and_then(|it| it.replicas_place.as_ref());
        let nearest = self.new.values().next().map(|node| &node.place);
        let before = old.replicas_place.as_ref().unwrap_or(&old.place);
        problem
            .at(replicas.or(nearest).unwrap_or(fallback))
            .contradicted_by(before.clone())
    }

    const fn edit(&self, old: &'a Node, new: &'a Node) -> Edit<'a> {
        Edit {
            old,
            new,
            cluster: self.old,
        }
    }

    /// Returns a warning for each directory of a new node that may or may not be an old one.
    pub(super) fn uncertain_volumes(&self, new: &'a Node) -> impl Iterator<Item = Diagnostic> {
        Directory::all_of(new).filter_map(move |after| {
            let before = self.pairing.possible_old(after)?;
            let problem = volume_unknown(&describe(&before), &describe(&after));
            Some(
                self.edit(before.node, new)
                    .at_directory(&before, &after, problem),
            )
        })
    }
}
