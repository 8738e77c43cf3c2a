//! Builds a `doctor` request (a [`Question`]) from a node's configuration and its Kafka version.

use alloc::format;

use krabka_format_disks::doctor::{Configuration, Question};
use krabka_format_disks::startup::release::not_known;
use krabka_format_formatter::shown::Shown;

use crate::cluster::ClusterNode;
use crate::properties::node::NodeConfig;
use crate::properties::release::Kafka;
use crate::properties::review::Review;

impl NodeConfig {
    /// Builds the `doctor` request for this node, including the findings that `check` would report.
    pub fn question_with(&self, review: Review) -> Question {
        let mut found = review.findings;
        let mut suspicions = review.suspicions;
        let node = ClusterNode::from_config(self.clone());
        found.extend(node.single_node_findings());
        suspicions.extend(node.single_node_conditional_findings());
        let configuration = Configuration {
            found,
            suspicions,
            not_checked: review
                .not_checked
                .iter()
                .map(|what| format!("{}", Shown(what)))
                .collect(),
            quorum: self.configured_quorum(),
        };
        let mut question = self.question();
        question.configuration = Some(configuration);
        question
    }

    /// Sets the Kafka version in a request from [`Self::question_with`].
    pub fn name_kafka(&self, kafka: &Kafka, question: &mut Question) {
        kafka.name_in(question);
        question.kafka = self.kafka_version(kafka.dialect);
    }
}

impl Kafka {
    /// Sets this Kafka version in a `doctor` request. An unknown version makes the verdict
    /// `unknown`.
    #[doc(hidden)]
    pub fn name_in(&self, question: &mut Question) {
        question.kafka = self.dialect.version();
        question.unknown_release = self.unknown_version().map(not_known);
    }
}
