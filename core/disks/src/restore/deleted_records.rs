//! Finds the deleted records that a restored cluster may serve again, and says how to delete them.
//!
//! When Kafka deletes the first records of a log, it trims the leader epochs at once, but writes the
//! new log start offset only at its next checkpoint. After a kill in between, the epochs are the only
//! trace of the deletion. A `leader-epoch-checkpoint` that was lost and rebuilt also begins late, so
//! the restore deletes nothing, and leaves the decision to the operator.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::shown::joined;
use serde::Serialize;

use super::store::DELETE_RECORDS;
use crate::node::search::{Content, NotRead, Search, SearchDepth};
use crate::node::{PartitionFacts, partition_key};

/// The number of partitions that the warning names. The file lists all.
const MAX_NAMED_PARTITIONS: usize = 5;

/// A partition whose leader serves records below the offset at which it probably begins. The
/// serialised names are those of `kafka-delete-records --offset-json-file`.
#[derive(Debug, Serialize)]
pub(super) struct ProbableStart {
    pub(super) topic: String,
    pub(super) partition: i32,
    pub(super) offset: i64,
}

/// Returns the offset of a replica's first leader epoch, if the replica has a batch before it.
///
/// The name of a segment does not show that: Kafka's copy of a compacted log has no epoch before its
/// first batch, which may lie far behind the segment's base offset.
pub(super) fn trimmed_start(
    search: &Search<'_>,
    partition: &Target,
    facts: &PartitionFacts,
) -> Result<Option<i64>, NotRead> {
    let Some(epoch) = facts.files.epochs.first() else {
        return Ok(None);
    };
    let segments = facts.segments.iter();
    for segment in segments.take_while(|segment| segment.base < epoch.offset) {
        match search.content(&partition.child(&segment.name), SearchDepth::Quick)? {
            Content::Batches(first) => {
                return Ok((first.offset < epoch.offset).then_some(epoch.offset));
            }
            Content::Empty | Content::Other | Content::Snapshot => {}
        }
    }
    Ok(None)
}

/// Returns the warning of `plan`, or `None` if no partition is affected.
pub(super) fn warning(starts: &[ProbableStart]) -> Option<String> {
    let named = starts.iter().take(MAX_NAMED_PARTITIONS).map(|start| {
        let name = partition_key(&start.topic, start.partition);
        format!("{name} at offset {}", start.offset)
    });
    let unnamed = starts.len().saturating_sub(MAX_NAMED_PARTITIONS);
    let more = (unnamed > 0).then(|| format!("and {unnamed} more"));
    (!starts.is_empty()).then(|| {
        format!(
            "deleted records may come back. These partitions probably begin where their leader \
             epochs do, but will serve earlier records: {}. A rebuilt leader-epoch-checkpoint looks \
             the same, so the restore deletes nothing. If those records were deleted, delete them \
             again after finish.sh, with kafka-delete-records.sh and the kit's {DELETE_RECORDS}. \
             verify prints the command.",
            joined(named.chain(more))
        )
    })
}

/// Returns the input of `kafka-delete-records`, with a line for each partition.
pub(super) fn offsets_file(starts: &[ProbableStart]) -> String {
    let lines: Vec<String> = starts.iter().map(encoded).collect();
    format!(
        "{{\"version\":1,\"partitions\":[\n{}\n]}}\n",
        lines.join(",\n")
    )
}
