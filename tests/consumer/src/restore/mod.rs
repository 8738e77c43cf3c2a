//! A restore tool: formats a node with the metadata records of a backup.

use krabka_format::records::{LeaderRecoveryState, Partition, Topic};
use krabka_format::{
    AclSpecification, ControllerListener, Error, GivenClusterId, MetadataRecord, QuorumSettings,
    Report, Request, RunOptions, ScramSpecification, Seed, Settings, Uuid, format,
};

#[cfg(test)]
mod snapshot_tests;
#[cfg(test)]
mod tests;

/// A topic in a backup.
#[derive(Debug, Clone)]
pub struct SavedTopic {
    /// The name.
    pub name: String,
    /// The id.
    pub id: Uuid,
    /// The node ids of the replicas of each partition.
    pub replicas: Vec<Vec<i32>>,
}

/// Settings of a restore.
#[derive(Debug, Clone, Default)]
pub struct Restore {
    /// The log directories, the metadata log directory first.
    pub log_directories: Vec<String>,
    /// The id of the node.
    pub node_id: i32,
    /// The id of the cluster that was backed up.
    pub cluster_id: String,
    /// The controller listener, if the node is to be the only controller.
    pub standalone: Option<String>,
    /// The topics.
    pub topics: Vec<SavedTopic>,
    /// SCRAM credentials.
    pub scram: Vec<String>,
    /// Entries of the access control list.
    pub acls: Vec<String>,
}

/// Returns the records of topics: each topic, and then its partitions.
pub fn records(topics: &[SavedTopic]) -> Vec<MetadataRecord> {
    let mut records = Vec::new();
    for topic in topics {
        let replicas = topic.replicas.first().map_or(0, Vec::len);
        records.push(MetadataRecord::Topic(Topic {
            name: topic.name.clone(),
            topic_id: topic.id,
            partitions: i32::try_from(topic.replicas.len()).unwrap_or(i32::MAX),
            replication_factor: i16::try_from(replicas).unwrap_or(i16::MAX),
        }));
        for (number, replicas) in (0..).zip(&topic.replicas) {
            records.push(MetadataRecord::Partition(partition(
                topic, number, replicas,
            )));
        }
    }
    records
}

fn partition(topic: &SavedTopic, number: i32, replicas: &[i32]) -> Partition {
    Partition {
        topic: topic.name.clone(),
        topic_id: topic.id,
        partition: number,
        leader: replicas.first().copied(),
        leader_recovery_state: LeaderRecoveryState::default(),
        leader_epoch: 0,
        partition_epoch: 0,
        replicas: replicas.to_vec(),
        isr: replicas.to_vec(),
        adding_replicas: Vec::new(),
        removing_replicas: Vec::new(),
        directories: vec![Uuid::ZERO; replicas.len()],
        eligible_leader_replicas: None,
        last_known_elr: None,
    }
}

impl Restore {
    /// Creates the request from the backup.
    ///
    /// # Errors
    /// Fails if the backup is invalid.
    pub fn request(&self) -> Result<Request, Error> {
        let mut settings = Settings::new(self.log_directories.clone(), self.node_id.try_into()?)
            .with_cluster_id(GivenClusterId::parse(&self.cluster_id)?)
            .with_release("4.2");
        if let Some(listener) = &self.standalone {
            let listener = ControllerListener::parse(listener)?;
            settings = settings.with_quorum(QuorumSettings::Standalone(listener));
        }
        let mut seed = Seed::default();
        seed.records = records(&self.topics);
        for text in &self.scram {
            seed.credentials.push(ScramSpecification::parse(text)?);
        }
        for text in &self.acls {
            seed.acls.push(AclSpecification::parse(text)?);
        }
        settings.check()?.with_seed(seed)
    }

    /// Formats the node.
    ///
    /// # Errors
    /// Fails if the backup is invalid, or if the node can't be formatted.
    pub fn run(&self) -> Result<Report, Error> {
        Ok(format(&self.request()?, &RunOptions::default())?)
    }
}
