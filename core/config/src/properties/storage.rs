//! Reads and validates a node's log directories, as Kafka's `ServerLogConfigs` defines them.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_formatter::internal::format::RawSettings;
use krabka_format_formatter::internal::layout::Layout;

use super::identity::{self, BROKER};
use super::keys::{
    BROKER_ID, CORDONED_LOG_DIRS, LOG_DIR, LOG_DIRS, METADATA_LOG_DIR, NODE_ID, ROLES,
};
use super::server_properties::ServerProperties;
use crate::java::order::sorted;
use crate::mask::known::ValueSyntax;
use crate::mask::value::hidden_suffix;

declare_rules! {
    fn no_log_directory() {
        name: "node/no-log-directory",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: At least one log directory must be defined via log.dirs or \
            log.dir.",
        advice: "Set log.dirs to a directory on persistent storage.",
    }

    fn cordoned_beside_all() {
        name: "node/cordoned-beside-all",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: When cordoned.log.dirs is set to *, it must not contain \
            other values",
        advice: "Write either * or a list of directories.",
    }

    fn cordoned_not_own(paths: &str) {
        name: "node/cordoned-not-own",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: All entries in cordoned.log.dirs must be present in \
            log.dirs or log.dir. Missing entries : {paths}",
        advice: "Write each cordoned directory exactly as in log.dirs.",
    }

    fn metadata_directory_empty() {
        name: "node/metadata-directory-empty",
        code: ServerProperties,
        check: Error,
        message: "metadata.log.dir is empty, so Kafka would write to the root directory.",
        help: "Set a path, or remove the line.",
    }

    fn path_with_secret(key: &str) {
        name: "node/path-with-secret",
        code: ServerProperties,
        check: Error,
        message: "{key} has a password or a key in its path, so the next line was probably \
                  joined to it.",
        help: "Remove the \\ at its end, or begin the next item with a dash.",
    }

    fn path_with_variable(key: &str, path: &str) {
        name: "node/path-with-variable",
        code: ServerProperties,
        check: Error,
        message: "{key} has the path {path}, with a variable that no config provider has \
                  expanded.",
        help: "Set the variable, and list its provider in config.providers.",
    }
}

const DEFAULT_LOG_DIR: &str = "/tmp/kafka-logs";

/// The directories of a node. They are known even if other keys of its file are refused.
#[derive(Debug, Clone)]
pub struct Storage {
    /// True for a broker that runs with `ZooKeeper`.
    pub is_legacy: bool,
    pub log_dirs: Vec<String>,
    /// The key that has the log directories: `log.dirs` or `log.dir`.
    pub log_dirs_key: &'static str,
    pub(crate) metadata_log_dir: String,
    /// The id, if it can be read.
    pub(crate) node_id: Option<NodeId>,
    pub is_broker: bool,
}

/// A directory, and the key that names it.
#[derive(Debug, Clone, Copy)]
pub struct NamedPath<'a> {
    pub key: &'static str,
    pub path: &'a str,
}

impl Storage {
    /// Reads the directories as the most lenient Kafka version does. Returns `None` if they are
    /// unusable even then.
    pub(crate) fn read_leniently(file: &ServerProperties<'_>) -> Option<Self> {
        let roles = file.list(ROLES).ok()?.unwrap_or_default();
        let is_legacy = identity::is_legacy(file);
        let log_dirs_key = log_dirs_key(file);
        let log_dirs = file.list(log_dirs_key).ok()?;
        let mut log_dirs = log_dirs.unwrap_or_else(default_log_dirs);
        log_dirs.retain(|path| !path.is_empty());
        let metadata_log_dir = metadata_log_dir(file, &log_dirs).ok()?;
        if metadata_log_dir.is_empty() || key_with_secret(file).is_some() {
            return None;
        }
        let id_in = |key| {
            let number = file.number(key).ok().flatten()?;
            NodeId::new(number).ok()
        };
        let node_id = id_in(NODE_ID).or_else(|| id_in(BROKER_ID));
        (is_legacy || !roles.is_empty()).then(|| Self {
            is_legacy,
            log_dirs,
            log_dirs_key,
            metadata_log_dir,
            node_id,
            is_broker: roles.iter().any(|role| role == BROKER),
        })
    }

    /// Returns all directories, as Kafka sorts them (`StorageTool.configToLogDirectories`).
    pub fn directories(&self) -> Vec<&str> {
        sorted(self.named_paths().map(|named| named.path).collect())
    }

    /// Returns all directories, the metadata log directory first.
    pub fn paths(&self) -> Vec<String> {
        let first = self.metadata_log_dir.as_str();
        let others = self.directories().into_iter().filter(|path| *path != first);
        [first].into_iter().chain(others).map(Into::into).collect()
    }

