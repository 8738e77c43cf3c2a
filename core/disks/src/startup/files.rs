//! The names and the small files in a partition (`UnifiedLog`, `LogLoader`).

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Consequence::Fails;
use krabka_format_formatter::diagnostics::{
    Finding, ParserException, Problem, Remedy, Target, problems,
};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::layout::{LEADER_EPOCHS, METADATA_PARTITION, PARTITION_METADATA};
use krabka_format_formatter::partition_name::PartitionState;

use super::{PartitionDirectory, Replica, Start, fresh_log};
use crate::node::{NEW_EPOCHS, PartitionFiles, segment_file};
use crate::remedy::directories::move_foreign;
use crate::remedy::partitions as remedy;
use crate::remedy::peers::{self, Peers};

problems! {
    name_without_offset() => ForeignName,
        "has a Kafka file extension, but no offset in its name, so the node stops",
        logs "NumberFormatException";
    snapshot_name_without_offset() => ForeignName,
        "has a Kafka file extension, but no offset in its name, so the node stops";
    directory_for_a_file() => IsADirectory, "is a directory", logs "Is a directory";
    epochs_damaged() => EpochCheckpoint, "is damaged";
    topic_id_damaged() => PartitionMetadata, "is damaged";
}

/// Kafka's `Uuid.METADATA_TOPIC_ID`.
pub(super) const METADATA_TOPIC_ID: Uuid = Uuid::from_bytes(1_u128.to_be_bytes());

/// The directory of a partition, or of the metadata log.
pub(super) struct Place<'a> {
    pub(super) disk: usize,
    log_directory: &'a str,
    name: &'a str,
    /// False if the name has the suffix of a stray or a deleted partition.
    pub(super) is_served: bool,
    /// The replica that a served directory is named after.
    pub(super) replica: Option<Replica<'a>>,
    pub(super) files: &'a PartitionFiles,
}

impl<'a> Place<'a> {
    pub(super) fn of(
        start: &Start<'a>,
        directory: PartitionDirectory<'a>,
        files: &'a PartitionFiles,
    ) -> Self {
        let PartitionDirectory { on, name, parsed } = directory;
        let is_served = matches!(parsed.state, PartitionState::Live | PartitionState::Future);
        Self {
            disk: on.number,
            log_directory: on.path,
            name,
            is_served,
            replica: start
                .replica(parsed.topic, parsed.partition)
                .filter(|_| is_served),
            files,
        }
    }

    pub(super) fn of_metadata_log(start: &Start<'a>, files: &'a PartitionFiles) -> Self {
        Self {
            disk: 0,
            log_directory: start.path(0),
            name: METADATA_PARTITION,
            is_served: true,
            replica: None,
            files,
        }
    }

    pub(super) fn target(&self) -> Target {
        Target::new(self.log_directory, self.name)
    }

    pub(super) fn file(&self, name: &str) -> Target {
        self.target().file(name)
    }

    pub(super) fn path(&self) -> String {
        self.target().path()
    }

    fn is_metadata_log(&self) -> bool {
        self.name == METADATA_PARTITION
    }

    /// Returns the remedy that gives the directory the id of its topic.
    pub(super) fn write_topic_id(&self, id: Uuid) -> Remedy {
        remedy::write_topic_id(&self.target(), self.files.has_id_entry, id)
    }

    /// Kafka takes an `IOException` for a failed disk. Any other exception ends the start.
    fn refused(
        &self,
        start: &Start<'_>,
        name: &str,
        problem: Problem,
        refusal: ParserException,
    ) -> Finding {
        let (path, problem) = (self.file(name).path(), problem.refused_with(refusal));
        if refusal.is_io {
            start.offline(self.disk, &path, problem)
        } else {
            Fails.at(&path, problem.stopping_the_node())
        }
    }
}

/// Returns the faults with which Kafka does not load a directory.
pub(super) fn judge(start: &Start<'_>, place: &Place<'_>) -> Vec<Finding> {
    let names = place.files.unparsed.iter();
    let mut findings: Vec<Finding> = names.map(|name| unparsed(place, name)).collect();
    findings.extend(directories(start, place));
    findings.extend(epochs(start, place));
    findings.extend(topic_id(start, place));
    findings
}

