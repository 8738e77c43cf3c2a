//! Checks that a quorum can be safely restored from one metadata log, the *source*.

use alloc::string::{String, ToString as _};

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::Note;

use super::{NodeLabel, Quorum};
use crate::node::Replica;

/// The reason why a restore could lose data.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum UnsafeRestore {
    #[error("The source cannot be used: {0}. Use another survivor, or a new copy.")]
    Unfit(String),
    #[error("{0} has no metadata records. Use another survivor.")]
    Empty(String),
    #[error("{0} is running. Stop it first.")]
    Running(String),
    #[error("{0} has krabka's layout. Restores are tested only with Apache Kafka.")]
    Krabka(String),
    #[error(
        "{0} has a metadata transaction that begins where its snapshot ends, which crashes a \
         Kafka controller. Use another survivor."
    )]
    TransactionAtSnapshot(String),
    #[error(
        "{0} ends in a metadata transaction that has been open since offset {1}, as in an \
         unfinished migration from ZooKeeper. Brokers could apply its records even after an \
         abort. Keep all disks as they are."
    )]
    OpenTransaction(String, i64),
}

/// Refuses a source that the new voters could not load completely, because they have no leader from
/// which to fetch the rest.
pub(crate) fn check_source(quorum: &Quorum<'_>, source: &Replica) -> Result<(), UnsafeRestore> {
    let label = || NodeLabel(source).to_string();
    if source.summary.is_running {
        return Err(UnsafeRestore::Running(label()));
    }
    let is_unfit = |finding: &&Diagnostic| match finding.code() {
        // The source need not vote.
        Code::NotAVoter => false,
        // These can be mere notes elsewhere, but only because a leader has the whole log.
        Code::SegmentsOverlap | Code::SnapshotDamaged => true,
        Code::MetadataLogCut if !source.summary.is_cut => true,
        _ => finding.doctor_effect() != Note,
    };
    if let Some(finding) = quorum.findings_on(source).iter().find(is_unfit) {
        let message = finding.message();
        return Err(UnsafeRestore::Unfit(message.trim_end_matches('.').into()));
    }
    if source.is_krabka() {
        return Err(UnsafeRestore::Krabka(label()));
    }
    if source.end().offset == 0 {
        return Err(UnsafeRestore::Empty(label()));
    }
    // `MetadataBatchLoader` drops an aborted transaction only if no record follows in the same
    // fetch. The records of the restore would follow, and brokers and controllers would then
    // differ.
    if let Some(offset) = source.summary.open_transaction {
        return Err(UnsafeRestore::OpenTransaction(label(), offset));
    }
    // `OffsetControlManager` counts the snapshot's end offset as replayed. A transaction that
    // begins there needs the state at the previous offset, which does not exist.
    let snapshot = source.summary.snapshot;
    if snapshot > 0 && source.summary.earliest_transaction == Some(snapshot) {
        return Err(UnsafeRestore::TransactionAtSnapshot(label()));
    }
    Ok(())
}
