//! The sentences of a forecast about lost, kept and stray partitions.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::internal::shown::{Shown, noun};
use krabka_format_formatter::{Code, Note};

use crate::cluster::forecast::{KeptPartitions, Stray, StrayCause};
use crate::cluster::join_ids;
use crate::cluster::leaders::Loss;
use crate::cluster::losses::LossGroup;
use crate::wording::with_noun;

pub(crate) const TRANSACTION_STATE_TOPIC: &str = "__transaction_state";

/// Formats sorted partition numbers as `partitions 0 to 5, 7`.
pub(crate) fn format_partitions(numbers: &[i32]) -> String {
    let runs = numbers.chunk_by(|left, right| left.checked_add(1) == Some(*right));
    let texts = runs.flat_map(|run| match run {
        [first, _, .., last] => Vec::from([format!("{first} to {last}")]),
        _ => run.iter().map(i32::to_string).collect(),
    });
    let noun = noun(numbers.len(), "partition", "partitions");
    format!("{noun} {}", texts.collect::<Vec<_>>().join(", "))
}

pub(crate) fn unread_brokers(brokers: &BTreeSet<i32>) -> Option<Note> {
    if brokers.is_empty() {
        return None;
    }
    let text = format!(
        "not all partitions of {} were read. If an unread replica has lost records, it may lead, \
         and the others then drop theirs. Unread topics may become -stray. Collect all log \
         directories of that node, and plan again.",
        with_noun("broker", &join_ids(brokers.iter().copied()))
    );
    Some(Note::new(Code::ReplicasNotCompared, text))
}

pub(crate) fn describe_loss(group: &LossGroup<'_>) -> String {
    let outcome = match group.loss {
        Loss::NoData => {
            "no replica is left. The records are lost, and new ones begin at offset 0.".into()
        }
        Loss::OutOfSync(id) => format!(
            "no intact in-sync replica is left. The replica on node {id} leads, and may lack the \
             latest records."
        ),
        Loss::Damaged(id) => format!(
            "the replica on node {id} leads, although it has lost records, since no intact \
             replica is as recent."
        ),
        Loss::Undecided(ids) => format!(
            "the replicas on nodes {} are left, and none was in sync. There is no leader, since \
             not all were read, and the wrong leader would truncate the others. Plan again with \
             their reports.",
            join_ids(ids.iter().copied())
        ),
    };
    let topic = Shown(group.topic);
    let partitions = format_partitions(&group.partitions);
    // A transaction coordinator that has lost records would reuse producer epochs that other
    // partitions have already seen. A new transactional.id gets a new producer id.
    let advice = if group.topic == TRANSACTION_STATE_TOPIC && *group.loss != Loss::NoData {
        " Give each transactional producer a new transactional.id before the cluster starts."
    } else {
        ""
    };
    format!("topic {topic}, {partitions}: {outcome}{advice}")
}

pub(crate) fn describe_kept(kept: &KeptPartitions) -> String {
    let topic = Shown(&kept.topic);
    let partitions = format_partitions(&kept.partitions);
    let settings = if kept.is_new {
        " Its settings and ACLs are lost, and so is any higher-numbered partition. Retention is \
         turned off until you set it again."
    } else {
        ""
    };
    format!(
        "topic {topic}, {partitions}: found only on the disks, and kept by the restore. The \
         brokers that have a partition become its replicas.{settings}"
    )
}

pub(crate) fn describe_stray(stray: &Stray) -> String {
    let cause = match stray.cause {
        StrayCause::Deleted => "the source has deleted it",
        StrayCause::NameOrIdInUse => "another topic has its name or its id",
        StrayCause::Implausible => {
            "its name, id or partition number is not one that Kafka \
                                    creates"
        }
    };
    format!(
        "topic {} with the id {}: a disk has partitions that the restore does not keep, since \
         {cause}. Kafka renames their directories to -stray, or removes them. Copy those that you \
         need.",
        Shown(&stray.topic),
        stray.id
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shortens_runs_of_partitions() {
        let text = format_partitions(&[0, 1, 2, 3, 5, 7, 8]);
        assert_eq!(text, "partitions 0 to 3, 5, 7, 8");
    }

    #[test]
    fn asks_for_new_transactional_ids_if_their_epochs_may_go_back() {
        let asks = |topic, kind| {
            let text = describe_loss(&LossGroup {
                topic,
                partitions: [0].into(),
                loss: kind,
            });
            text.contains("a new transactional.id")
        };
        assert!(asks(TRANSACTION_STATE_TOPIC, &Loss::OutOfSync(4)));
        assert!(!asks(TRANSACTION_STATE_TOPIC, &Loss::NoData));
        assert!(!asks("orders", &Loss::OutOfSync(4)));
    }
}
