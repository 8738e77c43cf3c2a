//! Scans the partitions of all given brokers, and finds a metadata log for those that have none.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::metadata_log::Output;

use super::nodes::NodePaths;
use super::partitions::{OtherDirectories, scan_broker};
use crate::cluster::report::Partitions;
use crate::node::{NodeFiles, Replica, Replicas};

/// Returns the partitions of each stopped broker, by its position among the given nodes.
pub(super) fn scan_all(
    replicas: &mut Replicas,
    nodes: &[NodePaths],
    is_exhaustive: bool,
    files: NodeFiles<'_>,
    output: &mut dyn Output,
) -> BTreeMap<usize, Partitions> {
    let mut scanned = BTreeMap::new();
    let mut order: Vec<_> = (replicas.all.iter().zip(nodes))
        .map(|(replica, node)| (newest_log_for(replica, replicas), replica.number, node))
        .collect();
    // The scan of a node with a log replays it, which then serves the others too.
    order.sort_by_key(|(lender, ..)| lender.is_some());
    for (lender, number, node) in order {
        let paths = &node.others;
        let others = OtherDirectories {
            paths,
            is_exhaustive,
        };
        let partitions = if let Some(lender) = lender {
            replicas.replay(lender, files, output);
            let both = replicas.all.get_disjoint_mut([number, lender]).ok();
            both.and_then(|[replica, lender]| {
                scan_broker(replica, others, lender.node.log.as_ref(), files, output)
            })
        } else {
            let replica = replicas.all.get_mut(number);
            replica.and_then(|replica| scan_broker(replica, others, None, files, output))
        };
        scanned.extend(partitions.map(|partitions| (number, partitions)));
    }
    scanned
}

/// Returns the node with the newest log of the cluster, if `replica` is a krabka node without records.
fn newest_log_for(replica: &Replica, replicas: &Replicas) -> Option<usize> {
    if !replica.is_krabka() || replica.end().offset > 0 {
        return None;
    }
    let has_log = |other: &&Replica| {
        other.cluster_id() == replica.cluster_id() && other.end().offset > 0 && !other.is_reported
    };
    let newest = replicas
        .all
        .iter()
        .filter(has_log)
        .max_by_key(|other| other.end())?;
    Some(newest.number)
}
