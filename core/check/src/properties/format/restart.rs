//! `format --ignore-formatted` on a node that is formatted already. A start script runs it at every
//! start, so a refusal stops a node that would run. Only the directories and their ids count then.

use krabka_format_formatter::format::Settings;
use krabka_format_formatter::ids::{GivenClusterId, NodeId};

use super::command::{FormatCommand, StoredIds};
use crate::properties::refusal::Refusal;
use crate::properties::storage::{Storage, is_unresolved};
use crate::rule::declare_rules;

declare_rules! {
    fn other_ids(path: &str, node_id: i32, cluster_id: &str) {
        name: "command/other-ids",
        code: ClusterIdMismatch,
        severity: Error,
        message: "the ids in {path} do not match this command: it belongs to node {node_id} of \
                  cluster {cluster_id}.",
        advice: "Check that the right disk is mounted. If it is, use the ids in its meta.properties.",
    }
}

impl FormatCommand<'_> {
    /// Returns the settings with which a run continues despite the refusal of its configuration. If
    /// this version of Kafka is known to refuse the file too, the node cannot start anyway.
    pub fn despite(&self, refusal: &Refusal, storage: &Storage) -> Option<Settings> {
        if refusal.is_certain_of(self.kafka.dialect) {
            return None;
        }
        self.identity_settings(storage)
    }

    /// Returns the settings of a rerun that checks only the directories and their ids. They write no
    /// metadata. Returns `None` if the run is no rerun.
    pub fn identity_settings(&self, storage: &Storage) -> Option<Settings> {
        if storage.is_legacy || !self.flags.ignore_formatted {
            return None;
        }
        let stored = self.disks.ids(&storage.metadata_log_dir)?;
        // A path with a variable in it may be in use, but none is created.
        let mut accidents = storage.log_dirs.iter().filter(|path| is_unresolved(path));
        if !accidents.all(|path| self.is_formatted(path)) {
            return None;
        }
        let stored_node_id = NodeId::new(stored.node_id?).ok()?;
        let (cluster_id, node_id) = if self.unread_ids(storage).is_some() {
            (stored.cluster_id?, stored_node_id)
        } else {
            let node_id = storage.node_id.unwrap_or(stored_node_id);
            (self.flags.cluster_id.into(), node_id)
        };
        let mut settings = storage.settings(node_id);
        settings.cluster_id = Some(GivenClusterId::as_typed(&cluster_id));
        settings.ignore_formatted = true;
        settings.is_kafka_known = self.kafka.dialect.is_known;
        let version = self.stored_version(&storage.metadata_log_dir, false)?;
        settings.features.release = Some(version.name().into());
        Some(settings)
    }

    /// Returns the ids of the metadata log directory, if the release's tool ends without reading
    /// them (`StorageTool.formatCommand` before 3.7).
    fn unread_ids(&self, storage: &Storage) -> Option<StoredIds> {
        let are_unread = !self.kafka.dialect.compares_ids()
            && self.flags.ignore_formatted
            && storage.log_dirs.iter().all(|path| self.is_formatted(path));
        if !are_unread {
            return None;
        }
        self.disks.ids(&storage.metadata_log_dir)
    }

    /// Refuses ids that differ from the stored ones, in a way that [`Self::identity_settings`] waives. Scripts
    /// for Kafka before 3.7 may draw a new cluster id at every start.
    pub(super) fn compare_unread_ids(
        &self,
        storage: &Storage,
        given: &Settings,
    ) -> Result<(), Refusal> {
        let Some(StoredIds {
            cluster_id,
            node_id: Some(node_id),
        }) = self.unread_ids(storage)
        else {
            return Ok(());
        };
        let cluster_id = cluster_id.unwrap_or_default();
        let is_same_cluster = given.cluster_id.iter().all(|id| id.text == cluster_id);
        if is_same_cluster && node_id == given.node_id.get() {
            return Ok(());
        }
        let problem = other_ids(&storage.metadata_log_dir, node_id, &cluster_id);
        Err(Refusal::from(problem).only_ours())
    }
}
