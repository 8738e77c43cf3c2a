//! The brokers that survive for a restore: which of their disks were read, and how the controller
//! will treat them when they start. The `leaders` module bases its choice on this.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;

use crate::metadata_log::image::{Metadata, Registration};
use crate::node::{Holdings, LogEnd};

/// The replicas of each survivor that has a report, by node id.
pub(crate) type HoldingsByNode<'a> = BTreeMap<i32, &'a Holdings>;

/// A replica on the disk of a survivor.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SurvivingReplica {
    pub(crate) partition: i32,
    pub(crate) node_id: i32,
    pub(crate) log_start: i64,
    pub(crate) end: LogEnd,
    pub(crate) directory: Option<Uuid>,
    /// False if the log is damaged, or lacks records that it once had.
    pub(crate) is_intact: bool,
}

/// Returns whether eligible leader replicas (ELR, KIP-966) are enabled.
pub(crate) fn has_eligible_leaders(metadata: &Metadata) -> bool {
    let level = metadata.features.get("eligible.leader.replicas.version");
    level.is_some_and(|level| *level > 0)
}

pub(crate) struct SurvivingBrokers<'a> {
    surviving: &'a BTreeSet<i32>,
    lost: &'a BTreeSet<i32>,
    pub(super) holdings: &'a HoldingsByNode<'a>,
    /// The survivors with log directories that were not read, sorted by id.
    partly_unread: Vec<i32>,
    /// The broker registrations in the source log. The plan of `quorum` lacks them, so no loss may
    /// depend on them.
    registrations: Option<&'a BTreeMap<i32, Registration>>,
    /// True if eligible leader replicas (ELR, KIP-966) are enabled.
    pub(super) has_eligible_leaders: bool,
}

impl<'a> SurvivingBrokers<'a> {
    pub(crate) fn new(
        surviving: &'a BTreeSet<i32>,
        lost: &'a BTreeSet<i32>,
        holdings: &'a HoldingsByNode<'a>,
    ) -> Self {
        let is_fully_read = |id: &i32| holdings.get(id).is_some_and(|broker| broker.is_complete);
        let unseen = surviving.iter().filter(|id| !is_fully_read(id));
        Self {
            surviving,
            lost,
            holdings,
            partly_unread: unseen.copied().collect(),
            registrations: None,
            has_eligible_leaders: false,
        }
    }

    /// Adds the broker registrations and the ELR feature level from the source log.
    pub(crate) fn with_metadata(mut self, metadata: &'a Metadata) -> Self {
        self.has_eligible_leaders = has_eligible_leaders(metadata);
        self.registrations = Some(&metadata.brokers);
        self
    }

    /// Returns whether this broker must be elected by Kafka, rather than named as leader by the
    /// restore.
    ///
    /// An unregistered or fenced broker that is already the leader stays the leader when it
    /// registers, without an election. Followers learn the leader's address only at an election
    /// (`ReplicaManager.applyLocalFollowersDelta`), so they might never fetch. With ELR, this
    /// affects only unregistered brokers: the controller holds an election whenever a known broker
    /// registers again.
    ///
    /// Without ELR, a kit defers every other election too: see `Purpose::fences_survivors`.
    pub(super) fn needs_election(&self, id: i32) -> bool {
        let Some(registrations) = self.registrations else {
            return false;
        };
        registrations.get(&id).is_none_or(|broker| {
            let is_fenced = broker.is_fenced || self.is_lost(id);
            is_fenced && !self.has_eligible_leaders
        })
    }

    pub(super) fn has_survived(&self, id: i32) -> bool {
        self.surviving.contains(&id)
    }

    pub(super) fn is_lost(&self, id: i32) -> bool {
        self.lost.contains(&id)
    }

    pub(super) fn is_partly_unread(&self, id: i32) -> bool {
        self.partly_unread.binary_search(&id).is_ok()
    }

    /// Returns whether the controller would elect this replica when it fences the current leader
    /// (`LeaderAcceptor`).
    ///
    /// If no other ISR member qualifies, the partition is leaderless while its ISR empties. Kafka
    /// then records no last known leader, and elects nobody after an unclean shutdown.
    pub(super) fn can_take_over(&self, replica: &SurvivingReplica) -> bool {
        let Some(registrations) = self.registrations else {
            return true;
        };
        let Some(broker) = registrations.get(&replica.node_id) else {
            return false;
        };
        let registered = &broker.directories;
        let is_online =
            registered.is_empty() || replica.directory.is_none_or(|id| registered.contains(&id));
        is_online && !broker.is_fenced && !broker.is_shutting_down
    }
}
