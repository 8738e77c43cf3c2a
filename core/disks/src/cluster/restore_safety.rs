//! Checks that a quorum can be safely restored from one metadata log, the *source*. The plan of
//! `quorum` and the restore itself share these checks.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString as _};

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Consequence::Note;
use krabka_format_formatter::diagnostics::Finding;

use super::{NodeLabel, Quorum, join_ids};
use crate::node::{Replica, Survivor};

/// The state of each node's disks at the time of a restore.
#[derive(Clone, Copy)]
pub(crate) struct NodeStates<'a> {
    /// The nodes that still have their disks.
    pub(crate) survivors: &'a [Survivor],
    /// The nodes that come back empty, or not at all.
    pub(crate) lost: &'a BTreeSet<i32>,
    /// The survivors that keep their partitions, but whose metadata log is replaced by the restored
    /// log.
    pub(crate) replaced: &'a BTreeSet<i32>,
}

/// The nodes that the source log lists.
#[derive(Clone, Copy)]
pub(crate) struct SourceMembers<'a> {
    pub(crate) voters: &'a BTreeSet<i32>,
    pub(crate) brokers: &'a BTreeSet<i32>,
}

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
    #[error("The source does not show its voters. Use a controller's log, with its quorum-state.")]
    VotersNotKnown,
    #[error(
        "Node {node_id} has later records than the source. On the shorter log, a broker crashes \
         and renames its later topics to -stray. Use the log of node {node_id} as the source."
    )]
    Behind { node_id: i32 },
    #[error(
        "These voters or registered brokers are neither survivors nor declared lost: {0}. Each may \
         have later records, or may come back empty and lead."
    )]
    Unaccounted(String),
    #[error("These nodes are both survivors and declared lost: {0}.")]
    SurvivingAndLost(String),
    #[error("These nodes are declared lost, but the source does not know them: {0}.")]
    UnknownLost(String),
    #[error("These nodes would get a new log, but are not survivors: {0}.")]
    ReplacedNonSurvivor(String),
    #[error(
        "The surviving voters {0} can still elect a leader among themselves, and a restored log \
         would erase what that leader commits. Use krabka-format restore, which replaces all logs."
    )]
    CanElect(String),
}

impl UnsafeRestore {
    pub(crate) const fn code(&self) -> Code {
        match self {
            Self::Unfit(_)
            | Self::Empty(_)
            | Self::Krabka(_)
            | Self::TransactionAtSnapshot(_)
            | Self::OpenTransaction(..)
            | Self::VotersNotKnown => Code::SourceUnfit,
            Self::Running(_) => Code::SourceInUse,
            Self::Behind { .. } => Code::SourceBehind,
            Self::Unaccounted(_)
            | Self::SurvivingAndLost(_)
            | Self::UnknownLost(_)
            | Self::ReplacedNonSurvivor(_) => Code::NodesUnaccounted,
            Self::CanElect(_) => Code::SurvivorsCanElect,
        }
    }
}

