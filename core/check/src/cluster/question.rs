//! The question to `doctor` about a node whose configuration is known.

use alloc::format;

use krabka_format_disks::doctor::{Configuration, Question};
use krabka_format_disks::startup::release::not_known;
use krabka_format_formatter::shown::Shown;

use crate::cluster::ClusterNode;
use crate::properties::node::NodeConfig;
use crate::properties::release::Kafka;
use crate::properties::review::Review;

impl NodeConfig {
    /// Returns the question with all that `check` would find.
    pub fn question_with(&self, review: Review) -> Question {
        let (mut found, mut suspicions) = (review.findings, review.suspicions);
        let node = ClusterNode::alone(self.clone());
        found.extend(node.findings_alone());
        suspicions.extend(node.suspicions_alone());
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

    /// Adds the Kafka that is to start to the result of [`Self::question_with`].
    pub fn name_kafka(&self, kafka: &Kafka, question: &mut Question) {
        kafka.name_in(question);
        question.kafka = self.kafka_version(kafka.dialect);
    }
}

impl Kafka {
    /// Adds this Kafka to a question. A version that is not known makes the verdict `unknown`.
    #[doc(hidden)]
    pub fn name_in(&self, question: &mut Question) {
        question.kafka = self.dialect.version();
        question.unknown_release = self.unknown_version().map(not_known);
    }
}
