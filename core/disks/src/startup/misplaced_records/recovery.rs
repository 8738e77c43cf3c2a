//! The result of planning how to put misplaced records back, shared by `segments` and
//! `whole_directory`. An obstacle is distinct from a read failure, so that an unread file is never
//! reported as unrecoverable.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Action, Target};

use crate::node::search::NotRead;
use crate::startup::misplaced_records::remedies::{Doubt, Obstacle};

/// The actions that put misplaced records back into a log.
pub(super) struct RecoveryPlan {
    /// The entries that hold the records now.
    pub(super) sources: BTreeSet<Target>,
    pub(super) actions: Vec<Action>,
    /// The end offset of the log before the recovery.
    pub(super) former_end: i64,
    /// Why the plan needs consent. It then leaves its sources intact.
    pub(super) doubt: Option<Doubt>,
}

/// Why there is no plan.
#[derive(derive_more::From)]
pub(super) enum PlanError {
    Obstacle(Obstacle),
    NotRead(NotRead),
}
