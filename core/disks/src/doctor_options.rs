//! Builds the input of `doctor` from a node's configuration and its Kafka version.

use crate::doctor::DoctorOptions;
use crate::startup::release::not_known;
use krabka_format_config::properties::{Kafka, NodeConfig, Review};
use krabka_format_formatter::internal::layout::Layout;

/// Returns the options for a configured node, with the findings that `check` would report.
pub fn for_node(config: &NodeConfig, review: Review, kafka: &Kafka) -> DoctorOptions {
    let node = config.for_doctor(review);
    let mut options = DoctorOptions {
        paths: node.paths,
        metadata_holds_partitions: Some(node.metadata_holds_partitions),
        broker: Some(Layout::Kafka),
        roles: Some((node.is_broker, node.is_controller)),
        node_id: Some(node.node_id),
        voters: node.voters,
        configuration: Some(node.configuration),
        ..DoctorOptions::default()
    };
    name_kafka(kafka, &mut options);
    options.kafka = config.kafka_version(kafka.dialect);
    options
}

/// Returns the options with only what it takes to read the voters from a node's metadata log. Unlike
/// a review, this opens none of the files that the configuration names.
pub(crate) fn for_metadata_log(config: &NodeConfig) -> DoctorOptions {
    DoctorOptions {
        roles: Some((config.roles.is_broker, config.roles.is_controller)),
        node_id: Some(config.node_id.get()),
        voters: config.quorum.voters.keys().copied().collect(),
        ..DoctorOptions::default()
    }
}

/// Sets the Kafka version. An unknown version makes the verdict `unknown`.
pub fn name_kafka(kafka: &Kafka, options: &mut DoctorOptions) {
    options.kafka = kafka.dialect.version();
    options.unknown_release = kafka.unknown_version().map(not_known);
}
