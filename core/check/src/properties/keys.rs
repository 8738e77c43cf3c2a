//! The keys of a `server.properties` that are read.

pub(crate) const ROLES: &str = "process.roles";
pub(crate) const NODE_ID: &str = "node.id";
pub(crate) const BROKER_ID: &str = "broker.id";
pub(crate) const ZOOKEEPER: &str = "zookeeper.connect";

pub(crate) const UNSTABLE_VERSIONS: &str = "unstable.feature.versions.enable";
pub(crate) const PROTOCOL_VERSION: &str = "inter.broker.protocol.version";

pub(crate) const LOG_DIR: &str = "log.dir";
pub(crate) const LOG_DIRS: &str = "log.dirs";
pub(crate) const METADATA_LOG_DIR: &str = "metadata.log.dir";
pub(crate) const CORDONED_LOG_DIRS: &str = "cordoned.log.dirs";

pub(crate) const VOTERS: &str = "controller.quorum.voters";
pub(crate) const BOOTSTRAP_SERVERS: &str = "controller.quorum.bootstrap.servers";
pub(crate) const AUTO_JOIN: &str = "controller.quorum.auto.join.enable";

pub(crate) const LISTENERS: &str = "listeners";
pub(crate) const ADVERTISED: &str = "advertised.listeners";
pub(crate) const EARLY_START: &str = "early.start.listeners";
pub(crate) const CONTROLLER_NAMES: &str = "controller.listener.names";
pub(crate) const PROTOCOL_MAP: &str = "listener.security.protocol.map";
pub(crate) const INTER_BROKER: &str = "inter.broker.listener.name";
pub(crate) const INTER_BROKER_PROTOCOL: &str = "security.inter.broker.protocol";

/// Returns what happens to a node that has run if this key takes another value. Returns `None` for a
/// key that its disks do not depend on.
pub(crate) fn harm_of_a_change(key: &str) -> Option<&'static str> {
    match key {
        // The images have these two for the format.
        "cluster.id" | "kraft.cluster.id" => Some("fails to start with a different cluster id"),
        NODE_ID | BROKER_ID => Some("fails to start with a different node id"),
        LOG_DIR | LOG_DIRS | METADATA_LOG_DIR => {
            Some("leaves its data behind in the old directory")
        }
        VOTERS => Some("can lose its topics if the voters change"),
        _ => None,
    }
}
