//! Infers a node's id, roles and voters from its disks, unless the user has given them.

use alloc::vec::Vec;

use krabka_format_formatter::internal::features::KafkaVersion;

use super::Startup;
use crate::node::LoadedLog;
use crate::node::{NodeOnDisk, QuorumState};

/// The configuration that the user has given. Missing values are inferred.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct GivenConfig<'a> {
    pub(crate) roles: Option<Roles>,
    pub(crate) node_id: Option<i32>,
    pub(crate) cluster_id: Option<&'a str>,
    /// The voters of a static quorum.
    pub(crate) voters: &'a [i32],
    /// False if `metadata.log.dir` is not among `log.dirs`.
    pub(crate) metadata_holds_partitions: Option<bool>,
    pub(crate) kafka: Option<KafkaVersion>,
    /// The uid whose permissions are checked when `doctor` runs as root.
    pub(crate) owner: Option<u32>,
    pub(crate) scope: CheckScope,
}

/// The subject of the verdict.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) enum CheckScope {
    /// The start of this node alone, as in `doctor`.
    OneNode,
    /// A cluster whose nodes the caller compares, as in `quorum` and `restore`.
    #[default]
    Cluster,
}

/// The value of `process.roles`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Roles {
    pub(crate) is_broker: bool,
    pub(crate) is_controller: bool,
}

impl<'a> Startup<'a> {
    /// Combines the given configuration with what the disks show.
    pub(crate) fn infer(node: &'a NodeOnDisk, given: GivenConfig<'a>) -> Self {
        let mut startup = Self {
            node: &node.facts,
            disks: &node.disks,
            log: node.log.as_ref(),
            has_borrowed_log: false,
            bootstrap_checkpoint: node.bootstrap_checkpoint.as_ref(),
            node_id: None,
            given_node_id: given.node_id,
            given_cluster_id: given.cluster_id,
            is_broker: true,
            is_controller: None,
            voters: Vec::new(),
            metadata_holds_partitions: true,
            is_running: node.is_running(),
            kafka: given.kafka,
            owner: given.owner,
            scope: given.scope,
        };
        startup.voters = startup.latest_voters(given.voters);
        startup.node_id = given.node_id.or_else(|| startup.infer_node_id());
        (startup.is_broker, startup.is_controller) = match given.roles {
            Some(roles) => (roles.is_broker, Some(roles.is_controller)),
            None => (startup.infer_is_broker(), startup.infer_is_controller()),
        };
        // A broker leaves its checkpoints in each of `log.dirs`, and in no other directory.
        let used = startup.log_dirs().find(|log_dir| log_dir.disk.is_used());
        let first_used = used.map(|log_dir| log_dir.number);
        startup.metadata_holds_partitions = node.disks.len() == 1
            || first_used == Some(0)
            || (given.metadata_holds_partitions).unwrap_or(first_used.is_none());
        startup
    }

    /// Takes the metadata from another node's log. A krabka node that is only a broker has none.
    pub(crate) fn borrow_log(&mut self, log: &'a LoadedLog) {
        self.log = Some(log);
        self.has_borrowed_log = true;
        self.voters = self.latest_voters(&[]);
    }

    /// Returns whether two views of one node agree on every value that can be inferred.
    pub(crate) fn has_same_config(&self, other: &Startup<'_>) -> bool {
        self.node_id == other.node_id
            && self.is_broker == other.is_broker
            && self.is_controller == other.is_controller
            && self.voters == other.voters
            && self.metadata_holds_partitions == other.metadata_holds_partitions
    }

    /// Returns the first voter list found in: the log's `VotersRecord`, the configuration,
    /// `quorum-state`, the last `LeaderChange`, the zero checkpoint. Kafka also prefers the log to
    /// the configuration (`KRaftControlRecordStateMachine`).
    fn latest_voters(&self, configured: &[i32]) -> Vec<i32> {
        let recorded = self.image().into_iter().flat_map(|image| &image.voters);
        let election = self.log.and_then(|log| log.election());
        let metadata = self.node.directories.first();
        let checkpoint = metadata.and_then(|first| first.bootstrap.zero_checkpoint.as_ref().ok());
        let initial_voters = checkpoint.and_then(|file| file.voters.as_ref());
        let sources: [Vec<i32>; 5] = [
            recorded.map(|voter| voter.voter_id).collect(),
            configured.into(),
            election.map_or_default(QuorumState::voters),
            self.log
                .map_or_default(|log| log.history().last_election_voters().into()),
            initial_voters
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

    /// Infers the node id. The metadata's owner of one of these directory ids comes first, then the
    /// id in `meta.properties`. In a single-node cluster, the log can only belong to the sole
    /// voter.
    fn infer_node_id(&self) -> Option<i32> {
        let disks = 0..self.disks.len();
        let directory_ids: Vec<_> = disks.filter_map(|disk| self.directory_id(disk)).collect();
        let formatted = self.node.formatted();
        let stored: Vec<i32> = formatted.map(|(_, marker)| marker.node_id()).collect();
        let image = self.image();
        let brokers = image.into_iter().flat_map(|image| &image.metadata.brokers);
        let brokers = brokers.filter(|(_, broker)| {
            broker
                .directories
                .iter()
                .any(|id| directory_ids.contains(id))
        });
        let voters = image.into_iter().flat_map(|image| &image.voters);
        let voters = voters.filter(|voter| directory_ids.contains(&voter.directory_id));
        let registered = brokers.map(|(id, _)| *id);
        let registered: Vec<i32> = registered
            .chain(voters.map(|voter| voter.voter_id))
            .collect();
        let agreed = stored.iter().find(|id| registered.contains(id));
        let are_all_nodes_combined =
            image.is_some_and(|image| image.metadata.brokers.keys().eq(&self.voters));
        let sole = match self.voters.as_slice() {
            [sole] if are_all_nodes_combined => Some(sole),
            _ => None,
        };
        agreed
            .or(registered.first())
            .or(stored.first())
            .or(sole)
            .copied()
    }

    pub(crate) fn is_registered_broker(&self) -> bool {
        let known = self.image().zip(self.node_id);
        known.is_some_and(|(image, id)| image.metadata.brokers.contains_key(&id))
    }

    /// A voter or registered controller is a controller. A registered broker outside the known
    /// voters is not. Otherwise, the role is unknown.
    fn infer_is_controller(&self) -> Option<bool> {
        let id = self.node_id?;
        let image = self.image();
        let is_registered = image.is_some_and(|image| image.metadata.controllers.contains_key(&id));
        if is_registered || self.voters.contains(&id) {
            return Some(true);
        }
        (self.is_registered_broker() && !self.voters.is_empty()).then_some(false)
    }

    /// Assumes a broker, unless the node is a controller that has run and left no trace of a
    /// broker.
    fn infer_is_broker(&self) -> bool {
        let has_run = self.log.is_some_and(|log| !log.files.segments.is_empty());
        self.infer_is_controller() != Some(true)
            || !has_run
            || self.is_registered_broker()
            || self
                .log_dirs()
                .any(|log_dir| log_dir.disk.has_broker_files())
    }
}
