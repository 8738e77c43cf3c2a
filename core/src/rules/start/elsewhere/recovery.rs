//! The way in which the records of a log come back, or why there is none.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::node::search::NotRead;
use crate::remedy::elsewhere::Obstacle;
use crate::remedy::{Action, Target};

/// The way in which records come back.
pub(super) struct Plan {
    /// The entries that have them.
    pub(super) sources: BTreeSet<Target>,
    pub(super) actions: Vec<Action>,
    /// The offset at which the log ends without them.
    pub(super) former_end: i64,
    /// True if the node no longer knows which records were deleted.
    pub(super) revives_deleted: bool,
}

/// Why there is no plan.
#[derive(derive_more::From)]
pub(super) enum Stop {
    Obstacle(Obstacle),
    NotRead(NotRead),
}
