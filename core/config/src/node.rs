//! What the rules of `check` tell `doctor` about one node.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::voters::reachability::Destination;

use crate::finding::Suspicion;

/// A node, as its configuration describes it.
#[derive(Debug, Clone)]
pub struct ConfiguredNode {
    /// The log directories, starting with the metadata log directory.
    pub paths: Vec<String>,
    /// True if the metadata log directory is also in `log.dirs`.
    pub metadata_holds_partitions: bool,
    /// True if `process.roles` has `broker`.
    pub is_broker: bool,
    /// True if `process.roles` has `controller`.
    pub is_controller: bool,
    /// The value of `node.id`.
    pub node_id: i32,
    /// The ids in `controller.quorum.voters`.
    pub voters: Vec<i32>,
    /// What the rules have found.
    pub configuration: Configuration,
}

/// The result of running the rules of `check` on the node's configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Configuration {
    /// The findings that do not depend on the disks.
    pub found: Vec<Diagnostic>,
    /// Possible findings that only the disks can confirm or rule out.
    pub suspicions: Vec<Suspicion>,
    /// Descriptions of the settings that could not be checked.
    pub not_checked: Vec<String>,
    /// The quorum settings.
    pub quorum: ConfiguredQuorum,
}

/// The quorum settings in a node's configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConfiguredQuorum {
    /// True if `controller.quorum.voters` is set.
    pub is_static: bool,
    /// The node's own controller address. An empty host stands for the machine's host name.
    pub own: Option<Destination>,
    /// The name of the listener at which the node connects to the voters.
    pub listener_name: Option<String>,
    /// The value of `controller.quorum.bootstrap.servers`.
    pub bootstrap_servers: Vec<Destination>,
}

impl ConfiguredQuorum {
    /// Returns whether a controller of a dynamic quorum has no other server to ask for the leader.
    pub fn lists_only_own_address(&self) -> bool {
        let Some(own) = self.own.as_ref().filter(|_| !self.is_static) else {
            return false;
        };
        let is_own = |server: &Destination| {
            server == own || server.port == own.port && server.host == "localhost"
        };
        self.bootstrap_servers.iter().all(is_own)
    }
}
