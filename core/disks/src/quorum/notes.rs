//! The notes that a restore and its plan print about lost data and changed settings.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::format::{
    KeptTopic, LossCause, PartitionLoss, Remark, StrayTopic, UncleanElection,
};
use krabka_format_formatter::shown::{Shown, noun};

use crate::cluster::forecast::{KeptPartitions, RestoreForecast, Stray, StrayCause};
use crate::cluster::join_ids;
use crate::cluster::leaders::Loss;
use crate::cluster::losses::LossGroup;
use crate::wording::with_noun;

/// The maximum number of notes of one kind. The JSON output has the full lists.
const MAX_NOTES: usize = 200;

pub(crate) const TRANSACTION_STATE_TOPIC: &str = "__transaction_state";

pub(crate) fn not_restored(path: &str) -> Remark {
    let path = Shown(path);
    let text = format!("{path} was restored before, so it stays as it is.");
    Remark::new(Code::NotRestored, text)
}

pub(crate) fn prefer_restore() -> Remark {
    let text = "--restore-from remains for existing scripts. It can make a corrupt replica the \
                leader, and settles neither transactions nor group offsets. Prefer krabka-format \
                restore: see docs/guide/restore.md.";
    Remark::new(Code::PreferRestore, text.into())
}

pub(crate) fn cleanup_not_suspended() -> Remark {
    let text = "--restore-from keeps the retention and compaction settings of the source. If they \
                are out of date, Kafka deletes records soon after it starts.";
    Remark::new(Code::CleanupNotSuspended, text.into())
}

/// Returns the notes on unread brokers, losses, kept topics and stray topics.
pub(crate) fn for_forecast(forecast: &RestoreForecast) -> Vec<Remark> {
    forecast_notes(forecast, core::convert::identity)
}

/// Returns the notes on a forecast for `--restore-from`, where lost records are warnings.
pub(crate) fn for_forecast_with_warnings(forecast: &RestoreForecast) -> Vec<Remark> {
    forecast_notes(forecast, Remark::into_warning)
}

fn forecast_notes(forecast: &RestoreForecast, mark_loss: fn(Remark) -> Remark) -> Vec<Remark> {
    let mut notes: Vec<Remark> = unread_brokers(&forecast.unread_brokers)
        .into_iter()
        .collect();
    let losses = forecast.losses.iter().map(|group| describe_loss(&group));
    let losses = capped(Code::ReplicasLost, losses, forecast.losses.count());
    notes.extend(losses.into_iter().map(mark_loss));
    let kept = forecast.kept.iter().map(describe_kept);
    notes.extend(capped(Code::TopicKept, kept, forecast.kept.len()));
    let strays = forecast.strays.iter().map(describe_stray);
    let strays = capped(Code::TopicNotKept, strays, forecast.strays.len());
    notes.extend(strays.into_iter().map(mark_loss));
    notes
}

pub(crate) fn for_unclean_elections(settings: &[UncleanElection]) -> Vec<Remark> {
    let texts = settings.iter().map(unclean_election);
    capped(Code::UncleanElectionOff, texts, settings.len())
}

pub(crate) fn without_partitions(source: i32) -> Remark {
    let text = format!(
        "the report of node {source} does not list the partitions of its log, so this plan \
         cannot list the losses. Add --dry-run to a command to see them."
    );
    Remark::new(Code::ReplicasNotCompared, text)
}

/// Turns the first `MAX_NOTES` of `count` texts into notes, and sums up the rest in one more note.
fn capped(code: Code, texts: impl Iterator<Item = String>, count: usize) -> Vec<Remark> {
    let more = count.saturating_sub(MAX_NOTES);
    let last =
        (more > 0).then(|| format!("there are {more} more such notes. --json has them all."));
    let texts = texts.take(MAX_NOTES).chain(last);
    texts.map(|text| Remark::new(code, text)).collect()
}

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

pub(crate) fn unread_brokers(brokers: &BTreeSet<i32>) -> Option<Remark> {
    if brokers.is_empty() {
        return None;
    }
    let text = format!(
        "not all partitions of {} were read. If an unread replica has lost records, it may lead, \
         and the others then drop theirs. Unread topics may become -stray. Run quorum --json \
         --log-dir on all log directories there, with this krabka-format release, and plan again.",
        with_noun("broker", &join_ids(brokers.iter().copied()))
    );
    Some(Remark::new(Code::ReplicasNotCompared, text))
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

fn unclean_election(setting: &UncleanElection) -> String {
    let owner = match (&*setting.entity_type, Shown(&setting.entity_name)) {
        ("topics", name) => format!("the topic {name}"),
        _ if setting.entity_name.is_empty() => "the default of all brokers".into(),
        (_, name) => format!("node {name}"),
    };
    let advice = if setting.was_stored {
        "Set it to true again"
    } else {
        "If server.properties enables it, delete this setting"
    };
    format!(
        "unclean.leader.election.enable is set to false for {owner}, so that a replica that \
         lacks records cannot be elected. {advice} once all replicas are in sync."
    )
}

impl From<LossGroup<'_>> for PartitionLoss {
    fn from(group: LossGroup<'_>) -> Self {
        let (cause, replicas) = match group.loss {
            Loss::NoData => (LossCause::NoReplica, Vec::new()),
            Loss::OutOfSync(id) => (LossCause::OutOfSync, [*id].into()),
            Loss::Damaged(id) => (LossCause::Damaged, [*id].into()),
            Loss::Undecided(ids) => (LossCause::Undecided, ids.clone()),
        };
        Self::new(group.topic.into(), group.partitions, replicas, Some(cause))
    }
}

impl From<&KeptPartitions> for KeptTopic {
    fn from(kept: &KeptPartitions) -> Self {
        Self::new(kept.topic.clone(), kept.partitions.clone())
    }
}

impl From<&Stray> for StrayTopic {
    fn from(stray: &Stray) -> Self {
        Self::new(stray.topic.clone(), stray.id)
    }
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
    fn says_how_to_put_back_a_stored_setting() {
        for (entity_type, entity_name, owner) in [
            ("topics", "orders", "the topic orders"),
            ("brokers", "4", "node 4"),
            ("brokers", "", "the default of all brokers"),
        ] {
            let text = unclean_election(&UncleanElection::new(
                entity_type.into(),
                entity_name.into(),
                true,
            ));
            assert!(text.contains(&format!("to false for {owner},")), "{text}");
            assert!(text.contains("Set it to true again once"), "{text}");
        }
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

    #[test]
    fn counts_the_notes_beyond_the_limit() {
        let notes = capped(Code::TopicKept, (0..203).map(|n| n.to_string()), 203);
        assert_eq!(notes.len(), 201);
        let last = "there are 3 more such notes. --json has them all.";
        assert_eq!(notes[200].message, last);
    }
}
