//! The keys of a `server.properties` that are read.

pub(super) const ROLES: &str = "process.roles";
pub(super) const NODE_ID: &str = "node.id";
pub(super) const BROKER_ID: &str = "broker.id";
pub(super) const ZOOKEEPER: &str = "zookeeper.connect";

pub(super) const UNSTABLE_VERSIONS: &str = "unstable.feature.versions.enable";
pub(super) const PROTOCOL_VERSION: &str = "inter.broker.protocol.version";

pub(super) const LOG_DIR: &str = "log.dir";
pub(super) const LOG_DIRS: &str = "log.dirs";
pub(super) const METADATA_LOG_DIR: &str = "metadata.log.dir";
pub(super) const CORDONED_LOG_DIRS: &str = "cordoned.log.dirs";

pub(super) const VOTERS: &str = "controller.quorum.voters";
pub(super) const BOOTSTRAP_SERVERS: &str = "controller.quorum.bootstrap.servers";
pub(super) const AUTO_JOIN: &str = "controller.quorum.auto.join.enable";

pub(super) const LISTENERS: &str = "listeners";
pub(super) const ADVERTISED: &str = "advertised.listeners";
pub(super) const EARLY_START: &str = "early.start.listeners";
pub(super) const CONTROLLER_NAMES: &str = "controller.listener.names";
pub(super) const PROTOCOL_MAP: &str = "listener.security.protocol.map";
pub(super) const INTER_BROKER: &str = "inter.broker.listener.name";
pub(super) const INTER_BROKER_PROTOCOL: &str = "security.inter.broker.protocol";

/// Returns what happens to a node that has run if this key takes another value. Returns `None` for a
/// key that its disks do not depend on.
pub(super) fn harm_of_a_change(key: &str) -> Option<&'static str> {
    match key {
        // The images have these two for the format.
        "cluster.id" | "kraft.cluster.id" => Some("stops with another cluster id"),
        NODE_ID | BROKER_ID => Some("stops with another node id"),
        LOG_DIR | LOG_DIRS | METADATA_LOG_DIR => {
            Some("leaves its data behind in the old directory")
        }
        VOTERS => Some("can lose its topics with other voters"),
        _ => None,
    }
}
