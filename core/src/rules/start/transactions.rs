//! The indexes of aborted transactions in a partition (`TransactionIndex`).

use alloc::format;
use alloc::vec::Vec;

use super::about;
use super::segments::PartitionLog;
use crate::Code;
use crate::node::{Segment, segment_file};
use crate::rules::Consequence::{Harm, Note};
use crate::rules::Finding;

impl PartitionLog<'_> {
    /// Judges the indexes that Kafka does not build again at the start. It takes a missing file for
    /// a segment without aborted transactions, and does not read a part of an entry.
    pub(super) fn transactions(&self) -> Option<Finding> {
        let trusted = || {
            let trusted = self
                .pairs()
                .filter(|(segment, next)| !self.is_recovered(segment, *next));
            trusted
                .map(|(segment, _)| segment)
                .filter(|_| !self.start.is_running)
        };
        let log_start = self.checkpointed.log_start.unwrap_or(0);
        let served = |segment: &Segment| {
            let offsets = segment.unlisted_abort.clone();
            offsets.filter(|offsets| *offsets.end() >= log_start)
        };
        let wrong: Vec<&Segment> = trusted()
            .filter(|segment| segment.has_torn_aborts || served(segment).is_some())
            .collect();
        let path = |segment: &Segment| self.path(&segment_file(segment.base, "txnindex"));
        let harmful = wrong
            .iter()
            .find_map(|segment| Some((segment, served(segment)?)));
        let finding = if let Some((segment, offsets)) = harmful {
            let text = format!(
                "is missing or lacks the aborted transaction at offsets {} to {}. Consumers with \
                 read_committed get aborted records",
                offsets.start(),
                offsets.end()
            );
            about(Harm, Code::AbortedRecordsServed, &path(segment), &text)
        } else {
            let text = "ends inside an entry. It lacks no transaction, but Kafka could not read \
                        entries that it appends";
            about(Note, Code::WrongIndex, &path(wrong.first()?), text)
        };
        Some(self.with_rebuild(finding, &wrong, "index"))
    }
}
