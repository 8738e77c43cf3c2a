//! What a planned restore will lose, as far as the survivors know it.

use core::convert::Infallible;

use super::RecoveryPlanner;
use crate::cluster::Quorum;
use crate::cluster::outlook::{Logged, LoggedTopic, Outlook, walk};
use crate::cluster::remains::Remains;
use crate::cluster::report::assignments_in_log;

pub(crate) struct Forecast {
    pub(crate) outlook: Outlook,
    /// False if the answer of the source does not list its partitions. Only the run then sees them.
    pub(crate) knows_partitions: bool,
}

impl Forecast {
    pub(super) fn of(plan: &RecoveryPlanner<'_>, quorum: &Quorum<'_>) -> Self {
        let (at_hand, survivors) = (assignments_in_log(plan.source), plan.survivor_ids());
        let reported = quorum.told.assignments.get(&plan.source.number);
        let Some(assignments) = at_hand.as_ref().or(reported) else {
            let is_seen = |id: &i32| plan.answers.get(id).is_some_and(|all| all.is_complete);
            let brokers = survivors.intersection(&plan.brokers);
            let outlook = Outlook {
                unseen: brokers.filter(|id| !is_seen(id)).copied().collect(),
                has_laggards: !plan.answers.is_empty(),
                ..Outlook::default()
            };
            return Self {
                outlook,
                knows_partitions: false,
            };
        };
        let remains = Remains::new(&survivors, &plan.lost, &plan.answers);
        let topics = assignments.topics.iter().map(|topic| LoggedTopic {
            name: &topic.name,
            id: topic.id,
            partitions: (0..i32::MAX)
                .zip(assignments.partitions(topic))
                .map(|(index, lists)| Logged {
                    index,
                    lists,
                    partition: None,
                }),
        });
        let Ok(outlook) = walk::<_, Infallible>(&remains, topics, &mut |_| Ok(()));
        Self {
            outlook,
            knows_partitions: true,
        }
    }
}
