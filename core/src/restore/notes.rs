//! What a restore says about the data that it cannot bring back, and about changed settings.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::segment::Segment;
use crate::Code;
use crate::format::{PartitionLoss, Remark, UncleanElection};
use crate::shown::{Shown, noun};

/// The maximum number of notes of one kind. The JSON has all.
const MOST_NOTES: usize = 200;

fn note(code: Code, message: String) -> Remark {
    Remark { code, message }
}

pub(super) fn not_restored(path: &str) -> Remark {
    let path = Shown(path);
    let text = format!(
        "{path} is formatted already, so it gets no log. If it was not restored before, do not \
         start its node."
    );
    note(Code::NotRestored, text)
}

pub(super) fn of(segment: &Segment) -> Vec<Remark> {
    let (losses, settings) = (&segment.losses, &segment.restored.unclean_elections);
    let texts = losses.iter().map(|group| loss(&group));
    let mut notes = capped(Code::ReplicasLost, texts, losses.count());
    let texts = settings.iter().map(unclean_election);
    notes.extend(capped(Code::UncleanElectionOff, texts, settings.len()));
    notes
}

fn capped(code: Code, texts: impl Iterator<Item = String>, count: usize) -> Vec<Remark> {
    let more = count.saturating_sub(MOST_NOTES);
    let last =
        (more > 0).then(|| format!("there are {more} more such notes. --json has them all."));
    let texts = texts.take(MOST_NOTES).chain(last);
    texts.map(|text| note(code, text)).collect()
}

/// Writes rising numbers as `0 to 5, 7`.
fn ranges(numbers: &[i32]) -> String {
    let runs = numbers.chunk_by(|left, right| left.checked_add(1) == Some(*right));
    let texts = runs.flat_map(|run| match run {
        [first, _, .., last] => Vec::from([format!("{first} to {last}")]),
        _ => run.iter().map(i32::to_string).collect(),
    });
    texts.collect::<Vec<_>>().join(", ")
}

fn loss(loss: &PartitionLoss) -> String {
    let outcome = match &*loss.replicas {
        [] => "no replica is left, so there is no data and no leader.".into(),
        [only] => format!(
            "only the replica on node {only} is left, which was out of sync. It leads, and may lack \
             the latest records."
        ),
        several => format!(
            "the replicas on nodes {} are left, and none was in sync. There is no leader, since the \
             wrong one would cut the others.",
            several
                .iter()
                .map(i32::to_string)
                .collect::<Vec<_>>()
                .join(", ")
        ),
    };
    let partitions = noun(loss.partitions.len(), "partition", "partitions");
    let (topic, numbers) = (Shown(&loss.topic), ranges(&loss.partitions));
    format!("topic {topic}, {partitions} {numbers}: {outcome}")
}

fn unclean_election(setting: &UncleanElection) -> String {
    let owner = match (&*setting.entity_type, Shown(&setting.entity_name)) {
        ("topics", name) => format!("the topic {name}"),
        _ if setting.entity_name.is_empty() => "the default of all brokers".into(),
        (_, name) => format!("node {name}"),
    };
    let then = if setting.was_stored {
        "Set it to true again"
    } else {
        "If server.properties enables it, delete this setting"
    };
    format!(
        "unclean.leader.election.enable is set to false for {owner}, so that no empty replica is \
         elected. {then} once all replicas are in sync."
    )
}

#[cfg(test)]
mod tests {
    #[test]
    fn shortens_runs_of_partitions() {
        assert_eq!(super::ranges(&[0, 1, 2, 3, 5, 7, 8]), "0 to 3, 5, 7, 8");
    }
}
