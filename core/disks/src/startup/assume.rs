//! What the disks say about the configuration of their node, where the user has not said it.

use alloc::vec::Vec;

use krabka_format_formatter::features::KafkaVersion;

use super::Start;
use crate::node::{NodeOnDisk, QuorumState};

/// What the user knows about a node.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Given<'a> {
    pub(crate) roles: Option<Roles>,
    pub(crate) node_id: Option<i32>,
    pub(crate) cluster_id: Option<&'a str>,
    /// The voters of a static quorum.
    pub(crate) voters: &'a [i32],
    pub(crate) metadata_holds_partitions: Option<bool>,
    pub(crate) kafka: Option<KafkaVersion>,
    pub(crate) owner: Option<u32>,
    pub(crate) sight: Sight,
}

/// What the verdict is about.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) enum Sight {
    OneNode,
    #[default]
    Cluster,
}

/// The value of `process.roles`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Roles {
    pub(crate) is_broker: bool,
    pub(crate) is_controller: bool,
}

impl<'a> Start<'a> {
    pub(crate) fn assume(node: &'a NodeOnDisk, given: Given<'a>) -> Self {
        let mut start = Self {
            node: &node.facts,
            disks: &node.disks,
            log: node.log.as_ref(),
            bootstrap_checkpoint: node.bootstrap_checkpoint.as_ref(),
            node_id: None,
            given_cluster_id: given.cluster_id,
            is_broker: true,
            is_controller: None,
            voters: Vec::new(),
            metadata_holds_partitions: true,
            is_running: node.is_running(),
            kafka: given.kafka,
            owner: given.owner,
            sight: given.sight,
        };
        start.voters = start.latest_voters(given.voters);
        start.node_id = given.node_id.or_else(|| start.likely_node_id());
        (start.is_broker, start.is_controller) = match given.roles {
            Some(roles) => (roles.is_broker, Some(roles.is_controller)),
            None => (start.seems_a_broker(), start.seems_a_controller()),
        };
        // A broker leaves its checkpoints in each of `log.dirs`, and in no other directory.
        let used = start.listed().find(|listed| listed.disk.is_used());
        let first_used = used.map(|listed| listed.number);
        start.metadata_holds_partitions = node.disks.len() == 1
            || first_used == Some(0)
            || (given.metadata_holds_partitions).unwrap_or(first_used.is_none());
        start
    }

    /// Returns whether two views of one node agree on all that can be inferred.
    pub(crate) fn assumes_the_same(&self, other: &Start<'_>) -> bool {
        self.node_id == other.node_id
            && self.is_broker == other.is_broker
            && self.is_controller == other.is_controller
            && self.voters == other.voters
            && self.metadata_holds_partitions == other.metadata_holds_partitions
    }

    /// Returns the voters of the log, or else the configured ones, or else those that other files
    /// still have. Kafka prefers the log too (`KRaftControlRecordStateMachine`).
    fn latest_voters(&self, configured: &[i32]) -> Vec<i32> {
        let recorded = self.image().into_iter().flat_map(|image| &image.voters);
        let election = self.log.and_then(|log| log.election());
        let metadata = self.node.directories.first();
        let checkpoint = metadata.and_then(|first| first.bootstrap.zero_checkpoint.as_ref().ok());
        let founders = checkpoint.and_then(|file| file.voters.as_ref());
        let sources: [Vec<i32>; 5] = [
            recorded.map(|voter| voter.voter_id).collect(),
            configured.into(),
            election.map(QuorumState::voters).unwrap_or_default(),
            self.log
                .map(|log| log.history().electors().into())
                .unwrap_or_default(),
            founders
                .into_iter()
                .flatten()
                .map(|voter| voter.node_id)
                .collect(),
        ];
        let mut sources = sources.into_iter();
        sources
            .find(|voters| !voters.is_empty())
            .unwrap_or_default()
    }

    /// Returns the node that the metadata has for one of these directories, or else the one that the
    /// directories name. A sole voter's log is no copy, so it names its node too.
    fn likely_node_id(&self) -> Option<i32> {
        let disks = 0..self.disks.len();
        let own: Vec<_> = disks.filter_map(|disk| self.directory_id(disk)).collect();
        let formatted = self.node.formatted();
        let stored: Vec<i32> = formatted.map(|(_, marker)| marker.node_id()).collect();
        let image = self.image();
        let brokers = image.into_iter().flat_map(|image| &image.metadata.brokers);
        let brokers =
            brokers.filter(|(_, broker)| broker.directories.iter().any(|id| own.contains(id)));
        let voters = image.into_iter().flat_map(|image| &image.voters);
        let voters = voters.filter(|voter| own.contains(&voter.directory_id));
        let registered = brokers.map(|(id, _)| *id);
        let registered: Vec<i32> = registered
            .chain(voters.map(|voter| voter.voter_id))
            .collect();
        let agreed = stored.iter().find(|id| registered.contains(id));
        let is_all_in_one =
            image.is_some_and(|image| image.metadata.brokers.keys().eq(&self.voters));
        let sole = match self.voters.as_slice() {
            [sole] if is_all_in_one => Some(sole),
            _ => None,
        };
        agreed
            .or(registered.first())
            .or(stored.first())
            .or(sole)
            .copied()
    }

    fn is_registered_broker(&self) -> bool {
        let known = self.image().zip(self.node_id);
        known.is_some_and(|(image, id)| image.metadata.brokers.contains_key(&id))
    }

    /// A registered broker that is none of the known voters is no controller.
    fn seems_a_controller(&self) -> Option<bool> {
        let id = self.node_id?;
        let image = self.image();
        let is_registered = image.is_some_and(|image| image.metadata.controllers.contains_key(&id));
        if is_registered || self.voters.contains(&id) {
            return Some(true);
        }
        (self.is_registered_broker() && !self.voters.is_empty()).then_some(false)
    }

    /// Only a controller that has run without a trace of a broker is none.
    fn seems_a_broker(&self) -> bool {
        let has_run = self.log.is_some_and(|log| !log.files.segments.is_empty());
        self.seems_a_controller() != Some(true)
            || !has_run
            || self.is_registered_broker()
            || self.listed().any(|listed| listed.disk.is_brokers())
    }
}
