//! Whether a node will start, what it will lose, and what helps: the answer of
//! `krabka-format doctor`. The command changes nothing, and locks nothing.

mod answer;
mod assume;
mod kafka;
mod krabka;

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use crate::Code;
use crate::filesystem::{EntryKind, Filesystem};
use crate::layout::{
    BROKER_FILES, CLEAN_SHUTDOWN, Layout, METADATA_PARTITION, PARTITION_FILES, TEMPORARY_MARKER,
};
use crate::log::{Output, order};
use crate::log_directories::{SurveyError, observe};
use crate::node::{Depth, Disk, Files, NodeFacts, RaftLog, SegmentReader};
use crate::rules::Consequence::{Fails, Unknown};

pub use crate::node::OpenLinked;
pub use answer::{Assumed, Effect, Entry, Examination, Verdict};

/// The log directories of a node, and what the user knows about it. The rest is inferred.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Question {
    /// The log directories, the metadata log directory first.
    pub paths: Vec<String>,
    /// Whether the metadata log directory is among `log.dirs`.
    pub metadata_holds_partitions: Option<bool>,
    /// The program that runs on the directories.
    pub broker: Option<Layout>,
    /// Whether `process.roles` has `broker`, and whether it has `controller`.
    pub roles: Option<(bool, bool)>,
    /// The node id in the configuration.
    pub node_id: Option<i32>,
    /// The id of the cluster.
    pub cluster_id: Option<String>,
    /// The voters of a static quorum.
    pub voters: Vec<i32>,
    /// True if every batch and every index is read.
    pub is_deep: bool,
    /// The codes of the findings that the user accepts. They do not count for the exit code, unless
    /// the node fails.
    pub ignored: Vec<Code>,
}

/// Returns whether [`examine`] may read a file with this name.
#[doc(hidden)]
pub fn reads_file(name: &str) -> bool {
    let is_checkpoint = BROKER_FILES.contains(&name) && name.ends_with("-checkpoint");
    let unswapped = name.strip_suffix(".swap").unwrap_or(name);
    let is_index = [".index", ".timeindex", ".txnindex"]
        .iter()
        .any(|end| unswapped.ends_with(end));
    order::reads_file(name)
        || PARTITION_FILES.contains(&name)
        || is_checkpoint
        || is_index
        || name == TEMPORARY_MARKER
}

/// Returns whether [`examine`] may enter a directory with this name, although it is no partition.
#[doc(hidden)]
pub fn enters_other(name: &str) -> bool {
    name == CLEAN_SHUTDOWN
}

/// Reads the disks of a node, and judges them. `output` only gets the progress.
pub fn examine(
    question: &Question,
    filesystem: &dyn Filesystem,
    open_linked: OpenLinked<'_>,
    output: &mut dyn Output,
) -> Examination {
    let mut answer = Examination::new(question.ignored.clone());
    let survey = match observe(filesystem, &question.paths, Layout::Kafka) {
        Ok(survey) => survey,
        Err(error) => {
            let is_nested = matches!(error, SurveyError::Nested { .. });
            let is_kafka = question.broker != Some(Layout::Krabka);
            let consequence = if is_nested && is_kafka {
                Fails
            } else {
                Unknown
            };
            answer.add(
                consequence
                    .of(error.code(), error.to_string())
                    .file(error.path()),
            );
            answer
                .not_read
                .push("the content of the log directories".into());
            return answer.finish();
        }
    };
    let files = Files {
        filesystem,
        open_linked,
    };
    let mut directories = NodeFacts::observe(&survey, Depth::Copies).directories;
    drop(survey);
    let disks = directories
        .iter_mut()
        .map(|facts| Disk::observe(files, facts));
    let disks: Vec<Option<Disk<'_>>> = disks.collect();
    let node = NodeFacts::for_broker(directories, question.broker);
    let log = disks.first().and_then(Option::as_ref).and_then(|disk| {
        let kind = disk.folder.kind(METADATA_PARTITION);
        kind.filter(|kind| *kind == EntryKind::Directory)?;
        Some(match disk.folder.enter(METADATA_PARTITION) {
            Ok(folder) => RaftLog::observe(&folder, output),
            Err(error) => RaftLog::unread(error, disk.folder.user()),
        })
    });
    let start = assume::start(question, &node, &disks, log.as_ref());
    answer.assumed = Some(assume::told(question, &start));
    answer.not_read = assume::not_read(question, &start);
    let reader = &mut SegmentReader::new(question.is_deep, output);
    match node.broker {
        Layout::Kafka => kafka::examine(&start, reader, &mut answer),
        Layout::Krabka => krabka::examine(&start, reader, &mut answer),
    }
    answer.finish()
}
