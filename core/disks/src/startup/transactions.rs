//! Checks a partition's `.txnindex` files, which list its aborted transactions
//! (`TransactionIndex`).

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::segments::PartitionLog;
use crate::node::Segment;

declare_rules! {
    pub(crate) fn aborts_torn() {
        code: WrongIndex,
        doctor: Note,
        message: "ends inside an entry. It lacks no transaction, but Kafka could not read entries \
                  that it appends",
    }

    pub(crate) fn abort_unlisted(first: i64, last: i64) {
        code: AbortedRecordsServed,
        doctor: Degraded,
        message: "is missing or lacks the aborted transaction at offsets {first} to {last}. \
                  Consumers with read_committed get aborted records",
        meaning: "A transaction index is missing or incomplete, so consumers with `read_committed` \
                  get aborted records.",
        advice: "Run the command that `doctor` prints before consumers read the partition.",
    }
}

impl PartitionLog<'_> {
    /// Checks the indexes that Kafka does not rebuild at start-up. Kafka reads a missing file as
    /// "no aborted transactions", and ignores a partial last entry.
    pub(super) fn check_transaction_indexes(&self) -> Option<Diagnostic> {
        let trusted = || {
            let trusted = self
                .segments_with_next()
                .filter(|(segment, next)| !self.is_recovered(segment, *next));
            trusted
                .map(|(segment, _)| segment)
                .filter(|_| !self.startup.is_running)
        };
        let log_start = self.checkpointed.log_start.unwrap_or(0);
        let visible_abort = |segment: &Segment| {
            let offsets = segment.unlisted_abort.clone();
            offsets.filter(|offsets| *offsets.end() >= log_start)
        };
        let with_bad_index: Vec<&Segment> = trusted()
            .filter(|segment| segment.has_torn_txn_index || visible_abort(segment).is_some())
            .collect();
        let path = |segment: &Segment| self.file(segment, "txnindex").path();
        let harmful = with_bad_index
            .iter()
            .find_map(|segment| Some((segment, visible_abort(segment)?)));
        let finding = if let Some((segment, offsets)) = harmful {
            abort_unlisted(*offsets.start(), *offsets.end()).at_path(&path(segment))
        } else {
            aborts_torn().at_path(&path(with_bad_index.first()?))
        };
        Some(finding.with(self.rebuild_remedy(&with_bad_index, "index")))
    }
}
