//! Predicts the losses of a planned restore from the survivors' directories or reports.

use core::convert::Infallible;

use super::RecoveryPlanner;
use crate::cluster::Quorum;
use crate::cluster::forecast::{RestoreForecast, SourcePartition, SourceTopic, reconcile};
use crate::cluster::report::assignments_in_log;
use crate::cluster::survivors::SurvivingBrokers;

pub(crate) struct PlanForecast {
    pub(crate) topics: RestoreForecast,
    /// False if the source's report lacks the partition assignments. The losses are then unknown
    /// until the restore reads the log itself.
    pub(crate) knows_partitions: bool,
}

impl PlanForecast {
    pub(super) fn new(plan: &RecoveryPlanner<'_>, quorum: &Quorum<'_>) -> Self {
        let from_local_log = assignments_in_log(plan.source);
        let survivors = plan.survivor_ids();
        let reported = quorum.details.assignments.get(&plan.source.number);
        let Some(assignments) = from_local_log.as_ref().or(reported) else {
            let is_fully_read = |id: &i32| {
                plan.holdings
                    .get(id)
                    .is_some_and(|holdings| holdings.is_complete)
            };
            let brokers = survivors.intersection(&plan.brokers);
            let topics = RestoreForecast {
                unread_brokers: brokers.filter(|id| !is_fully_read(id)).copied().collect(),
                has_lagging_replicas: !plan.holdings.is_empty(),
                ..RestoreForecast::default()
            };
            return Self {
                topics,
                knows_partitions: false,
            };
        };
        let brokers = SurvivingBrokers::new(&survivors, &plan.lost, &plan.holdings);
        let source_topics = assignments.topics.iter().map(|topic| SourceTopic {
            name: &topic.name,
            id: topic.id,
            partitions: (0..i32::MAX)
                .zip(assignments.partitions(topic))
                .map(|(index, lists)| SourcePartition {
                    index,
                    lists,
                    partition: None,
                }),
        });
        let Ok(topics) = reconcile::<_, Infallible>(&brokers, source_topics, &mut |_| Ok(()));
        Self {
            topics,
            knows_partitions: true,
        }
    }
}
