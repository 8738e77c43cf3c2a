//! Handles `format --ignore-formatted` on a node that is already formatted.
//!
//! Start scripts run this command at every start, so a wrong refusal would stop a working node. A
//! rerun can therefore fall back to checking only the directories and their ids.

use krabka_format_formatter::ids::{GivenClusterId, NodeId};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::format::RawSettings;

use super::command::{FormatCommand, StoredIds};
use crate::properties::storage::{Storage, is_unresolved};

declare_rules! {
    fn other_ids(path: &str, node_id: i32, cluster_id: &str) {
        name: "command/other-ids",
        code: ClusterIdMismatch,
        check: Error,
        message: "the ids in {path} do not match this command: it belongs to node {node_id} of \
                  cluster {cluster_id}.",
        advice: "Check that the right disk is mounted. If it is, use the ids in its meta.properties.",
    }
}

impl FormatCommand<'_> {
    /// Returns the settings with which a rerun continues despite `refusal`. Returns `None` if this
    /// Kafka version is known to refuse too, because the node then cannot start anyway.
    pub fn despite(&self, refusal: &Diagnostic, storage: &Storage) -> Option<RawSettings> {
        if self.kafka.dialect.also_refuses(refusal) {
            return None;
        }
        self.identity_settings(storage)
    }

    /// Returns settings that only verify the directories and their ids, and write no metadata.
    /// Returns `None` unless this is a rerun with `--ignore-formatted`.
    pub fn identity_settings(&self, storage: &Storage) -> Option<RawSettings> {
        if storage.is_legacy || !self.arguments.ignore_formatted {
            return None;
        }
        let stored = self.disks.ids(&storage.metadata_log_dir)?;
        // A path with an unresolved `${…}` may already be in use, but must not be created.
        let mut unresolved = storage.log_dirs.iter().filter(|path| is_unresolved(path));
        if !unresolved.all(|path| self.is_formatted(path)) {
            return None;
        }
        let stored_node_id = NodeId::new(stored.node_id?).ok()?;
        let (cluster_id, node_id) = if self.ids_ignored_by_kafka(storage).is_some() {
            (stored.cluster_id?, stored_node_id)
        } else {
            let node_id = storage.node_id.unwrap_or(stored_node_id);
            (
                self.arguments.cluster_id.clone().unwrap_or_default(),
                node_id,
            )
        };
        let mut settings = storage.settings(node_id);
        if self.arguments.cluster_id.is_some() {
            settings.cluster_id = Some(GivenClusterId::as_typed(&cluster_id));
        }
        settings.ignore_formatted = true;
        settings.kafka_support = self.kafka_support();
        let version = self.stored_version(&storage.metadata_log_dir, false)?;
        settings.features.release = Some(version.name().into());
        Some(settings)
    }

    /// Returns the stored ids if this version's tool would exit without comparing them
    /// (`StorageTool.formatCommand` before 3.7).
    fn ids_ignored_by_kafka(&self, storage: &Storage) -> Option<StoredIds> {
        let are_ignored = !self.kafka.dialect.compares_ids()
            && self.arguments.ignore_formatted
            && storage.log_dirs.iter().all(|path| self.is_formatted(path));
        if !are_ignored {
            return None;
        }
        self.disks.ids(&storage.metadata_log_dir)
    }

    /// Reports an id mismatch that Kafka before 3.7 would not notice. [`Self::despite`] waives this
    /// refusal, because scripts for those versions may generate a new cluster id at every start.
    pub(super) fn check_ids_ignored_by_kafka(
        &self,
        storage: &Storage,
        given: &RawSettings,
    ) -> Result<(), Diagnostic> {
        let Some(StoredIds {
            cluster_id,
            node_id: Some(node_id),
        }) = self.ids_ignored_by_kafka(storage)
        else {
            return Ok(());
        };
        let cluster_id = cluster_id.unwrap_or_default();
        let is_same_cluster = given.cluster_id.iter().all(|id| id.text == cluster_id);
        if is_same_cluster && node_id == given.node_id.get() {
            return Ok(());
        }
        let problem = other_ids(&storage.metadata_log_dir, node_id, &cluster_id);
        Err(problem.stricter_than_kafka())
    }
}
