//! In-memory nodes for the unit tests of the rules.

use krabka_format_formatter::internal::diagnostics::{DirectoryFacts, NodeFacts};

use super::{GivenConfig, Roles, Startup};
use crate::node::{LoadedLog, NodeOnDisk, segment_file};

/// Voter sets for node 1.
pub(super) const SOLE_VOTER: &[i32] = &[1];
pub(super) const ONE_OF_THREE: &[i32] = &[1, 2, 3];

/// Returns a node with the directories `d1` and `d2`, whose metadata log has these segments.
pub(super) fn node_with(segments: &[i64], change: impl FnOnce(&mut LoadedLog)) -> NodeOnDisk {
    let mut log = LoadedLog::default();
    let named = segments
        .iter()
        .map(|base| (*base, segment_file(*base, "log")));
    log.files.segments.extend(named);
    change(&mut log);
    NodeOnDisk {
        facts: NodeFacts::from_directories(["d1", "d2"].map(DirectoryFacts::absent).into()),
        disks: [None, None].into(),
        log: Some(log),
        bootstrap_checkpoint: None,
    }
}

/// Assumes that the node is node 1, and both broker and controller.
pub(super) fn startup<'a>(node: &'a NodeOnDisk, voters: &'a [i32]) -> Startup<'a> {
    let roles = Roles {
        is_broker: true,
        is_controller: true,
    };
    let given = GivenConfig {
        roles: Some(roles),
        node_id: Some(1),
        voters,
        ..GivenConfig::default()
    };
    Startup::infer(node, given)
}
