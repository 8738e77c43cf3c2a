//! The names and the small files in a partition (`UnifiedLog`, `LogLoader`).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Replica, Start, about};
use crate::Code;
use crate::filesystem::join;
use crate::ids::Uuid;
use crate::layout::{LEADER_EPOCHS, METADATA_PARTITION, PARTITION_METADATA};
use crate::node::{NEW_EPOCHS, PartitionFiles, Refusal, segment_file};
use crate::rules::Consequence::Fails;
use crate::rules::peers::{self, Peers};
use crate::rules::{Finding, shell};

/// The directory of a partition, or of the metadata log.
pub(crate) struct Place<'a> {
    pub(crate) disk: usize,
    pub(crate) name: &'a str,
    /// The replica that the directory is named after, unless it is stray or deleted.
    pub(crate) replica: Option<Replica<'a>>,
    pub(crate) files: &'a PartitionFiles,
}

impl Place<'_> {
    pub(super) fn path(&self, start: &Start<'_>) -> String {
        join(start.path(self.disk), self.name)
    }

    /// Adds the remedy that gives the directory the id of its topic.
    pub(super) fn with_topic_id(&self, start: &Start<'_>, finding: Finding, id: Uuid) -> Finding {
        let lines = ["version: 0".into(), format!("topic_id: {id}")];
        let (entry, exists) = (join(self.name, PARTITION_METADATA), self.files.has_id_entry);
        let command = shell::write(start.path(self.disk), &entry, exists, &lines);
        let remedy = "Write the file with the id that the topic has in the metadata. If the records \
                      are those of an earlier topic of this name, the node then serves them.";
        finding.remedy(remedy).command(command)
    }
}

/// Returns the faults with which Kafka does not load a directory.
pub(crate) fn judge(start: &Start<'_>, place: &Place<'_>) -> Vec<Finding> {
    let (directory, files) = (start.path(place.disk), place.files);
    let is_metadata = place.name == METADATA_PARTITION;
    let aside = |name: &str| shell::move_aside(directory, &join(place.name, name));
    let refused = |name: &str, code, refusal: &Refusal| {
        let path = join(&place.path(start), name);
        match *refusal {
            Refusal::Io(line) => start
                .offline(place.disk, code, &path, "is damaged")
                .logs(line),
            Refusal::Crash(line) => {
                about(Fails, code, &path, "is damaged, so the node stops").logs(line)
            }
        }
    };
    let mut findings = Vec::new();
    for name in &files.unparsed {
        let text = "has a suffix of Kafka's files, but no offset in its name, so the node stops";
        let path = join(&place.path(start), name);
        let line = if name.contains(".checkpoint") {
            "Exception"
        } else {
            "NumberFormatException"
        };
        let finding = about(Fails, Code::ForeignName, &path, text).logs(line);
        let finding = finding.remedy("Move it out of the log directory. The node does not use it.");
        findings.push(finding.command(aside(name)));
    }
    findings.extend(directories(start, place));
    if let Some(Err(refusal)) = &files.first_epoch {
        let finding = refused(LEADER_EPOCHS, Code::EpochCheckpoint, refusal);
        let others = place.replica.map(|replica| replica.peers);
        let is_alone = match others {
            _ if is_metadata => start.is_only_voter() || start.is_observer(),
            Some(others) => others == Peers::None,
            None => start.is_only_voter(),
        };
        // Without its epochs, a replica may keep records that the others have dropped.
        findings.push(if is_alone {
            let remedy =
                "Move it away. Kafka then knows only the leader epochs that it finds again.";
            finding.remedy(remedy).command(aside(LEADER_EPOCHS))
        } else if is_metadata {
            start.with_fresh_log(finding)
        } else {
            finding.remedy(peers::refetch(others.unwrap_or(Peers::Behind)))
        });
    }
    let finding = match &files.topic_id {
        Some(Err(refusal)) => refused(PARTITION_METADATA, Code::PartitionMetadata, refusal),
        Some(Ok(id)) if is_metadata && *id != METADATA_TOPIC_ID => {
            let refusal = Refusal::Crash("InconsistentTopicIdException");
            refused(PARTITION_METADATA, Code::PartitionMetadata, &refusal)
        }
        _ => return findings,
    };
    findings.push(match place.replica {
        Some(replica) => place.with_topic_id(start, finding, replica.topic.id),
        None if is_metadata => place.with_topic_id(start, finding, METADATA_TOPIC_ID),
        None if start.is_only_voter() => finding
            .remedy("Move the directory away: the metadata has no such replica on this node.")
            .command(shell::move_aside(directory, place.name)),
        None => finding.remedy(peers::COPY_TOPIC_ID),
    });
    findings
}

/// Judges the directories that are in the way of a file that Kafka writes.
fn directories(start: &Start<'_>, place: &Place<'_>) -> Vec<Finding> {
    let segments = &place.files.segments;
    let is_clean = start
        .listed()
        .any(|(at, disk)| at == place.disk && disk.is_clean);
    let is_recovered = place.name == METADATA_PARTITION || !is_clean;
    let is_opened = |(base, suffix): &&(i64, &str)| match *suffix {
        "log" => segments.is_empty(),
        "timeindex" if !is_recovered => segments.keys().last() == Some(base),
        "index" | "timeindex" | "txnindex" => segments.contains_key(base) || segments.is_empty(),
        // Kafka writes a snapshot of the producers at the end of the log.
        "snapshot" => Some(base) > segments.keys().last().max(place.files.reached.as_ref()),
        _ => false,
    };
    let judge = |name: String| {
        let entry = join(place.name, &name);
        let (directory, code) = (start.path(place.disk), Code::IsADirectory);
        let finding = start.offline(place.disk, code, &join(directory, &entry), "is a directory");
        let finding = finding
            .logs("Is a directory")
            .remedy("Move it away, so that Kafka can create the file.");
        finding.command(shell::move_aside(directory, &entry))
    };
    let opened = place.files.directories.iter().filter(is_opened);
    let names = opened.map(|(base, suffix)| segment_file(*base, suffix));
    let epochs = place.files.blocks_epochs.then(|| NEW_EPOCHS.into());
    names.chain(epochs).map(judge).collect()
}

/// Kafka's `Uuid.METADATA_TOPIC_ID`.
const METADATA_TOPIC_ID: Uuid = Uuid::from_bytes(1_u128.to_be_bytes());
