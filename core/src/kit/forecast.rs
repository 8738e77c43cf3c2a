//! What a plan says: the nodes, and all that is lost.

use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;

use super::checksums::id_of;
use super::replica_selection::{Hole, SetAside};
use super::restored_state::OpenTransaction;
use crate::format::{KeptTopic, PartitionLoss, StrayTopic};

#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Forecast {
    pub(super) survivors: Vec<i32>,
    pub(super) lost_nodes: Vec<i32>,
    pub(super) source: i32,
    pub(super) source_end_offset: i64,
    pub(super) source_ends_at: String,
    /// True if the source may be stale.
    pub(super) cleanup_held: bool,
    pub(super) clients_wait: bool,
    /// The survivors whose batches were not all read.
    pub(super) quick_nodes: Vec<i32>,
    pub(super) damaged_logs: Vec<LogSetAside>,
    pub(super) losses: Vec<PartitionLoss>,
    pub(super) holes: Vec<Hole>,
    pub(super) set_aside: Vec<SetAside>,
    pub(super) open_transactions: Vec<OpenTransaction>,
    pub(super) kept_topics: Vec<KeptTopic>,
    pub(super) stray_topics: Vec<StrayTopic>,
    /// The value of `--accept-loss`, if the plan needs it.
    pub(super) loss_id: Option<String>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct LogSetAside {
    pub(super) node_id: i32,
    /// True if it may have committed records that the source lacks.
    pub(super) is_loss: bool,
}

impl Forecast {
    /// Returns a digest of all records that go out of service, so that it covers no others (INV-11).
    pub(super) fn loss(&self) -> Option<String> {
        let replicas: Vec<_> = self.set_aside.iter().filter(|it| it.is_loss).collect();
        let logs: Vec<_> = self.damaged_logs.iter().filter(|it| it.is_loss).collect();
        let is_needed = !replicas.is_empty() || !logs.is_empty();
        is_needed.then(|| id_of(&(replicas, logs, &self.source_ends_at)))
    }

    /// Returns whether the disks show a loss, or may be too old to show one.
    pub(super) const fn is_lossy(&self) -> bool {
        self.cleanup_held
            || !self.losses.is_empty()
            || !self.holes.is_empty()
            || self.loss_id.is_some()
    }
}
