//! The indexes of aborted transactions in a partition (`TransactionIndex`).

use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Consequence::{Degraded, Note};
use krabka_format_formatter::diagnostics::{Finding, problems};

use super::segments::PartitionLog;
use crate::node::Segment;

problems! {
    aborts_torn() => WrongIndex,
        "ends inside an entry. It lacks no transaction, but Kafka could not read entries that it \
         appends";
    abort_unlisted(first: i64, last: i64) => AbortedRecordsServed,
        "is missing or lacks the aborted transaction at offsets {first} to {last}. Consumers with \
         read_committed get aborted records";
}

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
        let path = |segment: &Segment| self.file(segment, "txnindex").path();
        let harmful = wrong
            .iter()
            .find_map(|segment| Some((segment, served(segment)?)));
        let finding = if let Some((segment, offsets)) = harmful {
            Degraded.at(
                &path(segment),
                abort_unlisted(*offsets.start(), *offsets.end()),
            )
        } else {
            Note.at(&path(wrong.first()?), aborts_torn())
        };
        Some(finding.with(self.rebuild(&wrong, "index")))
    }
}
