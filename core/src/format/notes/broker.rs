//! The note for a person who has formatted a node, and may have forgotten to choose its broker.

use super::Note;
use crate::format::report::Report;
use crate::layout::{DirectoryKind, Layout};

/// Returns the note on a run that has formatted the metadata log directory. It is for terminals
/// only: in the logs of scripts, it would hide the notes that need an answer.
#[doc(hidden)]
pub fn note_on_broker(layout: Layout, report: &Report) -> Option<Note> {
    let mut planned = report.directories.iter().filter(|one| one.is_planned());
    let is_first_format = planned.any(|directory| directory.role != DirectoryKind::Data);
    (is_first_format && !report.dry_run).then_some(Note::FormattedFor(layout))
}
