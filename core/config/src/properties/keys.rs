//! The names of the `server.properties` keys that several rules use.

pub const ROLES: &str = "process.roles";
pub const NODE_ID: &str = "node.id";
pub const AUTHORIZER: &str = "authorizer.class.name";
pub const SUPER_USERS: &str = "super.users";
pub(crate) const BROKER_ID: &str = "broker.id";
pub const ZOOKEEPER: &str = "zookeeper.connect";
pub(crate) const MIGRATION: &str = "zookeeper.metadata.migration.enable";

pub(crate) const UNSTABLE_VERSIONS: &str = "unstable.feature.versions.enable";
pub(crate) const PROTOCOL_VERSION: &str = "inter.broker.protocol.version";

pub(crate) const LOG_DIR: &str = "log.dir";
pub(crate) const LOG_DIRS: &str = "log.dirs";
pub const METADATA_LOG_DIR: &str = "metadata.log.dir";
pub(crate) const CORDONED_LOG_DIRS: &str = "cordoned.log.dirs";

pub const VOTERS: &str = "controller.quorum.voters";
pub const BOOTSTRAP_SERVERS: &str = "controller.quorum.bootstrap.servers";
pub(crate) const AUTO_JOIN: &str = "controller.quorum.auto.join.enable";

pub const LISTENERS: &str = "listeners";
pub const ADVERTISED: &str = "advertised.listeners";
pub(crate) const EARLY_START: &str = "early.start.listeners";
pub const CONTROLLER_NAMES: &str = "controller.listener.names";
pub(crate) const PROTOCOL_MAP: &str = "listener.security.protocol.map";
pub(crate) const INTER_BROKER: &str = "inter.broker.listener.name";
pub(crate) const INTER_BROKER_PROTOCOL: &str = "security.inter.broker.protocol";

/// Describes what happens if `key` changes on a node that already has data. Returns `None` if the
/// data on disk does not depend on the key.
pub(crate) fn consequence_of_change(key: &str) -> Option<&'static str> {
    match key {
        // These are not Kafka keys: container images pass them to the format.
        "cluster.id" | "kraft.cluster.id" => Some("fails to start with a different cluster id"),
        NODE_ID | BROKER_ID => Some("fails to start with a different node id"),
        LOG_DIR | LOG_DIRS | METADATA_LOG_DIR => {
            Some("leaves its data behind in the old directory")
        }
        VOTERS => Some("can lose its topics if the voters change"),
        _ => None,
    }
}

/// Returns whether the value of this key is the path of one or more log directories.
pub(crate) fn names_directory(key: &str) -> bool {
    [LOG_DIRS, LOG_DIR, METADATA_LOG_DIR].contains(&key)
}
