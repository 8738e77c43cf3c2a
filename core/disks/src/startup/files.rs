//! Checks the file names, `leader-epoch-checkpoint` and `partition.metadata` in the directory of a
//! partition or of the metadata log (`UnifiedLog`, `LogLoader`).

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::Fails;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Remedy, Target, declare_rules};
use krabka_format_formatter::internal::layout::{
    LEADER_EPOCHS, METADATA_PARTITION, PARTITION_METADATA,
};
use krabka_format_formatter::internal::partition_name::PartitionState;

use super::{AssignedReplica, PartitionDirectory, Startup, replace_log_remedy};
use crate::diagnostics::{Effects as _, ParserException};
use crate::node::{LEADER_EPOCHS_TMP, PartitionFiles, segment_file};
use crate::remedy::directories::move_foreign;
use crate::remedy::partitions as remedy;
use crate::remedy::peers::{self, Peers};

declare_rules! {
    fn name_without_offset() {
        code: ForeignName,
        doctor: Fails,
        message: "has a Kafka file extension, but no offset in its name, so the node stops",
        logs: "NumberFormatException",
    }

    fn snapshot_name_without_offset() {
        code: ForeignName,
        doctor: Fails,
        message: "has a Kafka file extension, but no offset in its name, so the node stops",
    }

    fn directory_for_a_file() {
        code: IsADirectory,
        doctor: ByState,
        message: "is a directory",
        logs: "Is a directory",
    }

    fn epochs_damaged() {
        code: EpochCheckpoint,
        doctor: ByState,
        message: "is damaged",
    }

    fn topic_id_damaged() {
        code: PartitionMetadata,
        doctor: ByState,
        message: "is damaged",
    }
}

/// Kafka's `Uuid.METADATA_TOPIC_ID`.
pub(super) const METADATA_TOPIC_ID: Uuid = Uuid::from_bytes(1_u128.to_be_bytes());

/// The directory of one log: a partition, or the metadata log.
pub(super) struct LogFolder<'a> {
    pub(super) disk: usize,
    log_directory: &'a str,
    name: &'a str,
    /// False if the name has the suffix of a stray or a deleted partition.
    pub(super) is_served: bool,
    /// The replica that the directory is named after, if the directory is served.
    pub(super) replica: Option<AssignedReplica<'a>>,
    pub(super) files: &'a PartitionFiles,
}

impl<'a> LogFolder<'a> {
    /// Returns the replica that the directory is named after, if the directory has its topic id.
    pub(super) fn own_replica(&self) -> Option<AssignedReplica<'a>> {
        let stored_id = self.files.stored_topic_id();
        self.replica
            .filter(|replica| Some(replica.topic.id) == stored_id)
    }

    pub(super) fn new(
        startup: &Startup<'a>,
        directory: PartitionDirectory<'a>,
        files: &'a PartitionFiles,
    ) -> Self {
        let PartitionDirectory {
            log_dir,
            name,
            parsed,
        } = directory;
        let is_served = matches!(parsed.state, PartitionState::Live | PartitionState::Future);
        Self {
            disk: log_dir.number,
            log_directory: log_dir.path,
            name,
            is_served,
            replica: startup
                .replica(parsed.topic, parsed.partition)
                .filter(|_| is_served),
            files,
        }
    }

    pub(super) fn for_metadata_log(startup: &Startup<'a>, files: &'a PartitionFiles) -> Self {
        Self {
            disk: 0,
            log_directory: startup.path(0),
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
        self.target().child(name)
    }

    pub(super) fn path(&self) -> String {
        self.target().path()
    }

    fn is_metadata_log(&self) -> bool {
        self.name == METADATA_PARTITION
    }

    /// Returns the remedy that gives the directory the id of its topic.
    pub(super) fn write_topic_id(&self, id: Uuid) -> Remedy {
        remedy::write_topic_id(&self.target(), self.files.has_partition_metadata, id)
    }

    /// Reports a file that Kafka cannot parse. An `IOException` takes the log directory offline,
    /// and any other exception stops the node.
    fn parse_failure(
        &self,
        startup: &Startup<'_>,
        name: &str,
        problem: Diagnostic,
        refusal: ParserException,
    ) -> Diagnostic {
        let path = self.file(name).path();
        let problem = problem.with_parser_exception(refusal);
        if refusal.is_io {
            startup.offline_finding(self.disk, &path, problem)
        } else {
            problem
                .stopping_the_node()
                .at_path(&path)
                .with_effect(Fails)
        }
    }
}

/// Reports the errors that keep Kafka from loading the directory.
pub(super) fn check(startup: &Startup<'_>, folder: &LogFolder<'_>) -> Vec<Diagnostic> {
    let names = folder.files.invalid_names.iter();
    let mut findings: Vec<Diagnostic> = names.map(|name| unparsable_name(folder, name)).collect();
    findings.extend(check_blocking_directories(startup, folder));
    findings.extend(check_leader_epochs(startup, folder));
    findings.extend(check_topic_id(startup, folder));
    findings
}