    /// Returns the log directories, and then the metadata log directory.
    pub fn named_paths(&self) -> impl Iterator<Item = NamedPath<'_>> {
        let key = self.log_dirs_key;
        let metadata = NamedPath {
            key: METADATA_LOG_DIR,
            path: &self.metadata_log_dir,
        };
        let paths = self.log_dirs.iter();
        paths
            .map(move |path| NamedPath { key, path })
            .chain([metadata])
    }

    /// Returns whether the paths include the text of a trailing comment.
    pub fn has_comment(&self) -> bool {
        self.named_paths().any(|named| {
            ValueSyntax::for_key(named.key)
                .and_then(|form| hidden_suffix(named.path, form))
                .is_some()
        })
    }

    /// Returns the format settings that follow from the directories alone.
    pub(crate) fn settings(&self, node_id: NodeId) -> RawSettings {
        let mut settings = RawSettings::new(sorted(self.log_dirs.clone()), node_id);
        settings.metadata_log_directory = Some(self.metadata_log_dir.clone());
        settings.layout = Layout::Kafka;
        settings.like_kafka_storage = true;
        settings.is_only_controller = !self.is_broker;
        settings.features.kafka = Some(KafkaRelease::LATEST);
        settings
    }

    /// Checks that a broker cordons only its own log directories (KIP-1066, from 4.3 on).
    pub(crate) fn check_cordoned(&self, file: &ServerProperties<'_>) -> Result<(), Diagnostic> {
        if !file.dialect.has_key(CORDONED_LOG_DIRS) {
            return Ok(());
        }
        let key = CORDONED_LOG_DIRS;
        let mut paths = file.list(key)?.unwrap_or_default();
        if !self.is_broker {
            return Ok(());
        }
        if paths.iter().any(|path| path == "*") {
            return file.require(key, paths.len() == 1, cordoned_beside_all);
        }
        paths.retain(|path| !self.log_dirs.contains(path));
        let not_own = || cordoned_not_own(&paths.join(", "));
        file.require(key, paths.is_empty(), not_own)
    }

    /// Refuses paths that Kafka's tool would create, but that are clearly mistakes.
    pub(crate) fn refuse_unintended_paths(
        &self,
        file: &ServerProperties<'_>,
    ) -> Result<(), Diagnostic> {
        let refuse = |key, problem| Err(file.finding(key, problem).stricter_than_kafka());
        if self.metadata_log_dir.is_empty() {
            return refuse(METADATA_LOG_DIR, metadata_directory_empty());
        }
        if let Some(key) = key_with_secret(file) {
            return refuse(key, path_with_secret(key));
        }
        match self.named_paths().find(|named| is_unresolved(named.path)) {
            Some(NamedPath { key, path }) => refuse(key, path_with_variable(key, path)),
            None => Ok(()),
        }
    }
}

/// Returns the key of a path to which another setting was accidentally joined. That setting may be
/// a secret, which must not become a directory name.
fn key_with_secret(file: &ServerProperties<'_>) -> Option<&'static str> {
    let mut keys = [log_dirs_key(file), METADATA_LOG_DIR].into_iter();
    keys.find(|key| file.has_secret_in(key))
}

/// Returns whether a path still has a `${…}`.
pub(crate) fn is_unresolved(path: &str) -> bool {
    path.split_once("${")
        .is_some_and(|(_, rest)| rest.contains('}'))
}

/// Returns the effective key: `log.dirs` takes precedence over `log.dir` (`KafkaConfig.logDirs`).
pub(crate) fn log_dirs_key(file: &ServerProperties<'_>) -> &'static str {
    if file.has(LOG_DIR) && !file.has(LOG_DIRS) {
        LOG_DIR
    } else {
        LOG_DIRS
    }
}

fn default_log_dirs() -> Vec<String> {
    Vec::from([DEFAULT_LOG_DIR.into()])
}

/// Returns the log directories as the release reads them.
pub(crate) fn log_dirs(file: &ServerProperties<'_>) -> Result<Vec<String>, Diagnostic> {
    let key = log_dirs_key(file);
    let paths = file.non_empty_list(key)?.unwrap_or_else(default_log_dirs);
    // `ConfigDef` validates `log.dir` even if `log.dirs` overrides it.
    if file.dialect.has_typed_lists() {
        file.non_empty_list(LOG_DIR)?;
    }
    file.require(key, !paths.is_empty(), no_log_directory)?;
    Ok(paths)
}

/// Returns `metadata.log.dir`, or else the first log directory (`KafkaConfig.metadataLogDir`).
pub(crate) fn metadata_log_dir(
    file: &ServerProperties<'_>,
    log_dirs: &[String],
) -> Result<String, Diagnostic> {
    let path = file.text(METADATA_LOG_DIR)?;
    Ok(path
        .or_else(|| log_dirs.first().cloned())
        .unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString as _;

    use crate::properties::testing::{accepted, read};

    /// The defaults are those of Kafka's documentation.
    #[test]
    fn puts_the_metadata_log_directory_first() {
        let paths = |changes| accepted(changes).storage.paths();
        assert_eq!(paths(&["metadata.log.dir=meta"]), ["meta", "data"]);
        assert_eq!(paths(&["log.dirs=b,a"]), ["b", "a"]);
        assert_eq!(paths(&["log.dir=other"]), ["data"]);
        assert_eq!(paths(&["log.dirs", "log.dir=other"]), ["other"]);
        assert_eq!(paths(&["log.dirs"]), ["/tmp/kafka-logs"]);
    }

    #[test]
    fn reports_an_unintended_path_at_its_line() {
        let place = |line| read("4.3.1", &[line]).unwrap_err().place().to_string();
        assert_eq!(place("log.dirs=${DATA}"), "test:9");
        assert_eq!(place("metadata.log.dir="), "test:10");
    }
}
