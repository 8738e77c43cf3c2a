//! The question that `check --against` asks of `doctor`, whose rules are in another crate.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::node::ConfiguredQuorum;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::features::KafkaVersion;
use krabka_format_formatter::internal::layout::Layout;

/// All that the startup rules about a node's disks need to know of the node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RestartingNode {
    pub id: i32,
    /// The log directories, the metadata log directory first.
    pub paths: Vec<String>,
    pub metadata_holds_partitions: Option<bool>,
    pub broker: Layout,
    pub kafka: Option<KafkaVersion>,
    /// Whether the node is a broker, and whether it is a controller.
    pub roles: Option<(bool, bool)>,
    pub static_voters: Vec<i32>,
    pub quorum: Option<ConfiguredQuorum>,
}

/// A reason why a node does not start, or may not start, or loses data.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Prediction {
    pub code: Code,
    /// True if the node does not start on these disks.
    pub is_certain: bool,
    pub message: String,
}