/// Kafka parses the offset of every file with one of its suffixes (`LogFileUtils`, `Snapshots`).
fn unparsable_name(folder: &LogFolder<'_>, name: &str) -> Diagnostic {
    // Kafka slices the offset and epoch out of a snapshot's name, so a short name throws a
    // different exception.
    let is_short = name.chars().count() < "00000000000000000000-0000000000".len();
    let problem = if name.contains(".checkpoint") && is_short {
        snapshot_name_without_offset()
    } else {
        name_without_offset()
    };
    let file = folder.file(name);
    problem
        .at_path(&file.path())
        .with_effect(Fails)
        .with(move_foreign(file))
}

/// Reports a damaged `leader-epoch-checkpoint`. Without its epochs, a replica may keep records that
/// the other replicas have truncated, so the file is moved aside only if no other node depends on
/// this log.
fn check_leader_epochs(startup: &Startup<'_>, folder: &LogFolder<'_>) -> Option<Diagnostic> {
    let Some(Err(refusal)) = folder.files.first_epoch_offset else {
        return None;
    };
    if refusal.is_newer {
        let path = folder.file(LEADER_EPOCHS).path();
        let refused = |problem| folder.parse_failure(startup, LEADER_EPOCHS, problem, refusal);
        return Some(super::newer_format::file(
            startup,
            &path,
            epochs_damaged(),
            refused,
        ));
    }
    let drop_file = || remedy::drop_epochs(folder.file(LEADER_EPOCHS));
    let remedy = match folder.replica.map(|replica| replica.peers) {
        _ if folder.is_metadata_log() && startup.is_sole_voter_or_observer() => drop_file(),
        _ if folder.is_metadata_log() => replace_log_remedy(startup),
        Some(Peers::None) => drop_file(),
        None if startup.is_only_voter() => drop_file(),
        _ => peers::refetch(),
    };
    let finding = folder.parse_failure(startup, LEADER_EPOCHS, epochs_damaged(), refusal);
    Some(finding.with(remedy))
}

fn check_topic_id(startup: &Startup<'_>, folder: &LogFolder<'_>) -> Option<Diagnostic> {
    let refusal = match folder.files.topic_id? {
        Err(refusal) => refusal,
        Ok(id) if folder.is_metadata_log() && id != METADATA_TOPIC_ID => {
            ParserException::TOPIC_ID_OTHER
        }
        Ok(_) => return None,
    };
    let finding = folder.parse_failure(startup, PARTITION_METADATA, topic_id_damaged(), refusal);
    Some(finding.with(match folder.replica {
        Some(replica) => folder.write_topic_id(replica.topic.id),
        None if folder.is_metadata_log() => folder.write_topic_id(METADATA_TOPIC_ID),
        // Only a sole voter's metadata is certain to be the latest.
        None if startup.is_only_voter() => remedy::drop_unassigned(folder.target()),
        None => peers::copy_topic_id(),
    }))
}

/// Reports subdirectories that have the name of a file that Kafka must write.
fn check_blocking_directories(startup: &Startup<'_>, folder: &LogFolder<'_>) -> Vec<Diagnostic> {
    let segments = &folder.files.segments;
    let is_clean = startup
        .disk(folder.disk)
        .is_some_and(|log_dir| log_dir.disk.was_shut_down_cleanly);
    let is_recovered = folder.is_metadata_log() || !is_clean;
    let is_opened = |(base, suffix): &&(i64, &str)| match *suffix {
        "log" => segments.is_empty(),
        "timeindex" if !is_recovered => segments.keys().last() == Some(base),
        "index" | "timeindex" | "txnindex" => segments.contains_key(base) || segments.is_empty(),
        // Kafka writes a producer snapshot at the log end offset.
        "snapshot" => {
            Some(base)
                > segments
                    .keys()
                    .last()
                    .max(folder.files.producer_snapshot_offset.as_ref())
        }
        _ => false,
    };
    let report = |name: String| {
        let entry = folder.file(&name);
        startup
            .offline_finding(folder.disk, &entry.path(), directory_for_a_file())
            .with(remedy::move_blocking_directory(entry))
    };
    let opened = folder.files.directories.iter().filter(is_opened);
    let names = opened.map(|(base, suffix)| segment_file(*base, suffix));
    let epochs = folder
        .files
        .is_epochs_tmp_a_directory
        .then(|| LEADER_EPOCHS_TMP.into());
    names.chain(epochs).map(report).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::startup::testing::{ONE_OF_THREE, SOLE_VOTER, node_with, startup};

    #[test]
    fn only_a_sole_voter_may_drop_the_epochs_of_its_log() {
        let damaged = Some(Err(ParserException::CHECKPOINT_LINE));
        let node = node_with(&[0], |log| log.files.first_epoch_offset = damaged);
        for (voters, actions) in [(SOLE_VOTER, 1), (ONE_OF_THREE, 0)] {
            let startup = startup(&node, voters);
            let folder = LogFolder::for_metadata_log(&startup, &startup.log.unwrap().files);
            let finding = check_leader_epochs(&startup, &folder).unwrap();
            assert_eq!(finding.doctor_effect(), Fails);
            assert_eq!(finding.remedy().unwrap().actions().len(), actions);
        }
    }
}
