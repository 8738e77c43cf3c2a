//! The recovery of a stopped cluster: `krabka-format restore`. One folder, the kit, travels between the
//! machines, and holds all state. `docs/RESTORE.md` is the operator's page.
//!
//! ```text
//! disks --collect--> reports, logs --plan--> parts, segment, script --apply--> receipts --verify
//! ```
//!
//! | file | job |
//! |---|---|
//! | `collect`, `plan`, `apply`, `verify` | the four commands |
//! | `store`, `checksums`, `schema` | the folder, its checksums, and what its files have |
//! | `directories` | the log directories of one node, and whether it has run |
//! | `scan`, `damage` | what a survivor holds, and what is left of a damaged replica |
//! | `members` | the source, and the fate of each node |
//! | `replica_selection`, `offsets` | which replicas stay in service, and what only the others have |
//! | `restored_state`, `script` | what is left to do in the running cluster |
//! | `disk_changes` | a node's part as a repair |
//! | `answer`, `forecast`, `forecast_text`, `error` | the result as a value, and in words |

mod answer;
mod apply;
mod checksums;
mod collect;
mod damage;
mod directories;
mod disk_changes;
mod error;
mod forecast;
mod forecast_text;
mod members;
mod offsets;
mod plan;
mod replica_selection;
mod restored_state;
mod scan;
mod schema;
mod script;
mod store;
mod verify;

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use crate::node::Files;
use crate::quorum::Circumstances;
use crate::repair::Machine;
use crate::rules::quorum::listed;
use crate::shown::with_noun;

pub use answer::{Answer, Next};

/// One of the four commands.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// Add a survivor to the kit.
    Collect {
        /// The survivor.
        node: Node,
        /// True if only what Kafka's start reads is read.
        is_quick: bool,
    },
    /// Store the plan.
    Plan(Wishes),
    /// Do a node's part.
    Apply {
        /// The node.
        node: Node,
        /// True if the part is taken back instead.
        undoes: bool,
    },
    /// Check the receipts.
    Verify,
}

/// A node, as the operator names it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Node {
    /// Its id, if it is given.
    pub id: Option<i32>,
    /// Its log directories, the metadata log directory first.
    pub paths: Vec<String>,
}

/// What the operator tells a plan.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Wishes {
    /// As for `quorum`.
    pub circumstances: Circumstances,
    /// The lost brokers that will never start again.
    pub retired_brokers: BTreeSet<i32>,
    /// True if a survivor is an old copy, which its disks may not show.
    pub has_backups: bool,
    /// The id of the loss that is accepted (INV-11).
    pub accepted_loss: Option<String>,
}

/// Runs a command on the kit at this path.
pub fn run(kit: &str, step: &Step, machine: &mut Machine<'_>) -> Answer {
    let mut answer = Answer::new(step);
    let result = match step {
        Step::Collect { node, is_quick } => {
            collect::run(kit, node, *is_quick, machine, &mut answer)
        }
        Step::Plan(wishes) => plan::run(kit, wishes, machine, &mut answer),
        Step::Apply { node, undoes } => apply::run(kit, node, *undoes, machine, &mut answer),
        Step::Verify => verify::run(kit, machine, &mut answer),
    };
    if let Err(error) = result {
        answer.fail(&error);
    }
    answer
}

fn files<'a>(machine: &Machine<'a>) -> Files<'a> {
    Files {
        filesystem: machine.filesystem,
        open_linked: machine.open_linked,
        checks_access: false,
        node_user: None,
    }
}

/// Writes `node 1`, or `nodes 1, 2`.
fn nodes(ids: impl IntoIterator<Item = i32>) -> String {
    with_noun("node", &listed(ids.into_iter()))
}
