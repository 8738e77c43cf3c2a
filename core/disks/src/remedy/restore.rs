//! The advice to restore a cluster, and the text of each `--restore-from` step in `quorum --json`.
//! `cluster::recovery` orders the steps, and the `recovery` test suite follows them on real
//! clusters.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Action, Remedy};

use crate::wording::with_noun;

/// The state of the disks of a node that gets a restored log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NodeDisks {
    /// The node has lost all its disks.
    Lost,
    /// The node is only a controller, and its directory is replaced.
    Replaced,
    /// The node is also a broker, and keeps its log directories.
    WithPartitions,
}

pub(crate) fn restore_the_cluster() -> Remedy {
    Remedy::new(
        "If all nodes are stopped, do not start any: krabka-format restore lets the best \
         replicas lead.",
    )
}

pub(crate) fn compare_the_replicas() -> Remedy {
    Remedy::new(
        "If all nodes are stopped, run krabka-format quorum on their disks before starting any \
         node.",
    )
}

pub(crate) fn fetch_from_leader() -> Remedy {
    Remedy::new("After the restore, the node fetches this replica from its leader.")
}

pub(crate) fn release_cleanup() -> Remedy {
    Remedy::new(
        "Once the cluster runs, review the topics' settings, and run the kit's finish.sh with \
         --release TOPIC or --release-all.",
    )
}

pub(crate) fn stop_all() -> Remedy {
    Remedy::new(
        "Stop all nodes, including brokers, and keep them from restarting. If a node has run \
         since its disk was read, run quorum again. If the cluster has run on an earlier restore \
         that left no trace on these disks, for example because they come from a backup, run \
         quorum again with --earlier-restores.",
    )
}

pub(crate) fn stop_without_restore() -> Remedy {
    Remedy::new(
        "A static quorum needs no restore for new addresses. Stop all nodes, including \
                 brokers.",
    )
}

pub(crate) fn keep_lost_disks_away(nodes: &str) -> Remedy {
    let nodes = with_noun("node", nodes);
    Remedy::new(format!(
        "All disks of {nodes} count as lost. If one turns up, never start a node on it."
    ))
}

pub(crate) fn back_up_survivors(survivors: &str) -> Remedy {
    let nodes = with_noun("node", survivors);
    Remedy::new(format!(
        "Back up all log directories of {nodes}, so that you can roll back. The first start \
         changes them."
    ))
}

pub(crate) fn copy_the_source(source: i32, nodes: &str) -> Remedy {
    let nodes = with_noun("node", nodes);
    Remedy::new(format!(
        "Copy meta.properties and __cluster_metadata-0 from the metadata log directory of node \
         {source} to {nodes}. Put the copy outside any log directory, and set FROM to it. Keep it \
         private: it has SCRAM credentials, tokens and stored passwords."
    ))
}

pub(crate) fn copy_the_reports(brokers: &str) -> Remedy {
    let brokers = with_noun("broker", brokers);
    Remedy::new(format!(
        "Beside that copy, put a directory with this plan's reports of {brokers}, and set \
         REPORTS to its path. A report is the output of krabka-format quorum --json for one \
         node, in a *.json file."
    ))
}

pub(crate) fn set_log_aside(node_id: i32) -> Remedy {
    Remedy::new(format!(
        "On node {node_id}, as the user that runs Kafka, set KEPT to all its current log \
         directories, separated by commas, the metadata log directory first. Move its old \
         metadata log aside."
    ))
}

pub(crate) fn restore(
    node_id: i32,
    disks: NodeDisks,
    needs_answers: bool,
    flags: &[String],
) -> Remedy {
    let instruction = match disks {
        NodeDisks::Lost => {
            "set DIR to its new, empty log directories, separated by commas, the metadata log \
             directory first. Format them."
        }
        NodeDisks::Replaced => {
            "set DIR to a new, empty directory, and format it. Make it the only log directory in \
             the node's configuration, and never start a node on the old one."
        }
        NodeDisks::WithPartitions => {
            "with the same KEPT, set DIR to one new, empty directory, and format it. In the node's \
             configuration, set metadata.log.dir to it, and keep log.dirs."
        }
    };
    Remedy::new(format!(
        "On node {node_id}, as the user that runs Kafka, {instruction}"
    ))
    .with_actions([Action::Restore {
        node_id,
        keeps_partitions: disks == NodeDisks::WithPartitions,
        needs_reports: needs_answers,
        flags: Vec::from(flags),
    }])
}

pub(crate) fn compare_the_logs(nodes: &str) -> Remedy {
    let nodes = with_noun("node", nodes);
    Remedy::new(format!(
        "Run quorum --json on the new directories of {nodes}. Then run quorum on the reports of \
         all nodes. Continue only if it exits with 0, and says that they can elect a leader."
    ))
}

pub(crate) fn restart_clients() -> Remedy {
    Remedy::new(
        "Running clients recover by themselves. Restart a client only if none of its \
         bootstrap.servers is left, or if it stops with an error. A transactional producer stops \
         if the restored cluster has lost its id.",
    )
}

pub(crate) fn start_no_node() -> Remedy {
    Remedy::new(
        "Do not start any node, and keep all directories. Restore the quorum from the \
                 latest log.",
    )
}

pub(crate) fn plan_again() -> Remedy {
    Remedy::new(
        "Do not start any node. Plan again from the survivors alone, and run each command of \
         that plan on new, empty directories.",
    )
}

/// A kit's plan stores this text, so the wording is part of the plan's id.
pub(crate) fn set_static_voters(voters: &str) -> Remedy {
    Remedy::new(format!(
        "In the configuration of every node, set controller.quorum.voters={voters}. Give each \
         voter its id, and its address in listeners."
    ))
}

/// A kit's plan stores this text, so the wording is part of the plan's id.
pub(crate) fn set_bootstrap_servers(voters: &str) -> Remedy {
    Remedy::new(format!(
        "The voters are {voters}. Give each its id, and its address in listeners and \
         advertised.listeners. On every node, put these addresses into \
         controller.quorum.bootstrap.servers."
    ))
}

pub(crate) fn start(nodes: &str) -> Remedy {
    let nodes = with_noun("node", nodes);
    Remedy::new(format!(
        "Once the steps above have succeeded on every node, start {nodes}, in any order. Wait \
         until kafka-metadata-quorum describe --replication shows a leader and all of these \
         nodes."
    ))
}

pub(crate) fn allow_unclean_elections_again() -> Remedy {
    Remedy::new(
        "The restore sets unclean.leader.election.enable to false, so that a replica that lacks \
         records cannot be elected; its notes say where. If you had it enabled, wait until \
         kafka-topics --describe --under-replicated-partitions lists nothing. Then revert the \
         setting with kafka-configs.",
    )
}

pub(crate) fn remove_the_copies() -> Remedy {
    Remedy::new(
        "Once the cluster is serving clients, remove the copies at FROM, since they \
                 contain secrets.",
    )
}
