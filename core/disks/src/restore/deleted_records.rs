//! Finds the deleted records that a restored cluster may serve again, and says how to delete them.
//!
//! When Kafka deletes the first records of a log, it trims the leader epochs at once, but writes the
//! new log start offset only at its next checkpoint. After a kill in between, the epochs are the only
//! trace of the deletion. A `leader-epoch-checkpoint` that was lost and rebuilt also begins late, so
//! the restore deletes nothing, and leaves the decision to the operator.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::FsError;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::shown::joined;
use krabka_format_formatter::{Code, Note};
use serde::Serialize;

use super::checksums::content_id;
use super::store::{DELETE_RECORDS, Kit};
use crate::node::partition_key;

/// The list as `plan` last wrote it, which shows whether the operator has edited it since.
const UNEDITED: &str = "delete-records.planned";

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

/// Returns the id that `--accept-old-records` must give, or `None` if no partition is affected.
pub(super) fn consent_id(starts: &[ProbableStart]) -> Option<String> {
    (!starts.is_empty()).then(|| content_id(&starts))
}

/// Writes the list into the kit. An edited list stays as it is, because deleting records cannot be
/// undone. But the offsets of an earlier plan must not stay in use: if they have changed, the edited
/// list gets another name, and the returned note says so.
pub(super) fn store(kit: &Kit, starts: &[ProbableStart]) -> Result<Option<Note>, FsError> {
    let text = offsets_file(starts);
    let new = text.as_bytes();
    let unedited = kit.read_if_present(UNEDITED)?;
    let mut note = None;
    match kit.read_if_present(DELETE_RECORDS)? {
        None if starts.is_empty() => return Ok(None),
        Some(_) if unedited.as_deref() == Some(new) => return Ok(None),
        Some(found) if found != new && Some(&found) != unedited.as_ref() => {
            let name = format!("delete-records-edited-{}.json", content_id(&found));
            kit.copy(&name, &mut found.as_slice())?;
            let text = format!(
                "this plan has replaced the kit's {DELETE_RECORDS}. The earlier list is in {name}: \
                 repeat the edits that still apply."
            );
            note = Some(Note::new(Code::OffsetCheckpoint, text));
        }
        None | Some(_) => {}
    }
    kit.copy(DELETE_RECORDS, &mut { new })?;
    kit.copy(UNEDITED, &mut { new })?;
    Ok(note)
}

/// Returns the input of `kafka-delete-records`, with a line for each partition.
fn offsets_file(starts: &[ProbableStart]) -> String {
    let lines: Vec<String> = starts.iter().map(encoded).collect();
    format!(
        "{{\"version\":1,\"partitions\":[\n{}\n]}}\n",
        lines.join(",\n")
    )
}
