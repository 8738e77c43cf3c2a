//! Builds the input of `doctor` from a node's configuration and its Kafka version.

use krabka_format_config::properties::{Kafka, NodeConfig, Review};
use krabka_format_disks::doctor::Question;
use krabka_format_disks::startup::release::not_known;
use krabka_format_formatter::internal::layout::Layout;

/// Returns the question about a configured node, with the findings that `check` would report.
pub(crate) fn for_node(config: &NodeConfig, review: Review, kafka: &Kafka) -> Question {
    let node = config.for_doctor(review);
    let mut question = Question::default();
    question.paths = node.paths;
    question.metadata_holds_partitions = Some(node.metadata_holds_partitions);
    question.broker = Some(Layout::Kafka);
    question.roles = Some((node.is_broker, node.is_controller));
    question.node_id = Some(node.node_id);
    question.voters = node.voters;
    question.configuration = Some(node.configuration);
    name_kafka(kafka, &mut question);
    question.kafka = config.kafka_version(kafka.dialect);
    question
}

/// Returns the question with only what it takes to read the voters from a node's metadata log. Unlike
/// a review, this opens none of the files that the configuration names.
pub(crate) fn for_metadata_log(config: &NodeConfig) -> Question {
    let mut question = Question::default();
    question.roles = Some((config.roles.is_broker, config.roles.is_controller));
    question.node_id = Some(config.node_id.get());
    question.voters = config.quorum.voters.keys().copied().collect();
    question
}

/// Sets the Kafka version. An unknown version makes the verdict `unknown`.
pub(crate) fn name_kafka(kafka: &Kafka, question: &mut Question) {
    question.kafka = kafka.dialect.version();
    question.unknown_release = kafka.unknown_version().map(not_known);
}
