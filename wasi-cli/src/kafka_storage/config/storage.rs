//! The few keys that say where a node's directories are.

use krabka_format_core::ids::NodeId;

use super::{Config, Fault, File, METADATA_LOG_DIR, ROLES};
use crate::kafka_storage::java;

/// The directories of a node. They are known even if other keys of its file are refused.
#[derive(Debug, Clone)]
pub(in crate::kafka_storage) struct Storage {
    pub(in crate::kafka_storage) log_dirs: Vec<String>,
    pub(in crate::kafka_storage) metadata_log_dir: String,
    /// The id, if it can be read.
    pub(in crate::kafka_storage) node_id: Option<NodeId>,
    pub(in crate::kafka_storage) is_broker: bool,
    /// True for a broker that runs with `ZooKeeper`.
    pub(in crate::kafka_storage) is_legacy: bool,
}

impl Storage {
    /// Reads the keys as the most lenient release does. Returns `None` if no node runs with them.
    pub(super) fn read(file: &File<'_>) -> Option<Self> {
        let roles = file.list(ROLES).ok()?.unwrap_or_default();
        let is_legacy = is_legacy(file);
        let mut log_dirs = file.list(log_dirs_key(file)).ok()?.unwrap_or_else(default);
        log_dirs.retain(|path| !path.is_empty());
        let metadata_log_dir = file.text(METADATA_LOG_DIR).ok()?;
        let metadata_log_dir = metadata_log_dir.or_else(|| log_dirs.first().cloned())?;
        let mut ids = ["node.id", "broker.id"].into_iter();
        let node_id = ids.find_map(|key| NodeId::new(file.number(key).ok()??).ok());
        (!metadata_log_dir.is_empty() && (is_legacy || !roles.is_empty())).then(|| Self {
            log_dirs,
            metadata_log_dir,
            node_id,
            is_broker: roles.iter().any(|role| role == "broker"),
            is_legacy,
        })
    }

    /// Returns all directories, as Kafka sorts them.
    pub(in crate::kafka_storage) fn directories(&self) -> Vec<&String> {
        let all = self.log_dirs.iter().chain([&self.metadata_log_dir]);
        java::sorted(all.collect())
    }

    /// Returns all directories, the metadata log directory first.
    pub(in crate::kafka_storage) fn paths(&self) -> Vec<String> {
        let others = self.directories().into_iter();
        let others = others.filter(|path| **path != self.metadata_log_dir);
        let paths = [&self.metadata_log_dir].into_iter().chain(others);
        paths.cloned().collect()
    }
}

impl Config {
    pub(in crate::kafka_storage) fn storage(&self) -> Storage {
        Storage {
            log_dirs: self.log_dirs.1.clone(),
            metadata_log_dir: self.metadata_log_dir.clone(),
            node_id: Some(self.node_id),
            is_broker: self.roles.is_broker,
            is_legacy: false,
        }
    }

    /// Returns all directories, the metadata log directory first.
    pub(in crate::kafka_storage) fn paths(&self) -> Vec<String> {
        self.storage().paths()
    }

    /// Refuses the paths that Kafka's tool would create although nobody can mean them.
    pub(super) fn refuse_accidents(&self, file: &File<'_>) -> Result<(), Fault> {
        if self.metadata_log_dir.is_empty() {
            let text = "metadata.log.dir is empty, so Kafka would write to the root directory. \
                        Give it a path, or remove the line.";
            return Err(file.fault(METADATA_LOG_DIR, text).only_ours());
        }
        let paths = self.log_dirs.1.iter().map(|path| (self.log_dirs.0, path));
        let mut paths = paths.chain([(METADATA_LOG_DIR, &self.metadata_log_dir)]);
        let Some((key, path)) = paths.find(|(_, path)| is_unresolved(path)) else {
            return Ok(());
        };
        let text = format!(
            "{key} has the path {path}, in which no provider has replaced the variable. Set the \
             variable, and list its provider in config.providers."
        );
        Err(file.fault(key, text).only_ours())
    }
}

/// Returns whether a path still has a `${…}`.
pub(in crate::kafka_storage) fn is_unresolved(path: &str) -> bool {
    path.split_once("${")
        .is_some_and(|(_, rest)| rest.contains('}'))
}

/// Returns whether the file is that of a broker with `ZooKeeper`, which Kafka has before 4.0.
pub(super) fn is_legacy(file: &File<'_>) -> bool {
    let has_roles = file
        .text(ROLES)
        .is_ok_and(|roles| roles.is_some_and(|roles| !roles.is_empty()));
    let may_be_legacy = !file.dialect.is_known || !file.dialect.is_since("4.0");
    may_be_legacy && !has_roles && file.has("zookeeper.connect")
}

fn log_dirs_key(file: &File<'_>) -> &'static str {
    if file.has("log.dir") && !file.has("log.dirs") {
        "log.dir"
    } else {
        "log.dirs"
    }
}

fn default() -> Vec<String> {
    vec!["/tmp/kafka-logs".into()]
}

/// Returns the key that has the log directories, and their paths.
pub(super) fn log_dirs(file: &File<'_>) -> Result<(&'static str, Vec<String>), Fault> {
    let key = log_dirs_key(file);
    let paths = file.filled_list(key)?.unwrap_or_else(default);
    if file.dialect.has_typed_lists() {
        file.filled_list("log.dir")?;
    }
    let text = "At least one log directory must be defined via log.dirs or log.dir.";
    super::require(file, key, !paths.is_empty(), text)?;
    Ok((key, paths))
}