/// Refuses a source that the new voters could not load completely, because they have no leader from
/// which to fetch the rest.
pub(crate) fn check_source(quorum: &Quorum<'_>, source: &Replica) -> Result<(), UnsafeRestore> {
    let label = || NodeLabel(source).to_string();
    if source.summary.is_running {
        return Err(UnsafeRestore::Running(label()));
    }
    let is_unfit = |finding: &&Finding| match finding.code() {
        // The source need not vote.
        Code::NotAVoter => false,
        // These can be mere notes elsewhere, but only because a leader has the whole log.
        Code::SegmentsOverlap | Code::SnapshotDamaged => true,
        Code::MetadataLogCut if !source.summary.is_cut => true,
        _ => finding.consequence() != Note,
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

/// Fails with `error` and the list of `nodes`, unless that list is empty.
fn require_none<'a>(
    nodes: impl Iterator<Item = &'a i32>,
    error: fn(String) -> UnsafeRestore,
) -> Result<(), UnsafeRestore> {
    let nodes = join_ids(nodes.copied());
    if nodes.is_empty() {
        Ok(())
    } else {
        Err(error(nodes))
    }
}

/// Checks that the source has every record that a survivor may have applied, that every node is
/// accounted for, and that the old logs cannot elect a rival leader.
pub(crate) fn check_node_states(
    source: Survivor,
    members: SourceMembers<'_>,
    states: NodeStates<'_>,
) -> Result<(), UnsafeRestore> {
    if members.voters.is_empty() {
        return Err(UnsafeRestore::VotersNotKnown);
    }
    // Ends compare by epoch first. The extra records of a longer log with an earlier epoch are
    // uncommitted.
    let latest = states.survivors.iter().max_by_key(|survivor| survivor.end);
    if let Some(Survivor { node_id, .. }) = latest.filter(|latest| latest.end > source.end) {
        return Err(UnsafeRestore::Behind { node_id: *node_id });
    }
    let survivors = states.survivors.iter().map(|survivor| survivor.node_id);
    let mut survivors: BTreeSet<i32> = survivors.collect();
    require_none(
        survivors.intersection(states.lost),
        UnsafeRestore::SurvivingAndLost,
    )?;
    // A source that is declared lost is a backup.
    survivors.extend(Some(source.node_id).filter(|id| !states.lost.contains(id)));
    let known = members.voters | members.brokers;
    require_none(states.lost.difference(&known), UnsafeRestore::UnknownLost)?;
    require_none(
        states.replaced.difference(&survivors),
        UnsafeRestore::ReplacedNonSurvivor,
    )?;
    let accounted = &survivors | states.lost;
    require_none(known.difference(&accounted), UnsafeRestore::Unaccounted)?;
    let mut voters_with_old_log = &survivors & members.voters;
    voters_with_old_log.retain(|id| !states.replaced.contains(id));
    if voters_with_old_log.len() > members.voters.len() / 2 {
        return Err(UnsafeRestore::CanElect(join_ids(
            voters_with_old_log.into_iter(),
        )));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;
    use crate::node::LogEnd;

    fn survivor(node_id: i32, epoch: i32, offset: i64) -> Survivor {
        Survivor {
            node_id,
            end: LogEnd { epoch, offset },
            known_epoch: epoch,
        }
    }

    /// Voters 1 to 3 and broker 4. The source is node 1, at offset 50 of epoch 5.
    fn check(survivors: &[Survivor], lost: &[i32], replaced: &[i32]) -> Result<(), UnsafeRestore> {
        let set = |ids: &[i32]| ids.iter().copied().collect::<BTreeSet<i32>>();
        let members = SourceMembers {
            voters: &set(&[1, 2, 3]),
            brokers: &set(&[4]),
        };
        let states = NodeStates {
            survivors,
            lost: &set(lost),
            replaced: &set(replaced),
        };
        check_node_states(survivor(1, 5, 50), members, states)
    }

    #[test]
    fn compares_logs_as_raft_does() {
        let with_broker = |epoch, offset| check(&[survivor(4, epoch, offset)], &[2, 3], &[]);
        assert_eq!(with_broker(5, 50), Ok(()));
        assert_eq!(with_broker(4, 90), Ok(()));
        assert_eq!(
            with_broker(5, 51),
            Err(UnsafeRestore::Behind { node_id: 4 })
        );
        assert_eq!(
            with_broker(6, 10),
            Err(UnsafeRestore::Behind { node_id: 4 })
        );
    }

    #[test]
    fn each_node_must_be_either_surviving_or_lost() {
        let broker = &[survivor(4, 5, 50)];
        let unaccounted = |ids: &str| Err(UnsafeRestore::Unaccounted(ids.into()));
        assert_eq!(check(&[], &[2, 3], &[]), unaccounted("4"));
        assert_eq!(check(broker, &[2], &[]), unaccounted("3"));
        let both = Err(UnsafeRestore::SurvivingAndLost("4".into()));
        assert_eq!(check(broker, &[2, 3, 4], &[]), both);
        let unknown = Err(UnsafeRestore::UnknownLost("9".into()));
        assert_eq!(check(broker, &[2, 3, 9], &[]), unknown);
        assert_eq!(check(broker, &[1, 2, 3], &[]), Ok(()));
    }

    #[test]
    fn leaves_no_majority_with_the_old_log() {
        let all: Vec<Survivor> = (2..=4).map(|id| survivor(id, 5, 50)).collect();
        let can_elect = |ids: &str| Err(UnsafeRestore::CanElect(ids.into()));
        assert_eq!(check(&all, &[], &[]), can_elect("1, 2, 3"));
        assert_eq!(check(&all, &[], &[3]), can_elect("1, 2"));
        assert_eq!(check(&all, &[], &[2, 3]), Ok(()));
    }
}
