//! `krabka-format restore`: recovers a stopped cluster. `docs/guide/restore.md` is the operator's guide.
//!
//! After a cold start, Kafka may elect a short or empty replica, and the other replicas then
//! truncate their logs to match. A restore compares the replicas offline and gives every node a
//! metadata log that names the right leaders. All state lives in one folder, the *kit*, which the
//! operator copies between machines. A *survivor* is a node with at least one disk left. The
//! *source* is the survivor with the latest valid metadata log.
//!
//! Guarantees:
//!
//! - Only `apply` changes log directories. It runs as a repair, so it never deletes data and can
//!   resume after a crash (INV-10).
//! - A plan that takes committed records out of service is stored only after the operator has
//!   accepted that exact loss (INV-11).
//! - `verify` succeeds only if every node that will start has applied the current plan.
//!
//! ```text
//! disks --collect--> reports, logs --plan--> plan, segment, script --apply--> receipts --verify
//! ```
//!
//! | file | job |
//! |---|---|
//! | `collect`, `plan`, `apply`, `verify` | the four commands |
//! | `store`, `checksums`, `schema` | the folder, its checksums, and its file formats |
//! | `listed_files` | hides the files of a kit that no report lists |
//! | `directories` | the log directories of one node, and whether it has run |
//! | `scan`, `damage` | what a survivor holds, and what is left of a damaged replica |
//! | `options` | what the operator knows, and the disks do not show |
//! | `members`, `voters`, `refusal` | the source, and the nodes of the restored cluster |
//! | `absent_nodes` | whether the cluster may start before all lost nodes are replaced |
//! | `replica_selection`, `offsets` | which replicas stay in service, and what only the others have |
//! | `restored_state`, `script` | what is left to do in the running cluster |
//! | `deleted_records` | the deleted records that may come back |
//! | `disk_changes` | converts a node's plan into a repair |
//! | `answer`, `forecast`, `forecast_notes`, `forecast_text`, `topic_changes`, `topic_notes`, `error` | the result as a value, and as text |
//! | `new_log` | the restored metadata log |

mod absent_nodes;
mod answer;
mod apply;
mod checksums;
mod collect;
mod damage;
mod deleted_records;
mod directories;
mod disk_changes;
mod error;
mod forecast;
mod forecast_notes;
mod forecast_text;
mod group_logs;
mod listed_files;
mod members;
mod new_log;
mod offsets;
mod options;
mod plan;
mod refusal;
mod replica_selection;
mod restored_state;
mod scan;
mod schema;
mod script;
mod store;
mod topic_changes;
mod topic_notes;
mod verify;
mod voters;

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::join_ids;
use crate::node::NodeFiles;
use crate::repair::Machine;
use crate::wording::with_noun;

pub use answer::{Answer, NextStep};
pub use options::PlanOptions;

/// One of the four commands.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// Add a survivor to the kit.
    Collect {
        /// The survivor.
        node: Node,
        /// Read only the batches that Kafka reads at startup.
        is_quick: bool,
    },
    /// Store the plan.
    Plan(PlanOptions),
    /// Apply the plan to one node.
    Apply {
        /// The node.
        node: Node,
        /// Revert the plan instead of applying it.
        undo: bool,
    },
    /// Check the receipts.
    Verify {
        /// The lost nodes without which the cluster will start.
        absent_nodes: BTreeSet<i32>,
    },
}

/// A node, as given on the command line.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Node {
    /// The node id, if given.
    pub id: Option<i32>,
    /// The log directories, starting with the metadata log directory.
    pub paths: Vec<String>,
    /// True if a flag or a configuration has named the metadata log directory.
    pub has_explicit_metadata_dir: bool,
}

/// Runs a command on the kit at this path.
pub fn run(kit: &str, step: &Step, machine: &mut Machine<'_>) -> Answer {
    let mut answer = Answer::new(step);
    let result = match step {
        Step::Collect { node, is_quick } => {
            collect::run(kit, node, *is_quick, machine, &mut answer)
        }
        Step::Plan(options) => plan::run(kit, options, machine, &mut answer),
        Step::Apply { node, undo } => apply::run(kit, node, *undo, machine, &mut answer),
        Step::Verify { absent_nodes } => verify::run(kit, absent_nodes, machine, &mut answer),
    };
    if let Err(error) = result {
        answer.fail(&error);
    }
    answer
}

fn files<'a>(machine: &Machine<'a>) -> NodeFiles<'a> {
    NodeFiles {
        filesystem: machine.filesystem,
        open_linked: machine.open_linked,
        checks_access: false,
        node_user: None,
    }
}

/// Formats ids as `node 1` or `nodes 1, 2`.
fn format_nodes(ids: impl IntoIterator<Item = i32>) -> String {
    with_noun("node", &join_ids(ids.into_iter()))
}