/// Kafka parses the offset of every file with one of its suffixes (`LogFileUtils`, `Snapshots`).
fn unparsed(place: &Place<'_>, name: &str) -> Finding {
    // It cuts the offset and the epoch out of a snapshot's name, which fails otherwise on a short one.
    let is_short = name.chars().count() < "00000000000000000000-0000000000".len();
    let problem = if name.contains(".checkpoint") && is_short {
        snapshot_name_without_offset()
    } else {
        name_without_offset()
    };
    let file = place.file(name);
    Fails.at(&file.path(), problem).with(move_foreign(file))
}

/// Without its epochs, a replica may keep records that the others have dropped. So the file may go
/// only where there are no others.
fn epochs(start: &Start<'_>, place: &Place<'_>) -> Option<Finding> {
    let Some(Err(refusal)) = place.files.first_epoch else {
        return None;
    };
    if refusal.is_newer {
        let path = place.file(LEADER_EPOCHS).path();
        let refused = |problem| place.refused(start, LEADER_EPOCHS, problem, refusal);
        return Some(super::newer::file(start, &path, epochs_damaged(), refused));
    }
    let dropped = || remedy::drop_epochs(place.file(LEADER_EPOCHS));
    let remedy = match place.replica.map(|replica| replica.peers) {
        _ if place.is_metadata_log() && start.is_alone_with_its_log() => dropped(),
        _ if place.is_metadata_log() => fresh_log(start),
        Some(Peers::None) => dropped(),
        None if start.is_only_voter() => dropped(),
        _ => peers::refetch(),
    };
    let finding = place.refused(start, LEADER_EPOCHS, epochs_damaged(), refusal);
    Some(finding.with(remedy))
}

fn topic_id(start: &Start<'_>, place: &Place<'_>) -> Option<Finding> {
    let refusal = match place.files.topic_id? {
        Err(refusal) => refusal,
        Ok(id) if place.is_metadata_log() && id != METADATA_TOPIC_ID => {
            ParserException::TOPIC_ID_OTHER
        }
        Ok(_) => return None,
    };
    let finding = place.refused(start, PARTITION_METADATA, topic_id_damaged(), refusal);
    Some(finding.with(match place.replica {
        Some(replica) => place.write_topic_id(replica.topic.id),
        None if place.is_metadata_log() => place.write_topic_id(METADATA_TOPIC_ID),
        // Only a sole voter's metadata is certain to be the latest.
        None if start.is_only_voter() => remedy::drop_unassigned(place.target()),
        None => peers::copy_topic_id(),
    }))
}

/// Judges the directories that are in the way of a file that Kafka writes.
fn directories(start: &Start<'_>, place: &Place<'_>) -> Vec<Finding> {
    let segments = &place.files.segments;
    let is_clean = start.disk(place.disk).is_some_and(|on| on.disk.is_clean);
    let is_recovered = place.is_metadata_log() || !is_clean;
    let is_opened = |(base, suffix): &&(i64, &str)| match *suffix {
        "log" => segments.is_empty(),
        "timeindex" if !is_recovered => segments.keys().last() == Some(base),
        "index" | "timeindex" | "txnindex" => segments.contains_key(base) || segments.is_empty(),
        // Kafka writes a snapshot of the producers at the end of the log.
        "snapshot" => Some(base) > segments.keys().last().max(place.files.reached.as_ref()),
        _ => false,
    };
    let judge = |name: String| {
        let entry = place.file(&name);
        start
            .offline(place.disk, &entry.path(), directory_for_a_file())
            .with(remedy::make_way(entry))
    };
    let opened = place.files.directories.iter().filter(is_opened);
    let names = opened.map(|(base, suffix)| segment_file(*base, suffix));
    let epochs = place.files.blocks_epochs.then(|| NEW_EPOCHS.into());
    names.chain(epochs).map(judge).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::startup::testing::{ALONE, ONE_OF_THREE, node_with, start};

    #[test]
    fn only_a_sole_voter_may_drop_the_epochs_of_its_log() {
        let damaged = Some(Err(ParserException::CHECKPOINT_LINE));
        let node = node_with(&[0], |log| log.files.first_epoch = damaged);
        for (voters, actions) in [(ALONE, 1), (ONE_OF_THREE, 0)] {
            let start = start(&node, voters);
            let place = Place::of_metadata_log(&start, &start.log.unwrap().files);
            let finding = epochs(&start, &place).unwrap();
            assert_eq!(finding.consequence(), Fails);
            assert_eq!(finding.remedy().unwrap().actions().len(), actions);
        }
    }
}
