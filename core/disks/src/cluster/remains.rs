//! What is left of a cluster's brokers, as far as their answers show it.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;

use crate::metadata_log::image::{Metadata, Registration};
use crate::node::{Holdings, LogEnd};

/// The holdings of the survivors that have answered, by their node ids.
pub(crate) type Answers<'a> = BTreeMap<i32, &'a Holdings>;

/// A replica on the disk of a survivor.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Held {
    pub(crate) partition: i32,
    pub(crate) node_id: i32,
    pub(crate) log_start: i64,
    pub(crate) end: LogEnd,
    pub(crate) directory: Option<Uuid>,
    pub(crate) is_whole: bool,
}

pub(crate) struct Remains<'a> {
    survivors: &'a BTreeSet<i32>,
    lost: &'a BTreeSet<i32>,
    pub(super) answers: &'a Answers<'a>,
    /// The survivors whose log directories were not all read, in rising order.
    partly_unseen: Vec<i32>,
    /// The brokers in the source. A plan does not have them, and no loss depends on them.
    brokers: Option<&'a BTreeMap<i32, Registration>>,
    /// True if the cluster keeps eligible leaders (KIP-966).
    pub(super) has_eligible_leaders: bool,
}

impl<'a> Remains<'a> {
    pub(crate) fn new(
        survivors: &'a BTreeSet<i32>,
        lost: &'a BTreeSet<i32>,
        answers: &'a Answers<'a>,
    ) -> Self {
        let is_seen = |id: &i32| answers.get(id).is_some_and(|all| all.is_complete);
        let unseen = survivors.iter().filter(|id| !is_seen(id));
        Self {
            survivors,
            lost,
            answers,
            partly_unseen: unseen.copied().collect(),
            brokers: None,
            has_eligible_leaders: false,
        }
    }

    /// Adds what only the log of the source shows.
    pub(crate) fn with(mut self, metadata: &'a Metadata) -> Self {
        let level = metadata.features.get("eligible.leader.replicas.version");
        self.has_eligible_leaders = level.is_some_and(|level| *level > 0);
        self.brokers = Some(&metadata.brokers);
        self
    }

    /// Returns whether this broker would stay the leader of a partition through its next registration.
    /// A follower learns the leader's address only at an election
    /// (`ReplicaManager.applyLocalFollowersDelta`), so it might never fetch. With eligible leaders, the
    /// controller holds an election for each broker that registers again.
    pub(super) fn needs_an_election(&self, id: i32) -> bool {
        let Some(brokers) = self.brokers else {
            return false;
        };
        brokers.get(&id).is_none_or(|broker| {
            let is_fenced = broker.is_fenced || self.is_lost(id);
            is_fenced && !self.has_eligible_leaders
        })
    }

    pub(super) fn has_survived(&self, id: i32) -> bool {
        self.survivors.contains(&id)
    }

    pub(super) fn is_lost(&self, id: i32) -> bool {
        self.lost.contains(&id)
    }

    pub(super) fn is_partly_unseen(&self, id: i32) -> bool {
        self.partly_unseen.binary_search(&id).is_ok()
    }

    /// Returns whether the controller hands a partition to this replica when it fences the leader
    /// (`LeaderAcceptor`). If the ISR has only others, the partition has no leader while it empties.
    /// Kafka then knows no last leader, and elects nobody after a kill.
    pub(super) fn can_take_over(&self, held: &Held) -> bool {
        let Some(brokers) = self.brokers else {
            return true;
        };
        let Some(broker) = brokers.get(&held.node_id) else {
            return false;
        };
        let registered = &broker.directories;
        let is_online =
            registered.is_empty() || held.directory.is_none_or(|id| registered.contains(&id));
        is_online && !broker.is_fenced && !broker.is_shutting_down
    }
}
