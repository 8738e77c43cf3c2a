//! Applies all rules about an edit to two versions.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};

use super::edits::{Edit, consent_needed};
use super::founded::FoundedCluster;
use super::left_behind::Succession;
use super::pairing::Pairing;
use super::replay::Replay;
use super::version::{Node, Version};
use super::{owner, settings};
use crate::discovery::request::Inputs;

/// The findings about one old cluster.
pub(super) struct ClusterChange<'a> {
    pub(super) old: &'a [Node],
    pub(super) new: Vec<&'a Node>,
    pub(super) findings: Vec<Diagnostic>,
}

#[derive(Clone, Copy)]
pub(super) struct Comparison<'a> {
    pub(super) inputs: &'a dyn Inputs,
    /// False if a node that could not be read may use the directories that seem to be left behind.
    pub(super) has_all_new_nodes: bool,
    /// The place of a finding that no new line has caused.
    pub(super) fallback: &'a Place,
}

impl Comparison<'_> {
    pub(super) fn run<'v>(self, old: &'v Version, new: &'v Version) -> Vec<ClusterChange<'v>> {
        let pairing = &Pairing::new(old, new);
        let predecessors = pairing.predecessors(old, new);
        let founded =
            |nodes: &'v [Node]| Some((nodes.first()?.cluster, FoundedCluster::new(nodes)?));
        let clusters: &BTreeMap<_, _> = &old.clusters().filter_map(founded).collect();
        let replay = Replay {
            pairing,
            clusters,
            inputs: self.inputs,
        };
        let mut successors = BTreeMap::<usize, Vec<&'v Node>>::new();
        for node in &new.nodes {
            if let Some(cluster) = predecessors.get(&node.cluster) {
                successors.entry(*cluster).or_default().push(node);
            }
        }
        let compare = |nodes: &'v [Node]| {
            let index = nodes.first()?.cluster;
            let new = successors.remove(&index).unwrap_or_default();
            let succession = Succession {
                old: clusters.get(&index)?,
                new: new.iter().map(|node| (node.id, *node)).collect(),
                pairing,
            };
            let findings = self.compare(nodes, &new, &succession, replay);
            Some(ClusterChange {
                old: nodes,
                new,
                findings,
            })
        };
        old.clusters().filter_map(compare).collect()
    }

    fn compare<'a>(
        self,
        old: &'a [Node],
        new: &[&'a Node],
        succession: &Succession<'a>,
        replay: Replay<'a>,
    ) -> Vec<Diagnostic> {
        let mut findings = Vec::new();
        let mut stopped = BTreeSet::new();
        for node in new {
            let of_node = check_node(node, succession, replay);
            stopped.extend(of_node.iter().any(Diagnostic::is_fatal).then_some(node.id));
            findings.extend(of_node);
        }
        if !self.has_all_new_nodes {
            return findings;
        }
        // The warnings about a lost cluster are mere symptoms, and so is the loss if no empty voter starts.
        if let Some((loss, empty)) = succession.lost_metadata_log() {
            findings.retain(Diagnostic::is_fatal);
            let is_explained = !empty.is_empty() && empty.iter().all(|it| stopped.contains(&it.id));
            findings.extend((!is_explained).then_some(loss));
            return findings;
        }
        for node in old.iter().filter(|node| !stopped.contains(&node.id)) {
            findings.extend(succession.abandoned(node, self.fallback));
        }
        findings
    }
}

fn check_node<'a>(
    new: &'a Node,
    succession: &Succession<'a>,
    replay: Replay<'a>,
) -> Vec<Diagnostic> {
    let mut findings = Vec::from_iter(succession.uncertain_volumes(new));
    let former = replay.pairing.former_node(new);
    if let Some((old, cluster)) =
        former.and_then(|old| Some((old, replay.clusters.get(&old.cluster)?)))
    {
        let edit = Edit { old, new, cluster };
        findings.extend(replay.restart(old, new).iter().map(|it| edit.explain(it)));
        findings.extend(owner::check(edit, replay.pairing));
        findings.extend(settings::check_software(edit));
        if !findings.iter().any(Diagnostic::is_fatal) {
            findings.extend(settings::without_effect(edit));
        }
    } else if findings.is_empty() {
        // A node without a volume was empty at each start before.
        let before = succession.old.nodes.get(&new.id);
        if before.is_none_or(|old| old.keeps_metadata_log()) && Replay::refuses_empty_disks(new) {
            findings.push(consent_needed(new));
        }
    }
    findings.extend(settings::check_added_controller(new, succession.old));
    findings.extend(settings::check_login(new, succession.old));
    if findings.iter().any(Diagnostic::is_fatal) {
        findings.retain(Diagnostic::is_fatal);
    }
    findings
}
